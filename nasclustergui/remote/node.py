"""The interface for running commands on nodes."""

from collections.abc import Iterator
from typing import Protocol

from nasclustergui.core.command import Command, Query, Result, check_result
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.node import SshNode

Node = SshNode


class Nodes(Protocol):
    """All nodes of a cluster, in profile order."""

    def __getitem__(self, name: str) -> Node: ...

    def __iter__(self) -> Iterator[str]: ...

    def __len__(self) -> int: ...

    def online_names(self) -> tuple[str, ...]:
        """Return the names of the nodes that appear to be connected, best candidate first."""


def run_checked(node: Node, command: Command, job: Job | None = None) -> Result:
    """Run a command and return its result. Raises CommandFailed if the exit status is not 0."""
    return check_result(node.name, command, node.run(command, job))


def run_query[T](node: Node, query: Query[T], job: Job | None = None) -> T:
    return query.parse(node.run(query.command.as_side_effect_free(), job))
