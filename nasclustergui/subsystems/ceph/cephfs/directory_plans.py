"""Plans for directories, their quotas and their snapshots."""

import posixpath
from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.ceph.cephfs.checks import DirectoryAbsent, DirectoryHas, SnapshotPresence
from nasclustergui.subsystems.ceph.cephfs.model import ROOT, SUBVOLUME_ROOT, CephFsDirectory, DirectoryQuota, is_within
from nasclustergui.subsystems.ceph.cephfs.read import client_of
from nasclustergui.subsystems.ceph.cephfs.validation import (
    SNAPSHOT_FOLDER,
    parse_location,
    require_directories,
    require_directory,
    require_file_system,
)
from nasclustergui.subsystems.ceph.model import DRIVER, CephState
from nasclustergui.subsystems.ceph.steps import admin_step
from nasclustergui.subsystems.ceph.validation import check_new_name, check_range

_TIME_LIMIT = 60.0
_MAX_LIMIT = 2**63 - 1


def subvolume_reason(directory: CephFsDirectory) -> str:
    """Return why the directory must not be changed, or "". Ceph's manager keeps its own records of subvolumes."""
    if is_within(directory.path, SUBVOLUME_ROOT):
        return _("{path} holds subvolumes. Change them with “ceph fs subvolume”.").format(path=SUBVOLUME_ROOT)
    return ""


def _command(state: CephState, directory: CephFsDirectory, operation: str, *arguments: str) -> Command:
    if reason := subvolume_reason(directory):
        raise InvalidInput(reason, field="path")
    client = client_of(state, require_file_system(state, directory.file_system))
    return client.command(operation, *arguments, time_limit=_TIME_LIMIT)


def _step(state: CephState, title: str, command: Command, result: Postcondition, risk: Risk = Risk.SAFE) -> Step:
    return admin_step(state, title, command, risk=risk).with_postconditions(result)


def _resources(directory: CephFsDirectory) -> tuple[str]:
    return (f"ceph/cephfs/{directory.file_system}/directories",)


@rebuildable_from_fresh_state
def plan_create_directory(state: CephState, location: str, quota: DirectoryQuota, cluster: str) -> Plan:
    """Plan a directory with its parents. One that exists without a quota only gets the quota."""
    file_system, path = parse_location(location)
    if not path.isprintable():
        raise InvalidInput(_("Names in Ceph must not contain control characters."), field="path")
    existing = require_directories(state, file_system).directory(path)
    directory = existing or CephFsDirectory(file_system, path)
    limits = _changed_limits(directory, quota)
    if existing and (not limits or existing.quota_fraction is not None):
        error = NameTaken if limits else AlreadyInEffect
        raise error(_("{name} already exists.").format(name=directory.location), field="path")
    title = _("Create directory {location}").format(location=directory.location)
    exists = DirectoryHas(directory.location, {}).as_postcondition(_("{name} exists").format(name=directory.location))
    steps = [_step(state, title, _command(state, directory, "create-directory", f"--path={path}"), exists)]
    consequences = []
    if not existing:
        text = _("Change its owner on a client. If it already exists, its owner and contents are kept.")
        consequences.append(Consequence(Severity.INFO, _("The directory belongs to root"), text))
    if limits:
        steps.append(_quota_step(state, directory, limits))
        consequences += _quota_consequences(directory, limits)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Delete the directory."),
        locked_resources=_resources(directory),
        icon="plus",
    )


@rebuildable_from_fresh_state
def plan_set_quota(state: CephState, location: str, quota: DirectoryQuota, cluster: str) -> Plan:
    directory = require_directory(state, location)
    limits = _changed_limits(directory, quota)
    if not limits:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=printable(directory.location)))
    step = _quota_step(state, directory, limits)
    return Plan(
        title=_("Change the quota of {location}").format(location=printable(directory.location)),
        cluster=cluster,
        steps=(step,),
        consequences=tuple(_quota_consequences(directory, limits)),
        undo_text=_("Set the previous values again."),
        confirmation_name=directory.file_system,
        locked_resources=_resources(directory),
        icon="gauge",
    )


def _changed_limits(directory: CephFsDirectory, quota: DirectoryQuota) -> dict[str, int]:
    limits = {}
    for name, limit in (("max_bytes", quota.max_bytes), ("max_files", quota.max_files)):
        if limit is not None and limit != getattr(directory, name):
            check_range(limit, low=0, high=_MAX_LIMIT, label=name, field="quota")
            limits[name] = limit
    return limits


def _is_exceeded(directory: CephFsDirectory, limits: dict[str, int]) -> bool:
    usage = {"max_bytes": directory.used_bytes, "max_files": directory.used_files}
    return any(0 < limit <= usage[name] for name, limit in limits.items())


def _quota_consequences(directory: CephFsDirectory, limits: dict[str, int]) -> Iterator[Consequence]:
    if _is_exceeded(directory, limits):
        yield Consequence(Severity.CRITICAL, _("Writes stop, because the directory has already reached this quota"))
    if any(limits.values()):
        text = _("They can exceed it for a few seconds, and a modified client can ignore it.")
        yield Consequence(Severity.INFO, _("The clients enforce the quota"), text)


def _quota_step(state: CephState, directory: CephFsDirectory, limits: dict[str, int]) -> Step:
    def command(values: dict[str, int]) -> Command:
        options = (f"--{name.replace('_', '-')}={limit}" for name, limit in values.items())
        return _command(state, directory, "set-quota", f"--path={directory.path}", *options)

    def has_limits(values: dict[str, int]) -> Postcondition:
        check = DirectoryHas(directory.location, {name: str(limit) for name, limit in values.items()})
        return check.as_postcondition(f"{printable(directory.location)}: {_limits_text(values)}")

    old_limits = {name: getattr(directory, name) for name in limits}
    return Step(
        title=_("Set the quota: {limits}").format(limits=_limits_text(limits)),
        node=state.admin_node,
        command=command(limits),
        driver=DRIVER,
        risk=Risk.CAUTION if _is_exceeded(directory, limits) else Risk.SAFE,
        undo_text=_("Can be undone"),
        undo_command=command(old_limits),
        postconditions=(has_limits(limits),),
        undo_postconditions=(has_limits(old_limits),),
    )


def _limits_text(limits: dict[str, int]) -> str:
    formatters = {"max_bytes": format_size, "max_files": format_count}
    return ", ".join(f"{name} = {formatters[name](limit) if limit else 0}" for name, limit in limits.items())


@rebuildable_from_fresh_state
def plan_delete_directory(state: CephState, location: str, cluster: str) -> Plan:
    """Plan the deletion of an empty directory. Files are never deleted."""
    directory = require_directory(state, location)
    name = printable(directory.location)
    command = _command(state, directory, "delete-directory", f"--path={directory.path}")
    if directory.path == ROOT:
        raise InvalidInput(_("The root directory cannot be deleted."))
    if not directory.is_empty or directory.snapshots:
        text = _("{name} is not empty.").format(name=name)
        raise InvalidInput(text, hint=_("Delete its files on a client, and its snapshots, first."))
    keys = [
        key.entity
        for key in state.cephfs.keys
        if any(each.path == directory.path and each.file_system in ("", directory.file_system) for each in key.access)
    ]
    consequences = []
    if keys:
        consequences.append(Consequence(Severity.WARN, _("Its keys can no longer mount it"), summarize_names(keys)))
    title = _("Delete directory {location}").format(location=name)
    is_gone = DirectoryAbsent(directory.location).as_postcondition(_("{name} no longer exists").format(name=name))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_step(state, title, command, is_gone, Risk.CAUTION),),
        consequences=tuple(consequences),
        undo_text=_("Create the directory again."),
        confirmation_name=directory.file_system,
        locked_resources=_resources(directory),
        icon="trash-2",
    )


def snapshot_path(directory: CephFsDirectory, name: str) -> str:
    return posixpath.join(directory.path, SNAPSHOT_FOLDER, name)


@rebuildable_from_fresh_state
def plan_create_snapshot(state: CephState, location: str, name: str, cluster: str) -> Plan:
    directory = require_directory(state, location)
    check_new_name(name)
    if name.startswith("_"):
        raise InvalidInput(_("The name of a snapshot must not start with “_”."), field="name")
    if not require_file_system(state, directory.file_system).allows_snapshots:
        text = _("{name} does not allow new snapshots.").format(name=directory.file_system)
        raise InvalidInput(text, hint=_("Allow them in the file system's settings."))
    if any(snapshot.name == name for snapshot in directory.snapshots):
        raise AlreadyInEffect(_("{name} already exists.").format(name=name), field="name")
    path = snapshot_path(directory, name)
    title = _("Create snapshot {name} of {location}").format(name=name, location=printable(directory.location))
    check = SnapshotPresence(directory.location, name, exists=True)
    exists = check.as_postcondition(_("{name} exists").format(name=printable(path)))
    text = _("It is on the same disks as the files, so it does not replace a backup.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_step(state, title, _command(state, directory, "create-snapshot", f"--path={path}"), exists),),
        consequences=(Consequence(Severity.INFO, _("Clients find it at {path}").format(path=printable(path)), text),),
        undo_text=_("Delete the snapshot."),
        locked_resources=_resources(directory),
        icon="camera",
    )


@rebuildable_from_fresh_state
def plan_delete_snapshot(state: CephState, location: str, name: str, cluster: str) -> Plan:
    directory = require_directory(state, location)
    path = snapshot_path(directory, name)
    if not any(snapshot.name == name for snapshot in directory.snapshots):
        raise NotFound(_("{name} does not exist.").format(name=printable(path)), field="name")
    title = _("Delete snapshot {name} of {location}").format(
        name=printable(name), location=printable(directory.location)
    )
    check = SnapshotPresence(directory.location, name, exists=False)
    is_gone = check.as_postcondition(_("{name} no longer exists").format(name=printable(path)))
    command = _command(state, directory, "delete-snapshot", f"--path={path}")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_step(state, title, command, is_gone, Risk.DESTRUCTIVE),),
        consequences=(Consequence(Severity.WARN, _("Files and versions that only this snapshot has are lost")),),
        undo_text=_("The data can only be restored from a backup."),
        confirmation_name=printable(name),
        locked_resources=_resources(directory),
        icon="trash-2",
    )
