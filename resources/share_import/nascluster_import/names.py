"""Choose names that SMB clients can use."""

from __future__ import annotations

import os
import re
import unicodedata
from collections.abc import Iterable, Mapping

_MAX_BYTES = 255
_RESERVED_CHARACTERS = re.compile(r'[\x00-\x1f/\\:*?"<>|]|[. ]\Z')
_DEVICE = re.compile(r"^(CON|PRN|AUX|NUL|COM[1-9]|LPT[1-9])(?=\.|\Z)", re.IGNORECASE)
_MANGLED = re.compile(rb"[0-9A-Z_$-][0-9A-Z]{5}~[0-9A-Z](\.[^. a-z]{1,3})?")
# Like macOS, leave out the symbols and CJK characters that normalising would replace with similar ones.
_COMPOSABLE = re.compile("[^\u2126\u212a\u212b\u2000\u2001\u2329\u232a\uf900-\ufaff\U0002f800-\U0002faff]+")
# The snapshots, recycle bins and indexes of Synology, QNAP, NetApp, Windows, Samba, Linux and macOS
SYSTEM_FOLDERS = (
    "#snapshot",
    "#recycle",
    "@eaDir",
    "@Recently-Snapshot",
    "@Recycle",
    ".@__thumb",
    ".snapshot",
    "~snapshot",
    "$RECYCLE.BIN",
    "System Volume Information",
    "DfsrPrivate",
    ".recycle",
    ".recycle-*",
    ".snapshots",
    ".Trash-*",
    ".Trashes",
)


def name_pattern(pattern: str) -> str:
    """Let that of a system folder match in any case. Windows writes both $RECYCLE.BIN and $Recycle.Bin."""
    if pattern not in SYSTEM_FOLDERS:
        return pattern
    return re.sub("[A-Za-z]", lambda letter: f"[{letter[0].lower()}{letter[0].upper()}]", pattern)


def looks_mangled(name: bytes) -> bool:
    """Return whether it has the form that Samba gives to a name that Windows forbids."""
    return bool(_MANGLED.fullmatch(name))


def fold_case(name: str) -> str:
    """Like Samba, convert each character on its own, so that ß differs from ss."""
    if name.isascii():
        return name.upper()
    return "".join(letter.upper() if len(letter.upper()) == 1 else letter for letter in name)


def usable_name(name: bytes, encoding: str, number: int = 1) -> str:
    """`encoding` applies to a name that is not UTF-8. A `number` above 1 is added to the name."""
    try:
        text = name.decode()
    except UnicodeDecodeError:
        text = name.decode(encoding, "replace").replace("\ufffd", "_")
    text = _COMPOSABLE.sub(lambda match: unicodedata.normalize("NFC", match[0]), text)
    text = _DEVICE.sub(r"\1_", _RESERVED_CHARACTERS.sub("_", text))
    stem, extension = os.path.splitext(text)
    ending = (f" ({number})" if number > 1 else "") + extension
    if len(ending.encode()) >= _MAX_BYTES:
        stem = text
        ending = f" ({number})"
    shortened = stem.encode()[: _MAX_BYTES - len(ending.encode())].decode(errors="ignore")
    return _RESERVED_CHARACTERS.sub("_", shortened + ending)


def assign_names(names: Iterable[bytes], earlier: Mapping[bytes, str], encoding: str) -> dict[bytes, str]:
    """Name the entries of one folder. Those of `earlier` passes keep their names, and usable names come next."""
    wanted = {name: earlier.get(name) or usable_name(name, encoding) for name in names}
    taken = set()
    for name in sorted(wanted, key=lambda name: (name not in earlier, wanted[name].encode() != name, name)):
        number = 1
        while fold_case(wanted[name]) in taken or (number > 1 and wanted[name].encode() in wanted):
            number += 1
            wanted[name] = usable_name(name, encoding, number)
        taken.add(fold_case(wanted[name]))
    return wanted
