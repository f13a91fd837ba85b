"""The dialog in which the user chooses a share or volume, a time, and the files to restore."""

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtGui import QKeyEvent
from PySide6.QtWidgets import QCheckBox, QComboBox, QWidget

from nasclustergui.cluster.file_server.restore.dialogs.files import FilesPane
from nasclustergui.cluster.file_server.restore.dialogs.points import PointLoader, QueryGroup
from nasclustergui.cluster.file_server.restore.dialogs.rows import point_row, points_tree
from nasclustergui.cluster.file_server.restore.model import (
    BrowserPosition,
    FileRestoreSpec,
    LocationKind,
    RestoreLocation,
    RestorePoint,
    default_point,
    newest_first,
)
from nasclustergui.cluster.file_server.restore.read import RestoreReader
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Button,
    ElidedLabel,
    Separator,
    as_widget,
    col,
    combo,
    row,
    stretched,
)


class RestoreBrowser(DialogFrame):
    plan_ready = Signal(object)

    def __init__(
        self,
        reader: BackgroundReader[RestoreReader],
        locations: Sequence[RestoreLocation],
        position: BrowserPosition,
        profile: Profile,
        parent: QWidget | None = None,
    ) -> None:
        subtitle = _("Choose a time, then the files or folders to get back.")
        super().__init__(_("Restore files"), subtitle, profile, QSize(1120, 660), parent=parent)
        self._locations = list(dict.fromkeys((*locations, position.location)))
        self._wanted_point_id = position.point_id
        self._before = position.before
        self.loader = PointLoader(reader, self)
        self._planning = QueryGroup(reader, self)
        self.location_box = combo(
            ((_location_text(location), None) for location in self._locations), _("Share or volume")
        )
        self.location_box.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToMinimumContentsLengthWithIcon)
        self.location_box.setCurrentIndex(self._locations.index(position.location))
        self.points_tree = points_tree()
        self.files = FilesPane(reader, position.location, position.folder, position.selected)
        self.banner = Banner(
            DisplayState.WARNING, "", buttons=[Button(_("Try again"), small=True, on_click=self.reload)]
        )
        self.status_label = ElidedLabel(role="text_secondary")
        self.permissions_box = QCheckBox(_("Also restore the earlier owners and permissions"))
        self.discard_box = QCheckBox(_("Do not keep overwritten files"))
        self.overwrite_button = Button(
            _("Restore and overwrite…"), "danger-quiet", on_click=partial(self._restore, overwrite=True)
        )
        self.restore_button = Button(_("Restore…"), "primary", on_click=partial(self._restore, overwrite=False))
        self._lay_out()
        self.loader.changed.connect(self._show_points)
        self.location_box.currentIndexChanged.connect(self._on_location_changed)
        self.points_tree.current_row_changed.connect(self._on_point_changed)
        self.files.selection_changed.connect(self._update_footer)
        self.files.stack.retry_requested.connect(self.reload)
        self.files.activate_button.clicked.connect(self._activate)
        for queries in (self.loader, self._planning, self.files.queries):
            self.finished.connect(queries.cancel)
        self.reload()

    def _lay_out(self) -> None:
        self.remark_label = ElidedLabel("", "caption", "text_muted")
        self._banner_bar = as_widget(col(col(self.banner, margins=(24, 10, 24, 10)), Separator(), gap=0))
        left = col(
            row(stretched(self.location_box), margins=(24, 10, 12, 10)),
            Separator(),
            stretched(self.points_tree),
            row(self.remark_label, FLEXIBLE_SPACE, margins=(24, 4, 12, 4)),
            gap=0,
        )
        self._panes = as_widget(row(stretched(left, 3), Separator(vertical=True), stretched(self.files, 7), gap=0))
        options = row(FLEXIBLE_SPACE, self.permissions_box, self.discard_box, gap=24, margins=(24, 8, 24, 8))
        buttons = (Button(_("Cancel"), on_click=self.reject), self.overwrite_button, self.restore_button)
        self.set_body_and_footer(
            col(self._banner_bar, stretched(self._panes), Separator(), options, gap=0),
            row(self.status_label, FLEXIBLE_SPACE, *buttons, margins=(24, 12, 24, 12)),
        )

    @property
    def position(self) -> BrowserPosition:
        return BrowserPosition(self.files.location, self._wanted_point_id, self.files.folder)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        """Keep Enter, which searches or opens a folder, from also pressing a button."""
        if event.key() not in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            super().keyPressEvent(event)

    def reload(self) -> None:
        self.points_tree.selectionModel().clear()
        self.files.show_point(None)
        self.loader.load(self.files.location)

    def _on_location_changed(self, index: int) -> None:
        self.files.location = self._locations[index]
        self.files.folder = self.files.location.directory
        self.reload()

    def _on_point_changed(self) -> None:
        point = self.points_tree.current_item(RestorePoint)
        if point is not None and point != self.files.point:
            self._wanted_point_id = point.id
            self.files.show_point(point)

    def _show_points(self) -> None:
        loader = self.loader
        points = newest_first(loader.points.values())
        self.files.all_points = points
        self.points_tree.update_rows([point_row(point) for point in points])
        remark = _("Looking for more…") if loader.is_busy else self._earlier_points_text()
        self.remark_label.set_text(remark)
        self.remark_label.setVisible(bool(remark and points))
        reasons = join_sentences(*(f"{title}: {error.message_with_hint}" for title, error in loader.errors.items()))
        self.banner.set_message(DisplayState.WARNING, _("Some restore points cannot be listed"), reasons)
        self._banner_bar.setVisible(bool(points and reasons))
        if self.files.point or self.points_tree.select_key(self._wanted_point_id) or loader.is_busy:
            return
        if points:
            earlier = (point for point in points if point.time <= self._before)
            self.points_tree.select_key((default_point(earlier) or default_point(points) or points[0]).id)
        elif loader.errors:
            self.files.stack.show_failed(next(iter(loader.errors.values())))
        else:
            text = self._earlier_points_text() or _("Schedule snapshots, or create a backup job.")
            self.files.show_message("history", _("No snapshots or backups"), text)

    def _earlier_points_text(self) -> str:
        shown = self.files.location
        for former in self._locations:
            if (former.kind, former.name, former.moved_to) == (shown.kind, shown.name, shown.volume):
                return _("For earlier times, choose “{location}” above.").format(location=_location_text(former))
        return ""

    def _update_footer(self) -> None:
        choice = self.files.choice()
        if self._planning.is_busy:
            text = _("Preparing the plan…")
        elif choice is None:
            text = ""
        elif choice.paths == (self.files.folder,):
            text = _("Without a selection, the whole folder is restored.")
        else:
            text = summarize_names(map(self.files.location.display_path, choice.paths), limit=2)
        self.status_label.set_text(text)
        self._panes.setEnabled(not self._planning.is_busy)
        for button in (self.overwrite_button, self.restore_button):
            button.set_enabled(choice is not None and not self._planning.is_busy, text or _("Select a row first."))
        if self.files.location.moved_to:
            reason = _("Later restore points of the former volume have the old, closed copy. Restore beside instead.")
            self.overwrite_button.set_enabled(False, reason)

    def _restore(self, *, overwrite: bool) -> None:
        if choice := self.files.choice():
            spec = FileRestoreSpec(
                self.files.location,
                choice.point,
                choice.paths,
                overwrite=overwrite,
                earlier_permissions=self.permissions_box.isChecked(),
                discards_replaced=self.discard_box.isChecked(),
            )
            self._plan(lambda reader, job: reader.plan(spec, job))

    def _activate(self) -> None:
        if self.files.point and (snapshot := self.files.point.snapshot):
            self._plan(lambda reader, job: reader.activation_plan(snapshot, job))

    def _plan(self, build: Callable[[RestoreReader, Job], Plan]) -> None:
        self._planning.start(build, self._on_planned, self._on_planning_failed)
        self._update_footer()

    def _on_planned(self, plan: Plan) -> None:
        self._update_footer()
        submit_plan(self, plan)

    def _on_planning_failed(self, error: NasError) -> None:
        self._update_footer()
        show_error(self, error)


def _location_text(location: RestoreLocation) -> str:
    if location.moved_to:
        return _("{name} (before its move)").format(name=printable(location.name))
    kinds = {LocationKind.SHARE: _("SMB share"), LocationKind.EXPORT: _("NFS export"), LocationKind.VOLUME: _("Volume")}
    return f"{printable(location.name)} ({kinds[location.kind]})"
