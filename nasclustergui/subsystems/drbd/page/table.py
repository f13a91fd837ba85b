"""The table of resources, with their nodes and volumes below them."""

from collections.abc import Sequence

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import (
    node_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.drbd.actions import resource_actions
from nasclustergui.subsystems.drbd.columns import ResourceRow, resource_columns
from nasclustergui.subsystems.drbd.facts import replica_facts, resource_facts
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button, Row


class ResourcesTable(ActionTable):
    filter_placeholder = N_("Filter resources")
    checks_menu_actions_lazily = True
    details_stay_below = True

    def __init__(self, reader: BackgroundReader[DrbdManager], profile: Profile) -> None:
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading resources…"),
            tree=build_table(_("DRBD resources"), resource_columns()),
            rows_factory=_build_rows,
            actions=resource_actions(),
        )
        self._create_button = self.action_set.create_button("create", "primary")

    def selected(self) -> ResourceRow | None:
        return self.tree.current_item(ResourceRow)

    def object_path(self, row: Row) -> str:
        return drbd_resource_path(row.key)

    def describe_row(self, row: Row) -> RowDescription:
        item = row.data
        assert isinstance(item, ResourceRow)
        if item.replica is None:
            facts = list(resource_facts(item.resource).items())
            return RowDescription(
                _("DRBD resource"), drbd_resource_path(item.resource.name), facts, children_title=_("Nodes")
            )
        return RowDescription(
            _("Volume") if item.volume else _("Replica"),
            facts=list(replica_facts(self.state, item.replica).items()),
            name=row.key,
            children_title=_("Volumes"),
            depends_on=[node_path(item.replica.node)],
        )

    def row_arguments(self, key: str) -> Sequence[str]:
        resource, _slash, rest = key.partition("/")
        return resource, rest.partition("/")[0]

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("A resource mirrors a disk between two nodes, block by block.")
        return "copy", _("No DRBD resources"), text, [self._create_button]


def _build_rows(state: DrbdState, stale: bool) -> list[Row]:
    rows = [ResourceRow(resource, is_stale=stale) for resource in state.resources]
    return build_rows(resource_columns(), rows, key=ResourceRow.key, stale=stale, children=ResourceRow.children)
