"""The dialog for selecting a cluster's nodes from the hosts in the user's SSH configuration."""

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtGui import QKeyEvent, QMouseEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.text import printable
from nasclustergui.remote.ssh.config_hosts import ConfiguredHost, configured_hosts
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Cell,
    ContentStack,
    Label,
    Panel,
    Row,
    SearchField,
    Separator,
    Tree,
    as_widget,
    button,
    col,
    row,
    stretched,
)

_SIZE = QSize(760, 560)


class _HostTree(Tree):
    """A list in which a click or Space toggles a row and Enter continues. `toggled` carries the row's key."""

    toggled = Signal(str)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() == Qt.Key.Key_Space and self.current_key():
            self.toggled.emit(self.current_key())
        else:
            super().keyPressEvent(event)

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Treat a double click as two clicks."""
        self.mousePressEvent(event)

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        super().mouseReleaseEvent(event)
        index = self.indexAt(event.position().toPoint())
        if event.button() == Qt.MouseButton.LeftButton and index.isValid():
            self.toggled.emit(self.tree_model.key(index))


class SshHostsDialog(DialogFrame):
    """Lets the user select SSH hosts. Show it with `open()`. `hosts_selected` carries a tuple of their aliases."""

    hosts_selected = Signal(object)

    def __init__(self, jobs: JobRunner, parent: QWidget | None = None) -> None:
        about = _("Select the machines that belong to the cluster")
        super().__init__(_("Hosts in ~/.ssh/config"), about, profile=None, size=_SIZE, parent=parent)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        self._hosts: tuple[ConfiguredHost, ...] = ()
        self._selected: set[str] = set()
        columns = [(_("Host"), STRETCH), (_("Address"), 220), (_("User"), 110), (_("File"), 130)]
        # `hide_below_width` maps a column to the table width that it needs
        self.tree = _HostTree(
            columns, flat=True, hide_below_width={3: 640, 2: 520}, accessible_name=_("Hosts"), sort_by_severity=False
        )
        self.filter = SearchField(_("Filter hosts"), 260)
        self._stack = ContentStack(self.tree, _("Reading ~/.ssh/config…"))
        self._count = Label("", "caption", "text_secondary")
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.continue_button = button(_("Continue…"), "primary", on_click=self.accept)
        head = as_widget(row(self.filter, FLEXIBLE_SPACE, self._count, margins=(12, 8, 16, 8)))
        body = Panel(col(head, Separator(), stretched(self._stack), gap=0, margins=(1, 1, 1, 8)))
        footer = row(FLEXIBLE_SPACE, self.cancel_button, self.continue_button, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(stretched(body), gap=0, margins=(24, 16, 24, 16)), footer)
        self.filter.textChanged.connect(self.tree.set_filter)
        self.filter.down_pressed.connect(self.tree.setFocus)
        self.tree.toggled.connect(self.toggle)
        self.tree.row_activated.connect(self._on_enter)
        self._stack.retry_requested.connect(self.refresh)
        self._update()
        self.refresh()

    @property
    def selected(self) -> tuple[str, ...]:
        return tuple(host.alias for host in self._hosts if host.alias in self._selected)

    def refresh(self) -> None:
        self._stack.show_loading()
        self._jobs.submit_unlisted(self, configured_hosts, on_done=self._on_read, on_failed=self._stack.show_failed)

    def _on_read(self, loaded: tuple[ConfiguredHost, ...]) -> None:
        self._hosts = loaded
        if loaded:
            self._stack.show_content()
        else:
            text = _("The file is empty or contains only patterns. Go back and enter the nodes manually.")
            self._stack.show_empty("server", _("No hosts in ~/.ssh/config"), text)
        self._update()
        self.filter.setFocus(Qt.FocusReason.OtherFocusReason)

    def toggle(self, alias: str) -> None:
        """Select or deselect a host."""
        self._selected ^= {alias}
        self._update()

    def _on_enter(self, alias: str) -> None:
        if not self._selected:
            self.toggle(alias)
        self.accept()

    def _update(self) -> None:
        self.tree.update_rows([_host_row(host, host.alias in self._selected) for host in self._hosts])
        n = len(self._selected)
        self._count.set_text(ngettext("{n} host selected", "{n} hosts selected", n).format(n=n))
        self.continue_button.set_enabled(bool(n), disabled_reason=_("Select at least one host"))

    def accept(self) -> None:
        if self._selected:
            super().accept()
            self.hosts_selected.emit(self.selected)


def _host_row(host: ConfiguredHost, is_selected: bool) -> Row:
    icon, state_text, state = ("square-check", _("selected"), "info") if is_selected else ("square", "", "")
    address, user = (Cell(printable(text) or "—") for text in (host.address, host.user))
    name = Cell(text=printable(host.alias), kind=CellKind.NAME, icon=icon, secondary_text=state_text, state=state)
    return Row(host.alias, (name, address, user, Cell(host.file.name, color_role="text_muted")))
