"""Plans that promote a node to manager, demote it to worker, and clean up etcd leftovers.

A "manager" is a node that is a voting member of etcd, and a "worker" is any other node.
"Leftovers" are an etcd service or etcd data that remain on a node that is not a member.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.session.plan_scope import system_resource_paths
from nasclustergui.subsystems.etcd.bootstrap.model import has_setup_token
from nasclustergui.subsystems.etcd.bootstrap.steps import write_drop_in
from nasclustergui.subsystems.etcd.members.plans import MEMBERS_RESOURCE
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment, assess_remove
from nasclustergui.subsystems.etcd.model import EtcdState, Member, QuorumCounts
from nasclustergui.subsystems.etcd.node_roles import steps
from nasclustergui.subsystems.etcd.node_roles.model import EtcdInstallation, PromotionCandidate, PromotionStage
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_DATA_DIR
from nasclustergui.subsystems.etcd.planning import etcd_plan


def plan_promote(candidate: PromotionCandidate, registered_role: str, profile: Profile) -> Plan:
    """Plan making the node a voting member that is registered as a manager.

    The registered role is "" if the node has no registration.
    """
    if candidate.blockers:
        first = candidate.blockers[0]
        raise InvalidInput(first.text, hint=first.details, field=first.field)
    plan_steps = tuple(_promotion_steps(candidate, registered_role, profile))
    if not plan_steps:
        raise AlreadyInEffect(_("{node} is already a manager.").format(node=candidate.node), field="node")
    title = (
        _("Promote {node} to manager")
        if candidate.stage is PromotionStage.NOT_MEMBER
        else _("Resume the promotion of {node}")
    )
    node = candidate.node
    consequences = sort_by_severity(_promotion_consequences(candidate))
    undo_text = _(
        "Demote the node to worker, which reverses these steps. "
        "Until it is a voting member, the promotion can be undone."
    )
    cancel_effect = _(
        "If you cancel, the current step is undone; earlier steps remain in effect. "
        "“Promote” then offers to resume or undo."
    )
    locked_resources = (MEMBERS_RESOURCE, *system_resource_paths(node, plan_steps))
    title = title.format(node=node)
    cluster = profile.name
    estimated_seconds = 120.0 if candidate.installation is not None and not candidate.installation.version else 20.0
    return etcd_plan(
        cluster,
        plan_steps,
        consequences,
        undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="crown",
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
        confirmation_name=node,
    )


def _promotion_steps(candidate: PromotionCandidate, registered_role: str, profile: Profile) -> Iterator[Step]:
    installation = candidate.installation
    assert installation is not None
    yield from candidate.firewall_changes.steps(candidate.connections_to_open)
    if candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED):
        yield from _preparation_steps(candidate)
    if candidate.stage is PromotionStage.NOT_MEMBER:
        yield steps.add_learner(candidate)
    if candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED) or not installation.running:
        yield steps.start_etcd(candidate.node, candidate.peer_url)
    if candidate.member is None or candidate.member.is_learner:
        yield steps.promote_learner(candidate)
    yield from role_steps(
        candidate.node,
        role=NodeRole.MANAGER,
        has_heartbeat_service=installation.has_heartbeat_service,
        registered_role=registered_role,
        profile=profile,
    )
    if candidate.client_url and candidate.client_url not in profile.etcd.endpoints:
        yield steps.change_profile_endpoint(candidate.client_url, add=True)


def _preparation_steps(candidate: PromotionCandidate) -> Iterator[Step]:
    installation = candidate.installation
    assert installation is not None
    if not installation.version:
        yield steps.install_etcd(candidate.node, installation.installable_version)
    node = candidate.node
    data_dir = candidate.settings["ETCD_DATA_DIR"]
    user = installation.user
    if installation.running or not installation.version:
        yield steps.stop_etcd(node)
    if installation.data_dir_entries or not installation.version:
        yield steps.move_data_aside(node, data_dir, user, wall_time())
    else:
        yield steps.create_data_dir(node, data_dir, user)
    for upload in candidate.uploads:
        yield steps.upload_file(node, upload, user)
    if candidate.inaccessible_paths:
        yield from steps.grant_file_access(node, candidate.inaccessible_paths, user)
    if has_setup_token(candidate.settings):
        yield write_drop_in(node)
    if dict(installation.file_settings) != dict(candidate.settings):
        yield steps.write_settings(node, candidate.settings)


def role_steps(
    node: str, role: str, has_heartbeat_service: bool, registered_role: str, profile: Profile
) -> Iterator[Step]:
    """Yield the steps that record the new role in the node's registration and in the profile."""
    if registered_role != role:
        if has_heartbeat_service:
            yield steps.set_heartbeat_role(node, role)
        elif registered_role:
            yield steps.put_role_key(node, role)
    if (node_profile := profile.node(node)) is not None and node_profile.role and node_profile.role != role:
        yield steps.set_profile_role(node, role)


def _promotion_consequences(candidate: PromotionCandidate) -> Iterator[Consequence]:
    if candidate.quorum_assessment is not None:
        yield quorum_change_consequence(candidate.quorum_assessment)
    yield from candidate.firewall_changes.consequences
    yield from (
        Consequence(finding.severity, finding.text, finding.details)
        for finding in candidate.findings
        if finding.severity > Severity.OK
    )
    if candidate.stage is PromotionStage.NOT_MEMBER:
        text = _("The node remains a learner until it has caught up with the leader, so writes never wait for it.")
        yield Consequence(Severity.INFO, _("The node joins as a learner"), text)
    if candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED):
        title = _("etcd will listen on {url}").format(url=candidate.client_url)
        text = _("Replaced files are kept with the suffix {suffix}.").format(suffix=steps.BACKUP_SUFFIX)
        yield Consequence(Severity.INFO, title, text)


def quorum_change_consequence(assessment: QuorumAssessment) -> Consequence:
    """Describe the voting members, quorum and fault tolerance before and after the change."""
    before = assessment.before
    after = assessment.after
    title = _("{before} → {after}").format(before=before.describe_tolerance(), after=after.describe_tolerance())
    text = _("Quorum {majority} → {new_majority}.").format(majority=before.majority, new_majority=after.majority)
    is_even = after.voters % 2 == 0
    return Consequence(
        max(assessment.severity, Severity.WARN if is_even else Severity.OK), title, f"{text} {assessment.reason}"
    )


def quorum_rows(before: QuorumCounts, after: QuorumCounts) -> tuple[tuple[str, int, int], ...]:
    """Return the quorum figures as table rows: (label, before, after)."""
    return (
        (_("Voting members"), before.voters, after.voters),
        (_("Quorum"), before.majority, after.majority),
        (_("Failures tolerated"), before.failure_tolerance, after.failure_tolerance),
        (_("Online"), before.online_voters, after.online_voters),
    )


@dataclass(frozen=True)
class DemotionCandidate:
    """A node that is to be demoted from manager."""

    node: str  # its name in the profile
    state: EtcdState
    member: Member | None  # None if it is not a member
    installation: EtcdInstallation | None  # None if it is unreachable
    error: str = ""  # why it is unreachable
    registered_role: str = ""  # the role in its registration, "" if it is not registered
    heartbeat_dependent_nodes: tuple[str, ...] = ()  # nodes whose heartbeat has no other endpoint than this member
    successor: Member | None = None  # the voting member that earlier steps of the same plan add

    @property
    def members(self) -> tuple[Member, ...]:
        """The members at the time of its removal."""
        if self.successor is None:
            return self.state.members
        return (*(member for member in self.state.members if member.node != self.successor.node), self.successor)

    @property
    def quorum_assessment(self) -> QuorumAssessment | None:
        """The effect of its removal on quorum, or None if it is not a member."""
        return assess_remove(self.members, self.member) if self.member is not None else None

    @property
    def has_leftover_etcd(self) -> bool:
        """Whether it is not a member, but its etcd is running, is enabled, or has data."""
        installation = self.installation
        if self.member is not None or installation is None:
            return False
        return (
            installation.running
            or bool(installation.data_dir_entries)
            or bool(installation.version and installation.unit_file_state == "enabled")
        )


def plan_demote(candidate: DemotionCandidate, profile: Profile) -> Plan:
    """Plan demoting a member to worker. Raises InvalidInput if that would break quorum or there is nothing to do."""
    member = candidate.member
    assessment = candidate.quorum_assessment
    if member is None or assessment is None:
        if candidate.has_leftover_etcd:
            return plan_clean_up(candidate, profile)
        raise AlreadyInEffect(_("{node} is not an etcd member.").format(node=candidate.node), field="node")
    if assessment.is_refused:
        text = _("{node} must remain a manager: {reason}").format(node=candidate.node, reason=assessment.reason)
        raise InvalidInput(
            text, hint=_("Promote another node first.") if assessment.before.has_quorum else "", field="node"
        )
    title = _("Demote {node} to worker")
    if not member.name or member.is_learner:
        title = _("Undo the promotion of {node}")
    risk = Risk.DESTRUCTIVE if assessment.needs_confirmation else Risk.CAUTION
    plan_steps = tuple(_demotion_steps(candidate, member, profile, risk))
    consequences = sort_by_severity(_demotion_consequences(candidate, assessment))
    undo_text = _("Promote the node to manager again. It copies the data from the other members.")
    return _demotion_plan(
        candidate,
        profile,
        title,
        plan_steps,
        consequences=consequences,
        undo_text=undo_text,
        cancel_effect=_("If you cancel, completed steps remain in effect. Demote the node again to finish."),
        estimated_seconds=10.0,
    )


def plan_clean_up(candidate: DemotionCandidate, profile: Profile) -> Plan:
    """Plan cleaning up etcd on a node that is no longer a member. Raises InvalidInput if there are no leftovers."""
    if not candidate.has_leftover_etcd:
        raise AlreadyInEffect(_("{node} has no etcd leftovers.").format(node=candidate.node), field="node")
    text = _("Its data directory is renamed, not deleted. The other members do not need it.")
    plan_steps = (*_node_cleanup_steps(candidate), *_worker_role_steps(candidate, profile))
    consequences = [
        Consequence(Severity.INFO, _("{node} is no longer an etcd member").format(node=candidate.node), text)
    ]
    undo_text = _(
        "The data directory can be renamed back manually, but the node becomes a member again only through promotion."
    )
    return _demotion_plan(
        candidate,
        profile,
        title=_("Clean up etcd leftovers on {node}"),
        plan_steps=plan_steps,
        consequences=consequences,
        undo_text=undo_text,
        estimated_seconds=5.0,
    )


def _demotion_plan(
    candidate: DemotionCandidate,
    profile: Profile,
    title: str,
    plan_steps: Sequence[Step],
    consequences: Iterable[Consequence],
    undo_text: str,
    estimated_seconds: float,
    cancel_effect: str = "",
) -> Plan:
    node = candidate.node
    cluster = profile.name
    title = title.format(node=node)
    locked_resources = (MEMBERS_RESOURCE, *system_resource_paths(node, plan_steps))
    return etcd_plan(
        cluster,
        plan_steps,
        consequences,
        undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="undo-2",
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
        confirmation_name=node,
    )


def _demotion_steps(candidate: DemotionCandidate, member: Member, profile: Profile, risk: Risk) -> Iterator[Step]:
    voters = [
        other_member
        for other_member in candidate.state.members
        if other_member.healthy and not other_member.is_learner and other_member.id != member.id
    ]
    successor = max(voters, key=lambda m: m.raft_index or 0, default=None)
    if member.is_leader and successor is not None:
        yield steps.transfer_leadership(member, successor)
    remaining_urls = tuple(
        url
        for other_member in candidate.members
        if other_member is not member and not other_member.is_learner
        for url in other_member.client_urls
    )
    for node in candidate.heartbeat_dependent_nodes:
        yield steps.set_heartbeat_endpoints(node, remaining_urls)
    yield steps.remove_member(member, None if candidate.successor else candidate.state, risk)
    yield from _node_cleanup_steps(candidate)
    yield from _worker_role_steps(candidate, profile)
    for url in member.client_urls:
        if url in profile.etcd.endpoints and len(profile.etcd.endpoints) > 1:
            yield steps.change_profile_endpoint(url, add=False)


def _node_cleanup_steps(candidate: DemotionCandidate) -> Iterator[Step]:
    if (installation := candidate.installation) is None:
        return
    data_dir = installation.settings.get("ETCD_DATA_DIR") or installation.data_dir or DEFAULT_DATA_DIR
    if installation.version:
        yield steps.stop_etcd(candidate.node)
    if installation.data_dir_entries:
        yield steps.move_data_aside(candidate.node, data_dir, installation.user, wall_time())
    if installation.file_settings:
        yield steps.restore_settings(candidate.node)


def _worker_role_steps(candidate: DemotionCandidate, profile: Profile) -> Iterator[Step]:
    if candidate.registered_role in (NodeRole.MANAGER, ""):
        heartbeat = candidate.installation is not None and candidate.installation.has_heartbeat_service
        yield from role_steps(
            candidate.node,
            role=NodeRole.WORKER,
            has_heartbeat_service=heartbeat,
            registered_role=candidate.registered_role,
            profile=profile,
        )


def _demotion_consequences(candidate: DemotionCandidate, assessment: QuorumAssessment) -> Iterator[Consequence]:
    if (member := candidate.member) is not None and not member.is_learner:
        consequence = quorum_change_consequence(assessment)
        yield (
            consequence
            if not assessment.needs_confirmation
            else Consequence(Severity.CRITICAL, consequence.title, consequence.text)
        )
    if candidate.installation is None:
        title = _("{node} is unreachable: it is only removed from etcd").format(node=candidate.node)
        text = _("When it is back online, use “Clean up etcd…” to stop its etcd. It does no harm until then.")
        yield Consequence(Severity.WARN, title, text)
    else:
        title = _("etcd on {node} is stopped and its data directory is renamed").format(node=candidate.node)
        yield Consequence(Severity.INFO, title, _("Nothing is deleted. The certificates stay in place."))
    if member is not None and member.is_leader:
        text = _("Writes to etcd pause briefly, usually for less than a second.")
        yield Consequence(Severity.INFO, _("Leadership is transferred to another member first"), text)
