"""Anonymize the people and Windows domains in the recorded states of the shares.

Users may be called "max" or "info", so replacing their names throughout a recording would break its format.
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterator
from typing import Any

from nasclustergui.recording.file import parsing_recording
from nasclustergui.recording.states import STATE

_WORD = re.compile(r"[\w.-]+")
_NAMING_PARAMETERS = ("realm", "workgroup", "netbios name")
_GENERIC_WORDS = {"nobody", "workgroup", "yes", "no"}
_FIRST_REGULAR_UID = 1000


class SmbAnonymizer:
    """Transforms recorded bodies. `replaced_elsewhere` are the names that have other pseudonyms, such as nodes."""

    def __init__(self, replaced_elsewhere: Collection[str]) -> None:
        self.replacements: dict[str, str] = {}
        self._kept = _GENERIC_WORDS | {name.lower() for name in replaced_elsewhere}

    @parsing_recording()
    def __call__(self, request: str, body: bytes) -> bytes:
        if request != STATE or b'"smbd_running"' not in body:
            return body
        state = json.loads(body)
        for word in _WORD.findall(" ".join(_identities(state)).lower()):
            if word not in self._kept:
                self.replacements.setdefault(word, f"smbname{len(self.replacements) + 1}")
        for node in state["nodes"]:  # These parameters have domains in their names.
            node["settings"] = {name: value for name, value in node["settings"].items() if not name.startswith("idmap")}
        return json.dumps(self._replace_values(state)).encode()

    def _replace_values(self, data: Any) -> Any:
        if isinstance(data, dict):
            return {name: self._replace_values(value) for name, value in data.items()}
        if isinstance(data, list):
            return [self._replace_values(value) for value in data]
        if isinstance(data, str):
            return _WORD.sub(lambda word: self.replacements.get(word[0].lower(), word[0]), data)
        return data


def _identities(state: Any) -> Iterator[str]:
    yield from (session["user"] for session in state["sessions"])
    for node in state["nodes"]:
        yield from (account["name"] for account in node["accounts"])
        yield from (user["name"] for user in node["users"] if user["uid"] >= _FIRST_REGULAR_UID)
        yield from (node["settings"].get(parameter, "") for parameter in _NAMING_PARAMETERS)
