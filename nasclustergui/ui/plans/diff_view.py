"""Shows the changes that a plan makes to files, as unified diffs."""

from collections.abc import Iterator, Sequence

from PySide6.QtGui import QSyntaxHighlighter, QTextCharFormat

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import FileChange, Step
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import Icon, Label, OutputView, Panel, col, row, stretched

MAX_VISIBLE_LINES = 16  # Longer diffs scroll
_LINE_ROLES = {"+": ("ok", "ok_bg"), "-": ("critical", "critical_bg"), "@": ("text_muted", "inset")}


class _DiffHighlighter(QSyntaxHighlighter):
    def highlightBlock(self, text: str) -> None:
        if roles := _LINE_ROLES.get(text[:1]):
            colors = QTextCharFormat()
            colors.setForeground(theme.role_color(roles[0]))
            colors.setBackground(theme.role_color(roles[1]))
            self.setFormat(0, self.currentBlock().length(), colors)


class FileDiffView(OutputView):
    """A whole diff, however long. It scrolls in both directions."""

    def __init__(self, name: str, lines: Sequence[str]) -> None:
        super().__init__(_("Changes to {file}").format(file=name))
        self.setMaximumBlockCount(0)
        self.setTabChangesFocus(True)
        self._highlighter = _DiffHighlighter(self.document())
        self.setPlainText("\n".join(lines))
        margins = 2 * self.document().documentMargin() + self.horizontalScrollBar().sizeHint().height()
        self.setFixedHeight(round(min(len(lines), MAX_VISIBLE_LINES) * self.fontMetrics().lineSpacing() + margins))


def file_change_cards(steps: Sequence[Step]) -> Iterator[Panel]:
    """Yield a card for each distinct diff, naming the nodes that it applies to."""
    nodes_by_change: dict[FileChange, list[str]] = {}
    for step in steps:
        if step.file_change is not None:
            nodes_by_change.setdefault(step.file_change, []).append(step.location)
    nodes_by_diff: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for change, nodes in nodes_by_change.items():
        if lines := change.diff():
            nodes_by_diff.setdefault((change.name, lines), []).extend(nodes)
    for (name, lines), nodes in nodes_by_diff.items():
        title = Label(_("Changes to {file}").format(file=name), "heading")
        where = Label(summarize_names(nodes), "caption", "text_secondary", wrap=True)
        header = row(Icon("file-diff"), title, stretched(where), gap=8)
        yield Panel(col(header, FileDiffView(name, lines), gap=8, margins=(14, 10, 14, 12)))
