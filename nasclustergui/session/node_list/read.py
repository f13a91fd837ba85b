"""Read the node list, and what belongs in it, over the connections that this workstation trusts."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import partial
from urllib.parse import urlsplit

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeService, Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.node_list.model import (
    HOST_KEY_PATTERN,
    NODE_LIST_FILE,
    ListedNode,
    NodeList,
    parse_node_list,
)


@dataclass(frozen=True)
class NodeListCopy:
    """A node's copy of the list, and its own host keys."""

    node_list: NodeList
    host_keys: tuple[str, ...]


def read_copies(nodes: SshNodes, names: Iterable[str], job: Job) -> dict[str, NodeListCopy]:
    """Read these nodes. Those that cannot be read are left out."""
    results = gather_outcomes({name: partial(_read_copy, nodes[name]) for name in names}, job)
    return {name: result for name, result in results.items() if isinstance(result, NodeListCopy)}


def _read_copy(node: Node, job: Job) -> NodeListCopy:
    command = shell(load_compact_script("machine", "node_list.sh"), NODE_LIST_FILE)
    return parse_copy(node.name, node.run(replace(command, include_in_recording=False, read_only=True), job))


def parse_copy(node: str, result: Result) -> NodeListCopy:
    tags = require_tagged_lines(node, result)
    host_keys = sorted(filter(HOST_KEY_PATTERN.fullmatch, tags.get("host_key", ())))
    return NodeListCopy(parse_node_list(tags.get("line", ())), tuple(host_keys))


def describe_node(nodes: SshNodes, profile: Profile, name: str, copy: NodeListCopy) -> ListedNode:
    """Return the node's entry. An alias is resolved, because other workstations have other SSH configurations."""
    host = nodes.route(name).target.host
    endpoint = next((url for url in profile.etcd.endpoints if endpoint_host(url) == host.lower()), "")
    services = tuple(service.value for service in NodeService if name in profile.service(service).nodes)
    return ListedNode(
        name, host, copy.host_keys, rack=nodes[name].profile.rack, etcd_endpoint=endpoint, services=services
    )


def endpoint_host(url: str) -> str:
    return urlsplit(url if "://" in url else f"//{url}").hostname or ""
