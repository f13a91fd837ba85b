"""The Disks tab of the Nodes page."""

from collections.abc import Callable

from nasclustergui.cluster.disks.inventory import ClusterDisk, cluster_disks, disk_columns, unlisted_nodes
from nasclustergui.core.i18n import N_, _, join_sentences, ngettext, summarize_names
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.row_description import RowDescription
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.tabs import TableTab
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows, tree_arguments
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.parts import Button


class ClusterDisksTab(TableTab):
    """All disks of all nodes, the worst first."""

    def __init__(self, read_again: Callable[[], object]) -> None:
        self._table = Tree(**tree_arguments(disk_columns()), flat=True, accessible_name=_("Disks"))
        self._bar = ActionBar([Button(_("Refresh"), icon="refresh-cw", small=True, on_click=read_again)])
        super().__init__(self._table, N_("Filter"), action_bar=self._bar)
        self.row_details = RowDetails(self._table, _describe_disk)
        self._disks: list[ClusterDisk] = []

    def show_state(self, state: ClusterState) -> None:
        disks = cluster_disks(state)
        if disks != self._disks:
            self._disks = disks
            columns = disk_columns()
            self._table.update_rows(
                [row for disk in disks for row in build_rows(columns, [disk], lambda item: item.name, disk.is_stale)]
            )
        status = ngettext("{n} disk", "{n} disks", len(disks)).format(n=len(disks))
        if unlisted := unlisted_nodes(state):
            missing = _("The disks of {nodes} have not been read.").format(nodes=summarize_names(unlisted))
            status = join_sentences(status, missing)
        self._bar.set_status(status)


def _describe_disk(row: Row) -> RowDescription:
    disk = row.data
    assert isinstance(disk, ClusterDisk)
    facts = [(_("Device"), disk.device.path), (_("File systems"), ", ".join(disk.device.mounts))]
    return RowDescription(_("Disk"), disk.path, [(name, value) for name, value in facts if value])
