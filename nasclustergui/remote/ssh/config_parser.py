"""The built-in ssh_config(5) parser, for workstations without OpenSSH and for files that OpenSSH rejects.

It follows readconf.c: the first value wins, "Match final" and CanonicalizeHostname cause a second pass, and Include
works within sections. docs/design/ssh.md lists what it does not support.
"""

import os
import socket
from pathlib import Path

from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.local.processes import run_captured
from nasclustergui.remote.ssh.config_files import MAX_INCLUDE_DEPTH, ConfigFiles, ConfigLine, included_files, next_word
from nasclustergui.remote.ssh.host_config import HostConfig, expand_tokens, local_user
from nasclustergui.remote.ssh.host_keys import matches_patterns

EXEC_TIMEOUT = 3.0
_CUMULATIVE_OPTIONS = ("identityfile", "certificatefile")
_MULTI_VALUE = ("userknownhostsfile", "globalknownhostsfile", "canonicaldomains")
_SINGLE_VALUE = (
    *("hostname", "user", "port", "hostkeyalias", "identitiesonly", "identityagent", "pubkeyauthentication"),
    *("canonicalizehostname", "canonicalizemaxdots"),
)
_PROXY = ("proxycommand", "proxyjump")


def parse_host_config(files: ConfigFiles, host: str, user: str = "", port: int = 0) -> HostConfig:
    """Resolve a host's settings from the files. Malformed lines are skipped with a note."""
    return _HostConfigParser(files, host, user, port).resolve()


class _HostConfigParser:
    def __init__(self, files: ConfigFiles, alias: str, user: str, port: int) -> None:
        self.files = files
        self.alias = alias
        self.host = alias
        self.options: dict[str, tuple[str, ...]] = {"user": (user,)} if user else {}
        if port:
            self.options["port"] = (str(port),)
        self.is_final_pass = self.needs_final_pass = False
        self.notes: dict[str, None] = {}

    def resolve(self) -> HostConfig:
        self._run_pass()
        self.host = _normalize_host(self._host_name())
        canonicalize = self._text("canonicalizehostname", "no").lower() not in ("no", "false")
        if canonicalize:
            self._canonicalize()
        self.options["hostname"] = (self.host,)
        if canonicalize or self.needs_final_pass:
            self.is_final_pass = True
            self._run_pass()
        if "hostkeyalias" in self.options:
            self.options["hostkeyalias"] = (self._text("hostkeyalias").lower(),)
        return HostConfig(self.alias, self.options, tuple(self.notes))

    def _text(self, keyword: str, default: str = "") -> str:
        return self.options.get(keyword, (default,))[0]

    def _host_name(self) -> str:
        """Return the configured HostName, or else the host itself."""
        return expand_tokens(self._text("hostname", self.host), {"%": "%", "h": self.host})

    def _run_pass(self) -> None:
        for path, is_user_file in self.files.top_level_files:
            if path.exists():
                self._apply_file(path, is_user_file, reached=True, depth=0)
            elif is_user_file and not self.files.is_default:
                self._note(_("{file}, which is set in the cluster's profile, does not exist").format(file=path))

    def _apply_file(self, path: Path, is_user_file: bool, reached: bool, depth: int) -> None:
        """Apply the settings of a file. `reached` is False if it is included from a section for other hosts."""
        try:
            lines = self.files.lines(path)
        except OSError as error:
            self._note(_("{file} cannot be read ({reason})").format(file=path, reason=os_error_text(error)))
            return
        active = reached
        for line in lines:
            if line.malformed or not line.arguments:
                self._note(_("{location}: this line cannot be parsed").format(location=line.location))
                active &= line.keyword not in ("host", "match")
            elif line.keyword == "host":
                active = matches_patterns(self.host, line.arguments) and reached
            elif line.keyword == "match":
                active = self._matches(line, reached) and reached
            elif line.keyword == "include" and depth < MAX_INCLUDE_DEPTH:
                for included_file in included_files(line, is_user_file):
                    self._apply_file(included_file, is_user_file, active, depth + 1)
            elif active:
                self._apply_line(line)

    def _note(self, text: str) -> None:
        self.notes[text] = None

    def _apply_line(self, line: ConfigLine) -> None:
        """Apply a line. The first value of a setting wins, except for cumulative settings."""
        keyword = line.keyword
        words = line.arguments
        if keyword in _CUMULATIVE_OPTIONS:
            self.options[keyword] = tuple(dict.fromkeys((*self.options.get(keyword, ()), words[0])))
        elif keyword in _PROXY:
            if not any(known in self.options for known in _PROXY):  # Whichever comes first wins.
                value = line.raw_arguments.lstrip(" \t=")
                self.options[keyword] = (value if keyword == "proxycommand" else value.partition("#")[0].rstrip(),)
        elif keyword in _MULTI_VALUE:
            self.options.setdefault(keyword, words)
        elif keyword == "port" and not (words[0].isascii() and words[0].isdigit() and 0 < int(words[0]) < 65536):
            self._note(_("{location}: “{port}” is not a valid port").format(location=line.location, port=words[0]))
        elif keyword in _SINGLE_VALUE:
            self.options.setdefault(keyword, words[:1])

    def _matches(self, line: ConfigLine, reached: bool) -> bool:
        """Return whether all criteria of a Match line hold.

        An exec criterion only runs if the result still depends on it.
        """
        rest = line.raw_arguments
        matches = True
        try:
            while rest and not rest.startswith("#"):
                word, rest = next_word(rest)
                negated = word.startswith("!")
                name = word.removeprefix("!").lower()
                if name in ("final", "canonical"):
                    self.needs_final_pass |= name == "final"
                    matches &= self.is_final_pass is not negated
                elif name == "all":
                    return matches and not negated
                else:
                    value, rest = next_word(rest)
                    if not value or (result := self._criterion(name, value, matches and reached)) is None:
                        raise ValueError(line.raw_arguments)
                    matches &= result is not negated
        except ValueError:
            text = _("{location}: this Match cannot be parsed, so its section is ignored")
            self._note(text.format(location=line.location))
            return False
        return matches

    def _criterion(self, name: str, value: str, needed: bool) -> bool | None:
        """Evaluate one criterion, or return None if it is not supported."""
        if name == "host":
            return matches_patterns(
                (self.host if self.is_final_pass else self._host_name()).lower(), value.lower().split(",")
            )
        if name == "originalhost":
            return matches_patterns(self.alias.lower(), value.lower().split(","))
        if name == "user":
            return matches_patterns(self._text("user") or local_user(), value.split(","))
        if name == "localuser":
            return matches_patterns(local_user(), value.split(","))
        if name == "exec":
            return needed and self._exec_succeeds(value)
        return None

    def _exec_succeeds(self, command: str) -> bool:
        options = dict(self.options)
        command = HostConfig(self.alias, options | {"hostname": (self._host_name(),)}).expand_tokens(command)
        shell = ["cmd", "/c"] if os.name == "nt" else [os.environ.get("SHELL") or "/bin/sh", "-c"]
        try:
            status = run_captured([*shell, command], EXEC_TIMEOUT).status
        except OSError:
            return False
        if status is None:
            self._note(_("“{command}” (Match exec) timed out, so its section is ignored").format(command=command))
        return status == 0

    def _canonicalize(self) -> None:
        """Look the host up in the CanonicalDomains, unless it is reached through a proxy."""
        jumps = any(self._text(proxy, "none").lower() != "none" for proxy in _PROXY)
        dots = "".join(filter(str.isdigit, self._text("canonicalizemaxdots")))
        if (jumps and self._text("canonicalizehostname").lower() != "always") or self.host.count(".") > int(dots or 1):
            return
        for domain in self.options.get("canonicaldomains", ()):
            name = f"{self.host}.{domain}"
            try:
                socket.getaddrinfo(f"{name}.", None)
            except OSError, UnicodeError:
                continue
            self.host = name
            return


def _normalize_host(host: str) -> str:
    """Normalize a host as ssh does: an address to its short form, a name to lower case."""
    try:
        (info,) = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
        return socket.getnameinfo(info[4], socket.NI_NUMERICHOST | socket.NI_NUMERICSERV)[0]
    except OSError, ValueError:
        return host.lower()
