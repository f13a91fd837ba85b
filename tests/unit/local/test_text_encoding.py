"""Text as Notepad, PowerShell and console programs write it."""

import codecs
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.local.processes import run_captured
from nasclustergui.local.text_encoding import decode_local_text, to_utf8
from tests.support.platforms import needs_windows

TEXT = "Host nas\r\n\r\n#日本語\r\n  IdentityFile C:\\Schlüssel\r\n"


@pytest.mark.parametrize(
    "encodings",
    [
        ("utf-8",),
        ("utf-8-sig", "utf-8-sig"),
        ("utf-16", "utf-16"),
        ("utf-16-le",),
        ("utf-8", "utf-16-le", "utf-8"),
        ("utf-16", "utf-8", "utf-16-le"),
    ],
    ids=" + ".join,
)
def test_appended_parts_keep_their_text(encodings: tuple[str, ...]) -> None:
    content = b"".join(TEXT.encode(encoding) for encoding in encodings)
    assert to_utf8(content).decode() == TEXT * len(encodings)


def test_big_endian_is_converted() -> None:
    assert to_utf8(codecs.BOM_UTF16_BE + TEXT.encode("utf-16-be")).decode() == TEXT


@pytest.mark.parametrize("content", [b"one\0two\nthree\n", b"one\n\0\0\0\0two\n", b"\xfc\xff\xfe\n"])
def test_damage_does_not_hide_later_lines(content: bytes) -> None:
    assert to_utf8(content) == content


@given(st.binary())
def test_any_bytes_are_decoded(content: bytes) -> None:
    assert "Host" in decode_local_text(b"Host  " + content)


@needs_windows
def test_ansi_code_page_is_the_fallback() -> None:
    assert decode_local_text(b"Schl\xfcssel") == b"Schl\xfcssel".decode("mbcs", "replace")


def test_output_in_a_console_code_page_is_captured() -> None:
    result = run_captured([sys.executable, "-c", r"import os; os.write(2, b'ung\x81ltig')"], seconds=60)
    assert result.status == 0
    assert result.stderr.startswith("ung")
