"""The page Scaling: policies, what they did, and the engines that go by them."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import clock
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import plans, told
from nasclustergui.subsystems.scaling.dialogs import PolicyDialog
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import Decision, Engine, ScalingState
from nasclustergui.subsystems.scaling.subsystem import SCALING
from nasclustergui.subsystems.scaling.told import Followed
from nasclustergui.ui import theme
from nasclustergui.ui.columns import Column, rows
from nasclustergui.ui.desk import Desk
from nasclustergui.ui.jobs import Jobs
from nasclustergui.ui.page import ServicePage
from nasclustergui.ui.parts import Banner, Button, Panel, button, col
from nasclustergui.ui.section import split, table, tool
from nasclustergui.ui.verb_table import Verb, VerbTable


def make(session: Session, jobs: Jobs) -> ScalingPage:
    """For the window of a cluster."""
    return ScalingPage(session.profile, session.user, Desk(jobs, lambda: session.of(SCALING)))


class Policies(VerbTable):
    """`first`: what one begins with where there are none."""

    first: Sequence[Button] = ()

    def nothing(self) -> tuple[str, str, str, Sequence[Button]]:
        """See `VerbTable`."""
        text = _("A policy gives a service more tasks when it has much to do. At first it only observes.")
        return "trending-up", _("No policies yet"), text, self.first


class ScalingPage(ServicePage):
    """Knows no network: it is fed states and hands out plans. `user`: who stops all."""

    page_id = "scaling"

    def __init__(self, profile: Profile, user: str = "", desk: Desk[ScalingManager] | None = None) -> None:
        super().__init__()
        self._state: ScalingState | None = None
        self._error: NasError | None = None
        self._profile, self._user, self._desk = profile, user, desk or Desk()
        self.policies: Policies = self._table(
            Policies,
            _("Policies"),
            told.policies(),
            told.followed,
            Verb("edit", _("Edit…"), "pencil", PolicyDialog),
            Verb("remove", _("Delete…"), "trash-2", plans.plan_drop, kind="danger-quiet"),
        )
        self.decisions: VerbTable = self._table(VerbTable, _("Decisions"), told.decisions(), lambda now: now.decisions)
        self.engines: VerbTable = self._table(
            VerbTable,
            _("Engines"),
            told.engines(),
            lambda now: now.engines,
            Verb("install", _("Install…"), "download", plans.plan_install, more=((),), alone=True),
            Verb("uninstall", _("Remove…"), "trash-2", plans.plan_remove, more=((),), kind="danger-quiet", alone=True),
        )
        act = self.policies.act
        self.create_button = button(_("Create policy…"), "primary", "plus", on_click=self.create_new)
        self.stop_button = button(
            _("Stop all…"), "caution", "circle-stop", on_click=lambda: act(plans.plan_stop, self._user)
        )
        self.policies.first = (
            button(_("Create policy…"), "primary", "plus", on_click=self.create_new),
            button(_("Install engine…"), icon="download", on_click=partial(act, plans.plan_install, ())),
        )
        self.banner = Banner("warn", "", "", [tool(_("Go on…"), "play", partial(act, plans.plan_go_on))])
        self.banner.hide()
        upper, right = _panel(self.policies), _panel(self.engines)
        right.setMinimumWidth(theme.px(350))
        self.below = split({_panel(self.decisions): 1, right: 0}, beside=True)  # reasons are long
        self.below.hide()
        for half in (upper, self.below):
            half.setMinimumHeight(theme.px(170))  # what stands in place of no policies would take more from the other
        self.setLayout(col(self.banner, (split({upper: 1, self.below: 1}), 1), gap=12, margins=(24, 4, 24, 12)))
        self._offer()

    def _table(
        self,
        kind: type[VerbTable],
        title: str,
        columns: Sequence[Column[Any]],
        items: Callable[[ScalingState], Sequence[Any]],
        *verbs: Verb,
    ) -> Any:
        """What is old is grey in all of them; why it is, stands above the policies alone."""
        listed = lambda now, _old: rows(columns, items(now), _key, self._error is not None)  # noqa: E731
        tree = table(title, columns, flat=True, severity_first=False)
        made = kind(self._desk, self._profile, _("Reading policies…"), tree, listed, verbs, title)
        self.take(made)
        return made

    # ---- what the window calls

    def header_actions(self) -> list[QWidget]:
        return [self.stop_button, self.create_button]

    def set_state(self, state: ScalingState | None, error: NasError | None = None) -> None:
        """See `ServicePage`; likewise the others."""
        if state is not None and state.doubt:
            error = ServiceDown(state.doubt)
        if state is not self._state or str(error) != str(self._error):  # it comes whenever anything was read
            self._state, self._error = state, error
            self.policies.show_state(state, error)
            if state is not None:
                self._show(state)
            self._offer()

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.policies.act(PolicyDialog)

    def run_action(self, action: str) -> bool:
        """ "scaling.policy:web" shows it, "scaling.install" or "scaling.install:node1" proposes the engine."""
        verb, _colon, subject = action.partition(":")
        if verb == "scaling.policy":
            return self.policies.tree.select_key(subject)
        make = {"scaling.install": plans.plan_install, "scaling.remove": plans.plan_remove}.get(verb)
        if make is not None and self._state is not None:
            self.policies.act(make, (subject,) if subject else ())
        return make is not None

    # ---- showing

    def _show(self, state: ScalingState) -> None:
        self.decisions.show_state(state)
        self.engines.show_state(state)
        self.below.setVisible(bool(state.policies or state.decisions or any(each.version for each in state.engines)))
        self.banner.setVisible(state.stopped is not None)
        if stop := state.stopped:
            text = _("{person}, {time}. Services keep the tasks that they have.")
            self.banner.set_message(
                "warn", _("All scaling is stopped"), text.format(person=stop.by, time=clock(stop.at))
            )
        n, leader = len(state.policies), state.leader
        count = ngettext("{n} policy", "{n} policies", n).format(n=n)
        self.set_facts(f"{count} · {_('{node} leads').format(node=leader) if leader else _('no engine runs')}")

    def _offer(self) -> None:
        """What can't be done now says why."""
        create, install = self.policies.first
        for one, about in {
            self.create_button: (PolicyDialog,),
            create: (PolicyDialog,),
            install: (plans.plan_install, ()),
            self.stop_button: (plans.plan_stop, self._user),
        }.items():
            why = self.policies.why_not(*about)  # type: ignore[arg-type]
            if one is self.stop_button and not (self._state and self._state.policies):
                why = why or _("There are no policies.")
            one.set_enabled(not why, why)


def _key(it: Followed | Decision | Engine) -> str:
    """Of a row."""
    return it.node if isinstance(it, Engine) else str(it.number) if isinstance(it, Decision) else it.policy.service


def _panel(part: QWidget) -> Panel:
    return Panel(col((part, 1), gap=0, margins=(1, 1, 1, 8)))
