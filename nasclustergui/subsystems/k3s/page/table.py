"""One tab of the K3s page."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.k3s.actions import row_actions
from nasclustergui.subsystems.k3s.model import K3sState, KubeObject
from nasclustergui.subsystems.k3s.objects import kube_object_path
from nasclustergui.subsystems.k3s.page.rows import RowBuilder
from nasclustergui.subsystems.k3s.page.summary import detail_facts
from nasclustergui.subsystems.k3s.tables import TableKind, tab_titles, table_entry
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.parts import Button, combo


class K3sTable(ActionTable):
    """The objects of one listing, with their actions and a choice of namespace."""

    default_action = "open"
    checks_menu_actions_lazily = True

    def __init__(self, listing: TableKind, reader: BackgroundReader[Any], profile: Profile) -> None:
        self.listing = listing
        self.row_builder = RowBuilder(listing)
        name = tab_titles()[listing]
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading K3s data…"),
            tree=build_table(name, self.row_builder.columns, flat=listing is not TableKind.WORKLOADS),
            rows_factory=self.row_builder,
            actions=row_actions(listing),
        )
        if listing is not TableKind.EVENTS:
            self.details_pane = self.row_details.create_pane()
        self._namespaces: list[str] = []
        self.namespace_combo = combo([(_("All namespaces"), "")], _("Namespace"))
        if listing is not TableKind.NODES:
            self.filter_controls = [self.namespace_combo]

    def object_path(self, row: Row) -> str:
        return kube_object_path(row.data.ref) if isinstance(row.data, KubeObject) else ""

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, KubeObject)
        facts = detail_facts(self.state, table_entry(self.state, row.data))
        return RowDescription(row.data.kind, facts=[fact for fact in facts if fact.value])

    def set_namespace(self, state: K3sState, namespace: str) -> None:
        """Offer the state's namespaces and select one. It applies from the next `show_state`."""
        self.row_builder.namespace = namespace
        names = sorted({item.name for item in state.namespaces} | {"", namespace})
        choices = self.namespace_combo
        choices.blockSignals(True)
        if names != self._namespaces:
            self._namespaces = names
            choices.clear()
            for name in names:
                choices.addItem(name or _("All namespaces"), name)
        choices.setCurrentIndex(names.index(namespace))
        choices.blockSignals(False)

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        if self.listing is TableKind.EVENTS:
            return "history", _("No events"), _("Kubernetes keeps events for an hour by default."), ()
        return "boxes", _("Nothing of this type"), _("Select another namespace, or apply a manifest."), ()
