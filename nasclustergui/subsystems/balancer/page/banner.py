"""The page's banner: problems that affect all load balancers, with a countdown while a configuration is pending
confirmation.
"""

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.balancer.health import shared_problems
from nasclustergui.subsystems.balancer.model import BalancerState, PendingConfig
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import ProblemBanner

PENDING_PROBLEM_KEY = "balancer/trial"


class BalancerBanner(ProblemBanner):
    """The `ProblemBanner` of the Load balancer page."""

    def __init__(self) -> None:
        self._pending: PendingConfig | None = None
        self._rollback_button = tool_button(
            _("Roll back now…"), "undo-2", lambda: self.action_requested.emit("balancer.revert")
        )
        super().__init__(self._rollback_button)
        self._countdown = repeating_timer(self, 1000, self.update_message)

    def show_state(self, state: BalancerState | None) -> None:
        """Show the most important shared problem; those of single load balancers appear in their rows.

        None means the state is unknown.
        """
        problems = shared_problems(state) if state is not None else []
        pending_configs = (
            [host.pending_config for host in state.configurable_hosts if host.pending_config]
            if state is not None
            else []
        )
        self._pending = max(pending_configs, key=lambda pending: pending.expires_at, default=None)
        self._rollback_button.setVisible(bool(pending_configs))
        self._action_button.set_kind("primary" if pending_configs else "normal")
        self.show_problem(
            min(problems, key=lambda problem: (problem.key != PENDING_PROBLEM_KEY, -problem.severity), default=None)
        )
        if pending_configs:
            self._countdown.start()
        else:
            self._countdown.stop()

    def update_message(self) -> None:
        """Update the message, including the remaining time."""
        if self.problem is None or self._pending is None:
            super().update_message()
        else:
            remaining = format_duration(max(0, round(self._pending.expires_at - wall_time())))
            text = _("{time} left. Unless you confirm it, “{change}” is then rolled back.")
            self.set_message(
                DisplayState.WAITING, self.problem.title, text.format(time=remaining, change=self._pending.title)
            )
