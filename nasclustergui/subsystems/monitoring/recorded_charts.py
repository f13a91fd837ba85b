"""Rebuild a subsystem's chart history from the states that this workstation recorded."""

import json
from collections.abc import Sequence
from contextlib import suppress
from importlib import import_module
from itertools import chain
from typing import Any, ForwardRef, get_args

import numpy as np

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.series import TimeArray, ValueArray
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.states import FRESH_SECONDS, STATE_REQUEST
from nasclustergui.subsystem import Subsystem

MAX_STATES = 100  # Per request; decoding a large state takes 20 ms


def load_recorded_charts(
    files: Sequence[RecordingFile], subsystem: Subsystem[Any, Any], since: float, until: float, points: int, job: Job
) -> dict[str, dict[str, tuple[TimeArray, ValueArray]]]:
    """Return chart ID → series name → evenly spaced values, trimmed to the first and last known value."""
    step = max((until - since) / min(points, MAX_STATES), 10.0)
    times = until - step * np.arange(int((until - since) / step), -1, -1.0)  # Live data continues from the last point
    charts = [*chain(*subsystem.charts().values())]
    state_class = _state_class(subsystem)
    rows_by_chart: dict[str, dict[str, ValueArray]] = {chart.id: {} for chart in charts}
    decoded_record_time = -1.0
    values: dict[str, dict[str, float]] = {}
    for index, at in enumerate(times.tolist()):
        job.raise_if_cancelled()
        if (record := _recorded_state_at(files, subsystem.id, at)) is None:
            continue
        if record.since != decoded_record_time:
            decoded_record_time = record.since
            values = {}
            # Skip a state that a release with a different format recorded.
            with suppress(TypeError, KeyError, ValueError, AttributeError):
                state = from_json_data(state_class, json.loads(record.body))
                values = {chart.id: {**chart.values_of(state)} for chart in charts}
        for name, series_values in values.items():
            for series, value in series_values.items():
                row = rows_by_chart[name].setdefault(series, np.full(len(times), np.nan, np.float32))
                row[index] = value
    return {
        name: {series: _trim_unknown(times, row) for series, row in rows.items()}
        for name, rows in rows_by_chart.items()
    }


def _recorded_state_at(files: Sequence[RecordingFile], subsystem: str, at: float) -> RecordedAnswer | None:
    """Return the state that was recorded for that time, or None if there is no fresh one."""
    for file in reversed(files):
        with suppress(NasError):
            record = file.answer_at(subsystem, STATE_REQUEST, at)
            if record is not None:
                return record if at <= record.until + FRESH_SECONDS else None
    return None


def _trim_unknown(times: TimeArray, values: ValueArray) -> tuple[TimeArray, ValueArray]:
    known_indexes = np.flatnonzero(~np.isnan(values))
    part = slice(known_indexes[0], known_indexes[-1] + 1) if len(known_indexes) else slice(0)
    return times[part], values[part]


def _state_class(subsystem: Subsystem[Any, Any]) -> Any:
    """Return the subsystem's state class, taken from `class Docker(Subsystem[DockerState, …])`.

    A subsystem that imports lazily gives only the name of a class in its `state_module`.
    """
    state_class = get_args(vars(type(subsystem))["__orig_bases__"][0])[0]
    if isinstance(state_class, ForwardRef):
        package = type(subsystem).__module__.rpartition(".")[0]
        with suppress(ImportError, AttributeError):
            return getattr(import_module(f"{package}.{subsystem.state_module}"), state_class.__forward_arg__)
    return state_class
