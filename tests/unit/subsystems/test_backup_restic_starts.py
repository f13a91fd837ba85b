"""How often the backup runner starts restic. A folder stands in for the disk, and another for the mounted volume."""

import json
import shutil
import sys
from argparse import Namespace
from contextlib import nullcontext
from hashlib import sha256
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.resources import bundled_path

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("backup"))
    patch.syspath_prepend(bundled_path("node"))
    patch.setattr(sys, "dont_write_bytecode", True)
    from nascluster_backup import backup, commands, configuration, restic, snapshots, system
    from nascluster_backup.listing import read_listing
    from nascluster_backup.target import Target
    from nascluster_node.files import replace_file

DEFINITION = {"version": 1, "created": 0, "nodes": [], "sources": [{"volume": "data"}], "target": {}}
RUN = Namespace(command="run", job="nightly", scheduled=False)
SNAPSHOT_ID = sha256(b"snapshot").hexdigest()
LISTING = [{"id": SNAPSHOT_ID}]


def write_file(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    replace_file(file, text)


def stage_configuration(*_arguments: object) -> list[int]:
    write_file(configuration.DIRECTORY / "job.json", "")
    (system.SOURCE_ROOT / "volumes").touch()
    return [0]


def prepare_job(folder: Path, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Set up a job that keeps two backups. Return the list that collects restic's commands."""
    for name in ("JOBS", "STATE", "CACHE", "SOURCE_ROOT"):
        monkeypatch.setattr(system, name, folder / name.lower())
    monkeypatch.setattr(snapshots, "SOURCE_ROOT", system.SOURCE_ROOT)
    monkeypatch.setattr(configuration, "DIRECTORY", system.SOURCE_ROOT / "configuration")
    monkeypatch.setattr(commands, "_CANCEL_SIGNALS", ())
    monkeypatch.setattr(backup, "enter_private_namespace", lambda _directory: None)
    monkeypatch.setattr(backup, "_complete_volume", lambda *_arguments: nullcontext())
    monkeypatch.setattr(backup, "collect_configuration", stage_configuration)
    monkeypatch.setattr(restic, "open_target", lambda _job: Target(str(folder / "repository"), mount_point=folder))
    write_file(system.JOBS / "nightly/job.json", json.dumps(DEFINITION | {"retention": {"last": 2}}))
    write_file(system.JOBS / "nightly/password", "secret")
    write_file(system.SOURCE_ROOT / "volumes/data/report", "text")
    started = []
    start_restic = restic.Restic.open

    def note_start(program: restic.Restic, *arguments: str, **options):
        started.append(next(word for word in arguments if not word.startswith("-")))
        return start_restic(program, *arguments, **options)

    monkeypatch.setattr(restic.Restic, "open", note_start)
    return started


@pytest.mark.extended
@pytest.mark.skipif(not shutil.which("restic", path=system.ENVIRONMENT["PATH"]), reason="needs restic")
def test_unchanged_backup_starts_restic_four_times_and_once_for_retention(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    started = prepare_job(tmp_path, monkeypatch)
    commands.init(RUN)
    for retention in ([], [], ["forget"]):
        started.clear()
        result = commands.run(RUN)
        assert result["outcome"] == "succeeded", result
        assert started == ["backup", "check", "tag", "snapshots", *retention]
        assert result["removed"] == len(retention)
    (tmp_path / "repository/snapshots" / result["snapshot"]["id"]).unlink()
    assert commands.snapshots(RUN)["repository"]["good_count"] == 1


@pytest.fixture
def stand_in(tmp_path: Path) -> Mock:
    """Return a stand-in for restic that has listed a repository once."""
    for name in ("password", "config", "keys/1", f"snapshots/{SNAPSHOT_ID}"):
        write_file(tmp_path / name, "snapshot")
    program = Mock(local_repository=tmp_path, cache=tmp_path, password_file=tmp_path / "password")
    program.query.return_value = json.dumps(LISTING)
    assert read_listing(program) == read_listing(program) == LISTING
    assert program.query.call_count == 1
    return program


@pytest.mark.parametrize(
    "name", ["password", "config", "keys/1", f"snapshots/{SNAPSHOT_ID}", "snapshots/new", "listing.json"]
)
def test_stand_in_is_asked_again_after_a_change(stand_in: Mock, tmp_path: Path, name: str) -> None:
    write_file(tmp_path / name, "changed")
    read_listing(stand_in)
    assert stand_in.query.call_count == 2


@pytest.mark.parametrize("name", ["config", "keys/1", "snapshots"])
def test_stand_in_is_asked_again_after_a_loss(stand_in: Mock, tmp_path: Path, name: str) -> None:
    (tmp_path / name).rename(tmp_path / "lost")
    read_listing(stand_in)
    assert stand_in.query.call_count == 2


def test_stand_in_is_always_asked_about_a_remote_repository(stand_in: Mock) -> None:
    stand_in.local_repository = None
    read_listing(stand_in)
    assert stand_in.query.call_count == 2
