"""Lists the hosts in the user's ssh_config, for importing them into a profile."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core.errors import InvalidInput
from nasclustergui.remote.ssh.config_files import ConfigFiles, ConfigLine, ConfigRefused, included_files
from nasclustergui.remote.ssh.host_config import expand_tokens
from nasclustergui.remote.ssh.host_keys import matches_patterns
from nasclustergui.remote.ssh.resolver import USER_CONFIG

_WILDCARDS = frozenset("*?!")


@dataclass
class ConfiguredHost:
    """A host defined in ssh_config.

    Match blocks are ignored here; the actual login asks ssh itself.

    Attributes:
        file: The file that defines it.
        address: Its HostName, or "".
        user: Its User, or "".
    """

    alias: str
    file: Path
    address: str = ""
    user: str = ""


def configured_hosts(config: Path | None = None) -> tuple[ConfiguredHost, ...]:
    """Return the hosts in `~/.ssh/config` or another file and its includes, in order and without patterns.

    Raises InvalidInput if the file is too large or writable by others, which ssh refuses too.
    """
    top = config or USER_CONFIG.expanduser()
    files = ConfigFiles(top, is_default=config is None)
    try:
        files.require_safe()
    except ConfigRefused as error:
        raise InvalidInput(str(error), field="ssh.config", hint=error.hint) from error
    by_alias: dict[str, ConfiguredHost] = {}
    for path, line in _lines(files, top, set()):
        for word in line.arguments if line.keyword == "host" else ():
            if not _WILDCARDS & set(word):
                by_alias.setdefault(word, ConfiguredHost(word, path))
    _HostSettings(files, by_alias).apply_file(top, by_alias.keys())
    return tuple(by_alias.values())


def _read(files: ConfigFiles, path: Path) -> Sequence[ConfigLine]:
    try:
        return files.lines(path)
    except OSError:  # Missing or unreadable.
        return ()


def _lines(files: ConfigFiles, path: Path, seen: set[Path]) -> Iterator[tuple[Path, ConfigLine]]:
    """Yield the lines of a file and its includes, visiting each file once."""
    seen.add(path)
    for line in _read(files, path):
        yield path, line
        for included_file in included_files(line, is_user_file=True):
            if included_file not in seen:
                yield from _lines(files, included_file, seen)


class _HostSettings:
    """Fills in the address and user of each host. As in ssh, the first value wins."""

    def __init__(self, files: ConfigFiles, by_alias: dict[str, ConfiguredHost]) -> None:
        self.files = files
        self.hosts = by_alias
        self._seen: set[tuple[Path, frozenset[str]]] = set()  # A second visit would change nothing.

    def apply_file(self, path: Path, aliases: Collection[str]) -> None:
        """Apply a file's settings to the given hosts."""
        if (key := (path, frozenset(aliases))) in self._seen:
            return
        self._seen.add(key)
        section = aliases
        for line in _read(self.files, path):
            if line.keyword == "host":
                section = _matching_aliases(line.arguments, aliases)
            elif line.keyword == "match":
                section = ()
            elif line.keyword == "include":
                for included_file in included_files(line, is_user_file=True):
                    self.apply_file(included_file, section)
            elif line.keyword in ("hostname", "user") and line.arguments:
                self._set(section, line.keyword == "user", line.arguments[0])

    def _set(self, section: Collection[str], is_user: bool, value: str) -> None:
        for host in (self.hosts[alias] for alias in section):
            if is_user:
                host.user = host.user or value
            else:
                host.address = host.address or expand_tokens(value, {"h": host.alias, "%": "%"})


def _matching_aliases(patterns: Sequence[str], aliases: Collection[str]) -> Collection[str]:
    # Usually true, which allows lookups instead of matching.
    is_literal = not any(_WILDCARDS & set(word) for word in patterns)
    return [
        alias
        for alias in (patterns if is_literal else aliases)
        if alias in aliases and matches_patterns(alias, patterns)
    ]
