"""Add what only the machines know to the state, without reading them at every poll."""

import time
from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.model import CertificateExpiry, K3sState

REFRESH_SECONDS = 900.0
RETRY_SECONDS = 20.0


class HostCache:
    """After a failure, a node keeps its earlier reading."""

    def __init__(self, connections: Nodes) -> None:
        self._connections = connections
        self._hosts: dict[str, K3sHost] = {}
        self._errors: dict[str, str] = {}
        self._due_at: dict[str, float] = {}
        self._datastore_created_at: float | None = None

    def expire(self) -> None:
        self._due_at = {}

    def annotate(self, state: K3sState, job: Job) -> K3sState:
        if state.datastore_created_at != self._datastore_created_at:  # K3s may have been reinstalled.
            self._datastore_created_at = state.datastore_created_at
            self.expire()
        # A new datastore has no nodes until their kubelets register.
        is_ready = {node.profile_node: node.is_ready for node in state.nodes if node.profile_node}
        is_ready |= {server.profile_node: True for server in state.api_servers if not server.error}
        online = self._connections.online_names()
        self._refresh([name for name in is_ready if is_ready[name] or name in online], job)
        hosts = tuple(filter(None, map(self._hosts.get, is_ready)))
        return replace(
            state,
            certificates=tuple(filter(None, (self._expiry(node.profile_node) for node in state.nodes))),
            servers_without_datastore=tuple(host.profile_node for host in hosts if host.lacks_datastore),
            first_pod_times=tuple(host.first_pod_at for host in hosts if host.first_pod_at),
        )

    def _refresh(self, names: Sequence[str], job: Job) -> None:
        now = time.monotonic()
        due = [name for name in names if self._due_at.get(name, now) <= now]
        if not due:
            return
        survey = survey_hosts(self._connections, job, due)
        hosts = {host.profile_node: host for host in survey.hosts}
        for name in due:
            error = survey.errors.get(name, "")
            self._errors[name] = error
            if not error:
                self._hosts[name] = hosts.get(name, K3sHost(name))
            needs_retry = error or self._hosts[name].lacks_datastore
            self._due_at[name] = now + (RETRY_SECONDS if needs_retry else REFRESH_SECONDS)

    def _expiry(self, name: str) -> CertificateExpiry | None:
        if (host := self._hosts.get(name)) and host.unit:
            return CertificateExpiry(name, host.cert_expires_at, host.ca_expires_at)
        error = self._errors.get(name)
        return CertificateExpiry(name, error=error) if error else None
