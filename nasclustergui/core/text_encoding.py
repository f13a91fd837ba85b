"""Turns the bytes of a text file into text."""

import codecs
import re
from typing import Literal

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _

UTF16_MARKS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
_UTF16_LINES = re.compile(
    rb"""
    (?: \xff\xfe | (?= [^\0]\0 [^\0]\0 ) )  # a byte order mark, or two Latin characters
    ( (?:..)*? (?: \n\0 (?!.\0) | .?\Z ) )  # up to a line in another encoding, or the end
    """,
    re.DOTALL | re.VERBOSE,
)


class InvalidEncoding(InvalidInput):
    """A file is not text in a supported encoding. `line` is the first line that shows it."""

    def __init__(self, name: str, reason: str, *, text_before: str, field: str) -> None:
        self.line = text_before.count("\n") + 1
        self.reason = reason
        message = _("{file}, line {line}: {problem}").format(file=name, line=self.line, problem=reason)
        super().__init__(message, field=field, hint=_("Save it as UTF-8."))


def decode_text(
    raw: bytes,
    name: str = "",
    *,
    field: str = "file",
    errors: Literal["strict", "surrogateescape", "replace"] = "strict",
    allow_windows_1252: bool = False,
    allow_appended_utf16: bool = False,
) -> str:
    """Decode UTF-8, or UTF-16 with a byte order mark. The mark is dropped, and line endings are kept.

    Args:
        name: What the error calls the file.
        field: The error's field.
        errors: As in `bytes.decode`. "strict" also refuses NUL, and "replace" refuses nothing.
        allow_windows_1252: For the files for which the manual promises it.
        allow_appended_utf16: For profiles, settings, certificates and SSH's files, which may mix both encodings:
            “>>” in Windows PowerShell appends UTF-16 to any file, and ssh appends UTF-8.

    Raises:
        InvalidEncoding: It names the line and the cause, and never quotes the content.
    """
    if allow_appended_utf16:
        raw = _join_appended_parts(raw)
    encoding = "utf-16" if raw.startswith(UTF16_MARKS) else "utf-8-sig"
    if errors == "strict" and not allow_appended_utf16 and "\0" in (text := raw.decode(encoding, "replace")):
        reason = _("The file has NUL characters. It may be binary, or UTF-16 without a byte order mark.")
        raise InvalidEncoding(name, reason, text_before=text.partition("\0")[0], field=field)
    try:
        return raw.decode(encoding, errors)
    except UnicodeDecodeError as error:
        if allow_windows_1252 and not has_byte_order_mark(raw):
            return raw.decode("cp1252", "replace")
        if encoding == "utf-16":
            reason = _("The file is not valid UTF-16.")
        else:
            reason = _("The file is not encoded in UTF-8, but perhaps in Windows-1252 (ANSI).")
        text_before = error.object[: error.start].decode(encoding, "replace")
        raise InvalidEncoding(name, reason, text_before=text_before, field=field) from None


def has_byte_order_mark(raw: bytes) -> bool:
    return raw.startswith((codecs.BOM_UTF8, *UTF16_MARKS))


def _join_appended_parts(raw: bytes) -> bytes:
    if raw.startswith(codecs.BOM_UTF16_BE):
        raw = raw.decode("utf-16", "replace").encode()
    elif b"\0" in raw:
        raw = _UTF16_LINES.sub(lambda lines: lines[1].decode("utf-16-le", "replace").encode(), raw)
    return codecs.BOM_UTF8 + raw.removeprefix(codecs.BOM_UTF8).replace(b"\n" + codecs.BOM_UTF8, b"\n")
