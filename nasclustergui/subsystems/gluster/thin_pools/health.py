"""The problems of thin pools. A brick's own free space does not show that its pool is filling up."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.guard.model import NodeGuard, PoolRestriction
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.thin_pools.model import MAPPED_DEVICES, ORPHAN_ADVICE, ThinPool, ThinPoolMode


def usage_text(pool: ThinPool) -> str:
    return _("Data: {data} of {size}. Metadata: {metadata}.").format(
        data=format_percent(pool.data_percent),
        size=format_size(pool.size),
        metadata=format_percent(pool.metadata_percent),
    )


def status_label(pool: ThinPool) -> str:
    if pool.mode is ThinPoolMode.WRITABLE:
        return _("Nearly full") if pool.is_nearly_full else _("OK")
    return _("Full") if pool.mode is ThinPoolMode.OUT_OF_SPACE else _("Needs repair")


def repair_advice(pool: ThinPool) -> str:
    text = _(
        "If its disk has failed, replace the brick. Otherwise deactivate the pool and run “lvconvert --repair {pool}”."
    )
    return text.format(pool=pool.name)


def thin_pool_problems(state: GlusterState) -> Iterator[Problem]:
    for pool in state.thin_pools:
        if problem := _space_problem(pool, state):
            yield problem
    yield from (_orphan_problem(pool) for pool in state.thin_pools if pool.orphaned_snapshots)
    yield from filter(None, map(_plain_brick_problem, state.volumes))
    errors = {node: error for volume in state.volumes for node, error in volume.thin_storage.node_errors.items()}
    for node, error in errors.items():
        yield Problem(
            key=f"gluster/thin-pools/{node}",
            severity=Severity.WARN,
            title=_("The thin pools of {node} cannot be read").format(node=node),
            text=error,
            advice=(_("Check their usage with “lvs” on the node."),),
            action=Action("nodes.disks", node, _("Show disks")),
            subject=node,
            hidden_by_outage_of=node,
        )


def critical_pool_problem(state: GlusterState, brick: str) -> Problem | None:
    """Return why the brick's pool takes no writes, if so."""
    problems = (_space_problem(pool, state) for pool in state.thin_pools if brick in pool.bricks)
    return next((problem for problem in problems if problem and problem.severity is Severity.CRITICAL), None)


def _space_problem(pool: ThinPool, state: GlusterState) -> Problem | None:
    return _restriction_problem(pool, state) or pool_problem(pool)


def pool_problem(pool: ThinPool) -> Problem | None:
    severity = Severity.CRITICAL
    text = _("Writes to {bricks} hang, fail or are lost.")
    advice = [
        _("Grow the pool, or delete snapshots."),
        _("Run “fstrim -a” on the node to release the space of deleted files."),
    ]
    if pool.mode is ThinPoolMode.NEEDS_REPAIR:
        title = _("Thin pool {pool} needs repair")
        advice = [repair_advice(pool)]
    elif pool.mode is ThinPoolMode.OUT_OF_SPACE:
        title = _("Thin pool {pool} is full")
    elif pool.is_nearly_full:
        severity = Severity.WARN
        title = _("Thin pool {pool} is nearly full")
        text = _("When either is full, {bricks} cannot store writes, even if the volume shows free space.")
    else:
        return None
    return Problem(
        key=f"gluster/thin-pool/{pool.label}",
        severity=severity,
        title=title.format(pool=pool.label),
        text=join_sentences(usage_text(pool), text.format(bricks=summarize_names(pool.bricks))),
        advice=tuple(advice),
        action=Action("gluster.snapshots", pool.label, _("Show thin pool")),
        subject=pool.node,
        hidden_by_outage_of=pool.node,
    )


def _restriction_problem(pool: ThinPool, state: GlusterState) -> Problem | None:
    texts = {
        PoolRestriction.NO_NEW_DATA: _("So that no write is lost, the brick guard refuses new data on {bricks}."),
        PoolRestriction.STOPPED: _("So that no write is lost, the brick guard has stopped {bricks}."),
    }
    restriction = state.guards.get(pool.node, NodeGuard()).restrictions.get(pool.name, PoolRestriction.NONE)
    if restriction not in texts or pool.mode is not ThinPoolMode.WRITABLE:
        return None
    return Problem(
        key=f"gluster/thin-pool/{pool.label}",
        severity=Severity.CRITICAL,
        title=_("Thin pool {pool} is exhausted").format(pool=pool.label),
        text=join_sentences(usage_text(pool), texts[restriction].format(bricks=summarize_names(pool.bricks))),
        advice=(_("Grow the pool, or delete snapshots."), _("The bricks then resume by themselves.")),
        action=Action("gluster.snapshots", pool.label, _("Show thin pool")),
        subject=pool.node,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        hidden_by_outage_of=pool.node,
    )


def _orphan_problem(pool: ThinPool) -> Problem:
    """Gluster reports a snapshot as deleted even if it could not remove the logical volume."""
    text = _("GlusterFS no longer knows {devices}. They use more space as the volume changes.")
    return Problem(
        key=f"gluster/orphaned-snapshots/{pool.label}",
        severity=Severity.WARN,
        title=_("Thin pool {pool} holds orphaned snapshots").format(pool=pool.label),
        text=text.format(devices=summarize_names(pool.orphaned_snapshots)),
        advice=(_(ORPHAN_ADVICE),),
        action=Action("gluster.snapshots", pool.label, _("Show thin pool")),
        subject=pool.node,
        hidden_by_outage_of=pool.node,
    )


def _plain_brick_problem(volume: Volume) -> Problem | None:
    """Report bricks on plain disks that were added to a volume with snapshots."""
    if not (volume.snapshot_count and volume.thin_storage.pools):
        return None
    on_disks = (brick for brick in volume.bricks if brick.online and brick.device.startswith("/dev/"))
    names = [brick.name for brick in on_disks if not brick.device.startswith(MAPPED_DEVICES)]
    if not names:
        return None
    return volume_problem(
        volume,
        key="plain-bricks",
        severity=Severity.WARN,
        title=_("Volume {volume} can no longer take snapshots"),
        text=_("Not on thin LVM: {bricks}.").format(bricks=summarize_names(names)),
        advice=(_("Convert these bricks to thin LVM, or replace them."),),
        action=Action("gluster.snapshots", volume.name, _("Show snapshots")),
    )
