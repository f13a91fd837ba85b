"""Labels that follow the theme, and single-line labels that elide their text."""

from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QLabel, QSizePolicy, QWidget

from nasclustergui.ui.theme import manager as theme

ALIGN_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
_ALIGN_VCENTER = Qt.AlignmentFlag.AlignVCenter
SELECTABLE = Qt.TextInteractionFlag.TextSelectableByMouse | Qt.TextInteractionFlag.TextSelectableByKeyboard
MAX_LINE_CHARACTERS = 90  # Longer lines are hard to read


class Label(QLabel):
    """Text in a font style and colour role.

    Wrapped lines never exceed `MAX_LINE_CHARACTERS`; `selectable` allows copying.
    """

    def __init__(
        self,
        text: str,
        style: str = "body",
        role: str = "text",
        wrap: bool = False,
        align: Qt.AlignmentFlag = ALIGN_LEFT,
        selectable: bool = False,
    ) -> None:
        super().__init__(text)
        self._style = style
        self._role = role
        self._max_line_characters = MAX_LINE_CHARACTERS
        self._heights: dict[int, int] = {}  # Cache: width → height
        self._balanced_widths: dict[int, int] = {}  # Cache: available width → balanced width
        self._text_size_hint: QSize | None = None  # Cache: the size hint without margins
        self.setTextFormat(Qt.TextFormat.PlainText)
        self.setAlignment(align)
        if selectable:
            self.setTextInteractionFlags(SELECTABLE)
        if wrap:
            self.setWordWrap(True)
            policy = QSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Minimum)
            policy.setHeightForWidth(True)
            self.setSizePolicy(policy)
        self.restyle()

    def restyle(self) -> None:
        self._clear_caches()
        self.setFont(theme.font(self._style))
        theme.set_colors(self, WindowText=self._role)
        self._update_margins()

    def _clear_caches(self) -> None:
        self._heights.clear()
        self._balanced_widths.clear()
        self._text_size_hint = None

    def setText(self, text: str) -> None:
        self._clear_caches()
        super().setText(text)

    def set_text(self, text: str) -> None:
        if text != self.text():
            self.setText(text)
            self._update_margins()

    def set_color_role(self, role: str) -> None:
        if role != self._role:
            self._role = role
            theme.set_colors(self, WindowText=role)

    def set_line_length(self, characters: int) -> None:
        self._max_line_characters = characters
        self.updateGeometry()

    def _max_text_width(self) -> int:
        return int(theme.font_metrics(self._style).averageCharWidth() * self._max_line_characters)

    def heightForWidth(self, width: int) -> int:
        """Return the height with the line length limit applied. Cached, because nested layouts ask many times."""
        width = min(width, self._max_text_width())
        if width not in self._heights:
            margins = self.contentsMargins()
            self._heights[width] = super().heightForWidth(width + margins.left() + margins.right())
        return self._heights[width]

    def sizeHint(self) -> QSize:
        """Return the size of the text alone. Qt would subtract the margins, making a wider label taller."""
        if not self.wordWrap() or self.contentsMargins().isNull():
            return super().sizeHint()
        if self._text_size_hint is None:
            plain_label = QLabel(self.text(), textFormat=self.textFormat(), wordWrap=True)
            plain_label.setFont(self.font())
            self._text_size_hint = plain_label.sizeHint()
        return self._text_size_hint

    def minimumSizeHint(self) -> QSize:
        """Return the minimum size of the text alone, so that the margins shrink first."""
        hint = super().minimumSizeHint()
        return hint.shrunkBy(self.contentsMargins()) if self.wordWrap() else hint

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Adjust the margins to the new width."""
        super().resizeEvent(event)
        self._update_margins()

    def _update_margins(self) -> None:
        """Set margins that limit the line length and, for centred text, balance the lines."""
        if not self.wordWrap():
            return
        centred = bool(self.alignment() & Qt.AlignmentFlag.AlignHCenter)
        available = min(self.width(), self._max_text_width())
        spare = self.width() - (self._balanced_width(available) if centred else available)
        self.setContentsMargins(spare // 2 if centred else 0, 0, spare - spare // 2 if centred else spare, 0)

    def _balanced_width(self, available: int) -> int:
        """Return the smallest width that needs no more lines than `available`.

        Cached, as new margins trigger a resize.
        """
        if available in self._balanced_widths:
            return self._balanced_widths[available]
        metrics = self.fontMetrics()
        text = self.text()

        def height(width: int) -> int:
            return metrics.boundingRect(0, 0, width, 9999, Qt.TextFlag.TextWordWrap, text).height()

        wide = available
        lines = height(available)
        narrow = available // 2
        while wide - narrow > 4:
            middle = (wide + narrow) // 2
            if height(middle) > lines:
                narrow = middle
            else:
                wide = middle
        self._balanced_widths[available] = wide
        return wide


class ElidedLabel(QWidget):
    """A single line that is elided at the end, or in the middle for paths. The tooltip has the full text."""

    def __init__(self, text: str = "", style: str = "body", role: str = "text", elide_middle: bool = False) -> None:
        super().__init__()
        self._text = text
        self._style = style
        self._role = role
        self._elide_mode = Qt.TextElideMode.ElideMiddle if elide_middle else Qt.TextElideMode.ElideRight
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Fixed)
        self._update_accessibility()
        self.restyle()

    def restyle(self) -> None:
        width = theme.text_width(self._text, self._style) + 2
        self.setMinimumSize(min(theme.px(60), width), int(theme.font_metrics(self._style).height()) + 2)
        self.setMaximumWidth(width)
        self.updateGeometry()
        self.update()

    def text(self) -> str:
        return self._text

    def set_text(self, text: str) -> None:
        if text != self._text:
            self._text = text
            self._update_accessibility()
            self.restyle()

    def set_color_role(self, role: str) -> None:
        if role != self._role:
            self._role = role
            self.update()

    def _update_accessibility(self) -> None:
        self.setToolTip(self._text)
        self.setAccessibleName(self._text)

    def sizeHint(self) -> QSize:
        return QSize(self.maximumWidth(), self.minimumHeight())

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        painter.setFont(theme.font(self._style))
        painter.setPen(theme.role_color(self._role if self.isEnabled() else "disabled"))
        painter.drawText(
            self.rect(), _ALIGN_VCENTER, painter.fontMetrics().elidedText(self._text, self._elide_mode, self.width())
        )
