"""The terminal window: typing, selecting, copying, pasting, searching, zooming, closing, and its banners."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from PySide6.QtCore import QEvent, QPoint, QPointF, Qt
from PySide6.QtGui import QCloseEvent, QGuiApplication, QInputMethodEvent, QKeyEvent, QWheelEvent
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import LoginRefused
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.terminal.emulator.cells import CellStyle
from nasclustergui.subsystems.terminal.find import CellPosition
from nasclustergui.subsystems.terminal.model import TerminalPhase
from nasclustergui.subsystems.terminal.page import palette
from nasclustergui.subsystems.terminal.page.painting import MARGIN
from nasclustergui.subsystems.terminal.page.window import TerminalWindow
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style, tokens
from tests.gui.page_pictures import save_screenshot
from tests.support.fake_shell import PROFILE, FakeShell, FakeShells

Key = Qt.Key
Mod = Qt.KeyboardModifier
CONTROL_SHIFT = Mod.ControlModifier | Mod.ShiftModifier


class TerminalScene:
    """A window with one terminal that is at least 80 columns wide."""

    def __init__(self, qtbot: QtBot) -> None:
        app = QApplication.instance()
        assert isinstance(app, QApplication)
        style.install_style(app)
        self.bot = qtbot
        self.shells = FakeShells()
        self.recorded: list[str] = []
        record = lambda what, node, _user, _status: self.recorded.append(f"{what} {node}")  # noqa: E731
        names = [node.name for node in PROFILE.nodes]
        self.window = TerminalWindow(PROFILE, self.shells, record, names)  # type: ignore[arg-type]
        qtbot.addWidget(self.window)
        self.tab = self.window.open("node1")
        self.window.resize(900, 620)
        self.until(lambda: bool(self.shells.opened) and self.tab.session.alive)
        self.until(lambda: self.tab.session.terminal.size() == self.tab.view.fitting_size())

    @property
    def shell(self) -> FakeShell:
        return self.shells.opened[0]

    def until(self, condition: Callable[[], object]) -> None:
        self.bot.waitUntil(lambda: bool(condition()))

    def print(self, text: str) -> None:
        """Make the shell print text, and wait until the window shows it."""
        mark = f"<{len(self.shell.sizes)}{len(text)}>"
        self.shell.print(f"{text}\x1b]2;{mark}\x07")
        self.until(lambda: self.tab.view.frame.title == mark)

    def key(self, key: int, modifiers: Qt.KeyboardModifier = Mod.NoModifier, text: str = "") -> None:
        event = QKeyEvent(QEvent.Type.KeyPress, key, modifiers, text)
        QApplication.sendEvent(self.tab.view, event)

    def wait_for_input(self, *data: bytes) -> None:
        """Wait until the shell has received exactly this input in total."""
        self.until(lambda: self.shell.typed == b"".join(data))

    def cell_point(self, column: int, line: int) -> QPoint:
        grid = self.tab.view.line_painter().cell_metrics
        return QPoint(round(MARGIN + (column + 0.2) * grid.width), round(MARGIN + (line + 0.5) * grid.height))

    def text(self) -> str:
        return "\n".join(line.text.rstrip() for line in self.tab.view.frame.lines).rstrip()


@pytest.fixture
def scene(qtbot: QtBot) -> Iterator[TerminalScene]:
    made = TerminalScene(qtbot)
    yield made
    sessions = [tab.session for tab in made.window.tabs]
    made.window.close_all()
    for session in sessions:
        session.join(5)


# ---- Keyboard


def test_keys_including_tab_and_f6_go_to_the_shell(scene: TerminalScene) -> None:
    QTest.keyClicks(scene.tab.view, "ls")
    QTest.keyClick(scene.tab.view, Key.Key_Tab)
    QTest.keyClick(scene.tab.view, Key.Key_F6)
    QTest.keyClick(scene.tab.view, Key.Key_Backtab, Mod.ShiftModifier)
    QTest.keyClick(scene.tab.view, Key.Key_C, Mod.ControlModifier)
    scene.wait_for_input(b"ls\t", b"\x1b[17~", b"\x1b[Z", b"\x03")
    assert scene.tab.view.hasFocus() or not scene.window.isActiveWindow()


def test_altgr_dead_keys_and_input_methods(scene: TerminalScene) -> None:
    scene.key(Key.Key_At, Mod.ControlModifier | Mod.AltModifier, "@")  # AltGr as reported by Windows
    scene.key(Key.Key_X, Mod.AltModifier, "x")
    scene.key(0x20AC, Mod.GroupSwitchModifier, "€")  # Qt has no name for this key
    scene.key(Key.Key_Dead_Acute)
    scene.key(Key.Key_Shift, Mod.ShiftModifier)
    composing = QInputMethodEvent("か", [])
    QApplication.sendEvent(scene.tab.view, composing)
    assert scene.tab.view.preedit == "か"
    scene.tab.view.grab()
    done = QInputMethodEvent()
    done.setCommitString("é漢")
    QApplication.sendEvent(scene.tab.view, done)
    assert scene.tab.view.preedit == ""
    scene.wait_for_input("@\x1bx€é漢".encode())


def test_arrow_keys_follow_the_cursor_key_mode(scene: TerminalScene) -> None:
    scene.key(Key.Key_Up)
    scene.print("\x1b[?1h")
    scene.key(Key.Key_Up)
    scene.wait_for_input(b"\x1b[A", b"\x1bOA")


def test_ctrl_shift_tab_moves_focus_to_the_tab_bar(scene: TerminalScene) -> None:
    scene.window.activateWindow()
    scene.key(Key.Key_Backtab, CONTROL_SHIFT)
    assert scene.window.focusWidget() is scene.window.tab_bar
    assert scene.shell.typed == b""


def test_shortcuts_open_and_switch_terminals(scene: TerminalScene) -> None:
    scene.key(Key.Key_T, CONTROL_SHIFT)
    scene.until(lambda: len(scene.shells.opened) == 2)
    scene.until(lambda: scene.window.tab_bar.tabText(1) == "node1 · root (2)")
    assert scene.window.current is scene.window.tabs[1]
    QApplication.sendEvent(
        scene.window.tabs[1].view, QKeyEvent(QEvent.Type.KeyPress, Key.Key_PageDown, Mod.ControlModifier)
    )
    assert scene.window.current is scene.tab


def test_view_exposes_name_and_current_line_to_screen_readers(scene: TerminalScene) -> None:
    scene.print("\x1b[2J\x1b[Hroot@node1:~# ls")
    assert scene.tab.view.accessibleName() == "Terminal on node1"
    scene.until(lambda: scene.tab.view.accessibleDescription() == "root@node1:~# ls")


# ---- Mouse, selection and clipboard


def test_mouse_selection_is_copied_without_trailing_spaces(scene: TerminalScene) -> None:
    scene.print("\x1b[2J\x1b[Hone /bricks/d1; two   \r\nthree")
    view = scene.tab.view
    QTest.mousePress(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(4, 0))
    QTest.mouseMove(view, scene.cell_point(5, 1))
    QTest.mouseRelease(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(5, 1))
    scene.key(Key.Key_C, CONTROL_SHIFT)
    assert QGuiApplication.clipboard().text() == "/bricks/d1; two\nthree"
    QTest.mouseDClick(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(6, 0))
    assert view.selection.text() == "/bricks/d1"
    QTest.mouseClick(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(6, 0))
    assert view.selection.text() == "one /bricks/d1; two"
    assert scene.shell.typed == b""


def test_selection_survives_scrolling_but_not_overwriting(scene: TerminalScene) -> None:
    scene.print("\x1b[2J\x1b[Hfirst\r\nsecond")
    view = scene.tab.view
    view.selection.begin(CellPosition(view.frame.live_screen_top_line, 0), 1)
    view.selection.extend(CellPosition(view.frame.live_screen_top_line, 5))
    view.selection.finish()
    scene.print("\r\nmore" * 100)
    assert view.selection.text() == "first"
    start = view.frame.live_screen_top_line
    view.selection.begin(CellPosition(start, 0), 3)
    view.selection.finish()
    scene.print("\x1b[HX")
    assert view.selection.text() == ""


def test_mouse_events_go_to_the_program_unless_shift_is_held(scene: TerminalScene) -> None:
    scene.print("\x1b[2J\x1b[Hhtop text\x1b[?1002;1006h")
    view = scene.tab.view
    QTest.mousePress(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(2, 3))
    QTest.mouseMove(view, scene.cell_point(4, 3))
    QTest.mouseRelease(view, Qt.MouseButton.LeftButton, pos=scene.cell_point(4, 3))
    scene.wait_for_input(b"\x1b[<0;3;4M", b"\x1b[<32;5;4M", b"\x1b[<0;5;4m")
    QTest.mouseDClick(view, Qt.MouseButton.LeftButton, Mod.ShiftModifier, scene.cell_point(1, 0))
    assert view.selection.text() == "htop"


def wheel(scene: TerminalScene, notches: int, modifier: Mod = Mod.NoModifier) -> None:
    place = QPointF(scene.cell_point(1, 1))
    QApplication.sendEvent(
        scene.tab.view,
        QWheelEvent(
            place, place, QPoint(), QPoint(0, 120 * notches), Qt.MouseButton.NoButton, modifier,
            Qt.ScrollPhase.NoScrollPhase, False,
        ),
    )  # fmt: skip


def test_wheel_scrolls_back_and_new_output_keeps_the_position(scene: TerminalScene) -> None:
    scene.print("".join(f"line {n}\r\n" for n in range(300)))
    view = scene.tab.view
    wheel(scene, 2)
    assert view.frame.first_visible_line == view.frame.live_screen_top_line - 6
    top = view.frame.lines[0].text
    scene.print("more\r\n" * 20)
    assert view.frame.lines[0].text == top
    assert scene.tab.scroll_bar.value() == view.frame.first_visible_line - view.frame.oldest_line
    scene.key(Key.Key_A, text="a")  # typing scrolls to the bottom
    assert view.frame.first_visible_line == view.frame.live_screen_top_line
    scene.key(Key.Key_PageUp, Mod.ShiftModifier)
    assert view.frame.first_visible_line < view.frame.live_screen_top_line
    scene.key(Key.Key_End, Mod.ShiftModifier)
    assert view.frame.first_visible_line == view.frame.live_screen_top_line


def test_wheel_sends_arrow_keys_to_full_screen_programs(scene: TerminalScene) -> None:
    scene.print("\x1b[?1049h\x1b[?1h")
    wheel(scene, -1)
    scene.wait_for_input(b"\x1bOB" * 3)


def test_multi_line_paste_needs_confirmation(scene: TerminalScene) -> None:
    QGuiApplication.clipboard().setText("one line\n")
    scene.key(Key.Key_V, CONTROL_SHIFT)
    scene.wait_for_input(b"one line\r")
    scene.tab.paste("rm -rf x\nreboot\n")
    assert scene.shell.typed == b"one line\r"
    dialog = next(w for w in QApplication.topLevelWidgets() if "Paste 2 lines" in w.windowTitle() and w.isVisible())
    dialog.confirm_button.click()  # type: ignore[attr-defined]
    scene.wait_for_input(b"one line\r", b"rm -rf x\rreboot\r")
    scene.print("\x1b[?2004h")
    scene.tab.paste("a\nb")
    scene.wait_for_input(b"one line\r", b"rm -rf x\rreboot\r", b"\x1b[200~a\rb\x1b[201~")


def test_context_menu_enables_only_applicable_actions(scene: TerminalScene) -> None:
    states = {action.text().split("\t")[0]: action.isEnabled() for action in scene.tab.menu().actions()}
    assert states == {"Copy": False, "Paste": True, "Select all": True, "Find…": True, "Clear scrollback": False}


# ---- Search and zoom


def test_search_counts_and_steps_through_matches(scene: TerminalScene) -> None:
    scene.print("".join(f"line {n} {'needle' if n % 50 == 0 else ''}\r\n" for n in range(300)))
    scene.key(Key.Key_F, CONTROL_SHIFT)
    bar = scene.tab.find_bar
    assert bar.isVisible()
    bar.field.setText("NEEDLE")
    assert bar.count_label.text() == "6 of 6"
    QTest.keyClick(bar.field, Key.Key_Return)
    assert bar.count_label.text() == "5 of 6"
    shown = [line.text.rstrip() for line in scene.tab.view.frame.lines]
    assert "line 200 needle" in shown
    QTest.keyClick(bar.field, Key.Key_Return, Mod.ShiftModifier)
    QTest.keyClick(bar.field, Key.Key_Return, Mod.ShiftModifier)
    assert bar.count_label.text() == "1 of 6"
    bar.field.setText("nothing like it")
    assert bar.count_label.text() == "Not found"
    bar.field.setText("needle")
    scene.print("needle\r\n")
    scene.until(lambda: bar.count_label.text().endswith("of 7"))
    QTest.keyClick(bar.field, Key.Key_Escape)
    assert not bar.isVisible()


def test_ctrl_wheel_zooms_only_when_turned_vertically(scene: TerminalScene) -> None:
    size = scene.tab.view.fitting_size()
    wheel(scene, 0, Mod.ControlModifier)
    assert scene.tab.view.fitting_size() == size
    wheel(scene, -1, Mod.ControlModifier)
    assert scene.tab.view.fitting_size() > size
    scene.key(Key.Key_0, Mod.ControlModifier)


def test_zoom_keeps_the_text_and_resizes_the_shell(scene: TerminalScene) -> None:
    scene.print("\x1b[2J\x1b[Htext")
    columns = scene.tab.view.frame.columns
    for _ in range(3):
        scene.key(Key.Key_Plus, Mod.ControlModifier)
    scene.until(lambda: scene.tab.view.frame.columns < columns)
    scene.until(lambda: scene.shell.sizes[-1] == scene.tab.view.fitting_size())
    assert "text" in scene.text()
    scene.key(Key.Key_0, Mod.ControlModifier)
    scene.until(lambda: scene.tab.view.frame.columns == columns)


# ---- Banners and closing


def test_banner_reports_exit_lost_connection_and_new_shell(scene: TerminalScene) -> None:
    bar = scene.tab.status_bar
    assert not bar.isVisible()
    scene.shell.end(3)
    scene.until(bar.isVisible)
    assert bar.banner.title().endswith("with code 3")
    assert bar.reconnect_button.text() == "New shell"
    QTest.mouseClick(bar.reconnect_button, Qt.MouseButton.LeftButton)
    scene.until(lambda: len(scene.shells.opened) == 2 and scene.tab.session.alive)
    scene.shells.set_online(False)
    scene.shells.opened[1].end(None, lost=True)
    scene.until(lambda: "lost at" in bar.banner.title())
    assert "as soon as the node is back" in bar.banner.accessibleName()
    scene.shells.refusal = LoginRefused("node1", "the password for root was rejected")
    scene.shells.set_online(True)
    scene.tab.session.reconnect()
    scene.until(
        lambda: scene.tab.session.status.phase is TerminalPhase.LOST and scene.tab.session.status.error is not None
    )
    scene.shells.refusal = None
    scene.tab.session.reconnect()
    scene.until(lambda: "New shell on node1" in bar.banner.title())


def test_failed_first_connection_shows_the_error(qtbot: QtBot) -> None:
    shells = FakeShells()
    shells.refusal = LoginRefused("node2", "the password for root was rejected", hint="Reconnect.")
    window = TerminalWindow(PROFILE, shells, lambda *_: None, ["node2"])  # type: ignore[arg-type]
    qtbot.addWidget(window)
    tab = window.open("node2")
    qtbot.waitUntil(lambda: tab.session.status.phase is TerminalPhase.FAILED)
    qtbot.waitUntil(lambda: "was rejected" in tab.status_bar.banner.title())
    assert tab.status_bar.isVisible()
    window.close_all()


def test_banner_warns_inside_a_brick(scene: TerminalScene, output: Path) -> None:
    scene.window.set_protected_paths({"node1": (NodeComponent("node1", belongs_to="data", path="/bricks/d1/data"),)})
    scene.shell.process_report = "s 10 10\nd /bricks/d1/data/x\n"
    scene.until(scene.tab.brick_warning.isVisible)
    assert scene.tab.brick_warning.title() == "You are inside a brick of volume data: /bricks/d1/data/x"
    assert "mount -t glusterfs node1:/data" in scene.tab.brick_warning.accessibleName()
    scene.print("root@node1:~# cd /bricks/d1/data/x\r\nroot@node1:/bricks/d1/data/x# ")
    save_screenshot(scene.window, output / "terminal-brick.png")
    scene.shell.process_report = "s 10 10\nd /root\n"
    scene.until(lambda: not scene.tab.brick_warning.isVisible())


def test_closing_asks_only_if_a_program_is_running(scene: TerminalScene) -> None:
    scene.shell.process_report = "s 10 20\np 20 rsync\n"
    scene.until(lambda: scene.tab.session.processes is not None and scene.tab.session.processes.program_names)
    scene.window.close_tab(scene.tab)
    confirmation = scene.window.confirmation
    assert confirmation is not None
    assert "rsync is running" in confirmation.text.text()
    confirmation.cancel_button.click()
    assert scene.window.tabs
    event = QCloseEvent()
    scene.window.closeEvent(event)
    assert not event.isAccepted()
    assert scene.window.confirmation is not None
    scene.window.confirmation.confirm_button.click()
    assert scene.window.tabs == []
    assert not scene.window.isVisible()
    scene.until(lambda: scene.recorded == ["opened node1", "closed node1"])


def test_middle_click_closes_idle_terminal_without_asking(scene: TerminalScene) -> None:
    scene.until(lambda: scene.tab.running_programs() == ())
    strip = scene.window.tab_bar
    QTest.mouseClick(strip, Qt.MouseButton.MiddleButton, pos=strip.tabRect(0).center())
    assert scene.window.tabs == []


def test_banner_reports_a_login_refused_on_reconnect(scene: TerminalScene) -> None:
    scene.shells.refusal = LoginRefused("node1", "the password for root was rejected")
    scene.shell.end(status=None, lost=True)

    scene.until(lambda: "was rejected" in scene.tab.status_bar.banner.title())


def test_double_click_reports_both_releases_to_the_program(scene: TerminalScene) -> None:
    scene.print("\x1b[?1000h\x1b[?1006h")
    point = scene.cell_point(0, 0)

    QTest.mouseClick(scene.tab.view, Qt.MouseButton.LeftButton, pos=point)
    QTest.mouseDClick(scene.tab.view, Qt.MouseButton.LeftButton, pos=point)
    QTest.mouseRelease(scene.tab.view, Qt.MouseButton.LeftButton, pos=point)

    scene.wait_for_input(b"\x1b[<0;1;1M\x1b[<0;1;1m" * 2)


def test_search_finds_new_output_that_does_not_scroll(scene: TerminalScene) -> None:
    size_without_bar = scene.tab.session.terminal.size()
    scene.tab.find_bar.open("")
    scene.until(lambda: scene.tab.session.terminal.size() != size_without_bar)
    scene.tab.find_bar.field.setText("failed")

    scene.print("failed\r\n")

    scene.until(lambda: len(scene.tab.find_bar.matches) == 1)


def test_bell_marks_a_background_tab(scene: TerminalScene) -> None:
    second = scene.window.open("node2")
    scene.until(lambda: len(scene.shells.opened) == 2)
    assert scene.window.current is second
    scene.shell.print("\x07")
    scene.until(lambda: scene.tab.has_unseen_bell)
    assert scene.window.tab_bar.tabData(0) == ("bell", "warn")
    scene.window.tab_bar.setCurrentIndex(0)
    assert scene.window.tab_bar.tabData(0) == ("terminal", "text_secondary")


def test_window_title_names_cluster_node_and_user(scene: TerminalScene) -> None:
    scene.print("x")
    title = scene.window.windowTitle()
    assert title.startswith("node1 · root")
    assert title.endswith("Terminals on office")


# ---- Colours


@pytest.mark.extended
@pytest.mark.parametrize("name", ["light", "dark", "contrast-light", "contrast-dark"])
def test_every_colour_is_readable_on_every_background(name: str) -> None:
    colors = palette.PALETTES[name]
    min_contrast = colors.min_contrast
    for fg in range(-1, 256):
        for bg in (*range(-1, 16), 17, 52, 123, 188, 240):
            foreground, background = palette.style_colors(name, CellStyle(fg, bg))
            best = max(tokens.contrast_ratio(end, background) for end in ("#000000", "#FFFFFF"))
            assert tokens.contrast_ratio(foreground, background) >= min(min_contrast, best), (
                fg,
                bg,
                foreground,
                background,
            )


def test_ansi_colours_have_enough_contrast_on_default_background() -> None:
    for name in ("light", "dark"):
        colors = palette.PALETTES[name]
        assert [
            foreground
            for foreground in colors.foregrounds
            if tokens.contrast_ratio(foreground, colors.background) < 4.5
        ] == []
        assert len(set(colors.foregrounds)) == 16


@pytest.mark.parametrize("name", ["light", "dark", "contrast-light", "contrast-dark"])
def test_terminal_paints_in_every_theme(scene: TerminalScene, name: str, output: Path) -> None:
    theme.apply_theme(name)
    try:
        rows = (range(30, 38), range(90, 98), range(40, 48), range(100, 108))
        scene.print("".join(" ".join(f"\x1b[{c}m {c:>3} \x1b[0m" for c in row) + "\r\n" for row in rows))
        scene.print("\x1b[1mbold\x1b[0m \x1b[2mdim\x1b[0m \x1b[3mitalic\x1b[0m \x1b[4munder\x1b[0m \x1b[9mgone\x1b[0m ")
        scene.print("\x1b[7mreverse\x1b[0m größe 漢字 e\u0301 ✓ \x1b[8mhidden\x1b[0m\r\n")
        scene.print("".join(chr(c) for c in range(0x2500, 0x25A0)) + "\x1b[?5h\x1b[?5l\x1b[4 q")
        for shape in (2, 4, 6):
            scene.print(f"\x1b[{shape} q")
            assert scene.window.grab().save(str(output / f"terminal-{name}.png"))
    finally:
        theme.apply_theme("light")


def test_only_changed_lines_are_repainted(scene: TerminalScene, monkeypatch: pytest.MonkeyPatch) -> None:
    scene.print("\x1b[2J\x1b[H" + "".join(f"line {n}\r\n" for n in range(20)))
    scene.bot.wait(50)
    repainted: list[int] = []
    view = scene.tab.view
    old = view.frame
    rect = view._line_rect
    monkeypatch.setattr(view, "_line_rect", lambda n: (repainted.append(n), rect(n))[1])
    scene.shell.print("\x1b[5;1Hchanged")
    scene.until(lambda: "changed" in view.terminal.frame().lines[4].text)
    new = view.terminal.frame()
    repainted.clear()
    view._update_changed(old, new)
    assert set(repainted) <= {4, old.cursor[1] if old.cursor else 4}


def test_current_match_stays_highlighted_without_scrolling_when_output_arrives(scene: TerminalScene) -> None:
    scene.key(Key.Key_F, CONTROL_SHIFT)
    bar = scene.tab.find_bar
    bar.field.setText("needle")
    scene.print("needle\r\n" + "line\r\n" * 100)
    scene.until(lambda: bar.count_label.text().endswith("of 1"))
    assert bar.count_label.text() == "1 of 1"
    scene.print("needle\r\n")
    scene.until(lambda: bar.count_label.text() == "1 of 2")
    assert scene.tab.view._current_match == bar.matches[0]
    assert scene.tab.view.frame.first_visible_line > bar.matches[0].start.line
