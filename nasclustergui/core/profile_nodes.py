"""The edits of a profile that add a node, or put one in the place of another. Each can be repeated."""

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import replace_addresses
from nasclustergui.core.profile import (
    NodeProfile,
    NodeService,
    Profile,
    ServerKind,
    with_node,
    with_role,
    with_server,
    with_service_nodes,
    without_node,
)


def require_node(profile: Profile, name: str) -> NodeProfile:
    node = profile.node(name)
    if node is None:
        raise InvalidInput(_("There is no node {node} in the profile.").format(node=name), field="name")
    return node


def with_copied_node(profile: Profile, old: str, new: str, host: str) -> Profile:
    """Add a node with the SSH settings, rack and role of another. Raises InvalidInput."""
    existing = profile.node(new)
    if existing is None:
        return with_node(profile, replace(require_node(profile, old), name=new, host=host))
    if existing.host != host:
        text = _("{node} is already in the profile, with the address {host}.")
        raise InvalidInput(text.format(node=new, host=existing.host), field="host")
    return profile


def node_like_others(profile: Profile, name: str, host: str, rack: str) -> NodeProfile:
    """Return a new node with the SSH settings that all nodes of the profile have in common."""
    logins = {replace(node, name=name, host=host, rack=rack, role="") for node in profile.nodes}
    return logins.pop() if len(logins) == 1 else NodeProfile(name, host, rack=rack)


def with_added_node(profile: Profile, name: str, host: str, rack: str) -> Profile:
    """Add a node that is reached like the others. Raises InvalidInput."""
    if profile.node(name) is not None:
        return with_copied_node(profile, name, name, host)
    return with_node(profile, node_like_others(profile, name, host, rack))


def with_replaced_node(profile: Profile, old: str, new: str) -> Profile:
    """Remove a node, and give its role and its place in all lists to another. Raises InvalidInput."""
    require_node(profile, new)
    former = profile.node(old)
    if former is None or old == new:
        return profile

    def renamed(names: Iterable[str]) -> tuple[str, ...]:
        return tuple(dict.fromkeys(new if name == old else name for name in names))

    for service in NodeService:
        profile = with_service_nodes(profile, service, renamed(profile.service(service).nodes))
    for kind in ServerKind:
        if profile.server(kind).node == old:
            profile = with_server(profile, kind, replace(profile.server(kind), node=new))
    profile = replace(profile, balancers=renamed(profile.balancers))
    return without_node(with_role(profile, new, former.role), old)


def with_renamed_node(profile: Profile, old: str, new: str) -> Profile:
    """Rename a node, which keeps its place in all lists. Raises InvalidInput."""
    if profile.node(old) is None and profile.node(new) is not None:
        return profile
    nodes = tuple(replace(node, name=new) if node.name == old else node for node in profile.nodes)
    with_both = with_node(profile, replace(require_node(profile, old), name=new))
    return replace(with_replaced_node(with_both, old, new), nodes=nodes)


def with_changed_address(profile: Profile, old: str, new: str) -> Profile:
    """Replace an IPv4 address in the hosts, jump hosts and URLs."""

    def changed(text: str) -> str:
        return replace_addresses(text, {old: new})

    for kind in ServerKind:
        profile = with_server(profile, kind, replace(profile.server(kind), url=changed(profile.server(kind).url)))
    nodes = tuple(replace(node, host=changed(node.host), jump=changed(node.jump)) for node in profile.nodes)
    endpoints = tuple(dict.fromkeys(map(changed, profile.etcd.endpoints)))
    return replace(profile, nodes=nodes, etcd=replace(profile.etcd, endpoints=endpoints))
