"""The split-brain section, operated like a user would, with a fake background reader."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QObject
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.page import StoragePage
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.split_brain.backup import BackupSpace
from nasclustergui.subsystems.gluster.split_brain.contents import AUTO_CHECKSUM_MAX_BYTES, ContentDiff
from nasclustergui.subsystems.gluster.split_brain.model import (
    AfrChangelog,
    BrickCopy,
    FileType,
    SplitBrainEntry,
    SplitBrainKind,
    SplitBrainList,
)
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy
from nasclustergui.subsystems.gluster.split_brain.view.copies import DifferenceDialog
from nasclustergui.subsystems.gluster.split_brain.view.section import SplitBrainSection
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.labels import Label
from tests.support import storage_scenes as scenes

GFID = "2876e0c9-da96-4626-a263-d174b2be6737"
DOWN = ServiceDown("No node of the cluster can be asked about GlusterFS", hint="Check that glusterd runs.")
GIB = 2**30
ENOUGH_SPACE = {f"node{n}": BackupSpace(100 * GIB, 50 * GIB, "/") for n in range(1, 10)}


def select_policy(section: SplitBrainSection, policy: ResolutionPolicy, brick: str = "") -> None:
    """Select a policy, and optionally a source brick, in the combo boxes."""
    bar = section.policy_bar
    bar.policy_combo.setCurrentIndex(bar.policy_combo.findData(policy))
    if brick:
        bar.bricks.setCurrentIndex(bar.bricks.findData(brick))


class FakeReader(StorageContext):
    """Responds immediately with the next of `answers`, repeating the last one."""

    def __init__(self) -> None:
        super().__init__("fra-storage")
        self.answers: list[object] = []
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
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        if isinstance(answer, NasError):
            on_failed(answer)
        elif answer is not None:
            on_done(answer)
        return job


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


def volume() -> Volume:
    found: Volume = scenes.vm_images(3)
    return found


def copies(**sizes: int) -> tuple[BrickCopy, ...]:
    """Return one copy per brick of the first set, each blaming all others."""
    group = volume().brick_sets[0]
    names = [brick.name for brick in group]
    return tuple(
        BrickCopy(
            brick.name, brick.node, gfid=GFID, path="/images/a.qcow2", type=FileType.FILE,
            size=sizes.get(brick.node, 10 + n), mode=0o644, owner="root", group="root", nlink=1,
            mtime_ns=1_795_435_863_000_000_000 + n,
            blames={name: AfrChangelog(2) for name in names if name != brick.name},
        )
        for n, brick in enumerate(group)
    )  # fmt: skip


def entry(path: str = "/images/a.qcow2", kind: SplitBrainKind = SplitBrainKind.DATA, **sizes: int) -> SplitBrainEntry:
    return SplitBrainEntry(f"gfid:{path}", path, 1, kind, tuple(replace(c, path=path) for c in copies(**sizes)))


def split_brains(*entries: SplitBrainEntry, unreadable_bricks: Mapping[str, str] | None = None) -> SplitBrainList:
    return SplitBrainList("vm-images", entries, len(entries), unreadable_bricks or {}, read_at=scenes.AT)


def open_section(page: StoragePage, desk: FakeReader, *answers: object, of: Volume | None = None) -> SplitBrainSection:
    desk.answers = list(answers)
    shown = of or volume()
    page.set_state(scenes.pool(shown))
    assert page.run_action(f"gluster.split-brain:{shown.name}")
    section = page.volume_page.current_section()
    assert isinstance(section, SplitBrainSection)
    return section


def collect_plans(page: StoragePage) -> list[Plan]:
    out: list[Plan] = []
    page.plan_proposed.connect(out.append)
    return out


def resolution_cells(section: SplitBrainSection) -> list[tuple[str, str]]:
    model = section.tree.tree_model
    rows = [model.row(model.index(n, 0)) for n in range(model.rowCount())]
    return [(row.cells[3].text, row.cells[3].secondary_text) for row in rows if row is not None]


def test_copies_of_first_entry_are_shown_side_by_side(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry(), entry("/b")))
    assert section.summary.text() == "2 entries in split-brain"
    assert section.stack.current_view_name() == "content"
    tree = section.copies_panel.tree
    assert tree is not None
    assert tree.tree_model.columnCount() == len(volume().brick_sets[0]) + 2
    assert list(section.copies_panel.keep_buttons) == [brick.name for brick in volume().brick_sets[0]]


def test_policy_result_is_previewed_for_each_entry(page: StoragePage, desk: FakeReader) -> None:
    metadata = entry("/m", SplitBrainKind.METADATA)
    section = open_section(page, desk, split_brains(entry(), metadata))
    assert resolution_cells(section) == [("—", ""), ("—", "")]
    assert not section.policy_bar.resolve_all_button.isEnabled()
    assert "First select" in section.policy_bar.resolve_all_button.toolTip()
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    winner = volume().brick_sets[0][-1].node
    assert resolution_cells(section)[0][0] == f"{winner} wins"
    assert resolution_cells(section)[1][0] == "Unresolved"
    assert "source brick" in resolution_cells(section)[1][1]
    assert section.policy_bar.resolve_all_button.text() == "Resolve all 1…"
    select_policy(section, ResolutionPolicy.SOURCE_BRICK, volume().brick_sets[0][0].name)
    assert section.policy_bar.bricks.isVisible()
    assert section.policy_bar.resolve_all_button.text() == "Resolve all 2…"


def test_plan_is_proposed_if_nodes_have_backup_space(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry()), ENOUGH_SPACE)
    plans = collect_plans(page)
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    section.policy_bar.resolve_all_button.click()
    assert plans[0].confirmation_name == "vm-images"
    assert any("Back up" in step.title for step in plans[0].steps)
    section.policy_bar.backup_checkbox.setChecked(False)
    section.policy_bar.resolve_all_button.click()
    assert not any("Back up" in step.title for step in plans[1].steps)


def test_missing_backup_space_shows_error_instead_of_plan(page: StoragePage, desk: FakeReader) -> None:
    full = {node: BackupSpace(GIB, 0, "/") for node in ENOUGH_SPACE}
    section = open_section(page, desk, split_brains(entry()), full)
    plans = collect_plans(page)
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    section.policy_bar.resolve_all_button.click()
    assert not plans
    dialogs = page.findChildren(ErrorDialog)
    assert len(dialogs) == 1
    dialogs[0].close()


def test_single_copy_can_be_kept(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry()), ENOUGH_SPACE)
    plans = collect_plans(page)
    first = volume().brick_sets[0][0]
    section.copies_panel.keep_buttons[first.name].click()
    assert f"source-brick {first.name} gfid:" in str(plans[0].steps[-2].command)


def test_only_selected_entries_are_planned(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry(), entry("/b"), entry("/c")), ENOUGH_SPACE)
    plans = collect_plans(page)
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    section.tree.select_key("gfid:/b")
    assert section.policy_bar.resolve_selected_button.text() == "Resolve 1 selected…"
    section.policy_bar.resolve_selected_button.click()
    assert plans[0].title == "Resolve 1 split-brain entry in vm-images"


def test_checksums_of_large_files_need_second_click(page: StoragePage, desk: FakeReader) -> None:
    sums = {brick.name: "a" * 64 for brick in volume().brick_sets[0]}
    large = entry("/large", node1=AUTO_CHECKSUM_MAX_BYTES + 1)
    section = open_section(page, desk, split_brains(entry(), large), sums)
    reads = len(desk.jobs)
    section.copies_panel.checksums_button.click()
    assert len(desk.jobs) == reads + 1
    tree = section.copies_panel.tree
    assert tree is not None
    assert tree.select_key("sha256")
    section.tree.select_key("gfid:/large")
    section.copies_panel.checksums_button.click()
    assert len(desk.jobs) == reads + 1
    assert section.copies_panel.checksums_button.text().startswith("Read 64")
    section.copies_panel.checksums_button.click()
    assert len(desk.jobs) == reads + 2


def test_reading_contents_can_be_stopped(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry()), None)
    section.copies_panel.checksums_button.click()
    assert section.copies_panel.stop_button.isVisible() or section.copies_panel.stop_button.isEnabled()
    assert not section.copies_panel.checksums_button.isEnabled()
    section.copies_panel.stop_button.click()
    assert desk.jobs[-1].cancelled
    assert section.copies_panel.checksums_button.isEnabled()


def test_difference_is_shown_in_dialog(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry()), ContentDiff(5, True, ("-one", "+two")))
    section.copies_panel.difference_button.click()
    (dialog,) = page.window().findChildren(DifferenceDialog)
    assert "byte 5" in dialog.summary.text()
    assert dialog.diff_view.toPlainText() == "-one\n+two"
    dialog.close()


def test_none_unknown_and_not_applicable_are_distinguished(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains())
    assert section.stack.current_view_name() == "empty"
    assert "No split-brain in vm-images" in texts(section)
    desk.answers = [split_brains(unreadable_bricks={"node1:/b": "The brick does not run."})]
    section.read()
    assert "The split-brain status of vm-images is unknown" in texts(section)
    section = open_section(page, desk, split_brains(), of=replace(volume(), name="archive", type=VolumeType.DISPERSE))
    assert "Split-brain cannot occur" in texts(section)
    stopped = replace(volume(), status=VolumeStatus.STOPPED)
    section = open_section(page, desk, split_brains(), of=stopped)
    assert "not started" in texts(section)


def texts(section: SplitBrainSection) -> str:
    return "\n".join(label.text() for label in section.stack.findChildren(Label))


def test_read_error_is_shown_and_old_entries_are_marked_stale(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, DOWN)
    assert section.stack.current_view_name() == "failed"
    desk.answers = [split_brains(entry())]
    section.read()
    assert section.stack.current_view_name() == "content"
    desk.answers = [DOWN]
    section.read()
    assert section.stack.current_view_name() == "content"
    assert "Values below are from" in banner(section)


def banner(section: SplitBrainSection) -> str:
    return " ".join(texts(section).split("\n")) + " ".join(
        child.accessibleName() + child.accessibleDescription() for child in section.findChildren(Banner)
    )


def test_refreshes_after_plan_and_stops_when_hidden(page: StoragePage, desk: FakeReader) -> None:
    section = open_section(page, desk, split_brains(entry()))
    reads = len(desk.jobs)
    desk.invalidated.emit()
    assert len(desk.jobs) == reads + 1
    desk.answers = [None]
    section.read()
    page.show_table()
    assert desk.jobs[-1].cancelled
    reads = len(desk.jobs)
    desk.invalidated.emit()
    assert len(desk.jobs) == reads


def test_screenshots(page: StoragePage, desk: FakeReader, output: Path, qtbot: QtBot) -> None:
    """Save screenshots for visual review: many entries, dark theme, no entries and an error."""
    many = [
        entry(f"/images/vm-{n:02d}.qcow2", SplitBrainKind.DATA if n % 3 else SplitBrainKind.METADATA) for n in range(14)
    ]
    section = open_section(page, desk, split_brains(*many))
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    for mode in ("light", "dark"):
        theme.apply_theme(mode)
        qtbot.wait(50)
        assert page.grab().save(str(output / f"split-brain-section-{mode}.png"))
    desk.answers = [split_brains()]
    section.read()
    assert page.grab().save(str(output / "split-brain-section-none.png"))
    desk.answers = [DOWN]
    section.read()
    assert page.grab().save(str(output / "split-brain-section-error.png"))
