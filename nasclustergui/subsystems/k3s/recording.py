"""Store an object's YAML, logs and revisions in a recording, and play them back.

They can contain application data, so the application never records them by itself. The demo recording has them.
"""

import json
from enum import StrEnum
from typing import TYPE_CHECKING

from nasclustergui.core.clock import note_response_timestamp
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import NotRecorded
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.subsystems.k3s.model import ObjectRef

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder


class RecordedDetailKind(StrEnum):
    """A recording stores each detail under one of these names and the key of its object."""

    YAML = "k3s yaml"
    LOGS = "k3s logs"
    HISTORY = "k3s history"


def record_detail(recorder: Recorder, source: RecordedDetailKind, ref: ObjectRef, value: object) -> None:
    body = dump_masked(value)
    recorder.record_answer(source, ref.key, hash(body), lambda: body)


def read_recorded_detail[T](playback: Playback, source: RecordedDetailKind, ref: ObjectRef, value_type: type[T]) -> T:
    """Return the detail at the playback position. Raises NotRecorded."""
    answer = playback.latest_answer(source, ref.key)
    if answer is None:
        raise NotRecorded(ref.kind_and_name)
    note_response_timestamp(answer.until)
    with translate_parse_errors():
        value: T = from_json_data(value_type, json.loads(answer.body))
    return value
