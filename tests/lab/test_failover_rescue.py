"""A failover volume is scrubbed and damaged, and then loses two of its three nodes. The tests run in order.

Ceph, CTDB, Samba and btrfs are real. The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

import json
import os
import time
from pathlib import Path
from typing import Any

import pytest

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, Writer, file_system_errors, holder, wait_until_recovered
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, SIZE, VOLUME
from tests.lab.services.shares import SHARE, SMB_USER
from tests.lab.smb_cluster import create_user, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB | {"etcd": False}
CLOSED_SHARE = "board"
# The lab's /dev is no devtmpfs.
CREATE_LOOP_DEVICES = "for n in $(seq 0 255); do [ -e /dev/loop$n ] || mknod /dev/loop$n b 7 $n; done"
DEVICE = f"$(findmnt -n -o SOURCE {MOUNT_POINT})"
SPEED_LIMIT = f'"$(dirname /sys/fs/btrfs/*/devices/loop$(stat -c %Lr {DEVICE}))/../devinfo/1/scrub_speed_max"'

# Overwrites the block that starts with the argument. The kernel allows no writes to the mounted device itself.
CORRUPT = """import glob, sys
with open(*glob.glob("/run/stand-in-rbd/*/image"), "r+b", buffering=0) as image:
    while (found := (data := image.read(1 << 20)).find(sys.argv[1].encode())) < 0:
        assert data
    image.seek(found - len(data), 1)
    image.write(bytes(4096))
"""


@pytest.fixture(scope="module", autouse=True)
def shares(cluster: Lab) -> None:
    run_app(cluster, "failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
    create_user(cluster, SMB_USER)
    create_user(cluster, "director")
    run_app(cluster, "share", "create", SHARE, VOLUME, "--yes")
    run_app(cluster, "share", "create", CLOSED_SHARE, VOLUME, "--user=director", "--yes")


def read_json(lab: Lab, *words: str) -> Any:
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, "--json", check=False, timeout=300)
    return json.loads(result.stdout)


def problem_titles(lab: Lab) -> list[str]:
    return [problem["title"] for problem in read_json(lab, "status")["problems"]]


def wait_for_scrub(lab: Lab, **expected: object) -> dict[str, Any]:
    report: dict[str, Any] = {}

    def matches() -> bool:
        report.update(read_json(lab, "failover-volume", "list")[0]["scrub"] or {"phase": None})
        return all(report.get(name) == value for name, value in expected.items())

    assert wait_until(matches, 180, pause=1), report
    return report


def start_slow_scrub(lab: Lab) -> int:
    n = holder(lab, VOLUME)
    lab.sh(n, f"echo 100000 > {SPEED_LIMIT}")
    run_app(lab, "failover-volume", "scrub", VOLUME, "--yes")
    wait_for_scrub(lab, phase="scrubbing")
    return n


def test_scrub_does_not_delay_a_move_and_passes_only_at_its_end(cluster: Lab) -> None:
    cluster.sh(
        holder(cluster, VOLUME), f"head -c 40M /dev/urandom > {MOUNT_POINT}/{SHARE}/filler && sync -f {MOUNT_POINT}"
    )
    start_slow_scrub(cluster)
    run_app(cluster, "failover-volume", "scrub", VOLUME, "--stop", "--yes")
    assert wait_for_scrub(cluster, phase="idle")["passed_at"] == 0

    target = start_slow_scrub(cluster) % 3 + 1
    moved_at = int(time.time())
    with Writer(cluster, SHARE, flushes=True) as writer:
        writer.wait_for_writes()
        run_app(cluster, "failover-volume", "move", VOLUME, f"node{target}", "--yes")
        writer.wait_for_writes()
    assert writer.longest_outage() < 30  # About 8 s, as without a scrub
    assert wait_for_scrub(cluster, phase="idle")["passed_at"] >= moved_at
    log = cluster.exec(target, "journalctl", "--output=cat", f"--unit=nascluster-scrub@{VOLUME}").stdout
    assert "scrubbing from byte 0\n" not in log
    assert "passed" in log


def test_scheduled_scrub_names_a_damaged_file_until_it_is_replaced(cluster: Lab, tmp_path: Path) -> None:
    n = holder(cluster, VOLUME)
    marker = os.urandom(16).hex()
    (tmp_path / "original").write_text(f"{marker}\n".ljust(8192))
    put = f'put {tmp_path}/original "März 1.txt"'
    assert smbclient(cluster, ADDRESS, put).returncode == 0
    cluster.exec(n, "sync", "--file-system", MOUNT_POINT)
    cluster.exec(n, "python3", "-c", CORRUPT, marker, timeout=300)
    passed_at = wait_for_scrub(cluster, phase="idle")["passed_at"]
    long_ago = json.dumps({"passed_at": passed_at, "finished_at": passed_at - 10 * 86400})
    backdate = "import os, sys; os.setxattr(sys.argv[1], 'trusted.nascluster.scrub.state', sys.argv[2].encode())"
    cluster.exec(n, "python3", "-c", backdate, f"{MOUNT_POINT}/.nascluster-probe", long_ago)

    run_app(cluster, "failover-volume", "scrub", VOLUME, "--every=7", "--yes")
    report = wait_for_scrub(cluster, phase="idle", is_damaged=True)
    assert (report["damaged_files"], report["passed_at"]) == ([f"{SHARE}/März 1.txt"], passed_at)
    assert f"1 file on failover volume {VOLUME} is damaged" in problem_titles(cluster)
    get = f'get "März 1.txt" {tmp_path}/copy'
    assert smbclient(cluster, ADDRESS, get).returncode != 0

    assert smbclient(cluster, ADDRESS, put).returncode == 0
    assert wait_for_scrub(cluster, phase="idle", is_damaged=False)["passed_at"] > passed_at


def test_last_node_returns_every_flushed_file_and_the_cluster_can_still_return(cluster: Lab) -> None:
    assert "still answer" in run_app(cluster, "failover-volume", "rescue", "--yes", status=2)
    first = holder(cluster, VOLUME)
    second, survivor = (n for n in (1, 2, 3) if n != first)
    with Writer(cluster, SHARE, flushes=True, interval=0.02) as writer:
        writer.wait_for_writes(100)
        cluster.poweroff(first)
        cluster.poweroff(second)
    assert f"Only node{survivor} is left for the failover volumes" in problem_titles(cluster)

    cluster.sh(survivor, CREATE_LOOP_DEVICES)
    output = run_app(cluster, "failover-volume", "rescue", "--yes")
    address = cluster.address(survivor)
    assert f"\\\\{address}" in output
    assert "probably outdated" not in output
    assert "incomplete" not in output
    writer.address = address
    assert writer.lost_files() == []
    assert "NT_STATUS_" in smbclient(cluster, address, "mkdir new").stdout
    assert "NT_STATUS_ACCESS_DENIED" in smbclient(cluster, address, "ls", share=CLOSED_SHARE).stdout
    assert f"node{survivor} serves a read-only copy of failover volume {VOLUME}" in problem_titles(cluster)

    run_app(cluster, "failover-volume", "rescue", "--end", "--yes")
    assert cluster.sh(survivor, "grep -E '/(srv/|run/nascluster-)rescue' /proc/mounts", check=False).stdout == ""
    for n in (first, second):
        cluster.poweron(n, wait=False)
    wait_until_recovered(cluster)
    writer.address = ADDRESS
    assert (writer.lost_files(), file_system_errors(cluster, VOLUME)) == ([], "")
