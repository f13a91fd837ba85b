"""Edits single lines of a configuration file while preserving every other byte."""

import re
from collections import defaultdict
from dataclasses import dataclass
from functools import cached_property

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _


@dataclass(frozen=True)
class TextFile:
    """A text file that round-trips exactly, including its encoding, line endings and a missing final newline."""

    raw: bytes

    @cached_property
    def encoding(self) -> str:
        try:
            self.raw.decode()
        except UnicodeDecodeError:
            return "latin-1"  # Round-trips any bytes.
        return "utf-8"

    @cached_property
    def eol(self) -> str:
        return "\r\n" if self.raw.partition(b"\n")[0].endswith(b"\r") else "\n"

    @cached_property
    def raw_lines(self) -> list[str]:
        """The lines, including their endings."""
        return re.findall(r"[^\n]*\n|[^\n]+", self.raw.decode(self.encoding))


class LineEdits[F: TextFile]:
    """Pending edits to a file, addressed by the original line indexes."""

    def __init__(self, file: F) -> None:
        self.file = file
        self._lines = dict(enumerate(file.raw_lines))
        self._insertions: dict[int, list[str]] = defaultdict(list)

    def line_text(self, index: int) -> str:
        """Return the current text of a line, or "" if there is none."""
        return self._lines.get(index, "")

    def replace_line(self, index: int, text: str = "") -> None:
        """Replace a line, or delete it if `text` is empty."""
        self._lines[index] = text

    def insert_after(self, index: int, *lines: str) -> None:
        """Insert lines after the given index; -1 inserts at the top."""
        self._insertions[index] += (line + self.file.eol for line in lines)

    def render(self) -> bytes:
        """Return the edited file. An unterminated last line gets a line ending if something follows it.

        Raises InvalidInput for a character that the file's encoding cannot represent.
        """
        indexes = range(-1, len(self.file.raw_lines))
        texts = [
            text for index in indexes for text in (self.line_text(index), *self._insertions.get(index, ())) if text
        ]
        terminated = [text if text.endswith("\n") else text + self.file.eol for text in texts[:-1]]
        try:
            return "".join([*terminated, *texts[-1:]]).encode(self.file.encoding)
        except UnicodeEncodeError as error:
            message = _("The file is not encoded in UTF-8 and cannot contain “{character}”.")
            raise InvalidInput(message.format(character=error.object[error.start])) from None
