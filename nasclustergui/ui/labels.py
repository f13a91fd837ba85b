"""Text on screen: labels that follow the theme, and lines that give way."""

from __future__ import annotations

from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QLabel, QSizePolicy, QWidget

from nasclustergui.ui import theme

LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
_VC = Qt.AlignmentFlag.AlignVCenter
SELECTABLE = Qt.TextInteractionFlag.TextSelectableByMouse | Qt.TextInteractionFlag.TextSelectableByKeyboard
LINE_CHARACTERS = 90  # longer lines are hard to read


class Label(QLabel):
    """Text in a style and a colour role. Wrapped it is never wider than `LINE_CHARACTERS`; `select`: to be copied."""

    def __init__(
        self,
        text: str,
        style: str = "body",
        role: str = "text",
        wrap: bool = False,
        align: Qt.AlignmentFlag = LEFT,
        select: bool = False,
    ) -> None:
        super().__init__(text)
        self._style, self._role = style, role
        self._characters = LINE_CHARACTERS
        self._heights: dict[int, int] = {}  # of the text as it is, at widths that were asked for …
        self._balances: dict[int, int] = {}  # … and its widths where its lines are about equally long
        self._bare: QSize | None = None  # its hint where nothing is left empty
        self.setTextFormat(Qt.TextFormat.PlainText)
        self.setAlignment(align)
        if select:
            self.setTextInteractionFlags(SELECTABLE)
        if wrap:
            self.setWordWrap(True)
            policy = QSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Minimum)
            policy.setHeightForWidth(True)
            self.setSizePolicy(policy)
        self.restyle()

    def restyle(self) -> None:
        self._measure_anew()
        self.setFont(theme.font(self._style))
        theme.set_colors(self, WindowText=self._role)
        self._leave_empty()

    def _measure_anew(self) -> None:
        self._heights.clear()
        self._balances.clear()
        self._bare = None

    def setText(self, text: str) -> None:
        self._measure_anew()
        super().setText(text)

    def set_text(self, text: str) -> None:
        if text != self.text():
            self.setText(text)
            self._leave_empty()

    def set_role(self, role: str) -> None:
        if role != self._role:
            self._role = role
            theme.set_colors(self, WindowText=role)

    def set_line_length(self, characters: int) -> None:
        self._characters = characters
        self.updateGeometry()

    def _limit(self) -> int:
        return int(theme.metrics(self._style).averageCharWidth() * self._characters)

    def heightForWidth(self, width: int) -> int:
        """Of the text in lines of limited length. Layouts within layouts ask for the same ones many times."""
        width = min(width, self._limit())
        if width not in self._heights:
            margins = self.contentsMargins()
            self._heights[width] = super().heightForWidth(width + margins.left() + margins.right())
        return self._heights[width]

    def sizeHint(self) -> QSize:
        """Of the text alone. Qt would wrap it in what the margins leave of 80 characters: the wider, the higher."""
        if not self.wordWrap() or self.contentsMargins().isNull():
            return super().sizeHint()
        if self._bare is None:
            bare = QLabel(self.text(), textFormat=self.textFormat(), wordWrap=True)
            bare.setFont(self.font())
            self._bare = bare.sizeHint()
        return self._bare

    def minimumSizeHint(self) -> QSize:
        """Of the text alone: what is left empty beside it gives way first."""
        hint = super().minimumSizeHint()
        return hint.shrunkBy(self.contentsMargins()) if self.wordWrap() else hint

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Wrap anew."""
        super().resizeEvent(event)
        self._leave_empty()

    def _leave_empty(self) -> None:
        """The rest of a very wide label; of a centred one as much as leaves its lines about equally long."""
        if not self.wordWrap():
            return
        centred = bool(self.alignment() & Qt.AlignmentFlag.AlignHCenter)
        room = min(self.width(), self._limit())
        spare = self.width() - (self._balanced(room) if centred else room)
        self.setContentsMargins(spare // 2 if centred else 0, 0, spare - spare // 2 if centred else spare, 0)

    def _balanced(self, room: int) -> int:
        """The least width at which the text needs no more lines than at `room`. New margins ask for it again."""
        if room in self._balances:
            return self._balances[room]
        metrics, text = self.fontMetrics(), self.text()

        def height(width: int) -> int:
            return metrics.boundingRect(0, 0, width, 9999, Qt.TextFlag.TextWordWrap, text).height()

        wide, lines, narrow = room, height(room), room // 2
        while wide - narrow > 4:
            middle = (wide + narrow) // 2
            if height(middle) > lines:
                narrow = middle
            else:
                wide = middle
        self._balances[room] = wide
        return wide


label = Label  # as `row` and `col`, among which it stands


class ElidedLabel(QWidget):
    """One line that gives way: elided at its end (paths: in the middle), the full text as tool tip and for readers."""

    def __init__(self, text: str = "", style: str = "body", role: str = "text", middle: bool = False) -> None:
        super().__init__()
        self._text, self._style, self._role = text, style, role
        self._mode = Qt.TextElideMode.ElideMiddle if middle else Qt.TextElideMode.ElideRight
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Fixed)
        self._name()
        self.restyle()

    def restyle(self) -> None:
        width = theme.text_width(self._text, self._style) + 2
        self.setMinimumSize(min(theme.px(60), width), int(theme.metrics(self._style).height()) + 2)
        self.setMaximumWidth(width)
        self.updateGeometry()
        self.update()

    def text(self) -> str:
        return self._text

    def set_text(self, text: str) -> None:
        if text != self._text:
            self._text = text
            self._name()
            self.restyle()

    def set_role(self, role: str) -> None:
        if role != self._role:
            self._role = role
            self.update()

    def _name(self) -> None:
        self.setToolTip(self._text)
        self.setAccessibleName(self._text)

    def sizeHint(self) -> QSize:
        return QSize(self.maximumWidth(), self.minimumHeight())

    def paintEvent(self, _event: QPaintEvent) -> None:
        p = QPainter(self)
        p.setFont(theme.font(self._style))
        p.setPen(theme.c(self._role if self.isEnabled() else "disabled"))
        p.drawText(self.rect(), _VC, p.fontMetrics().elidedText(self._text, self._mode, self.width()))
