"""The row keys and row data that the tables share with their actions and the search."""

from typing import NamedTuple

from nasclustergui.subsystems.docker.model import Container, DockerObject


class NodeContainer(NamedTuple):
    """A container and its node. `is_stale` means that the node is no longer responding."""

    node: str
    container: Container
    is_stale: bool


def stack_key(name: str) -> str:
    """Return the row key of a stack. The space avoids a clash with a service of the same name."""
    return f" {name}"


def object_key(item: DockerObject) -> str:
    """Return the row key of a network, secret, config or volume."""
    return f"{item.kind}/{item.name}/{item.node}"
