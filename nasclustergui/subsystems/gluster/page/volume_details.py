"""The details of the selected volume or brick, and the banner with a volume's most urgent problem."""

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QBoxLayout

from nasclustergui.core.objects import volume_path
from nasclustergui.subsystems.gluster.actions import VolumeAction, has_failed_disk, volume_actions
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.model import Brick, VolumeStatus
from nasclustergui.subsystems.gluster.page import volume_facts
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.page.volume_rows import displayed_volume_badge
from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.facts import FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, CopyableLine, ProblemBanner, col, row, stretched

_MIN_WIDTH_FOR_COLUMNS = 860

_REPLACE_FAILED_DISK = f"gluster.{VolumeAction.REPLACE_FAILED_DISK}"


class VolumeProblemBanner(ProblemBanner):
    """Shows a volume's most urgent problem with the same first step as the Overview."""

    def __init__(self) -> None:
        self._volume_name = ""
        action = volume_actions()[VolumeAction.REPLACE_FAILED_DISK]
        self.failed_disk_button = tool_button(action.text, action.icon, self._on_failed_disk, "quiet")
        super().__init__(self.failed_disk_button)
        # Regroup the text and the buttons, so that the buttons can move below the text in a narrow pane
        texts = col(self._title, self._text, gap=2)
        self._row.setStretch(1, 0)
        self._content = row(stretched(texts), row(FLEXIBLE_SPACE, *self._buttons, gap=8), gap=10)
        self._row.addLayout(self._content, 1)

    def resizeEvent(self, event: QResizeEvent) -> None:
        self._content.setDirection(_direction_for(self.width()))
        super().resizeEvent(event)

    def show_volume(self, view: SectionData) -> None:
        assert view.volume is not None
        self._volume_name = view.volume.name
        offers_replacement = has_failed_disk(view.volume, view.state) and not view.stale_label
        self.failed_disk_button.setVisible(offers_replacement)
        self.show_problem(view.problem)
        remedy = view.problem.action if view.problem is not None else None
        if offers_replacement and remedy is not None and remedy.id == _REPLACE_FAILED_DISK:
            self._action_button.hide()  # It would be the same button twice.

    def _on_failed_disk(self) -> None:
        self.action_requested.emit(f"{_REPLACE_FAILED_DISK}:{self._volume_name}")


class VolumeDetailsPane(DetailsPane):
    """Shows what the selected row leaves out: the volume's problem, three groups of facts and its mount command."""

    def __init__(self) -> None:
        self.banner = VolumeProblemBanner()
        self.mount_line = CopyableLine("")
        self._grids = (FactGrid(), FactGrid(), FactGrid())
        self._columns = row(*(stretched(col(grid, FLEXIBLE_SPACE)) for grid in self._grids), gap=16)
        super().__init__(col(self.banner, self._columns, self.mount_line, FLEXIBLE_SPACE, gap=12))

    def show_volume(self, view: SectionData, brick: Brick | None = None) -> None:
        """Show the volume of `view`, or one of its bricks."""
        volume = view.volume
        assert volume is not None
        started = volume.status is VolumeStatus.STARTED
        if brick is None:
            badge = displayed_volume_badge(volume, view.stale_label, view.state.peers)
            columns = [
                volume_facts.status_facts(volume, view.state.peers),
                volume_facts.capacity_facts(volume),
                volume_facts.heal_facts(volume, view.state),
            ]
        else:
            is_stale = started and view.stale_label
            badge = StatusBadge(DisplayState.STALE, view.stale_label) if is_stale else brick_badge(brick, started)
            columns = volume_facts.brick_fact_columns(brick)
        path = volume_path(volume.name) if brick is None else ""
        self.set_title(volume.name if brick is None else brick.name, badge.state, badge.label, path=path)
        self.banner.show_volume(view)
        for grid, facts in zip(self._grids, columns, strict=True):
            grid.show_facts(facts, stale=bool(view.stale_label))
        self.mount_line.set_text(volume_facts.mount_command(volume, view.state))
        self.mount_line.setVisible(started and brick is None and bool(self.mount_line.text()))

    def shown(self) -> dict[str, str]:
        """Return the displayed values by name."""
        return {name: value for grid in self._grids for name, value in grid.values_by_name().items()}

    def resizeEvent(self, event: QResizeEvent) -> None:
        direction = _direction_for(self.width())
        self._columns.setDirection(direction)
        for index in range(len(self._grids)):
            self._columns.setStretch(index, int(direction is QBoxLayout.Direction.LeftToRight))
        super().resizeEvent(event)


def _direction_for(width: int) -> QBoxLayout.Direction:
    is_wide = width >= theme.px(_MIN_WIDTH_FOR_COLUMNS)
    return QBoxLayout.Direction.LeftToRight if is_wide else QBoxLayout.Direction.TopToBottom
