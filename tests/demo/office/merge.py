"""Merge the recordings of `supplements` into the demo, where their last responses apply from start to end."""

import base64
import json
import math
import platform
import re
from collections.abc import Mapping
from contextlib import closing
from dataclasses import replace
from hashlib import blake2b
from pathlib import Path
from typing import Any, NamedTuple

from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.core.profile import Profile
from nasclustergui.local.profile_toml import format_profile, parse_profile
from nasclustergui.machines.usage.recording import SOURCE as USAGE_SCAN
from nasclustergui.recording.anonymize import word_replacer
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, TimeSpan
from nasclustergui.recording.recorder import LINK_STATE_REQUEST, NODE_FACTS_REQUEST
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.recording.text_transform import transform_values
from nasclustergui.session.probes.prober import PROBES_ID
from tests.demo.office import hardware, names
from tests.demo.office.merge_backups import set_backup_state_aside, with_share_backups
from tests.demo.office.postprocess import replacing, without_lab
from tests.demo.office.time_shift import TimeShift
from tests.demo.office.visit_files import visit_files

MERGED_QUERIES = "merged"  # In the metadata: what each supplement has added, so that it can be renewed on its own
_CERTIFICATE_BODY = re.compile(r"(?<=-----BEGIN CERTIFICATE-----\n)[^-]+")
_ENCODED_FILE = re.compile(r"^(@\S+ )((?:[A-Za-z0-9+/=]{4}){4,})$", re.MULTILINE)  # A script's tag, and Base64
_LAB_NAME = re.compile(r"\bt\d+-(?:ceph|consul|drbd|k3s|share)\b")  # Such as in the name of the S3 setup's CA
_HARDWARE_OR_BRICK_DISK = re.compile(rb'"stdout":"(\\n@@(dmi|not-installed)\\n|present\\t)')
_rename = word_replacer(names.table() | hardware.supplement_disk_names(range(1, names.NODES + 1)))


class _Addition(NamedTuple):
    """What a supplement adds, with the office's names: settings, answers by digest, and probed endpoints."""

    profile: Profile
    answers: dict[str, RecordedAnswer]
    endpoints: list[Any]


def merge_supplements(scenario: Path, supplements: Mapping[str, Path], *, demo: Path) -> None:
    """Replace `demo` with the scenario and the raw supplements, given by subsystem. It keeps its other supplements.

    Where the office's nodes have answered the same command, their answer stays, unless it is about Samba.
    """
    with replacing(demo) as new, closing(RecordingFile(scenario)) as office:
        span = office.time_span()
        additions = _merged_additions(demo, span) if demo.exists() else {}
        additions |= {subsystem: _raw_addition(subsystem, path, span) for subsystem, path in supplements.items()}
        profile = parse_profile(office.metadata["profile"], str(scenario))
        outdated = {digest for digests in office.metadata.get(MERGED_QUERIES, {}).values() for digest in digests}
        answers = [answer for answer in office.answers_between(0.0, math.inf) if _digest(answer) not in outdated]
        merged_queries = {}
        for subsystem, (lab_profile, added, _endpoints) in additions.items():
            profile = replace(profile, **{subsystem: getattr(lab_profile, subsystem)})
            answers = [answer for answer in answers if answer.source.partition(" ")[0] != subsystem]
            answers = [answer for answer in answers if not ("samba" in answer.request and _digest(answer) in added)]
            merged_queries[subsystem] = sorted(added.keys() - set(map(_digest, answers)))
            answers += (added[digest] for digest in merged_queries[subsystem])
        streams = {name: office.read_stream(name, 0.0, math.inf) for name in office.stream_names()}
        metadata = {**office.metadata, "profile": format_profile(profile), MERGED_QUERIES: merged_queries}
        with closing(RecordingFile.create(new, metadata)) as merged:
            merged.add((_with_endpoints(answer, additions) for answer in with_share_backups(answers)), streams)


def _raw_addition(subsystem: str, raw: Path, span: TimeSpan) -> _Addition:
    with closing(RecordingFile(raw)) as file:
        profile = parse_profile(_rename(file.metadata["profile"]), str(raw))
        endpoints = transform_values(_probed_endpoints(file, subsystem), _scrub)
    return _Addition(profile, _supplement_answers(subsystem, raw, *span), endpoints)


def _merged_additions(demo: Path, span: TimeSpan) -> dict[str, _Addition]:
    """Take the supplements out of a finished demo, and move them to the times of `span`."""
    with closing(RecordingFile(demo)) as file:
        profile = parse_profile(file.metadata["profile"], str(demo))
        start, end = file.time_span()
        answers = {_digest(answer): answer for answer in file.answers_between(end, end)}

        def move(answer: RecordedAnswer) -> RecordedAnswer:
            data = TimeShift(start, span.since).apply(json.loads(answer.body))
            return answer._replace(since=span.since, until=span.until, body=_encode(data))

        return {
            subsystem: _Addition(
                profile, {digest: move(answers[digest]) for digest in digests}, _probed_endpoints(file, subsystem)
            )
            for subsystem, digests in file.metadata[MERGED_QUERIES].items()
        }


def _probed_endpoints(file: RecordingFile, subsystem: str) -> list[Any]:
    answer = file.answer_at(PROBES_ID, STATE_REQUEST, math.inf)
    assert answer is not None
    return [status for status in json.loads(answer.body)["endpoints"] if _subsystem_of(status) == subsystem]


def _subsystem_of(endpoint_status: Any) -> str:
    return endpoint_status["endpoint"]["key"].partition("/")[0]


def _with_endpoints(answer: RecordedAnswer, additions: Mapping[str, _Addition]) -> RecordedAnswer:
    """Add the supplements' results to a state of the probes, as if they were from the same round."""
    if (answer.source, answer.request) != (PROBES_ID, STATE_REQUEST):
        return answer
    state = json.loads(answer.body)
    own = [status for status in state["endpoints"] if _subsystem_of(status) not in additions]
    added = [
        status | {"results": [result | {"at": answer.since} for result in status["results"]]}
        for addition in additions.values()
        for status in addition.endpoints
    ]
    return answer._replace(body=_encode(state | {"endpoints": own + added}))


def _encode(data: Any) -> bytes:
    return json.dumps(data, separators=(",", ":")).encode()


def _digest(answer: RecordedAnswer) -> str:
    return blake2b(f"{answer.source} {answer.request}".encode(), digest_size=6).hexdigest()


def _supplement_answers(subsystem: str, raw: Path, start: float, end: float) -> dict[str, RecordedAnswer]:
    """Return the last answers of the subsystem and its nodes, by digest, as if they had been read at `start`."""
    answers = {}
    for path in (*visit_files(raw), raw):
        with closing(RecordingFile(path)) as supplement:
            recorded_at = supplement.time_span().until
            for answer in map(set_backup_state_aside, supplement.answers_between(recorded_at, recorded_at)):
                if _belongs_to(subsystem, answer) and not _is_told_by_scenario(answer):
                    renamed = _with_office_names(answer, TimeShift(recorded_at, start))
                    answers[_digest(renamed)] = renamed._replace(since=start, until=end)
    return answers


def _belongs_to(subsystem: str, answer: RecordedAnswer) -> bool:
    is_command = answer.source.startswith("node") and answer.request not in (NODE_FACTS_REQUEST, LINK_STATE_REQUEST)
    return is_command or answer.source == USAGE_SCAN or answer.source.partition(" ")[0] == subsystem


def _is_told_by_scenario(answer: RecordedAnswer) -> bool:
    """The scenario may have these for an earlier version of the script, which this answer would hide."""
    return _HARDWARE_OR_BRICK_DISK.search(answer.body) is not None


def _with_office_names(answer: RecordedAnswer, shift: TimeShift) -> RecordedAnswer:
    data = shift.apply(json.loads(answer.body, object_hook=hardware.with_kubernetes_hardware))
    body = _encode(transform_values(data, _scrub))
    return answer._replace(source=_rename(answer.source), request=_rename(answer.request), body=body)


def _rename_encoded(match: re.Match[str]) -> str:
    contents = base64.b64decode(match[2]).decode(errors="surrogateescape")
    return match[1] + base64.b64encode(_rename(contents).encode(errors="surrogateescape")).decode()


def _scrub(text: str) -> str:
    text = without_lab(_ENCODED_FILE.sub(_rename_encoded, text)).replace(platform.release(), names.KERNEL)
    return _rename(_CERTIFICATE_BODY.sub(f"{SECRET_MASK}\n", _LAB_NAME.sub(names.CLUSTER, text)))
