"""The start page and its list of clusters, which is loaded in the background."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QApplication, QFileDialog
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.local import profiles
from nasclustergui.local.paths import clusters_dir
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window.welcome import WelcomePage


def make_profile(name: str, environment: Environment, nodes: int) -> Profile:
    return Profile(
        name,
        tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, nodes + 1)),
        environment,
        location="Frankfurt",
    )


@pytest.fixture
def stored() -> tuple[Path, ...]:
    good = [
        profiles.save_profile(make_profile("fra-storage", Environment.PROD, 7)),
        profiles.save_profile(make_profile("staging", Environment.TEST, 3)),
    ]
    broken = clusters_dir() / "zurich.toml"
    broken.write_text('name = "zurich"\nnode = 3\n')
    return (*good, broken)


@pytest.fixture
def welcome(qtbot: QtBot) -> Iterator[WelcomePage]:
    jobs = JobRunner()
    widget = WelcomePage(jobs)
    qtbot.addWidget(widget)
    widget.resize(1000, 760)
    widget.show()
    yield widget
    assert jobs.close()


def reload(qtbot: QtBot, welcome: WelcomePage) -> None:
    with qtbot.waitSignal(welcome.cluster_list.loaded):
        welcome.refresh()


def test_without_clusters_offers_to_create_a_profile(qtbot: QtBot, welcome: WelcomePage) -> None:
    reload(qtbot, welcome)
    assert not welcome.cluster_list.isVisible()
    assert welcome.new_button.hasFocus()
    with qtbot.waitSignal(welcome.new_requested):
        qtbot.keyClick(welcome.new_button, Qt.Key.Key_Return)
    with qtbot.waitSignal(welcome.import_requested):
        qtbot.mouseClick(welcome.hosts_button, Qt.MouseButton.LeftButton)


def test_enter_opens_a_stored_cluster(qtbot: QtBot, welcome: WelcomePage, stored: tuple[Path, ...]) -> None:
    reload(qtbot, welcome)
    tree = welcome.cluster_list.tree
    assert tree.current_key() == str(stored[0])
    qtbot.keyClick(tree, Qt.Key.Key_Down)
    with qtbot.waitSignal(welcome.open_requested) as opened:
        qtbot.keyClick(tree, Qt.Key.Key_Return)
    assert opened.args == [stored[1]]


def test_settings_of_the_selected_cluster_can_be_opened(
    qtbot: QtBot, welcome: WelcomePage, stored: tuple[Path, ...]
) -> None:
    reload(qtbot, welcome)
    with qtbot.waitSignal(welcome.edit_requested) as requested:
        qtbot.mouseClick(welcome.edit_button, Qt.MouseButton.LeftButton)
    assert requested.args == [stored[0]]


def test_invalid_profile_shows_its_error_and_does_not_open(
    qtbot: QtBot, welcome: WelcomePage, stored: tuple[Path, ...]
) -> None:
    reload(qtbot, welcome)
    clusters = welcome.cluster_list
    opened: list[Path] = []
    welcome.open_requested.connect(opened.append)
    clusters.tree.select_key(str(stored[2]))
    qtbot.keyClick(clusters.tree, Qt.Key.Key_Return)
    assert opened == []
    assert "unknown key node" in clusters._error_banner.title()
    assert clusters._error_banner.isVisible()
    clusters.tree.select_key(str(stored[0]))
    assert not clusters._error_banner.isVisible()


def test_profile_file_can_be_opened(
    qtbot: QtBot, welcome: WelcomePage, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_args: (str(tmp_path / "lab.toml"), ""))
    with qtbot.waitSignal(welcome.open_requested) as opened:
        qtbot.mouseClick(welcome.file_button, Qt.MouseButton.LeftButton)
    assert opened.args == [tmp_path / "lab.toml"]


@pytest.mark.usefixtures("stored")
@pytest.mark.parametrize(("name", "scale"), [("light", 1.0), ("dark", 1.0), ("light", 1.5)])
def test_looks(qtbot: QtBot, welcome: WelcomePage, output: Path, name: str, scale: float) -> None:
    theme.apply_theme(name, scale)
    reload(qtbot, welcome)
    welcome.cluster_list.tree.select_key(str(clusters_dir() / "zurich.toml"))
    QApplication.processEvents()
    size = "" if scale == 1.0 else f"-{scale:.0%}".rstrip("%")
    assert welcome.grab().save(str(output / f"dialog-welcome-{name}{size}.png"))


def test_demo_and_recordings_can_be_opened(
    qtbot: QtBot, welcome: WelcomePage, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr("nasclustergui.recording.find.bundled_path", tmp_path.joinpath)
    reload(qtbot, welcome)
    assert not welcome.demo_button.isVisible(), "a package may leave it out"
    (tmp_path / "demo").mkdir()
    (tmp_path / "demo" / "day.nasrec").touch()
    reload(qtbot, welcome)
    with qtbot.waitSignal(welcome.demo_requested):
        welcome.demo_button.click()
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_args: (str(tmp_path / "night.nasrec"), ""))
    with qtbot.waitSignal(welcome.recording_requested) as opened:
        welcome.recording_button.click()
    assert opened.args == [tmp_path / "night.nasrec"]
