"""Disks of a failover volume die and are replaced while a client writes. The kernel's RBD client is a stand-in."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab import disk_replacement as replacement
from tests.lab.cluster import Lab
from tests.lab.disk_replacement import CEPH_WORDS, TIMEOUT, problem_titles, replace_disk, serial_of, wait_for_problem
from tests.lab.failover_cluster import CEPH_LAB, Writer, file_system_errors, holder
from tests.lab.procs import wait_until
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app
from tests.lab.test_shares_from_bare import run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB
# Prints the placement groups that each map from epoch $1 to $2 assigns to osd.1.
GROUPS_OF_SURVIVOR = r"""for epoch in $(seq "$1" "$2"); do
  ceph osd getmap "$epoch" -o /tmp/map 2>/dev/null
  osdmaptool /tmp/map --test-map-pgs-dump-all 2>/dev/null | grep -E " up \(\[([0-9]+,)*1[],]" | cut -d' ' -f1 | xargs
done"""


@pytest.fixture(scope="module", autouse=True)
def share(cluster: Lab) -> None:
    run_app(cluster, "failover-volume", "create", VOLUME, "--size=6GB", f"--address={ADDRESS}", "--yes")
    create_user(cluster, SMB_USER)
    run_app(cluster, "share", "create", VOLUME, VOLUME, "--yes")
    fill = f"head -c 120M /dev/urandom >{MOUNT_POINT}/{VOLUME}/earlier && sync -f {MOUNT_POINT}"
    cluster.sh(holder(cluster, VOLUME), fill)


@contextmanager
def judged_writer(lab: Lab) -> Iterator[None]:
    with Writer(lab, VOLUME, flushes=True, interval=1) as writer:
        writer.wait_for_writes()
        yield
        writer.wait_for_writes()
    assert ceph.Ceph().healthy(lab.spec)
    assert (writer.lost_files(), file_system_errors(lab, VOLUME)) == ([], "")


def disk_of(lab: Lab, osd_id: int) -> str:
    return "/dev/" + ceph.query(lab.spec, "osd", "metadata", str(osd_id))["devices"]


def pull_disk(lab: Lab, n: int, osd_id: int) -> str:
    """Return its serial number. A loop device keeps working while it is open, so the OSD is ended too."""
    device = disk_of(lab, osd_id)
    serial = serial_of(lab, n, device)
    lab.remove_disk(n, device)
    lab.exec(n, "systemctl", "kill", "--signal=KILL", f"ceph-osd@{osd_id}")
    return serial


def disk_problems(lab: Lab) -> list[str]:
    return [title for title in problem_titles(lab) if re.search("disk|ceph|cop(y|ies)", title, re.IGNORECASE)]


def test_dead_disk_is_named_until_its_successor_is_filled(cluster: Lab, output: Path) -> None:
    replacement.set_up_mail(cluster)
    assert wait_until(lambda: cluster.sh(3, "ls /var/lib/nascluster/data-disks", check=False).stdout, 120, pause=2)
    ceph.run_commands(cluster.spec, "config set mon mon_osd_down_out_interval 20")
    with judged_writer(cluster):
        old = pull_disk(cluster, 3, osd_id=2)
        assert wait_until(lambda: ceph.query(cluster.spec, "osd", "stat")["num_in_osds"] == 2, 120, pause=3)
        assert "has no blank disk" in replace_disk(cluster, 3, status=2)
        small = cluster.add_disk(3, 5200)
        assert re.search(r"too small: it has 5\.1.GiB, and the volumes need", replace_disk(cluster, 3, status=2))
        cluster.remove_disk(3, small)
        with replacement.new_window(cluster) as window:
            replacement.wait_for_headline(window, f"Disk {old} in node3 has failed")
            state = window.controller.state
            assert node_status_label(state, state.nodes.nodes[2]).display_state == "critical"
            dialog = replacement.open_dialog_from_headline(window, output, "replace-disk")
            assert not dialog.review_button.isEnabled()
            window.shot(output, "replace-disk-waiting", dialog)
            failure = replacement.wait_for_mail(cluster, "a disk in node3 has failed")
            assert old in failure.text
            assert "Replace disk…" in failure.text

            assert cluster.add_disk(3, 2 * ceph.OSD_MB) == "/dev/sdb"
            ceph.run_commands(cluster.spec, "osd set norecover", "osd set nobackfill")
            window.wait(dialog.review_button.isEnabled, "the new disk", TIMEOUT)
            window.shot(output, "replace-disk-dialog", dialog)
            window.click(dialog.review_button)
            plan = window.dialog(PlanDialog, TIMEOUT)
            window.shot(output, "replace-disk-plan", plan)
            window.type(plan.confirm_field, "node3")
            window.click(plan.run_button)
            jobs = window.opener.workspace.jobs
            window.wait(lambda: any("Filling" in job.activity_text for job in jobs.listed_jobs), "the wait", TIMEOUT)
            replacement.wait_for_headline(window, f"Disk {old} in node3 is being replaced")
            window.shot(output, "replace-disk-filling")
            for job in jobs.listed_jobs:
                job.cancel()
            window.wait(lambda: all(map(is_finished, jobs.listed_jobs)), "the cancellation", TIMEOUT)

        # Longer than it takes to notice an end and to mail it
        assert not wait_until(lambda: replacement.mails(cluster, "has been replaced"), 150, pause=5)
        with replacement.new_window(cluster) as window:
            replacement.wait_for_headline(window, f"Disk {old} in node3 is being replaced")
            dialog = replacement.open_dialog_from_headline(window, output, "replace-disk-again")
            ceph.run_commands(cluster.spec, "osd unset norecover", "osd unset nobackfill")
            run_form(window, dialog)
            window.wait(lambda: old not in window.controller.verdict.title, "the end of the problem")
    weights = {osd["id"]: osd["crush_weight"] for osd in ceph.query(cluster.spec, "osd", "df")["nodes"]}
    assert round(weights[2] / weights[0]) == 2
    assert disk_problems(cluster) == []
    assert old in replacement.wait_for_mail(cluster, "the failed disk in node3 has been replaced").text
    assert not [mail for mail in replacement.mails(cluster) if CEPH_WORDS.search(mail.subject + mail.text)]
    assert len(replacement.mails(cluster, "disk")) == 2, replacement.mails(cluster)


def test_two_disks_and_none_of_the_dead_ones_data_goes_to_the_other(cluster: Lab) -> None:
    second = cluster.add_disk(2, ceph.OSD_MB)
    run_app(cluster, "ceph", "osd", "add", f"node2:{second}", "--yes", "--confirm=node2")
    ceph.run_commands(cluster.spec, "config set mon mon_osd_down_out_interval 3600", "balancer off")
    ceph.wait_until_clean(cluster.spec)
    (osd_id,) = (osd["id"] for osd in ceph.query(cluster.spec, "osd", "metadata") if osd["id"] > 2)
    with judged_writer(cluster):
        cluster.exec(2, "systemctl", "stop", f"ceph-osd@{osd_id}")
        wait_for_problem(cluster, "A disk in node2 is offline")
        assert "No disk of node2 is known to be faulty" in replace_disk(cluster, 2, status=2)
        cluster.exec(2, "systemctl", "start", f"ceph-osd@{osd_id}")
        ceph.wait_until_clean(cluster.spec)

        old = pull_disk(cluster, 2, osd_id)
        wait_for_problem(cluster, f"Disk {old} in node2 has failed")
        new = cluster.add_disk(2, ceph.OSD_MB)
        # The first new disk is dead on arrival, which makes ceph-volume purge the OSD's ID.
        cluster.exec(2, "install", "-m", "755", "/dev/stdin", "/usr/local/sbin/ceph-osd", text="#!/bin/sh\nexit 1\n")
        replace_disk(cluster, 2, old, status=1)
        cluster.exec(2, "rm", "/usr/local/sbin/ceph-osd")
        (place,) = (item for item in ceph.query(cluster.spec, "osd", "tree")["nodes"] if item["id"] == osd_id)
        assert (place["status"], place["reweight"], round(place["crush_weight"], 4)) == ("destroyed", 1, 0.0098)
        assert f"Disk {old} in node2 is being replaced" in problem_titles(cluster)

        epoch = ceph.query(cluster.spec, "osd", "stat")["epoch"]
        cluster.swap_disk(2, new)
        replace_disk(cluster, 2)
    epochs = (str(epoch), str(ceph.query(cluster.spec, "osd", "stat")["epoch"]))
    assignments = cluster.exec(1, "sh", "-c", GROUPS_OF_SURVIVOR, "sh", *epochs, timeout=TIMEOUT).stdout.splitlines()
    assert len(assignments) > 2
    assert len(set(assignments)) == 1
    assert assignments[0]
    assert disk_problems(cluster) == []


def test_dying_disk_is_copied_first_or_swapped_in_its_slot(cluster: Lab, output: Path) -> None:
    with judged_writer(cluster):
        old = serial_of(cluster, 1, disk_of(cluster, 0))
        replacement.let_smart_fail(cluster, 1, old)
        new = cluster.add_disk(1, ceph.OSD_MB)
        with replacement.new_window(cluster) as window:
            replacement.wait_for_headline(window, f"Disk {old} in node1 is failing")
            dialog = replacement.open_dialog_from_headline(window, output, "replace-dying-disk")
            assert "no copy is missing at any time" in dialog.effect.text()
            cluster.exec(1, "truncate", "--size=0", "/var/log/ceph/ceph.log")
            run_form(window, dialog)
            window.wait(lambda: not [each for each in window.controller.problems if old in each.title], "its end")
        assert "OSD_DOWN" not in cluster.exec(1, "cat", "/var/log/ceph/ceph.log").stdout

        old = serial_of(cluster, 1, new)
        replacement.let_smart_fail(cluster, 1, old)
        assert "add --take-out" in replace_disk(cluster, 1, old, status=2)
        cluster.exec(2, "systemctl", "stop", "ceph-osd@1")
        assert "still needed" in replace_disk(cluster, 1, old, "--take-out", status=2)
        cluster.exec(2, "systemctl", "start", "ceph-osd@1")
        ceph.wait_until_clean(cluster.spec)
        replace_disk(cluster, 1, old, "--take-out")
        assert disk_problems(cluster) == [f"Disk {old} in node1 waits for its replacement"]
        cluster.swap_disk(1, new)
        replace_disk(cluster, 1)
    assert disk_problems(cluster) == []
