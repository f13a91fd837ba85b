"""Text as Notepad, PowerShell and console programs write it."""

import codecs
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.text_encoding import InvalidEncoding, decode_text
from nasclustergui.local.processes import run_captured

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
    assert decode_text(content, allow_appended_utf16=True) == TEXT * len(encodings)


def test_big_endian_is_converted() -> None:
    assert decode_text(codecs.BOM_UTF16_BE + TEXT.encode("utf-16-be"), allow_appended_utf16=True) == TEXT


@pytest.mark.parametrize("content", [b"one\0two\nthree\n", b"one\n\0\0\0\0two\n", b"\xfc\xff\xfe\n"])
def test_damage_does_not_hide_later_lines(content: bytes) -> None:
    text = decode_text(content, errors="surrogateescape", allow_appended_utf16=True)
    assert text.encode(errors="surrogateescape") == content


@given(st.binary())
def test_any_bytes_are_decoded(content: bytes) -> None:
    assert "Host" in decode_text(b"Host  " + content, errors="surrogateescape", allow_appended_utf16=True)


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"one\ngr\xfc\xdfe", "line 2: The file is not encoded in UTF-8"),
        (codecs.BOM_UTF8 + b"one\n\n\xfc", "line 3: The file is not encoded in UTF-8"),
        ("one\ntwo".encode("utf-16")[:-1], "line 2: The file is not valid UTF-16"),
        (b"one\n" + "über".encode("utf-16-le"), "line 2: The file has NUL"),
        ("one".encode("utf-32"), "line 1: The file has NUL"),
    ],
)
def test_error_names_file_line_and_cause(content: bytes, reason: str) -> None:
    with pytest.raises(InvalidEncoding, match=f"^notes.txt, {reason}"):
        decode_text(content, "notes.txt")


def test_output_in_a_console_code_page_is_captured() -> None:
    result = run_captured([sys.executable, "-c", r"import os; os.write(2, b'ung\x81ltig')"], seconds=60)
    assert result.status == 0
    assert result.stderr.startswith("ung")
