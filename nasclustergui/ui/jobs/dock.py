"""The jobs dock: running, waiting and finished jobs, with their output. Cancelling explains what it leaves behind."""

import time
from collections.abc import Callable, Sequence

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QApplication, QMessageBox, QWidget

from nasclustergui.core.errors import OutcomeUnknown
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.core.units import exact_time, format_duration, format_percent
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import JobRunner, is_finished
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.console import OutputView
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    Badge,
    Label,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)

HEIGHT = 172
AUTO_HIDE_MS = 1500  # Long enough to see that the job succeeded


class JobsDock(BackgroundWidget):
    """Shows the jobs of a `JobRunner`.

    If it was opened for a job and not by the user, it closes again once all jobs have succeeded.

    Signals:
        form_requested: Carries a job for which `has_form` holds.
    """

    form_requested = Signal(object)

    def __init__(self, jobs: JobRunner, has_form: Callable[[Job], bool] = lambda _job: False) -> None:
        super().__init__("canvas")
        self._has_form = has_form
        self._jobs = jobs
        self._lines_written = 0
        self._shown_job: Job | None = None
        self._hides_after_success = False
        self._hide_timer = single_shot_timer(self, AUTO_HIDE_MS, self._hide_if_idle)
        self._running_badge = Badge(DisplayState.BUSY, label="")
        self._waiting_badge = Badge(DisplayState.WAITING, label="")
        self._failed_badge = Badge(DisplayState.CRITICAL, label="")
        self.cancel_button = button(_("Cancel…"), "danger-quiet", "x", small=True, on_click=self._on_cancel)
        self.error_button = button(_("Show error"), small=True, icon="info", on_click=self._on_show_error)
        self.form_button = button(_("Back to the form"), small=True, icon="arrow-left", on_click=self._on_form_clicked)
        self.output_button = button(_("Hide output"), "quiet", "terminal", small=True, on_click=self._on_toggle_output)
        headers = [(_("Job"), STRETCH), (_("Step"), 184), (_("Progress"), 236), (_("Started"), 124), (_("User"), 80)]
        # `hide_below_width` maps a column to the table width that it needs
        self.tree = Tree(
            headers,
            flat=True,
            hide_below_width={4: 860, 3: 780, 1: 570},
            accessible_name=_("Jobs"),
            sort_by_severity=False,
        )
        self.console = OutputView(_("Output"), wrap=True)
        self._output_title = Label("", "label", "text_muted")
        self.setLayout(col(Separator(), self._build_header(), stretched(self._build_body()), gap=0))
        self.setFixedHeight(theme.px(HEIGHT))
        self.setAccessibleName(_("Jobs"))
        self.tree.current_row_changed.connect(lambda _key: self._show_output())
        for signal in (jobs.added, jobs.changed, jobs.finished):
            signal.connect(self._on_job)
        jobs.finished.connect(self._on_finished)
        for signal in (self.tree.pressed, self.output_button.clicked, self.console.selectionChanged):
            signal.connect(self._keep_open_if_used)
        self.refresh()

    def show_for(self, job: Job) -> None:
        """Show a job that has just been started."""
        if self.isHidden():
            self._hides_after_success = True
            self.show()
        self.select_job(job)

    def show_on_request(self) -> None:
        """Show the dock until the user closes it."""
        self._hides_after_success = False
        self.show()

    def toggle(self) -> None:
        if self.isHidden():
            self.show_on_request()
        else:
            self.hide()

    def _keep_open_if_used(self) -> None:
        focused = QApplication.focusWidget()
        if focused is not None and self.isAncestorOf(focused):
            self._hides_after_success = False

    def _on_finished(self, job: Job) -> None:
        if job.state is not JobState.DONE or any(job.side_effects.lines()):
            self._hides_after_success = False
        elif self._hides_after_success:
            self._hide_timer.start()

    def _hide_if_idle(self) -> None:
        if not self._hides_after_success or self._jobs.running():
            return
        if self.underMouse():
            self._hide_timer.start()
        else:
            self._hides_after_success = False
            self.hide()

    def _build_header(self) -> QWidget:
        self.hide_button = button("", "quiet", "chevron-down", small=True, tip=_("Hide jobs"))
        badges = (self._running_badge, self._waiting_badge, self._failed_badge)
        actions = (self.output_button, self.error_button, self.form_button, self.cancel_button, self.hide_button)
        return as_widget(
            row(Label(_("Jobs"), "heading"), *badges, FLEXIBLE_SPACE, *actions, gap=8, margins=(24, 4, 16, 4))
        )

    def _build_body(self) -> QWidget:
        title = row(self._output_title, FLEXIBLE_SPACE, margins=(12, 4, 12, 0))
        self._output_panel = Panel(
            col(title, stretched(self.console), gap=0, margins=(2, 0, 2, 4)), fill="inset", radius=8
        )
        table = Panel(col(self.tree, margins=(1, 1, 1, 6)), radius=8)
        return as_widget(
            row(stretched(table, factor=10), stretched(self._output_panel, factor=7), gap=12, margins=(24, 0, 24, 8))
        )

    def _on_job(self, job: Job) -> None:
        nothing_selected = self.tree.current_key() == ""
        if job.state in (JobState.WAITING, JobState.RUNNING) and (
            nothing_selected or self._shown_job is None or is_finished(self._shown_job)
        ):
            self.refresh()
            self.tree.select_key(str(job.number))
        self.refresh()

    def refresh(self) -> None:
        self.tree.update_rows(job_rows(self._jobs.listed_jobs))
        if not self.tree.current_key() and self._jobs.listed_jobs:
            self.tree.select_key(str(self._jobs.listed_jobs[0].number))
        states = [job.state for job in self._jobs.listed_jobs]
        running, waiting, failed = map(states.count, (JobState.RUNNING, JobState.WAITING, JobState.FAILED))
        _update_count_badge(self._running_badge, ngettext("{n} running", "{n} running", running), running)
        _update_count_badge(self._waiting_badge, ngettext("{n} waiting", "{n} waiting", waiting), waiting)
        _update_count_badge(self._failed_badge, _("{n} failed"), failed)
        self._show_output()

    def select_job(self, job: Job) -> None:
        self.tree.select_key(str(job.number))

    def current_job(self) -> Job | None:
        return self.tree.current_item(Job)

    def _show_output(self) -> None:
        job = self.current_job()
        self.cancel_button.setEnabled(job is not None and not is_finished(job) and not job.cancelled)
        self.error_button.setVisible(job is not None and job.state is JobState.FAILED)
        self.form_button.setVisible(job is not None and self._has_form(job))
        if job is None:
            self._output_title.set_text(_("No jobs yet"))
            return
        self._output_title.set_text(_("Output of {job}").format(job=job.title))
        lines = job.output
        if job is not self._shown_job or len(lines) < self._lines_written:
            self._shown_job = job
            self._lines_written = 0
            self.console.clear()
        self.console.write(_format_output_line(*entry) for entry in lines[self._lines_written :])
        self._lines_written = len(lines)

    def _on_toggle_output(self) -> None:
        self._output_panel.setVisible(not self._output_panel.isVisible())
        self.output_button.set_text(_("Hide output") if self._output_panel.isVisible() else _("Show output"))

    def _on_show_error(self) -> None:
        job = self.current_job()
        if job is not None and job.error is not None:
            ErrorDialog(job.error, self).open()

    def _on_form_clicked(self) -> None:
        self.form_button.hide()
        self.form_requested.emit(self.current_job())

    def _on_cancel(self) -> None:
        job = self.current_job()
        if job is None or is_finished(job):
            return
        if not job.cancel_effect_text:
            job.cancel()
            self.refresh()
            return
        message_box = QMessageBox(self)
        message_box.setTextFormat(Qt.TextFormat.PlainText)
        message_box.setWindowTitle(_("Cancel {job}").format(job=job.title))
        message_box.setText(_("Cancel {job}?").format(job=job.title))
        message_box.setInformativeText(job.cancel_effect_text)
        stop = message_box.addButton(_("Cancel job"), QMessageBox.ButtonRole.DestructiveRole)
        keep = message_box.addButton(_("Keep running"), QMessageBox.ButtonRole.RejectRole)
        message_box.setDefaultButton(keep)
        stop.clicked.connect(job.cancel)
        stop.clicked.connect(self.refresh)
        message_box.open()


def _update_count_badge(badge: Badge, text: str, n: int) -> None:
    badge.setVisible(n > 0)
    badge.set_state(badge.state, text.format(n=n))


def _format_output_line(at: float, node: str, text: str) -> str:
    stamp = time.strftime("%H:%M:%S", time.localtime(at))
    return f"{stamp} {node:<6}  {text}" if node else f"{stamp}  {text}"


_STATE_ORDER = (JobState.RUNNING, JobState.WAITING, JobState.FAILED, JobState.CANCELLED, JobState.DONE)


def job_rows(jobs: Sequence[Job]) -> list[Row]:
    """Build the rows: running jobs, then waiting ones, then finished ones, newest first within each group."""
    ranked = sorted(jobs, key=lambda job: (min(_STATE_ORDER.index(job.state), 2), -(job.ended_at or job.created_at)))
    return [_job_row(job) for job in ranked]


def _job_row(job: Job) -> Row:
    cells = (
        Cell(job.title, CellKind.NAME, job.icon, bold=job.state is JobState.RUNNING),
        Cell(_step_text(job)),
        _progress_cell(job),
        Cell(exact_time(job.started_at or job.created_at), color_role="text_muted"),
        Cell(job.started_by, color_role="text_muted"),
    )
    return Row(str(job.number), cells, data=job)


def _step_text(job: Job) -> str:
    if job.step_count:
        position = _("{n} of {count}").format(n=job.step_number, count=job.step_count)
        return f"{position}: {job.activity_text}" if job.activity_text and job.state is JobState.RUNNING else position
    return job.activity_text


def _progress_cell(job: Job) -> Cell:
    match job.state:
        case JobState.WAITING:
            text = _("Waiting for {job}").format(job=job.waiting_for_text) if job.waiting_for_text else _("Waiting")
            return Cell(text, CellKind.STATE, state=DisplayState.WAITING)
        case JobState.RUNNING:
            return _running_cell(job)
        case JobState.DONE:
            return _done_cell(job)
        case JobState.CANCELLED:
            return Cell(_("Cancelled"), CellKind.STATE, state=DisplayState.STOPPED)
        case _:
            if isinstance(job.error, OutcomeUnknown):  # Neither done nor failed: the change may have been applied
                return Cell(_("Outcome unknown"), CellKind.STATE, state=DisplayState.UNKNOWN, tip=str(job.error))
            if isinstance(job.error, PostconditionFailed):
                return Cell(_("Not in effect"), CellKind.STATE, state=DisplayState.CRITICAL, tip=str(job.error))
            return Cell(_("Failed"), CellKind.STATE, state=DisplayState.CRITICAL, tip=str(job.error or ""))


def _done_cell(job: Job) -> Cell:
    effects = job.side_effects
    tip = "\n".join(effects.lines())
    if effects.outages:
        return Cell(_("New outage"), CellKind.STATE, state=DisplayState.CRITICAL, tip=tip)
    if effects.failed_checks:
        return Cell(_("Check failed"), CellKind.STATE, state=DisplayState.CRITICAL, tip=tip)
    if effects.problems:
        return Cell(_("Done, with new problems"), CellKind.STATE, state=DisplayState.WARNING, tip=tip)
    if effects.not_compared:
        return Cell(_("Done, not fully checked"), CellKind.STATE, state=DisplayState.UNKNOWN, tip=tip)
    return Cell(_("Done in {time}").format(time=format_duration(job.elapsed)), CellKind.STATE, state=DisplayState.OK)


def _running_cell(job: Job) -> Cell:
    if job.cancelled:
        return Cell(_("Cancelling"), CellKind.STATE, state=DisplayState.WAITING)
    if job.waiting_for_text:  # Another administrator's change, or a lock held by a program
        return Cell(_("Waiting"), CellKind.STATE, state=DisplayState.WAITING, tip=job.waiting_for_text)
    if job.progress is None:
        return Cell(
            _("Running"), CellKind.STATE, state=DisplayState.BUSY, secondary_text=format_duration(int(job.elapsed))
        )
    text = format_percent(100 * job.progress)
    if job.seconds_left_range is not None:
        text += ", " + _("about {time} left").format(time=format_duration(round(job.seconds_left_range[1])))
    return Cell(text, CellKind.PROGRESS, bar_fraction=job.progress)
