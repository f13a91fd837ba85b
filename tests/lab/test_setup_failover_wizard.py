"""From bare Debian 13 machines through the wizard and the window to a share on a failover volume."""

import socket
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.setup.storage_kinds import DEFAULT_VOLUME
from nasclustergui.core.events import Severity
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.subsystems.share.subsystem import SHARE as SHARES
from nasclustergui.subsystems.share.users.dialogs import AddSmbUserDialog
from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS
from tests.lab.services.shares import SHARE, SMB_PASSWORD, SMB_USER
from tests.lab.setup_wizard import NUMBERS, TIMEOUT, answer_prompt, confirm_plan, log_in, wait_for_next
from tests.lab.smb_cluster import smbclient
from tests.lab.test_share_announcements import browse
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


def create_cluster(window: FullWindow, pictures: Path, scratch: Path) -> None:
    """Accept all of an office's defaults."""
    assert window.opener.welcome is not None
    window.click(window.opener.welcome.setup_button)
    wizard = window.dialog(SetupWizard)
    log_in(window, wizard, scratch, is_office=True)
    window.click(wizard.next_button)
    window.click(wizard.disks_step.select_all_button)
    window.click(wizard.next_button)
    window.shot(pictures, "setup-failover-storage", wizard)
    promised = wizard.storage_step.failover.facts.values_by_name()["Usable space"]
    window.click(wizard.next_button)
    window.type(wizard.services_step.failover.address, ADDRESS)
    window.click(wizard.next_button)
    wait_for_next(window, wizard)
    window.shot(pictures, "setup-failover-summary", wizard)
    confirm_plan(window, wizard)
    answer_prompt(window, "a long passphrase")
    answer_prompt(window, "a long passphrase")
    window.wait(lambda: wizard.job is None, "the setup", 3 * TIMEOUT)
    assert wizard.step is wizard.done_step, window.describe()
    assert wizard.done_step.server_name_line.text() == rf"\\office\{DEFAULT_SHARE}"
    window.click(wizard.next_button)
    window.wait(lambda: window.opener.workspace, "the cluster to open")
    window.wait_online()
    window.wait(lambda: window.controller.state.state_of(SHARES), "the shares", TIMEOUT)
    volume = window.controller.state.state_of(SHARES).failover_volumes[DEFAULT_VOLUME]
    assert promised.startswith(format_size(volume.size))


def wait_for_warnings(window: FullWindow, *titles: str) -> None:
    def has_only_these() -> bool:
        problems = window.controller.problems
        warnings = tuple(problem.title for problem in problems if problem.severity >= Severity.UNKNOWN)
        state = window.controller.state
        is_read = not state.never_read_subsystems and state.probes.is_complete and not state.read_errors
        return is_read and warnings == titles

    window.wait(has_only_these, f"only the warnings {titles}", 180)


def test_wizard_leads_to_a_share(cluster: Lab, tmp_path: Path, output: Path) -> None:
    with on_hub(cluster.name), closing(FullWindow()) as window:
        create_cluster(window, output, tmp_path)
        wait_for_warnings(window, "No user has been added yet")
        overview = window.opener.workspace.overview
        window.shot(output, "setup-failover-overview")
        assert [line.name for line in overview.endpoints.list.lines] == [DEFAULT_SHARE]
        assert [line.key for line in overview.capacity.list.lines] == [DEFAULT_VOLUME]
        for n in NUMBERS:
            assert cluster.exec(n, "testparm", "-s", "--parameter-name=netbios name").stdout.strip() == "OFFICE"
        answers = browse(cluster)
        assert "OFFICE/Workgroup" in str(answers["wsd"])
        (records,) = answers["smb"].values()
        assert socket.inet_aton(ADDRESS).decode("latin-1") in records

        user = open_form(window, "share.users.create", AddSmbUserDialog)
        window.type(user.name, SMB_USER)
        window.type(user.password.first_edit, SMB_PASSWORD)
        window.type(user.password.repeat_edit, SMB_PASSWORD)
        run_form(window, user)
        result = smbclient(cluster, ADDRESS, f"put {__file__} report", share=DEFAULT_SHARE)
        assert result.returncode == 0, result.stdout + result.stderr
        wait_for_warnings(window, f"Failover volume {DEFAULT_VOLUME} has no backup")
        window.frame.show_page(overview.page_id)
        window.shot(output, "setup-failover-first-file")

        share = open_form(window, "share.smb.create", CreateShareDialog)
        window.type(share.name, SHARE)
        run_form(window, share)
        result = smbclient(cluster, ADDRESS, f"put {__file__} report")
        assert result.returncode == 0, result.stdout + result.stderr
        wait_for_warnings(window, f"Failover volume {DEFAULT_VOLUME} has no backup")
