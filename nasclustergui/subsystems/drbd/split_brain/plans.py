"""The plan that resolves a split-brain. As in DRBD's manual, the node that loses its changes is the victim."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.drbd import guards
from nasclustergui.subsystems.drbd.generations import DataRelation
from nasclustergui.subsystems.drbd.model import ConnectionState, DrbdState, Replica, Resource
from nasclustergui.subsystems.drbd.roles.plans import demotion_warning
from nasclustergui.subsystems.drbd.split_brain.model import SplitBrainSide, split_brain_sides
from nasclustergui.subsystems.drbd.steps import (
    ReplicaSteps,
    resource_plan,
    with_resync_wait,
    with_valid_config_precondition,
)


def require_comparable_replicas(resource: Resource) -> None:
    """Raise InvalidInput if a node with disks is down, was not read or has unrelated data."""
    guards.refuse_unrelated_data(resource)
    for replica in resource.replicas:
        if not replica.is_diskless_client:
            guards.require_up(resource, replica.node)


@rebuildable_from_fresh_state
def plan_resolve_split_brain(state: DrbdState, name: str, surviving_node: str, cluster: str) -> Plan:
    """Plan to overwrite the nodes that have diverged from `surviving_node`. Raises InvalidInput."""
    resource = state.resource(name)
    survivor = resource.replica(surviving_node)
    require_comparable_replicas(resource)
    sides = split_brain_sides(resource)
    if not sides:
        raise AlreadyInEffect(_("{resource} is not in split-brain.").format(resource=name))
    if surviving_node not in sides:
        raise InvalidInput(_("Choose one of {nodes}.").format(nodes=", ".join(sides)), field="keep")
    victims = [resource.replica(node) for node in sides[surviving_node].diverged_nodes]
    _check_connectable(state, resource)
    _check_survivor(survivor, victims)
    _check_victims(resource, survivor, victims)
    steps = [step for victim in victims for step in _isolation_steps(resource, victim)]
    steps += _listening_steps(resource, victims)
    steps += [_discard_step(resource, victim, survivor) for victim in victims]
    plan = resource_plan(
        resource,
        cluster,
        title=_("Resolve the split-brain of {resource}, keeping {node}").format(resource=name, node=surviving_node),
        steps=with_valid_config_precondition(resource, steps),
        consequences=_consequences(survivor, victims, sides),
        undo_text=_("The discarded changes cannot be recovered. Copy what you still need first."),
        icon="merge",
    )
    return replace(plan, confirmation_name=victims[0].node)


def _check_connectable(state: DrbdState, resource: Resource) -> None:
    """Refuse what would fail only after the victim has been unmounted."""
    for replica in resource.up_replicas:
        guards.require_config_file(resource, replica)
        if errors := state.node(replica.node).config_errors:
            title = _("The DRBD configuration on {node} is invalid").format(node=replica.node)
            raise InvalidInput(f"{title}.", hint=str(errors[0]))
    if resource.secrets_differ:
        raise InvalidInput(_("The shared secrets differ."), hint=_("Correct the configuration files first."))


def _check_survivor(survivor: Replica, victims: list[Replica]) -> None:
    """Refuse if DRBD could copy in the other direction: generations and policies override --discard-my-data."""
    if not survivor.disks_report_up_to_date or any(
        DataRelation.BEHIND in survivor.relations_to(victim) for victim in victims
    ):
        raise InvalidInput(_("The data on {node} is not up to date.").format(node=survivor.node), field="keep")
    option = "after-sb-1pri" if survivor.is_primary else "after-sb-0pri"
    harmless = {"disconnect", "discard-secondary", "consensus"}
    if all(volume.out_of_sync_bytes for victim in victims for volume in survivor.peer(victim.node).volumes):
        harmless.add("discard-zero-changes")
    config = survivor.config
    connections = (config.connection_options(survivor.host_config, victim.host_config) for victim in victims if config)
    if harmful := {options.get(f"net.{option}", "disconnect") for options in connections} - harmless:
        text = _("With “{option} {policy}”, DRBD might discard the data of {node} instead.")
        hint = _("Set that option to “disconnect” in the configuration files of both nodes first.")
        raise InvalidInput(text.format(option=option, policy=min(harmful), node=survivor.node), hint=hint, field="keep")


def _check_victims(resource: Resource, survivor: Replica, victims: list[Replica]) -> None:
    for primary in resource.primaries:
        if primary in victims:
            guards.refuse_externally_promoted(resource)
            guards.refuse_in_use(resource, primary, except_mounts=True)
        elif primary is not survivor and not survivor.peer(primary.node).is_connected:
            raise InvalidInput(_("{node} is still primary.").format(node=primary.node), hint=_("Demote the node."))


def _isolation_steps(resource: Resource, victim: Replica) -> Iterator[Step]:
    steps = ReplicaSteps(resource, victim.node)
    if any(
        peer.connection is not ConnectionState.STANDALONE for peer in victim.peers
    ):  # It fails if already StandAlone.
        yield steps.disconnect()
    if victim.is_primary:
        yield from steps.unmount_and_demote()


def _listening_steps(resource: Resource, victims: list[Replica]) -> Iterator[Step]:
    """Make the surviving nodes wait for the victims."""
    for replica in resource.up_replicas:
        if replica in victims:
            continue
        steps = ReplicaSteps(resource, replica.node)
        peers = [replica.peer(victim.node) for victim in victims]
        standalone = [peer for peer in peers if peer.connection is ConnectionState.STANDALONE]
        if len(resource.replicas) > 2:
            yield from (steps.connect(peer=peer) for peer in standalone if peer.connection_name)
            continue
        if not standalone:  # It may still be waiting with --discard-my-data from an earlier attempt.
            yield steps.disconnect()
        yield steps.connect()


def _discard_step(resource: Resource, victim: Replica, survivor: Replica) -> Step:
    source = victim.peer(survivor.node) if len(victim.peers) > 1 else None
    return replace(
        with_resync_wait(ReplicaSteps(resource, victim.node).connect("--discard-my-data"), source),
        title=_("Discard the changes on {node} and resync").format(node=victim.node),
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
    )


def _consequences(survivor: Replica, victims: list[Replica], sides: dict[str, SplitBrainSide]) -> Iterator[Consequence]:
    for victim in victims:
        side = sides[victim.node]
        yield Consequence(
            Severity.CRITICAL,
            _("Everything written on {node} since the split is lost").format(node=victim.node),
            _("Changed data: {size}. Last time as primary: {time}.").format(
                size=side.changed_size_text, time=side.last_primary_text
            ),
        )
        if victim.is_primary:
            yield demotion_warning(victim)
    text = _("If the network is still down, {nodes} will be overwritten as soon as it is back.")
    yield Consequence(
        Severity.INFO,
        _("{node} keeps its data and its role").format(node=survivor.node),
        text.format(nodes=summarize_names(victim.node for victim in victims)),
    )
