"""The cluster's environment colour: as a stripe across the window, and as the PROD, TEST or LAB tag."""

from typing import TYPE_CHECKING

from PySide6.QtCore import QRectF
from PySide6.QtGui import QColor, QPainter, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.badge import Tag

if TYPE_CHECKING:
    from nasclustergui.core.profile import Environment


def environment_label(environment: Environment) -> str:
    return {"prod": _("PROD"), "test": _("TEST"), "lab": _("LAB")}[environment]


def environment_color(environment: Environment, colour: str = "") -> QColor:
    """Return the profile's custom "#RRGGBB" colour if it has one, otherwise the environment's."""
    return QColor(colour) if colour else theme.role_color(f"band_{environment}")


def text_role_for(color: QColor) -> str:
    """Return the colour role for text that is legible on this background."""
    luminance = 0.2126 * color.redF() + 0.7152 * color.greenF() + 0.0722 * color.blueF()
    if luminance <= 0.6:
        return "on_fill"
    return "canvas" if theme.is_dark() else "text"


def environment_tag(environment: Environment, colour: str = "") -> Tag:
    color = environment_color(environment, colour)
    return Tag(environment_label(environment), color if colour else f"band_{environment}", text_role_for(color))


class EnvironmentStripe(QWidget):
    """A stripe in the cluster's colour; empty without a cluster. `colour` is the profile's own "#RRGGBB", if any.

    TEST and LAB are hatched so as not to rely on colour.
    """

    def __init__(self, environment: Environment | None = None, colour: str = "", height: int = 0) -> None:
        super().__init__()
        self._environment = environment
        self._colour = colour
        self._is_recording = False
        self.setFixedHeight(height or theme.size("band"))

    def set_cluster(self, environment: Environment, colour: str = "", recorded: bool = False) -> None:
        """Show a cluster's colour. The stripe of a recording is dashed."""
        if (environment, colour, recorded) != (self._environment, self._colour, self._is_recording):
            self._environment = environment
            self._colour = colour
            self._is_recording = recorded
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        if self._environment is None:
            return
        painter = QPainter(self)
        color = environment_color(self._environment, self._colour)
        painter.fillRect(self.rect(), color)
        if self._is_recording:
            for x in range(0, self.width(), 24):
                painter.fillRect(x, 0, 12, self.height(), theme.role_color("canvas"))
        elif self._environment != "prod":
            theme.draw_hatch(painter, QRectF(self.rect()), theme.role_color(text_role_for(color)), 14)
