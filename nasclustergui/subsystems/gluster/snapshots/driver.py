"""Preconditions and postconditions of snapshot steps.

The checks return a sentence on what is wrong, or "" if the condition holds.
"""

from __future__ import annotations

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.pool import Pool, PostconditionVerifier, PreconditionCheck, VerifierArgs
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot
from nasclustergui.subsystems.gluster.snapshots.read import read_bricks, read_inventory


def _read_snapshot(pool: Pool, step: Step, job: Job) -> Snapshot | None:
    return read_inventory(pool, job).by_name(step.driver_args["snapshot"])


def snapshot_absent(pool: Pool, step: Step, job: Job) -> str:
    """Check that no snapshot with this name exists yet."""
    snapshot = _read_snapshot(pool, step, job)
    return _("Snapshot {snapshot} has been created in the meantime.").format(**step.driver_args) if snapshot else ""


def snapshot_room(pool: Pool, step: Step, job: Job) -> str:
    """Check that the volume is still below its snapshot limit."""
    inventory = read_inventory(pool, job)
    volume = step.driver_args["volume"]
    if len(inventory.of_volume(volume)) < inventory.config.effective_limit(volume):
        return ""
    return _("{volume} has reached its snapshot limit in the meantime.").format(volume=volume)


def same_snapshot(pool: Pool, step: Step, job: Job) -> str:
    """Check that the name still refers to the snapshot that the plan was made for."""
    snapshot = _read_snapshot(pool, step, job)
    unchanged = snapshot is not None and snapshot.uuid == step.driver_args["snapshot_id"]
    return (
        ""
        if unchanged
        else _("Snapshot {snapshot} has been deleted or replaced since the plan was made.").format(**step.driver_args)
    )


def snapshot_active(pool: Pool, step: Step, job: Job) -> str:
    """Check that the snapshot is activated."""
    snapshot = _read_snapshot(pool, step, job)
    return (
        ""
        if snapshot is not None and snapshot.active
        else _("Snapshot {snapshot} is not active.").format(**step.driver_args)
    )


def snapshot_inactive(pool: Pool, step: Step, job: Job) -> str:
    """Check that the snapshot is still deactivated."""
    snapshot = _read_snapshot(pool, step, job)
    return (
        _("Snapshot {snapshot} has been activated in the meantime.").format(**step.driver_args)
        if snapshot is not None and snapshot.active
        else ""
    )


def snapshot_running(pool: Pool, step: Step, job: Job) -> str:
    """Check every brick, not only the overall status: a restore with a brick that is not running breaks the volume."""
    bricks = read_bricks(pool, step.driver_args["snapshot"], job)
    if not bricks:
        return _("The bricks of snapshot {snapshot} are unknown.").format(**step.driver_args)
    down = ", ".join(brick.name for brick in bricks if not brick.running)
    return (
        _("Bricks of snapshot {snapshot} are not running: {bricks}.").format(**step.driver_args, bricks=down)
        if down
        else ""
    )


def same_snapshots(pool: Pool, step: Step, job: Job) -> str:
    """Check that the snapshots are unchanged, so that one created in the meantime is not deleted without review."""
    current_ids = sorted(snapshot.uuid for snapshot in read_inventory(pool, job).of_volume(step.driver_args["volume"]))
    text = _("The snapshots of {volume} have changed since the plan was made.")
    return (
        ""
        if current_ids == step.driver_args["snapshots"].split("\n")
        else text.format(volume=step.driver_args["volume"])
    )


def snapshot_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the snapshot exists and, if "active" is given, that it is inactive or active with all its bricks."""
    name = args["snapshot"]
    snapshot = read_inventory(pool, job).by_name(name)
    if snapshot is None:
        return _("Gluster does not list snapshot {snapshot}.").format(snapshot=name)
    if "active" not in args:
        return ""
    if snapshot.active != bool(args["active"]):
        text = _("Snapshot {snapshot} is still active.") if snapshot.active else _("Snapshot {snapshot} is not active.")
        return text.format(snapshot=name)
    return snapshot_running(pool, step, job) if snapshot.active else ""


def snapshots_gone(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the deleted snapshots are no longer listed."""
    inventory = read_inventory(pool, job)
    remaining = [name for name in args["snapshots"].splitlines() if inventory.by_name(name)]
    return _("Gluster still lists {snapshots}.").format(snapshots=summarize_names(remaining)) if remaining else ""


def snapshot_setting_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that a snapshot option has the expected value."""
    config = read_inventory(pool, job).config
    own_limits = config.limits_by_volume.get(args["volume"])
    values = {
        "snap-max-hard-limit": str(own_limits.hard if own_limits else config.hard_limit),
        "snap-max-soft-limit": str(config.soft_percent),
        "auto-delete": "enable" if config.auto_delete else "disable",
        "activate-on-create": "enable" if config.activate_on_create else "disable",
    }
    actual = values[args["option"]]
    return "" if actual == args["value"] else _("{option} is {value}.").format(option=args["option"], value=actual)


# The names of the functions in these tables are stored in plans and must not change.

# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (snapshot_is, snapshots_gone, snapshot_setting_is)
# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (
    snapshot_absent,
    snapshot_room,
    same_snapshot,
    snapshot_active,
    snapshot_inactive,
    snapshot_running,
    same_snapshots,
)
