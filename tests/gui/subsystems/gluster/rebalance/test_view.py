"""The rebalance section, operated like a user would, with a fake background reader."""

import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QObject, Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import LockBusy, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.model import NodeProgress, Task, TaskKind, TaskState, Volume
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceAction
from nasclustergui.subsystems.gluster.rebalance.model import (
    NodeRebalance,
    NotMovedFile,
    NotMovedList,
    NotMovedStatus,
    RebalanceSurvey,
)
from nasclustergui.subsystems.gluster.rebalance.view.section import FILES_VIEW, RebalanceSection
from nasclustergui.ui.theme import manager as theme
from tests.support import storage_scenes as scenes

LISTED = NotMovedList(
    (
        NotMovedFile(
            "node2", "/projects/2026/plan.docx", NotMovedStatus.FAILED, "Operation not permitted", "2026-11-23 12:48:37"
        ),
        NotMovedFile(
            "node2", "/projects/lat\x1b\udce9n", NotMovedStatus.SKIPPED, "file has hardlinks", "2026-11-23 12:48:38"
        ),
    ),
    {"node5": "node5 is not responding."},
    ("node2",),
)


class FakeReader(StorageContext):
    """Responds immediately with `answer`, or never if that is None."""

    def __init__(self) -> None:
        super().__init__("fra-storage")
        self.answer: object = LISTED

    def read(  # type: ignore[override]  # `work` is not run
        self,
        owner: QObject,
        work: Callable[..., object],
        on_done: Callable[[object], object],
        on_failed: Callable[[NasError], object],
    ) -> Job:
        if isinstance(self.answer, NasError):
            on_failed(self.answer)
        elif self.answer is not None:
            on_done(self.answer)
        return Job("read", unlisted=True)


@pytest.fixture
def desk() -> FakeReader:
    return FakeReader()


@pytest.fixture
def page(qtbot: QtBot, desk: FakeReader) -> StoragePage:
    out = StoragePage("fra-storage", context=desk)
    qtbot.addWidget(out)
    out.resize(1216, 700)
    out.show()
    return out


def open_section(page: StoragePage, *readings: Volume, **more: object) -> RebalanceSection:
    """Open the section after feeding it these readings of a volume, five seconds apart."""
    now = time.time()
    for n, one in enumerate(readings):
        page.set_state(scenes.pool(one, at=now - 5 * (len(readings) - 1 - n), **more))
    page.open_volume(readings[-1].name, "rebalancing")
    section = page.volume_page.current_section()
    assert isinstance(section, RebalanceSection)
    return section


def idle_volume() -> Volume:
    """Return the volume without any task."""
    return replace(scenes.media(), tasks=())


def node_rebalance(node: str, state: TaskState, process: int = 0, **counts: int) -> NodeRebalance:
    values = {"files": 1200, "bytes": 5 * 2**30, "lookups": 4000, "failures": 0, "skipped": 0} | counts
    progress = NodeProgress(node, scenes.uuid_of(node), **values, state=state, run_time_seconds=754.0)
    return NodeRebalance(progress, TaskKind.REBALANCE, process, 600.0 if process else 0.0, time.time() - 3600)


def survey(**runs: NodeRebalance) -> RebalanceSurvey:
    return RebalanceSurvey(time.time(), runs)


def titles(section: RebalanceSection) -> list[str]:
    return [finding.title for finding in section.findings_view.findings]


def collect_plans(page: StoragePage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def cells(section: RebalanceSection, key: str) -> list[str]:
    assert section.nodes.select_key(key)
    row = section.nodes.current_row()
    assert row is not None
    return [cell.text for cell in row.cells]


def test_each_node_shows_its_progress(page: StoragePage) -> None:
    section = open_section(page, scenes.media(0.40), scenes.media(0.45), scenes.media(0.50))
    done = cells(section, scenes.uuid_of("node1"))
    assert done[:2] == ["node1", "Done"]
    working = cells(section, scenes.uuid_of("node2"))
    assert working[1] == "Migrating"
    assert working[2].endswith(" left")
    assert "about" in section.summary.time_left.text()
    assert section.summary.percent_done.text() not in ("—", "0\u00a0%")
    assert section.files_chart.value_text.endswith("files/s")
    assert titles(section) == ["Files are being migrated"]
    assert section.action_set.button("rebalance-stop").isEnabled()
    assert section.action_set.button("monitor").isEnabled()
    assert not section.action_set.button("start").isEnabled()


def test_first_reading_of_running_rebalance_has_estimate(page: StoragePage) -> None:
    section = open_section(page, scenes.media(0.50))
    assert "about" in section.summary.time_left.text()


def test_fix_layout_shows_no_counters(page: StoragePage) -> None:
    media = scenes.media()
    nodes = tuple(replace(n, files=0, bytes=0, lookups=0) for n in media.tasks[0].node_progress)
    section = open_section(page, replace(media, tasks=(Task(TaskKind.FIX_LAYOUT, TaskState.RUNNING, "t", nodes),)))
    assert titles(section) == ["The layout of all directories is being updated"]
    assert section.summary.percent_done.text() == "—"
    assert section.summary.migrated.text() == "—"
    assert cells(section, scenes.uuid_of("node2"))[3:8] == ["—"] * 5


def test_stop_and_monitor_propose_plans(page: StoragePage) -> None:
    section = open_section(page, scenes.media())
    plans = collect_plans(page)
    QTest.mouseClick(section.action_set.button("rebalance-stop"), Qt.MouseButton.LeftButton)
    QTest.mouseClick(section.action_set.button("monitor"), Qt.MouseButton.LeftButton)
    assert [plan.title for plan in plans] == ["Stop the rebalance of media", "Monitor the rebalance of media"]
    assert plans[1].risk is Risk.SAFE


def test_start_and_fix_layout_propose_plans(page: StoragePage) -> None:
    section = open_section(page, idle_volume())
    plans = collect_plans(page)
    QTest.mouseClick(section.action_set.button("start"), Qt.MouseButton.LeftButton)
    QTest.mouseClick(section.action_set.button("fix-layout"), Qt.MouseButton.LeftButton)
    assert [plan.title for plan in plans] == ["Rebalance media", "Fix the layout of media"]


def test_last_run_shows_files_not_migrated(page: StoragePage) -> None:
    section = open_section(page, idle_volume())
    ended = node_rebalance("node1", TaskState.COMPLETED, failures=2, skipped=3)
    section.reading._on_value(survey(node1=ended, node2=node_rebalance("node2", TaskState.COMPLETED)))
    assert titles(section) == ["2 files could not be migrated", "3 files were skipped"]
    assert "/var/log/glusterfs/media-rebalance.log" in section.findings_view.findings[0].text
    assert section.summary.not_migrated.text() == "2 failed 3 skipped"
    assert "last run ended" in section.summary.time_left.text()
    QTest.mouseClick(section.findings_view.buttons[RebalanceAction.SHOW_FILES], Qt.MouseButton.LeftButton)
    assert section.view_selector.currentIndex() == FILES_VIEW
    row = section.file_list.tree.tree_model.row(section.file_list.tree.tree_model.index(1, 0))
    assert row is not None
    assert row.cells[2].text == "the file has hard links"
    assert "\x1b" not in row.cells[0].text
    assert section.file_list.stack.current_view_name() == "content"


def test_unreadable_logs_show_error(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, idle_volume())
    desk.answer = LockBusy("node1", "x", 1, "", message="unreachable")
    section.show_files()
    assert section.file_list.stack.current_view_name() == "failed"


def test_stopped_rebalance_keeps_its_counters(page: StoragePage) -> None:
    section = open_section(page, idle_volume())
    section.reading._on_value(
        survey(node1=node_rebalance("node1", TaskState.STOPPED), node2=node_rebalance("node2", TaskState.STOPPED))
    )
    assert titles(section) == ["The last rebalance was stopped"]
    assert section.summary.migrated.text().startswith("2,400")


def test_orphaned_process_is_explained_with_remedies(page: StoragePage) -> None:
    section = open_section(page, idle_volume())
    plans = collect_plans(page)
    section.reading._on_value(
        survey(
            node1=node_rebalance("node1", TaskState.FAILED),
            node2=node_rebalance("node2", TaskState.RUNNING, process=102),
        )
    )
    assert titles(section)[0] == "node2 is running an orphaned rebalance that the rest of the pool no longer knows of"
    alone = cells(section, scenes.uuid_of("node2"))
    assert alone[1] == "Migrating"
    assert alone[3:8] == ["—"] * 5  # an orphaned process reports no current counters
    for offer in (RebalanceAction.WAIT, RebalanceAction.TERMINATE):
        QTest.mouseClick(section.findings_view.buttons[offer], Qt.MouseButton.LeftButton)
    assert [plan.title for plan in plans] == [
        "Wait for node2, then rebalance media",
        "Terminate the orphaned rebalance on node2 and start again",
    ]


def test_stale_task_offers_start_and_volume_restart(page: StoragePage) -> None:
    media = scenes.media()
    stale = replace(media, tasks=(replace(media.tasks[0], state=TaskState.STALE, node_progress=()),))
    section = open_section(page, stale)
    plans = collect_plans(page)
    section.reading._on_value(survey(node1=node_rebalance("node1", TaskState.FAILED)))
    assert set(section.findings_view.buttons) >= {RebalanceAction.START, RebalanceAction.RESTART_VOLUME}
    section.action_set.trigger(RebalanceAction.RESTART_VOLUME)
    assert plans[0].risk is Risk.CAUTION


def test_single_set_volume_has_nothing_to_rebalance(page: StoragePage) -> None:
    section = open_section(page, scenes.archive())
    assert section.not_applicable_placeholder.isVisible()


def test_stale_values_are_marked(page: StoragePage) -> None:
    section = open_section(page, scenes.media(0.4), scenes.media(0.5), status_error="Gluster takes long.")
    row = section.nodes.tree_model.row(section.nodes.tree_model.index(0, 0))
    assert row is not None
    assert row.cells[3].stale
    assert "Last seen" in section.summary.percent_done.text()


def test_actions_are_disabled_while_volumes_are_unreadable(page: StoragePage) -> None:
    section = open_section(page, scenes.media())
    page.set_state(None, LockBusy("node1", "x", 1, "", message="unreachable"))
    assert not section.action_set.button("rebalance-stop").isEnabled()
    assert not section.action_set.button("monitor").isEnabled()


@pytest.mark.extended
@pytest.mark.parametrize("mode", ["light", "dark"])
@pytest.mark.parametrize("size", [(1216, 700), (1056, 560)], ids=["1440", "1280"])
def test_screenshots(page: StoragePage, output: Path, mode: str, size: tuple[int, int]) -> None:
    theme.apply_theme(mode)
    page.resize(*size)
    section = open_section(page, *(scenes.media(0.30 + 0.01 * n) for n in range(20)))
    _save_screenshot(page, output, f"rebalance-running-{mode}-{size[0]}")
    page.set_state(scenes.pool(idle_volume(), at=time.time() + 5))
    section.reading._on_value(
        survey(
            node1=node_rebalance("node1", TaskState.COMPLETED, failures=2),
            node2=node_rebalance("node2", TaskState.FAILED),
        )
    )
    _save_screenshot(page, output, f"rebalance-last-{mode}-{size[0]}")
    section.reading._on_value(
        survey(
            node1=node_rebalance("node1", TaskState.FAILED),
            node2=node_rebalance("node2", TaskState.RUNNING, process=102),
        )
    )
    _save_screenshot(page, output, f"rebalance-left-{mode}-{size[0]}")
    section.show_files()
    _save_screenshot(page, output, f"rebalance-files-{mode}-{size[0]}")


def _save_screenshot(page: StoragePage, output: Path, name: str) -> None:
    QTest.qWait(60)
    assert page.grab().save(str(output / f"{name}.png"))
