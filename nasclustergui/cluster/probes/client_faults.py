"""What must not fail if a recovery is to count as done, or as unnecessary."""

from collections.abc import Collection, Iterator
from contextlib import closing

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState


def read_client_faults(
    profile: Profile, credentials: Credentials | None, job: Job, *, nodes: Collection[str], ignored: Collection[str]
) -> str:
    """Describe what cannot be read, fails on these nodes, or fails for clients, except in the `ignored` subsystems.

    It uses new connections, so that nothing is remembered from before the recovery.
    """
    with closing(Session(profile, credentials)) as session:
        state = session.add_probe_results(session.read_all(job), job)
    return join_sentences(*dict.fromkeys(_find_faults(state, nodes, ignored)))


def _find_faults(state: ClusterState, nodes: Collection[str], ignored: Collection[str]) -> Iterator[str]:
    yield from (str(error) for subsystem, error in state.read_errors.items() if subsystem not in ignored)
    for name in nodes:
        node = state.nodes.node(name)
        if node is None or not node.online or name in state.probes.overdue_nodes:
            yield _("{node} is not connected, so its endpoints were not probed.").format(node=name)
    is_whole_cluster = all(node.name in nodes for node in state.nodes.nodes)
    for status in state.probes.endpoints:
        if status.endpoint.subsystem_id in ignored:
            continue
        for result in status.failed_results:
            is_on_nodes = is_whole_cluster or result.probe.node in nodes
            if status.affects_clients(result) or (is_on_nodes and not result.probe.is_advisory):
                yield f"{result.probe.target}: {result.failures[0].detail or result.failures[0].failure}"
