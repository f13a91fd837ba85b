"""Show the values of extended attributes the way their own tools do."""

import hashlib
import struct
from contextlib import suppress

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count, format_size

_CHECKSUM_DIGITS = 8
_MAX_HEX_BYTES = 64
_MAX_TEXT_LENGTH = 200
_POSIX_TAGS = {0x01: "user", 0x02: "user", 0x04: "group", 0x08: "group", 0x10: "mask", 0x20: "other"}
_POSIX_NAMED_TAGS = (0x02, 0x08)
_ACE_TYPES = {0: "A", 1: "D"}
_ACE_FLAGS = {0x01: "OI", 0x02: "CI", 0x04: "NP", 0x08: "IO", 0x10: "ID"}
_DACL_PROTECTED = 0x1000
_DESCRIPTOR_OFFSETS = {1: 8, 2: 28, 3: 80}  # By the version of Samba's xattr_NTACL
_DESCRIPTION_OFFSET = 78  # In version 4, where a time and a hash follow before the descriptor
_TIME_AND_HASH_BYTES = 72


def attribute_value_text(name: str, encoded: str) -> str:
    """Return a value from a report, which has it in hexadecimal or as "sha256:CHECKSUM"."""
    if encoded.startswith("sha256:"):
        return f"SHA-256 {encoded.removeprefix('sha256:')[:_CHECKSUM_DIGITS]}"
    try:
        value = bytes.fromhex(encoded)
    except ValueError:
        return repr(encoded)
    with suppress(struct.error, LookupError, ValueError):  # A damaged value is shown as it is.
        if name.startswith("system.posix_acl_"):
            return _posix_acl_text(value)
        if name.startswith("trusted.glusterfs.quota.limit-"):
            return _quota_limit_text(value, counts_files="limit-objects" in name)
        if name == "security.NTACL":
            return f"{_windows_acl_text(value)} ({_checksum_text(value)})"
        text = value.decode()
        if text.isprintable() and len(text) <= _MAX_TEXT_LENGTH:
            return f'"{text}"'
    if len(value) > _MAX_HEX_BYTES:
        return f"0x{value[:_MAX_HEX_BYTES].hex()}… ({_checksum_text(value)})"
    return f"0x{encoded}"


def _checksum_text(value: bytes) -> str:
    return f"SHA-256 {hashlib.sha256(value).hexdigest()[:_CHECKSUM_DIGITS]}"


def _posix_acl_text(value: bytes) -> str:
    entries = []
    for tag, rights, number in struct.iter_unpack("<HHI", value[4:]):
        letters = "".join(letter if rights & bit else "-" for letter, bit in zip("rwx", (4, 2, 1), strict=True))
        entries.append(f"{_POSIX_TAGS[tag]}:{number if tag in _POSIX_NAMED_TAGS else ''}:{letters}")
    return ",".join(entries)


def _quota_limit_text(value: bytes, *, counts_files: bool) -> str:
    hard, soft_percent = struct.unpack(">qq", value)
    limit = format_count(hard) if counts_files else f"{format_size(hard)} ({hard} B)"
    if soft_percent < 0:
        return limit
    return _("{limit}, soft limit {percent} %").format(limit=limit, percent=soft_percent)


def _windows_acl_text(value: bytes) -> str:
    """Return the security descriptor as SDDL. Samba counts its offsets from the start of the attribute."""
    (version,) = struct.unpack_from("<H", value)
    if version == 4:
        description_end = value.index(0, _DESCRIPTION_OFFSET) + 1
        start = description_end + -description_end % 4 + _TIME_AND_HASH_BYTES
    else:
        start = _DESCRIPTOR_OFFSETS[version]
    control, owner, group, _sacl, dacl = struct.unpack_from("<2xHIIII", value, start)
    text = "".join(f"{letter}:{_sid_text(value, offset)}" for letter, offset in (("O", owner), ("G", group)) if offset)
    if not dacl:
        return text
    text += "D:P" if control & _DACL_PROTECTED else "D:"
    (count,) = struct.unpack_from("<4xH", value, dacl)
    offset = dacl + 8
    for _index in range(min(count, len(value))):
        kind, flags, size, mask = struct.unpack_from("<BBHI", value, offset)
        flag_names = "".join(name for bit, name in _ACE_FLAGS.items() if flags & bit)
        text += f"({_ACE_TYPES[kind]};{flag_names};{mask:#x};;;{_sid_text(value, offset + 8)})"
        offset += size
    return text


def _sid_text(value: bytes, offset: int) -> str:
    revision, count, authority = struct.unpack_from("<BB6s", value, offset)
    numbers = (revision, int.from_bytes(authority, "big"), *struct.unpack_from(f"<{count}I", value, offset + 8))
    return "S-" + "-".join(map(str, numbers))
