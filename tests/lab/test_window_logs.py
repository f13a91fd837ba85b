"""Logs of real nodes in the real GUI: merging, filtering, and following through rotation, outages and floods."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.local import profiles
from nasclustergui.subsystems.logs.commands.pages import journal_page_command
from nasclustergui.subsystems.logs.manager import LogPhase, NodeLogStatus
from nasclustergui.subsystems.logs.model import JOURNAL_SOURCE_ID, LogEntry, LogQuery, LogSeverity
from nasclustergui.subsystems.logs.page.filter_bar import CUSTOM_RANGE
from nasclustergui.subsystems.logs.page.page import LogsPage
from nasclustergui.subsystems.logs.read.journal import parse_journal
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, disk_mb=320, etcd_auth=True)
GLUSTERD = "glusterfs/glusterd.log"
SEVERITIES = {severity: n for n, severity in enumerate(LogSeverity)}


class LogsApp(App):
    """The application, with helpers for its Logs page."""

    @property
    def logs(self) -> LogsPage:
        return self.workspace.services["logs"]

    def wait_live(self) -> None:
        """Wait until all nodes are live."""
        self.wait(
            lambda: self.logs.session is not None and all(s.phase is LogPhase.FOLLOWING for s in self.status()), "live"
        )

    def status(self) -> tuple[NodeLogStatus, ...]:
        assert self.logs.session is not None
        return self.logs.session.node_statuses()

    def find(self, text: str) -> list[LogEntry]:
        """Return the visible entries that contain the text."""
        return [entry for entry in self.logs.model.visible_entries if text in entry.text]

    def wait_for_entries(self, text: str, n: int = 1) -> list[LogEntry]:
        """Wait until at least `n` entries contain the text, and return them."""
        self.wait(lambda: len(self.find(text)) >= n, f"{n} × {text!r}, there are {len(self.find(text))}", 30)
        return self.find(text)


@pytest.fixture(scope="module")
def app(cluster: Lab) -> Iterator[LogsApp]:
    with on_hub(cluster.name):
        window = LogsApp(cluster.profile_path)
        try:
            window.page("logs")
            window.wait_live()
            yield window
        finally:
            window.close()


def log(cluster: Lab, node: int, text: str, priority: str = "user.info") -> None:
    """Write a line to the node's journal."""
    cluster.exec(node, "logger", "-t", "test", "-p", priority, text)


def gluster(cluster: Lab, node: int, *texts: str, file: str = "glusterd.log", level: str = "W") -> None:
    """Append lines in glusterd's format with the current time."""
    body = "; ".join(f"printf '[%s +0000] {level} [a.c:1:f] 0-test: {text}\\n' \"$n\"" for text in texts)
    cluster.exec(node, "sh", "-c", f"n=$(date -u '+%Y-%m-%d %H:%M:%S.%6N'); {{ {body}; }} >> /var/log/glusterfs/{file}")


def test_entries_of_three_nodes_are_merged_in_order(app: LogsApp, cluster: Lab, output: Path) -> None:
    """Each entry appears once with its node and severity, and the detail pane has all journal fields."""
    for node in (2, 1, 3):
        log(cluster, node, f"order of {node}", "user.err")
        cluster.exec(node, "journalctl", "--sync")
    found = app.wait_for_entries("order of", 3)
    assert [entry.node for entry in found] == ["node2", "node1", "node3"]
    assert {entry.severity for entry in found} == {LogSeverity.ERROR}
    assert app.logs.status_label.text().startswith("Live · 3 of 3 nodes")
    app.logs.table.selectRow(app.logs.model.visible_entries.index(found[0]))
    app.wait(lambda: "_HOSTNAME" in app.logs.detail.text.toPlainText(), "all fields", 20)
    assert "node2" in app.logs.detail.text.toPlainText()
    app.shot(output, "lab-logs-page")


def test_hidden_page_stops_following_and_catches_up(app: LogsApp, cluster: Lab) -> None:
    log(cluster, 1, "around hiding: before")
    app.wait_for_entries("around hiding")
    app.page("overview")
    app.wait(lambda: not cluster.exec(1, "pidof", "journalctl", check=False).stdout, "the follower to end", 60)
    log(cluster, 1, "around hiding: journal")
    cluster.exec(1, "journalctl", "--sync")  # journald dates an entry when it gets to it
    gluster(cluster, 1, "around hiding: file")
    app.page("logs")
    app.wait_live()
    entries = app.wait_for_entries("around hiding", 3)
    assert [entry.text.split()[-1] for entry in entries] == ["before", "journal", "file"]


def test_severity_and_text_filters_find_glusterd_error(app: LogsApp, cluster: Lab) -> None:
    """glusterd logs an error at start-up, which is found while less severe entries are hidden."""
    log(cluster, 1, "only informing")
    app.wait_for_entries("only informing")
    app.logs.filters.severity.setCurrentIndex(SEVERITIES[LogSeverity.ERROR])
    app.wait_live()
    (own, *_others) = app.wait_for_entries("Failed to set extended attribute")
    assert (own.source, own.unit, own.message_id) == (GLUSTERD, "0-management", "106053")
    assert all(entry.severity >= LogSeverity.ERROR for entry in app.logs.model.visible_entries)
    gluster(cluster, 1, "worse than that", level="C")
    gluster(cluster, 1, "not so bad", level="I")
    log(cluster, 2, "a followed error", "user.err")
    app.wait_for_entries("worse than that")
    app.wait_for_entries("a followed error")
    assert not app.find("not so bad")
    app.type(app.logs.filters.search_field, "extended attr")
    app.wait(lambda: {e.source for e in app.logs.model.visible_entries} == {GLUSTERD}, "the filter")
    app.logs.filters.regex.setChecked(True)
    app.type(app.logs.filters.search_field, "(")
    app.wait(lambda: not app.logs.filters.error_label.isHidden(), "the sentence about the expression")
    assert "regular expression" in app.logs.filters.error_label.text()
    app.logs.filters.search_field.clear()
    app.logs.filters.regex.setChecked(False)
    app.logs.filters.severity.setCurrentIndex(0)
    app.wait_live()


def test_following_continues_through_rotation(app: LogsApp, cluster: Lab) -> None:
    """Each line appears once after a rename while the daemon keeps writing, and after copytruncate."""
    gluster(cluster, 2, "turn 1")
    app.wait_for_entries("turn 1")
    move = "cd /var/log/glusterfs && mv glusterd.log glusterd.log.1 && : > glusterd.log"
    gluster(cluster, 2, "turn 2")
    cluster.exec(2, "sh", "-c", move)
    gluster(cluster, 2, "turn 3", file="glusterd.log.1")
    gluster(cluster, 2, "turn 4")
    app.wait_for_entries("turn 4")
    gluster(cluster, 2, "turn 5", file="glusterd.log.1")
    gluster(cluster, 2, "turn 6")
    app.wait_for_entries("turn 5")
    app.wait_for_entries("turn 6")
    gluster(cluster, 2, "turn 7")
    cut = "cd /var/log/glusterfs && rm -f glusterd.log.1 && cp glusterd.log glusterd.log.1 && : > glusterd.log"
    cluster.exec(2, "sh", "-c", cut)
    gluster(cluster, 2, "turn 8")
    app.wait_for_entries("turn 8")
    pause(1500)
    assert sorted(entry.text for entry in app.find("turn ")) == [f"turn {n}" for n in range(1, 9)]
    # A reload also reads the rotated files.
    app.logs.restart()
    app.wait_live()
    assert [e.text for e in app.wait_for_entries("turn 7")] == ["turn 7"]


def test_disconnected_node_resumes_without_loss_or_duplicates(app: LogsApp, cluster: Lab) -> None:
    """The other nodes continue. Lines written meanwhile, including rotated ones, arrive after reconnecting."""
    log(cluster, 3, "pull 0")
    app.wait_for_entries("pull 0")
    cluster.unplug(3)
    for n in range(1, 21):
        log(cluster, 3, f"pull {n}")
    gluster(cluster, 3, *(f"pull {n}" for n in range(21, 31)))
    cluster.exec(3, "sh", "-c", "cd /var/log/glusterfs && mv glusterd.log glusterd.log.1 && : > glusterd.log")
    gluster(cluster, 3, *(f"pull {n}" for n in range(31, 41)))
    app.wait(lambda: app.status()[2].phase is LogPhase.UNREACHABLE, "the loss", 40)
    app.wait(lambda: "node3: no connection since" in app.logs.status_label.text(), "the state line", 10)
    assert "2 of 3 nodes" in app.logs.status_label.text()
    log(cluster, 1, "meanwhile elsewhere")
    app.wait_for_entries("meanwhile elsewhere")
    assert len(app.find("pull ")) == 1
    cluster.plug(3)
    app.wait_for_entries("pull ", 41)
    app.wait_live()
    log(cluster, 3, "pull 41")
    app.wait_for_entries("pull 41")
    pause(1500)
    numbers = sorted(int(entry.text.split()[1]) for entry in app.find("pull "))
    assert numbers == list(range(42))


def test_long_messages_are_not_truncated(app: LogsApp, cluster: Lab) -> None:
    """journalctl omits fields of 4,096 bytes or more by default. Check both following and paging."""
    text = "long " + "ä" * 5000 + " end"
    cluster.exec(3, "logger", "--size", "20000", "-t", "test", text)
    assert [entry.text for entry in app.wait_for_entries("long ä")] == [text]
    command = journal_page_command(LogQuery(("node3",)), None, 50, as_root=True)
    said = cluster.exec(3, *command.argv).stdout.split("\n")
    assert text in [entry.text for line in said if (entry := parse_journal("node3", line)) is not None]


def test_flood_is_bounded_and_reported(app: LogsApp, cluster: Lab) -> None:
    """Shown and skipped lines add up to those written, the GUI stays responsive, and errors get through."""
    before = sum(status.dropped_count for status in app.status())
    flood = "seq -f 'flood %.0f' 20000 | logger -t flood; logger -t flood -p user.err 'needle in flood'"
    cluster.exec(1, "sh", "-c", flood)
    app.wait_for_entries("needle in flood")
    pause(1500)
    log(cluster, 1, "after the flood")
    app.wait_for_entries("after the flood")
    app.wait(lambda: "skipped" in app.logs.status_label.text(), "the state line", 10)
    shown = [entry for entry in app.find("flood ") if entry.unit == "flood"]
    left_out = sum(status.dropped_count for status in app.status()) - before
    # The journal's rate limit is per unit, and logger's lines belong to none in the lab.
    dropped = [entry for entry in app.logs.model.visible_entries if "Suppressed" in entry.text]
    assert dropped or 20_000 <= len(shown) + left_out <= 20_200
    assert 0 < len(shown) < 10_000
    assert len({entry.position for entry in shown}) == len(shown)
    wave = 'echo "[$t +0000] I [a:1:f] 0-y: wave $i"'
    script = (
        f"t=$(date -u '+%Y-%m-%d %H:%M:%S.%6N'); i=0; while [ $i -lt 20000 ]; do i=$((i+1)); {wave}; done > /tmp/wave"
    )
    cluster.exec(2, "sh", "-c", f"{script}; cat /tmp/wave >> /var/log/glusterfs/glusterd.log")
    app.wait(lambda: app.status()[1].dropped_count > 0, "left out lines of a file", 20)
    app.wait_for_entries("wave 20000")


def test_older_entries_load_without_gaps_or_duplicates(app: LogsApp, cluster: Lab) -> None:
    """Page back to the first line, including compressed files."""
    old = (
        'i=0; while [ $i -lt 3000 ]; do i=$((i+1)); echo "[2026-01-02 00:00:00.%06d +0000] I [a:1:f] 0-y: age $i"; done'
    )
    old = old.replace("%06d", "$(printf %06d $i)")
    script = f"cd /var/log/glusterfs; ({old}) > age.all; head -n 1000 age.all | gzip > age.log.2.gz; "
    script += "sed -n 1001,2000p age.all > age.log.1; tail -n 1000 age.all > age.log; rm age.all; "
    script += "touch -d '1 day ago' age.log.2.gz"
    cluster.exec(1, "sh", "-c", script)
    app.logs.restart()
    app.wait_live()
    app.logs.filters.node_selector.select(["node1"])
    app.logs.filters.sources.select(["glusterfs/age.log"])
    app.wait_live()
    app.wait_for_entries("age 3000")
    for _page in range(30):
        if not app.logs.model.timeline.has_older():
            break
        app.wait(app.logs.older_button.isEnabled, "the button", 20)
        app.click(app.logs.older_button)
        app.wait(lambda: not app.logs._rounds_left, "the older page", 20)
    assert [int(e.text.split()[1]) for e in app.find("age ")] == list(range(1, 3001))
    app.logs.filters.time_range.setCurrentIndex(CUSTOM_RANGE)
    app.wait(lambda: app.logs.status_label.text().startswith("As of"), "the range to be read", 20)
    assert not app.find("age ")
    app.logs.filters.time_range.setCurrentIndex(0)
    app.logs.filters.sources.select([])
    app.logs.filters.node_selector.select([])
    app.wait_live()


def test_pause_holds_entries_until_resumed(app: LogsApp, cluster: Lab) -> None:
    app.click(app.logs.header_buttons["pause"])
    assert app.logs.status_label.text().startswith("Paused since")
    for n in range(5):
        log(cluster, 1, f"paused {n}")
    pause(1500)
    assert not app.find("paused ")
    app.click(app.logs.header_buttons["pause"])
    app.wait_for_entries("paused ", 5)


def test_save_writes_visible_entries(app: LogsApp, cluster: Lab, tmp_path: Path) -> None:
    log(cluster, 1, "to be saved")
    app.wait_for_entries("to be saved")
    app.type(app.logs.filters.search_field, "to be saved")
    app.wait(lambda: len(app.logs.model.visible_entries) == 1, "the filter")
    app.logs.save_to(tmp_path / "out.txt")
    app.wait((tmp_path / "out.txt").exists, "the file", 10)
    assert (tmp_path / "out.txt").read_text().endswith("]: to be saved\n")
    app.logs.filters.search_field.clear()
    app.wait(lambda: len(app.logs.model.visible_entries) > 1, "the filter to go")


def test_nodes_page_links_to_logs(app: LogsApp) -> None:
    """The Logs button on the Nodes page shows only that node."""
    app.page("nodes")
    app.wait(lambda: app.workspace.nodes_page.tree.select_key("node2"), "a row of node2")
    app.click(app.workspace.nodes_page.buttons["logs.show"])
    assert app.frame.current_page() is app.logs
    app.wait(
        lambda: app.logs.model.visible_entries and {e.node for e in app.logs.model.visible_entries} == {"node2"},
        "node2 alone",
        20,
    )
    app.logs.filters.node_selector.select([])
    app.wait_live()


def test_missing_permissions_are_reported_per_source(cluster: Lab, tmp_path: Path) -> None:
    """Without sudo, admin can read neither the system journal nor glusterd.log, and each is reported."""
    cluster.exec(
        1,
        "sh",
        "-c",
        "mkdir -p /tmp/sudoers; mv /etc/sudoers.d/* /tmp/sudoers/ 2>/dev/null; "
        "cp /etc/sudoers /tmp/sudoers.main; echo 'root ALL=(ALL) ALL' > /etc/sudoers",
    )
    with on_hub(cluster.name):
        profile = _as_admin(cluster, tmp_path)
        window = LogsApp(profile)
        try:
            window.page("logs")
            window.logs.filters.node_selector.select(["node1"])
            window.wait(
                lambda: window.logs.session is not None and window.logs.session.first_pages_loaded, "an answer", 40
            )
            window.wait(lambda: "node1: journal:" in window.logs.problems.toolTip(), "the reason", 20)
            assert "login user" in window.logs.problems.toolTip()
            assert GLUSTERD in window.logs.problems.toolTip()
        finally:
            window.close()
            cluster.exec(1, "sh", "-c", "cp /tmp/sudoers.main /etc/sudoers; mv /tmp/sudoers/* /etc/sudoers.d/ || true")


def _as_admin(cluster: Lab, tmp_path: Path) -> Path:
    text = cluster.profile_path.read_text().replace('user = "root"', 'user = "admin"')
    assert "admin" in text
    path = tmp_path / "admin.toml"
    path.write_text(text)
    assert profiles.load_profile(path).ssh.user == "admin"
    return path


def test_cli_shows_same_logs(cluster: Lab) -> None:
    """Check merging, filters, JSON, an offline node and invalid arguments."""

    def run(*words: str, expect: int = 0) -> str:
        done = cluster.hub(
            sys.executable,
            "-m",
            "nasclustergui",
            "--cluster",
            str(cluster.profile_path),
            "node",
            "logs",
            *words,
            check=False,
        )
        assert done.returncode == expect, (done.stdout, done.stderr)
        return done.stdout + (done.stderr if expect else "")

    for node in (1, 2, 3):
        log(cluster, node, f"shell {node}", "user.err")
    lines = run("all", "--severity", "error", "--grep", "^shell", "-n", "3").splitlines()
    assert [line.rpartition(": ")[2] for line in lines] == ["shell 1", "shell 2", "shell 3"]
    data = json.loads(run("node1", "--source", "glusterd.log", "--severity", "error", "--json"))
    assert any("extended attribute" in entry["text"] for entry in data["entries"])
    assert {entry["source"] for entry in data["entries"]} == {GLUSTERD}
    assert "There is no node" in run("node9", expect=2)
    assert "is not a valid time" in run("node1", "--since", "soon", expect=2)
    assert JOURNAL_SOURCE_ID in run("node1", "--unit", "ssh", "-n", "1")
    cluster.unplug(3)
    try:
        said = run("node1", "node3", "--grep", "^shell", "-n", "1", expect=1)
    finally:
        cluster.plug(3)
    assert "shell 1" in said
    assert "node3:" in said
