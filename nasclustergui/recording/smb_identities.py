"""Anonymize the people and Windows domains that the recorded states of the shares name.

Users may be called "max" or "info", so replacing their names throughout a recording would break its format. They are
replaced in those states, and in the texts of events, logs and the audit log.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator
from typing import Any

from nasclustergui.recording import LOGS_STREAM
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.audit_stream import AUDIT_STREAM
from nasclustergui.recording.event_stream import EVENT_STREAM
from nasclustergui.recording.file import RecordedAnswer, translate_parse_errors
from nasclustergui.recording.states import STATE_REQUEST

_WORD = re.compile(r"[\w.-]+")
_NAMING_PARAMETERS = ("realm", "workgroup", "netbios name")
_GENERIC_WORDS = {"nobody", "root", "workgroup", "yes", "no"}
_FIRST_REGULAR_UID = 1000
_DOMAIN_ACCOUNT = re.compile(r"(?<![^\s,\"])[\w.-]+\\[\w.-]+")  # Groups begin with @ or +.
_USER_LISTS = ("valid users", "invalid users", "read list", "write list", "admin users", "force user")
_STRUCTURAL_AUDIT_FIELDS = ("cluster", "kind", "node", "outcome", "who")
_PROBE_TEXT_FIELDS = ("name", "target", "detail", "title", "todo", "subject")
_LOG_TEXT_INDEX = 3


class SmbAnonymizer:
    """Transforms recorded bodies. `replaced_elsewhere` are the names that have other pseudonyms, such as nodes."""

    @translate_parse_errors()
    def __init__(self, answers: Iterable[RecordedAnswer], replaced_elsewhere: Collection[str]) -> None:
        kept = _GENERIC_WORDS | {name.lower() for name in replaced_elsewhere}
        states = (json.loads(answer.body) for answer in answers if _is_share_state(answer.request, answer.body))
        words = dict.fromkeys(word for state in states for word in _WORD.findall(" ".join(_identities(state)).lower()))
        names = (word for word in words if word not in kept and any(map(str.isalpha, word)))
        self.replacements = {name: f"smbname{number}" for number, name in enumerate(names, 1)}
        # The longest name wins, so a server called "nas" does not alter the node "nas-1".
        self._replace_text = word_replacer({name: name for name in replaced_elsewhere} | self.replacements)

    @translate_parse_errors()
    def __call__(self, name: str, body: bytes) -> bytes:
        """Transform the body that is stored under this request or stream name."""
        by_stream = {
            EVENT_STREAM: self._hide_in_events,
            AUDIT_STREAM: self._hide_in_audit_entry,
            LOGS_STREAM: self._hide_in_log_entry,
        }
        hide = self._hide_in_state if _is_share_state(name, body) else by_stream.get(name.partition(" ")[0])
        if name == STATE_REQUEST and b'"observations"' in body:
            hide = self._hide_in_probes
        if hide is None or name == LOGS_STREAM or not self.replacements:  # LOGS alone is the list of a node's logs.
            return body
        return json.dumps(hide(json.loads(body))).encode()

    def _hide_in_state(self, state: Any) -> Any:
        for node in state["nodes"]:  # These parameters have domains in their names.
            node["settings"] = {name: value for name, value in node["settings"].items() if not name.startswith("idmap")}
        return self._replace_values(state)

    def _hide_in_probes(self, data: Any) -> Any:
        """The probes of a domain member, and the causes of their failures, name the domain."""
        if isinstance(data, dict):
            return {
                name: self._replace_values(value) if name in _PROBE_TEXT_FIELDS else self._hide_in_probes(value)
                for name, value in data.items()
            }
        return [self._hide_in_probes(value) for value in data] if isinstance(data, list) else data

    def _hide_in_events(self, batch: Any) -> Any:
        for kind in ("events", "plans"):
            batch[kind] = [[severity, *self._replace_values(texts)] for severity, *texts in batch[kind]]
        batch["troubles"] = {
            self._replace_text(key) if key.startswith("share/") else key: age for key, age in batch["troubles"].items()
        }
        return batch

    def _hide_in_audit_entry(self, entry: Any) -> Any:
        return self._replace_values(entry) | {name: entry[name] for name in _STRUCTURAL_AUDIT_FIELDS if name in entry}

    def _hide_in_log_entry(self, fields: Any) -> Any:
        fields[_LOG_TEXT_INDEX] = self._replace_text(fields[_LOG_TEXT_INDEX])
        return fields

    def _replace_values(self, data: Any) -> Any:
        if isinstance(data, dict):
            return {name: self._replace_values(value) for name, value in data.items()}
        if isinstance(data, list):
            return [self._replace_values(value) for value in data]
        return self._replace_text(data) if isinstance(data, str) else data


def _is_share_state(request: str, body: bytes) -> bool:
    return request == STATE_REQUEST and b'"smbd_running"' in body


def _identities(state: Any) -> Iterator[str]:
    yield from (session["user"] for session in state["sessions"])
    for node in state["nodes"]:
        yield from (account["name"] for account in node["accounts"])
        yield from (user["name"] for user in node["users"] if user["uid"] >= _FIRST_REGULAR_UID)
        yield from (node["settings"].get(parameter, "") for parameter in _NAMING_PARAMETERS)
    for share in state["shares"]:
        yield from _DOMAIN_ACCOUNT.findall(" ".join(share["parameters"].get(name, "") for name in _USER_LISTS))
