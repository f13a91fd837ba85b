"""Reboot check: detect a running Prometheus or Alertmanager that would reject its configuration at the next start."""

from __future__ import annotations

import re
from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import Effect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secrets
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.model import MonitoringState

_MAX_REASON_LENGTH = 300  # Characters of the checker's output


def check_reboot(
    state: MonitoringState, _manager: object, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[Effect]:
    """Yield a reason against the reboot (an `Effect`) for each component on these nodes that would not start again."""
    command = Command(("sh", "-c", resource_text("monitoring", "check_config.sh")), recorded=False, only_reads=True)
    for node_state in state.nodes:
        # The script finds the processes itself, because the state misses one that is starting or listens on another
        # port.
        if node_state.node in nodes and not node_state.unreachable:
            yield from parse_rejections(
                node_state.node, run_checked(cluster.nodes[node_state.node], command, job).stdout
            )


def parse_rejections(node: str, output: str) -> Iterator[Effect]:
    """Convert the output of check_config.sh into reasons against the reboot."""
    for section in re.split(r"^@refused ", output, flags=re.MULTILINE)[1:]:
        head, _newline, details = section.partition("\n")
        component, _space, path = head.partition(" ")
        reason = mask_secrets(" ".join(details.split("FAILED:", 1)[-1].split()))[:_MAX_REASON_LENGTH]
        yield Effect(
            Harm.OUTAGE,
            _("{name} would not start again on {node}").format(name=component.capitalize(), node=node),
            _("It rejects {path}: {reason}").format(path=path, reason=reason),
            _("Correct the configuration first."),
        )
