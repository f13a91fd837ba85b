"""Read when a server last ran. Current releases refuse to start one that was off for longer than a limit.

This follows `checkServerLastSeen` in Consul's agent/agent.go (commit 0102b594), and has not run against such a release.
"""

import json
import posixpath
import re
from collections.abc import Mapping

from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.unit_files import ServiceStartConfig, read_service_start_config
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.consul.agent_config import read_settings
from nasclustergui.subsystems.consul.recovery.model import DEFAULT_UNIT, ServerMetadata

_DEFAULT_MAX_AGE = "168h"
_UNIT_SECONDS = {"h": 3600.0, "m": 60.0, "s": 1.0, "ms": 1e-3, "us": 1e-6, "ns": 1e-9}
_READ_SCRIPT = r"""[ ! -f "$1" ] || printf '@metadata %s %s\n' "$(date +%s)" "$(head -c 1024 -- "$1" | tr -d '\n')"
echo @end"""


def read_server_metadata(node: Node, job: Job) -> ServerMetadata | None:
    """Return None if the unit does not start a server, or if that has no such file. Raises NasError."""
    start = read_service_start_config(node, DEFAULT_UNIT, job)
    settings = read_settings(node, pid=1, argv=start.argv, job=job)
    return read_metadata_file(node, start, settings, job)


def read_metadata_file(
    node: Node, start: ServiceStartConfig, settings: Mapping[str, str], job: Job
) -> ServerMetadata | None:
    """Like `read_server_metadata`, for an agent whose unit and settings are known."""
    if settings.get("server") != "true" or not settings.get("data_dir"):
        return None
    path = posixpath.join("/", start.setting("WorkingDirectory"), settings["data_dir"], "server_metadata.json")
    tags = require_tagged_lines(node.name, node.run(shell(_READ_SCRIPT, path).as_side_effect_free(), job))
    if "metadata" not in tags:
        return None
    now, _space, content = tags["metadata"][0].partition(" ")
    max_age = settings.get("server_rejoin_age_max") or _DEFAULT_MAX_AGE
    return parse_server_metadata(path, content, now=int(now), max_age=max_age)


def parse_server_metadata(path: str, content: str, *, now: int, max_age: str) -> ServerMetadata:
    """Interpret the file at the node's time `now`. `max_age` is a Go duration such as "36h30m"."""
    parts = re.findall(r"(\d*\.?\d+)(h|[mun]?s|m)", max_age)
    max_seconds = sum(float(number) * _UNIT_SECONDS[unit] for number, unit in parts)
    try:
        age = now - int(json.loads(content)["last_seen_unix"])
    except ValueError, LookupError, TypeError, OverflowError:
        age = None
    return ServerMetadata(path, age, max_seconds)
