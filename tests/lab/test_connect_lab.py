"""The login dialogs against a real sshd, sudo and etcd."""

import shlex
import subprocess
import threading
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QApplication, QFileDialog, QPushButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import HostKeyChanged, LoginRefused, NasError, SudoRefused
from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.local import profiles
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.node import run_checked
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.ui.widgets.parts import CopyableLine
from nasclustergui.window.connect.dialog import ConnectDialog, ConnectStep
from nasclustergui.window.connection_test import connection_tester
from nasclustergui.window.credential_prompts import CredentialDialog, CredentialPrompter
from nasclustergui.window.host_key_dialog import HostKeyPrompter
from nasclustergui.window.profile_dialog import ProfileDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, disk_mb=300)
TIMEOUT_MS = 60_000  # ms
HOST_KEY = "/etc/ssh/ssh_host_ed25519_key"
UNUSED_ADDRESS = "10.77.0.99"


class SimulatedUser:
    """A simulated user who answers the window's prompts from the lab's hub."""

    def __init__(self, qtbot: QtBot, qapp: QApplication) -> None:
        style.install_style(qapp)
        theme.apply_theme("light")
        self.qtbot = qtbot
        self.window = QWidget()
        qtbot.addWidget(self.window)
        self.window.show()
        self.jobs = JobRunner()
        self.asker = CredentialPrompter(self.window)
        self.links: list[SshNodes] = []
        self.dialogs: HostKeyPrompter | None = None

    def connect(self, profile: Profile) -> SshNodes:
        """Connect to the profile's nodes, with prompts going to this user."""
        asks = self.asker.for_cluster(profile)
        nodes = SshNodes(profile, StoreOrPromptCredentials(SecretStore(lambda: None), asks))
        self.links.append(nodes)
        self.dialogs = HostKeyPrompter(nodes, profile, self.jobs, self.window)
        self.dialogs.start()
        nodes.connect_all()
        return nodes

    def wait(self, until: Callable[[], object]) -> None:
        self.qtbot.waitUntil(lambda: bool(until()), timeout=TIMEOUT_MS)

    def wait_for_prompt(self, text: str, again: bool = False) -> CredentialDialog:
        """Wait for the prompt that contains `text`, and return its dialog."""
        asker = self.asker
        self.wait(lambda: asker.dialog is not None and text in asker.dialog.prompt.text)
        assert asker.dialog is not None
        assert asker.dialog.prompt.is_retry is again
        return asker.dialog

    def answer(self, text: str, secret: str, again: bool = False) -> None:
        dialog = self.wait_for_prompt(text, again)
        self.qtbot.keyClicks(dialog.field, secret)
        self.qtbot.mouseClick(dialog.ok_button, Qt.MouseButton.LeftButton)

    def online(self, nodes: SshNodes) -> None:
        self.wait(lambda: all(nodes.link_info(name).state is LinkState.ONLINE for name in nodes))

    def wait_refused(self, nodes: SshNodes, name: str) -> NasError:
        """Wait until the node's login has failed, and return the error."""
        self.wait(lambda: nodes.link_info(name).state is LinkState.LOGIN_REFUSED)
        error = nodes.link_info(name).error
        assert error is not None
        return error

    def close(self) -> None:
        self.asker.close()
        if self.dialogs is not None:
            self.dialogs.close()
        for nodes in self.links:
            nodes.close()
        assert self.jobs.close()


@pytest.fixture
def person(qtbot: QtBot, qapp: QApplication, cluster: Lab) -> Iterator[SimulatedUser]:
    with on_hub(cluster.name):
        made = SimulatedUser(qtbot, qapp)
        yield made
        made.close()


@pytest.fixture
def hosts(cluster: Lab, tmp_path: Path) -> Path:
    """A known_hosts file that contains all nodes."""
    file = tmp_path / "known_hosts"
    file.write_text(cluster.paths.known_hosts.read_text())
    return file


def make_profile(cluster: Lab, hosts: Path, user: str, key: Path | None, nodes: int = 1) -> Profile:
    machines = tuple(NodeProfile(f"node{n}", cluster.address(n)) for n in range(1, nodes + 1))
    keys = (str(key),) if key else ("/nonexistent/key",)
    return Profile("office", machines, ssh=SshDefaults(user, 0, keys, str(hosts), "", agent=False))


class BackgroundCommand:
    """Runs a command in a worker thread, like a job."""

    def __init__(self, nodes: SshNodes, *argv: str, root: bool = True) -> None:
        self.result: Result | None = None
        self.error: NasError | None = None
        self.ended = threading.Event()
        self._work = lambda: run_checked(nodes["node1"], Command(argv, needs_root=root))
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        try:
            self.result = self._work()
        except NasError as error:
            self.error = error
        self.ended.set()


def test_wrong_password_then_correct_password(person: SimulatedUser, cluster: Lab, hosts: Path) -> None:
    nodes = person.connect(make_profile(cluster, hosts, "admin", None))
    person.answer("Password for admin on 10.77.0.11", "not-this")
    error = person.wait_refused(nodes, "node1")
    assert isinstance(error, LoginRefused)
    assert "the password for admin was rejected" in str(error)
    assert "to avoid locking the account" in error.hint
    assert person.asker.dialog is None
    nodes.retry_now("node1")
    person.answer("Password for admin on 10.77.0.11", "lab-admin", again=True)
    person.online(nodes)
    task = BackgroundCommand(nodes, "id", "-un", root=False)
    person.wait(task.ended.is_set)
    assert task.result is not None
    assert task.result.stdout == "admin\n"


def test_key_with_a_passphrase(person: SimulatedUser, cluster: Lab, hosts: Path, tmp_path: Path) -> None:
    key = tmp_path / "id_locked"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "open sesame", "-f", str(key)], check=True)
    public = key.with_suffix(".pub").read_text().strip()
    cluster.sh(1, f"echo {shlex.quote(public)} >> /root/.ssh/authorized_keys")
    nodes = person.connect(make_profile(cluster, hosts, "root", key))
    person.answer(f"Passphrase for the key {key}", "close sesame")
    person.wait_for_prompt("Password for root on 10.77.0.11").reject()  # the server also offers password login
    error = person.wait_refused(nodes, "node1")
    assert str(key) in str(error)
    nodes.retry_now("node1")
    person.answer(f"Passphrase for the key {key}", "open sesame", again=True)
    person.online(nodes)


def test_unknown_host_keys_are_accepted_once(person: SimulatedUser, cluster: Lab, tmp_path: Path) -> None:
    hosts = tmp_path / "empty_known_hosts"
    named = make_profile(cluster, hosts, "root", cluster.ssh_key, nodes=2)
    nodes = person.connect(named)
    dialogs = person.dialogs
    assert dialogs is not None
    person.wait(lambda: dialogs.unknown_keys_dialog is not None and len(dialogs.unknown_keys_dialog.rows) == 2)
    assert dialogs.unknown_keys_dialog is not None
    for n, shown in enumerate(dialogs.unknown_keys_dialog.rows, 1):
        said = cluster.exec(n, "ssh-keygen", "-lf", f"{HOST_KEY}.pub").stdout.split()[1]
        assert {row.error.node: row.error.fingerprint for row in dialogs.unknown_keys_dialog.rows}[f"node{n}"] == said
        shown.check.click()
    assert not hosts.exists()
    person.qtbot.mouseClick(dialogs.unknown_keys_dialog.accept_button, Qt.MouseButton.LeftButton)
    person.online(nodes)
    assert hosts.read_text().count("ssh-ed25519") == 2
    later = person.connect(named)
    person.online(later)
    assert person.dialogs is not None
    assert person.dialogs.unknown_keys_dialog is None


@pytest.fixture
def reinstalled(cluster: Lab) -> Iterator[str]:
    """Give node 1 a new host key, and yield its fingerprint."""
    cluster.sh(1, f"mkdir /root/keys && mv {HOST_KEY} {HOST_KEY}.pub /root/keys/")
    cluster.sh(1, f"ssh-keygen -q -t ed25519 -N '' -f {HOST_KEY} && systemctl restart ssh")
    try:
        yield cluster.exec(1, "ssh-keygen", "-lf", f"{HOST_KEY}.pub").stdout.split()[1]
    finally:
        cluster.sh(1, f"mv /root/keys/* {HOST_KEY.rpartition('/')[0]}/ && rmdir /root/keys && systemctl restart ssh")


def test_changed_host_key_blocks_until_the_old_one_is_removed(
    person: SimulatedUser, cluster: Lab, hosts: Path, reinstalled: str, output: Path
) -> None:
    nodes = person.connect(make_profile(cluster, hosts, "root", cluster.ssh_key))
    dialogs = person.dialogs
    assert dialogs is not None
    person.wait(lambda: dialogs.changed_key_dialog is not None)
    assert dialogs.changed_key_dialog is not None
    error = dialogs.changed_key_dialog.error
    assert isinstance(error, HostKeyChanged)
    assert str(error) == "node1: the host key of 10.77.0.11 has changed, so the connection was refused"
    assert error.presented_fingerprint == reinstalled
    assert not any("ccept" in button.text() for button in dialogs.changed_key_dialog.findChildren(QPushButton))
    assert dialogs.changed_key_dialog.grab().save(str(output / "dialog-lab-changed.png"))
    task = BackgroundCommand(nodes, "true")
    person.wait(task.ended.is_set)
    assert isinstance(task.error, HostKeyChanged)
    command = next(
        line.text() for line in dialogs.changed_key_dialog.findChildren(CopyableLine) if "ssh-keygen -R" in line.text()
    )
    # run the command exactly as the dialog shows it
    subprocess.run(shlex.split(command), check=True, capture_output=True)
    person.qtbot.mouseClick(dialogs.changed_key_dialog.retry_button, Qt.MouseButton.LeftButton)
    person.wait(lambda: dialogs.unknown_keys_dialog is not None)
    assert dialogs.unknown_keys_dialog is not None
    assert [shown.error.fingerprint for shown in dialogs.unknown_keys_dialog.rows] == [reinstalled]
    person.qtbot.mouseClick(dialogs.unknown_keys_dialog.accept_button, Qt.MouseButton.LeftButton)
    person.online(nodes)


def test_wrong_sudo_password_then_correct_password(person: SimulatedUser, cluster: Lab, hosts: Path) -> None:
    nodes = person.connect(make_profile(cluster, hosts, "admin", cluster.ssh_key))
    task = BackgroundCommand(nodes, "gluster", "pool", "list")
    person.answer("sudo password for admin on 10.77.0.11", "not-this")
    person.wait(task.ended.is_set)
    assert isinstance(task.error, SudoRefused)
    assert "the sudo password for admin was rejected" in str(task.error)
    nodes.retry_now("node1")
    task = BackgroundCommand(nodes, "gluster", "pool", "list")
    person.answer("sudo password for admin on 10.77.0.11", "lab-admin", again=True)
    person.wait(task.ended.is_set)
    assert task.result is not None
    assert task.result.stdout.count("Connected") == 3
    later = BackgroundCommand(nodes, "gluster", "pool", "list")  # no second prompt
    person.wait(later.ended.is_set)
    assert later.error is None


def test_profile_is_imported_tested_and_saved(
    person: SimulatedUser, cluster: Lab, monkeypatch: pytest.MonkeyPatch, output: Path
) -> None:
    named = profiles.load_profile(cluster.profile_path)
    tester = connection_tester(person.asker, SecretStore())
    dialog = ProfileDialog(person.jobs, tester, parent=person.window)
    dialog.open()
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_args: (str(cluster.profile_path), ""))
    person.qtbot.mouseClick(dialog.import_button, Qt.MouseButton.LeftButton)
    person.wait(lambda: dialog.form.profile().name == named.name)
    dialog.form.nodes_form.model.append([NodeProfile("spare", UNUSED_ADDRESS)])
    cluster.unplug(3)
    try:
        person.qtbot.mouseClick(dialog.test_button, Qt.MouseButton.LeftButton)
        test = dialog.test_dialog
        person.wait(test.retry_button.isVisible)  # finished and displayed
        said = {name: (row.badge.label, row.text.text()) for name, row in test.rows.items()}
        person.qtbot.wait(100)  # let the last results be laid out
        assert test.grab().save(str(output / "dialog-lab-test.png"))
    finally:
        cluster.plug(3)
    assert said["node1"] == ("Reachable", "Host name node1, root access confirmed.")
    assert said["node3"][0] == said["spare"][0] == "Not responding"
    assert UNUSED_ADDRESS in said["spare"][1]
    assert test.rows["spare"].hint.text() != ""
    assert said["service:etcd"][0] in ("Reachable", "Degraded")
    assert "members online" in said["service:etcd"][1]
    person.qtbot.mouseClick(test.close_button, Qt.MouseButton.LeftButton)
    with person.qtbot.waitSignal(dialog.saved) as saved:
        person.qtbot.mouseClick(dialog.save_button, Qt.MouseButton.LeftButton)
    assert saved.args[1] == replace(named, nodes=(*named.nodes, NodeProfile("spare", UNUSED_ADDRESS)))


@pytest.fixture
def start_page(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow()
        yield window
        window.close()


def click_when_offered(window: FullWindow, dialog: ConnectDialog, text: str) -> None:
    window.wait(lambda: dialog.next_button.text() == text and dialog.next_button.isEnabled(), text, 120)
    assert window.open_dialogs() == [dialog]
    window.click(dialog.next_button)


def test_cluster_is_connected_from_one_address_in_four_clicks(
    start_page: FullWindow, cluster: Lab, output: Path
) -> None:
    window = start_page
    window.click(window.opener.welcome.new_button)
    dialog = window.dialog(ConnectDialog)
    window.type(dialog.address_step.address, f" ssh://admin@{cluster.address(2)}:22 ")
    window.type(dialog.address_step.password, "lab-admin")
    click_when_offered(window, dialog, "Connect")
    click_when_offered(window, dialog, "Accept key")
    window.wait(lambda: dialog.step is ConnectStep.RESULT, "the result", 120)
    expected = {cluster.address(n): cluster.exec(n, "ssh-keygen", "-lf", f"{HOST_KEY}.pub").stdout for n in (1, 3)}
    shown = {key.host: key.fingerprint for key in dialog.key_list.selected_keys()}
    assert shown == {host: line.split()[1] for host, line in expected.items()}
    assert "etcd requires a client certificate" in window.describe()
    window.shot(output, "lab-connect-found", dialog)
    dialog.scroll_area.ensureWidgetVisible(dialog.key_list.rows[-1])
    click_when_offered(window, dialog, "Accept 2 keys and open")
    window.wait(lambda: window.opener.workspace is not None, "the cluster", 120)
    window.wait_online()
    assert window.clicks == 4
    assert window.open_dialogs() == []
    assert sorted(window.opener.workspace.session.nodes) == ["node1", "node2", "node3"]
    assert "certificate" in window.wait_alert("etcd")
    window.shot(output, "lab-connect-opened")


def test_cluster_is_connected_while_a_node_is_down(start_page: FullWindow, cluster: Lab, output: Path) -> None:
    window = start_page
    window.click(window.opener.welcome.new_button)
    dialog = window.dialog(ConnectDialog)
    window.type(dialog.address_step.key.edit, str(cluster.ssh_key))
    cluster.unplug(3)
    try:
        window.type(dialog.address_step.address, cluster.address(3))
        click_when_offered(window, dialog, "Connect")
        window.wait(dialog.address_step.error_banner.isVisible, "the error")
        assert cluster.address(3) in dialog.address_step.error_banner.title()
        window.type(dialog.address_step.address, cluster.address(1))
        click_when_offered(window, dialog, "Connect")
        click_when_offered(window, dialog, "Accept key")
        window.wait(lambda: dialog.step is ConnectStep.RESULT, "the result", 120)
        assert "The node is added anyway" in window.describe()
        window.shot(output, "lab-connect-node-down", dialog)
        dialog.scroll_area.ensureWidgetVisible(dialog.key_list.rows[-1])
        click_when_offered(window, dialog, "Accept key and open")
        window.wait(lambda: window.opener.workspace is not None, "the cluster", 120)
    finally:
        cluster.plug(3)
    hosts = sorted(node.host for node in window.opener.workspace.session.profile.nodes)
    assert hosts == [cluster.address(n) for n in (1, 2, 3)]


def test_closing_the_window_releases_waiting_threads(person: SimulatedUser, cluster: Lab, hosts: Path) -> None:
    nodes = person.connect(make_profile(cluster, hosts, "admin", None, nodes=3))
    task = BackgroundCommand(nodes, "true")
    person.wait_for_prompt("Password for admin")
    person.asker.close()
    person.wait(task.ended.is_set)
    assert isinstance(task.error, LoginRefused)
