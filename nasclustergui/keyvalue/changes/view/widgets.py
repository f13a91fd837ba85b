"""The side-by-side diff, and the columns and status texts shared by the views of the Changes tab."""

from collections.abc import Callable, Sequence

from PySide6.QtGui import QTextCursor, QTextFormat
from PySide6.QtWidgets import QLineEdit, QPlainTextEdit, QTextEdit, QWidget

from nasclustergui.core.clock import is_playback, live_label
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, format_size, short_time
from nasclustergui.keyvalue.changes.diff import DiffMark, DiffRow, diff_values, summarize_value
from nasclustergui.keyvalue.changes.feed import (
    MAX_CHANGES,
    MAX_TOTAL_BYTES,
    ChangeFeed,
    ChangeKind,
    FeedStatus,
    KeyChange,
    gap_text,
)
from nasclustergui.keyvalue.location import ETCD_LOCATION, StoreIdentity
from nasclustergui.remote.keyvalue.types import WatchStateKind
from nasclustergui.ui.tables.cell import Cell, CellKind
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ElidedLabel,
    OutputView,
    Separator,
    as_widget,
    col,
    row,
    state_column_width,
    stretched,
)

_MAX_LINE_LENGTH = 4_000  # longer lines are truncated, because Qt can take minutes to lay them out
_HIGHLIGHT_COLORS = {DiffMark.REMOVED: "critical_bg", DiffMark.ADDED: "ok_bg", DiffMark.CHANGED: "warn_bg"}


class DiffView(QWidget):
    """Two values side by side, scrolling together. Differences are marked by a sign as well as a colour."""

    def __init__(self, with_title: bool = False) -> None:
        super().__init__()
        self.title = ElidedLabel("", "strong", "text", elide_middle=True)
        self.diff_rows: tuple[DiffRow, ...] = ()
        self._has_differences = False  # both values exist and differ
        self._headings = (ElidedLabel("", "label", "text_secondary"), ElidedLabel("", "label", "text_secondary"))
        self.sides = (OutputView(_("Before")), OutputView(_("After")))
        columns = [
            as_widget(col(head, stretched(side), gap=4)) for head, side in zip(self._headings, self.sides, strict=True)
        ]
        both = row(stretched(columns[0]), Separator(vertical=True), stretched(columns[1]), gap=8)
        head = [row(stretched(self.title, factor=100), FLEXIBLE_SPACE)] if with_title else []
        self.setLayout(col(*head, stretched(as_widget(both)), gap=6, margins=(12, 8, 12, 0)))
        for one, other in (self.sides, self.sides[::-1]):
            one.verticalScrollBar().valueChanged.connect(other.verticalScrollBar().setValue)
            one.horizontalScrollBar().valueChanged.connect(other.horizontalScrollBar().setValue)
            one.setMinimumHeight(theme.px(60))

    def restyle(self) -> None:
        """Reapply the highlights in the current theme's colours."""
        self._highlight()

    def show_values(
        self, left: bytes | None, right: bytes | None, headings: tuple[str, str], absent: tuple[str, str] = ("", "")
    ) -> None:
        """Show two values under their `headings`. `absent` is the text for a side without a value."""
        same = left is not None and left == right
        self.diff_rows = diff_values(left, right)
        both = left is not None and right is not None
        if both and not same and all(pair.mark is DiffMark.SAME for pair in self.diff_rows):
            headings = (headings[0], _("{head}: same content, different formatting").format(head=headings[1]))
        for head, side, text in zip(self._headings, self.sides, headings, strict=True):
            head.set_text(text)
            side.setAccessibleName(text)
        left_text = _side_text([(pair.mark, pair.left) for pair in self.diff_rows])
        right_text = _side_text([(pair.mark, pair.right) for pair in self.diff_rows])
        self.sides[0].set_text(absent[0] if left is None else left_text)
        self.sides[1].set_text(absent[1] if right is None else right_text)
        self._has_differences = both and not same
        self._highlight()

    def clear(self) -> None:
        self.show_values(None, right=None, headings=("", ""))

    def _highlight(self) -> None:
        for number, side in enumerate(self.sides):
            marked = []
            for line_number, pair in enumerate(self.diff_rows if self._has_differences else ()):
                present = pair.left if number == 0 else pair.right
                if pair.mark is not DiffMark.SAME and present is not None:
                    marked.append(highlight_line(side, line_number, _HIGHLIGHT_COLORS[pair.mark]))
            side.setExtraSelections(marked)


def highlight_line(side: QTextEdit | QPlainTextEdit, line: int, fill: str) -> QTextEdit.ExtraSelection:
    """Return a selection that highlights a whole line with a theme colour."""
    selection = QTextEdit.ExtraSelection()
    selection.format.setBackground(theme.role_color(fill))
    selection.format.setProperty(QTextFormat.Property.FullWidthSelection, True)
    selection.cursor = QTextCursor(side.document().findBlockByNumber(line))
    return selection


def input_field(name: str, width: int, on_enter: Callable[[], object], text: str = "") -> QLineEdit:
    """Return a line edit with a minimum width that calls `on_enter` when Enter is pressed."""
    edit = QLineEdit(text)
    edit.setAccessibleName(name)
    edit.setMinimumWidth(theme.px(width))
    edit.returnPressed.connect(on_enter)
    return edit


def _side_text(lines: Sequence[tuple[DiffMark, str | None]]) -> str:
    return "\n".join(
        f"{mark.value if text is not None else ' '} {_truncate(text or '')}".rstrip() for mark, text in lines
    )


def _truncate(line: str) -> str:
    if (more := len(line) - _MAX_LINE_LENGTH) <= 0:
        return line
    rest = ngettext("… {n} more character", "… {n} more characters", more).format(n=format_count(more))
    return f"{line[:_MAX_LINE_LENGTH]} {rest}"


# Plain icons rather than status colours: a change is neither good nor bad in itself.
CHANGE_ICONS = {ChangeKind.CREATED: "plus", ChangeKind.CHANGED: "pencil", ChangeKind.DELETED: "trash-2"}


def change_kind_label(kind: ChangeKind) -> str:
    labels = (_("Created"), _("Changed"), _("Deleted"), _("Unknown"))
    return dict(zip(ChangeKind, labels, strict=True))[kind]


def change_kind_cell(kind: ChangeKind, secondary_text: str = "") -> Cell:
    """Return the cell with the icon and label of a change kind. A gap is shown as a status."""
    if kind is ChangeKind.GAP:
        return Cell(change_kind_label(kind), CellKind.STATE, state=DisplayState.UNKNOWN)
    return Cell(change_kind_label(kind), CellKind.NAME, CHANGE_ICONS[kind], secondary_text)


def without_scheme(endpoint: str) -> str:
    """Return an endpoint without its scheme."""
    return endpoint.partition("://")[2] or endpoint


def feed_status_texts(status: FeedStatus, store: StoreIdentity = ETCD_LOCATION) -> tuple[str, str, str]:
    """Return (state, badge label, description) for the feed's connection."""
    if is_playback() and status.is_live:
        return "info", live_label(), ""
    since = short_time(status.since)
    error = status.error.rstrip(".")
    if status.ended:
        return (
            DisplayState.WARNING,
            _("Interrupted"),
            _("Since {time}. The feed will resume where it stopped.").format(time=since),
        )
    if status.kind is None:
        return DisplayState.BUSY, _("Connecting"), _("Waiting for {store}.").format(store=store.label)
    if status.kind is WatchStateKind.LOST:
        if status.first_connected_at is None:
            return DisplayState.WARNING, _("No connection"), _("{reason}. Retrying.").format(reason=error)
        text = store.choose_text(
            etcd=_("{time}: {reason}. The feed will resume at revision {n} without a gap."),
            consul=_("{time}: {reason}. Keys that differ afterwards will be listed."),
        )
        return DisplayState.WARNING, _("Connection lost"), text.format(time=since, reason=error, n=status.next_revision)
    text = _("Watching since {time} at {endpoint}")
    parts = [text.format(time=short_time(status.first_connected_at), endpoint=without_scheme(status.endpoint))]
    if status.reconnections and store.kind.has_history:
        reconnections_text = ngettext(
            "reconnected once without a gap",
            "reconnected {n} times without a gap",
            status.reconnections,
        )
        parts.append(reconnections_text.format(n=format_count(status.reconnections)))
    return "ok", live_label(), "; ".join(parts) + "."


def feed_summary(feed: ChangeFeed) -> str:
    """Return the footer of the feed: the counts, including unlisted entries, and the buffer limits."""
    n = feed.change_count
    heartbeats = feed.heartbeat_counts()
    parts = [ngettext("{n} change", "{n} changes", n).format(n=format_count(n))]
    if heartbeat_count := sum(heartbeats.values()):
        beats = ngettext("{n} heartbeat", "{n} heartbeats", heartbeat_count).format(n=format_count(heartbeat_count))
        node_count = feed.heartbeat_node_count()
        nodes = ngettext("{n} node", "{n} nodes", node_count).format(n=format_count(node_count))
        parts.append(_("{heartbeats} from {nodes}").format(heartbeats=beats, nodes=nodes))
    if feed.dropped_count:
        text = ngettext("{n} older change dropped", "{n} older changes dropped", feed.dropped_count)
        parts.append(text.format(n=format_count(feed.dropped_count)))
    limit = _("keeps the newest {n} changes and at most {size} of values")
    return " · ".join([*parts, limit.format(n=format_count(MAX_CHANGES), size=format_size(MAX_TOTAL_BYTES))])


def change_columns(store: StoreIdentity) -> list[Column[KeyChange]]:
    def key(change: KeyChange) -> Cell:
        gap = change.kind is ChangeKind.GAP
        return Cell(_("Gap in the history"), color_role="text_secondary") if gap else Cell(change.name, CellKind.MONO)

    def values(change: KeyChange) -> Cell:
        if change.kind is ChangeKind.GAP:
            return Cell(gap_text(change, store), color_role="text_secondary")
        new = summarize_value(change.new_value, full_size=change.untruncated_sizes[1], max_length=120)
        old = summarize_value(change.old_value, change.is_old_value_known, change.untruncated_sizes[0], 120)
        return Cell(
            new if change.kind is ChangeKind.CREATED else f"{old} → {new}", CellKind.MONO, color_role="text_secondary"
        )

    def revision(change: KeyChange) -> Cell:
        return Cell(str(change.revision), CellKind.NUMBER, color_role="text_secondary")

    states = state_column_width([change_kind_label(kind) for kind in ChangeKind])
    return [
        Column(
            _("Time"),
            lambda change: Cell(short_time(change.at), color_role="text_secondary"),
            width=116,
            sort_by=lambda change: change.at,
        ),
        Column(_("Change"), lambda change: change_kind_cell(change.kind), width=states),
        Column(_("Key"), key, width=STRETCH),
        Column(_("Old → new value"), values, width=420),
        Column(
            title=_("Revision"),
            value=revision,
            kind=ColumnKind.NUMBER,
            width=90,
            hide_below_width=900,
            sort_by=lambda change: change.revision,
        ),
    ]
