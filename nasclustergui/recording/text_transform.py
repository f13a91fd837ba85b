"""Transforms the texts in recorded data while keeping its format valid."""

import json
import re
from collections.abc import Callable
from typing import Any

TextTransform = Callable[[str], str]

_LENGTH_PREFIX = re.compile(rb"@(\w+) (\d+)\n")  # A length prefix, as printed by resources/balancer/read.pl.


def identity(text: str) -> str:
    """Return the text unchanged."""
    return text


def transform_body(body: bytes, transform: TextTransform) -> bytes:
    """Transform a response or stream entry, which is either JSON or raw command output."""
    if transform is identity:
        return body
    try:
        data = json.loads(body)
    except ValueError:
        return _transform_bytes(body, transform)
    return json.dumps(transform_values(data, transform), separators=(",", ":")).encode()


def transform_values(data: Any, transform: TextTransform) -> Any:
    """Transform every string in plain data, including keys."""
    if isinstance(data, dict):
        return {transform(name): transform_values(value, transform) for name, value in data.items()}
    if isinstance(data, list):
        return [transform_values(value, transform) for value in data]
    return transform_text(data, transform) if isinstance(data, str) else data


def transform_text(text: str, transform: TextTransform) -> str:
    """Transform a text, updating any length prefixes in it."""
    if not text.startswith("@"):
        return transform(text)
    raw = text.encode("utf-8", "surrogateescape")
    parts = []
    offset = 0
    while match := _LENGTH_PREFIX.match(raw, offset):
        end = match.end() + int(match[2])
        if raw[end : end + 1] != b"\n":  # Not a length, but a tagged line such as "@size 4096".
            break
        new = _transform_bytes(raw[match.end() : end], transform)
        parts.append(b"@%s %d\n%s\n" % (match[1], len(new), new))
        offset = end + 1
    return b"".join(parts).decode("utf-8", "surrogateescape") + transform(
        raw[offset:].decode("utf-8", "surrogateescape")
    )


def _transform_bytes(raw: bytes, transform: TextTransform) -> bytes:
    return transform(raw.decode("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")
