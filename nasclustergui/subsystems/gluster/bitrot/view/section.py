"""The Bitrot section of a volume: the scrubbers on its nodes, their findings, and healing corrupted files."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.bitrot import plans
from nasclustergui.subsystems.gluster.bitrot.actions import BitrotReading, bitrot_actions
from nasclustergui.subsystems.gluster.bitrot.copies import heal_blocking_reason, integrity_text, read_copies
from nasclustergui.subsystems.gluster.bitrot.dialogs import BitrotSettingsDialog, frequency_labels, throttle_labels
from nasclustergui.subsystems.gluster.bitrot.heal import plan_heal_corrupted
from nasclustergui.subsystems.gluster.bitrot.model import CorruptedFile, FileCopy, ScrubStatus
from nasclustergui.subsystems.gluster.bitrot.read import current_settings, read_scrub_status
from nasclustergui.subsystems.gluster.bitrot.view.rows import bitrot_columns, bitrot_rows, scrub_badge
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, is_bitrot_enabled
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import Badge, ContentStack, as_widget, col, stretched

CopiesByFile = Mapping[str, Sequence[FileCopy]]


class BitrotSection(GlusterSection):
    """Shows the scrub status and a card with all copies of the selected file, or a button to enable detection."""

    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.copies: dict[str, Sequence[FileCopy]] = {}
        self._copy_errors: dict[str, str] = {}
        self._checking: set[str] = set()
        self.tree = build_table(_("Scrubbers and corrupted files"), bitrot_columns())
        self.action_set = ActionSet(
            self,
            bitrot_actions(),
            self.tree,
            handlers={
                "check-copies": self._check_copies,
                "heal": lambda file: self.start_action(plan_heal_corrupted, [file], self.copies),
                "heal-all": self._heal_all,
                "settings": self._open_settings,
            },
        )
        self.enable_button = self.action_set.create_button("enable", small=True)
        self._badge = Badge(DisplayState.OK, label="")
        self.details_pane = self.card = SelectionCard(self)
        self.action_bar: ActionBar = self.action_set.create_bar(
            self.create_refresh_button(), left_widgets=[self._badge]
        )
        self.stack = ContentStack(
            as_widget(col(self.action_bar, stretched(self.tree), gap=0)), _("Querying the scrubbers…")
        )
        self.setLayout(col(self.stack, gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        # Not refreshed automatically: reading the status holds the volume lock, which makes other clients' commands
        # fail.
        self.reading = self.add_polled_query(self._read_status, self._show, self.stack)
        context.invalidated.connect(self.copies.clear)
        context.invalidated.connect(self._copy_errors.clear)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Bitrot"), self.action_set)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        """Show a new state, and reload the scrub status if detection was enabled or disabled."""
        before = self.volume
        super().set_section_data(view)
        current = self.volume
        if before is None or current is None or is_bitrot_enabled(before) != is_bitrot_enabled(current):
            self.reading.refresh()
        self._show()

    # ---- Reading

    def _read_status(self, pool: Pool, job: Job) -> ScrubStatus | None:
        volume = self.volume
        if volume is None or volume.status is not VolumeStatus.STARTED:
            return None
        before = self.reading.value
        known_paths = (
            {file.key: file.path for file in before.corrupted_files if file.path} if before is not None else {}
        )
        return read_scrub_status(pool, volume, job, known_paths)

    def _check_copies(self, file: CorruptedFile) -> None:
        """Verify all copies of a file on their nodes. The duration depends on the file size."""
        volume = self.volume
        key = file.key
        if volume is None or key in self._checking:
            return
        self._checking.add(key)
        self.copies.pop(key, None)
        self._copy_errors.pop(key, None)

        def done(copies: Sequence[FileCopy]) -> None:
            self._checking.discard(key)
            self.copies[key] = copies
            self._show_card()

        def failed(error: NasError) -> None:
            self._checking.discard(key)
            self._copy_errors[key] = str(error)
            self._show_card()

        self.reader.read(
            self, lambda pool, job: read_copies(pool, volume, file.brick, file.gfid, job=job), done, failed
        )
        self._show_card()

    # ---- Display

    def blocked_reason(self) -> str:
        if self.reading.error is not None:
            return _("The scrub status is currently unavailable.")
        return super().blocked_reason()

    def _show(self) -> None:
        self.action_set.update()
        volume = self.volume
        if volume is None or self.reading.error is not None:
            self._show_rows()
            return
        started = volume.status is VolumeStatus.STARTED
        if not (started and is_bitrot_enabled(volume)):
            self.tree.update_rows([])
            self.card.hide()
        if not is_bitrot_enabled(volume):
            text = _(
                "Disabled, so silent data corruption on a disk goes unnoticed. "
                "When enabled, every file is signed, and a scrubber regularly checks the files against their "
                "signatures."
            )
            self.stack.show_empty("shield-check", _("Bitrot detection"), text, [self.enable_button])
        elif not started:
            text = _("Bitrot detection is enabled, but the scrubbers only run while the volume is started.")
            self.stack.show_empty("shield-check", _("The volume is stopped"), text, [self.enable_button])
        elif self.reading.value is None:
            self.stack.show_loading()
        else:
            self.stack.show_content()
            self._show_rows()

    def _show_rows(self) -> None:
        scrub = self.reading.value
        volume = self.volume
        if scrub is None or volume is None:
            return
        self.tree.update_rows(bitrot_rows(scrub, self.reading.error is not None))
        badge = scrub_badge(scrub)
        self._badge.set_state(badge.state, badge.label, badge.state not in ("ok", "stopped"))
        as_of = _("as of {time}, not refreshed automatically").format(time=short_time(self.reading.read_at))
        self.action_bar.set_status(" · ".join((as_of, *self._summary_parts(scrub, volume))))
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            first = next(iter(scrub.corrupted_files), None)
            self.tree.select_key(f"f/{first.gfid}/{first.brick}" if first else f"n/{scrub.nodes[0].node}")
        self._show_card()

    def _summary_parts(self, scrub: ScrubStatus, volume: Volume) -> list[str]:
        frequency = frequency_labels().get(scrub.frequency, scrub.frequency)
        throttle = throttle_labels().get(scrub.throttle, scrub.throttle).partition(":")[0]
        facts = [
            _("Scrubs {frequency}").format(frequency=frequency.lower()),
            _("throttle: {throttle}").format(throttle=throttle.lower()),
        ]
        facts.append(_("files are signed {n} s after a write").format(n=current_settings(volume)["signing-time"]))
        if scrub.running:
            facts.append(_("scrub in progress"))
        return facts

    def _show_card(self) -> None:
        self.action_set.update()
        file = self.selected_item(CorruptedFile)
        volume = self.volume
        if file is None or volume is None:
            self.card.hide()
            return
        key = file.key
        copies = self.copies.get(key)
        if copies is None and key not in self._checking and key not in self._copy_errors:
            self._check_copies(file)
            return
        if copies is None:
            text = self._copy_errors.get(key) or _("Reading the copies and checking them against their signatures…")
        else:
            text = "\n".join(f"{copy.brick}: {integrity_text(copy)}{_copy_detail(copy)}" for copy in copies)
            blocker = heal_blocking_reason(volume, file.brick, copies)
            text += f"\n{blocker}" if blocker else ""
        facts = _("on {brick}, GFID {gfid}").format(brick=file.brick, gfid=file.gfid)
        self.card.show_item(file.display_name, badge=StatusBadge("critical", _("Corrupted")), summary=facts, note=text)

    # ---- Actions

    def action_reading(self) -> BitrotReading:
        return BitrotReading(self.reading.value, self.copies)

    def _heal_all(self) -> None:
        volume = self.volume
        if volume is None or self.reading.value is None:
            return
        files = self.reading.value.corrupted_files

        def work(pool: Pool, job: Job) -> CopiesByFile:
            return {file.key: read_copies(pool, volume, file.brick, file.gfid, job=job) for file in files}

        def done(copies: CopiesByFile) -> None:
            self.copies.update(copies)
            self.propose_with_state(plan_heal_corrupted, volume, files, copies)

        self.toast_requested.emit(
            DisplayState.BUSY, _("Reading all copies and checking them against their signatures.")
        )
        self.reader.read(self, work, done, self.report_error)

    def _open_settings(self) -> None:
        assert self.volume is not None
        current = current_settings(self.volume)

        def plan(wanted: dict[str, str]) -> Plan:
            return self.build_action_plan(plans.plan_settings, wanted, current)

        self.open_form(BitrotSettingsDialog, self.volume.name, current, plan)


def _copy_detail(copy: FileCopy) -> str:
    """Return the copy's error, or enough of its checksum to see which copies match."""
    if copy.error:
        return f" ({copy.error})"
    return f" · SHA-256 {copy.checksum[:12]}…" if copy.checksum else ""
