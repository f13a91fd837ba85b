"""Restore the Consul login of the machine's services, and its heartbeat if Consul is the cluster's store."""

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat.commands import install_steps, read_heartbeat
from nasclustergui.machines.heartbeat.model import HeartbeatSettings
from nasclustergui.session.session import Session
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget
from nasclustergui.subsystems.consul.membership.login import login_steps, revoke_steps
from nasclustergui.subsystems.consul.membership.read import read_machine_facts, read_node_facts
from nasclustergui.subsystems.consul.subsystem import CONSUL


def read_consul_login_steps(session: Session, target: RebuildTarget, job: Job) -> RebuildSteps:
    """Return what is missing, if the survivors have such logins. The steps need the agent. Raises NasError."""
    manager = session.require_manager(CONSUL)
    name = target.machine.name
    facts = read_machine_facts(read_node_facts(manager, name, job), session.nodes[name], target.machine.addresses, job)
    if facts.error:
        raise NasError(facts.error)
    former = read_node_facts(manager, target.former.name, job) if target.is_replacement else facts
    agent = former.agent or facts.agent
    survivors = (read_machine_facts(facts, session.nodes[other], (), job) for other in target.survivor_names)
    if not (agent or facts.is_cluster_store) or not any(survivor.has_login_file for survivor in survivors):
        return RebuildSteps()
    heartbeat = read_heartbeat(session.nodes[name], job)
    is_complete = facts.has_login_file and (heartbeat.running or not facts.is_cluster_store)
    if is_complete and not (target.is_resumed or target.is_replacement):
        return RebuildSteps()
    login = login_steps(facts)
    steps = list(login.install)
    if facts.is_cluster_store:
        default_role = NodeRole.MANAGER if agent and agent.is_server else NodeRole.WORKER
        role = require_node(session.profile, target.former.name).role or default_role.value
        settings = HeartbeatSettings(name, target.machine.address, role, endpoints=(), store=StoreKind.CONSUL)
        steps += install_steps(name, settings, heartbeat)
    steps += login.clean_up
    if target.is_replacement:
        steps += revoke_steps(former)
    return RebuildSteps(RebuildStage.STORE, packages=("python3",), steps=tuple(steps))
