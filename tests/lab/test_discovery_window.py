"""The window reports services missing from the profile, completes the profile, and notices new services."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cluster.discovery.dialog import UncheckedServicesDialog
from nasclustergui.core.events import Severity
from nasclustergui.local import profiles
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.connection_test import ConnectionTestDialog
from nasclustergui.window.profile_dialog import ProfileDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, disk_mb=300)


@pytest.fixture
def window(cluster: Lab, tmp_path: Path) -> Iterator[FullWindow]:
    """A window whose profile has only the first node and etcd's certificates, but no endpoints."""
    whole = profiles.load_profile(cluster.profile_path)
    partial = replace(whole, nodes=whole.nodes[:1], etcd=replace(whole.etcd, endpoints=()))
    with on_hub(cluster.name):
        opened = FullWindow(profiles.save_profile(partial, tmp_path / "partial.toml"))
        yield opened
        opened.close()


def wait_for_verdict(window: FullWindow, title: str) -> None:
    window.wait(lambda: window.opener.workspace is not None and window.controller.verdict.title == title, title, 120)


def press_the_problems_button(window: FullWindow) -> UncheckedServicesDialog:
    problem = window.controller.verdict.most_urgent_problem
    assert window.opener.workspace is not None
    assert problem is not None
    assert problem.action is not None
    window.opener.workspace.run_action(problem.action.command)
    return window.dialog(UncheckedServicesDialog)


def test_profile_with_one_node_is_completed_by_discovery(cluster: Lab, window: FullWindow, tmp_path: Path) -> None:
    wait_for_verdict(window, "etcd is running on node1 but is not checked")
    window.shot(tmp_path, "verdict")
    review = press_the_problems_button(window)
    window.shot(tmp_path, "review", review)
    window.click(review.add_to_profile_button)
    test = window.dialog(ConnectionTestDialog)
    window.wait(test.add_button.isVisible, "the offer", 120)
    window.shot(tmp_path, "offer", test)
    window.click(test.add_button)
    window.click(window.dialog(ProfileDialog).save_button)
    wait_for_verdict(window, "3/3 nodes online")
    assert window.controller.verdict.severity is Severity.OK
    assert profiles.load_profile(tmp_path / "partial.toml") == profiles.load_profile(cluster.profile_path)

    cluster.exec(2, "cp", "/bin/sleep", "/usr/local/bin/ctdbd")
    cluster.exec(2, "systemd-run", "/usr/local/bin/ctdbd", "infinity")
    wait_for_verdict(window, "CTDB is running on node2 but is not checked")
    review = press_the_problems_button(window)
    review.choices["ctdb/node2"].setChecked(True)
    window.type(review.reason, "not in use yet")
    window.click(review.review_button)
    window.dialog(PlanDialog).accept()
    wait_for_verdict(window, "3/3 nodes online")
    assert "dismissed: CTDB" in window.controller.verdict.text
