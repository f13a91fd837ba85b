"""From bare Debian 13 machines through the wizard and the window to a share on a failover volume."""

from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.subsystems.share.subsystem import SHARE as SHARES
from nasclustergui.subsystems.share.users.dialogs import AddSmbUserDialog
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS
from tests.lab.services.shares import SHARE, SMB_PASSWORD, SMB_USER
from tests.lab.setup_wizard import TIMEOUT, answer_prompt, confirm_plan, log_in, wait_for_next
from tests.lab.smb_cluster import smbclient
from tests.lab.test_shares_from_bare import open_form, run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {
    "nodes": 3,
    "bare": True,
    "blank_disks": 1,
    "disk_mb": ceph.OSD_MB,
    "authorized_key": False,
    "rbd_stand_in": True,
}


def create_cluster(window: FullWindow, scratch: Path) -> None:
    assert window.opener.welcome is not None
    window.click(window.opener.welcome.setup_button)
    wizard = window.dialog(SetupWizard)
    log_in(window, wizard, scratch)
    window.click(wizard.next_button)
    window.click(wizard.next_button)
    window.click(wizard.disks_step.select_all_button)
    window.click(wizard.next_button)
    window.click(wizard.storage_step.failover.radio)
    window.click(wizard.next_button)
    window.type(wizard.services_step.failover.address, ADDRESS)
    wizard.services_step.prometheus_check.setChecked(True)
    window.click(wizard.next_button)
    wait_for_next(window, wizard)
    confirm_plan(window, wizard)
    answer_prompt(window, "a long passphrase")
    answer_prompt(window, "a long passphrase")
    window.wait(lambda: wizard.job is None, "the setup", 3 * TIMEOUT)
    assert wizard.step is wizard.done_step, window.describe()
    window.click(wizard.next_button)


def wait_until_only_a_backup_is_missing(window: FullWindow) -> None:
    def has_no_other_problem() -> bool:
        verdict = window.controller.verdict
        others = [problem for problem in verdict.other_problems if problem.severity >= Severity.WARN]
        state = window.controller.state
        is_read = state.state_of(SHARES) is not None and state.probes.is_complete and not state.read_errors
        return is_read and verdict.title.endswith("has no backup") and not others

    window.wait(lambda: window.opener.workspace, "the cluster to open")
    window.wait_online()
    window.wait(has_no_other_problem, "only the warning of the missing backup", 180)


def test_wizard_leads_to_a_share(cluster: Lab, tmp_path: Path) -> None:
    with on_hub(cluster.name), closing(FullWindow()) as window:
        create_cluster(window, tmp_path)
        wait_until_only_a_backup_is_missing(window)
        user = open_form(window, "share.users.create", AddSmbUserDialog)
        window.type(user.name, SMB_USER)
        window.type(user.password.first_edit, SMB_PASSWORD)
        window.type(user.password.repeat_edit, SMB_PASSWORD)
        run_form(window, user)
        share = open_form(window, "share.smb.create", CreateShareDialog)
        window.type(share.name, SHARE)
        run_form(window, share)
        result = smbclient(cluster, ADDRESS, f"put {__file__} report")
        assert result.returncode == 0, result.stdout + result.stderr
        wait_until_only_a_backup_is_missing(window)
