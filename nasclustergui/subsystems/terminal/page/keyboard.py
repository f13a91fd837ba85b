"""Translate Qt key events into terminal input or window commands."""

from __future__ import annotations

import sys

from PySide6.QtCore import Qt
from PySide6.QtGui import QKeyEvent

from nasclustergui.subsystems.terminal.keys import ALT, CONTROL, SHIFT, encode_named_key, encode_text

_K = Qt.Key
_M = Qt.KeyboardModifier
# On macOS, Qt reports the Command key as Control and the Control key as Meta.
_CONTROL = _M.MetaModifier if sys.platform == "darwin" else _M.ControlModifier
_COMMAND = _M.ControlModifier

# Keyed by int, because Qt also reports keys that are missing from its enum, such as the euro sign.
_NAMES: dict[int, str] = {
    _K.Key_Up: "up", _K.Key_Down: "down", _K.Key_Left: "left", _K.Key_Right: "right", _K.Key_Home: "home",
    _K.Key_End: "end", _K.Key_Insert: "insert", _K.Key_Delete: "delete", _K.Key_PageUp: "pageup",
    _K.Key_PageDown: "pagedown", _K.Key_Return: "enter", _K.Key_Enter: "keypad-enter", _K.Key_Tab: "tab",
    _K.Key_Backtab: "tab", _K.Key_Backspace: "backspace", _K.Key_Escape: "escape",
    **{getattr(_K, f"Key_F{n}"): f"f{n}" for n in range(1, 13)},
}  # fmt: skip
# (key, Shift held) together with the command modifier → window command; "leave" moves the focus to the tab bar
_COMMANDS: dict[tuple[int, bool], str] = {
    (_K.Key_C, True): "copy", (_K.Key_V, True): "paste", (_K.Key_F, True): "find", (_K.Key_T, True): "new",
    (_K.Key_W, True): "close", (_K.Key_A, True): "select-all", (_K.Key_Backtab, True): "leave",
    (_K.Key_Tab, True): "leave", (_K.Key_Plus, True): "zoom-in", (_K.Key_Plus, False): "zoom-in",
    (_K.Key_Equal, False): "zoom-in", (_K.Key_Equal, True): "zoom-in", (_K.Key_Minus, False): "zoom-out",
    (_K.Key_0, False): "zoom-reset", (_K.Key_PageUp, False): "tab-before", (_K.Key_PageDown, False): "tab-after",
}  # fmt: skip
_SHIFTED: dict[int, str] = {
    _K.Key_PageUp: "page-up", _K.Key_PageDown: "page-down", _K.Key_Insert: "paste-selection",
    _K.Key_Home: "to-top", _K.Key_End: "to-bottom",
}  # fmt: skip
_MAC_KEYS = (_K.Key_C, _K.Key_V, _K.Key_F, _K.Key_T, _K.Key_W)  # these need no Shift on macOS


def terminal_modifiers(modifiers: Qt.KeyboardModifier) -> int:
    """Convert Qt's modifiers to a combination of SHIFT, ALT and CONTROL."""
    flags = SHIFT if modifiers & _M.ShiftModifier else 0
    flags |= ALT if modifiers & _M.AltModifier else 0
    return flags | (CONTROL if modifiers & _CONTROL else 0)


def window_command(event: QKeyEvent) -> str:
    """Return the window command for a key, or "" if the key belongs to the shell."""
    key = event.key()
    modifiers = event.modifiers() & ~_M.KeypadModifier
    shift = bool(modifiers & _M.ShiftModifier)
    if modifiers & ~_M.ShiftModifier == _COMMAND:
        return _COMMANDS.get((key, shift or (sys.platform == "darwin" and key in _MAC_KEYS)), "")
    if modifiers == _M.ShiftModifier:
        return _SHIFTED.get(key, "")
    return ""


def encode_key_event(event: QKeyEvent, modes: frozenset[int]) -> bytes:
    """Return the bytes to send for a key. Empty for keys that produce no input on their own."""
    mods = terminal_modifiers(event.modifiers())
    name = _NAMES.get(event.key())
    if name is not None:
        return encode_named_key(name, mods, modes)
    text = event.text()
    if mods & CONTROL and mods & ALT and text.isprintable() and text:
        return encode_text(text, 0)  # Windows reports AltGr as Ctrl+Alt
    if mods & CONTROL:
        return _encode_control_key(event, mods)
    return encode_text(text, mods & ALT) if text else b""


def _encode_control_key(event: QKeyEvent, mods: int) -> bytes:
    """Encode a Ctrl combination from the key code, since Qt's text is either empty or already a control character."""
    key = event.key()
    if 0x20 <= key < 0x7F:
        return encode_text(chr(key).lower(), mods)
    text = event.text()
    return encode_text(text, mods & ALT) if text else b""
