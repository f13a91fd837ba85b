"""The summary of a layout draft: tiles for capacity and fault tolerance, and a list of warnings."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_size, format_size_pair
from nasclustergui.subsystems.gluster.dialogs.assessment import (
    FailureOutcome,
    LayoutNote,
    critical_node_pairs_text,
    has_racks,
    worst_outcome,
)
from nasclustergui.subsystems.gluster.dialogs.draft import LayoutDraft
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    as_widget,
    col,
    row,
    state_icon,
    stretched,
)


class SummaryTile(Panel):
    """A tile with a title, a large value, a unit, and a footer with a status icon."""

    def __init__(self, title: str) -> None:
        self._title = Label(title, "label", "text_secondary", wrap=True)
        self._value = Label("", "title")
        self._unit = ElidedLabel("", "body", "text_secondary")
        self._icon = Icon("info", "text_muted")
        self._foot = ElidedLabel("", "caption", "text_secondary")
        top = row(self._value, stretched(self._unit, factor=100), FLEXIBLE_SPACE, gap=6)
        foot = row(self._icon, stretched(self._foot, factor=100), FLEXIBLE_SPACE, gap=6)
        super().__init__(col(self._title, top, foot, gap=4, margins=(14, 10, 14, 10)), fill="inset", radius=8)

    def set_content(self, value: str, unit: str, footer: str, state: str = "") -> None:
        """Set the tile's contents. An empty `state` hides the icon."""
        self._value.set_text(value)
        self._unit.set_text(unit)
        self._foot.set_text(footer)
        self._icon.setVisible(bool(state))
        if state:
            self._icon.set_state(state)
        self.setAccessibleName(" ".join(part for part in (self._title.text(), value, unit, footer) if part))


class LayoutSummary(QWidget):
    def __init__(self, draft: LayoutDraft) -> None:
        super().__init__()
        self._draft = draft
        self.usable = SummaryTile(_("Usable"))
        self.one_failure = SummaryTile(_("Tolerates 1 node failure"))
        self.two_failures = SummaryTile(_("Tolerates 2 node failures"))
        self.setLayout(row(stretched(self.usable), stretched(self.one_failure), stretched(self.two_failures), gap=10))
        self.refresh()

    def refresh(self) -> None:
        self._show_usable()
        self._show_tolerance(self.one_failure, losses=1)
        self._show_tolerance(self.two_failures, losses=2)

    def _show_usable(self) -> None:
        draft = self._draft
        complete = draft.complete_set_indices()
        unfinished = draft.partial_set_indices()
        if not complete:
            self.usable.set_content(DASH, unit="", footer=_("no set is complete"))
            return
        value, raw = format_size_pair(draft.usable_bytes(), draft.raw_bytes())
        foot = ngettext("in {n} set", "in {n} sets", len(complete)).format(n=len(complete))
        if draft.shape.bricks_per_set == 1:
            foot = ngettext("on {n} disk", "on {n} disks", len(complete)).format(n=len(complete))
        if unfinished:
            total = format_size(draft.usable_bytes([*complete, unfinished[0]]))
            foot = _("{size} including set {set}").format(size=total, set=draft.first_set_number + unfinished[0])
        self.usable.set_content(value, _("of {size} raw").format(size=raw), foot)

    def _show_tolerance(self, tile: SummaryTile, losses: int) -> None:
        draft = self._draft
        critical_nodes = critical_node_pairs_text(self._draft) if losses == 2 else ""
        match worst_outcome(draft, losses):
            case None:
                tile.set_content(DASH, unit="", footer=_("no set is complete"))
            case FailureOutcome.ACCESSIBLE:
                disks = [disk for _position, disk in draft.assignments()]
                rack_outcome = worst_outcome(draft, losses, failure_domain="rack") if has_racks(disks) else None
                more = ngettext("and any {n} rack", "and any {n} racks", losses).format(n=losses)
                unit = more if rack_outcome is FailureOutcome.ACCESSIBLE else ""
                tile.set_content(_("Yes"), unit, _("reads and writes continue"), "ok")
            case FailureOutcome.INACCESSIBLE:
                foot = _("no access during the outage") if losses == 1 else _("no access until one node is back")
                foot = _("no access without {node}").format(node=critical_nodes) if critical_nodes else foot
                tile.set_content(_("Data only"), unit="", footer=foot, state="warn")
            case _:
                foot = _("data loss if {node} fails").format(node=critical_nodes) if critical_nodes else _("data loss")
                tile.set_content(_("No"), unit="", footer=foot, state="critical")


MAX_NOTE_LINES = 3


class NoteList(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._lines = []
        for _n in range(MAX_NOTE_LINES):
            icon = state_icon(DisplayState.INFO)
            text = Label("", wrap=True)
            line = as_widget(row(icon, stretched(text), gap=8))
            self._lines.append((line, icon, text))
        self.setLayout(col(*(line for line, _icon, _text in self._lines), gap=5))
        self._notes: list[LayoutNote] = []
        self.show_notes(())

    def show_notes(self, notes: Sequence[LayoutNote]) -> None:
        self._notes = list(notes)
        shown = self._notes[:MAX_NOTE_LINES]
        hidden = self._notes[MAX_NOTE_LINES - 1 :] if len(self._notes) > MAX_NOTE_LINES else []
        if hidden:
            more = ngettext("{n} more note", "{n} more notes", len(hidden)).format(n=len(hidden))
            shown[-1] = LayoutNote(hidden[0].state, more)
        for n, (line, icon, text) in enumerate(self._lines):
            line.setVisible(n < len(shown))
            if n < len(shown):
                icon.set_state(shown[n].state)
                text.set_text(shown[n].text)
        _line, _icon, last_label = self._lines[-1]
        last_label.setToolTip("\n".join(note.text for note in hidden))

    def texts(self) -> list[str]:
        """Return the text of all notes, including those that do not fit."""
        return [note.text for note in self._notes]
