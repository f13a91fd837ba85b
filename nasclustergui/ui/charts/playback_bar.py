"""The playback bar: shows the current position in a recording and moves through it by mouse or keyboard."""

import time

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QFocusEvent, QKeyEvent, QKeySequence, QResizeEvent
from PySide6.QtWidgets import QLineEdit, QToolTip

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.time_input import parse_time
from nasclustergui.core.units import NBSP, format_date
from nasclustergui.ui.charts.time_slider import TimeSlider
from nasclustergui.ui.qt_translations import with_shortcut
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.badge import Icon
from nasclustergui.ui.widgets.buttons import Button, button
from nasclustergui.ui.widgets.card import BackgroundWidget
from nasclustergui.ui.widgets.fields import combo, set_invalid
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched

SPEEDS = (1, 10, 60, 600)
_MIN_WIDTH_FOR_TEXTS = 900  # pixels at the normal text size


class PlaybackTimeField(QLineEdit):
    """Shows the playback time, and lets the user type another one.

    Signals:
        seek_requested: Carries the Unix time that the user entered.
    """

    seek_requested = Signal(float)

    def __init__(self, slider: TimeSlider) -> None:
        super().__init__()
        self._slider = slider
        self._displayed_time = 0.0  # The Unix time shown
        self.setAccessibleName(_("Playback time"))
        self.setAlignment(Qt.AlignmentFlag.AlignCenter)
        self.returnPressed.connect(self._on_return)
        self.textEdited.connect(lambda _text: set_invalid(self, invalid=False))
        self.restyle()

    def restyle(self) -> None:
        self.setFont(theme.font("strong", tabular_digits=True))
        self.setFixedWidth(theme.text_width("00:00:00", "strong", tabular_digits=True) + theme.px(28))

    def show_time(self, at: float) -> None:
        self._displayed_time = at
        if not (self.hasFocus() and self.isModified()):
            text = time.strftime("%H:%M:%S", time.localtime(at))
            if text != self.text():
                self.setText(text)
            set_invalid(self, invalid=False)

    def discard_input(self) -> None:
        """Discard what was typed and show the playback time again."""
        self.setModified(False)
        self.show_time(self._displayed_time)

    def focusOutEvent(self, event: QFocusEvent) -> None:
        super().focusOutEvent(event)
        # Keep the input while the user looks up a time in another window
        if event.reason() is not Qt.FocusReason.ActiveWindowFocusReason:
            self.discard_input()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() == Qt.Key.Key_Escape and self.isModified():
            self.discard_input()
        else:
            super().keyPressEvent(event)

    def _on_return(self) -> None:
        try:
            at = parse_time(self.text(), self._slider.start_time, self._slider.end_time)
        except NasError as error:
            set_invalid(self, invalid=True)
            self.setAccessibleDescription(error.message_with_hint)
            below = self.mapToGlobal(self.rect().bottomLeft())
            QToolTip.showText(below, f"{error}\n{error.hint}", self)
            return
        self.setModified(False)
        self.selectAll()
        self.seek_requested.emit(at)


class PlaybackBar(BackgroundWidget):
    """The bar above all pages while a recording is open.

    Signals:
        seek_requested: Carries the Unix time that the user selected.
        stepped: Carries -1 or 1, to go to the previous or next event.
        play_requested: Carries True to play and False to pause.
        speed_requested: Carries the playback speed factor.
    """

    seek_requested = Signal(float)
    stepped = Signal(int)
    play_requested = Signal(bool)
    speed_requested = Signal(int)

    def __init__(self) -> None:
        super().__init__(
            color_role="selected", bottom_border="line"
        )  # The theme colours of the background and the bottom border
        self.slider = TimeSlider()
        self.field = PlaybackTimeField(self.slider)
        self._day_label = Label("", "caption", "text_secondary")
        self.previous_button = step_button(-1)
        self.next_button = step_button(1)
        self.play_button = _icon_button("play", _("Play"), "Ctrl+P")
        self.speed_combo = combo([(f"{speed}{NBSP}×", speed) for speed in SPEEDS], _("Speed"))
        self.speed_combo.setToolTip(_("Seconds of the recording played per second"))
        self.compare_button = button(_("Compare…"), icon="git-compare", small=True)
        self.close_button = _icon_button("x", _("Close recording"), keys="")
        self._button_texts = {self.compare_button: self.compare_button.text()}
        self.running = False
        title = col(Label(_("Recording"), "strong"), self._day_label, gap=0)
        transport = row(self.previous_button, self.play_button, self.next_button, gap=2)
        parts = (
            Icon("history", "text", 18),
            title,
            self.field,
            transport,
            self.speed_combo,
            stretched(self.slider),
            self.compare_button,
        )
        self._row = row(*parts, self.close_button, gap=10, margins=(16, 5, 12, 5))
        self.setLayout(self._row)
        self._connect()

    def add_button(self, control: Button) -> None:
        self._row.insertWidget(self._row.indexOf(self.compare_button), control)
        self._button_texts[control] = control.text()
        self._fit_buttons()

    def resizeEvent(self, event: QResizeEvent) -> None:
        self._fit_buttons()
        super().resizeEvent(event)

    def _fit_buttons(self) -> None:
        """Show only the buttons' icons while the bar is narrow."""
        is_narrow = self.width() < theme.px(_MIN_WIDTH_FOR_TEXTS)
        for control, text in self._button_texts.items():
            control.set_text("" if is_narrow else text, tip=text)

    def _connect(self) -> None:
        for moved in (self.slider.seek_requested, self.previous_button.clicked, self.next_button.clicked):
            moved.connect(self.field.discard_input)
        self.slider.seek_requested.connect(self.seek_requested)
        self.field.seek_requested.connect(self.seek_requested)
        self.previous_button.clicked.connect(lambda: self.stepped.emit(-1))
        self.next_button.clicked.connect(lambda: self.stepped.emit(1))
        self.play_button.clicked.connect(lambda: self.play_requested.emit(not self.running))
        self.speed_combo.currentIndexChanged.connect(
            lambda _index: self.speed_requested.emit(self.speed_combo.currentData())
        )

    def show_time(self, at: float) -> None:
        self._day_label.set_text(format_date(at))
        self.field.show_time(at)
        if not self.slider.isSliderDown():
            self.slider.set_time(at)

    def show_playing(self, running: bool) -> None:
        if running != self.running:
            self.running = running
            self.play_button.set_icon("pause" if running else "play")
            self.play_button.set_text("", with_shortcut(_("Pause") if running else _("Play"), "Ctrl+P"))


def step_button(direction: int) -> Button:
    """Build the button that goes to the previous (-1) or next (1) event."""
    if direction < 0:
        return _icon_button("skip-back", _("Previous event"), "Alt+Left")
    return _icon_button("skip-forward", _("Next event"), "Alt+Right")


def _icon_button(icon: str, description: str, keys: str) -> Button:
    control = button("", "quiet", icon, small=True, tip=with_shortcut(description, keys))
    control.setShortcut(QKeySequence(keys))
    return control
