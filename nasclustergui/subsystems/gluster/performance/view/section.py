"""The Performance section of a volume: on-demand profiling and the busiest files."""

from collections.abc import Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, is_profiled
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.performance.actions import performance_actions
from nasclustergui.subsystems.gluster.performance.model import BrickProfile
from nasclustergui.subsystems.gluster.performance.read import read_profile_counters, read_top
from nasclustergui.subsystems.gluster.performance.view.panels import ProfilePanel, TopPanel
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.view_switcher import SwitchableView, ViewSwitcher
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, ContentStack, as_widget, col, row, stretched

REFRESH_INTERVAL_MS = 6_000  # each reading takes the volume lock
TOP_VIEW = 1


class PerformanceSection(GlusterSection):
    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.action_set = ActionSet(self, performance_actions(), handlers={"top": self.read_top})
        self.stop = self.action_set.create_button("stop", "caution", small=True)
        self.start = self.action_set.create_button("start")
        self.banner = Banner(DisplayState.BUSY, title="", text="", buttons=[self.stop])
        self.profile_panel = ProfilePanel()
        self.top_panel = TopPanel(self.action_set)
        self.stack = ContentStack(self.profile_panel, _("Querying the bricks…"))
        views = [SwitchableView(_("Operations"), self.stack), SwitchableView(_("Busiest files"), self.top_panel)]
        switcher = ViewSwitcher(_("Performance views"), views)
        self.view_selector = switcher.selector
        self._shows_operations = True  # also read by the worker thread
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 0)))
        self._banner_row.hide()
        self.setLayout(col(self._banner_row, stretched(switcher), gap=0))
        self.view_selector.currentIndexChanged.connect(self._on_view_selected)
        self.top_panel.stack.retry_requested.connect(self.read_top)
        self.reading = self.add_polled_query(self._read, self._on_profile, self.stack, REFRESH_INTERVAL_MS)

    def set_section_data(self, view: SectionData) -> None:
        before = self.volume
        super().set_section_data(view)
        volume = view.volume
        if volume is None:
            return
        if before is None or _is_profiling(before) != _is_profiling(volume):
            self.profile_panel.reset()
            self.reading.refresh()
        self._show(volume)

    def _on_view_selected(self, index: int) -> None:
        self._shows_operations = index != TOP_VIEW
        self.reading.refresh()

    def _show(self, volume: Volume) -> None:
        profiling = _is_profiling(volume)
        self.action_set.update()
        self._banner_row.setVisible(profiling)
        if not profiling:
            text = _(
                "Profiling counts and times every operation on the bricks. "
                "It is currently stopped, because it reduces performance."
            )
            self.stack.show_empty("activity", _("Profiling is not running"), text, [self.start])
            return
        title = _("Profiling is running on {volume}").format(volume=volume.name)
        text = _(
            "Timing every operation reduces performance, and each refresh briefly locks the volume. "
            "Stop profiling when you are done."
        )
        self.banner.set_message(DisplayState.BUSY, title, text)
        if self.stack.current_view_name() != "failed":
            self.stack.show_loading()

    # ---- Reading

    def _read(self, pool: Pool, job: Job) -> Sequence[BrickProfile]:
        """Read the counters in a worker thread, but only while profiling runs and they are shown."""
        volume = self.volume
        if volume is None or not _is_profiling(volume) or not self._shows_operations:
            raise Cancelled
        return read_profile_counters(pool, volume.name, job)

    def _on_profile(self) -> None:
        bricks = self.reading.value
        volume = self.volume
        if bricks is not None and volume is not None and self.reading.error is None and _is_profiling(volume):
            self.profile_panel.add_reading(bricks)
            self.stack.show_content()

    def read_top(self) -> None:
        volume = self.volume
        if volume is None:
            return
        self.view_selector.setCurrentIndex(TOP_VIEW)
        metric, limit, block_size, block_count = self.top_panel.selection()
        self.top_panel.stack.show_loading()
        self.reader.read(
            self,
            lambda pool, job: read_top(
                pool,
                volume=volume.name,
                metric=metric,
                limit=limit,
                job=job,
                block_size=block_size,
                block_count=block_count,
            ),
            lambda bricks: self.top_panel.show_bricks(bricks, metric, wall_time()),
            self.top_panel.stack.show_failed,
        )


def _is_profiling(volume: Volume) -> bool:
    return is_profiled(volume) and volume.status is VolumeStatus.STARTED
