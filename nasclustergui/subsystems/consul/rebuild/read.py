"""Find out which agent the node had, and read a surviving one as the template."""

import json
import posixpath
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing, suppress
from functools import partial

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.profile import ConsulProfile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.program_copy import find_program_to_copy
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.unit_files import ServiceStartConfig, read_service_start_config
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildSteps, RebuildTarget
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator
from nasclustergui.subsystems.consul.agent_config import all_tls_files, config_paths, parse_flags, read_settings
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.membership.read import policy_name, read_acl
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState, MemberStatus
from nasclustergui.subsystems.consul.planning import require_leader
from nasclustergui.subsystems.consul.rebuild.model import PERSISTED_TOKENS_FILE, AgentRebuildFacts, SurvivingAgent
from nasclustergui.subsystems.consul.rebuild.plans import existing_agent_steps, new_agent_steps

# After a key rotation, only the keyrings have the gossip key that is in use.
_DATA_FILES = ("serf/local.keyring", "serf/remote.keyring", PERSISTED_TOKENS_FILE)
_IDENTITY_FLAGS = frozenset({"bootstrap", "dev", "hcl", "node-id"})


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    with closing(ConsulManager(cluster)) as manager:
        state = manager.read_datacenter("", job)
        require_leader(state)
        if not state.can_read_all_nodes:
            raise InvalidInput(_("The Consul token may not read all nodes."))
        former = _find_member(state, target.former)
        needs_agent = (
            target.former.name in cluster.profile.consul.nodes
            or cluster_store_kind(cluster.profile) is StoreKind.CONSUL
        )
        if former is None and not needs_agent and not target.is_resumed:
            return RebuildSteps()
        current = _find_member(state, target.machine)
        is_running = "pid" in describe_process(cluster.nodes[target.machine.name], job)
        if current and current.is_alive and is_running:
            return existing_agent_steps(state, target, former=former, current=current)
        return _read_missing_agent(manager, state, target, job, had_agent=needs_agent or former is not None)


def _read_missing_agent(
    manager: ConsulManager, state: ConsulState, target: RebuildTarget, job: Job, *, had_agent: bool
) -> RebuildSteps:
    nodes = manager.cluster.nodes
    machine = nodes[target.machine.name]
    former = _find_member(state, target.former)
    agents = _read_survivors(manager.cluster, state, target, job)
    earlier = _read_earlier_identity(machine, agents, job)
    if not had_agent and earlier is None:
        return RebuildSteps()
    identity = earlier or _derive_identity(state, target, former)
    template = next(
        (agent for agent in agents if agent.is_copyable and agent.member.is_server == identity.is_server), None
    )
    if template is None:
        reason = _("No other node has a Consul agent of the same role whose configuration can be copied.")
        return left_to_administrator("consul", reason)
    if read_files(machine, [posixpath.join(template.data_dir, "node-id")], job):
        current = _find_member(state, target.machine) or earlier
        if current is None:
            text = _("{node} has the data of a Consul agent that this datacenter does not know.")
            hint = _("Start that agent if it belongs here. Otherwise stop it and move {path} away.")
            raise InvalidInput(text.format(node=machine.name), hint=hint.format(path=template.data_dir))
        return existing_agent_steps(state, target, former=former, current=current, unit_to_start=template.unit)
    policy = policy_name(state.datacenter, f"{machine.name}_agent")
    source = nodes[template.member.profile_node]
    facts = AgentRebuildFacts(
        state=state,
        former=former,
        name=identity.name,
        template=template,
        common_paths=frozenset(template.files).intersection(*(agent.files for agent in agents)),
        program=find_program_to_copy(source, template.program, machine, template.program, job),
        acl=read_acl(manager.client, policy, job) if state.token_access.acls_enabled else None,
    )
    return new_agent_steps(facts, target)


def _find_member(state: ConsulState, node: NodeIdentity) -> ConsulNode | None:
    """Return the node's agent. A server that the gossip pool has forgotten can still be a Raft peer."""
    members = [member for member in state.nodes if member.status is not MemberStatus.UNKNOWN]
    members.sort(key=lambda member: not member.is_alive)
    members += (ConsulNode(server.name, host_of(server.address), is_server=True) for server in state.servers)
    return next(
        (member for member in members if node.is_known_as(member.address) or node.is_known_as(member.name)), None
    )


def _derive_identity(state: ConsulState, target: RebuildTarget, former: ConsulNode | None) -> ConsulNode:
    is_server = former.is_server if former else len(state.servers) < state.bootstrap_expect
    name = former.name if former and not target.is_replacement else target.machine.name
    return ConsulNode(name, address="", is_server=is_server)


def _read_earlier_identity(machine: Node, agents: Iterable[SurvivingAgent], job: Job) -> ConsulNode | None:
    """Return the name and role that an interrupted run chose before it made Consul forget the lost agent."""
    for file in read_files(machine, {agent.identity_path for agent in agents if agent.is_copyable}, job).values():
        with suppress(ValueError, LookupError, TypeError):
            settings = json.loads(file.text)
            return ConsulNode(settings["node_name"], address="", is_server=settings["server"])
    return None


def describe_process(node: Node, job: Job) -> dict[str, list[str]]:
    command = shell(load_compact_script("consul", "agent.sh")).as_side_effect_free()
    return require_tagged_lines(node.name, node.run(command, job))


def _read_survivors(cluster: Cluster, state: ConsulState, target: RebuildTarget, job: Job) -> list[SurvivingAgent]:
    members = [member for member in state.nodes if member.is_alive and member.profile_node in target.survivor_names]
    agents = gather_or_raise({member.name: partial(_read_agent, cluster, member) for member in members}, job)
    return [agent for agent in agents.values() if agent]


def _read_agent(cluster: Cluster, member: ConsulNode, job: Job) -> SurvivingAgent | None:
    node = cluster.nodes[member.profile_node]
    process = describe_process(node, job)
    if "unit" not in process:
        return None
    start = read_service_start_config(node, process["unit"][0], job)
    if "agent" not in start.argv:  # A wrapper script starts it.
        return None
    settings = read_settings(node, int(process["pid"][0]), start.argv, job)
    data_dir = posixpath.normpath(settings.get("data_dir", ""))
    paths = [*process.get("file", ()), *referenced_paths(start, settings, cluster.profile.consul)]
    data_files = [posixpath.join(data_dir, name) for name in _DATA_FILES]
    # A data directory inside the configuration would be copied with it, including the node ID and the Raft log.
    has_plain_paths = all(map(posixpath.isabs, (start.argv[0], data_dir, *paths))) and not any(
        f"{data_dir}/".startswith(f"{path}/") for path in paths
    )
    config_dir = _overriding_directory(start.argv)
    return SurvivingAgent(
        member=member,
        unit=process["unit"][0],
        program=start.argv[0],
        user=start.setting("User") or "root",
        group=start.setting("Group") or process["group"][0],
        config_dir=config_dir,
        data_dir=data_dir,
        files=read_files(node, (*paths, *data_files), job) if has_plain_paths else {},
        is_copyable=has_plain_paths and bool(config_dir),
    )


def referenced_paths(start: ServiceStartConfig, settings: Mapping[str, str], profile: ConsulProfile) -> list[str]:
    """Return an agent's environment files, configuration and certificates."""
    candidates = (
        *(path.removeprefix("-") for path in start.settings.get("EnvironmentFile", ())),
        *config_paths(start.argv),
        *(path for files in all_tls_files(settings) for path in files),
        *(profile.ca_file, profile.cert_file, profile.key_file),
    )
    return [posixpath.normpath(path) for path in candidates if path]


def _overriding_directory(argv: Sequence[str]) -> str:
    """Return the directory whose last file decides the agent's identity, or "" if its command line does."""
    flags = parse_flags(argv)
    sources = [(name, value) for name, value in flags if name in ("config-dir", "config-file")]
    if not sources or ("bootstrap-expect", "1") in flags or not _IDENTITY_FLAGS.isdisjoint(dict(flags)):
        return ""
    name, path = sources[-1]
    return posixpath.normpath(path) if name == "config-dir" else ""
