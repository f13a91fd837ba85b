"""The connection test: log in to every node, confirm root access and query the services. Changes nothing."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.crawl import discover_machines
from nasclustergui.cluster.discovery.survey import (
    DiscoveryResult,
    accept_host_key,
    build_discovery_result,
    unknown_host_keys,
)
from nasclustergui.cluster.membership.join.dialogs.common import InspectionDialog
from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, NasError, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route_text import route_lines
from nasclustergui.session.session import Session
from nasclustergui.subsystem import Subsystem
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Button,
    ElidedLabel,
    Icon,
    Label,
    Separator,
    as_widget,
    button,
    col,
    fixed_space,
    row,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.window.credential_prompts import CredentialPrompter
from nasclustergui.window.discovery_offer import DiscoveryOffer
from nasclustergui.window.host_key_dialog import HostKeyDialog, show_changed_key_dialog, verify_host_keys

ResultCallback = Callable[["ConnectionResult"], None]
ConnectionTester = Callable[[Profile, Job, ResultCallback], None]
"""Tests a profile in a worker thread. The callback may be called from any thread. Raises Cancelled."""
DISCOVERY = ""  # the subject of the discovery result; no node can have this name
_SERVICE_PREFIX = "service:"  # a node may be named like a service, but its name cannot contain a colon
_SIZE = QSize(700, 600)
_NAME_WIDTH = 150


@dataclass(frozen=True)
class ConnectionResult:
    """The test result of one node or service.

    Attributes:
        subject: The node's name, or "service:" and the subsystem's id.
        state: A `DisplayState`; "busy" while the test runs.
        label: The state as a short text.
        text: What happened.
        hint: What to do about it.
        error: The error, or None.
        route: One line for each SSH hop, and one for the host key files.
        discovered: The discovery result, for the subject `DISCOVERY`.
    """

    subject: str
    state: str
    label: str
    text: str = ""
    hint: str = ""
    error: NasError | None = None
    route: tuple[str, ...] = ()
    discovered: DiscoveryResult | None = None

    @property
    def name(self) -> str:
        return self.subject.removeprefix(_SERVICE_PREFIX)


def subjects_to_test(profile: Profile) -> tuple[str, ...]:
    """Return the nodes and services to test, in display order."""
    return (*(node.name for node in profile.nodes), *map(_service_subject, _testable_services(profile)))


def is_service(subject: str) -> bool:
    """Return whether the subject is a service rather than a node."""
    return subject.startswith(_SERVICE_PREFIX)


def _service_subject(service: Subsystem[Any, Any]) -> str:
    return _SERVICE_PREFIX + service.id


def _testable_services(profile: Profile) -> list[Subsystem[Any, Any]]:
    return [
        subsystem
        for subsystem in configured_subsystems(profile)
        if subsystem.has_connection_test or (subsystem.server_kind and profile.server(subsystem.server_kind).url)
    ]


def pending_result(subject: str) -> ConnectionResult:
    return ConnectionResult(subject, "busy", _("Connecting"))


def run_connection_test(profile: Profile, credentials: Credentials | None, job: Job, report: ResultCallback) -> None:
    """Test all nodes and services in parallel and report each result. Raises Cancelled."""
    session = Session(profile, credentials)
    try:
        tasks = {node.name: partial(_test_node, session.nodes, node.name, report) for node in profile.nodes}
        tasks |= {
            _service_subject(subsystem): partial(_test_service, session, subsystem, report)
            for subsystem in _testable_services(profile)
        }
        tasks[DISCOVERY] = partial(_discover, session, report)
        gather_outcomes(tasks, job)
    finally:
        session.close()


def _discover(session: Session, report: ResultCallback, job: Job) -> None:
    report(pending_result(DISCOVERY))
    try:
        machines = discover_machines(session.profile, session.nodes, session.credentials, job)
    except NasError as error:
        report(failure_result(DISCOVERY, error))
    else:
        report(
            ConnectionResult(DISCOVERY, "ok", label="", discovered=build_discovery_result(session.profile, machines))
        )


def connection_tester(prompter: CredentialPrompter, store: SecretStore) -> ConnectionTester:
    """Return a tester that uses the passwords in `store` and prompts for missing ones."""

    def test(profile: Profile, job: Job, report: ResultCallback) -> None:
        prompts = prompter.for_cluster(profile)
        unsubscribe = job.on_cancel(prompts.close)
        try:
            run_connection_test(profile, StoreOrPromptCredentials(store, prompts), job, report)
        finally:
            unsubscribe()
            prompts.close()

    return test


def store_host_keys(profile: Profile, errors: tuple[HostKeyUnknown, ...]) -> None:
    """Store accepted host keys in the profile's known hosts file. Raises InvalidInput."""
    nodes = SshNodes(profile)
    try:
        for error in errors:
            nodes.store_host_key(error)
    finally:
        nodes.close()


def _test_node(nodes: SshNodes, name: str, report: ResultCallback, job: Job) -> None:
    report(pending_result(name))
    route: tuple[str, ...] = ()
    try:
        route = route_lines(nodes.route(name))
        hostname = run_checked(nodes[name], Command(("uname", "-n"), needs_root=True), job).stdout.strip()
    except NasError as error:
        report(replace(failure_result(name, error), route=route))
    else:
        text = _("Host name {name}, root access confirmed.").format(name=hostname)
        report(ConnectionResult(name, "ok", _("Reachable"), text, route=route))


def error_sentence(node: str, error: NasError) -> str:
    """Return the error's message without the node's name in front."""
    text = str(error).removeprefix(f"{node}: ")
    return text if text.startswith(node) else text[:1].upper() + text[1:]


def failure_result(name: str, error: NasError) -> ConnectionResult:
    state = "critical"
    status = _("Login failed")
    if isinstance(error, HostKeyUnknown):
        state = "warn"
        status = _("Unknown key")
    elif isinstance(error, HostKeyChanged):
        status = _("Key changed")
    elif isinstance(error, Unreachable):
        state = "stale"
        status = _("Not responding")
    return ConnectionResult(
        subject=name, state=state, label=status, text=error_sentence(name, error), hint=error.hint, error=error
    )


def _test_service(session: Session, service: Subsystem[Any, Any], report: ResultCallback, job: Job) -> None:
    subject = _service_subject(service)
    report(pending_result(subject))
    try:
        if service.server_kind:
            is_healthy, text = service.check_server(session.profile, session.nodes, job)
        else:
            is_healthy, text = service.connection_test_result(session.require_manager(service).read(job))
    except NasError as error:
        report(
            ConnectionResult(
                subject=subject,
                state="critical",
                label=_("Failed") if service.server_kind else _("Not responding"),
                text=str(error),
                hint=error.hint,
                error=error,
            )
        )
    else:
        report(
            ConnectionResult(
                subject, "ok" if is_healthy else "warn", _("Reachable") if is_healthy else _("Degraded"), text
            )
        )


class ConnectionResultRow(QWidget):
    """Shows one result: name, badge, message, hint and route."""

    def __init__(self, result: ConnectionResult) -> None:
        super().__init__()
        self.result = result
        name = ElidedLabel(result.name, "strong")
        name.setMinimumWidth(_NAME_WIDTH)
        name.setMaximumWidth(_NAME_WIDTH)
        icon = Icon("key-round" if is_service(result.subject) else "server", "text_secondary")
        self.badge = Badge(result.state, result.label)
        self.text: Label = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self.hint: Label = Label("", "caption", "text_muted", wrap=True, selectable=True)
        self.route: Label = Label("", "caption", "text_muted", wrap=True, selectable=True)
        self.explain_button: Button = button(_("Details…"), small=True)
        head = row(icon, name, self.badge, FLEXIBLE_SPACE, self.explain_button)
        self.setLayout(
            col(head, self.text, self.hint, self.route, fixed_space(4), Separator(), gap=4, margins=(0, 6, 0, 0))
        )
        self.show_result(result)

    def show_result(self, result: ConnectionResult) -> None:
        self.result = result
        self.badge.set_state(result.state, result.label, tinted_background=result.state != "ok")
        for widget, text in ((self.text, result.text), (self.hint, result.hint), (self.route, "\n".join(result.route))):
            widget.set_text(text)
            widget.setVisible(bool(text))
        self.explain_button.setVisible(isinstance(result.error, HostKeyChanged))


class ConnectionTestDialog(InspectionDialog):
    """Runs the connection test as soon as it is created. Esc stops a running test, or else closes the dialog.

    Args:
        tester: Runs in a worker thread.

    Signals:
        profile_extended: Carries the profile with the discovered nodes and services, if the user accepts them.
    """

    profile_extended = Signal(object)
    note_style = "caption"

    def __init__(
        self, profile: Profile, tester: ConnectionTester, jobs: JobRunner, parent: QWidget | None = None
    ) -> None:
        super().__init__(
            title=_("Test connection"),
            description=_("Nothing is changed"),
            size=_SIZE,
            jobs=jobs,
            profile=profile,
            parent=parent,
        )
        self._profile = profile
        self._tester = tester
        self.keys_dialog: HostKeyDialog | None = None
        self.rows = {subject: ConnectionResultRow(pending_result(subject)) for subject in subjects_to_test(profile)}
        for subject, widget in self.rows.items():
            widget.explain_button.clicked.connect(lambda _on, subject=subject: self._explain_changed_key(subject))
        self.offer = DiscoveryOffer()
        self._discovering = False
        inner = as_widget(col(*self.rows.values(), self.offer, FLEXIBLE_SPACE, gap=4, margins=(24, 10, 24, 10)))
        self.stop_button = button(_("Stop"), icon="circle-stop", on_click=self.runner.stop)
        self.retry_button = button(_("Test again"), icon="refresh-cw", on_click=self.start)
        self.keys_button = button(_("Verify host keys…"), "primary", "fingerprint", on_click=self._verify_keys)
        self.close_button = button(_("Close"), on_click=self.reject)
        self.add_button = button(_("Add to profile"), "primary", "plus", on_click=self._accept_offer)
        buttons = (self.stop_button, self.retry_button, self.keys_button, self.add_button, self.close_button)
        self.lay_out(col(FormScrollArea(inner), gap=0), *buttons)
        self.runner.check_finished.connect(self._on_result)
        self.start()

    def start(self) -> None:
        for subject, widget in self.rows.items():
            widget.show_result(pending_result(subject))
        self.offer.reset()
        test = lambda job, report: self._tester(self._profile, job, lambda outcome: report(outcome.subject, outcome))  # noqa: E731
        self.runner.start(test, _("Test connection to {cluster}").format(cluster=self._profile.name))
        self._update_status()

    def _on_result(self, subject: str, result: ConnectionResult) -> None:
        if subject in self.rows:
            self.rows[subject].show_result(result)
        elif subject == DISCOVERY:
            self._show_discovery(result)
        self._update_status()

    def _show_discovery(self, result: ConnectionResult) -> None:
        self._discovering = result.state == "busy"
        if self._discovering:
            self.offer.show_status(Severity.BUSY, _("Discovering more nodes and services…"))
        elif result.discovered is None:
            self.offer.show_status(Severity.WARN, result.text, result.hint)
        elif any(machine.error is None for machine in result.discovered.machines):
            self.offer.show_result(result.discovered)
        else:  # the rows already explain why no node could be scanned
            self.offer.reset()

    def _accept_offer(self) -> None:
        if self.offer.result is not None:
            self.profile_extended.emit(self.offer.result.profile)
            self.accept()

    def _on_ended(self, _nothing: object) -> None:
        if self._discovering:
            self._discovering = False
            self.offer.reset()
        for subject, widget in self.rows.items():
            if widget.result.state == "busy":
                widget.show_result(ConnectionResult(subject, "unknown", _("Not tested")))
        self._update_status()

    def _unknown_keys(self) -> list[HostKeyUnknown]:
        errors = (widget.result.error for widget in self.rows.values())
        of_profile = [error for error in errors if isinstance(error, HostKeyUnknown)]
        return [*of_profile, *(error for _node, error in self._unknown_keys_of_discovered_nodes())]

    def _unknown_keys_of_discovered_nodes(self) -> list[tuple[NodeProfile, HostKeyUnknown]]:
        machines = self.offer.result.machines if self.offer.result is not None else ()
        # `source_candidate` is None for the nodes that are already in the profile.
        return unknown_host_keys(machine for machine in machines if machine.source_candidate is not None)

    def _update_status(self) -> None:
        results = [widget.result for widget in self.rows.values()]
        nodes = [result for result in results if not is_service(result.subject)]
        ok_count = sum(result.state == "ok" for result in nodes)
        pending = [result.name for result in results if result.state == "busy"]
        running = self.runner.running and (bool(pending) or self._discovering)
        if running:
            text = _("Waiting for {names}").format(names=", ".join(pending)) if pending else _("Searching…")
            self._icon.set_icon("refresh-cw", "busy")
        else:
            text = ngettext(
                "Login succeeded on {good} of {n} node", "Login succeeded on {good} of {n} nodes", len(nodes)
            )
            text = text.format(good=ok_count, n=len(nodes))
            self._icon.set_state(
                DisplayState.OK if all(result.state == "ok" for result in results) else DisplayState.WARNING
            )
        self._note.set_text(text)
        self.stop_button.setVisible(running)
        self.retry_button.setVisible(not running)
        self.keys_button.setVisible(not running and bool(self._unknown_keys()))
        offered = self.offer.result is not None and bool(self.offer.result.additions)
        self.add_button.setVisible(not running and offered)
        self.add_button.set_kind("normal" if self._unknown_keys() else "primary")
        self.close_button.setVisible(not running)
        self.close_button.setDefault(not running)

    def _verify_keys(self) -> None:
        profile = self._profile
        neighbours = {error: node for node, error in self._unknown_keys_of_discovered_nodes()}

        def store(errors: tuple[HostKeyUnknown, ...]) -> None:
            store_host_keys(profile, tuple(error for error in errors if error not in neighbours))
            for error in errors:
                if error in neighbours:
                    accept_host_key(profile, neighbours[error], error)

        self.keys_dialog = verify_host_keys(
            errors=self._unknown_keys(),
            profile=self._profile,
            jobs=self._jobs,
            parent=self,
            save_keys=store,
            on_done=self.start,
        )

    def _explain_changed_key(self, subject: str) -> None:
        error = self.rows[subject].result.error
        if isinstance(error, HostKeyChanged):
            show_changed_key_dialog(error, self._profile, self, self.start)
