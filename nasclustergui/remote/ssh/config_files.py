"""Finds, reads and tokenizes ssh_config(5) files the way OpenSSH does."""

import glob
import os
import re
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.core.units import format_count
from nasclustergui.local.files import FileRefused, read_limited

SYSTEM_SSH_DIR = Path(os.environ.get("PROGRAMDATA", r"C:\ProgramData"), "ssh") if os.name == "nt" else Path("/etc/ssh")
MAX_INCLUDE_DEPTH = 16  # Of nested includes, as in OpenSSH.
MAX_SIZE = 4 * 2**20  # In bytes, per file.
MAX_LINES = 200_000  # Counted once for each time a file is included.
_FILE_COST = 20  # Extra lines charged for each included file.
FilesSignature = tuple[tuple[str, int, int], ...]  # The path, modification time and size of each file.
# Write permission bits.
_WRITABLE_BY_GROUP = 0o020
_WRITABLE_BY_OTHERS = 0o002

_BLANKS = " \t\r\n"
# A word that ends with whitespace, a single "=" or a quoted part.
_WORD_PATTERN = re.compile(r'([^ \t\r\n"=]*)(?:"([^"]*)"[ \t\r\n]*|[ \t\r\n]*=[ \t\r\n]*|[ \t\r\n]+|$)')


@dataclass(frozen=True)
class ConfigLine:
    """One setting.

    `location` is "FILE:LINE", `arguments` are its arguments without any comment, and `raw_arguments` is the raw text
    after the keyword.
    """

    location: str
    keyword: str
    arguments: tuple[str, ...]
    raw_arguments: str
    malformed: bool = False


def next_word(text: str) -> tuple[str, str]:
    """Split off the first word of "Keyword=value …" or "host=a user b". Raises ValueError for an unclosed quote."""
    match = _WORD_PATTERN.match(text)
    if match is None:
        raise ValueError(text)
    return match[1] + (match[2] or ""), text[match.end() :]


def split_words(text: str) -> tuple[str, ...]:
    """Split arguments up to a comment, with both kinds of quotes and backslash escapes. Raises ValueError."""
    words: list[str] = []
    word: str | None = None
    quote = ""
    escaped = False
    for char, next_char in zip(text, text[1:] + "\n", strict=True):
        if escaped:
            word = (word or "") + char
            escaped = False
        elif char == "\\" and (next_char in "'\"\\" or (next_char == " " and not quote)):
            escaped = True
        elif char == quote:
            quote = ""
        elif not quote and char in "'\"":
            word = word or ""
            quote = char
        elif not quote and char in " \t":
            words += [] if word is None else [word]
            word = None
        elif char == "#" and word is None:
            break
        else:
            word = (word or "") + char
    if quote:
        raise ValueError(text)
    return (*words, *([] if word is None else [word]))


def _parse_line(text: str, location: str) -> ConfigLine | None:
    """Parse a line, or return None for an empty line or a comment."""
    text = text.rstrip(_BLANKS + "\f").lstrip(_BLANKS)
    if not text or text.startswith("#"):
        return None
    try:
        keyword, rest = next_word(text)
        return ConfigLine(location, keyword.lower(), split_words(rest), rest)
    except ValueError:
        return ConfigLine(location, text.split()[0].lower(), (), text, malformed=True)


class ConfigRefused(Exception):
    """The configuration is rejected as a whole. `hint` says why, or what to do."""

    def __init__(self, message: str, hint: str = "") -> None:
        super().__init__(message)
        self.hint = hint or _("Correct your ssh_config, or set a different one in the cluster's profile.")


class WritableByOthers(ConfigRefused):
    """The configuration is writable by others. ssh rejects that, because it can specify commands to run."""

    def __init__(self, path: Path | str) -> None:
        hint = _(
            "Like ssh, the application rejects a configuration that others can modify, because they could "
            "run commands as you."
        )
        super().__init__(_("{file} is writable by other users").format(file=path), hint)


def _is_safe(status: os.stat_result) -> bool:
    """Check the owner and mode like Debian's ssh, which allows write access for a group without other members."""
    import grp
    import pwd

    if status.st_uid not in (0, os.getuid()) or status.st_mode & _WRITABLE_BY_OTHERS:
        return False
    if not status.st_mode & _WRITABLE_BY_GROUP:
        return True
    try:
        user = pwd.getpwuid(os.getuid())
        group = grp.getgrgid(status.st_gid)
    except KeyError:
        return False
    return group.gr_gid == user.pw_gid and set(group.gr_mem) <= {user.pw_name}


class ConfigFiles:
    """The user's and the system's ssh_config with their includes, reloaded when they change. Thread-safe.

    Args:
        user: The user's file. Its relative includes are resolved in ~/.ssh.
        system: The system's file. Its relative includes are resolved next to it.
        is_default: Whether the user's file is ~/.ssh/config rather than one set in the profile.
    """

    def __init__(self, user: Path | None, system: Path | None = None, *, is_default: bool = False) -> None:
        self.is_default = is_default
        self.top_level_files = tuple(
            (path, is_user_file) for path, is_user_file in ((user, True), (system, False)) if path is not None
        )
        self._lock = threading.Lock()
        self._cache: dict[Path, tuple[tuple[int, int], tuple[ConfigLine, ...]]] = {}

    def signature_and_keywords(self) -> tuple[FilesSignature, frozenset[str]]:
        """Return a stamp that changes whenever any of the files does, and all keywords that they use."""
        stamps = []
        keywords = set()
        for path, _checked in self._readable_files():
            lines = self.lines(path)
            stamps.append((str(path), *self._cache[path][0]))
            keywords |= {"match exec" if _has_match_exec(line) else line.keyword for line in lines}
        return tuple(stamps), frozenset(keywords)

    def check_include_limits(self) -> None:
        """Raise ConfigRefused if expanding every Include would exceed the limits."""
        for path, is_user_file in self.top_level_files:
            self._count_lines(path, is_user_file, including=(), counted=0)

    def require_safe(self) -> None:
        """Reject a file that is unsafe to read.

        Raises WritableByOthers where ssh would report "Bad owner or permissions", and ConfigRefused for an oversized
        file.
        """
        for path, checked in self._readable_files():
            if checked and os.name == "posix" and not _is_safe(path.stat()):
                raise WritableByOthers(path)

    def _count_lines(self, path: Path, is_user_file: bool, including: tuple[str, ...], counted: int) -> int:
        """Return `counted` plus the lines of a file and its includes. Raises ConfigRefused."""
        real_path = os.path.realpath(path)
        if real_path in including:
            raise ConfigRefused(_("{file} includes itself").format(file=path))
        if len(including) > MAX_INCLUDE_DEPTH:
            message = _("{file} is included through more than {n} other files")
            raise ConfigRefused(message.format(file=path, n=MAX_INCLUDE_DEPTH))
        try:
            lines = self.lines(path)
        except OSError:
            lines = ()  # The parser reports this.
        counted += _FILE_COST + len(lines)
        if counted > MAX_LINES:
            message = _("with its includes, {file} has more than {n} lines")
            raise ConfigRefused(message.format(file=(*including, path)[0], n=format_count(MAX_LINES)))
        for line in lines:
            for included_file in included_files(line, is_user_file):
                counted = self._count_lines(included_file, is_user_file, (*including, real_path), counted)
        return counted

    def _readable_files(self) -> Iterator[tuple[Path, bool]]:
        """Yield every readable file in order of first use, and whether ssh checks its permissions."""
        seen = set()
        pending = [(path, is_user_file, 0) for path, is_user_file in self.top_level_files]
        while pending:
            path, is_user_file, depth = pending.pop(0)
            if path in seen or depth > MAX_INCLUDE_DEPTH:
                continue
            seen.add(path)
            try:
                lines = self.lines(path)
            except FileRefused as error:
                message = _("{file} cannot be read ({reason})")
                raise ConfigRefused(message.format(file=path, reason=os_error_text(error))) from error
            except OSError:
                continue
            yield path, depth > 0 or (is_user_file and self.is_default)
            pending += [
                (included, is_user_file, depth + 1) for line in lines for included in included_files(line, is_user_file)
            ]

    def lines(self, path: Path) -> tuple[ConfigLine, ...]:
        """Return the settings of one file. Raises OSError."""
        status = path.stat()
        stamp = (status.st_mtime_ns, status.st_size)
        with self._lock:
            if path in self._cache and self._cache[path][0] == stamp:
                return self._cache[path][1]
        texts = decode_text(read_limited(path, MAX_SIZE), errors="surrogateescape", allow_appended_utf16=True).split(
            "\n"
        )
        parsed = (_parse_line(text, f"{path}:{number}") for number, text in enumerate(texts, 1))
        lines = tuple(line for line in parsed if line is not None)
        with self._lock:
            self._cache[path] = (stamp, lines)
        return lines


def included_files(line: ConfigLine, is_user_file: bool) -> list[Path]:
    """Return the files that an Include line names. Wildcards do not match hidden files."""
    if line.keyword != "include":
        return []
    folder = Path("~/.ssh").expanduser() if is_user_file else SYSTEM_SSH_DIR
    patterns = (os.path.join(folder, os.path.expanduser(word)) for word in line.arguments)
    return [Path(name) for pattern in patterns for name in sorted(glob.glob(pattern)) if not os.path.isdir(name)]


def _has_match_exec(line: ConfigLine) -> bool:
    return line.keyword == "match" and "exec" in line.raw_arguments.lower()
