"""Terminals on real nodes in the real window: shells, vi, htop, large output, network faults, bricks and closing."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QInputMethodEvent
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication

from nasclustergui.core.command import Secret
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.terminal.emulator.cells import DEFAULT_STYLE
from nasclustergui.subsystems.terminal.emulator.history import SCROLLBACK_LINES
from nasclustergui.subsystems.terminal.model import TerminalPhase
from nasclustergui.subsystems.terminal.page.controller import TerminalController
from nasclustergui.subsystems.terminal.page.tab import TerminalTab
from nasclustergui.subsystems.terminal.page.window import TerminalWindow
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.workspace import Workspace
from tests.lab.app import pause, wait_for
from tests.lab.cluster import Lab
from tests.lab.monitored_app import MonitoredApp
from tests.lab.netns import on_hub
from tests.lab.spec import ADMIN_PASSWORD


def terminals(space: Workspace) -> TerminalController:
    return next(flow for flow in space.flows if isinstance(flow, TerminalController))


pytestmark = pytest.mark.lab
LAB = dict(nodes=2, disks=1, disk_mb=300, etcd_auth=True, shell="/bin/bash")
PROMPT = "node1:~#"
_CONTROL = Qt.KeyboardModifier.ControlModifier


class PasswordCredentials(Credentials):
    """Credentials with the password of `admin` and no key."""

    def password(self, user: str, host: str) -> Secret | None:
        return Secret(ADMIN_PASSWORD)

    def sudo_password(self, user: str, host: str) -> Secret | None:
        return Secret(ADMIN_PASSWORD)


class TerminalApp(MonitoredApp):
    """The application window, with helpers for using its terminals."""

    def open_terminal(self, node: str = "node1", prompt: str = "#") -> TerminalTab:
        """Open a terminal from the Nodes page and wait for its prompt."""
        self.page("nodes")
        self.wait(lambda: self.workspace.nodes_page.tree.select_key(node), f"a row of {node}")
        button = self.workspace.nodes_page.buttons["terminal.open"]
        self.wait(button.isEnabled, "the button Terminal")
        self.click(button)
        tab = self.window.tabs[-1]
        self.wait(lambda: self.text(tab).rstrip().endswith(prompt), f"a prompt of {node}; {self.text(tab)!r}")
        return tab

    @property
    def window(self) -> TerminalWindow:
        found = terminals(self.workspace).window
        assert found is not None
        return found

    def text(self, tab: TerminalTab) -> str:
        """Return the visible text."""
        return "\n".join(line.text.rstrip() for line in tab.view.frame.lines).rstrip()

    def enter_line(self, tab: TerminalTab, text: str) -> None:
        """Type a line and press Enter."""
        QTest.keyClicks(tab.view, text)
        QTest.keyClick(tab.view, Qt.Key.Key_Return)

    def compose(self, tab: TerminalTab, text: str) -> None:
        """Enter text as an input method or dead key would."""
        event = QInputMethodEvent()
        event.setCommitString(text)
        QApplication.sendEvent(tab.view, event)

    def wait_for_text(self, tab: TerminalTab, wanted: str, seconds: float = 30) -> None:
        """Wait until the text is visible."""
        assert wait_for(lambda: wanted in self.text(tab), seconds), f"no {wanted!r} in {self.text(tab)[-600:]!r}"

    def line_of(self, tab: TerminalTab, wanted: str) -> str:
        """Return the first line that starts with the text."""
        return next(line for line in self.text(tab).splitlines() if line.startswith(wanted))


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    bricks = [f"node{n}:/bricks/d1/data" for n in (1, 2)]
    cluster.exec(1, "gluster", "--mode=script", "volume", "create", "data", "replica", "2", *bricks, "force")
    cluster.exec(1, "gluster", "--mode=script", "volume", "start", "data")
    return cluster


@pytest.fixture
def app(cluster: Lab) -> Iterator[TerminalApp]:
    with on_hub(cluster.name):
        terminal_app = TerminalApp(cluster.profile_path)
        try:
            terminal_app.wait(lambda: terminal_app.volume("data"), "volume name")
            yield terminal_app
        finally:
            terminal_app.close()


def terminal_audit_entries() -> list[tuple[str, str]]:
    """Return (title, node) of the terminal entries in the audit log."""
    entries = [json.loads(line) for line in audit_file().read_text().splitlines()]
    return [(entry["title"], entry["node"]) for entry in entries if entry["kind"] == "terminal"]


def test_shell_supports_input_colour_and_resizing(app: TerminalApp, cluster: Lab, output: Path) -> None:
    tab = app.open_terminal()
    app.enter_line(tab, "echo $((6*7)) $TERM; printf '\\033[31mred\\033[0m plain\\n'")
    QTest.keyClicks(tab.view, "echo ")
    app.compose(tab, "größe│€")
    app.enter_line(tab, "")
    app.wait_for_text(tab, "42 xterm-256color")
    app.wait_for_text(tab, "\ngröße│€")
    red = next(line for line in tab.view.frame.lines if line.text.startswith("red plain"))
    assert red.style_runs == ((0, 3, DEFAULT_STYLE._replace(fg=1)),)
    app.wait(lambda: tab.session.terminal.size() == tab.view.fitting_size(), "the first size to be reported")
    app.enter_line(tab, "clear; stty size")
    columns, lines = tab.view.fitting_size()
    app.wait_for_text(tab, f"{lines} {columns}")
    app.window.resize(app.window.width() - 120, app.window.height() - 90)
    app.wait(lambda: tab.view.fitting_size() != (columns, lines), "another size")
    columns, lines = tab.view.fitting_size()
    app.wait(lambda: tab.session.terminal.size() == (columns, lines), "the size to be reported")
    app.enter_line(tab, "clear; stty size")
    app.wait_for_text(tab, f"{lines} {columns}")
    assert tab.session.user == "root"
    assert app.window.windowTitle().startswith("node1 · root")
    second = app.open_terminal()
    assert second.name() == "node1 · root (2)"
    app.enter_line(second, "ls --color=always -ld / /bin/sh /bricks")
    app.wait_for_text(second, "/bricks")
    app.shot(output, "lab-terminal", app.window)
    app.shot(output, "lab-terminal-nodes")
    before = terminal_audit_entries().count(("Terminal opened", "node1"))
    assert before >= 2
    app.wait(lambda: second.running_programs() == (), "nothing to run there")
    app.window.close_tab(second)
    app.wait(lambda: terminal_audit_entries()[-1] == ("Terminal closed", "node1"), "the record of its end")
    assert "stty" not in audit_file().read_text()  # input is never logged
    assert verify_log(audit_file()).intact


def test_vi_edits_and_saves_a_file(app: TerminalApp, cluster: Lab, output: Path) -> None:
    tab = app.open_terminal()
    app.enter_line(tab, "vi /root/note.txt")
    app.wait(lambda: tab.view.frame.alternate_screen, "vi")
    QTest.keyClicks(tab.view, "ifirst line")
    QTest.keyClick(tab.view, Qt.Key.Key_Return)
    QTest.keyClicks(tab.view, "second")
    app.wait_for_text(tab, "second")
    app.shot(output, "lab-terminal-vi", app.window)
    QTest.keyClick(tab.view, Qt.Key.Key_Escape)
    pause(1200)  # vi waits to see whether the escape starts a key sequence
    app.enter_line(tab, ":wq")
    app.wait(lambda: not tab.view.frame.alternate_screen, "the end of vi")
    assert "vi /root/note.txt" in app.text(tab)  # the previous screen is restored
    assert cluster.exec(1, "cat", "/root/note.txt").stdout == "first line\nsecond\n"


def test_htop_draws_in_colour_and_quits(app: TerminalApp, output: Path) -> None:
    tab = app.open_terminal()
    app.enter_line(tab, "htop")
    app.wait(lambda: tab.view.frame.alternate_screen, "htop")
    app.wait_for_text(tab, "Load average")
    app.wait_for_text(tab, "F10")
    colours = {style.bg for line in tab.view.frame.lines for _first, _end, style in line.style_runs}
    assert len(colours) >= 2  # its header and key labels have coloured backgrounds
    app.wait(
        lambda: tab.session.processes is not None and tab.session.processes.foreground == "htop",
        "what runs to be known",
    )
    app.shot(output, "lab-terminal-htop", app.window)
    theme.apply_theme("dark")
    app.shot(output, "lab-terminal-htop-dark", app.window)
    theme.apply_theme("light")
    QTest.keyClick(tab.view, Qt.Key.Key_Q)
    app.wait(lambda: not tab.view.frame.alternate_screen, "the end of htop")
    app.wait_for_text(tab, PROMPT)


def test_ten_megabytes_of_output_and_ctrl_c(app: TerminalApp) -> None:
    tab = app.open_terminal()
    app.longest_freeze = 0.0
    app.enter_line(tab, "yes | head -c 10000000; echo DO''NE")
    app.wait_for_text(tab, "DONE", 120)
    app.assert_honest()
    print(f"longest gap {app.longest_freeze:.2f} s")
    assert len(tab.session.terminal.lines()[1]) <= SCROLLBACK_LINES + tab.view.fitting_size()[1]
    app.enter_line(tab, "clear; yes 'no end of it'")
    app.wait_for_text(tab, "no end of it\nno end of it")
    QTest.keyClick(tab.view, Qt.Key.Key_C, _CONTROL)
    app.wait_for_text(tab, f"root@{PROMPT}", 20)  # output that was in flight may still follow the "^C"
    app.enter_line(tab, "echo ended with $?")
    app.wait_for_text(tab, "ended with 130")
    app.assert_honest()


def test_banner_warns_inside_a_brick(app: TerminalApp, output: Path) -> None:
    tab = app.open_terminal()
    assert not tab.brick_warning.isVisible()
    app.enter_line(tab, "cd /bricks/d1/data/.glusterfs")
    app.wait(tab.brick_warning.isVisible, "the warning")
    assert "volume data" in tab.brick_warning.title()
    assert "/bricks/d1/data/.glusterfs" in tab.brick_warning.title()
    app.shot(output, "lab-terminal-brick", app.window)
    app.enter_line(tab, "cd")
    app.wait(lambda: not tab.brick_warning.isVisible(), "the warning to go")
    app.enter_line(tab, "(cd /bricks/d1/data && sleep 300)")  # only a child process is in the brick, not the shell
    app.wait(tab.brick_warning.isVisible, "the warning again")
    QTest.keyClick(tab.view, Qt.Key.Key_C, _CONTROL)
    app.wait(lambda: not tab.brick_warning.isVisible(), "the warning to go again")


def test_closing_asks_if_a_program_runs_and_exit_is_reported(app: TerminalApp, output: Path) -> None:
    tab = app.open_terminal()
    app.enter_line(tab, "sleep 321")
    app.wait(lambda: tab.session.processes is not None and tab.session.processes.foreground == "sleep", "what runs")
    app.window.close_tab(tab)
    confirmation = app.window.confirmation
    assert confirmation is not None
    assert "sleep is running" in confirmation.text.text()
    app.shot(output, "lab-terminal-close", confirmation)
    app.click(confirmation.cancel_button)
    assert app.window.tabs == [tab]
    QTest.keyClick(tab.view, Qt.Key.Key_C, _CONTROL)
    app.wait(lambda: tab.session.processes is not None and tab.session.processes.program_names == (), "the end of it")
    app.enter_line(tab, "exit 3")
    app.wait(lambda: tab.session.status.phase is TerminalPhase.ENDED, "the end of the shell")
    app.wait(tab.status_bar.isVisible, "the bar")
    assert tab.status_bar.banner.title().endswith("with code 3")
    app.shot(output, "lab-terminal-ended", app.window)
    app.click(tab.status_bar.reconnect_button)
    app.wait(lambda: tab.session.status.phase is TerminalPhase.OPEN, "a new shell")
    assert "exit 3" in app.text(tab)  # the text is kept
    app.wait(lambda: tab.session.processes is not None, "what runs")
    app.window.close_tab(tab)
    assert app.window.tabs == []


def test_shell_survives_unplugging_and_is_replaced_after_power_loss(
    app: TerminalApp, cluster: Lab, output: Path
) -> None:
    tab = app.open_terminal()
    app.enter_line(tab, "clear; echo shell=$$")
    app.wait_for_text(tab, "shell=")
    number = app.line_of(tab, "shell=")
    cluster.unplug(1)
    app.wait(lambda: tab.session.status.phase is TerminalPhase.UNRESPONSIVE, "silence to be reported", 30)
    app.wait(tab.status_bar.isVisible, "the bar")
    assert "has not responded since" in tab.status_bar.banner.title()
    app.shot(output, "lab-terminal-silent", app.window)
    app.enter_line(tab, "echo again=$$")
    cluster.plug(1)
    app.wait_for_text(tab, number.replace("shell", "again"), 60)  # the same shell, and the queued input has arrived
    app.wait(lambda: tab.session.status.phase is TerminalPhase.OPEN, "the bar to go")
    app.run_in_background(lambda: cluster.poweroff(1))
    app.wait(lambda: tab.session.status.phase is TerminalPhase.LOST, "the loss to be reported", 60)
    app.wait(lambda: "lost at" in tab.status_bar.banner.title(), "the bar")
    assert number in app.text(tab)
    app.shot(output, "lab-terminal-lost", app.window)
    app.run_in_background(lambda: cluster.poweron(1))
    app.wait(lambda: tab.session.status.shell_count == 2, "a new shell", 60)
    app.wait(lambda: "New shell on node1" in tab.status_bar.banner.title(), "the bar to say so")
    app.enter_line(tab, "echo third=$$")
    app.wait_for_text(tab, "third=")
    app.shot(output, "lab-terminal-again", app.window)
    app.assert_honest()


def test_password_user_and_directories_hidden_by_sudo(cluster: Lab, tmp_path: Path) -> None:
    """Only root can read the directories of root's processes, so the warning cannot work after sudo, as the manual
    says.
    """
    profile = tmp_path / "admin.toml"
    text = cluster.profile_path.read_text().replace('user = "root"', 'user = "admin"')
    profile.write_text("\n".join(line for line in text.splitlines() if not line.startswith("identity_files")))
    with on_hub(cluster.name):
        terminal_app = TerminalApp(profile, PasswordCredentials())
        try:
            tab = terminal_app.open_terminal(prompt="$")
            assert tab.session.user == "admin"
            terminal_app.wait(lambda: tab.protected_paths, "the bricks to be known")
            terminal_app.enter_line(tab, "cd /bricks/d1/data")
            terminal_app.wait(tab.brick_warning.isVisible, "the warning")
            terminal_app.enter_line(tab, "cd; sudo -k bash -c 'cd /bricks/d1/data; exec sleep 300'")
            terminal_app.wait_for_text(tab, "password for admin")
            terminal_app.enter_line(tab, ADMIN_PASSWORD)
            terminal_app.wait(lambda: "sleep" in str(tab.session.processes), "what runs as root")
            # the tab updates a moment later
            terminal_app.wait(lambda: not tab.brick_warning.isVisible(), "the end of the warning")
            QTest.keyClick(tab.view, Qt.Key.Key_C, _CONTROL)
        finally:
            terminal_app.close()


def test_read_only_profile_has_no_terminals(cluster: Lab, tmp_path: Path) -> None:
    profile = tmp_path / "looking.toml"
    text = cluster.profile_path.read_text()
    assert "read_only = false" in text
    profile.write_text(text.replace("read_only = false", "read_only = true"))
    with on_hub(cluster.name):
        terminal_app = TerminalApp(profile)
        try:
            terminal_app.page("nodes")
            terminal_app.wait(lambda: terminal_app.workspace.nodes_page.tree.select_key("node1"), "a row")
            button = terminal_app.workspace.nodes_page.buttons["terminal.open"]
            terminal_app.wait(lambda: "read-only" in button.toolTip(), "the reason")
            assert not button.isEnabled()
            terminal_app.workspace.run_action("terminal.open:node1")
            assert terminals(terminal_app.workspace).window is None
        finally:
            terminal_app.close()
