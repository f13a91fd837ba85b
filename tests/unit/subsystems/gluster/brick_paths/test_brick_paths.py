"""Brick paths: the inspection script on a real file system, its output, and the steps that rename old directories."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.brick_paths.model import (
    BrickPath,
    BrickPathState,
    describe_path_problem,
    is_unusable,
)
from nasclustergui.subsystems.gluster.brick_paths.plans import RENAME_BACK_SCRIPT, RENAME_SCRIPT, with_rename_steps
from nasclustergui.subsystems.gluster.brick_paths.read import INSPECT_SCRIPT, parse_brick_paths
from nasclustergui.subsystems.gluster.commands import heal_indices
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from tests.support.platforms import needs_linux

OLD_VOLUME_ID = "36dc0ee5-d90b-4a7e-a4f8-bb1a4f3d8b0a"


def inspect(*paths: Path) -> tuple[BrickPath, ...]:
    words = [str(path) for path in paths]
    told = subprocess.run(["sh", "-c", INSPECT_SCRIPT, "sh", *words], capture_output=True, text=True, check=True)
    return parse_brick_paths("node1", words, told.stdout)


@needs_linux("the tools of a node")
def test_all_path_states_are_distinguished(tmp_path: Path) -> None:
    (tmp_path / "empty").mkdir()
    (tmp_path / "files").mkdir()
    (tmp_path / "files" / "a b").touch()
    (tmp_path / "brick" / ".glusterfs").mkdir(parents=True)
    (tmp_path / "file").touch()
    names = ("absent", "empty", "files", "brick", "file", "none/deep")
    found = inspect(*(tmp_path / name for name in names))
    assert [site.state.value for site in found] == ["absent", "empty", "files", "leftover", "no-directory", "no-parent"]
    assert [site.entry_count for site in found] == [0, 0, 1, 0, 0, 0]
    assert [site.has_old_content for site in found] == [False, False, True, True, False, False]


@needs_linux("the tools of a node")
def test_directory_on_failing_disk_is_not_reported_empty(tmp_path: Path) -> None:
    index = tmp_path / "brick/.glusterfs/indices/xattrop"
    index.mkdir(parents=True)
    (tmp_path / "ls").write_text("#!/bin/sh\necho 'ls: reading directory: Input/output error' >&2; exit 2")
    (tmp_path / "ls").chmod(0o755)
    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    brick = str(tmp_path / "brick")
    told = subprocess.run(["sh", "-c", INSPECT_SCRIPT, "sh", brick], capture_output=True, text=True, env=env)
    assert (told.returncode, told.stdout, "Input/output error" in told.stderr) == (2, "", True)
    assert subprocess.run(heal_indices([brick]).argv, capture_output=True, env=env).stdout == b"-\n"
    assert subprocess.run(heal_indices([brick]).argv, capture_output=True).stdout == b"0\n"


@pytest.mark.skipif(os.name != "posix" or os.geteuid() != 0, reason="only root may set trusted attributes")
def test_volume_id_is_read_on_brick_and_its_parents(tmp_path: Path) -> None:
    brick = tmp_path / "brick"
    (brick / "inner").mkdir(parents=True)
    try:
        os.setxattr(brick, "trusted.glusterfs.volume-id", bytes.fromhex(OLD_VOLUME_ID.replace("-", "")))
    except OSError:
        pytest.skip("this file system has no trusted attributes")
    marked, inside = inspect(brick, brick / "inner")
    assert (marked.state, marked.volume_id, marked.entry_count) == (BrickPathState.LEFTOVER, OLD_VOLUME_ID, 1)
    assert (inside.state, inside.volume_id) == (BrickPathState.INSIDE, OLD_VOLUME_ID)


@pytest.mark.parametrize(
    "told", ["", "empty - 0\n", "empty - 0\nempty - 0\nend\n", "odd - 0\nend\n", "empty - x\nend\n"]
)
def test_incomplete_output_raises(told: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_brick_paths("node1", ["/bricks/d1/data"], told)


@pytest.mark.parametrize(
    ("state", "severity", "final"),
    [
        (BrickPathState.ABSENT, None, False),
        (BrickPathState.EMPTY, None, False),
        (BrickPathState.FILES, Severity.WARN, False),
        (BrickPathState.LEFTOVER, Severity.WARN, False),
        (BrickPathState.MOUNT_POINT, Severity.WARN, False),
        (BrickPathState.INSIDE, Severity.CRITICAL, True),
        (BrickPathState.NO_PARENT, Severity.CRITICAL, True),
        (BrickPathState.NO_DIRECTORY, Severity.CRITICAL, True),
    ],
)
def test_each_problem_names_path_and_node(state: BrickPathState, severity: Severity | None, final: bool) -> None:
    site = BrickPath("node1", "/bricks/d1/data", state, OLD_VOLUME_ID, 3)
    found = describe_path_problem(site, ())
    assert is_unusable(site) is final
    if severity is None:
        assert found is None
    else:
        assert found is not None
        assert found[0] is severity
        assert "/bricks/d1/data on node1" in found[1]


def test_former_brick_names_its_volume_if_it_exists() -> None:
    site = BrickPath("node1", "/bricks/d1/data", BrickPathState.LEFTOVER, OLD_VOLUME_ID, 2)
    gone = describe_path_problem(site, ())
    volume = Volume("archive", OLD_VOLUME_ID, VolumeType.DISTRIBUTE, VolumeStatus.STARTED, ())
    there = describe_path_problem(site, (volume,))
    assert gone is not None
    assert there is not None
    assert "a brick of a deleted volume and still contains 2 entries" in gone[1]
    assert "a brick of volume archive" in there[1]


def test_rename_steps_come_first_and_can_be_undone() -> None:
    plan = Plan("Create volume data", "lab", (), undo_text="Delete it.")
    site = BrickPath("node2", "/bricks/d1/data", BrickPathState.LEFTOVER, OLD_VOLUME_ID, 2)
    assert with_rename_steps(plan, ()) == plan
    made = with_rename_steps(plan, (site, replace(site, node="node3")))
    first = made.steps[0]
    assert [step.node for step in made.steps] == ["node2", "node3"]
    assert first.command.argv[:3] == ("sh", "-c", RENAME_SCRIPT)
    aside = first.command.argv[-1]
    assert aside.startswith("/bricks/d1/data.before-20")
    assert first.undo_command is not None
    assert first.undo_command.argv[-2:] == ("/bricks/d1/data", aside)
    assert first.driver_args["volume_id"] == OLD_VOLUME_ID
    assert "2 old directories are renamed" in made.consequences[-1].title


@needs_linux("the tools of a node")
def test_renames_never_overwrite(tmp_path: Path) -> None:
    old = tmp_path / "data"
    aside = tmp_path / "data.before"
    old.mkdir()
    (old / "file").write_text("x")

    def run(script: str) -> int:
        return subprocess.run(["sh", "-c", script, "sh", str(old), str(aside)], capture_output=True).returncode

    assert run(RENAME_SCRIPT) == 0
    (old / ".glusterfs" / "indices").mkdir(parents=True)  # as left behind by a deleted volume
    assert run(RENAME_SCRIPT) != 0
    assert run(RENAME_BACK_SCRIPT) == 0
    assert (old / "file").read_text() == "x"
    aside.mkdir()
    assert run(RENAME_BACK_SCRIPT) != 0
    assert (old / "file").read_text() == "x"
