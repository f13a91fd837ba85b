"""The report of directories that a client takes for a cycle. `lab/share_outages` has the real clients."""

import shutil
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from nasclustergui.core.command import Command, Result
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.replicas.health import verification_problems
from nasclustergui.subsystems.gluster.replicas.read import combine_reports, parse_reports
from tests.recorded.pools import volume
from tests.support.replica_folders import StoredBrick, StoredVolume, hidden_directories

GFID = "d34f3bcf-12b4-4643-85bb-99e0a2b8c1c6"
REFUSAL = (
    "[2027-01-03 05:56:44.691229 +0000] C [MSGID: 101184] [inode.c:277:__is_dentry_cyclic] 0-meta-autoload/inode: "
    f"detected cyclic loop formation during inode linkage [{{gfid={GFID} name=-a}}] \n"
)


class FakeNode:
    def __init__(self, folder: Path) -> None:
        self.process = folder / "proc/42"
        self.log = folder / "mount.log"
        self.brick = StoredBrick("data", "own", "node2", str(folder / "brick"), str(folder / "brick"), 0)
        self.log.write_text(REFUSAL)  # An earlier process wrote it.
        (self.process / "fd").mkdir(parents=True)
        (self.process / "fd/5").symlink_to(self.log)
        (self.process / "comm").write_text("glusterfs\n")
        (self.process / "cmdline").write_text("glusterfs\0--process-name\0fuse\0")
        self.place("b/caf\udce9")
        self.start_watch()

    def start_watch(self) -> None:
        self.watch = hidden_directories.HiddenDirectoryWatch()

    def place(self, path: str) -> None:
        Path(self.brick.path, path).mkdir(parents=True)
        handle = Path(self.brick.handle_path(GFID))
        handle.parent.mkdir(parents=True, exist_ok=True)
        handle.unlink(missing_ok=True)
        handle.symlink_to(f"../../../{path}")

    def problems(self) -> list[Any]:
        self.watch.advance([StoredVolume("data", {"volume-id": volume().uuid}, (self.brick,))])
        record = hidden_directories.RECORD_FILE
        result = Result(0, record.read_text() if record.exists() else "", "")
        reports = {"node2": parse_reports(GlusterResponse(Command(("sh",)), result, "node2"))}
        verification = combine_reports(volume(), reports, {}, now=0)
        return list(verification_problems(replace(volume(), verification=verification)))


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> FakeNode:
    monkeypatch.setattr(hidden_directories, "PROCESS_DIRECTORY", tmp_path / "proc")
    monkeypatch.setattr(hidden_directories, "RECORD_FILE", tmp_path / "record")
    monkeypatch.setattr(hidden_directories, "own_bricks", lambda stored: stored.bricks)
    node = FakeNode(tmp_path)
    assert node.problems() == []
    node.log.write_text(REFUSAL * 3)
    return node


def test_refused_directory_is_reported_once_and_outlasts_the_watch(node: FakeNode) -> None:
    (problem,) = node.problems()
    assert "clients of node2 cannot open a moved folder" in problem.title
    assert "/b/caf" in problem.text
    node.start_watch()
    assert node.problems() == [problem]


def test_report_ends_with_the_client(node: FakeNode) -> None:
    assert node.problems()
    shutil.rmtree(node.process)
    assert node.problems() == []


def test_report_ends_with_a_move_and_returns_after_a_rotation(node: FakeNode) -> None:
    assert node.problems()
    node.place("b/elsewhere")
    with node.log.open("a") as log:
        log.write(f'The message "{REFUSAL.partition("] ")[2].rstrip()}" repeated 3 times between [...] and [...]\n')
    assert node.problems() == []
    node.log.write_text(REFUSAL)
    assert "/b/elsewhere" in node.problems()[0].text
