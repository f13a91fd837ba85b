"""Dialogs show all their text in German at 150 % text size on a 1280 × 800 screen."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtWidgets import QAbstractButton, QApplication, QDialog, QLabel, QScrollArea, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core import i18n
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.core.settings import Settings
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.cluster_chooser import ClusterChooser, confirm_profile_removal
from nasclustergui.window.connection_test import ConnectionResult, ConnectionTestDialog, ResultCallback
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.host_key_dialog import HostKeyChangedDialog, HostKeyDialog
from nasclustergui.window.profile_dialog import ProfileDialog
from nasclustergui.window.settings_dialog import SettingsDialog
from tests.gui.connect_scenes import connect_dialogs
from tests.gui.window.test_host_key_dialog import changed_key

SCREEN_SIZE = (1280, 800)
NODES = tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, 8))
PROFILE = Profile("fra-storage", NODES, Environment.TEST, location="Frankfurt")
FINGERPRINT = "SHA256:YQm0VrXhAGLZ0c7b9xkKfD2QpJ4sN6tRuW8yE1iO302"
UNKNOWN = [HostKeyUnknown(node.name, node.host, "ssh-ed25519", FINGERPRINT, "AAAA") for node in NODES]
FILE = "/home/admin/.config/nasclustergui/known_hosts"


@pytest.fixture(autouse=True)
def _german(qapp: QApplication) -> Iterator[None]:
    style.install_style(qapp)
    theme.apply_theme("light", 1.5)
    i18n.set_language("de")
    yield
    i18n.set_language("en")
    theme.apply_theme("light", 1.0)


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    made = JobRunner()
    yield made
    assert made.close()


def clipped_texts(dialog: QDialog) -> list[str]:
    """Return the texts of labels and buttons that are clipped or outside the dialog."""
    found = []
    for widget in dialog.findChildren(QWidget):
        if not widget.isVisible() or not isinstance(widget, QLabel | QAbstractButton) or not widget.text():
            continue
        if isinstance(widget, QLabel) and widget.wordWrap():
            too_small = widget.height() < widget.heightForWidth(widget.width())
        else:
            too_small = widget.width() < widget.minimumSizeHint().width()
        place = widget.mapTo(dialog, widget.rect().bottomRight())
        in_list = any(area.isAncestorOf(widget) for area in dialog.findChildren(QScrollArea))
        outside = place.x() > dialog.width() or (place.y() > dialog.height() and not in_list)
        if too_small or outside:
            found.append(widget.text())
    return found


def assert_fits(qtbot: QtBot, dialog: QDialog, output: Path, name: str) -> None:
    parent = dialog.parentWidget()
    qtbot.addWidget(parent if parent is not None else dialog)
    dialog.show()
    for _pass in range(3):
        QApplication.processEvents()
    # The test screen is only 800 pixels wide, so give the dialog the space that it has on the smallest real one.
    wanted = dialog.sizeHint().expandedTo(dialog.size())
    dialog.resize(min(wanted.width(), SCREEN_SIZE[0]), min(wanted.height(), SCREEN_SIZE[1] - 48))
    for _pass in range(3):
        QApplication.processEvents()
    assert dialog.grab().save(str(output / f"dialog-long-{name}.png"))
    assert clipped_texts(dialog) == []
    assert dialog.width() <= SCREEN_SIZE[0]
    assert dialog.height() <= SCREEN_SIZE[1]


def test_credential_dialog_fits(qtbot: QtBot, output: Path) -> None:
    question = LoginPrompt(
        PromptKind.SUDO_PASSWORD,
        i18n._("sudo password for {user} on {host}").format(user="admin", host="storage-1.example.org"),
        "admin@storage-1.example.org",
        is_retry=True,
        cannot_remember_reason=i18n._(
            "This system has no keyring. Passwords are kept only until the application exits."
        ),
    )
    assert_fits(qtbot, CredentialDialog(question, PROFILE, can_share=True), output, "question")


def test_host_key_dialog_fits(qtbot: QtBot, output: Path) -> None:
    assert_fits(qtbot, HostKeyDialog(UNKNOWN[:1], PROFILE), output, "host-key")
    assert_fits(qtbot, HostKeyDialog(UNKNOWN, PROFILE), output, "host-keys")


def test_changed_host_key_dialog_fits(qtbot: QtBot, output: Path) -> None:
    error = HostKeyChanged(
        "node3",
        i18n._("the host key of {host} has changed, so the connection was refused").format(host="10.0.0.3"),
        hint=i18n._(
            "Someone may be intercepting the connection, or the machine was reinstalled. "
            "Check the new fingerprint on the machine itself. "
            "If it is correct, remove line {line} from {file} and reconnect."
        ).format(line=12, file=FILE),
    )
    error.host = "10.0.0.3"
    error.file = FILE
    error.line = 12
    error.key_type = "ssh-ed25519"
    error.stored_fingerprint = FINGERPRINT
    error.presented_fingerprint = FINGERPRINT
    assert_fits(qtbot, HostKeyChangedDialog(error, PROFILE), output, "host-key-changed")


def test_profile_dialog_fits(qtbot: QtBot, jobs: JobRunner, output: Path) -> None:
    window = QWidget()
    dialog = ProfileDialog(jobs, _no_op_tester, Path("fra-storage.toml"), PROFILE, window)
    for section in ("ssh", "ceph", "etcd", "consul", "prometheus", "cluster"):
        dialog.form.section_list.select(section)
        assert_fits(qtbot, dialog, output, f"profile-{section}")
    dialog.form.cluster_form.name.setText("other")
    dialog.reject()
    assert_fits(qtbot, dialog, output, "profile-discard")


@pytest.mark.extended
def test_connect_dialog_fits(qtbot: QtBot, jobs: JobRunner, output: Path, tmp_path: Path) -> None:
    window = QWidget()
    for dialog in connect_dialogs(window, jobs, changed_key(tmp_path)):
        assert_fits(qtbot, dialog, output, f"connect-{dialog.objectName()}")


def _no_op_tester(_profile: Profile, _job: Job, _tell: ResultCallback) -> None:
    pass


def test_cluster_chooser_fits(qtbot: QtBot, jobs: JobRunner, output: Path) -> None:
    window = QWidget()
    assert_fits(qtbot, ClusterChooser(jobs, None, window), output, "clusters")
    stored = StoredProfile(Path("/home/admin/.config/nasclustergui/clusters/fra-storage.toml"), PROFILE)
    assert_fits(qtbot, confirm_profile_removal(stored, lambda: None), output, "remove")


def test_settings_dialog_fits(qtbot: QtBot, jobs: JobRunner, output: Path) -> None:
    window = QWidget()
    assert_fits(qtbot, SettingsDialog(Settings(text_scale=150), jobs, window), output, "settings")


def test_connection_test_dialog_fits(qtbot: QtBot, jobs: JobRunner, output: Path) -> None:
    hint = i18n._("Check the node's power and network connection, then its SSH server.")

    def say(_profile: Profile, _job: Job, tell: ResultCallback) -> None:
        for node in NODES:
            word = i18n._("Not responding")
            text = i18n._("unreachable")
            tell(ConnectionResult(subject=node.name, state="warn", label=word, text=text, hint=hint, error=UNKNOWN[0]))

    window = QWidget()
    dialog = ConnectionTestDialog(PROFILE, say, jobs, window)
    qtbot.waitUntil(lambda: not dialog.runner.running)
    assert_fits(qtbot, dialog, output, "test")
