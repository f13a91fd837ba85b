"""The Keys tab: the live key tree and the panel for the selected key."""

from PySide6.QtCore import QModelIndex, QPoint, QSignalBlocker, Qt, QTimer
from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.core.clock import live_label
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.units import short_time
from nasclustergui.keyvalue.actions import folder_actions, key_actions
from nasclustergui.keyvalue.keys import schema
from nasclustergui.keyvalue.keys.view.editor import KeyEditor
from nasclustergui.keyvalue.keys.view.handlers import KeyActionHandlers
from nasclustergui.keyvalue.keys.view.items import ItemKind, TreeItem, ancestors
from nasclustergui.keyvalue.keys.view.loader import KeyTreeLoader, KeyWatcher
from nasclustergui.keyvalue.keys.view.panel import KeyPanel
from nasclustergui.keyvalue.keys.view.preview_cache import PreviewCache
from nasclustergui.keyvalue.keys.view.search import KeySearchView
from nasclustergui.keyvalue.keys.view.table import KeyTable
from nasclustergui.keyvalue.keys.view.table_model import KeyTableModel
from nasclustergui.keyvalue.section import AnyKeyReader, KeyValueSection
from nasclustergui.remote.keyvalue.types import WatchEvent
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.menus import MenuGroups, build_menu
from nasclustergui.ui.pages.section import build_splitter, tool_button
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Badge, ContentStack, button, col, stretched

FADE_MS = 500
_CONFIG_PREFIX = b"/cluster/config/"
_MAX_EXPANDED_SECTIONS = 8
_INITIALLY_EXPANDED = (b"/cluster/", _CONFIG_PREFIX)  # the cluster's own keys are expanded initially


class KeysSection(KeyValueSection):
    filter_placeholder = N_("Search keys")

    def __init__(self, reader: AnyKeyReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.model = KeyTableModel(self.location, self)
        self.model.tree.skips_folder_highlight = schema.is_heartbeat_key
        self.table = KeyTable(self.model)
        self.table_menu = self.table.table_menu
        self.previews = PreviewCache(reader, self)
        self.model.get_value_preview = self.previews.text
        self.loader = KeyTreeLoader(reader, self.model.tree, self.table, self.previews)
        self.watcher = KeyWatcher(reader, self)
        self.key_editor = KeyEditor(self)
        self.handlers = KeyActionHandlers(self, self.key_editor, self.reload_folder)
        self.key_actions = ActionSet(self, key_actions(), handlers=self.handlers.by_id, current_row=self._key_row)
        self.folder_actions = ActionSet(
            self, folder_actions(), handlers=self.handlers.by_id, current_row=self._folder_row
        )
        self.model.unsaved_keys = self.key_editor.drafts
        self.panel = KeyPanel(self.key_editor, self.create_new)
        self.search = KeySearchView(reader, self.previews)
        self.live_badge = Badge(DisplayState.UNKNOWN, _("Connecting"), tinted_background=False)
        self.new_button = tool_button(_("New key…"), "plus", self.create_new)
        self._compose()
        self._to_expand: list[bytes] = list(_INITIALLY_EXPANDED)  # folders to expand once they are loaded
        self._sections_expanded = False
        self._target_key: bytes | None = None  # a key to select once its row is loaded
        self._fade_timer = QTimer(self)
        self._fade_timer.setInterval(FADE_MS)
        self._fade_timer.timeout.connect(self._fade)
        self._connect()

    def _compose(self) -> None:
        self.left_pane = QStackedWidget()
        self.left_pane.addWidget(self.table)
        self.left_pane.addWidget(self.search)
        self._first_key_button = button(_("New key…"), icon="plus", on_click=self.create_new)
        self.stack = ContentStack(
            build_splitter({self.left_pane: 6, self.panel: 5}, horizontal=True), _("Reading the keys…")
        )
        refresh_button = tool_button(_("Refresh"), "refresh-cw", self.loader.restart, "quiet")
        self.action_bar: ActionBar = ActionBar(
            [refresh_button, self.new_button], menu=self._menu_groups, left_widgets=[self.live_badge]
        )
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.table)

    def _connect(self) -> None:
        table = self.table
        panel = self.panel
        key_editor = self.key_editor
        table.folder_toggled.connect(self._toggle)
        table.retry_requested.connect(self.loader.load)
        table.current_changed.connect(self._on_current_changed)
        table.key_activated.connect(lambda _entry: panel.value_editor.setFocus())
        table.delete_requested.connect(lambda entry: None if entry.is_folder else key_editor.propose_delete(entry.path))
        table.menu_requested.connect(self._on_menu)
        self.loader.ranges_read.connect(self._on_ranges_read)
        self.loader.failed.connect(lambda error: self.stack.show_failed(error, self.watcher.last_contact or None))
        self.loader.loaded.connect(self._on_loaded)
        self.loader.page_failed.connect(self._on_page_failed)
        self.watcher.events_received.connect(self._on_events)
        self.watcher.events_missed.connect(self._on_missed)
        self.watcher.state_changed.connect(self._show_state)
        self.search.key_selected.connect(key_editor.select)
        self.search.tree.set_context_menu_factory(lambda _row: build_menu(self._menu_groups(), self))
        self.search.key_activated.connect(self.go_to)
        key_editor.changed.connect(self.table.viewport().update)
        panel.value_editor.edited.connect(self.table.viewport().update)
        self.stack.retry_requested.connect(self.loader.restart)

    # ---- Called by the page

    def on_shown(self) -> None:
        """Load the tree on the first visit, and resume watching on later ones."""
        self._fade_timer.start()
        if self.loader.readable_ranges is None:
            self.stack.show_loading(_("Waiting for {store}").format(store=self.location.label))
            self.loader.restart()
        else:
            self.watcher.start()
            self.key_editor.refresh_soon()

    def on_hidden(self) -> None:
        """Stop watching. Changes made in the meantime are delivered on the next visit."""
        self._fade_timer.stop()
        self.watcher.stop()
        self.search.stop()

    shut_down = on_hidden

    def set_filter(self, text: str) -> None:
        text = text.strip()
        readable = self.loader.readable_ranges
        self.search.set_text(text, readable.ranges if readable is not None else ())
        self.left_pane.setCurrentWidget(self.search if text else self.table)
        self.setFocusProxy(self.search.tree if text else self.table)
        if not text:
            self._on_current_changed(self.table.current())

    def select(self, key: str) -> None:
        self.go_to(self.location.full_key(key))

    def create_new(self) -> None:
        """Ask for a new key in the selected folder."""
        entry = self.table.current()
        self.handlers.open_new_key_dialog(_CONFIG_PREFIX if entry is None else entry.path)

    def go_to(self, key: bytes) -> None:
        """Expand the folders above a key and select it."""
        self._target_key = key
        self._reveal_target()

    # ---- Loading

    def reload_folder(self, prefix: bytes) -> None:
        """Reload the loaded part of a folder."""
        if (folder := self.model.tree.folder(prefix)) is not None:
            folder.key_count = None
            self.loader.reload(folder)
            self.loader.load_visible_soon()

    def _on_ranges_read(self) -> None:
        readable = self.loader.readable_ranges
        assert readable is not None
        self.watcher.set_ranges(readable.ranges, readable.revision)
        if self.isVisible():
            self.watcher.start()
        if self.search.text:
            self.search.set_text(self.search.text, readable.ranges)
        self._show_state()

    def _on_loaded(self) -> None:
        self._show_stack()
        tree = self.model.tree
        for prefix in tuple(self._to_expand):
            if (folder := tree.folder(prefix)) is not None and prefix in self._to_expand:
                self._to_expand.remove(prefix)
                if not folder.expanded:
                    self._toggle(folder)
        self._expand_config_sections()
        self._reveal_target()

    def _expand_config_sections(self) -> None:
        """Expand the first few folders of the cluster's configuration once, so that its values are in view."""
        config = self.model.tree.folder(_CONFIG_PREFIX)
        if self._sections_expanded or config is None or config.children is None:
            return
        self._sections_expanded = True
        for folder in [child for child in config.children if child.is_folder][:_MAX_EXPANDED_SECTIONS]:
            if not folder.expanded:
                self._toggle(folder)

    def _show_stack(self) -> None:
        """Show the tree, or the empty state if there are no keys."""
        root = self.model.tree.root
        if root.children or root.next_page_start is not None:
            if self.stack.current_view_name() != "content":
                self.stack.show_content()
        elif root.children is not None and self.stack.current_view_name() != "empty":
            self._show_empty()

    def _show_empty(self) -> None:
        readable = self.loader.readable_ranges
        if readable is not None and not readable.unrestricted:
            self.stack.show_empty("lock", _("No readable keys"), readable.restriction_text(), [self._first_key_button])
            return
        title = _("{store} contains no keys yet").format(store=self.location.label)
        explanation = _(
            "Nodes and their services store shared configuration here. Each node writes its own keys when it joins."
        )
        self.stack.show_empty("key-round", title, explanation, [self._first_key_button])

    def _on_page_failed(self) -> None:
        """If the path to the target key failed to load, show the key in the panel, which reports the error."""
        if self._target_key is not None and not self._target_key.endswith(b"/"):
            self._show_without_row(self._target_key)

    def _show_without_row(self, key: bytes) -> None:
        blocker = QSignalBlocker(self.table)  # show the key in the panel without selecting a row
        self.table.setCurrentIndex(QModelIndex())
        blocker.unblock()
        self.key_editor.select(key)

    def _toggle(self, folder: TreeItem) -> None:
        if folder.expanded:
            self.model.tree.collapse(folder)
            return
        self.model.tree.expand(folder)
        if folder.children is None:
            self.loader.load(folder)
        self.loader.load_visible_soon()

    def _reveal_target(self) -> None:
        """Expand the loaded folders on the path to the target key. `_on_loaded` continues as more pages arrive."""
        tree = self.model.tree
        target = self._target_key
        if target is None:
            return
        entry = (tree.folder(target) if target.endswith(b"/") else None) or tree.find_nearest(target)
        if entry is None:
            return
        is_target = entry.path == target
        for folder in reversed(ancestors(entry) if is_target else [entry, *ancestors(entry)]):
            tree.expand(folder)
        if is_target:
            self._target_key = None
            self.table.select(entry)
        elif not entry.has_loaded(target):
            self.loader.load(entry)
        elif not target.endswith(b"/"):
            self._show_without_row(target)  # it does not exist, or its event has not arrived yet

    # ---- Watch events

    def _on_events(self, events: tuple[WatchEvent, ...]) -> None:
        self.previews.apply_events(events)
        self.model.tree.apply_events(events)
        if any(event.kv.key == self.key_editor.key for event in events):
            self.key_editor.refresh_soon()
        self.loader.load_visible_soon()
        self._show_stack()
        if self._target_key is not None:
            self._reveal_target()

    def _on_missed(self, revision: int) -> None:
        folders = self.model.tree.record_gap(revision)
        if self.location.is_consul:  # restoring a snapshot lowers Consul's indexes
            self.previews.clear()
            for folder in folders:
                folder.forget_revisions()
        for folder in folders:
            self.loader.reload(folder)
        self.key_editor.refresh_soon()

    def _fade(self) -> None:
        self.model.tree.expire_highlights()
        self.watcher.restart_if_ended()

    def _show_state(self) -> None:
        if since := self.watcher.disconnected_since:
            self.live_badge.set_state(
                DisplayState.STALE, _("No updates since {time}").format(time=short_time(since)), tinted_background=True
            )
            self.live_badge.setToolTip(self.watcher.error)
        elif self.watcher.is_connected:
            self.live_badge.set_state(DisplayState.OK, live_label(), tinted_background=False)
            self.live_badge.setToolTip(_("Changes appear here as they happen."))
        readable = self.loader.readable_ranges
        self.action_bar.set_status(readable.restriction_text() if readable is not None else "")

    # ---- Selection and menus

    def _on_current_changed(self, entry: TreeItem | None) -> None:
        if self.left_pane.currentWidget() is not self.table:
            return
        if entry is not None:  # a cleared selection does not cancel a pending `go_to`
            self._target_key = None
        folder = entry if entry is not None and entry.is_folder else None
        self.panel.show_folder(folder)
        self.key_editor.select(entry.path if entry is not None and entry.kind is ItemKind.KEY else None)

    def _on_menu(self, _entry: TreeItem, position: QPoint) -> None:
        menu = build_menu(self._menu_groups(), self)
        self.table.table_menu.add_to(menu)
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        menu.popup(position)

    def _key_row(self) -> Row | None:
        key = self.key_editor.key
        return None if key is None else Row("key", cells=(), data=key)

    def _folder_row(self) -> Row | None:
        entry = self.table.current() if self.left_pane.currentWidget() is self.table else None
        return Row("folder", cells=(), data=entry.path) if entry is not None and entry.is_folder else None

    def _menu_groups(self) -> MenuGroups:
        """Return the actions on the selected key or folder."""
        action_set = self.folder_actions if self.key_editor.key is None else self.key_actions
        action_set.update()
        return action_set.menu_groups() or [[self.new_button]]
