"""The two panels of the Performance section: profiling results and the busiest files."""

from collections.abc import Sequence

from PySide6.QtCore import QRectF, Qt
from PySide6.QtGui import QHelpEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QToolTip, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import (
    format_byte_rate,
    format_count,
    format_decimal,
    format_duration,
    format_size,
    short_time,
)
from nasclustergui.subsystems.gluster.performance.model import (
    BlockStats,
    BrickProfile,
    TopBrick,
    TopMetric,
    profile_delta,
    sum_profiles,
)
from nasclustergui.subsystems.gluster.performance.text import fop_columns, metric_labels
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH, build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Cell,
    ContentStack,
    ElidedLabel,
    Label,
    Row,
    Tree,
    col,
    combo,
    row,
    stretched,
)

ALL_BRICKS = ""
CHART_WIDTH = 300
CHART_HEIGHT = 200
LEGEND_HEIGHT = 26
AXIS_HEIGHT = 20
MAX_SLOT_WIDTH = 64
_CENTER = Qt.AlignmentFlag.AlignCenter
_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
MEASUREMENTS = ((4096, 1024), (131072, 256))  # (block size in bytes, number of blocks)
LIST_SIZES = (10, 25, 100)


class ProfilePanel(QWidget):
    """Shows the profiling counters, either cumulative or as the difference between the last two readings."""

    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._latest: dict[str, BrickProfile] = {}
        self._deltas: dict[str, BrickProfile] = {}
        self.brick = combo((), _("Brick"))
        periods = (_("Since profiling started"), False), (_("Between the last two readings"), True)
        self.period_combo = combo(periods, _("Period"))
        self.summary = ElidedLabel("", "caption", "text_secondary")
        self.tree = build_table(_("Brick operations"), fop_columns(()), flat=True, sort_by_severity=False)
        self.chart = BlockSizeChart()
        self.row_details = RowDetails(self.tree, _("Operation"))
        self.brick.currentIndexChanged.connect(lambda _index: self._show())
        self.period_combo.currentIndexChanged.connect(lambda _index: self._show())
        tools = row(
            self.brick,
            self.period_combo,
            stretched(self.summary, factor=100),
            FLEXIBLE_SPACE,
            gap=8,
            margins=(14, 4, 14, 8),
        )
        self.chart.setFixedWidth(theme.px(CHART_WIDTH))
        chart = col(Label(_("Read and write sizes"), "label", "text_secondary"), self.chart, FLEXIBLE_SPACE, gap=4)
        chart.setContentsMargins(16, 8, 16, 8)
        self.setLayout(col(tools, stretched(row(stretched(self.tree), chart, gap=0)), gap=0))

    def reset(self) -> None:
        """Discard all readings, because the volume changed or the counters were reset."""
        self._latest = {}
        self._deltas = {}
        self.brick.clear()
        self._show()

    def add_reading(self, bricks: Sequence[BrickProfile]) -> None:
        before = self._latest
        self._latest = {brick.brick: brick for brick in bricks}
        pairs = {name: profile_delta(before[name], latest) for name, latest in self._latest.items() if name in before}
        self._deltas = {name: delta for name, delta in pairs.items() if delta is not None}
        self._set_brick_choices(list(self._latest))
        self._show()

    def selected_profile(self) -> BrickProfile | None:
        source = self._deltas if self.period_combo.currentData() else self._latest
        name = self.brick.currentData()
        if name:
            return source.get(name)
        return sum_profiles(source.values(), ALL_BRICKS) if source else None

    def _set_brick_choices(self, names: list[str]) -> None:
        choices = [ALL_BRICKS, *names]
        if choices == [self.brick.itemData(k) for k in range(self.brick.count())]:
            return
        selected = self.brick.currentData()
        self.brick.blockSignals(True)
        self.brick.clear()
        for name in choices:
            self.brick.addItem(name or _("All bricks"), name)
        self.brick.setCurrentIndex(max(0, self.brick.findData(selected)))
        self.brick.blockSignals(False)

    def _show(self) -> None:
        profile = self.selected_profile()
        if profile is None:
            self.tree.update_rows([])
            self.chart.show_blocks(())
            needs_second_reading = self._latest and self.period_combo.currentData()
            self.summary.set_text(_("Waiting for a second reading…") if needs_second_reading else "")
            return
        self.summary.set_text(_summary_text(profile))
        self.tree.update_rows(fop_rows(profile))
        self.chart.show_blocks(profile.blocks)


def fop_rows(profile: BrickProfile) -> list[Row]:
    """Return one row per operation, sorted by total time."""
    fops = sorted(
        (fop for fop in profile.fops if fop.calls), key=lambda fop: (-fop.total_time_ns, -fop.calls, fop.name)
    )
    return build_rows(fop_columns(profile.fops), fops, lambda fop: fop.name)


def _summary_text(profile: BrickProfile) -> str:
    seconds = max(profile.seconds, 1)
    text = _("{time}: {read} read ({read_rate}), {written} written ({write_rate})")
    return text.format(
        time=format_duration(profile.seconds),
        read=format_size(profile.read),
        read_rate=format_byte_rate(profile.read / seconds),
        written=format_size(profile.written),
        write_rate=format_byte_rate(profile.written / seconds),
    )


class BlockSizeChart(QWidget):
    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._blocks: tuple[BlockStats, ...] = ()
        self.setAccessibleName(_("Chart of read and write sizes"))
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.px(CHART_HEIGHT))

    def show_blocks(self, blocks: Sequence[BlockStats]) -> None:
        """Show the block size histogram, omitting sizes without any operations."""
        non_empty = tuple(block for block in blocks if block.reads or block.writes)
        if non_empty != self._blocks:
            self._blocks = non_empty
            self.setAccessibleDescription("; ".join(map(_block_text, non_empty)))
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        self._paint_legend(painter)
        if not self._blocks:
            painter.setPen(theme.role_color("text_muted"))
            painter.setFont(theme.font("caption"))
            painter.drawText(self.rect(), _CENTER, _("No reads or writes recorded"))
            return
        maximum = max(max(block.reads, block.writes) for block in self._blocks)
        bottom = self.height() - theme.px(AXIS_HEIGHT)
        plot_height = bottom - theme.px(LEGEND_HEIGHT)
        painter.fillRect(QRectF(0, bottom, self.width(), 1), theme.role_color("line"))
        for block, slot in zip(self._blocks, self._slots(), strict=True):
            bar_width = min(slot.width() / 2 - 3, theme.px(22))
            middle = slot.center().x()
            for x, n, color_index in ((middle - bar_width - 1, block.reads, 0), (middle + 1, block.writes, 1)):
                height = max(plot_height * n / maximum, 2 if n else 0)
                painter.fillRect(QRectF(x, bottom - height, bar_width, height), theme.series_color(color_index))
            painter.setPen(theme.role_color("text_muted"))
            painter.setFont(theme.font("tick"))
            painter.drawText(
                QRectF(slot.x(), bottom, slot.width(), theme.px(AXIS_HEIGHT)), _CENTER, format_size(block.size)
            )

    def _paint_legend(self, painter: QPainter) -> None:
        x = 0.0
        painter.setFont(theme.font("caption"))
        for n, text in ((0, _("Reads")), (1, _("Writes"))):
            painter.fillRect(QRectF(x, theme.px(6), theme.px(10), theme.px(10)), theme.series_color(n))
            painter.setPen(theme.role_color("text_secondary"))
            x += theme.px(16)
            painter.drawText(QRectF(x, 0, 200, theme.px(22)), _LEFT, text)
            x += theme.text_width(text, "caption") + theme.px(16)

    def _slots(self) -> list[QRectF]:
        """Return the area of each block size's pair of bars."""
        n = len(self._blocks)
        width = min(theme.px(MAX_SLOT_WIDTH), self.width() / n) if n else 0
        return [QRectF(k * width, 0, width, self.height()) for k in range(n)]

    def event(self, event: QHelpEvent) -> bool:  # type: ignore[override]  # Qt passes any kind of event
        if event.type() == QHelpEvent.Type.ToolTip:
            for block, slot in zip(self._blocks, self._slots(), strict=True):
                if slot.contains(event.pos()):
                    QToolTip.showText(event.globalPos(), _block_text(block), self)
            return True
        return super().event(event)


def _block_text(block: BlockStats) -> str:
    text = _("{size} and larger: {reads} reads, {writes} writes")
    return text.format(size=format_size(block.size), reads=format_count(block.reads), writes=format_count(block.writes))


class TopPanel(QWidget):
    """Shows one `volume top` list."""

    def __init__(self, action_set: ActionSet) -> None:
        super().__init__()
        self.metric_combo = combo(((text, metric.value) for metric, text in metric_labels().items()), _("Ranked by"))
        self.list_size = combo(((_("{n} per brick").format(n=n), n) for n in LIST_SIZES), _("Files per brick"))
        self.measurement_combo = combo([(_("No throughput test"), (0, 0))], _("Throughput test"))
        self.measurement_combo.setToolTip(
            _("A throughput test writes a temporary file to every brick and reads it back.")
        )
        text = _("Test with {total} in blocks of {size}")
        for block_size, block_count in MEASUREMENTS:
            self.measurement_combo.addItem(
                text.format(total=format_size(block_size * block_count), size=format_size(block_size)),
                (block_size, block_count),
            )
        self.read_button = action_set.create_button("top", small=True)
        self.reset_button = action_set.create_button("top-clear", small=True)
        self._read_at = ElidedLabel("", "caption", "text_muted")
        self.tree = Tree(
            [(_("Brick / file"), STRETCH), (_("Count"), 150), (_("Time"), 250)],
            right_aligned=(1,),
            sort_by_severity=False,
            hide_below_width={2: 700},
            accessible_name=_("Most used files"),
        )
        self.row_details = RowDetails(self.tree)
        self.stack = ContentStack(self.tree, _("Querying the bricks…"))
        tools = row(
            self.metric_combo,
            self.list_size,
            self.measurement_combo,
            self.read_button,
            FLEXIBLE_SPACE,
            self._read_at,
            self.reset_button,
            gap=8,
        )
        tools.setContentsMargins(14, 4, 14, 8)
        self.setLayout(col(tools, stretched(self.stack), gap=0))
        self.metric_combo.currentIndexChanged.connect(lambda _index: self._on_metric())
        self._on_metric()

    def selection(self) -> tuple[TopMetric, int, int, int]:
        """Return the metric, files per brick, and the block size and block count of the measurement (0 for none)."""
        metric = TopMetric(self.metric_combo.currentData())
        block_size, block_count = self.measurement_combo.currentData() if metric.is_throughput else (0, 0)
        return metric, int(self.list_size.currentData()), int(block_size), int(block_count)

    def reset(self) -> None:
        """Show the empty state."""
        text = _("Gluster starts counting when a list is first requested. Select a list and load it.")
        self.stack.show_empty("activity", _("Busiest files"), text)
        self._read_at.set_text("")

    def show_bricks(self, bricks: Sequence[TopBrick], metric: TopMetric, read_at: float) -> None:
        self._read_at.set_text(_("As of {time}").format(time=short_time(read_at)))
        rows = [_top_row(brick, metric) for brick in bricks]
        self.tree.update_rows(rows)
        if any(row.children for row in rows) or any(brick.throughput for brick in bricks):
            self.stack.show_content()
        else:
            text = _("No file access has been counted on any brick yet. Use the volume, then load the list again.")
            self.stack.show_empty("activity", _("Nothing counted yet"), text)

    def _on_metric(self) -> None:
        self.measurement_combo.setVisible(self.selection()[0].is_throughput)
        self.reset()


def _top_row(brick: TopBrick, metric: TopMetric) -> Row:
    value = ""
    when = ""
    if brick.throughput is not None:
        value = _("{n} MB/s measured").format(n=format_decimal(brick.throughput))
    elif brick.open_now is not None:
        value = _("{n} currently open").format(n=format_count(brick.open_now))
        when = _("peak of {n} at {time}").format(n=format_count(brick.open_most), time=brick.open_most_at.split(".")[0])
    amount = _("{n} MB/s") if metric.is_throughput else "{n}"
    files = []
    for file in brick.files:
        file_cells = (
            Cell(file.path, CellKind.MONO),
            Cell(amount.format(n=format_count(file.value)), CellKind.NUMBER),
            Cell(file.at.split(".")[0]),
        )
        files.append(Row(f"{brick.brick}{file.path}", file_cells, sort_values=(file.path, file.value)))
    cells = (Cell(brick.brick, CellKind.NAME, "hard-drive", bold=True), Cell(value, CellKind.NUMBER), Cell(when))
    return Row(brick.brick, cells, tuple(files), initially_expanded=True)
