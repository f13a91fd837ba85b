"""A file that the user selects is read completely or rejected, never truncated."""

import os
from pathlib import Path

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.local.files import FileRefused, read_file, read_limited
from tests.support.platforms import needs_posix


def test_size_limit_is_exact(tmp_path: Path) -> None:
    path = tmp_path / "input"
    path.write_bytes(b"x" * 2**20)
    assert len(read_file(path)) == 2**20
    path.write_bytes(b"x" * (2**20 + 1))
    with pytest.raises(InvalidInput, match=r"exceeds the size limit of 1(\.0)?.MiB"):
        read_file(path)


@needs_posix("FIFOs and /dev")
def test_directories_devices_and_empty_pipes_are_rejected(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    for path, cause in ((tmp_path, "Is a directory"), ("/dev/zero", "device"), (tmp_path / "pipe", "empty pipe")):
        with pytest.raises(InvalidInput, match=cause):
            read_file(path)
    with pytest.raises(FileRefused, match="not a regular file"):
        read_limited(tmp_path / "pipe", 100)
    assert read_file(os.devnull) == b""


@pytest.mark.parametrize("length", [100, 101])
@needs_posix("FIFOs and /dev")
def test_process_substitution_has_same_limit(length: int) -> None:
    reader, writer = os.pipe()
    os.write(writer, b"x" * length)
    os.close(writer)
    try:
        if length == 100:
            assert read_file(f"/dev/fd/{reader}", 100) == b"x" * 100
        else:
            with pytest.raises(InvalidInput, match="exceeds the size limit"):
                read_file(f"/dev/fd/{reader}", 100)
    finally:
        os.close(reader)
