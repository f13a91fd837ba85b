"""Turn the ordered client rules of another NFS configuration into an export with the same access."""

import posixpath
from collections.abc import Iterable
from dataclasses import replace
from ipaddress import ip_network
from typing import Literal, NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NfsExport
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.nfs.validation import parse_client


class ClientRule(NamedTuple):
    """`export` has the options for these clients."""

    clients: str
    access: Literal["rw", "ro", "none"]
    export: NfsExport


def cannot_keep(setting: str) -> InvalidInput:
    return InvalidInput(_("“{setting}” cannot be kept.").format(setting=setting))


def adoption_error(name: str, cause: InvalidInput) -> InvalidInput:
    return InvalidInput(_("The export {name} cannot be adopted.").format(name=name), hint=str(cause))


def volume_location(node: ShareNode, path: str) -> tuple[str, str]:
    """Return the volume and the directory in it."""
    mount = node.mount_of(posixpath.normpath(path))
    if mount is None:
        raise InvalidInput(_("{path} is not on a GlusterFS volume.").format(path=path))
    inside = posixpath.join("/", mount.directory, posixpath.relpath(path, mount.path))
    return mount.volume, posixpath.normpath(inside).strip("/")


def merge_rules(rules: Iterable[ClientRule]) -> NfsExport:
    """Of the rules, the first that matches applies. In the result, the most specific one does."""
    reachable: dict[str, ClientRule] = {}
    for rule in rules:
        clients = parse_client(rule.clients, field="")
        if not any(_contains(earlier, clients) for earlier in reachable):
            reachable[clients] = rule
    admitted = {clients: rule for clients, rule in reachable.items() if rule.access != "none"}
    for refused in reachable.keys() - admitted.keys():
        if any(_contains(clients, refused) for clients in admitted):
            raise InvalidInput(_("The exception that refuses {clients} cannot be kept.").format(clients=refused))
    variants = {rule.export for rule in admitted.values()}
    if not variants:
        raise InvalidInput(_("It admits no client."))
    if len(variants) > 1:
        raise InvalidInput(_("Its clients differ in more than read and write access."))
    return replace(
        variants.pop(),
        read_write=tuple(clients for clients, rule in admitted.items() if rule.access == "rw"),
        read_only=tuple(clients for clients, rule in admitted.items() if rule.access == "ro"),
    )


def _contains(outer: str, inner: str) -> bool:
    if ALL_CLIENTS in (outer, inner):
        return outer == ALL_CLIENTS
    network = ip_network(inner)
    return network.network_address in ip_network(outer) and network.broadcast_address in ip_network(outer)
