"""Store a scan in a recording, and play it back. Only the demo has scans, since they name the users' files."""

import json
from typing import TYPE_CHECKING

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.usage import UsageReport
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder

SOURCE = "usage scan"


def record_usage(recorder: Recorder, report: UsageReport) -> None:
    recorder.record_answer(SOURCE, report.volume + report.total.name, hash(report), lambda: dump_masked(report))


def replay_usage(playback: Playback, volume: str, directory: str) -> UsageReport | None:
    answer = playback.latest_answer(SOURCE, volume + directory)
    if answer is None:
        return None
    with translate_parse_errors():
        report: UsageReport = from_json_data(UsageReport, json.loads(answer.body))
    return report
