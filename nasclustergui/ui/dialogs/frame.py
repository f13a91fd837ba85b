"""The common frame of larger dialogs: environment stripe, title, body and footer.

Every dialog that can affect a cluster shows the cluster's name.
"""

from collections.abc import Callable

from PySide6.QtCore import QEvent, QSize, Qt
from PySide6.QtGui import QKeyEvent, QKeySequence, QResizeEvent, QShortcut, QShowEvent
from PySide6.QtWidgets import QAbstractItemView, QDialog, QLayout, QPushButton, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.screen_size import max_layout_width, max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.environment import EnvironmentStripe, environment_tag
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    Button,
    Label,
    Separator,
    as_widget,
    button,
    col,
    row,
    state_icon,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea


class DialogFrame(QDialog):
    """A dialog with header, body and footer. If `size` has no height, the dialog fits its content.

    The dialog grows with its body, which scrolls once the screen is too small for it. Change `title_label` and
    `subtitle_label` with `set_text`.
    """

    _unscrolled_body: QWidget | None = None
    _footer: QLayout | None = None
    _submit_buttons: tuple[Button, ...] = ()

    def __init__(
        self,
        title: str,
        subtitle: str,
        profile: Profile | None,
        size: QSize,
        icon: QWidget | None = None,
        parent: QWidget | None = None,
    ) -> None:
        super().__init__(parent)
        self.setWindowTitle(f"{title} — {profile.name}" if profile else title)
        self.setModal(True)
        self._preferred_size = size
        self.title_label: Label = Label(title, "title", wrap=True)
        self.subtitle_label: Label = Label(subtitle, "caption", "text_muted", wrap=True)
        items: list[LayoutItem] = [icon] if icon is not None else []
        items.append(stretched(col(self.title_label, self.subtitle_label, gap=1)))
        if profile is not None:
            items += [
                environment_tag(profile.environment, profile.colour),
                Label(profile.name, "medium", "text_secondary"),
            ]
        self._header = row(*items, gap=12, margins=(24, 14, 24, 14))
        self._stripe = EnvironmentStripe(profile.environment, profile.colour) if profile is not None else None

    def set_body_and_footer(self, body: QLayout, footer: QLayout) -> None:
        """Assemble the dialog from its body and footer. Call this once."""
        top: list[QWidget] = [self._stripe] if self._stripe is not None else []
        self._footer = footer
        self._footer_overflow = row(FLEXIBLE_SPACE)
        lower = BackgroundWidget("inset", col(Separator(), self._footer_overflow, as_widget(footer), gap=0))
        self._body_layout = col(stretched(body))
        self._unscrolled_body = as_widget(self._body_layout)
        self._body_holder = col(stretched(self._unscrolled_body))
        self._surface_layout = col(
            *top, as_widget(self._header), Separator(), stretched(self._body_holder), lower, gap=0
        )
        layout = col(BackgroundWidget("surface", self._surface_layout), gap=0)
        self.setLayout(layout)
        # Qt's own minimum height would assume wrapped labels at their narrowest.
        if self._preferred_size.height():
            self.setMinimumHeight(1)
        else:
            layout.setSizeConstraint(QLayout.SizeConstraint.SetNoConstraint)
        self.fit_to_content()
        self.setWindowFlag(Qt.WindowType.WindowMaximizeButtonHint, True)

    def submit_on_enter(self, *buttons: Button) -> None:
        """Let Enter press the first of these buttons that is shown. Ctrl+Enter does so in tables and text areas too."""
        self._submit_buttons = buttons
        shortcut = QShortcut(self)
        shortcut.setKeys([QKeySequence("Ctrl+Return"), QKeySequence("Ctrl+Enter")])
        shortcut.setAutoRepeat(False)
        shortcut.activated.connect(self._press_submit_button)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        focused = self.focusWidget()
        if not self._submit_buttons or event.key() not in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            super().keyPressEvent(event)
        elif event.modifiers() & Qt.KeyboardModifier.ControlModifier:
            event.accept()  # The shortcut handles it.
        elif event.isAutoRepeat() or self._is_in_table(focused):  # The key may have opened the form, or ended an edit.
            event.accept()
        elif isinstance(focused, QPushButton):
            focused.click()
        else:
            self._press_submit_button()

    def _is_in_table(self, widget: QWidget | None) -> bool:
        views = self.findChildren(QAbstractItemView)
        return widget is not None and any(view is widget or view.isAncestorOf(widget) for view in views)

    def _press_submit_button(self) -> None:
        if shown := [candidate for candidate in self._submit_buttons if candidate.isVisibleTo(self)]:
            shown[0].click()

    def fit_to_content(self) -> None:
        """Resize to the preferred size, or to fit the content, but never beyond the screen."""
        width = theme.px(self._preferred_size.width())
        height = theme.px(self._preferred_size.height())
        layout = self.layout()
        if height or layout is None:
            min_height = layout.totalMinimumHeightForWidth(width) if layout is not None else 0  # The title may wrap
            self.resize(QSize(width, max(height, min_height)).boundedTo(max_window_size(self)))
            return
        for nested_layout in (self._body_layout, self._surface_layout, layout):
            nested_layout.activate()
        width = max(width, layout.minimumSize().width())
        height = layout.totalHeightForWidth(width) if layout.hasHeightForWidth() else layout.totalSizeHint().height()
        self.resize(QSize(width, height).boundedTo(max_window_size(self)))
        self.setMinimumSize(self.size())

    def event(self, event: QEvent) -> bool:
        if event.type() in (QEvent.Type.LayoutRequest, QEvent.Type.Show):
            self._wrap_footer()
            self._make_room_for_body(max_window_size(self).height())
        if event.type() == QEvent.Type.Show and not self.isMaximized():
            self._limit_width(max_layout_width(self))  # Widgets that are hidden by now may have widened it
        return super().event(event)

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        is_imposed = event.spontaneous() or self.height() == self.maximumHeight()  # As by a tiling window manager
        if is_imposed and self.height() < event.oldSize().height():
            self._make_room_for_body(self.height())
        elif is_imposed and self.width() < event.oldSize().width():
            self._make_room_for_body(max_window_size(self).height())

    def _wrap_footer(self) -> None:
        """Move the footer's first widgets to a line above it while it is wider than the screen."""
        footer = self._footer
        available_width = max_layout_width(self)
        if footer is None or footer.minimumSize().width() <= available_width:
            return
        margins = footer.contentsMargins()
        overflow = self._footer_overflow
        overflow.setContentsMargins(margins.left(), margins.top(), margins.right(), 0)
        while footer.minimumSize().width() > available_width:
            item = footer.itemAt(0)
            if item is None or (widget := item.widget()) is None:
                break
            footer.removeWidget(widget)
            overflow.insertWidget(overflow.count() - 1, widget)
        for layout in (footer, overflow, self._surface_layout):
            layout.activate()
        self._limit_width(available_width)

    def _limit_width(self, width: int) -> None:
        self.setMinimumWidth(min(self.minimumWidth(), width))
        self.resize(min(self.width(), width), self.height())

    def _make_room_for_body(self, available_height: int) -> None:
        """Grow to the height that the body needs, or let it scroll if it is too tall or too wide."""
        body = self._unscrolled_body
        layout = self.layout()
        if body is None or layout is None:
            return
        needed_height = layout.totalMinimumHeightForWidth(self.width())
        available_width = max_layout_width(self)
        if needed_height <= available_height and body.minimumSizeHint().width() <= available_width:
            if self._preferred_size.height() or needed_height > self.height():
                self.setMinimumHeight(needed_height)
            return
        focused = self.focusWidget()
        self._unscrolled_body = None
        scroll_area = FormScrollArea(body)
        self._body_holder.addWidget(scroll_area)
        self._preferred_size = QSize(self._preferred_size.width(), available_height)
        layout.setSizeConstraint(QLayout.SizeConstraint.SetNoConstraint)  # Its minimum height is now outdated
        self.setMinimumHeight(available_height // 2)
        self._limit_width(available_width)
        self.resize(self.width(), available_height)
        scroll_area.show()
        if focused is not None:
            focused.setFocus()

    def showEvent(self, event: QShowEvent) -> None:
        """Measure again, now that all fonts are loaded."""
        if not self._preferred_size.height():
            self.fit_to_content()
        super().showEvent(event)


class SmallDialog(DialogFrame):
    """A dialog for a single question or explanation."""

    def __init__(
        self,
        title: str,
        subtitle: str,
        profile: Profile | None = None,
        width: int = 480,
        icon: QWidget | None = None,
        parent: QWidget | None = None,
    ) -> None:
        super().__init__(
            title=title, subtitle=subtitle, profile=profile, size=QSize(width, 0), icon=icon, parent=parent
        )

    def set_body_and_footer(self, body: QLayout, footer: QLayout) -> None:
        body.setContentsMargins(24, 16, 24, 20)
        footer.setContentsMargins(24, 12, 24, 12)
        super().set_body_and_footer(body, footer)


class ConfirmationDialog(SmallDialog):
    """A confirmation with a text and optional details. Cancel is the default; the other button calls `on_confirm`."""

    def __init__(
        self,
        title: str,
        subtitle: str,
        text: str,
        confirm_button: Button,
        on_confirm: Callable[[], object],
        profile: Profile | None,
        parent: QWidget | None,
        *details: QWidget,
    ) -> None:
        super().__init__(
            title=title,
            subtitle=subtitle,
            profile=profile,
            width=520,
            icon=state_icon(DisplayState.WARNING, 20),
            parent=parent,
        )
        self.text = Label(text, "body", "text_secondary", wrap=True)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.confirm_button = confirm_button
        self.set_body_and_footer(
            col(self.text, *details, gap=12), row(FLEXIBLE_SPACE, self.cancel_button, confirm_button)
        )
        self.cancel_button.setDefault(True)
        self.cancel_button.setFocus()
        confirm_button.clicked.connect(self.accept)
        self.accepted.connect(on_confirm)
        self.finished.connect(self.deleteLater)
