"""Keeps recent recordings of every cluster in daily files, deleting the oldest to stay within the limits."""

import re
import sqlite3
from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from nasclustergui.core.profile import Profile
from nasclustergui.local.files import make_private_dir
from nasclustergui.local.paths import cluster_folder_name, data_dir
from nasclustergui.recording import RECORDING_SUFFIX
from nasclustergui.recording.file import InvalidRecording, RecordingFile
from nasclustergui.recording.limits import MAX_FILE_BYTES
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder

# A file larger than this fraction of the size limit is continued in another file for the same day.
FILE_SIZE_DIVISOR = 8

_DAILY_FILE_NAME = re.compile(r"(\d{4}-\d\d-\d\d)(?:-(\d+))?" + re.escape(RECORDING_SUFFIX))
# The recording process holds a transaction on this file, which ends with the process on every platform.
_WRITER_LOCK_FILE = "writer"


def recordings_dir() -> Path:
    return data_dir() / "recordings"


def cluster_recordings(cluster: str) -> list[Path]:
    """Return the cluster's recording files, oldest first."""
    return _by_age(cluster_recordings_dir(cluster).glob(f"*{RECORDING_SUFFIX}"))


def cluster_recordings_dir(cluster: str) -> Path:
    return recordings_dir() / cluster_folder_name(cluster)


def _by_age(paths: Iterable[Path]) -> list[Path]:
    dated = [(match[1], int(match[2] or 1), path) for path in paths if (match := _DAILY_FILE_NAME.fullmatch(path.name))]
    return [path for _day, _part, path in sorted(dated)]


def daily_recorder(profile: Profile, days: int, megabytes: int) -> Recorder:
    """Return a recorder that writes the cluster's daily files. See `DailyFiles`."""
    files = DailyFiles(profile, days, megabytes << 20)
    return Recorder(files, files.close)


class DailyFiles:
    """Provides a `Recorder` with today's file.

    `days` and `max_bytes` limit the recordings of all clusters together. Days without a recording do not count, so a
    clock jump deletes at most the oldest day.
    """

    def __init__(self, profile: Profile, days: int, max_bytes: int) -> None:
        self._profile = profile
        self._days = days
        self._max_bytes = max_bytes
        self._folder = cluster_recordings_dir(profile.name)
        self._writer: sqlite3.Connection | None = None
        self._file: RecordingFile | None = None

    def __call__(self, now: float) -> RecordingFile | None:
        """Return the file to write to at that time, or None while another instance is recording this cluster.

        Raises OSError or sqlite3.Error.
        """
        if self._writer is None and not self._acquire_writer_lock():
            return None
        today = datetime.fromtimestamp(now).date().isoformat()
        file = self._file
        if file is None or file.damaged or not file.path.name.startswith(today) or not self._has_room(file.path):
            self._file = self._open(today, force_new=file is not None and file.damaged)
            self._delete_oldest(self._file.path)
        return self._file

    def close(self) -> None:
        """Let another instance take over recording."""
        if self._writer is not None:
            self._writer.close()
            self._writer = None

    def _acquire_writer_lock(self) -> bool:
        make_private_dir(self._folder)
        path = self._folder / _WRITER_LOCK_FILE
        path.touch(0o600)
        writer = sqlite3.connect(path, timeout=0.0, isolation_level=None, check_same_thread=False)
        try:
            writer.execute("BEGIN EXCLUSIVE")
        except sqlite3.OperationalError:
            writer.close()
            return False
        self._writer = writer
        return True

    def _has_room(self, path: Path) -> bool:
        """Return whether the file still exists and is below its size limit."""
        try:
            return path.stat().st_size < min(self._max_bytes / FILE_SIZE_DIVISOR, MAX_FILE_BYTES / 2)
        except OSError:
            return False

    def _open(self, today: str, force_new: bool) -> RecordingFile:
        """Open today's newest file if it can be continued, otherwise create another one."""
        metadata = recording_metadata(self._profile)
        todays_files = [path for path in cluster_recordings(self._profile.name) if path.name.startswith(today)]
        if todays_files and not force_new and self._has_room(todays_files[-1]):
            with suppress(InvalidRecording):
                file = RecordingFile(todays_files[-1], write=True)
                if file.metadata.get("profile") == metadata["profile"]:
                    return file
                file.close()
        number = 1 + max(
            (int(match[2] or 1) for path in todays_files if (match := _DAILY_FILE_NAME.fullmatch(path.name))), default=0
        )
        stem = f"{today}-{number}" if number > 1 else today
        return RecordingFile.create(self._folder / f"{stem}{RECORDING_SUFFIX}", metadata)

    def _delete_oldest(self, new: Path) -> None:
        """Delete the oldest files of all clusters that exceed the limits, except the one being written."""
        all_files = _by_age(recordings_dir().glob(f"*/*{RECORDING_SUFFIX}"))
        days = sorted({_day(path) for path in all_files})[-self._days :]
        total_size = sum(map(_size, all_files))
        for path in all_files:
            if path != new and (total_size > self._max_bytes or _day(path) not in days):
                total_size -= _size(path)
                with suppress(OSError):  # Windows cannot delete a file that is open.
                    path.unlink()


def _day(path: Path) -> str:
    return path.name[: len("YYYY-MM-DD")]


def _size(path: Path) -> int:
    try:
        return path.stat().st_size
    except OSError:
        return 0
