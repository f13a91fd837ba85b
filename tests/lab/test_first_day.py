"""An office's first day with GlusterFS: from bare machines with nftables to a rolling update."""

from pathlib import Path

import pytest

from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from tests.lab import first_day
from tests.lab.cluster import Lab
from tests.lab.first_day import Office
from tests.lab.services.shares import FLOATING_ADDRESSES

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1, "authorized_key": False}


def set_up_with_gluster(office: Office) -> None:
    first_day.set_up(office, uses_failover_volume=False)
    office.wait_for_answers("No user has been added yet", "Nobody can log in yet.", "All copies are online.")
    office.take_picture("overview")


def replace_failed_disk(office: Office) -> None:
    first_day.replace_dead_disk(office, kill="xfs_io -x -c shutdown /bricks/sdb")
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
