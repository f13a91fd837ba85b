"""Alerts through the window: a power cut, the timeline after a restart, a planned reboot, and notifications.

The search (Ctrl+K) is tested on the same lab.
"""

from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest

from nasclustergui.cluster.alerts.grouping import AlertGroup
from nasclustergui.core.events import Severity
from nasclustergui.core.job import JobState
from nasclustergui.local import profiles
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.subsystems.monitoring.alerts.readiness import Requirement
from nasclustergui.subsystems.monitoring.dialogs.notification_setup import NotificationSetupDialog
from nasclustergui.subsystems.monitoring.dialogs.notifications import ReceiversDialog
from nasclustergui.subsystems.monitoring.dialogs.setup import PrometheusSetupDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.window.search import SearchController
from tests.lab.app import App, save_when_settled
from tests.lab.cluster import Lab
from tests.lab.notification_servers import SMTP_SERVER, WEBHOOK_URL, start_notification_servers

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300}
TEST_MESSAGE = "This is a test. No action is needed."
SEARCHED_KEYS = 5000  # More than one page
KEYS_PER_TRANSACTION = 100


@pytest.fixture(scope="module", autouse=True)
def _volume(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")


def counted_alerts(app: App) -> list[AlertGroup]:
    return [alert for alert in app.controller.verdict.alerts if alert.needs_attention]


def wait_until_healthy(app: App) -> None:
    app.wait(lambda: app.controller.verdict.display_state == "ok", "the cluster to be healthy", 180)


def save_screenshot(app: App, page: str, path: Path) -> None:
    app.page(page)
    save_when_settled(app.frame, path)


def test_power_cut_is_one_alert_and_one_incident_that_survives_a_restart(cluster: Lab, output: Path) -> None:
    with App.on(cluster) as app:
        wait_until_healthy(app)
        cluster.poweroff(3)
        try:
            expected = {"nodes/node3/link", "gluster/data/set/1", "etcd/members"}
            app.wait(lambda: expected <= {problem.key for problem in app.controller.problems}, "the outage", 180)
            assert [alert.title for alert in counted_alerts(app)] == ["node3 is not responding"]
            assert app.workspace.alerts.subtitle.startswith("1 alert")
            save_screenshot(app, "alerts", output / "alerts-power-cut.png")
        finally:
            cluster.poweron(3)
        wait_until_healthy(app)
    with App.on(cluster) as app:
        app.page("timeline")
        app.wait(lambda: "loading" not in app.workspace.timeline.subtitle, "the past")
        rows = app.workspace.timeline.tree.tree_model
        top_rows = [rows.row(rows.index(position, 0)) for position in range(rows.rowCount())]
        (outage,) = [row for row in top_rows if row is not None and row.data.severity is Severity.CRITICAL]
        titles = {row.cells[0].text for row in outage.children}
        assert {"node3 became unreachable", "node3 is back online", "etcd member node3 went offline"} <= titles
        app.workspace.timeline.tree.expand_key(outage.key)
        save_screenshot(app, "timeline", output / "timeline-after-restart.png")


def test_planned_reboot_is_maintenance_for_both_administrators(cluster: Lab, output: Path) -> None:
    with App.on(cluster) as other, App.on(cluster) as app:
        wait_until_healthy(app)
        app.workspace.run_action("node.reboot:node3")
        job = app.agree(app.plan())
        app.wait(lambda: app.controller.verdict.title.startswith("node3 is rebooting, step "), "the reboot", 180)
        other.wait(lambda: other.controller.verdict.title == "node3 is in maintenance", "the other window to know")
        verdicts = set()

        def observe() -> bool:
            if not is_finished(job):
                verdict = app.controller.verdict
                verdicts.add(
                    (
                        verdict.display_state,
                        verdict.most_urgent_problem.advice if verdict.most_urgent_problem else (),
                        verdict.alert_count,
                    )
                )
            return is_finished(job)

        app.wait(lambda: observe() or app.controller.verdict.related_problems, "the expected problems")
        save_screenshot(app, "overview", output / "overview-maintenance.png")
        save_screenshot(app, "alerts", output / "alerts-maintenance.png")
        app.wait(observe, "the end of the maintenance", 300)
        app.finish(job)
        # GlusterFS may be unable to report its bricks for a moment while the node rejoins
        assert {verdict for verdict in verdicts if verdict[0] != "unknown"} == {("maint", (), 0)}
        wait_until_healthy(app)
        save_screenshot(app, "timeline", output / "timeline-maintenance.png")


def test_checklist_leads_from_nothing_to_a_delivered_email_and_webhook(app: App, cluster: Lab, output: Path) -> None:
    app.page("alerts")
    banner = app.workspace.alerts.notification_banner
    app.wait(banner.isVisible, "the notice that nobody is notified")
    assert banner.title() == "Nobody is notified by email or webhook"
    app.click(app.workspace.alerts.setup_button)
    (checklist,) = [dialog for dialog in app.dialogs() if isinstance(dialog, NotificationSetupDialog)]

    def start_step(requirement: Requirement) -> None:
        step_button = checklist.steps[requirement].button
        app.wait(lambda: step_button.isEnabled() and step_button.kind == "primary", f"{requirement} to be next", 120)
        checklist.grab().save(str(output / f"notifications-{requirement.name.lower()}.png"))
        app.click(step_button)

    start_step(Requirement.SERVERS)
    (setup,) = [dialog for dialog in app.dialogs() if isinstance(dialog, PrometheusSetupDialog)]
    app.click(setup.review_button)
    app.finish(app.agree(app.plan()), 300)

    start_step(Requirement.RECEIVERS)
    (form,) = [dialog for dialog in app.dialogs() if isinstance(dialog, ReceiversDialog)]
    form.recipients.set_lines(["anna@example.org"])
    form.webhook_urls.set_lines([WEBHOOK_URL])
    app.type(form.server, SMTP_SERVER)
    app.type(form.sender_address, "nas@example.org")
    form.tls.setChecked(False)
    app.click(form.review_button)
    app.finish(app.agree(app.plan()))

    result = checklist.steps[Requirement.DELIVERY].description
    start_step(Requirement.DELIVERY)
    job = app.agree(app.plan())
    app.wait(lambda: "The test failed" in result.text(), "the test to fail, since nothing is listening", 150)
    assert job.state is JobState.FAILED
    assert "connection refused" in result.text()

    start_notification_servers(cluster, 1)
    start_step(Requirement.DELIVERY)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: checklist.activity.text() == "Notifications are set up.", "the checklist to be complete")
    assert TEST_MESSAGE in cluster.sh(1, "cat /run/called").stdout
    mail = cluster.sh(1, "cat /run/mail").stdout
    assert "RCPT TO:<anna@example.org>" in mail
    assert TEST_MESSAGE in mail.replace("=\r\n", "").replace("=\n", "")
    app.wait(banner.isHidden, "the notice to disappear")

    cluster.exec(1, "systemctl", "stop", "prometheus-alertmanager")
    app.wait(lambda: "Not running on node1: Alertmanager" in banner.accessibleName(), "the notice to return")


def test_search_finds_the_last_key_and_opens_plans_without_running_them(cluster: Lab, tmp_path: Path) -> None:
    read_only = replace(profiles.load_profile(cluster.profile_path), read_only=True)
    with App.on(cluster, profiles.save_profile(read_only, tmp_path / "read-only.toml")) as app:
        app.wait_ready()
        for first in range(0, SEARCHED_KEYS, KEYS_PER_TRANSACTION):
            puts = [
                Put(f"/search/{number:04}/owner".encode(), b"anna")
                for number in range(first, first + KEYS_PER_TRANSACTION)
            ]
            app.session.etcd_client().txn([], puts)
        search = SearchController(app.frame, list(app.menu_bar.command_actions), lambda: app.workspace, app.jobs)
        palette = search.palette

        def find(text: str) -> None:
            search.toggle()
            QTest.keyClicks(palette.field, text)
            app.wait(lambda: search.is_idle, f"the results for {text}")

        find("onwer 4999")
        assert [item.title for item in palette.results.items] == ["/search/4999/owner"]
        assert palette.status.text().startswith("Enter opens the result.")
        QTest.keyClick(palette.field, Qt.Key.Key_Return)
        assert app.frame.sidebar.current() == "config"

        find("shell node2")
        QTest.keyClick(palette.field, Qt.Key.Key_Return)
        assert "read-only" in palette.status.text()
        palette.dismiss()

        find("reboot node3")
        QTest.keyClick(palette.field, Qt.Key.Key_Return)
        app.wait(lambda: app.workspace.plan_dialog is not None, "the plan of the reboot")
        assert app.workspace.plan_dialog is not None
        assert "node3" in app.workspace.plan_dialog.plan.title
        assert not app.workspace.plan_dialog.run_button.isEnabled()
        assert app.jobs.listed_jobs == []
