"""The self-heal section, operated like a user would, with a fake background reader."""

import time
from collections.abc import Callable
from dataclasses import replace

import pytest
from PySide6.QtCore import QObject, Qt
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import LockBusy, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.heal.findings import HealAction, HealCause
from nasclustergui.subsystems.gluster.heal.model import (
    BrickHealFacts,
    CrawlStatistics,
    EntryKind,
    EntryState,
    HealDaemonFacts,
    HealEntry,
    HealEntryList,
    HealProbeResult,
)
from nasclustergui.subsystems.gluster.heal.view.section import CRAWLS_VIEW, ENTRIES_VIEW, HealSection
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.buttons import Button
from tests.support import storage_scenes as scenes

BRICK = "node1:/bricks/sde/vm-images"
LISTED = HealEntryList(
    scenes.AT,
    4.2,
    (
        HealEntry("/images/a.qcow2", 1, (BRICK,), EntryState.SPLIT_BRAIN, EntryKind.FILE, size=5 * 2**20),
        HealEntry("/lat\udce9n", 1, (BRICK,), EntryState.HEALING, EntryKind.FILE, resolved_from_gfid=True),
        HealEntry(
            "<gfid:4b3df0a4-0984-4b5f-a915-716a3561aac9>", 1, (BRICK,), gfid="4b3df0a4-0984-4b5f-a915-716a3561aac9"
        ),
    ),
    {BRICK: 3, "node2:/bricks/sde/vm-images": None},
    {"node2:/bricks/sde/vm-images": "Transport endpoint is not connected"},
)
CRAWLS = (
    CrawlStatistics(
        brick=BRICK, kind="INDEX", started="Mon Nov 23 05:49:41 2026", ended="", healed=7, split_brain=0, failed=176
    ),
)


class FakeReader(StorageContext):
    """Responds immediately with `answer`, or never if that is None."""

    def __init__(self) -> None:
        super().__init__("fra-storage")
        self.answer: object = LISTED
        self.jobs: list[Job] = []

    def read(  # type: ignore[override]  # `work` is not run
        self,
        owner: QObject,
        work: Callable[..., object],
        on_done: Callable[[object], object],
        on_failed: Callable[[NasError], object],
    ) -> Job:
        job = Job("read", unlisted=True)
        self.jobs.append(job)
        if isinstance(self.answer, NasError):
            on_failed(self.answer)
        elif self.answer is not None:
            on_done(self.answer)
        return job


@pytest.fixture
def desk() -> FakeReader:
    return FakeReader()


@pytest.fixture
def page(qtbot: QtBot, desk: FakeReader) -> StoragePage:
    out = StoragePage("fra-storage", context=desk)
    qtbot.addWidget(out)
    out.resize(1216, 800)
    out.show()
    return out


def open_section(page: StoragePage, volume: Volume, *more: Volume) -> HealSection:
    """Open the section after feeding it these readings of the volume, five seconds apart."""
    now = time.time()
    for n, one in enumerate((volume, *more)):
        page.set_state(scenes.pool(one, at=now - 5 * (len(more) - n)))
    assert page.run_action(f"gluster.healing:{volume.name}")
    section = page.volume_page.current_section()
    assert isinstance(section, HealSection)
    return section


def cells(section: HealSection, key: str) -> list[str]:
    assert section.bricks.select_key(key)
    row = section.bricks.current_row()
    assert row is not None
    return [cell.text for cell in row.cells]


def test_backlog_history_is_recorded_before_section_opens(page: StoragePage) -> None:
    section = open_section(page, *(scenes.vm_images(n) for n in (0, 300, 250, 200, 150)))
    assert section.chart.value_text == "150"
    assert list(section.chart.lines[0].series.values) == [0, 300, 250, 200, 150]
    assert [line.name for line in section.chart.lines] == ["node1", "node2", "node3"]
    assert section.summary.backlog.text() == "150"
    assert section.summary.peak.text().startswith("300 at ")
    assert section.summary.speed.text() == "600"
    assert section.summary.time_left.text().startswith("about 16")
    assert section.findings_view.findings[0].title == "150 entries pending heal"


def test_offline_brick_shows_gap_and_unknown_instead_of_zero(page: StoragePage) -> None:
    section = open_section(page, scenes.healthy(), scenes.data())
    assert cells(section, "node3:/bricks/sdd/data")[1:5] == ["Offline", "Behind", "—", "—"]
    assert cells(section, "node1:/bricks/sdd/data")[2:4] == ["Source", "1,284"]
    names = [line.name for line in section.chart.lines]
    assert names == ["node1", "node2", "node3"]
    assert section.chart.lines[2].series.last_value != section.chart.lines[2].series.last_value  # NaN
    cells(section, "node4:/bricks/sdb/data")
    assert section.chart.title == "Backlog by brick in set 1"


def test_finding_button_proposes_plan(page: StoragePage) -> None:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    section = open_section(page, scenes.data())
    assert section.findings_view.findings[0].cause is HealCause.BRICK_DOWN
    QTest.mouseClick(section.findings_view.buttons[HealAction.START_BRICKS], Qt.MouseButton.LeftButton)
    assert [plan.title for plan in plans] == ["Start offline bricks of data"]
    section.action_set.button("heal-full").click()
    assert plans[-1].title == "Run a full heal of data"


def test_disabled_self_heal_offers_to_enable_it(page: StoragePage) -> None:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    off = replace(scenes.archive(), options={"cluster.disperse-self-heal-daemon": "disable"})
    section = open_section(page, off)
    section.findings_view.buttons[HealAction.ENABLE_SELF_HEAL].click()
    assert str(plans[0].steps[0].command).endswith("volume heal archive enable")
    assert cells(section, "node1:/bricks/sdf/archive")[4:6] == ["—", "Disabled"]


def test_probe_results_are_shown_and_expire(page: StoragePage) -> None:
    section = open_section(page, scenes.vm_images())
    node2 = "node2:/bricks/sde/vm-images"
    probe = HealProbeResult(
        time.time(),
        {node2: BrickHealFacts(directory_exists=False)},
        {"node1": HealDaemonFacts(running=True, suspended=True)},
    )
    section.reading._on_value(probe)  # as the poller would deliver it
    assert [f.cause for f in section.findings_view.findings] == [
        HealCause.DIRECTORY_MISSING,
        HealCause.DAEMON_SUSPENDED,
    ]
    assert cells(section, BRICK)[5] == "Suspended"
    gone = replace(probe, facts_by_brick={node2: BrickHealFacts(directory_exists=False, has_heal_index=False)})
    section.reading._on_value(gone)
    assert cells(section, node2)[3] == "—"  # its count predates the loss of the index, so it is unknown
    section.reading._on_value(replace(probe, read_at=time.time() - 3600))
    assert section.findings_view.findings[0].cause is HealCause.HEALING


def test_split_brain_finding_links_to_its_section(page: StoragePage) -> None:
    sent: list[str] = []
    page.command_requested.connect(sent.append)
    vm = scenes.vm_images(2)
    split = replace(vm, bricks=(replace(vm.bricks[0], split_brain_count=2), *vm.bricks[1:]))
    section = open_section(page, split)
    section.findings_view.buttons[HealAction.SPLIT_BRAIN].click()
    assert sent == ["gluster.split-brain:vm-images"]


def test_entries_are_listed_on_request_and_can_be_filtered(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, scenes.vm_images())
    section.view_selector.setCurrentIndex(ENTRIES_VIEW)
    assert not desk.jobs
    section.entries.load_button.click()
    assert section.entries.stack.current_view_name() == "content"
    tree = section.entries.tree
    shown = [
        [cell.text for cell in row.cells] for n in range(3) if (row := tree.tree_model.row(tree.tree_model.index(n, 0)))
    ]
    assert shown[0][:4] == ["/images/a.qcow2", "File", "Split-brain", "node1"]
    assert {"/lat\\xe9n", "<gfid:4b3df0a4-0984-4b5f-a915-716a3561aac9>"} == {row[0] for row in shown[1:]}
    facts = section.entries._summary_label.text().replace("\u00a0", " ")
    assert facts.startswith("3 entries · 1 in split-brain · listed ")
    assert facts.endswith("No information from node2:/bricks/sde/vm-images (Transport endpoint is not connected)")
    section.set_filter("4b3df0a4")
    assert tree.tree_model.rowCount() == 1
    assert section.findings_view.findings[0].cause is HealCause.SPLIT_BRAIN


def test_listing_can_be_cancelled_and_old_list_survives_failure(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, scenes.vm_images())
    section.view_selector.setCurrentIndex(ENTRIES_VIEW)
    desk.answer = None  # never responds
    section.entries.load_button.click()
    assert section.entries.stack.current_view_name() == "loading"
    next(b for b in section.entries.stack.findChildren(Button) if b.text() == "Stop").click()
    assert desk.jobs[0].cancelled
    assert section.entries.stack.current_view_name() == "empty"
    desk.answer = LISTED
    section.entries.load_button.click()
    desk.answer = LockBusy("node1", "gluster", 1, "", message="locked", hint="Wait.")
    section.entries.refresh_button.click()
    assert section.entries.stack.current_view_name() == "content"  # with a banner that shows its age
    assert section.entries.refresh_button.isEnabled()


def test_crawls_are_read_on_request_except_for_dispersed_volumes(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, scenes.vm_images())
    section.view_selector.setCurrentIndex(CRAWLS_VIEW)
    desk.answer = CRAWLS
    section.crawls.load_button.click()
    row = section.crawls.tree.tree_model.row(section.crawls.tree.tree_model.index(0, 0))
    assert row is not None
    assert [cell.text for cell in row.cells] == [
        BRICK,
        "Index heal",
        "Mon Nov 23 05:49:41 2026",
        "running",
        "7",
        "0",
        "176",
    ]
    page.set_state(scenes.pool(at=time.time() + 5))
    page.run_action("gluster.healing:archive")
    other = page.volume_page.current_section()
    assert isinstance(other, HealSection)
    other.view_selector.setCurrentIndex(CRAWLS_VIEW)
    assert not other.crawls.load_button.isVisible()


def test_distributed_volume_has_nothing_to_heal(page: StoragePage) -> None:
    section = open_section(page, scenes.media())
    assert section.not_applicable_placeholder.isVisible()
    assert section.not_applicable_placeholder.title.text() == "Nothing to heal"


def test_stale_values_are_marked(page: StoragePage) -> None:
    at = time.time() - 60
    page.set_state(scenes.pool(scenes.vm_images(), at=at))
    why = "glusterd on node3 does not answer."
    old = scenes.pool(scenes.vm_images(), at=at, status_error=why, blocking_nodes=("node3",))
    page.set_state(replace(old, read_at=time.time()))
    page.run_action("gluster.healing:vm-images")
    section = page.volume_page.current_section()
    assert isinstance(section, HealSection)
    assert section.findings_view.findings[0].title == "GlusterFS is waiting for node3"
    assert "Last seen " in section.summary.backlog.text()
    assert section.chart.value_text.startswith("Last seen ")


@pytest.mark.parametrize("mode", ["dark", "contrast-light"])
def test_section_renders_in_every_theme(page: StoragePage, mode: str) -> None:
    section = open_section(page, scenes.vm_images())
    theme.apply_theme(mode)
    assert not section.grab().isNull()
