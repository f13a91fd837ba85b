"""The tables of imports, for the window and the command line."""

from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.file_import.model import FileImport, ImportFinding, SourceAccount
from nasclustergui.subsystems.share.file_import.texts import finding_detail, finding_label, status_label
from nasclustergui.subsystems.share.file_import.validation import source_address
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


class AccountRow(NamedTuple):
    """A user or group of the source, which may have both a number and a SID. Without a name, `name` is its ID."""

    name: str
    target: str
    ids: tuple[str, ...]


def account_rows(accounts: Iterable[SourceAccount]) -> list[AccountRow]:
    """The unmapped ones come first."""
    ids: dict[tuple[str, str], list[str]] = {}
    for account in accounts:
        ids.setdefault((account.name or account.id, account.target), []).append(account.id)
    rows = (AccountRow(name, target, tuple(found)) for (name, target), found in ids.items())
    return sorted(rows, key=lambda row: (bool(row.target), row.name))


def import_columns() -> list[Column[FileImport]]:
    return [
        Column(_("Share"), lambda item: printable(item.settings.share)),
        Column(_("Source"), lambda item: printable(source_address(item.settings.source))),
        Column(_("Node"), lambda item: item.node),
        Column(_("Status"), status_label),
    ]


def account_columns() -> list[Column[AccountRow]]:
    return [
        Column(_("At the source"), lambda row: printable(row.name), kind=ColumnKind.ELIDED, width=200),
        Column(_("On the cluster"), lambda row: printable(row.target) or pgettext("account", "Not mapped"), width=200),
        Column(_("ID"), lambda row: printable(", ".join(row.ids)), kind=ColumnKind.ELIDED, width=STRETCH),
    ]


def finding_columns() -> list[Column[ImportFinding]]:
    return [
        Column(_("Result"), lambda finding: finding_label(finding.kind), width=300),
        Column(_("Path"), lambda finding: printable(finding.path or "/"), kind=ColumnKind.ELIDED, width=STRETCH),
        Column(_("Details"), lambda finding: finding_detail(finding.detail), kind=ColumnKind.ELIDED, width=STRETCH),
    ]
