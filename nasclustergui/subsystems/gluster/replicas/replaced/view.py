"""The Replaced copies tab of a volume: what repairs have removed or replaced."""

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.replaced import text
from nasclustergui.subsystems.gluster.replicas.replaced.actions import replaced_actions
from nasclustergui.subsystems.gluster.replicas.replaced.columns import replaced_columns
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy
from nasclustergui.subsystems.gluster.replicas.replaced.plans import (
    plan_acknowledge_copies,
    plan_restore_copies,
    select_copies,
)
from nasclustergui.subsystems.gluster.replicas.replaced.read import read_replaced_copies
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import ContentStack, col, stretched


class ReplacedCopiesSection(GlusterSection):
    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.tree = build_table(_("Replaced copies"), replaced_columns(), flat=True, sort_by_severity=False)
        self.action_set = ActionSet(
            self,
            replaced_actions(),
            self.tree,
            handlers={
                "restore": self._restore,
                "acknowledge": self._acknowledge,
                "acknowledge-all": self._acknowledge_all,
            },
        )
        self.action_bar: ActionBar = self.action_set.create_bar()
        self.details_pane = self.card = SelectionCard(self)
        self.stack = ContentStack(self.tree, loading_text="")
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.reading = self.add_polled_query(self._read_copies, self._show_copies, self.stack)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Replaced copy"), self.action_set)

    def set_section_data(self, view: SectionData) -> None:
        has_other_copies = _revisions(view.volume) != _revisions(self.volume)
        super().set_section_data(view)
        if has_other_copies:
            self.reading.refresh()
        self._show_status()

    def action_reading(self) -> tuple[ReplacedCopy, ...]:
        return self.reading.value or ()

    def _read_copies(self, pool: Pool, job: Job) -> tuple[ReplacedCopy, ...]:
        volume = self.volume
        return read_replaced_copies(pool, volume, job) if volume is not None else ()

    def _show_copies(self) -> None:
        is_stale = self.reading.error is not None
        self.tree.update_rows(build_rows(replaced_columns(), self.action_reading(), _row_key, is_stale))
        self._show_card()
        self._show_status()

    def _show_status(self) -> None:
        self.action_set.update()
        if self.volume is None or self.section_data is None or self.reading.error is not None:
            return
        count = self.volume.verification.unacknowledged_count
        status = _("Not acknowledged: {n}").format(n=format_count(count)) if count else ""
        self.action_bar.set_status(self.section_data.stale_label or status)
        if self.action_reading():
            self.stack.show_content()
        else:
            self.stack.show_empty("undo-2", _("No replaced copies"), text.empty_list_text(self.volume))

    def _show_card(self) -> None:
        if copy := self.selected_item(ReplacedCopy):
            note = "\n".join(filter(None, (text.review_text(copy), text.why_not_restorable(copy))))
            self.card.show_item(printable(copy.path), None, text.facts_text(copy), note, text.kept_location(copy))
        else:
            self.card.hide()

    def _restore(self, copy: ReplacedCopy) -> None:
        self.start_action(plan_restore_copies, self._with_entries(copy))

    def _acknowledge(self, copy: ReplacedCopy) -> None:
        self.start_action(plan_acknowledge_copies, self._with_entries(copy))

    def _acknowledge_all(self) -> None:
        self.start_action(plan_acknowledge_copies, self.action_reading())

    def _with_entries(self, copy: ReplacedCopy) -> list[ReplacedCopy]:
        return select_copies(self.action_reading(), [copy.id], copy.brick)


def _row_key(copy: ReplacedCopy) -> str:
    return f"{copy.brick}/{copy.id}"


def _revisions(volume: Volume | None) -> list[str]:
    return [summary.revision for summary in volume.verification.replaced] if volume is not None else []
