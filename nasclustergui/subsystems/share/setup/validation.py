"""Reject a setup that would not work, or that would damage an existing Samba server. All raise InvalidInput."""

import re
from collections.abc import Collection, Sequence
from ipaddress import IPv4Address, IPv4Interface

from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.shares import parse_smb_bool
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbNodeFacts, SmbSetupFacts

MAX_ADDRESSES = 64
_NETBIOS_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,14}")


def split_addresses(text: str) -> tuple[str, ...]:
    return tuple(re.findall(r"[^\s,;]+", text))


def parse_addresses(texts: Sequence[str]) -> tuple[IPv4Address, ...]:
    """Parse the floating addresses, and drop their prefix lengths."""
    if not 0 < len(texts) <= MAX_ADDRESSES:
        raise InvalidInput(_("Enter 1 to {limit} floating addresses.").format(limit=MAX_ADDRESSES), field="addresses")
    addresses = []
    for text in texts:
        try:
            address = IPv4Interface(text).ip
        except ValueError:
            raise InvalidInput(_("“{value}” is not an IPv4 address.").format(value=text), field="addresses") from None
        if address in addresses:
            raise InvalidInput(_("“{value}” is listed twice.").format(value=text), field="addresses")
        addresses.append(address)
    return tuple(addresses)


def check_spec(facts: SmbSetupFacts, spec: SmbClusterSpec) -> None:
    """Check what does not depend on a single node."""
    if not spec.volume and not spec.has_lock_in_ceph:
        raise InvalidInput(_("Select a volume for CTDB's cluster lock."), field="volume")
    if spec.volume and (spec.volume not in facts.volumes or not facts.volumes[spec.volume].is_started):
        raise InvalidInput(_("There is no started volume named {name}.").format(name=spec.volume), field="volume")
    for field, name in (("name", spec.name), ("workgroup", spec.workgroup)):
        if not _NETBIOS_NAME.fullmatch(name):
            hint = _("Use up to 15 letters from A to Z, digits, hyphens, underscores and dots.")
            raise InvalidInput(_("“{name}” is not a NetBIOS name.").format(name=name), field=field, hint=hint)
    for address in parse_addresses(spec.addresses):
        for node in facts.nodes.values():
            if str(address) in node.all_addresses and not _is_public_address(node, address):
                text = _("{address} is in use on {node}.").format(address=address, node=node.name)
                raise InvalidInput(text, field="addresses", hint=_("Choose an unused address."))


def _is_public_address(node: SmbNodeFacts, address: IPv4Address) -> bool:
    return any(entry.startswith(f"{address}/") for entry in node.ctdb.addresses)


def check_same_cluster(existing: SmbClusterSpec, spec: SmbClusterSpec) -> None:
    def identity(cluster: SmbClusterSpec) -> tuple[object, ...]:
        addresses = {address.partition("/")[0] for address in cluster.addresses}
        return cluster.volume, addresses, cluster.name.upper(), cluster.workgroup.upper()

    if identity(existing) != identity(spec):
        hint = _("To add nodes, give only their names.")
        raise NameTaken(_("Clustered SMB is already set up with other settings."), hint=hint)


def check_can_grow(facts: SmbSetupFacts, joining: Sequence[SmbNodeFacts]) -> None:
    """Check that the nodes file can be changed on all members, which must agree on it."""
    first = facts.ctdb_members[0]
    if not first.ctdb.is_managed_by_app:
        hint = _("Add nodes in the way that the others were set up.")
        raise InvalidInput(_("CTDB was not set up by this application."), field="nodes", hint=hint)
    available = {node.private_address for node in (*facts.ctdb_members, *joining)}
    if missing := [address for address in first.ctdb.private_addresses if address not in available]:
        text = _("These CTDB nodes are unreachable or not set up: {nodes}.").format(nodes=", ".join(missing))
        raise InvalidInput(text, field="nodes")
    if "ctdb" not in first.active_units or not first.samba.is_valid:
        raise InvalidInput(_("CTDB must be running before nodes can be added."), field="nodes")
    if any(member.private_address not in first.ctdb.private_addresses for member in facts.ctdb_members):
        raise InvalidInput(_("The nodes belong to different CTDB clusters."), field="nodes")


def check_node(node: SmbNodeFacts, spec: SmbClusterSpec) -> None:
    """Check a node that is to be added."""
    if spec.volume and spec.volume not in node.volumes:
        text = _("{node} is not in the pool of volume {volume}.").format(node=node.name, volume=spec.volume)
        raise InvalidInput(text, field="nodes")
    for text in spec.addresses:
        require_interface(node.name, node.interfaces, text)
    if programs := sorted(set(node.smb_listeners) - {"smbd"}):
        text = _("{program} uses port 445 on {node}.").format(program=programs[0], node=node.name)
        raise InvalidInput(text, field="nodes", hint=_("Clustered SMB needs that port, and no load balancer."))
    if node.packages.manager != "apt":
        raise InvalidInput(_("{node} has no apt, which this setup needs.").format(node=node.name), field="nodes")
    if not node.ctdb.is_setup_unfinished and (reason := _samba_obstacle(node)):
        text = _("Samba on {node} cannot be converted to clustered SMB.").format(node=node.name)
        raise InvalidInput(text, field="nodes", hint=reason)


def require_interface(node: str, interfaces: Collection[IPv4Interface], text: str) -> IPv4Interface:
    """Return the node's own address in the network of a floating address."""
    address = IPv4Interface(text)
    own = next((interface for interface in interfaces if address.ip in interface.network), None)
    if (
        own is None
        or address.ip in (own.network.network_address, own.network.broadcast_address)
        or ("/" in text and address.network != own.network)
    ):
        networks = ", ".join(str(interface.network) for interface in interfaces)
        message = _("{address} is not a host address in a network of {node} ({networks}).")
        raise InvalidInput(message.format(address=text, node=node, networks=networks), field="addresses")
    return own


def _samba_obstacle(node: SmbNodeFacts) -> str:
    settings = node.samba.global_parameters
    if not node.samba.is_valid:
        return _("“testparm” rejects Samba's configuration.")
    if parse_smb_bool(settings.get("bind interfaces only", "")):
        return _("With “bind interfaces only”, Samba would not listen on the floating addresses.")
    if settings.get("config backend") == "registry":
        return _("With “config backend = registry”, Samba ignores smb.conf.")
    if node.samba.has_share_acls:
        return _("Samba would lose the share permissions that “sharesec --view-all” lists.")
    if node.smb_listeners and "smbd" not in node.active_units:
        return _("Samba was not started by smbd.service.")
    return ""
