"""A scrollable list of the effects of a failure or reboot."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.units import short_time
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, col, row, state_icon, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea


def format_read_time(read_at: float | None) -> str:
    """Return a caption that says when the underlying data was read."""
    return _("as of {time}").format(time=short_time(read_at)) if read_at else _("no data yet")


class EffectRow(QWidget):
    """One effect: a status icon, a title and the reason."""

    def __init__(self) -> None:
        super().__init__()
        self._icon = state_icon(DisplayState.OK)
        self.title = Label("", "medium", wrap=True, selectable=True)
        self.text = Label("", "caption", "text_secondary", wrap=True, selectable=True)
        self.setLayout(
            row(
                as_widget(col(self._icon, FLEXIBLE_SPACE, margins=(0, 2, 0, 0))),
                stretched(col(self.title, self.text, gap=1)),
            )
        )

    def show_effect(self, state: str, effect: FailureEffect) -> None:
        self._icon.set_state(state)
        self.title.set_text(effect.title)
        self.text.set_text(join_sentences(effect.explanation, effect.advice))
        self.text.setVisible(bool(self.text.text()))


class EffectList(FormScrollArea):
    """A list of effects, each with a status icon."""

    def __init__(self) -> None:
        self.lines: list[EffectRow] = []
        self._list = col(gap=10, margins=(16, 12, 16, 12))
        super().__init__(as_widget(col(self._list, FLEXIBLE_SPACE, gap=0)))

    def show_effects(self, effects: Sequence[tuple[str, FailureEffect]]) -> None:
        """Show the effects, each paired with the display state of its icon, such as "warn"."""
        while len(self.lines) < len(effects):
            self.lines.append(EffectRow())
            self._list.addWidget(self.lines[-1])
        for index, line in enumerate(self.lines):
            line.setVisible(index < len(effects))
            if index < len(effects):
                line.show_effect(*effects[index])
