"""The table of an ACL's entries, and the labels of what a user can do."""

from collections.abc import Mapping
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.acl_texts import rights_text, scope_text, trustee_label, type_text
from nasclustergui.subsystems.share.model.permissions import AccessDecision, Acl, AclEntry, Operation
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


class AclRow(NamedTuple):
    position: int
    entry: AclEntry
    name: str
    access: str
    scope: str | None


def acl_rows(acl: Acl, names: Mapping[str, str], *, is_folder: bool) -> list[AclRow]:
    return [
        AclRow(
            position=position,
            entry=entry,
            name=trustee_label(acl, entry, names),
            access=rights_text(acl, entry),
            scope=scope_text(entry.flags) if is_folder else None,
        )
        for position, entry in enumerate(acl.entries)
    ]


def acl_columns() -> list[Column[AclRow]]:
    return [
        Column(_("User or group"), lambda row: row.name, ColumnKind.ELIDED, STRETCH, sort_by=lambda row: row.position),
        Column(_("Type"), lambda row: type_text(row.entry), width=140),
        Column(_("Access"), lambda row: row.access, width=200),
        Column(_("Applies to"), lambda row: row.scope, width=230),
    ]


def decision_title(operation: Operation, decision: AccessDecision) -> str:
    label = {
        Operation.CONNECT: _("Connect to the share"),
        Operation.LIST: _("List the folder"),
        Operation.CREATE_FILES: _("Create files"),
        Operation.CREATE_FOLDERS: _("Create folders"),
        Operation.READ: _("Read the file"),
        Operation.WRITE: _("Change the file"),
        Operation.DELETE: _("Delete the file"),
    }[operation]
    answer = _("yes") if decision.is_allowed else _("no")
    return f"{label}: {answer}"
