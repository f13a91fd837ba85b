"""Plans that drain, undrain or remove a node. No I/O.

A plan contains only the remaining steps, in an order that keeps etcd and the pool safe wherever it is interrupted.

"Demotion" is the removal of the node's etcd member. `lifecycle_steps` are what subsystems other than GlusterFS and etcd
add to a plan.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from urllib.parse import urlsplit

from nasclustergui.cluster.membership.join.consul import unrevoked_token_warnings
from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.join.plans import plan_undo_join
from nasclustergui.cluster.membership.leave.bricks import (
    brick_plan_parts,
    critical_finding,
    finding_from_error,
    heal_plan_parts,
    shared_disk_warnings,
)
from nasclustergui.cluster.membership.leave.model import (
    BrickDestinations,
    DrainFacts,
    NodeRemovalFacts,
    RemovalPlanPart,
)
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.nodes import drain as drain_steps
from nasclustergui.keyvalue.nodes.drain import sanitize_line
from nasclustergui.keyvalue.nodes.health import drain_note
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.session.plan_scope import membership_resource_paths, system_resource_paths
from nasclustergui.subsystems.consul.membership.login import revoke_steps
from nasclustergui.subsystems.etcd import registration as etcd_registration
from nasclustergui.subsystems.etcd.members.plans import MEMBERS_RESOURCE
from nasclustergui.subsystems.etcd.model import EtcdState, Member, root_login_hint, root_only_info_text
from nasclustergui.subsystems.etcd.node_roles import steps as role_steps
from nasclustergui.subsystems.etcd.node_roles.model import PreflightFinding
from nasclustergui.subsystems.etcd.node_roles.plans import plan_demote
from nasclustergui.subsystems.etcd.node_roles.steps import change_profile_endpoint
from nasclustergui.subsystems.gluster.client_access import revoke_node_steps
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.node_components import identity_caveat
from nasclustergui.subsystems.gluster.peers.plans import PEERS_RESOURCE, plan_detach
from nasclustergui.subsystems.gluster.plans.steps import brick_resources, whole_volume_resource
from nasclustergui.subsystems.gluster.safety import Availability, VolumeImpact, node_loss_impact


def draft_removal(facts: NodeRemovalFacts, selected: BrickDestinations, profile: Profile) -> RemovalPlanPart:
    """Return the steps that can be planned, their consequences (most severe first), and what blocks the removal."""
    parts = list(_removal_parts(facts, selected, profile))
    steps = tuple(step for part in parts for step in part.steps)
    consequences = tuple(dict.fromkeys(line for part in parts for line in part.consequences))
    findings = tuple(dict.fromkeys(finding for part in parts for finding in part.findings))
    return RemovalPlanPart(steps, sort_by_severity(consequences), findings)


def plan_remove_node(facts: NodeRemovalFacts, selected: BrickDestinations, profile: Profile) -> Plan:
    """Plan the removal of the node. Raises InvalidInput with the first blocking problem."""
    removal = draft_removal(facts, selected, profile)
    for finding in removal.findings:
        if finding.severity is Severity.CRITICAL:
            raise InvalidInput(finding.text, hint=finding.details, field=finding.field or "node")
    title = _("Remove the failed node {node}") if facts.is_dead else _("Remove {node} from the cluster")
    return Plan(
        title=title.format(node=facts.node),
        cluster=profile.name,
        steps=removal.steps,
        consequences=removal.consequences,
        undo_text=_(
            "While its data is being moved, undrain the node to keep it. After that, add it again as an empty node."
        ),
        confirmation_name=facts.node,
        locked_resources=tuple(_touched_resources(facts, selected, removal.steps)),
        cancel_effect_text=_(
            "The cluster is consistent after every step. If you cancel, completed steps are kept. "
            "Use “Remove from cluster…” to resume, or “Undrain…” to keep the node."
        ),
        icon="circle-minus",
        listening_services=facts.lifecycle_steps.listening_services,
    )


def _touched_resources(facts: NodeRemovalFacts, selected: BrickDestinations, steps: Sequence[Step]) -> Iterator[str]:
    """Yield the affected resources: the node, the peers, the destinations, and each volume that is moved or healed."""
    yield from membership_resource_paths(facts.node, steps)
    yield PEERS_RESOURCE
    if facts.lifecycle_steps.data_steps:
        yield "ceph/osds"
    yield from brick_resources(destination.spec for destination in selected.values() if destination is not None)
    if facts.etcd_demotion is not None and facts.etcd_demotion.member is not None:
        yield MEMBERS_RESOURCE
    healed = (step.driver_args["volume"] for step in steps if "volume" in step.driver_args)
    yield from (
        whole_volume_resource(name)
        for name in dict.fromkeys((*(hosted.volume.name for hosted in facts.bricks), *healed))
    )


def _removal_parts(facts: NodeRemovalFacts, selected: BrickDestinations, profile: Profile) -> Iterator[RemovalPlanPart]:
    yield RemovalPlanPart(findings=tuple(_obstacles(facts, profile)))
    yield _drain_part(facts)
    yield from heal_plan_parts(facts, profile.name)
    yield from brick_plan_parts(facts, selected, profile.name)
    lifecycle = facts.lifecycle_steps
    yield RemovalPlanPart((*lifecycle.data_steps, *lifecycle.steps), lifecycle.consequences)
    yield _promotion_part(facts)
    yield _demotion_part(facts, profile)
    yield _detach_part(facts, profile)
    yield RemovalPlanPart(consequences=(*shared_disk_warnings(facts, selected), *_leftover_consequences(facts)))


def _obstacles(facts: NodeRemovalFacts, profile: Profile) -> Iterator[PreflightFinding]:
    if len(profile.nodes) < 2:
        yield critical_finding(_("This is the only node in the profile."))
    if facts.join_facts.machine is None and not facts.is_dead:
        text = _("{node} is running, but login failed: {reason}").format(node=facts.node, reason=facts.login_error)
        yield critical_finding(text, _("Fix the login first. Removing a running node requires access to it."))
    elif facts.lifecycle_steps.unread_reasons and not facts.is_dead:
        text = _("{node} is running, but not all of its services could be read.").format(node=facts.node)
        hint = _("Try again when the machine is less busy.")
        yield critical_finding(text, join_sentences(*facts.lifecycle_steps.unread_reasons, hint))
    if facts.gluster_peer is None and (possible_match := identity_caveat(facts.gluster, facts.node)):
        yield critical_finding(
            possible_match, _("If this is the same machine, enter that name as its host in the cluster settings.")
        )
    if facts.etcd_demotion is not None and facts.etcd_demotion.state.members_require_root:
        yield critical_finding(root_only_info_text(facts.etcd_demotion.state), root_login_hint())
    elif facts.etcd_demotion is not None and not facts.etcd_demotion.state.has_leader:
        yield critical_finding(
            _("etcd has no leader, so nothing can be written to it."), _("Bring the missing members back online first.")
        )
    yield from (critical_finding(problem.title, problem.text) for problem in facts.lifecycle_steps.blockers)
    unknown_bricks = [brick.name for volume in facts.gluster.volumes for brick in volume.bricks if brick.online is None]
    if unknown_bricks and facts.gluster.status_error:
        yield critical_finding(_("Brick status is unavailable: {reason}").format(reason=facts.gluster.status_error))


def _drain_part(facts: NodeRemovalFacts) -> RemovalPlanPart:
    """Drain the node, so that nothing new is placed on it during the removal."""
    if facts.store is None or facts.drain_record.drain is not None:
        return RemovalPlanPart()
    drain = DrainMarker(facts.node, facts.user, wall_time(), _("node removal"))
    consequence = Consequence(Severity.INFO, _("Nothing new is placed on {node} from now on").format(node=facts.node))
    return RemovalPlanPart((drain_steps.drain_step(drain, facts.store),), (consequence,))


def _promotion_part(facts: NodeRemovalFacts) -> RemovalPlanPart:
    succession = facts.succession
    if succession is None:
        return RemovalPlanPart()
    if succession.obstacle:
        title = _("Promote {node} to manager afterwards, because this plan cannot").format(node=succession.node)
        return RemovalPlanPart(consequences=(Consequence(Severity.WARN, title, succession.obstacle),))
    title = _("{node} becomes a manager and etcd member instead of {other}")
    consequence = Consequence(Severity.INFO, title.format(node=succession.node, other=facts.node))
    return RemovalPlanPart(succession.steps, (consequence,))


def _demotion_part(facts: NodeRemovalFacts, profile: Profile) -> RemovalPlanPart:
    """Remove the node's etcd member, or what is left of it."""
    demotion = facts.etcd_demotion
    if demotion is None or (demotion.member is None and not demotion.has_leftover_etcd):
        return RemovalPlanPart(tuple(_stale_endpoint_steps(facts, profile)))
    if (succession := facts.succession) and succession.steps:
        name = succession.node
        successor = Member(id=0, name=name, node=name, client_urls=(succession.client_url,), healthy=True)
        demotion = replace(demotion, successor=successor, heartbeat_dependent_nodes=succession.heartbeat_nodes)
    try:
        plan = plan_demote(demotion, profile)
    except InvalidInput as error:
        return RemovalPlanPart(findings=(finding_from_error(error),))
    return RemovalPlanPart(plan.steps, plan.consequences)


def _stale_endpoint_steps(facts: NodeRemovalFacts, profile: Profile) -> Iterator[Step]:
    """Remove an endpoint that an interrupted demotion left in the profile."""
    if facts.etcd_demotion is None:
        return
    listening = {url for member in facts.etcd_demotion.state.members for url in member.client_urls}
    node = facts.join_facts.node
    for url in profile.etcd.endpoints:
        is_stale = url not in listening and urlsplit(url).hostname in (node.host, node.name)
        if is_stale and len(profile.etcd.endpoints) > 1:
            yield change_profile_endpoint(url, add=False)


def _detach_part(facts: NodeRemovalFacts, profile: Profile) -> RemovalPlanPart:
    """Detach the peer, remove its heartbeat, host entries and keys, and finally remove it from the profile."""
    state = _without_bricks(facts)
    peer = facts.gluster_peer
    join_facts = _facts_after_migration(facts, state)
    force_detach_steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    try:
        if peer is not None:
            detach = plan_detach(peer, state, profile.name, force=facts.is_dead)
            consequences = tuple(
                line for line in detach.consequences if line.severity is not Severity.OK or not facts.bricks
            )
            force_detach_steps = detach.steps if facts.is_dead else ()
        if facts.is_dead:
            hosts = (*join_facts.names_and_addresses, *(peer.hostnames if peer else ()))
            force_detach_steps = (*revoke_node_steps(state, hosts), *force_detach_steps)
        steps = plan_undo_join(join_facts, profile.name).steps
    except InvalidInput as error:
        return RemovalPlanPart(findings=(finding_from_error(error),))
    cleanup_steps = [step for step in _store_cleanup_steps(facts) if step not in steps]
    # the last step removes the node from the profile, and must stay last
    return RemovalPlanPart(
        (*force_detach_steps, *steps[:-1], *cleanup_steps, *facts.lifecycle_steps.final_steps, steps[-1]),
        consequences,
    )


def _store_cleanup_steps(facts: NodeRemovalFacts) -> Iterator[Step]:
    """Delete the node's keys and its heartbeat's etcd user or Consul token.

    A dead node still has these credentials, and an interrupted removal may have left them behind.
    """
    if facts.store is not None:
        yield drain_steps.delete_node_keys_step(facts.node, facts.store)
    if facts.has_dedicated_etcd_user:
        yield etcd_registration.delete_user_step(facts.node)
    if facts.join_facts.consul:
        yield from revoke_steps(facts.join_facts.consul)


def _facts_after_migration(facts: NodeRemovalFacts, state: GlusterState) -> JoinFacts:
    """Return the join facts as they will be without the node's bricks and etcd member, for `plan_undo_join`."""
    etcd = facts.join_facts.etcd
    if etcd is not None and (member := facts.join_facts.etcd_member) is not None:
        etcd = replace(etcd, members=tuple(item for item in etcd.members if item.id != member.id))
    # The removal reads the pool and etcd itself, and has its own checks for them
    return replace(
        facts.join_facts, gluster=None if facts.is_dead else state, gluster_error="", etcd=etcd, etcd_error=""
    )


def _without_bricks(facts: NodeRemovalFacts) -> GlusterState:
    removed = {(hosted.volume.name, hosted.brick.name) for hosted in facts.bricks}
    volumes = (
        replace(volume, bricks=tuple(brick for brick in volume.bricks if (volume.name, brick.name) not in removed))
        for volume in facts.gluster.volumes
    )
    return replace(facts.gluster, volumes=tuple(volumes))


def _leftover_consequences(facts: NodeRemovalFacts) -> Iterator[Consequence]:
    """Yield what remains on the machine after its removal."""
    yield from unrevoked_token_warnings(facts.join_facts)
    if facts.is_dead:
        text = _(
            "Its cluster services and heartbeat would start again. Wipe it before reconnecting it, ideally by "
            "reinstalling the system."
        )
        yield Consequence(
            Severity.WARN, _("{node} must not be reconnected in its current state").format(node=facts.node), text
        )
        return
    text = _("Old brick directories and renamed data keep using disk space until you delete them.")
    title = _("Nothing is deleted from the disks of {node}").format(node=facts.node)
    yield Consequence(Severity.INFO, title, text if facts.join_facts.has_gluster else "")


def removal_phases(facts: NodeRemovalFacts, selected: BrickDestinations) -> Iterator[str]:
    """Yield a short description of each remaining phase, in order."""
    node = facts.node
    if facts.store is not None and facts.drain_record.drain is None:
        yield _("Drain {node}, so that nothing new is placed on it").format(node=node)
    moving = [hosted for hosted in facts.bricks if selected.get(hosted.brick.name) is not None]
    emptied = [
        hosted for hosted in facts.bricks if hosted.brick.name in selected and selected[hosted.brick.name] is None
    ]
    if moving:
        text = ngettext(
            "Replace {n} brick and heal the new one",
            "Replace {n} bricks one at a time, waiting for each heal",
            len(moving),
        )
        yield text.format(n=format_count(len(moving)))
    if emptied:
        text = ngettext("Migrate the files from {n} brick", "Migrate the files from {n} bricks", len(emptied))
        yield text.format(n=format_count(len(emptied)))
    if facts.lifecycle_steps.data_steps:
        yield _("Move the data of {node} to the other nodes").format(node=node)
    if facts.lifecycle_steps.steps:
        yield _("Hand its services over to the other nodes")
    if facts.succession is not None and facts.succession.steps:
        yield _("Promote {node} to manager").format(node=facts.succession.node)
    demotion = facts.etcd_demotion
    if demotion is not None and demotion.member is not None:
        yield _("Remove the etcd member {node}").format(node=node)
    elif demotion is not None and demotion.has_leftover_etcd:
        yield _("Clean up etcd leftovers on the node")
    if facts.gluster_peer is not None:
        yield _("Force-detach the node from the pool") if facts.is_dead else _("Detach the node from the pool")
    yield _("Delete its keys") if facts.is_dead else _("Remove its heartbeat, keys and host entries")
    yield _("Remove it from the profile")


def plan_drain(facts: DrainFacts, reason: str, user: str, cluster: str) -> Plan:
    """Plan to record the drain and transfer the etcd leadership.

    For a drained node, only repeat what services have forgotten. Raises InvalidInput if there is nothing to do.
    """
    if facts.drain_record.drain is None:
        steps = tuple(drain_node_steps(facts, DrainMarker(facts.node, user, wall_time(), sanitize_line(reason))))
        consequences = tuple(_drain_consequences(facts))
    elif facts.lifecycle_steps.steps:
        steps = facts.lifecycle_steps.steps
        consequences = facts.lifecycle_steps.consequences
    else:
        text = _("{node} is already being drained.").format(node=facts.node)
        raise AlreadyInEffect(text, field="node", hint=drain_note(facts.drain_record.drain))
    for problem in facts.lifecycle_steps.blockers:
        raise InvalidInput(problem.title, hint=problem.text, field="node")
    return Plan(
        _("Drain {node}").format(node=facts.node),
        cluster,
        steps,
        sort_by_severity(consequences),
        undo_text=_("Use “Undrain…” in the node's menu."),
        confirmation_name=facts.node,
        locked_resources=(*system_resource_paths(facts.node, ()), MEMBERS_RESOURCE),
        estimated_seconds=2.0,
        cancel_effect_text=_("If you cancel, the current step is rolled back and earlier steps are kept."),
        icon="log-out",
    )


def plan_undrain(facts: DrainFacts, cluster: str) -> Plan:
    """Plan to delete the drain record. Raises InvalidInput if there is none."""
    if facts.drain_record.drain is None:
        raise AlreadyInEffect(_("{node} is not being drained.").format(node=facts.node), field="node")
    title = _("{node} accepts new bricks again").format(node=facts.node)
    text = _("Anything that was moved away is not moved back automatically.")
    kept_settings = facts.drain_record.drain.pre_drain_settings
    if facts.drain_record.drain.created_at is None:  # The key was written by hand, so no plan has set anything.
        kept_settings = facts.lifecycle_steps.cleared_settings
    lifecycle_steps = facts.lifecycle_steps.steps_preserving(kept_settings)
    return Plan(
        _("Undrain {node}").format(node=facts.node),
        cluster,
        (drain_steps.undrain_step(facts.node, facts.drain_record, facts.store), *lifecycle_steps),
        (
            Consequence(Severity.OK, title, text),
            *facts.lifecycle_steps.consequences,
            Consequence(Severity.INFO, drain_note(facts.drain_record.drain)),
        ),
        undo_text=_("Drain the node again."),
        confirmation_name=facts.node,
        locked_resources=system_resource_paths(facts.node, ()),
        estimated_seconds=1.0,
        cancel_effect_text=_("If you cancel, the node stays drained."),
        icon="undo-2",
    )


def drain_node_steps(facts: DrainFacts, drain: DrainMarker) -> Iterator[Step]:
    """Yield the steps of a drain. Also used as part of other plans."""
    yield drain_steps.drain_step(
        replace(drain, pre_drain_settings=facts.lifecycle_steps.settings_set_before_drain), facts.store
    )
    yield from facts.lifecycle_steps.steps
    if facts.etcd is None:
        return
    leader = facts.etcd.leader
    successor = _next_leader(facts.etcd, facts.node)
    if leader is not None and leader.node == facts.node and successor is not None:
        yield role_steps.transfer_leadership(leader, successor)


def _next_leader(etcd: EtcdState, node: str) -> Member | None:
    """Return the best new etcd leader: a healthy voting member, preferably not draining and most up to date."""
    candidates = [member for member in etcd.members if member.healthy and not member.is_learner and member.node != node]
    return max(
        candidates, key=lambda candidate: (candidate.node not in etcd.drains, candidate.raft_index or 0), default=None
    )


def _drain_consequences(facts: DrainFacts) -> Iterator[Consequence]:
    text = _("The application and its command line no longer offer its disks for bricks to any administrator.")
    yield Consequence(Severity.INFO, _("Nothing new is placed on {node}").format(node=facts.node), text)
    yield from facts.lifecycle_steps.consequences
    if facts.etcd is not None:
        yield from _etcd_consequences(facts.etcd, facts.node)
    if facts.has_gluster:
        yield from _brick_consequences(facts)
        yield from _mount_consequences(facts)


def _etcd_consequences(etcd: EtcdState, node: str) -> Iterator[Consequence]:
    member = next((member for member in etcd.members if member.node == node), None)
    if member is None:
        return
    if member.is_leader and _next_leader(etcd, node) is not None:
        text = _("Writes to etcd pause briefly, usually for less than a second.")
        yield Consequence(Severity.INFO, _("etcd leadership moves to another member"), text)
    elif member.is_leader:
        text = _("No other member can take over. While the node is down, etcd accepts no writes.")
        yield Consequence(Severity.WARN, _("{node} remains the etcd leader").format(node=node), text)
    if not member.is_learner:
        remaining = sum(
            other_member.healthy and not other_member.is_learner
            for other_member in etcd.members
            if other_member is not member
        )
        keeps_quorum = remaining >= etcd.quorum.majority
        text = (
            _("etcd keeps its quorum while the node is down.")
            if keeps_quorum
            else _("While the node is down, etcd accepts no writes.")
        )
        title = _("{node} remains an etcd member").format(node=node)
        yield Consequence(Severity.INFO if keeps_quorum else Severity.WARN, title, text)


def _brick_consequences(facts: DrainFacts) -> Iterator[Consequence]:
    if facts.gluster is None:
        text = _("It is unknown which bricks {node} has.").format(node=facts.node)
        yield Consequence(Severity.WARN, _("GlusterFS status is unavailable"), text)
        return
    volume_names = [
        volume.name
        for volume in facts.gluster.volumes
        if any((brick.node or brick.host) == facts.node for brick in volume.bricks)
    ]
    if not volume_names:
        yield Consequence(Severity.OK, _("The node has no bricks"))
        return
    title = _("Its bricks stay online and keep serving files: {volumes}").format(volumes=", ".join(volume_names))
    yield Consequence(Severity.INFO, title, _("“Remove from cluster…” moves them to other nodes."))
    impacts = [
        volume for volume in node_loss_impact(facts.gluster, {facts.node}).volumes if volume.volume in volume_names
    ]
    impaired = [impact for impact in impacts if impact.availability is not Availability.FULL]
    for item in impaired:
        yield Consequence(
            Severity.WARN, _("While {node} is down: {effects}").format(node=facts.node, effects=_access_text(item))
        )
    if impacts and not impaired:
        title = _("While the node is down, clients can access all files through the other nodes")
        yield Consequence(Severity.OK, title, _("Redundancy is reduced, so any further failure is more serious."))


def _access_text(volume_impact: VolumeImpact) -> str:
    text = {
        Availability.READ: _("{volume} is read-only"),
        Availability.PARTIAL: _("some files of {volume} are inaccessible"),
        Availability.NONE: _("{volume} is inaccessible"),
    }[volume_impact.availability]
    return text.format(volume=volume_impact.volume)


def _mount_consequences(facts: DrainFacts) -> Iterator[Consequence]:
    if facts.mounting_nodes:
        title = ngettext(
            "{nodes} has mounted volumes through {node}",
            "{nodes} have mounted volumes through {node}",
            len(facts.mounting_nodes),
        ).format(nodes=", ".join(facts.mounting_nodes), node=facts.node)
        text = _(
            "Existing mounts are unaffected, but mounting again fails while the node is down. "
            "Mount through another node, or specify several."
        )
        yield Consequence(Severity.WARN, title, text)
    text = _("Machines outside this cluster may also mount through the node, but they cannot be checked.")
    yield Consequence(Severity.INFO, _("Clients outside the cluster are not checked"), text)
