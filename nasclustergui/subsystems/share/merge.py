"""Combine what the nodes report into one state."""

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag, PublicAddress
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.config import NodeConfig
from nasclustergui.subsystems.share.parse.status import NodeStatus


@dataclass(frozen=True)
class NodeReport:
    """One node's answers. `private_address` is its last known address in CTDB."""

    name: str
    status: NodeStatus = field(default_factory=NodeStatus)
    config: NodeConfig = field(default_factory=NodeConfig)
    private_address: str = ""
    error: str = ""


def build_state(reports: Sequence[NodeReport], hosts: Mapping[str, str]) -> ShareState:
    """Return the state without sessions. `hosts` maps the addresses in the profile to node names."""
    names = {**hosts, **{report.private_address: report.name for report in reports if report.private_address}}
    ctdb = _merge_ctdb(reports, names)
    floating_hosts = {hosts.get(entry.address): entry.address for entry in (ctdb.addresses if ctdb else ())}
    nodes = tuple(_build_node(report, names, floating_hosts.get(report.name, "")) for report in reports)
    state = ShareState(nodes, ctdb)
    return replace(state, shares=_merge_shares(reports, state))


def _build_node(report: NodeReport, names: Mapping[str, str], floating_host: str) -> ShareNode:
    status = report.status
    config = report.config
    leader = status.ctdb.leader if status.ctdb and status.is_active_member else ""
    members = status.ctdb.members if status.ctdb else ()
    disconnected = (member.address for member in members if CtdbFlag.DISCONNECTED in member.flags)
    return ShareNode(
        name=report.name,
        error=report.error,
        samba_version=config.version,
        smbd_running="smbd" in status.daemons,
        is_clustered=config.is_clustered,
        ctdb_running="ctdbd" in status.daemons,
        ctdb_error=status.ctdb_error,
        ctdb_leader=names.get(leader, leader),
        failed_checks=status.failed_checks,
        mounts=status.mounts,
        long_mount_caches=status.long_mount_caches,
        global_parameters=config.global_parameters,
        config_error=config.error,
        accounts_error=config.accounts_error,
        has_passdb_failed=config.has_passdb_failed,
        users=config.users,
        groups=config.groups,
        samba_accounts=config.samba_accounts,
        volumes=config.volumes,
        directories=config.directories,
        vfs_modules=config.vfs_modules,
        bound_addresses=status.bound_addresses,
        unloaded_registry_shares=config.unloaded_registry_shares,
        floating_profile_host=floating_host,
        addresses=config.addresses,
        disconnected_peers=tuple(names.get(address, address) for address in disconnected),
        rejected_setting=config.rejected_setting,
        is_winbind_stopped="winbindd" not in status.daemons,
        has_directory_service=config.has_directory_service,
        has_probe_account=config.has_probe_account,
        probe_shares=config.probe_shares,
        recycle_cleaner=config.recycle_cleaner,
        lacks_bin_guard=config.lacks_bin_guard,
        announcer_fault=config.announcer_fault,
        own_announcers=config.own_announcers,
        failed_imports=config.failed_imports,
        unfinished_imports=config.unfinished_imports,
        unrepaired_imports=config.unrepaired_imports,
        volume_agents=status.volume_agents,
        serves_versions=config.serves_versions,
        change_collector=config.change_collector,
        journal_filter=config.journal_filter,
        lacks_domain_name_service=config.lacks_domain_name_service,
    )


def _merge_ctdb(reports: Sequence[NodeReport], names: Mapping[str, str]) -> Ctdb | None:
    """Return the view of an active node that sees the most members, with the addresses that any node knows."""
    views = {report.name: report.status.ctdb for report in reports if report.status.ctdb}
    if not views:
        return None
    active = {report.name for report in reports if report.status.is_active_member}
    ranked = sorted(
        views,
        key=lambda name: (name in active, sum(member.is_active for member in views[name].members)),
        reverse=True,
    )
    addresses: dict[str, PublicAddress] = {}
    for name in ranked:
        for address in views[name].addresses:
            known = addresses.get(address.address) or replace(address, node=names.get(address.node, address.node))
            addresses[address.address] = replace(
                known, interface=known.interface or address.interface, configured_nodes=(*known.configured_nodes, name)
            )
    best = views[ranked[0]]
    # A banned or stopped node is always in recovery, whatever the others do.
    speaks_for_cluster = ranked[0] in active or not any(member.is_active for member in best.members)
    return replace(
        best,
        in_recovery=best.in_recovery and speaks_for_cluster,
        members=tuple(replace(member, node=names.get(member.node, member.node)) for member in best.members),
        addresses=tuple(addresses.values()),
        leader=names.get(best.leader, best.leader),
        is_takeover_disabled=any(
            view.is_takeover_disabled for view in views.values()
        ),  # Any node may become the leader.
    )


def _merge_shares(reports: Sequence[NodeReport], state: ShareState) -> tuple[SmbShare, ...]:
    """Merge the shares by name. The clustered registry is the same everywhere, so it is taken from one node."""
    by_freshness = sorted(
        reports, key=lambda report: (bool(report.error or report.config.error), not report.config.shares)
    )
    clustered = [report for report in by_freshness if report.config.is_clustered]
    registry = [share for report in clustered[:1] for share in report.config.shares if share.in_registry]
    merged: dict[str, SmbShare] = {}
    clustered_names = {node.name for node in state.clustered_nodes}
    for report, node in zip(reports, state.nodes, strict=True):
        shares = list(report.config.shares)
        # Without any settings, the node's configuration has never been read.
        loads_registry = not node.global_parameters or parse_smb_bool(node.global_parameters.get("registry shares", ""))
        if node.name in clustered_names and loads_registry:
            shares = [*registry, *(share for share in shares if not share.in_registry)]
        for share in shares:
            known = merged.get(share.name.lower(), share)
            if known.parameters != share.parameters:
                known = replace(known, differing_nodes=(*known.differing_nodes, report.name))
            if not known.volume:
                known = _located(known, share, node)
            merged[share.name.lower()] = replace(known, nodes=(*known.nodes, report.name))
    return tuple(replace(merged[name], is_on_local_disk=_is_local(merged[name], state)) for name in sorted(merged))


def _is_local(share: SmbShare, state: ShareState) -> bool:
    if share.volume or not share.needs_directory:
        return False
    directories = filter(None, (node.directory(share.path) for node in state.nodes))
    return {directory.is_on_local_disk for directory in directories if not directory.error} == {True}


def _located(known: SmbShare, share: SmbShare, node: ShareNode) -> SmbShare:
    """Add the volume and the directory that the node's own definition of the share leads to, if any."""
    if share.uses_libgfapi:
        volume = share.parameter_value("glusterfs:volume", share.name)
        return replace(known, volume=volume, directory=share.path.strip("/"))
    if mount := node.mount_of(share.path):
        inside = posixpath.join("/", mount.directory, posixpath.relpath(share.path, mount.path))
        return known.placed_on(mount.share_volume, posixpath.normpath(inside).strip("/"))
    return known
