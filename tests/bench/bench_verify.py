"""Verifying three folders by content compared with `sha256sum`, and the memory for many files in one directory.

The real agents run as local processes, without GlusterFS. Both sides read from the disk. Needs root.
"""

import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from tests.bench.measure import Figure, multiple
from tests.support.replica_folders import FolderReplicas, assign_gfid

FEW_FILES = 20_000
MANY_FILES = 200_000
LARGE_MIB = 200
ROUNDS = 3
LAB = True  # For root
TIMEOUT = 1800
TINY = {"FEW_FILES": 5, "MANY_FILES": 50, "LARGE_MIB": 1, "ROUNDS": 1}


def run() -> Iterator[Figure]:
    yield _speed("Verify mixed files / sha256sum", small_files=FEW_FILES // 10, large_mib=LARGE_MIB)
    yield _memory()
    yield _speed("Verify small files / sha256sum", small_files=FEW_FILES, large_mib=0)


def _memory() -> Figure:
    with TemporaryDirectory(dir="/dev/shm") as folder:
        folders = FolderReplicas(Path(folder))
        _add_files(folders, range(FEW_FILES), size=0)
        few = _verify(folders)
        _add_files(folders, range(FEW_FILES, MANY_FILES), size=0)
        many = _verify(folders)
    return multiple("Verify: peak memory with ten times the files", many, few, 1.1, f"{many} KiB / {few} KiB")


def _add_files(folders: FolderReplicas, numbers: range, size: int) -> None:
    content = os.urandom(size)
    for brick in folders.bricks:
        for number in numbers:
            name = f"/file-{number:08}"
            Path(brick + name).write_bytes(content)
            assign_gfid(brick, name)


def _speed(title: str, *, small_files: int, large_mib: int) -> Figure:
    with TemporaryDirectory(dir="/var/tmp") as folder:
        folders = FolderReplicas(Path(folder))
        _add_files(folders, range(small_files), size=10_000)
        _add_files(folders, range(small_files, small_files + large_mib), size=1 << 20)
        pairs = [(_measure(_verify, folders), _measure(_sha256sum, folders)) for _round in range(ROUNDS)]
    ours, theirs = ([median(values) for values in zip(*runs, strict=True)] for runs in zip(*pairs, strict=True))
    detail = f"{ours[0]:.1f} s / {theirs[0]:.1f} s; CPU time {ours[1]:.1f} s / {theirs[1]:.1f} s"
    return multiple(title, ours[0], theirs[0], 1.2, detail)


def _measure(action: Callable[[FolderReplicas], object], folders: FolderReplicas) -> tuple[float, float]:
    """Return the wall time and the CPU time, with no content in the page cache."""
    subprocess.run(["sync", "--file-system", folders.folder], check=True)
    for path in folders.folder.glob("brick*/file-*"):
        with path.open("rb", buffering=0) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    before = os.times()
    action(folders)
    after = os.times()
    cpu = after.children_user + after.children_system - before.children_user - before.children_system
    return after.elapsed - before.elapsed, cpu


def _verify(folders: FolderReplicas) -> int:
    """Return the peak memory of the largest process in KiB."""
    output = subprocess.check_output([sys.executable, "-m", "tests.bench.verify_child", folders.folder])
    return max(map(int, output.split()))


def _sha256sum(folders: FolderReplicas) -> None:
    commands = (["find", brick, "-type", "f", "-exec", "sha256sum", "{}", "+"] for brick in folders.bricks)
    for process in [subprocess.Popen(argv, stdout=subprocess.DEVNULL) for argv in commands]:
        assert process.wait() == 0
