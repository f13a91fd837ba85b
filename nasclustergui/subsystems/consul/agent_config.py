"""Read an agent's settings from its command line and its configuration files, in JSON or HCL."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile
from nasclustergui.remote.node import Node

_NAMES = (
    "server|datacenter|http|https|ca_file|cert_file|key_file|data_dir"
    "|join|rejoin_after_leave|leave_on_terminate|skip_leave_on_interrupt"
)
# Prints only those settings: the same files hold tokens and the gossip key.
# The addresses to join can contain cloud credentials, so they are reduced to "join=true".
_PRINT_SETTINGS = rf"""
process=$1; shift
for path; do
  case $path in /*) path=$process/root$path;; *) path=$process/cwd/$path;; esac
  for file in "$path" "$path"/*; do
    case $file in "$path"|*.json|*.hcl) [ -f "$file" ] && sed -E 's,(^|\s)(#|//).*,,' "$file" && echo;; esac
  done
done | tr '\n' ' ' | sed -E 's/(retry|start)_join"?\s*[:=]\s*\[?\s*"/ join=true "/g' |
  grep -aoE '\b({_NAMES})"?\s*[:=]\s*("[^"]*"|-?[[:alnum:]]+)'
"""
_SETTING = re.compile(r'(\w+)"?\s*[:=]\s*"?([^"\n]*)')
_SETTING_OF_FLAG = {
    "http-port": "http",
    "https-port": "https",
    "datacenter": "datacenter",
    "server": "server",
    "data-dir": "data_dir",
    "rejoin": "rejoin_after_leave",
}
# In the blocks "ports" and "addresses", the same names have other meanings.
_VALID_VALUES = {"http": r"-?\d+", "https": r"-?\d+", "server": "true|false"}


def read_agent_settings(node: Node, pid: int, job: Job) -> dict[str, str] | None:
    """Return a running agent's settings, or None if the process is not an agent."""
    argv = node.run(Command(("cat", f"/proc/{pid}/cmdline"), include_in_recording=False), job).stdout.split("\0")
    return read_settings(node, pid, argv, job) if "agent" in argv else None


def config_paths(argv: Sequence[str]) -> list[str]:
    return [value for name, value in parse_flags(argv) if name in ("config-dir", "config-file")]


def read_settings(node: Node, pid: int, argv: Sequence[str], job: Job) -> dict[str, str]:
    """Return the settings that result from `argv`, whose paths are resolved as the process `pid` would."""
    flags = parse_flags(argv)
    command = Command(
        ("sh", "-c", _PRINT_SETTINGS, "sh", f"/proc/{pid}", *config_paths(argv)), include_in_recording=False
    )
    settings = _SETTING.findall(node.run(command, job).stdout)
    settings += [(_SETTING_OF_FLAG[name], value) for name, value in flags if name in _SETTING_OF_FLAG]
    settings += [("join", "true") for name, _value in flags if name in ("join", "retry-join")]
    return {name: value for name, value in settings if re.fullmatch(_VALID_VALUES.get(name, ".+"), value)}


def parse_flags(argv: Sequence[str]) -> list[tuple[str, str]]:
    """Parse "-name=value", "-name value" and "-name", which stands for "true"."""
    flags = []
    for argument, following in zip(argv, (*argv[1:], ""), strict=True):
        if argument.startswith("-"):
            name, _equals, value = argument.lstrip("-").partition("=")
            flags.append((name, value or (following if following and not following.startswith("-") else "true")))
    return flags


def connection_profile(settings: Mapping[str, str]) -> ConsulProfile:
    """Prefer plain HTTP, which needs no certificates and is encrypted by SSH."""
    default = ConsulProfile()
    http_port = int(settings.get("http", default.api_port))
    if http_port > 0:
        return default if http_port == default.api_port else ConsulProfile(port=http_port)
    return ConsulProfile(
        port=max(0, int(settings.get("https", 0))),
        tls=True,
        ca_file=settings.get("ca_file", ""),
        cert_file=settings.get("cert_file", ""),
        key_file=settings.get("key_file", ""),
    )
