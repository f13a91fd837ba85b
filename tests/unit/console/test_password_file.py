"""Password files as editors save them."""

from pathlib import Path

import pytest

from nasclustergui.console.terminal import read_password_file


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_byte_order_mark_is_not_part_of_the_password(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "password"
    file.write_bytes("grüße-4711\r\n".encode(encoding))
    assert read_password_file(str(file)).reveal() == "grüße-4711"
