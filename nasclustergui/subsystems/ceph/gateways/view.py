"""The tab of the object gateways: the S3 endpoint and its certificate, above the gateways."""

from PySide6.QtWidgets import QVBoxLayout

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph.gateways.columns import certificate_text, gateway_columns, gateway_key
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways
from nasclustergui.subsystems.ceph.gateways.model import REMOVE_GATEWAY_ACTION, Gateway
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.table import CephTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import CopyableLine, Label, as_widget, col, row, stretched


class GatewayTable(CephTable):
    def __init__(self, tab: str, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader, profile, tab=tab, table_columns=gateway_columns(), build_rows=_rows, empty_text=_("No entries.")
        )
        self.action_set.handlers["remove"] = self._request_removal
        self.url = CopyableLine("")
        self.certificate = Label("", "caption", "text_secondary", wrap=True)
        endpoint = row(Label(_("S3 endpoint"), "strong"), stretched(self.url), gap=12)
        self._summary = as_widget(col(endpoint, self.certificate, gap=6, margins=(12, 12, 12, 4)))
        layout = self.layout()
        assert isinstance(layout, QVBoxLayout)
        layout.insertWidget(0, self._summary)
        self._summary.hide()

    def show_state(self, state: CephState | None, error: NasError | None = None) -> None:
        super().show_state(state, error)
        if state is not None:
            self.url.set_text(state.gateway_service.url)
            self.certificate.set_text(certificate_text(state.gateway_service))
            self._summary.setVisible(bool(state.gateway_service.url))

    def row_arguments(self, key: str) -> tuple[str]:
        return (key.partition("@")[0],)

    def _request_removal(self, gateway: Gateway) -> None:
        self.command_requested.emit(f"{REMOVE_GATEWAY_ACTION}:{gateway.name}")


def create_table(tab: str, reader: BackgroundReader[CephManager], profile: Profile) -> CephTable:
    return GatewayTable(tab, reader, profile)


def _rows(state: CephState, stale: bool) -> list[Row]:
    return build_rows(gateway_columns(), all_gateways(state), gateway_key, stale)
