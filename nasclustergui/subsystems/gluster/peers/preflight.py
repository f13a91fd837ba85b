"""Evaluate the data collected about a host before it is added to the pool. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.subsystems.gluster.model import GlusterState, Peer
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PeerPreflight, PreflightFinding


@dataclass(frozen=True)
class HostObservations:
    """The data collected about a host.

    Attributes:
        host: The name as entered.
        node: Its name in the profile; "" if it is not in the profile.
        reachability: For each pool member, the addresses it resolves the host to and whether glusterd's port is open
            (None if unknown).
        config: The host's stored configuration, or why it couldn't be read, or None without a login.
        member_addresses: The address to which the host resolves each member's name; "" if it doesn't resolve.
        op_version: The pool's operating version; "" if unknown.
    """

    host: str
    node: str
    reachability: Mapping[str, tuple[tuple[str, ...], bool | None]]
    config: NodeConfig | str | None
    member_addresses: Mapping[str, str]
    op_version: str = ""


def evaluate_host(observed: HostObservations, state: GlusterState) -> PeerPreflight:
    """Evaluate the host and return the findings, most severe first."""
    uuid = observed.config.uuid if isinstance(observed.config, NodeConfig) else ""
    member = _find_member(observed, uuid, state)
    findings = [*_reachability_findings(observed)]
    if member is None:
        findings += [*_host_findings(observed, uuid, state), *_name_resolution_findings(observed)]
    if is_ip_address(observed.host):
        detail = _("Bricks and clients will use the address. A host name can be added later.")
        findings.append(
            PreflightFinding(
                Severity.WARN, _("{host} is an IP address, not a host name").format(host=observed.host), detail
            )
        )
    return PeerPreflight(
        host=observed.host, node=observed.node, findings=sort_by_severity(findings), uuid=uuid, existing_peer=member
    )


def known_by_address_only(peer: Peer) -> bool:
    return all(is_ip_address(name) for name in peer.hostnames)


def _find_member(observed: HostObservations, uuid: str, state: GlusterState) -> Peer | None:
    """Return the peer that corresponds to this host. A clone shares a member's UUID but is a different node."""

    def matches(peer: Peer) -> bool:
        named = observed.host in peer.hostnames or (bool(observed.node) and peer.node == observed.node)
        return named or (bool(uuid) and peer.uuid == uuid and not peer.node)

    return next(filter(matches, state.peers), None)


def _reachability_findings(observed: HostObservations) -> Iterator[PreflightFinding]:
    host = observed.host
    if not observed.reachability:
        text = _("The connection to {host} could not be tested from any pool member")
        yield PreflightFinding(Severity.WARN, text.format(host=host))
        return
    unresolved = [node for node, (addresses, _port) in observed.reachability.items() if not addresses]
    loopback = [
        node
        for node, (resolved, _port) in observed.reachability.items()
        if node != observed.node and any(map(is_loopback, resolved))
    ]
    closed = [
        node
        for node, (resolved, port_open) in observed.reachability.items()
        if resolved and port_open is False and node not in loopback
    ]
    if unresolved:
        text = _("{host} cannot be resolved on {nodes}").format(host=host, nodes=", ".join(unresolved))
        yield PreflightFinding(Severity.CRITICAL, text, _("Add it to DNS or to /etc/hosts on every node."))
    if loopback:
        text = _("{host} resolves to a loopback address on {nodes}").format(host=host, nodes=", ".join(loopback))
        detail = _("Correct /etc/hosts there: only the node's own name may map to 127.x.x.x.")
        yield PreflightFinding(Severity.CRITICAL, text, detail)
    if closed:
        text = _("glusterd on {host} is unreachable from {nodes}").format(host=host, nodes=", ".join(closed))
        detail = _(
            "Start glusterd there and open port 24007 between the nodes. "
            "GlusterFS would otherwise wait for up to two minutes."
        )
        yield PreflightFinding(Severity.CRITICAL, text, detail)
    address_sets = {
        frozenset(resolved)
        for node, (resolved, _port) in observed.reachability.items()
        if node != observed.node and resolved
    }
    if len(address_sets) > 1:
        text = _("The nodes resolve {host} to different addresses").format(host=host)
        yield PreflightFinding(
            Severity.WARN,
            text,
            "; ".join(f"{node}: {', '.join(addresses)}" for node, (addresses, _port) in observed.reachability.items()),
        )
    if unresolved or loopback or closed:
        return
    if untested := [node for node, (_addresses, port_open) in observed.reachability.items() if port_open is None]:
        text = _("The connection to {host} could not be tested from {nodes}")
        yield PreflightFinding(Severity.WARN, text.format(host=host, nodes=", ".join(untested)))
    else:
        text = _("All pool members can resolve {host} and reach its glusterd").format(host=host)
        yield PreflightFinding(Severity.OK, text)


def _host_findings(observed: HostObservations, uuid: str, state: GlusterState) -> Iterator[PreflightFinding]:
    config = observed.config
    if config is None:
        text = _("{host} is not in this cluster's profile").format(host=observed.host)
        detail = _("The host's GlusterFS version, volumes and name resolution could not be checked.")
        yield PreflightFinding(Severity.WARN, text, detail)
        return
    if isinstance(config, str):
        yield PreflightFinding(Severity.WARN, _("{host} could not be checked").format(host=observed.host), config)
        return
    if not config.version:
        detail = _("Install the glusterfs-server package there, in the same version as the pool.")
        yield PreflightFinding(
            Severity.CRITICAL, _("GlusterFS is not installed on {host}").format(host=observed.host), detail
        )
        return
    yield from _version_findings(observed, config, state)
    duplicate = next((peer for peer in state.peers if uuid and peer.uuid == uuid), None)
    if duplicate is not None:
        name = duplicate.name
        text = _("{host} has the same GlusterFS UUID as {node}: it was cloned").format(host=observed.host, node=name)
        detail = _("Stop glusterd there, delete /var/lib/glusterd/glusterd.info and start glusterd again.")
        yield PreflightFinding(Severity.CRITICAL, text, detail)
    elif set(config.peers) & {name for peer in state.peers for name in (*peer.hostnames, peer.node)}:
        text = _("{host} was removed from this pool but still considers itself a member").format(host=observed.host)
        detail = _("Stop glusterd there, rename /var/lib/glusterd and start glusterd again. Then add the host.")
        yield PreflightFinding(Severity.CRITICAL, text, detail)
    elif config.peers:
        text = _("{host} belongs to another pool, with {peers}").format(
            host=observed.host, peers=", ".join(config.peers)
        )
        yield PreflightFinding(Severity.CRITICAL, text, _("Remove it from that pool first."))
    elif config.volumes:
        names = ", ".join(sorted(config.volumes))
        text = _("{host} has its own volumes: {volumes}").format(host=observed.host, volumes=names)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("GlusterFS only accepts hosts without volumes. Delete them on that host first.")
        )
    else:
        yield PreflightFinding(
            Severity.OK, _("{host} has no volumes and is not in another pool").format(host=observed.host)
        )


def _version_findings(
    observed: HostObservations, config: NodeConfig, state: GlusterState
) -> Iterator[PreflightFinding]:
    host = observed.host
    host_version = config.version
    major = host_version.split(".")[0]  # highest possible operating version (GlusterFS 4.0 and later): 10.3 → 109999
    highest = int(major) * 10_000 + 9_999 if major.isdigit() and int(major) >= 4 else 0
    if highest and observed.op_version.isdigit() and int(observed.op_version) > highest:
        text = _("GlusterFS {version} on {host} is too old for this pool").format(version=host_version, host=host)
        detail = _("The pool runs at op-version {number}.").format(number=observed.op_version)
        yield PreflightFinding(Severity.CRITICAL, text, detail)
    elif state.version and host_version != state.version:
        text = _("{host} runs GlusterFS {version}, but the pool runs {pool_version}").format(
            host=host, version=host_version, pool_version=state.version
        )
        yield PreflightFinding(Severity.WARN, text, _("Mix versions only during an upgrade."))
    else:
        yield PreflightFinding(
            Severity.OK, _("GlusterFS {version}, the same version as the pool").format(version=host_version)
        )


def _name_resolution_findings(observed: HostObservations) -> Iterator[PreflightFinding]:
    unresolved = [name for name, address in observed.member_addresses.items() if not address]
    loopback = [name for name, address in observed.member_addresses.items() if address and is_loopback(address)]
    if unresolved:
        text = _("{host} cannot resolve these members: {names}").format(host=observed.host, names=", ".join(unresolved))
        yield PreflightFinding(Severity.CRITICAL, text, _("Add them to DNS or to /etc/hosts there."))
    if loopback:
        text = _("{host} resolves these names to a loopback address: {names}").format(
            host=observed.host, names=", ".join(loopback)
        )
        yield PreflightFinding(Severity.CRITICAL, text, _("Correct /etc/hosts there."))
    if observed.member_addresses and not unresolved and not loopback:
        yield PreflightFinding(Severity.OK, _("{host} can resolve the names of all members").format(host=observed.host))
