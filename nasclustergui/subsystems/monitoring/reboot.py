"""Reboot check: detect monitoring components that would not start again, and a pause of the notifications."""

import re
from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secrets
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.alerts.delivery import running_alerting_nodes
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState

_MAX_REASON_LENGTH = 300  # Characters of the checker's output


def check_reboot(
    state: MonitoringState, _manager: object, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield a reason against the reboot for each component on these nodes that would not start again."""
    yield from notification_effects(state, nodes)
    for node_state in state.nodes:
        # The scripts find the processes themselves, because the state misses one that is starting or listens on another
        # port.
        if node_state.node in nodes and not node_state.unreachable:
            node = cluster.nodes[node_state.node]
            yield from parse_rejections(node_state.node, _run_script(node, "check_config.sh", job))
            yield from parse_disabled_units(node_state.node, _run_script(node, "find_disabled_units.sh", job))


def _run_script(node: Node, name: str, job: Job) -> str:
    command = Command(("sh", "-c", resource_text("monitoring", name)), include_in_recording=False, read_only=True)
    return run_checked(node, command, job).stdout


def notification_effects(state: MonitoringState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """Yield a note, which does not prevent the reboot, if no other node would send the notifications."""
    senders = [item.node for item in running_alerting_nodes(state) if item.component(PROMETHEUS_SERVER).running]
    if state.receivers.entries and senders and nodes.issuperset(senders):
        title = _("No notifications are sent while {node} is down").format(node=", ".join(senders))
        yield FailureEffect(Harm.DEGRADED, title)


def parse_disabled_units(node: str, output: str) -> Iterator[FailureEffect]:
    """Convert the output of find_disabled_units.sh into reasons against the reboot."""
    for unit in output.split():
        title = _("{name} would not start again on {node}").format(name=unit, node=node)
        yield FailureEffect(Harm.OUTAGE, title, advice=_("Enable the unit."))


def parse_rejections(node: str, output: str) -> Iterator[FailureEffect]:
    """Convert the output of check_config.sh into reasons against the reboot."""
    for section in re.split(r"^@refused ", output, flags=re.MULTILINE)[1:]:
        head, _newline, details = section.partition("\n")
        component, _space, path = head.partition(" ")
        reason = mask_secrets(" ".join(details.split("FAILED:", 1)[-1].split()))[:_MAX_REASON_LENGTH]
        yield FailureEffect(
            Harm.OUTAGE,
            _("{name} would not start again on {node}").format(name=component.capitalize(), node=node),
            _("The daemon rejects {path}: {reason}").format(path=path, reason=reason),
            _("Correct the configuration first."),
        )
