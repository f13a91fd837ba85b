"""The comparison of a brick with its replica, with the real script on directories that are laid out like bricks."""

import os
import subprocess
from pathlib import Path

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystems.gluster.rebuild.checks import BrickIsCurrent
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")

ROOT = "00000000-0000-0000-0000-000000000001"
REPORT = "12345678-0000-4000-8000-000000000000"
DIRECTORY = "35fbc506-6b9b-4b3a-a099-c6e739537191"
HEAL_DAEMON_DIRECTORY = ".glusterfs-anonymous-inode-34fbc506-6b9b-4b3a-a099-c6e739537191"


class LocalPool:
    def run_on_node(self, node, command, job):
        argv = [word.replace("SETTLING_SECONDS = 5", "SETTLING_SECONDS = -60") for word in command.argv]
        result = subprocess.run(argv, capture_output=True, text=True, check=True)
        return Result(0, stdout=result.stdout)


def make_brick(path: Path, *, name="report", content="final", mode=0o644, pending=(), directory="") -> str:
    internal = path / ".glusterfs"
    for folder in ("00/00", "12/34", "35/fb", "indices/xattrop"):
        (internal / folder).mkdir(parents=True)
    (internal / "00/00" / ROOT).symlink_to("../../..")
    if name:
        (path / name).write_text(content)
        (path / name).chmod(mode)
        (internal / "12/34" / REPORT).hardlink_to(path / name)
    if directory:
        (path / directory).mkdir()
        (internal / "35/fb" / DIRECTORY).symlink_to(f"../../00/00/{ROOT}/{directory}")
    for gfid in ("xattrop-base", *pending):
        (internal / "indices/xattrop" / gfid).touch()
    return str(path)


def is_current(folder: Path, found: dict, replica: dict, *, is_arbiter=False) -> bool:
    replicas = {"node2": make_brick(folder / "replica", **replica)}
    check = BrickIsCurrent("node1", make_brick(folder / "found", **found), is_arbiter=is_arbiter, replicas=replicas)
    return check.holds(LocalPool(), Job(""))


@pytest.mark.parametrize(
    ("found", "replica"),
    [
        ({"content": "draft"}, {}),
        ({"mode": 0o666}, {}),
        ({"name": "draft"}, {}),
        ({"name": ""}, {"pending": [ROOT]}),
        ({}, {"name": ""}),
    ],
    ids=["overwrite", "chmod", "rename", "creation", "deletion"],
)
def test_one_missed_change_makes_a_brick_outdated(tmp_path, found, replica):
    assert not is_current(tmp_path, found, replica)


@pytest.mark.parametrize(
    ("found", "replica"),
    [
        ({}, {}),
        ({"content": "draft"}, {"pending": [REPORT]}),
        ({"name": ""}, {"pending": [ROOT, REPORT]}),
        ({"content": "newer", "pending": [REPORT]}, {}),
        ({"name": "", "pending": [ROOT]}, {}),
    ],
)
def test_changes_that_are_pending_heal_in_either_direction_do_not(tmp_path, found, replica):
    assert is_current(tmp_path, found, replica)


@pytest.mark.parametrize(("directory", "is_needed"), [(HEAL_DAEMON_DIRECTORY, False), (".glusterfs-notes", True)])
def test_only_the_heal_daemons_directory_may_be_missing(tmp_path, directory, is_needed):
    assert is_current(tmp_path, {}, {"directory": directory, "pending": [ROOT]}) is not is_needed


@pytest.mark.parametrize(("directory", "last_synced_at"), [(HEAL_DAEMON_DIRECTORY, "1000"), ("photos", "2000")])
def test_heal_daemons_directory_is_not_a_replicas_last_change(tmp_path, directory, last_synced_at):
    brick = make_brick(tmp_path, directory=directory)
    os.utime(tmp_path / "report", (1000, 1000))
    os.utime(tmp_path / directory, (2000, 2000))
    script = load_compact_script("disks", "describe_bricks.pl").replace("time - 5", "time + 60")
    script += "print((examine_files($top))[1]);"  # Only root could give the directory a volume ID.
    assert subprocess.check_output(["perl", "-e", script, "label", brick, "0", "15"], text=True) == last_synced_at


def test_arbiter_needs_no_contents(tmp_path):
    assert is_current(tmp_path, {"content": ""}, {}, is_arbiter=True)
