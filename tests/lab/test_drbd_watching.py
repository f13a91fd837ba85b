"""Watching DRBD 8.4, resolving a split-brain and rolling maintenance, with the real kernel module."""

import json
import sys
from contextlib import closing

import pytest

from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.subsystem import DRBD
from tests.lab.cluster import Lab
from tests.lab.drbd_app import DrbdApp
from tests.lab.drbd_pair import (
    MOUNT_POINT,
    WAIT_SECONDS,
    create_pair,
    disk_checksum,
    file_checksum,
    kernel_status,
    write_file,
)
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=0, guests=2, etcd=False)


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    create_pair(cluster)
    cluster.save_guests()
    return cluster


@pytest.fixture(autouse=True)
def _restore_pair(cluster: Lab) -> None:
    cluster.restore_guests()


def run_json(cluster: Lab, *words: str):
    options = ("--cluster", str(cluster.profile_path), "--json")
    done = cluster.hub(sys.executable, "-m", "nasclustergui", *words, *options, check=False, timeout=3 * WAIT_SECONDS)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def test_split_brain_is_resolved_in_the_window(cluster: Lab) -> None:
    with DrbdApp.on(cluster) as app:
        app.wait_status("healthy")
        assert app.resource().replica("node1").mounts_and_holders == (MOUNT_POINT,)
        cluster.sh(2, "drbdadm disconnect r0")
        app.wait_status("disconnected")
        cluster.sh(2, f"drbdadm primary r0 && mount -o noatime /dev/drbd0 {MOUNT_POINT}")
        write_file(cluster, 1, "discarded")
        kept = write_file(cluster, 2, "kept")
        app.wait_status("split-brain")  # before DRBD itself knows
        cluster.sh(2, "drbdadm connect r0")
        app.wait_resource(
            lambda resource: any(side.kernel_log_history.split_brain for side in resource.replicas), "DRBD's verdict"
        )
        app.wait_resource(
            lambda resource: all(side.peers[0].out_of_sync_bytes >= 1 << 20 for side in resource.replicas),
            "the changes",
        )
        assert disk_checksum(cluster, 1) != disk_checksum(cluster, 2)
        assert "DRBD resource r0 is in split-brain" in [problem.title for problem in app.controller.problems]

        app.workspace.run_action(app.drbd.banner.problem.action.command)
        dialog = app.drbd.table.dialog
        assert not dialog.review_button.isEnabled()
        assert "MiB" in dialog.facts["node1"].values_by_name()["Changed since the split"]
        assert dialog.facts["node2"].values_by_name()["Last time as primary"].startswith("still primary, since")
        app.click(dialog.choices["node2"])
        app.click(dialog.review_button)
        app.finish(app.agree(app.plan()), WAIT_SECONDS)
        app.wait_status("healthy")

    cluster.sh(2, f"umount {MOUNT_POINT} && drbdadm secondary r0")
    assert disk_checksum(cluster, 1) == disk_checksum(cluster, 2)
    cluster.sh(1, f"drbdadm primary r0 && mount /dev/drbd0 {MOUNT_POINT} && ! test -e {MOUNT_POINT}/discarded")
    assert file_checksum(cluster, 1, "kept") == kept
    assert wait_until(lambda: "drbdsetup" not in cluster.sh(1, "cat /proc/*/comm", check=False).stdout, WAIT_SECONDS)


def test_wrong_secret_and_broken_file_are_noticed_and_recorded_without_the_secret(cluster: Lab, tmp_path) -> None:
    path = tmp_path / "drbd.nasrec"
    file = RecordingFile.create(path, recording_metadata(profiles.load_profile(cluster.profile_path)))
    recorder = Recorder(lambda _now: file)
    with DrbdApp.on(cluster, recorder=recorder) as app:
        for n in (1, 2):
            cluster.sh(n, f"sed -i 's/protocol C;/& cram-hmac-alg sha1; shared-secret sesame{n};/' /etc/drbd.d/r0.res")
        app.wait_resource(lambda resource: resource.secrets_differ, "the changed files")
        for command in ("disconnect", "connect"):
            for n in (1, 2):
                cluster.sh(n, f"drbdadm {command} r0")
        app.wait_resource(
            lambda resource: any(side.kernel_log_history.authentication_failed for side in resource.replicas),
            "the kernel log",
        )
        cluster.sh(2, "echo 'resource bad {' >/etc/drbd.d/bad.res")
        app.wait(
            lambda: any("bad.res:1" in problem.text for problem in app.controller.problems), "the file", WAIT_SECONDS
        )
        app.wait_status("wrong-secret")
    recorder.close(WAIT_SECONDS)
    with closing(RecordingFile(path)) as recording:
        content = repr([answer.body for answer in recording.answers_between(*recording.time_span())])
    assert "bad.res" in content
    assert "sesame" not in content
    assert b"sesame".hex() not in content
    played = cluster.hub(sys.executable, "-m", "nasclustergui", "--recording", str(path), "drbd", "list", "--json")
    assert json.loads(played.stdout)[0]["status"] == "wrong-secret"


def test_cluster_managers_are_detected_from_sample_files_and_stand_in_processes(cluster: Lab, session: Session) -> None:
    samples = {
        "/var/lib/pacemaker/cib/cib.xml": '<nvpair id="a" value="r0" name="drbd_resource"/>',
        "/etc/drbd-reactor.d/r0.toml": '[[promoter]]\n[promoter.resources."r0"]\n',
    }
    for path, text in samples.items():
        cluster.exec(1, "install", "-D", "/dev/stdin", path, text=text)
    assert session.require_manager(DRBD).read(Job("read")).resource("r0").external_managers == ()
    for name in ("pacemakerd", "drbd-reactor"):
        cluster.sh(1, f"cp /bin/sleep /root/{name} && systemd-run --service-type=exec /root/{name} 600")
    assert session.require_manager(DRBD).read(Job("read")).resource("r0").external_managers == (
        "Pacemaker",
        "drbd-reactor",
    )


def test_maintenance_switches_over_reboots_and_waits_for_the_resync(cluster: Lab) -> None:
    checksum = write_file(cluster, 1, "report")
    decision = run_json(cluster, "node", "may-reboot", "node1")
    assert {reason["title"] for reason in decision["reasons"] if reason["answer"] == "no"} == {
        "DRBD resource r0 would lose its primary node1",
        "DRBD r0 would not start again on node1",
    }
    cluster.sh(1, "systemctl enable drbd", timeout=WAIT_SECONDS)
    read_boot_id = "cat /proc/sys/kernel/random/boot_id"
    boot_id = cluster.sh(1, read_boot_id).stdout

    outcome = run_json(cluster, "node", "maintain", "node1", "--reboot", "--yes")

    assert "cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate" in kernel_status(cluster, 1), outcome
    assert cluster.sh(1, read_boot_id).stdout != boot_id, outcome
    assert file_checksum(cluster, 2, "report") == checksum
