"""The Scaling tab: policies, their decisions, and the engines that apply them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import columns, plans
from nasclustergui.subsystems.scaling.columns import PolicyRow
from nasclustergui.subsystems.scaling.dialogs import PolicyDialog
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingDecision, ScalingEngine, ScalingState
from nasclustergui.subsystems.scaling.subsystem import SCALING
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.action_table import ActionTable, RowAction
from nasclustergui.ui.tables.columns import Column, build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Button, Panel, button, col


def make(session: Session, jobs: Jobs) -> ScalingPage:
    """Create the page for a cluster's window."""
    return ScalingPage(session.profile, session.user, BackgroundReader(jobs, lambda: session.of(SCALING)))


class PoliciesTable(ActionTable):
    """The table of policies. `empty_buttons` are offered while there are none."""

    empty_buttons: Sequence[Button] = ()

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        """Return the placeholder for an empty table."""
        text = _("A policy adds replicas to a service under load. A new policy only observes at first.")
        return "trending-up", _("No policies yet"), text, self.empty_buttons


class ScalingPage(ServicePage):
    """The Scaling tab. It receives states and emits plans. `user` is recorded when scaling is paused."""

    page_id = "scaling"

    def __init__(
        self, profile: Profile, user: str = "", reader: BackgroundReader[ScalingManager] | None = None
    ) -> None:
        super().__init__()
        self._state: ScalingState | None = None
        self._error: NasError | None = None
        self._profile = profile
        self._user = user
        self._reader = reader or BackgroundReader()
        self.policies: PoliciesTable = self._build_table(
            PoliciesTable,
            _("Policies"),
            columns.policy_columns(),
            columns.policy_rows,
            RowAction("edit", _("Edit…"), "pencil", PolicyDialog),
            RowAction("remove", _("Delete…"), "trash-2", plans.plan_delete_policy, kind="danger-quiet"),
        )
        self.decisions: ActionTable = self._build_table(
            ActionTable, _("Decisions"), columns.decision_columns(), lambda state: state.decisions
        )
        self.engines: ActionTable = self._build_table(
            ActionTable,
            _("Scaling engines"),
            columns.engine_columns(),
            lambda state: state.engines,
            RowAction(
                "install", _("Install…"), "download", plans.plan_install_engine, extra_args=((),), table_wide=True
            ),
            RowAction(
                "uninstall",
                _("Remove…"),
                "trash-2",
                plans.plan_remove_engine,
                extra_args=((),),
                kind="danger-quiet",
                table_wide=True,
            ),
        )
        act = self.policies.start_action
        self.create_button = button(_("Create policy…"), "primary", "plus", on_click=self.create_new)
        self.pause_button = button(
            _("Pause all…"), "caution", "circle-stop", on_click=lambda: act(plans.plan_pause_scaling, self._user)
        )
        self.policies.empty_buttons = (
            button(_("Create policy…"), "primary", "plus", on_click=self.create_new),
            button(_("Install scaling engine…"), icon="download", on_click=partial(act, plans.plan_install_engine, ())),
        )
        self.banner = Banner(
            DisplayState.WARNING,
            title="",
            text="",
            buttons=[tool_button(_("Resume…"), "play", partial(act, plans.plan_resume_scaling))],
        )
        self.banner.hide()
        upper = _panel(self.policies)
        right = _panel(self.engines)
        right.setMinimumWidth(theme.px(350))
        # The decisions table gets the extra width, for its Reason column
        self.lower_half = build_splitter({_panel(self.decisions): 1, right: 0}, horizontal=True)
        self.lower_half.hide()
        for half in (upper, self.lower_half):
            # Otherwise the placeholder of the policies table would squeeze the lower half
            half.setMinimumHeight(theme.px(170))
        self.setLayout(
            col(self.banner, (build_splitter({upper: 1, self.lower_half: 1}), 1), gap=12, margins=(24, 4, 24, 12))
        )
        self._update_buttons()

    def _build_table(
        self,
        table_class: type[ActionTable],
        title: str,
        columns: Sequence[Column[Any]],
        items: Callable[[ScalingState], Sequence[Any]],
        *actions: RowAction,
    ) -> Any:
        """Build one of the page's tables. All of them grey out stale rows; only the policies table shows the error."""
        make_rows = lambda state, _stale: build_rows(columns, items(state), _row_key, self._error is not None)  # noqa: E731
        tree = build_table(title, columns, flat=True, severity_first=False)
        widget = table_class(
            reader=self._reader,
            profile=self._profile,
            loading_text=_("Loading policies…"),
            tree=tree,
            rows=make_rows,
            actions=actions,
            title=title,
        )
        self.connect_sections(widget)
        return widget

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [self.pause_button, self.create_button]

    def set_state(self, state: ScalingState | None, error: NasError | None = None) -> None:
        """Show a new state or error."""
        if state is not None and state.etcd_error:
            error = ServiceDown(state.etcd_error)
        if state is not self._state or str(error) != str(self._error):  # Called after every reading of any subsystem
            self._state = state
            self._error = error
            self.policies.show_state(state, error)
            if state is not None:
                self._show(state)
            self._update_buttons()

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.policies.start_action(PolicyDialog)

    def run_action(self, action: str) -> bool:
        """Handle "scaling.policy:SERVICE", "scaling.install[:NODE]" and "scaling.remove[:NODE]"."""
        name, _colon, subject = action.partition(":")
        if name == "scaling.policy":
            return self.policies.tree.select_key(subject)
        planner = {"scaling.install": plans.plan_install_engine, "scaling.remove": plans.plan_remove_engine}.get(name)
        if planner is not None and self._state is not None:
            self.policies.start_action(planner, (subject,) if subject else ())
        return planner is not None

    # ---- Display

    def _show(self, state: ScalingState) -> None:
        self.decisions.show_state(state)
        self.engines.show_state(state)
        self.lower_half.setVisible(
            bool(state.policies or state.decisions or any(engine.version for engine in state.engines))
        )
        self.banner.setVisible(state.pause is not None)
        if pause := state.pause:
            text = _("Paused by {person}, {time}. Services keep their current number of replicas.")
            self.banner.set_message(
                DisplayState.WARNING,
                _("All scaling is paused"),
                text.format(person=pause.paused_by, time=short_time(pause.paused_at)),
            )
        n = len(state.policies)
        leader = state.leader
        count = ngettext("{n} policy", "{n} policies", n).format(n=n)
        self.set_subtitle(f"{count} · {_('leader: {node}').format(node=leader) if leader else _('no engine running')}")

    def _update_buttons(self) -> None:
        """Enable or disable the buttons, with the reason as the tooltip."""
        create, install = self.policies.empty_buttons
        for control, arguments in {
            self.create_button: (PolicyDialog,),
            create: (PolicyDialog,),
            install: (plans.plan_install_engine, ()),
            self.pause_button: (plans.plan_pause_scaling, self._user),
        }.items():
            reason = self.policies.disabled_reason(*arguments)  # type: ignore[arg-type]
            if control is self.pause_button and not (self._state and self._state.policies):
                reason = reason or _("There are no policies.")
            control.set_enabled(not reason, reason)


def _row_key(item: PolicyRow | ScalingDecision | ScalingEngine) -> str:
    """Return the key of a table row."""
    if isinstance(item, ScalingEngine):
        return item.node
    if isinstance(item, ScalingDecision):
        return str(item.number)
    return item.policy.service


def _panel(widget: QWidget) -> Panel:
    return Panel(col((widget, 1), gap=0, margins=(1, 1, 1, 8)))
