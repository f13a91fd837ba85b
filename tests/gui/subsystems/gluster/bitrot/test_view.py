"""The Bitrot and Geo-replication sections without a cluster: rows, disabled actions and stale values."""

from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import InvalidInput, ServiceDown
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.bitrot.model import (
    CopyIntegrity,
    CorruptedFile,
    FileCopy,
    NodeScrubStatus,
    ScrubStatus,
)
from nasclustergui.subsystems.gluster.bitrot.view.section import BitrotSection
from nasclustergui.subsystems.gluster.geo_replication.dialogs import NewSessionDialog
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession, GeoWorker, SecondaryVolume, WorkerStatus
from nasclustergui.subsystems.gluster.geo_replication.read import GsyncdNotInstalled
from nasclustergui.subsystems.gluster.geo_replication.view.section import GeoReplicationSection
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from tests.gui.page_pictures import save_tab_screenshot
from tests.support import storage_scenes as scenes

VOLUME = replace(scenes.healthy(), options={"features.bitrot": "on"})
POOL = scenes.pool(VOLUME)
CORRUPTED = CorruptedFile("95e0345b-da87-4a2e-ad97-50ddc2a2ef22", VOLUME.bricks[0].name, "/a b")
SCRUB = ScrubStatus(
    False,
    False,
    "lazy",
    "weekly",
    (
        NodeScrubStatus(
            node="node1",
            scrubbed_count=9,
            skipped_count=1,
            error_count=1,
            last_run_at=scenes.AT,
            last_run_seconds=5.0,
            corrupted_files=(CORRUPTED,),
        ),
        NodeScrubStatus("node2", 0, 0, 0),
    ),
)
CHECKSUM = "ab" * 32


@pytest.fixture
def bitrot(qtbot: QtBot) -> BitrotSection:
    section = BitrotSection(StorageContext("fra-storage"))
    qtbot.addWidget(section)
    section.resize(1216, 700)
    section.set_section_data(SectionData(POOL, VOLUME))
    section.reading._on_value(SCRUB)
    return section


def test_node_that_was_never_scrubbed_is_not_shown_as_healthy(bitrot: BitrotSection) -> None:
    rows = {entry.cells[0].text: entry for entry in (bitrot.tree.tree_model.row(bitrot.tree.tree_model.find(k)) for k in
            ("n/node1", "n/node2")) if entry}  # fmt: skip
    assert rows["node1"].cells[1].text == "1 corrupted"
    assert rows["node2"].cells[1].text == "Not scrubbed yet"
    assert [cell.text for cell in rows["node2"].cells[2:]] == ["—"] * 4


def test_heal_requires_a_verified_copy(bitrot: BitrotSection, output: Path) -> None:
    plans: list[Plan] = []
    bitrot.plan_proposed.connect(plans.append)
    bitrot.tree.select_key(f"f/{CORRUPTED.gfid}/{CORRUPTED.brick}")
    assert not bitrot.action_set.button("heal").isEnabled()
    others = VOLUME.bricks[1 : VOLUME.set_size]
    bad = FileCopy(
        brick=CORRUPTED.brick,
        integrity=CopyIntegrity.CORRUPT,
        size=1,
        checksum="cd" * 32,
        signed_checksum=CHECKSUM,
        error="Input/output error",
    )
    bitrot.copies[CORRUPTED.key] = [bad, *(FileCopy(b.name, CopyIntegrity.CORRUPT, 1, "cd" * 32) for b in others)]
    bitrot._show_card()
    assert "No other copy is good" in bitrot.action_set.button("heal").toolTip()
    bitrot.copies[CORRUPTED.key] = [
        bad,
        *(FileCopy(b.name, CopyIntegrity.VERIFIED, 1, CHECKSUM, CHECKSUM) for b in others),
    ]
    bitrot._show_card()
    bitrot.action_set.trigger("heal")
    assert plans[0].risk is Risk.DESTRUCTIVE
    save_tab_screenshot(bitrot, output / "bitrot.png")


def test_failed_read_disables_actions_and_disabled_shows_empty_state(bitrot: BitrotSection) -> None:
    bitrot.reading._on_failed(ServiceDown("connection timeout"))
    assert not bitrot.action_set.button("ondemand").isEnabled()
    assert bitrot.stack.current_view_name() == "content"
    off = replace(VOLUME, options={})
    bitrot.reading._on_value(None)
    bitrot.set_section_data(SectionData(scenes.pool(off), off))
    assert bitrot.stack.current_view_name() == "empty"
    assert bitrot.enable_button.isEnabled()


@pytest.fixture
def geo(qtbot: QtBot) -> GeoReplicationSection:
    section = GeoReplicationSection(StorageContext("fra-storage"))
    qtbot.addWidget(section)
    section.resize(1216, 700)
    section.set_section_data(SectionData(POOL, VOLUME))
    return section


def session(*statuses: WorkerStatus) -> GeoSession:
    workers = (GeoWorker(f"node{n}", "/b", status, failures=0) for n, status in enumerate(statuses, 1))
    return GeoSession(VOLUME.name, SecondaryVolume("far", "copy"), tuple(workers))


@pytest.mark.parametrize(
    ("statuses", "word", "offered"),
    [
        ((WorkerStatus.ACTIVE, WorkerStatus.PASSIVE), "Syncing", {"pause", "stop"}),
        ((WorkerStatus.ACTIVE, WorkerStatus.FAULTY), "Faulty", {"pause", "stop"}),
        ((WorkerStatus.PASSIVE, WorkerStatus.PASSIVE), "No active worker", {"pause", "stop"}),
        ((WorkerStatus.PAUSED, WorkerStatus.PAUSED), "Paused", {"resume", "stop"}),
        ((WorkerStatus.STOPPED, WorkerStatus.STOPPED), "Stopped", {"start"}),
        ((WorkerStatus.CREATED, WorkerStatus.CREATED), "Not started", {"start"}),
        ((WorkerStatus.UNKNOWN, WorkerStatus.ACTIVE), "Unknown", {"pause", "stop"}),
    ],
)
def test_session_shows_worst_status_and_matching_actions(
    geo: GeoReplicationSection, statuses: tuple[WorkerStatus, ...], word: str, offered: set[str]
) -> None:
    geo.reading._on_value((session(*statuses),))
    selected = geo.tree.current_row()
    assert selected is not None
    assert selected.cells[1].text == word
    names = {geo.action_set.actions_by_button[button].id for button in geo.action_set.applicable_buttons()}
    assert names == offered | {"new", "settings", "remove"}


def test_geo_replication_screenshot(geo: GeoReplicationSection, output: Path) -> None:
    geo.reading._on_value((session(WorkerStatus.ACTIVE, WorkerStatus.PASSIVE, WorkerStatus.FAULTY),))
    assert len(geo.tree.current_row().children) == 3
    save_tab_screenshot(geo, output / "geo-replication.png")


def test_geo_replication_empty_not_installed_and_failed_read(geo: GeoReplicationSection) -> None:
    geo.reading._on_value(())
    assert geo.content_stack.current_view_name() == "empty"
    assert geo.empty_state_button.isEnabled()
    geo.reading._on_value(GsyncdNotInstalled("node1: geo-replication is not installed", hint="Install it."))
    assert geo.content_stack.current_view_name() == "empty"
    assert "not installed" in geo.empty_state_button.toolTip()
    geo.reading._on_value((session(WorkerStatus.ACTIVE),))
    geo.reading._on_failed(ServiceDown("connection timeout"))
    assert geo.content_stack.current_view_name() == "content"
    assert not geo.action_set.button("stop").isEnabled()


def test_session_with_failed_files_is_a_warning(geo: GeoReplicationSection) -> None:
    worker = GeoWorker("node1", "/b", WorkerStatus.ACTIVE, failures=3)
    geo.reading._on_value((replace(session(), workers=(worker,)),))
    selected = geo.tree.current_row()
    assert selected is not None
    assert (selected.cells[1].text, selected.cells[1].state) == ("Sync failures", "warn")


def test_new_session_checks_the_login_at_every_attempt(geo: GeoReplicationSection) -> None:
    checks = []
    planner = Mock(side_effect=[InvalidInput("No login", field="host"), "plan"])
    dialog = geo.open_form(NewSessionDialog, "data", lambda _target, done, _failed: checks.append(done), planner)
    plans: list[Plan] = []
    geo.plan_proposed.connect(plans.append)
    dialog.host.setText("nobody::there")
    assert "not a valid host name" in dialog.fields["host"].error_text
    dialog.host.setText("far")
    dialog.review_button.click()
    assert not dialog.review_button.isEnabled()
    dialog.host.setText("other")
    checks.pop()(())
    planner.assert_not_called()  # the result is about another host
    dialog.review_button.click()
    checks.pop()(())
    assert dialog.fields["host"].error_text == "No login"
    dialog.review_button.click()
    checks.pop()(())
    assert plans == ["plan"]
