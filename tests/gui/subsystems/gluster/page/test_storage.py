"""The GlusterFS page, operated by keyboard and mouse."""

from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QMenu, QStackedWidget, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.search import SearchKind
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.volume_rows import USAGE_COLUMN
from nasclustergui.subsystems.gluster.page.volume_summary import VolumeSummary
from nasclustergui.subsystems.gluster.peers.view.section import PeersSection
from nasclustergui.subsystems.gluster.search import search_items
from nasclustergui.subsystems.gluster.sections import volume_section_groups, volume_sections
from nasclustergui.subsystems.gluster.snapshots.model import SnapshotConfig, SnapshotInventory
from tests.recorded import pools
from tests.support import storage_scenes as scenes
from tests.support.storage_page import describe_sets, volume_menu_item

Key = Qt.Key
DOWN = ServiceDown("glusterd does not run on node1", hint="Start it there.", details="node1$ gluster volume info")


@pytest.fixture
def page(qtbot: QtBot) -> StoragePage:
    out = StoragePage("fra-storage")
    qtbot.addWidget(out)
    out.resize(1216, 800)
    out.show()
    out.set_state(scenes.pool())
    return out


def plans_of(page: StoragePage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def lines(plan: Plan) -> list[str]:
    """Return the plan's commands without their common prefix."""
    return [str(step.command).split("--timeout=60 ")[1].removeprefix("--xml ") for step in plan.steps]


def disabled_reason(page: StoragePage, action: VolumeAction) -> str:
    item = volume_menu_item(page, action)
    return "" if item.isEnabled() else item.toolTip()


def cell(page: StoragePage, key: str, column: int) -> str:
    page.tree.select_key(key)
    row = page.tree.current_row()
    assert row is not None
    return row.cells[column].text


def test_worst_volume_is_first_and_selected(page: StoragePage) -> None:
    assert page.tree.current_key() == "data"
    assert page.details.isVisible()
    assert page.subtitle == "5 volumes · 59.5 of 96.0\u00a0TiB used · GlusterFS 10.3"


def test_selection_and_expanded_rows_survive_poll(page: StoragePage) -> None:
    page.tree.expand_key("archive")
    page.tree.select_key("archive/node4:/bricks/sdf/archive")
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive(), scenes.media(0.7), at=scenes.AT + 5))
    assert page.tree.current_key() == "archive/node4:/bricks/sdf/archive"
    assert page.tree.isExpanded(page.tree.tree_model.find("archive"))
    volume = page.volume()
    assert volume is not None
    assert volume.name == "archive"


def test_offline_brick_is_expanded_only_once(page: StoragePage) -> None:
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive()))
    page.tree.expand_key("data", False)
    page.set_state(scenes.pool(scenes.data(), scenes.archive()))
    brick = page.tree.tree_model.find("data/node3:/bricks/sdd/data")
    assert page.tree.isExpanded(brick.parent())
    assert page.tree.isExpanded(brick.parent().parent())
    page.tree.expand_key("data", False)
    page.set_state(scenes.pool(scenes.data(), scenes.archive(), at=scenes.AT + 5))
    assert not page.tree.isExpanded(page.tree.tree_model.find("data"))


def test_deleting_selected_volume_selects_another_or_none(page: StoragePage) -> None:
    page.tree.select_key("archive")
    page.set_state(scenes.pool(scenes.media()))
    volume = page.volume()
    assert volume is not None
    assert volume.name == "media"
    page.set_state(replace(scenes.pool(), volumes=()))
    assert page.volume_stack.current_view_name() == "empty"
    assert not page.details.isVisible()


@pytest.mark.parametrize(
    ("volume", "action", "expected"),
    [
        ("scratch", VolumeAction.START, ["volume start scratch"]),
        ("archive", VolumeAction.STOP, ["volume stop archive"]),
        ("archive", VolumeAction.DELETE, ["volume stop archive", "volume delete archive"]),
        ("scratch", VolumeAction.DELETE, ["volume delete scratch"]),
        (
            "data",
            VolumeAction.REBALANCE,
            ["volume set data cluster.lookup-optimize off", "volume rebalance data start"],
        ),
        ("data", VolumeAction.FIX_LAYOUT, ["volume rebalance data fix-layout start"]),
        ("media", VolumeAction.REBALANCE_STOP, ["volume rebalance media stop"]),
        ("vm-images", VolumeAction.HEAL, ["volume heal vm-images"]),
        ("archive", VolumeAction.HEAL_FULL, ["volume heal archive full"]),
        ("data", VolumeAction.RESTART_BRICKS, ["volume start data force"]),
    ],
)
def test_every_action_proposes_its_plan(
    page: StoragePage, volume: str, action: VolumeAction, expected: list[str]
) -> None:
    plans = plans_of(page)
    page.tree.select_key(volume)
    volume_menu_item(page, action).trigger()
    assert lines(plans[0]) == expected
    assert plans[0].cluster == "fra-storage"


def test_menu_triggers_actions(page: StoragePage) -> None:
    plans = plans_of(page)
    page.tree.select_key("scratch")
    volume_menu_item(page, VolumeAction.START).trigger()
    page.tree.select_key("archive")
    assert not volume_menu_item(page, VolumeAction.START).isEnabled()
    for action in (VolumeAction.STOP, VolumeAction.DELETE, VolumeAction.HEAL_FULL):
        volume_menu_item(page, action).trigger()
    assert [plan.title for plan in plans] == [
        "Start volume scratch",
        "Stop volume archive",
        "Delete volume archive",
        "Run a full heal of archive",
    ]
    assert [plan.risk for plan in plans] == [Risk.SAFE, Risk.CAUTION, Risk.DESTRUCTIVE, Risk.SAFE]


def test_unavailable_actions_are_disabled_with_reason(page: StoragePage) -> None:
    page.tree.select_key("media")
    assert disabled_reason(page, VolumeAction.HEAL) == "A distributed volume has no replicas to heal from."
    assert disabled_reason(page, VolumeAction.REBALANCE) == "A rebalance is running on the volume."
    assert disabled_reason(page, VolumeAction.FIX_LAYOUT)
    assert not disabled_reason(page, VolumeAction.REBALANCE_STOP)


def test_delete_is_disabled_while_peer_is_disconnected(page: StoragePage) -> None:
    peers = tuple(replace(p, state=PeerState.DISCONNECTED) if p.node == "node6" else p for p in scenes.peers())
    page.set_state(scenes.with_peers(peers))
    assert "Disconnected: node6" in disabled_reason(page, VolumeAction.DELETE)


def test_delete_key_applies_to_volumes_but_not_bricks(page: StoragePage) -> None:
    plans = plans_of(page)
    page.tree.select_key("data/node1:/bricks/sdd/data")
    QTest.keyClick(page.tree, Key.Key_Delete)
    assert not plans
    page.tree.select_key("scratch")
    QTest.keyClick(page.tree, Key.Key_Delete)
    assert plans[0].title == "Delete volume scratch"
    assert plans[0].confirmation_name == "scratch"


def test_enter_opens_the_summary_and_escape_returns(page: StoragePage) -> None:
    page.tree.select_key("archive")
    QTest.keyClick(page.tree, Key.Key_Return)
    summary = page.volume_page.current_section()
    assert isinstance(summary, VolumeSummary)
    assert summary.isVisible()
    assert summary.status_card.values_by_name()["Type"] == "Dispersed 4 + 2"
    assert summary.status_card.values_by_name()["Redundancy"] == "tolerates 2 failures"
    assert summary.mount_command.text() == "mount -t glusterfs node1:/archive /mnt/archive"
    QTest.keyClick(page.volume_page, Key.Key_Escape)
    assert page.tree.isVisible()
    assert page.tree.current_key() == "archive"


def test_every_tab_keeps_its_action_and_shows_its_group(page: StoragePage) -> None:
    tabs = page.volume_page.tabs
    for group in volume_section_groups():
        for spec in group.sections:
            assert page.run_action(f"gluster.{spec.id}:data")
            assert tabs.current_id == spec.id
            assert tabs.group_bar.tabText(tabs.group_bar.currentIndex()) == group.title
            shown = [tab_id for index, tab_id in enumerate(tabs.ids) if tabs.bar.isTabVisible(index)]
            assert shown == [section.id for section in group.sections]


def test_group_opens_with_its_first_tab_and_later_with_the_last_one_shown(page: StoragePage) -> None:
    tabs = page.volume_page.tabs
    page.open_volume("data")
    assert not tabs.bar.isVisible()
    health_tab = tabs.group_bar.tabRect(2).center()
    QTest.mouseClick(tabs.group_bar, Qt.MouseButton.LeftButton, pos=health_tab)
    assert list(tabs.created_widgets) == ["summary", "healing"]
    QTest.keyClick(tabs.bar, Key.Key_Right)
    QTest.keyClick(tabs.group_bar, Key.Key_Right)
    assert tabs.current_id == "volume-snapshots"
    QTest.mouseClick(tabs.group_bar, Qt.MouseButton.LeftButton, pos=health_tab)
    assert tabs.current_id == "split-brain"


def test_snapshots_tab_lists_only_its_volume(page: StoragePage) -> None:
    page.open_volume("media", "volume-snapshots")
    section = page.volume_page.current_section()
    config = SnapshotConfig(256, 90, auto_delete=False, activate_on_create=False)
    section.reading._on_value(SnapshotInventory((), config))
    assert [row.cells[0].text for row in section.tree.tree_model.visible_rows()] == ["media"]


def test_opening_another_volume_starts_with_its_summary(page: StoragePage) -> None:
    assert page.run_action("gluster.quorum:data")
    assert page.run_action("gluster.open:media")
    assert list(page.volume_page.tabs.created_widgets) == ["summary"]
    assert page.volume_page.current_section().volume == page.volume()
    assert page.volume_page.title.name.text() == "media"


def test_actions_keep_the_page_of_their_volume_open(page: StoragePage) -> None:
    plans = plans_of(page)
    page.open_volume("data")
    assert page.run_action("gluster.start-force:data")
    volume_menu_item(page, VolumeAction.STOP).trigger()
    assert page.volume_page.isVisible()
    assert [plan.title for plan in plans] == ["Start offline bricks of data", "Stop volume data"]


def test_redundancy_is_not_claimed_while_a_brick_is_unknown(page: StoragePage) -> None:
    archive = scenes.archive()
    bricks = (replace(archive.bricks[0], online=None), *archive.bricks[1:])
    page.set_state(scenes.pool(replace(archive, bricks=bricks)))
    assert page.details.shown()["Redundancy"] == "—"


def test_details_of_a_brick(page: StoragePage) -> None:
    page.tree.select_key("archive/node4:/bricks/sdf/archive")
    assert page.details.title.name.text() == "node4:/bricks/sdf/archive"
    assert "Device" in page.details.shown()
    assert "Redundancy" not in page.details.shown()


def test_first_step_for_an_offline_brick_is_that_of_the_overview(page: StoragePage) -> None:
    problems = find_problems(scenes.pool())
    page.set_problems(problems)
    first = next(problem for problem in problems if problem.subject == "data")
    assert page.details.banner.problem == first
    page.open_volume("data")
    summary = page.volume_page.current_section()
    assert isinstance(summary, VolumeSummary)
    assert summary.banner.problem == first


def test_buttons_stay_in_place(page: StoragePage) -> None:
    places = set()
    for name in ("data", "media", "scratch"):
        page.tree.select_key(name)
        QApplication.processEvents()
        buttons = (page.open_button, page.options_button, page.mount_button, page.action_bar.actions_button)
        places.add(tuple(item.mapTo(page, item.rect().topLeft()).toTuple() for item in buttons if item is not None))
    assert len(places) == 1


def test_first_click_on_usage_lists_the_fullest_volume_first(page: StoragePage) -> None:
    page.tree.header().sectionClicked.emit(USAGE_COLUMN)
    model = page.tree.tree_model
    rows = [model.row(model.index(number, 0)) for number in range(model.rowCount())]
    fractions = [row.cells[USAGE_COLUMN].bar_fraction for row in rows if row is not None and row.data.usable_bytes]
    assert fractions == sorted(fractions, reverse=True)


@pytest.mark.extended
def test_every_search_item_is_handled(page: StoragePage) -> None:
    items = [item for item in search_items(scenes.pool()) if item.parent_name in ("", "GlusterFS", "data")]
    assert {"gluster.open:data", "gluster.mount:data", "gluster.create"} <= {item.action_id for item in items}
    assert len([item for item in items if item.parent_name == "data"]) > len(volume_sections())
    assert [item.action_id for item in items if not page.run_action(item.action_id)] == []
    assert {item.kind for item in items if item.title == "data"} == {SearchKind.OBJECT}


def test_arrow_keys_navigate_tree(page: StoragePage) -> None:
    QTest.keyClick(page.tree, Key.Key_Down)
    assert page.tree.current_key() == "data/0"
    QTest.keyClick(page.tree, Key.Key_Left)
    assert page.tree.current_key() == "data"


def test_copying_a_row(page: StoragePage) -> None:
    page.tree.select_key("archive")
    QTest.keyClick(page.tree, Key.Key_C, Qt.KeyboardModifier.ControlModifier)
    assert QGuiApplication.clipboard().text().startswith("archive\tDispersed 4 + 2\tHealthy")


def test_context_menu_has_same_actions(page: StoragePage, qtbot: QtBot) -> None:
    plans = plans_of(page)
    page.tree.select_key("scratch")
    row = page.tree.current_row()
    assert row is not None
    menu = page._context_menu(row)
    assert isinstance(menu, QMenu)
    texts = {action.text(): action for action in menu.actions()}
    assert len([text for text in texts if text]) <= 12
    assert menu.actions()[-1].text() == "Delete…"
    assert texts["Start…"].isEnabled()
    assert not texts["Stop…"].isEnabled()
    assert texts["Stop…"].toolTip() == "The volume is stopped."
    texts["Delete…"].trigger()
    assert plans[0].title == "Delete volume scratch"


def test_filter_matches_brick_nodes(page: StoragePage) -> None:
    page.focus_filter()
    QTest.keyClicks(page.tabs.filter_field, "node5")
    assert page.tree.tree_model.find("media").isValid()
    assert not page.tree.tree_model.find("vm-images").isValid()
    QTest.keyClick(page.tabs.filter_field, Key.Key_Escape)
    assert page.tree.tree_model.find("vm-images").isValid()


def test_peers_tab_lists_the_peers_and_hides_the_detail(page: StoragePage) -> None:
    QTest.mouseClick(page.tabs.bar, Qt.MouseButton.LeftButton, pos=page.tabs.bar.tabRect(1).center())
    peers = page.findChild(PeersSection)
    assert peers is not None
    assert peers.isVisible()
    assert peers.tree.tree_model.visible_row_count() == 6
    assert not page.details.isVisible()
    assert page.tabs.filter_field.placeholderText() == "Filter peers"
    page.tabs.show_tab("volumes")
    assert page.details.isVisible()


def test_stale_brick_status_is_marked_and_explained(page: StoragePage) -> None:
    at = scenes.AT - 3600
    page.set_state(
        scenes.pool(status_read_at=at, status_error="node3 is not responding", status_hint="Check its network.")
    )
    assert page.banner.isVisible()
    assert page.banner.title() == "Brick status is unavailable"
    assert cell(page, "archive", 2).startswith("Last seen ")
    row = page.tree.current_row()
    assert row is not None
    assert row.cells[5].stale
    page.set_state(scenes.pool(at=scenes.AT + 5))
    assert page.banner.isHidden()
    assert cell(page, "archive", 2) == "Healthy"


def test_stale_values_remain_when_volumes_cannot_be_read(page: StoragePage) -> None:
    page.set_state(scenes.pool(), DOWN)
    assert page.volume_stack.current_view_name() == "content"
    assert page.banner.title() == "Cannot read the volumes"
    assert "glusterd does not run on node1. Start it there." in page.banner.accessibleName()
    assert cell(page, "archive", 2).startswith("Last seen ")
    assert not page.create_button.isEnabled()
    assert disabled_reason(page, VolumeAction.DELETE)


def test_banner_gives_the_age_of_the_oldest_values(page: StoragePage) -> None:
    status_read_at = scenes.AT - 3600
    page.set_state(scenes.pool(status_read_at=status_read_at, status_error="node3 is not responding"), DOWN)
    assert f"Values below are from {short_time(status_read_at)}." in page.banner.accessibleName()


def test_failed_first_reading_is_not_shown_as_empty(qtbot: QtBot) -> None:
    page = StoragePage("fra-storage")
    qtbot.addWidget(page)
    page.set_state(None, DOWN)
    assert page.volume_stack.current_view_name() == "failed"
    assert page.volume_stack._error_placeholder.title.text() == "Cannot read the volumes"
    assert not page.create_button.isEnabled()
    asked: list[str] = []
    page.command_requested.connect(asked.append)
    page.volume_stack._error_placeholder.retry_requested.emit()
    assert asked == ["gluster.read"]
    page.set_loading("Reading volumes from 4 nodes…")
    assert page.volume_stack.current_view_name() == "loading"
    page.set_state(scenes.pool())
    assert page.volume_stack.current_view_name() == "content"


def test_empty_state_offers_to_create_volume(qtbot: QtBot) -> None:
    page = StoragePage("fra-storage")
    qtbot.addWidget(page)
    page.show()
    page.set_disks(scenes.disks())
    page.set_state(replace(scenes.pool(), volumes=()))
    assert page.volume_stack.current_view_name() == "empty"
    QTest.mouseClick(page.first_volume_button, Qt.MouseButton.LeftButton)
    assert page.proposals.create_dialog is not None
    assert page.proposals.create_dialog.isVisible()


def test_sidebar_badge_counts_unhealthy_volumes(page: StoragePage) -> None:
    told: list[tuple[int, str]] = []
    page.badge_changed.connect(lambda n, state: told.append((n, state)))
    page.set_state(scenes.pool(at=scenes.AT + 5))
    assert told[-1][0] == 1
    assert told[-1][1] in ("warn", "critical")
    known = Problem("gluster/data/set/1", Severity.INFO, "", subject="data", silence_reason="Silenced")
    page.set_problems([known])
    assert told[-1] == (0, "ok")
    page.set_problems([known, replace(known, severity=Severity.WARN, silence_reason="")])
    assert told[-1][0] == 1
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive(), scenes.scratch()))
    assert told[-1] == (0, "ok")
    page.set_state(None, DOWN)
    assert told[-1] == (2, "stale")


def test_action_ids_of_problems_lead_to_plans(page: StoragePage) -> None:
    plans = plans_of(page)
    page.tabs.show_tab("peers")
    assert page.run_action("gluster.heal:vm-images")
    assert page.tree.current_key() == "vm-images"
    assert page.tabs.current_id == "volumes"
    assert page.run_action("gluster.start-force:data")
    assert [plan.title for plan in plans] == ["Heal vm-images", "Start offline bricks of data"]
    assert page.run_action("gluster.add-brick:data")
    assert page.proposals.add_bricks_dialog is not None
    assert page.run_action("gluster.create")
    assert page.run_action("gluster.show:archive")
    assert page.tree.current_key() == "archive"


@pytest.mark.parametrize("action", ["nodes.show:node1", "gluster.heal:nosuch", "gluster.fly:data", "gluster.read", ""])
def test_unknown_action_ids_are_not_handled(page: StoragePage, action: str) -> None:
    plans = plans_of(page)
    assert not page.run_action(action)
    assert not plans


def test_unavailable_action_shows_notice(page: StoragePage) -> None:
    told: list[tuple[str, str]] = []
    page.toast_requested.connect(lambda state, text: told.append((state, text)))
    assert page.run_action("gluster.rebalance:archive")
    assert told == [("warn", "The volume has only one set of bricks, so there is nothing to rebalance.")]


def test_planning_error_is_reported(page: StoragePage) -> None:
    refused: list[object] = []
    page.proposals.refused.disconnect()
    page.proposals.refused.connect(refused.append)
    with_snapshot = replace(scenes.archive(), snapshot_count=2)
    page.set_state(scenes.pool(with_snapshot))
    page.run_action("gluster.delete:archive")
    assert "2 snapshots" in str(refused[0])


def test_layout_adapts_to_window_width(page: StoragePage) -> None:
    assert not page.tree.isColumnHidden(1)
    page.resize(1056, 700)
    assert not page.tree.isColumnHidden(1)
    assert not page.tree.isColumnHidden(2)
    page.resize(1696, 950)
    QApplication.processEvents()
    left = page.details.mapTo(page, page.details.rect().topLeft()).x()
    assert left > page.tree.mapTo(page, page.tree.rect().topRight()).x()


def test_long_buttons_move_to_overflow_menu(page: StoragePage) -> None:
    page.resize(1056, 700)
    page.mount_button.set_text("Anleitung zum Einhängen anzeigen " * 5)
    QApplication.processEvents()
    assert page.action_bar.buttons.overflowed == [page.mount_button]
    assert page.open_button.width() >= page.open_button.sizeHint().width()


def test_screen_readers_get_complete_descriptions(page: StoragePage) -> None:
    index = page.tree.tree_model.find("data/node3:/bricks/sdd/data")
    sentence = page.tree.tree_model.data(index, Qt.ItemDataRole.AccessibleTextRole)
    assert isinstance(sentence, str)
    assert sentence.startswith("node3 /bricks/sdd/data, stale, Offline")
    assert "Set 2: node1 Source, node2 Source, node3 Offline." in describe_sets(page, "data")


def test_covered_page_shows_sizes_later_and_faults_at_once(qtbot: QtBot) -> None:
    stack = QStackedWidget()
    qtbot.addWidget(stack)
    page = StoragePage("fra-storage")
    stack.addWidget(QWidget())
    stack.addWidget(page)
    stack.show()
    badges: list[int] = []
    page.badge_changed.connect(lambda count, _state: badges.append(count))

    def show_bricks(free: int, online: bool = True) -> None:
        brick = {"size": 100 * pools.GIB, "free": free * pools.GIB, "heal_pending": 0}
        page.set_state(pools.state(pools.with_bricks(pools.volume(), brick, brick, brick | {"online": online})))

    show_bricks(free=80)
    show_bricks(free=70)
    assert "20.0 of" in page.subtitle
    stack.setCurrentWidget(page)
    assert "30.0 of" in page.subtitle
    stack.setCurrentIndex(0)
    assert badges[-1] == 0
    show_bricks(free=70, online=False)
    assert badges[-1] == 1
    show_bricks(free=70)
    show_bricks(free=1)
    assert badges[-1] == 1, "a nearly full volume counts"
