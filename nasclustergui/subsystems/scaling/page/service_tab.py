"""The Scaling tab of a service's detail page: its policy and the decisions about it."""

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.scaling import columns
from nasclustergui.subsystems.scaling.actions import service_actions
from nasclustergui.subsystems.scaling.dialogs import PolicyDialog
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.subsystems.scaling.page.facts import limit_facts, policy_facts
from nasclustergui.subsystems.scaling.page.tables import PoliciesTable, decision_rows, decisions_tree
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.embedded_page import ObjectTab
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.widgets.parts import ContentStack, Label, Panel, Row, as_widget, button, col, row, stretched


class ServiceScalingTab(ObjectTab):
    """Shows the policy of one service. Its buttons run their actions through `policies`, the table of all policies."""

    def __init__(self, policies: PoliciesTable) -> None:
        super().__init__()
        self._policies = policies
        self._service = ""
        self._state: ScalingState | None = None
        self._error: NasError | None = None
        self.create_button = button(_("Create policy…"), "primary", "plus", on_click=self._create_policy)
        self.action_set = ActionSet(policies, service_actions(), current_row=lambda: Row(self._service, ()), view=self)
        self.policy_card = SummaryCard(_("Scaling policy"))
        self.limits_card = SummaryCard(_("Replicas"))
        self.decisions = decisions_tree(_("No decisions yet."))
        heading = row(Label(_("Decisions"), "strong"), margins=(15, 11, 15, 0))
        decisions_card = Panel(col(heading, stretched(self.decisions), margins=(1, 1, 1, 8)))
        summary = SummaryCardGrid([self.policy_card, self.limits_card], below=[decisions_card])
        content = as_widget(col(self.action_set.create_bar(), stretched(summary), gap=0))
        self.stack = ContentStack(content, _("Loading policies…"))
        self.stack.retry_requested.connect(policies.stack.retry_requested)
        self.setLayout(col(self.stack))

    def show_object(self, name: str) -> None:
        self._service = name
        self.stack.reset_to_loading()
        self.show_state(self._state, self._error)

    def show_state(self, state: ScalingState | None, error: NasError | None) -> None:
        """Show the latest state (None before the first reading) and any error that prevents a newer one."""
        self._state = state
        self._error = error
        self.action_set.update()
        if state is not None:
            self._show_policy(state, stale=error is not None)
        if error is not None:
            self.stack.show_failed(error, state.read_at or None if state else None)

    def _show_policy(self, state: ScalingState, stale: bool) -> None:
        policy_row = next((item for item in columns.policy_rows(state) if item.policy.service == self._service), None)
        if policy_row is not None:
            self.policy_card.show_facts(policy_facts(policy_row), stale)
            self.limits_card.show_facts(limit_facts(policy_row), stale)
            self.decisions.update_rows(decision_rows(state, stale, self._service))
            self.stack.show_content()
        elif not stale:
            can_scale = self._service in self._policies.services
            text = _("A policy adds replicas to a service under load. A new policy only observes at first.")
            text = text if can_scale else _("Only replicated services can be scaled.")
            self.create_button.set_enabled(can_scale, text)
            self.stack.show_empty("trending-up", _("No scaling policy"), text, [self.create_button])

    def _create_policy(self) -> None:
        self._policies.start_action(PolicyDialog, self._service)
