"""Who may write to the directory of an NFS export."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.mounts import mount_point
from nasclustergui.subsystems.share.nfs.directory import directory_steps, plan_set_export_owner
from tests.support.nfs import BUILDS, SERVING
from tests.support.platforms import needs_linux

WHOLE_VOLUME = replace(BUILDS, volume="spare", directory="")


@pytest.fixture
def volume(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A local directory that passes for a mounted volume."""
    if os.geteuid():
        pytest.skip("changing owners needs root")
    (tmp_path / "mountpoint").symlink_to("/bin/true")
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    directory = tmp_path / "volume"
    directory.mkdir()
    directory.chmod(0o755)
    return directory


def prepare(volume: Path, export: NfsExport, owner: str = "") -> str:
    """Run the steps, and return the owner and the mode of the directory."""
    for step in directory_steps(SERVING, export, owner):
        argv = [volume if word == mount_point(export.volume) else word for word in step.command.argv]
        subprocess.run(argv, check=True)
    return subprocess.check_output(["stat", "--printf=%u:%g %a", volume / export.directory], text=True)


@pytest.mark.parametrize(
    ("export", "owner", "expected"),
    [
        (BUILDS, "", "65534:65534 777"),
        (BUILDS, "1000:0100", "1000:100 2775"),
        (replace(BUILDS, squash=Squash.ALL), "", "65534:65534 775"),
        (replace(BUILDS, read_write=()), "", "65534:65534 775"),
        (WHOLE_VOLUME, "", "65534:65534 777"),
        (replace(WHOLE_VOLUME, read_write=()), "", "0:0 755"),
        (replace(WHOLE_VOLUME, volume=SERVING.cluster_lock_volume), "", "0:0 755"),
    ],
)
@needs_linux("the tools of a node")
def test_unused_directory_is_opened_to_the_writers(volume: Path, export: NfsExport, owner: str, expected: str) -> None:
    assert prepare(volume, export, owner) == expected


@needs_linux("the tools of a node")
def test_used_directory_changes_only_on_request(volume: Path) -> None:
    assert prepare(volume, BUILDS, "7:8") == prepare(volume, BUILDS) == "7:8 2775"
    assert prepare(volume, WHOLE_VOLUME) == "0:0 755"
    assert prepare(volume, BUILDS, "everyone") == "65534:65534 777"


@needs_linux("the tools of a node")
def test_symbolic_link_is_not_followed(volume: Path) -> None:
    (volume / "builds").symlink_to(volume)
    with pytest.raises(subprocess.CalledProcessError):
        prepare(volume, BUILDS, "everyone")
    assert volume.stat().st_uid == 0


@pytest.mark.parametrize("owner", ["", "alice", "1000", "-1:0", "1:4294967295", "1:1\n", "١:١"])
def test_malformed_owner_is_refused(owner: str) -> None:
    with pytest.raises(InvalidInput, match="UID:GID"):
        plan_set_export_owner(SERVING, "builds", owner, "lab")


@pytest.mark.parametrize(
    ("export", "reason"),
    [(replace(BUILDS, directory=""), "cluster lock"), (replace(BUILDS, squash=Squash.ALL), "No client could write")],
)
def test_harmful_owner_is_refused(export: NfsExport, reason: str) -> None:
    with pytest.raises(InvalidInput, match=reason):
        list(directory_steps(SERVING, export, "1000:1000"))
