"""The self-heal section of a volume: pending heals, why they aren't progressing, and what to do."""

from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.heal.actions import heal_actions, repeated_volume_actions
from nasclustergui.subsystems.gluster.heal.diagnosis import diagnose_heal
from nasclustergui.subsystems.gluster.heal.findings import HealAction
from nasclustergui.subsystems.gluster.heal.model import HealProbeResult
from nasclustergui.subsystems.gluster.heal.read import read_probe
from nasclustergui.subsystems.gluster.heal.view.summary import BacklogChart, HealSummaryBar
from nasclustergui.subsystems.gluster.heal.view.tables import brick_columns, brick_rows, crawls_view, entries_view
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType, has_redundancy
from nasclustergui.subsystems.gluster.objects import brick_object_path
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.page.task_section import FindingsView, TaskSection
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.parts import EmptyPlaceholder

PROBE_MS = 10_000  # interval for probing the bricks' nodes while the section is visible; takes no lock
PROBE_MAX_AGE = 60.0  # seconds after which a probe is discarded
ENTRIES_VIEW = 1
CRAWLS_VIEW = 2


class HealSection(TaskSection):
    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self._probe: HealProbeResult | None = None
        self._previous_probe: HealProbeResult | None = None
        self._selected_set = 0  # the charted set, starting at 1; 0 selects the one with the largest backlog
        self.summary = HealSummaryBar()
        self.action_set = ActionSet(
            self,
            [*heal_actions(), *repeated_volume_actions()],
            handlers={
                HealAction.LIST_ENTRIES: self._list_entries,
                HealAction.SPLIT_BRAIN: partial(self._request_command, "split-brain"),
                HealAction.FAILED_DISK: partial(self._request_command, VolumeAction.REPLACE_FAILED_DISK),
            },
        )
        self.findings_view = FindingsView(self.action_set)
        self.chart = BacklogChart()
        self.bricks = build_table(
            _("Bricks of the volume and their pending heals"), brick_columns(), sort_by_severity=False
        )
        self.entries = entries_view(context)
        self.row_details = RowDetails(self.bricks, _describe_row)
        self.crawls = crawls_view(context)
        self.entries.loaded.connect(lambda _listed: self.update_display())
        self.bricks.current_row_changed.connect(self._on_brick)
        nothing = _("A distributed volume has no redundancy: the files on a lost brick cannot be healed.")
        self.not_applicable_placeholder = EmptyPlaceholder("heart-pulse", _("Nothing to heal"), nothing)
        details = {_("Bricks"): self.bricks, _("Pending entries"): self.entries, _("Recent crawls"): self.crawls}
        self.build_layout(self.summary, self.findings_view, self.chart, details, _("Heal details"))
        self.reading = self.add_polled_query(self._read_probe, self._on_probe, interval_ms=PROBE_MS)

    def set_section_data(self, view: SectionData) -> None:
        if view.volume is not None:
            self.entries.set_volume(view.volume)
            self.crawls.set_volume(view.volume)
            # GlusterFS reports no crawls for dispersed volumes
            self.crawls.load_button.setVisible(view.volume.type is not VolumeType.DISPERSE)
        super().set_section_data(view)

    def _list_entries(self) -> None:
        self.view_selector.setCurrentIndex(ENTRIES_VIEW)
        self.entries.start_loading()

    def _request_command(self, verb: str) -> None:
        if self.volume is not None:
            self.command_requested.emit(f"gluster.{verb}:{self.volume.name}")

    # ---- Probing the nodes

    def _read_probe(self, pool: Pool, job: Job) -> HealProbeResult | None:
        """Probe the bricks' nodes. Runs in a worker thread."""
        volume = self.volume
        if volume is None or not has_redundancy(volume) or volume.status is not VolumeStatus.STARTED:
            return None
        return read_probe(pool, volume, job)

    def _on_probe(self) -> None:
        if self.reading.error is None:
            self._previous_probe = self._probe
            self._probe = self.reading.value
            self.update_display()

    # ---- Display

    def applies_to(self, volume: Volume) -> bool:
        return has_redundancy(volume)

    def show_volume(self, view: SectionData, volume: Volume) -> None:
        history = self.reader.heal_history.for_volume(volume)
        now = wall_time()
        if self._probe is not None and now - self._probe.read_at > PROBE_MAX_AGE:
            self._probe = self._previous_probe = None
        listed = self.entries.loaded_data
        findings = diagnose_heal(
            volume, view.state, history, probe=self._probe, previous_probe=self._previous_probe, entries=listed, now=now
        )
        self.findings_view.set_findings(findings)
        self.summary.show_volume(volume, history, view.stale_label)
        self.bricks.update_rows(brick_rows(volume, view.stale_label, self._probe))
        self.chart.show_set(volume, self._charted_set(volume), history)

    def _charted_set(self, volume: Volume) -> int:
        """Return the set of the selected brick, or else the set with the largest backlog."""
        if 0 < self._selected_set <= len(volume.brick_sets):
            return self._selected_set
        backlogs = [max((brick.heal_pending or 0 for brick in brick_set), default=0) for brick_set in volume.brick_sets]
        return backlogs.index(max(backlogs)) + 1

    def _on_brick(self, key: str) -> None:
        sets = self.volume.brick_sets if self.volume is not None else ()
        matching = [
            n for n, brick_set in enumerate(sets, 1) if key in {f"set/{n}", *(brick.name for brick in brick_set)}
        ]
        self._selected_set = matching[0] if matching else 0
        self.update_display()


def _describe_row(row: Row) -> RowDescription:
    if row.children:
        return RowDescription(children_title=_("Bricks"))
    return RowDescription(_("Brick"), brick_object_path(row.key))
