"""Backups and restores of a failover volume, also while it moves. The kernel's RBD client is a stand-in."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.faults.failover.wording import denies_backup
from tests.lab.backup_commands import distant_schedules, password_option, run_json, save_sheet
from tests.lab.backup_runner import WAIT_SECONDS, disk_target, install_restic, published_metrics, start_rest_server
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import Writer, blocklist, holder, mounting_nodes, move_volume, wait_until_recovered
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SHARE
from tests.lab.services.shares import VOLUME as GLUSTER_VOLUME
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
FAST_SHARE = "contracts"
FOLDER = f"{MOUNT_POINT}/{FAST_SHARE}"
JOB = "nightly"
PROOF = ("level", "last_backup", "last_proven_restore")
FILL = """mkdir -p docs/deep && for n in $(seq 30); do echo text $n > docs/deep/$n.txt; done
    chown -R --reference=. docs && cd docs && ln deep/1.txt link.txt && ln -s deep/2.txt symlink
    setfacl -m u:4321:r deep/3.txt && setfattr -n user.DosStream.note -v kept deep/4.txt
    touch -d 2020-02-02 deep/5.txt && btrfs -q subvolume create nested && echo nested > nested/file"""
DESCRIBE = """find . -type f -printf '%p %n %s %U %G %m %T@\\n' -o -printf '%p %y %U %G %m %l\\n' | sort
    find . -type f | sort | xargs sha256sum; find . ! -type l | sort | xargs getfattr -d -m '^(user|system)'"""


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    install_restic(cluster)
    start_rest_server(cluster, 3, 8000, "--no-auth")
    run_app(cluster, "share", "create", FAST_SHARE, VOLUME, "--yes")
    on_holder(cluster, FILL)
    return cluster


def on_holder(lab: Lab, script: str) -> str:
    return lab.sh(holder(lab, VOLUME), f"set -e; cd {FOLDER}; {script}", timeout=WAIT_SECONDS).stdout


def output_of(lab: Lab, *words: str) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=WAIT_SECONDS).stdout


def protection_despite_loss(lab: Lab) -> dict:
    (share,) = (
        item for item in json.loads(output_of(lab, "backup", "protection", "--json")) if item["name"] == FAST_SHARE
    )
    assert share["level"] in ("proven", "unknown"), json.dumps(share)
    return share


def protection(lab: Lab) -> dict[str, dict]:
    return {item["name"]: item for item in run_json(lab, "backup protection")}


def runner_status(lab: Lab, n: int) -> dict:
    jobs = json.loads(lab.exec(n, "nascluster-backup", "status").stdout)["jobs"]
    return next(job for job in jobs if job["name"] == JOB)


def limit_upload(lab: Lab, n: int, kib: int) -> None:
    path = f"/etc/nasclustergui/backup/{JOB}/job.json"
    lab.exec(n, "sed", "-i", "-E", f's/("upload_limit_kib": *)[0-9]+/\\1{kib}/', path)


def start_slow_backup(lab: Lab) -> None:
    """Start the scheduled run on all nodes. That of node 1, which holds the volume, would take ten minutes."""
    move_volume(lab, 1)
    on_holder(lab, "head -c 10M /dev/urandom > large")
    limit_upload(lab, 1, 16)
    for n in lab.spec.numbers:
        path = f"/etc/nasclustergui/backup/{JOB}/job.json"
        lab.exec(n, "sed", "-i", "-E", 's/("takeover_seconds": *)[0-9]+/\\145/', path)
        lab.exec(n, "systemctl", "start", f"nascluster-backup@{JOB}")
    assert wait_until(lambda: (runner_status(lab, 1)["running"] or {}).get("bytes_done"), WAIT_SECONDS, pause=0.5)
    limit_upload(lab, 1, 0)


def wait_for_result(lab: Lab, n: int) -> dict:
    assert wait_until(lambda: not runner_status(lab, n)["running"], WAIT_SECONDS, pause=1)
    return runner_status(lab, n)["backup"]


def test_volume_is_a_problem_until_it_has_a_backup(office: Lab) -> None:
    warning = f"Failover volume {VOLUME} has no backup"
    sources = f"--share={FAST_SHARE} --share={SHARE}"
    target = f"--target=rest:http://node3:8000/{JOB} {password_option(office)}"
    run_json(office, f"backup create {JOB} {sources} {target} {distant_schedules()} --yes")
    assert warning in output_of(office, "status")
    assert smbclient(office, office.address(1), "put /etc/os-release release").returncode == 0
    move_volume(office, 2)
    run_json(office, f"backup run {JOB} --yes")
    assert runner_status(office, 2)["backup"]["from_snapshot"] == [VOLUME]
    assert warning not in output_of(office, "status")
    assert on_holder(office, f"ls -A {MOUNT_POINT}/.snaps/backup/{JOB}") == ""

    on_holder(office, f"touch new {MOUNT_POINT}/.changed && rm new {MOUNT_POINT}/.changed")
    run_json(office, f"backup drill {JOB} --yes")
    save_sheet(office, JOB)
    assert protection(office)[FAST_SHARE]["level"] == "proven"


def test_results_outlast_the_holder(office: Lab) -> None:
    def backup_facts() -> tuple[object, ...]:
        status = json.loads(output_of(office, "status", "--json"))
        (job,) = status["backup_jobs"]
        return job["last_backup"], job["last_proven_restore"], job["problems"]

    def nodes_agree() -> bool:
        return published_metrics(office, 1) == published_metrics(office, 2) == published_metrics(office, 3)

    save_sheet(office, JOB)  # Each test has a workstation of its own.
    before = backup_facts()
    proven = protection(office)[FAST_SHARE]
    assert proven["level"] == "proven"
    assert wait_until(nodes_agree, WAIT_SECONDS, pause=2)
    samples = published_metrics(office, 2)
    office.unplug(2)
    try:
        assert backup_facts() == before
        assert wait_until(lambda: set(mounting_nodes(office, VOLUME)) - {2}, WAIT_SECONDS, pause=1)
        assert wait_until(lambda: protection_despite_loss(office)["level"] != "unknown", WAIT_SECONDS, pause=2)
        after = protection_despite_loss(office)
        assert [after[key] for key in PROOF] == [proven[key] for key in PROOF]
        assert not any(map(denies_backup, output_of(office, "status").splitlines()))
        assert wait_until(lambda: published_metrics(office, 3) == samples, WAIT_SECONDS, pause=2)
    finally:
        office.plug(2)
        wait_until_recovered(office)


def test_restored_files_are_as_they_were(office: Lab) -> None:
    before = on_holder(office, DESCRIBE)
    move_volume(office, 1)
    on_holder(office, "rm -r docs/deep docs/link.txt; echo changed > docs/nested/file")
    run_json(office, f"restore files --share={FAST_SHARE} --from={JOB} docs --overwrite --yes --confirm={FAST_SHARE}")
    assert on_holder(office, DESCRIBE) == before
    assert "text 7" in smbclient(office, ADDRESS, "get docs/deep/7.txt -", share=FAST_SHARE).stdout

    on_holder(office, f"cd /; btrfs -q subvolume delete {FOLDER}/docs/nested {FOLDER}")
    run_json(office, f"restore files --volume={VOLUME} --from={JOB} {FAST_SHARE} --yes")
    assert on_holder(office, f"btrfs subvolume show . >&2; {DESCRIBE}") == before


def test_backup_restores_onto_the_other_kind_of_volume(office: Lab) -> None:
    run_json(office, f"restore files --share={FAST_SHARE} --from={JOB} / --to-volume={GLUSTER_VOLUME} --yes")
    copy = office.sh(1, f"cd /srv/gluster/{GLUSTER_VOLUME}/{FAST_SHARE} && {{ {DESCRIBE}; }}").stdout
    assert copy == on_holder(office, DESCRIBE)
    run_json(office, f"restore files --share={SHARE} --from={JOB} / --to-volume={VOLUME} --yes")
    assert "Debian" in on_holder(office, f"btrfs subvolume show ../{SHARE} >&2; cat ../{SHARE}/release")


def test_scheduled_backup_starts_again_on_the_next_holder(office: Lab) -> None:
    start_slow_backup(office)
    move_volume(office, 2)
    assert blocklist(office) == []
    assert wait_for_result(office, 1)["cause"] == "source-moved"
    assert wait_for_result(office, 2)["outcome"] == "succeeded"
    assert on_holder(office, f"ls -A {MOUNT_POINT}/.snaps/backup/{JOB}") == ""
    for n in office.spec.numbers:
        office.exec(n, "systemctl", "stop", f"nascluster-backup@{JOB}")


def test_holder_is_cut_off_during_a_backup_and_a_restore(office: Lab) -> None:
    start_slow_backup(office)
    on_holder(office, "rm -rf docs")
    point = points_of_kind(office, "backup")[0]["name"]
    words = ("restore", "files", f"--share={FAST_SHARE}", f"--from={point}", "docs", "--yes")
    pause_restore = "until pkill -STOP -f '^[^ ]*restic .* restore .*--target=/proc/'; do sleep 0.05; done"
    with Writer(office, FAST_SHARE, flushes=True) as writer, ThreadPoolExecutor() as executor:
        restore = executor.submit(run_app, office, *words, status=Exit.UNKNOWN)
        office.sh(1, pause_restore, timeout=WAIT_SECONDS)
        office.unplug(1)
        cut_off_at = time.time()
        try:
            writer.wait_for_writes()
            (successor,) = set(mounting_nodes(office, VOLUME)) - {1}  # Node 1 keeps its mount until it is back.
            office.exec(successor, "nascluster-backup", "unlock", JOB, "--all")  # instead of waiting 30 minutes
            result = wait_for_result(office, successor)
            assert result["outcome"] == "succeeded"
            assert result["finished"] > cut_off_at
        finally:
            office.plug(1)
        assert wait_for_result(office, 1)["outcome"] == "failed"
        assert "before you try again" in restore.result()
    assert writer.lost_files() == []
    wait_until_recovered(office)

    for n in office.spec.numbers:
        office.exec(n, "systemctl", "stop", f"nascluster-backup@{JOB}")
    run_app(office, *words)
    assert "text 7" in smbclient(office, ADDRESS, "get docs/deep/7.txt -", share=FAST_SHARE).stdout


def test_job_with_a_disk_fetches_the_volume(office: Lab) -> None:
    move_volume(office, 2)
    target = f"--target=disk:{disk_target(office)['uuid']}/backups --node=node1 {password_option(office)}"
    create = f"backup create usb --volume={VOLUME} {target} {distant_schedules()}"
    assert "away from node2, node3" in str(run_json(office, f"{create} --dry-run"))
    run_json(office, f"{create} --yes")
    assert f"moves failover volume {VOLUME} to node1" in str(run_json(office, "backup run usb --dry-run"))
    run_json(office, "backup run usb --yes")
    assert holder(office, VOLUME) == 1
    saved = office.exec(1, "nascluster-backup", "restic", "usb", "ls", "latest", "--quiet").stdout
    assert f"/volumes/{VOLUME}/{FAST_SHARE}/large" in saved
    assert ".snaps" not in saved


def points_of_kind(lab: Lab, kind: str) -> list[dict]:
    return [point for point in run_json(lab, f"restore points --share={FAST_SHARE}")["points"] if point["kind"] == kind]


def test_files_come_back_from_a_snapshot_of_the_share(office: Lab) -> None:
    on_holder(office, "rm -rf docs; mkdir -p docs/deep; echo first > docs/deep/1.txt; ln docs/deep/1.txt docs/link.txt")
    before = on_holder(office, f"cd docs; {DESCRIBE}")
    earlier = len(points_of_kind(office, "snapshot"))  # Each overwriting restore has taken one.
    run_json(office, f"share snapshot create {FAST_SHARE} --yes")
    on_holder(office, "echo second > docs/deep/1.txt; rm docs/link.txt")
    points = run_json(office, f"restore points --share={FAST_SHARE}")["points"]
    assert points[0]["kind"] == "snapshot"
    run_json(office, f"restore files --share={FAST_SHARE} docs --overwrite --yes --confirm={FAST_SHARE}")
    assert on_holder(office, f"cd docs; {DESCRIBE}") == before
    assert protection(office)[FAST_SHARE]["snapshots"] == len(points_of_kind(office, "snapshot")) == earlier + 2
