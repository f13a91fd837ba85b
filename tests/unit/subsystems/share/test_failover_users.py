"""Which processes the agent ends before it unmounts a failover volume, in a stand-in for /proc."""

import os
import signal
from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.core.resources import bundled_path

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("failover"))
    from nascluster_volume import users
    from nascluster_volume.volume import Volume

VOLUME = Volume("fast", "192.0.2.20")
MOUNT_POINT = "/srv/failover/fast"
DEVICE = "0:50"
HOST = "mnt:[1]"


@pytest.fixture
def processes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(users, "_PROCESSES", tmp_path)
    monkeypatch.setattr(users, "mount_at", lambda _path: SimpleNamespace(path=MOUNT_POINT, device_number=DEVICE))
    add_process(tmp_path / "self")
    return tmp_path


def add_process(path: Path, namespace: str = HOST, *, mount: str = "", device: str = DEVICE, cwd: str = "/") -> None:
    (path / "ns").mkdir(parents=True)
    (path / "fd").mkdir()
    (path / "ns" / "mnt").symlink_to(namespace)
    (path / "cwd").symlink_to(cwd)
    mounts = [(DEVICE, MOUNT_POINT), *([(device, mount)] if mount else [])]
    (path / "mountinfo").write_text("".join(f"9 1 {number} / {at} rw - btrfs /dev/rbd0 rw\n" for number, at in mounts))


def signalled(monkeypatch: pytest.MonkeyPatch) -> set[int]:
    pids: set[int] = set()
    monkeypatch.setattr(
        users, "os", SimpleNamespace(readlink=os.readlink, getpid=int, kill=lambda pid, _: pids.add(pid))
    )
    users.signal_users(VOLUME, signal.SIGTERM)
    return pids


def test_all_processes_with_a_private_mount_are_users(processes: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    add_process(processes / "10", "mnt:[2]", mount="/run/nascluster-backup/fast")
    add_process(processes / "11", "mnt:[2]", mount="/run/nascluster-backup/fast")
    add_process(processes / "12", "mnt:[3]", mount="/run/nascluster-backup/other", device="0:51")
    add_process(processes / "13", "mnt:[4]")
    add_process(processes / "14", cwd=f"{MOUNT_POINT}/team")
    add_process(processes / "15", cwd=f"{MOUNT_POINT}er")
    assert signalled(monkeypatch) == {10, 11, 14}
    assert users.other_mounts(VOLUME) == []


@pytest.mark.parametrize(("namespace", "path"), [("mnt:[2]", "/data"), (HOST, "/run/nascluster-by-hand")])
def test_any_other_mount_is_reported_and_ends_nobody(
    processes: Path, monkeypatch: pytest.MonkeyPatch, namespace: str, path: str
) -> None:
    add_process(processes / "10", namespace, mount=path)
    assert signalled(monkeypatch) == set()
    assert users.other_mounts(VOLUME) == [path]
