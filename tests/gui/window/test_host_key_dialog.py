"""The dialogs for unknown and changed host keys."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QApplication, QDialog, QPushButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.remote.ssh.host_keys import HostKeys, fingerprint_command
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import CopyableLine
from nasclustergui.window.host_key_dialog import (
    HostKeyChangedDialog,
    HostKeyDialog,
    HostKeyPrompter,
    remove_key_command,
)

PROFILE = Profile("fra-storage", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
FINGERPRINT = "YQm0VrXhAGLZ0c7b9xkKfD2QpJ4sN6tRuW8yE1iO3{:02}"


def unknown_key(n: int, key_type: str = "ssh-ed25519", mark: int = 0) -> HostKeyUnknown:
    return HostKeyUnknown(f"node{n}", f"10.0.0.{n}", key_type, "SHA256:" + FINGERPRINT.format(mark or n), "AAAA")


def changed_key(tmp_path: Path) -> HostKeyChanged:
    file = tmp_path / "known hosts"
    file.write_text("# mine\n10.0.0.3 ssh-ed25519 b2xk\n")
    with pytest.raises(HostKeyChanged) as caught:
        HostKeys([file], tmp_path / "own").check("node3", "10.0.0.3", 22, "ssh-ed25519", b"new")
    return caught.value


class FakeNodes:
    """Nodes whose connection states are controlled by the test."""

    def __init__(self) -> None:
        self.infos = {node.name: LinkInfo(LinkState.CONNECTING) for node in PROFILE.nodes}
        self.listeners: list[Callable[[str, LinkInfo], None]] = []
        self.accepted: list[HostKeyUnknown] = []
        self.replaced: list[HostKeyChanged] = []
        self.retried: list[str | None] = []

    def __iter__(self) -> Iterator[str]:
        return iter(self.infos)

    def link_info(self, name: str) -> LinkInfo:
        return self.infos[name]

    def add_connection_listener(self, listener: Callable[[str, LinkInfo], None]) -> Callable[[], None]:
        self.listeners.append(listener)
        return lambda: self.listeners.remove(listener)

    def accept_host_key(self, error: HostKeyUnknown) -> None:
        self.accepted.append(error)

    def replace_host_key(self, error: HostKeyChanged) -> None:
        self.replaced.append(error)

    def retry_now(self, name: str | None = None) -> None:
        self.retried.append(name)

    def fail(self, error: HostKeyUnknown | HostKeyChanged) -> None:
        self.infos[error.node] = LinkInfo(LinkState.LOGIN_REFUSED, error)
        for listener in self.listeners:
            listener(error.node, self.infos[error.node])


@pytest.fixture
def nodes() -> FakeNodes:
    return FakeNodes()


@pytest.fixture
def dialogs(qtbot: QtBot, nodes: FakeNodes) -> Iterator[HostKeyPrompter]:
    window = QWidget()
    qtbot.addWidget(window)
    window.show()
    jobs = JobRunner()
    made = HostKeyPrompter(nodes, PROFILE, jobs, window)
    yield made
    made.close()
    assert jobs.close()


def open_dialog(qtbot: QtBot, dialogs: HostKeyPrompter) -> HostKeyDialog:
    qtbot.waitUntil(lambda: dialogs.unknown_keys_dialog is not None)
    assert dialogs.unknown_keys_dialog is not None
    return dialogs.unknown_keys_dialog


def copy_lines(dialog: QWidget) -> list[str]:
    return [line.text() for line in dialog.findChildren(CopyableLine)]


def test_single_key_is_accepted_by_click_but_not_by_enter(qtbot: QtBot) -> None:
    dialog = HostKeyDialog([unknown_key(1)], PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    assert not dialog.rows[0].check.isVisible()
    assert dialog.cancel_button.isDefault()
    assert copy_lines(dialog) == ["SHA256:" + FINGERPRINT.format(1), "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub"]
    qtbot.keyClick(dialog, Qt.Key.Key_Return)
    assert dialog.result() == QDialog.DialogCode.Rejected
    dialog.open()
    qtbot.mouseClick(dialog.accept_button, Qt.MouseButton.LeftButton)
    assert dialog.result() == QDialog.DialogCode.Accepted
    assert [error.node for error in dialog.selected_keys()] == ["node1"]


def test_only_selected_keys_are_accepted(qtbot: QtBot) -> None:
    dialog = HostKeyDialog([unknown_key(1), unknown_key(2), unknown_key(3, "ecdsa-sha2-nistp256")], PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    assert not dialog.accept_button.isEnabled()
    assert "/etc/ssh/ssh_host_ecdsa_key.pub" in copy_lines(dialog)[-1]
    dialog.rows[1].check.click()
    assert dialog.accept_button.text() == "Accept key"
    assert [error.node for error in dialog.selected_keys()] == ["node2"]
    assert dialog.all_check.checkState() == Qt.CheckState.PartiallyChecked
    dialog.all_check.click()
    assert dialog.accept_button.text() == "Accept 3 keys"
    dialog.all_check.click()
    assert dialog.selected_keys() == ()


def test_key_that_changes_in_the_dialog_is_deselected(qtbot: QtBot) -> None:
    dialog = HostKeyDialog([unknown_key(1), unknown_key(2)], PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    dialog.rows[0].check.click()
    dialog.add(unknown_key(1, mark=77))
    assert dialog.selected_keys() == ()
    assert [shown.error.node for shown in dialog.rows] == ["node1", "node2"]
    assert "SHA256:" + FINGERPRINT.format(77) in copy_lines(dialog)


def test_fingerprint_is_shown_in_full_and_can_be_copied(qtbot: QtBot) -> None:
    dialog = HostKeyDialog([unknown_key(1)], PROFILE)
    qtbot.addWidget(dialog)
    dialog.resize(10, 10)
    dialog.show()
    line = dialog.rows[0].findChildren(CopyableLine)[0]
    assert line.width() >= theme.text_width(line.text(), "mono")
    qtbot.mouseClick(line.findChildren(QPushButton)[0], Qt.MouseButton.LeftButton)
    assert QGuiApplication.clipboard().text() == "SHA256:" + FINGERPRINT.format(1)


def test_console_command_matches_the_key_type() -> None:
    assert fingerprint_command("ssh-rsa").endswith("ssh_host_rsa_key.pub")
    assert fingerprint_command("sk-ssh-new") == "for key in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf $key; done"


def test_changed_key_cannot_be_accepted(qtbot: QtBot, tmp_path: Path) -> None:
    error = changed_key(tmp_path)
    dialog = HostKeyChangedDialog(error, PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    assert [b.text() for b in (dialog.retry_button, dialog.close_button)] == ["Reconnect", "Close"]
    assert not any("ccept" in button.text() for button in dialog.findChildren(QPushButton))
    assert copy_lines(dialog) == [
        error.stored_fingerprint,
        error.presented_fingerprint,
        "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub",
        f"ssh-keygen -R 10.0.0.3 -f '{tmp_path}/known hosts'",
    ]
    assert error.line == 2
    with qtbot.waitSignal(dialog.accepted):
        dialog.retry_button.click()


def test_revoked_key_has_no_removal_command(tmp_path: Path) -> None:
    file = tmp_path / "known_hosts"
    file.write_text("@revoked * ssh-ed25519 b2xk\n")
    with pytest.raises(HostKeyChanged) as caught:
        HostKeys([file], file).check("node3", "10.0.0.3", 22, "ssh-ed25519", b"old")
    assert remove_key_command(caught.value) == ""


def test_keys_arriving_together_share_one_dialog(qtbot: QtBot, dialogs: HostKeyPrompter, nodes: FakeNodes) -> None:
    nodes.infos["node1"] = LinkInfo(LinkState.LOGIN_REFUSED, unknown_key(1))  # fails before the prompter is started
    dialogs.start()
    nodes.fail(unknown_key(2))
    dialog = open_dialog(qtbot, dialogs)
    assert [shown.error.node for shown in dialog.rows] == ["node1", "node2"]
    nodes.fail(unknown_key(3))
    qtbot.waitUntil(lambda: len(dialog.rows) == 3)
    for shown in dialog.rows[1:]:
        shown.check.click()
    dialog.accept_button.click()
    qtbot.waitUntil(lambda: len(nodes.accepted) == 2)
    assert [error.node for error in nodes.accepted] == ["node2", "node3"]


def test_declined_key_is_prompted_again_only_on_request(
    qtbot: QtBot, dialogs: HostKeyPrompter, nodes: FakeNodes
) -> None:
    dialogs.start()
    nodes.fail(unknown_key(1))
    open_dialog(qtbot, dialogs).cancel_button.click()
    nodes.fail(unknown_key(1))
    QApplication.processEvents()
    assert not dialogs._batch_timer.isActive()
    dialogs.allow_new_prompts("node1")
    nodes.fail(unknown_key(1))
    assert [shown.error.node for shown in open_dialog(qtbot, dialogs).rows] == ["node1"]
    assert nodes.accepted == []


def test_changed_key_is_explained_and_can_be_retried(
    qtbot: QtBot, dialogs: HostKeyPrompter, nodes: FakeNodes, tmp_path: Path
) -> None:
    dialogs.start()
    nodes.fail(changed_key(tmp_path))
    qtbot.waitUntil(lambda: dialogs.changed_key_dialog is not None)
    assert dialogs.changed_key_dialog is not None
    assert dialogs.unknown_keys_dialog is None
    dialogs.changed_key_dialog.retry_button.click()
    assert nodes.retried == ["node3"]
    assert dialogs.changed_key_dialog is None


def test_changed_key_is_trusted_only_after_the_comparison(
    qtbot: QtBot, dialogs: HostKeyPrompter, nodes: FakeNodes, tmp_path: Path, output: Path
) -> None:
    error = changed_key(tmp_path)
    dialogs.start()
    nodes.fail(error)
    qtbot.waitUntil(lambda: dialogs.changed_key_dialog is not None)
    dialog = dialogs.changed_key_dialog
    assert dialog is not None
    assert not dialog.trust_button.isEnabled()
    dialog.verified_box.click()
    assert dialog.grab().save(str(output / "dialog-host-key-trust.png"))
    dialog.trust_button.click()
    qtbot.waitUntil(lambda: nodes.retried == ["node3"])
    assert nodes.replaced == [error]


@pytest.mark.parametrize(("name", "scale"), [("light", 1.0), ("dark", 1.0), ("light", 1.5)])
def test_screenshots(qtbot: QtBot, output: Path, tmp_path: Path, name: str, scale: float) -> None:
    theme.apply_theme(name, scale)
    several = HostKeyDialog([unknown_key(1), unknown_key(2), unknown_key(3)], PROFILE)
    several.rows[0].check.click()
    shots = {
        "host-key": HostKeyDialog([unknown_key(1)], PROFILE),
        "host-keys": several,
        "host-key-changed": HostKeyChangedDialog(changed_key(tmp_path), PROFILE),
    }
    for what, dialog in shots.items():
        qtbot.addWidget(dialog)
        dialog.show()
        size = "" if scale == 1.0 else f"-{scale:.0%}".rstrip("%")
        assert dialog.grab().save(str(output / f"dialog-{what}-{name}{size}.png"))


def test_replacement_key_of_another_type_gets_its_own_command(qtbot: QtBot) -> None:
    first = unknown_key(1)
    dialog = HostKeyDialog([first], PROFILE)
    qtbot.addWidget(dialog)
    replacement = unknown_key(1, mark=77)
    replacement.key_type = "ssh-rsa"
    dialog.add(replacement)
    assert fingerprint_command("ssh-rsa") in copy_lines(dialog)
    qtbot.waitUntil(lambda: fingerprint_command(first.key_type) not in copy_lines(dialog))
