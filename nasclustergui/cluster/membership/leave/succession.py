"""Keep three etcd members when a manager leaves, by promoting a worker first."""

from collections.abc import Collection

from nasclustergui.cluster.membership.leave.model import EtcdSuccession
from nasclustergui.cluster.setup.description import RECOMMENDED_MANAGERS
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.machines.heartbeat.commands import read_heartbeats
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.node_roles.certificates import default_certificate_choice, with_resolved_passphrase
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, plan_promote
from nasclustergui.subsystems.etcd.node_roles.read import read_promotion_candidate, read_registered_role
from nasclustergui.subsystems.etcd.subsystem import ETCD


def choose_successor(demotion: DemotionCandidate, profile: Profile, drained_nodes: Collection[str]) -> str:
    """Return the node whose promotion is needed or unfinished, or "". No I/O."""
    state = demotion.state
    if demotion.member is None or demotion.member.is_learner:
        return ""
    voters = {member.node for member in state.members if not member.is_learner and member.id != demotion.member.id}
    is_unfinished = (node.name for node in profile.nodes if node.name in voters and node.role == NodeRole.WORKER)
    if len(voters) >= RECOMMENDED_MANAGERS:
        return next(is_unfinished, "")
    learners = [member.node for member in state.members if member.is_learner and member.node]
    registered = {registration.name for registration in state.registrations}
    workers = (node.name for node in profile.nodes if node.role != NodeRole.COMPUTE_ONLY and node.name in registered)
    excluded = {demotion.node, *voters, *drained_nodes}
    return next((name for name in (*learners, *workers) if name not in excluded), "")


def read_succession(
    session: Session, demotion: DemotionCandidate, drained_nodes: Collection[str], job: Job
) -> EtcdSuccession | None:
    """Prepare the promotion, which asks for the passphrase of the CA. Without a stored CA, there is none."""
    successor = choose_successor(demotion, session.profile, drained_nodes)
    choice = default_certificate_choice(session.profile)
    if not successor or not choice.ca_key:
        return None
    store = session.require_manager(ETCD).store()
    try:
        choice = with_resolved_passphrase(choice, session.credentials)
        candidate = read_promotion_candidate(store, successor, job, choice)
        plan = plan_promote(candidate, read_registered_role(store, successor, job), session.profile)
    except InvalidInput as error:
        return EtcdSuccession(successor, obstacle=error.message_with_hint)
    heartbeats = read_heartbeats(session.nodes, [name for name in session.nodes if name != demotion.node], job)
    running = (name for name, status in heartbeats.items() if isinstance(status, HeartbeatStatus) and status.running)
    return EtcdSuccession(
        successor,
        plan.steps,
        client_url=candidate.client_url,
        heartbeat_nodes=tuple(running),
        firewall_rules=candidate.firewall_changes.missing_rules,
    )
