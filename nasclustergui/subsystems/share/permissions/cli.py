"""The `share permissions` commands."""

from argparse import Namespace
from collections.abc import Mapping
from dataclasses import asdict, replace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_configured_state
from nasclustergui.subsystems.share.config.acl_texts import level_of, summary_text
from nasclustergui.subsystems.share.model import permissions as model
from nasclustergui.subsystems.share.model.permissions import Acl, AclEntry, AclKind, Permissions
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.permissions import editing
from nasclustergui.subsystems.share.permissions.columns import acl_columns, acl_rows, decision_title
from nasclustergui.subsystems.share.permissions.plans import plan_install_bindings, plan_set_permissions
from nasclustergui.subsystems.share.permissions.precaution import read_volume_snapshots
from nasclustergui.subsystems.share.permissions.read import (
    find_trustees,
    read_effective_access,
    read_permissions,
    with_group_prefix,
)
from nasclustergui.ui.tables.columns import build_text_rows


def show(session: Session, options: Namespace) -> Exit:
    found = _read(session, read_configured_state(session), options)
    if not options.json:
        print_line(summary_text(found.acl, found.names))
    rows = acl_rows(found.acl, found.names, is_folder=found.is_folder)
    return print_result(options, _permissions_json(found), build_text_rows(acl_columns(), rows))


def set_permissions(session: Session, options: Namespace) -> Exit:
    if options.open_narrower and not options.recursive:
        raise InvalidInput(_("--open-narrower needs --recursive."))
    state = read_configured_state(session)
    folder = _read(session, state, options)
    names = [*options.remove, *options.owner, *(name for name, _level in (*options.allow, *options.deny))]
    trustees = run_query(
        session, _("Read the permissions"), partial(find_trustees, session.nodes, state, folder, names)
    )
    entered = {trustee: with_group_prefix(state, folder, name) for name, trustee in trustees.items()}
    folder = replace(folder, names={**entered, **folder.names})
    acl = _edited_acl(folder, trustees, options)
    snapshots = None
    if options.recursive and options.snapshot:
        read = partial(read_volume_snapshots, session, state.require_share(folder.share))
        snapshots = run_query(session, _("Snapshots"), read)
    plan = plan_set_permissions(
        state,
        folder,
        acl,
        session.profile.name,
        recursive=options.recursive,
        opens_narrower=options.open_narrower,
        removed=tuple(trustees[name] for name in options.remove),
        takes_snapshot=options.snapshot,
        snapshots=snapshots,
    )
    return run_plan_command(session, plan, options)


def explain(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    read = partial(
        read_effective_access, session.nodes, state, share_name=options.name, user=options.user, path=options.path
    )
    access = run_query(session, _("Read the permissions"), read)
    if options.json:
        operations = {operation.value: asdict(decision) for operation, decision in access.decisions.items()}
        print_json({"operations": operations, "groups": access.groups, "notes": access.notes})
        return Exit.OK
    for operation, decision in access.decisions.items():
        print_line(decision_title(operation, decision))
        print_line(f"  {printable(decision.reason)}")
    print_line()
    for note in (_("Groups: {names}").format(names=", ".join(access.groups)), *access.notes):
        print_line(printable(note))
    return Exit.OK


def set_up(session: Session, options: Namespace) -> Exit:
    return run_plan_command(
        session, plan_install_bindings(read_configured_state(session), session.profile.name), options
    )


def _read(session: Session, state: ShareState, options: Namespace) -> Permissions:
    read = partial(read_permissions, session.nodes, state, options.name, options.path)
    return run_query(session, _("Read the permissions"), read)


def _edited_acl(folder: Permissions, trustees: Mapping[str, str], options: Namespace) -> Acl:
    acl = folder.acl
    if options.inherit is not None:
        acl = editing.with_inheritance(acl, folder.parent_acl, enabled=options.inherit)
    if options.mode is not None:
        acl = editing.with_mode(acl, options.mode)
    for name in options.owner:
        acl = editing.with_owner(acl, trustees[name])
    for name in options.remove:
        acl = editing.without_entries(acl, (entry for entry in acl.entries if entry.trustee == trustees[name]))
    for is_denial, grants in ((False, options.allow), (True, options.deny)):
        for name, level in grants:
            rights = editing.parse_rights(acl.kind, level)
            acl = editing.with_entry(acl, AclEntry(trustees[name], rights, model.SCOPES[options.applies_to], is_denial))
    return acl


def _permissions_json(found: Permissions) -> dict[str, Any]:
    acl = found.acl
    is_posix = acl.kind is AclKind.POSIX
    return {
        "share": found.share,
        "path": found.path,
        "kind": acl.kind.value,
        "owner": found.names.get(acl.owner, acl.owner),
        "group": found.names.get(acl.group, acl.group),
        "mode": f"{acl.mode:04o}" if is_posix else None,
        "inherits": None if is_posix else not acl.control & model.PROTECTED,
        "entries": [_entry_json(found, entry) for entry in acl.entries],
    }


def _entry_json(found: Permissions, entry: AclEntry) -> dict[str, Any]:
    targets = {
        "self": entry.is_effective,
        "subfolders": entry.flags & model.FOLDERS_INHERIT,
        "files": entry.flags & model.FILES_INHERIT,
    }
    return {
        "id": entry.trustee,
        "name": found.names.get(entry.trustee),
        "type": "deny" if entry.is_denial else "allow",
        "level": level_of(found.acl.kind, entry.rights),
        "rights": entry.rights,
        "applies_to": [target for target, applies in targets.items() if applies],
        "is_one_level": bool(entry.flags & model.NO_PROPAGATE),
        "is_inherited": entry.is_inherited,
    }
