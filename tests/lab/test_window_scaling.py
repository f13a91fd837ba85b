"""Scaling through the window on a real swarm: install the engine, observe with a policy, pause, and remove it."""

from collections.abc import Iterator

import pytest

from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.recording.retention import daily_recorder
from nasclustergui.subsystems.scaling.model import ScalingState
from nasclustergui.subsystems.scaling.page import ScalingPage
from nasclustergui.subsystems.scaling.subsystem import SCALING
from nasclustergui.ui.tables.action_table import ActionTable
from tests.lab.app import App
from tests.lab.cluster import Lab

pytestmark = pytest.mark.lab
LAB = {"nodes": 2, "disks": 1, "disk_mb": 320, "docker": 2, "swarm": True}
DROP_IN = "/etc/systemd/system/nascluster-scaling.service.d"


@pytest.fixture
def app(cluster: Lab) -> Iterator[App]:
    """Open a window that records, as the application does."""
    with App.on(cluster, recorder=daily_recorder(profiles.load_profile(cluster.profile_path), 1, 100)) as window:
        yield window


def test_policy_observes_and_scaling_can_be_paused(app: App, cluster: Lab) -> None:
    for n in (1, 2):
        cluster.sh(n, f"mkdir {DROP_IN}; printf '[Service]\nEnvironment=SCALING_SECONDS=3\n' > {DROP_IN}/lab.conf")
    cluster.exec(1, "docker", "service", "create", "-d", "--name=web", "web:1", "sleep", "900")
    app.page("scaling")
    page = app.workspace.services["scaling"]
    assert isinstance(page, ScalingPage)

    def now() -> ScalingState:
        return app.controller.state.state_of(SCALING) or ScalingState()

    def press(part: ActionTable, verb: str) -> Job:
        (button,) = (one for one, its in part.actions_by_button.items() if its.id == verb)
        app.wait(button.isEnabled, button.text())
        button.click()
        return app.finish(app.agree(app.plan()))

    press(page.engines, "install")
    app.wait(lambda: now().leader and now().usage, "an engine that leads and measures")

    page.create_new()
    form = page.policies.dialog
    assert form.service.currentText() == "web"
    form.minimum.setValue(2)
    app.click(form.review_button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: page.decisions.model().rowCount(), "a decision")
    assert now().decisions[0][2:5] == ("web", 1, 2)
    assert now().decisions[0].state == "observed"
    titles = [event.title for event in app.controller.events]
    assert "web would have been scaled from 1 to 2" in titles

    page.policies.tree.select_key("web")
    assert page.policies.trigger_action("edit")
    form = page.policies.dialog
    assert app.session.recorder is not None
    app.session.recorder.flush()
    form.preview_button.click()
    app.wait(
        lambda: "once" in form.preview_label.text(), f"a trial on what was recorded: {form.preview_label.text()}", 20
    )
    form.reject()

    press(page.policies, "pause")
    app.wait(page.banner.isVisible, "the banner")
    press(page.engines, "uninstall")
    app.wait(lambda: not any(each.installed_version for each in now().engines), "no engine")
    assert (
        cluster.exec(
            1, "docker", "service", "inspect", "--format={{.Spec.Mode.Replicated.Replicas}}", "web"
        ).stdout.strip()
        == "1"
    )
