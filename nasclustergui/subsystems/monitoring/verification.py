"""Verify the postconditions of monitoring plans against Prometheus and Alertmanager."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from nasclustergui.core.command import Command, check_result
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystems.monitoring import parse as api
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    ALERTMANAGER_CONFIG_FILE,
    PORTS,
    PROMETHEUS_SERVER,
    RULES_FILE,
)
from nasclustergui.subsystems.monitoring.postconditions import MonitoringVerifier

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.node import SshNode

T = TypeVar("T")


def _get(node: SshNode, component: str, path: str, job: Job, parse: Callable[[Any], T]) -> T:
    return api.parse_response(node.name, NodeHttpClient(node, PORTS[component]).request(path, job), parse)


def _modified_at(node: SshNode, path: str, job: Job) -> int:
    command = Command(("stat", "-c", "%Y", "--", path), include_in_recording=False)
    return int(check_result(node.name, command, node.run(command, job)).stdout)


def _verify_rules(node: SshNode, args: Mapping[str, str], job: Job) -> str:
    loaded_at, succeeded = _get(
        node, component=PROMETHEUS_SERVER, path="/api/v1/status/runtimeinfo", job=job, parse=api.parse_last_reload
    )
    if not succeeded or loaded_at < _modified_at(node, RULES_FILE, job):
        text = _("Prometheus on {node} has not loaded the file. For the reason, see: journalctl -u prometheus")
        return text.format(node=node.name)
    loaded = _get(node, component=PROMETHEUS_SERVER, path="/api/v1/rules", job=job, parse=api.managed_rule_names)
    if different := sorted(loaded ^ set(json.loads(args["names"]))):
        return _("These rules differ on {node}: {rules}.").format(node=node.name, rules=summarize_names(different))
    return ""


def _verify_targets(node: SshNode, args: Mapping[str, str], job: Job) -> str:
    targets = _get(
        node,
        component=PROMETHEUS_SERVER,
        path="/api/v1/targets",
        job=job,
        parse=lambda response: api.parse_targets(response, {}, node.name),
    )
    loaded = {
        target.address.removesuffix(api.FEDERATION_PATH) for target in targets if api.FEDERATION_PATH in target.address
    }
    if different := sorted(loaded ^ set(json.loads(args["addresses"]))):
        return _("These targets differ on {node}: {targets}.").format(
            node=node.name, targets=summarize_names(different)
        )
    return ""


def _verify_silences(node: SshNode, args: Mapping[str, str], job: Job) -> str:
    def count(response: Any) -> int:
        matching: int = sum(
            silence["id"] == args["id"] and silence["status"]["state"] != "expired" for silence in response
        )
        return matching + api.managed_silence_ids(response).count(args["id"])

    actual = _get(node, component=ALERTMANAGER, path="/api/v2/silences", job=job, parse=count)
    expected = int(args["count"])
    if actual < expected:
        return _("Alertmanager on {node} does not list the silence.").format(node=node.name)
    if actual and not expected:
        return _("Alertmanager on {node} still lists the silence.").format(node=node.name)
    return ""


def _verify_receivers(node: SshNode, args: Mapping[str, str], job: Job) -> str:
    alertmanager = NodeHttpClient(node, PORTS[ALERTMANAGER])
    metrics = alertmanager.request("/metrics", job).decode("utf-8", "replace")
    reload = dict(re.findall(r"^alertmanager_config_last_reload_(\w+) ([\d.e+]+)$", metrics, re.MULTILINE))
    loaded_at = float(reload.get("success_timestamp_seconds", 0))
    is_current = reload.get("successful") == "1" and loaded_at >= _modified_at(node, ALERTMANAGER_CONFIG_FILE, job)
    if is_current and read_receivers_revision(node, job) == args.get("revision"):
        return ""
    text = _(
        "Alertmanager on {node} is running with a different configuration. See: journalctl -u prometheus-alertmanager"
    )
    return text.format(node=node.name)


def _verify_peer(node: SshNode, _args: Mapping[str, str], job: Job) -> str:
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


# Selected by `Postcondition.verifier`. Each returns "" if the postcondition holds, and otherwise what is wrong.
VERIFIERS: Mapping[str, Callable[[SshNode, Mapping[str, str], Job], str]] = {
    MonitoringVerifier.RULES: _verify_rules,
    MonitoringVerifier.TARGETS: _verify_targets,
    MonitoringVerifier.SILENCES: _verify_silences,
    MonitoringVerifier.RECEIVERS: _verify_receivers,
    MonitoringVerifier.PEER: _verify_peer,
}
