"""The peers, clients, quorum and performance sections with sample data, in both themes and widths."""

from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

from PySide6.QtWidgets import QApplication, QMenu, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import Replanner
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.clients.view.section import ClientsSection
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients
from nasclustergui.subsystems.gluster.model import PeerState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, PreflightFinding
from nasclustergui.subsystems.gluster.peers.view.section import PeersSection
from nasclustergui.subsystems.gluster.performance.model import (
    BlockStats,
    BrickProfile,
    FopStats,
    TopBrick,
    TopFile,
    TopMetric,
)
from nasclustergui.subsystems.gluster.performance.view.section import PerformanceSection
from nasclustergui.subsystems.gluster.quorum.view import QuorumSection
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_tab_screenshot
from tests.gui.subsystems.gluster import pool_scenes as pool
from tests.support import storage_scenes as scenes

DOWN = ServiceDown("glusterd does not run on node1", hint="Start it there.", details="node1$ gluster volume info")
ON = {"diagnostics.latency-measurement": "on", "diagnostics.count-fop-hits": "on"}


def shown(qtbot: QtBot, section: GlusterSection, volume: Volume | None = None, **more: object) -> GlusterSection:
    qtbot.addWidget(section)
    section.resize(1160, 680)
    section.show()
    section.set_section_data(SectionData(scenes.pool(), volume, **more))  # type: ignore[arg-type]
    QApplication.processEvents()
    return section


def plans_of(section: GlusterSection) -> list[Plan]:
    out: list[Plan] = []
    section.plan_proposed.connect(out.append)
    return out


def save(widget: QWidget, output: Path, name: str) -> None:
    """Save screenshots in both themes and window widths."""
    for width, look in ((1160, "light"), (1000, "dark")):
        theme.apply_theme(look)
        widget.resize(width, 660 if width == 1160 else 560)
        QApplication.processEvents()
        widget.grab().save(str(output / f"{name}-{look}.png"))
    theme.apply_theme("light")


# ---- Peers


def peers_section(qtbot: QtBot, rejected: str = "") -> PeersSection:
    section = PeersSection(pool.PollingStorageContext(pool.survey(rejected)))
    shown(qtbot, section)
    return section


def select(section: PeersSection, name: str) -> None:
    section.select(name)
    row = section.tree.current_row()
    assert row is not None
    assert row.cells[0].text == name


def test_peers_and_outside_nodes_are_listed_with_relevant_actions(qtbot: QtBot) -> None:
    section = peers_section(qtbot)
    assert section.tree.tree_model.visible_row_count() == 7
    select(section, "node7")
    assert section.action_set.applicable_buttons() == [section.action_set.button(name) for name in ("add-peer", "add")]
    select(section, "node2")
    assert section.action_set.button("add") not in section.action_set.applicable_buttons()
    assert not section.action_set.button("remove").isEnabled()
    assert "still has" in section.action_set.button("remove").toolTip()
    assert not section.banner.isVisibleTo(section)


def test_rejected_peer_is_explained_and_repair_is_offered(qtbot: QtBot, output: Path) -> None:
    section = peers_section(qtbot, "node5")
    made = plans_of(section)
    assert section.diagnosis.rejected_nodes == ("node5",)
    assert "node5 is rejected" in section.banner.title()
    select(section, "node5")
    assert section.card.differences.isVisible()
    section.action_set.button("repair").click()
    assert made[0].title == "Repair the rejected peer node5"
    select(section, "node1")
    assert section.card.differences.isHidden()
    select(section, "node5")
    save_tab_screenshot(section, output / "peers-rejected.png")


def test_detach_is_offered_when_nothing_blocks_it(qtbot: QtBot) -> None:
    section = PeersSection(pool.PollingStorageContext(pool.survey()))
    shown(qtbot, section)
    section.set_section_data(SectionData(scenes.pool(scenes.scratch())))
    made = plans_of(section)
    select(section, "node1")
    section.action_set.button("remove").click()
    assert made[0].title == "Remove node1 from the pool"
    away = replace(scenes.pool(scenes.scratch()), peers=pool.peers(node1=PeerState.DISCONNECTED))
    section.set_section_data(SectionData(away))
    select(section, "node1")
    assert not section.action_set.button("remove").isEnabled()
    section.action_set.button("detach-force").click()
    assert made[1].confirmation_name == "node1"


def test_peer_table_is_shown_when_nodes_cannot_be_queried(qtbot: QtBot) -> None:
    section = PeersSection(pool.PollingStorageContext(DOWN))
    shown(qtbot, section)
    assert section.tree.tree_model.visible_row_count() == 7
    section.set_section_data(
        SectionData(scenes.pool(), read_only_reason="The status of the volumes cannot be read at the moment.")
    )
    assert not section.action_set.button("add-peer").isEnabled()


def test_add_peer_requires_passing_preflight(qtbot: QtBot, output: Path) -> None:
    section = peers_section(qtbot)
    made = plans_of(section)
    context = section.reader
    assert isinstance(context, pool.FakeStorageContext)
    dialog = section.open_add_dialog()
    qtbot.addWidget(dialog)
    assert not dialog.review_button.isEnabled()
    bad = PreflightFinding(Severity.CRITICAL, "node7 has its own volumes: old", "Delete them there first.")
    context.answer = PeerPreflight(
        "node7", "node7", (bad, PreflightFinding(Severity.OK, "GlusterFS 10.3, the same version as the pool"))
    )
    dialog.choose("node7")
    assert dialog.validation_error() == bad.text
    assert not dialog.review_button.isEnabled()
    QApplication.processEvents()
    dialog.grab().save(str(output / "dialog-add-peer.png"))
    context.answer = InvalidInput("“-rf” is not a valid host name.")
    dialog.choose("-rf")
    assert dialog.field.error_text
    context.answer = PeerPreflight(
        "node7", "node7", (PreflightFinding(Severity.OK, "GlusterFS 10.3, the same version as the pool"),)
    )
    dialog.choose("node7")
    dialog.review_button.click()
    assert made[0].title == "Add node7 to the pool"


# ---- Clients


def test_clients_are_grouped_by_host_and_daemons_are_optional(qtbot: QtBot, output: Path) -> None:
    section = ClientsSection(pool.FakeStorageContext((pool.clients(), wall_time())))
    shown(qtbot, section, scenes.healthy())
    assert section.stack.current_view_name() == "content"
    assert section.tree.tree_model.visible_row_count() == 3
    assert "backup.example.org is not connected to" in section.banner.title()
    section.daemons_box.setChecked(True)
    assert section.tree.tree_model.visible_row_count() == 7
    save(section, output, "section-clients")


def test_clients_are_not_read_on_every_poll(qtbot: QtBot) -> None:
    context = pool.FakeStorageContext((pool.clients(), wall_time()))
    section = ClientsSection(context)
    shown(qtbot, section, scenes.healthy())
    asked = context.asked
    for _n in range(5):
        section.set_section_data(SectionData(scenes.pool(), scenes.healthy()))
    assert context.asked == asked
    context.invalidated.emit()
    assert context.asked == asked + 1


def test_late_clients_of_the_previous_volume_are_discarded(qtbot: QtBot) -> None:
    context = pool.FakeStorageContext()
    section = ClientsSection(context)
    with patch.object(context, "read") as read:
        shown(qtbot, section, scenes.healthy())
    _owner, _work, finish_first_read, _failed = read.call_args.args
    section.set_section_data(SectionData(scenes.pool(), replace(scenes.healthy(), name="other", uuid="other")))
    no_clients = replace(pool.clients(), clients=())
    context.answer = (no_clients, wall_time())
    finish_first_read((pool.clients(), wall_time()))
    assert section.listing == no_clients
    assert context.asked == 1


def test_no_clients_stopped_volume_and_error_are_distinguished(qtbot: QtBot, output: Path) -> None:
    none = replace(pool.clients(), clients=())
    section = ClientsSection(pool.FakeStorageContext((none, wall_time())))
    shown(qtbot, section, scenes.healthy())
    assert section.stack.current_view_name() == "empty"
    save(section, output, "section-clients-none")
    section = ClientsSection(pool.FakeStorageContext(DOWN))
    shown(qtbot, section, scenes.healthy())
    assert section.stack.current_view_name() == "failed"
    save(section, output, "section-clients-failed")
    context = pool.FakeStorageContext((pool.clients(), wall_time()))
    section = ClientsSection(context)
    shown(qtbot, section, replace(scenes.scratch(), status=VolumeStatus.STOPPED))
    assert (section.stack.current_view_name(), context.asked) == ("empty", 0)


def test_stop_plan_queries_clients_when_rebuilt(qtbot: QtBot) -> None:
    page = StoragePage("fra-storage", context=pool.FakeStorageContext())
    qtbot.addWidget(page)
    page.set_state(scenes.pool(scenes.healthy()))
    made: list[Plan] = []
    page.plan_proposed.connect(made.append)
    for action in ("stop", "delete", VolumeAction.HEAL_FULL):
        page.run_action(f"gluster.{action}:data")
    stop, delete, heal = ([m.title for m in plan.consequences] for plan in made)
    assert "The clients of data are unknown" in stop
    assert "The clients of data are unknown" in delete
    assert "The clients of data are unknown" not in heal
    used = replace(pool.clients().connected_clients(), volume="data")
    now = Replanner({ConnectedClients: lambda _old, _anew: used}, Job("t")).replan(made[0])
    assert any("3 clients are connected: backup.example.org, node1, node2" in m.title for m in now.consequences)


# ---- Quorum


def test_quorum_section_lists_every_failure(qtbot: QtBot, output: Path) -> None:
    section = QuorumSection(pool.FakeStorageContext())
    shown(qtbot, section, scenes.data())
    assert section.status is not None
    assert section.tree.tree_model.visible_row_count() == 2 + 6
    save(section, output, "section-quorum")
    for volume in (scenes.archive(), scenes.media(), scenes.vm_images(), scenes.scratch()):
        section.set_section_data(SectionData(scenes.pool(), volume))
        assert section.client_card.rule.text()
        waits = volume.name == "vm-images"
        assert section.banner.isVisible() is waits
        if waits:
            assert section.banner.title() == "312 entries pending heal"
            save(section, output, "section-quorum-unhealed")
    assert not section.client_card.change_button.isEnabled() or scenes.scratch().replica > 1
    section.set_section_data(SectionData(scenes.pool(), scenes.healthy(), stale_label="Seen 03:02:17"))
    assert section.banner.title() == "The brick status is stale"


def test_quorum_settings_are_selected_from_menus(qtbot: QtBot) -> None:
    section = QuorumSection(pool.FakeStorageContext())
    shown(qtbot, section, scenes.healthy())
    made = plans_of(section)
    trigger(section.client_card.menu, "None…")
    trigger(section.client_card.menu, "At least 3 bricks…")
    trigger(section.server_card.menu, "Enable for this volume…")
    trigger(section.server_card.menu, "75 %…")
    assert [plan.title for plan in made] == [
        "Disable client quorum for data",
        "Set client quorum of data to 3 bricks",
        "Enable server quorum for data",
        "Set server quorum to 5 of 6 peers",
    ]
    section.set_section_data(
        SectionData(
            scenes.pool(), scenes.healthy(), read_only_reason="The status of the volumes cannot be read at the moment."
        )
    )
    assert not section.client_card.change_button.isEnabled()


def trigger(menu: QMenu, text: str) -> None:
    menu.aboutToShow.emit()
    entries = list(menu.actions())
    for entry in list(entries):
        inner = entry.menu()
        if isinstance(inner, QMenu):
            entries += inner.actions()
    next(entry for entry in entries if entry.text() == text).trigger()


# ---- Performance


def counters(calls: int = 1000) -> list[BrickProfile]:
    fops = (
        FopStats("WRITE", calls, 307_459.0, 52_545.0, 4_811_567.0),
        FopStats("LOOKUP", 3 * calls, 35_000.0, 9_000.0, 900_000.0),
        FopStats("RELEASE", calls, None, None, None),
    )
    blocks = (BlockStats(4096, 120, calls), BlockStats(131_072, 700, calls // 4))
    return [
        BrickProfile(brick=b.name, seconds=60, read=7 << 20, written=calls << 14, fops=fops, blocks=blocks)
        for b in scenes.healthy().bricks[:3]
    ]


def test_profiling_is_offered_when_disabled(qtbot: QtBot) -> None:
    section = PerformanceSection(pool.FakeStorageContext())
    shown(qtbot, section, scenes.healthy())
    made = plans_of(section)
    assert section.stack.current_view_name() == "empty"
    section.start.click()
    assert made[0].title == "Start profiling data"
    assert not section.banner.isVisibleTo(section)


def test_profile_counters_per_brick_total_and_interval(qtbot: QtBot, output: Path) -> None:
    section = PerformanceSection(pool.FakeStorageContext())
    shown(qtbot, section, replace(scenes.healthy(), options=ON))
    made = plans_of(section)
    assert section.banner.isVisible()
    section.reading._on_value(counters())
    assert section.stack.current_view_name() == "content"
    whole = section.profile_panel.selected_profile()
    assert whole is not None
    assert {fop.name: fop.calls for fop in whole.fops}["WRITE"] == 3000
    save(section, output, "section-performance")
    section.profile_panel.brick.setCurrentIndex(1)
    one = section.profile_panel.selected_profile()
    assert one is not None
    assert {fop.name: fop.calls for fop in one.fops}["WRITE"] == 1000
    section.profile_panel.period_combo.setCurrentIndex(1)
    assert section.profile_panel.selected_profile() is None
    section.reading._on_value(counters(1010))
    between = section.profile_panel.selected_profile()
    assert between is not None
    assert {fop.name: fop.calls for fop in between.fops}["WRITE"] == 10
    section.stop.click()
    assert made[0].title == "Stop profiling data"


def test_top_files_are_loaded_on_request(qtbot: QtBot, output: Path) -> None:
    context = pool.FakeStorageContext()
    section = PerformanceSection(context)
    shown(qtbot, section, scenes.healthy())
    section.view_selector.setCurrentIndex(1)
    assert (context.asked, section.top_panel.stack.current_view_name()) == (0, "empty")
    files = (TopFile("/vm/disk1.qcow2", 812), TopFile("/projects/2026/plan.odt", 31))
    context.answer = [TopBrick(b.name, files, 3, 9, "2026-11-23 06:03:09.07") for b in scenes.healthy().bricks[:3]]
    section.top_panel.read_button.click()
    assert section.top_panel.stack.current_view_name() == "content"
    save(section, output, "section-top")
    section.top_panel.metric_combo.setCurrentIndex(section.top_panel.metric_combo.findData(TopMetric.WRITE_PERF.value))
    section.top_panel.measurement_combo.setCurrentIndex(1)
    assert section.top_panel.selection() == (TopMetric.WRITE_PERF, 10, 4096, 1024)
    context.answer = DOWN
    section.top_panel.read_button.click()
    assert section.top_panel.stack.current_view_name() == "failed"
