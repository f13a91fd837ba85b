"""The results of the PromQL queries that users run, and their recording and playback."""

import json
import math
from typing import Any, NamedTuple

import numpy as np
import numpy.typing as npt

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import mask_secrets
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import translate_parse_errors
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.subsystems.monitoring.parse import QuerySeries

SOURCE = "prometheus query"  # A recording stores each result under this name and the text of its query
POINTS_PER_SERIES = 500  # Values per series
MAX_SERIES = 500
MAX_RECORDED_SERIES = 20
MAX_RANGE = 366 * 86400  # Seconds


class PromqlResult(NamedTuple):
    """The result of a range query.

    Attributes:
        queried_at: The Unix time at which the range ends.
        range_seconds: The length of the range.
        series_count: The number of series that Prometheus returned.
        series: Those series, or only the first ones if there are too many.
    """

    queried_at: float
    range_seconds: float
    series_count: int
    series: tuple[QuerySeries, ...]


def record_result(recorder: Recorder, query: str, result: PromqlResult) -> None:
    """Add a result to the recording, with at most `MAX_RECORDED_SERIES` of its series."""

    def serialize() -> bytes:
        series = [_to_plain(item, result) for item in result.series[:MAX_RECORDED_SERIES]]
        return dump_masked({"seconds": result.range_seconds, "count": result.series_count, "series": series})

    # The recorder skips a result whose fingerprint is unchanged, but every run of a query counts as new.
    recorder.record_answer(SOURCE, mask_secrets(query), fingerprint=hash(result.queried_at), serialize=serialize)


def recorded_queries(playback: Playback) -> tuple[str, ...]:
    """Return the queries that had been run by the playback position, the most recent first."""
    queries = {query for file in playback.files for source, query in file.requests() if source == SOURCE}
    run_at = {query: answer.since for query in queries if (answer := playback.latest_answer(SOURCE, query)) is not None}
    return tuple(sorted(run_at, key=run_at.__getitem__, reverse=True))


def replay_result(playback: Playback, query: str) -> PromqlResult:
    """Return the query's latest result before the playback position. Raises NasError if there is none."""
    answer = playback.latest_answer(SOURCE, query)
    if answer is None:
        hint = _("A recording contains only the results of queries that were run while it was made.")
        raise NasError(_("This query had not been run at that time."), hint=hint)
    with translate_parse_errors():
        data = json.loads(answer.body)
        seconds = float(data["seconds"])
        if not 1 <= seconds <= MAX_RANGE:
            raise ValueError(f"invalid time range: {seconds}")
        queried_at = answer.since
        times = _grid(queried_at, seconds)
        series = tuple(_from_plain(item, times) for item in data["series"][:MAX_SERIES])
        return PromqlResult(queried_at, seconds, int(data["count"]), series)


def _grid(end: float, seconds: float) -> npt.NDArray[np.float64]:
    """Return the times at which Prometheus evaluates a query over this range."""
    return np.linspace(end - seconds, end, POINTS_PER_SERIES + 1, dtype=np.float64)


def _to_plain(series: QuerySeries, result: PromqlResult) -> dict[str, Any]:
    """Return the labels, and one value or None for each time of the grid."""
    values: list[float | None] = [None] * (POINTS_PER_SERIES + 1)
    start = result.queried_at - result.range_seconds
    for at, value in zip(series.times.tolist(), series.values.tolist(), strict=True):
        index = round((at - start) / result.range_seconds * POINTS_PER_SERIES)
        if 0 <= index <= POINTS_PER_SERIES and math.isfinite(value):
            values[index] = value
    return {"labels": dict(series.labels), "values": values}


def _from_plain(data: dict[str, Any], times: npt.NDArray[np.float64]) -> QuerySeries:
    """Reverse `_to_plain`. Raises ValueError unless there is one value for each time."""
    values = np.array(data["values"], dtype=np.float64).reshape(times.shape)
    labels = {str(name): str(value) for name, value in data["labels"].items()}
    last = int(np.flatnonzero(~np.isnan(values)).max(initial=0))
    return QuerySeries(labels, times[: last + 1], values[: last + 1])
