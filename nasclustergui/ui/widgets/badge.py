"""Icons, status badges and tags. A status is always shown as icon, text and colour, drawn by one function."""

from PySide6.QtCore import QRectF, Qt
from PySide6.QtGui import QColor, QPainter, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, role_color


def badge_width(label: str) -> int:
    return theme.text_width(label, "label") + theme.px(14) + 17


def draw_badge(
    painter: QPainter, x: float, center_y: float, state: str, label: str, tinted_background: bool = True
) -> float:
    """Draw a status badge, vertically centred on `center_y`, and return its width."""
    icon_name, role = theme.STATE_ICON_AND_COLOR[state]
    color = role_color(role)
    icon_size = theme.px(14)
    height = theme.size("badge")
    width = badge_width(label)
    rect = QRectF(x, center_y - height / 2, width, height)
    if tinted_background:
        theme.draw_round_rect(
            painter,
            rect,
            radius=RADIUS["badge"],
            fill=theme.state_tint(state),
            border=color if theme.is_high_contrast() else None,
        )
    theme.draw_icon(painter, icon_name, color, x=x + 6, y=center_y - icon_size / 2, size=icon_size)
    theme.draw_text(painter, rect=rect.adjusted(icon_size + 10, 0, 0, 0), text=label, style="label", color_role=role)
    return width


class Badge(QWidget):
    """A status badge widget: `badge.set_state("warn", "Degraded")`."""

    def __init__(self, state: str, label: str, tinted_background: bool = True) -> None:
        super().__init__()
        self.state = state
        self.label = label
        self._tinted_background = tinted_background
        self.setAccessibleName(label)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedSize(badge_width(self.label), theme.size("badge"))

    def set_state(self, state: str, label: str, tinted_background: bool | None = None) -> None:
        tinted_background = self._tinted_background if tinted_background is None else tinted_background
        if (state, label, tinted_background) != (self.state, self.label, self._tinted_background):
            self.state = state
            self.label = label
            self._tinted_background = tinted_background
            self.setAccessibleName(label)
            self.restyle()
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        draw_badge(
            painter=QPainter(self),
            x=0,
            center_y=self.height() / 2,
            state=self.state,
            label=self.label,
            tinted_background=self._tinted_background,
        )


class Icon(QWidget):
    """A non-interactive icon. Give it an accessible name unless adjacent text says the same."""

    def __init__(self, name: str, role: str = "text_secondary", size: int = 16, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._name = name
        self._role = role
        self._size = size
        self.restyle()

    def restyle(self) -> None:
        self.setFixedSize(theme.px(self._size), theme.px(self._size))

    def set_icon(self, name: str, role: str = "") -> None:
        """Change the icon; an empty `role` keeps the colour."""
        role = role or self._role
        if (name, role) != (self._name, self._role):
            self._name = name
            self._role = role
            self.update()

    def set_state(self, state: str) -> None:
        self.set_icon(*theme.STATE_ICON_AND_COLOR[state])

    def paintEvent(self, _event: QPaintEvent) -> None:
        color = role_color(self._role if self.isEnabled() else "disabled")
        theme.draw_icon(painter=QPainter(self), name=self._name, color=color, x=0, y=0, size=self.width())


def state_icon(state: str, size: int = 16) -> Icon:
    return Icon(*theme.STATE_ICON_AND_COLOR[state], size)


class Tag(QWidget):
    """A neutral chip for a role, environment or key. `fill` is a colour role or QColor; "" draws only an outline."""

    def __init__(
        self, text: str, fill: str | QColor = "", text_role: str = "text_secondary", mono: bool = False
    ) -> None:
        super().__init__()
        self._text = text
        self._fill = fill
        self._text_role = text_role
        self._style = "mono" if mono else "label"
        self.setAccessibleName(text)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedSize(theme.text_width(self._text, self._style) + 14, theme.size("badge"))

    def set_text(self, text: str, fill: str | QColor | None = None) -> None:
        """Change the text; a `fill` of None keeps the current one."""
        fill = self._fill if fill is None else fill
        if text != self._text or fill != self._fill:
            self._text = text
            self._fill = fill
            self.setAccessibleName(text)
            self.restyle()
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        fill = role_color(self._fill) if isinstance(self._fill, str) and self._fill else self._fill or None
        line = role_color("line") if fill is None or theme.is_high_contrast() else None
        theme.draw_round_rect(
            painter,
            rect=QRectF(self.rect()),
            radius=RADIUS["badge"],
            fill=QColor(fill) if fill is not None else None,
            border=line,
        )
        theme.draw_text(
            painter,
            rect=self.rect(),
            text=self._text,
            style=self._style,
            color_role=self._text_role,
            align=Qt.AlignmentFlag.AlignCenter,
        )
