"""The Logs page with a fake Loki modelled on recorded responses of a real one."""

import time
from collections.abc import Callable, Iterator

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.subsystems.logs import loki_session
from nasclustergui.subsystems.logs.collect.model import LogCollectionState, NodeLogSetup
from nasclustergui.subsystems.logs.dialogs.collect import CollectLogsDialog
from nasclustergui.subsystems.logs.dialogs.loki import LokiSetupDialog
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSetupState
from nasclustergui.subsystems.logs.model import LogSeverity
from nasclustergui.subsystems.logs.page.filter_bar import CUSTOM_RANGE, LAST_HOUR
from nasclustergui.subsystems.logs.page.page import LogsPage
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.fake_loki import FakeLoki

PATIENCE_MS = 60_000


class EmptyNode:
    """A node without logs that may run Loki."""

    def __init__(self, name: str, loki: bool) -> None:
        self.name = name
        self._loki = loki

    def run(self, command: Command, _job: Job | None = None) -> Result:
        """Respond to the listing command."""
        return Result(0, f"now {time.time()} +0000\n" + "loki\n" * self._loki if command.argv[0] == "sh" else "")


class EmptyNodes(dict[str, EmptyNode]):
    def add_connection_listener(self, _listener: object) -> Callable[[], None]:
        """Accept a listener, which is never called."""
        return lambda: None


@pytest.fixture
def now() -> int:
    """The time at the start of the test. Taken at import, it would let entries age out of "the last hour"."""
    return time.time_ns()


@pytest.fixture
def fake(monkeypatch: pytest.MonkeyPatch, now: int) -> FakeLoki:
    """A fake Loki with one entry per minute from two hosts."""
    made = FakeLoki()
    for n in range(50):
        level = "error" if n % 10 == 0 else "info"
        made.write(now - (50 - n) * 60 * 10**9, f"line {n}", host=f"node{n % 2 + 1}", job="docker", level=level)

    def ask(self: NodeHttpClient, path: str, _job: object, query: dict[str, object], **_more: object) -> bytes:
        status, body = made.answer(path, query)
        if status != 200:
            raise CommandFailed(self.node.name, path, status, body.decode())
        return body

    monkeypatch.setattr(NodeHttpClient, "request", ask)
    monkeypatch.setattr(loki_session, "POLL_INTERVAL", 0.1)
    return made


@pytest.fixture
def page(qtbot: QtBot, fake: FakeLoki) -> Iterator[LogsPage]:
    """The page, showing Loki's logs."""
    jobs = JobRunner()
    nodes = EmptyNodes({"node1": EmptyNode("node1", False), "node2": EmptyNode("node2", True)})
    made = LogsPage(nodes, list(nodes), jobs)  # type: ignore[arg-type]
    qtbot.addWidget(made)
    made.resize(1200, 760)
    assert made.filters.origin_combo.isHidden()
    made.show()
    qtbot.waitUntil(lambda: not made.filters.origin_combo.isHidden(), timeout=PATIENCE_MS)
    assert [made.filters.origin_combo.itemText(n) for n in (0, 1)] == ["Logs on the nodes", "Loki on node2"]
    made.filters.origin_combo.setCurrentIndex(1)
    qtbot.waitUntil(lambda: len(made.model.visible_entries) == len(fake.lines), timeout=PATIENCE_MS)
    yield made
    made.shut_down()
    jobs.close()


def texts(page: LogsPage) -> list[str]:
    """Return the visible messages from top to bottom."""
    return [entry.text for entry in page.model.visible_entries]


def test_filters_build_an_editable_query(page: LogsPage, fake: FakeLoki, qtbot: QtBot) -> None:
    """Labels, text and severity build the query, and Loki's errors are shown on the page."""
    query = page.filters.loki_bar.query
    assert query.text() == '{host=~".+"}'
    assert page.filters.node_selector.isHidden()
    page.filters.loki_bar.labels.select(["host=node1"])
    assert query.text() == '{host="node1"}'
    qtbot.waitUntil(lambda: texts(page) == [f"line {n}" for n in range(0, 50, 2)], timeout=PATIENCE_MS)
    page.filters.severity.setCurrentIndex(int(LogSeverity.ERROR))
    QTest.keyClicks(page.filters.search_field, "LINE 3")
    qtbot.waitUntil(lambda: texts(page) == ["line 30"], timeout=PATIENCE_MS)
    query.setText('{job="docker"} |~ "line 4"')
    QTest.keyClick(query, Qt.Key.Key_Return)
    qtbot.waitUntil(lambda: len(page.model.visible_entries) == 11, timeout=PATIENCE_MS)
    fake.write(time.time_ns(), "line 4 is new", job="docker", host="elsewhere")
    qtbot.waitUntil(lambda: texts(page)[-1] == "line 4 is new", timeout=PATIENCE_MS)
    assert page.model.visible_entries[-1].node == "elsewhere"
    assert page.status_label.text() == "Live · Loki on node2"
    query.setText("{}")
    QTest.keyClick(query, Qt.Key.Key_Return)
    qtbot.waitUntil(lambda: "at least one label" in page.problems.toolTip(), timeout=PATIENCE_MS)
    assert page.model.visible_entries == []


def test_histogram_counts_lines_that_are_not_loaded(page: LogsPage, fake: FakeLoki, qtbot: QtBot, now: int) -> None:
    """Clicking a bar loads its lines."""
    for n in range(1000):
        fake.write(now - 10 * 10**9 + n, f"flood {n}", host="node1", level="warning")
    page.filters.time_range.setCurrentIndex(LAST_HOUR)
    qtbot.waitUntil(lambda: sum(map(sum, page.histogram.bars)) == 1050, timeout=PATIENCE_MS)
    assert [sum(kind) for kind in zip(*page.histogram.bars, strict=True)] == [45, 1000, 5]
    assert len(page.model.visible_entries) < 600
    n = next(n for n, bar in enumerate(page.histogram.bars) if any(bar))
    x = round((n + 0.5) * page.histogram.width() / len(page.histogram.bars))
    QTest.mouseClick(page.histogram, Qt.MouseButton.LeftButton, pos=QPoint(x, 10))
    assert page.filters.time_range.currentIndex() == CUSTOM_RANGE
    qtbot.waitUntil(lambda: texts(page) == ["line 0"], timeout=PATIENCE_MS)


def test_logs_action_switches_back_to_nodes(page: LogsPage, qtbot: QtBot, now: int) -> None:
    """An alert links to the nodes' own logs, not to Loki."""
    page.run_action(f"logs.at:{now // 10**9}:node1")
    assert page.filters.loki_node == ""
    assert page.filters.loki_bar.isHidden()
    assert not page.filters.node_selector.isHidden()
    assert page.filters.query().nodes == ("node1",)
    qtbot.waitUntil(lambda: page.stack.current_view_name() == "empty", timeout=PATIENCE_MS)


def test_collect_dialog_offers_loki(qtbot: QtBot) -> None:
    """Loki is fed by Promtail and has its own retention setting."""
    machines = tuple(
        NodeLogSetup(f"node{n}", (f"10.0.0.{n}",), is_loki_listening=n == 2, has_promtail=True) for n in (1, 2)
    )
    parent = QWidget()
    qtbot.addWidget(parent)
    assert CollectLogsDialog(LogCollectionState(), Profile("web", ()), parent).node.count() == 0  # no node responded
    dialog = CollectLogsDialog(LogCollectionState(machines), Profile("web", ()), parent)
    assert dialog.retention_days.isEnabled()
    dialog.node.setCurrentIndex(2)
    assert dialog.node.currentText() == "Loki on node2, via Promtail"
    assert dialog.address.text() == "10.0.0.2"
    assert not dialog.retention_days.isEnabled()
    assert dialog.make_plan().title == "Send all logs to Loki on node2"


def test_unreadable_lines_are_reported(page: LogsPage, fake: FakeLoki, qtbot: QtBot) -> None:
    fake.most = 20
    at = time.time_ns()
    fake.lines += [fake.lines[0]._replace(at=at, text=f"tie {n}") for n in range(25)]
    qtbot.waitUntil(lambda: "Some lines may be missing" in page.problems.toolTip(), timeout=PATIENCE_MS)


def test_loki_action_finds_and_selects_loki(page: LogsPage, qtbot: QtBot) -> None:
    page.run_action("logs.show:node1")
    page.run_action("logs.loki")
    qtbot.waitUntil(lambda: page.status_label.text() == "Live · Loki on node2", timeout=PATIENCE_MS)


def test_setup_dialog_needs_consent_for_the_repository(qtbot: QtBot) -> None:
    parent = QWidget()
    qtbot.addWidget(parent)
    state = LokiSetupState(
        tuple(LokiNodeFacts(f"node{n}", (f"10.0.0.{n}",), programs_set_up_by_app=("alloy",)) for n in (1, 2))
    )
    dialog = LokiSetupDialog(state, Profile("web", ()), parent)
    dialog.node.setCurrentIndex(1)
    assert not dialog.review_button.isEnabled()
    dialog.source.add_repository.setChecked(True)
    assert dialog.review_button.isEnabled()
    assert dialog.make_plan().title == "Set up Loki on node2"
    dialog.node.setCurrentIndex(2)
    assert dialog.make_plan().title == "Remove Loki and Alloy"
