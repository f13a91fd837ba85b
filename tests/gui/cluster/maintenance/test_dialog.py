"""The rolling maintenance dialog: selecting nodes and work, and the reboot check results."""

from dataclasses import replace
from pathlib import Path
from typing import Any

from nasclustergui.cluster.maintenance.dialog import MaintenanceDialog
from nasclustergui.core.errors import StoreError
from nasclustergui.core.plan import Plan
from nasclustergui.ui.theme import manager as theme
from tests.recorded.pools import state, volume
from tests.support.impact_states import cluster, with_backlogs
from tests.unit.cluster.maintenance.test_plans import FACTS


def test_reboot_check_results_are_shown_before_the_plan(qtbot: Any, output: Path) -> None:
    theme.apply_theme("light")
    asked: list[Any] = []
    plans: list[Plan] = []
    dialog = MaintenanceDialog("node2", lambda done, failed: asked.append((done, failed)), FACTS.state.profile)
    dialog.plan_ready.connect(plans.append)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: bool(asked))
    assert not dialog.review_button.isEnabled()
    answer, fail = asked[0]
    fail(StoreError("etcd is not responding"))
    assert dialog.validation_error() == "The check failed."
    answer(
        replace(
            FACTS,
            state=cluster(
                gluster=state(with_backlogs(volume(nodes=(1, 1, 2)))), etcd=FACTS.state.states_by_subsystem["etcd"]
            ),
        )
    )
    for name in ("node1", "node3"):
        dialog.nodes[name].click()
    assert dialog.validation_error() == ""
    qtbot.wait(50)
    dialog.grab().save(str(output / "maintenance.png"))
    for each in (dialog.reboot_box, dialog.pause_box):
        each.click()
    assert "Select the work to do" in dialog.validation_error()
    dialog.command.setText("true")
    dialog.review_button.click()
    assert plans[0].title == "Run a command on node2"
    assert plans[0].follow_up_recipe is None


def test_at_least_one_node_must_be_selected(qtbot: Any) -> None:
    dialog = MaintenanceDialog("node2", lambda done, _failed: done(FACTS), FACTS.state.profile)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.facts is not None)
    dialog.nodes["node2"].click()
    assert dialog.validation_error() == "Select at least one node."
    assert not dialog.review_button.isEnabled()
