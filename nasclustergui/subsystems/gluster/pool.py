"""The handle through which features access the pool's CLI, state and nodes, and helpers for their commands."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands import CHANGE_TIMEOUT, gluster
from nasclustergui.subsystems.gluster.commands.misc import OptionHelp
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, rejection_error
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors


@dataclass(frozen=True)
class Pool:
    """Access to one cluster's GlusterFS. Use it from worker threads only, as every method may block.

    Attributes:
        client: Runs gluster commands on any available node, or on a specific one with `query_node`.
        nodes: The profile's nodes, for commands other than gluster.
        read_volumes_and_peers: Reads without glusterd's lock, and so without brick status, tasks and sizes.
        read_full_state: Reads the full state, waiting for the brick status and heal backlogs.
        gluster_version_of: Returns a node's cached GlusterFS version, such as "10.3", or "" if it is unavailable.
        option_help: The cached option catalogue of each release; see `options/read.py`.
    """

    client: GlusterClient
    nodes: Nodes
    read_volumes_and_peers: Callable[[Job], GlusterState]
    read_full_state: Callable[[Job], GlusterState]
    gluster_version_of: Callable[[str, Job], str] = lambda _node, _job: ""
    option_help: dict[str, Mapping[str, OptionHelp]] = field(default_factory=dict, compare=False)

    def query[T](self, command: Command, parse: Callable[[GlusterResponse], T], job: Job) -> T:
        """Run a query on any available node and return the parsed response. Raises like `GlusterClient.query`."""
        result, _node = self.client.query(command, parse, job)
        return result

    def run_on_node(self, node: str, command: Command, job: Job) -> Result:
        """Run a read-only command on this node, whatever its exit status. Raises NodeError or Cancelled."""
        return self.nodes[node].run(command.as_side_effect_free(), job)

    def query_node[T](self, node: str, command: Command, parse: Callable[[GlusterResponse], T], job: Job) -> T:
        """Run a read-only command on this node and return the parsed response."""
        return parse(GlusterResponse(command, self.run_on_node(node, command, job), node))

    def read_volume(self, name: str, job: Job) -> Volume:
        """Read the volume without its brick status. Raises NasError if it no longer exists."""
        volume = self.read_volumes_and_peers(job).volume(name)
        if volume is None:
            raise NasError(_("Volume {volume} no longer exists.").format(volume=name))
        return volume


TaskWaiter = Callable[[Pool, Step, Job], None]
"""Waits for the operation that the step started. Raises NasError if it fails."""


def query_in_parallel[K, T](keys: Iterable[K], query: Callable[[K], T]) -> tuple[dict[K, T], dict[K, str]]:
    """Run the query for all keys in parallel. Return the results and the error messages. Raises Cancelled."""
    responses = gather_results_or_errors({key: partial(query, key) for key in keys})
    results = {key: response for key, response in responses.items() if not isinstance(response, NasError)}
    return results, {key: str(response) for key, response in responses.items() if isinstance(response, NasError)}


def gluster_change_command(*args: str, xml: bool = True) -> Command:
    """Build a gluster command that changes something under glusterd's lock."""
    return gluster(*args, timeout=CHANGE_TIMEOUT, locks_glusterd=True, xml=xml)


def parse_timestamp(text: str) -> float | None:
    """Parse a GlusterFS timestamp such as "2026-11-23 12:50:04 +0000". Return None for anything else."""
    try:
        return datetime.strptime(text, "%Y-%m-%d %H:%M:%S %z").timestamp()
    except ValueError:
        return None


def checked_script_output(response: GlusterResponse) -> str:
    """Return a script's output. Raises CommandFailed if its exit status is not 0."""
    if response.result.status:
        raise rejection_error(response)
    return response.result.stdout
