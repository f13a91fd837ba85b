"""Plans that create and expand volumes."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster import commands, layout
from nasclustergui.subsystems.gluster.allow_lists import ALLOW_OPTION, inherited_allow_list
from nasclustergui.subsystems.gluster.attributes.plans import (
    new_set_consequence,
    new_set_steps,
)
from nasclustergui.subsystems.gluster.checks import (
    BricksUnused,
    NoTaskRunning,
    VolumeAbsent,
    VolumeExists,
    VolumeNotStarted,
)
from nasclustergui.subsystems.gluster.client_access import admit_peers_steps, allow_steps, inheritance_consequences
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import new_brick_warnings
from nasclustergui.subsystems.gluster.guard.trust import require_trusted_bricks
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import (
    REPLICA_2_PROMPT,
    add_bricks_step,
    brick_resources,
    fault_tolerance_consequence,
    gluster_step,
    pick_command_node,
    rebalance_consequence,
    rebalance_step,
    require_no_task,
    start_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import has_bricks, volume_deleted
from nasclustergui.subsystems.gluster.quota.safeguards import repair_quota_daemon_steps
from nasclustergui.subsystems.gluster.rebalance.lookup_optimize import safeguard_consequences, safeguard_steps
from nasclustergui.subsystems.gluster.tls.volume_steps import inherited_tls_steps
from nasclustergui.subsystems.gluster.volumes.plans.first_expansion import (
    mark_directories_consequences,
    mark_directories_steps,
)
from nasclustergui.subsystems.gluster.volumes.plans.lifecycle import plan_start


@rebuildable_from_fresh_state
def plan_create_volume(spec: layout.VolumeSpec, state: GlusterState, cluster: str, resume: bool = False) -> Plan:
    """Plan to create the volume and, if the spec says so, to start it.

    With `resume`, an identical volume left by an interrupted run is only started. Raises InvalidInput for anything that
    GlusterFS would reject.
    """
    spec = layout.normalize_spec(spec)
    existing = state.volume(spec.name) if resume else None
    if (
        existing is not None
        and spec.start
        and layout.matches_spec(spec, existing)
        and existing.status is not VolumeStatus.STARTED
    ):
        return _plan_resumed_start(existing, state, cluster)
    layout.check_spec(spec, state)
    name = spec.name
    node = pick_command_node(state)
    steps = [_create_step(spec, node), *allow_steps(name, node, inherited_allow_list(state))]
    steps += inherited_tls_steps(name, node, state)
    if spec.start:
        steps.append(start_step(name, node, preconditions=[VolumeNotStarted(name)], undo=commands.volume_stop(name)))
    consequences = (
        *_create_consequences(spec),
        *_single_node_consequences(spec, state),
        *inheritance_consequences(state),
    )
    touches = (*volume_resources(name), *brick_resources(spec.bricks))
    undo = _(
        "Delete the volume. Its brick directories remain on the nodes, marked as part of it. "
        "To reuse them, clean them or create the new volume with “force”."
    )
    cancel_effect = _(
        "If you cancel, the volume is deleted again. Its empty brick directories remain, marked with its ID."
    )
    title = steps[0].title
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=4.0,
        cancel_effect_text=cancel_effect,
        icon="plus",
        rollback_on_failure=True,
    )


def _plan_resumed_start(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    plan = plan_start(volume, state, cluster)
    if volume.status is not VolumeStatus.CREATED:
        return plan
    node = pick_command_node(state)
    restrict = () if ALLOW_OPTION in volume.options else allow_steps(volume.name, node, inherited_allow_list(state))
    return replace(plan, steps=(*restrict, *inherited_tls_steps(volume.name, node, state), *plan.steps))


def _create_step(spec: layout.VolumeSpec, node: str) -> Step:
    plain_replica_2 = spec.type is VolumeType.REPLICATE and spec.set_size == 2 and not spec.thin_arbiter
    names = [brick.name for brick in spec.bricks]
    command = commands.volume_create(
        spec.name,
        names,
        replica=spec.replica_count,
        arbiter=spec.arbiter_count,
        thin_arbiter=spec.thin_arbiter,
        disperse=spec.disperse_count,
        redundancy=spec.redundancy,
        transport=spec.transport,
        force=spec.force,
    )
    title = _("Create volume {volume}")
    title = title.format(volume=spec.name)
    risk = Risk.CAUTION if spec.force else Risk.SAFE
    undo_text = _("Undo: delete the volume")
    undo = commands.volume_delete(spec.name)
    prompt = REPLICA_2_PROMPT if plain_replica_2 else ""
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeAbsent(spec.name), BricksUnused(tuple(names))],
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    created = has_bricks(spec.name, names, set_size=spec.disperse_count or spec.replica_count)
    return step.with_postconditions(created, after_undo=[volume_deleted(spec.name)])


def _create_consequences(spec: layout.VolumeSpec) -> tuple[Consequence, ...]:
    volume = layout.preview_volume(spec)
    consequences = [Consequence(finding.severity, finding.text) for finding in layout.layout_findings(spec)]
    if spec.force:
        text = _("The brick directories are used regardless of their contents. Existing files in them may be damaged.")
        consequences.append(Consequence(Severity.WARN, _("“force” is used"), text))
    consequences.append(fault_tolerance_consequence(volume))
    if spec.thin_arbiter:
        title = _("The thin arbiter {location} must be running before a replica fails").format(
            location=spec.thin_arbiter
        )
        text = _(
            "The pool does not start the thin arbiter. Set it up on its host with setup-thin-arbiter.sh from GlusterFS."
        )
        consequences.append(Consequence(Severity.INFO, title, text))
    if (capacity := volume.available_bytes) is not None:
        consequences.append(Consequence(Severity.INFO, _("{size} usable").format(size=format_size(capacity))))
    nodes = {brick.node_or_host for brick in spec.bricks}
    title = ngettext("{n} brick directory on {nodes}", "{n} brick directories on {nodes}", len(spec.bricks))
    consequences.append(
        Consequence(Severity.INFO, title.format(n=format_count(len(spec.bricks)), nodes=", ".join(sorted(nodes))))
    )
    return tuple(consequences)


def _single_node_consequences(spec: layout.VolumeSpec, state: GlusterState) -> tuple[Consequence, ...]:
    """Point out that bricks keep their host name permanently, if no other peer has confirmed that name yet."""
    if len(state.peers) != 1 or not spec.bricks:
        return ()
    title = _("The bricks are permanently tied to the name “{host}”").format(host=spec.bricks[0].host)
    text = _("Clients, and nodes that join the pool later, must be able to reach this node by that name or address.")
    return (Consequence(Severity.INFO, title, text),)


def volume_name_created_by(plan: Plan) -> str:
    """Return the name of the volume that the plan creates, or "" if it is another kind of plan."""
    creation_checks = {VolumeAbsent.precondition_name, BricksUnused.precondition_name}
    return next(
        (step.driver_args["volume"] for step in plan.steps if creation_checks <= set(step.precondition.split())), ""
    )


@rebuildable_from_fresh_state
def plan_add_brick(
    volume: Volume,
    bricks: Sequence[layout.BrickSpec],
    state: GlusterState,
    cluster: str,
    *,
    rebalance: bool = True,
    force: bool = False,
) -> Plan:
    """Plan to add complete sets of bricks, optionally followed by a rebalance."""
    layout.check_complete_sets(len(bricks), volume.set_size)
    layout.check_bricks(volume.name, bricks, state)
    require_no_task(volume)
    node = pick_command_node(state)
    with_rebalance = rebalance and volume.status is VolumeStatus.STARTED
    undo_text = _("Undo: remove the bricks, which migrates their files back")
    steps = [
        *admit_peers_steps(volume, state),
        *mark_directories_steps(volume, node),
        add_bricks_step(
            volume,
            bricks,
            node,
            preconditions=[
                VolumeExists(volume.name),
                NoTaskRunning(volume.name),
                BricksUnused(tuple(brick.name for brick in bricks)),
            ],
            undo_text=undo_text,
            force=force,
        ),
        *repair_quota_daemon_steps(volume, bricks),
        *new_set_steps(volume, node),
    ]
    if with_rebalance:
        require_trusted_bricks(volume)
        steps += [*safeguard_steps(volume, node), rebalance_step(volume.name, node, fix_layout=False)]
    # A rebalance can take days, and must not block other changes to the bricks for that long.
    locked_parts = ("rebalance",) if with_rebalance else ("rebalance", "bricks")
    touches = (*volume_resources(volume.name, *locked_parts), *brick_resources(bricks))
    title = _("Add bricks to volume {volume}").format(volume=volume.name)
    consequences = (
        *_add_consequences(volume, bricks, with_rebalance),
        *mark_directories_consequences(volume),
        new_set_consequence(volume),
        *new_brick_warnings(volume),
    )
    undo = _("Remove the bricks. Their files are migrated to the remaining bricks first.")
    cancel_effect = _("If you cancel, the bricks remain in the volume, and a running rebalance is stopped.")
    seconds = None if volume.status is VolumeStatus.STARTED else 2.0
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=volume.name,
        locked_resources=touches,
        estimated_seconds=seconds,
        cancel_effect_text=cancel_effect,
        icon="plus",
    )


def _add_consequences(volume: Volume, bricks: Sequence[layout.BrickSpec], rebalance: bool) -> Iterator[Consequence]:
    added = layout.VolumeSpec(
        name=volume.name, type=volume.type, bricks=tuple(bricks), set_size=volume.set_size, redundancy=volume.redundancy
    )
    if (extra := layout.preview_volume(added).available_bytes) is not None:
        yield Consequence(Severity.OK, _("Adds about {size} of usable space").format(size=format_size(extra)))
    for number in range(0, len(bricks), volume.set_size):
        nodes = [brick.node_or_host for brick in bricks[number : number + volume.set_size]]
        if len(set(nodes)) < len(nodes):
            text = _("A new set has several bricks on one node. If that node fails, they all go offline.")
            yield Consequence(Severity.WARN, text)
    no_rebalance = Consequence(Severity.INFO, _("Existing files are not moved until you rebalance"))
    yield from (rebalance_consequence(), *safeguard_consequences(volume)) if rebalance else (no_rebalance,)
