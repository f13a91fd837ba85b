"""Serializes the results and errors of node commands for recordings."""

import json
import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from functools import cache, lru_cache
from hashlib import blake2b
from itertools import product
from typing import Any

from nasclustergui.core import errors
from nasclustergui.core.codec import SCALAR_TYPES, from_json_data, to_json_data
from nasclustergui.core.command import Command, Result, Secret, hide_secrets
from nasclustergui.core.errors import NasError
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secret_patterns, mask_secrets
from nasclustergui.core.resources import Script
from nasclustergui.core.stored import stored_fields
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.recording.limits import is_valid_timestamp, too_large_error
from nasclustergui.recording.text_transform import TextTransform, transform_text
from nasclustergui.remote.ssh.link import LinkInfo, LinkState

_MAX_CACHED_LENGTH = 2048  # The masked form of texts shorter than this is cached.
_MAX_LINK_BYTES = 2**17  # Per recorded SSH connection state; playback keeps all of them in memory.
_NAME_PATTERN = re.compile(r"[\w./-]+")
# An error is stored under its class name. A renamed class keeps the name that it was first stored under.
_RENAMED_ERRORS: Mapping[str, type[NasError]] = {
    "AlreadySo": errors.AlreadyInEffect,
    "Hangs": errors.Unresponsive,
    "NoAnswer": errors.CommandTimeout,
    "NotThere": errors.NotFound,
    "Unfinished": errors.PartiallyCreated,
}
_STORED_ERROR_NAMES = {error_class: name for name, error_class in _RENAMED_ERRORS.items()}
# The same applies to the attributes of errors.
_RENAMED_ATTRIBUTES = {
    "denied": "permission_denied",
    "login": "login_failed",
    "refused": "request_rejected",
    "ambiguous": "outcome_unknown",
    "jump": "jump_host",
    "sent": "may_have_been_sent",
    "shown": "presented_fingerprint",
    "stored": "stored_fingerprint",
}
_STORED_ATTRIBUTE_NAMES = {attribute: name for name, attribute in _RENAMED_ATTRIBUTES.items()}


def command_key(command: Command) -> str:
    """Return a command's key in a recording: its arguments, with multi-line texts and the input as digests.

    A `Script` is represented by its name. That is hashed too, or anonymizing would replace words in it.
    """
    return _key([_key_word(word) for word in command.argv], command.stdin)


def playback_keys(command: Command, earlier_digests: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Yield the command's key, and then those of releases that identified a script by the digest of its text."""

    def spellings(word: str) -> Iterable[str]:
        if not isinstance(word, Script):
            return (_key_word(word),)
        earlier = (f"<{digest}>" for digest in earlier_digests.get(word.name, ()))
        return dict.fromkeys((_key_word(word), _key_word(str(word)), *earlier))

    return (_key(words, command.stdin) for words in product(*map(spellings, command.argv)))


def _key_word(word: str) -> str:
    if isinstance(word, Script):
        return f"<{_digest(word.name)}>"
    text = str(word)  # str() masks secrets.
    return f"<{_digest(text)}>" if "\n" in text else text


def _key(words: Sequence[str], stdin: bytes) -> str:
    return _masked_line(tuple(words)) + (f"\n<{_digest(stdin)}" if stdin else "")


@lru_cache(2048)
def _masked_line(words: tuple[str, ...]) -> str:
    return mask_secrets(shlex.join(words))


def _digest(content: str | bytes) -> str:
    raw = content.encode("utf-8", "surrogateescape") if isinstance(content, str) else content
    return blake2b(raw, digest_size=8).hexdigest()


def serialize_result(answer: Result | NasError) -> bytes:
    """Serialize a command's result, or the error that it raised."""
    if isinstance(answer, NasError):
        return dump_masked({"error": serialize_error(answer)})
    return dump_masked({"status": answer.status, "stdout": answer.stdout, "stderr": answer.stderr})


def deserialize_result_or_raise(body: bytes) -> Result:
    """Deserialize a result, or raise the error that was recorded in its place."""
    with translate_parse_errors():
        data = json.loads(body)
        if "error" in data:
            raise deserialize_error(data["error"])
        return Result(
            from_json_data(int, data["status"]),
            from_json_data(str, data["stdout"]),
            from_json_data(str, data["stderr"]),
        )


def serialize_error(error: NasError) -> dict[str, Any]:
    """Serialize an error's class, message and scalar attributes."""
    attributes = {
        _STORED_ATTRIBUTE_NAMES.get(name, name): value
        for name, value in vars(error).items()
        if isinstance(value, str | int | float | None)
    }
    return {"class": _STORED_ERROR_NAMES.get(type(error), type(error).__name__), "said": str(error), "with": attributes}


def deserialize_error(data: dict[str, Any]) -> NasError:
    """Deserialize an error, falling back to a base class if its class is unknown.

    Call it within `translate_parse_errors`, which turns errors from malformed data into InvalidRecording.
    """
    stored_name = str(data["class"])
    kind = _RENAMED_ERRORS.get(stored_name) or getattr(errors, stored_name, None)
    if not (isinstance(kind, type) and issubclass(kind, NasError)):
        kind = errors.NodeError if "node" in data["with"] else NasError
    error = kind.__new__(kind)
    error.args = (from_json_data(str, data["said"]),)
    attributes = {
        _RENAMED_ATTRIBUTES.get(name, name): value
        for name, value in data["with"].items()
        if not callable(getattr(kind, name, None))
    }
    error.__dict__ |= {"hint": "", "details": ""} | attributes
    for name in ("hint", "details", "node") if issubclass(kind, errors.NodeError) else ("hint", "details"):
        from_json_data(str, getattr(error, name))  # Raises unless it is a string.
    return error


def serialize_link_info(info: LinkInfo) -> bytes:
    """Serialize the state of an SSH connection."""
    error = serialize_error(info.error) if info.error is not None else None
    return dump_masked({"state": info.state, "since": info.since, "error": error})


def deserialize_link_info(body: bytes) -> LinkInfo:
    """Deserialize a connection state. Raises InvalidRecording."""
    with translate_parse_errors():
        if len(body) > _MAX_LINK_BYTES:
            raise too_large_error(_MAX_LINK_BYTES)
        data = json.loads(body)
        error = deserialize_error(data["error"]) if data["error"] else None
        if not (error is None or isinstance(error, errors.NodeError)) or not is_valid_timestamp(data["since"]):
            raise ValueError("link")
        return LinkInfo(LinkState(data["state"]), error, data["since"])


def dump_masked(data: Any) -> bytes:
    """Serialize plain data, and the types that `codec` supports, as JSON without secrets.

    Secrets are masked before encoding, because JSON's escapes would hide their patterns.
    """
    mask = cache(_mask_text)  # Most texts repeat. It lasts only for this call, since known secrets come and go.
    return json.dumps(_mask_value(data, mask), separators=(",", ":")).encode()


_mask_patterns_cached = lru_cache(4096)(mask_secret_patterns)  # A state's short texts repeat at every poll.


def _mask_text(text: str) -> str:
    # The output of balancer/read.pl has headers "@NAME LENGTH", whose lengths must be updated after masking.
    if len(text) >= _MAX_CACHED_LENGTH or text.startswith("@"):
        return transform_text(text, mask_secrets)
    return _mask_patterns_cached(hide_secrets(text))  # Known secrets come and go, and must not enter the cache.


_NEVER_MASKED = SCALAR_TYPES - {str}


def _mask_value(data: Any, mask: TextTransform, secret: bool = False) -> Any:
    """Mask a value recursively. `mask` masks a text; `secret` says that the value's name marks it as a secret."""
    kind: type = type(data)
    if kind is str:
        return SECRET_MASK if secret and data else mask(data)
    if kind in SCALAR_TYPES:
        return data
    if isinstance(data, StrEnum):
        return _mask_value(data.value, mask, secret)
    if kind is tuple and str not in map(type, data):  # Without a text, no item names another as a secret.
        return [_mask_value(item, mask, secret) for item in data]
    if (plain_fields := _independent_fields(kind)) is not None:
        return {
            stored: value if type(value := getattr(data, name)) in _NEVER_MASKED else _mask_value(value, mask, hidden)
            for stored, name, hidden in plain_fields
        }
    if (fields := stored_fields(kind)) is not None:
        # Each field is judged by its own name.
        data = {stored: getattr(data, name) for stored, name in fields.items()}
        secret = False
    if isinstance(data, Mapping):
        # A name/value pair.
        is_secret_pair = "value" in data and is_secret_name(str(data.get("key") or data.get("name")))
        return {
            name: value
            if type(value) in _NEVER_MASKED
            else _mask_value(value, mask, secret or is_secret_name(name) or (is_secret_pair and name == "value"))
            for name, value in data.items()
        }
    if isinstance(data, tuple | list):
        return [
            _mask_value(value, mask, secret or follows_secret_name)
            for value, follows_secret_name in zip(*_mark_secret_items(data), strict=True)
        ]
    if isinstance(data, Secret):
        return SECRET_MASK
    simple = to_json_data(data)
    return simple if type(simple) is kind else _mask_value(simple, mask, secret)


@cache
def _independent_fields(kind: type) -> tuple[tuple[str, str, bool], ...] | None:
    """Return each field's stored name and attribute, and whether its name marks it as a secret.

    Return None for a type without fields, and for a name/value pair, in which one field decides about another.
    """
    fields = stored_fields(kind)
    if fields is None or "value" in fields:
        return None
    return tuple((stored, name, is_secret_name(stored)) for stored, name in fields.items())


def _mark_secret_items(data: Sequence[Any]) -> tuple[list[Any], list[bool]]:
    """Return a list's items, and which of them follow a secret name such as "--password" or "db.password".

    Assignments such as "DB_PASSWORD=…" are masked here, because their value may span several lines.
    """
    items = []
    secrets = []
    secret_name = ""
    for item in data:
        name, equals, value = item.partition("=") if type(item) is str else ("", "", "")
        is_secret = _NAME_PATTERN.fullmatch(name) is not None and is_secret_name(name)
        items.append(f"{name}={SECRET_MASK}" if is_secret and value else item)
        secrets.append(secret_name != "")
        secret_name = name if is_secret and not equals and (name[0] == "-" or len(data) == 2) else ""
    return items, secrets
