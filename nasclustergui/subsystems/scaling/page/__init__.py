"""The Scaling tab of the Docker Swarm page: policies, their decisions, and the engines that apply them."""

from collections.abc import Sequence

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QBoxLayout, QWidget

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import plans
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.subsystems.scaling.page import tables
from nasclustergui.subsystems.scaling.page.service_tab import ServiceScalingTab
from nasclustergui.subsystems.scaling.subsystem import SCALING
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.embedded_page import EmbeddedPage
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner, Label, Panel, Separator, as_widget, col, row, stretched

_SIDE_BY_SIDE_WIDTH = 860


def make(session: Session, jobs: JobRunner) -> ScalingPage:
    """Create the page for a cluster's window."""
    return ScalingPage(session.profile, session.user, BackgroundReader(jobs, lambda: session.require_manager(SCALING)))


class _ActivityPane(QWidget):
    """The decisions and the engines: side by side if there is room, otherwise one above the other."""

    def __init__(self, decisions: QWidget, engines: QWidget) -> None:
        super().__init__()
        self._box = row(stretched(decisions, factor=3), stretched(engines, factor=2), gap=12)
        self.setLayout(self._box)

    def resizeEvent(self, _event: QResizeEvent) -> None:
        is_wide = self.width() >= theme.px(_SIDE_BY_SIDE_WIDTH)
        self._box.setDirection(QBoxLayout.Direction.LeftToRight if is_wide else QBoxLayout.Direction.TopToBottom)


class ScalingPage(EmbeddedPage):
    """The Scaling tab. It receives states and emits plans. `user` is recorded when scaling is paused."""

    page_id = "scaling"
    filter_placeholder = N_("Filter policies")
    details_stay_below = True

    def __init__(
        self, profile: Profile, user: str = "", reader: BackgroundReader[ScalingManager] | None = None
    ) -> None:
        super().__init__()
        reader = reader or BackgroundReader()
        self._state: ScalingState | None = None
        self._error: NasError | None = None
        self._service_tabs: list[ServiceScalingTab] = []
        self.policies = tables.PoliciesTable(reader, profile, user)
        self.tree = self.policies.tree
        self.decisions = tables.decisions_tree(_("No decisions yet."))
        self.engines = tables.engines_table(reader, profile, is_stale=lambda: self._error is not None)
        self.connect_sections(self.policies, self.engines)
        resume = self.policies.action_set.create_button("resume", small=True)
        self.banner = Banner(DisplayState.WARNING, title="", text="", buttons=[resume])
        self._banner_row = as_widget(col(self.banner, margins=(12, 12, 12, 0)))
        heading = row(Label(_("Decisions"), "heading"), margins=(12, 11, 12, 11))
        self._activity = _ActivityPane(
            decisions=Panel(col(heading, Separator(), stretched(self.decisions), gap=0, margins=(1, 1, 1, 8))),
            engines=Panel(col(self.engines, margins=(1, 1, 1, 8))),
        )
        self.details_pane = self._activity
        self.setLayout(col(self._banner_row, stretched(self.policies), gap=0))
        self.setFocusProxy(self.policies)
        self._banner_row.hide()
        self._activity.setParent(self)  # Until the Docker Swarm page places it
        self._activity.hide()

    # ---- Called by the window and the host page

    def set_state(self, state: ScalingState | None, error: NasError | None = None) -> None:
        """Show a new state or error."""
        if state is not None and state.store_error:
            error = ServiceDown(state.store_error)
        if state is self._state and str(error) == str(self._error):
            return  # Called after every reading of any subsystem
        self._state = state
        self._error = error
        self.policies.show_state(state, error)
        for tab in self._service_tabs:
            tab.show_state(state, error)
        if state is not None:
            self._show(state)

    def set_host_objects(self, names: Sequence[str]) -> None:
        """Receive the names of the Swarm services that can be scaled."""
        self.policies.services = names

    def create_object_tab(self) -> ServiceScalingTab:
        """Create the Scaling tab for the detail page of a Swarm service."""
        tab = ServiceScalingTab(self.policies)
        tab.show_state(self._state, self._error)
        self._service_tabs.append(tab)
        return tab

    def create_new(self) -> None:
        self.policies.create_new()

    def run_action(self, action: str) -> bool:
        """Run "scaling.policy[:SERVICE]", "scaling.install[:NODE]" or "scaling.remove[:NODE]"."""
        action_id, _colon, subject = action.removeprefix("scaling.").partition(":")
        if not action.startswith("scaling.") or self._state is None:
            return False
        if action_id == "policy":
            return not subject or self.policies.tree.select_key(subject)
        if action_id in ("install", "remove"):
            plan = plans.plan_install_engine if action_id == "install" else plans.plan_remove_engine
            self.policies.start_action(plan, (subject,) if subject else ())
            return True
        return False

    # ---- Display

    def _show(self, state: ScalingState) -> None:
        self.decisions.update_rows(tables.decision_rows(state, stale=self._error is not None))
        self.engines.show_state(state)
        is_in_use = bool(state.policies or state.decisions or any(engine.installed_version for engine in state.engines))
        self._activity.setVisible(is_in_use)
        self._banner_row.setVisible(state.pause is not None)
        if pause := state.pause:
            text = _("Paused by {person}, {time}. Services keep their current number of replicas.")
            self.banner.set_message(
                DisplayState.WARNING,
                _("All scaling is paused"),
                text.format(person=pause.paused_by, time=short_time(pause.paused_at)),
            )
        n = len(state.policies)
        policy_count = ngettext("{n} policy", "{n} policies", n).format(n=n)
        self.set_subtitle(f"{policy_count} · {_leader_text(state)}")


def _leader_text(state: ScalingState) -> str:
    if state.leader:
        return _("leader: {node}").format(node=state.leader)
    if state.store_error:
        return _("leader unknown")
    return _("no leader") if any(engine.running for engine in state.engines) else _("no engine running")
