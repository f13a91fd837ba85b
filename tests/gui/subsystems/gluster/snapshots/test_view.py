"""The Snapshots section without a cluster: rows, disabled actions, dialogs and stale values."""

from types import SimpleNamespace
from typing import cast

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import CommandFailed, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.snapshots.dialogs import (
    RestoreSnapshotDialog,
    SnapshotLimitsDialog,
    TakeSnapshotDialog,
    default_snapshot_name,
)
from nasclustergui.subsystems.gluster.snapshots.model import (
    BrickSnapshotSupport,
    Snapshot,
    SnapshotConfig,
    SnapshotInventory,
)
from nasclustergui.subsystems.gluster.snapshots.schedule import NodeSchedule, RunOutcome, ScheduleStatus
from nasclustergui.subsystems.gluster.snapshots.validation import check_name
from nasclustergui.subsystems.gluster.snapshots.view import rows
from nasclustergui.subsystems.gluster.snapshots.view.rows import SnapshotStorageAndSchedules
from nasclustergui.subsystems.gluster.snapshots.view.section import SnapshotsSection
from nasclustergui.subsystems.gluster.thin_pools.dialogs import GrowThinPoolDialog
from nasclustergui.ui.plans.snapshot_schedule import ScheduleDialog
from tests.support import storage_scenes as scenes
from tests.support import thin_pools

POOL = scenes.pool(scenes.healthy(), scenes.archive())
THIN_VOLUME, PLAIN_VOLUME = POOL.volumes
INVENTORY = SnapshotInventory(
    (
        Snapshot(
            name="old",
            uuid="u1",
            volume=THIN_VOLUME.name,
            active=False,
            created_at=scenes.AT - 9000,
            description="before the upgrade",
        ),
        Snapshot("new", "u2", THIN_VOLUME.name, True, scenes.AT - 60),
        Snapshot("orphan", "u3", "gone", False, None),
    ),
    SnapshotConfig(256, 90, False, False),
)
DAILY = SnapshotSchedule(THIN_VOLUME.name, SchedulePeriod.DAILY, 7, 0, 2)


def schedule_status(outcome: str, text: str) -> ScheduleStatus:
    nodes = [
        NodeSchedule(
            node=f"node{n}",
            volume=THIN_VOLUME.name,
            period=SchedulePeriod.DAILY,
            schedule=DAILY,
            peer_uuids=("a",),
            timer_active=True,
            next_run_at=scenes.AT,
            last_run_at=scenes.AT - n,
        )
        for n in (1, 2)
    ]
    first = NodeSchedule(*(getattr(nodes[0], name) for name in NodeSchedule.__match_args__[:8]), False, outcome, text)
    return ScheduleStatus(THIN_VOLUME.name, SchedulePeriod.DAILY, (first, nodes[1]))


def node_info(outcome: str = "taken", text: str = "auto-x") -> SnapshotStorageAndSchedules:
    thin = {
        THIN_VOLUME.name: tuple(
            BrickSnapshotSupport(b.name, True, "/dev/vg/lv", "xfs", "pool") for b in THIN_VOLUME.bricks
        )
    }
    flat = {
        PLAIN_VOLUME.name: tuple(
            BrickSnapshotSupport(b.name, False, "/dev/sdb1", "xfs", reason="no thin LV") for b in PLAIN_VOLUME.bricks
        )
    }
    return SnapshotStorageAndSchedules(thin | flat, (schedule_status(outcome, text),))


@pytest.fixture
def section(qtbot: QtBot) -> SnapshotsSection:
    out = SnapshotsSection(StorageContext("fra-storage"))
    qtbot.addWidget(out)
    out.resize(1216, 700)
    out.set_section_data(SectionData(POOL))
    out.reading._on_value(INVENTORY)
    out.nodes._on_value(node_info())
    return out


def collect_plans(section: SnapshotsSection) -> list[Plan]:
    out: list[Plan] = []
    section.plan_proposed.connect(out.append)
    return out


def test_rows_show_volumes_schedules_and_snapshots_newest_first(section: SnapshotsSection) -> None:
    rows = {row.cells[0].text: row for row in section._rows()}
    assert set(rows) == {THIN_VOLUME.name, PLAIN_VOLUME.name, "gone"}
    assert [child.cells[0].text for child in rows[THIN_VOLUME.name].children] == ["Daily at 02:00", "new", "old"]
    assert rows[THIN_VOLUME.name].cells[1].text == "Supported"
    assert rows[PLAIN_VOLUME.name].cells[1].text == "Not supported"
    assert "no thin LV" in rows[PLAIN_VOLUME.name].cells[4].text
    assert rows["gone"].cells[1].text == "Volume deleted"
    section.nodes._on_value(node_info("failed", "too few bricks"))
    row = next(row for row in section._rows() if row.cells[0].text == THIN_VOLUME.name)
    assert row.cells[1].text == "Schedule failed"
    assert row.children[0].cells[4].text == "node1: too few bricks"


def test_unsupported_volume_disables_snapshot_actions(section: SnapshotsSection) -> None:
    section.select(PLAIN_VOLUME.name)
    assert not section.action_set.button("take").isEnabled()
    assert "not on thin LVM" in section.action_set.button("take").toolTip()
    assert not section.action_set.button("schedule").isEnabled()
    section.select(THIN_VOLUME.name)
    assert section.action_set.button("take").isEnabled()


def test_snapshots_of_a_deleted_volume_are_deleted_individually(section: SnapshotsSection) -> None:
    section.select(THIN_VOLUME.name)
    assert section.action_set.button("remove").text() == "Delete all…"
    section.select("gone")
    assert not section.action_set.trigger("remove")
    assert not section.action_set.button("remove").isEnabled()
    section.select("orphan")
    assert section.action_set.button("remove").text() == "Delete…"
    assert section.action_set.button("remove").isEnabled()


def test_dialogs_propose_plans(section: SnapshotsSection, qtbot: QtBot) -> None:
    plans = collect_plans(section)
    section.select(THIN_VOLUME.name)
    section.action_set.trigger("take")
    take = section.dialog
    assert isinstance(take, TakeSnapshotDialog)
    take.name.setText("a b")
    take.accept()
    assert "is not a valid snapshot name" in take.fields["snapshot"].error_text
    take.name.setText("new")
    take.accept()
    assert "already" in take.fields["snapshot"].error_text
    take.name.setText("fresh")
    take.accept()
    section.action_set.trigger("schedule")
    schedule = section.dialog
    assert isinstance(schedule, ScheduleDialog)
    schedule.period.setCurrentIndex(schedule.period.findData(SchedulePeriod.WEEKLY))
    assert schedule.schedule().keep == 4
    schedule.accept()
    section.action_set.trigger("limits")
    limits = section.dialog
    assert isinstance(limits, SnapshotLimitsDialog)
    limits.hard_limit.setValue(9)
    limits.accept()
    section.select("old")
    section.action_set.trigger("restore")
    restore = section.dialog
    assert isinstance(restore, RestoreSnapshotDialog)
    assert restore.snapshot_first.isChecked()
    restore.accept()
    section.action_set.trigger("remove")
    titles = [plan.title for plan in plans]
    assert [title.split()[0] for title in titles] == ["Create", "Schedule", "Change", "Restore", "Delete"]
    assert plans[3].steps[0].title.startswith("Take snapshot before-restore-")


def test_failed_read_keeps_values_and_disables_changes(section: SnapshotsSection) -> None:
    section.reading._on_failed(ServiceDown("glusterd is not responding"))
    assert section.stack.current_view_name() == "content"
    section.select(THIN_VOLUME.name)
    assert not section.action_set.button("take").isEnabled()
    assert section.action_set.button("take").toolTip() == "The snapshot list is currently unavailable."
    row = next(row for row in section._rows() if row.cells[0].text == THIN_VOLUME.name)
    assert row.cells[3].stale
    section.reading._on_value(INVENTORY)
    assert section.action_set.button("take").isEnabled()


def test_empty_state_without_volumes(qtbot: QtBot) -> None:
    section = SnapshotsSection(StorageContext("fra-storage"))
    qtbot.addWidget(section)
    section.set_section_data(SectionData(GlusterState()))
    section.reading._on_value(SnapshotInventory((), INVENTORY.config))
    assert section.stack.current_view_name() == "empty"


def test_default_names_are_valid() -> None:
    for volume in ("data", "vm-images", "x_1"):
        check_name(default_snapshot_name(volume))


def test_schedule_is_not_reported_missing_on_an_unreadable_node() -> None:
    status = ScheduleStatus(
        "data", SchedulePeriod.DAILY, node_schedules=(), missing_on=("node2",), node_errors=(("node3", "timeout"),)
    )
    assert rows.schedule_details(status) == "not installed on node2 · status unknown on node3"


def test_error_of_the_last_scheduled_run_is_translated(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(rows, "translate_message", str.upper)
    failed = NodeSchedule(
        "node1",
        "data",
        SchedulePeriod.DAILY,
        schedule=None,
        last_run_at=1.0,
        outcome=RunOutcome.FAILED,
        outcome_message="full",
    )
    assert rows.schedule_details(ScheduleStatus("data", SchedulePeriod.DAILY, (failed,))) == "node1: FULL"


def test_missing_lvm_is_a_hint_and_not_an_error(section: SnapshotsSection) -> None:
    def query(*_args: object) -> object:
        raise CommandFailed("node1", "gluster snapshot info", 1, "", stdout="LVM commands not found")

    section.reading._on_value(section._read_inventory(cast(Pool, SimpleNamespace(query=query)), Job("read")))
    assert section.stack.current_view_name() == "empty"
    assert section.card.isHidden()


def test_nearly_full_pool_is_listed_and_grown(section: SnapshotsSection, monkeypatch: pytest.MonkeyPatch) -> None:
    facts = (thin_pools.SPACE, thin_pools.SURVEY)
    monkeypatch.setattr(section.reader, "read", lambda _owner, _work, on_done, _on_failed: on_done(facts))
    plans = collect_plans(section)
    section.set_section_data(SectionData(scenes.pool(thin_pools.thin_volume(data_percent=93))))
    section.select("node1:bricks/pool")
    assert section.tree.current_row().cells[1].text == "Nearly full"
    assert section.action_set.trigger("grow")
    assert isinstance(section.dialog, GrowThinPoolDialog)
    section.dialog.disk_box.setCurrentIndex(1)
    section.dialog.review_button.click()
    assert plans[0].steps[0].title == "Add /dev/sdc to volume group bricks"
