"""The wait for the comparison after a reboot with 100 changed files, against a `find` over one brick.

The unchanged files are written into the bricks with their GFIDs and handles, since a mount would take many minutes.
The three bricks share the processors, while `find` has them to itself and finds the inodes cached.
"""

import time
from collections.abc import Iterator
from urllib.parse import quote

from tests.bench.measure import Figure
from tests.lab.cluster import Lab
from tests.lab.logins import cli
from tests.lab.procs import wait_until
from tests.lab.requirements import unavailable_reason
from tests.lab.smb_cluster import run_app
from tests.tools.stale_labs import process_lab_name

FILE_COUNTS = (20_000, 200_000)
FILES_PER_FOLDER = 100
CHANGED_FILES = 100
REST_SECONDS = 80  # The comparison also covers the last minute before the reboot.
ALLOWANCE_SECONDS = 30
LAB = True
TIMEOUT = 1800
TINY = {"FILE_COUNTS": (100,), "REST_SECONDS": 0}
_BRICK = "/bricks/d1/data"
_INDEX = f"{_BRICK}/.glusterfs/indices/xattrop"
_RECORD = f"/var/lib/nascluster/verify/{quote(_BRICK, safe='')}.compared"
_CREATE_FILES = """
import os, sys, uuid
os.chdir(sys.argv[1])
for folder in range(int(sys.argv[2]), int(sys.argv[3])):
    for number in range(int(sys.argv[4])):
        path = f"{folder}/{number}"
        gfid = uuid.uuid5(uuid.NAMESPACE_URL, path)
        handles = f".glusterfs/{gfid.hex[:2]}/{gfid.hex[2:4]}"
        os.mknod(path, 0o644)
        os.setxattr(path, "trusted.gfid", gfid.bytes)
        os.makedirs(handles, exist_ok=True)
        os.link(path, f"{handles}/{gfid}")
"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=process_lab_name("bench"), disks=1, disk_mb=2048, etcd=False) as lab:
        bricks = " ".join(f"node{n}:{_BRICK}" for n in lab.spec.numbers)
        lab.sh(1, f"gluster volume create data replica 3 {bricks} && gluster volume start data")
        lab.sh(1, "mount -t glusterfs node1:/data /mnt")
        run_app(lab, "gluster", "guard", "install", "--yes")
        folders = 0
        for file_count in FILE_COUNTS:
            _add_folders(lab, range(folders, file_count // FILES_PER_FOLDER))
            folders = file_count // FILES_PER_FOLDER
            time.sleep(REST_SECONDS)
            ours = _comparison_seconds(lab, folders)
            began = time.perf_counter()
            lab.sh(1, f"find {_BRICK} > /dev/null", timeout=TIMEOUT)
            theirs = time.perf_counter() - began
            yield Figure(
                f"Comparison after a reboot - find, {file_count:,} files",
                f"{ours - theirs:+.1f} s",
                f"≤ +{ALLOWANCE_SECONDS} s",
                ours <= theirs + ALLOWANCE_SECONDS,
                f"{ours:.1f} s / {theirs:.1f} s",
            )


def _add_folders(lab: Lab, numbers: range) -> None:
    lab.sh(1, f"cd /mnt && mkdir $(seq {numbers.start} {numbers.stop - 1})", timeout=TIMEOUT)
    arguments = (_BRICK, str(numbers.start), str(numbers.stop), str(FILES_PER_FOLDER))
    for n in lab.spec.numbers:
        lab.exec(n, "python3", "-c", _CREATE_FILES, *arguments, timeout=TIMEOUT)


def _comparison_seconds(lab: Lab, folders: int) -> float:
    """Return the time from the heal index's last change until the node has recorded the comparison."""
    lab.exec(2, "systemctl", "poweroff", check=False)
    assert wait_until(lambda: not lab.status()[1].on, 180, pause=0.5)
    paths = (f"/mnt/{number * folders // CHANGED_FILES}/{number}" for number in range(CHANGED_FILES))
    lab.sh(1, f'for file in {" ".join(paths)}; do date +%N >> "$file"; done', timeout=TIMEOUT)
    lab.poweron(2)
    wait = f'until [ "$(stat -c %.9Y {_INDEX})" = "$(cat {_RECORD})" ]; do sleep 0.2; done'
    healed, compared = lab.sh(1, f"{wait}; cat {_RECORD}; date +%s.%N", timeout=TIMEOUT).stdout.split()
    assert wait_until(lambda: cli(lab, lab.profile_path, "node", "may-reboot", "node3")[0] == 0, 60)
    return float(compared) - float(healed)
