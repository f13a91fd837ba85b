"""The nodes' list of replaced copies, and putting them back. A plain folder stands in for the mount."""

import json
import os
import shutil
import sys
from pathlib import Path
from typing import Any

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from tests.support import replica_folders as node
from tests.support.replica_damage import content_of, damage
from tests.support.replica_folders import FolderReplicas
from tests.unit.subsystems.gluster.replicas.test_node_program import folders

__all__ = ["folders"]


@pytest.fixture
def replaced(folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch) -> Any:
    """The list of the last brick, from which a repair has removed /d2 and its file."""
    for path in ("/d2", "/d2/f2"):
        for kind in ("owner", "acl", "ntacl"):
            damage(folders.bricks[2], path, kind)
    folders.mark(2)
    for brick in folders.bricks[:2]:
        damage(brick, "/d2", "tree")
    folders.verify(None)
    monkeypatch.setattr(node.records, "STATE_DIRECTORY", folders.folder)
    return node.replaced.ReplacedList(folders.brick_set, folders.brick_set.bricks[2])


@pytest.fixture
def mount(tmp_path: Path) -> Path:
    (tmp_path / "mount").mkdir()
    return tmp_path / "mount"


def summary(folders: FolderReplicas) -> dict[str, Any]:
    (file,) = folders.folder.glob("verify/*.replaced")
    return dict(json.loads(file.read_text().splitlines()[0]))


def test_removals_stay_listed_until_they_are_acknowledged(folders: FolderReplicas, replaced: Any) -> None:
    listed = [(copy.path, copy.change, copy.origin) for copy in replaced.read()]
    assert listed == [("/d2/f2", "removed", "automatic"), ("/d2", "removed", "automatic")]
    shutil.rmtree(replaced.directory)
    replaced.refresh()
    assert summary(folders)["removed_examples"] == ["/d2/f2", "/d2"]
    replaced.acknowledge(replaced.read()[:1])
    replaced.refresh()
    assert (summary(folders)["removed_count"], summary(folders)["listed_count"]) == (1, 1)


def test_what_an_earlier_version_removed_is_listed(folders: FolderReplicas, replaced: Any) -> None:
    ids = {copy.id for copy in replaced.read()}
    next(folders.folder.glob("verify/*.replaced")).unlink()
    replaced.refresh()
    assert {copy.id for copy in replaced.read()} == ids
    assert summary(folders)["removed_count"] == 2


def test_file_is_put_back_with_its_directory_and_permissions(
    folders: FolderReplicas, replaced: Any, mount: Path
) -> None:
    assert node.restore.Restore(replaced, mount).run(replaced.read()[:1]) == {}
    assert [path.name for path in (mount / "d2").iterdir()] == ["f2"]
    assert (mount / "d2/f2").read_bytes() == content_of("/d2/f2")
    for copy in replaced.read():
        kept = replaced.directory / copy.file
        restored = Path(f"{mount}{copy.restored_as}")
        assert (restored.stat().st_uid, restored.stat().st_mode) == (1234, kept.stat().st_mode)
        for name in ("system.posix_acl_access", "security.NTACL"):
            assert os.getxattr(restored, name) == os.getxattr(kept, name)
        assert "trusted.gfid" not in os.listxattr(restored)
    assert summary(folders)["unacknowledged_count"] == 0


def test_nothing_is_overwritten(replaced: Any, mount: Path) -> None:
    (mount / "d2").mkdir(mode=0o700)
    (mount / "d2/f2").write_text("newer")
    for _attempt in range(2):
        assert node.restore.Restore(replaced, mount).run(replaced.read()) == {}
    assert ((mount / "d2").stat().st_mode & 0o777, (mount / "d2/f2").read_text()) == (0o700, "newer")
    assert [path.read_bytes() for path in mount.glob("d2/f2.restored-*")] == [content_of("/d2/f2")]


def test_symbolic_link_in_the_volume_is_not_followed(folders: FolderReplicas, replaced: Any, mount: Path) -> None:
    (mount / "other").mkdir()
    (mount / "d2").symlink_to("other")
    assert node.restore.Restore(replaced, mount).run(replaced.read()).keys() == {"/d2", "/d2/f2"}
    assert not list((mount / "other").iterdir())
    assert summary(folders)["unacknowledged_count"] == 2
