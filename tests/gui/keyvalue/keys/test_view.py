"""Tests of the Keys tab with an in-memory store: tree, watch, editing, merging and search."""

from collections.abc import Callable
from typing import Any

import pytest
from PySide6.QtCore import QObject, Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.keyvalue.keys.dialogs import KeyNameDialog, MergeDialog, exact_text
from nasclustergui.keyvalue.keys.values import MergeSide, ValueFormat
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.keyvalue.keys.view.table_model import VALUE_COLUMN
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd import keyspace
from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.widgets.parts import Button
from tests.support.etcd_range_client import RangeClient

Key = Qt.Key
CONFIG = b"/cluster/config/"


class SynchronousReader(EtcdReader):
    """Reads synchronously from an in-memory store. If `down` is set, every read fails with it."""

    def __init__(self, client: RangeClient) -> None:
        super().__init__(Profile("lab", (NodeProfile("node1", "10.0.0.1"),)))
        self.store = EtcdKeySpace(client)
        self.down: NasError | None = None

    def read(
        self,
        owner: QObject,
        work: Callable[[Any, Job], Any],
        on_done: Callable[[Any], object],
        on_failed: Callable[[NasError], object],
    ) -> Job:
        job = Job("read", unlisted=True)
        try:
            if self.down is not None:
                raise self.down
            found = work(self.store, job)
        except NasError as error:
            on_failed(error)
        else:
            on_done(found)
        return job


class FakeWatch:
    """Replaces `watch_range`. Tests call `on_events` and `on_state` to simulate etcd."""

    instances: list[FakeWatch] = []  # noqa: RUF012 - emptied by the fixture

    def __init__(self, _client: object, _start: bytes, _end: bytes, on_events: Any, on_state: Any, start: int) -> None:
        self.on_events = on_events
        self.on_state = on_state
        self.start = start
        self.stopped = False
        self.ended = False
        FakeWatch.instances.append(self)
        on_state(WatchState(WatchStateKind.CONNECTED, "https://a", start))

    def stop(self) -> None:
        self.stopped = True


class KeysTabHarness:
    """The Keys tab with its store, and helpers that act as another client."""

    def __init__(self, section: KeysSection, client: RangeClient, reader: SynchronousReader, qtbot: QtBot) -> None:
        self.section = section
        self.client = client
        self.reader = reader
        self.qtbot = qtbot
        self.holder: QWidget | None = None  # keeps the parent widget alive
        self.plans: list[Plan] = []
        self.commands: list[str] = []
        section.plan_proposed.connect(self.plans.append)
        section.command_requested.connect(self.commands.append)

    @property
    def watch(self) -> FakeWatch:
        return FakeWatch.instances[-1]

    def paths(self) -> list[str]:
        return [entry.path.decode() for entry in self.section.model.tree.rows if entry.kind is not ItemKind.PLACEHOLDER]

    def put(self, key: bytes, value: bytes, lease: int = 0) -> None:
        self.watch.on_events((WatchEvent(EventKind.PUT, self.client.put(key, value, lease)),))
        self.wait_until_idle()

    def delete(self, key: bytes) -> None:
        self.watch.on_events((WatchEvent(EventKind.DELETE, self.client.delete(key)),))
        self.wait_until_idle()

    def wait_until_idle(self) -> None:
        """Wait until all events are delivered and all reads have finished."""
        section = self.section
        timers = (section.key_editor._debounce, section.loader._timer)

        def is_idle() -> bool:
            return not section.watcher._messages and not any(timer.isActive() for timer in timers)

        self.qtbot.wait(10)
        self.qtbot.waitUntil(is_idle)

    def select_key(self, key: bytes) -> None:
        self.section.select(key.decode())
        self.qtbot.waitUntil(lambda: self.section.key_editor.key == key and self.section.key_editor.details is not None)

    def type_value(self, text: str) -> None:
        area = self.section.panel.value_editor.text_area
        area.selectAll()
        area.insertPlainText(text)
        self.section.panel.value_editor._validate()

    def entry(self, path: bytes) -> TreeItem:
        return next(entry for entry in self.section.model.tree.rows if entry.path == path)


@pytest.fixture
def make(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Callable[..., KeysTabHarness]:
    FakeWatch.instances.clear()
    monkeypatch.setattr(keyspace, "watch_range", FakeWatch)

    def build(keys: dict[bytes, bytes], allowed: list[tuple[bytes, bytes]] | None = None) -> KeysTabHarness:
        client = RangeClient(keys, allowed)
        reader = SynchronousReader(client)
        holder = QWidget()
        qtbot.addWidget(holder)
        section = KeysSection(reader, holder)
        section.resize(1100, 640)
        holder.resize(1100, 640)
        holder.show()
        world = KeysTabHarness(section, client, reader, qtbot)
        world.holder = holder
        world.wait_until_idle()
        return world

    return build


KEYS = {
    CONFIG + b"smb/workgroup": b"WORKGROUP",
    CONFIG + b"nfs/version": b"4.2",
    b"/cluster/nodes/n1/status": b"online",
    b"/other": b"1",
}


def test_initial_folders_are_expanded_and_keyboard_navigates(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    assert world.paths() == [
        "/cluster/",
        "/cluster/config/",
        *(f"/cluster/config/{name}" for name in ("nfs/", "nfs/version", "smb/", "smb/workgroup")),
        "/cluster/nodes/",
        "/other",
    ]
    table = world.section.table
    table.select(world.entry(CONFIG + b"smb/"))
    QTest.keyClick(table, Key.Key_Left)
    QTest.keyClick(table, Key.Key_Right)
    world.wait_until_idle()
    QTest.keyClick(table, Key.Key_Right)
    assert table.current() is world.entry(CONFIG + b"smb/workgroup")
    QTest.keyClick(table, Key.Key_C, Qt.KeyboardModifier.ControlModifier)
    assert QGuiApplication.clipboard().text() == "/cluster/config/smb/workgroup"
    QTest.keyClick(table, Key.Key_Left)
    QTest.keyClick(table, Key.Key_Left)
    assert CONFIG.decode() + "smb/workgroup" not in world.paths()
    assert world.entry(b"/cluster/").key_count == 3
    said = str(world.section.model.data(world.section.model.index(0, 0), 11))
    assert said == "/cluster/, folder, expanded, 3 keys, level 1"


def test_key_selected_before_loading_is_found(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    world.section.select((CONFIG + b"smb/workgroup").decode())
    world.section.set_filter("")  # as the page does whenever it is shown
    world.wait_until_idle()
    assert world.section.key_editor.key == CONFIG + b"smb/workgroup"
    fresh = KeysSection(world.reader, world.holder)
    fresh.select((CONFIG + b"smb/workgroup").decode())
    fresh.set_filter("")
    fresh.show()
    world.qtbot.waitUntil(lambda: fresh.key_editor.key == CONFIG + b"smb/workgroup")


def test_empty_store_offers_creating_a_key(make: Callable[..., KeysTabHarness]) -> None:
    world = make({})
    assert world.section.stack.current_view_name() == "empty"
    first = world.section.stack._empty_placeholder
    assert first is not None
    (new,) = (each for each in first.findChildren(Button) if each.text() == "New key…")
    world.qtbot.mouseClick(new, Qt.MouseButton.LeftButton)
    dialog = world.section.dialog
    assert isinstance(dialog, KeyNameDialog)
    dialog.reject()
    world.put(b"/a", b"1")
    assert world.section.stack.current_view_name() == "content"
    assert world.paths() == ["/a"]


def test_failed_page_shows_error_and_can_be_retried(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    world.reader.down = StoreError("etcd has no leader.", hint="Start a member.")
    section = world.section
    section._toggle(world.entry(b"/cluster/nodes/"))
    more = section.model.tree.rows[section.model.tree.row_of(world.entry(b"/cluster/nodes/")) + 1]
    assert more.kind is ItemKind.PLACEHOLDER
    assert "etcd has no leader." in str(section.model.data(section.model.index(section.model.tree.row_of(more), 0)))
    world.reader.down = None
    section.table.select(more)
    QTest.keyClick(section.table, Key.Key_Return)
    assert "/cluster/nodes/n1/" in world.paths()


def test_remote_changes_are_highlighted_and_selection_is_kept(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    section = world.section
    world.select_key(CONFIG + b"smb/workgroup")
    chosen = section.table.current()
    world.put(CONFIG + b"app/new", b"1")
    world.put(CONFIG + b"smb/a", b"1")
    assert section.table.current() is chosen
    assert world.entry(CONFIG + b"app/").highlight is ItemHighlight.ADDED
    assert world.entry(b"/cluster/").key_count == 5
    world.put(CONFIG + b"smb/workgroup", b"HOME")
    assert exact_text(section.panel.value_editor.text_area) == "HOME"
    world.delete(CONFIG + b"smb/a")
    assert world.entry(CONFIG + b"smb/a").highlight is ItemHighlight.DELETED
    section.model.tree.expire_highlights(now=1e12)
    assert "/cluster/config/smb/a" not in world.paths()
    assert world.entry(b"/cluster/").key_count == 4
    world.put(b"/cluster/nodes/n1/last_heartbeat", b"now")
    assert world.entry(b"/cluster/nodes/").highlight is ItemHighlight.NONE  # heartbeats are not highlighted


def test_broken_watch_is_shown_and_missed_changes_are_reloaded(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    section = world.section
    assert section.live_badge.label == "Live"
    world.watch.on_state(WatchState(WatchStateKind.LOST, "https://a", 9, "the connection was lost"))
    world.wait_until_idle()
    assert section.live_badge.label.startswith("No updates since ")
    world.client.put(b"/silent", b"1")
    world.client.delete(b"/other")
    world.watch.on_state(WatchState(WatchStateKind.COMPACTED, "https://a", world.client.revision))
    world.watch.on_state(WatchState(WatchStateKind.CONNECTED, "https://a", world.client.revision + 1))
    world.wait_until_idle()
    assert section.live_badge.label == "Live"
    assert world.paths()[-1] == "/silent"


def test_watch_restarts_after_connection_is_closed(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    first = world.watch
    first.ended = True
    world.section._fade()
    world.wait_until_idle()
    assert world.watch is not first
    assert world.section.live_badge.label == "Live"


def test_large_deletion_is_applied_in_batches_exactly_once(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/flat/k%04d" % n: b"" for n in range(1000)})
    section = world.section
    section._toggle(world.entry(b"/flat/"))
    world.qtbot.waitUntil(
        lambda: world.entry(b"/flat/").next_page_start is not None or len(section.model.tree.rows) > 1000
    )
    section.loader.load(world.entry(b"/flat/"))
    world.qtbot.waitUntil(lambda: len(section.model.tree.rows) == 1001)
    gone = tuple(WatchEvent(EventKind.DELETE, world.client.delete(b"/flat/k%04d" % n)) for n in range(900))
    world.watch.on_events(gone)
    section.watcher._on_arrived()
    assert world.entry(b"/flat/").key_count == 800
    section.hide()  # while the events are only partly delivered
    assert world.entry(b"/flat/").key_count == 100
    section.show()
    assert world.watch.start == gone[-1].kv.mod_revision + 1
    section.model.tree.expire_highlights(now=1e12)
    assert world.paths() == ["/flat/", *(f"/flat/k{n:04}" for n in range(900, 1000))]


def test_watch_stops_while_hidden_and_resumes_without_gap(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    first = world.watch
    world.put(b"/seen", b"1")
    world.section.hide()
    assert first.stopped
    kv = world.client.put(b"/unseen", b"1")
    world.section.show()
    assert world.watch is not first
    assert world.watch.start == kv.mod_revision  # the first revision that was not delivered
    world.watch.on_events((WatchEvent(EventKind.PUT, kv),))
    world.wait_until_idle()
    assert world.paths()[-1] == "/unseen"


def test_only_valid_values_can_be_saved(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    world.select_key(CONFIG + b"smb/workgroup")
    panel = world.section.panel
    assert not panel.save_button.isEnabled()
    world.type_value("A GROUP")
    assert not panel.save_button.isEnabled()
    assert "space" in panel.save_button.toolTip()
    world.type_value("HOME")
    panel.save_button.click()
    assert [plan.title for plan in world.plans] == ["Save /cluster/config/smb/workgroup"]
    world.select_key(CONFIG + b"nfs/version")
    world.select_key(CONFIG + b"smb/workgroup")
    row = world.section.model.tree.row_of(world.entry(CONFIG + b"smb/workgroup"))
    assert world.section.model.cell(world.section.model.index(row, 0)).secondary_text == "unsaved"
    assert exact_text(panel.value_editor.text_area) == "HOME"  # the draft survives selecting other keys
    world.put(CONFIG + b"smb/workgroup", b"HOME")
    assert not world.section.key_editor.drafts


def test_conflicting_edit_is_merged_and_proposed(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/list": b"a\nb\nc\n"})
    world.select_key(b"/list")
    world.type_value("a\nB\nc\nd\n")
    world.put(b"/list", b"a\nb2\nc\n")
    panel = world.section.panel
    assert panel.banner.isVisible()
    assert panel.banner.title() == "Another client has changed this key"
    assert exact_text(panel.value_editor.text_area) == "a\nB\nc\nd\n"
    panel.save_button.click()
    dialog = world.section.dialog
    assert isinstance(dialog, MergeDialog)
    assert (dialog.unresolved_count(), dialog.review_button.isEnabled()) == (1, False)
    dialog.resolve(MergeSide.BOTH)
    assert exact_text(dialog.result_edit) == "a\nB\nb2\nc\nd\n"
    assert not world.plans
    dialog.review_button.click()
    (plan,) = world.plans
    assert "a\\nB\\nb2\\nc\\nd\\n" in plan.steps[0].command_text
    assert f'mod("/list") = "{world.client.kvs[b"/list"].mod_revision}"' in plan.steps[0].command_text


def test_binary_conflict_keeps_theirs_or_mine(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/bin": b"\x00\x01"})
    world.select_key(b"/bin")
    world.type_value("00 02")
    world.put(b"/bin", b"\x00\x03")
    world.section.panel.save_button.click()
    dialog = world.section.dialog
    assert isinstance(dialog, MergeDialog)
    assert dialog.merged is None
    dialog.theirs_button.click()
    assert not world.section.key_editor.drafts
    assert exact_text(world.section.panel.value_editor.text_area).startswith("00 03")
    world.type_value("00 04")
    world.put(b"/bin", b"\x00\x05")
    world.section.panel.save_button.click()
    again = world.section.dialog
    assert isinstance(again, MergeDialog)
    again.mine_button.click()
    assert '"\\x00\\x04"' in world.plans[0].steps[0].command_text


def test_deleted_key_can_be_recreated(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    world.select_key(b"/other")
    world.type_value("mine")
    world.delete(b"/other")
    assert world.section.panel.banner.title() == "This key no longer exists"
    world.section.panel.save_button.click()
    assert [plan.title for plan in world.plans] == ["Create /other"]


def test_switching_format_does_not_change_the_value(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/json": b'{"a":1}', b"/bin": b"\xff"})
    world.select_key(b"/json")
    editor = world.section.panel.value_editor
    assert exact_text(editor.text_area) == '{\n  "a": 1\n}'
    for form in (ValueFormat.BINARY, ValueFormat.TEXT, ValueFormat.JSON):
        editor.format_box.setCurrentIndex(editor.format_box.findData(form))
        editor.format_box.activated.emit(editor.format_box.currentIndex())
        assert not world.section.key_editor.drafts
    world.select_key(b"/bin")
    editor.format_box.setCurrentIndex(editor.format_box.findData(ValueFormat.TEXT))
    editor.format_box.activated.emit(editor.format_box.currentIndex())
    assert editor.format_box.currentData() == ValueFormat.BINARY


def test_create_rename_and_delete_from_menus(
    make: Callable[..., KeysTabHarness], monkeypatch: pytest.MonkeyPatch
) -> None:
    world = make(KEYS)
    section = world.section
    section.create_new()
    dialog = section.dialog
    assert isinstance(dialog, KeyNameDialog)
    dialog.key.setText("/cluster/config/nfs/version2")
    dialog.value_edit.setPlainText("x")
    dialog.accept()
    assert world.plans[-1].title == "Create /cluster/config/nfs/version2"
    section.select("/other")
    menu = section.action_bar.actions_button.filled_menu()
    entries = {entry.text(): entry for entry in menu.actions()}
    entries["History…"].trigger()
    assert world.commands == ["config.changes:history:/other"]
    entries["Rename…"].trigger()
    renaming = section.dialog
    assert isinstance(renaming, KeyNameDialog)
    renaming.key.setText("/renamed")
    renaming.accept()
    assert world.plans[-1].title == "Rename /other to /renamed"
    entries["Duplicate…"].trigger()
    section.dialog.accept()
    assert world.plans[-1].title == "Create /other-copy"
    section.key_editor.propose_delete(b"/other")
    assert world.plans[-1].title == "Delete /other"
    section.key_editor.propose_delete(b"/gone")
    errors = [widget for widget in section.window().findChildren(ErrorDialog) if widget.isVisible()]
    assert [error.windowTitle() for error in errors] == ["Operation failed"]


def test_search_finds_and_selects_a_key(make: Callable[..., KeysTabHarness]) -> None:
    world = make(KEYS)
    section = world.section
    section.set_filter("NFS")
    world.qtbot.waitUntil(lambda: section.search.progress.done and bool(section.search.progress.hits))
    assert section.search.status_label.text() == "1 key found"
    section.search.tree.setCurrentIndex(section.search.tree.tree_model.index(0, 0))
    assert section.key_editor.key == CONFIG + b"nfs/version"
    section.search.values_box.setChecked(True)
    section.set_filter("workgr")
    world.qtbot.waitUntil(lambda: len(section.search.progress.hits) == 1)
    section.set_filter("")
    assert section.left_pane.currentWidget() is section.table


def shown_value(world: KeysTabHarness, key: bytes) -> str:
    return world.section.model.cells(world.entry(key))[VALUE_COLUMN].text


def test_tree_shows_live_values_and_masks_secrets(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/name": b"first\nline", b"/password": b"hunter2", b"/login": b'{"password": "hunter2"}'})
    world.qtbot.waitUntil(lambda: shown_value(world, b"/name") == "first line")
    assert shown_value(world, b"/password") == SECRET_MASK
    assert shown_value(world, b"/login") == '{"password": "***"}'
    world.put(b"/name", b"second")
    assert shown_value(world, b"/name") == "second"
    assert "hunter2" not in repr(list(world.section.model.exported_rows()))


def test_unreadable_value_is_requested_only_once(make: Callable[..., KeysTabHarness]) -> None:
    world = make({b"/name": b"first"})
    world.reader.down = StoreError("No etcd endpoint is reachable.")
    world.put(b"/new", b"value")
    world.qtbot.waitUntil(lambda: shown_value(world, b"/new") == "—")
    world.wait_until_idle()


@pytest.mark.parametrize(("text", "masked"), [("/app/", "postgres://app:***@db/app"), ("hunter", SECRET_MASK)])
def test_search_hits_show_values_and_mask_secrets(make: Callable[..., KeysTabHarness], text: str, masked: str) -> None:
    world = make({b"/app/database": b"postgres://app:hunter2@db/app", b"/app/name": b"hunter's lodge"})
    world.section.search.values_box.setChecked(True)
    world.section.set_filter(text)
    model = world.section.search.tree.tree_model

    def shown_values() -> list[str]:
        rows = (model.row(model.index(number, 0)) for number in range(model.rowCount()))
        return [row.cells[1].text for row in rows if row is not None]

    world.qtbot.waitUntil(lambda: shown_values() == [masked, "hunter's lodge"])


def test_painting_a_large_tree_queries_only_visible_rows(qtbot: QtBot, make: Callable[..., KeysTabHarness]) -> None:
    """Painting queries only the visible rows, however many there are."""
    world = make({b"/flat/k%06d" % n: b"" for n in range(20_000)})
    section = world.section
    folder = world.entry(b"/flat/")
    section._toggle(folder)
    bar = section.table.verticalScrollBar()

    def all_read() -> bool:
        bar.setValue(bar.maximum())
        return folder.next_page_start is None and not folder.loading

    qtbot.waitUntil(all_read, timeout=20_000)
    assert len(section.model.tree.rows) == 20_001
    asked = 0
    plain = section.model.cell

    def counted(index: Any) -> Any:
        nonlocal asked
        asked += 1
        return plain(index)

    section.model.cell = counted  # type: ignore[method-assign]
    section.table.viewport().grab()
    assert 0 < asked < 200
