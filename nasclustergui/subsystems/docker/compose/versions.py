"""The parts of the Compose format that only newer versions of `docker stack deploy` support."""

import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from nasclustergui.core.yaml_lines import YamlPath
from nasclustergui.subsystems.docker.model import DockerState

BASE_SCHEMA = "3.9"


class ComposeFeature(NamedTuple):
    """A version-dependent key of a service.

    Attributes:
        path: Its path below the service; "*" matches each entry of a list or mapping.
        min_cli_version: The first major Docker version whose `stack deploy` passes it on.
        min_engine_version: The first major Docker version that applies it to a task.
        min_schema_version: The first version of the Compose format that allows it.
    """

    path: tuple[str, ...]
    min_cli_version: int
    min_engine_version: int
    min_schema_version: str = BASE_SCHEMA


JOBS_MIN_VERSION = 23
SUBPATH = ComposeFeature(("volumes", "*", "volume", "subpath"), min_cli_version=28, min_engine_version=26)
FEATURES = (
    ComposeFeature(
        ("healthcheck", "start_interval"), min_cli_version=25, min_engine_version=25, min_schema_version="3.12"
    ),
    ComposeFeature(
        ("networks", "*", "driver_opts"), min_cli_version=27, min_engine_version=20, min_schema_version="3.13"
    ),
    ComposeFeature(("oom_score_adj",), min_cli_version=28, min_engine_version=28, min_schema_version="3.13"),
    SUBPATH,
)


def major_version(version: str) -> int:
    """Return 26 for "26.1.5+dfsg1", or 0 if the version is unknown."""
    number = re.match(r"v?(\d{1,4})\.", version, re.ASCII)
    return int(number[1]) if number else 0


def oldest_manager_version(state: DockerState) -> str:
    """Return the oldest Docker version among the managers, as any of them may run the deployment or become
    the leader.
    """
    versions = [member.version for member in state.members if member.is_manager]
    versions += [
        engine.version for engine in state.engines if engine.is_manager and engine.swarm_node_id in state.members_by_id
    ]
    return min(filter(None, versions), key=major_version, default="")


def occurrences(service: Mapping[str, Any], feature: ComposeFeature) -> list[tuple[YamlPath, dict[str, Any]]]:
    """Return each use of the feature in a service: its path, and the mapping that holds the key."""
    return list(_find(service, feature.path, ()))


def _find(value: Any, pattern: tuple[str, ...], path: YamlPath) -> Iterator[tuple[YamlPath, dict[str, Any]]]:
    key = pattern[0]
    if key == "*":
        for index, entry in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _find(entry, pattern[1:], (*path, index))
    elif key in value and len(pattern) == 1:
        yield (*path, key), value
    elif key in value:
        yield from _find(value[key], pattern[1:], (*path, key))


def schema_for(services: Mapping[str, Any]) -> str:
    """Return the oldest format version that can express these services."""
    used = [
        feature.min_schema_version
        for feature in FEATURES
        for service in services.values()
        if occurrences(service, feature)
    ]
    return max([BASE_SCHEMA, *used], key=lambda schema: int(schema.partition(".")[2]))
