"""The dialog that selects a time range, shows what the incident bundle contains, and saves it."""

import time
from functools import partial
from pathlib import Path

from PySide6.QtCore import QTimer
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QCheckBox, QFileDialog, QLayout, QLineEdit, QWidget

from nasclustergui.cluster.incident.collect import (
    CollectedIncident,
    collect_incident,
    parse_past_time,
    unreplaceable_words_note,
)
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_size
from nasclustergui.recording import LOGS_STREAM, RECORDING_SUFFIX
from nasclustergui.recording.audit_stream import AUDIT_STREAM
from nasclustergui.recording.bundle import BUNDLE_PARTS, RESPONSES_PART, BundlePart
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.event_stream import EVENT_STREAM
from nasclustergui.recording.recorder import METRICS_STREAM
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Field,
    Label,
    Separator,
    button,
    col,
    row,
    side_by_side,
    stretched,
)

DEBOUNCE_MS = 600  # delay after the last keystroke in a field
# Jobs with the same resource path run in order, so the unsaved bundle (the draft) is closed only after it is saved.
_JOB_RESOURCES = ("incident",)


def part_labels() -> dict[str, str]:
    return {
        RESPONSES_PART: _("Node and service status, with versions"),
        METRICS_STREAM: _("Metrics"),
        EVENT_STREAM: _("Events"),
        ETCD_SOURCE: _("Shared configuration and its changes"),
        LOGS_STREAM: _("Logs"),
        AUDIT_STREAM: _("Audit log"),
    }


class IncidentDialog(SmallDialog):
    """Exports an incident bundle. Show it with `open()`.

    Attributes:
        since: The field for the start of the time range.
        until_edit: The field for its end.
        part_boxes: A check box for each part of the bundle.
        anonymize_box: The check box for replacing names and addresses.
    """

    def __init__(
        self, session: Session, jobs: JobRunner, time_range: tuple[float, float], parent: QWidget | None = None
    ) -> None:
        subtitle = _("Creates one file that the recipient can open in this application. It never contains secrets.")
        super().__init__(_("Export incident bundle"), subtitle, session.profile, 600, parent=parent)
        self._session = session
        self._jobs = jobs
        self._collected: CollectedIncident | None = None
        self._job: Job | None = None
        self._saving = False
        self._name_mapping = ""
        self._initial_range = time_range  # used while a field is unchanged, because the fields only show minutes
        self.since, self.until_edit = (QLineEdit(_format_time(at)) for at in time_range)
        self._fields = Field(_("From"), self.since), Field(_("To"), self.until_edit)
        self.part_boxes = {name: QCheckBox(text) for name, text in part_labels().items()}
        self._sizes = {name: Label("", "caption", "text_muted") for name in self.part_boxes}
        self.anonymize_box = QCheckBox(_("Anonymize names and addresses"))
        self.extra_words_edit = QLineEdit()
        self._banner = Banner(DisplayState.INFO, title="")
        self.copy_button = button(_("Copy name mapping"), icon="copy", on_click=self._copy)
        self.close_button = button(_("Cancel"), on_click=self.reject)
        self.save_button = button(_("Save…"), "primary", "save", on_click=self._on_save)
        self.submit_on_enter(self.save_button)
        self._timer = QTimer(self, singleShot=True, interval=DEBOUNCE_MS)
        self.set_body_and_footer(
            self._body(), row(self.copy_button, FLEXIBLE_SPACE, self.close_button, self.save_button)
        )
        self._connect()
        self._collect()

    def _body(self) -> QLayout:
        part_rows = (row(stretched(box), self._sizes[name]) for name, box in self.part_boxes.items())
        hint = _(
            "Nodes become node1, node2 … and addresses become 10.0.0.1 … throughout. "
            "Volumes, files and keys keep their names."
        )
        words = Field(_("Additional words to replace, separated by commas"), self.extra_words_edit, hint)
        self.extra_words_edit.setPlaceholderText(_("customer or project names"))
        self.anonymize_box.toggled.connect(words.setVisible)
        self.anonymize_box.toggled.connect(lambda _on: self.fit_to_content())
        words.hide()
        self._banner.hide()
        self.copy_button.hide()
        parts = col(*part_rows, gap=4)
        return col(side_by_side(*self._fields), self._banner, parts, Separator(), self.anonymize_box, words, gap=10)

    def _connect(self) -> None:
        for edit in (self.since, self.until_edit):
            edit.textEdited.connect(self._on_edited)
        self._timer.timeout.connect(self._collect)
        for name, part in self.part_boxes.items():
            part.setChecked(True)
            part.setEnabled(name != RESPONSES_PART)

    # ---- Collecting

    def time_range(self) -> tuple[float, float] | None:
        """Return the range as Unix times, or None after marking an invalid field."""
        times = []
        for field, edit, initial in zip(self._fields, (self.since, self.until_edit), self._initial_range, strict=True):
            field.set_error_text("")
            try:
                is_unchanged = edit.text() == _format_time(initial)
                times.append(initial if is_unchanged else parse_past_time(edit.text(), self._session))
            except InvalidInput as error:
                field.set_error_text(str(error))
        if len(times) == 2 and times[0] >= times[1]:
            self._fields[1].set_error_text(_("The end must be after the start."))
        elif len(times) == 2:
            return times[0], times[1]
        return None

    def _on_edited(self) -> None:
        """Discard the collected data, which belongs to the previous range."""
        self._discard_draft()
        self.save_button.set_enabled(False, _("The data is being collected."))
        self._timer.start()

    def _collect(self) -> None:
        self._discard_draft()
        time_range = self.time_range()
        self.save_button.set_enabled(
            False, _("The data is being collected.") if time_range else _("Select a time range.")
        )
        for text in self._sizes.values():
            text.set_text("…" if time_range else "")
        self.fit_to_content()
        if time_range is not None:
            job = self._job = Job("incident", unlisted=True)
            work = partial(collect_incident, self._session, *time_range)
            self._jobs.submit(self, job, work, partial(self._on_collected, job), partial(self._on_failed, job))

    def _on_collected(self, job: Job, collected: CollectedIncident) -> None:
        if job is not self._job:  # outdated result: the range has changed or the dialog was closed
            self._close_draft(collected)
            return
        self._collected = collected
        self._job = None
        available = {part.id: part for part in collected.draft.parts()}
        for name in BUNDLE_PARTS:
            self._show_part(name, available.get(name))
        self.save_button.set_enabled(True)
        self._banner.hide()
        if collected.log_errors:
            self._show_message("warn", _("Some logs are missing"), "\n".join(map(str, collected.log_errors[:3])))
        self.fit_to_content()

    def _show_part(self, name: str, part: BundlePart | None) -> None:
        box = self.part_boxes[name]
        is_available = part is not None
        if name != RESPONSES_PART and is_available != box.isEnabled():  # otherwise, the user's choice is kept
            box.setEnabled(is_available)
            box.setChecked(is_available)
        truncated = self._collected is not None and name == LOGS_STREAM and self._collected.logs_truncated
        text = format_size(part.size) if part is not None else _("none")
        self._sizes[name].set_text(_("{size}, newest entries only").format(size=text) if truncated else text)

    def _on_failed(self, job: Job, error: Exception) -> None:
        if job is not self._job:
            return
        self._job = None
        for text in self._sizes.values():
            text.set_text("")
        title, hint, _details = describe_error(error)
        self.save_button.set_enabled(False, title)
        self._show_message("warn", title, hint)

    def _show_message(self, state: str, title: str, text: str = "") -> None:
        self._banner.set_message(state, title, text)
        self._banner.show()
        self.fit_to_content()

    # ---- Saving

    def _on_save(self) -> None:
        assert self._collected is not None
        name = "cluster" if self.anonymize_box.isChecked() else self._session.profile.name.replace("/", "-")
        began = time.strftime("%Y-%m-%d %H%M", time.localtime(self._collected.draft.since))
        self._choose_file(f"{name} {began}{RECORDING_SUFFIX}")

    def _choose_file(self, proposed: str) -> None:
        path, _kind = QFileDialog.getSaveFileName(self, _("Export incident bundle"), proposed, f"*{RECORDING_SUFFIX}")
        full_path = path if path.lower().endswith(RECORDING_SUFFIX) else path + RECORDING_SUFFIX
        if path and full_path != path and Path(full_path).exists():
            self._choose_file(full_path)  # Qt only confirmed overwriting for the name without the suffix
        elif path:
            self.save_to(Path(full_path))

    def save_to(self, path: Path) -> None:
        assert self._collected is not None
        draft = self._collected.draft
        excluded = [name for name, box in self.part_boxes.items() if not box.isChecked()]
        anonymizer = (
            draft.create_anonymizer(self.extra_words_edit.text().split(",")) if self.anonymize_box.isChecked() else None
        )

        def saved(file_size: int) -> None:
            self._name_mapping = (
                "\n".join(f"{new}\t{old}" for old, new in anonymizer.replacements.items()) if anonymizer else ""
            )
            self.copy_button.setVisible(bool(self._name_mapping))
            self.close_button.setText(_("Close"))
            kept = unreplaceable_words_note(anonymizer) if anonymizer else ""
            finish("warn" if kept else "ok", _("Saved: {file}").format(file=path), kept or format_size(file_size))

        def finish(state: str, title: str, text: str) -> None:
            self._saving = False
            if self._collected is not None:  # otherwise another range is being collected
                self.save_button.set_enabled(True)
            self._show_message(state, title, text)

        self._saving = True
        self.save_button.set_enabled(False, _("The bundle is being saved."))

        def failed(error: Exception) -> None:
            title, hint, _details = describe_error(error)
            finish("warn", title, hint)

        self._jobs.submit_unlisted(
            owner=self,
            work=lambda: draft.save(path, excluded, anonymizer),
            on_done=saved,
            on_failed=failed,
            locked_resources=_JOB_RESOURCES,
        )

    def _copy(self) -> None:
        QGuiApplication.clipboard().setText(self._name_mapping)
        self.copy_button.setText(_("Copied"))

    def _discard_draft(self) -> None:
        if self._job is not None:
            self._job.cancel()
        if self._collected is not None:
            self._close_draft(self._collected)
        self._job = self._collected = None

    def _close_draft(self, collected: CollectedIncident) -> None:
        if self._saving:
            self._jobs.submit_unlisted(self, collected.draft.close, locked_resources=_JOB_RESOURCES)
        else:
            collected.draft.close()

    def done(self, result: int) -> None:
        self._timer.stop()
        self._discard_draft()
        super().done(result)


def _format_time(at: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M", time.localtime(at))
