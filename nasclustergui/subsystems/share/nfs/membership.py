"""Add NFS to the steps with which a node joins or leaves CTDB."""

from __future__ import annotations

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.nfs.setup import read_join_steps, removal_step
from nasclustergui.subsystems.share.setup.steps import start_step


def with_nfs_setup(joining: LifecycleSteps, state: ShareState | None, nodes: Nodes, job: Job) -> LifecycleSteps:
    """Set up NFS just before CTDB starts, so that it works when the node gets its first floating address."""
    if state is None:
        return joining
    steps: list[Step] = []
    consequences = list(joining.consequences)
    for step in joining.steps:
        if step.command == start_step(step.node).command:
            nfs = read_join_steps(state, nodes[step.node], job)
            steps += nfs.steps
            consequences += nfs.consequences
        steps.append(step)
    return joining._replace(steps=tuple(steps), consequences=tuple(consequences))


def with_nfs_removal(leaving: LifecycleSteps, state: ShareState | None, node: str) -> LifecycleSteps:
    server = state.nfs.server(node) if state else None
    if server is None or server.error or server.config is None:
        return leaving
    return leaving._replace(steps=(removal_step(node), *leaving.steps))
