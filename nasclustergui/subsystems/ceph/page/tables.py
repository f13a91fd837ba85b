"""The tabs of the Ceph page."""

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QBoxLayout, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph import columns, summary
from nasclustergui.subsystems.ceph.descriptions import check_facts
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck
from nasclustergui.subsystems.ceph.page import rows
from nasclustergui.subsystems.ceph.page.health_charts import HealthCharts
from nasclustergui.subsystems.ceph.table import CephTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.summary import SummaryCard
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.facts import Fact, FactCard
from nasclustergui.ui.widgets.parts import as_widget, col, row, stretched

MAX_PLACEMENT_STATES = 6
MIN_WIDTH_FOR_CHARTS = 1000
CHARTS_WIDTH_FRACTION = 0.36


class HealthTable(CephTable):
    """The cluster's key figures above its failing health checks and its charts. The selected check is explained."""

    filter_placeholder = ""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader,
            profile,
            tab="health",
            table_columns=columns.health_check_columns(),
            build_rows=rows.health_check_rows,
            empty_text=_("Ceph reports no failing health checks."),
        )
        self.cluster_card = SummaryCard(_("Cluster"))
        self.placement_card = SummaryCard(_("Placement groups"))
        self.activity_card = SummaryCard(_("Activity"))
        cards = (self.cluster_card, self.placement_card, self.activity_card)
        content = self.tree.parentWidget()  # Below the banner that marks stale data
        assert content is not None
        layout = content.layout()
        assert isinstance(layout, QBoxLayout)
        self.explanation = FactCard("")
        self.explanation.hide()
        self._explanation_area = as_widget(col(self.explanation, margins=(12, 8, 0, 8)))
        self._explanation_area.hide()
        layout.addWidget(self._explanation_area, 1)
        self.charts = HealthCharts(reader, is_recording=profile.is_recording)
        self.charts.hide()
        checks = QWidget()
        checks.setLayout(layout)
        figures = row(*(stretched(card) for card in cards), gap=12, margins=(12, 12, 12, 0))
        checks_and_charts = as_widget(row(stretched(checks), self.charts, gap=0))
        content.setLayout(col(figures, stretched(checks_and_charts), gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._explain_check())

    def resizeEvent(self, event: QResizeEvent) -> None:
        self.charts.setVisible(self.width() >= theme.px(MIN_WIDTH_FOR_CHARTS))
        self.charts.setFixedWidth(round(self.width() * CHARTS_WIDTH_FRACTION))
        super().resizeEvent(event)

    def show_state(self, state: CephState | None, error: NasError | None = None) -> None:
        super().show_state(state, error)
        if state is None:
            return
        placement = sorted(summary.placement_figures(state), key=lambda figure: not figure.display_state)
        for card, figures in (
            (self.cluster_card, summary.cluster_figures(state)),
            (self.placement_card, placement[:MAX_PLACEMENT_STATES]),
            (self.activity_card, summary.activity_figures(state)),
        ):
            card.show_facts([Fact(*figure) for figure in figures], stale=error is not None)
        self._explain_check()

    def _explain_check(self) -> None:
        check = self.selected_item(HealthCheck)
        self.explanation.setVisible(check is not None)
        self._explanation_area.setVisible(check is not None)
        if check is None or self.state is None:
            return
        self.explanation.show_facts([Fact(*fact) for fact in check_facts(self.state, check)])


class PoolTable(CephTable):
    """The pools. The details explain the selected pool's redundancy and CRUSH rule."""

    details_stay_below = True

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        super().__init__(
            reader,
            profile,
            tab="pools",
            table_columns=columns.pool_columns(CephState()),
            build_rows=rows.pool_rows,
            empty_text=_("No entries."),
            is_tree=True,
            has_pane=True,
        )
        self.action_set.handlers["service"] = lambda group: self.command_requested.emit(group.open_action_id)


class ImageTable(CephTable):
    """The images. Their usage is slow to compute, so it is measured on request."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile) -> None:
        builder = rows.ImageRowBuilder()
        super().__init__(
            reader,
            profile,
            tab="images",
            table_columns=columns.image_columns(CephState(), builder.used_bytes),
            build_rows=builder,
            empty_text=_("No images yet."),
            is_tree=True,
            has_pane=True,
        )
        self.used_bytes = builder.used_bytes
        self._error: NasError | None = None
        self._measuring: set[str] = set()
        self.action_set.handlers["usage"] = lambda image: self._measure(image.spec)

    def show_state(self, state: CephState | None, error: NasError | None = None) -> None:
        self._error = error
        super().show_state(state, error)

    def status_text(self) -> str:
        return _("Measuring…") if self.tree.current_key() in self._measuring else super().status_text()

    def _measure(self, spec: str) -> None:
        def finish(result: int | NasError) -> None:
            self._measuring.discard(spec)
            if isinstance(result, NasError):
                self.report_error(result)
            else:
                self.used_bytes[spec] = result
            self.show_state(self.state, self._error)

        if spec not in self._measuring:
            self._measuring.add(spec)
            self._update_buttons()
            self.reader.read(self, lambda manager, job: manager.rbd_reader(job).used_bytes(spec), finish, finish)
