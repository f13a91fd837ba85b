"""The row of NFS-Ganesha in the Overview."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow
from nasclustergui.subsystems.share.model.nfs import NfsServer, NfsState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.servers import clustered_servers
from nasclustergui.ui.theme.states import DisplayState


def nfs_row(state: ShareState) -> TopologyRow:
    count = len(state.nfs.exports)
    return TopologyRow(
        "share/nfs",
        Layer.CLIENT_ACCESS,
        "NFS-Ganesha",
        tuple(_member(state.nfs, server) for server in clustered_servers(state)),
        type_label=ngettext("{n} export", "{n} exports", count).format(n=count),
        icon="folder",
        open_action_id="share.nfs",
    )


def _member(state: NfsState, server: NfsServer) -> TopologyMember:
    if server.error:
        return TopologyMember(server.node, DisplayState.UNKNOWN, _("Unknown"))
    if server.has_node_server and not server.responds:
        return TopologyMember(server.node, DisplayState.CRITICAL, _("Unavailable"))
    if server.fails_nfs3_mounts or not all(map(server.can_take_over, state.exports)):
        return TopologyMember(server.node, DisplayState.WARNING, _("Degraded"))
    if not all(own.responds for own in server.volume_servers):
        return TopologyMember(server.node, DisplayState.CRITICAL, _("Unavailable"))
    return TopologyMember(server.node)
