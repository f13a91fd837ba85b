"""Keep the last scan of each directory on this workstation."""

import json
from collections.abc import Collection
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.usage import MIN_GROWTH_SECONDS, EarlierScan, UsageReport
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import data_dir
from nasclustergui.machines.usage.recording import replay_usage
from nasclustergui.recording.playback_nodes import PlaybackNodes
from nasclustergui.remote.node import Nodes

MAX_FILE_BYTES = 32 * 2**20
_LONG_LISTS = ("folders", "files", "owners", "recycle_bins")


def keep_report(volume_id: str, report: UsageReport, job: Job) -> UsageReport:
    """Save the report and return it. If it cannot be saved, the job gets a notice."""
    if last := load_last_report(volume_id, report.total.name, lists=()):
        is_better = last.earlier is None or report.scanned_at - last.scanned_at >= MIN_GROWTH_SECONDS
        earlier = EarlierScan(last.scanned_at, last.total.size) if last.is_exact and is_better else last.earlier
        report = replace(report, earlier=earlier)
    try:
        save_text(_path(volume_id, report.total.name), json.dumps(to_json_data(report)))
    except NasError as error:
        job.add_notice(str(error))
    return report


def find_last_report(
    nodes: Nodes, volume: str, volume_id: str, directory: str, *, lists: Collection[str] = _LONG_LISTS
) -> UsageReport | None:
    """Return the last scan of this workstation or, during playback, of the recording."""
    if isinstance(nodes, PlaybackNodes):
        return replay_usage(nodes.playback, volume, directory)
    return load_last_report(volume_id, directory, lists=lists)


def load_last_report(volume_id: str, directory: str, *, lists: Collection[str] = _LONG_LISTS) -> UsageReport | None:
    """Return None if there is none that can be read. Long lists are slow to decode, so `lists` names those needed."""
    try:
        data = json.loads(read_limited(_path(volume_id, directory), MAX_FILE_BYTES))
        needed = {name: value for name, value in data.items() if name in lists or name not in _LONG_LISTS}
        report: UsageReport = from_json_data(UsageReport, needed)
    except OSError, ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return None
    return report


def _path(volume_id: str, directory: str) -> Path:
    digest = sha256(f"{volume_id}{directory}".encode("utf-8", "surrogateescape")).hexdigest()
    return data_dir() / "usage" / f"{digest[:32]}.json"
