"""Add NFS to the steps with which a node joins or leaves CTDB."""

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.facts import read_candidate
from nasclustergui.subsystems.share.nfs.read import read_nfs
from nasclustergui.subsystems.share.nfs.servers import require_reachable_servers
from nasclustergui.subsystems.share.nfs.setup import node_steps, node_warnings, removal_step
from nasclustergui.subsystems.share.query import READ_TIMEOUT
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts


def read_nfs_facts(facts: SmbSetupFacts, nodes: Nodes, job: Job) -> SmbSetupFacts:
    """Add the members' NFS servers to the facts and, if NFS is set up, what the other nodes need for it."""
    if facts.share_state is None:
        return facts
    nfs = read_nfs((nodes[member.name] for member in facts.ctdb_members), NfsState(), job, READ_TIMEOUT)
    others = [name for name, node in facts.nodes.items() if nfs.config and not node.is_ctdb_member]
    results = gather_outcomes({name: partial(read_candidate, nodes[name]) for name in others}, job)
    return replace(
        facts,
        share_state=replace(facts.share_state, nfs=nfs),
        nfs_candidates={name: result for name, result in results.items() if not isinstance(result, NasError)},
        errors={**facts.errors, **{name: str(error) for name, error in results.items() if isinstance(error, NasError)}},
    )


def nfs_join_steps(facts: SmbSetupFacts, joining: Iterable[str]) -> LifecycleSteps:
    """Return the steps that must precede the start of CTDB, which may give a node a floating address at once.

    Raises InvalidInput if a node cannot serve the exports.
    """
    state = facts.share_state
    if state is None:
        return LifecycleSteps()
    require_reachable_servers(state)
    if state.nfs.config is None:
        return LifecycleSteps()
    steps: list[Step] = []
    warnings: list[Consequence] = []
    for name in joining:
        if (candidate := facts.nfs_candidates.get(name)) is None:
            raise InvalidInput(facts.errors[name], field="nodes")
        steps += node_steps(state, candidate.server, candidate.facts, state.nfs.config)
        warnings += node_warnings(candidate.facts, state.nfs.config)
    return LifecycleSteps(tuple(steps), tuple(dict.fromkeys(warnings)))


def with_nfs_removal(leaving: LifecycleSteps, state: ShareState | None, node: str) -> LifecycleSteps:
    server = state.nfs.server(node) if state else None
    if server is None or server.error or server.config is None:
        return leaving
    return leaving._replace(steps=(removal_step(node), *leaving.steps))
