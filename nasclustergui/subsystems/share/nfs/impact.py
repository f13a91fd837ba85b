"""What the loss or the reboot of nodes means for NFS clients."""

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, is_edited_by_hand
from nasclustergui.subsystems.share.nfs.consequences import failover_text


def nfs_impact(state: NfsState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    lost = [server for server in state.servers if server.node in scenario.failed_nodes]
    unavailable = _("NFS export {path} would be unavailable")
    for export in state.exports:
        serving = set(state.serving_nodes(export))
        if serving & scenario.failed_nodes and {*serving, *state.capable_nodes(export)} <= scenario.offline_nodes:
            yield FailureEffect(Harm.OUTAGE, unavailable.format(path=export.path))
    for server in lost:
        for foreign in server.unmanaged_exports:  # No node could take it over, so this must not rule out every reboot.
            if not foreign.is_unloaded:
                yield FailureEffect(Harm.DEGRADED, unavailable.format(path=f"{server.node}:{foreign.path}"))
    if count := len({client for server in lost if server.config for client in server.clients}):
        title = ngettext("{n} NFS client would pause", "{n} NFS clients would pause", count)
        yield FailureEffect(Harm.DEGRADED, title.format(n=count), failover_text())


def nfs_takeover_effects(state: ShareState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    """Report the nodes that could get an address without serving its exports. CTDB does not check them."""
    lacking: set[str] = set()
    for address in state.public_addresses:
        if address.node in scenario.failed_nodes:
            volumes = {volume.name for volume in state.volumes_at(address.address)}
            served = filter(state.nfs.server(address.node).serves, state.nfs.exports)
            exports = [export for export in served if export.volume in volumes or not export.share_volume.has_holder]
            for node in set(address.configured_nodes) - scenario.offline_nodes:
                member = state.ctdb_member(node)
                if member and member.is_ok and not all(map(state.nfs.server(node).can_take_over, exports)):
                    lacking.add(node)
    if lacking:
        title = _("NFS clients could move to a node that lacks their export: {nodes}")
        advice = _("Repair NFS there, or drain that node first.")
        yield FailureEffect(Harm.OUTAGE, title.format(nodes=summarize_names(sorted(lacking))), advice=advice)


def nfs_boot_effects(state: NfsState, nodes: Collection[str]) -> Iterator[FailureEffect]:
    for server in map(state.server, sorted(nodes)):
        if server.error:
            title = _("The status of the NFS server on {node} cannot be read").format(node=server.node)
            yield FailureEffect(Harm.UNKNOWN, title, server.error)
        elif server.config and server.has_node_server and not server.starts_at_boot:
            title = _("{name} would not start again on {node}").format(name="NFS-Ganesha", node=server.node)
            yield FailureEffect(Harm.OUTAGE, title, advice=_("Run the setup again to complete it."))
        elif is_edited_by_hand(server):
            title = _("{file} on {node} was edited by hand").format(file=CONFIG_FILE, node=server.node)
            text = _("NFS-Ganesha may fail to start with this file.")
            yield FailureEffect(Harm.UNKNOWN, title, text, advice=_("Set up NFS again to restore the file."))


def pending_exports(state: NfsState, node: str) -> Iterator[str]:
    """List what a rolling maintenance must wait for before it takes down the next node."""
    server = state.server(node)
    for export in state.exports:
        if (server.config or server.error) and state.serving_nodes(export) and not server.can_take_over(export):
            yield _("NFS export {path}").format(path=export.path)
    volumes_in_grace = [own for other in state.servers for own in other.volume_servers if own.in_grace]
    if volumes_in_grace or any(other.config and other.in_grace for other in state.servers):
        yield _("the end of the NFS grace period")
