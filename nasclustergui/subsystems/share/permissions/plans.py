"""Plan a change of a folder's permissions."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence, FileChange, Plan, Risk, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.text import printable
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots
from nasclustergui.subsystems.share.access.bins import folder_bin_steps
from nasclustergui.subsystems.share.config.acl_texts import acl_text
from nasclustergui.subsystems.share.config.affected import endpoints_sharing_files
from nasclustergui.subsystems.share.config.versions import reads_snapshots_directly
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.permissions import (
    INHERITABLE,
    NO_PROPAGATE,
    Acl,
    AclKind,
    AclStorage,
    KeptPermissions,
    Permissions,
)
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.nfs.consequences import shared_with_nfs_warnings
from nasclustergui.subsystems.share.permissions.checks import FolderHasAcl
from nasclustergui.subsystems.share.permissions.commands import BINDINGS_PACKAGE, acl_command
from nasclustergui.subsystems.share.permissions.gains import acl_gain_consequences, acl_loss_consequences
from nasclustergui.subsystems.share.permissions.precaution import Precaution, plan_precaution
from nasclustergui.subsystems.share.storage.acl_storage import share_storage, storage_nodes


@rebuildable_from_fresh_state
def plan_set_permissions(
    state: ShareState,
    folder: Permissions,
    acl: Acl,
    cluster: str,
    *,
    recursive: bool = False,
    opens_narrower: bool = False,
    removed: tuple[str, ...] = (),
    takes_snapshot: bool = True,
    snapshots: VolumeSnapshots | None = None,
) -> Plan:
    """Plan to give the folder this ACL. The node refuses if it no longer has the one that was read.

    Args:
        opens_narrower: Whether `recursive` also replaces the permissions that are narrower than the folder's.
        removed: See `KeptPermissions`.
        snapshots: From `read_volume_snapshots`, for the snapshot that `recursive` takes first.
    """
    share = state.require_share(folder.share)
    node = storage_nodes(state, share)[0]
    storage = share_storage(node, share)
    if not folder.is_folder:
        raise InvalidInput(_("Only the permissions of folders can be changed here."))
    if not acl.entries:
        raise InvalidInput(_("The ACL needs at least one entry."))
    steps = [] if acl == folder.acl else [_set_step(node.name, storage, folder, acl)]
    precaution = Precaution()
    if recursive:
        _require_inheritable(share, folder, acl)
        kept = () if opens_narrower else (KeptPermissions(folder.acl, removed),)
        steps.append(_propagation_step(node.name, acl_command("propagate", storage, folder.path, acl, *kept)))
        if takes_snapshot:
            precaution = plan_precaution(state, share, snapshots, cluster)
    if not steps:
        raise AlreadyInEffect(_("The folder already has these permissions."))
    steps += folder_bin_steps(state, share, folder)
    effect = _("The new permissions decide who can open and change {path}, but not what is already in it.")
    undo = _("Undo the change in the audit log.")
    if recursive:
        effect = _("The new permissions decide who can open and change {path} and everything in it.")
        undo = _("The earlier permissions of the contents are not saved.")
    if recursive and not opens_narrower:
        effect = join_sentences(effect, _("What has narrower permissions of its own is not opened."))
    if precaution.steps:
        undo = _("Only the snapshot has the earlier permissions of the contents.")
    consequences = _consequences(state, share, folder, acl, recursive=recursive, opens_narrower=opens_narrower)
    return Plan(
        title=_("Change the permissions of {path}").format(path=printable(folder.location)),
        cluster=cluster,
        steps=(*precaution.steps, *steps),
        consequences=(*consequences, *precaution.consequences),
        undo_text=undo,
        cancel_effect_text=_("What has been changed stays so. Run the plan again to finish.") if recursive else "",
        confirmation_name=share.name,
        locked_resources=(f"share/permissions/{share.volume}", *precaution.locked_resources),
        icon="shield",
        effect=effect.format(path=printable(folder.location)),
        undo_gains=tuple(acl_gain_consequences(state, share, replace(folder, acl=acl), folder.acl)),
        affected_endpoints=endpoints_sharing_files(state, share) if share.directory else None,
    )


@rebuildable_from_fresh_state
def plan_install_bindings(state: ShareState, cluster: str) -> Plan:
    require_admin_node(state)
    title = _("Install {packages}").format(packages=BINDINGS_PACKAGE)
    nodes = [node.name for node in state.clustered_nodes if not node.error]
    return Plan(
        title=title,
        cluster=cluster,
        steps=in_parallel(title, (install_step(node, [BINDINGS_PACKAGE]) for node in nodes)),
        consequences=(samba_upgrade_warning(),),
        undo_text=_("Remove the package."),
        locked_resources=tuple(f"node/{node}/system" for node in nodes),
        icon="download",
    )


def samba_upgrade_warning() -> Consequence:
    return Consequence(
        Severity.WARN, _("If the package is newer than the installed Samba, Samba is upgraded and restarts")
    )


def long_job_notice() -> Consequence:
    text = _("The node continues if the connection is lost. If you cancel, the same change later skips what is done.")
    return Consequence(Severity.INFO, _("With many files, this can take hours"), text)


def _require_inheritable(share: SmbShare, folder: Permissions, acl: Acl) -> None:
    if share.has_user_directories and not folder.path:
        raise InvalidInput(_("The folders of this share are private. Choose one user's folder."))
    scopes = (entry.flags & (INHERITABLE | NO_PROPAGATE) for entry in acl.entries if not entry.is_denial)
    if acl.kind is AclKind.WINDOWS and INHERITABLE not in scopes:
        raise InvalidInput(_("No entry allows access to all subfolders and files, so nobody could open them."))


def _set_step(node: str, storage: AclStorage, folder: Permissions, acl: Acl) -> Step:
    location = printable(folder.location)
    old, new = (acl_text(version, folder.names).encode(errors="replace") for version in (folder.acl, acl))
    is_set = FolderHasAcl(storage, folder.path, acl)
    is_restored = FolderHasAcl(storage, folder.path, folder.acl)
    return Step(
        title=_("Change the permissions of {path}").format(path=location),
        node=node,
        command=acl_command("set", storage, folder.path, folder.acl, acl),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Can be undone"),
        undo_command=acl_command("set", storage, folder.path, acl, folder.acl),
        file_change=FileChange(location, old, new),
        postconditions=(is_set.as_postcondition(_("The folder has the new permissions")),),
        undo_postconditions=(is_restored.as_postcondition(_("The folder has its earlier permissions")),),
    )


def _propagation_step(node: str, command: Command) -> Step:
    return Step(
        title=_("Replace the permissions of all subfolders and files"),
        node=node,
        command=command,
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
        unverified_reason=_("The command itself reads back each ACL, and fails if one differs."),
    )


def _consequences(
    state: ShareState, share: SmbShare, folder: Permissions, acl: Acl, *, recursive: bool, opens_narrower: bool
) -> Iterator[Consequence]:
    yield from acl_gain_consequences(state, share, folder, acl)
    yield from acl_loss_consequences(folder, acl)
    if recursive:
        yield from _tree_consequences(folder, acl, opens_narrower=opens_narrower)
    directory = posixpath.join(share.directory, folder.path).rstrip("/")
    if others := _overlapping_names(state, share, directory):
        title = _("These shares and exports are affected too: {names}").format(names=summarize_names(others))
        yield Consequence(Severity.WARN, title)
    if any(reads_snapshots_directly(other) for other in state.shares if other.volume == share.volume):
        text = _("Snapshots keep their earlier permissions.")
        yield Consequence(Severity.WARN, _("Previous versions may stay readable"), text)
    for parameter in filter(share.parameter_value, ("force user", "force group")):
        title = _("Entries for {name} apply to all users of the share").format(name=share.parameter_value(parameter))
        text = _("The share has “{setting}”.").format(setting=f"{parameter} = {share.parameter_value(parameter)}")
        yield Consequence(Severity.INFO, title, text)
    if not recursive:
        text = _(
            "On GlusterFS, a closed folder does not protect a file in use from those who know its path. "
            "To keep someone out, replace the permissions of the contents too."
        )
        title = _("Existing subfolders and files keep their permissions")
        has_posix_checks = share.share_volume.supports(VolumeFeature.POSIX_CHECKS)
        yield Consequence(Severity.INFO, title, "" if has_posix_checks else text)
    yield from shared_with_nfs_warnings(state, share)
    yield Consequence(Severity.INFO, _("Clients keep their access to files that are already open"))


def _tree_consequences(folder: Permissions, acl: Acl, *, opens_narrower: bool) -> Iterator[Consequence]:
    scope = _(
        "Its files in the recycle bins are changed too. Owners are kept. "
        "Links and files with several hard links are skipped."
    )
    if opens_narrower:
        title = _("All subfolders and files lose their own permissions")
        text = join_sentences(_("Closed subfolders become as open as this one."), scope)
        yield Consequence(Severity.CRITICAL, title, text, access_effect=AccessEffect.WIDENS)
        group_title = _("All subfolders and files get the group {name}")
    else:
        title = _("Subfolders and files get these permissions, unless their own are narrower")
        text = _("Those only lose what is taken away here, and the job lists them.")
        yield Consequence(Severity.WARN, title, join_sentences(text, scope), access_effect=AccessEffect.WIDENS)
        group_title = _("With the permissions, they get the group {name}")
    if acl.kind is AclKind.POSIX:
        yield Consequence(Severity.WARN, group_title.format(name=printable(folder.names.get(acl.group, acl.group))))
    yield long_job_notice()


def _overlapping_names(state: ShareState, share: SmbShare, directory: str) -> list[str]:
    directories = {other.name: other.directory for other in state.shares if other.volume == share.volume}
    directories |= {export.path: export.directory for export in state.nfs.exports if export.volume == share.volume}
    del directories[share.name]
    return [
        name for name, other in directories.items() if posixpath.commonpath([other, directory]) in (other, directory)
    ]
