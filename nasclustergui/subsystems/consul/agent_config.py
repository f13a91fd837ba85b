"""Read an agent's settings from its command line and its configuration files, in JSON or HCL."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node

_TLS_PROTOCOLS = ("https", "internal_rpc", "grpc")
_TLS_DEFAULTS = "tls.defaults."
# The paths of the settings that are read, as a regular expression for awk.
_WANTED = (
    "^(server|datacenter|data_dir|ports[.]https?|(tls[.][a-z_]+[.])?(ca_file|ca_path|cert_file|key_file)"
    "|rejoin_after_leave|leave_on_terminate|skip_leave_on_interrupt|server_rejoin_age_max)$"
)
_SETTING_OF_FLAG = {
    "http-port": "http",
    "https-port": "https",
    "datacenter": "datacenter",
    "server": "server",
    "data-dir": "data_dir",
    "rejoin": "rejoin_after_leave",
}
_VALID_VALUES = {"http": r"-?\d+", "https": r"-?\d+", "server": "true|false"}


class TlsFiles(NamedTuple):
    """The paths that one protocol uses, or "". The authority is a file or a directory."""

    authority: str
    certificate: str
    key: str


def read_agent_settings(node: Node, pid: int, job: Job) -> dict[str, str] | None:
    """Return a running agent's settings, or None if the process is not an agent."""
    command_line = node.run(Command(("cat", f"/proc/{pid}/cmdline"), include_in_recording=False), job).stdout
    argv = command_line.removesuffix("\0").split("\0")
    return read_settings(node, pid, argv, job) if "agent" in argv else None


def config_paths(argv: Sequence[str]) -> list[str]:
    return [value for name, value in parse_flags(argv) if name in ("config-dir", "config-file")]


def read_settings(node: Node, pid: int, argv: Sequence[str], job: Job) -> dict[str, str]:
    """Return the settings that result from `argv`, whose paths are resolved as the process `pid` would.

    The keys are dotted paths, without the prefixes "ports." and "tls.defaults.". "join" stands for any address to join.
    """
    flags = parse_flags(argv)
    program = resource_text("consul", "settings.awk")
    arguments = (program, _WANTED, str(pid), dict(flags).get("config-format", ""), *config_paths(argv))
    command = replace(shell(resource_text("consul", "settings.sh"), *arguments), include_in_recording=False)
    settings: dict[str, str] = {}
    for output in node.run(command, job).stdout.split("@file\n"):
        settings |= _parse_file_settings(output)
    settings |= {_SETTING_OF_FLAG[name]: value for name, value in flags if name in _SETTING_OF_FLAG}
    for name, value in flags:
        if name in ("join", "retry-join") and value:
            settings["join"] = "true"
        elif name == "hcl":
            awk = Command(("awk", "-v", f"wanted={_WANTED}", program), stdin=value.encode(), include_in_recording=False)
            settings |= _parse_file_settings(node.run(awk, job).stdout)
    return {name: value for name, value in settings.items() if re.fullmatch(_VALID_VALUES.get(name, ".*"), value)}


def _parse_file_settings(output: str) -> dict[str, str]:
    """Parse the output of settings.awk. Within one file, tls.defaults overrides the older top-level names."""
    settings = {}
    tls_defaults = {}
    for line in output.splitlines():
        path, _space, value = line.partition(" ")
        if path.startswith(_TLS_DEFAULTS):
            tls_defaults[path.removeprefix(_TLS_DEFAULTS)] = _unquote(value)
        else:
            settings[path.removeprefix("ports.")] = _unquote(value)
    return settings | tls_defaults


def _unquote(value: str) -> str:
    try:
        return str(json.loads(value)) if value.startswith('"') else value
    except ValueError:  # HCL has more escape sequences than JSON.
        return value[1:-1]


def parse_flags(argv: Sequence[str]) -> list[tuple[str, str]]:
    """Parse "-name=value", "-name value" and "-name", which stands for "true"."""
    flags = []
    for argument, following in zip(argv, (*argv[1:], "-"), strict=False):
        if argument.startswith("-"):
            name, equals, value = argument.lstrip("-").partition("=")
            if not equals:
                value = "true" if following.startswith("-") else following
            flags.append((name, value))
    return flags


def tls_files(settings: Mapping[str, str], protocol: str) -> TlsFiles:
    def setting(name: str) -> str:
        return settings.get(f"tls.{protocol}.{name}", settings.get(name, ""))

    return TlsFiles(setting("ca_file") or setting("ca_path"), setting("cert_file"), setting("key_file"))


def all_tls_files(settings: Mapping[str, str]) -> list[TlsFiles]:
    """Return the distinct sets of files that an agent loads when it starts."""
    return list(dict.fromkeys(tls_files(settings, protocol) for protocol in _TLS_PROTOCOLS))


def connection_profile(settings: Mapping[str, str]) -> ConsulProfile:
    """Prefer plain HTTP, which needs no certificates and is encrypted by SSH."""
    default = ConsulProfile()
    http_port = int(settings.get("http", default.api_port))
    if http_port > 0:
        return default if http_port == default.api_port else ConsulProfile(port=http_port)
    files = tls_files(settings, "https")
    return ConsulProfile(
        port=max(0, int(settings.get("https", 0))),
        tls=True,
        ca_file=files.authority,
        cert_file=files.certificate,
        key_file=files.key,
    )
