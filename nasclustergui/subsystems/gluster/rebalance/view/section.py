"""The rebalance section of a volume: progress per node, remaining time, and the result of the last run."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.series import Series
from nasclustergui.core.units import DASH, NBSP, format_count, format_duration, format_percent, format_size, short_time
from nasclustergui.subsystems.gluster.heal.view.summary import CHART_MAX_GAP_SECONDS, CHART_SECONDS, KeyFigure
from nasclustergui.subsystems.gluster.model import NodeProgress, TaskKind, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.page.task_section import FindingsView, TaskSection
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebalance import model, plans
from nasclustergui.subsystems.gluster.rebalance.actions import rebalance_actions, repeated_volume_actions
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceAction, rebalance_findings
from nasclustergui.subsystems.gluster.rebalance.history import TaskProgress
from nasclustergui.subsystems.gluster.rebalance.model import RebalanceSurvey
from nasclustergui.subsystems.gluster.rebalance.read import nodes_with_stale_record, survey_rebalance
from nasclustergui.subsystems.gluster.rebalance.view.tables import files_view, format_rate, node_columns, node_rows
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, Quantity
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.widgets.parts import EmptyPlaceholder, Meter, as_widget, col, row, stretched

SURVEY_INTERVAL_MS = 10_000  # interval for querying the nodes while visible and no rebalance is running; takes no lock
FILES_VIEW = 1
PER_SECOND = Quantity(lambda n: format_rate(n) + NBSP + _("files/s"), smallest_axis_max=10.0)


class RebalanceSummaryBar(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.bar = Meter(0.0, "busy", 8)
        self.percent_done = KeyFigure(_("Done"))
        self.time_left = KeyFigure(_("Time left"))
        self.migrated = KeyFigure(_("Migrated"))
        self.scanned = KeyFigure(_("Scanned"))
        self.speed = KeyFigure(_("Speed"))
        self.not_migrated = KeyFigure(_("Not migrated"))
        self.run_time = KeyFigure(_("Run time"))
        widths = (
            stretched(self.percent_done, factor=2),
            stretched(self.time_left, factor=8),
            stretched(self.migrated, factor=5),
            stretched(self.scanned, factor=3),
            stretched(self.speed, factor=3),
        )
        counters = row(*widths, stretched(self.not_migrated, factor=5), stretched(self.run_time, factor=3), gap=16)
        self.setLayout(col(counters, self.bar, gap=6))

    def show_running(self, progress: TaskProgress, stale_note: str) -> None:
        """Show a running rebalance, with a note on the age of the values if they are stale."""
        estimate = progress.estimate
        nodes = progress.task.node_progress
        is_stale = bool(stale_note)
        has_counters = progress.task.kind is not TaskKind.FIX_LAYOUT
        known = estimate.progress is not None
        self.bar.set_value(estimate.progress or 0.0, "busy", is_stale or not known)
        self.bar.setVisible(True)
        self.percent_done.set_value(
            format_percent(int((estimate.progress or 0) * 100)) if known else DASH, stale_note, is_stale
        )
        self._show_time_left(estimate.seconds_left_range, has_counters, is_stale)
        rate = _("{n} files/s").format(n=format_rate(estimate.rate)) if estimate.rate else DASH
        self.speed.set_value(rate, detail="", stale=is_stale)
        self._show_counts(nodes, has_counters, is_stale)
        self.run_time.set_value(
            format_duration(max((node.run_time_seconds for node in nodes), default=None)), detail="", stale=is_stale
        )

    def show_last_run(self, survey: RebalanceSurvey | None) -> None:
        """Show the result of the last rebalance, as recorded by the nodes."""
        self.bar.setVisible(False)
        nodes = model.last_run_progress(survey) if survey is not None else ()
        for figure in (self.percent_done, self.speed):
            figure.set_value(DASH)
        self._show_counts(nodes, bool(nodes), is_stale=False)
        ended_at = model.ended_at(survey) if survey is not None and nodes else 0.0
        self.time_left.set_value(DASH, _("last run ended {time}").format(time=short_time(ended_at)) if ended_at else "")
        self.run_time.set_value(format_duration(max((node.run_time_seconds for node in nodes), default=None)))

    def _show_time_left(self, left: tuple[float, float, float] | None, has_counters: bool, is_stale: bool) -> None:
        """Show the remaining (lowest, likely, highest) seconds, e.g. as "about 6 min" with "4 to 9 min" beside it."""
        if left is None:
            self.time_left.set_value(_("no estimate yet") if has_counters else DASH, detail="", stale=is_stale)
            return
        low, likely, high = (format_duration(round(seconds)) for seconds in left)
        time_range = _("{low} to {high}").format(low=low, high=high) if low != high else ""
        self.time_left.set_value(_("about {time}").format(time=likely), time_range, is_stale)

    def _show_counts(self, nodes: Sequence[NodeProgress], has_counters: bool, is_stale: bool) -> None:
        if not has_counters or not nodes:
            for figure in (self.migrated, self.scanned, self.not_migrated):
                figure.set_value(DASH, detail="", stale=is_stale)
            return
        files = sum(node.files for node in nodes)
        moved = sum(node.bytes for node in nodes)
        failed = sum(node.failures for node in nodes)
        skipped = sum(node.skipped for node in nodes)
        self.migrated.set_value(format_count(files), format_size(moved), is_stale)
        self.scanned.set_value(format_count(sum(node.lookups for node in nodes)), detail="", stale=is_stale)
        self.not_migrated.set_value(
            _("{n} failed").format(n=format_count(failed)), _("{n} skipped").format(n=format_count(skipped)), is_stale
        )


class RebalanceSection(TaskSection):
    """Shows the rebalance of one volume. While it is running, the page's regular readings provide the data."""

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self._empty_series = Series(2)
        self._charted_progress: TaskProgress | None = None
        self._checked_survey: RebalanceSurvey | None = None  # the last survey for which stale records were checked
        self.summary = RebalanceSummaryBar()
        self.action_set = ActionSet(
            self,
            [*rebalance_actions(), *repeated_volume_actions()],
            handlers={
                RebalanceAction.WAIT: partial(self._propose_for_orphans, plans.plan_wait_for_orphans),
                RebalanceAction.TERMINATE: partial(self._propose_for_orphans, plans.plan_terminate_orphans),
                RebalanceAction.RESTART_GLUSTERD: self._propose_glusterd_restart,
                RebalanceAction.RESTART_VOLUME: partial(self.start_action, plans.plan_clear_by_volume_restart),
                RebalanceAction.SHOW_FILES: self.show_files,
            },
        )
        self.findings_view = FindingsView(self.action_set)
        self.files_chart = StripChart(
            _("Files migrated"), (), PER_SECOND, span_seconds=CHART_SECONDS, max_gap_seconds=CHART_MAX_GAP_SECONDS
        )
        self.bytes_chart = StripChart(
            _("Data migrated"),
            (),
            BYTE_RATE_QUANTITY,
            span_seconds=CHART_SECONDS,
            max_gap_seconds=CHART_MAX_GAP_SECONDS,
        )
        for chart in (self.files_chart, self.bytes_chart):
            chart.set_lines((ChartLine(self._empty_series),))
            chart.activated.connect(partial(self._open_chart, chart))
        self.nodes = build_table(_("Migration progress by node"), node_columns(), flat=True, sort_by_severity=False)
        self.file_list = files_view(context)
        self.row_details = RowDetails(self.nodes, _("Rebalance"))
        text = _("The volume has only one set of bricks. Add another set to spread its files.")
        self.not_applicable_placeholder = EmptyPlaceholder("arrow-left-right", _("Nothing to rebalance"), text)
        charts = as_widget(row(stretched(self.files_chart), stretched(self.bytes_chart), gap=12))
        details = {_("Nodes"): self.nodes, _("Not migrated"): self.file_list}
        self.build_layout(self.summary, self.findings_view, charts, details, _("Rebalance details"))
        context.invalidated.connect(self._discard_stale_check)
        self.reading = self.add_polled_query(self._read, self.update_display, interval_ms=SURVEY_INTERVAL_MS)

    def _open_chart(self, chart: StripChart) -> None:
        if self.volume is not None:
            DetailChartDialog(chart, self.volume.name, self.window()).show()

    def set_section_data(self, view: SectionData) -> None:
        before = self.volume
        if view.volume is not None:
            self.file_list.set_volume(view.volume)
        super().set_section_data(view)
        if before is not None and view.volume is not None and before.tasks != view.volume.tasks:
            self.reading.refresh()  # a task started or ended, so the survey is outdated

    # ---- Actions

    def action_reading(self) -> object:
        return self.findings_view.findings

    def _propose_for_orphans(self, plan_function: Callable[..., Plan]) -> None:
        assert self.volume is not None
        survey = self.reading.value or RebalanceSurvey()
        self.start_action(plan_function, model.nodes_with_orphaned_process(self.volume, survey))

    def _propose_glusterd_restart(self) -> None:
        survey = self.reading.value or RebalanceSurvey()
        self.start_action(plans.plan_clear_stale_record, survey.stale_record_nodes)

    def show_files(self) -> None:
        self.view_selector.setCurrentIndex(FILES_VIEW)
        self.file_list.start_loading()

    # ---- Querying the nodes

    def _read(self, pool: Pool, job: Job) -> RebalanceSurvey | None:
        """Survey the nodes unless a rebalance is running. Runs in a worker thread.

        The check for stale records takes the lock, so it runs only once after each rebalance.
        """
        volume = self.volume
        if volume is None or volume.status is not VolumeStatus.STARTED or running_rebalance(volume) is not None:
            return None
        survey = survey_rebalance(pool, volume, job)
        before = self._checked_survey
        if not model.may_have_stale_record(volume, survey):
            return survey
        if before is not None and _progress_key(before) == _progress_key(survey):
            return replace(survey, stale_record_nodes=before.stale_record_nodes)
        self._checked_survey = replace(survey, stale_record_nodes=nodes_with_stale_record(pool, volume, job))
        return self._checked_survey

    def _discard_stale_check(self) -> None:
        """Discard the result of the stale record check, which a finished plan may have changed."""
        self._checked_survey = None

    # ---- Display

    def applies_to(self, volume: Volume) -> bool:
        return len(volume.brick_sets) > 1

    def show_volume(self, view: SectionData, volume: Volume) -> None:
        task = running_rebalance(volume)
        progress = self.reader.task_history.for_volume(volume)
        survey = self.reading.value
        if progress is not None and progress.task.kind is TaskKind.REMOVE_BRICK:
            progress = None
        self._show_charts(progress)
        self.findings_view.set_findings(rebalance_findings(volume, view.state, progress, survey, now=wall_time()))
        if task is not None and progress is not None and progress.running:
            self.summary.show_running(progress, view.stale_label)
            stale = bool(view.stale_label)
            nodes = progress.task.node_progress
            rows = node_rows(
                volume,
                view.state,
                nodes,
                task.kind,
                estimates=progress.node_estimates,
                stale=stale,
                task_is_running=True,
            )
        else:
            self.summary.show_last_run(survey)
            kind, nodes = (
                (model.last_run_kind(survey), model.last_run_progress(survey)) if survey is not None else (None, ())
            )
            rows = node_rows(
                volume,
                view.state,
                nodes,
                kind=kind or TaskKind.REBALANCE,
                estimates={},
                stale=False,
                task_is_running=False,
            )
        self.nodes.update_rows(rows)

    def _show_charts(self, progress: TaskProgress | None) -> None:
        if progress is not self._charted_progress:
            self._charted_progress = progress
            self.files_chart.set_lines(
                (ChartLine(progress.file_rates if progress is not None else self._empty_series),)
            )
            self.bytes_chart.set_lines(
                (ChartLine(progress.byte_rates if progress is not None else self._empty_series),)
            )
        self.files_chart.refresh()
        self.bytes_chart.refresh()


def _progress_key(survey: RebalanceSurvey) -> dict[str, object]:
    """Return the part of a survey that changes while a node's rebalance is progressing."""
    return {name: (run.progress, run.pid) for name, run in survey.nodes.items()}
