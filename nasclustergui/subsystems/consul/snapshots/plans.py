"""Plans that save a datacenter's state to this workstation, and restore it."""

from collections.abc import Iterator
from pathlib import PurePath

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.units import format_day_and_time
from nasclustergui.subsystems.consul.commands import DRIVER, ApiWriteRequest, app_cli_command
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.planning import api_step, remote_datacenter, require_leader
from nasclustergui.subsystems.consul.snapshots.archive import SnapshotFile
from nasclustergui.subsystems.consul.snapshots.checks import RestoreMarkerGone, SnapshotFileIntact

SAVE_ARGV = ("nasclustergui", "consul", "snapshot", "save")
RESTORE_ARGV = ("nasclustergui", "consul", "snapshot", "restore")
RESTORE_MARKER_PREFIX = "/v1/kv/cluster/restore-marker/"


@rebuildable_from_fresh_state
def plan_save_snapshot(state: ConsulState, path: str, cluster: str) -> Plan:
    title = _("The file contains every key and every ACL token")
    consequences = [Consequence(Severity.WARN, title, _("Store it where only administrators can access it."))]
    if not state.has_leader:
        consequences.insert(0, Consequence(Severity.WARN, _("There is no leader: the snapshot may be outdated")))
    return Plan(
        title=_("Save a Consul snapshot"),
        cluster=cluster,
        steps=(_save_step(state, path),),
        consequences=tuple(consequences),
        undo_text=_("Delete the file."),
        cancel_effect_text=_("Cancelling leaves no file behind."),
        locked_resources=("consul/snapshot",),
        icon="download",
        takes_cluster_lock=False,  # The snapshot would contain the lock.
    )


def _save_step(state: ConsulState, path: str) -> Step:
    if not PurePath(path).is_absolute():
        raise InvalidInput(_("Specify an absolute path for the file."), field="path")
    flags = () if state.has_leader else ("--stale",)
    step = Step(
        title=_("Save the current state of {datacenter}").format(datacenter=state.datacenter),
        node="",
        command=app_cli_command(*SAVE_ARGV, path, *flags, datacenter=remote_datacenter(state)),
        driver=DRIVER,
    )
    description = _("The saved file is complete and its checksums match")
    return step.with_postconditions(SnapshotFileIntact(path).as_postcondition(description, timeout=0.0))


@rebuildable_from_fresh_state
def plan_restore_snapshot(state: ConsulState, snapshot: SnapshotFile, backup_path: str | None, cluster: str) -> Plan:
    """Plan a restore, after saving the current state to `backup_path` unless that is None."""
    require_leader(state)
    backup_steps = [] if backup_path is None else [_save_step(state, backup_path)]
    return Plan(
        title=_("Restore {datacenter} from a snapshot").format(datacenter=state.datacenter),
        cluster=cluster,
        steps=(*backup_steps, *_restore_steps(state, snapshot)),
        consequences=tuple(_restore_consequences(state, snapshot)),
        undo_text=_("Restore {file}.").format(file=backup_path)
        if backup_path
        else _("The current state is not saved."),
        cancel_effect_text=_("Even if you cancel, Consul restores either the whole snapshot or nothing."),
        confirmation_name=state.datacenter,
        locked_resources=("consul",),
        icon="upload",
        rollback_on_failure=True,
    )


def _restore_steps(state: ConsulState, snapshot: SnapshotFile) -> Iterator[Step]:
    """Nothing in Consul's API shows that a restore took place, except that a newer key disappears."""
    datacenter = remote_datacenter(state)
    marker = f"{RESTORE_MARKER_PREFIX}{plan_time():.3f}"
    description = _("The marker key written before the restore is gone")
    is_gone = RestoreMarkerGone(marker, datacenter).as_postcondition(description, timeout=60.0)
    yield api_step(
        _("Write a marker key that the restore must remove"),
        ApiWriteRequest(marker, {"dc": datacenter}),
        undo=ApiWriteRequest(marker, {"dc": datacenter}, method="DELETE"),
    ).with_postconditions(after_undo=[is_gone])
    options = {"sha256": snapshot.sha256, "datacenter": datacenter, "confirm": state.datacenter}
    yield Step(
        title=_("Restore the snapshot of {time}").format(time=format_day_and_time(snapshot.taken_at)),
        node="",
        command=app_cli_command(*RESTORE_ARGV, snapshot.path, "--no-backup", **options),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
    ).with_postconditions(is_gone)


def _restore_consequences(state: ConsulState, snapshot: SnapshotFile) -> Iterator[Consequence]:
    title = _("All changes since {time} are lost").format(time=format_day_and_time(snapshot.taken_at))
    text = _("This includes keys, sessions, locks and ACL tokens. Agents register their own services again.")
    yield Consequence(Severity.CRITICAL, title, text)
    if not any(server.id in snapshot.server_ids for server in state.servers):
        text = _("The snapshot comes from another datacenter, or all servers have been replaced since it was taken.")
        yield Consequence(Severity.CRITICAL, _("The snapshot lists none of the current servers"), text)
    if state.token_access.acls_enabled:
        text = _("Have a management token from that time at hand.")
        yield Consequence(Severity.WARN, _("Newer ACL tokens stop working, possibly including yours"), text)
