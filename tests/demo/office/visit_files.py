"""The raw recordings of the visits, and the times of the scenario at which their answers apply."""

import shlex
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

from nasclustergui.machines.joining.read import CLOCK
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.playback import FRESH_SECONDS
from nasclustergui.recording.recorder import LINK_STATE_REQUEST, NODE_FACTS_REQUEST
from nasclustergui.recording.states import ERROR, STATE_REQUEST

_POLLED_REQUESTS = (STATE_REQUEST, ERROR, LINK_STATE_REQUEST, NODE_FACTS_REQUEST)
_CLOCK_REQUEST = shlex.join(CLOCK.argv)  # At any other time, its answer would make the node's clock look wrong.


def visit_file(raw: Path, name: str) -> Path:
    return raw.with_stem(f"{raw.stem}-visit-{name}")


def visit_files(raw: Path) -> list[Path]:
    return sorted(raw.parent.glob(visit_file(raw, "*").name))


def visit_answers(scenario: RecordingFile, start: float, end: float) -> Iterator[RecordedAnswer]:
    """Yield each visit's last answers, from the event that the visit followed until the next visit that asked."""
    answers_by_query: dict[tuple[str, str], dict[float, RecordedAnswer]] = defaultdict(dict)
    for path in visit_files(scenario.path):
        with closing(RecordingFile(path)) as visit:
            since = max(start, visit.metadata["valid_from"])
            last = visit.time_span().until
            for answer in visit.answers_between(last, last):
                if answer.request not in (*_POLLED_REQUESTS, _CLOCK_REQUEST):
                    answers = answers_by_query[answer.source, answer.request]
                    answers[since] = max(answer, answers.get(since, answer), key=lambda each: each.until)
    for (source, request), answers in answers_by_query.items():
        starts = sorted(answers)
        for since, until in zip(starts, (*starts[1:], end), strict=True):
            polled = scenario.answer_at(source, request, since)
            if polled is None or since - polled.until > FRESH_SECONDS:
                yield answers[since]._replace(since=since, until=until)
