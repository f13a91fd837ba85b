"""`nascluster_node`, the library of the node programs."""

import os
import stat
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.support.node_scripts import node_script

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the nodes run Linux")


def library(name: str):
    with node_script("node", f"nascluster_node.{name}") as module:
        return module


def test_command_gets_its_input_and_returns_bytes_and_text() -> None:
    result = library("commands").run_command("sh", "-c", "cat; echo note >&2", stdin=b"caf\xe9")
    assert (result.status, result.stdout, result.text, result.error_text) == (0, b"caf\xe9", "caf\ufffd", "note\n")


def test_failed_command_raises_unless_told_otherwise_and_names_no_argument() -> None:
    commands = library("commands")
    argv = ("sh", "-c", "echo refused >&2; exit 3", "hunter2")
    with pytest.raises(commands.CommandFailed, match=r"^sh ended with exit status 3: refused$"):
        commands.run_command(*argv)
    assert commands.run_command(*argv, check=False).status == 3


def test_command_that_is_missing_or_hangs_always_raises() -> None:
    commands = library("commands")
    with pytest.raises(commands.CommandError, match="no-such-program cannot be started"):
        commands.run_command("no-such-program", check=False)
    with pytest.raises(commands.CommandTimeout, match=r"^sleep timed out"):
        commands.run_command("sleep", "60", check=False, timeout=0.05)


def test_file_is_synced_before_it_replaces_the_old_one_and_its_directory_afterwards(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = tmp_path / "state.json"
    path.write_text("old")
    synced = []

    def note_sync(descriptor: int) -> None:
        target = Path(f"/proc/self/fd/{descriptor}")
        synced.append(("directory" if target.is_dir() else target.read_text(), path.read_text()))

    monkeypatch.setattr(os, "fsync", note_sync)
    library("files").replace_file(path, ["n", "ew"], mode=0o600)
    assert synced == [("new", "old"), ("directory", "new")]
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert list(tmp_path.iterdir()) == [path]


def test_full_disk_keeps_the_old_file_and_leaves_nothing_behind(tmp_path: Path) -> None:
    def lines():
        yield "half"
        raise OSError("No space left on device")

    path = tmp_path / "state"
    path.write_text("old")
    with pytest.raises(OSError, match="No space"):
        library("files").replace_file(path, lines())
    assert {file.name: file.read_text() for file in tmp_path.iterdir()} == {"state": "old"}


def test_what_a_killed_writer_left_is_overwritten(tmp_path: Path) -> None:
    (tmp_path / ".state.new").write_text("a much longer text")
    library("files").replace_file(tmp_path / "state", "new")
    assert {file.name: file.read_text() for file in tmp_path.iterdir()} == {"state": "new"}


def test_link_in_place_of_the_temporary_file_is_not_followed(tmp_path: Path) -> None:
    other = tmp_path / "other"
    other.write_text("kept")
    (tmp_path / ".state.new").symlink_to(other)
    with pytest.raises(OSError, match="symbolic links"):
        library("files").replace_file(tmp_path / "state", "new")
    assert other.read_text() == "kept"


def test_writers_at_the_same_time_never_mix_their_content(tmp_path: Path) -> None:
    files = library("files")
    path = tmp_path / "state"

    def write_and_read(number: int) -> str:
        files.replace_file(path, [str(number % 10) * 5000] * 4, sync=False)
        return path.read_text()

    with ThreadPoolExecutor(8) as pool:
        assert {(len(text), len(set(text))) for text in pool.map(write_and_read, range(200))} == {(20_000, 1)}


@pytest.mark.parametrize(("content", "expected"), [(None, None), (b"", {}), (b"\xff", {}), (b"[]", {})])
def test_missing_and_damaged_json_can_be_told_apart(tmp_path: Path, content: bytes | None, expected: object) -> None:
    path = tmp_path / "state.json"
    if content is not None:
        path.write_bytes(content)
    assert library("files").read_json(path) == expected


def store_volume(store: Path, name: str, fields: str, peers: str) -> None:
    """Write a volume with a brick on each of the peers, whose UUIDs are single letters."""
    folder = store / "vols" / name
    (folder / "bricks").mkdir(parents=True)
    lines = [*fields.split(), "status=1", f"count={len(peers)}"]
    for index, peer in enumerate(peers):
        lines.append(f"brick-{index}=nas-{peer}:-b-{index}")
        brick = f"uuid={peer}\nhostname=nas-{peer}\npath=/b/{index}\nreal_path=\nbrick-id={name}-client-{index}\n"
        (folder / "bricks" / f"nas-{peer}:-b-{index}").write_text(brick)
    (folder / "info").write_text("\n".join(lines) + "\n")


def test_store_gives_the_sets_of_each_kind_of_volume(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    glusterd = library("glusterd")
    monkeypatch.setattr(glusterd, "STORE", tmp_path)
    assert (glusterd.own_uuid(), glusterd.read_volumes()) == ("", [])
    (tmp_path / "glusterd.info").write_text("UUID=c\noperating-version=100000\n")
    store_volume(tmp_path, "arbiter", "sub_count=3 replica_count=3 arbiter_count=1 disperse_count=0", "abcabc")
    store_volume(tmp_path, "dispersed", "sub_count=3 replica_count=1 disperse_count=3", "abc")
    store_volume(tmp_path, "plain", "sub_count=0 replica_count=1 disperse_count=0", "ab")
    (tmp_path / "vols/being-created").mkdir()
    volumes = glusterd.read_volumes()
    assert [list(map(len, volume.brick_sets)) for volume in volumes] == [[3, 3], [3], [1, 1]]
    assert [volume.is_redundant for volume in volumes] == [True, True, False]
    assert [(brick.client, brick.real_path, brick.is_arbiter) for brick in glusterd.own_bricks(*volumes)] == [
        ("arbiter-client-2", "/b/2", True),
        ("arbiter-client-5", "/b/5", True),
        ("dispersed-client-2", "/b/2", False),
    ]


def test_mount_table_is_unescaped_and_the_topmost_mount_counts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    mounts = library("mounts")
    table = tmp_path / "mountinfo"
    table.write_bytes(
        b"21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n"
        b"30 21 8:17 / /srv/B\xc3\xbcro\\040\\134 rw - xfs /dev/sdb1 rw\n"
        b"31 30 0:50 / /srv/B\xc3\xbcro\\040\\134 ro shared:5 master:2 - fuse.glusterfs nas1:/data rw,sync\n"
    )
    monkeypatch.setattr(mounts, "MOUNT_TABLE", table)
    top = mounts.mount_at(Path("/srv/Büro \\"))
    assert (top.source, top.file_system, top.options) == ("nas1:/data", mounts.GLUSTERFS, ("ro", "rw", "sync"))
    assert mounts.mount_at("/srv") is None
    assert mounts.mount_containing("/srv/Büro \\/a/b", mounts.read_mounts()) == top
    assert mounts.mount_containing("/srv/Büro", mounts.read_mounts()).path == "/"


def test_any_label_gives_one_valid_sample(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    metrics = library("metrics")
    monkeypatch.setattr(metrics, "DIRECTORY", tmp_path / "new")
    samples = [metrics.format_sample("up", {"path": 'a"\\\n\udce9'}, True), metrics.format_sample("age", {}, 1.5)]
    metrics.write_metrics("demo", samples)
    assert (tmp_path / "new/nascluster-demo.prom").read_text("utf-8") == 'age 1.5\nup{path="a\\"\\\\\\n\ufffd"} 1\n'
