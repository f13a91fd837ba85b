"""The cluster's node list, its file format, and the events that change it. No I/O."""

import json
import re
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.core.profile_validation import is_host, profile_errors

NODE_LIST_FILE = "/var/lib/nascluster/node-list"
HOST_KEY_PATTERN = re.compile(r"(ssh|ecdsa)-[a-z0-9-]+ (?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?")


class NodeStatus(StrEnum):
    MEMBER = "member"
    REMOVED = "removed"
    RENAMED = "renamed"
    REPLACED = "replaced"


STEP_COMMAND = ("nasclustergui", "cluster", "node-list-step")


class NodeEvent(StrEnum):
    """What a plan records in the list. The comments give the arguments."""

    ALL = "all"  # None: all nodes that respond are recorded as this workstation knows them.
    ADDED = "added"  # The nodes that have joined or were rebuilt.
    REMOVED = "removed"  # The node.
    RENAMED = "renamed"  # The old name and the new one.
    REPLACED = "replaced"  # The same.
    MOVED = "moved"  # The old address and the new one, for each change.


@dataclass(frozen=True)
class ListedNode:
    """A node, or a name that one has had. The field names are stored.

    Attributes:
        host_keys: Its public host keys, each as "TYPE BASE64".
        successor: The name under which it continues, if it was renamed or replaced.
        services: The `NodeService` lists of the profile that name it.
    """

    name: str
    host: str
    host_keys: tuple[str, ...] = ()
    rack: str = ""
    etcd_endpoint: str = ""
    former_hosts: tuple[str, ...] = ()
    status: NodeStatus = NodeStatus.MEMBER
    successor: str = ""
    services: tuple[str, ...] = ()


@dataclass(frozen=True)
class NodeList:
    """The entries by name. Those of former nodes stay, so that an outdated profile can be told from a newer one."""

    revision: int = 0
    entries: Mapping[str, ListedNode] = field(default_factory=dict)

    def succession(self, name: str) -> list[ListedNode]:
        """Return the entry of this name, followed by those of its successors."""
        chain: list[ListedNode] = []
        while (entry := self.entries.get(name)) is not None and entry not in chain:
            chain.append(entry)
            name = entry.successor
        return chain


def format_node_list(node_list: NodeList) -> str:
    """Return the file's content. The revision has a line of its own, which the scan for services reads."""
    entries = (json.dumps(to_json_data(entry)) for _name, entry in sorted(node_list.entries.items()))
    return "".join(f"{line}\n" for line in (node_list.revision, *entries))


def parse_node_list(lines: Sequence[str]) -> NodeList:
    """Parse the file's lines. A missing or malformed list counts as empty."""
    try:
        revision = int(lines[0])
        entries: list[ListedNode] = [from_json_data(ListedNode, json.loads(line)) for line in lines[1:]]
    except AttributeError, LookupError, RecursionError, TypeError, ValueError:
        return NodeList()
    if revision < 1 or not all(map(_is_valid, entries)):
        return NodeList()
    return NodeList(revision, {entry.name: entry for entry in entries})


def _is_valid(entry: ListedNode) -> bool:
    etcd = EtcdProfile((entry.etcd_endpoint,) if entry.etcd_endpoint else ())
    profile = Profile("cluster", (NodeProfile(entry.name, entry.host, rack=entry.rack),), etcd=etcd)
    return (
        not profile_errors(profile)
        and all(map(is_host, entry.former_hosts))
        and all(map(HOST_KEY_PATTERN.fullmatch, entry.host_keys))
    )


def agreed_list(copies: Collection[NodeList]) -> NodeList:
    """Return the list that at least half of the nodes have, the newer one in a tie, or else an empty one.

    A single node therefore cannot make a list up, unless only one other responds.
    """
    counts = Counter(map(format_node_list, copies))
    common = (copy for copy in copies if 2 * counts[format_node_list(copy)] >= len(copies))
    return max(common, key=lambda copy: copy.revision, default=NodeList())


def _is_same_machine(node: ListedNode, other: ListedNode) -> bool:
    return other.status is NodeStatus.MEMBER and not set(node.host_keys).isdisjoint(other.host_keys)


def with_observed_nodes(node_list: NodeList, observed: Mapping[str, ListedNode]) -> NodeList:
    """Add unknown nodes, and update the members' host keys and endpoints.

    Former nodes do not come back and addresses stay, since the observer's profile may be outdated. It may also have
    names of its own for listed machines.
    """
    entries = dict(node_list.entries)
    for name, node in observed.items():
        entry = entries.get(name)
        if entry is None:
            if not any(_is_same_machine(node, other) for other in node_list.entries.values()):
                entries[name] = node
        elif entry.status is NodeStatus.MEMBER and node.host not in entry.former_hosts:
            endpoint = node.etcd_endpoint if node.host == entry.host else ""
            entries[name] = replace(entry, host_keys=node.host_keys, etcd_endpoint=endpoint or entry.etcd_endpoint)
    return replace(node_list, entries=entries)


def with_event(
    node_list: NodeList, observed: Mapping[str, ListedNode], profile: Profile, words: Sequence[str]
) -> NodeList:
    """Record a `NodeEvent` with its arguments. Doing so twice changes nothing. Raises InvalidInput."""
    entries = dict(node_list.entries)

    def enter(node: ListedNode, *other_hosts: str) -> None:
        previous = entries.get(node.name, node)
        hosts = {*previous.former_hosts, previous.host, *other_hosts}
        entries[node.name] = replace(node, former_hosts=tuple(sorted(hosts - {node.host})))

    def retire(name: str, status: NodeStatus, successor: str = "") -> ListedNode:
        known = profile.node(name)
        entry = entries.get(name) or ListedNode(name, known.host if known else name)
        entries[name] = replace(entry, status=status, successor=successor, host_keys=(), etcd_endpoint="")
        return entry

    def require(name: str) -> ListedNode:
        if name not in observed:
            raise InvalidInput(_("{node} is not responding.").format(node=name))
        return observed[name]

    match tuple(words):
        case (NodeEvent.ALL,):
            for name, node in observed.items():
                if name in entries and entries[name].status is NodeStatus.MEMBER:
                    enter(node)
        case (NodeEvent.ADDED, *names):
            for name in names:
                enter(require(name))
        case (NodeEvent.REMOVED, name):
            retire(name, NodeStatus.REMOVED)
        case (NodeEvent.RENAMED, old, new):
            former = retire(old, NodeStatus.RENAMED, new)
            enter(replace(require(old), name=new), *former.former_hosts)
        case (NodeEvent.REPLACED, old, new):
            retire(old, NodeStatus.REPLACED, new)
            enter(require(new))
        case (NodeEvent.MOVED, *addresses) if len(addresses) % 2 == 0:
            old_addresses = dict(zip(addresses[1::2], addresses[::2], strict=True))
            for node in observed.values():
                if node.host in old_addresses:
                    enter(node, old_addresses[node.host])
        case _:
            raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join(words)))
    return replace(node_list, entries=entries)
