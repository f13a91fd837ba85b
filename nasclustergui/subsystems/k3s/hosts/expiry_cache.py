"""Keep the expiry of the nodes' certificates in the state, without reading it at every poll."""

from __future__ import annotations

import time
from collections.abc import Sequence

from nasclustergui.core.job import Job
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.model import CertificateExpiry, KubeNode

REFRESH_SECONDS = 900.0
RETRY_SECONDS = 20.0


class ExpiryCache:
    def __init__(self, connections: Nodes) -> None:
        self._connections = connections
        self._known: dict[str, CertificateExpiry] = {}
        self._due_at: dict[str, float] = {}

    def expire(self) -> None:
        self._due_at = {}

    def read(self, nodes: Sequence[KubeNode], job: Job) -> tuple[CertificateExpiry, ...]:
        """Return what is known of the nodes. After a failure, a node keeps its earlier dates."""
        now = time.monotonic()
        online = self._connections.online_names()
        names = [
            node.profile_node for node in nodes if node.profile_node and (node.is_ready or node.profile_node in online)
        ]
        if due := [name for name in names if self._due_at.get(name, now) <= now]:
            survey = survey_hosts(self._connections, job, due)
            for name in due:
                if error := survey.errors.get(name):
                    self._known.setdefault(name, CertificateExpiry(name, error=error))
                else:
                    self._known.pop(name, None)
                self._due_at[name] = now + (RETRY_SECONDS if error else REFRESH_SECONDS)
            for host in survey.hosts:
                self._known[host.profile_node] = CertificateExpiry(
                    host.profile_node, host.cert_expires_at, host.ca_expires_at
                )
        return tuple(filter(None, (self._known.get(node.profile_node) for node in nodes)))
