"""Collect the steps that subsystems add when a node joins, is drained or undrained, goes down, or leaves."""

from collections.abc import Collection, Iterable
from functools import partial
from typing import Any

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps, Subsystem
from nasclustergui.subsystem.lifecycle import concatenate_steps


def read_lifecycle_steps(
    session: Session, node: str, event: LifecycleEvent, job: Job, drained_nodes: Collection[str] = ()
) -> LifecycleSteps:
    """Read the steps that other subsystems than GlusterFS and etcd add when a node joins, drains, undrains or leaves.

    Raises Cancelled, or the NasError of a subsystem that cannot be read.
    """
    parts = [merge_lifecycle_steps(_read_states(session, job), node, event, drained_nodes)]
    parts += [item.read_lifecycle_steps(session, node, event, job) for item in configured_subsystems(session.profile)]
    return concatenate_steps(parts)


def read_drain_renewal_steps(session: Session, node: str, job: Job) -> LifecycleSteps:
    """Like `read_lifecycle_steps`, for another drain of a node that is already drained."""
    return merge_drain_renewal_steps(_read_states(session, job), node)


def _read_states(session: Session, job: Job) -> list[tuple[Subsystem[Any, Any], Any]]:
    subsystems = [item for item in configured_subsystems(session.profile) if item.has_lifecycle_steps]
    states = gather_or_raise({item.id: partial(session.require_manager(item).read) for item in subsystems}, job)
    return [(item, states[item.id]) for item in subsystems]


def merge_drain_renewal_steps(states: Iterable[tuple[Subsystem[Any, Any], Any]], node: str) -> LifecycleSteps:
    """Merge the steps that repeat what the services have forgotten of the node's drain. No I/O."""
    return concatenate_steps([item.drain_renewal_steps(state, node) for item, state in states])


def merge_lifecycle_steps(
    states: Iterable[tuple[Subsystem[Any, Any], Any]],
    node: str,
    event: LifecycleEvent,
    drained_nodes: Collection[str] = (),
) -> LifecycleSteps:
    """Merge the lifecycle steps of the subsystems that have any. No I/O."""
    involved = [(item, state) for item, state in states if item.has_lifecycle_steps]
    if event is LifecycleEvent.DRAIN:
        return concatenate_steps([item.drain_steps(state, node, drained_nodes) for item, state in involved])
    return concatenate_steps([item.lifecycle_steps(state, node, event) for item, state in involved])


def merge_node_shutdown_steps(states: Iterable[tuple[Subsystem[Any, Any], Any]], node: str) -> LifecycleSteps:
    """Merge the last steps before the node reboots or powers off. No I/O."""
    return concatenate_steps([item.node_shutdown_steps(state, node) for item, state in states])
