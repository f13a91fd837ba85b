"""The dialog that adds a freshly installed machine."""

from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.membership.add.workflow import AdditionProposal
from nasclustergui.cluster.setup.checks.model import SetupCheck, SetupFinding
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, with_node
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.install_node_dialog import InstallNodeDialog
from tests.gui.page_pictures import save_screenshot
from tests.support.node_addition import NEW_NODE, PROFILE, checked_dialog, proposal


class FakeWorkflow:
    def __init__(self) -> None:
        self.requests: list[Sequence[str] | None] = []

    def propose(self, node: NodeProfile, disks: Sequence[str] | None, job: Job) -> AdditionProposal:
        self.requests.append(disks)
        offered = proposal()
        chosen = (disk for disk in offered.usable_disks if disks is None or disk.stable_name in disks)
        return replace(offered, chosen_disks=tuple(chosen))


@pytest.fixture
def jobs(qtbot: Any) -> Iterator[JobRunner]:
    with closing(JobRunner()) as runner:
        yield runner


def test_plan_is_made_again_for_other_disks(qtbot: Any, jobs: JobRunner) -> None:
    workflow: Any = FakeWorkflow()
    dialog = InstallNodeDialog(PROFILE, (), BackgroundReader(jobs, lambda: workflow))
    qtbot.addWidget(dialog)
    dialog.show()
    assert not dialog.check_button.isEnabled()
    dialog.form.show_node(NEW_NODE)
    dialog.check()
    qtbot.waitUntil(dialog.review_button.isEnabled)
    assert {name: box.isChecked() for name, box in dialog.disk_boxes.items()} == {"S1": True, "S2": True}
    dialog.disk_boxes["S1"].setChecked(False)
    with qtbot.waitSignal(dialog.plan_ready):
        dialog.accept()
    assert workflow.requests == [None, ["S2"]]


def test_plan_is_forgotten_for_another_machine(qtbot: Any, output: Path) -> None:
    dialog = checked_dialog()
    qtbot.addWidget(dialog)
    dialog.show()
    save_screenshot(dialog, output / "add-node.png")
    assert dialog.review_button.isEnabled()
    dialog.form.host.setText("10.0.0.5")
    assert not dialog.review_button.isEnabled()
    assert dialog.disk_boxes == {}


def test_unfinished_node_can_be_checked_although_it_is_in_the_profile(qtbot: Any) -> None:
    dialog = InstallNodeDialog(with_node(PROFILE, NEW_NODE), ("nas4",), BackgroundReader())
    qtbot.addWidget(dialog)
    dialog.continue_with(NEW_NODE)
    assert dialog.check_button.isEnabled()
    dialog.form.host.setText("10.0.0.5")
    assert not dialog.check_button.isEnabled()


def test_unknown_host_key_is_offered_for_review(qtbot: Any) -> None:
    dialog = checked_dialog()
    qtbot.addWidget(dialog)
    error = HostKeyUnknown("nas4", "10.0.0.4", "ssh-ed25519", "SHA256:abc", "AAAA")
    finding = SetupFinding("nas4", SetupCheck.LOGIN, Severity.CRITICAL, "Unknown host key", error=error)
    with qtbot.waitSignal(dialog.host_key_review_requested) as signal:
        dialog.show_proposal(AdditionProposal((finding,)))
    assert signal.args == [NEW_NODE, error]
    assert not dialog.review_button.isEnabled()
