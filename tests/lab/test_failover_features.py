"""Recycle bins, usage, permissions and the benchmark for shares on a failover volume. The tests run in order."""

import json
import shlex
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.internal_names import SNAPSHOTS
from nasclustergui.subsystems.share.model.benchmark import ShareWorkload
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder, move_volume
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import create_user, leader, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
SHARE = "drafts"
FOLDER = f"{MOUNT_POINT}/{SHARE}"
BIN = f".recycle-{SMB_USER}"
GUEST = "intern"
PUT = "put /etc/os-release"


def run(lab: Lab, line: str, status: Exit = Exit.OK) -> str:
    return run_app(lab, *shlex.split(line), status=status)


def read_json(lab: Lab, line: str) -> dict:
    return json.JSONDecoder().raw_decode(run(lab, f"{line} --json"))[0]


def smb_errors(lab: Lab, commands: str, user: str = SMB_USER) -> list[str]:
    argv = ("smbclient", f"//{ADDRESS}/{SHARE}", f"--user={user}%{SMB_PASSWORD}", f"--command={commands}")
    result = lab.hub(*argv, check=False, timeout=180)
    return [word for word in (result.stdout + result.stderr).split() if word.startswith("NT_STATUS")]


def on_holder(lab: Lab, script: str) -> str:
    return lab.sh(holder(lab, VOLUME), script, timeout=180).stdout


def stored_files(lab: Lab) -> list[str]:
    return sorted(on_holder(lab, f"find {FOLDER} -type f -printf '%P\\n'").split())


def move_and_wait_for_share(lab: Lab, n: int) -> None:
    move_volume(lab, n)
    assert wait_until(lambda: not smb_errors(lab, "ls"), 120, pause=1)


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Iterator[Lab]:
    run(cluster, f"share create {SHARE} {VOLUME} --recycle-bin --recycle-days 7 --yes")
    yield cluster
    run(cluster, f"share delete {SHARE} --confirm {SHARE} --yes")
    on_holder(cluster, f"btrfs subvolume delete {FOLDER}")


def test_holder_cleans_the_bins_also_if_it_is_not_the_leader(office: Lab) -> None:
    assert not smb_errors(office, f"mkdir d; {PUT} d/early; {PUT} d/late; {PUT} d/live; del d/early")
    for n in office.spec.numbers:
        office.sh(n, "systemctl is-active nascluster-recycle.timer && systemctl start nascluster-recycle", timeout=120)
    between = float(on_holder(office, "sleep 2; date +%s.%N; sleep 2"))
    assert not smb_errors(office, "del d/late")
    if holder(office, VOLUME) == leader(office):
        move_and_wait_for_share(office, leader(office) % 3 + 1)
    week_later = f"import recycle_bins; exit(recycle_bins.main({between} + 7 * 86400))"
    for n in office.spec.numbers:
        office.sh(n, f"cd /usr/local/lib/nascluster-recycle && python3 -Bc '{week_later}'", timeout=120)
    assert stored_files(office) == [f"{BIN}/d/late", "d/live"]


def test_share_of_the_whole_volume_gets_no_bin(office: Lab) -> None:
    line = f"share create whole {VOLUME} --directory / --recycle-bin --yes"
    assert "cannot have a recycle bin" in run(office, line, Exit.INVALID)


def test_usage_counts_each_file_once_and_no_snapshot(office: Lab) -> None:
    snapshot = f"{MOUNT_POINT}/{SNAPSHOTS}/by-hand"
    script = f"""cd {FOLDER} && head -c 3000000 /dev/urandom > d/film && ln d/film d/link && sync -f . &&
        mkdir -p ../{SNAPSHOTS} && btrfs subvolume snapshot -r . {snapshot} > /dev/null && stat -c %s d/live"""
    small_size = int(on_holder(office, script))
    try:
        volume = read_json(office, f"usage {VOLUME} --top 1000")
    finally:
        on_holder(office, f"btrfs subvolume delete {snapshot} && rm {FOLDER}/d/link")
    assert not [entry for entry in (*volume["folders"], *volume["files"]) if SNAPSHOTS in entry["name"]]
    share = read_json(office, f"usage {SHARE}")
    assert (share["total"]["size"], share["total"]["file_count"]) == (3_000_000 + 2 * small_size, 3)
    assert share["total"] in volume["folders"]
    assert [entry["size"] for entry in share["recycle_bins"]] == [small_size]
    assert share["owners"][1]["name"] == SMB_USER


def test_scan_does_not_hold_the_volume_and_is_not_taken_for_complete(office: Lab) -> None:
    n = holder(office, VOLUME)
    before = read_json(office, f"usage {SHARE}")["scanned_at"]
    # Stop the scan as soon as it works on the volume, so that the move finds it there.
    stop_scan = f"""while :; do for pid in $(pgrep -f '^python3 -I -c .* {VOLUME} /{SHARE} '); do
        [ "$(readlink /proc/$pid/cwd)" != {MOUNT_POINT} ] || exec kill -STOP $pid; done; done"""
    office.sh(n, f"mkdir {FOLDER}/many && cd {FOLDER}/many && seq 40000 | xargs touch", timeout=300)
    with ThreadPoolExecutor(1) as pool:
        scan = pool.submit(run, office, f"usage {SHARE}", Exit.FAILED)
        office.sh(n, stop_scan, timeout=120)
        move_and_wait_for_share(office, n % 3 + 1)
        scan.result()
    assert read_json(office, f"usage {SHARE} --last")["scanned_at"] == before
    assert read_json(office, f"usage {SHARE}")["total"]["file_count"] == 40_003
    on_holder(office, f"rm -r {FOLDER}/many")


def test_bins_are_emptied(office: Lab) -> None:
    run(office, f"share empty-recycle-bins {SHARE} --confirm {SHARE} --yes")
    assert stored_files(office) == ["d/film", "d/live"]


def test_permissions_apply_as_explained_and_files_pass_to_an_heir(office: Lab) -> None:
    create_user(office, GUEST)
    assert not smb_errors(office, f"{PUT} d/notes", GUEST)
    run(office, f"share permissions set {SHARE} d --allow {GUEST}=none --recursive --confirm {SHARE} --yes")
    assert smb_errors(office, "get d/live /dev/null", GUEST) == ["NT_STATUS_ACCESS_DENIED"]
    assert not smb_errors(office, "get d/live /dev/null")
    assert GUEST in run(office, f"share permissions show {SHARE} d/live")
    assert "Read the file: no" in run(office, f"share permissions explain {SHARE} d/live --user {GUEST}")
    assert "Read the file: yes" in run(office, f"share permissions explain {SHARE} d/live --user {SMB_USER}")
    access = run(office, f"access shares {SHARE}")
    assert GUEST in access
    assert "GlusterFS" not in access
    run(office, f"share user delete {GUEST} --give-files-to {SMB_USER} --confirm {GUEST} --yes")
    assert on_holder(office, f"stat -c %U {FOLDER}/d/notes").strip() == SMB_USER


def test_share_is_measured_but_not_tuned(office: Lab) -> None:
    assert "GlusterFS options" in run(office, f"share tune {SHARE} office --yes", Exit.INVALID)
    run(office, "probe setup --yes")
    result = read_json(office, f"share benchmark {SHARE} --size=4 --files=10 --entries=600 --yes")["result"]
    assert set(result["rates"]["smb"]) == set(ShareWorkload)
    assert on_holder(office, f"find {MOUNT_POINT} -name benchmark; net conf listshares | grep benchmark || :") == ""
