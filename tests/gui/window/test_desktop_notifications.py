"""Desktop notifications: once per cause, and only while the window is inactive."""

from dataclasses import replace

import pytest
from PySide6.QtWidgets import QApplication, QWidget

from nasclustergui.cluster.alerts.grouping import AlertGroup, group_problems
from nasclustergui.cluster.alerts.page import AlertsPage
from nasclustergui.cluster.verdict import compute_verdict
from nasclustergui.core.events import Problem, Severity
from nasclustergui.window.desktop_notifications import DesktopNotifier
from tests.support import cluster_scenes

FULL = Problem("a/1", Severity.WARN, "Disk full", "5 GB are free.")
DOWN = Problem("a/2", Severity.CRITICAL, "node2 is not responding")
SILENCED = Problem("a/3", Severity.INFO, "CPU", silence_reason="Silenced")


def alerts(*problems: Problem) -> tuple[AlertGroup, ...]:
    return group_problems(problems, cluster_scenes.healthy())


def test_silenced_problem_is_listed_but_not_counted(qapp: QApplication) -> None:
    page = AlertsPage(cluster_scenes.PROFILE)
    badges: list[tuple[int, str]] = []
    page.badge_changed.connect(lambda *badge: badges.append(badge))
    page.set_verdict(compute_verdict(cluster_scenes.healthy(), (FULL, SILENCED)))
    assert page.tree.tree_model.rowCount() == 2
    rows = [page.tree.tree_model.row(page.tree.tree_model.find(problem.key)) for problem in (FULL, SILENCED)]
    assert [row.cells[1].text for row in rows if row is not None] == ["Warning", "Silenced"]
    assert page.subtitle == "1 alert · 1 silenced"
    assert badges == [(1, "warn")]


def test_each_problem_is_notified_once(qapp: QApplication, monkeypatch: pytest.MonkeyPatch) -> None:
    window = QWidget()
    sent: list[tuple[str, str, Severity]] = []
    notices = DesktopNotifier(window, "lab")
    notices.notify("lab", "nobody hears it here", Severity.WARN)  # without a desktop there is no message and no error
    monkeypatch.setattr(notices, "notify", lambda *said: sent.append(said))
    notices.update(alerts(SILENCED))
    assert sent == []
    notices.update(alerts(DOWN, FULL, SILENCED))
    assert sent == [("lab", "node2 is not responding\nand 1 more", Severity.CRITICAL)]
    notices.update(alerts(FULL))
    assert len(sent) == 1
    monkeypatch.setattr(window, "isActiveWindow", lambda: True)
    notices.update(alerts(DOWN, FULL))
    assert len(sent) == 1
    monkeypatch.setattr(window, "isActiveWindow", lambda: False)
    for wanted, count in (("", 1), ("critical", 2), ("warn", 3)):
        notices.get_min_severity = lambda wanted=wanted: wanted  # type: ignore[misc]
        notices.update(alerts(DOWN, FULL))
        assert len(sent) == count, wanted
    notices.close()


def test_consequences_are_notified_only_if_they_make_the_alert_worse(
    qapp: QApplication, monkeypatch: pytest.MonkeyPatch
) -> None:
    window = QWidget()
    sent: list[str] = []
    notifier = DesktopNotifier(window, "lab")
    monkeypatch.setattr(notifier, "notify", lambda _title, text, _severity: sent.append(text))
    cause = Problem("a/peer", Severity.WARN, "Peer is disconnected")
    degraded = Problem("a/set", Severity.WARN, "2 of 3 replicas", caused_by_problems=(cause.key,))
    notifier.update(alerts(degraded))
    notifier.update(alerts(cause, degraded))
    assert sent == ["2 of 3 replicas"]
    notifier.update(alerts(replace(degraded, severity=Severity.CRITICAL, title="No access"), cause))
    assert sent[1:] == ["Peer is disconnected\nNo access"]
