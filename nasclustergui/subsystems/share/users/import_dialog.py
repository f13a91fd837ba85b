"""The dialog that previews a list of users and plans its import."""

from functools import partial
from typing import NamedTuple

from PySide6.QtCore import QSize

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.local.files import read_file
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.subsystems.share.users.dialogs import same_person_box
from nasclustergui.subsystems.share.users.import_plans import ImportRow, plan_import_users, preview_import
from nasclustergui.subsystems.share.users.namesakes import has_namesake
from nasclustergui.subsystems.share.users.user_list import MAX_FILE_BYTES, columns_hint, parse_user_list
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import button, stretched


class _Preview(NamedTuple):
    rows: tuple[ImportRow, ...] = ()
    plan: Plan | None = None
    refusal: str = ""


class ImportUsersDialog(FormDialog):
    def __init__(self, context: ShareDialogContext) -> None:
        description = _("Missing users, groups and memberships are created. Nothing is removed.")
        super().__init__(_("Import users"), description, context.profile, QSize(900, 560), context.parent)
        self._state = context.state
        self._query = LatestQuery(context.reader, self)
        self._preview = _Preview()
        self.file = PathField(_("CSV file"), _("Import users"), columns_hint())
        self.file.edit.textChanged.connect(self._load_other_file)
        self.same_person = same_person_box()
        self.same_person.clicked.connect(lambda _is_checked: self._load())
        self.table = build_table(_("Import preview"), _columns(), flat=True)
        reload_button = button(_("Read again"), icon="refresh-cw", on_click=self._load)
        self.build_layout(self.file, stretched(self.table), self.same_person, buttons=[reload_button])
        self.file.edit.setFocus()
        self._load()

    def make_plan(self) -> Plan:
        if self._preview.plan is None:
            raise InvalidInput(self._preview.refusal)
        return self._preview.plan

    def _load_other_file(self, _path: str) -> None:
        self.same_person.setChecked(False)
        self._load()

    def _load(self) -> None:
        path = self.file.edit.text().strip().strip('"')  # Windows copies a path with quotation marks.
        self._query.cancel()
        self._show_preview(_Preview(refusal=_("Reading the file…") if path else _("Select a file.")))
        if path:
            read = partial(self._read_preview, path, are_same_people=self.same_person.isChecked())
            self._query.start(read, self._show_preview, self._show_error)

    def _read_preview(self, path: str, _manager: object, _job: Job, *, are_same_people: bool) -> _Preview:
        user_list = parse_user_list(read_file(path, MAX_FILE_BYTES))
        rows = tuple(preview_import(self._state, user_list, are_same_people=are_same_people))
        try:
            plan = plan_import_users(self._state, user_list, self._cluster_name, are_same_people=are_same_people)
        except InvalidInput as error:
            return _Preview(rows, refusal=error.message_with_hint)
        return _Preview(rows, plan)

    def _show_error(self, error: NasError) -> None:
        self._show_preview(_Preview(refusal=error.message_with_hint))

    def _show_preview(self, preview: _Preview) -> None:
        self._preview = preview
        has_namesakes = any(has_namesake(self._state, row.user.name) for row in preview.rows)
        self.same_person.setVisible(has_namesakes or self.same_person.isChecked())
        self.table.update_rows(build_rows(_columns(), preview.rows, key=lambda row: str(row.user.line)))
        self.refresh()


def _columns() -> list[Column[ImportRow]]:
    return [
        Column(_("Line"), lambda row: row.user.line, ColumnKind.COUNT, width=60),
        Column(_("User"), lambda row: row.user.name or None, ColumnKind.NAME, width=150, icon="user"),
        Column(_("Full name"), lambda row: row.user.full_name or None, width=180),
        Column(_("Status"), _status, ColumnKind.STATE, width=130),
        Column(_("Details"), lambda row: _details(row) or None, width=STRETCH, tip=_details),
    ]


def _details(row: ImportRow) -> str:
    details = [_("Not the deleted user of this name")] if row.has_deleted_namesake else []
    if row.joined_groups:
        details.append(_("Joins {groups}").format(groups=", ".join(row.joined_groups)))
    return row.error or " · ".join(details)


def _status(row: ImportRow) -> tuple[DisplayState, str]:
    if row.error:
        return DisplayState.CRITICAL, _("Invalid")
    if row.is_changed:
        return DisplayState.INFO, _("New") if row.is_new else _("Changed")
    return DisplayState.OK, _("Unchanged")
