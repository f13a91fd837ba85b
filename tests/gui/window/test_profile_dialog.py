"""The profile dialog: editing, pasting, validation, saving, and protection of unsaved changes."""

import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QAbstractItemView, QApplication, QFileDialog, QLineEdit, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Environment, EtcdProfile, NodeProfile, Profile, SshDefaults
from nasclustergui.local import profiles
from nasclustergui.local.paths import clusters_dir
from nasclustergui.subsystems.etcd.profile_form import EtcdForm, default_endpoints
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import tokens
from nasclustergui.window.connection_test import ResultCallback
from nasclustergui.window.profile_dialog import ProfileDialog
from nasclustergui.window.profile_form import STRIPE_COLOURS, ProfileForm
from nasclustergui.window.profile_form_node_model import COLUMNS

FULL_PROFILE = Profile(
    "fra-storage",
    tuple(NodeProfile(f"node{n}", f"10.0.0.{n}", rack="ABC"[n % 3], identity_files=("~/.ssh/x",)) for n in range(1, 8)),
    Environment.PROD,
    "#4338CA",
    location="Frankfurt",
    ssh=SshDefaults("admin", 2222, ("~/.ssh/id_ed25519",), "~/.ssh/known_nas", "", agent=False),
    etcd=EtcdProfile(("https://10.0.0.1:2379",), "~/pki/ca.crt", "~/pki/nas.crt", "~/pki/nas.key", "nasadmin"),
)


@pytest.fixture
def window(qtbot: QtBot) -> QWidget:
    widget = QWidget()
    qtbot.addWidget(widget)
    widget.show()
    return widget


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    opened = JobRunner()
    yield opened
    assert opened.close()


def no_op_tester(_profile: Profile, _job: Job, _tell: ResultCallback) -> None:
    """Run a connection test that reports nothing."""


@pytest.fixture
def dialog(jobs: JobRunner, window: QWidget) -> ProfileDialog:
    opened = ProfileDialog(jobs, no_op_tester, parent=window)
    opened.open()
    return opened


def open_editor(jobs: JobRunner, window: QWidget, path: Path | None, profile: Profile) -> ProfileDialog:
    opened = ProfileDialog(jobs, no_op_tester, path, profile, window)
    opened.open()
    return opened


def type_into(qtbot: QtBot, dialog: ProfileDialog, row: int, field: str, text: str) -> None:
    """Select a cell, type the text and press Enter."""
    table = dialog.form.nodes_form.table
    table.select_cell(row, field)
    qtbot.keyClick(table, text[0])
    editor = cell_editor(dialog)
    qtbot.keyClicks(editor, text[1:])
    qtbot.keyClick(editor, Qt.Key.Key_Return)
    qtbot.waitUntil(lambda: table.state() != QAbstractItemView.State.EditingState)


def cell_editor(dialog: ProfileDialog) -> QLineEdit:
    """Return the open cell editor."""
    table = dialog.form.nodes_form.table
    editor = table.indexWidget(table.currentIndex())
    assert isinstance(editor, QLineEdit)
    return editor


def etcd_form(form: ProfileForm) -> EtcdForm:
    """Return the etcd part of the form."""
    return next(part for part in form.service_forms if isinstance(part, EtcdForm))


def test_etcd_endpoints_use_addresses_instead_of_ssh_aliases(tmp_path: Path) -> None:
    """The etcd client resolves names through DNS, not ssh_config."""
    (tmp_path / "config").write_text("Host nas1\n HostName 10.0.0.1\n")
    nodes = tuple(NodeProfile(name, name) for name in ("nas1", "10.0.0.2", "store.example.org"))
    profile = Profile("lab", nodes, ssh=SshDefaults(config=str(tmp_path / "config")))
    hosts = ("10.0.0.1", "10.0.0.2", "store.example.org")
    assert default_endpoints(profile) == tuple(f"https://{host}:2379" for host in hosts)


def test_new_profile_names_missing_fields_and_then_saves(qtbot: QtBot, dialog: ProfileDialog) -> None:
    assert dialog.hint.text() == "Enter a name for the cluster."
    assert not dialog.save_button.isEnabled()
    assert dialog.form.cluster_form.fields["name"].error_text == ""  # an empty field is not marked as invalid
    qtbot.keyClicks(dialog.form.cluster_form.name, "staging")
    assert dialog.hint.text() == "Add at least one node."
    qtbot.mouseClick(dialog.form.nodes_form.add_button, Qt.MouseButton.LeftButton)
    type_into(qtbot, dialog, 0, "host", "nas-1.example.org")
    assert dialog.form.nodes_form.model.nodes() == (NodeProfile("nas-1", "nas-1.example.org"),)
    dialog.form.cluster_form.environment.setCurrentIndex(1)
    qtbot.mouseClick(etcd_form(dialog.form).fill_button, Qt.MouseButton.LeftButton)
    qtbot.waitUntil(lambda: bool(dialog.form.profile().etcd.endpoints))
    with qtbot.waitSignal(dialog.saved) as saved:
        qtbot.mouseClick(dialog.save_button, Qt.MouseButton.LeftButton)
    path, profile = saved.args
    assert path == clusters_dir() / "staging.toml"
    assert profile == profiles.load_profile(path)
    assert profile.environment is Environment.TEST
    assert profile.etcd.endpoints == ("https://nas-1.example.org:2379",)


def test_profile_round_trips_through_the_form(qtbot: QtBot, jobs: JobRunner, window: QWidget, tmp_path: Path) -> None:
    path = profiles.save_profile(FULL_PROFILE, tmp_path / "fra.toml")
    dialog = open_editor(jobs, window, path, FULL_PROFILE)
    assert dialog.form.profile() == FULL_PROFILE
    assert not dialog.has_changes()
    dialog.form.cluster_form.read_only.click()
    with qtbot.waitSignal(dialog.saved):
        dialog.save_button.click()
    home = str(Path("~").expanduser())
    written = profiles.load_profile(path)
    assert written.read_only
    assert written.nodes[0].identity_files == (f"{home}/.ssh/x",)
    assert written.ssh.config == ""


def test_escape_asks_before_discarding_changes(qtbot: QtBot, dialog: ProfileDialog) -> None:
    qtbot.keyClicks(dialog.form.cluster_form.name, "half")
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    assert dialog.isVisible()
    assert dialog.hint.text() == "Your unsaved changes will be lost."
    assert dialog.cancel_button.text() == "Keep editing"
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    assert dialog.isVisible()
    assert not dialog.discard_button.isVisible()
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    qtbot.mouseClick(dialog.discard_button, Qt.MouseButton.LeftButton)
    assert not dialog.isVisible()


def test_escape_closes_at_once_without_changes(qtbot: QtBot, dialog: ProfileDialog) -> None:
    qtbot.keyClick(dialog, Qt.Key.Key_Escape)
    assert not dialog.isVisible()


def test_escape_in_a_cell_only_closes_the_editor(qtbot: QtBot, dialog: ProfileDialog) -> None:
    table = dialog.form.nodes_form.table
    dialog.form.nodes_form.add_button.click()
    qtbot.keyClick(table, "x")
    qtbot.keyClick(cell_editor(dialog), Qt.Key.Key_Escape)
    assert dialog.isVisible()
    assert dialog.form.nodes_form.model.nodes() == ()


def test_invalid_values_are_marked_at_their_fields(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = open_editor(jobs, window, None, FULL_PROFILE)
    form = dialog.form
    type_into(qtbot, dialog, 2, "host", "10.0.0.3; reboot")
    index = form.nodes_form.model.index(2, COLUMNS.index("host"))
    assert "is not a valid host" in form.nodes_form.model.problem(index)
    assert "is not a valid host" in form.nodes_form._note.text()
    assert not dialog.save_button.isEnabled()
    type_into(qtbot, dialog, 2, "host", "10.0.0.2")
    assert "Two nodes use the host" in form.nodes_form._note.text()
    type_into(qtbot, dialog, 2, "host", "10.0.0.3")
    etcd_form(form).key.edit.clear()
    assert "certificate and its key must be given together" in etcd_form(form).key.error_text
    etcd_form(form).endpoints.lines_edit.setPlainText("https://10.0.0.1:2379\nnot an endpoint")
    assert "is not a valid etcd endpoint" in etcd_form(form).endpoints.error_text
    form.login.keys.lines_edit.setPlainText("id_rsa")
    assert "is a relative path" in form.login.keys.error_text
    form.set_profile(FULL_PROFILE)
    assert form.problems == ()
    assert dialog.save_button.isEnabled()


def test_duplicate_cluster_name_is_rejected(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    path = profiles.save_profile(FULL_PROFILE)
    dialog = open_editor(jobs, window, None, replace(FULL_PROFILE, name="FRA-storage"))
    qtbot.waitUntil(lambda: "already" in dialog.hint.text())
    assert "already" in dialog.form.cluster_form.fields["name"].error_text
    dialog.reject()
    same = open_editor(jobs, window, path, FULL_PROFILE)
    qtbot.waitUntil(lambda: bool(same.form._taken_names) or same.save_button.isEnabled())
    assert same.form.problems == ()


def test_hosts_are_pasted_as_rows(qtbot: QtBot, dialog: ProfileDialog) -> None:
    nodes = dialog.form.nodes_form
    QGuiApplication.clipboard().setText("10.0.0.1 nas-1\n10.0.0.2 nas-2\n")
    qtbot.mouseClick(nodes.paste_button, Qt.MouseButton.LeftButton)
    QGuiApplication.clipboard().setText("10.0.0.3\n10.0.0.4")
    qtbot.keyClick(nodes.table, Qt.Key.Key_V, Qt.KeyboardModifier.ControlModifier)
    assert [(n.name, n.host) for n in nodes.model.nodes()] == [
        ("nas-1", "10.0.0.1"),
        ("nas-2", "10.0.0.2"),
        ("node1", "10.0.0.3"),
        ("node2", "10.0.0.4"),
    ]
    QGuiApplication.clipboard().setText("rack-b")
    nodes.table.select_cell(1, "rack")
    qtbot.keyClick(nodes.table, Qt.Key.Key_V, Qt.KeyboardModifier.ControlModifier)
    assert nodes.model.nodes()[1].rack == "rack-b"
    qtbot.keyClick(nodes.table, Qt.Key.Key_Delete)
    assert nodes.model.nodes()[1].rack == ""
    qtbot.keyClick(nodes.table, Qt.Key.Key_Delete, Qt.KeyboardModifier.ControlModifier)
    assert [n.name for n in nodes.model.nodes()] == ["nas-1", "node1", "node2"]


def test_command_backspace_removes_a_row_on_macos(
    qtbot: QtBot, dialog: ProfileDialog, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes = dialog.form.nodes_form
    QGuiApplication.clipboard().setText("10.0.0.1 nas-1\n10.0.0.2 nas-2\n")
    qtbot.mouseClick(nodes.paste_button, Qt.MouseButton.LeftButton)
    nodes.table.select_cell(1, "rack")
    with monkeypatch.context() as patch:
        patch.setattr(sys, "platform", "darwin")
        qtbot.keyClick(nodes.table, Qt.Key.Key_Backspace, Qt.KeyboardModifier.ControlModifier)
    assert [node.name for node in nodes.model.nodes()] == ["nas-1"]


def test_down_on_last_row_adds_a_row_that_is_ignored_while_empty(qtbot: QtBot, dialog: ProfileDialog) -> None:
    table = dialog.form.nodes_form.table
    dialog.form.nodes_form.add_button.click()
    type_into(qtbot, dialog, 0, "host", "10.0.0.1")
    qtbot.keyClick(table, Qt.Key.Key_Down)
    qtbot.keyClick(table, Qt.Key.Key_Down)
    assert table.model().rowCount() == 2
    assert len(dialog.form.nodes_form.model.nodes()) == 1


def test_role_can_be_selected(qtbot: QtBot, jobs: JobRunner, window: QWidget) -> None:
    dialog = open_editor(jobs, window, None, FULL_PROFILE)
    model = dialog.form.nodes_form.model
    index = model.index(0, COLUMNS.index("role"))
    assert model.setData(index, "manager")
    assert index.data() == "Manager"
    assert dialog.form.profile().nodes[0].role == "manager"


def test_file_is_imported_as_a_new_profile(
    qtbot: QtBot, dialog: ProfileDialog, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = profiles.save_profile(FULL_PROFILE, tmp_path / "elsewhere.toml")
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_args: (str(file), ""))
    qtbot.mouseClick(dialog.import_button, Qt.MouseButton.LeftButton)
    qtbot.waitUntil(lambda: dialog.form.profile().name == "fra-storage")
    with qtbot.waitSignal(dialog.saved) as saved:
        dialog.save_button.click()
    assert saved.args[0] == clusters_dir() / "fra-storage.toml"


def test_importing_an_invalid_file_shows_an_error(
    qtbot: QtBot, dialog: ProfileDialog, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = tmp_path / "x.toml"
    file.write_text("name = ")
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_args: (str(file), ""))
    dialog.import_button.click()
    qtbot.waitUntil(lambda: "is not valid TOML" in dialog.hint.text())


def test_dialog_stays_open_if_saving_fails(qtbot: QtBot, jobs: JobRunner, window: QWidget, tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    dialog = open_editor(jobs, window, tmp_path / "file" / "x.toml", FULL_PROFILE)
    dialog.save_button.click()
    qtbot.waitUntil(lambda: "cannot be written" in dialog.hint.text())
    assert dialog.isVisible()
    assert dialog.save_button.isEnabled()


def test_banner_colours_have_enough_contrast_with_white() -> None:
    assert all(tokens.contrast_ratio("#FFFFFF", colour) >= 4.5 for colour in STRIPE_COLOURS)


def test_setting_without_a_field_is_preserved(qtbot: QtBot) -> None:
    form = ProfileForm()
    qtbot.addWidget(form)
    form.set_profile(replace(FULL_PROFILE, round_trips=True))
    assert form.profile().round_trips


def test_section_list_shows_one_section_and_counts_invalid_values(qtbot: QtBot, dialog: ProfileDialog) -> None:
    form = dialog.form
    form.set_profile(replace(FULL_PROFILE, etcd=EtcdProfile(("not an endpoint",))))
    assert not etcd_form(form).isVisible()
    model = form.section_list.model()
    names = [model.index(n, 0).data(Qt.ItemDataRole.AccessibleTextRole) for n in range(model.rowCount())]
    assert [name for name in names if "problem" in name] == ["etcd, 1 problem, critical"]
    position = form.section_list.visualRect(model.index(names.index("etcd, 1 problem, critical"), 0)).center()
    qtbot.mouseClick(form.section_list.viewport(), Qt.MouseButton.LeftButton, pos=position)
    assert etcd_form(form).isVisible()
    assert not form.nodes_form.isVisible()


def test_custom_colour_is_preserved(qtbot: QtBot) -> None:
    form = ProfileForm()
    qtbot.addWidget(form)
    form.set_profile(replace(FULL_PROFILE, colour="#123456"))
    assert form.profile().colour == "#123456"


def test_invalid_key_path_is_shown_at_the_node_name(qtbot: QtBot) -> None:
    form = ProfileForm()
    qtbot.addWidget(form)
    form.set_profile(
        replace(FULL_PROFILE, nodes=(replace(FULL_PROFILE.nodes[0], identity_files=("id",)), *FULL_PROFILE.nodes[1:]))
    )
    assert "is a relative path" in form.nodes_form.model.problem(form.nodes_form.model.index(0, 1))


@pytest.mark.extended
@pytest.mark.parametrize(("name", "scale"), [("light", 1.0), ("dark", 1.0), ("light", 1.5)])
def test_screenshots(qtbot: QtBot, jobs: JobRunner, window: QWidget, output: Path, name: str, scale: float) -> None:
    theme.apply_theme(name, scale)
    size = "" if scale == 1.0 else f"-{scale:.0%}".rstrip("%")
    dialog = open_editor(jobs, window, Path("fra-storage.toml"), FULL_PROFILE)
    dialog.resize(round(1160 * scale), round(680 * scale))
    QApplication.processEvents()
    assert dialog.grab().save(str(output / f"dialog-profile-{name}{size}.png"))
    type_into(qtbot, dialog, 2, "host", "10.0.0.3; reboot")
    dialog.form.cluster_form.colour.set_colour("")
    etcd_form(dialog.form).key.edit.clear()
    dialog.form.login.keys.lines_edit.setPlainText("id_rsa")
    dialog.resize(1200, 1100)
    QApplication.processEvents()
    assert dialog.grab().save(str(output / f"dialog-profile-wrong-{name}{size}.png"))
    pos = dialog.form.mapTo(dialog, QPoint(0, 0))
    assert dialog.form.width() <= dialog.width() - pos.x()
