"""The encoding of keys, mouse events and pasted text, as in the terminfo entry xterm-256color."""

import pytest

from nasclustergui.subsystems.terminal import keys
from nasclustergui.subsystems.terminal.emulator.screen import (
    APPLICATION_CURSOR_KEYS,
    APPLICATION_KEYPAD,
    BRACKETED_PASTE,
    MOUSE_CLICKS,
    MOUSE_DRAGS,
    MOUSE_MOVES,
    MOUSE_SGR,
)
from nasclustergui.subsystems.terminal.keys import ALT, CONTROL, SHIFT


@pytest.mark.parametrize(
    ("name", "pressed", "modes", "data"),
    [
        ("up", 0, set(), b"\x1b[A"),
        ("up", 0, {APPLICATION_CURSOR_KEYS}, b"\x1bOA"),
        ("left", CONTROL, {APPLICATION_CURSOR_KEYS}, b"\x1b[1;5D"),
        ("home", 0, set(), b"\x1b[H"),
        ("end", SHIFT | CONTROL, set(), b"\x1b[1;6F"),
        ("f1", 0, set(), b"\x1bOP"),
        ("f4", SHIFT, set(), b"\x1b[1;2S"),
        ("f5", 0, set(), b"\x1b[15~"),
        ("f12", CONTROL, set(), b"\x1b[24;5~"),
        ("insert", 0, set(), b"\x1b[2~"),
        ("delete", ALT, set(), b"\x1b[3;3~"),
        ("pageup", 0, set(), b"\x1b[5~"),
        ("tab", 0, set(), b"\t"),
        ("tab", SHIFT, set(), b"\x1b[Z"),
        ("enter", 0, set(), b"\r"),
        ("enter", ALT, set(), b"\x1b\r"),
        ("keypad-enter", 0, set(), b"\r"),
        ("keypad-enter", 0, {APPLICATION_KEYPAD}, b"\x1bOM"),
        ("backspace", 0, set(), b"\x7f"),
        ("backspace", CONTROL, set(), b"\x08"),
        ("backspace", ALT, set(), b"\x1b\x7f"),
        ("escape", 0, set(), b"\x1b"),
    ],
)
def test_named_keys(name: str, pressed: int, modes: set[int], data: bytes) -> None:
    assert keys.encode_named_key(name, pressed, modes) == data


def test_every_named_key_sends_something() -> None:
    assert all(keys.encode_named_key(name, 0, set()) for name in keys.NAMED_KEYS)


@pytest.mark.parametrize(
    ("text", "pressed", "data"),
    [
        ("a", 0, b"a"),
        ("ß", 0, "ß".encode()),
        ("a", ALT, b"\x1ba"),
        ("c", CONTROL, b"\x03"),
        ("C", CONTROL, b"\x03"),
        ("[", CONTROL, b"\x1b"),
        (" ", CONTROL, b"\x00"),
        ("/", CONTROL, b"\x1f"),
        ("c", CONTROL | ALT, b"\x1b\x03"),
    ],
)
def test_typed_characters(text: str, pressed: int, data: bytes) -> None:
    assert keys.encode_text(text, pressed) == data


def test_pasted_text_cannot_inject_keys_or_end_bracketed_paste() -> None:
    evil = "a\x1b[201~\nrm -rf /\x03\r\nb\tc"
    assert keys.encode_paste(evil, set()) == b"a[201~\rrm -rf /\rb\tc"
    assert keys.encode_paste(evil, {BRACKETED_PASTE}) == b"\x1b[200~a[201~\rrm -rf /\rb\tc\x1b[201~"


@pytest.mark.parametrize(("text", "lines"), [("a", 0), ("a\n", 1), ("a\nb", 1), ("a\r\nb\rc\n", 3)])
def test_line_breaks_are_counted(text: str, lines: int) -> None:
    assert keys.count_line_breaks(text) == lines


def test_mouse_events_follow_the_requested_mode() -> None:
    assert keys.encode_mouse(kind="press", button=keys.LEFT, column=0, line=0, modifiers=0, modes=set()) == b""
    assert (
        keys.encode_mouse(kind="press", button=keys.LEFT, column=2, line=1, modifiers=0, modes={MOUSE_CLICKS})
        == b'\x1b[M #"'
    )
    assert (
        keys.encode_mouse(kind="release", button=keys.LEFT, column=2, line=1, modifiers=0, modes={MOUSE_CLICKS})
        == b'\x1b[M##"'
    )
    assert (
        keys.encode_mouse(kind="press", button=keys.LEFT, column=300, line=1, modifiers=0, modes={MOUSE_CLICKS}) == b""
    )
    sgr = {MOUSE_CLICKS, MOUSE_SGR}
    assert (
        keys.encode_mouse(kind="press", button=keys.RIGHT, column=299, line=1, modifiers=CONTROL, modes=sgr)
        == b"\x1b[<18;300;2M"
    )
    assert (
        keys.encode_mouse(kind="release", button=keys.RIGHT, column=299, line=1, modifiers=0, modes=sgr)
        == b"\x1b[<2;300;2m"
    )
    assert (
        keys.encode_mouse(kind="press", button=keys.WHEEL_UP, column=0, line=0, modifiers=0, modes=sgr)
        == b"\x1b[<64;1;1M"
    )
    assert keys.encode_mouse(kind="move", button=keys.LEFT, column=1, line=1, modifiers=0, modes=sgr) == b""
    assert (
        keys.encode_mouse(kind="move", button=keys.LEFT, column=1, line=1, modifiers=0, modes={MOUSE_DRAGS, MOUSE_SGR})
        == b"\x1b[<32;2;2M"
    )
    assert (
        keys.encode_mouse(
            kind="move", button=keys.NO_BUTTON, column=1, line=1, modifiers=0, modes={MOUSE_DRAGS, MOUSE_SGR}
        )
        == b""
    )
    assert (
        keys.encode_mouse(
            kind="move", button=keys.NO_BUTTON, column=1, line=1, modifiers=0, modes={MOUSE_MOVES, MOUSE_SGR}
        )
        == b"\x1b[<35;2;2M"
    )
