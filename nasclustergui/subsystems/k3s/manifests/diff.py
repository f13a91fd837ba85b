"""Show objects and their differences without secret values."""

from base64 import b64decode
from contextlib import suppress
from typing import Any

from nasclustergui.core.masking import SECRET_MASK, mask_secret_patterns
from nasclustergui.core.plan import FileChange
from nasclustergui.subsystems.k3s.model import Kind
from nasclustergui.subsystems.k3s.redaction import JsonObject, format_yaml, mask_secret_values

_CHANGED = " (changed)"
_MIN_QUOTED_LENGTH = 4  # Shorter values would match parts of ordinary words.


def yaml_diff(name: str, old: JsonObject, new: JsonObject) -> FileChange:
    """Return both objects as YAML. `old` is empty for a new one. A hidden value that differs is marked."""
    hidden_old = mask_secret_values(old)
    marked = _mark_hidden_changes(old, new, hidden_old=hidden_old, hidden_new=mask_secret_values(new))
    return FileChange(name, old=format_yaml(hidden_old).encode() if old else b"", new=format_yaml(marked).encode())


def redact_secret_values(message: str, body: JsonObject) -> str:
    """Hide the values of a secret in a message of the API server or of an admission webhook."""
    if (body["apiVersion"], body["kind"]) != ("v1", Kind.SECRET):
        return mask_secret_patterns(message)
    values = set(body.get("data", {}).values())
    for encoded in tuple(values):
        with suppress(ValueError):
            values.add(b64decode(encoded).decode().strip())
    for value in sorted(values, key=len, reverse=True):
        if len(value) >= _MIN_QUOTED_LENGTH:
            message = message.replace(value, SECRET_MASK)
    return message


def _mark_hidden_changes(old: Any, new: Any, *, hidden_old: Any, hidden_new: Any) -> Any:
    """Return `hidden_new` with a mark on each value whose change would otherwise not be visible.

    In a mapping the key is marked, because everything after a key such as "password" is masked again for display.
    """
    if old == new or type(old) is not type(new) or not isinstance(new, dict | list):
        return hidden_new
    marked: Any = hidden_new.copy()
    shared = range(min(len(old), len(new))) if isinstance(new, list) else old.keys() & new.keys()
    for key in shared:
        is_invisible = isinstance(new[key], str) and old[key] != new[key] and hidden_old[key] == hidden_new[key]
        if not is_invisible:
            marked[key] = _mark_hidden_changes(old[key], new[key], hidden_old=hidden_old[key], hidden_new=marked[key])
        elif isinstance(new, list):
            marked[key] += _CHANGED
        else:
            marked[f"{key}{_CHANGED}"] = marked.pop(key)
    return marked
