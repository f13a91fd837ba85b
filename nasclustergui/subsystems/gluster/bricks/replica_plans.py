"""Plans that change the replica count of a volume."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.bricks import replica_count
from nasclustergui.subsystems.gluster.bricks.checks import (
    DirectoriesEmpty,
    NotOnlyGoodCopy,
    NoUncommittedRemoval,
    same_bricks,
)
from nasclustergui.subsystems.gluster.bricks.only_copy import OnlyGoodCopy, only_good_copies
from nasclustergui.subsystems.gluster.bricks.plans import RemovalAction, removal_step
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec
from nasclustergui.subsystems.gluster.checks import BricksUnused, NoTaskRunning, VolumeExists
from nasclustergui.subsystems.gluster.client_access import admit_peers_steps
from nasclustergui.subsystems.gluster.guard.trust import require_trusted_bricks
from nasclustergui.subsystems.gluster.layout import BrickSpec, check_bricks
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import (
    add_bricks_step,
    brick_resources,
    fault_tolerance_consequence,
    heal_step,
    judged_by_verification,
    pick_command_node,
    require_no_task,
    verify_brick_step,
    volume_resources,
)
from nasclustergui.subsystems.gluster.quota.safeguards import (
    repair_quota_daemon_steps,
    unblock_heals_steps,
)
from nasclustergui.subsystems.gluster.replicas.checks import CopiesCompared


@rebuildable_from_fresh_state
def plan_reduce_replicas(
    volume: Volume,
    bricks: Sequence[str],
    state: GlusterState,
    cluster: str,
    *,
    pending_heals_by_brick: Mapping[str, int | None] | None = None,
    allow_data_loss: bool = False,
) -> Plan:
    """Plan a lower replica count by removing the same number of bricks from every set. Raises InvalidInput.

    No data is migrated. `pending_heals_by_brick` defaults to the counts in the state. Removing a brick
    with the only good copy of an entry is refused unless data loss is explicitly allowed.
    """
    after = replica_count.with_reduced_replicas(volume, bricks)
    require_no_task(volume)
    bricks = tuple(brick.name for brick in volume.bricks if brick.name in bricks)
    pending_heals = (
        pending_heals_by_brick
        if pending_heals_by_brick is not None
        else {brick.name: brick.heal_pending for brick in volume.bricks}
    )
    only_copies = only_good_copies(volume, bricks, pending_heals)
    name = volume.name
    if only_copies and not allow_data_loss:
        hint = _("Select another brick of the set, or heal first so that all replicas are up to date.")
        raise InvalidInput(only_copies[0].reason, field="bricks", hint=hint)
    extra_preconditions = [NoTaskRunning(name), NoUncommittedRemoval(name)]
    if not allow_data_loss:
        extra_preconditions.append(NotOnlyGoodCopy(name, tuple(bricks)))
    step = removal_step(
        volume,
        bricks,
        node=pick_command_node(state),
        action=RemovalAction.FORCE,
        extra_preconditions=extra_preconditions,
        replica=after.replica,
    )
    title = _("Reduce the replica count of {volume}").format(volume=name)
    consequences = sort_by_severity(_reduce_consequences(volume, after, bricks, only_copies))
    undo = _("Add the replicas again. Every file then has to be copied again, which takes a long time.")
    cancel = _("Even if you cancel, the bricks may already have been removed from the volume.")
    touches = volume_resources(name, "rebalance", "bricks")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=3.0,
        cancel_effect_text=cancel,
        icon="circle-minus",
    )


def _reduce_consequences(
    volume: Volume, after: Volume, bricks: Sequence[str], only_copies: Sequence[OnlyGoodCopy]
) -> Iterator[Consequence]:
    for only_copy in only_copies:
        yield Consequence(
            Severity.CRITICAL, only_copy.reason, _("That data will be lost or revert to an older version.")
        )
    kinds = {"after": replica_count.replication_text(after), "before": replica_count.replication_text(volume)}
    title = _("Every file will have {after} instead of {before}").format(**kinds)
    text = _("No data on the bricks of {volume} is migrated; the other replicas are kept.").format(volume=volume.name)
    yield Consequence(Severity.WARN, title, text)
    yield fault_tolerance_consequence(after)
    if after.replica == 2:
        text = _("If the nodes lose contact, both replicas can be modified, and you then have to select one.")
        yield Consequence(Severity.WARN, _("Two replicas without an arbiter are prone to split-brain"), text)
    title = _("The directories remain on the nodes: {bricks}").format(bricks=", ".join(bricks))
    text = _("They contain old replicas and GlusterFS metadata. Clean them before reusing them as bricks.")
    yield Consequence(Severity.INFO, title, text)


@rebuildable_from_fresh_state
def plan_increase_replicas(
    volume: Volume,
    target: ReplicaSpec,
    bricks: Sequence[BrickSpec],
    state: GlusterState,
    cluster: str,
    force: bool = False,
) -> Plan:
    """Plan adding replicas or an arbiter to every set, followed by a full heal. Raises InvalidInput.

    `bricks` are ordered by set. `force` allows two bricks of a set on one node. Non-empty directories are always
    refused, even where GlusterFS requires "force" on its command line.
    """
    replica_count.validate_increase(volume, target, len(bricks))
    require_no_task(volume)
    require_trusted_bricks(volume)
    check_bricks(volume.name, bricks, state)
    replica_count.validate_placement(volume, target, bricks, force)
    after = replica_count.with_increased_replicas(volume, target, bricks)
    node = pick_command_node(state)
    name = volume.name
    force = force or replica_count.requires_force(volume, bricks)
    started = volume.status is VolumeStatus.STARTED
    steps = [
        *admit_peers_steps(volume, state),
        add_bricks_step(
            volume,
            bricks,
            node,
            preconditions=[
                VolumeExists(name),
                same_bricks(volume),
                NoTaskRunning(name),
                NoUncommittedRemoval(name),
                CopiesCompared(name),
                BricksUnused(tuple(brick.name for brick in bricks)),
                DirectoriesEmpty(tuple(f"{brick.node_or_host}:{brick.path}" for brick in bricks)),
            ],
            undo_text=_("Undo: reduce the replica count again"),
            replica=target.replica,
            arbiter=target.arbiter,
            force=force,
        ),
        *unblock_heals_steps(after, state),
        *repair_quota_daemon_steps(volume, bricks),
    ]
    if started:
        heal_title = _("Copy all files of {volume} to the new bricks").format(volume=name)
        steps.append(judged_by_verification(heal_step(name, node, heal_title, full=True)))
        steps += [verify_brick_step(name, node, brick.name) for brick in bricks]
    title = _("Add an arbiter to {volume}") if target.arbiter else _("Increase the replica count of {volume}")
    title = title.format(volume=name)
    consequences = sort_by_severity(_increase_consequences(volume, after, target, bricks, started=started, force=force))
    undo = _("Reduce the replica count again. This only removes the new bricks.")
    cancel = _("If you cancel, the bricks remain in the volume, and self-heal continues to fill them.")
    touches = (*volume_resources(name, "rebalance", "bricks", "heal"), *brick_resources(bricks))
    seconds = None if started else 2.0
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=seconds,
        cancel_effect_text=cancel,
        icon="plus",
    )


def _increase_consequences(
    volume: Volume, after: Volume, target: ReplicaSpec, bricks: Sequence[BrickSpec], started: bool, force: bool
) -> Iterator[Consequence]:
    if started:
        summary = _("Every file is copied to the new bricks")
        if target.arbiter:
            summary = _("Only names and metadata are copied to the arbiters")
        text = _(
            "The new replicas add no redundancy until copying has finished. "
            "Clients keep working; the load on the bricks increases."
        )
        yield Consequence(Severity.BUSY, summary, text)
    else:
        text = _("Run a full heal after starting the volume. Until then, the new replicas are empty.")
        yield Consequence(Severity.WARN, _("Nothing is copied while the volume is stopped"), text)
    yield fault_tolerance_consequence(after)
    if target.replica == 2:
        yield Consequence(Severity.WARN, _("Two replicas without an arbiter are prone to split-brain"))
    sizes = [brick.free for brick in bricks if brick.free is not None]
    if (
        sizes
        and volume.usable_bytes is not None
        and after.usable_bytes is not None
        and after.usable_bytes < volume.usable_bytes
    ):
        title = _("Usable capacity drops from {before} to {size}")
        yield Consequence(
            Severity.WARN, title.format(size=format_size(after.usable_bytes), before=format_size(volume.usable_bytes))
        )
    if force:
        text = _(
            "GlusterFS requires “force” for any second brick on a node. The directories are first checked to be empty."
        )
        yield Consequence(Severity.INFO, _("“force” is used"), text)
    nodes = sorted({brick.node_or_host for brick in bricks})
    title = ngettext("{n} brick directory on {nodes}", "{n} brick directories on {nodes}", len(bricks))
    yield Consequence(Severity.INFO, title.format(n=format_count(len(bricks)), nodes=", ".join(nodes)))
