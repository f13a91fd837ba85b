"""Compare two points in time of a recording: a fixed one and the one that the window shows."""

from typing import Protocol

from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.compare import ClusterSnapshot, SnapshotDifference, compare_snapshots, format_comparison
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.ui.charts.playback_bar import PlaybackBar, PlaybackTimeField, step_button
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import Badge
from nasclustergui.ui.widgets.content_stack import ContentStack
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, button, col, fixed_space, row, stretched

SIZE = QSize(1100, 620)


class ComparablePlayer(Protocol):
    """What the dialog needs from `RecordingPlayer`."""

    bar: PlaybackBar

    @property
    def is_settled(self) -> bool:
        """Whether the data for the time on the playback clock has been read completely."""

    def snapshot(self) -> ClusterSnapshot: ...

    def seek(self, at: float) -> None: ...

    def step(self, direction: int) -> None: ...


class _SnapshotPanel(Panel):
    """Shows one of the two points in time with its overall status."""

    def __init__(self, caption: str) -> None:
        self._time = Label("", "strong")
        self._badge = Badge(DisplayState.UNKNOWN, label="")
        self._title = Label("", "body", "text_secondary", wrap=True)
        head = row(Label(caption, "caption", "text_muted"), self._time, FLEXIBLE_SPACE, self._badge)
        super().__init__(col(head, self._title, FLEXIBLE_SPACE, gap=4, margins=(14, 10, 14, 10)), fill="inset")

    def show_snapshot(self, snapshot: ClusterSnapshot) -> None:
        self._time.set_text(snapshot.name)
        self._badge.set_state(DISPLAY_STATE_BY_SEVERITY[snapshot.verdict.severity], snapshot.verdict.label)
        self._title.set_text(snapshot.verdict.title)


class CompareDialog(DialogFrame):
    """A non-modal dialog. The second time follows the playback bar, or the buttons and field in the dialog."""

    def __init__(self, player: ComparablePlayer, parent: QWidget) -> None:
        profile = player.snapshot().state.profile
        super().__init__(_("Comparison"), subtitle="", profile=profile, size=SIZE, parent=parent)
        self.setModal(False)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._player = player
        self.reference_snapshot = player.snapshot()
        self._other = self.reference_snapshot  # The last snapshot that was completely read
        self._sides = (_SnapshotPanel(_("Before")), _SnapshotPanel(_("After")))
        columns = [(_("Difference"), STRETCH), (_("Before"), 130), (_("After"), 200)]
        # `hide_below_width` maps a column to the table width that it needs
        self.tree = Tree(
            columns, flat=True, hide_below_width={1: 560}, accessible_name=_("Comparison"), sort_by_severity=False
        )
        self.tree.columns.stretch_width_fraction = 0.5
        self._stack = ContentStack(self.tree, _("Reading cluster status…"))
        self.field = PlaybackTimeField(player.bar.slider)
        self._build_layout()

    def _build_layout(self) -> None:
        player = self._player
        self.field.seek_requested.connect(player.seek)
        previous_button, next_button = (step_button(direction) for direction in (-1, 1))
        previous_button.clicked.connect(lambda: player.step(-1))
        next_button.clicked.connect(lambda: player.step(1))
        keep = button(_("Use as reference"), small=True, on_click=self._use_as_reference)
        keep.setToolTip(_("Keep the displayed time as the reference, then go to another time."))
        other = Label(_("Compare with"), "caption", "text_secondary")
        choose = row(other, previous_button, self.field, next_button, fixed_space(8), keep, FLEXIBLE_SPACE, gap=6)
        sides = row(*(stretched(side) for side in self._sides), gap=12)
        self.copy_button = button(_("Copy as text"), icon="copy", on_click=self._copy)
        close = button(_("Close"), on_click=self.close)
        body = col(sides, choose, stretched(self._stack), gap=12, margins=(24, 16, 24, 12))
        self.set_body_and_footer(body, row(FLEXIBLE_SPACE, self.copy_button, close, margins=(24, 12, 24, 12)))
        self._sides[0].show_snapshot(self.reference_snapshot)

    def snapshots(self) -> tuple[ClusterSnapshot, ClusterSnapshot]:
        """Return both snapshots, the earlier one first."""
        shown = self._other
        return (
            (self.reference_snapshot, shown)
            if self.reference_snapshot.at <= shown.at
            else (shown, self.reference_snapshot)
        )

    def refresh(self) -> None:
        """Follow the player, unless it is still reading: its time would then be new, but its status old."""
        if not self._player.is_settled:
            return
        current = self._player.snapshot()
        if current.at != self._other.at:
            self.copy_button.set_text(_("Copy as text"))
        self._other = current
        old, new = self.snapshots()
        self.field.show_time(self._other.at)
        for side, snapshot in zip(self._sides, (old, new), strict=True):
            side.show_snapshot(snapshot)
        changes = compare_snapshots(old, new)
        self.tree.update_rows([_difference_row(n, difference) for n, difference in enumerate(changes)])
        self.subtitle_label.set_text(ngettext("{n} difference", "{n} differences", len(changes)).format(n=len(changes)))
        if changes:
            self._stack.show_content()
        else:
            text = _("Go to another time, here or in the playback bar.")
            self._stack.show_empty("git-compare", _("No differences"), text)

    def _use_as_reference(self) -> None:
        self.reference_snapshot = self._other
        self.copy_button.set_text(_("Copy as text"))
        self.refresh()

    def _copy(self) -> None:
        QGuiApplication.clipboard().setText(format_comparison(*self.snapshots()))
        self.copy_button.set_text(_("Copied"))


def _difference_row(number: int, difference: SnapshotDifference) -> Row:
    state = DISPLAY_STATE_BY_SEVERITY[difference.severity]
    what = Cell(difference.title, CellKind.NAME, theme.STATE_ICON_AND_COLOR[state][0], state=state)
    return Row(
        f"{number}/{difference.title}",
        (what, Cell(difference.before, color_role="text_secondary"), Cell(difference.after)),
    )
