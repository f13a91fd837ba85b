"""Record the result of a drift comparison, and play it back.

Part of a comparison cannot be repeated from a recording, because it uses HTTP requests or checksums of files whose
node names may have been replaced.
"""

import json
from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.clock import note_response_timestamp
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.drift import Drift
from nasclustergui.core.masking import SECRET_MASK, is_secret_name
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder

# The two names under which a recording stores the result
SOURCE = "configuration drift"
REQUEST = "report"
MAX_AGE = 300.0  # Seconds for which a recorded result is preferred to a comparison of the recorded states


class RecordedDrift(NamedTuple):
    """The result of a recorded comparison, and its Unix time."""

    drifts: tuple[Drift, ...]
    compared_at: float


def record_drift(recorder: Recorder, drifts: Iterable[Drift]) -> None:
    storable = tuple(map(_without_plans_and_secrets, drifts))
    recorder.record_answer(SOURCE, REQUEST, hash(storable), lambda: dump_masked(storable))


def replay_drift(playback: Playback) -> RecordedDrift | None:
    """Return the comparison that was made shortly before the playback position, or None if there was none."""
    answer = playback.latest_answer(SOURCE, REQUEST)
    if answer is None or playback.clock.now() - answer.until > MAX_AGE:
        return None
    note_response_timestamp(answer.until)
    with translate_parse_errors():
        drifts = (from_json_data(Drift, entry | {"enforce": None, "adopt": None}) for entry in json.loads(answer.body))
        return RecordedDrift(tuple(drifts), answer.until)


def _without_plans_and_secrets(drift: Drift) -> Drift:
    drift = drift._replace(enforce_plan_factory=None, adopt_plan_factory=None)
    if is_secret_name(drift.setting):
        ignored = drift.ignore_entry and drift.ignore_entry._replace(values=())
        return drift._replace(
            desired_value=SECRET_MASK, file_value=SECRET_MASK, running_value=SECRET_MASK, ignore_entry=ignored
        )
    return drift
