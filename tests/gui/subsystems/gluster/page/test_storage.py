"""The GlusterFS page, operated by keyboard and mouse."""

from __future__ import annotations

from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QMenu
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.actions import VolumeAction
from nasclustergui.subsystems.gluster.peers.view.section import PeersSection
from tests.support import storage_scenes as scenes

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


def cell(page: StoragePage, key: str, column: int) -> str:
    page.tree.select_key(key)
    row = page.tree.current_row()
    assert row is not None
    return row.cells[column].text


def test_worst_volume_is_first_and_selected(page: StoragePage) -> None:
    assert page.tree.current_key() == "data"
    assert page.detail.isVisible()
    assert page.subtitle == "5 volumes · 59.5 of 96.0\u00a0TiB used · GlusterFS 10.3"


def test_selection_and_expanded_rows_survive_poll(page: StoragePage) -> None:
    page.tree.expand_key("archive")
    page.tree.select_key("archive/node4:/bricks/sdf/archive")
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive(), scenes.media(0.7), at=scenes.AT + 5))
    assert page.tree.current_key() == "archive/node4:/bricks/sdf/archive"
    assert page.tree.isExpanded(page.tree.rows.find("archive"))
    volume = page.volume()
    assert volume is not None
    assert volume.name == "archive"


def test_offline_brick_is_expanded_only_once(page: StoragePage) -> None:
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive()))
    page.tree.expand_key("data", False)
    page.set_state(scenes.pool(scenes.data(), scenes.archive()))
    brick = page.tree.rows.find("data/node3:/bricks/sdd/data")
    assert page.tree.isExpanded(brick.parent())
    assert page.tree.isExpanded(brick.parent().parent())
    page.tree.expand_key("data", False)
    page.set_state(scenes.pool(scenes.data(), scenes.archive(), at=scenes.AT + 5))
    assert not page.tree.isExpanded(page.tree.rows.find("data"))


def test_deleting_selected_volume_selects_another_or_none(page: StoragePage) -> None:
    page.tree.select_key("archive")
    page.set_state(scenes.pool(scenes.media()))
    volume = page.volume()
    assert volume is not None
    assert volume.name == "media"
    page.set_state(replace(scenes.pool(), volumes=()))
    assert page.volume_stack.showing() == "empty"
    assert page.detail.isHidden()


@pytest.mark.parametrize(
    ("volume", "action", "expected"),
    [
        ("scratch", VolumeAction.START, ["volume start scratch"]),
        ("archive", VolumeAction.STOP, ["volume stop archive"]),
        ("archive", VolumeAction.DELETE, ["volume stop archive", "volume delete archive"]),
        ("scratch", VolumeAction.DELETE, ["volume delete scratch"]),
        ("data", VolumeAction.REBALANCE, ["volume rebalance data start"]),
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
    page.detail.action_requested.emit(action)
    assert lines(plans[0]) == expected
    assert plans[0].cluster == "fra-storage"


def test_buttons_and_menus_trigger_actions(page: StoragePage) -> None:
    plans = plans_of(page)
    detail = page.detail
    page.tree.select_key("scratch")
    assert detail.start.isVisible()
    QTest.mouseClick(detail.start, Qt.MouseButton.LeftButton)
    page.tree.select_key("archive")
    assert detail.start.isHidden()
    QTest.mouseClick(detail.stop, Qt.MouseButton.LeftButton)
    QTest.mouseClick(detail.delete, Qt.MouseButton.LeftButton)
    detail.heal_menu.actions()[1].trigger()
    assert [plan.title for plan in plans] == [
        "Start volume scratch",
        "Stop volume archive",
        "Delete volume archive",
        "Run a full heal of archive",
    ]
    assert [plan.risk for plan in plans] == [Risk.SAFE, Risk.CAUTION, Risk.DESTRUCTIVE, Risk.SAFE]


def test_unavailable_actions_are_disabled_with_reason(page: StoragePage) -> None:
    page.tree.select_key("media")
    assert not page.detail.heal.isEnabled()
    assert page.detail.heal.toolTip() == "A distributed volume has no replicas to heal from."
    rebalance, fix, stop = page.detail.rebalance_menu.actions()
    assert (rebalance.isEnabled(), fix.isEnabled(), stop.isEnabled()) == (False, False, True)
    assert rebalance.toolTip() == "A rebalance is running on the volume."


def test_delete_is_disabled_while_peer_is_disconnected(page: StoragePage) -> None:
    peers = tuple(replace(p, state=PeerState.DISCONNECTED) if p.node == "node6" else p for p in scenes.peers())
    page.set_state(scenes.with_peers(peers))
    assert not page.detail.delete.isEnabled()
    assert "Disconnected: node6" in page.detail.delete.toolTip()


def test_delete_key_applies_to_volumes_but_not_bricks(page: StoragePage) -> None:
    plans = plans_of(page)
    page.tree.select_key("data/node1:/bricks/sdd/data")
    QTest.keyClick(page.tree, Key.Key_Delete)
    assert not plans
    page.tree.select_key("scratch")
    QTest.keyClick(page.tree, Key.Key_Delete)
    assert plans[0].title == "Delete volume scratch"
    assert plans[0].confirmation_name == "scratch"


def test_enter_expands_and_collapses_volume(page: StoragePage) -> None:
    page.tree.select_key("archive")
    assert not page.tree.isExpanded(page.tree.currentIndex())
    QTest.keyClick(page.tree, Key.Key_Return)
    assert page.tree.isExpanded(page.tree.currentIndex())
    QTest.keyClick(page.tree, Key.Key_Return)
    assert not page.tree.isExpanded(page.tree.currentIndex())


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
    assert texts["Start…"].isEnabled()
    assert not texts["Stop…"].isEnabled()
    assert texts["Stop…"].toolTip() == "The volume is stopped."
    texts["Delete…"].trigger()
    assert plans[0].title == "Delete volume scratch"


def test_filter_matches_brick_nodes(page: StoragePage) -> None:
    page.focus_filter()
    QTest.keyClicks(page.filter, "node5")
    assert page.tree.rows.find("media").isValid()
    assert not page.tree.rows.find("vm-images").isValid()
    QTest.keyClick(page.filter, Key.Key_Escape)
    assert page.tree.rows.find("vm-images").isValid()


def test_peers_tab_lists_the_peers_and_hides_the_detail(page: StoragePage) -> None:
    QTest.mouseClick(page.tabs, Qt.MouseButton.LeftButton, pos=page.tabs.tabRect(1).center())
    peers = page.findChild(PeersSection)
    assert peers is not None
    assert peers.isVisible()
    assert peers.tree.rows.shown_count() == 6
    assert page.detail.isHidden()
    assert page.filter.placeholderText() == "Filter peers"
    page.tabs.setCurrentIndex(0)
    assert page.detail.isVisible()


def test_stale_brick_status_is_marked_and_explained(page: StoragePage) -> None:
    at = scenes.AT - 3600
    page.set_state(scenes.pool(status_at=at, status_error="node3 is not responding", status_hint="Check its network."))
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
    assert page.volume_stack.showing() == "rows"
    assert page.banner.title() == "Cannot read the volumes"
    assert "glusterd does not run on node1. Start it there." in page.banner.accessibleName()
    assert cell(page, "archive", 2).startswith("Last seen ")
    assert not page.create_button.isEnabled()
    assert not page.detail.delete.isEnabled()


def test_failed_first_reading_is_not_shown_as_empty(qtbot: QtBot) -> None:
    page = StoragePage("fra-storage")
    qtbot.addWidget(page)
    page.set_state(None, DOWN)
    assert page.volume_stack.showing() == "failed"
    assert page.volume_stack.failed.title.text() == "Cannot read the volumes"
    assert not page.create_button.isEnabled()
    asked: list[str] = []
    page.command.connect(asked.append)
    page.volume_stack.failed.retry.emit()
    assert asked == ["gluster.read"]
    page.set_loading("Reading volumes from 4 nodes…")
    assert page.volume_stack.showing() == "loading"
    page.set_state(scenes.pool())
    assert page.volume_stack.showing() == "rows"


def test_empty_state_offers_to_create_volume(qtbot: QtBot) -> None:
    page = StoragePage("fra-storage")
    qtbot.addWidget(page)
    page.show()
    page.set_disks(scenes.disks())
    page.set_state(replace(scenes.pool(), volumes=()))
    assert page.volume_stack.showing() == "empty"
    QTest.mouseClick(page.volume_stack.create_button, Qt.MouseButton.LeftButton)
    assert page.proposals.create_dialog is not None
    assert page.proposals.create_dialog.isVisible()


def test_sidebar_badge_counts_unhealthy_volumes(page: StoragePage) -> None:
    told: list[tuple[int, str]] = []
    page.badge_changed.connect(lambda n, state: told.append((n, state)))
    page.set_state(scenes.pool(at=scenes.AT + 5))
    assert told[-1][0] == 1
    assert told[-1][1] in ("warn", "critical")
    known = Problem("gluster/data/set/1", Severity.INFO, "", subject="data", quiet="Silenced")
    page.set_problems([known])
    assert told[-1] == (0, "ok")
    page.set_problems([known, replace(known, severity=Severity.WARN, quiet="")])
    assert told[-1][0] == 1
    page.set_state(scenes.pool(scenes.healthy(), scenes.archive(), scenes.scratch()))
    assert told[-1] == (0, "ok")
    page.set_state(None, DOWN)
    assert told[-1] == (2, "stale")


def test_action_ids_of_problems_lead_to_plans(page: StoragePage) -> None:
    plans = plans_of(page)
    page.tabs.setCurrentIndex(1)
    assert page.run_action("gluster.heal:vm-images")
    assert page.tree.current_key() == "vm-images"
    assert page.tabs.currentIndex() == 0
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
    page.notice.connect(lambda state, text: told.append((state, text)))
    assert page.run_action("gluster.rebalance:archive")
    assert told == [("warn", "The volume has only one set, so there is nothing to rebalance.")]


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
    assert page.tree.isColumnHidden(1)
    assert not page.tree.isColumnHidden(2)
    page.resize(1696, 950)
    QApplication.processEvents()
    left = page.detail.mapTo(page, page.detail.rect().topLeft()).x()
    assert left > page.tree.mapTo(page, page.tree.rect().topRight()).x()


def test_long_german_buttons_move_to_overflow_menu(page: StoragePage) -> None:
    page.resize(1056, 700)
    detail = page.detail
    detail.stop.set_text("Volume anhalten und vom Netz nehmen…")
    detail.rebalance.set_text("Dateien neu verteilen")
    detail.bricks.set_text("Speicherblöcke verwalten")
    QApplication.processEvents()
    assert detail.delete in detail.buttons.overflowed
    for one in (detail.heal, detail.rebalance, detail.bricks, detail.stop):
        assert one in detail.buttons.overflowed or one.width() >= one.sizeHint().width()


def test_screen_readers_get_complete_descriptions(page: StoragePage) -> None:
    index = page.tree.rows.find("data/node3:/bricks/sdd/data")
    sentence = page.tree.rows.data(index, Qt.ItemDataRole.AccessibleTextRole)
    assert isinstance(sentence, str)
    assert sentence.startswith("node3 /bricks/sdd/data, stale, Offline")
    assert "Set 2: node1 Source, node2 Source, node3 Offline." in page.detail.diagram.accessibleDescription()
