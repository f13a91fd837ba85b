"""Tests of the Changes tab with an in-memory store."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.changes.view.live import LiveFeedView
from nasclustergui.keyvalue.changes.view.widgets import DiffView
from nasclustergui.keyvalue.prefixes.archive import save_archive
from nasclustergui.keyvalue.prefixes.read import export_prefix
from nasclustergui.remote.keyvalue.types import Put, WatchState, WatchStateKind
from nasclustergui.subsystems.etcd.changes.view.history import select_only
from nasclustergui.subsystems.etcd.page import ConfigurationPage
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.etcd_history_store import HistoryStore

TIMEOUT_MS = 5000
WORKGROUP = "/cluster/config/smb/workgroup"


def diff_text(view: DiffView) -> str:
    """Return the text of both sides of the diff."""
    return "\n--\n".join(side.toPlainText() for side in view.sides)


@pytest.fixture
def store() -> HistoryStore:
    made = HistoryStore()
    made.put(WORKGROUP, "OLD")
    made.put(WORKGROUP, "WORKGROUP")
    made.put("/cluster/config/nfs/version", "4.2")
    made.put("/cluster/nodes/node1/ip", "10.0.0.1", lease=7)
    return made


@pytest.fixture
def reader(store: HistoryStore) -> Iterator[EtcdReader]:
    jobs = JobRunner()
    yield EtcdReader(Profile("fra-storage", ()), jobs, lambda: store.store)
    jobs.close()


@pytest.fixture
def page(qtbot: QtBot, reader: EtcdReader) -> Iterator[ConfigurationPage]:
    page = ConfigurationPage(reader)
    qtbot.addWidget(page)
    page.resize(1216, 700)
    page.run_action("config.changes")
    page.show()
    live = page.change_views.live
    qtbot.waitUntil(
        lambda: live.feed.status.is_live and live.stack.current_view_name() == "content", timeout=TIMEOUT_MS
    )
    yield page
    page.shut_down()


def collect_plans(page: ConfigurationPage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def feed_rows(page: ConfigurationPage) -> list[list[str]]:
    page.change_views.live._on_tick()
    model = page.change_views.live.tree.tree_model
    found = [model.row(model.index(n, 0)) for n in range(model.rowCount())]
    return [[cell.text for cell in row.cells[1:]] for row in found if row is not None]


def test_changes_appear_newest_first(page: ConfigurationPage, store: HistoryStore) -> None:
    store.put(WORKGROUP, "OFFICE")
    store.put("/elsewhere", "x")
    store.delete("/cluster/config/nfs/version")
    assert feed_rows(page) == [
        ["Deleted", "/cluster/config/nfs/version", "4.2 → —", "8"],
        ["Changed", WORKGROUP, "WORKGROUP → OFFICE", "6"],
    ]
    assert page.change_views.live.badge.label == "Live"
    assert "2 changes" in page.change_views.live.summary_label.text()


def test_pause_loses_no_changes(page: ConfigurationPage, store: HistoryStore, output: Path) -> None:
    store.put(WORKGROUP, "A")
    assert len(feed_rows(page)) == 1
    page.change_views.live.pause_button.click()
    for n in range(3):
        store.put(WORKGROUP, str(n))
    assert len(feed_rows(page)) == 1
    assert (page.change_views.live.badge.label, "3 new changes." in page.change_views.live.status_label.text()) == (
        "Paused",
        True,
    )
    page.change_views.live.pause_button.click()
    assert len(feed_rows(page)) == 4


def test_heartbeats_are_hidden_by_default(page: ConfigurationPage, store: HistoryStore) -> None:
    for n in range(5):
        store.put("/cluster/nodes/node1/last_heartbeat", str(n))
    assert [row[0] for row in feed_rows(page)] == ["Created"]
    assert "4 heartbeats from 1 node" in page.change_views.live.summary_label.text()
    page.change_views.live.heartbeats_checkbox.setChecked(True)
    assert len(feed_rows(page)) == 5


def test_watch_status_is_shown(page: ConfigurationPage, store: HistoryStore, qtbot: QtBot) -> None:
    store.put(WORKGROUP, "A")
    feed = page.change_views.live.feed
    live = page.change_views.live
    feed.on_state(WatchState(WatchStateKind.LOST, "https://10.0.0.1:2379", 7, "timed out"))
    feed_rows(page)
    assert live.badge.label == "Connection lost"
    assert "timed out. The feed will resume at revision 7 without a gap." in live.status_label.text()
    feed.on_state(WatchState(WatchStateKind.COMPACTED, "https://10.0.0.2:2379", 90))
    feed.on_state(WatchState(WatchStateKind.CONNECTED, "https://10.0.0.2:2379", 91))
    assert feed_rows(page)[0][0] == "Unknown"
    assert live.banner.isVisible()
    assert "changes between revision 7 and 90 cannot be shown" in live.banner.title()
    live._dismiss_gap_banner()
    feed_rows(page)
    assert not live.banner.isVisible()
    store.watches[-1].stop()
    store.put(WORKGROUP, "B")
    page.change_views.live._on_tick()
    qtbot.waitUntil(lambda: len(store.watches) == 2 and live.feed.status.is_live, timeout=TIMEOUT_MS)
    assert live.badge.label in ("Connecting", "Live")


def test_unreachable_etcd_shows_error_and_can_be_retried(qtbot: QtBot, reader: EtcdReader, store: HistoryStore) -> None:
    store.down = StoreError("No etcd endpoint is reachable.")
    out = LiveFeedView(reader)
    qtbot.addWidget(out)
    out.show()
    qtbot.waitUntil(lambda: out.stack.current_view_name() == "failed", timeout=TIMEOUT_MS)
    assert out.badge.label == "No connection"
    store.down = None
    out.stack.retry_requested.emit()
    qtbot.waitUntil(lambda: out.stack.current_view_name() == "content", timeout=TIMEOUT_MS)
    out.shut_down()


def test_watch_runs_while_hidden_and_stops_on_close(page: ConfigurationPage, store: HistoryStore) -> None:
    page.hide()
    store.put(WORKGROUP, "A")
    page.show()
    assert len(feed_rows(page)) == 1
    page.shut_down()
    assert store.watches[0].ended


def test_changing_prefix_resets_the_feed(page: ConfigurationPage, store: HistoryStore, qtbot: QtBot) -> None:
    store.put(WORKGROUP, "A")
    page.change_views.select("watch:/other/")
    qtbot.waitUntil(lambda: len(store.watches) == 2, timeout=TIMEOUT_MS)
    qtbot.waitUntil(lambda: page.change_views.live.feed.status.is_live, timeout=TIMEOUT_MS)
    store.put("/other/x", "1")
    store.put(WORKGROUP, "B")
    assert [row[1] for row in feed_rows(page)] == ["/other/x"]
    assert store.watches[0].ended


def test_old_value_can_be_restored_from_the_feed(page: ConfigurationPage, store: HistoryStore, qtbot: QtBot) -> None:
    plans = collect_plans(page)
    store.put(WORKGROUP, "WRONG")
    feed_rows(page)
    select_only(page.change_views.live.tree, "1")
    assert "~ WORKGROUP" in diff_text(page.change_views.live.diff)
    page.change_views.live.action_set.button("restore").click()
    qtbot.waitUntil(lambda: bool(plans), timeout=TIMEOUT_MS)
    assert page.tabs.current_id == "history"
    assert (plans[0].title, plans[0].risk) == (f"Restore {WORKGROUP}", Risk.CAUTION)


def test_reformatted_json_is_reported_as_same_content(page: ConfigurationPage, store: HistoryStore) -> None:
    store.put("/cluster/x", '{"a": 1, "b": 2}')
    store.put("/cluster/x", '{"b": 2, "a": 1}')
    feed_rows(page)
    select_only(page.change_views.live.tree, "2")
    assert "different formatting" in page.change_views.live.diff.sides[1].accessibleName()


def test_key_history(page: ConfigurationPage, qtbot: QtBot) -> None:
    page.change_views.select(f"history:{WORKGROUP}")
    view = page.change_views.history
    qtbot.waitUntil(lambda: view.history is not None, timeout=TIMEOUT_MS)
    assert view.status_label.text() == "2 versions · complete history"
    assert not view.action_set.button("restore").isEnabled()  # the newest version is the current value
    select_only(view.tree, "2")
    assert view.action_set.button("restore").isEnabled()
    view.tree.selectAll()
    assert diff_text(view.diff).split("\n--\n") == ["~ OLD", "~ WORKGROUP"]
    page.change_views.show_history(b"/nothing")
    qtbot.waitUntil(lambda: view.stack.current_view_name() == "empty" and view.history is not None, timeout=TIMEOUT_MS)


def test_compare_revisions_and_restore_keys(page: ConfigurationPage, store: HistoryStore, qtbot: QtBot) -> None:
    plans = collect_plans(page)
    store.delete("/cluster/config/nfs/version")
    page.change_views.select("compare:/cluster/config/")
    view = page.change_views.compare
    assert page.tabs.current_id == "compare"
    view.compare_button.click()
    assert "Enter the revision" in view.status_label.text()
    view.from_edit.setText("2")
    view.compare_button.click()
    qtbot.waitUntil(lambda: view.comparison is not None, timeout=TIMEOUT_MS)
    assert view.status_label.text() == "1 key differs · 0 are unchanged"
    view.from_edit.setText("4")
    view.compare_button.click()
    qtbot.waitUntil(lambda: view.comparison is not None and view.comparison.from_revision == 4, timeout=TIMEOUT_MS)
    view.action_set.button("restore").click()
    assert plans[0].title == "Restore /cluster/config/nfs/version to revision 4"


def test_export_and_delete(page: ConfigurationPage, qtbot: QtBot, tmp_path: Path) -> None:
    plans = collect_plans(page)
    notices = []
    page.toast_requested.connect(lambda state, text: notices.append((state, text)))
    view = page.change_views.prefixes
    view.backup_folder = tmp_path
    file = tmp_path / "x.json"
    view.ask_export_file = lambda _suggested: str(file)  # type: ignore[method-assign]
    page.change_views.select("export:/cluster/")
    assert page.tabs.current_id == "prefixes"
    qtbot.waitUntil(lambda: bool(notices), timeout=TIMEOUT_MS)
    assert notices[0][1].startswith(f"2 keys exported to {file}")
    assert "1 key with a lease is listed but cannot be imported." in notices[0][1]
    qtbot.waitUntil(lambda: view.stats is not None, timeout=TIMEOUT_MS)
    assert "3 keys under /cluster/" in view.status_label.text()
    view.action_set.button("delete").click()
    view.read()  # a refresh at this moment must not cancel the request
    qtbot.waitUntil(lambda: bool(plans), timeout=TIMEOUT_MS)
    assert (plans[0].confirmation_name, plans[0].risk) == ("/cluster/", Risk.DESTRUCTIVE)
    view.prefix_edit.setText("/none/")
    view.count_button.click()
    qtbot.waitUntil(lambda: view.stats is not None, timeout=TIMEOUT_MS)
    assert not view.action_set.button("delete").isEnabled()


def test_import_preview_is_refreshed_after_a_plan(
    page: ConfigurationPage, store: HistoryStore, reader: EtcdReader, qtbot: QtBot, tmp_path: Path
) -> None:
    plans = collect_plans(page)
    file = tmp_path / "x.json"
    save_archive(file, export_prefix(store.store, b"/cluster/", "fra-storage", 0, Job("t")))
    store.put(WORKGROUP, "OTHER")
    store.put("/cluster/extra", "1")
    view = page.change_views.prefixes
    page.tabs.show_tab("prefixes")
    view.preview(file)
    qtbot.waitUntil(lambda: view.import_view.preview is not None, timeout=TIMEOUT_MS)
    assert view.import_view.status_label.text().startswith("0 new · 1 changed · 1 unchanged · 1 only in etcd")
    view.import_view.review_button.click()
    assert plans[0].risk is Risk.CAUTION
    view.import_view.delete_extra.setChecked(True)
    view.import_view.review_button.click()
    assert plans[1].risk is Risk.DESTRUCTIVE
    store.put(WORKGROUP, "WORKGROUP")
    store.delete("/cluster/extra")
    reader.invalidated.emit()
    qtbot.waitUntil(lambda: not view.import_view.review_button.isEnabled(), timeout=TIMEOUT_MS)
    file.write_text("{}")
    view.import_view.refresh_button.click()
    qtbot.waitUntil(lambda: bool(view.stack._error_banner and view.stack._error_banner.isVisible()), timeout=TIMEOUT_MS)


def test_import_uses_backup_folder_chosen_after_preview(
    page: ConfigurationPage, store: HistoryStore, qtbot: QtBot, tmp_path: Path
) -> None:
    plans = collect_plans(page)
    file = tmp_path / "x.json"
    save_archive(file, export_prefix(store.store, b"/cluster/", "fra-storage", 0, Job("t")))
    store.put(WORKGROUP, "OTHER")
    view = page.change_views.prefixes
    page.tabs.show_tab("prefixes")
    view.preview(file)
    qtbot.waitUntil(lambda: view.import_view.preview is not None, timeout=TIMEOUT_MS)
    view.backup_folder = tmp_path / "elsewhere"
    view.import_view.review_button.click()
    assert str(view.backup_folder) in repr(plans[0].steps)


def test_each_tab_has_its_own_filter(page: ConfigurationPage, store: HistoryStore) -> None:
    store.put(WORKGROUP, "A")
    store.put("/cluster/config/nfs/version", "4.1")
    page.tabs.filter_field.setText("nfs")
    assert len(feed_rows(page)) == 1
    page.tabs.show_tab("history")
    assert page.tabs.filter_field.text() == ""
    page.tabs.show_tab("changes")
    assert (page.tabs.filter_field.text(), len(feed_rows(page))) == ("nfs", 1)
    page.tabs.filter_field.clear()
    assert len(feed_rows(page)) == 2


@pytest.mark.extended
def test_burst_of_changes_is_bounded(page: ConfigurationPage, store: HistoryStore, output: Path) -> None:
    """Of 20,000 changes, the newest are listed and the rest are counted."""
    for n in range(0, 20_000, 100):
        store.txn([], [Put(f"/cluster/w/{k}", str(n)) for k in range(100)])
    assert len(feed_rows(page)) == 5000
    assert "15,000 older changes dropped" in page.change_views.live.summary_label.text()
