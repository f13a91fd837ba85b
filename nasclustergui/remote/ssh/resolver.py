"""Resolves a host's ssh_config settings with `ssh -G`, falling back to the built-in parser."""

import os
import re
import shutil
import sys
import threading
import time
from dataclasses import dataclass, replace
from pathlib import Path

from nasclustergui.core.i18n import _
from nasclustergui.local.processes import run_captured
from nasclustergui.remote.ssh.config_files import SYSTEM_SSH_DIR, ConfigFiles, FilesSignature, WritableByOthers
from nasclustergui.remote.ssh.config_parser import parse_host_config
from nasclustergui.remote.ssh.host_config import HostConfig, local_user, split_paths

USER_CONFIG = Path("~/.ssh/config")
SSH_TIMEOUT = 10.0
CACHE_SECONDS = 30.0  # For results that also depend on a command or on DNS.
_DYNAMIC_KEYWORDS = {"match exec", "canonicalizehostname"}
_BAD_PERMISSIONS_MESSAGE = re.compile(r"Bad owner or permissions on (.+)")
_PATH_OPTIONS = ("userknownhostsfile", "globalknownhostsfile")


@dataclass(frozen=True)
class _CacheEntry:
    config: HostConfig
    stamp: FilesSignature
    expires_at: float


class HostResolver:
    """Resolves hosts in an ssh_config and caches the results until a file changes.

    Thread-safe. Calls block for a few milliseconds.

    Args:
        config: An ssh_config file. None means the user's and the system's, and "" means none.
    """

    def __init__(self, config: str | None = None) -> None:
        user = USER_CONFIG.expanduser()
        system = SYSTEM_SSH_DIR / "ssh_config"
        self._arguments: tuple[str, ...] = ()
        if config is not None:
            self._files = ConfigFiles(Path(config).expanduser() if config else None)
        elif account_home() == os.path.expanduser("~"):
            self._files = ConfigFiles(user, system, is_default=True)
        else:  # ssh would use the account's home directory and ignore HOME.
            self._files = ConfigFiles(user, is_default=True) if user.exists() else ConfigFiles(None, system)
        if config is not None or len(self._files.top_level_files) == 1:
            self._arguments = tuple(
                word for path, _is_user_file in self._files.top_level_files for word in ("-F", str(path))
            )
        self._lock = threading.Lock()
        self._host_locks: dict[tuple[str, str, int], threading.Lock] = {}
        self._cache: dict[tuple[str, str, int], _CacheEntry] = {}
        self._timed_out_stamp: FilesSignature | None = None

    def resolve(self, host: str, user: str = "", port: int = 0, default_user: str = "") -> HostConfig:
        """Resolve the settings for `ssh -l USER -p PORT HOST`.

        `default_user` applies if none is configured. Raises ConfigRefused.
        """
        stamp, keywords = self._files.signature_and_keywords()
        is_static = not keywords & _DYNAMIC_KEYWORDS
        if default_user and not user:
            if "user" in keywords:
                config = self._cached((host, "", port), stamp, is_static)
                # `ssh -G` does not show whether the local user was configured or is the default.
                if config.user != local_user() or "user" in parse_host_config(self._files, host, port=port).options:
                    return config
            user = default_user
        return self._cached((host, user, port), stamp, is_static)

    def _cached(self, target: tuple[str, str, int], stamp: FilesSignature, is_static: bool) -> HostConfig:
        with self._lock:
            host_lock = self._host_locks.setdefault(target, threading.Lock())
        with host_lock:  # Nodes behind the same jump host look it up concurrently.
            entry = self._cache.get(target)
            if entry is None or entry.stamp != stamp or time.monotonic() > entry.expires_at:
                until = float("inf") if is_static else time.monotonic() + CACHE_SECONDS
                entry = self._cache[target] = _CacheEntry(self._resolve_uncached(target, stamp), stamp, until)
            return entry.config

    def _resolve_uncached(self, target: tuple[str, str, int], stamp: FilesSignature) -> HostConfig:
        self._files.require_safe()  # ssh checks this itself, but not for a file given with -F.
        self._files.check_include_limits()
        program = ssh_program() if stamp and stamp != self._timed_out_stamp else ""
        if not program:
            return parse_host_config(self._files, *target)
        host, user, port = target
        argv = [program, "-T", "-G", *self._arguments]
        argv += [*(("-l", user) if user else ()), *(("-p", str(port)) if port else ()), "--", host]
        try:
            result = run_captured(argv, SSH_TIMEOUT)
        except OSError:
            return parse_host_config(self._files, *target)
        if result.status == 0:
            return HostConfig(host, _parse(result.stdout))
        if refused := _BAD_PERMISSIONS_MESSAGE.search(result.stderr):
            raise WritableByOthers(refused[1])
        parsed = parse_host_config(self._files, *target)
        if result.status is None:
            self._timed_out_stamp = stamp
            note = _("ssh took too long to read its configuration, so the application parsed it instead.")
            return replace(parsed, warnings=(note, *parsed.warnings))
        if "usage:" in result.stderr:  # Too old to support -G.
            return parsed
        reason = "; ".join(line.strip() for line in result.stderr.splitlines() if "terminating," not in line)
        note = _("ssh rejected its configuration, so the application parsed it instead: {reason}").format(reason=reason)
        return replace(parsed, warnings=(note,))


def ssh_program() -> str:
    """Return the path of the OpenSSH client, or "" if it is not installed."""
    if sys.platform != "win32":
        return shutil.which("ssh") or ""
    # Avoid the one bundled with Git, which uses MSYS paths.
    folders = (Path(os.environ.get("SYSTEMROOT", r"C:\Windows"), "System32"), Path(os.environ.get("PROGRAMFILES", "")))
    candidates = (folder / "OpenSSH" / "ssh.exe" for folder in folders)
    return next((str(path) for path in candidates if path.is_file()), "")


def account_home() -> str:
    """Return the home directory from the password database, which is the only one that ssh uses."""
    if sys.platform == "win32":
        return os.path.expanduser("~")
    import pwd

    try:
        return pwd.getpwuid(os.getuid()).pw_dir
    except KeyError:
        return os.path.expanduser("~")


def _parse(text: str) -> dict[str, tuple[str, ...]]:
    """Parse the output of `ssh -G`."""
    options: dict[str, tuple[str, ...]] = {}
    account = account_home()
    home = os.path.expanduser("~")
    for line in text.splitlines():
        keyword, _blank, value = line.partition(" ")
        values = split_paths(value) if keyword in _PATH_OPTIONS else (value,)
        if account != home:
            values = tuple(
                home + item.removeprefix(account) if item.startswith(account + os.sep) else item for item in values
            )
        options[keyword.lower()] = options.get(keyword.lower(), ()) + values
    return options
