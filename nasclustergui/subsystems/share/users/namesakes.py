"""Keep a new user from inheriting what belonged to a deleted user of the same name.

The deleted user's Unix account keeps its ID and gets another name, as does everything that refers to it by name.
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Consequence, Step, bullet_list, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.subsystems.share.config.accounts import (
    NON_SYSTEM_ID_RANGE,
    account_nodes,
    is_being_imported,
    is_deleted_user,
    is_id_reservation,
)
from nasclustergui.subsystems.share.config.parameters import USER_LISTS
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.account_steps import find_unix_user, rename_user_steps
from nasclustergui.subsystems.share.samba.steps import share_parameter_step
from nasclustergui.subsystems.share.storage.acl_storage import storage_nodes

_NAMING_PARAMETERS = (*USER_LISTS, "force user", "force group")
_LIST_ENTRY = re.compile(r'(?<=")[^"]+(?="(?:[\s,;]|$))|[^\s,;"]+')
_PATH_PER_USER = re.compile(r"([^%]+)/([^%/]*)%[uU](?:/.*)?")
_BIN_PREFIX = ".recycle-"
_MAX_NAME_LENGTH = 32


class NameRelease(NamedTuple):
    """What frees the names of new users. `state` is the one that its steps leave."""

    state: ShareState
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


class _FolderPlace(NamedTuple):
    """A directory with a folder for each user, whose name is the prefix and the user's name."""

    mount: str
    directory: str
    prefix: str


def find_former_name(nodes: Sequence[ShareNode], name: str, uid: int | None) -> str:
    """Return the name that the Unix user in a new user's way must get, or "" if there is none.

    To ask for that user's ID is to ask for the account. Raises NameTaken if it may be in use for something else.
    """
    users = [(node, user) for node in nodes if (user := node.user(name))]
    if not users or uid == users[0][1].uid or all(is_being_imported(node, user) for node, user in users):
        return ""
    former_name = f"former-{users[0][1].uid}-{name}"[:_MAX_NAME_LENGTH]
    is_free = not any(node.user(former_name) or node.group(former_name) for node, _user in users)
    if not is_free or not all(is_deleted_user(node, user) for node, user in users):
        raise NameTaken(
            _("The nodes already have a different user or group named {name}.").format(name=name),
            field="name",
            hint=_same_person_hint() if users[0][1].uid in NON_SYSTEM_ID_RANGE else "",
        )
    return former_name


def has_namesake(state: ShareState, name: str) -> bool:
    """Return whether a new SMB user of this name could take over a Unix user."""
    nodes = account_nodes(state)
    users = filter(None, (node.user(name) for node in nodes))
    return any(user.uid in NON_SYSTEM_ID_RANGE for user in users) and not any(
        node.samba_account(name) for node in nodes
    )


def _same_person_hint() -> str:
    return _("To keep the ID and the files, choose “Same person” (--same-person).")


def with_renamed_users(state: ShareState, new_names: Mapping[str, str]) -> ShareState:
    def renamed(name: str) -> str:
        return new_names.get(name, name)

    def renamed_node(node: ShareNode) -> ShareNode:
        groups = (
            replace(group, name=renamed(group.name), members=tuple(map(renamed, group.members)))
            for group in node.groups
        )
        users = (replace(user, name=renamed(user.name)) for user in node.users)
        return replace(node, users=tuple(users), groups=tuple(groups))

    def renamed_share(share: SmbShare) -> SmbShare:
        return replace(share, parameters={**share.parameters, **_renamed_parameters(share, new_names)})

    if not new_names:
        return state
    return replace(state, nodes=tuple(map(renamed_node, state.nodes)), shares=tuple(map(renamed_share, state.shares)))


def release_names(state: ShareState, newcomers: Mapping[str, int | None]) -> NameRelease:
    """Plan to rename deleted users. The Unix accounts come last, so that a plan that has failed can be run again.

    Args:
        newcomers: The names of the new users, each with the ID that was asked for.
    """
    nodes = require_all_members(state)
    new_names = {name: former for name, uid in newcomers.items() if (former := find_former_name(nodes, name, uid))}
    unknown_names = [name for name, uid in newcomers.items() if uid is None and not find_unix_user(nodes, name)]
    steps: list[Step] = []
    # A reserved ID shows that files may belong to accounts which the nodes have lost, as after a restore.
    if unknown_names and any(is_id_reservation(group) for node in nodes for group in node.groups):
        steps += _folder_steps(state, {name: f"former-{{uid}}-{name}" for name in unknown_names}, are_known=False)
    if not new_names:
        return NameRelease(state, tuple(steps))
    steps += _folder_steps(state, new_names, are_known=True)
    changed_shares = [share for share in state.shares if _renamed_parameters(share, new_names)]
    for share in changed_shares:
        steps += _parameter_steps(state, share, new_names)
    renames = (step for node in nodes for names in new_names.items() for step in rename_user_steps(node, *names))
    steps += in_parallel(_("Rename the deleted users"), renames)
    return NameRelease(with_renamed_users(state, new_names), tuple(steps), (_consequence(new_names, changed_shares),))


def _consequence(new_names: Mapping[str, str], changed_shares: Sequence[SmbShare]) -> Consequence:
    title = _("New ID, without the files and rights of the deleted user: {names}")
    text = _("The deleted user's Unix account, home folders, recycle bins and entries in shares are renamed.")
    lines = [f"{name} → {new_name}" for name, new_name in new_names.items()]
    if changed_shares:
        lines.append(_("Shares: {names}").format(names=summarize_names(share.name for share in changed_shares)))
    text = f"{join_sentences(text, _same_person_hint())}\n{bullet_list(lines)}"
    return Consequence(Severity.WARN, title.format(names=summarize_names(new_names)), text)


def _renamed_parameters(share: SmbShare, new_names: Mapping[str, str]) -> dict[str, str]:
    """An entry is not removed, since a list without entries would admit everybody. Like Samba, ignore case."""

    def renamed(entry: re.Match[str]) -> str:
        name = entry[0].lstrip(GROUP_PREFIXES)
        return entry[0].removesuffix(name) + new_names.get(name.lower(), name)

    values = {parameter: share.parameter_value(parameter) for parameter in _NAMING_PARAMETERS}
    return {parameter: new for parameter, old in values.items() if (new := _LIST_ENTRY.sub(renamed, old)) != old}


def _parameter_steps(state: ShareState, share: SmbShare, new_names: Mapping[str, str]) -> Iterator[Step]:
    if not share.in_registry:
        text = _("Share {share} still names a deleted user, and is defined in the nodes' own Samba configuration.")
        raise InvalidInput(text.format(share=share.name), field="name", hint=_("Remove the user there first."))
    for parameter, value in _renamed_parameters(share, new_names).items():
        yield share_parameter_step(require_admin_node(state).name, share, parameter, value)


def _folder_steps(state: ShareState, new_names: Mapping[str, str], *, are_known: bool) -> Iterator[Step]:
    script = bundled_script("share", "rename_user_folders.py")
    undone = {new: old for old, new in new_names.items() if are_known}
    title = _("Rename the home folders and recycle bins of earlier users named {names}")
    expected = _("No earlier user's folder has the name of a new user")

    def command(action: str, places: Sequence[_FolderPlace], names: Mapping[str, str]) -> Command:
        return Command(("python3", "-ISc", script, action, json.dumps(places), json.dumps(names)), timeout=300.0)

    for node, places in _folder_places(state, must_reach=are_known).items():
        step = Step(
            title.format(names=summarize_names(new_names)),
            node,
            command("rename", places, new_names),
            DRIVER,
            undo_command=command("rename", places, undone),
        )
        yield step.with_postconditions(command_succeeds(expected, command("verify", places, new_names)))


def _folder_places(state: ShareState, *, must_reach: bool) -> dict[str, list[_FolderPlace]]:
    """Return them by the node that reaches them. A share whose bin is turned off may still have the folders."""
    places: dict[str, list[_FolderPlace]] = {}
    for share in state.shares:
        if not share.volume:
            continue
        per_user = _PATH_PER_USER.fullmatch(share.parameter_value("path"))
        directory, prefix = per_user.groups() if per_user else (share.path, _BIN_PREFIX)
        has_folders = bool(per_user) or "recycle" in share.vfs_modules
        if not (has_folders or must_reach):
            continue
        try:
            node = storage_nodes(state, replace(share, parameters={**share.parameters, "path": directory}))[0]
        except InvalidInput:
            if must_reach and has_folders and not share.uses_libgfapi and "%" not in directory:
                raise
            continue
        mount = node.mount_of(directory)
        assert mount is not None
        places.setdefault(node.name, []).append(_FolderPlace(mount.path, directory, prefix))
    return places
