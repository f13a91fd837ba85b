"""Keyboard focus: one focus ring for all controls, and F6 to move between the regions of a window."""

from collections.abc import Sequence
from functools import partial

import shiboken6
from PySide6.QtCore import QObject, Qt
from PySide6.QtGui import QKeySequence, QShortcut
from PySide6.QtWidgets import QAbstractButton, QAbstractSlider, QApplication, QFocusFrame, QWidget


class _FocusRing(QObject):
    """Draws a QFocusFrame around a button or slider that was focused with the keyboard.

    Input fields show the focus with their outline, and table rows with the accent bar on their left.
    """

    def __init__(self, app: QApplication) -> None:
        super().__init__(app)
        self._frame: QFocusFrame | None = None
        app.focusChanged.connect(self._on_focus_changed)

    def _on_focus_changed(self, _old: QWidget | None, new: QWidget | None) -> None:
        target = new if new is not None and _needs_ring(new) else None
        if self._frame is None or not shiboken6.isValid(self._frame):
            if target is None:
                return
            self._frame = QFocusFrame()
        self._frame.setWidget(target)  # type: ignore[arg-type]  # None removes the ring


def _needs_ring(widget: QWidget) -> bool:
    by_keyboard = widget.window().testAttribute(Qt.WidgetAttribute.WA_KeyboardFocusChange)
    return by_keyboard and (
        isinstance(widget, (QAbstractButton, QAbstractSlider)) or bool(widget.property("focusRing"))
    )


def install_focus_ring(app: QApplication) -> None:
    """Install the focus ring, once per application. A custom widget opts in with the property "focusRing"."""
    _FocusRing(app)


class FocusRegions(QObject):
    """Lets F6 and Shift+F6 cycle through the regions of a window, skipping hidden and disabled ones."""

    def __init__(self, window: QWidget, regions: Sequence[QWidget] = ()) -> None:
        super().__init__(window)
        self.order = regions  # Navigation, page actions, filter, table, details, dock
        for keys, step in (("F6", 1), ("Shift+F6", -1)):
            QShortcut(QKeySequence(keys), window).activated.connect(partial(self.move_focus, step))

    def move_focus(self, step: int) -> None:
        """Move the focus to the next (1) or previous (-1) region."""
        regions = [
            region for region in self.order if shiboken6.isValid(region) and region.isVisible() and region.isEnabled()
        ]
        focus = QApplication.focusWidget()
        current = next(
            (i for i, region in enumerate(regions) if region is focus or (focus and region.isAncestorOf(focus))), None
        )
        count = len(regions)
        before_first = -1 if step > 0 else count
        start = before_first if current is None else current
        for offset in range(1, count + 1):
            target = _first_focusable(regions[(start + offset * step) % count])
            if target is not None:
                target.window().setAttribute(Qt.WidgetAttribute.WA_KeyboardFocusChange)
                target.setFocus(Qt.FocusReason.ShortcutFocusReason)
                return


def _first_focusable(region: QWidget) -> QWidget | None:
    candidates = [region, *region.findChildren(QWidget)]
    return next(
        (
            widget
            for widget in candidates
            if widget.focusPolicy() & Qt.FocusPolicy.TabFocus and widget.isVisible() and widget.isEnabled()
        ),
        None,
    )
