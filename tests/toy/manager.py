"""Talks to the service: here it only remembers, a real one asks `cluster.nodes`."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster, Manager
from tests.toy.model import BellState


class BellManager(Manager[BellState]):
    """See `Manager`."""

    def __init__(self, cluster: Cluster) -> None:
        self._bells = {node.name: True for node in cluster.profile.nodes}

    def read(self, job: Job) -> BellState:
        """The State now."""
        return BellState(dict(self._bells))

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a step's command."""
        self._bells[node] = command.argv[1] == "ring"
        return Result(0, "")
