"""The pass that copies a moving share, between two local directories."""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.resources import bundled_path
from tests.support.source import PACKAGE

if sys.platform != "linux":
    pytest.skip("It runs on the nodes.", allow_module_level=True)
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("share_import"))
    from nascluster_import import mirror, mirror_entry
    from nascluster_import.destination import opened

DESCRIBE = PACKAGE.parent / "tests/lab/scripts/describe_tree.py"


class Trees:
    def __init__(self, root: Path) -> None:
        self.source = root / "source"
        self.target = root / "target"
        (self.source / "folder").mkdir(parents=True)
        self.target.mkdir()
        for name in ("a", "b", "folder/c"):
            (self.source / name).write_text(name)
        self._stamps: set[str] = set()

    def run(self, *, is_last: bool = True, whole_volumes: bool = False) -> list[str]:
        with opened(str(self.source), os.O_DIRECTORY) as source, opened(str(self.target), os.O_DIRECTORY) as target:
            trees = (mirror.Tree(fd, whole_volumes, is_failover=True) for fd in (source, target))
            run = mirror.MirrorPass(*trees, Mock(), known_stamps=self._stamps, check=Mock(), is_last=is_last)
            run.run()
        self._stamps = run.stamps
        return run.failures

    def assert_mirrored(self) -> None:
        assert self.run() == []
        source, target = (
            subprocess.check_output([sys.executable, DESCRIBE, top]) for top in (self.source, self.target)
        )
        assert json.loads(target) == json.loads(source)


@pytest.fixture
def trees(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Trees:
    monkeypatch.setattr(mirror, "_SETTLED_NANOSECONDS", -(10**12))
    return Trees(tmp_path)


def test_kinds_and_hard_links_can_change_between_passes(trees: Trees) -> None:
    source = trees.source
    (source / "holes").write_bytes(b"x" + bytes(3 * 2**20 - 1))
    (source / "link").symlink_to("/etc")
    os.mkfifo(source / "pipe")
    for name in ("a2", "a3", "folder/a4"):
        (source / name).hardlink_to(source / "a")
    trees.assert_mirrored()
    for name in ("a3", "folder/a4", "link", "b"):
        (source / name).unlink()
    shutil.copy2(source / "a", source / "a3")
    (source / "folder/a4").hardlink_to(source / "a3")
    (source / "folder").rename(source / "link")
    (source / "folder").write_text("now a file")
    trees.assert_mirrored()


def test_change_that_keeps_size_and_time_is_copied(trees: Trees) -> None:
    trees.assert_mirrored()
    before = (trees.source / "a").stat()
    time.sleep(0.02)  # The clock of file times ticks slowly.
    (trees.source / "a").write_text("z")
    os.utime(trees.source / "a", ns=(before.st_atime_ns, before.st_mtime_ns))
    trees.assert_mirrored()


def test_unchanged_files_are_not_read_again(trees: Trees, monkeypatch: pytest.MonkeyPatch) -> None:
    trees.assert_mirrored()
    for name in ("has_equal_content", "copy_content"):
        monkeypatch.setattr(mirror_entry, name, Mock(side_effect=AssertionError))
    assert trees.run() == []


def test_file_that_is_written_to_fails_only_the_last_pass(trees: Trees, monkeypatch: pytest.MonkeyPatch) -> None:
    copy_content = mirror_entry.copy_content

    def copy_and_append(*arguments: object) -> None:
        copy_content(*arguments)
        if arguments[1] == "a":
            with (trees.source / "a").open("a") as file:
                file.write("more")

    monkeypatch.setattr(mirror_entry, "copy_content", copy_and_append)
    assert trees.run(is_last=False) == []
    assert trees.run() == ["a: It changed during the pass."]


def test_internal_names_of_whole_volumes_are_left_alone(trees: Trees) -> None:
    (trees.source / ".snaps").mkdir()
    (trees.target / ".ctdb").mkdir()
    assert trees.run(whole_volumes=True) == []
    assert sorted(path.name for path in trees.target.iterdir()) == [".ctdb", "a", "b", "folder"]
