"""Report cluster daemons that are running but would not start at boot as configuration drift."""

from functools import partial

from nasclustergui.cluster.reboot.boot_readiness import (
    can_be_enabled,
    daemon_units,
    plan_enable_unit,
    units_not_enabled,
    without_dismissed_services,
)
from nasclustergui.cluster.reboot.probe import probe_node
from nasclustergui.core.drift import Drift
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.session.state import ClusterState


def unit_drifts(node: SshNode, state: ClusterState, job: Job) -> list[Drift]:
    """Return the drift of one node's units. Raises NasError."""
    scan = without_dismissed_services(read_daemons(node, job), node.name, state)
    probe = probe_node(node, daemon_units(scan), job)
    return [
        Drift(
            key=f"nodes/boot/{node.name}/{unit}",
            setting=_("Autostart of {unit}").format(unit=unit),
            node=node.name,
            desired_value="enabled",
            file_value=probe.units[unit].file_state,
            running_value="active",
            explanation=_("The service would not start after a reboot or power failure."),
            enforce_plan_factory=partial(plan_enable_unit, node.name, unit) if can_be_enabled(probe, unit) else None,
        )
        for unit in units_not_enabled(probe)
    ]
