"""An NFS export of a failover volume, beside an SMB share of its folder and beside an export of a GlusterFS volume.

The clients are Linux's, in a guest. Mounts with different minor versions share neither their caches nor their locks.
"""

import json
import struct
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import RECOVERY_SECONDS, agent_logs, blocklist, holder, running_nodes, unblock_mounts
from tests.lab.guests.kernel_client import printed_nfs_command
from tests.lab.paths import SCRIPTS
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048, "guests": 1}
SERVERS = (1, 2, 3)
CLIENT = 4
NAME = "projects"
FIRST = "/root/4.2"
SECOND = "/root/4.1"
CLIENTS = "--rw=10.77.0.0/24"
STATUS_FILE = f"/run/nascluster-exports/{VOLUME}/status.json"
TRY_LOCK = "import fcntl, sys; fcntl.lockf(open(sys.argv[1], 'r+'), fcntl.LOCK_EX | fcntl.LOCK_NB)"


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    add_backports(cluster, *SERVERS)
    run_app(cluster, "share", "create", NAME, VOLUME, "--yes")
    run_app(cluster, "share", "nfs", "setup", "--yes")
    location = (f"--volume={VOLUME}", f"--directory={NAME}")
    run_app(cluster, "share", "nfs", "create", NAME, *location, CLIENTS, "--owner=everyone", "--yes")
    command = printed_nfs_command(cluster, NAME)
    for path in (FIRST, SECOND):
        version = path.rpartition("/")[2]
        mount = command.replace("vers=4", f"vers={version}").replace("/mnt", path)
        cluster.sh(CLIENT, f"mkdir {path} && {mount}", timeout=180)
    for script in ("nfs_counter.py", "nfs_lock_holder.py"):
        cluster.exec(CLIENT, "tee", f"/root/{script}", text=(SCRIPTS / script).read_text())
    cluster.sh(CLIENT, f"setsid python3 /root/nfs_lock_holder.py {FIRST} >/root/writes 2>&1 </dev/null &")
    cluster.sh(CLIENT, f"setsid flock {SECOND}/held sleep infinity >/dev/null 2>&1 </dev/null &")
    wait_for_lines(cluster, "/root/writes")
    return cluster


def read_lines(lab: Lab, path: str) -> list[list[str]]:
    return [line.split() for line in lab.exec(CLIENT, "cat", path).stdout.splitlines()]


def wait_for_lines(lab: Lab, *paths: str) -> None:
    wanted = {path: len(read_lines(lab, path)) + 2 for path in paths}

    deadline = time.monotonic() + RECOVERY_SECONDS
    while not wait_until(lambda: all(len(read_lines(lab, path)) >= wanted[path] for path in paths), 20, pause=2):
        assert time.monotonic() < deadline, agent_logs(lab)
        unblock_mounts(lab)


def is_locked(lab: Lab, path: str) -> bool:
    return "BlockingIOError" in lab.exec(CLIENT, "python3", "-c", TRY_LOCK, path, check=False, timeout=180).stderr


def serving_nodes(lab: Lab) -> list[int]:
    nodes = (n for n in running_nodes(lab) if n in SERVERS)
    return [n for n in nodes if lab.exec(n, "test", "-e", STATUS_FILE, check=False).returncode == 0]


def listed_exports(lab: Lab) -> dict[str, dict]:
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "share", "nfs", "list", "--json", timeout=300)
    return {export["name"]: export for export in json.loads(result.stdout)["exports"]}


@contextmanager
def clients_lose_nothing(lab: Lab) -> Iterator[None]:
    """Two clients raise a counter under a lock file, and each also keeps a file locked."""
    logs = (f"{FIRST}.log", f"{SECOND}.log")
    lab.sh(CLIENT, f"rm -f /run/stop; printf 000000000 >{FIRST}/counter", timeout=180)
    for path in (FIRST, SECOND):
        lab.sh(CLIENT, f"setsid python3 /root/nfs_counter.py {path} >{path}.log 2>&1 </dev/null &")
    try:
        wait_for_lines(lab, *logs)
        yield
        wait_for_lines(lab, *logs, "/root/writes")
    finally:
        lab.sh(CLIENT, "touch /run/stop; while grep -qs 'nfs_counte[r]' /proc/*/cmdline; do sleep 1; done", timeout=180)
    updates = [line for path in logs for line in read_lines(lab, path)]
    assert {line[-1] for line in updates} == {"ok"}
    writes = read_lines(lab, "/root/writes")
    print(len(updates), "updates. Longest write in seconds:", max(float(line[2]) for line in writes))
    assert {line[-1] for line in writes} == {"ok"}
    n = holder(lab, VOLUME)
    assert int(lab.exec(n, "cat", f"{MOUNT_POINT}/{NAME}/counter").stdout) == len(updates)
    acknowledged = [str(number) for number in range(int(writes[-1][1]))]
    assert lab.exec(n, "cat", f"{MOUNT_POINT}/{NAME}/locked").stdout.split()[: len(acknowledged)] == acknowledged
    assert is_locked(lab, f"{SECOND}/locked")
    assert is_locked(lab, f"{FIRST}/held")
    assert serving_nodes(lab) == [n]


def test_smb_and_nfs_see_each_others_changes_and_locks(lab: Lab) -> None:
    for content in ("first", "other"):
        (lab.paths.root / "note").write_text(content)
        assert smbclient(lab, ADDRESS, f"put {lab.paths.root}/note note", share=NAME).returncode == 0
        assert lab.exec(CLIENT, "cat", f"{FIRST}/note").stdout == content
    options = f"user={SMB_USER},password={SMB_PASSWORD},nolease"
    lab.sh(CLIENT, f"mount -t cifs -o {options} //{ADDRESS}/{NAME} /mnt && chmod 666 {FIRST}/locked", timeout=180)
    try:
        refusal = lab.exec(CLIENT, "python3", "-c", TRY_LOCK, "/mnt/locked", check=False).stderr
        assert "BlockingIOError" in refusal or "PermissionError" in refusal
        lab.sh(CLIENT, f'touch {FIRST}/free && chmod 666 {FIRST}/free && python3 -c "{TRY_LOCK}" /mnt/free')
        assert lab.sh(CLIENT, f"flock /mnt/free flock -n -E 9 {FIRST}/free true", check=False).returncode == 9
    finally:
        lab.exec(CLIENT, "umount", "/mnt")


def test_posix_acls_apply(lab: Lab) -> None:
    """The owning group 2000 may do nothing, and the group 2001 may read."""
    entries = ((0x01, 6, 0), (0x04, 0, 0), (0x08, 4, 2001), (0x10, 6, 0), (0x20, 0, 0))
    acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *entry) for entry in entries)
    script = f"echo secret >plan && chown 0:2000 plan && setfattr -n system.posix_acl_access -v 0x{acl.hex()} plan"
    lab.sh(holder(lab, VOLUME), f"cd {MOUNT_POINT}/{NAME} && {script}")
    read = "for gid in 2000 2001; do setpriv --reuid=1500 --regid=$gid --clear-groups cat plan || echo no; done"
    assert lab.sh(CLIENT, f"cd {FIRST}; {read}").stdout.split() == ["no", "secret"]


def test_exports_come_and_go_while_clients_work(lab: Lab) -> None:
    run_app(lab, "share", "nfs", "create", "more", f"--volume={VOLUME}", "--directory=more/inner", CLIENTS, "--yes")
    n = holder(lab, VOLUME)
    lab.exec(n, "btrfs", "subvolume", "show", f"{MOUNT_POINT}/more")
    lab.sh(CLIENT, f"{printed_nfs_command(lab, 'more')} && echo new >/mnt/file", timeout=180)
    assert lab.exec(n, "cat", f"{MOUNT_POINT}/more/inner/file").stdout == "new\n"
    run_app(lab, "share", "nfs", "set", "more", "--rw=192.0.2.1", "--ro=10.77.0.0/24", "--yes")
    assert wait_until(lambda: "Read-only" in lab.sh(CLIENT, "touch /mnt/file", check=False).stderr, 60, pause=1)
    lab.exec(CLIENT, "umount", "/mnt")
    run_app(lab, "share", "nfs", "delete", "more", "--yes")
    assert listed_exports(lab)[NAME]["served_by"] == [f"node{n}"]
    assert is_locked(lab, f"{SECOND}/locked")


def test_planned_move_leaves_the_exports_of_glusterfs_alone(lab: Lab) -> None:
    run_app(
        lab,
        "share",
        "nfs",
        "create",
        "work",
        "--volume=files",
        "--directory=work",
        CLIENTS,
        "--accept-lost-updates",
        "--yes",
    )
    lab.sh(CLIENT, f"{printed_nfs_command(lab, 'work')} && touch /mnt/file", timeout=180)
    history = "systemctl show -P MainPID nfs-ganesha; grep -c 'Now IN GRACE' /var/log/ganesha/ganesha.log"
    before = [lab.sh(n, history).stdout for n in SERVERS]
    with clients_lose_nothing(lab):
        run_app(lab, "failover-volume", "move", VOLUME, f"node{holder(lab, VOLUME) % 3 + 1}", "--yes")
    assert [lab.sh(n, history).stdout for n in SERVERS] == before
    assert blocklist(lab) == []
    lab.sh(CLIENT, "rm /mnt/file && umount /mnt")


def test_silent_death_of_the_holder(lab: Lab) -> None:
    n = holder(lab, VOLUME)
    with clients_lose_nothing(lab):
        lab.unplug(n)
        lab.poweroff(n)
