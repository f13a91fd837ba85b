"""Store a share's changes in a recording, and play them back. Only the demo has them: they name people's files."""

import json
from typing import TYPE_CHECKING

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.subsystems.share.model.changes import Change, ChangeList, ChangeQuery

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder

SOURCE = "share changes"


def record_changes(recorder: Recorder, share: str, changes: tuple[Change, ...]) -> None:
    recorder.record_answer(SOURCE, share, hash(changes), lambda: dump_masked(ChangeList(changes)))


def replay_changes(playback: Playback, share: str, query: ChangeQuery) -> ChangeList:
    answer = playback.latest_answer(SOURCE, share)
    if answer is None:
        raise NotFound(_("Recordings do not contain the change log."))
    with translate_parse_errors():
        recorded: ChangeList = from_json_data(ChangeList, json.loads(answer.body))
    matching = tuple(filter(query.matches, recorded.changes))
    return ChangeList(matching[: query.limit], has_more=len(matching) > query.limit)
