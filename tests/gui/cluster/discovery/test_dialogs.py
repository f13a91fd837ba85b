"""Dismissing unchecked services, and accepting what the connection test has discovered."""

from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, NodeCandidate
from nasclustergui.cluster.discovery.dialog import UncheckedServicesDialog
from nasclustergui.cluster.discovery.survey import build_discovery_result
from nasclustergui.core.errors import HostKeyUnknown, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.widgets.parts import Label
from nasclustergui.window.connection_test import DISCOVERY, ConnectionResult, ResultCallback
from nasclustergui.window.profile_dialog import ProfileDialog
from tests.recorded.discovery_problems import CEPH, dismissed, running
from tests.support import cluster_scenes

FIRST = NodeProfile("nas1", "10.1.0.1")
SECOND = NodeProfile("nas2", "10.1.0.2")
PROFILE = Profile("office", (FIRST,))
CANDIDATE = NodeCandidate(("10.1.0.2",), "GlusterFS")


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    qtbot.addWidget(widget)
    widget.show()
    return widget


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    made = JobRunner()
    yield made
    assert made.close()


def open_review(state: ClusterState, window: QWidget, node: str = "") -> UncheckedServicesDialog:
    dialog = UncheckedServicesDialog(state, "anna@desk", node, Mock(), window)
    dialog.open()
    return dialog


def form_after_test(qtbot: QtBot, jobs: JobRunner, window: QWidget, *machines: DiscoveredMachine) -> ProfileDialog:
    def tester(profile: Profile, _job: Job, tell: ResultCallback) -> None:
        tell(ConnectionResult("nas1", "ok", "Reachable"))
        tell(ConnectionResult(DISCOVERY, "ok", "", discovered=build_discovery_result(profile, machines)))

    dialog = ProfileDialog(jobs, tester, profile=PROFILE, parent=window)
    dialog.open()
    dialog.test_connection()
    qtbot.waitUntil(lambda: not dialog.test_dialog.runner.running and dialog.test_dialog.retry_button.isVisible())
    return dialog


def test_dismissal_needs_a_selection_and_a_reason(qtbot: QtBot, window: QWidget) -> None:
    nomad = Daemon("nomad", "nomad")
    dialog = open_review(running(cluster_scenes.healthy(), node4=(nomad,), node5=(nomad,)), window)
    assert not dialog.add_to_profile_button.isVisible()
    dialog.choices["nomad/node5"].setChecked(True)
    assert not dialog.review_button.isEnabled()
    dialog.reason.setText("a test installation")
    with qtbot.waitSignal(dialog.plan_ready) as signal:
        dialog.review_button.click()
    assert signal.args[0].title == "Dismiss nomad/node5"


def test_warning_can_be_restored(qtbot: QtBot, window: QWidget) -> None:
    dialog = open_review(dismissed(running(cluster_scenes.healthy(), node4=(CEPH,)), "ceph/node4"), window)
    assert not dialog.review_button.isVisible()
    with qtbot.waitSignal(dialog.plan_ready) as signal:
        dialog.restore_buttons["ceph/node4"].click()
    assert signal.args[0].title == "Restore the warning for ceph/node4"


def test_node_without_unchecked_services_shows_its_daemons(window: QWidget) -> None:
    state = running(cluster_scenes.healthy(), node1=NodeDaemons((Daemon("etcd", "etcd"),), listening_ports=(22, 2379)))
    texts = {label.text() for label in open_review(state, window, "node1").findChildren(Label)}
    assert {"Cluster daemons on node1: etcd", "TCP ports: 22, 2379", "No unchecked services found."} <= texts


def test_add_button_fills_the_form_with_discovered_nodes(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    neighbour = DiscoveredMachine(
        SECOND, source_candidate=CANDIDATE, hostname="nas2", daemon_scan=NodeDaemons((Daemon("haproxy", "haproxy"),))
    )
    dialog = form_after_test(qtbot, jobs, window, DiscoveredMachine(FIRST), neighbour)
    dialog.test_dialog.add_button.click()
    assert dialog.form.profile() == replace(PROFILE, nodes=(FIRST, SECOND), balancers=("nas2",))


def test_host_keys_of_discovered_nodes_can_be_verified(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    error = HostKeyUnknown("nas2", "10.1.0.2", "ssh-ed25519", "SHA256:abc", "")
    dialog = form_after_test(
        qtbot,
        jobs,
        window,
        DiscoveredMachine(FIRST),
        DiscoveredMachine(SECOND, error=error, source_candidate=CANDIDATE),
    )
    assert dialog.test_dialog.keys_button.isVisible()


def test_offer_is_hidden_if_no_node_was_reached(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = form_after_test(qtbot, jobs, window, DiscoveredMachine(FIRST, error=Unreachable("nas1")))
    assert not dialog.test_dialog.offer.isVisible()
    assert not dialog.test_dialog.add_button.isVisible()
