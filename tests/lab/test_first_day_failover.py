"""An office's first day with a failover volume. The kernel's RBD client is a stand-in."""

from pathlib import Path

import pytest

from nasclustergui.cluster.file_server.checklist.model import ChecklistStep
from nasclustergui.cluster.file_server.protection.model import ProtectionLevel
from nasclustergui.cluster.file_server.protection.page import ProtectionPage
from nasclustergui.cluster.setup.storage_kinds import DEFAULT_VOLUME
from nasclustergui.local.profiles import find_profile
from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from tests.lab import first_day
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder
from tests.lab.first_day import Office
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS
from tests.lab.setup_wizard import TIMEOUT

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {
    "nodes": 3,
    "bare": True,
    "blank_disks": 1,
    "disk_mb": ceph.OSD_MB,
    "authorized_key": False,
    "rbd_stand_in": True,
}


def set_up_with_a_failover_volume(office: Office) -> None:
    first_day.set_up(office, uses_failover_volume=True)
    office.wait_for_answers("Nobody can log in yet.", "All copies are online.")
    office.take_picture("overview")


def see_the_first_snapshot(office: Office) -> None:
    office.wait_until_done(ChecklistStep.SNAPSHOTS)


def wait_for_proven_restore(office: Office) -> tuple[float | None, float | None]:
    """Return the times of the share's last backup and drill, as the Protection page has them."""
    office.window.frame.show_page(ProtectionPage.page_id)
    page = office.window.frame.current_page()
    assert isinstance(page, ProtectionPage)
    page.page_layout.tabs.show_tab("data")

    def proven_times() -> list[tuple[float | None, float | None]]:
        shares = [item for item in page.data.items if item.name == DEFAULT_SHARE]
        for share in shares:
            assert share.last_proven_restore or share.level is ProtectionLevel.UNKNOWN, share.details
        proven = (share for share in shares if share.level is ProtectionLevel.PROVEN)
        return [(share.last_backup, share.last_proven_restore) for share in proven]

    office.window.wait(proven_times, "the proven restore", TIMEOUT)
    return proven_times()[0]


def open_cluster_again(office: Office) -> None:
    """The window then remembers nothing of a node that is down."""
    opener = office.window.opener
    earlier = opener.workspace
    opener.open_file(find_profile("office"))
    office.window.wait(lambda: opener.workspace not in (None, earlier), "the cluster to open")


def unplug_the_holder_after_its_backup(office: Office) -> None:
    times = wait_for_proven_restore(office)
    with first_day.node_unplugged(office, holder(office.lab, DEFAULT_VOLUME)):
        open_cluster_again(office)
        assert wait_for_proven_restore(office) == times
        office.take_picture("protection")
        office.wait_until_done(ChecklistStep.BACKUP)
        office.wait_until_done(ChecklistStep.RESTORE)
        assert "backup" not in office.overview.verdict.answers.text
    assert not office.mail.has_subject("backup")


def replace_failed_disk(office: Office) -> None:
    first_day.replace_dead_disk(office, kill='systemctl kill --signal=KILL "ceph-osd@*"')


def test_first_day(cluster: Lab, tmp_path: Path, output: Path) -> None:
    with first_day.open_office(cluster, tmp_path, (ADDRESS,), output, "first-day-failover") as office:
        first_day.run_day(
            office,
            set_up_with_a_failover_volume,
            first_day.add_user,
            see_the_first_snapshot,
            first_day.save_first_files,
            first_day.send_test_mail,
            first_day.back_up_and_prove_a_restore,
            first_day.save_recovery_sheet,
            unplug_the_holder_after_its_backup,
            first_day.back_up_the_cluster,
            first_day.update_all_nodes,
            replace_failed_disk,
        )
