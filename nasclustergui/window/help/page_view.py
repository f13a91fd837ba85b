"""Shows one page of the manual in the application's fonts and colours."""

from collections.abc import Iterator, Sequence

from PySide6.QtCore import Qt, QUrl
from PySide6.QtGui import (
    QImage,
    QPainter,
    QResizeEvent,
    QTextBlock,
    QTextBlockFormat,
    QTextCharFormat,
    QTextCursor,
    QTextDocument,
    QTextFormat,
    QTextFrameFormat,
    QTextTable,
)
from PySide6.QtWidgets import QFrame, QTextBrowser, QTextEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.manual import ManualPage, manual_root
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer

# In pixels, before text scaling
MARGIN = 28
MAX_TEXT_WIDTH = 900
MAX_PICTURE_WIDTH = 760
HEADING_SIZES = (24, 18, 15, 13)  # By level

RESIZE_DELAY_MS = 100
MAX_HIGHLIGHTS = 300  # Of each word
_MARKDOWN_FEATURES = QTextDocument.MarkdownFeature.MarkdownDialectGitHub | QTextDocument.MarkdownFeature.MarkdownNoHTML


class ManualPageView(QTextBrowser):
    """Renders a page. It does not follow links itself; connect `anchorClicked`."""

    def __init__(self) -> None:
        super().__init__()
        self.page: ManualPage | None = None
        self._highlighted_words: Sequence[str] = ()
        self._picture_width = 0
        self._resize_timer = single_shot_timer(self, RESIZE_DELAY_MS, self._fit_pictures)
        self.setOpenLinks(False)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOn)
        self.setAccessibleName(_("Manual"))
        self.restyle()

    def restyle(self) -> None:
        self.setFont(theme.font("body"))
        theme.set_colors(self, Base="surface", Text="text")
        self._render_in_place()

    def show_page(self, page: ManualPage) -> None:
        if page is not self.page:
            self.page = page
            self._render()

    def scroll_to_section(self, number: int) -> None:
        headings = [block for block in text_blocks(self.document()) if block.blockFormat().headingLevel()]
        if not 0 < number < len(headings):
            self.verticalScrollBar().setValue(0)
            return
        self.setTextCursor(QTextCursor(headings[number]))  # Screen readers and Tab continue from here
        top = self.document().documentLayout().blockBoundingRect(headings[number]).top()
        self.verticalScrollBar().setValue(round(top) - theme.px(12))

    def highlight(self, words: Sequence[str]) -> None:
        """Mark the words of a search."""
        self._highlighted_words = words
        marks = []
        for word in words:
            cursor = QTextCursor(self.document())
            for _count in range(MAX_HIGHLIGHTS):
                cursor = self.document().find(word, cursor)
                if cursor.isNull():
                    break
                mark = QTextEdit.ExtraSelection()
                mark.cursor = cursor
                mark.format.setBackground(theme.role_color("selected"))
                marks.append(mark)
        self.setExtraSelections(marks)

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Keep lines readable in a wide window."""
        spare = self.contentsRect().width() - theme.px(MAX_TEXT_WIDTH + 2 * MARGIN)
        self.setViewportMargins(0, 0, max(0, spare), 0)
        super().resizeEvent(event)
        self._resize_timer.start()

    def _text_width(self) -> int:
        return max(self.viewport().width() - 2 * theme.px(MARGIN) - 2, 100)

    def _fit_pictures(self) -> None:
        if self._picture_width != self._text_width():
            self._render_in_place()

    def _render_in_place(self) -> None:
        position = self.verticalScrollBar().value()
        self._render()
        self.verticalScrollBar().setValue(position)

    def _render(self) -> None:
        if self.page is None:
            return
        self._picture_width = self._text_width()
        document = QTextDocument(self)  # Formatted before it is shown, so that it is laid out only once
        document.setUndoRedoEnabled(False)
        document.setDefaultFont(theme.font("body"))
        document.setIndentWidth(theme.px(24))
        document.setMarkdown(self.page.markdown, _MARKDOWN_FEATURES)
        document.setDocumentMargin(theme.px(MARGIN))
        _unescape_pipes(document)
        for block in text_blocks(document):
            _format_block(block)
            for cursor, text_format in _fragments(block):
                if text_format.isImageFormat():
                    self._add_picture(document, self.page, text_format.toImageFormat().name())
                else:
                    cursor.setCharFormat(_themed(text_format, block.blockFormat()))
        for frame in document.rootFrame().childFrames():
            if isinstance(frame, QTextTable):
                _format_table(frame)
        previous = self.document()
        is_own = previous.parent() is self  # Qt deletes its initial document itself
        self.setDocument(document)
        if is_own:
            previous.deleteLater()
        document.documentLayout().documentSize()  # Finishes the layout, so that the scroll bar has its full range
        self.highlight(self._highlighted_words)

    def _add_picture(self, document: QTextDocument, page: ManualPage, link: str) -> None:
        """Give the document the picture, scaled smoothly to fit the text, and framed so that it looks like one."""
        picture = QImage(str((manual_root() / page.path).parent / link))
        if picture.isNull():
            return
        ratio = self.devicePixelRatioF()
        width = round(min(picture.width(), self._picture_width, theme.px(MAX_PICTURE_WIDTH)) * ratio)
        picture = picture.scaledToWidth(width, Qt.TransformationMode.SmoothTransformation)
        picture.convertTo(QImage.Format.Format_RGB32)
        with QPainter(picture) as painter:
            painter.setPen(theme.role_color("control"))
            painter.drawRect(picture.rect().adjusted(0, 0, -1, -1))
        picture.setDevicePixelRatio(ratio)
        document.addResource(QTextDocument.ResourceType.ImageResource, QUrl(link), picture)


def text_blocks(document: QTextDocument) -> Iterator[QTextBlock]:
    block = document.begin()
    while block.isValid():
        yield block
        block = block.next()


def _fragments(block: QTextBlock) -> list[tuple[QTextCursor, QTextCharFormat]]:
    """Return a selection and the format of each run of equally formatted text."""
    fragments = []
    for run in block.textFormats():
        cursor = QTextCursor(block)
        cursor.setPosition(block.position() + run.start)
        cursor.setPosition(block.position() + run.start + run.length, QTextCursor.MoveMode.KeepAnchor)
        fragments.append((cursor, QTextCharFormat(run.format)))
    return fragments


def _unescape_pipes(document: QTextDocument) -> None:
    """Remove the backslash that a "|" needs in a table. Qt keeps it in code."""
    cursor = QTextCursor(document)
    while not (cursor := document.find("\\|", cursor)).isNull():
        if cursor.currentTable() is not None:
            cursor.insertText("|")


def _is_code(block_format: QTextBlockFormat) -> bool:
    return block_format.hasProperty(QTextFormat.Property.BlockCodeLanguage)


def _format_block(block: QTextBlock) -> None:
    cursor = QTextCursor(block)
    block_format = block.blockFormat()
    if level := block_format.headingLevel():
        margins = (0 if level == 1 else 22, 8)
    elif _is_code(block_format):
        block_format.setBackground(theme.role_color("inset"))
        block_format.setNonBreakableLines(False)
        margins = (0, 0 if _is_code(block.next().blockFormat()) else 10)
    elif cursor.currentTable() is not None:
        margins = (0, 0)
    else:
        margins = (2, 4) if block.textList() is not None else (8, 8)
    top, bottom = margins
    block_format.setTopMargin(theme.px(top))
    block_format.setBottomMargin(theme.px(bottom))
    block_format.setLineHeight(theme.px(3), QTextBlockFormat.LineHeightTypes.LineDistanceHeight.value)
    cursor.setBlockFormat(block_format)


def _themed(text_format: QTextCharFormat, block_format: QTextBlockFormat) -> QTextCharFormat:
    """Return the format with the theme's fonts and colours in place of those of Qt's Markdown reader."""
    if level := block_format.headingLevel():
        text_format.clearProperty(QTextFormat.Property.FontSizeAdjustment)
        size = HEADING_SIZES[min(level, len(HEADING_SIZES)) - 1]
        text_format.setProperty(QTextFormat.Property.FontPixelSize, theme.px(size))
    elif text_format.fontFixedPitch() or _is_code(block_format):
        text_format.clearProperty(QTextFormat.Property.FontPointSize)
        text_format.setFont(theme.font("mono"))
    if text_format.isAnchor():
        text_format.setForeground(theme.role_color("accent_text"))
        text_format.setFontUnderline(True)
    return text_format


def _format_table(table: QTextTable) -> None:
    table_format = table.format()
    table_format.setBorder(1)
    table_format.setBorderBrush(theme.role_color("line"))
    table_format.setBorderStyle(QTextFrameFormat.BorderStyle.BorderStyle_Solid)
    table_format.setBorderCollapse(True)
    table_format.setCellSpacing(0)
    table_format.setCellPadding(theme.px(6))
    table_format.setTopMargin(theme.px(6))
    table_format.setBottomMargin(theme.px(10))
    table.setFormat(table_format)
    for column in range(table.columns()):
        cell = table.cellAt(0, column)
        cell_format = cell.format()
        cell_format.setBackground(theme.role_color("inset"))
        cell.setFormat(cell_format)
