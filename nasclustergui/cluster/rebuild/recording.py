"""Store the plan of a rebuild in a recording, and play it back.

It cannot be planned again from a recording, since it is read over connections of its own. Only the demo has one.
"""

import json
from typing import TYPE_CHECKING

from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import parse_plan, plan_data
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder

SOURCE = "rebuild plan"


def record_rebuild_plan(recorder: Recorder, node: str, plan: Plan) -> None:
    body = dump_masked(plan_data(plan))
    recorder.record_answer(SOURCE, node, hash(body), lambda: body)


def replay_rebuild_plan(playback: Playback, node: str) -> Plan | None:
    """Return the recorded plan, without the contents of the files that it writes, or None if there is none."""
    answer = playback.latest_answer(SOURCE, node)
    if answer is None:
        return None
    with translate_parse_errors():
        return parse_plan(json.loads(answer.body))
