"""The shares in the output of `status`."""

from __future__ import annotations

from typing import Any

from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.availability import node_names
from nasclustergui.subsystems.share.ctdb.columns import node_columns, node_json
from nasclustergui.subsystems.share.guards import config_read_error
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.nfs.columns import export_columns, export_rows
from nasclustergui.subsystems.share.nfs.status_text import nfs_json
from nasclustergui.subsystems.share.smb.columns import share_columns, share_json
from nasclustergui.ui.tables.columns import build_text_rows


def state_json(state: ShareState) -> dict[str, Any]:
    return {
        "smb": None if config_read_error(state) else [share_json(state, share) for share in state.shares],
        "nfs": nfs_json(state),
        "nodes": [node_json(state, name) for name in node_names(state)],
    }


def print_status(state: ShareState | None, error: NasError | None) -> None:
    print_line()
    if state is None:
        print_line(_("Shares: unknown. {error}").format(error=error or ""))
        return
    print_table(build_text_rows(node_columns(state), node_names(state)))
    if state.shares:
        print_line()
        print_table(build_text_rows(share_columns(state), state.shares))
    if exports := export_rows(state):
        print_line()
        print_table(build_text_rows(export_columns(), exports))
