"""The Logs page with fake nodes: merging, filters, disconnects, floods and selection."""

import json
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtTest import QTest
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.channel import StreamHandler
from nasclustergui.subsystems.logs.manager import MAX_QUEUED_ENTRIES
from nasclustergui.subsystems.logs.model import LogPosition, LogSeverity
from nasclustergui.subsystems.logs.page.page import LogsPage
from nasclustergui.subsystems.logs.page.rows import MESSAGE, SEVERITY, entry_cell, format_time
from nasclustergui.subsystems.logs.read.message_ids import explain_message_id
from nasclustergui.ui.jobs.runner import JobRunner

pytestmark = pytest.mark.extended

BEGAN = round(time.time() * 1e6) - 3600 * 10**6


def journal_line(n: int, text: str, at: int, priority: int = 6) -> str:
    """Return an entry in journalctl's JSON format."""
    fields = {
        "__CURSOR": f"i={n};t={at:x}",
        "__REALTIME_TIMESTAMP": str(at),
        "MESSAGE": text,
        "PRIORITY": str(priority),
    }
    return json.dumps({**fields, "_SYSTEMD_UNIT": "test.service", "_PID": "7"})


class FakeNode:
    """Responds to the log commands from an in-memory journal."""

    def __init__(self, name: str, skew: float = 0.0) -> None:
        self.name = self.host = name
        self.skew = skew
        self.lines: list[str] = []
        self.away = False
        self.hears = threading.Condition()
        self.followed: list[bytes] = []

    def write(self, text: str, at: int, priority: int = 6) -> None:
        """Append an entry to the journal and send it to the follower."""
        text = journal_line(len(self.lines), text, at, priority)
        with self.hears:
            self.lines.append(text)
            self.followed.append(b"j " + text.encode() + b"\n")
            self.hears.notify_all()

    def say(self, data: bytes) -> None:
        """Send raw follower output."""
        with self.hears:
            self.followed.append(data)
            self.hears.notify_all()

    def leave(self, away: bool) -> None:
        """Disconnect or reconnect the node."""
        with self.hears:
            self.away = away
            self.hears.notify_all()

    def run(self, command: Command, job: Job | None = None) -> Result:
        """Respond to the listing, page and field commands."""
        if self.away:
            raise Unreachable(self.name)
        if command.argv[0] == "sh":
            cursor = json.loads(self.lines[-1])["__CURSOR"] if self.lines else "x"
            return Result(0, f"now {time.time() + self.skew} +0000\njournal {cursor}\n")
        if command.argv[0] == "journalctl":
            words = command.argv
            if any(word.startswith("--cursor=") for word in words):
                return Result(0, json.dumps({"MESSAGE": "x", "_HOSTNAME": f"host of {self.name}"}))
            after = next((word.partition("=")[2] for word in words if word.startswith("--after-cursor=")), "")
            end = next((n for n, line in enumerate(self.lines) if after and f'"{after}"' in line), len(self.lines))
            worst = int(words[words.index("-p") + 1]) if "-p" in words else 7
            found = [line for line in self.lines[:end] if int(json.loads(line)["PRIORITY"]) <= worst]
            return Result(0, "\n".join(reversed(found[-int(words[words.index("-n") + 1]) :])))
        return Result(0, "")

    def stream(self, command: Command, talk: StreamHandler, job: Job) -> Result:
        """Stream new follower output."""
        with self.hears:
            self.followed.clear()
        job.on_cancel(lambda: self.leave(self.away))
        talk.received(b"t\n")
        while True:
            with self.hears:
                self.hears.wait_for(lambda: self.followed or self.away or job.cancelled, 0.5)
                said = b"".join(self.followed)
                self.followed = []
            job.raise_if_cancelled()
            if self.away:
                raise Unreachable(self.name)
            talk.received(said + b"t\n")


class FakeNodes(dict[str, FakeNode]):
    def __init__(self, *nodes: FakeNode) -> None:
        super().__init__({node.name: node for node in nodes})
        self.listeners: list[Callable[[str, Any], None]] = []

    def add_connection_listener(self, listener: Callable[[str, Any], None]) -> Callable[[], None]:
        """Register a connection state listener, like `SshNodes`."""
        self.listeners.append(listener)
        return lambda: self.listeners.remove(listener)

    def back(self, name: str) -> None:
        """Reconnect a node and notify the listeners."""
        self[name].leave(False)
        for listener in self.listeners:
            listener(name, None)


@pytest.fixture
def nodes() -> FakeNodes:
    """Three nodes with ten entries each."""
    made = FakeNodes(FakeNode("node1"), FakeNode("node2", skew=5.0), FakeNode("node3"))
    for n in range(30):
        made[f"node{n % 3 + 1}"].write(f"line {n}", BEGAN + n * 10**6, 3 if n % 10 == 0 else 6)
    return made


@pytest.fixture
def page(qtbot: QtBot, nodes: FakeNodes) -> Iterator[LogsPage]:
    """The page, shown and fully loaded."""
    jobs = JobRunner()
    made = LogsPage(nodes, list(nodes), jobs)
    qtbot.addWidget(made)
    made.resize(1200, 760)
    made.show()
    qtbot.waitUntil(lambda: len(made.model.visible_entries) == 30)
    qtbot.waitUntil(lambda: "Live" in made.status_label.text())
    yield made
    made.shut_down()
    jobs.close()


def texts(page: LogsPage) -> list[str]:
    """Return the visible messages from top to bottom."""
    return [entry.text for entry in page.model.visible_entries]


def test_entries_of_all_nodes_are_merged_by_time(page: LogsPage, nodes: FakeNodes, qtbot: QtBot) -> None:
    """New entries are appended, and the view follows the end unless it was scrolled up."""
    assert texts(page) == [f"line {n}" for n in range(30)]
    for n in range(100):
        nodes["node2"].write(f"new {n}", BEGAN + (100 + n) * 10**6)
    qtbot.waitUntil(lambda: len(page.model.visible_entries) == 130)
    assert page.table.at_end
    page.table.verticalScrollBar().setValue(10)
    top = page.model.visible_entries[page.table.rowAt(0)]
    nodes["node1"].write("late, from before", BEGAN + 500_000)
    qtbot.waitUntil(lambda: "late, from before" in texts(page))
    assert texts(page)[1] == "late, from before"
    assert page.model.visible_entries[page.table.rowAt(0)] == top  # the visible rows do not move
    assert not page.table.at_end


def test_clock_skew_is_shown_and_can_be_corrected(page: LogsPage, qtbot: QtBot) -> None:
    """node2 is five seconds ahead."""
    assert "node2: clock 5.0" in page.status_label.text()
    page.filters.correct_skew.setChecked(True)
    qtbot.waitUntil(lambda: len(page.model.visible_entries) == 30)
    assert texts(page) != [f"line {n}" for n in range(30)]
    order = [key.timestamp_us for key in page.model.sort_keys]
    assert order == sorted(order)
    first = next(n for n, entry in enumerate(page.model.visible_entries) if entry.node == "node2")
    assert page.model.visible_entries[first].at - page.model.sort_keys[first].timestamp_us == pytest.approx(
        5e6, abs=5e5
    )


def test_filters(page: LogsPage, qtbot: QtBot) -> None:
    """Text filters locally, an invalid expression is reported and ignored, and severity is filtered on the nodes."""
    QTest.keyClicks(page.filters.search_field, "LINE 1")
    qtbot.waitUntil(lambda: len(page.model.visible_entries) == 11)
    qtbot.waitUntil(lambda: page.count.text() == "11 of 30 entries")
    page.filters.regex.setChecked(True)
    page.filters.search_field.setText("line 1(")
    qtbot.waitUntil(lambda: not page.filters.error_label.isHidden())
    assert page.filters.error_label.text().startswith("Invalid regular expression")
    assert len(page.model.visible_entries) == 11
    page.filters.search_field.setText("line [12]0$")
    qtbot.waitUntil(lambda: texts(page) == ["line 10", "line 20"])
    assert page.filters.error_label.isHidden()
    page.filters.search_field.clear()
    page.filters.severity.setCurrentIndex(int(LogSeverity.ERROR))
    qtbot.waitUntil(lambda: texts(page) == ["line 0", "line 10", "line 20"])
    page.run_action("logs.show:node2")
    qtbot.waitUntil(lambda: texts(page) == ["line 10"])
    assert page.filters.node_selector.currentText() == "node2"
    assert not page.run_action("nodes.show:node2")
    page.filters.severity.setCurrentIndex(int(LogSeverity.CRITICAL))
    qtbot.waitUntil(lambda: page.stack.current_view_name() == "empty")


def test_logs_at_action_resets_filters(page: LogsPage, qtbot: QtBot) -> None:
    """The action resets earlier filters and shows only those nodes around that time."""
    page.filters.severity.setCurrentIndex(int(LogSeverity.CRITICAL))
    page.filters.search_field.setText("nothing like it")
    at = BEGAN // 10**6
    assert page.run_action(f"logs.at:{at}:node1,node3")
    query = page.filters.query()
    assert (query.nodes, query.min_severity) == (("node1", "node3"), LogSeverity.DEBUG)
    assert (query.since_us, query.until_us) == ((at - 60) * 10**6, (at + 60) * 10**6 + 999_999)
    qtbot.waitUntil(lambda: {entry.node for entry in page.model.visible_entries} == {"node1", "node3"})


def test_logs_find_action_filters_by_unit_and_literal_text(page: LogsPage) -> None:
    page.run_action("logs.show:node2")
    page.filters.regex.setChecked(True)
    assert page.run_action("logs.find:smbd:smb-audit|sales|")
    query = page.filters.query()
    assert (len(query.nodes), query.unit) == (3, "smbd")
    assert (page.filters.search_field.text(), page.filters.regex.isChecked()) == ("smb-audit|sales|", False)


def test_disconnected_node_is_shown_with_time(page: LogsPage, nodes: FakeNodes, qtbot: QtBot) -> None:
    """It is never shown as live, the other nodes continue, and it becomes live again on reconnecting."""
    nodes["node3"].leave(True)
    qtbot.waitUntil(lambda: "node3: no connection since" in page.status_label.text())
    assert "Live · 2 of 3 nodes" in page.status_label.text()
    nodes["node1"].write("others go on", BEGAN + 10**9)
    qtbot.waitUntil(lambda: "others go on" in texts(page))
    nodes.back("node3")
    qtbot.waitUntil(lambda: "Live · 3 of 3 nodes" in page.status_label.text())
    for node in nodes.values():
        node.leave(True)
    qtbot.waitUntil(lambda: page.status_label.text().startswith("Not live"))
    page.restart()
    qtbot.waitUntil(lambda: "node1" in page.problems.toolTip())
    assert page.model.visible_entries == []


def test_flood_is_bounded_and_skipped_lines_are_reported(page: LogsPage, nodes: FakeNodes, qtbot: QtBot) -> None:
    """While the page is paused the node is throttled, and nothing is lost."""
    page.toggle_pause()
    assert page.status_label.text().startswith("Paused since")
    block = b"".join(
        b"j " + journal_line(1000 + n, f"flood {n}", BEGAN + 2 * 10**9 + n).encode() + b"\n" for n in range(500)
    )
    for _n in range(40):
        nodes["node1"].say(block)
    nodes["node1"].say(b"j!1234\n")
    session = page.session
    assert session is not None
    qtbot.waitUntil(lambda: len(session._new_entries) > 0)
    qtbot.wait(300)
    assert len(session._new_entries) <= MAX_QUEUED_ENTRIES + 20_000  # plus one batch
    page.toggle_pause()
    qtbot.waitUntil(lambda: len(page.model.visible_entries) == 20_030, timeout=20_000)
    qtbot.waitUntil(lambda: "1,234 lines skipped" in page.status_label.text())


def test_entry_detail_copy_and_save(page: LogsPage, qtbot: QtBot, tmp_path: Path) -> None:
    """Fields are loaded on selection. Copying and saving include whole entries."""
    page.table.selectRow(4)
    assert page.detail.isVisible()
    qtbot.waitUntil(lambda: "host of node2" in page.detail.text.toPlainText())
    QTest.keyClick(page.table, Qt.Key.Key_C, Qt.KeyboardModifier.ControlModifier)
    assert QGuiApplication.clipboard().text().endswith("node2 info journal test.service[7]: line 4")
    page.copy()
    assert QGuiApplication.clipboard().text().count("\n") == 29
    page.save_to(tmp_path / "x.txt")
    qtbot.waitUntil((tmp_path / "x.txt").exists)
    qtbot.waitUntil(lambda: (tmp_path / "x.txt").read_text().count("\n") == 30)
    page.model.rebuild()
    assert page.table.currentIndex().row() == 4  # the selection survives a rebuild


def test_histogram_counts_severities_and_jumps_to_time(page: LogsPage, qtbot: QtBot) -> None:
    """The bars count all entries, and the last bar has the last one."""
    qtbot.waitUntil(lambda: bool(page.histogram.bars))
    assert [sum(kind) for kind in zip(*page.histogram.bars, strict=True)] == [27, 0, 3]
    assert sum(page.histogram.bars[-1]) == 1
    with qtbot.waitSignal(page.histogram.bar_clicked) as chosen:
        QTest.mouseClick(page.histogram, Qt.MouseButton.LeftButton, pos=page.histogram.rect().center())
    after = next(n for n, key in enumerate(page.model.sort_keys) if key.timestamp_us >= chosen.args[0])
    assert after in (14, 15)
    page.resize(1200, 400)
    page.table.scroll_to_time(page.model.sort_keys[5].timestamp_us)
    assert page.table.rowAt(0) == 5


def test_glusterfs_message_ids_are_explained(page: LogsPage) -> None:
    """The meaning and advice appear below the message."""
    entry = page.model.visible_entries[0]._replace(
        message_id="106004", position=LogPosition("", 1, 1), text="Peer <node3> …"
    )
    page.detail.show_entry(entry)
    assert "A peer disconnected" in page.detail.text.toPlainText()
    assert all(told is None for told in map(explain_message_id, ("", "7", "x", "999999999")))


def test_severity_cell_has_icon_and_label(page: LogsPage) -> None:
    """Also, a multi-line entry shows its extra line count, and times before today include the date."""
    error = page.model.visible_entries[0]
    shown = entry_cell(error, SEVERITY, error.at)
    assert (shown.text, shown.icon, shown.state) == ("Error", "circle-x", "critical")
    assert entry_cell(error._replace(text="a\nb\nc"), MESSAGE, 0).secondary_text == "+2"
    assert format_time(error.at - 40 * 86400 * 10**6).count(" ") >= 1
    index = page.model.index(0, 0)
    assert str(page.model.data(index, 11)).startswith("Error, node1")
