"""The settings of recycle bins, and the scripts that measure and empty them."""

import os
import time
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.share.health import problems
from nasclustergui.subsystems.share.smb.bin_parameters import KEEP_TREE, ROOT_PREEXEC
from nasclustergui.subsystems.share.smb.model import SharePurpose
from nasclustergui.subsystems.share.smb.parameters import RECYCLE_DAYS
from tests.support.node_scripts import node_script
from tests.support.platforms import needs_linux
from tests.support.shares import NODES, share, with_bins
from tests.unit.subsystems.share.test_share_plans import create, edit, stored

DAY = 86400


@pytest.fixture
def script():
    with node_script("share", "recycle_bins") as module:
        yield module


def test_only_an_age_installs_the_timer() -> None:
    assert RECYCLE_DAYS not in stored(create(recycle_bin=True))
    plan = create(recycle_bin=True, recycle_days=30)
    assert stored(plan)[RECYCLE_DAYS] == "30"
    assert tuple(step.node for step in plan.steps if "recycle.timer" in step.title) == NODES


@pytest.mark.parametrize(("recycle_bin", "days"), [(False, 30), (True, -1), (True, 9999)])
def test_invalid_age_is_refused(recycle_bin: bool, days: int) -> None:
    with pytest.raises(InvalidInput, match="An age"):
        create(recycle_bin=recycle_bin, recycle_days=days)


@needs_linux("the tools of a node")
def test_longest_age_of_a_directory_wins(script) -> None:
    shares = [("/a", "7"), ("/a/", "30"), ("/b", "7"), ("/b", ""), ("/c", "-1")]
    text = "".join(
        f"[x]\n\tpath = {path}\n\trecycle:repository = .recycle-%U\n\t{RECYCLE_DAYS} = {days}\n"
        for path, days in shares
    )
    assert script.ages_by_path(text) == {"/a": 30}


@needs_linux("the tools of a node")
def test_only_old_files_in_bins_are_deleted(script, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    attributes: dict[int, bytes] = {}
    monkeypatch.setattr(os, "getxattr", lambda file, _name: attributes.get(os.fstat(file).st_ino, b""))
    monkeypatch.setattr(os, "setxattr", lambda file, _name, value: attributes.update({os.fstat(file).st_ino: value}))
    for name in ("live/file", "moved/file", ".recycle-bob/old/file"):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (0, 0))
    for name in (".recycle-link", ".recycle-bob/link"):
        (tmp_path / name).symlink_to(tmp_path / "live")

    def deleted_on(day: int) -> int:
        cleaner = script.Cleaner(days=7, now=time.time() + day * DAY)
        cleaner.clean_share(str(tmp_path.resolve()))
        assert not cleaner.errors
        return cleaner.deleted_count

    assert deleted_on(-20) == deleted_on(6) == 0
    (tmp_path / "moved").rename(tmp_path / ".recycle-bob/moved")
    assert deleted_on(8) == 2
    assert os.listdir(tmp_path / ".recycle-bob") == ["moved"]
    assert deleted_on(16) == 1
    assert (tmp_path / "live/file").exists()


def test_size_limit_implies_a_prepared_bin_without_folders() -> None:
    limited = share("team", recycle_bin=True, size_limit=2**30)
    assert limited.parameters[KEEP_TREE] == "no"
    assert limited.parameters[ROOT_PREEXEC].endswith("prepare_bin.py '%P' '%U' '%u'")
    assert limited.needs_directory
    with pytest.raises(InvalidInput, match="would lose files"):
        edit(limited, flat_recycle_bin=False)
    assert not {KEEP_TREE, ROOT_PREEXEC} & edit(limited, recycle_bin=False).keys()


def test_program_is_installed_before_the_share_needs_it() -> None:
    steps = create(recycle_bin=True, flat_recycle_bin=True).steps
    installing = [index for index, step in enumerate(steps) if "creates recycle bins" in step.title]
    assert tuple(steps[index].node for index in installing) == NODES
    assert max(installing) < next(index for index, step in enumerate(steps) if step.file_change)


def test_other_commands_at_connection_are_kept() -> None:
    team = share("team", recycle_bin=True)
    custom = replace(team, parameters={**team.parameters, ROOT_PREEXEC: "/bin/own"})
    assert edit(custom, flat_recycle_bin=True)[ROOT_PREEXEC] == "/bin/own"
    homes = {"purpose": SharePurpose.HOMES, "common_group": False, "recycle_bin": True}
    flat = share("own", flat_recycle_bin=True, **homes)
    assert edit(flat, flat_recycle_bin=False) == share("own", **homes).parameters


@pytest.mark.parametrize("size_limit", [0, 2**30])
def test_full_share_names_its_bins_and_offers_to_empty_them(size_limit: int) -> None:
    (problem,) = (item for item in problems(with_bins(used=2**30, size_limit=size_limit)) if "/size/" in item.key)
    assert "recycle bins hold 300" in problem.text
    assert ("bypass" in problem.text) == (not size_limit)
    assert problem.action.id == "share.smb.empty-recycle-bins"
    assert not problem.caused_by_problems


@needs_linux("the tools of a node")
@pytest.mark.parametrize("depth", [0, 1])
def test_only_the_contents_of_bins_are_measured_and_emptied(tmp_path: Path, depth: int) -> None:
    top = tmp_path / "bob" if depth else tmp_path
    for name in ("live/.recycle-bob/file", ".recycle-bob/old/file", ".recycle-eve/file"):
        (top / name).parent.mkdir(parents=True)
        (top / name).write_bytes(b"x" * 100)
    (top / ".recycle-bob/.nascluster-keep").mkdir()
    (top / ".recycle-link").symlink_to(top / "live")
    with node_script("share", "bin_contents") as contents:
        assert contents.measure(str(tmp_path), depth, seconds=60) == (200, True)
        assert not contents.measure(str(tmp_path), depth, seconds=-1)[1]
        (top / ".recycle-bob/link").symlink_to(top / "live")
        assert contents.empty(str(tmp_path), depth) == 0
    assert os.listdir(top / ".recycle-bob") == [".nascluster-keep"]
    assert os.listdir(top / ".recycle-eve") == []
    assert (top / "live/.recycle-bob/file").exists()


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("is_leader", "is_holder", "cleaned"),
    [(True, False, ["/mnt/a"]), (False, True, ["/srv/failover/fast/b"]), (False, False, [])],
)
def test_leader_and_holder_clean_their_own_shares(
    script, monkeypatch: pytest.MonkeyPatch, is_leader: bool, is_holder: bool, cleaned: list[str]
) -> None:
    paths: list[str] = []
    monkeypatch.setattr(script, "output_of", lambda *argv: "" if is_leader else argv[-1])
    monkeypatch.setattr(script, "ages_by_path", lambda _text: {"/mnt/a": 7, "/srv/failover/fast/b": 7})
    monkeypatch.setattr(script, "is_held", lambda volume: is_holder and volume == "fast")
    monkeypatch.setattr(script, "signal", Mock())
    monkeypatch.setattr(script.Cleaner, "clean_share", lambda _cleaner, path: paths.append(path))
    assert (script.main(time.time()), paths) == (0, cleaned)
