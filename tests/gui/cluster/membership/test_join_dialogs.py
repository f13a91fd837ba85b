"""The dialogs for adding a machine, joining it and managing its heartbeat."""

import threading
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.cluster.membership.flow import NodeFlow
from nasclustergui.cluster.membership.join.dialogs.add_node import AddNodeDialog
from nasclustergui.cluster.membership.join.dialogs.join_node import HeartbeatDialog, JoinDialog
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding, JoinReport
from nasclustergui.cluster.membership.join.preflight import FindingsCallback
from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.cluster.nodes.page import NodesPage
from nasclustergui.core.errors import HostKeyUnknown, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatStatus
from nasclustergui.machines.joining.model import ClockOffset
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from tests.recorded.joining import LOGIN, NODES, inspection, machine, member, verdict

PROFILE = Profile("office", tuple(NodeProfile(n, f"10.0.0.{n[-1]}") for n in NODES), Environment.LAB)
PLAN = Plan("Join node5", "office", ())
OK = (
    JoinFinding(JoinCheck.SSH, Severity.OK, "Logged in to 10.0.0.5"),
    JoinFinding(JoinCheck.SUDO, Severity.OK, "Commands run as root"),
)


class FakeInspection:
    """A fake inspection that reports one check and then waits until the test sets `go`."""

    def __init__(self, found: JoinFacts | None = None, first: JoinFinding = OK[0]) -> None:
        self.nodes: list[NodeProfile] = []
        self.go = threading.Event()
        self.first = first
        judged = verdict(found or inspection())
        self.verdict = JoinReport(judged.facts, (*OK, *judged.findings))

    def __call__(self, node: NodeProfile, job: Job, tell: FindingsCallback) -> JoinReport:
        self.nodes.append(node)
        tell(self.first.check, (self.first,))
        while not self.go.is_set():
            job.sleep(0.005)
        return self.verdict


def screenshot(qtbot: Any, dialog: QWidget, path: Path) -> None:
    qtbot.wait(120)  # wrapped texts are measured only once they are shown
    dialog.grab().save(str(path))


@pytest.fixture
def jobs(qtbot: Any, qapp: QApplication) -> Any:
    style.install_style(qapp)
    made = JobRunner()
    yield made
    made.close()


def open_add_dialog(qtbot: Any, jobs: JobRunner, inspection: FakeInspection) -> AddNodeDialog:
    dialog = AddNodeDialog(PROFILE, inspection, jobs)
    qtbot.addWidget(dialog)
    dialog.show()
    return dialog


def fill(dialog: AddNodeDialog, host: str = "10.0.0.5", name: str = "node5") -> None:
    dialog.form.host.setText(host)
    dialog.form.name.setText(name)


def test_check_is_disabled_until_the_form_is_valid(qtbot: Any, jobs: JobRunner) -> None:
    dialog = open_add_dialog(qtbot, jobs, FakeInspection())
    assert not dialog.check_button.isEnabled()
    assert not dialog.form.fields["host"].error_text  # an empty field is not marked yet
    fill(dialog, "10.0.0.1")
    assert "Two nodes use the host" in dialog.form.fields["host"].error_text
    fill(dialog, "10.0.0.5", "node2")
    assert "Two nodes are named" in dialog.form.fields["name"].error_text
    dialog.form.jump.setText("a b")
    assert "jump host" in dialog.form.fields["jump"].error_text
    dialog.form.jump.setText("")
    fill(dialog)
    assert dialog.check_button.isEnabled()


def test_check_results_appear_during_the_inspection(qtbot: Any, jobs: JobRunner, output: Path) -> None:
    look = FakeInspection(
        inspection(
            clock_offsets={"node1": ClockOffset(0, 0.01), "node5": ClockOffset(-90, 0.01)},
            resolved_by_nodes={"node1": ()},
        )
    )
    dialog = open_add_dialog(qtbot, jobs, look)
    fill(dialog)
    dialog.check_button.click()
    rows = dialog.check_list.rows
    qtbot.waitUntil(lambda: rows[JoinCheck.SSH].badge.label == "Passed")
    assert rows[JoinCheck.PORTS].badge.label == "Checking"
    assert dialog.stop_button.isVisible()
    assert not dialog.add_button.isVisible()
    screenshot(qtbot, dialog, output / "join-add-live.png")
    look.go.set()
    qtbot.waitUntil(lambda: dialog.report is not None)
    assert rows[JoinCheck.CLOCK].badge.label == "Blocking"
    assert rows[JoinCheck.NAME_RESOLUTION].badge.label == "Fixed by join"
    assert (
        dialog.check_list.layout().itemAt(0).layout().itemAt(0).widget() is rows[JoinCheck.CLOCK]
    )  # blocking checks come first
    assert "1 problem blocks the join. You can add the machine" in dialog._note.text()
    screenshot(qtbot, dialog, output / "join-add-blocked.png")
    with qtbot.waitSignal(dialog.add_requested) as wanted:
        dialog.add_button.click()
    assert wanted.args == [NodeProfile("node5", "10.0.0.5", role="worker")]
    assert not dialog.add_button.isEnabled()
    dialog.fail(InvalidInput("office.toml cannot be written: no space left."))
    assert dialog.add_button.isEnabled()


def test_machine_already_in_the_profile_cannot_be_added(qtbot: Any, jobs: JobRunner) -> None:
    look = FakeInspection(inspection(machine=machine("node5", addresses=("10.0.0.2",))))
    look.go.set()
    dialog = open_add_dialog(qtbot, jobs, look)
    fill(dialog)
    dialog.start()
    qtbot.waitUntil(lambda: dialog.add_button.isVisible())
    assert not dialog.add_button.isEnabled()
    assert "This machine is already in the profile as node2" in dialog.add_button.toolTip()


def test_changing_the_address_discards_the_results(qtbot: Any, jobs: JobRunner) -> None:
    inspection = FakeInspection()
    inspection.go.set()
    dialog = open_add_dialog(qtbot, jobs, inspection)
    fill(dialog)
    dialog.start()
    qtbot.waitUntil(lambda: dialog.add_button.isVisible())
    dialog.form.host.setText("10.0.0.6")
    assert dialog.report is None
    assert not dialog.add_button.isVisible()
    assert dialog.check_list.rows[JoinCheck.SSH].badge.label == "Not checked"


def test_stopped_inspection_marks_remaining_checks_as_not_checked(qtbot: Any, jobs: JobRunner) -> None:
    dialog = open_add_dialog(qtbot, jobs, FakeInspection())
    fill(dialog)
    dialog.start()
    qtbot.waitUntil(lambda: dialog.check_list.rows[JoinCheck.SSH].badge.label == "Passed")
    with qtbot.waitSignal(dialog.runner.ended, timeout=30_000):
        dialog.reject()  # Esc
    assert dialog.isVisible()
    assert dialog.check_list.rows[JoinCheck.PORTS].badge.label == "Not checked"
    assert not dialog.add_button.isVisible()


def test_unknown_host_key_requests_verification(qtbot: Any, jobs: JobRunner) -> None:
    error = HostKeyUnknown("node5", "10.0.0.5", "ssh-ed25519", "SHA256:x", "AAAA")
    refused = JoinFinding(JoinCheck.SSH, Severity.CRITICAL, "The host key is not known", error=error)
    look = FakeInspection(first=refused)
    look.verdict = JoinReport(inspection(machine=None), (refused,))
    look.go.set()
    dialog = open_add_dialog(qtbot, jobs, look)
    fill(dialog)
    dialog.start()
    qtbot.waitUntil(lambda: dialog.host_key_button.isVisible())
    with qtbot.waitSignal(dialog.host_key_review_requested) as asked:
        dialog.host_key_button.click()
    assert asked.args == [error]
    assert dialog.check_list.rows[JoinCheck.SUDO].badge.label == "Not checked"


# ---- Joining


def open_join_dialog(
    qtbot: Any, jobs: JobRunner, found: JoinFacts, prepare: Callable[[JoinReport, HeartbeatLogin, Job], Plan]
) -> JoinDialog:
    dialog = JoinDialog("node5", lambda _job, _tell: verdict(found), prepare, jobs, PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.report is not None)
    return dialog


def test_working_certificates_need_no_further_login(qtbot: Any, jobs: JobRunner) -> None:
    logins: list[HeartbeatLogin] = []
    dialog = open_join_dialog(qtbot, jobs, inspection(), lambda _v, login, _j: logins.append(login) or PLAN)  # type: ignore[func-returns-value]
    assert "etcd accepts the existing credentials" in dialog.login_form.status_label.text()
    with qtbot.waitSignal(dialog.plan_ready):
        dialog.review_button.click()
    assert logins == [LOGIN]


def test_user_needs_a_password_and_rejection_is_shown_at_the_field(qtbot: Any, jobs: JobRunner, output: Path) -> None:
    tries: list[HeartbeatLogin] = []

    def prepare(_verdict: JoinReport, login: HeartbeatLogin, _job: Job) -> Plan:
        tries.append(login)
        if len(tries) == 1:
            raise InvalidInput("etcd rejected the heartbeat's login: wrong.", field="login", hint="Check the user.")
        return PLAN

    dialog = open_join_dialog(qtbot, jobs, inspection(heartbeat_login_error="etcdserver: permission denied"), prepare)
    dialog.login_form.user.setText("beat")
    dialog.login_form.user.textEdited.emit("beat")
    assert dialog.validation_error() == "Enter the password of the etcd user beat."
    dialog.login_form.password.setText("secret")
    dialog.login_form.password.textEdited.emit("secret")
    dialog.review_button.click()
    qtbot.waitUntil(lambda: bool(dialog.login_form.user_field.error_text))
    assert "Check the user." in dialog.login_form.user_field.error_text
    screenshot(qtbot, dialog, output / "join-join.png")
    with qtbot.waitSignal(dialog.plan_ready):
        dialog.review_button.click()
    assert [login.user for login in tries] == ["beat", "beat"]
    assert tries[0].password is not None
    assert "secret" not in repr(tries)


def test_dedicated_etcd_user_needs_no_input(qtbot: Any, jobs: JobRunner, output: Path) -> None:
    logins: list[HeartbeatLogin] = []
    may = inspection(
        heartbeat_login_error="etcdserver: permission denied", etcd_users_and_roles=(frozenset({"root"}), frozenset())
    )
    dialog = open_join_dialog(qtbot, jobs, may, lambda _v, login, _j: logins.append(login) or PLAN)  # type: ignore[func-returns-value]
    dialog.login_form.dedicated_user_box.setChecked(True)
    assert dialog.validation_error() == ""
    assert not dialog.login_form.password.isEnabled()
    screenshot(qtbot, dialog, output / "join-own-user.png")
    with qtbot.waitSignal(dialog.plan_ready):
        dialog.review_button.click()
    assert logins[0].user == "heartbeat-node5"
    assert len(logins[0].password.reveal()) >= 32  # type: ignore[union-attr]
    other = open_join_dialog(
        qtbot, jobs, inspection(heartbeat_login_error="etcdserver: permission denied"), lambda *_a: PLAN
    )
    assert not other.login_form.dedicated_user_box.isVisible()


def test_blocking_problem_disables_the_plan_button(qtbot: Any, jobs: JobRunner) -> None:
    dialog = open_join_dialog(qtbot, jobs, inspection(resolved_by_nodes={"node1": ("127.0.1.1",)}), lambda *_a: PLAN)
    assert not dialog.review_button.isEnabled()
    assert "1 problem blocks the join." in dialog.validation_error()


def test_login_form_is_hidden_without_etcd(qtbot: Any, jobs: JobRunner) -> None:
    dialog = open_join_dialog(qtbot, jobs, inspection(has_etcd=False), lambda *_a: PLAN)
    assert not dialog._login_box.isVisible()
    assert dialog.review_button.isEnabled()


# ---- Heartbeat


@pytest.mark.parametrize(
    ("beat", "registered", "word", "button"),
    [
        (HeartbeatStatus(), False, "Not installed", "Install…"),
        (HeartbeatStatus(), True, "Registered by another service", "Install…"),
        (HeartbeatStatus(1, True, "active", True, settings={"NODE_NAME": "node5"}), True, "Running", "Update…"),
        (HeartbeatStatus(0, False, "active", True), True, "Running, but outdated", "Update…"),
        (HeartbeatStatus(1, True, "active", True), False, "Running, but not registered", "Update…"),
        (HeartbeatStatus(1, True, "failed", True), False, "Not running", "Update…"),
    ],
)
def test_heartbeat_status_is_shown(
    qtbot: Any, jobs: JobRunner, beat: HeartbeatStatus, registered: bool, word: str, button: str, output: Path
) -> None:
    signs = (Registration("node5", "10.0.0.5", "worker", "online", "2024-01-31T12:00:00Z"),) if registered else ()
    look = inspection(heartbeat=beat, etcd=EtcdState((member("node1", True),), signs))
    dialog = HeartbeatDialog("node5", lambda _j, _t: verdict(look), lambda *_a: PLAN, jobs, PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.stack.current_view_name() == "content")
    assert dialog.badge.label == word
    assert dialog.install_button.text() == button
    assert dialog.remove_button.isEnabled() is (beat.version is not None)
    assert (dialog.facts.values_by_name()["Registered as"] == "10.0.0.5 · worker · online") is registered
    screenshot(qtbot, dialog, output / f"join-heartbeat-{beat.active_state}-{beat.version}-{registered}.png")


def test_heartbeat_dialog_reports_an_unreachable_node(qtbot: Any, jobs: JobRunner) -> None:
    found = (JoinFinding(JoinCheck.SSH, Severity.CRITICAL, "No connection", "Is it on?"),)
    work = lambda _j, _t: JoinReport(inspection(machine=None), found)  # noqa: E731
    dialog = HeartbeatDialog("node5", work, lambda *_a: PLAN, jobs, PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.stack.current_view_name() == "failed")
    assert not dialog.install_button.isEnabled()


# ---- Nodes page


def test_nodes_page_offers_to_add_a_node(qtbot: Any) -> None:
    page = NodesPage(SeriesStore())
    qtbot.addWidget(page)
    assert page.header_actions() == [page.add_button]
    with qtbot.waitSignal(page.add_requested):
        page.create_new()  # Ctrl+N
    assert {"node.join", "node.heartbeat", "node.undo_join"} <= {action.id for action in node_actions()}


def test_screenshots_in_dark_theme_with_large_text(qtbot: Any, jobs: JobRunner, output: Path) -> None:
    theme.apply_theme("dark", text_scale=1.25)
    try:
        look = FakeInspection(inspection(machine=machine("debian"), disks=(), resolved_by_machine={"node1": ()}))
        look.go.set()
        dialog = open_add_dialog(qtbot, jobs, look)
        fill(dialog)
        dialog.start()
        qtbot.waitUntil(lambda: dialog.add_button.isVisible())
        dialog.resize(1080, 760)
        screenshot(qtbot, dialog, output / "join-add-dark.png")
        join = open_join_dialog(
            qtbot,
            jobs,
            replace(look.verdict.facts, heartbeat_login_error="etcdserver: permission denied"),
            lambda *_a: PLAN,
        )
        join.resize(920, 780)
        screenshot(qtbot, join, output / "join-join-dark.png")
    finally:
        theme.apply_theme("light", text_scale=1.0)


class FakeSession:
    """The part of a session that the flow needs."""

    def __init__(self, role: str) -> None:
        self.profile = replace(PROFILE, nodes=(*PROFILE.nodes, NodeProfile("node5", "10.0.0.5", role=role)))


@pytest.mark.parametrize("role", ["manager", "worker"])
def test_promotion_is_offered_after_a_manager_has_joined(
    qtbot: Any, jobs: JobRunner, role: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    monkeypatch.setattr(
        "nasclustergui.cluster.membership.join.preflight.inspect_node", lambda *_a: verdict(inspection())
    )
    monkeypatch.setattr(
        "nasclustergui.cluster.membership.join.heartbeat_login.check_login_and_plan_join", lambda *_a: PLAN
    )
    flow = NodeFlow(FakeSession(role), jobs, window)  # type: ignore[arg-type]
    offered: list[tuple[str, str, str]] = []
    flow.follow_up_suggested.connect(lambda *words: offered.append(words))
    assert flow.run_action("node.join:node5")
    assert not flow.run_action("roles.promote:node5")
    dialog = flow.dialog
    assert isinstance(dialog, JoinDialog)
    qtbot.waitUntil(lambda: dialog.review_button.isEnabled())
    with qtbot.waitSignal(flow.plan_ready):
        dialog.review_button.click()
    flow.on_plan_ended(Job("x"), replace(PLAN, title="Another"), None)
    flow.on_plan_ended(Job("x"), PLAN, InvalidInput("failed"))
    assert offered == []
    flow.on_plan_ended(Job("x"), PLAN, None)
    assert [action for _text, _words, action in offered] == (["roles.promote:node5"] if role == "manager" else [])
