"""The postcondition of moving CTDB's cluster lock, with its command run in a real directory."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.bricks.ctdb_lock import LOCK_PATH, move_lock_steps
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE
from nasclustergui.subsystems.gluster.guard.read import parse_guard
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.share.volume_options import FAILOVER_OPTIONS
from tests.recorded.pools import state, volume


@pytest.mark.skipif(sys.platform != "linux", reason="needs the sticky bit on a file")
@pytest.mark.parametrize(("mode", "has_left"), [(None, True), (0o1000, True), (0o600, False)])
def test_only_a_link_file_may_stay_behind(tmp_path: Path, mode: int | None, has_left: bool) -> None:
    shared = volume(VolumeType.DISTRIBUTE, (1, 2))
    leaving = replace(shared.bricks[1], path=str(tmp_path))
    shared = replace(shared, options=FAILOVER_OPTIONS, bricks=(shared.bricks[0], leaving))
    lock = tmp_path / LOCK_PATH
    lock.parent.mkdir()
    if mode is not None:
        lock.touch(mode)
    pool = Mock(
        read_volume=lambda *_arguments: shared,
        query_node=lambda _node, command, *_arguments: subprocess.check_output(command.argv, text=True),
    )
    (step,) = move_lock_steps(shared, [leaving.name], "node1", state(shared))
    (condition,) = step.postconditions

    check = CHECK_TABLE.postconditions[condition.verifier].load(condition.args, step)

    expected = "" if has_left else f"{LOCK_PATH} is still on {leaving.name}."
    assert check.find_difference(pool, step, Job("verify")) == expected


@pytest.mark.parametrize(
    ("setting", "source", "root", "path"),
    [
        (" /mnt/a b/lockfile", "localhost:/data", "/", "lockfile"),
        ("/mnt/a b/ctdb/.lock", "node1:data/smb", "/bound", "smb/bound/ctdb/.lock"),
        ("/mnt/a b/lockfile", "localhost:/other", "/", ""),
        ("/mnt/a bc/lockfile", "localhost:/data", "/", ""),
        ("!/usr/libexec/ctdb/helper /mnt/a b/lockfile", "localhost:/data", "/", ""),
    ],
)
def test_lock_that_was_configured_by_hand_is_found(setting: str, source: str, root: str, path: str) -> None:
    mount = rf"90 25 0:50 {root} /mnt/a\040b rw shared:7 - fuse.glusterfs {source} rw,user_id=0"
    guards = {"node2": parse_guard({"ctdb-lock": [setting], "mount": [mount]})}
    shared = volume(VolumeType.DISTRIBUTE, (1, 2))
    steps = move_lock_steps(shared, [shared.bricks[1].name], "node1", state(shared, guards=guards))
    assert [step.command.argv[-2] for step in steps] == ([path] if path else [])
