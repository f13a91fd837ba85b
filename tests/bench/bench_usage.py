"""The usage scan over SSH compared with `du` through a mount, in wall time.

The volume has one brick, on the node that mounts it, which is the best case for `du`. Both find the brick's inodes
cached. The files are written into the brick with their GFIDs and handles, since a mount would take many minutes.
"""

import time
from collections.abc import Iterator
from contextlib import closing

from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage.read import scan_usage
from tests.bench.measure import Figure, fraction
from tests.lab.backup_runner import create_volume
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name

FOLDERS = 2000
FILES_PER_FOLDER = 100
LAB = True
TIMEOUT = 1800
TINY = {"FOLDERS": 2, "FILES_PER_FOLDER": 5}
_CREATE_FILES = """
import os, sys, uuid
os.chdir("/bricks/d1/data")
for folder in range(int(sys.argv[1])):
    os.mkdir(f"/mnt/data/{folder}")
    for number in range(int(sys.argv[2])):
        path = f"{folder}/{number}"
        gfid = uuid.uuid4()
        handles = f".glusterfs/{gfid.hex[:2]}/{gfid.hex[2:4]}"
        os.mknod(path, 0o644)
        os.setxattr(path, "trusted.gfid", gfid.bytes)
        os.makedirs(handles, exist_ok=True)
        os.link(path, f"{handles}/{gfid}")
"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=1, name=process_lab_name("bench"), disks=1, disk_mb=2048, etcd=False) as lab:
        create_volume(lab, "data", "node1:/bricks/d1/data")
        lab.exec(1, "rm", "-r", "/mnt/data/docs")
        lab.exec(1, "python3", "-c", _CREATE_FILES, str(FOLDERS), str(FILES_PER_FOLDER), timeout=TIMEOUT)
        ours = _scan_seconds(lab)
        began = time.perf_counter()
        inodes = lab.exec(1, "du", "--summarize", "--inodes", "/mnt/data", timeout=TIMEOUT).stdout.split()[0]
        theirs = time.perf_counter() - began
    assert int(inodes) > FOLDERS * FILES_PER_FOLDER
    yield fraction("Usage scan / du through a mount", ours, theirs, 5, f"{ours:.1f} s / {theirs:.1f} s")


def _scan_seconds(lab: Lab) -> float:
    job = Job("scan")
    with on_hub(lab.name), closing(Session(profiles.load_profile(lab.profile_path))) as session:
        session.nodes.connect_all(wait=60)
        pool = session.require_manager(GLUSTER).pool
        (volume,) = pool.read_full_state(job).volumes
        began = time.perf_counter()
        assert scan_usage(pool, volume, "/", job).total.file_count == FOLDERS * FILES_PER_FOLDER
        return time.perf_counter() - began
