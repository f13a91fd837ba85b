"""Translate Qt key events into terminal input or window commands."""

import sys

from PySide6.QtCore import Qt
from PySide6.QtGui import QKeyEvent

from nasclustergui.subsystems.terminal.keys import ALT, CONTROL, SHIFT, encode_named_key, encode_text

Key = Qt.Key
Modifier = Qt.KeyboardModifier
# On macOS, Qt reports the Command key as Control and the Control key as Meta.
_CONTROL = Modifier.MetaModifier if sys.platform == "darwin" else Modifier.ControlModifier
_COMMAND = Modifier.ControlModifier

# Keyed by int, because Qt also reports keys that are missing from its enum, such as the euro sign.
_KEY_NAMES: dict[int, str] = {
    Key.Key_Up: "up",
    Key.Key_Down: "down",
    Key.Key_Left: "left",
    Key.Key_Right: "right",
    Key.Key_Home: "home",
    Key.Key_End: "end",
    Key.Key_Insert: "insert",
    Key.Key_Delete: "delete",
    Key.Key_PageUp: "pageup",
    Key.Key_PageDown: "pagedown",
    Key.Key_Return: "enter",
    Key.Key_Enter: "keypad-enter",
    Key.Key_Tab: "tab",
    Key.Key_Backtab: "tab",
    Key.Key_Backspace: "backspace",
    Key.Key_Escape: "escape",
    **{getattr(Key, f"Key_F{n}"): f"f{n}" for n in range(1, 13)},
}
# (key, Shift held) together with the command modifier → window command
_COMMANDS: dict[tuple[int, bool], str] = {
    (Key.Key_C, True): "copy",
    (Key.Key_V, True): "paste",
    (Key.Key_F, True): "find",
    (Key.Key_T, True): "new",
    (Key.Key_W, True): "close",
    (Key.Key_A, True): "select-all",
    (Key.Key_Backtab, True): "focus-tab-bar",
    (Key.Key_Tab, True): "focus-tab-bar",
    (Key.Key_Plus, True): "zoom-in",
    (Key.Key_Plus, False): "zoom-in",
    (Key.Key_Equal, False): "zoom-in",
    (Key.Key_Equal, True): "zoom-in",
    (Key.Key_Minus, False): "zoom-out",
    (Key.Key_0, False): "zoom-reset",
    (Key.Key_PageUp, False): "previous-tab",
    (Key.Key_PageDown, False): "next-tab",
}
_SHIFT_COMMANDS: dict[int, str] = {
    Key.Key_PageUp: "page-up",
    Key.Key_PageDown: "page-down",
    Key.Key_Insert: "paste-selection",
    Key.Key_Home: "to-top",
    Key.Key_End: "to-bottom",
}
_MAC_KEYS = (Key.Key_C, Key.Key_V, Key.Key_F, Key.Key_T, Key.Key_W)  # these need no Shift on macOS


def terminal_modifiers(modifiers: Qt.KeyboardModifier) -> int:
    """Convert Qt's modifiers to a combination of SHIFT, ALT and CONTROL."""
    flags = SHIFT if modifiers & Modifier.ShiftModifier else 0
    flags |= ALT if modifiers & Modifier.AltModifier else 0
    return flags | (CONTROL if modifiers & _CONTROL else 0)


def window_command(event: QKeyEvent) -> str:
    """Return the window command for a key, or "" if the key belongs to the shell."""
    key = event.key()
    modifiers = event.modifiers() & ~Modifier.KeypadModifier
    shift = bool(modifiers & Modifier.ShiftModifier)
    if modifiers & ~Modifier.ShiftModifier == _COMMAND:
        return _COMMANDS.get((key, shift or (sys.platform == "darwin" and key in _MAC_KEYS)), "")
    if modifiers == Modifier.ShiftModifier:
        return _SHIFT_COMMANDS.get(key, "")
    return ""


def encode_key_event(event: QKeyEvent, modes: frozenset[int]) -> bytes:
    """Return the bytes to send for a key. Empty for keys that produce no input on their own."""
    modifiers = terminal_modifiers(event.modifiers())
    name = _KEY_NAMES.get(event.key())
    if name is not None:
        return encode_named_key(name, modifiers, modes)
    text = event.text()
    if modifiers & CONTROL and modifiers & ALT and text.isprintable() and text:
        return encode_text(text, modifiers=0)  # Windows reports AltGr as Ctrl+Alt
    if modifiers & CONTROL:
        return _encode_control_key(event, modifiers)
    return encode_text(text, modifiers & ALT) if text else b""


def _encode_control_key(event: QKeyEvent, modifiers: int) -> bytes:
    """Encode a Ctrl combination from the key code, since Qt's text is either empty or already a control character."""
    key = event.key()
    if 0x20 <= key < 0x7F:
        return encode_text(chr(key).lower(), modifiers)
    text = event.text()
    return encode_text(text, modifiers & ALT) if text else b""
