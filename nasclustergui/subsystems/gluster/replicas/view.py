"""The Verify tab of a volume: the state of its verification, and the entries that differ."""

from functools import partial
from urllib.parse import quote

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas import text
from nasclustergui.subsystems.gluster.replicas.actions import verify_actions
from nasclustergui.subsystems.gluster.replicas.columns import difference_columns
from nasclustergui.subsystems.gluster.replicas.dialogs import RepairSourceDialog, VerifyDialog, VerifyScheduleDialog
from nasclustergui.subsystems.gluster.replicas.model import ReplicaDifference, ReplicaFindings
from nasclustergui.subsystems.gluster.replicas.plans import plan_repair_replicas, plan_verify, plan_verify_schedule
from nasclustergui.subsystems.gluster.replicas.read import read_findings
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import ContentStack, Label, as_widget, col, stretched


class VerifySection(GlusterSection):
    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.tree = build_table(_("Differences"), difference_columns(), flat=True, sort_by_severity=False)
        handlers = {"start": self._start, "repair": self._repair, "schedule": self._schedule}
        self.action_set = ActionSet(self, verify_actions(), self.tree, handlers={**handlers, "choose": self._choose})
        self.action_bar: ActionBar = self.action_set.create_bar()
        self.details_pane = self.card = SelectionCard(self)
        self.summary = Label("", "body", "text_secondary", wrap=True)
        content = col(col(self.summary, margins=(12, 6, 12, 6)), stretched(self.tree), gap=0)
        self.stack = ContentStack(as_widget(content), loading_text="")
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.reading = self.add_polled_query(self._read_findings, self._show_findings, self.stack)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Difference"), self.action_set)

    def set_section_data(self, view: SectionData) -> None:
        has_other_findings = _revisions(view.volume) != _revisions(self.volume)
        super().set_section_data(view)
        if has_other_findings:
            self.reading.refresh()
        self._show_status()

    def action_reading(self) -> ReplicaFindings:
        return self.reading.value or ReplicaFindings()

    def _read_findings(self, pool: Pool, job: Job) -> ReplicaFindings:
        volume = self.volume
        return read_findings(pool, volume, job) if volume is not None else ReplicaFindings()

    def _show_findings(self) -> None:
        differences = self.action_reading().differences
        is_stale = self.reading.error is not None
        self.tree.update_rows(build_rows(difference_columns(), differences, _row_key, is_stale))
        self._show_card()
        self._show_status()

    def _show_status(self) -> None:
        self.action_set.update()
        volume = self.volume
        if volume is None or self.section_data is None or self.reading.error is not None:
            return
        status = text.status_label(volume.verification)
        has_rows = bool(self.action_reading().differences)
        self.action_bar.set_status(self.section_data.stale_label or (status if has_rows else ""))
        if volume.set_size < 2:
            message = _("Volume {volume} has no replicas to compare.").format(volume=volume.name)
            self.stack.show_empty("scan-search", _("No redundancy"), message)
        elif volume.status is not VolumeStatus.STARTED:
            self.stack.show_empty("scan-search", _("The volume is stopped"), _("Start the volume first."))
        elif has_rows:
            self.summary.set_text(text.summary_text(volume))
            self.stack.show_content()
        else:
            self.stack.show_empty("scan-search", status, text.summary_text(volume))

    def _show_card(self) -> None:
        if difference := self.selected_item(ReplicaDifference):
            copies = "\n".join(text.copy_lines(difference))
            self.card.show_item(printable(difference.path), None, text.aspects_text(difference), copies)
        else:
            self.card.hide()

    def _start(self) -> None:
        if self.volume is not None:
            self.open_form(VerifyDialog, self.volume, partial(self.build_action_plan, plan_verify))

    def _schedule(self) -> None:
        if self.volume is not None:
            self.open_form(VerifyScheduleDialog, self.volume, partial(self.build_action_plan, plan_verify_schedule))

    def _repair(self) -> None:
        self.start_action(plan_repair_replicas, self.action_reading().differences, (), "")

    def _choose(self, difference: ReplicaDifference) -> None:
        plan_factory = partial(self.build_action_plan, plan_repair_replicas, self.action_reading().differences)
        self.open_form(RepairSourceDialog, difference, plan_factory)


def _row_key(difference: ReplicaDifference) -> str:
    return f"{difference.set_index}{quote(difference.path, errors='surrogateescape')}"


def _revisions(volume: Volume | None) -> list[str]:
    return [report.revision for report in volume.verification.sets] if volume is not None else []
