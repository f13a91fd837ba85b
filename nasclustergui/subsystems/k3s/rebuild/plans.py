"""The steps that delete a lost Kubernetes node and let the machine join in its place."""

import json
import re
import shlex
from collections.abc import Iterator
from dataclasses import asdict, replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.plan import Consequence, Risk, Step, as_bookkeeping
from nasclustergui.core.ports import PortRule
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.config_copy import ConfigFile, write_steps
from nasclustergui.machines.files import NO_BACKUP, files_deleted_postcondition, replace_file_step
from nasclustergui.machines.service_catalog import ETCD_CLIENT_PORT, ETCD_PEER_PORT, K3S, ServiceNodes
from nasclustergui.machines.upload import program_step
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator
from nasclustergui.subsystems.k3s.commands import DRIVER, kubectl_command
from nasclustergui.subsystems.k3s.deletion.plans import delete_step
from nasclustergui.subsystems.k3s.hosts.checks import KubeletResponds
from nasclustergui.subsystems.k3s.hosts.model import (
    AGENT_UNIT,
    DEFAULT_CONFIG_FILE,
    GENERATED_CONFIG_HEADER,
    SERVER_UNIT,
    Datastore,
)
from nasclustergui.subsystems.k3s.hosts.plans import START_TIMEOUT_SECONDS, api_is_ready, untested_plan_warning
from nasclustergui.subsystems.k3s.install.model import AGENT_TOKEN_FILE, K3S_BINARY_PATH
from nasclustergui.subsystems.k3s.install.plans import (
    packet_filter_warning,
    require_default_route,
    start_step,
    token_step,
)
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode
from nasclustergui.subsystems.k3s.rebuild.model import CONFIG_FOLDER, LOST_NODE_FILE, K3sRebuildFacts, LostKubeNode
from nasclustergui.subsystems.k3s.redaction import format_yaml

_SERVER_TOKEN_FILE = f"{CONFIG_FOLDER}/server-token"
EMBEDDED_ETCD = replace(K3S, peer_ports=(PortRule(first=ETCD_CLIENT_PORT, last=ETCD_PEER_PORT),))
_AUTOMATIC_LABEL = re.compile(
    r"(beta\.|node\.)?kubernetes\.io/(arch|os|hostname|instance-type)|node-role\.kubernetes\.io/(control-plane|master|etcd)"
    r"|(k3s\.io|feature\.node\.kubernetes\.io)/.*"
)
_AUTOMATIC_TAINTS = ("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")


def describe_lost_node(state: K3sState, node: KubeNode) -> LostKubeNode:
    taints = (taint for taint in node.taints if not taint.name.startswith(_AUTOMATIC_TAINTS))
    claims = (
        claim for claim in state.claims if state.nodes_for_claim(claim.namespace, claim.name) == frozenset({node.name})
    )
    return LostKubeNode(
        name=node.name,
        uid=node.uid,
        address=next(filter(is_ip_address, node.addresses), ""),
        is_server=node.is_server,
        is_etcd_member=node.is_etcd_member,
        cordoned=node.cordoned,
        labels={key: value for key, value in node.labels.items() if not _AUTOMATIC_LABEL.fullmatch(key)},
        taints=tuple(f"{taint.name}={taint.value}:{taint.effect}" for taint in taints),
        local_claims=tuple(claim.ref.full_name for claim in claims),
    )


def joining_steps(facts: K3sRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """Raises InvalidInput if the machine cannot run K3s."""
    lost = facts.lost
    node = target.machine.name
    name = target.machine.hostname.lower() if target.is_replacement else lost.name
    require_default_route(facts.machine)
    if any(other.name == name and other.uid != lost.uid and other.profile_node != node for other in facts.state.nodes):
        raise InvalidInput(_("Several nodes have the host name {name}. K3s needs unique names.").format(name=name))
    unit = SERVER_UNIT if lost.runs_server else AGENT_UNIT
    token_file = _SERVER_TOKEN_FILE if lost.runs_server else AGENT_TOKEN_FILE
    title = _("Save the role and labels of {node}").format(node=lost.name)
    steps = [
        as_bookkeeping(
            replace_file_step(node, title, LOST_NODE_FILE, json.dumps(asdict(lost)) + "\n", backup_suffix=NO_BACKUP)
        )
    ]
    if facts.program:
        steps.append(program_step(node, facts.program, K3S_BINARY_PATH))
    steps += (
        *write_steps(node, (*facts.template.files, _config_file(facts, name, token_file), *_unit_files(facts, unit))),
        token_step(node, token_file, facts.token),
        *_removal_steps(facts.state, lost),
        start_step(
            replace(facts.machine, host=replace(facts.machine.host, kube_node_name=name)), unit, facts.server.name
        ),
        *_label_steps(facts.state, lost, name),
        _final_step(node, name, lost),
    )
    return RebuildSteps(
        services=tuple(_service_nodes(facts, target)),
        steps=tuple(steps),
        consequences=tuple(_consequences(facts, target)),
        left_out=tuple(_lost_volumes(lost)),
    )


def joined_node_steps(state: K3sState, target: RebuildTarget, lost: LostKubeNode, current: KubeNode) -> RebuildSteps:
    """Return what is left to do for a machine that is a ready node."""
    node = target.machine.name
    if lost.runs_server and not (current.is_server or current.is_etcd_member):
        text = _("{former} was a K3s server, but {node} is an agent.")
        return left_to_administrator(DRIVER, text.format(former=target.former.name, node=node))
    steps = list(_label_steps(state, lost, current.name))
    if current.name != lost.name:
        steps += _removal_steps(state, lost)
    return RebuildSteps(steps=(*steps, _final_step(node, current.name, lost)), left_out=tuple(_lost_volumes(lost)))


def _config_file(facts: K3sRebuildFacts, name: str, token_file: str) -> ConfigFile:
    server = facts.server
    host = f"[{server.address}]" if ":" in server.address else server.address
    shared = facts.template.settings
    settings: dict[str, object] = {key: values[0] if len(values) == 1 else values for key, values in shared.items()}
    settings |= {"node-name": name, "node-ip": facts.machine.address, "token-file": token_file}
    if not facts.lost.runs_server or server.host.datastore is not Datastore.EXTERNAL:
        settings["server"] = f"https://{host}:{server.host.api_port}"
    if facts.flannel_interface:
        settings["flannel-iface"] = facts.flannel_interface
    if facts.lost.taints:  # They must be there before the first pod is scheduled.
        settings["node-taint"] = list(facts.lost.taints)
    return ConfigFile(DEFAULT_CONFIG_FILE, GENERATED_CONFIG_HEADER + format_yaml(settings))


def _unit_files(facts: K3sRebuildFacts, unit: str) -> Iterator[ConfigFile]:
    path = f"/etc/systemd/system/{unit}.service"
    if environment := facts.template.environment:
        yield ConfigFile(
            f"{path}.env", "".join(f"{name}={shlex.quote(value)}\n" for name, value in environment.items())
        )
        yield ConfigFile(f"{path}.d/environment.conf", f"[Service]\nEnvironmentFile={path}.env\n", mode="644")
    role = "server" if facts.lost.runs_server else "agent"
    yield ConfigFile(path, resource_text("k3s", "k3s.service").format(role=role), mode="644")


def _kubectl_step(state: K3sState, title: str, *arguments: str, risk: Risk = Risk.SAFE) -> Step:
    return Step(title, state.queried_server, kubectl_command(*arguments), driver=DRIVER, risk=risk)


def _removal_steps(state: K3sState, lost: LostKubeNode) -> Iterator[Step]:
    """K3s removes a server's etcd member when its Node is deleted. It does not always delete the node's password."""
    existing = next((node for node in state.nodes if node.name == lost.name), None)
    if existing and existing.uid != lost.uid:  # The machine has already registered under this name.
        return
    if existing:
        yield delete_step(state, existing)
    title = _("Delete the K3s node password of {node}").format(node=lost.name)
    secret = f"secret/{lost.name}.node-password.k3s"
    yield _kubectl_step(
        state, title, "delete", secret, "--namespace=kube-system", "--ignore-not-found", risk=Risk.CAUTION
    )


def _label_steps(state: K3sState, lost: LostKubeNode, name: str) -> Iterator[Step]:
    if lost.cordoned:
        yield _kubectl_step(state, _("Cordon {node}").format(node=name), "cordon", name)
    if lost.labels:  # The kubelet may not set all labels itself.
        labels = (f"{key}={value}" for key, value in lost.labels.items())
        title = _("Restore the labels of {node}").format(node=name)
        yield _kubectl_step(state, title, "label", "--overwrite", f"node/{name}", *labels)


def _final_step(node: str, name: str, lost: LostKubeNode) -> Step:
    title = _("Delete {object}").format(object=LOST_NODE_FILE)
    expected = _("{node} is a ready node of the K3s cluster").format(node=node)
    step = Step(title, node, Command(("rm", "-f", LOST_NODE_FILE)), driver="nodes").with_postconditions(
        files_deleted_postcondition(LOST_NODE_FILE),
        KubeletResponds(name).as_postcondition(expected, timeout=START_TIMEOUT_SECONDS, driver=DRIVER),
    )
    return step.with_postconditions(api_is_ready(node)) if lost.is_server else step


def _service_nodes(facts: K3sRebuildFacts, target: RebuildTarget) -> Iterator[ServiceNodes]:
    members = [node for node in facts.state.nodes if node.profile_node in target.survivor_names]
    yield ServiceNodes(K3S, (*(node.profile_node for node in members), target.machine.name))
    if facts.lost.is_etcd_member:
        yield ServiceNodes(
            EMBEDDED_ETCD, (*(node.profile_node for node in members if node.is_etcd_member), target.machine.name)
        )


def _consequences(facts: K3sRebuildFacts, target: RebuildTarget) -> Iterator[Consequence]:
    yield untested_plan_warning()
    yield packet_filter_warning()
    title = _("{node} joins K3s as a new node, with settings from {source}")
    text = _("Labels and taints are kept. Annotations, and pods without a controller, are not.")
    yield Consequence(Severity.WARN, title.format(node=target.machine.name, source=facts.template.node), text)
    if target.is_replacement and facts.lost.is_server:
        title = _("Other K3s nodes and kubeconfig files may still name {node} as their server")
        yield Consequence(Severity.WARN, title.format(node=target.former.name))


def _lost_volumes(lost: LostKubeNode) -> Iterator[Problem]:
    if lost.local_claims:
        title = _("The data of these volume claims existed only on {node}: {names}.")
        advice = _("Their pods may start with empty volumes or stay pending. Scale them down until the data is back.")
        yield rebuild_obstacle(DRIVER, title.format(node=lost.name, names=summarize_names(lost.local_claims)), advice)
