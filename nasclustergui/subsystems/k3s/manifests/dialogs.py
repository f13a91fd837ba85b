"""The dialog that applies manifests, with a live dry run."""

from collections.abc import Iterator
from functools import partial
from itertools import chain
from typing import NamedTuple

from PySide6.QtCore import QSize
from PySide6.QtGui import QDragEnterEvent, QDropEvent, QTextCursor
from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.manifests.files import read_manifest_files
from nasclustergui.subsystems.k3s.manifests.model import (
    DEFAULT_NAMESPACE,
    ApplyPreview,
    ApplyRequest,
    ChangeKind,
    InvalidManifests,
    ManifestFile,
    ManifestProblem,
)
from nasclustergui.subsystems.k3s.manifests.parse import parse_manifests
from nasclustergui.subsystems.k3s.manifests.plans import plan_apply
from nasclustergui.subsystems.k3s.manifests.read import preview_apply
from nasclustergui.subsystems.k3s.model import K3sState
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.list_fields import FilesField
from nasclustergui.ui.widgets.parts import Cell, Row, TextArea, Tree, button, side_by_side, stretched

TYPING_PAUSE_MS = 600
MAX_DIFF_ROWS = 200
_ICONS = {ChangeKind.CREATE: "circle-plus", ChangeKind.UPDATE: "pencil", ChangeKind.UNCHANGED: "check"}


class _FormInput(NamedTuple):
    paths: tuple[str, ...]
    text: str
    namespace: str
    force_conflicts: bool


class _Outcome(NamedTuple):
    plan: Plan | NasError
    preview: ApplyPreview | None = None


class ApplyManifestsDialog(FormDialog):
    def __init__(self, context: DialogContext[K3sState, K3sManager]) -> None:
        description = _("Select files, drop them here, or paste YAML or JSON. Nothing changes until you run the plan.")
        super().__init__(
            _("Apply manifests"), description, context.profile, size=QSize(960, 720), parent=context.parent
        )
        self._reader = context.reader
        self._reading: Job | None = None
        self._checked: _FormInput | None = None
        self._outcome = _Outcome(InvalidInput(""))
        self._timer = single_shot_timer(self, TYPING_PAUSE_MS, self._start_dry_run)
        self.files = FilesField(_("Files and folders"), _("Select manifests"))
        self.text = TextArea(mono=True)
        self.namespace = QLineEdit()
        self.namespace.setPlaceholderText(DEFAULT_NAMESPACE)
        self.force_conflicts = QCheckBox(_("Force conflicts: overwrite fields that others have set"))
        self.findings = Tree(
            [(_("Dry run"), STRETCH), (_("Result"), 140)], accessible_name=_("Dry run"), sort_by_severity=False
        )
        self.findings.clicked.connect(self._go_to_line)
        self.findings.row_activated.connect(lambda _key: self._go_to_line())
        self.revalidate_on_change(self.files.lines_edit, self.force_conflicts)
        self.setAcceptDrops(True)
        for editor in (self.files.lines_edit, self.text):
            editor.setAcceptDrops(False)
        namespace = self.add_field("namespace", _("Namespace"), self.namespace, _("For objects without a namespace"))
        namespace.label.setMinimumHeight(self.files.browse_button.sizeHint().height())
        self.build_layout(
            side_by_side(self.files, namespace),
            stretched(self.add_field("text", _("Text"), self.text)),
            stretched(self.findings),
            self.force_conflicts,
            buttons=[button(_("Check again"), icon="refresh-cw", on_click=self._check_again)],
        )
        self.finished.connect(self._stop_dry_run)

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        event.setAccepted(event.mimeData().hasUrls())

    def dropEvent(self, event: QDropEvent) -> None:
        dropped = (url.toLocalFile() for url in event.mimeData().urls())
        self.files.lines_edit.set_lines(dict.fromkeys((*self.files.lines_edit.lines(), *dropped)))

    def make_plan(self) -> Plan:
        entered = self._form_input()
        if entered != self._checked:
            self._checked = None
            self._stop_dry_run()
            self.findings.update_rows([])
            if not entered.paths and not entered.text.strip():
                raise InvalidInput(_("Select a file or paste a manifest."))
            self._timer.start()
            raise InvalidInput(_("Running the dry run…"))
        if isinstance(self._outcome.plan, NasError):
            raise self._outcome.plan
        return self._outcome.plan

    def _form_input(self) -> _FormInput:
        return _FormInput(
            paths=self.files.lines_edit.lines(),
            # toPlainText would turn no-break spaces in values into ordinary ones.
            text=self.text.document().toRawText().replace("\u2029", "\n").replace("\u2028", "\n"),
            namespace=self.namespace.text().strip(),
            force_conflicts=self.force_conflicts.isChecked(),
        )

    def _check_again(self) -> None:
        self._checked = None
        self.refresh()

    def _stop_dry_run(self) -> None:
        self._timer.stop()
        if self._reading is not None:
            self._reading.cancel()

    def _start_dry_run(self) -> None:
        entered = self._form_input()
        show = partial(self._show_outcome, entered)
        work = partial(_dry_run, entered, self._cluster_name)
        self._reading = self._reader.read(self, work, show, lambda error: show(_Outcome(error)))

    def _show_outcome(self, entered: _FormInput, outcome: _Outcome) -> None:
        if entered == self._form_input():
            self._checked = entered
            self._outcome = outcome
            self.findings.update_rows(list(_rows(outcome)))
            self.refresh()

    def _go_to_line(self) -> None:
        row = self.findings.current_row()
        if row and isinstance(row.data, ManifestProblem) and row.data.file == _("Text"):
            self.text.setTextCursor(QTextCursor(self.text.document().findBlockByNumber(row.data.line - 1)))
            self.text.setFocus()


def _dry_run(entered: _FormInput, cluster: str, manager: K3sManager, job: Job) -> _Outcome:
    pasted = [ManifestFile(_("Text"), entered.text.encode())] if entered.text.strip() else []
    manifests = parse_manifests(chain(read_manifest_files(entered.paths), pasted))
    request = ApplyRequest(manifests, entered.namespace, entered.force_conflicts)
    preview = preview_apply(manager.find_ready_client(job), request, job)
    try:
        return _Outcome(plan_apply(preview, cluster), preview)
    except InvalidInput as error:
        return _Outcome(error, preview)


def _rows(outcome: _Outcome) -> Iterator[Row]:
    problems = outcome.plan.problems if isinstance(outcome.plan, InvalidManifests) else ()
    for index, problem in enumerate(problems):
        cell = Cell(str(problem), CellKind.NAME, "circle-x", color_role="critical")
        yield Row(f"problem/{index}", (cell, Cell(_("Refused"))), data=problem)
    for index, change in enumerate(outcome.preview.objects if outcome.preview else ()):
        lines = [line for line in change.diff if line.startswith(("+", "-"))]
        if len(lines) > MAX_DIFF_ROWS:
            lines[MAX_DIFF_ROWS:] = ["…"]
        children = tuple(
            Row(f"{index}/{number}", (Cell(line, CellKind.MONO), Cell(""))) for number, line in enumerate(lines)
        )
        cells = (Cell(change.ref.kind_and_name, CellKind.NAME, _ICONS[change.kind]), Cell(change.kind.label))
        yield Row(str(index), cells, children, initially_expanded=change.kind is ChangeKind.UPDATE)
