"""An office's first day with GlusterFS: from bare machines with nftables to a rolling update."""

from pathlib import Path

import pytest

from nasclustergui.subsystems.gluster.disk_replacement.dialogs.wizard import DiskWizard
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy
from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from tests.lab import first_day
from tests.lab.cluster import Lab
from tests.lab.first_day import Office
from tests.lab.services.shares import FLOATING_ADDRESSES
from tests.lab.setup_wizard import TIMEOUT
from tests.lab.test_shares_from_bare import run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1, "authorized_key": False}


def set_up_with_gluster(office: Office) -> None:
    first_day.set_up(office, uses_failover_volume=False)
    office.wait_for_answers("No user has been added yet", "Nobody can log in yet.", "All copies are online.")
    office.take_picture("overview")


def apply_disk_remedy(office: Office, remedy: BrickRemedy) -> None:
    office.click_on_overview("Replace failed disk…")
    wizard = office.window.dialog(DiskWizard, TIMEOUT)
    choice = wizard.remedy_choice.radios[remedy]
    office.window.wait(lambda: choice.isVisible() and choice.isEnabled(), f"the remedy {remedy}", 120)
    office.window.click(choice)
    run_form(office.window, wizard)


def replace_failed_disk(office: Office) -> None:
    office.lab.exec(3, "xfs_io", "-x", "-c", "shutdown", "/bricks/sdb")
    office.wait_for_answers("All shares work.", "Two of three copies are left.")
    office.take_picture("failed-disk")
    office.assert_people_can_work("without-a-disk")
    office.wait_for_mail("office: a disk in nas3 has failed; files remain available")
    apply_disk_remedy(office, BrickRemedy.UNMOUNT)
    office.lab.swap_disk(3, "/dev/sdb")
    apply_disk_remedy(office, BrickRemedy.RESET_BRICK)
    office.wait_for_answers("All shares work.", "All copies are online.")
    assert office.lab.exec(3, "cat", f"/bricks/sdb/data/{DEFAULT_SHARE}/without-a-disk").stdout == "without-a-disk"


def test_first_day(cluster: Lab, tmp_path: Path, output: Path) -> None:
    with first_day.open_office(cluster, tmp_path, tuple(FLOATING_ADDRESSES), output, "first-day") as office:
        first_day.run_day(
            office,
            set_up_with_gluster,
            first_day.add_user,
            first_day.save_first_files,
            first_day.send_test_mail,
            first_day.back_up_and_prove_a_restore,
            first_day.save_recovery_sheet,
            first_day.back_up_the_cluster,
            replace_failed_disk,
            first_day.unplug_the_central_node,
            first_day.update_all_nodes,
        )
