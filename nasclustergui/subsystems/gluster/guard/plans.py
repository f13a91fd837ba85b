"""The plans that install the brick guard, let it delete snapshots, and dismiss its marks."""

from collections.abc import Iterator
from urllib.parse import quote

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.programs.catalog import BRICK_GUARD
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.gluster.checks import same_volume
from nasclustergui.subsystems.gluster.guard.model import (
    AUTO_DELETE_OPTION,
    GUARD_UNIT,
    GUARD_VERSION,
    MARK_DIRECTORY,
)
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.plans.change import plan_change
from nasclustergui.subsystems.gluster.plans.steps import DRIVER, volume_resources
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.replicas.program import install_steps as install_verification_steps


def install_guard_steps(node: str, installed_version: int = 0, risk: Risk = Risk.SAFE) -> Iterator[Step]:
    """Install the guard, and the verification that clears its marks. The programs of a later release are kept."""
    if installed_version <= GUARD_VERSION:
        yield from install_verification_steps(node)
        yield program_step(BRICK_GUARD, node, _("Install the brick guard"))
    yield unit_step(node, _("Start the brick guard"), UnitVerb.ENABLE_AND_RESTART, GUARD_UNIT, risk=risk)


@rebuildable_from_fresh_state
def plan_install_guard(state: GlusterState, cluster: str) -> Plan:
    """Plan to install the guard on the peers that lack it. Raises AlreadyInEffect or InvalidInput."""
    guards = {node: guard for node, guard in state.guards.items() if not guard.read_error}
    nodes = sorted(node for node, guard in guards.items() if not guard.is_current)
    consequences = list(_install_consequences(state))
    if unread := [peer.name for peer in state.peers if peer.node not in guards]:
        text = _("The brick guard cannot be checked on {nodes}").format(nodes=summarize_names(unread))
        hint = _("Repeat this when all peers can be reached.")
        if not nodes:
            raise InvalidInput(text, hint=hint)
        consequences.insert(0, Consequence(Severity.WARN, text, hint))
    if not nodes:
        raise AlreadyInEffect(_("The brick guard already runs on all peers."))
    title = _("Install the brick guard")
    risk = Risk.CAUTION if any(pool.is_nearly_full for pool in state.thin_pools) else Risk.SAFE
    steps = (step for node in nodes for step in install_guard_steps(node, guards[node].version, risk))
    return Plan(
        title=title,
        cluster=cluster,
        steps=in_parallel(title, steps),
        consequences=tuple(consequences),
        undo_text=_("Disable {unit} on the nodes.").format(unit=GUARD_UNIT),
        locked_resources=tuple(resource_path(DRIVER, "@guard", node) for node in nodes),
        cancel_effect_text=_("If you cancel, completed steps are kept."),
        icon="shield",
    )


def _install_consequences(state: GlusterState) -> Iterator[Consequence]:
    if nearly_full := [pool.label for pool in state.thin_pools if pool.is_nearly_full]:
        text = _("These thin pools are nearly full: {pools}.").format(pools=summarize_names(nearly_full))
        yield Consequence(Severity.WARN, _("Bricks may refuse writes or stop at once"), text)
    if state.thin_pools and any(
        is_on(volume.options.get("cluster.brick-multiplex", "off")) for volume in state.volumes
    ):
        text = _(
            "The guard detaches only the bricks of a full pool. If their process does not respond, it ends the process "
            "and starts its other bricks again."
        )
        yield Consequence(Severity.WARN, _("With brick multiplexing, a full pool can interrupt other volumes"), text)
    yield Consequence(
        Severity.INFO,
        _("Thin pools are kept from filling"),
        _("A pool grows into the free space of its volume group. Before it is full, its bricks refuse new data."),
    )
    yield Consequence(
        Severity.INFO,
        _("Bricks become suspect after a power cut or a write error"),
        _("The nodes then direct reads to a trusted replica, compare the copies and repair them."),
    )


def allows_snapshot_deletion(volume: Volume) -> bool:
    return volume.options.get(AUTO_DELETE_OPTION) == "on"


@rebuildable_from_fresh_state
def plan_snapshot_deletion(volume: Volume, state: GlusterState, cluster: str, *, allow: bool) -> Plan:
    """Plan to allow or forbid that the guards delete the volume's scheduled snapshots. Raises AlreadyInEffect."""
    value = "on" if allow else "off"
    if allows_snapshot_deletion(volume) == allow:
        raise AlreadyInEffect(_("{option} is {value}.").format(option=AUTO_DELETE_OPTION, value=value))
    if allow:
        title = _("Delete old snapshots of {volume} when space runs out")
        consequence = Consequence(
            Severity.WARN,
            _("The brick guard may delete all scheduled snapshots but the newest"),
            _("A client that rewrites many files, as ransomware does, can then displace their earlier versions."),
        )
    else:
        title = _("Keep the snapshots of {volume} when space runs out")
        consequence = Consequence(
            Severity.INFO, _("Bricks refuse new data instead"), _("Grow the pool, or delete snapshots.")
        )
    return plan_change(
        volume,
        state,
        cluster,
        title=title.format(volume=volume.name),
        command=set_option_command(volume.name, AUTO_DELETE_OPTION, value),
        consequences=[consequence],
        icon="camera",
        preconditions=[same_volume(volume)],
        undo_advice=_("Change the setting again. Deleted snapshots cannot be recovered."),
        risk=Risk.CAUTION if allow else Risk.SAFE,
        postconditions=[option_is(volume.name, AUTO_DELETE_OPTION, value)],
    )


@rebuildable_from_fresh_state
def plan_dismiss_suspicion(volume: Volume, cluster: str) -> Plan:
    """Plan to clear the marks of the bricks that cannot be compared. Raises AlreadyInEffect or InvalidInput."""
    if not volume.suspect_bricks:
        raise AlreadyInEffect(_("No brick of {volume} is known to be suspect.").format(volume=volume.name))
    bricks = [brick for brick in volume.suspect_bricks if _can_dismiss(volume, brick)]
    if not bricks:
        text = _("The bricks of {volume} can be compared with each other.").format(volume=volume.name)
        raise InvalidInput(text, hint=_("Verify and repair the volume first."))
    consequences = [Consequence(Severity.WARN, _("No file is repaired"), _("Clients may read damaged files."))]
    if volume.type in REPLICATED_TYPES:
        text = _("Do this only if the offline bricks are lost for good, and verify the volume once they are replaced.")
        consequences.insert(0, Consequence(Severity.CRITICAL, _("The nodes will not compare these copies"), text))
    steps = []
    for brick in bricks:
        file = f"{MARK_DIRECTORY}/{quote(brick.path, safe='')}.json"
        title = _("Trust {brick} again").format(brick=brick.name)
        step = Step(title, brick.node, Command(("rm", "-f", "--", file)), DRIVER, risk=Risk.CAUTION)
        steps.append(step.with_postconditions(files_deleted_postcondition(file)))
    return Plan(
        title=_("Dismiss the warning about lost writes on {volume}").format(volume=volume.name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("This cannot be undone."),
        locked_resources=volume_resources(volume.name, "heal"),
        icon="shield",
    )


def _can_dismiss(volume: Volume, suspect: Brick) -> bool:
    """Replicas cannot be compared while a brick of their set is lost. That brick's own mark goes with its refill."""
    if volume.type not in REPLICATED_TYPES:
        return True
    return bool(suspect.online) and any(brick.online is False for brick in volume.brick_set_of(suspect.name))
