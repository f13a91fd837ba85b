"""The age of files in recycle bins: its setting, and the script that applies it."""

import os
import time
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.share.smb.parameters import RECYCLE_DAYS
from tests.support.node_scripts import node_script
from tests.support.platforms import needs_linux
from tests.support.shares import NODES
from tests.unit.subsystems.share.test_share_plans import create, stored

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
