"""The ssh_config settings for one host, as resolved by OpenSSH or by the built-in parser."""

import getpass
import os
import re
import socket
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from nasclustergui.remote.ssh.config_files import SYSTEM_SSH_DIR
from nasclustergui.remote.ssh.host_keys import SSH_PORT, SYSTEM_KNOWN_HOSTS

DEFAULT_KEYS = tuple(
    f"~/.ssh/id_{kind}" for kind in ("rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk", "xmss", "dsa")
)
DEFAULT_KNOWN_HOSTS = ("~/.ssh/known_hosts", "~/.ssh/known_hosts2")
_TOKEN_PATTERN = re.compile(r"%(.)|\$\{(\w+)\}")
_PATH_START = re.compile(r"[/~]|[A-Za-z]:[\\/]|__PROGRAMDATA__")
_SPACE_BEFORE_PATH = re.compile(rf"\s+(?={_PATH_START.pattern})")


def local_user() -> str:
    """Return the local user name as ssh determines it: from the user ID, not the environment."""
    if sys.platform == "win32":
        return getpass.getuser()
    import pwd

    try:
        return pwd.getpwuid(os.getuid()).pw_name
    except KeyError:
        return getpass.getuser()


def expand_tokens(text: str, tokens: Mapping[str, str]) -> str:
    """Expand %tokens and ${VARIABLES}, leaving unknown ones unchanged."""

    def value(match: re.Match[str]) -> str:
        replacement = os.environ.get(match[2]) if match[2] else tokens.get(match[1])
        return match[0] if replacement is None else replacement

    return _TOKEN_PATTERN.sub(value, text)


@dataclass(frozen=True)
class HostConfig:
    """The settings for one host.

    Attributes:
        alias: The host name that was looked up.
        options: The values by lower-case keyword, with tokens not yet expanded.
        warnings: Sentences on parts of the configuration that were ignored.
    """

    alias: str
    options: Mapping[str, tuple[str, ...]]
    warnings: tuple[str, ...] = ()

    def option_value(self, keyword: str, default: str = "") -> str:
        return next(iter(self.options.get(keyword, ())), default)

    @property
    def host(self) -> str:
        return self.option_value("hostname", self.alias)

    @property
    def user(self) -> str:
        """The login user, by default the local user."""
        return self.option_value("user") or local_user()

    @property
    def port(self) -> int:
        return int(self.option_value("port", str(SSH_PORT)))

    @property
    def proxy_jump(self) -> str:
        """The ProxyJump, or ""."""
        value = self.expand_tokens(self.option_value("proxyjump"))
        return "" if value.lower() == "none" else value

    @property
    def proxy_command(self) -> str:
        """The expanded ProxyCommand, or ""."""
        value = self.option_value("proxycommand")
        return "" if value.lower() == "none" else self.expand_tokens(value)

    @property
    def has_explicit_keys(self) -> bool:
        """Whether `identity_files` were configured explicitly rather than being ssh's defaults."""
        files = self.options.get("identityfile", ())
        return bool(files) and not (len(files) > 2 and set(files) <= set(DEFAULT_KEYS))

    @property
    def identity_files(self) -> tuple[Path, ...]:
        return self._paths(self.options.get("identityfile") or DEFAULT_KEYS)

    @property
    def certificate_files(self) -> tuple[Path, ...]:
        """Certificates in addition to KEY-cert.pub."""
        return self._paths(self.options.get("certificatefile", ()))

    @property
    def known_hosts(self) -> tuple[Path, ...]:
        """The user's known_hosts files, and the system's unless it is the default one."""
        user_files = self._paths(self.options.get("userknownhostsfile") or DEFAULT_KNOWN_HOSTS) or (Path(os.devnull),)
        system_files = self._paths(self.options.get("globalknownhostsfile", ()))
        defaults = (
            SYSTEM_KNOWN_HOSTS,
            SYSTEM_KNOWN_HOSTS.with_name(SYSTEM_KNOWN_HOSTS.name + "2"),
            Path("~/.ssh/known_hosts2").expanduser(),
        )
        return tuple(
            path
            for path in (*user_files, *system_files)
            if path not in defaults or (path != SYSTEM_KNOWN_HOSTS and path.exists())
        )

    @property
    def agent_socket(self) -> str | None:
        """The agent's socket, "" for the default agent, or None for no agent."""
        value = self.option_value("identityagent")
        if value.lower() == "none":
            return None
        if value == "SSH_AUTH_SOCK":
            return ""
        if re.fullmatch(r"\$\w+", value):
            return os.environ.get(value[1:], "")
        return self._path(value) if value else ""

    def is_enabled(self, keyword: str) -> bool:
        return self.option_value(keyword).lower() in ("yes", "true")

    def is_disabled(self, keyword: str) -> bool:
        """Return whether an option that is enabled by default is disabled."""
        return self.option_value(keyword).lower() in ("no", "false")

    def expand_tokens(self, text: str) -> str:
        """Expand the tokens of ssh_config(5), except %C, and ${VARIABLES}."""
        return expand_tokens(text, self._tokens) if "%" in text or "$" in text else text

    @cached_property
    def _tokens(self) -> dict[str, str]:
        hostname = socket.gethostname()
        return {
            "%": "%",
            "d": os.path.expanduser("~"),
            "h": self.host,
            "i": str(os.getuid()) if hasattr(os, "getuid") else "",
            "k": self.option_value("hostkeyalias", self.alias),
            "l": hostname,
            "L": hostname.partition(".")[0],
            "n": self.alias,
            "p": str(self.port),
            "r": self.user,
            "u": local_user(),
        }

    def _path(self, name: str) -> str:
        name = name.replace("__PROGRAMDATA__", str(SYSTEM_SSH_DIR.parent))  # As printed by ssh on Windows.
        return self.expand_tokens(os.path.expanduser(name))

    def _paths(self, names: tuple[str, ...]) -> tuple[Path, ...]:
        return tuple(dict.fromkeys(Path(self._path(name)) for name in names if name.lower() != "none"))


def split_paths(text: str) -> tuple[str, ...]:
    """Split the paths on a line of `ssh -G`, which does not quote paths that contain spaces."""
    return tuple(_SPACE_BEFORE_PATH.split(text)) if _PATH_START.match(text) else (text,)
