"""The tabs that configure alerting: rules, silences and receivers. The Alerts page shows them."""

from typing import Any

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.page.receivers import ReceiversTable
from nasclustergui.subsystems.monitoring.page.tables import AlertRulesTable, SilencesTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.tabs import Tab


class AlertingTabs:
    """Creates the three tables and keeps them up to date. `reader` reads from the monitoring manager."""

    def __init__(self, reader: BackgroundReader[Any], profile: Profile, user: str) -> None:
        self.rules = AlertRulesTable(reader, profile)
        self.silences = SilencesTable(reader, profile, user)
        self.receivers = ReceiversTable(reader, profile)
        self.tables = (self.rules, self.silences, self.receivers)
        self.tabs = (
            Tab("rules", _("Rules"), self.rules),
            Tab("silences", _("Silences"), self.silences),
            Tab("receivers", _("Receivers"), self.receivers),
        )
        self._shown: tuple[MonitoringState | None, NasError | None] = None, None

    def show_state(self, state: MonitoringState | None, error: NasError | None = None) -> None:
        if (state, error) == self._shown:  # Called after every reading of any subsystem
            return
        self._shown = state, error
        if error is None and state is not None and state.store_error:
            error = ServiceDown(state.store_error)
        for table in self.tables:
            table.show_state(state, error)
