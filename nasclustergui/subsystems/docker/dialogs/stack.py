"""The dialog that deploys a stack, with a live preview of the changes and of differences from `docker compose`."""

import os
import re
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

from PySide6.QtCore import QSize
from PySide6.QtGui import QDragEnterEvent, QDropEvent, QTextCursor
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput, LockHeld, NasError, PlanOutdated
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_file
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.compose.limits import MAX_FILE_BYTES
from nasclustergui.subsystems.docker.compose.plans import plan_deploy
from nasclustergui.subsystems.docker.compose.read import ComposeStack, read_compose
from nasclustergui.subsystems.docker.compose.source import (
    RelativeFileReader,
    StackSource,
    absolute_path,
    load_stack_source,
    read_overrides,
    save_stack_source,
)
from nasclustergui.subsystems.docker.compose.versions import oldest_manager_version
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import warning_consequence
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme.states import STATE_ICON_AND_COLOR, DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.list_fields import FilesField, LinesEdit, PathField
from nasclustergui.ui.widgets.parts import Cell, Row, TextArea, Tree, col, side_by_side, stretched

_PREVIEW_DELAY_MS = 250


class StackFormInput(NamedTuple):
    """The form's input. `edited` means that the text differs from the file."""

    text: str
    name: str
    file: str
    variables: tuple[tuple[str, str], ...]
    prune: bool
    pull: bool
    overrides: tuple[str, ...]
    edited: bool


class StackDialog(FormDialog):
    """Redeploy the stack called `name`, or deploy a new one if `name` is ""."""

    def __init__(self, context: DockerDialogContext, name: str = "") -> None:
        description = _(
            "Select a Compose file, drop it here, or paste its text. Nothing changes until you run the plan."
        )
        super().__init__(
            title=_("Deploy stack"),
            description=description,
            profile=context.profile,
            size=QSize(960, 860),
            parent=context.parent,
        )
        self._state = context.state
        self._reader = context.reader
        self._preview: tuple[StackFormInput | None, Plan | NasError] = None, InvalidInput("")
        self.file = self.fields["file"] = PathField(_("Compose file"), _("Select a Compose file"))
        self.name = QLineEdit(name)
        self.text = TextArea(mono=True)
        self.variables = LinesEdit(3)
        self.prune = QCheckBox(_("Remove services that are no longer in the file"))
        self.pull = QCheckBox(_("Pull the images again, in case a tag points to a newer one"))
        self.overrides = FilesField(_("Override files"), _("Select override files"))
        self.fields["overrides"] = self.overrides
        self._file_text: str | None = None
        self._secret_variables: tuple[str, ...] = ()
        self.findings = Tree([(_("Consequences"), STRETCH)], accessible_name=_("Consequences"), sort_by_severity=False)
        self.findings.clicked.connect(self._go_to_line)
        self.findings.row_activated.connect(lambda _key: self._go_to_line())
        self._preview_timer = single_shot_timer(self, _PREVIEW_DELAY_MS, self._request_preview)
        self.file.edit.textChanged.connect(self._load)
        self.revalidate_on_change(self.prune, self.pull, self.overrides.lines_edit, self.file.edit)
        self.setAcceptDrops(True)
        for editor in (self.file.edit, self.text):
            editor.setAcceptDrops(False)  # the dialog handles drops
        hint = _("One per line, for example TAG=1.25")
        variables = self.add_field("env", _("Variables"), self.variables, hint)
        # align with the neighbouring field
        variables.label.setMinimumHeight(self.overrides.browse_button.sizeHint().height())
        self.build_layout(
            side_by_side(self.file, self.add_field("name", _("Name"), self.name)),
            side_by_side(self.overrides, variables),
            stretched(self.add_field("text", _("Text"), self.text), factor=3),
            stretched(self.findings, factor=2),
            col(self.prune, self.pull, gap=4),
        )
        if name:
            cluster = self._cluster_name
            self._reader.read(
                self,
                lambda _manager, _job: load_stack_source(cluster, name),
                self._fill_in_source,
                self._show_file_error,
            )

    def _fill_in_source(self, source: StackSource | None) -> None:
        """Fill in what the stack was last deployed from, unless the user has already entered something."""
        if source is None or self.file.edit.text() or self.text.toPlainText():
            return
        self._secret_variables = source.secret_variables
        lines = [f"{name}={value}" for name, value in source.variables.items() if value]
        self.variables.set_lines([*lines, *(f"{name}=" for name in source.secret_variables)])
        self.overrides.lines_edit.set_lines(source.files[1:])
        self.file.edit.setText(source.files[0])

    def _show_file_error(self, error: NasError) -> None:
        self.file.set_error_text(str(error))

    # ---- The Compose file

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        """Accept only files."""
        event.setAccepted(event.mimeData().hasUrls())

    def dropEvent(self, event: QDropEvent) -> None:
        """Load the dropped file."""
        self.file.edit.setText(event.mimeData().urls()[0].toLocalFile())

    def _load(self, path: str) -> None:
        def show(text: str) -> None:
            if path == self.file.edit.text():
                self.name.setText(self.name.text() or Path(path).absolute().parent.name.lower())
                self.text.setPlainText(text)
                self._file_text = self.text.toPlainText()
                self.refresh()

        def on_error(error: NasError) -> None:
            if path == self.file.edit.text():
                self._show_file_error(error)

        self._file_text = None
        if path:
            self._reader.read(
                self, lambda _manager, _job: decode_text(read_file(path, MAX_FILE_BYTES), path), show, on_error
            )

    def _go_to_line(self) -> None:
        """Move the cursor to the line that the selected finding names, as in "Line 12: …"."""
        row = self.findings.current_row()
        if row and (line := re.match(r"\w+ (\d+): ", row.cells[0].text)):
            self.text.setTextCursor(QTextCursor(self.text.document().findBlockByNumber(int(line[1]) - 1)))
            self.text.setFocus()

    # ---- Preview

    def form_input(self) -> StackFormInput:
        given = (line.partition("=") for line in self.variables.lines())
        variables = tuple((name.strip(), value) for name, _equals, value in given if value)
        text = self.text.toPlainText()
        return StackFormInput(
            text=text,
            name=self.name.text().strip(),
            file=self.file.edit.text(),
            variables=variables,
            prune=self.prune.isChecked(),
            pull=self.pull.isChecked(),
            overrides=self.overrides.lines_edit.lines(),
            edited=text != self._file_text,
        )

    def make_plan(self) -> Plan:
        """Return the plan that was built in the background for the current input."""
        entered = self.form_input()
        previewed, plan = self._preview
        if not entered.text.strip() or not entered.name:
            raise InvalidInput(_("A stack needs a Compose file and a name."))
        if missing := [name for name in self._secret_variables if f"{name}=" in self.variables.lines()]:
            text = _("The values of secret variables are not saved: {names}.").format(names=", ".join(missing))
            raise InvalidInput(text, field="env", hint=_("Enter the values again."))
        if entered != previewed:
            self._preview_timer.start()
            raise InvalidInput(_("Reading…"))
        if isinstance(plan, NasError):
            raise plan
        return plan

    def _request_preview(self) -> None:
        entered = self.form_input()
        state = self._state
        cluster = self._cluster_name
        self._reader.read(
            self,
            lambda _manager, _job: _build_preview(entered, state, cluster),
            partial(self._show_preview, entered),
            lambda error: self._show_preview(entered, (None, error)),
        )

    def _show_preview(self, entered: StackFormInput, preview: tuple[ComposeStack | None, Plan | NasError]) -> None:
        stack, plan = preview
        self._preview = (entered, plan)
        lines: list[Consequence] = []
        if stack:
            typed = [line.partition("=")[0].strip() for line in self.variables.lines()]
            unset = (f"{name}=" for name in stack.unset_variables if name not in typed)
            self.variables.set_lines((*self.variables.lines(), *unset))
            lines = [warning_consequence(str(remark)) for remark in stack.warnings]
        if isinstance(plan, Plan):
            lines = [*plan.consequences]
        elif isinstance(plan, InvalidInput):
            lines += [Consequence(Severity.CRITICAL, line) for line in plan.details.splitlines()]  # all errors
        self.findings.update_rows([_consequence_row(index, line) for index, line in enumerate(sort_by_severity(lines))])
        self.refresh()


def _build_preview(entered: StackFormInput, state: DockerState, cluster: str) -> tuple[ComposeStack, Plan | NasError]:
    """Read the stack and build its plan. This runs in a worker thread, since a large file is slow to parse."""
    path = absolute_path(entered.file) if entered.file else ""
    stack = read_compose(
        raw=entered.text.encode(),
        stack=entered.name,
        variables=dict(entered.variables),
        read_file=RelativeFileReader(os.path.dirname(path) or None),
        source=path,
        overrides=read_overrides(entered.overrides),
        docker_version=oldest_manager_version(state),
    )
    stack = replace(stack, source=replace(stack.source, edited=entered.edited))
    try:
        return stack, plan_deploy(state, stack, cluster, prune=entered.prune, pull=entered.pull)
    except NasError as error:
        return stack, error


def _consequence_row(index: int, consequence: Consequence) -> Row:
    icon, role = STATE_ICON_AND_COLOR[consequence.severity.name.lower()]
    title = Cell(
        consequence.title, CellKind.NAME, icon, color_role="" if consequence.severity is Severity.INFO else role
    )
    return Row(
        f"{index}",
        (title,),
        tuple(Row(f"{index}/{text}", (Cell(text),)) for text in consequence.text.splitlines()),
        initially_expanded=True,
    )


class StackSourceFlow(Flow):
    """Saves which files and variables a stack came from, once its deployment plan has ended."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._jobs = jobs

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        if plan.rebuild_recipe is None or job.state is JobState.CANCELLED or isinstance(error, LockHeld | PlanOutdated):
            return
        for stack in plan.rebuild_recipe.args:  # the arguments that the plan was built from
            if isinstance(stack, ComposeStack):
                self._save_source(plan.cluster, stack)

    def _save_source(self, cluster: str, stack: ComposeStack) -> None:
        self._jobs.submit(
            self,
            Job("remember the stack's source", unlisted=True),
            lambda _job: save_stack_source(cluster, stack.name, stack.source),
            lambda _nothing: None,
            lambda error: self.toast_requested.emit(DisplayState.WARNING, str(error)),
        )
