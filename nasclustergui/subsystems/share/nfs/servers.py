"""Which nodes serve NFS, and what a change requires of them."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport, NfsServer
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_of


def clustered_servers(state: ShareState) -> list[NfsServer]:
    """Return the nodes that must serve the exports, because a floating address can move to them."""
    return [server for server in state.nfs.servers if server.config or state.ctdb_member(server.node)]


def require_reachable_servers(state: ShareState) -> list[NfsServer]:
    servers = clustered_servers(state)
    for server in servers:
        if server.error:
            hint = _("All nodes must be reachable, or one would return with outdated exports.")
            raise InvalidInput(server.error, hint=hint)
    return servers


def require_config(state: ShareState) -> NfsConfig:
    """Return the configuration if it can be changed on all nodes."""
    servers = require_reachable_servers(state)
    if state.nfs.config is None or not all(server.config for server in servers):
        raise InvalidInput(_("NFS is not set up on all share nodes."), hint=_("Set up NFS first."))
    return state.nfs.config


def directory_node(state: ShareState, export: NfsExport) -> str:
    """Return a node on which the export's directory can be changed. Raises InvalidInput."""
    if export.share_volume.has_holder:
        return storage_of(state, export).changing_node().name
    return clustered_servers(state)[0].node
