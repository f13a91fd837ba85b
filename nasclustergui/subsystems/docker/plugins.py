"""Find the volume and logging plugins that a task needs and a node lacks. The swarm does not schedule it there."""

import json
from typing import TYPE_CHECKING

from nasclustergui.core.job import Job
from nasclustergui.subsystems.docker.flags import get_by_dotted_path, split_options
from nasclustergui.subsystems.docker.model import SwarmService

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

_BUILT_IN_DRIVERS = ("", "local", "none", "json-file")


def read_missing_plugins(manager: DockerManager, node: str, service: SwarmService, job: Job) -> tuple[str, ...]:
    """Return the service's drivers that are not enabled on the node. Raises NasError."""
    mounts = (split_options(text, known_keys=["volume-driver"]).known_options for text in service.spec["mount"])
    drivers = [("Volume", mount.get("volume-driver", "")) for mount in mounts]
    drivers += (("Log", name) for name in service.spec["log-driver"])
    required = [(kind, name) for kind, name in drivers if name not in _BUILT_IN_DRIVERS]
    if not required:
        return ()
    client = manager.api_client(node)
    info = json.loads(client.request("/info", job))  # It lists only built-in drivers and legacy plugins.
    managed = [plugin["Name"] for plugin in json.loads(client.request("/plugins", job)) or () if plugin["Enabled"]]
    return tuple(
        name
        for kind, name in required
        if {name, f"{name}:latest"}.isdisjoint([*managed, *(get_by_dotted_path(info, f"Plugins.{kind}") or ())])
    )
