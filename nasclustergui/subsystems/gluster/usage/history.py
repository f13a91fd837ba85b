"""Keep the last scan of each directory on this workstation."""

from __future__ import annotations

import json
from hashlib import sha256
from pathlib import Path

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import data_dir
from nasclustergui.recording.playback_nodes import PlaybackNodes
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.usage.model import UsageReport
from nasclustergui.subsystems.gluster.usage.read import scan_usage
from nasclustergui.subsystems.gluster.usage.recording import replay_usage

MAX_FILE_BYTES = 32 * 2**20


def scan_and_keep(pool: Pool, volume: Volume, directory: str, job: Job) -> UsageReport:
    """A result that cannot be saved is still returned, with a notice in the job."""
    report = scan_usage(pool, volume, directory, job)
    try:
        save_text(_path(volume, directory), json.dumps(to_json_data(report)))
    except NasError as error:
        job.add_notice(str(error))
    return report


def find_last_report(pool: Pool, volume: Volume, directory: str) -> UsageReport | None:
    """Return the last scan of this workstation or, during playback, of the recording."""
    if isinstance(pool.nodes, PlaybackNodes):
        return replay_usage(pool.nodes.playback, volume.name, directory)
    return load_last_report(volume, directory)


def load_last_report(volume: Volume, directory: str) -> UsageReport | None:
    """Return None if there is none that can be read."""
    try:
        report: UsageReport = from_json_data(
            UsageReport, json.loads(read_limited(_path(volume, directory), MAX_FILE_BYTES))
        )
    except (OSError, ValueError, TypeError, KeyError, AttributeError, RecursionError):
        return None
    return report


def _path(volume: Volume, directory: str) -> Path:
    digest = sha256(f"{volume.uuid}{directory}".encode("utf-8", "surrogateescape")).hexdigest()
    return data_dir() / "usage" / f"{digest[:32]}.json"
