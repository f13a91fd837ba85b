"""Which further parts CI runs after `./run test`, and that each gets its turn."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.tools import selection
from tests.tools.budget import PARTS_PER_HOUR, SHARE_OF_CHANGED, further_parts, select_for_budget
from tests.tools.history import History
from tests.tools.parts import PART_GOAL_MINUTES, ROOT, Part, parts
from tests.tools.time_limit import MIN_PARALLEL

HALF_AN_HOUR = 1800


@pytest.fixture(scope="module")
def all_parts() -> list[Part]:
    return list(parts())


@pytest.fixture
def history(all_parts: list[Part], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> History:
    monkeypatch.setattr(selection, "parts", lambda: all_parts)
    return History(tmp_path)


def test_changed_folder_brings_the_extended_tests_and_then_its_own_long_ones(history: History) -> None:
    selected = select_for_budget(["nasclustergui/subsystems/gluster/bitrot/plans.py"], 0, HALF_AN_HOUR, history)
    first_lab = next(part for part in selected if part.uses_lab)
    assert first_lab.name == "lab/window_bitrot"
    assert not first_lab.is_short
    assert {"unit/extended", "gui/extended"} <= {part.name for part in selected[: selected.index(first_lab)]}


def test_only_what_the_default_tier_leaves_out_is_chosen(history: History) -> None:
    selected = {part.name: part for part in select_for_budget([], 0, HALF_AN_HOUR, history)}
    assert not {"lint", "unit", "lab/setup"} & set(selected)
    assert not selected["lab/shares"].is_short
    assert selected["package"].is_short
    for part in further_parts():
        if part.uses_lab and part.name.startswith("lab/") and history.typical_seconds(part) <= PART_GOAL_MINUTES * 60:
            assert selected[part.name] == part


def test_rotation_puts_every_part_first_in_turn(history: History) -> None:
    order = select_for_budget([], 0, HALF_AN_HOUR, history)
    assert select_for_budget([], 3599, HALF_AN_HOUR, history) == order
    for hours in 1, 50, len(order):
        start = hours * PARTS_PER_HOUR % len(order)
        assert select_for_budget([], hours * 3600, HALF_AN_HOUR, history) == order[start:] + order[:start]


def test_large_change_leaves_time_for_the_rotation(history: History) -> None:
    rotation = select_for_budget([], 0, HALF_AN_HOUR, history)
    files = ["nasclustergui/subsystems/gluster/plans.py", "nasclustergui/subsystems/share/read.py"]
    selected = select_for_budget(files, 0, HALF_AN_HOUR, history)
    assert set(selected) == set(rotation)
    unconcerned = next(index for index, part in enumerate(selected) if not selection.closeness(part, files))
    seconds_before = sum(map(history.expected_seconds, selected[:unconcerned]))
    assert HALF_AN_HOUR < seconds_before < HALF_AN_HOUR * MIN_PARALLEL * (SHARE_OF_CHANGED + 0.2)


@pytest.mark.skipif(sys.platform == "win32", reason="needs a POSIX shell")
@pytest.mark.parametrize(("minutes", "status", "budget"), [(15, 0, 39), (20, 1, 34), (70, 0, 1), (5, 130, None)])
def test_ci_gives_the_rest_of_the_hour_to_the_budget(tmp_path: Path, minutes: int, status: int, budget: int) -> None:
    """Stand-ins for `./run` and `date` let the main tests take so many minutes and end with that status."""
    (tmp_path / ".ci").mkdir()
    shutil.copy(ROOT / ".ci/run", tmp_path / ".ci")
    (tmp_path / "run").write_text(f'#!/bin/sh\necho "$*"\n[ "$*" = test ] || exit 0\ntouch ran\nexit {status}\n')
    (tmp_path / "date").write_text(f"#!/bin/sh\nif [ -e ran ]; then echo {minutes * 60}; else echo 0; fi\n")
    for name in "run", "date":
        (tmp_path / name).chmod(0o755)
    environment = {"PATH": f"{tmp_path}{os.pathsep}{os.defpath}"}
    ended = subprocess.run([tmp_path / ".ci/run"], env=environment, capture_output=True, text=True, check=False)
    assert ended.stdout.splitlines() == ["test", *([f"test budget --minutes {budget}"] if budget else [])]
    assert ended.returncode == status
