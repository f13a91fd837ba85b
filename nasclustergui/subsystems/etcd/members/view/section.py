"""The Members tab: the member table, the card of the selected member, and their actions."""

from collections.abc import Callable

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.etcd.diagnosis.model import EtcdOutage
from nasclustergui.subsystems.etcd.members import plans, recovery
from nasclustergui.subsystems.etcd.members.actions import MemberRow, cluster_actions, member_actions
from nasclustergui.subsystems.etcd.members.status import member_status
from nasclustergui.subsystems.etcd.members.view.rows import (
    card_facts,
    member_columns,
    member_rows,
    problem_banner,
)
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.objects import member_path
from nasclustergui.subsystems.etcd.page.section import EtcdPollResult, EtcdReader, EtcdSection, refresh_error_text
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    ContentStack,
    as_widget,
    button,
    col,
    row,
    stretched,
)

_REVISIONS_TO_KEEP = 0  # When freeing up space: even a few revisions can fill the database


class MembersSection(EtcdSection):
    """The Members tab. `banner` shows a cluster-wide problem, if there is one."""

    filter_placeholder = N_("Filter members")

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self._pending_selection = ""
        self.tree = build_table(_("etcd members"), member_columns(EtcdState()), flat=True)
        self._create_actions()
        self.tree.object_path_of = lambda row: _describe_member(row).path
        self.row_details = RowDetails(self.tree, _describe_member, self.member_actions)
        self.card = self.row_details.create_pane()
        self.details_pane = self.card
        self.banner = Banner(DisplayState.CRITICAL, title="")
        self.banner.hide()
        self.action_bar: ActionBar = ActionBar(
            [*self.cluster_actions.bar_buttons(), *self.member_actions.bar_buttons()],
            menu=lambda: [*self.member_actions.menu_groups(), *self.cluster_actions.menu_groups()],
        )
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 8)))
        self._banner_row.hide()
        content = as_widget(col(self.action_bar, self._banner_row, stretched(self.tree), gap=0))
        self.stack = ContentStack(content, _("Reading etcd…"))
        self.force_button = button(
            _("Force new cluster…"), "danger-quiet", small=True, on_click=self._force_from_survivor
        )
        self._outage_row = as_widget(row(self.force_button, FLEXIBLE_SPACE, margins=(12, 8, 12, 8)))
        self._outage_row.hide()
        self.setLayout(col(self._outage_row, stretched(self.stack), gap=0))
        self.stack.retry_requested.connect(lambda: self.command_requested.emit("etcd.read"))
        self.setFocusProxy(self.tree)
        self.stack.show_loading(_("Waiting for etcd"))

    def _create_actions(self) -> None:
        handlers: dict[str, Callable[..., None]] = {
            "defragment": lambda row: self.start_action(plans.plan_defragment, (row.member,)),
            "recover": lambda row: self._propose_recovery(recovery.read_and_plan_recover_member, f"{row.member.id:x}"),
            "force": lambda row: self._propose_recovery(recovery.read_and_plan_force_new_cluster, row.member.label),
        }
        self.member_actions = ActionSet(self, member_actions(), self.tree, handlers=handlers)
        handlers = {"free-space": lambda: self._propose_recovery(recovery.read_and_plan_free_space, _REVISIONS_TO_KEEP)}
        self.cluster_actions = ActionSet(self, cluster_actions(), handlers=handlers)
        self.nospace_button = self.cluster_actions.create_button("free-space", small=True)
        self.disarm_button = self.cluster_actions.create_button("disarm", small=True)
        self.login_button = self.cluster_actions.create_button("login", small=True)

    # ---- Called by the page

    def set_poll_result(self, view: EtcdPollResult) -> None:
        super().set_poll_result(view)
        state = view.state
        error = view.error
        self._outage_row.setVisible(bool(self._survivor()))
        if state is not None:
            self.stack.show_content()
        if error is not None:
            self.stack.show_failed(error, state.read_at if state is not None else None)
        if state is None:
            return
        self.tree.update_rows(member_rows(state, stale=error is not None))
        if self._pending_selection:
            self.select(self._pending_selection)
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._show(state)

    def select(self, key: str) -> None:
        """Select a member by node, name or ID, or start an action such as "action:compact".

        The request is deferred until the members have been read.
        """
        state = self.poll_result.state
        self._pending_selection = "" if state else key
        if state and key.startswith("action:"):
            self.cluster_actions.trigger(key.removeprefix("action:"))
        for member in state.members if state else ():
            if member.is_named(key):
                self.tree.select_key(f"{member.id:x}")

    def create_new(self) -> None:
        self.cluster_actions.trigger("create")

    # ---- Display

    def _show(self, state: EtcdState) -> None:
        tolerance = plans.fault_tolerance_text(state)
        read_at = short_time(state.read_at)
        self.action_bar.set_status(_("{votes} · as of {time}").format(votes=tolerance, time=read_at))
        blocker = self.blocked_reason()
        self.cluster_actions.update()
        self.member_actions.update()
        problem = problem_banner(state, recovery.most_up_to_date_member(state))
        for part in (self.banner, self._banner_row):
            part.setVisible(problem is not None)
        if problem is not None:
            self.banner.set_message(problem.state, problem.title, problem.text)
            space_buttons = (
                [self.disarm_button, self.nospace_button] if problem.offer_free_space and not blocker else []
            )
            self.banner.set_buttons([self.login_button] if problem.offer_login else space_buttons)

    def selected_member(self) -> Member | None:
        selected = self.selected_item(MemberRow)
        return selected.member if selected is not None else None

    # ---- Actions

    def blocked_reason(self) -> str:
        reason = _("Reading etcd.") if self.poll_result.state is None else ""
        return refresh_error_text(self.poll_result.error) or reason

    def row_arguments(self, key: str) -> tuple[Member | None]:
        return (self.selected_member(),)

    def _survivor(self) -> str:
        """Return the node from which a new cluster can be forced while no member responds, or ""."""
        error = self.poll_result.error
        return error.survivor if isinstance(error, EtcdOutage) else ""

    def _force_from_survivor(self) -> None:
        self._propose_recovery(recovery.read_and_plan_force_new_cluster, self._survivor())

    def _propose_recovery(self, prepare: Callable[..., Plan], argument: str | int) -> None:
        """Propose a recovery plan, which first reads the nodes' settings in the background."""

        def work(store: EtcdHandle, job: Job) -> Plan:
            return prepare(store, self.reader.cluster_name, argument, job)

        self.toast_requested.emit(DisplayState.BUSY, _("Reading the etcd settings from the nodes…"))
        self.reader.read(self, work, self.plan_proposed.emit, self.report_error)


def _describe_member(member_row: Row) -> RowDescription:
    assert isinstance(member_row.data, MemberRow)
    member, state = member_row.data
    explanation = member_status(member, state).explanation
    facts = [*([(_("Details"), explanation)] if explanation else []), *card_facts(member, state)]
    return RowDescription(_("etcd member"), member_path(member), facts)
