"""Restoring a previous HAProxy configuration from the window."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.balancer.commands import ConfigVersion
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.support import balancer_scenes as scenes

OLD = scenes.FILE + b"    stats auth admin:hunter2\n# it ends so\n"


class FakeHistoryReader(BackgroundReader):
    """A fake reader and manager with two versions, of which the older one cannot be read."""

    def read(
        self, owner: object, work: Callable[..., Any], on_done: Callable[..., Any], on_failed: Callable[..., Any]
    ) -> Job:
        try:
            on_done(work(self, Job("read")))
        except NasError as error:
            on_failed(error)
        return Job("read")

    def list_config_versions(self, _job: Job) -> tuple[ConfigVersion, ...]:
        return ConfigVersion("4f2a", 1_700_000_000.0, "Change balancer web-ui"), ConfigVersion(
            "77e1", 1_600_000_000.0, "By hand"
        )

    def read_config_version(self, name: str, _job: Job) -> bytes:
        if name == "77e1":
            raise Unreachable("node1", "connection timeout")
        return OLD


@pytest.fixture
def page(qtbot: QtBot) -> Iterator[BalancerPage]:
    made = BalancerPage(scenes.PROFILE, FakeHistoryReader())
    qtbot.addWidget(made)
    made.set_state(scenes.busy())
    made.show()
    yield made
    if made.body.dialog is not None:
        made.body.dialog.reject()


def test_previous_configuration_can_be_restored(page: BalancerPage, output: Path) -> None:
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    assert page.run_action("balancer.versions")
    dialog = page.body.dialog
    assert "+# it ends so" in dialog.diff_view.toPlainText()
    assert "+    stats auth admin:***\n" in dialog.diff_view.toPlainText()
    assert dialog.grab().save(str(output / "balancer-versions.png"))
    dialog.review_button.click()
    assert [plan.title for plan in plans] == ["Restore configuration 4f2a"]


def test_unreadable_version_cannot_be_restored(page: BalancerPage) -> None:
    assert page.run_action("balancer.versions")
    dialog = page.body.dialog
    dialog.version.setCurrentIndex(1)
    assert "connection timeout" in dialog.diff_view.toPlainText()
    assert not dialog.review_button.isEnabled()
