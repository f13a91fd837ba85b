"""Find the connected peers on which the gluster command does not work, so that their checks cannot run."""

from collections.abc import Mapping, Sequence
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient, is_cli_failure
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from nasclustergui.subsystems.gluster.status_reader import PROBE_COMMAND


def read_cli_errors(client: GlusterClient, connected_nodes: Sequence[str], job: Job) -> Mapping[str, str]:
    """Return why the command fails, by node. Nodes that are unreachable or only slow are left out.

    Each earlier failure is confirmed first, as it may date from before a restart of glusterd.
    """
    suspects = client.take_cli_suspects()  # A probe that fails makes its node a suspect again.
    query = client.query_node
    names = (name for name in connected_nodes if name in suspects)
    responses = gather_results_or_errors(
        {name: partial(query, name, PROBE_COMMAND, parse_peers, job) for name in names}
    )
    return {name: str(response) for name, response in responses.items() if is_cli_failure(response)}
