"""The Benchmark tab of a volume: the results of one run, compared with another."""

from PySide6.QtWidgets import QComboBox, QPlainTextEdit

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.benchmark import text
from nasclustergui.subsystems.gluster.benchmark.actions import benchmark_actions
from nasclustergui.subsystems.gluster.benchmark.analysis import previous_run, workload_results
from nasclustergui.subsystems.gluster.benchmark.columns import workload_result_columns
from nasclustergui.subsystems.gluster.benchmark.dialogs import BenchmarkDialog
from nasclustergui.subsystems.gluster.benchmark.history import BenchmarkHistory, load_history
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_splitter, build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import ContentStack, Label, as_widget, col, combo, row


class BenchmarkSection(GlusterSection):
    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self._history = BenchmarkHistory()
        self.run_choice = combo(())
        self.earlier_choice = combo(())
        self.action_set = ActionSet(self, benchmark_actions(), handlers={"run": self.create_new})
        self.run_button = self.action_set.create_button("run", small=True)
        self.first_run_button = self.action_set.create_button("run", "primary")
        self.tree = build_table(_("Benchmark results"), workload_result_columns(), flat=True, sort_by_severity=False)
        self.notes = QPlainTextEdit(readOnly=True)
        self.notes.setAccessibleName(_("Details"))
        self.notes.document().setDocumentMargin(12)
        toolbar = row(gap=8, margins=(12, 6, 12, 6))
        for title, choice in ((pgettext("benchmark", "Run"), self.run_choice), (_("Baseline"), self.earlier_choice)):
            choice.setAccessibleName(title)
            choice.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToMinimumContentsLengthWithIcon)
            toolbar.addWidget(Label(title))
            toolbar.addWidget(choice, stretch=1)
        toolbar.addWidget(self.run_button)
        content = col(toolbar, gap=0)
        content.addWidget(build_splitter({self.tree: 2, self.notes: 1}), stretch=1)
        self.stack = ContentStack(as_widget(content), loading_text="")
        self.setLayout(col(self.stack, gap=0))
        self.run_choice.activated.connect(self._show_run)
        self.earlier_choice.activated.connect(self._show_comparison)
        self.history_query = self.add_polled_query(self._load_history, self._show_history, self.stack)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Benchmark"))

    def set_section_data(self, view: SectionData) -> None:
        previous = self.volume
        super().set_section_data(view)
        if view.volume is not None and (previous is None or previous.uuid != view.volume.uuid):
            self.history_query.refresh()
        self.action_set.update()

    def create_new(self) -> None:
        """Open the dialog with the settings of the last run, so that the next one is comparable."""
        if self.volume is None or self.reader.profile is None:
            return
        settings = self._history.runs[-1].settings if self._history.runs else BenchmarkSettings()
        self.open_plan_dialog(BenchmarkDialog(self.volume, self.state, settings, self.reader.profile, self.window()))

    def _load_history(self, _pool: Pool, _job: Job) -> BenchmarkHistory:
        volume = self.volume
        return load_history(volume.uuid) if volume is not None else BenchmarkHistory()

    def _show_history(self) -> None:
        history = self.history_query.value or BenchmarkHistory()
        has_changed = history != self._history
        self._history = history
        if not history.runs:
            purpose = _("A benchmark shows whether the disks, the network or GlusterFS limits this volume's speed.")
            message = " ".join((purpose, *text.unreadable_file_notes(history)))
            self.stack.show_empty("gauge", _("No benchmark results yet"), message, [self.first_run_button])
            return
        self.stack.show_content()
        if has_changed:
            for choice in (self.run_choice, self.earlier_choice):
                choice.clear()
                choice.addItems([text.run_label(run) for run in history.runs])
            self.earlier_choice.addItem(_("No comparison"))
            self.run_choice.setCurrentIndex(len(history.runs) - 1)
            self._show_run()

    def _show_run(self) -> None:
        runs = self._history.runs
        earlier = previous_run(runs[self.run_choice.currentIndex()], runs)
        self.earlier_choice.setCurrentIndex((*runs, None).index(earlier))
        self._show_comparison()

    def _show_comparison(self) -> None:
        runs = self._history.runs
        run = runs[self.run_choice.currentIndex()]
        earlier = (*runs, None)[self.earlier_choice.currentIndex()]
        rows = build_rows(
            workload_result_columns(), workload_results(run, earlier), key=lambda item: f"{item.node}/{item.workload}"
        )
        self.tree.update_rows(rows)
        self.notes.setPlainText("\n".join((*text.notes(run, earlier), *text.unreadable_file_notes(self._history))))
