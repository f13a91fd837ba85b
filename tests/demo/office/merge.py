"""Merge the recordings of `supplements` into the demo, where their last responses apply from start to end."""

from __future__ import annotations

import base64
import json
import math
import re
from collections.abc import Mapping
from contextlib import closing
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import blake2b
from pathlib import Path
from typing import Any

from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.local.profile_toml import format_profile, parse_profile
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.recorder import LINK_STATE_REQUEST, NODE_FACTS_REQUEST
from nasclustergui.recording.text_transform import transform_values
from tests.demo.office import hardware, names
from tests.demo.office.postprocess import replacing
from tests.demo.office.visit_files import visit_files

MERGED_QUERIES = "merged"  # In the metadata: what each supplement has added, so that it can be renewed on its own
_ISO_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d")
_CERTIFICATE_BODY = re.compile(r"(?<=-----BEGIN CERTIFICATE-----\n)[^-]+")
_ENCODED_FILE = re.compile(r"^(@\S+ )((?:[A-Za-z0-9+/=]{4}){4,})$", re.MULTILINE)  # A script's tag, and Base64
_LAB_NAME = re.compile(r"\bt\d+-(?:ceph|consul|drbd|k3s|share)\b")  # Such as in the name of the S3 setup's CA
_rename = word_replacer(names.table() | hardware.supplement_disk_names(range(1, names.NODES + 1)))


def merge_supplements(demo: Path, supplements: Mapping[str, Path]) -> None:
    """Add the raw recordings, given by subsystem, to the demo. They replace those of an earlier merge.

    Where the office's nodes have answered the same command, their answer stays, unless it is about Samba.
    """
    with replacing(demo) as new, closing(RecordingFile(demo)) as office:
        profile = parse_profile(office.metadata["profile"], str(demo))
        merged_queries = dict(office.metadata.get(MERGED_QUERIES, {}))
        outdated = {digest for subsystem in supplements for digest in merged_queries.get(subsystem, ())}
        answers = [answer for answer in office.answers_between(0.0, math.inf) if _digest(answer) not in outdated]
        for subsystem, path in supplements.items():
            with closing(RecordingFile(path)) as supplement:
                lab_profile = parse_profile(_rename(supplement.metadata["profile"]), str(path))
            profile = replace(profile, **{subsystem: getattr(lab_profile, subsystem)})
            answers = [answer for answer in answers if answer.source.partition(" ")[0] != subsystem]
            added = _supplement_answers(subsystem, path, *office.time_span())
            answers = [answer for answer in answers if not ("samba" in answer.request and _digest(answer) in added)]
            known = set(map(_digest, answers))
            merged_queries[subsystem] = sorted(added.keys() - known)
            answers += (added[digest] for digest in merged_queries[subsystem])
        streams = {name: office.read_stream(name, 0.0, math.inf) for name in office.stream_names()}
        metadata = {**office.metadata, "profile": format_profile(profile), MERGED_QUERIES: merged_queries}
        with closing(RecordingFile.create(new, metadata)) as merged:
            merged.add(answers, streams)


def _digest(answer: RecordedAnswer) -> str:
    return blake2b(f"{answer.source} {answer.request}".encode(), digest_size=6).hexdigest()


def _supplement_answers(subsystem: str, raw: Path, start: float, end: float) -> dict[str, RecordedAnswer]:
    """Return the last answers of the subsystem and its nodes, by digest, as if they had been read at `start`."""
    answers = {}
    for path in (*visit_files(raw), raw):
        with closing(RecordingFile(path)) as supplement:
            recorded_at = supplement.time_span().until
            for answer in supplement.answers_between(recorded_at, recorded_at):
                if _belongs_to(subsystem, answer):
                    renamed = _with_office_names(answer, seconds=math.floor(start - recorded_at))
                    answers[_digest(renamed)] = renamed._replace(since=start, until=end)
    return answers


def _belongs_to(subsystem: str, answer: RecordedAnswer) -> bool:
    is_command = answer.source.startswith("node") and answer.request not in (NODE_FACTS_REQUEST, LINK_STATE_REQUEST)
    return is_command or answer.source.partition(" ")[0] == subsystem


def _with_office_names(answer: RecordedAnswer, seconds: int) -> RecordedAnswer:
    data = _shift_times(json.loads(answer.body, object_hook=hardware.with_kubernetes_hardware), seconds)
    body = json.dumps(transform_values(data, _scrub), separators=(",", ":")).encode()
    return answer._replace(source=_rename(answer.source), request=_rename(answer.request), body=body)


def _rename_encoded(match: re.Match[str]) -> str:
    contents = base64.b64decode(match[2]).decode(errors="surrogateescape")
    return match[1] + base64.b64encode(_rename(contents).encode(errors="surrogateescape")).decode()


def _scrub(text: str) -> str:
    text = _ENCODED_FILE.sub(_rename_encoded, text)
    return _rename(_CERTIFICATE_BODY.sub(f"{SECRET_MASK}\n", _LAB_NAME.sub(names.CLUSTER, text)))


def _shift_times(data: Any, seconds: int, field: str = "") -> Any:
    """Shift the ISO times in texts, and the Unix times in fields such as `created_at`."""
    if isinstance(data, dict):
        return {name: _shift_times(value, seconds, name) for name, value in data.items()}
    if isinstance(data, list):
        return [_shift_times(value, seconds) for value in data]
    if isinstance(data, str):
        shift = timedelta(seconds=seconds)
        return _ISO_TIME.sub(lambda match: (datetime.fromisoformat(match[0]) + shift).isoformat(), data)
    is_time = field == "at" or field.endswith("_at")
    return data + seconds if is_time and data else data
