"""The reboot check of the selected node: a one-line answer with an expandable list of reasons."""

from collections.abc import Callable
from typing import Any

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.impact.effect_list import EffectList, format_read_time
from nasclustergui.cluster.impact.engine import impact_cache_key
from nasclustergui.cluster.nodes.actions import maintenance_unavailable_reason
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, answer_for_effect, decide_reboot
from nasclustergui.cluster.reboot.reader import LiveCheckReader
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    ElidedLabel,
    Label,
    Panel,
    button,
    col,
    row,
    stretched,
)

ANSWER_STATES = {RebootAnswer.GO: "ok", RebootAnswer.WAIT: "wait", RebootAnswer.NO: "critical"}


def effect_state(effect: FailureEffect) -> str:
    """Return the theme state for an effect's icon. A noticeable effect gets no tick, even if the answer is GO."""
    answer = answer_for_effect(effect)
    return "info" if answer is RebootAnswer.GO and effect.harm >= Harm.DEGRADED else ANSWER_STATES[answer]


class RebootCheckBar(QWidget):
    """The reboot check line, and the `reasons_panel` card that is shown while it is expanded.

    Attributes:
        decision: The displayed result.
        get_lock_status: Returns the state of the cluster lock, without I/O.

    Signals:
        expanded: Carries whether the reasons are shown.
        reboot_requested: The user wants to reboot the node.
        prepare_requested: The user wants to prepare it for a reboot.
    """

    expanded = Signal(bool)
    reboot_requested = Signal()
    prepare_requested = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.get_lock_status: Callable[[], LockStatus] = LockStatus
        self.decision: RebootDecision | None = None
        self._cache_key: tuple[Any, ...] = ()
        self._checks: LiveCheckReader | None = None
        self._shown_for: tuple[ClusterState, NodeState] | None = None
        self.badge = Badge(DisplayState.UNKNOWN, label="")
        self.title = ElidedLabel("", "medium")
        self.read_time_label = ElidedLabel("", "caption", "text_muted")
        self.reasons_button = button(_("Reasons"), "quiet", "chevron-right", small=True)
        self.reasons_button.setCheckable(True)
        self.reasons_button.toggled.connect(self._on_toggled)
        self.reboot_button = button(_("Reboot…"), "normal", "power", small=True, on_click=self.reboot_requested.emit)
        self.prepare_button = button(
            _("Prepare reboot…"), "quiet", "wrench", small=True, on_click=self.prepare_requested.emit
        )
        self.prepare_button.hide()
        # "Prepare reboot" comes first, so that showing it does not shift the other buttons.
        buttons = (self.prepare_button, self.reasons_button, self.reboot_button)
        question = row(Label(_("Safe to reboot?"), "caption", "text_muted"), self.read_time_label, FLEXIBLE_SPACE)
        answer = row(self.badge, self.title, FLEXIBLE_SPACE)
        self.setLayout(row(stretched(col(question, answer, gap=2)), *buttons, gap=4))
        self._list = EffectList()
        self.reasons_panel = Panel(col(self._list, margins=(1, 1, 1, 1)))

    def use_checks(self, checks: LiveCheckReader, get_lock_status: Callable[[], LockStatus]) -> None:
        """Include the live checks and the cluster lock in the decision."""
        self.get_lock_status = get_lock_status
        self._checks = checks
        checks.finished.connect(self._reevaluate)

    def _reevaluate(self) -> None:
        if self._shown_for is not None and self.isVisible():
            self.show_node(*self._shown_for)

    def _on_toggled(self, is_open: bool) -> None:
        self.reasons_button.set_icon("chevron-down" if is_open else "chevron-right")
        self.expanded.emit(is_open)

    def show_node(self, state: ClusterState, node: NodeState) -> None:
        """Show the node's decision. Called every second, but reevaluates only after a new or aged reading."""
        reason = maintenance_unavailable_reason(state, node)
        self.reboot_button.set_enabled(not reason, reason)
        lock = self.get_lock_status()
        self._shown_for = (state, node)
        checked = self._checks.poll_reasons(state, node.name) if self._checks is not None else ()
        cache_key = (node.name, lock, impact_cache_key(state), checked)
        if cache_key != self._cache_key:
            self._cache_key = cache_key
            self._show(decide_reboot(state, (node.name,), lock, {(node.name,): checked}))

    def _show(self, decision: RebootDecision) -> None:
        self.decision = decision
        self.prepare_button.setVisible(any(effect.remedy_plan_factory for _subsystem_id, effect in decision.reasons))
        self.badge.set_state(ANSWER_STATES[decision.answer], decision.answer.label)
        self.title.set_text(decision.title)
        self.read_time_label.set_text(format_read_time(decision.read_at))
        self._list.show_effects([(effect_state(effect), effect) for _subsystem_id, effect in decision.reasons])
