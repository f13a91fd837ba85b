"""Connecting from one address, against in-process SSH servers."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import paramiko
import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QDialog, QPushButton
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Environment, NodeProfile, Profile, SshDefaults
from nasclustergui.local import profiles
from nasclustergui.local.paths import clusters_dir
from nasclustergui.machines.daemons.detection import ServiceDetection
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.ui.widgets.parts import CopyableLine, Label
from nasclustergui.window.connect.dialog import ConnectDialog, ConnectStep
from nasclustergui.window.controller import ClusterController
from nasclustergui.window.profile_dialog import ProfileDialog
from tests.gui.connect_scenes import connect_dialogs
from tests.gui.demo_window import DrivenWindow, demo_window
from tests.gui.walk import visible_widgets
from tests.gui.window.test_host_key_dialog import changed_key
from tests.support.discoverable_cluster import PASSWORD, DiscoverableCluster
from tests.support.ssh_server import HOST_KEYS, FakeSshd

pytestmark = pytest.mark.extended

ETCD_WITH_TLS = ServiceDetection(settings={"endpoints": "https://127.0.0.1:2379", "ca_file": "/etc/etcd/ca.crt"})


class Connecting:
    """Operates the connect dialog, and fails if another dialog opens on top of it."""

    def __init__(self, window: DrivenWindow) -> None:
        assert window.opener.welcome is not None
        self.window = window
        window.click(window.opener.welcome.new_button)
        self.dialog = window.shown(ConnectDialog)
        self.form = self.dialog.address_step

    def submit(self, address: str, password: str = PASSWORD) -> None:
        self.form.address.setText(address)
        self.form.password.setText(password)
        self.window.click(self.dialog.next_button)

    def reach(self, step: ConnectStep) -> str:
        """Wait for a step and return its texts."""
        self.window.wait(lambda: self.dialog.step is not ConnectStep.WORKING)
        QApplication.processEvents()
        texts = "\n".join(label.text() for label in visible_widgets(self.dialog, Label))
        assert self.dialog.step is step, texts
        windows = QApplication.topLevelWidgets()
        assert [each for each in windows if isinstance(each, QDialog) and each.isVisible()] == [self.dialog]
        return texts

    def go_on(self) -> None:
        self.window.wait(self.dialog.next_button.isEnabled)
        self.window.click(self.dialog.next_button)

    def answer(self, prompt: str, secret: str) -> None:
        assert prompt in self.reach(ConnectStep.PROMPT)
        QTest.keyClicks(self.dialog.focusWidget(), secret)
        QTest.keyClick(self.dialog.focusWidget(), Qt.Key.Key_Return)

    def opened_profile(self) -> Profile:
        self.window.wait(lambda: self.window.opener.workspace is not None)
        return self.window.workspace.session.profile


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Iterator[DiscoverableCluster]:
    with closing(DiscoverableCluster(monkeypatch)) as made:
        yield made


@pytest.fixture
def window(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> Iterator[DrivenWindow]:
    monkeypatch.setattr(QApplication, "quit", lambda: None)
    monkeypatch.setattr(ClusterController, "start", Mock())  # The servers cannot answer an open cluster's queries.
    with demo_window(qtbot, recording="") as driven:
        yield driven


@pytest.fixture
def user(window: DrivenWindow) -> Connecting:
    return Connecting(window)


def test_unknown_cluster_is_connected_in_four_clicks(user: Connecting, cluster: DiscoverableCluster) -> None:
    for server in cluster.servers:
        server.sudo_password = PASSWORD
    user.submit(f"  ssh://admin@{cluster.address}/ ")
    user.reach(ConnectStep.UNKNOWN_KEY)
    expected = fingerprint(HOST_KEYS["one"].asbytes())
    assert expected in [line.text() for line in visible_widgets(user.dialog, CopyableLine)]
    assert (cluster.trusted_hosts(), cluster.servers[0].logins) == ([], [])
    user.go_on()
    texts = user.reach(ConnectStep.RESULT)
    assert "Found 3 nodes" in texts
    assert "GlusterFS" in texts
    assert (cluster.trusted_hosts(), cluster.servers[1].logins) == (["127.0.0.1"], [])
    assert user.dialog.next_button.text() == "Accept 2 keys and open"
    user.go_on()
    profile = user.opened_profile()
    assert user.window.clicks == 4
    assert [(node.name, node.host) for node in profile.nodes] == [(f"nas{n}", f"127.0.0.{n}") for n in (1, 2, 3)]
    assert (profile.name, profile.environment, profile.ssh.user) == ("nas1-cluster", Environment.PROD, "admin")
    assert cluster.trusted_hosts() == ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
    assert PASSWORD not in (clusters_dir() / "nas1-cluster.toml").read_text()


def test_neither_enter_nor_a_double_click_accepts_a_key(user: Connecting, cluster: DiscoverableCluster) -> None:
    user.submit(cluster.address)
    user.reach(ConnectStep.UNKNOWN_KEY)
    user.window.wait(user.dialog.next_button.isEnabled)
    for key in (Qt.Key.Key_Return, Qt.Key.Key_Space):
        QTest.keyClick(user.dialog.focusWidget(), key)
    QTest.mouseDClick(user.dialog.next_button, Qt.MouseButton.LeftButton)
    assert not user.dialog.next_button.isDown()
    user.reach(ConnectStep.UNKNOWN_KEY)
    assert cluster.trusted_hosts() == []


def test_keys_cannot_be_accepted_before_the_last_is_shown(user: Connecting, monkeypatch: pytest.MonkeyPatch) -> None:
    with closing(DiscoverableCluster(monkeypatch, size=9)) as cluster:
        cluster.trust(cluster.servers[0])
        user.submit(cluster.address)
        assert "Scroll down to see all fingerprints" in user.reach(ConnectStep.RESULT)
        assert not user.dialog.next_button.isEnabled()
        scroll_bar = user.dialog.scroll_area.verticalScrollBar()
        scroll_bar.setValue(scroll_bar.maximum())
        user.go_on()
        assert len(user.opened_profile().nodes) == 9


def test_deselected_key_is_not_trusted(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(cluster.servers[0])
    user.submit(cluster.address)
    user.reach(ConnectStep.RESULT)
    user.dialog.key_list.rows[1].check.click()
    assert user.dialog.next_button.text() == "Accept key and open"
    user.go_on()
    assert len(user.opened_profile().nodes) == 3
    assert cluster.trusted_hosts() == ["127.0.0.1", "127.0.0.2"]
    assert cluster.servers[2].logins == []


def test_key_of_a_node_found_later_is_shown_too(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(cluster.servers[0])
    cluster.peers[1] = [2]
    user.submit(cluster.address)
    assert "Found 2 nodes" in user.reach(ConnectStep.RESULT)
    user.go_on()
    assert "Found 3 nodes" in user.reach(ConnectStep.RESULT)
    assert [key.node for key in user.dialog.key_list.selected_keys()] == ["127.0.0.3"]
    assert profiles.list_profiles() == ()


def test_changed_key_is_refused(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(*cluster.servers)
    cluster.servers[0].host_key = HOST_KEYS["other"]
    user.submit(cluster.address)
    for _attempt in range(2):
        assert "has changed, so the connection was refused" in user.reach(ConnectStep.CHANGED_KEY)
        assert not any("ccept" in each.text() for each in visible_widgets(user.dialog, QPushButton))
        user.go_on()
    user.reach(ConnectStep.CHANGED_KEY)
    assert cluster.servers[0].logins == []


def test_discovered_nodes_may_be_down_or_have_changed_keys(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(*cluster.servers)
    cluster.servers[1].refuse()
    cluster.servers[2].host_key = HOST_KEYS["other"]
    user.submit(cluster.address)
    texts = user.reach(ConnectStep.RESULT)
    assert "Nothing is listening on 127.0.0.2" in texts
    assert "has changed, so the connection was refused" in texts
    user.go_on()
    assert len(user.opened_profile().nodes) == 3
    assert cluster.servers[2].logins == []


def test_wrong_password_is_sent_once_and_to_one_node(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(*cluster.servers)
    user.submit(cluster.address, password="wrong")
    assert "The password for root was rejected" in user.reach(ConnectStep.ADDRESS)
    assert [server.logins for server in cluster.servers] == [["root"], [], []]
    assert user.dialog.focusWidget() is user.form.password
    assert user.form.password.text() == ""
    user.submit(cluster.address)
    user.reach(ConnectStep.RESULT)


def test_login_that_fails_after_accepting_a_key_is_shown(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(cluster.servers[0])
    cluster.servers[2].password = "another"
    user.submit(cluster.address)
    user.reach(ConnectStep.RESULT)
    user.go_on()
    assert "The password for root was rejected" in user.reach(ConnectStep.RESULT)
    assert cluster.servers[2].logins == ["root"]
    assert profiles.list_profiles() == ()


def test_passphrase_and_sudo_password_are_asked_inline(
    user: Connecting, cluster: DiscoverableCluster, tmp_path: Path
) -> None:
    key = paramiko.ECDSAKey.generate()
    key.write_private_key_file(str(tmp_path / "key"), password="open sesame")
    for server in cluster.servers:
        server.authorized.add(key.asbytes())
        server.sudo_password = "for sudo"
    cluster.trust(*cluster.servers)
    user.form.user.setText("admin")
    user.form.key.edit.setText(str(tmp_path / "key"))
    user.submit(cluster.address, password="")
    user.answer("Passphrase for the key", "open sesame")
    user.answer("sudo password for admin on 127.0.0.1", "for sudo")
    assert "The node is added anyway" not in user.reach(ConnectStep.RESULT)
    user.go_on()
    assert user.opened_profile().ssh.identity_files == (str(tmp_path / "key"),)


def test_jump_host_does_not_get_the_entered_password(user: Connecting, cluster: DiscoverableCluster) -> None:
    jump_host = FakeSshd(address=("127.0.0.20", 0), password="for the jump host")
    try:
        cluster.trust(jump_host, *cluster.servers)
        user.submit(f"ssh -J root@127.0.0.20:{jump_host.port} -p {cluster.servers[0].port} 127.0.0.1")
        user.reach(ConnectStep.PROMPT)
        assert jump_host.logins == []
        user.answer("Password for root on 127.0.0.20", "for the jump host")
        assert "Found 3 nodes" in user.reach(ConnectStep.RESULT)
    finally:
        jump_host.stop()


def test_alias_from_the_ssh_configuration(window: DrivenWindow, cluster: DiscoverableCluster) -> None:
    config = Path.home() / ".ssh" / "config"
    config.parent.mkdir()
    config.write_text(f"Host office\n HostName 127.0.0.1\n Port {cluster.servers[0].port}\n User admin\n")
    cluster.trust(*cluster.servers)
    user = Connecting(window)
    window.wait(lambda: user.form.address.completer().model().stringList() == ["office"])
    user.submit("office")
    user.reach(ConnectStep.RESULT)
    user.go_on()
    assert [node.host for node in user.opened_profile().nodes] == ["office", "127.0.0.2", "127.0.0.3"]
    assert cluster.servers[2].logins == ["admin"]


def test_invalid_input_is_marked_at_its_field(user: Connecting) -> None:
    user.submit("")
    assert user.form.fields["address"].error_text == "Enter the address of a node."
    user.submit("nas1; reboot")
    assert "is not a valid host" in user.form.fields["address"].error_text
    user.form.key.edit.setText("id_rsa")
    user.submit("nas1")
    assert "is a relative path" in user.form.key.error_text
    user.reach(ConnectStep.ADDRESS)


def test_unreachable_cluster_can_be_entered_manually(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.servers[0].refuse()
    user.submit(f"admin@{cluster.address}")
    assert "Nothing is listening on 127.0.0.1" in user.reach(ConnectStep.ADDRESS)
    user.window.click(user.dialog.settings_button)
    settings = user.window.shown(ProfileDialog)
    QTest.keyClicks(settings.focusWidget(), "offline")
    user.window.click(settings.save_button)
    profile = user.opened_profile()
    assert (profile.name, profile.ssh.user, profile.nodes[0].port) == ("offline", "admin", cluster.servers[0].port)


def test_missing_certificate_leads_to_its_section_of_the_settings(
    user: Connecting, cluster: DiscoverableCluster
) -> None:
    cluster.trust(*cluster.servers)
    cluster.detections[1] = {"etcd": ETCD_WITH_TLS}
    user.submit(cluster.address)
    texts = user.reach(ConnectStep.RESULT)
    assert "is /etc/etcd/ca.crt on nas1" in texts
    assert "Cluster → Cluster settings" in texts
    assert user.dialog.next_button.isEnabled()
    user.window.click(user.dialog.settings_button)
    settings = user.window.shown(ProfileDialog)
    assert settings.form.section_list.currentIndex().data() == "etcd"
    assert len(settings.form.profile().nodes) == 3
    assert settings.has_changes()


def test_note_found_after_the_last_click_is_not_lost(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(cluster.servers[0])
    cluster.detections[2] = {"etcd": ETCD_WITH_TLS}
    user.submit(cluster.address)
    user.reach(ConnectStep.RESULT)
    user.go_on()
    user.opened_profile()
    assert "is /etc/etcd/ca.crt on nas2" in user.window.window.toasts.visible_toasts[-1].text
    user.window.click_button("Cluster settings…")
    assert user.window.shown(ProfileDialog).form.section_list.currentIndex().data() == "etcd"


@pytest.mark.parametrize("saves_again", [False, True])
def test_saved_cluster_is_recognised_from_another_node(
    window: DrivenWindow, cluster: DiscoverableCluster, saves_again: bool
) -> None:
    saved = Profile("nas1-cluster", (NodeProfile("b", "127.0.0.2"),), ssh=SshDefaults(port=cluster.servers[0].port))
    path = profiles.save_profile(saved)
    cluster.trust(*cluster.servers)
    user = Connecting(window)
    user.form.address.setText(cluster.address.replace(".1:", ".2:"))
    window.wait(user.dialog.saved_banner.isVisible)
    user.submit(cluster.address)
    assert "127.0.0.2 is a node of the saved cluster nas1-cluster" in user.reach(ConnectStep.RESULT)
    window.click_button("Save as a new cluster" if saves_again else "Open saved cluster", user.dialog)
    assert user.opened_profile().name == ("nas1-cluster-2" if saves_again else "nas1-cluster")
    assert profiles.load_profile(path) == saved


@pytest.mark.parametrize("step", [ConnectStep.UNKNOWN_KEY, ConnectStep.PROMPT, ConnectStep.RESULT])
def test_closing_halfway_saves_nothing(user: Connecting, cluster: DiscoverableCluster, step: ConnectStep) -> None:
    if step is not ConnectStep.UNKNOWN_KEY:
        cluster.trust(cluster.servers[0])
    trusted = cluster.trusted_hosts()
    user.submit(cluster.address, password="" if step is ConnectStep.PROMPT else PASSWORD)
    user.reach(step)
    QTest.keyClick(user.dialog, Qt.Key.Key_Escape)
    user.window.wait(lambda: not any(transport.is_active() for transport in cluster.servers[0].transports))
    assert (profiles.list_profiles(), cluster.trusted_hosts()) == ((), trusted)
    assert user.window.opener.workspace is None


@pytest.mark.parametrize("is_mute", [False, True])
def test_back_abandons_the_attempt(user: Connecting, cluster: DiscoverableCluster, is_mute: bool) -> None:
    cluster.trust(*cluster.servers)
    cluster.servers[0].mute = is_mute
    user.submit(cluster.address, password="")
    user.window.wait(lambda: cluster.servers[0].accepted if is_mute else user.dialog.prompt_step)
    user.window.click(user.dialog.back_button)
    user.reach(ConnectStep.ADDRESS)
    cluster.servers[0].mute = False
    user.submit(cluster.address, password="")
    user.answer("Password for root on 127.0.0.1", PASSWORD)
    user.reach(ConnectStep.RESULT)


def test_dialog_stays_open_if_saving_fails(user: Connecting, cluster: DiscoverableCluster) -> None:
    cluster.trust(*cluster.servers)
    clusters_dir().write_text("")
    user.submit(cluster.address)
    user.reach(ConnectStep.RESULT)
    user.go_on()
    user.window.wait(user.dialog.save_error_banner.isVisible)
    clusters_dir().unlink()
    user.go_on()
    assert user.opened_profile().name == "nas1-cluster"


def test_screenshots(window: DrivenWindow, tmp_path: Path, output: Path) -> None:
    for dialog in connect_dialogs(window.window, window.opener.jobs, changed_key(tmp_path)):
        dialog.open()
        window.wait(lambda dialog=dialog: "Scroll" not in dialog.note.text())
        assert dialog.grab().save(str(output / f"dialog-connect-{dialog.objectName()}.png"))
        dialog.reject()
