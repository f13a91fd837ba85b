"""The add-peer dialog shows only the check results of the host that is currently entered."""

from collections.abc import Callable
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.peers.dialogs import AddPeerDialog
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, PreflightFinding
from tests.recorded import pools


def unexpected_plan(_found: PeerPreflight) -> Plan:
    raise AssertionError("no plan was asked for")


class FakeHostChecker:
    """A host checker that responds only when the test calls `answer`."""

    def __init__(self) -> None:
        self.asked: list[str] = []
        self.answer: Callable[[PeerPreflight], None] = lambda _found: None

    def __call__(self, host: str, done: Callable[[PeerPreflight], None], _failed: Callable[[NasError], None]) -> None:
        self.asked.append(host)
        self.answer = done


def open_dialog(qtbot: Any) -> tuple[AddPeerDialog, FakeHostChecker]:
    checker = FakeHostChecker()
    dialog = AddPeerDialog(("node4",), checker, unexpected_plan, None, None)
    qtbot.addWidget(dialog)
    dialog.show()
    return dialog, checker


def test_results_are_cleared_when_host_changes(qtbot: Any) -> None:
    dialog, checker = open_dialog(qtbot)
    dialog.choose("node4")
    checker.answer(PeerPreflight("node4", "node4", (PreflightFinding(Severity.OK, "Every node reaches it"),)))
    assert dialog._findings.current_view_name() == "content"
    assert dialog.review_button.isEnabled()
    dialog.host.setText("10.77.0.99")
    assert dialog._findings.current_view_name() == "loading"
    assert dialog.validation_error() == "Querying the nodes…"
    assert not dialog.review_button.isEnabled()
    dialog.host.setText("")
    assert dialog._findings.current_view_name() == "empty"


def test_member_cannot_be_added_under_its_known_name(qtbot: Any) -> None:
    dialog, checker = open_dialog(qtbot)
    dialog.choose("node2")
    checker.answer(PeerPreflight("node2", "node2", (), existing_peer=pools.peer(2)))
    assert "already in the pool" in dialog.validation_error()
    assert not dialog.review_button.isEnabled()
    dialog.choose("storage2")
    checker.answer(PeerPreflight("storage2", "node2", (), existing_peer=pools.peer(2)))
    assert dialog.review_button.isEnabled()  # adds another host name
