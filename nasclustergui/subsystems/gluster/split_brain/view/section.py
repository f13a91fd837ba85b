"""The split-brain section: the entries with a preview of the policy's effect, and the selected entry's copies."""

import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from nasclustergui.core.clock import collect_response_timestamps
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.split_brain import backup, contents, policy, read
from nasclustergui.subsystems.gluster.split_brain.actions import ResolutionCounts, split_brain_actions
from nasclustergui.subsystems.gluster.split_brain.compare import summary_text
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, SplitBrainEntry, SplitBrainList
from nasclustergui.subsystems.gluster.split_brain.plans import plan_resolve
from nasclustergui.subsystems.gluster.split_brain.policy import Resolution, ResolutionPolicy
from nasclustergui.subsystems.gluster.split_brain.view.copies import CopiesPanel, DifferenceDialog
from nasclustergui.subsystems.gluster.split_brain.view.policy_bar import PolicyBar
from nasclustergui.subsystems.gluster.split_brain.view.rows import entry_columns, entry_rows
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_splitter, build_table
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    ElidedLabel,
    Label,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)

REFRESH_MS = 60_000  # minimum interval, since `heal info` is slow and scans the bricks
REFRESH_FACTOR = 20  # wait at least this many times as long as the last reading took


class SplitBrainSection(GlusterSection):
    """Reads the entries when it becomes visible, after every plan, and once a minute while visible.

    Attributes:
        split_brains: The last result, or None before the first.
        decisions: The resolution of each entry under the selected policy, by item.
    """

    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.split_brains: SplitBrainList | None = None
        self.decisions: dict[str, Resolution] = {}
        # checksums, with the copies they belong to
        self._checksums: dict[str, tuple[tuple[BrickCopy, ...], Mapping[str, str]]] = {}
        self._list_job: Job | None = None
        self._contents_job: Job | None = None
        self._busy = False  # a reading may finish before `reader.read` returns
        self._started_at = 0.0
        self._make_widgets()
        self._timer = single_shot_timer(self, REFRESH_MS, self.read)
        context.invalidated.connect(self._on_changed)

    def _make_widgets(self) -> None:
        self.summary = Label("", "strong", wrap=True)
        self.status_label = ElidedLabel("", "caption", "text_muted")
        self.refresh_button = button(_("Refresh"), "quiet", "refresh-cw", small=True, on_click=self.read)
        handlers = {
            "resolve-selected": lambda: self._resolve(self._decisions_for(self._selected_entries())),
            "resolve-all": lambda: self._resolve(self._decisions_for(None)),
        }
        self.action_set = ActionSet(self, split_brain_actions(), handlers=handlers)
        self.policy_bar = PolicyBar(self.action_set)
        self.copies_panel = CopiesPanel()
        columns = entry_columns({}, show_sets=False)
        self.tree = build_table(
            _("Entries in split-brain"), columns, flat=True, sort_by_severity=False, multi_select=True
        )
        self.copies_panel.hide()
        self.split = build_splitter({self.tree: 2, self.copies_panel: 3})
        self.row_details = RowDetails(self.tree, _("Split-brain"))
        texts = (stretched(self.summary, factor=2), stretched(self.status_label))
        head = row(*texts, self.refresh_button, gap=10, margins=(12, 8, 12, 4))
        content = as_widget(col(head, self.policy_bar, Separator(), stretched(self.split), gap=0))
        self._empty_refresh_button = button(_("Refresh"), icon="refresh-cw", on_click=self.read)
        self.stack = ContentStack(content, _("Checking for split-brain…"), self._stop_reading_list)
        self.setLayout(col(self.stack, gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_copies())
        self.tree.selectionModel().selectionChanged.connect(lambda *_args: self._update_buttons())
        self.policy_bar.changed.connect(self._update_decisions)
        self.copies_panel.keep_requested.connect(self._on_keep)
        self.copies_panel.checksums_requested.connect(self._on_checksums)
        self.copies_panel.stop_requested.connect(self._stop_reading_contents)
        self.copies_panel.difference_requested.connect(self._on_difference)
        self.stack.retry_requested.connect(self.read)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        before = self.volume
        volume = view.volume
        super().set_section_data(view)
        if volume is None:
            return
        self.policy_bar.set_bricks([brick.name for brick in volume.bricks])
        if before is None or (before.status, before.type) != (volume.status, volume.type):
            self._on_changed()
        self._update_buttons()

    def on_shown(self) -> None:
        """Read the entries unless there is a result already."""
        if self._busy:
            return
        if self.split_brains is None:
            self.read()
        else:
            self._timer.start(REFRESH_MS)

    def on_hidden(self) -> None:
        self._timer.stop()
        self._stop_reading_list()
        self._stop_reading_contents()

    # ---- Reading

    def read(self) -> None:
        volume = self.volume
        if volume is None or self._busy:
            return
        if not read.can_have_split_brain(volume):
            self._show_placeholder(volume)
            return
        self.stack.show_loading()
        self.refresh_button.set_enabled(False, _("A refresh is in progress."))
        self._started_at = time.monotonic()
        self._busy = True

        def read_list(pool: Pool, job: Job) -> SplitBrainList:
            with collect_response_timestamps():  # a recorded list gets the time at which it was recorded
                return read.read_split_brains(pool, volume, job)

        job = self.reader.read(self, read_list, self._on_read, self._on_read_failed)
        self._list_job = job if self._busy else None

    def _on_changed(self) -> None:
        """Invalidate the result: read now if the section is visible, otherwise when it is next shown."""
        if self.is_active:
            self.read()
        else:
            self.split_brains = None

    def _stop_reading_list(self) -> None:
        if self._list_job is not None:
            self._list_job.cancel()
        self._list_job = None
        self._busy = False
        self.refresh_button.set_enabled(True)

    def _on_read(self, split_brains: SplitBrainList) -> None:
        elapsed = time.monotonic() - self._started_at
        self._stop_reading_list()
        self.split_brains = split_brains
        volume = self.volume
        if volume is None:
            return
        if self.is_active:
            self._timer.start(max(REFRESH_MS, int(REFRESH_FACTOR * elapsed * 1000)))
        if not split_brains.entries:
            self._show_placeholder(volume)
            return
        self.summary.set_text(summary_text(split_brains))
        self.status_label.set_text(_status_text(split_brains))
        self._update_decisions()
        if not self.tree.current_key():
            self.tree.select_key(split_brains.entries[0].heal_id)
        self._show_copies()
        self.stack.show_content()

    def _on_read_failed(self, error: NasError) -> None:
        self._stop_reading_list()
        self.stack.show_failed(error, self.split_brains.read_at if self.split_brains is not None else None)

    # ---- Display

    def _show_placeholder(self, volume: Volume) -> None:
        self.stack.show_empty(*_placeholder(volume, self.split_brains), [self._empty_refresh_button])

    def _update_decisions(self) -> None:
        if self.split_brains is None:
            return
        self.decisions = {decision.entry.heal_id: decision for decision in self._decisions_for(None)}
        show_sets = self.volume is not None and len(self.volume.brick_sets) > 1
        self.tree.update_rows(entry_rows(self.split_brains.entries, self.decisions, show_sets))
        self._update_buttons()

    def _update_buttons(self) -> None:
        self.policy_bar.show_counts(self.action_state())
        self.action_set.update()

    def action_state(self) -> ResolutionCounts:
        selected = {entry.heal_id for entry in self._selected_entries()}
        resolvable = {heal_id for heal_id, decision in self.decisions.items() if decision.winner is not None}
        return ResolutionCounts(
            has_policy=self.policy_bar.policy is not None,
            total=len(self.split_brains.entries) if self.split_brains is not None else 0,
            selected=len(selected),
            resolvable_total=len(resolvable),
            resolvable_selected=len(resolvable & selected),
        )

    def _show_copies(self) -> None:
        entry = self.selected_item(SplitBrainEntry)
        if entry is None:
            self.copies_panel.hide()
            return
        if self.copies_panel.entry is None or self.copies_panel.entry.heal_id != entry.heal_id:
            self._stop_reading_contents()
        copies, checksums = self._checksums.get(entry.heal_id, ((), None))
        self.copies_panel.show_entry(entry, checksums if copies == entry.copies else None, self.blocked_reason())
        if self.copies_panel.isHidden():
            self.copies_panel.show()
            self.split.setSizes([self.height() * 2 // 5, self.height() * 3 // 5])

    def _selected_entries(self) -> list[SplitBrainEntry]:
        return [row.data for row in self.tree.selected_rows() if isinstance(row.data, SplitBrainEntry)]

    def _decisions_for(self, entries: Sequence[SplitBrainEntry] | None) -> tuple[Resolution, ...]:
        """Apply the selected policy to these entries, or to all if `entries` is None."""
        if self.split_brains is None or self.policy_bar.policy is None:
            return ()
        selected = self.split_brains.entries if entries is None else entries
        return policy.decide_all(selected, self.policy_bar.policy, self.policy_bar.source_brick)

    # ---- Actions

    def _on_keep(self, brick: str) -> None:
        if self.copies_panel.entry is not None:
            self._resolve((policy.decide(self.copies_panel.entry, ResolutionPolicy.SOURCE_BRICK, brick),))

    def _resolve(self, decisions: Sequence[Resolution]) -> None:
        """Propose the plan, after checking that the nodes have space for the backups."""
        keep = self.policy_bar.backup_checkbox.isChecked()
        losing = policy.losers_by_node(decisions) if keep else {}

        def done(space_by_node: Mapping[str, backup.BackupSpace | None]) -> None:
            lacking_space = [
                node for node, copies in losing.items() if not backup.has_enough_space(space_by_node.get(node), copies)
            ]
            if lacking_space:
                show_error(self.window(), _no_space_error(lacking_space))
            else:
                self.propose_with_state(partial(plan_resolve, back_up_losers=keep), self.volume, decisions)

        if losing:
            self.reader.read(
                self, lambda pool, job: backup.read_backup_space(pool, tuple(losing), job), done, self.report_error
            )
        else:
            done({})

    def _on_checksums(self) -> None:
        entry = self.copies_panel.entry
        volume = self.volume
        if entry is None or volume is None:
            return

        def done(checksums: Mapping[str, str]) -> None:
            self._stop_reading_contents()
            self._checksums[entry.heal_id] = (entry.copies, checksums)
            self._show_copies()

        self._read_contents(lambda pool, job: contents.read_checksums(pool, volume, entry, job), done)

    def _on_difference(self) -> None:
        entry = self.copies_panel.entry
        volume = self.volume
        files = contents.readable_copies(entry) if entry is not None else ()
        if entry is None or volume is None or len(files) < 2:
            return
        bricks = (files[0].brick, files[1].brick)

        def done(diff: contents.ContentDiff) -> None:
            self._stop_reading_contents()
            DifferenceDialog(
                entry=entry, bricks=bricks, diff=diff, profile=self.reader.profile, parent=self.window()
            ).open()

        self._read_contents(lambda pool, job: contents.read_content_diff(pool, volume, entry, bricks, job=job), done)

    def _read_contents[T](self, work: Callable[[Pool, Job], T], done: Callable[[T], object]) -> None:
        """Read file contents in the background and show the stop button."""
        self._stop_reading_contents()
        self.copies_panel.set_reading(True)
        job = self.reader.read(self, work, done, self._on_contents_failed)
        self._contents_job = job if self.copies_panel.is_reading else None

    def _stop_reading_contents(self) -> None:
        if self._contents_job is not None:
            self._contents_job.cancel()
        self._contents_job = None
        self.copies_panel.set_reading(False)

    def _on_contents_failed(self, error: NasError) -> None:
        self._stop_reading_contents()
        show_error(self.window(), error)


def _status_text(split_brains: SplitBrainList) -> str:
    parts = [_("updated {time}").format(time=short_time(split_brains.read_at))]
    if split_brains.is_truncated:
        parts.append(_("only the first {n} are shown").format(n=format_count(len(split_brains.entries))))
    if split_brains.from_indexes_only:
        parts.append(_("a name is not valid UTF-8, so the bricks were queried directly"))
    return " · ".join([*parts, *(f"{brick}: {reason}" for brick, reason in split_brains.unreadable_bricks.items())])


def _placeholder(volume: Volume, split_brains: SplitBrainList | None) -> tuple[str, str, str]:
    """Return the icon, title and text of the placeholder shown when there are no entries."""
    name = volume.name
    if not read.can_have_split_brain(volume) and volume.status is not VolumeStatus.STARTED:
        title = _("Volume {volume} is not started").format(volume=name)
        return "circle-stop", title, _("The volume can be checked for split-brain once it is started.")
    if not read.can_have_split_brain(volume):
        title = _("Split-brain cannot occur in volume {volume}").format(volume=name)
        return "circle-check", title, _("Split-brain only affects replicated volumes.")
    if split_brains is not None and split_brains.unreadable_bricks:
        title = _("The split-brain status of {volume} is unknown").format(volume=name)
        text = _("Copies on unreadable bricks cannot be compared.")
        return (
            "circle-question-mark",
            title,
            "\n".join([text, *(f"{b}: {reason}" for b, reason in split_brains.unreadable_bricks.items())]),
        )
    when = short_time(split_brains.read_at) if split_brains is not None else ""
    text = _("No copies are in conflict. Updated {time}.").format(time=when)
    return "circle-check", _("No split-brain in {volume}").format(volume=name), text


def _no_space_error(nodes: Sequence[str]) -> InvalidInput:
    text = _("There is not enough disk space on {nodes} to back up the losing copies.").format(nodes=", ".join(nodes))
    hint = _("Free up space in {folder}, or clear “Back up losing copies”.").format(folder=backup.BACKUP_DIR)
    return InvalidInput(text, hint=hint)
