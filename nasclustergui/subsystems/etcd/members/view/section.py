"""The Members tab: the member table, the card of the selected member, and their actions."""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.etcd.members import plans, recovery
from nasclustergui.subsystems.etcd.members.dialogs import AddMemberDialog, CompactDialog, SnapshotDialog
from nasclustergui.subsystems.etcd.members.plans import why_not_make_leader
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment, assess_promote, assess_remove
from nasclustergui.subsystems.etcd.members.view.rows import (
    card_facts,
    member_columns,
    member_rows,
    member_status,
    problem_banner,
)
from nasclustergui.subsystems.etcd.model import EtcdState, Member, unknown_leader_reason
from nasclustergui.subsystems.etcd.page.section import EtcdPollResult, EtcdReader, EtcdSection
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.pages.section import PlanProducingDialog, build_table, tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Button,
    ContentStack,
    Label,
    as_widget,
    button,
    col,
    row,
    stretched,
)

_REVISIONS_TO_KEEP = 0  # When freeing up space: even a few revisions can fill the database


class MemberAction(Enum):
    """An action on the selected member."""

    MAKE_LEADER = auto()
    PROMOTE = auto()
    DEFRAGMENT = auto()
    RECOVER = auto()
    FORCE_NEW_CLUSTER = auto()
    REMOVE = auto()


class MembersSection(EtcdSection):
    """The Members tab. `banner` shows a cluster-wide problem, if there is one."""

    filter_placeholder = N_("Filter members")

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self._pending_selection = ""
        self.tree = build_table(_("etcd members"), member_columns(EtcdState()), flat=True)
        self.details_pane = self.card = MemberCard(self)
        self.card.hide()
        self._make_buttons()
        self.banner = Banner(DisplayState.CRITICAL, title="")
        self.banner.hide()
        self.action_bar: ActionBar = ActionBar(
            [self.add_button, self.snapshot_button, self.card.make_leader_button],
            menu=lambda: [self.card.applicable_buttons, self.buttons],
        )
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 8)))
        self._banner_row.hide()
        content = as_widget(col(self.action_bar, self._banner_row, stretched(self.tree), gap=0))
        self.stack = ContentStack(content, _("Reading etcd…"))
        self.setLayout(col(self.stack, gap=0))
        self.stack.retry_requested.connect(lambda: self.command_requested.emit("etcd.read"))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.tree.delete_requested.connect(lambda _key: self.run_member_action(MemberAction.REMOVE))
        self.tree.set_context_menu_factory(lambda _row: self.row_menu(self.card.applicable_buttons))
        self.card.action_requested.connect(self.run_member_action)
        self.setFocusProxy(self.tree)
        self.stack.show_loading(_("Waiting for etcd"))

    def _make_buttons(self) -> None:
        self.add_button = tool_button(_("Add member…"), "plus", lambda: self._open_dialog(AddMemberDialog))
        self.compact_button = tool_button(_("Compact…"), "combine", lambda: self._open_dialog(CompactDialog))
        self.defragment_button = tool_button(
            _("Defragment all members…"), "combine", lambda: self.propose_from_state(plans.plan_defragment)
        )
        self.snapshot_button = tool_button(_("Save snapshot…"), "download", lambda: self._open_dialog(SnapshotDialog))
        self.buttons = (self.add_button, self.compact_button, self.defragment_button, self.snapshot_button)
        self.nospace_button = tool_button(
            _("Free up space…"),
            icon="",
            callback=lambda: self._propose_recovery(recovery.read_and_plan_free_space, _REVISIONS_TO_KEEP),
            kind="primary",
        )
        self.disarm_button = tool_button(
            _("Disarm only…"), icon="", callback=lambda: self.propose_from_state(plans.plan_disarm_alarms)
        )
        self.login_button = tool_button(
            _("Log in…"), icon="", callback=lambda: self.command_requested.emit("config.access:sign-in")
        )

    # ---- Called by the page

    def set_poll_result(self, view: EtcdPollResult) -> None:
        super().set_poll_result(view)
        state = view.state
        error = view.error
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
        action_buttons = {
            "action:compact": self.compact_button,
            "action:defragment": self.defragment_button,
            "action:snapshot": self.snapshot_button,
        }
        if state and key in action_buttons:
            action_buttons[key].click()
        for member in state.members if state else ():
            if member.is_named(key):
                self.tree.select_key(f"{member.id:x}")

    def create_new(self) -> None:
        self.add_button.click()

    # ---- Display

    def _show(self, state: EtcdState) -> None:
        tolerance = plans.fault_tolerance_text(state)
        read_at = short_time(state.read_at)
        self.action_bar.set_status(_("{votes} · as of {time}").format(votes=tolerance, time=read_at))
        blocker = self._refresh_error()
        for widget in self.buttons:
            reason = blocker or ("" if widget is self.snapshot_button else unknown_leader_reason(state))
            widget.set_enabled(not reason, reason)
        problem = problem_banner(state, recovery.most_up_to_date_member(state))
        for part in (self.banner, self._banner_row):
            part.setVisible(problem is not None)
        if problem is not None:
            self.banner.set_message(problem.state, problem.title, problem.text)
            space_buttons = (
                [self.disarm_button, self.nospace_button] if problem.offer_free_space and not blocker else []
            )
            self.banner.set_buttons([self.login_button] if problem.offer_login else space_buttons)
        self._show_card()

    def _refresh_error(self) -> str:
        return (
            _("etcd could not be refreshed: {error}").format(error=self.poll_result.error)
            if self.poll_result.error
            else ""
        )

    def _show_card(self) -> None:
        member = self.selected_member()
        state = self.poll_result.state
        self.card.setVisible(member is not None)
        if member is not None and state is not None:
            self.card.show_member(member, state, self._refresh_error())
        else:
            self.card.set_applicable(())

    def selected_member(self) -> Member | None:
        key = self.tree.current_key()
        state = self.poll_result.state
        return (
            next((member for member in state.members if f"{member.id:x}" == key), None) if state is not None else None
        )

    # ---- Actions

    def _open_dialog(self, dialog_type: Callable[..., PlanProducingDialog]) -> None:
        if self.poll_result.state is not None:
            self.open_plan_dialog(dialog_type(self.poll_result.state, self.reader.profile, self.window()))

    def run_member_action(self, action: MemberAction) -> None:
        if (member := self.selected_member()) is None:
            return
        match action:
            case MemberAction.MAKE_LEADER:
                self.propose_from_state(plans.plan_move_leader, member)
            case MemberAction.PROMOTE:
                self.propose_from_state(plans.plan_promote_learner, member)
            case MemberAction.REMOVE:
                self.propose_from_state(plans.plan_remove_member, member)
            case MemberAction.DEFRAGMENT:
                self.propose_from_state(plans.plan_defragment, (member,))
            case MemberAction.RECOVER:
                self._propose_recovery(recovery.read_and_plan_recover_member, f"{member.id:x}")
            case MemberAction.FORCE_NEW_CLUSTER:
                self._propose_recovery(recovery.read_and_plan_force_new_cluster, member.label)

    def _propose_recovery(self, prepare: Callable[..., Plan], argument: str | int) -> None:
        """Propose a recovery plan, which first reads the nodes' settings in the background."""

        def work(store: EtcdHandle, job: Job) -> Plan:
            return prepare(store, self.reader.cluster_name, argument, job)

        self.toast_requested.emit(DisplayState.BUSY, _("Reading the etcd settings from the nodes…"))
        self.reader.read(self, work, self.plan_proposed.emit, self.report_error)


class MemberCard(DetailsPane):
    """The details of one member, and the buttons of the actions on it, which the section places.

    Attributes:
        applicable_buttons: The buttons that apply to the member.
    """

    action_requested = Signal(MemberAction)

    def __init__(self, parent: QWidget | None = None) -> None:
        self.note = Label("", "body", "text_secondary", wrap=True)
        self.make_leader_button = self._button(_("Make leader…"), MemberAction.MAKE_LEADER, "crown")
        self.promote_button = self._button(_("Promote learner…"), MemberAction.PROMOTE, "check")
        self.defragment_button = self._button(_("Defragment…"), MemberAction.DEFRAGMENT, "combine")
        self.recover_button = self._button(_("Recover…"), MemberAction.RECOVER, "heart-pulse")
        self.force_button = self._button(
            _("Force new cluster…"), MemberAction.FORCE_NEW_CLUSTER, "heart-pulse", "danger-quiet"
        )
        self.remove_button = self._button(_("Remove…"), MemberAction.REMOVE, "unplug", "danger-quiet")
        self.applicable_buttons: tuple[Button, ...] = ()
        self._facts = FactGrid()
        super().__init__(col(self.note, self._facts, FLEXIBLE_SPACE, gap=8))
        self.setParent(parent)

    def _button(self, text: str, action: MemberAction, icon: str, variant: str = "normal") -> Button:
        return button(text, variant, icon, small=True, on_click=lambda: self.action_requested.emit(action))

    def show_member(self, member: Member, state: EtcdState, disabled_reason: str = "") -> None:
        """Show a member. If a reason is given, all actions are disabled with it."""
        status = member_status(member, state)
        self.set_title(member.label, DisplayState.STALE if disabled_reason else status.state, status.label)
        self.note.set_text(status.explanation)
        self.note.setVisible(bool(status.explanation))
        self._facts.show_facts([Fact(*fact) for fact in card_facts(member, state)], stale=bool(disabled_reason))
        self._update_buttons(member, state, disabled_reason)

    def set_applicable(self, buttons: tuple[Button, ...]) -> None:
        self.applicable_buttons = buttons
        if self.make_leader_button not in buttons:  # the only one that stays visible
            self.make_leader_button.set_enabled(False, _("Select an online follower."))

    def _update_buttons(self, member: Member, state: EtcdState, disabled_reason: str) -> None:
        is_leaderless = not state.has_leader and bool(state.members)
        is_critical = member_status(member, state).state == DisplayState.CRITICAL
        is_out_of_space = member.healthy and any(
            alarm.kind == "NOSPACE" and alarm.member == member.label for alarm in state.alarms
        )
        applicable = {
            self.make_leader_button: member.healthy
            and not member.is_leader
            and not member.is_learner
            and not is_leaderless,
            self.promote_button: member.is_learner and bool(member.name),
            self.defragment_button: member.healthy and not is_leaderless,
            self.recover_button: bool(member.node) and is_critical and not is_leaderless and not is_out_of_space,
            self.force_button: is_leaderless and member.healthy and not member.is_learner,
            self.remove_button: not is_leaderless,
        }
        self.set_applicable(tuple(widget for widget, applies in applicable.items() if applies))
        reasons = {
            self.make_leader_button: why_not_make_leader(state, member),
            self.promote_button: _refusal_reason(assess_promote(state.members, member)) if member.is_learner else "",
            self.remove_button: _refusal_reason(assess_remove(state.members, member)),
        }
        for widget in self.applicable_buttons:
            blocker = disabled_reason or reasons.get(widget, "")
            widget.set_enabled(not blocker, blocker)


def _refusal_reason(assessment: QuorumAssessment) -> str:
    return assessment.reason if assessment.is_refused else ""
