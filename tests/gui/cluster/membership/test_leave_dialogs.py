"""The dialogs for draining and removing nodes: blocking problems, brick destinations and outdated results."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

from nasclustergui.cluster.membership.leave.dialogs import DrainNodeDialog, RemoveNodeDialog
from nasclustergui.cluster.membership.leave.model import DrainFacts
from nasclustergui.cluster.nodes.actions import (
    drain_unavailable_reason,
    removal_unavailable_reason,
    undrain_unavailable_reason,
)
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.plan import Plan
from nasclustergui.keyvalue.nodes.drain import DrainKeyState
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.ui.theme import manager as theme
from tests.gui.page_pictures import save_screenshot
from tests.recorded.pools import state, volume
from tests.recorded.pools import with_bricks as changed
from tests.support.node_removal_states import DATA, ETCD, PROFILE, disk, drained, leaving

BRICK = "node3:/bricks/d1/data0"


class FakeReader:
    """A facts reader whose result is supplied by the test."""

    def __init__(self) -> None:
        self.asked = 0
        self.answer: Callable[[object], object] = lambda _found: None
        self.fail: Callable[[NasError], object] = lambda _error: None

    def __call__(self, done: Callable[[object], object], failed: Callable[[NasError], object]) -> None:
        self.asked += 1
        self.answer = done
        self.fail = failed


def open_remove_dialog(qtbot: Any) -> tuple[RemoveNodeDialog, FakeReader, list[Plan]]:
    reader = FakeReader()
    plans: list[Plan] = []
    dialog = RemoveNodeDialog("node3", reader, PROFILE)
    dialog.plan_ready.connect(plans.append)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: bool(reader.asked))
    return dialog, reader, plans


def open_drain_dialog(qtbot: Any) -> tuple[DrainNodeDialog, FakeReader, list[Plan]]:
    reader = FakeReader()
    plans: list[Plan] = []
    dialog = DrainNodeDialog("node3", "anna@desk", reader, PROFILE)
    dialog.plan_ready.connect(plans.append)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: bool(reader.asked))
    return dialog, reader, plans


def test_selected_destination_is_used_in_the_plan(qtbot: Any, output: Path) -> None:
    dialog, reader, plans = open_remove_dialog(qtbot)
    assert dialog.validation_error() == "Checking the services and the nodes…"
    assert not dialog.review_button.isEnabled()
    reader.answer(leaving())
    choice = dialog.bricks.choices[BRICK]
    assert [choice.itemText(n).partition(" · ")[0] for n in range(choice.count())] == [
        "node4: /bricks/d1/data",
        "node5: /bricks/d1/data",
    ]
    assert dialog.phases_label.text().splitlines()[1] == "2. Replace 1 brick and heal the new one"
    save_screenshot(dialog, output / "leave-remove.png")
    choice.setCurrentIndex(1)
    dialog.recheck_button.click()
    reader.answer(leaving())  # the selection is kept
    dialog.review_button.click()
    assert "node5:/bricks/d1/data" in plans[0].steps[2].command.argv
    assert not dialog.isVisible()


def test_blocking_problem_is_shown_and_old_facts_are_discarded(qtbot: Any) -> None:
    dialog, reader, plans = open_remove_dialog(qtbot)
    reader.answer(leaving(only={BRICK: "3 entries have no good copy but the one here."}))
    assert dialog.validation_error() == "3 entries have no good copy but the one here."
    assert not dialog.review_button.isEnabled()
    dialog.accept()
    assert plans == []
    dialog.recheck_button.click()
    assert reader.asked == 2
    assert dialog.facts is None
    assert not dialog.bricks.isVisible()
    reader.fail(StoreError("etcd is not responding."))
    assert dialog.validation_error() == "The check failed."
    dialog.recheck_button.click()
    reader.answer(leaving(disks=()))
    assert dialog.bricks.choices[BRICK].currentText() == "No destination"
    assert "No disk on another node is suitable for node3" in dialog.validation_error()


def test_drain_plan_contains_the_reason(qtbot: Any) -> None:
    dialog, reader, plans = open_drain_dialog(qtbot)
    dialog.reason.setText("its fan rattles")
    assert not dialog.review_button.isEnabled()
    reader.answer(DrainFacts("node3", ETCD, gluster=state(DATA)))
    dialog.review_button.click()
    assert b"its fan rattles" in plans[0].steps[0].command.stdin
    dialog, reader, _plans = open_drain_dialog(qtbot)
    reader.answer(DrainFacts("node3", drained("node3"), DrainKeyState(DrainMarker("node3"), 7, ""), state(DATA)))
    assert dialog.validation_error() == "The node cannot be drained now."


def test_menu_explains_unavailable_actions() -> None:
    node = NodeState("node3", "10.0.0.3", connection_state=LinkState.LOST)
    known = ClusterState(PROFILE, states_by_subsystem={"gluster": state(DATA), "etcd": ETCD})
    assert drain_unavailable_reason(known, node) == ""
    assert undrain_unavailable_reason(known, node) == "node3 is not being drained."
    assert removal_unavailable_reason(known, node) == ""
    gone = ClusterState(PROFILE, states_by_subsystem={"gluster": state(DATA), "etcd": drained("node3")})
    assert drain_unavailable_reason(gone, node) == "node3 is already being drained."
    assert undrain_unavailable_reason(gone, node) == ""
    assert (
        drain_unavailable_reason(ClusterState(PROFILE, states_by_subsystem={"etcd": EtcdState()}), node)
        == "etcd has no leader."
    )
    assert removal_unavailable_reason(ClusterState(PROFILE), node) == "Volume status is unavailable."


def test_screenshots(qtbot: Any, output: Path) -> None:
    """Save screenshots of blocking problems in the dark theme, many bricks, and a failed check."""
    theme.apply_theme("dark")
    try:
        dialog, reader, _plans = open_remove_dialog(qtbot)
        more = [volume(name=f"volume-{n}") for n in range(4)]
        spread = changed(DATA, {"split_brain_count": 2})
        reader.answer(leaving(spread, *more, disks=(disk("node4"), disk("node5"), disk("node5", "d2"))))
        qtbot.waitUntil(lambda: dialog.bricks.height() > 60)
        dialog.grab().save(str(output / "leave-remove-dark.png"))
        dialog.recheck_button.click()
        assert dialog.findings.current_view_name() == "loading"
        reader.fail(StoreError("etcd is not responding.", hint="Start it on the managers."))
        dialog.grab().save(str(output / "leave-remove-failed.png"))
    finally:
        theme.apply_theme("light")
