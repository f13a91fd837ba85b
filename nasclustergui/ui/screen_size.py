"""Limit a window's size to the screen that it opens on."""

from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QWidget

WINDOW_FRAME_SIZE = QSize(16, 48)  # Space for the window decorations
ASSUMED_PANEL_SIZE = QSize(0, 48)  # Assumed if the desktop reports no panels, as is always the case on Wayland
NARROWEST_SCREEN_WIDTH = 1280  # Layouts do not adapt to anything narrower


def max_window_size(window: QWidget) -> QSize:
    """Return the largest size at which the window is fully visible."""
    screen = window.screen()
    panels = ASSUMED_PANEL_SIZE if screen.availableSize() == screen.size() else QSize(0, 0)
    return screen.availableSize() - panels - WINDOW_FRAME_SIZE


def max_layout_width(window: QWidget) -> int:
    """Return the width beyond which a layout must wrap or scroll sideways instead of widening its window."""
    return max(max_window_size(window).width(), NARROWEST_SCREEN_WIDTH - WINDOW_FRAME_SIZE.width())


def set_initial_size(window: QWidget, preferred: QSize) -> None:
    """Resize to the preferred size, or maximize if that does not fit, since only the desktop knows the exact space."""
    max_size = max_window_size(window)
    window.resize(preferred.boundedTo(max_size))
    if window.size() != preferred:
        window.setWindowState(Qt.WindowState.WindowMaximized)
