"""From bare Debian 13 machines through the window to SMB and NFS clients, and through a power cut of every node."""

from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.share.nfs.dialogs import NfsExportDialog, NfsSetupDialog
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.subsystems.share.subsystem import SHARE as SHARE_SUBSYSTEM
from nasclustergui.subsystems.share.users.dialogs import AddSmbUserDialog
from nasclustergui.ui.dialogs.form import FormDialog, ProposalDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, SMB_PASSWORD, SMB_USER, wait_for_ctdb
from tests.lab.setup_wizard import (
    NUMBERS,
    TIMEOUT,
    answer_prompt,
    confirm_plan,
    log_in,
    wait_for_next,
    wait_until_healthy,
)
from tests.lab.smb_cluster import smbclient
from tests.lab.test_setup_services import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1, "authorized_key": False}


def create_cluster(window: FullWindow, output: Path, scratch: Path) -> None:
    assert window.opener.welcome is not None
    window.click(window.opener.welcome.setup_button)
    wizard = window.dialog(SetupWizard)
    log_in(window, wizard, scratch)
    window.click(wizard.next_button)
    window.click(wizard.next_button)
    window.click(wizard.disks_step.select_all_button)
    window.click(wizard.next_button)
    window.click(wizard.next_button)
    wizard.services_step.smb_check.setChecked(True)
    window.type(wizard.services_step.smb_addresses, ", ".join(FLOATING_ADDRESSES))
    window.shot(output, "setup-services-smb", wizard)
    window.click(wizard.next_button)
    wait_for_next(window, wizard)
    confirm_plan(window, wizard)
    answer_prompt(window, "a long passphrase")
    answer_prompt(window, "a long passphrase")
    window.wait(lambda: wizard.job is None, "the setup", 3 * TIMEOUT)
    assert wizard.step is wizard.done_step, window.describe()
    window.click(wizard.next_button)
    wait_until_healthy(window)


def open_form[Form: FormDialog](window: FullWindow, action: str, kind: type[Form]) -> Form:
    window.frame.action_requested.emit(action)
    return window.dialog(kind)


def run_form(window: FullWindow, form: ProposalDialog, seconds: float = TIMEOUT) -> None:
    window.wait(form.review_button.isEnabled, "a valid form", TIMEOUT)
    window.click(form.review_button)
    run_plan(window, seconds)


def run_plan(window: FullWindow, seconds: float = TIMEOUT) -> None:
    """Confirm the plan that the window is about to show, and wait until it has succeeded."""
    assert window.opener.workspace is not None
    jobs = window.opener.workspace.jobs
    dialog = window.dialog(PlanDialog, TIMEOUT)
    title = dialog.plan.title
    if dialog.confirm_field is not None:
        window.type(dialog.confirm_field, dialog.plan.confirmation_name or "office")
    earlier = list(jobs.listed_jobs)

    def finished() -> list[Job]:
        return [job for job in jobs.listed_jobs if job.title == title and job not in earlier and is_finished(job)]

    window.click(dialog.run_button)
    window.wait(finished, title, seconds)
    job = finished()[0]
    assert job.state is JobState.DONE, f"{job.error!r}\n{job.output}"


def is_nfs_set_up_everywhere(window: FullWindow) -> bool:
    nfs = window.controller.state.state_of(SHARE_SUBSYSTEM).nfs
    return nfs.config is not None and all(server.config for server in nfs.servers)


def create_share_and_export(window: FullWindow) -> None:
    user = open_form(window, "share.users.create", AddSmbUserDialog)
    window.type(user.name, SMB_USER)
    window.type(user.password.first_edit, SMB_PASSWORD)
    window.type(user.password.repeat_edit, SMB_PASSWORD)
    run_form(window, user)
    share = open_form(window, "share.smb.create", CreateShareDialog)
    window.type(share.name, SHARE)
    run_form(window, share)
    run_form(window, open_form(window, "share.nfs.setup", NfsSetupDialog))
    window.wait(lambda: is_nfs_set_up_everywhere(window), "the NFS servers", TIMEOUT)
    export = open_form(window, "share.nfs.create", NfsExportDialog)
    window.type(export.name, SHARE)
    window.type(export.directory, SHARE)
    window.type(export.read_only, "10.77.0.0/24")
    run_form(window, export)


def write_through_every_node(lab: Lab, file: Path) -> None:
    file.write_text(file.name)
    for address in FLOATING_ADDRESSES:
        result = smbclient(lab, address, f"put {file} {file.name}")
        assert result.returncode == 0, result.stdout + result.stderr


def assert_nfs_reads(lab: Lab, name: str) -> None:
    """Wait for the file, because NFS refuses to open one during its grace period."""

    def contents() -> set[str]:
        urls = (f"nfs://{address}/{SHARE}/{name}?version=4" for address in FLOATING_ADDRESSES)
        return {lab.hub("timeout", "20", "nfs-cat", url, check=False).stdout for url in urls}

    assert wait_until(lambda: contents() == {name}, 180, pause=2), contents()


def test_share_and_export_return_after_a_power_cut(cluster: Lab, output: Path, tmp_path: Path) -> None:
    add_backports(cluster)
    cluster.sh(2, "apt-get update && apt-get install -y nftables", timeout=300)
    cluster.exec(2, "tee", "/etc/nftables.conf", text=ONLY_SSH)
    cluster.sh(2, "systemctl enable --now nftables")
    with on_hub(cluster.name), closing(FullWindow()) as window:
        create_cluster(window, output, tmp_path)
        create_share_and_export(window)
        write_through_every_node(cluster, tmp_path / "before")
        assert_nfs_reads(cluster, "before")

        for n in NUMBERS:
            cluster.poweroff(n)
        window.wait(lambda: not any(node.online for node in window.controller.state.nodes.nodes), "the outage", TIMEOUT)
        cluster.poweron(1)  # Alone, it has no quorum, so its first attempts to mount the volume fail.
        has_retried = "[ $(systemctl show --value -p NRestarts nascluster-mount@data) -gt 0 ]"
        assert wait_until(lambda: cluster.sh(1, has_retried, check=False).returncode == 0, 180, pause=1)
        cluster.poweron(2)
        cluster.poweron(3)
        wait_for_ctdb(cluster.spec)
        wait_until_healthy(window)
        write_through_every_node(cluster, tmp_path / "after")
        assert_nfs_reads(cluster, "before")
        assert_nfs_reads(cluster, "after")
    for n in NUMBERS:
        below_mount = cluster.exec(n, "unshare", "--mount", "sh", "-c", "umount -l $0 && ls -A $0", "/srv/gluster/data")
        assert below_mount.stdout == ""
