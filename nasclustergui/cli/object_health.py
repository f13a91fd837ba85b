"""Assess the objects that a command lists, by the same rules as the window."""

from collections.abc import Sequence

from nasclustergui.cluster.object_status import derive_object_statuses
from nasclustergui.cluster.objects import build_object_graph
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

CONNECT_TIMEOUT = 2.0  # The nodes have been connecting since before the subsystem was read.
PROBE_TIME_LIMIT = 20.0
# Reading a store is itself a client's request, and must not need an SSH login. Backups have no endpoints.
_UNPROBED_SUBSYSTEMS = ("etcd", "consul", "backup")


def object_health(state: ClusterState, problems: Sequence[Problem]) -> ObjectHealth:
    statuses = derive_object_statuses(state, problems)
    return ObjectHealth(build_object_graph(state, statuses).objects, statuses)


def assess_subsystem(session: Session, subsystem_id: str, reading: object) -> ObjectHealth:
    """Probe the endpoints of one subsystem. The others are not read, so that a list stays quick."""
    if subsystem_id in _UNPROBED_SUBSYSTEMS:
        state = ClusterState(
            session.profile, states_by_subsystem={subsystem_id: reading}, read_at={subsystem_id: wall_time()}
        )
        return object_health(state, find_problems(state))

    def probe(job: Job) -> ClusterState:
        nodes = session.nodes_manager.sample_once(job, sample_interval=0, connect_timeout=CONNECT_TIMEOUT)
        state = ClusterState(session.profile, nodes, {subsystem_id: reading}, read_at={subsystem_id: wall_time()})
        return session.add_probe_results(state, job, PROBE_TIME_LIMIT)

    state = run_without_progress("probe", probe)
    if state.probes.endpoints and (not state.probes.is_complete or state.probes.overdue_nodes):
        print_stderr(_("Client access could not be checked in time, so the status may be worse than shown."))
    return object_health(state, find_problems(state))
