"""The two views of one object: the pane next to its table, and its own page."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QEvent, QObject, QSize, Qt, Signal
from PySide6.QtGui import QHideEvent, QKeyEvent, QKeySequence, QMouseEvent, QShortcut, QShowEvent
from PySide6.QtWidgets import QLayout, QWidget
from shiboken6 import isValid

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.object_status import NO_FAULTS
from nasclustergui.core.units import short_time
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.pages.action_bar import buttons_and_menu
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.tabs import Tab, TabView
from nasclustergui.ui.qt_translations import with_shortcut
from nasclustergui.ui.status_feed import StatusFeed, connect_to_feed
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import Badge, Icon
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col, row, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea

SUMMARY_TAB = "summary"
_MOUSE_PRESS = QEvent.Type.MouseButtonPress


class ObjectTitle(QWidget):
    """The name of an object, its status badge and a line of secondary text."""

    def __init__(self) -> None:
        super().__init__()
        self.name = ElidedLabel("", "heading")
        self.badge = Badge(DisplayState.UNKNOWN, label="")
        self.subtitle = ElidedLabel("", "caption", "text_muted")
        self.setLayout(row(self.name, self.badge, self.subtitle, FLEXIBLE_SPACE, gap=8))
        self.badge.hide()
        self._status_feed: StatusFeed | None = None
        self._path = ""
        self._own_status = ("", "")
        self._own_subtitle = ""

    def set_title(self, name: str, state: str = "", status: str = "", subtitle: str = "", path: str = "") -> None:
        """`state` is the `DisplayState` of the badge and `status` its text; without them there is no badge.

        With the `path` of the object, the badge follows its problems too.
        """
        self.name.set_text(name)
        self._path = path
        self._own_status = (state, status)
        self._own_subtitle = subtitle
        self._update_status()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._path:
            self._update_status()

    def _update_status(self) -> None:
        if self._path and self._status_feed is None:
            self._status_feed = connect_to_feed(self, self._update_status)
        statuses = NO_FAULTS if self._status_feed is None else self._status_feed.statuses
        state, status, reason = statuses.status_of(self._path, *self._own_status)
        self.badge.setVisible(bool(state and status))
        if state:
            self.badge.set_state(state, status, tinted_background=state not in (DisplayState.OK, DisplayState.STOPPED))
        self.subtitle.set_text(" · ".join(filter(None, (reason, self._own_subtitle))))


class DetailsPane(Panel):
    """The card with the details of the selected row. Its body scrolls if there is too little space."""

    def __init__(self, body: QWidget | QLayout, buttons: Sequence[QWidget] = ()) -> None:
        """`buttons` are placed beside the title. Row actions belong in the `ActionBar` instead."""
        self.title = ObjectTitle()
        self._body = as_widget(col(stretched(body), margins=(15, 0, 15, 4)))
        heading = row(stretched(self.title), *buttons, margins=(15, 0, 15, 0))
        super().__init__(col(heading, stretched(FormScrollArea(self._body)), gap=8, margins=(1, 12, 1, 8)))
        self.set_title = self.title.set_title

    def sizeHint(self) -> QSize:
        """Return the size at which the body does not scroll."""
        body_height = max(self._body.minimumHeight(), self._body.sizeHint().height())
        return QSize(super().sizeHint().width(), self.title.sizeHint().height() + body_height + 28)


class DetailPage(QWidget):
    """The page of one object: a back button, its name and status, its actions, and tabs that start with a summary.

    Show it with `PageLayout.open_detail`.

    Signals:
        back_requested: The back button, Alt+Left, Esc or the mouse's back button.
        closed: `PageLayout.push_detail` is about to delete it.
    """

    back_requested = Signal()
    closed = Signal()

    def __init__(
        self,
        list_title: str,
        summary: QWidget | Callable[[], QWidget],
        tabs: Sequence[Tab] = (),
        buttons: Sequence[Button] = (),
        menu: Callable[[], MenuGroups] | None = None,
    ) -> None:
        """`list_title` names the list that the back button returns to. `menu` returns the groups of "Actions"."""
        super().__init__()
        self.back_button = Button(
            list_title,
            "quiet",
            "arrow-left",
            small=True,
            tip=with_shortcut(_("Back"), "Alt+Left"),
            on_click=self.back_requested.emit,
        )
        self.title = ObjectTitle()
        self.set_title = self.title.set_title
        self.buttons, self.actions_button = buttons_and_menu(buttons, menu)
        self.notice = Banner(DisplayState.STALE, title="")
        self.notice.hide()
        self._last_seen_at: float | None = None
        self.tabs = self.create_tab_view([Tab(SUMMARY_TAB, _("Summary"), summary), *tabs])
        heading = row(
            self.back_button, Icon("chevron-right", "text_muted", 14), stretched(self.title), self.buttons, gap=8
        )
        if self.actions_button is not None:
            heading.addWidget(self.actions_button)
        self.setLayout(col(heading, self.notice, stretched(self.tabs), gap=8))
        self.setFocusProxy(self.tabs.bar if tabs else self.back_button)
        for keys in (QKeySequence("Alt+Left"), QKeySequence(Qt.Key.Key_Back)):
            QShortcut(keys, self).activated.connect(self.back_requested)

    def create_tab_view(self, tabs: Sequence[Tab]) -> TabView:
        return TabView(_("Details"), tabs)

    def show_freshness(self, exists: bool, error: BaseException | None = None, read_at: float | None = None) -> None:
        """Say if the values are out of date or the object is gone. Call it after every `set_title`.

        Args:
            exists: Whether the latest reading has the object. Without it, all actions are disabled.
            error: Why there is no newer reading.
            read_at: The Unix time of the values, if `error` is given and it is known.
        """
        if exists and error is None:
            self._last_seen_at = wall_time()
        seen_at = read_at if exists and read_at else self._last_seen_at
        age = _("The values shown are from {time}.").format(time=short_time(seen_at)) if seen_at else ""
        if error is not None:
            title, hint, _details = describe_error(error)
            self.notice.set_message(DisplayState.CRITICAL, title, join_sentences(hint, age))
        elif not exists:
            title = _("{name} is no longer listed").format(name=self.title.name.text())
            self.notice.set_message(DisplayState.STALE, title, join_sentences(_("It may have been removed."), age))
        self.notice.setVisible(error is not None or not exists)
        self.buttons.setEnabled(exists)
        if not exists:
            self.set_title(self.title.name.text(), DisplayState.STALE, _("Not listed"), self.title.subtitle.text())
        if self.actions_button is not None:
            self.actions_button.setEnabled(exists)
            if not exists:
                self.actions_button.menu().close()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() == Qt.Key.Key_Escape:
            self.back_requested.emit()
        else:
            super().keyPressEvent(event)

    def showEvent(self, event: QShowEvent) -> None:
        """Watch the whole window for the mouse's back button, because tables and charts consume every click."""
        super().showEvent(event)
        if (window := self.window().windowHandle()) is not None:
            window.installEventFilter(self)

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        if (window := self.window().windowHandle()) is not None and isValid(window):
            window.removeEventFilter(self)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if (
            isinstance(event, QMouseEvent)
            and event.type() == _MOUSE_PRESS
            and event.button() == Qt.MouseButton.BackButton
        ):
            self.back_requested.emit()
            return True
        return False
