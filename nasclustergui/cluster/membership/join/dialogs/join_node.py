"""The dialogs for joining a node and for its heartbeat service. Both inspect the node first and produce a plan."""

from datetime import datetime

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.membership.join.dialogs.common import (
    CheckList,
    InspectFunction,
    JoinPlanningDialog,
    PlanFunction,
    report_summary,
)
from nasclustergui.cluster.membership.join.model import JoinFacts, JoinReport
from nasclustergui.cluster.membership.join.plans import (
    describe_missing_parts,
    heartbeat_blocked_reason,
    needs_heartbeat_login,
    plan_remove_heartbeat,
)
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import DASH, format_duration, short_time
from nasclustergui.machines.heartbeat.files import bundled_version
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    ContentStack,
    Label,
    OutputView,
    Panel,
    as_widget,
    button,
    col,
    row,
    stretched,
)


class JoinDialog(JoinPlanningDialog):
    """Shows the preflight checks of a join. `inspect` runs them; `plan_factory` tests the login and builds the plan.

    Both run in worker threads.
    """

    SIZE = QSize(920, 780)

    def __init__(
        self,
        node: str,
        inspect: InspectFunction,
        plan_factory: PlanFunction,
        jobs: JobRunner,
        profile: Profile,
        parent: QWidget | None = None,
    ) -> None:
        title = _("Join {node} to the cluster").format(node=node)
        about = _("Only the missing steps are planned. Anything already in place is left unchanged.")
        super().__init__(
            title=title, description=about, plan_factory=plan_factory, jobs=jobs, profile=profile, parent=parent
        )
        self._inspect = inspect
        self._planning_title = _("Plan join")
        self.check_list = CheckList(self.store)
        self.banner = Banner(DisplayState.INFO, title="", text="")
        self.banner.hide()
        self._login_box = Panel(col(self.login_form, margins=(14, 10, 14, 12)))
        self._login_box.hide()
        self._build()
        self.runner.check_finished.connect(self.check_list.show_findings)
        self.start()

    def _build(self) -> None:
        results = self.check_list.wrap_in_panel(_("Check results"))
        body = col(self.banner, stretched(results), self._login_box, gap=12, margins=(24, 16, 24, 16))
        self.stop_button = button(_("Stop"), icon="circle-stop", on_click=self.runner.stop)
        self.recheck_button = button(_("Check again"), icon="refresh-cw", on_click=self.start)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.review_button = button(_("Review plan…"), "primary", "list-checks", on_click=self.accept)
        self.submit_on_enter(self.review_button)
        self.install_button = InstallButton()
        buttons = (self.stop_button, self.recheck_button, self.cancel_button, self.review_button)
        self.lay_out(body, self.install_button, *buttons)

    def start(self) -> None:
        self.check_list.reset()
        self.start_inspection(self._inspect)

    def _on_ended(self, report: JoinReport | None) -> None:
        self.report = report
        if report is not None:
            self.login_form.show_facts(report.facts)
            self._login_box.setVisible(needs_heartbeat_login(report.facts))
            missing_now = describe_missing_parts(report.facts)
            self.banner.set_message(
                DisplayState.INFO, _("Join incomplete: {parts}").format(parts=", ".join(missing_now)), text=""
            )
            self.banner.setVisible(bool(missing_now))
            packages = [finding.missing_package for finding in report.findings if finding.missing_package]
            self.install_button.offer(MissingPackages.named(*packages, nodes=[report.facts.name]) if packages else None)
        self.check_list.finish(report)
        self._refresh()

    def validation_error(self) -> str:
        report = self.report
        if self.runner.running:
            return _("Checking this node and all others")
        if (
            report is None
            or report.facts.machine is None
            or report.blocking_findings_with(self.login_form.entered_login())
        ):
            return report_summary(report, in_profile=True)[1] if report else _("The node has not been checked.")
        if self._is_planning:
            return _("Testing the etcd login") if self.store is StoreKind.ETCD else self._planning_title
        return self.login_form.validation_error() if needs_heartbeat_login(report.facts) else ""

    def _refresh(self) -> None:
        obstacle = self.validation_error()
        report = self.report
        running = self.runner.running
        state, text = report_summary(report, in_profile=True) if report is not None else ("", "")
        if report is not None and report.blocking_findings and not obstacle:
            state = "ok"
            text = _("No blocking problems.")
        state = "warn" if obstacle and state == "ok" else state
        self._show_status("busy" if running or self._is_planning else state, obstacle or text)
        self.stop_button.setVisible(running)
        self.recheck_button.setVisible(not running)
        self.review_button.set_enabled(not obstacle, obstacle)


def heartbeat_status(join_facts: JoinFacts) -> tuple[str, str]:
    """Return the display state and the label for the heartbeat's badge."""
    heartbeat = join_facts.heartbeat or HeartbeatStatus()
    if heartbeat.installed and join_facts.store not in (None, heartbeat.store):
        return DisplayState.WARNING, _("Still uses {store}").format(store=heartbeat.store.label)
    if heartbeat.version is None:
        return (
            (DisplayState.WARNING, _("Not installed"))
            if join_facts.registration is None
            else (DisplayState.INFO, _("Registered by another service"))
        )
    if heartbeat.running and join_facts.registration is not None:
        removed_members = set(heartbeat.endpoints) - set(join_facts.etcd_endpoints)
        if heartbeat.store is StoreKind.ETCD and not heartbeat.is_outdated and removed_members:
            return DisplayState.WARNING, _("Running, but still lists a removed etcd member")
        return (
            (DisplayState.WARNING, _("Running, but outdated"))
            if heartbeat.is_outdated
            else (DisplayState.OK, _("Running"))
        )
    if heartbeat.running:
        return DisplayState.CRITICAL, _("Running, but not registered")
    return DisplayState.CRITICAL, _("Not running")


def _format_last_heartbeat(timestamp: str) -> str:
    """Format a heartbeat timestamp in local time with its age. Unparsable text is returned unchanged."""
    try:
        at = datetime.fromisoformat(timestamp).timestamp()
    except ValueError:
        return timestamp
    return _("{time}, {age} ago").format(time=short_time(at), age=format_duration(max(0, round(wall_time() - at))))


class HeartbeatDialog(JoinPlanningDialog):
    """Shows the state of a node's heartbeat. `inspect` reads it; `plan_factory` tests the login and builds the plan.

    Both run in worker threads.
    """

    SIZE = QSize(820, 680)

    def __init__(
        self,
        node: str,
        inspect: InspectFunction,
        plan_factory: PlanFunction,
        jobs: JobRunner,
        profile: Profile,
        parent: QWidget | None = None,
    ) -> None:
        about = _("Registers the node and keeps renewing the registration, so that a node failure is detected.")
        super().__init__(
            title=_("Heartbeat on {node}").format(node=node),
            description=about,
            plan_factory=plan_factory,
            jobs=jobs,
            profile=profile,
            parent=parent,
        )
        self._node = node
        self._inspect = inspect
        self._cluster = profile.name
        self._planning_title = _("Plan heartbeat")
        self.badge = Badge(DisplayState.UNKNOWN, DASH)
        self.facts = FactGrid()
        self.log_view = OutputView(_("Service log"), wrap=True)
        self.stack = ContentStack(self._content(), _("Checking {node}…").format(node=node), self.runner.stop)
        self.remove_button = button(_("Remove…"), "danger-quiet", "trash-2", on_click=self._on_remove)
        self.refresh_button = button(_("Check again"), icon="refresh-cw", on_click=self.start)
        self.close_button = button(_("Close"), on_click=self.reject)
        self.install_button = button(_("Install…"), "primary", "heart-pulse", on_click=self.accept)
        self.submit_on_enter(self.install_button)
        buttons = (self.remove_button, self.refresh_button, self.close_button, self.install_button)
        self.lay_out(col(stretched(self.stack), margins=(24, 16, 24, 16)), *buttons)
        self.stack.retry_requested.connect(self.start)
        self.start()

    def _content(self) -> QWidget:
        head = row(Label(_("Service"), "heading"), self.badge, FLEXIBLE_SPACE, gap=10)
        state = Panel(col(head, self.facts, margins=(14, 10, 14, 12)))
        log_area = col(Label(_("Service log"), "label", "text_muted"), stretched(self.log_view), gap=4)
        login = Panel(col(self.login_form, margins=(14, 10, 14, 12)))
        return as_widget(col(state, stretched(as_widget(log_area)), login, gap=12))

    def start(self) -> None:
        self.stack.show_loading()
        self.start_inspection(self._inspect)

    def reject(self) -> None:
        """Cancel the inspection and close at once."""
        self.runner.stop()
        self.done(self.DialogCode.Rejected)

    def _on_ended(self, report: JoinReport | None) -> None:
        self.report = report
        if report is not None and report.facts.machine is not None:
            self._show(report.facts)
            self.stack.show_content()
        else:
            first = report.findings[0] if report and report.findings else None
            text = first.text if first else _("The node was not checked.")
            self.stack.show_failed(NasError(f"{self._node}: {text}", hint=first.hint if first else ""))
        self._refresh()

    def _on_failed(self, error: Exception) -> None:
        self.stack.show_failed(error)
        self._refresh()

    def _show(self, join_facts: JoinFacts) -> None:
        heartbeat = join_facts.heartbeat or HeartbeatStatus()
        self.badge.set_state(*heartbeat_status(join_facts))
        version_text = DASH if heartbeat.version is None else str(heartbeat.version)
        if heartbeat.is_outdated:
            version_text = _("{installed} ({bundled} available)").format(
                installed=version_text, bundled=bundled_version(heartbeat.store)
            )
            if heartbeat.version == bundled_version(heartbeat.store):
                version_text = _("{installed}, modified manually").format(installed=heartbeat.version)
        registration = join_facts.registration
        facts = (
            Fact(_("Version"), version_text),
            Fact(_("Running since"), short_time(heartbeat.started_at if heartbeat.running else None)),
            Fact(_("Last heartbeat"), _format_last_heartbeat(registration.last_heartbeat) if registration else DASH),
            Fact(
                _("Registered as"),
                f"{registration.ip} · {registration.role} · {registration.status}" if registration else DASH,
            ),
            Fact(_("Endpoints"), ", ".join(heartbeat.endpoints or join_facts.heartbeat_endpoints)),
        )
        self.facts.show_facts(facts)
        self.log_view.set_text("\n".join(heartbeat.log_lines) or _("No entries yet."))
        self.login_form.show_facts(join_facts)

    def validation_error(self) -> str:
        """Return why the heartbeat cannot be installed now, or ""."""
        report = self.report
        if self.runner.running or report is None or report.facts.machine is None:
            return _("Checking the node")
        if self._is_planning:
            return _("Testing the etcd login") if self.store is StoreKind.ETCD else self._planning_title
        return heartbeat_blocked_reason(report.facts) or self.login_form.validation_error()

    def _refresh(self) -> None:
        obstacle = self.validation_error()
        heartbeat = self.report.facts.heartbeat if self.report else None
        is_installed = heartbeat is not None and (heartbeat.version is not None or bool(heartbeat.settings))
        busy = self.runner.running or self._is_planning
        self._show_status("busy" if busy else "", obstacle)
        self.install_button.set_text(_("Update…") if is_installed else _("Install…"))
        self.install_button.set_enabled(not obstacle, obstacle)
        self.remove_button.set_enabled(is_installed and not busy, _("The heartbeat is not installed."))
        self.refresh_button.set_enabled(not busy)

    def _on_remove(self) -> None:
        if self.report is not None:
            try:
                plan = plan_remove_heartbeat(self.report.facts, self._cluster)
            except NasError as error:
                show_error(self, error)
                return
            self._on_planned(plan)
