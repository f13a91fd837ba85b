"""Compare this workstation's profile and known host keys with the cluster's node list. Reads only local files."""

from base64 import b64decode
from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import Enum, auto

from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.profile_nodes import node_like_others
from nasclustergui.remote.ssh.host_keys import SSH_PORT, fingerprint, host_token
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import SshConfig
from nasclustergui.session.node_list.model import ListedNode, NodeList, NodeStatus


class ChangeKind(Enum):
    """In the order in which changes are applied, so that names and addresses are free before they are used again."""

    REMOVED = auto()
    RENAMED = auto()
    REPLACED = auto()
    MOVED = auto()
    NEW_HOST_KEY = auto()
    ADDED = auto()


@dataclass(frozen=True)
class NodeChange:
    """Something that has happened to the cluster's nodes, and that this workstation has missed.

    Attributes:
        node: The node as the profile has it, or will have it if it was added.
        entry: What the list says of it now, or of its successor.
        known_hosts_name: The name under which the entry's host keys are to be stored, or "" if none are needed.
    """

    kind: ChangeKind
    node: NodeProfile
    entry: ListedNode
    known_hosts_name: str = ""

    @property
    def description(self) -> str:
        text = {
            ChangeKind.REMOVED: _("{node} was removed."),
            ChangeKind.RENAMED: _("{node} was renamed to {name}."),
            ChangeKind.REPLACED: _("{node} was replaced by {name} at {host}."),
            ChangeKind.MOVED: _("{name} has moved to {host}."),
            ChangeKind.NEW_HOST_KEY: _("{name} has a host key that this workstation does not know."),
            ChangeKind.ADDED: _("{name} was added at {host}."),
        }[self.kind]
        return text.format(node=self.node.name, name=self.entry.name, host=self.entry.host)


def key_fingerprints(entry: ListedNode) -> list[str]:
    return [fingerprint(b64decode(key.partition(" ")[2])) for key in entry.host_keys]


def find_changes(nodes: SshNodes, profile: Profile, node_list: NodeList) -> tuple[NodeChange, ...]:
    """Return what the list says has changed. A node that the list does not mention is left alone. Raises NasError."""
    comparison = _Comparison(nodes, profile, node_list)
    changes = [change for node in profile.nodes for change in comparison.changes_of(node)]
    changes += comparison.additions()
    return tuple(sorted(changes, key=lambda change: change.kind.value))


class _Comparison:
    def __init__(self, nodes: SshNodes, profile: Profile, node_list: NodeList) -> None:
        self._nodes = nodes
        self._profile = profile
        self._list = node_list
        self._config = SshConfig(profile.ssh)

    def changes_of(self, node: NodeProfile) -> Iterator[NodeChange]:
        succession = self._list.succession(node.name)
        if not succession:
            return
        *formers, entry = succession
        if entry.status is not NodeStatus.MEMBER or (formers and self._profile.node(entry.name)):
            yield NodeChange(ChangeKind.REMOVED, node, entry)
            return
        if any(former.status is NodeStatus.REPLACED for former in formers):
            yield self._change_with_keys(ChangeKind.REPLACED, node, entry)
            return
        if formers:
            yield NodeChange(ChangeKind.RENAMED, node, entry)
        if node.host in entry.former_hosts and is_ip_address(node.host) and is_ip_address(entry.host):
            yield self._change_with_keys(ChangeKind.MOVED, node, entry)
        elif name := self._name_of_refused_key(node, entry):
            yield NodeChange(ChangeKind.NEW_HOST_KEY, node, entry, name)

    def additions(self) -> Iterator[NodeChange]:
        known = {entry.name for node in self._profile.nodes for entry in self._list.succession(node.name)}
        for entry in self._list.entries.values():
            if entry.status is NodeStatus.MEMBER and entry.name not in known and not self._has_other_name(entry):
                node = node_like_others(self._profile, entry.name, entry.host, entry.rack)
                yield self._change_with_keys(ChangeKind.ADDED, node, entry)

    def _has_other_name(self, entry: ListedNode) -> bool:
        """Return whether the profile has the machine under a name of this administrator's own choice."""
        for node in self._profile.nodes:
            if node.name not in self._list.entries:
                hop = self._config.route(node).target
                known = self._nodes.host_keys(hop).fingerprints(hop.known_hosts_name, hop.port, hop.has_host_key_alias)
                if hop.host == entry.host or not known.isdisjoint(key_fingerprints(entry)):
                    return True
        return False

    def _change_with_keys(self, kind: ChangeKind, node: NodeProfile, entry: ListedNode) -> NodeChange:
        hop = self._config.route(replace(node, host=entry.host)).target
        name = host_token(hop.known_hosts_name, SSH_PORT if hop.has_host_key_alias else hop.port)
        return NodeChange(kind, node, entry, name if entry.host_keys else "")

    def _name_of_refused_key(self, node: NodeProfile, entry: ListedNode) -> str:
        """Return the node's name in known_hosts if it was refused for a key that the list has, otherwise "".

        A key that works is never exchanged, since the list may be older than a reinstallation.
        """
        error = self._nodes.link_info(node.name).error if node.name in self._nodes else None
        if not isinstance(error, HostKeyChanged | HostKeyUnknown) or error.jump_host or not error.key_base64:
            return ""
        return error.host if fingerprint(b64decode(error.key_base64)) in key_fingerprints(entry) else ""
