"""Writing new files on a simulated file system without hard links, such as exFAT."""

import errno
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.local.new_files import write_verified


@pytest.fixture(autouse=True)
def without_hard_links(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_paths: object) -> None:
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr("os.link", refuse)


def test_file_is_written(tmp_path: Path) -> None:
    path = tmp_path / "snapshot"
    write_verified(path, lambda file: file.write(b"new"), verify=Path.stat)
    assert path.read_bytes() == b"new"
    assert not list(tmp_path.glob(".snapshot*"))


def test_file_that_appeared_meanwhile_is_kept(tmp_path: Path) -> None:
    path = tmp_path / "snapshot"
    with pytest.raises(InvalidInput, match="already exists"):
        write_verified(path, lambda file: file.write(b"new"), verify=lambda _part: path.write_bytes(b"other"))
    assert path.read_bytes() == b"other"
