"""The shares in the output of `status`."""

from typing import Any

from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import member_path
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.subsystems.share.availability import node_names
from nasclustergui.subsystems.share.ctdb.columns import node_columns, node_json
from nasclustergui.subsystems.share.guards import config_read_error
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.columns import export_rows, export_table
from nasclustergui.subsystems.share.nfs.status_text import nfs_json
from nasclustergui.subsystems.share.objects import SAMBA_PATH
from nasclustergui.subsystems.share.smb.columns import share_json, share_table
from nasclustergui.ui.tables.columns import build_text_rows


def state_json(state: ShareState) -> dict[str, Any]:
    from nasclustergui.subsystems.share.failover.columns import volume_json

    return {
        "smb": None if config_read_error(state) else [share_json(state, share) for share in state.shares],
        "nfs": nfs_json(state),
        "failover_volumes": [volume_json(state, volume) for volume in state.failover_volumes.values()],
        "nodes": [node_json(state, name) for name in node_names(state)],
    }


def print_status_tables(state: ShareState | None, error: NasError | None, health: ObjectHealth) -> None:
    print_line()
    if state is None:
        print_line(_("Shares: unknown. {error}").format(error=error or ""))
        return
    name_column, *other_columns = node_columns(state)
    nodes = build_text_rows([name_column._replace(title=_("Share node")), *other_columns], node_names(state))
    print_table(health.add_to_table(nodes, [member_path(SAMBA_PATH, name) for name in node_names(state)]))
    if volumes := list(state.failover_volumes.values()):
        from nasclustergui.subsystems.share.failover.columns import volume_columns

        print_line()
        paths = [failover_volume_path(volume.name) for volume in volumes]
        print_table(health.add_to_table(build_text_rows(volume_columns(state), volumes), paths))
    if state.shares:
        print_line()
        print_table(share_table(state, state.shares, health))
    if exports := export_rows(state):
        print_line()
        print_table(export_table(exports, health))
