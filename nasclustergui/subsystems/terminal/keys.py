"""Encode keys, mouse events and pasted text as xterm sequences, matching the terminfo entry xterm-256color."""

import re
from collections.abc import Set

from nasclustergui.subsystems.terminal.emulator import screen

SHIFT = 1
ALT = 2
CONTROL = 4

# The letter or number that identifies a key in its escape sequence, as in "ESC [ A" and "ESC [ 2 ~".
_CURSOR_KEY_LETTERS = {"up": "A", "down": "B", "right": "C", "left": "D", "end": "F", "home": "H"}
_FUNCTION_KEY_LETTERS = {"f1": "P", "f2": "Q", "f3": "R", "f4": "S"}
_TILDE_KEY_NUMBERS = {
    "insert": 2, "delete": 3, "pageup": 5, "pagedown": 6, "f5": 15, "f6": 17, "f7": 18, "f8": 19, "f9": 20, "f10": 21,
    "f11": 23, "f12": 24,
}  # fmt: skip
# The byte that Ctrl produces with a key that is not a letter.
_CONTROL_CODES = {"[": 27, "\\": 28, "]": 29, "^": 30, "_": 31, "?": 127, " ": 0, "@": 0, "2": 0, "3": 27, "4": 28,
             "5": 29, "6": 30, "7": 31, "8": 127, "/": 31, "-": 31}  # fmt: skip
NAMED_KEYS = frozenset(
    (
        *_CURSOR_KEY_LETTERS,
        *_FUNCTION_KEY_LETTERS,
        *_TILDE_KEY_NUMBERS,
        "enter",
        "keypad-enter",
        "tab",
        "backspace",
        "escape",
    )
)
_CONTROL_CHARACTERS = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]")


def encode_named_key(name: str, modifiers: int, modes: Set[int]) -> bytes:
    """Encode a key from `NAMED_KEYS`. `modifiers` is a combination of SHIFT, ALT and CONTROL."""
    if name in _CURSOR_KEY_LETTERS or name in _FUNCTION_KEY_LETTERS:
        return _encode_letter_key(name, modifiers, modes)
    if name in _TILDE_KEY_NUMBERS:
        extra = f";{modifiers + 1}" if modifiers else ""
        return f"\x1b[{_TILDE_KEY_NUMBERS[name]}{extra}~".encode()
    if name == "tab" and modifiers & SHIFT:
        return b"\x1b[Z"
    if name == "keypad-enter" and screen.APPLICATION_KEYPAD in modes:
        return b"\x1bOM"
    plain = {"enter": b"\r", "keypad-enter": b"\r", "tab": b"\t", "backspace": b"\x7f", "escape": b"\x1b"}[name]
    if name == "backspace" and modifiers & CONTROL:
        plain = b"\x08"
    return (b"\x1b" if modifiers & ALT else b"") + plain


def _encode_letter_key(name: str, modifiers: int, modes: Set[int]) -> bytes:
    letter = _CURSOR_KEY_LETTERS.get(name) or _FUNCTION_KEY_LETTERS[name]
    if modifiers:
        return f"\x1b[1;{modifiers + 1}{letter}".encode()
    application_mode = name in _FUNCTION_KEY_LETTERS or screen.APPLICATION_CURSOR_KEYS in modes
    return f"\x1b{'O' if application_mode else '['}{letter}".encode()


def encode_text(text: str, modifiers: int) -> bytes:
    """Encode typed text. CONTROL produces the control character, and ALT adds an escape prefix."""
    if modifiers & CONTROL and len(text) == 1:
        if text.isascii() and text.isalpha():
            data = bytes([ord(text.upper()) - ord("A") + 1])
        elif text in _CONTROL_CODES:
            data = bytes([_CONTROL_CODES[text]])
        else:
            data = text.encode()
    else:
        data = text.encode("utf-8", "ignore")
    return (b"\x1b" if modifiers & ALT else b"") + data


def count_line_breaks(text: str) -> int:
    """Count the line breaks in pasted text, which is the number of lines that would be executed."""
    return len(re.findall("\r\n|\r|\n", text))


def encode_paste(text: str, modes: Set[int]) -> bytes:
    """Encode pasted text. Line breaks become Enter; control characters that could end a bracketed paste are
    removed.
    """
    clean = _CONTROL_CHARACTERS.sub("", text).replace("\r\n", "\r").replace("\n", "\r")
    data = clean.encode("utf-8", "ignore")
    return b"\x1b[200~" + data + b"\x1b[201~" if screen.BRACKETED_PASTE in modes else data


# xterm's mouse button codes
LEFT = 0
MIDDLE = 1
RIGHT = 2
NO_BUTTON = 3
WHEEL_UP = 64
WHEEL_DOWN = 65
_MOUSE_MODIFIER_FLAGS = {SHIFT: 4, ALT: 8, CONTROL: 16}
_MOUSE_MOTION_FLAG = 32


def wants_mouse(modes: Set[int]) -> bool:
    return bool(modes & {screen.MOUSE_CLICKS, screen.MOUSE_DRAGS, screen.MOUSE_MOVES})


def encode_mouse(kind: str, button: int, column: int, line: int, modifiers: int, modes: Set[int]) -> bytes:
    """Encode a "press", "release" or "move" at a zero-based position.

    Empty if the program did not request such events.
    """
    if not wants_mouse(modes):
        return b""
    if kind == "move" and screen.MOUSE_MOVES not in modes and (screen.MOUSE_DRAGS not in modes or button == NO_BUTTON):
        return b""
    code = button | sum(flag for modifier, flag in _MOUSE_MODIFIER_FLAGS.items() if modifiers & modifier)
    if kind == "move":
        code |= _MOUSE_MOTION_FLAG
    if screen.MOUSE_SGR in modes:
        return f"\x1b[<{code};{column + 1};{line + 1}{'m' if kind == 'release' else 'M'}".encode()
    if kind == "release":
        code |= NO_BUTTON  # the legacy encoding does not say which button was released
    if column > 222 or line > 222:  # the legacy encoding cannot represent larger coordinates
        return b""
    return b"\x1b[M" + bytes((32 + code, 33 + column, 33 + line))
