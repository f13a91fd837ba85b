"""The directory of an export, and who may write to it."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.internal_names import INTERNAL_NAMES
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_script
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.access.consequences import access_consequences
from nasclustergui.subsystems.share.access.prediction import with_folder_acl
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.consequences import overlapping_shares
from nasclustergui.subsystems.share.nfs.servers import directory_node, require_config
from nasclustergui.subsystems.share.nfs.steps import LOCKED_RESOURCES
from nasclustergui.subsystems.share.nfs.validation import MAX_ID
from nasclustergui.subsystems.share.parse.permissions import parse_folder_acl

EVERYONE = "everyone"
# Not sticky: Linux would then refuse to open another user's file with O_CREAT, as shells and flock do.
_EVERYONE_MODE = "777"
_WITH_SUBVOLUMES = "has_subvolumes=yes\n"
_HAS_OWNERSHIP = 'stat -c "%u:%g %a" -- "$1" | grep -Fx -- "$2 $3"'


@dataclass(frozen=True)
class DirectoryOwnership:
    """`owner` is "UID:GID", and `mode` is octal."""

    owner: str
    mode: str

    @property
    def description(self) -> str:
        if self.mode == _EVERYONE_MODE:
            return _("Every user can create, rename and delete files in it (mode 777).")
        text = _("Only the owner and the group {owner} can create, rename and delete files in it (mode {mode}).")
        return text.format(owner=self.owner, mode=self.mode)


@rebuildable_from_fresh_state
def plan_set_export_owner(state: ShareState, name: str, owner: str, cluster: str) -> Plan:
    """Plan who may write to the export's top directory. `owner` is "UID:GID" or EVERYONE."""
    export = require_config(state).require_export(name)
    ownership = _parse_owner(state, export, owner)
    return Plan(
        title=_("Set the owner of export {name}").format(name=export.name),
        cluster=cluster,
        steps=(_set_owner_step(directory_node(state, export), export, ownership),),
        consequences=tuple(directory_consequences(state, export, owner)),
        undo_text=_("The step prints the previous owner and mode. Restore them with chown and chmod."),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=2.0,
    )


def directory_steps(state: ShareState, export: NfsExport, owner: str) -> Iterator[Step]:
    """Prepare the directory of a new export. One that is in use changes only if `owner` is given."""
    node = directory_node(state, export)
    if owner:
        yield _set_owner_step(node, export, _parse_owner(state, export, owner), action="create-and-set")
    elif _may_be_unused(state, export):
        path = _path(export)
        title = _("Create {path} if it is missing") if export.directory else _("Make {path} writable if it is empty")
        command = _directory_command("create", export, _default_ownership(export))
        exists = command_succeeds(_("{path} exists").format(path=path), Command(("test", "-d", path)))
        yield Step(title.format(path=path), node, command, driver="nodes").with_postconditions(exists)


def directory_consequences(state: ShareState, export: NfsExport, owner: str) -> Iterator[Consequence]:
    if owner:
        title = _("The directory gets a new owner and mode, but its contents keep theirs")
        ownership = _parse_owner(state, export, owner)
        yield Consequence(Severity.INFO, title, ownership.description, access_effect=AccessEffect.WIDENS)
        uid, gid = ownership.owner.split(":")
        acl = parse_folder_acl({"uid": uid, "gid": gid, "mode": int(ownership.mode, 8), "acl": ()})
        yield from access_consequences(state, with_folder_acl(state, export.volume, export.directory, acl))
        if shares := overlapping_shares(state, export):
            title = _("This also changes who can use these SMB shares: {shares}")
            yield Consequence(Severity.WARN, title.format(shares=summarize_names(shares, 5)))
    elif export.read_write and _may_be_unused(state, export):
        title = _("Only a new directory or an empty volume is made writable")
        yield Consequence(Severity.INFO, title, _default_ownership(export).description)
    elif export.read_write:
        title = _("The volume's top directory keeps its permissions")
        yield Consequence(Severity.WARN, title, _("If users cannot write there, export a directory instead."))


def _parse_owner(state: ShareState, export: NfsExport, owner: str) -> DirectoryOwnership:
    if _holds_cluster_lock(state, export):
        text = _("The top directory of volume {volume} must stay protected, because it holds CTDB's cluster lock.")
        raise InvalidInput(text.format(volume=export.volume), hint=_("Export a directory instead."), field="owner")
    if owner == EVERYONE:
        return DirectoryOwnership(_anonymous_owner(export), _EVERYONE_MODE)
    match = re.fullmatch(r"([0-9]{1,10}):([0-9]{1,10})", owner)
    if not match or any(int(number) > MAX_ID for number in match.groups()):
        text = _("Enter the owner as UID:GID, such as 1000:1000, or as “everyone”.")
        raise InvalidInput(text, hint=_("The command “id” on a client shows the numbers."), field="owner")
    uid, gid = map(int, match.groups())
    if export.squash is Squash.ALL and uid != export.anonymous_uid and gid != export.anonymous_gid:
        text = _("No client could write, because all users are squashed to {owner}.")
        raise InvalidInput(text.format(owner=_anonymous_owner(export)), field="owner")
    return DirectoryOwnership(f"{uid}:{gid}", mode="2775")


def _default_ownership(export: NfsExport) -> DirectoryOwnership:
    """The nodes do not know the clients' users, so the list of clients decides who may write."""
    return DirectoryOwnership(_anonymous_owner(export), _EVERYONE_MODE if export.has_unsquashed_writers else "775")


def _anonymous_owner(export: NfsExport) -> str:
    return f"{export.anonymous_uid}:{export.anonymous_gid}"


def _holds_cluster_lock(state: ShareState, export: NfsExport) -> bool:
    return not export.directory and export.volume == state.cluster_lock_volume


def _may_be_unused(state: ShareState, export: NfsExport) -> bool:
    """Return whether the export may be the first use of its directory. The node decides whether it is."""
    if export.directory:
        return True
    return bool(export.read_write) and not _holds_cluster_lock(state, export) and not overlapping_shares(state, export)


def _path(export: NfsExport) -> str:
    return f"{export.share_volume.mount_point}/{export.directory}".rstrip("/")


def _set_owner_step(node: str, export: NfsExport, ownership: DirectoryOwnership, action: str = "set") -> Step:
    names = {"path": _path(export), "owner": ownership.owner, "mode": ownership.mode}
    has_ownership = command_succeeds(
        _("{path} has the owner {owner} and the mode {mode}").format(**names),
        shell(_HAS_OWNERSHIP, _path(export), ownership.owner, ownership.mode),
    )
    title = _("Give {path} the owner {owner} and the mode {mode}").format(**names)
    step = Step(title, node, _directory_command(action, export, ownership), driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(has_ownership)


def _directory_command(action: str, export: NfsExport, ownership: DirectoryOwnership) -> Command:
    script: str = load_script("share", "nfs", "directory.sh")
    if export.share_volume.supports(VolumeFeature.SUBVOLUMES):
        script = _WITH_SUBVOLUMES + script
    root = export.share_volume.mount_point
    internal_names = () if export.directory else INTERNAL_NAMES
    return shell(script, action, root, export.directory, ownership.owner, ownership.mode, *internal_names)
