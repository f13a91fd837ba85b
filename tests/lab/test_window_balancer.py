"""Load balancer workflows through the window, against real HAProxy and keepalived."""

from pathlib import Path

import numpy as np
import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.core.job import Job
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.ui.widgets.buttons import Button
from tests.lab.app import App
from tests.lab.cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "balancers": 2, "disks": 1, "etcd": False}
ONE_WINDOW = True
FILE = "/etc/haproxy/haproxy.cfg"
SEND_REQUESTS = r"""
for n in {1..100}; do exec 3<>/dev/tcp/10.77.0.11/80; printf 'GET / HTTP/1.0\r\n\r\n' >&3; cat <&3 >/dev/null; done
"""


def page(app: App) -> BalancerPage:
    app.page("balancer")
    app.wait(lambda: app.controller.state.state_of(BALANCER) is not None, "the balancers to be read")
    shown = app.workspace.services["balancer"]
    assert isinstance(shown, BalancerPage)
    return shown


def state(app: App) -> BalancerState:
    current = app.controller.state.state_of(BALANCER)
    assert current is not None
    return current


def press(app: App, button: QWidget) -> Job:
    """Press a button, approve its plan and wait for the job."""
    app.wait(lambda: button.isVisible() and button.isEnabled(), f"the button {button.accessibleName()}")
    app.click(button)
    return app.finish(app.agree(app.plan()))


def choose(app: App, entry: Button) -> Job:
    """Like `press`, for an action that is only in the menus."""
    app.wait(entry.isEnabled, f"the entry {entry.text()}")
    entry.click()
    return app.finish(app.agree(app.plan()))


def confirm_pending(app: App, shown: BalancerPage) -> None:
    """Press "Confirm…" in the banner."""
    app.wait(lambda: shown.banner.problem and shown.banner.problem.key == "balancer/trial", "the trial's banner")
    press(app, shown.banner._action_button)
    app.wait(lambda: not any(host.pending_config for host in state(app).hosts), "the end of the trial")


def test_server_is_drained_and_enabled_again(app: App) -> None:
    shown = page(app)

    def standing() -> ServerStatus:
        return state(app).balancers[0].servers[1].status

    app.wait(lambda: standing() is ServerStatus.UP, "node2 to be up")
    assert shown.body.tree.select_key("web/node2")
    press(app, shown.body.action_set.button("drain"))
    app.wait(lambda: standing() is ServerStatus.DRAIN, "node2 to drain")
    press(app, shown.body.action_set.button("ready"))
    app.wait(lambda: standing() is ServerStatus.UP, "node2 to serve")


def test_balancer_is_created_confirmed_deleted_and_rolled_back(app: App, output: Path) -> None:
    shown = page(app)
    app.click(shown.create_button)
    dialog = shown.body.dialog
    dialog.preset_combo.setCurrentIndex(dialog.preset_combo.findData("smb"))
    dialog.text_edits["binds"].setText(":1445")
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    confirm_pending(app, shown)
    app.wait(lambda: len(state(app).balancer("smb").serving_servers) == 3, "the servers of smb")  # type: ignore[union-attr]
    assert shown.select_row("smb")
    choose(app, shown.body.action_set.button("remove"))
    app.wait(lambda: state(app).balancer("smb") is None, "smb to be gone")
    app.frame.grab().save(str(output / "balancer-lab.png"))
    press(app, shown.banner._rollback_button)
    app.wait(lambda: state(app).balancer("smb") is not None, "smb to be back")


def test_server_is_removed_and_added_again(app: App) -> None:
    shown = page(app)
    assert shown.select_row("web/node3")
    choose(app, shown.body.action_set.button("remove"))
    confirm_pending(app, shown)
    app.wait(lambda: len(state(app).balancers[0].servers) == 2, "node3 to be gone")
    assert shown.select_row("web")
    menu = shown.body.add_button.menu()
    menu.aboutToShow.emit()
    (missing,) = (action for action in menu.actions() if action.isEnabled())
    missing.trigger()
    app.finish(app.agree(app.plan()))
    confirm_pending(app, shown)
    app.wait(lambda: len(state(app).balancers[0].serving_servers) == 3, "node3 to serve")


def test_previous_configuration_is_restored(app: App) -> None:
    shown = page(app)
    assert shown.run_action("balancer.versions")
    dialog = shown.body.dialog
    app.wait(lambda: "-    server node3" in dialog.diff_view.toPlainText(), "what changes")
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: len(state(app).balancers[0].servers) == 2, "node3 to be gone")
    press(app, shown.banner._rollback_button)
    app.wait(lambda: len(state(app).balancers[0].servers) == 3, "node3 to be back")


def test_manually_edited_file_is_overwritten_from_other_node(app: App, cluster: Lab) -> None:
    shown = page(app)
    cluster.sh(2, f"echo '# by hand' >> {FILE}")
    app.wait(lambda: shown.banner.problem and shown.banner.problem.key == "balancer/drift", "the banner")
    app.workspace.run_action("alerts.drift")
    app.wait(lambda: app.workspace.drift.tree.select_key("balancer/file/node2"), "the difference")
    assert {"edit", "adopt"} <= {
        app.workspace.drift.actions_by_button[one].id for one in app.workspace.drift.applicable_buttons()
    }
    app.page("balancer")
    app.click(shown.banner._action_button)
    assert "-# by hand" in shown.body.dialog.diff_view.toPlainText()
    app.click(shown.body.dialog.review_button)
    app.finish(app.agree(app.plan()))
    confirm_pending(app, shown)
    assert not state(app).hosts_with_config_drift


def test_vip_is_created_and_moved(app: App, output: Path) -> None:
    shown = page(app)
    app.click(shown.create_vip_button)
    app.type(shown.body.dialog.address, "10.77.0.200/24")
    app.click(shown.body.dialog.review_button)
    app.finish(app.agree(app.plan()))

    def holder() -> str:
        routers = state(app).virtual_ips[0].routers if state(app).virtual_ips else ()
        return " ".join(router.node for router in routers if router.holds_address)

    app.wait(lambda: holder() == "node1", "the address on node1")
    (card,) = shown.vip_cards.values()
    app.frame.grab().save(str(output / "balancer-lab-address.png"))
    press(app, card.move_button)
    app.wait(lambda: holder() == "node2", "the address on node2")


def test_statistics_chart_client_requests(app: App, cluster: Lab, output: Path) -> None:
    shown = page(app)
    assert shown.run_action("balancer.open:web")
    assert shown.detail is not None
    series = next(iter(shown.detail.statistics.charts)).lines[0].series
    app.wait(lambda: len(series), "two readings")

    def charted() -> int:
        """Each reload has left a gap, since it resets the count of the probes' requests."""
        return round(float(np.nansum(series.values[1:] * np.diff(series.times))))

    before = charted()
    cluster.exec(3, "bash", "-c", SEND_REQUESTS)
    app.wait(lambda: charted() >= before + 100, "the requests in the chart")
    assert charted() < before + 200  # The probes add a few.
    assert "connections" in shown.detail.hosts_card.values_by_name()["node1"]
    app.frame.grab().save(str(output / "balancer-lab-statistics.png"))
