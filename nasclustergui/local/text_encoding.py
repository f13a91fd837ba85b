"""Converts the text that editors, shells and programs write on Windows."""

import codecs
import re
import sys

from nasclustergui.core.text import decode_text

_UTF16_LINES = re.compile(
    rb"""
    (?: \xff\xfe | (?= [^\0]\0 [^\0]\0 ) )  # a byte order mark, or two Latin characters
    ( (?:..)*? (?: \n\0 (?!.\0) | .?\Z ) )  # up to a line in another encoding, or the end
    """,
    re.DOTALL | re.VERBOSE,
)


def to_utf8(content: bytes) -> bytes:
    """Convert UTF-16 to UTF-8 and remove byte order marks. Other bytes and line ends are kept.

    A file can mix both encodings: “>>” in Windows PowerShell appends UTF-16 to any file, and ssh appends UTF-8.
    """
    if content.startswith(codecs.BOM_UTF16_BE):
        content = content.decode("utf-16", "replace").encode()
    elif b"\0" in content:
        content = _UTF16_LINES.sub(lambda lines: lines[1].decode("utf-16-le", "replace").encode(), content)
    return content.removeprefix(codecs.BOM_UTF8).replace(b"\n" + codecs.BOM_UTF8, b"\n")


def decode_local_text(content: bytes) -> str:
    """Decode text that may name files on this workstation.

    What is not Unicode is in the ANSI code page on Windows. Elsewhere it is kept as surrogates, as in file names.
    """
    return decode_text(to_utf8(content), fallback_encoding="mbcs" if sys.platform == "win32" else "")
