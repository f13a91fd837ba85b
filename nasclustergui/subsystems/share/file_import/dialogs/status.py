"""The tab that shows an import's progress and results, the steps of the switch, and how people connect afterwards."""

from collections.abc import Iterator, Mapping, Sequence

from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.file_import.model import FileImport, ImportRunKind, ImportRunState
from nasclustergui.subsystems.share.file_import.stages import SWITCH_STEPS, ImportStage, ImportStep, current_stage
from nasclustergui.subsystems.share.file_import.texts import (
    finding_notes,
    held_up_switch_note,
    run_notes,
    summary_rows,
    survey_notes,
)
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.card import Meter
from nasclustergui.ui.widgets.console import CopyableLine
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, clear_layout, col
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.ui.widgets.step_indicator import StepIndicator


class StatusTab:
    """`addresses` are the share's, by operating system."""

    def __init__(self, addresses: Mapping[str, str]) -> None:
        self.headline = Banner("info", "")
        self.meter = Meter()
        self.meter.setAccessibleName(_("Progress"))
        self.summary = FactGrid()
        self.notes: Sequence[Consequence] = ()
        self._note_rows = col(gap=10)
        self.is_source_closed = QCheckBox(_("Nobody can write to the old share any more"))
        self._switch_steps = StepIndicator(
            (
                _("Close the old share to writers"),
                _("List what has changed or was deleted there"),
                _("Run the final pass, with deletions"),
                _("Verify every file"),
                _("Finish the import"),
            ),
            is_compact=True,
        )
        how = _(
            "Make the old share read-only in its settings. Leave its file permissions alone, since they are copied."
        )
        self._closing = as_widget(col(Label(how, "body", "text_secondary", wrap=True), self.is_source_closed, gap=6))
        self._switch = as_widget(col(self._switch_steps, self._closing, gap=10))
        self.addresses = {system: CopyableLine(text, prompt=system) for system, text in addresses.items()}
        advice = _("Let a backup run before you erase the old server.")
        self._connecting = as_widget(
            col(
                Label(_("How people connect now"), "strong"),
                *self.addresses.values(),
                Label(advice, "body", "text_secondary", wrap=True),
                gap=6,
            )
        )
        parts = (self.headline, self.meter, self._switch, self._connecting, self._note_rows, self.summary)
        self.widget = FormScrollArea(as_widget(col(*parts, FLEXIBLE_SPACE, gap=12, margins=(0, 0, 4, 0))))

    def show_import(self, item: FileImport | None, headline: Consequence | None) -> None:
        """Without a `headline` of its own, the tab begins with the last run."""
        run = item.last_run if item else None
        if headline is None and item:
            headline = next(run_notes(item), None)
        self.headline.setVisible(headline is not None)
        if headline:
            self.headline.set_message(DISPLAY_STATE_BY_SEVERITY[headline.severity], headline.title, headline.text)
        fraction = run.fraction if run and item and item.is_running else None
        self.meter.setVisible(fraction is not None)
        self.meter.set_value(fraction or 0.0)
        self.summary.show_facts([Fact(name, value) for name, value in summary_rows(item)] if item else [])
        self._connecting.setVisible(bool(item and item.is_verified and current_stage(item) >= ImportStage.SWITCH))
        notes = list(_notes(item))
        if notes != self.notes:
            self.notes = notes
            clear_layout(self._note_rows)
            for note in notes:
                self._note_rows.addWidget(message_row(note.severity, note.title, note.text))

    def show_switch(self, step: ImportStep | None) -> None:
        """`step` is None in any other stage."""
        self._switch.setVisible(step is not None)
        self._closing.setVisible(step is ImportStep.LIST_DELETIONS)
        is_closed = self.is_source_closed.isChecked()
        self._switch_steps.set_current(1 + SWITCH_STEPS.index(step) if step and is_closed else 0)


def _notes(item: FileImport | None) -> Iterator[Consequence]:
    if item and item.finished_at is None:
        if _is_switch_held_up(item):
            yield held_up_switch_note()
        notes = (*finding_notes(item.last_run), *survey_notes(item.settings, item.survey))
        yield from sorted(notes, key=lambda note: -note.severity)


def _is_switch_held_up(item: FileImport) -> bool:
    run = item.last_run
    if run is None or run.kind is ImportRunKind.CHECK or current_stage(item) is not ImportStage.SWITCH:
        return False
    return run.state is ImportRunState.ENDED and not run.is_complete
