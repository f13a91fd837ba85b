"""Private files, and replacing a file that another program has open."""

import os
from pathlib import Path

import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.local import files
from nasclustergui.local.new_files import write_verified
from tests.support.platforms import is_private, needs_windows


def sharing_violation() -> PermissionError:
    error = PermissionError(13, "The file is being used by another process")
    error.winerror = 32
    return error


@pytest.fixture
def pauses(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    recorded: list[float] = []
    monkeypatch.setattr(files.time, "sleep", recorded.append)
    return recorded


def fail_to_replace(monkeypatch: pytest.MonkeyPatch, errors: list[OSError]) -> None:
    replace = os.replace

    def replace_after_errors(source: Path, target: Path) -> None:
        if errors:
            raise errors.pop()
        replace(source, target)

    monkeypatch.setattr(os, "replace", replace_after_errors)


def test_new_files_and_directories_are_private(tmp_path: Path) -> None:
    key = tmp_path / "Schlüssel und mehr" / "id"
    files.write_private(key, "one\ntwo\n")
    write_verified(tmp_path / "snapshot", lambda file: file.write(b"new"), verify=Path.stat)
    assert key.read_bytes() == b"one\ntwo\n"
    assert all(map(is_private, (key, key.parent, tmp_path / "snapshot")))


def test_existing_file_is_not_taken_for_a_new_one(tmp_path: Path) -> None:
    (tmp_path / "taken").write_text("kept")
    with pytest.raises(FileExistsError):
        files.create_private_file(tmp_path / "taken")
    with pytest.raises(FileExistsError):
        files.make_private_dir(tmp_path / "taken")
    assert (tmp_path / "taken").read_text() == "kept"


def test_blocked_replacement_is_retried(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pauses: list[float]) -> None:
    fail_to_replace(monkeypatch, [sharing_violation()] * 3)
    files.write_private(tmp_path / "profile", "new")
    assert (tmp_path / "profile").read_text() == "new"
    assert len(pauses) == 3


@pytest.mark.parametrize(("error", "seconds"), [(sharing_violation(), 2), (PermissionError(13, "denied"), 0)])
def test_lasting_error_keeps_the_old_file(
    error: OSError, seconds: float, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pauses: list[float]
) -> None:
    profile = tmp_path / "profile"
    profile.write_text("old")
    fail_to_replace(monkeypatch, [error] * 100)
    with pytest.raises(PermissionError):
        files.write_private(profile, "new")
    assert list(tmp_path.iterdir()) == [profile]
    assert profile.read_text() == "old"
    assert round(sum(pauses)) == seconds


@needs_windows
def test_file_is_replaced_once_its_reader_has_closed_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    profile = tmp_path / "profile"
    profile.write_text("old")
    with profile.open() as scanner:
        monkeypatch.setattr(files.time, "sleep", lambda _seconds: scanner.close())
        files.write_private(profile, "new")
        assert scanner.closed
    assert profile.read_text() == "new"


def test_file_that_stays_open_is_reported_as_such(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, pauses: list[float]
) -> None:
    fail_to_replace(monkeypatch, [sharing_violation()] * 100)
    with pytest.raises(NasError, match="open in another program"):
        files.save_text(tmp_path / "volumes.csv", "new")
