"""The steps that make a machine a new agent in the place of a lost one."""

import json
import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from uuid import uuid4

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.ports import IpProtocol, PortRule
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.machines.config_copy import ConfigFile, replace_words, write_steps
from nasclustergui.machines.service_accounts import create_account_step
from nasclustergui.machines.service_catalog import ServiceDefinition, ServiceNodes
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.machines.upload import program_step
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator
from nasclustergui.subsystems.consul.checks import AgentJoined
from nasclustergui.subsystems.consul.members.plans import force_leave_step, remove_peer_step
from nasclustergui.subsystems.consul.membership.login import LoginSteps, token_steps
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState, MemberStatus
from nasclustergui.subsystems.consul.planning import instances_on
from nasclustergui.subsystems.consul.rebuild.model import PERSISTED_TOKENS_FILE, AgentRebuildFacts

_JOIN_TIMEOUT = 180.0
_WAN_GOSSIP_PORT = 8302
_AGENT_RULES = 'node {name} {{ policy = "write" }}\nservice_prefix "" {{ policy = "read" }}\n'
_DEFINES_SERVICE = re.compile(r'(^|[{,])\s*"?(services?|checks?)"?\s*[:=]?\s*[{\[]', re.MULTILINE)
_PERSISTED_AGENT_TOKEN = re.compile(r'("agent"\s*:\s*")[^"]*')


def existing_agent_steps(
    state: ConsulState,
    target: RebuildTarget,
    *,
    former: ConsulNode | None,
    current: ConsulNode,
    unit_to_start: str = "",
) -> RebuildSteps:
    """Return what is left to do for a machine that has an agent with data of its own, which is never overwritten."""
    node = target.machine.name
    if former and former.is_server and not current.is_server:
        text = _("{former} was a Consul server, but the agent on {node} is a client.")
        return left_to_administrator("consul", text.format(former=target.former.name, node=node))
    steps = list(_removal_steps(state, former)) if target.is_replacement else []
    if unit_to_start:
        steps.append(_start_step(node, unit_to_start, current.name, is_server=current.is_server))
    elif target.is_resumed:
        steps.append(wait_step(node, current.name, is_server=current.is_server))
    return RebuildSteps(RebuildStage.STORE, services=(_service_nodes(state, target),), steps=tuple(steps))


def new_agent_steps(facts: AgentRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """Copy the template, remove the lost agent, and join with a new node ID.

    A server that came back with its old ID but without its Raft log could vote against what it has acknowledged.
    """
    node = target.machine.name
    template = facts.template
    token = Secret()
    login = LoginSteps(install=())
    if facts.acl:
        token = Secret(str(uuid4()))
        rules = _AGENT_RULES.format(name=json.dumps(facts.name))
        login = token_steps(node, facts.acl, token, datacenter=facts.state.datacenter, rules=rules)
    files = list(_copied_files(facts, target, token))
    data_dir = ConfigFile(template.data_dir, mode="750", user=template.user, group=template.group, is_folder=True)
    steps = [program_step(node, facts.program, template.program)] if facts.program else []
    steps += (
        create_account_step(node, template.user, group=template.group, home=template.data_dir),
        *login.install,
        # The identity comes first, so that the machine can never start as a twin of the template.
        *write_steps(node, (data_dir, _identity_file(facts, token), *files)),
        *_removal_steps(facts.state, facts.former),
        *(replace(step, undo_text=_("Cannot be undone")) for step in login.clean_up),
        _start_step(node, template.unit, facts.name, is_server=template.member.is_server),
    )
    return RebuildSteps(
        stage=RebuildStage.STORE,
        services=(_service_nodes(facts.state, target),),
        steps=tuple(steps),
        consequences=tuple(_consequences(facts, target)),
        left_out=tuple(_lost_services(facts, files)),
    )


def _copied_files(facts: AgentRebuildFacts, target: RebuildTarget, token: Secret) -> Iterator[ConfigFile]:
    template = facts.template
    member = template.member
    addresses = {
        address: target.closest_address(address) for address in (member.address, *target.addresses[member.profile_node])
    }
    name_flag = re.compile(rf"""(-node[= ]+["']?){re.escape(member.name)}(?![\w.-])""")
    for path, file in template.files.items():
        is_own_service = _DEFINES_SERVICE.search(file.text) and path not in facts.common_paths
        if path == template.identity_path or is_own_service:
            continue
        text = name_flag.sub(lambda match: match[1] + facts.name, replace_words(file.text, addresses, in_paths=False))
        if token and path == posixpath.join(template.data_dir, PERSISTED_TOKENS_FILE):
            text = _PERSISTED_AGENT_TOKEN.sub(r"\1", text)  # It would override the configuration.
        yield replace(file, text=text).owned_by(template.user, template.group)


def _identity_file(facts: AgentRebuildFacts, token: Secret) -> ConfigFile:
    template = facts.template
    servers = (server for server in facts.state.servers if server.is_alive and server.name != facts.name)
    settings: dict[str, object] = {
        "node_name": facts.name,
        "node_id": "",
        "disable_host_node_id": True,
        "server": template.member.is_server,
        "bootstrap": False,
        "retry_join": [f"{server.address.rpartition(':')[0]}:{server.gossip_port}" for server in servers],
    }
    if template.member.is_server:  # With a value of 1, it would elect itself and found a second cluster.
        settings["bootstrap_expect"] = facts.state.bootstrap_expect if facts.state.bootstrap_expect > 1 else 0
    if token:
        settings["acl"] = {"tokens": {"agent": token.reveal()}}
    text = json.dumps(settings, indent=2) + "\n"
    return ConfigFile(template.identity_path, text, user=template.user, group=template.group)


def _removal_steps(state: ConsulState, former: ConsulNode | None) -> Iterator[Step]:
    if former is None:
        return
    if former.is_alive:
        text = _("Consul still lists {node} as alive.").format(node=former.display_name)
        raise InvalidInput(text, hint=_("Try again in a minute."))
    if former.status is MemberStatus.UNKNOWN:
        yield from (remove_peer_step(server) for server in state.servers if host_of(server.address) == former.address)
    else:
        yield force_leave_step(state, former)


def _start_step(node: str, unit: str, name: str, *, is_server: bool) -> Step:
    title = _("Start and enable {unit}").format(unit=unit)
    step = unit_step(node, title, UnitVerb.ENABLE_AND_RESTART, unit, risk=Risk.CAUTION)
    return step.with_postconditions(_has_joined(name, is_server=is_server))


def wait_step(node: str, name: str, *, is_server: bool) -> Step:
    step = Step(_("Wait for the Consul agent"), node, Command(("true",), needs_root=False), driver="nodes")
    return step.with_postconditions(_has_joined(name, is_server=is_server))


def _has_joined(name: str, *, is_server: bool) -> Postcondition:
    expected = _("{node} is a voting Consul server") if is_server else _("{node} is a Consul client")
    return AgentJoined(name, is_server).as_postcondition(
        expected.format(node=name), timeout=_JOIN_TIMEOUT, driver="consul"
    )


def _service_nodes(state: ConsulState, target: RebuildTarget) -> ServiceNodes:
    gossip_ports = {_WAN_GOSSIP_PORT, *(server.gossip_port for server in state.servers)}
    ports = (
        *(PortRule(port) for port in sorted(gossip_ports | {server.port for server in state.servers})),
        *(PortRule(port, protocol=IpProtocol.UDP) for port in sorted(gossip_ports)),
    )
    service = ServiceDefinition(key="consul", title="Consul", packages=(), units=("consul",), peer_ports=ports)
    return ServiceNodes(service, (*filter(state.node_by_profile_name, target.survivor_names), target.machine.name))


def _consequences(facts: AgentRebuildFacts, target: RebuildTarget) -> Iterator[Consequence]:
    title = _("Consul on {node} gets the configuration, certificates and tokens of {source}")
    text = _("Services that were registered through the API, or only on the lost node, must be registered again.")
    yield Consequence(
        Severity.WARN, title.format(node=target.machine.name, source=facts.template.member.profile_node), text
    )
    if target.is_replacement and facts.template.member.is_server:
        title = _("The other Consul agents may still name {node} in retry_join").format(node=target.former.name)
        yield Consequence(Severity.WARN, title, _("They can join as long as one of the listed servers runs."))


def _lost_services(facts: AgentRebuildFacts, files: Sequence[ConfigFile]) -> Iterator[Problem]:
    definitions = "".join(file.text for file in files if _DEFINES_SERVICE.search(file.text))
    instances = instances_on(facts.state, facts.former.name) if facts.former else []
    if lost := sorted({instance.name for instance in instances if json.dumps(instance.name) not in definitions}):
        title = _("Only the lost Consul agent had the definitions of these services: {services}.")
        yield rebuild_obstacle("consul", title.format(services=summarize_names(lost)), _("Register them again."))
