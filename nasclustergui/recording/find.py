"""Finds and opens recordings by name."""

from functools import partial
from pathlib import Path

from nasclustergui.core.i18n import _
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.time_input import parse_time
from nasclustergui.recording import DEMO_RECORDING_NAME, RECORDING_SUFFIX
from nasclustergui.recording.file import InvalidRecording
from nasclustergui.recording.moments import story_moments
from nasclustergui.recording.playback import Playback


def demo_files() -> list[Path]:
    """Return the files of the bundled demo recording, which a package may omit."""
    return sorted(bundled_path("demo").glob(f"*{RECORDING_SUFFIX}"))


def find_recording_files(name: str) -> list[Path]:
    """Return the recording files for the demo, a directory or a file name. Raises InvalidRecording."""
    path = Path(name).expanduser()
    if name == DEMO_RECORDING_NAME:
        files = demo_files()
        missing = _("This package does not include the demo recording.")
    elif path.is_dir():
        files = sorted(path.glob(f"*{RECORDING_SUFFIX}"))
        missing = _("There are no recordings in {folder}.").format(folder=path)
    else:
        files = [path] if path.exists() else []
        missing = _("The file {file} does not exist.").format(file=path)
    if not files:
        raise InvalidRecording(missing)
    return files


def open_recording(name: str, at: str = "") -> Playback:
    """Open a recording at the time `at`, as typed by the user, or at a moment of the demo's story.

    If `at` is empty, use the recording's suggested time or its end.

    Raises InvalidRecording or InvalidInput.
    """
    playback = Playback(find_recording_files(name), find_files=partial(find_recording_files, name))
    clock = playback.clock
    try:
        named_times: dict[str, float] = {str(moment): time for moment, time in story_moments(playback).items()}
        named_times[""] = float(playback.files[-1].metadata.get("opens_at", clock.end_time))
        clock.seek(named_times[at] if at in named_times else parse_time(at, clock.start_time, clock.end_time))
    except BaseException:
        playback.close()
        raise
    return playback
