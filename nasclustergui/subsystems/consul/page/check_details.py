"""The details pane with the checks of the selected service, instance or node."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulCheck, ConsulState
from nasclustergui.subsystems.consul.wording import health_check_badge, health_check_output
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.parts import Label, OutputView, col, stretched

OUTPUT_INTERVAL_MS = 10_000
_UpdatedChecks = dict[ConsulCheck, ConsulCheck]


class CheckDetails(Section):
    """Shows the catalog's output at once, and then the latest from each check's own agent."""

    def __init__(self, reader: BackgroundReader[ConsulManager]) -> None:
        super().__init__(reader)
        self._selection: tuple[ConsulState, list[ConsulCheck]] = (ConsulState(), [])
        self.title = Label(_("Health checks"), "heading")
        self.output = OutputView(_("Health checks"), wrap=True)
        self.setLayout(col(Panel(col(self.title, stretched(self.output), gap=8, margins=(14, 12, 14, 12)))))
        self._query = self.add_polled_query(self._read_latest, self._show, interval_ms=OUTPUT_INTERVAL_MS)

    def show_checks(self, state: ConsulState, checks: Sequence[ConsulCheck]) -> None:
        _state, previous = self._selection
        ordered = sorted(checks, key=lambda check: check.status is CheckStatus.PASSING)
        self._selection = (state, ordered)
        if ordered != previous:
            self._query.refresh()
        self._show()

    def _read_latest(self, manager: ConsulManager, job: Job) -> _UpdatedChecks:
        state, checks = self._selection
        return dict(zip(checks, manager.read_latest_check_output(state, checks, job), strict=True))

    def _show(self) -> None:
        _state, checks = self._selection
        latest = self._query.value or {}
        scroll_bar = self.output.verticalScrollBar()
        position = scroll_bar.value()
        self.output.set_text("\n\n".join(_check_text(latest.get(check, check)) for check in checks) or _("No checks"))
        scroll_bar.setValue(position)


def _check_text(check: ConsulCheck) -> str:
    _display_state, status = health_check_badge(check.status)
    return f"{status} · {printable(check.node)} · {printable(check.name)}\n{health_check_output(check)}".rstrip()
