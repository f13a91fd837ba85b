"""What the brick guard stops, starts and remounts, with folders in place of /proc, /sys and glusterd's store."""

import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.resources import bundled_path

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("gluster"))
    patch.setattr(sys, "dont_write_bytecode", True)
    from nascluster_guard import pool_demand, pool_usage, processes, stopped_bricks, write_through
    from nascluster_guard.bricks import BrickMount
    from nascluster_node import glusterd
    from nascluster_node.commands import CommandError, CommandResult
    from nascluster_node.glusterd import StoredBrick, StoredVolume

GIB = 1 << 30
ON_POOL = StoredBrick("data", "a", "a", "/pool/data", "/pool/data", 0)
NEIGHBOUR = StoredBrick("data", "a", "a", "/disk/data", "/disk/data", 1)
REMOTE = StoredBrick("data", "b", "b", "/remote/data", "/remote/data", 2)
UNRELATED = StoredBrick("other", "a", "a", "/disk/other", "/disk/other", 0)
VOLUMES = [
    StoredVolume("data", {"status": "1"}, (ON_POOL, NEIGHBOUR, REMOTE)),
    StoredVolume("other", {"status": "1"}, (UNRELATED,)),
]


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


class Node:
    """Records what the guard does. The remote brick is online unless it is in `offline`."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.notes = root / "stopped"
        self.actions: list[str] = []
        self.offline: set[StoredBrick] = set()
        self.empty: set[StoredBrick] = set()
        self.hangs = False

    def serve(self, pid: int, *bricks: StoredBrick) -> None:
        directory = self.root / str(pid)
        words = ["glusterfsd", "-S", "socket", "--brick-name", bricks[0].path, *(["--brick-mux"] if bricks[1:] else [])]
        write(directory / "comm", "glusterfsd\n")
        write(directory / "cmdline", "\0".join(words) + "\0")
        (directory / "fd").mkdir()
        for number, brick in enumerate(bricks):
            (directory / "fd" / str(number)).symlink_to(brick.path)
            write(brick.pid_file, f"{pid}\n")

    def kill(self, pid: int, _signal: int) -> None:
        self.actions.append(f"kill {pid}")
        (self.root / str(pid) / "comm").unlink()

    def run_command(self, *argv: str, **_options: object) -> None:
        if argv[0] == "gf_attach":
            if self.hangs:
                raise CommandError("timed out")
            next(brick for brick in (ON_POOL, UNRELATED) if brick.path == argv[-1]).pid_file.unlink()
        self.actions.append(f"{argv[0]} {argv[-1]}")

    def gluster(self, *words: str) -> str:
        if "status" not in words:
            self.actions.append(" ".join(words))
            return ""
        nodes = "".join(
            f"<node><hostname>{brick.host}</hostname><path>{brick.path}</path>"
            f"<status>{int(brick not in self.offline and (brick == REMOTE or bool(processes.process_of(brick))))}"
            "</status></node>"
            for brick in (ON_POOL, NEIGHBOUR, REMOTE, UNRELATED)
        )
        return f"<cliOutput><opRet>0</opRet>{nodes}</cliOutput>"

    def stop(self, brick: StoredBrick = ON_POOL) -> list[str]:
        self.actions = []
        stopped_bricks.stop_bricks([brick], self.notes)
        stopped_bricks.start_due_bricks()
        return self.actions

    def release(self, brick: StoredBrick = ON_POOL) -> list[str]:
        self.actions = []
        stopped_bricks.release_bricks([brick], self.notes)
        stopped_bricks.start_due_bricks()
        return self.actions


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    node = Node(tmp_path)
    monkeypatch.setattr(glusterd, "PID_DIRECTORY", tmp_path / "pids")
    monkeypatch.setattr(glusterd, "own_uuid", lambda: "a")
    monkeypatch.setattr(processes, "PROCESS_DIRECTORY", tmp_path)
    replacements = {
        "DUE_DIRECTORY": tmp_path / "due",
        "RETRY_DELAY": 0.0,
        "os": SimpleNamespace(kill=node.kill, fsencode=str.encode),
        "read_volumes": lambda: VOLUMES,
        "run_command": node.run_command,
        "gluster": node.gluster,
        "_has_volume_id": lambda brick: brick not in node.empty,
    }
    for name, value in replacements.items():
        monkeypatch.setattr(stopped_bricks, name, value)
    return node


def test_only_offline_brick_is_started_by_glusterd(node: Node) -> None:
    node.serve(1, ON_POOL)
    node.serve(2, NEIGHBOUR)
    assert node.stop() == ["kill 1"]
    assert node.release() == ["volume start data force"]
    assert not node.release()


@pytest.mark.parametrize("stopped", [NEIGHBOUR, REMOTE])
def test_brick_that_was_stopped_on_purpose_stays_down(node: Node, stopped: StoredBrick) -> None:
    node.serve(1, ON_POOL)
    if stopped is REMOTE:
        node.serve(2, NEIGHBOUR)
    node.offline.add(stopped)
    node.stop()
    assert node.release() == [f"systemd-run {ON_POOL.path}"]


@pytest.mark.parametrize("is_unmounted", [False, True])
def test_brick_that_was_reset_or_unmounted_meanwhile_stays_down(node: Node, is_unmounted: bool) -> None:
    node.serve(1, ON_POOL)
    node.serve(2, NEIGHBOUR)
    node.stop()
    if is_unmounted:
        node.empty.add(ON_POOL)
    else:
        ON_POOL.pid_file.unlink()
    assert not node.release()


def test_brick_starts_only_after_its_process_has_ended(node: Node) -> None:
    node.serve(1, ON_POOL)
    node.serve(2, NEIGHBOUR)
    node.stop()
    write(node.root / "1/comm", "glusterfsd\n")
    assert not node.release()
    (node.root / "1/comm").unlink()
    assert node.release() == ["volume start data force"]


def test_reused_process_id_is_not_killed(node: Node) -> None:
    node.serve(1, UNRELATED)
    write(ON_POOL.pid_file, "1\n")
    assert not node.stop()


def test_multiplexed_brick_is_detached(node: Node) -> None:
    node.serve(1, ON_POOL, NEIGHBOUR, UNRELATED)
    assert node.stop() == [f"gf_attach {ON_POOL.path}"]
    assert node.release() == ["volume start data force"]


def test_other_bricks_of_a_killed_process_return_at_once(node: Node) -> None:
    node.serve(1, ON_POOL, UNRELATED)
    node.hangs = True
    assert node.stop() == ["kill 1", "volume start other force"]


def test_glusterd_is_restarted_only_if_that_starts_no_other_brick(node: Node) -> None:
    node.serve(1, ON_POOL, UNRELATED)
    node.stop()
    assert not node.release()
    node.empty.add(NEIGHBOUR)
    assert node.release() == ["sh stop", "sh start"]
    assert not node.release()


def test_note_of_an_earlier_guard_is_followed(node: Node) -> None:
    node.serve(2, NEIGHBOUR)
    write(ON_POOL.pid_file, "1\n")
    write(node.notes / "data.json", "{}")
    assert node.release() == ["volume start data force"]


@pytest.mark.parametrize(("mode", "commits"), [("out_of_data_space", 1), ("rw", 0), ("ro", 0)])
def test_commit_is_forced_only_while_the_pool_is_out_of_data_space(
    monkeypatch: pytest.MonkeyPatch, mode: str, commits: int
) -> None:
    requested_flags = []

    def read_status(_pool: str, flags: int) -> pool_usage.PoolUsage:
        requested_flags.append(flags)
        return pool_usage.parse_usage(10 * GIB, f"1 10/100 512/10240 - {mode}")

    monkeypatch.setattr(pool_usage, "_read_status", read_status)

    pool_usage.resume_pool("vg-pool-tpool")

    assert requested_flags.count(0) == commits


@pytest.mark.parametrize(
    ("active", "known_to_lvm", "restriction"),
    [(10, [10], "NONE"), (10, [10, 10], "STOPPED"), (11, [11], "STOPPED"), (10, [], "STOPPED")],
)
def test_full_pool_is_restricted_only_if_it_can_overflow(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, active: int, known_to_lvm: list[int], restriction: str
) -> None:
    for number, (name, size) in enumerate([("vg-pool-tpool", 10), ("vg-pool", 10), ("vg-brick", active)]):
        write(tmp_path / f"dm-{number}/dm/name", f"{name}\n")
        write(tmp_path / f"dm-{number}/size", f"{size * GIB // 512}\n")
    (tmp_path / "dm-0/holders").mkdir()
    for holder in ("dm-1", "dm-2"):
        (tmp_path / "dm-0/holders" / holder).symlink_to(tmp_path / holder)
    sizes = [size * GIB for size in known_to_lvm]
    monkeypatch.setattr(pool_demand, "BLOCK_DEVICES", tmp_path)
    monkeypatch.setattr(
        pool_demand, "run_command", lambda *_argv: CommandResult(0, "\n".join(map(str, sizes)).encode(), b"")
    )
    demand = pool_demand.PoolDemand("vg-pool-tpool")

    def restriction_at(status: str) -> str:
        usage = pool_usage.parse_usage(10 * GIB, status)
        return usage._replace(always_fits=demand.always_fits(usage)).restriction(GIB).name

    assert restriction_at("1 10/100 10240/10240 - rw") == restriction
    assert restriction_at("1 99/100 10240/10240 - rw") == "STOPPED"
    sizes.append(11 * GIB)  # An inactive snapshot
    assert restriction_at("2 10/100 10240/10240 - rw") == "STOPPED"
    sizes.pop()  # The kernel still takes the chunks for shared.
    assert restriction_at("3 10/100 10240/10240 - rw") == "STOPPED"


@pytest.mark.parametrize(
    ("point", "stored", "configured", "is_inherited"),
    [
        ("/run/gluster/snaps/1a/brick1", "rw,sync", "noatime,wsync", True),
        ("/run/gluster/snaps/1a/brick1", "rw,sync", "noatime,sync", False),
        ("/run/gluster/snaps/1a/brick1", "rw", "noatime", False),
        ("/bricks/d1", "rw,sync", "noatime", False),
    ],
)
def test_only_sync_from_a_snapshot_is_undone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, point: str, stored: str, configured: str, is_inherited: bool
) -> None:
    write(tmp_path / "fstab", f"# a comment\n/dev/vg/brick /bricks/d1 xfs {configured} 0 0\n")
    write(tmp_path / "vols/data/bricks/a", f"uuid=a\npath={ON_POOL.path}\nmnt-opts={stored}\n")
    monkeypatch.setattr(write_through, "FSTAB", tmp_path / "fstab")
    monkeypatch.setattr(glusterd, "STORE", tmp_path)
    mount = BrickMount(point, "dm-4", "xfs", is_synchronous=True)
    assert write_through.has_inherited_sync(ON_POOL, mount) == is_inherited


@pytest.mark.parametrize(
    ("process", "configured", "options"),
    [
        ("sshd", "noatime", "rw,noquota"),
        ("sshd", "wsync", "rw,wsync,noquota"),
        ("sshd", "sync", "rw,sync,wsync,noquota"),
        ("glusterd", "noatime", "rw,sync,wsync,noquota"),
    ],
)
def test_stored_sync_is_removed_before_glusterd_starts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, process: str, configured: str, options: str
) -> None:
    record = "uuid=a\npath=/run/gluster/snaps/1a/brick1/data\nfs-type=xfs\nmnt-opts={}\nsnap-status=0\n"
    files = [tmp_path / "vols/data/bricks/a", tmp_path / "snaps/before/1a/bricks/a"]
    for file in files:
        write(file, record.format("rw,sync,wsync,noquota"))
    write(tmp_path / "glusterd.info", "UUID=a\n")
    write(tmp_path / "fstab", f"/dev/vg/brick /bricks/d1 xfs {configured} 0 0\n")
    write(tmp_path / "7/comm", f"{process}\n")
    monkeypatch.setattr(write_through, "FSTAB", tmp_path / "fstab")
    monkeypatch.setattr(write_through, "PROCESS_DIRECTORY", tmp_path)
    monkeypatch.setattr(glusterd, "STORE", tmp_path)
    write_through.remove_stored_sync()
    assert {file.read_text() for file in files} == {record.format(options)}
