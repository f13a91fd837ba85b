"""Checks of the Prometheus and Alertmanager on a step's node."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring import parse as api
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    ALERTMANAGER_CONFIG_FILE,
    PORTS,
    PROMETHEUS_SERVER,
    RULES_FILE,
    ScrapeTarget,
)

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.node import SshNode


def _get[T](node: SshNode, component: str, path: str, job: Job, parse: Callable[[Any], T]) -> T:
    return api.parse_response(node.name, NodeHttpClient(node, PORTS[component]).request(path, job), parse)


def _modified_at(node: SshNode, path: str, job: Job) -> int:
    command = Command(("stat", "-c", "%Y", "--", path), include_in_recording=False)
    return int(run_checked(node, command, job).stdout)


@dataclass(frozen=True)
class RulesLoaded(Check[Cluster], postcondition="rules"):
    names: Annotated[list[str], JSON]

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        node = cluster.nodes[step.node]
        loaded_at, succeeded = _get(
            node, component=PROMETHEUS_SERVER, path="/api/v1/status/runtimeinfo", job=job, parse=api.parse_last_reload
        )
        if not succeeded or loaded_at < _modified_at(node, RULES_FILE, job):
            text = _("Prometheus on {node} has not loaded the file. For the reason, see: journalctl -u prometheus")
            return text.format(node=node.name)
        loaded = _get(node, component=PROMETHEUS_SERVER, path="/api/v1/rules", job=job, parse=api.managed_rule_names)
        if different := sorted(loaded ^ set(self.names)):
            return _("These rules differ on {node}: {rules}.").format(node=node.name, rules=summarize_names(different))
        return ""


@dataclass(frozen=True)
class TargetsLoaded(Check[Cluster], postcondition="targets"):
    addresses: Annotated[list[str], JSON]

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        node = cluster.nodes[step.node]
        loaded = set(_federation_targets(node, job))
        if different := sorted(loaded ^ set(self.addresses)):
            return _("These targets differ on {node}: {targets}.").format(
                node=node.name, targets=summarize_names(different)
            )
        return ""


@dataclass(frozen=True)
class SilencesListed(Check[Cluster], postcondition="silences"):
    """Alertmanager has at least `count` silences with this ID, or none if `count` is 0."""

    id: str
    count: int

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        node = cluster.nodes[step.node]

        def count(response: Any) -> int:
            matching: int = sum(
                silence["id"] == self.id and silence["status"]["state"] != "expired" for silence in response
            )
            return matching + api.managed_silence_ids(response).count(self.id)

        actual = _get(node, component=ALERTMANAGER, path="/api/v2/silences", job=job, parse=count)
        if actual < self.count:
            return _("Alertmanager on {node} does not list the silence.").format(node=node.name)
        if actual and not self.count:
            return _("Alertmanager on {node} still lists the silence.").format(node=node.name)
        return ""


@dataclass(frozen=True)
class ReceiversLoaded(Check[Cluster], postcondition="receivers"):
    revision: str = ""

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        node = cluster.nodes[step.node]
        alertmanager = NodeHttpClient(node, PORTS[ALERTMANAGER])
        metrics = alertmanager.request("/metrics", job).decode("utf-8", "replace")
        reload = dict(re.findall(r"^alertmanager_config_last_reload_(\w+) ([\d.e+]+)$", metrics, re.MULTILINE))
        loaded_at = float(reload.get("success_timestamp_seconds", 0))
        is_current = reload.get("successful") == "1" and loaded_at >= _modified_at(node, ALERTMANAGER_CONFIG_FILE, job)
        if is_current and read_receivers_revision(node, job) == self.revision:
            return ""
        text = _(
            "Alertmanager on {node} is running with a different configuration. "
            "See: journalctl -u prometheus-alertmanager"
        )
        return text.format(node=node.name)


@dataclass(frozen=True)
class AlertmanagerHasPeer(Check[Cluster], postcondition="peer"):
    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        node = cluster.nodes[step.node]
        if has_connected_peer(node, job):
            return ""
        return _("Allow 9093/tcp, 9094/tcp and 9094/udp between the central node and the standby node.")


def read_receivers_revision(node: SshNode, job: Job) -> str:
    # Not from /api/v2/status, in which Alertmanager 0.25 shows the URLs of webhooks.
    return _get(node, component=ALERTMANAGER, path="/api/v2/receivers", job=job, parse=api.parse_receivers_revision)


def has_connected_peer(node: SshNode, job: Job) -> bool:
    metrics = NodeHttpClient(node, PORTS[ALERTMANAGER]).request("/metrics", job)
    members = re.search(rb"^alertmanager_cluster_members (\d+)$", metrics, re.MULTILINE)
    return members is not None and int(members[1]) > 1


@dataclass(frozen=True)
class TargetsUp(Check[Cluster], postcondition="targets_up"):
    """The Prometheus on `server` gets metrics from those at the addresses."""

    server: str
    addresses: Annotated[list[str], JSON]

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        targets = _federation_targets(cluster.nodes[self.server], job)
        for address in self.addresses:
            target = targets.get(address)
            if target is None or not target.up:
                text = _("{node} gets no metrics from {address}.").format(node=self.server, address=address)
                return join_sentences(text, target.error if target else "")
        return ""


def _federation_targets(node: SshNode, job: Job) -> dict[str, ScrapeTarget]:
    targets = _get(
        node,
        component=PROMETHEUS_SERVER,
        path="/api/v1/targets",
        job=job,
        parse=lambda response: api.parse_targets(response, {}, node.name),
    )
    return {
        target.address.removesuffix(api.FEDERATION_PATH): target
        for target in targets
        if api.FEDERATION_PATH in target.address
    }
