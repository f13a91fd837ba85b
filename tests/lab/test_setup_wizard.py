"""From bare Debian 13 machines and a password to a healthy cluster in the window, and through a power cut."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from PySide6.QtWidgets import QFileDialog

from nasclustergui.cluster.setup.drafts import list_drafts
from nasclustergui.core.outcome import StepState
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.setup_wizard import (
    NUMBERS,
    TIMEOUT,
    answer_prompt,
    confirm_plan,
    log_in,
    wait_for_next,
    wait_until_healthy,
)

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 2, "storage_network": True, "authorized_key": False}


@pytest.fixture
def window(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name), closing(FullWindow()) as opened:
        yield opened


def describe_cluster(window: FullWindow, wizard: SetupWizard, pictures: Path) -> None:
    window.click(wizard.next_button)
    for editors, rack in zip(wizard.roles_step.editors.values(), "ABC", strict=True):
        window.type(editors.rack, rack)
    window.shot(pictures, "setup-roles", wizard)
    window.click(wizard.next_button)
    window.click(wizard.disks_step.select_all_button)
    window.shot(pictures, "setup-disks", wizard)
    window.click(wizard.next_button)
    wizard.storage_step.gluster_form.network.setCurrentText("10.78.0.0/24")
    window.shot(pictures, "setup-storage-gluster", wizard)
    window.click(wizard.next_button)
    window.type(wizard.services_step.client_networks, "10.79.0.0/24")
    window.shot(pictures, "setup-services", wizard)
    window.click(wizard.next_button)
    wait_for_next(window, wizard)
    window.shot(pictures, "setup-summary", wizard)


def stop_and_resume(window: FullWindow, wizard: SetupWizard) -> SetupWizard:
    window.click(wizard.close_button)
    window.click(window.dialog(ConfirmationDialog).confirm_button)
    wait_for_next(window, wizard)
    window.click(wizard.close_button)
    window.opener.create_cluster(list_drafts()["office"])
    resumed = window.dialog(SetupWizard)
    window.wait(lambda: resumed.step is resumed.plan_step, "the plan for the rest", TIMEOUT)
    wait_for_next(window, resumed)
    return resumed


def test_wizard_creates_a_cluster_that_survives_a_power_cut(
    cluster: Lab, window: FullWindow, output: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster.sh(2, "mkswap /dev/sdc")
    assert window.opener.welcome is not None
    window.click(window.opener.welcome.setup_button)
    wizard = window.dialog(SetupWizard)
    log_in(window, wizard, output)
    describe_cluster(window, wizard, output)
    assert not (Path.home() / ".ssh").exists()
    cluster.sh(1, "! test -e /var/lib/nascluster && ! test -s ~admin/.ssh/authorized_keys")

    confirm_plan(window, wizard)
    answer_prompt(window, "a long passphrase")
    answer_prompt(window, "a long passphrase")
    outcomes = wizard.progress_step.outcomes
    window.wait(
        lambda: wizard.job is None or sum(step.state is StepState.DONE for step in outcomes) > len(outcomes) / 3,
        "a third of the steps",
        TIMEOUT,
    )
    window.shot(output, "setup-progress", wizard)
    assert wizard.job is not None, window.describe()
    wizard = stop_and_resume(window, wizard)
    confirm_plan(window, wizard)
    wait_for_next(window, wizard)
    assert wizard.step is wizard.done_step, window.describe()
    window.shot(output, "setup-done", wizard)

    monkeypatch.setattr(QFileDialog, "getExistingDirectory", lambda *_arguments: str(tmp_path))
    window.click(wizard.done_step.backup_button)
    window.wait(lambda: wizard.done_step.backup_banner.state == "ok", "the backup")
    assert "ENCRYPTED" in next(tmp_path.glob("cluster-ca-*/*.key")).read_text()
    mount = wizard.done_step.mount_line.text()
    window.click(wizard.next_button)
    wait_until_healthy(window)
    assert list_drafts() == {}
    assert "10.78.0.11:/data" in mount
    assert "10.79.0.*" in cluster.sh(1, "gluster volume info data").stdout
    assert "swap" in cluster.sh(2, "wipefs /dev/sdc").stdout
    cluster.sh(3, f"{mount} && echo before > /mnt/data/file && umount /mnt/data")

    for n in NUMBERS:
        cluster.poweroff(n)
    window.wait(lambda: not any(node.online for node in window.controller.state.nodes.nodes), "the outage", TIMEOUT)
    for n in NUMBERS:
        cluster.poweron(n)
    wait_until_healthy(window)
    cluster.sh(3, f"{mount} && echo after >> /mnt/data/file && umount /mnt/data")
    for n in NUMBERS:
        assert cluster.sh(n, "cat /bricks/*/data/file").stdout == "before\nafter\n"
