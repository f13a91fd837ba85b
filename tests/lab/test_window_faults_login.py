"""Login failures in the real window: passwords, keys, host keys and the etcd user."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from PySide6.QtWidgets import QWidget

from nasclustergui.core.job import Job
from nasclustergui.local.health_check import check_health
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.host_key_dialog import HostKeyChangedDialog, HostKeyDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.monitored_app import visible_texts
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.extended]
UNTRUSTED = "No connection to node2: a host key is not trusted"
LAB = dict(nodes=3, disks=1, disk_mb=400, etcd_auth=True)
CLOSE_TIMEOUT = 3.0  # seconds within which the window must close, whatever it is waiting for


def write_profile(cluster: Lab, folder: Path, *, user: str, keys: str = "", known_hosts: Path | None = None) -> Path:
    """Write a profile without etcd, whose prompts are tested separately."""
    lines = ['name = "office"', 'environment = "lab"', "[ssh]", f'user = "{user}"', 'config = ""', "agent = false"]
    lines += [f"identity_files = [{keys}]"] if keys else []
    lines.append(f'known_hosts = "{known_hosts or cluster.paths.known_hosts}"')
    for n in cluster.spec.numbers:
        lines += ["[[nodes]]", f'name = "node{n}"', f'host = "{cluster.address(n)}"']
    path = folder / "office.toml"
    path.write_text("\n".join(lines) + "\n")
    return path


@contextmanager
def open_window(cluster: Lab, path: Path) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow(path)
        try:
            window.wait(lambda: window.opener.workspace is not None, "the cluster's pages")
            yield window
        finally:
            window.close()


def refused_nodes(window: FullWindow) -> list[str]:
    return [
        node.name for node in window.controller.state.nodes.nodes if node.connection_state is LinkState.LOGIN_REFUSED
    ]


def test_wrong_password_is_not_retried_automatically(cluster: Lab, tmp_path: Path, output: Path) -> None:
    with open_window(cluster, write_profile(cluster, tmp_path, user="admin")) as window:
        question = window.dialog(CredentialDialog)
        assert "Password for admin on 10.77.0.1" in visible_texts(question)
        question.form.share_check.setChecked(True)
        window.type(question.field, "not-this")
        window.click(question.ok_button)
        window.wait(lambda: len(refused_nodes(window)) == 3, "all nodes refused")
        window.wait(lambda: not window.open_dialogs(), "the end of the questions")  # there is no automatic retry
        text = window.wait_alert("Login to node1 was refused")
        assert "The password for admin was rejected." in text
        assert "Reconnect to enter it again." in text
        assert "to avoid locking the account" in text
        assert "Login to node1 was refused" in visible_texts(verdict_card(window))
        window.shot(output, "fault-password")
        space = window.opener.workspace
        assert space is not None
        space.read_now()  # F5
        again = window.dialog(CredentialDialog)
        assert "The password was rejected" in visible_texts(again)
        window.shot(output, "fault-password-again", again)
        answer_all(window, "lab-admin")
        window.wait_online()


def verdict_card(window: FullWindow) -> QWidget:
    space = window.opener.workspace
    assert space is not None
    return space.overview.verdict


def answer_all(window: FullWindow, password: str) -> None:
    """Answer every prompt until the volumes have been read with sudo."""

    def answered() -> bool:
        for dialog in window.open_dialogs():
            assert isinstance(dialog, CredentialDialog)
            dialog.form.share_check.setChecked(True)
            window.type(dialog.field, password)
            window.click(dialog.ok_button)
        return window.controller.state.state_of(GLUSTER) is not None

    window.wait(answered, "the volumes, read with sudo", 120)


def test_rejected_key_is_reported(cluster: Lab, tmp_path: Path, output: Path) -> None:
    key = tmp_path / "id_other"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(key)], check=True)
    with open_window(cluster, write_profile(cluster, tmp_path, user="root", keys=f'"{key}"')) as window:
        window.wait(lambda: len(refused_nodes(window)) == 3 or window.open_dialogs(), "a refusal")
        while window.open_dialogs():
            window.dialog(CredentialDialog).reject()
            window.wait(lambda: window.open_dialogs() or len(refused_nodes(window)) == 3, "the end of the questions")
        text = window.wait_alert("Login to node2 was refused")
        assert "root" in text
        window.shot(output, "fault-key-refused")
        assert window.controller.verdict.label != "Healthy"
        assert "No data yet" in visible_texts(window.frame.status_bar) or "Connecting" in visible_texts(
            window.frame.status_bar
        )


def test_background_health_check_never_prompts_or_accepts_keys(cluster: Lab, tmp_path: Path) -> None:
    def health(profile: Path) -> tuple[str, bool]:
        with on_hub(cluster.name):
            result = check_health(profile, Job("check"))
        return result.label, result.needs_user

    assert health(cluster.profile_path) == ("Login required", True)  # for etcd
    with_key = write_profile(cluster, tmp_path, user="root", keys=f'"{cluster.ssh_key}"')
    status = cluster.hub(sys.executable, "-m", "nasclustergui", "--cluster", str(with_key), "status").stdout
    label, needs_user = health(with_key)
    assert status.startswith(f"office: {label}.")
    assert not needs_user
    hosts = tmp_path / "known_hosts"
    hosts.touch()
    untrusted = write_profile(cluster, tmp_path, user="root", keys=f'"{cluster.ssh_key}"', known_hosts=hosts)
    assert health(untrusted) == ("Host key not accepted", True)
    assert hosts.read_text() == ""
    assert health(write_profile(cluster, tmp_path, user="root")) == ("Login required", True)


def test_unknown_host_keys_must_be_verified_first(cluster: Lab, tmp_path: Path, output: Path) -> None:
    hosts = tmp_path / "known_hosts"
    hosts.write_text("")
    path = write_profile(cluster, tmp_path, user="root", keys=f'"{cluster.ssh_key}"', known_hosts=hosts)
    with open_window(cluster, path) as window:
        dialog = window.dialog(HostKeyDialog)
        window.wait(lambda: len(dialog.rows) == 3, "all three nodes")
        shown = cluster.exec(2, "ssh-keygen", "-lf", "/etc/ssh/ssh_host_ed25519_key.pub").stdout.split()[1]
        assert shown in visible_texts(dialog)
        window.shot(output, "fault-host-keys", dialog)
        window.click(dialog.cancel_button)
        text = window.wait_alert(UNTRUSTED)
        assert "the host key of 10.77.0.12 is unknown" in text.replace("The host key", "the host key")
        assert "Compare SHA256:" in text
        assert hosts.read_text() == ""
        space = window.opener.workspace
        assert space is not None
        space.read_now()  # F5 prompts again
        dialog = window.dialog(HostKeyDialog)
        window.wait(lambda: len(dialog.rows) == 3, "all three nodes")
        window.click(dialog.all_check)
        window.click(dialog.accept_button)
        window.wait_online()


def test_changed_host_key_blocks_the_connection(cluster: Lab, tmp_path: Path, output: Path) -> None:
    hosts = tmp_path / "known_hosts"
    right = cluster.paths.known_hosts.read_text()
    other = tmp_path / "stranger"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(other)], check=True)
    kind, key = other.with_suffix(".pub").read_text().split()[:2]
    address = cluster.address(2)
    lines = [line for line in right.splitlines() if address not in line.split()[0].split(",")]
    hosts.write_text("\n".join([*lines, f"{address} {kind} {key}"]) + "\n")
    path = write_profile(cluster, tmp_path, user="root", keys=f'"{cluster.ssh_key}"', known_hosts=hosts)
    with open_window(cluster, path) as window:
        dialog = window.dialog(HostKeyChangedDialog)
        text = visible_texts(dialog)
        assert "node2" in text
        assert "ssh-keygen -R 10.77.0.12 -f" in text
        assert not any("ccept" in text for text in text.splitlines() if len(text) < 30)  # no button accepts the key
        window.shot(output, "fault-host-key-changed", dialog)
        window.click(dialog.close_button)
        text = window.wait_alert(UNTRUSTED)
        assert "host key" in text
        window.wait(lambda: window.controller.state.state_of(GLUSTER) is not None, "the other nodes to be asked")
        assert refused_nodes(window) == ["node2"]
        assert UNTRUSTED in visible_texts(window.frame.status_bar)
        window.shot(output, "fault-host-key-alert")
        hosts.write_text(right)
        space = window.opener.workspace
        assert space is not None
        space.run_action("nodes.connect:node2")
        window.wait_online()


def test_etcd_rejects_a_wrong_password(cluster: Lab, tmp_path: Path, output: Path) -> None:
    with open_window(cluster, cluster.profile_path) as window:
        question = window.dialog(CredentialDialog)
        assert "Password for etcd user nasadmin" in visible_texts(question)
        window.type(question.field, "wrong")
        window.click(question.ok_button)
        text = window.wait_alert("etcd login failed")
        assert "etcd rejected the user nasadmin with this password." in text
        assert "You will be prompted for the password again at the next refresh" in text
        window.shot(output, "fault-etcd-password")
        assert window.controller.verdict.label == "Warning"
        assert window.opener.workspace is not None
        window.click(window.opener.workspace.alerts.action_button)  # Refresh
        question = window.dialog(CredentialDialog)
        assert "The password was rejected" in visible_texts(question)
        window.type(question.field, "lab-nasadmin")
        window.click(question.ok_button)
        window.wait(lambda: not window.controller.problems and window.controller.state.state_of(ETCD), "all to be well")
        assert len(window.controller.state.state_of(ETCD).registrations) == 3  # type: ignore[union-attr]


def test_window_with_open_prompt_closes_at_once(cluster: Lab, tmp_path: Path) -> None:
    with on_hub(cluster.name):
        window = FullWindow(write_profile(cluster, tmp_path, user="admin"))
        window.dialog(CredentialDialog)
        assert window.close() < CLOSE_TIMEOUT
