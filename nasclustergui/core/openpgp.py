"""Read when an OpenPGP key of version 4 expires (RFC 4880). Nodes need not have gpg. No signature is verified."""

import re
from base64 import b64decode
from collections.abc import Iterator
from hashlib import sha1
from io import BytesIO

_SIGNATURE_PACKET = 2
_PUBLIC_KEY_PACKET = 6
_CERTIFICATION_TYPES = (0x10, 0x11, 0x12, 0x13)  # Other signatures of the key need not repeat its lifetime
_CREATION_TIME_SUBPACKET = 2
_KEY_LIFETIME_SUBPACKET = 9


def key_expiry(armored: str, fingerprint: str) -> float | None:
    """Return when the primary key expires, which may be infinity, or None if the text lacks it or is damaged."""
    blocks = re.findall(r"\n\n([A-Za-z0-9+/\n]+?(?<!\n)=*)\n[=-]", armored)
    try:
        expiries = list(_signed_expiries(b"".join(map(b64decode, blocks)), bytes.fromhex(fingerprint)))
    except ValueError, LookupError:
        return None
    return max(expiries)[1] if expiries else None


def _signed_expiries(data: bytes, fingerprint: bytes) -> Iterator[tuple[int, float]]:
    """Yield the time of each self-signature of the key, and the expiry that it sets."""
    key_id = fingerprint[-8:]
    key = b""
    for tag, body in _packets(BytesIO(data)):
        if tag == _PUBLIC_KEY_PACKET:
            key = body if _fingerprint(body) == fingerprint else b""
        elif key and tag == _SIGNATURE_PACKET and body[1] in _CERTIFICATION_TYPES and key_id in body:
            values = dict(_hashed_subpackets(body))
            created_at = int.from_bytes(key[1:5])
            lifetime = int.from_bytes(values.get(_KEY_LIFETIME_SUBPACKET, b"")[:4]) or float("inf")
            yield int.from_bytes(values[_CREATION_TIME_SUBPACKET]), created_at + lifetime


def _fingerprint(key: bytes) -> bytes:
    return sha1(b"\x99" + bytes(divmod(len(key), 256)) + key, usedforsecurity=False).digest()


def _packets(stream: BytesIO) -> Iterator[tuple[int, bytes]]:
    while header := int.from_bytes(stream.read(1)):
        is_new_format = header & 0x40
        if is_new_format:
            yield header & 0x3F, _read_with_length(stream)
        else:
            length_size = (1, 2, 4)[header & 0x03]
            yield header >> 2 & 0x0F, stream.read(int.from_bytes(stream.read(length_size)))


def _hashed_subpackets(signature: bytes) -> Iterator[tuple[int, bytes]]:
    length = int.from_bytes(signature[4:6])
    stream = BytesIO(signature[6 : 6 + length])
    while subpacket := _read_with_length(stream):
        yield subpacket[0] & 0x7F, subpacket[1:]


def _read_with_length(stream: BytesIO) -> bytes:
    """Read a length of one, two or five bytes, and return that many bytes."""
    length = int.from_bytes(stream.read(1))
    if length == 255:
        length = int.from_bytes(stream.read(4))
    elif length >= 192:
        length = (length - 192) * 256 + int.from_bytes(stream.read(1)) + 192
    return stream.read(length)
