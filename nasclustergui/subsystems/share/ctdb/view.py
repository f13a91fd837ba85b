"""The table of share nodes with CTDB's health and the floating addresses."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.object_status import member_path
from nasclustergui.core.objects import (
    node_path,
)
from nasclustergui.subsystems.share.availability import node_names
from nasclustergui.subsystems.share.ctdb.columns import node_columns
from nasclustergui.subsystems.share.objects import SAMBA_PATH
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.tables.cell import Row


class ShareNodesTable(ShareStateTable[str]):
    tab = "nodes"
    title = N_("Share nodes")
    columns = staticmethod(node_columns)
    items = staticmethod(node_names)

    def item_key(self, item: str) -> str:
        return item

    def object_path(self, row: Row) -> str:
        return member_path(SAMBA_PATH, row.key)

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Share node"), depends_on=[node_path(row.key)])

    def require_dialogs_available(self) -> None:
        if not self.state.public_addresses:
            raise InvalidInput(_("CTDB reports no floating addresses."))
