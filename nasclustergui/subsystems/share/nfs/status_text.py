"""NFS in the output of commands."""

from typing import Any

from nasclustergui.console.object_health import UNASSESSED, ObjectHealth
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.objects import nfs_export_path
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.columns import mount_command


def nfs_json(state: ShareState, health: ObjectHealth = UNASSESSED) -> dict[str, Any]:
    nfs = state.nfs
    exports = [
        to_json_data(export) | {"served_by": nfs.serving_nodes(export), "mount_command": mount_command(state, export)}
        for export in nfs.exports
    ]
    exports = health.add_to_json(exports, [nfs_export_path(export.path) for export in nfs.exports])
    servers = [
        {
            "node": server.node,
            "error": server.error or None,
            "responds": server.responds,
            "in_grace": server.in_grace,
            "restarts": server.restarts,
            "volume_servers": to_json_data(server.volume_servers),
            "clients": list(server.clients),
            "unmanaged_exports": to_json_data(server.unmanaged_exports),
        }
        for server in nfs.servers
    ]
    return {"highest_version": nfs.config and nfs.config.highest_version, "exports": exports, "servers": servers}
