"""Find what would not start again after a reboot, and plan the fixes. No I/O."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.reboot.decision import RebootDecision
from nasclustergui.cluster.reboot.probe import NodeProbe
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.boot_addresses import lost_address_effect
from nasclustergui.machines.daemons.coverage import CoverageGapKind
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.session.state import ClusterState

_STARTED_BY_ANOTHER_DAEMON = frozenset({"glusterfsd"})  # glusterd starts the bricks
_SUPERVISED_TEMPLATES = (
    "ceph-osd@",  # ceph-volume may start them, which Ceph's own check knows
    "nascluster-nfs@",  # The agent of a failover volume starts them on its holder.
)
_GENERATED_AT_BOOT = frozenset({"rc-local.service"})
_CAN_BE_ENABLED = frozenset({"disabled", "enabled-runtime"})


def host_daemons(scan: NodeDaemons) -> list[Daemon]:
    """Return the daemons that the node's init system must start. Containers are left to their subsystems."""
    return [
        daemon
        for daemon in scan.daemons
        if not daemon.in_container
        and not daemon.kernel_thread
        and daemon.process_name not in _STARTED_BY_ANOTHER_DAEMON
    ]


def without_dismissed_services(scan: NodeDaemons, node: str, state: ClusterState) -> NodeDaemons:
    """Return the scan without the node's unchecked services ("gaps") whose warning an administrator has dismissed."""
    dismissed = {
        gap.service.id
        for gap in state.coverage_gaps
        if gap.kind is CoverageGapKind.UNCHECKED_SERVICE
        and gap.node_name == node
        and gap.key in state.discovery.dismissals
    }
    return replace(scan, daemons=tuple(daemon for daemon in scan.daemons if daemon.service_id not in dismissed))


def daemon_units(scan: NodeDaemons) -> list[str]:
    """Return the units that run the node's cluster daemons."""
    return sorted({daemon.unit for daemon in host_daemons(scan) if daemon.unit})


def units_not_enabled(probe: NodeProbe) -> list[str]:
    """Return the probed units that would not start at boot."""
    return [
        unit
        for unit, state in probe.units.items()
        if not state.starts_at_boot and unit not in _GENERATED_AT_BOOT and not unit.startswith(_SUPERVISED_TEMPLATES)
    ]


def can_be_enabled(probe: NodeProbe, unit: str) -> bool:
    """Return whether `systemctl enable` would help. It does not for masked, static and transient units."""
    return probe.units[unit].file_state in _CAN_BE_ENABLED


def boot_readiness_effects(node: str, scan: NodeDaemons, probe: NodeProbe, cluster: str) -> Iterator[FailureEffect]:
    """Yield everything that is running but would not start again, and anything that would prevent the boot."""
    daemons = host_daemons(scan)
    if daemons and not probe.system_state:
        title = _("It is unknown whether the services on {node} start at boot").format(node=node)
        yield FailureEffect(
            Harm.UNKNOWN, title, _("This can only be checked with systemd, which the node does not run.")
        )
        return
    for process in sorted({daemon.process_name for daemon in daemons if not daemon.unit}):
        yield FailureEffect(
            Harm.OUTAGE,
            not_started_title(process, node),
            _("The process is not part of a systemd service."),
            _("Start it from an enabled unit instead."),
        )
    for unit in units_not_enabled(probe):
        text = _("The unit is running, but its state is “{state}”.").format(state=probe.units[unit].file_state)
        if can_be_enabled(probe, unit):
            remedy = partial(plan_enable_unit, node, unit, cluster)
            yield FailureEffect(
                Harm.OUTAGE, not_started_title(unit, node), text, _("Enable the unit."), remedy_plan_factory=remedy
            )
        else:
            yield FailureEffect(
                Harm.OUTAGE, not_started_title(unit, node), text, _("Start it from an enabled unit instead.")
            )
    for file in probe.missing_boot_files:
        yield FailureEffect(
            Harm.OUTAGE,
            _("The next kernel of {node} is not completely installed").format(node=node),
            _("{file} on {node} is missing or empty.").format(file=file, node=node),
            _("Check the free space in /boot, then reinstall or remove that kernel."),
        )
    if probe.missing_modules:
        title = _("The kernel that {node} would boot lacks modules that are in use").format(node=node)
        text = _("Kernel {release} does not have {modules}.")
        yield FailureEffect(
            Harm.OUTAGE,
            title,
            text.format(release=probe.next_kernel, modules=summarize_names(probe.missing_modules)),
            _("Install or build the modules for that kernel, for example with DKMS, and run depmod."),
        )


def login_address_effects(node: str, host: str, probe: NodeProbe) -> Iterator[FailureEffect]:
    """Yield a reason if the address at which the application reaches the node would not come back."""
    if probe.addresses.would_lose(host):
        yield lost_address_effect(_("{node} would be unreachable after the reboot").format(node=node), host)


def not_started_title(name: str, node: str) -> str:
    return _("{name} would not start again on {node}").format(name=name, node=node)


def plan_enable_unit(node: str, unit: str, cluster: str) -> Plan:
    """Plan to enable a running unit at boot."""
    title = _("Enable {unit} on {node}").format(unit=unit, node=node)
    consequence = Consequence(Severity.OK, _("{unit} keeps running and starts at every boot").format(unit=unit))
    return Plan(
        title,
        cluster,
        steps=(unit_step(node, title, UnitVerb.ENABLE, unit, undo=UnitVerb.DISABLE),),
        consequences=(consequence,),
        undo_text=_("Disable the unit again."),
        locked_resources=(resource_path("node", node, "system"),),
        estimated_seconds=2.0,
        icon="power",
    )


def plan_prepare_reboot(decision: RebootDecision, cluster: str) -> Plan:
    """Combine the fixes for all reasons against a reboot into one plan. Raises AlreadyInEffect if there are none."""
    nodes = decision.nodes
    plans = [
        effect.remedy_plan_factory() for _service, effect in decision.reasons if effect.remedy_plan_factory is not None
    ]
    if not plans:
        text = _("There is nothing that a plan could fix before rebooting {nodes}.").format(
            nodes=summarize_names(nodes)
        )
        raise AlreadyInEffect(text, hint=_("“node may-reboot” lists all reasons."), field="names")
    if len(plans) == 1:
        return plans[0]
    consequences = (consequence for plan in plans for consequence in plan.consequences)
    return Plan(
        _("Prepare the reboot of {nodes}").format(nodes=summarize_names(nodes)),
        cluster,
        steps=tuple(step for plan in plans for step in plan.steps),
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=" ".join(dict.fromkeys(plan.undo_text for plan in plans if plan.undo_text)),
        locked_resources=tuple(dict.fromkeys(resource for plan in plans for resource in plan.locked_resources)),
        confirmation_name=next((plan.confirmation_name for plan in plans if plan.confirmation_name), ""),
        rollback_on_failure=any(plan.rollback_on_failure for plan in plans),
        icon="power",
    )
