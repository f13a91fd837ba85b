"""Open further windows: for another cluster, or for the recorded history of this one.

Each window is a process of its own, with its own playback clock, passwords and jobs.
"""

from pathlib import Path

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.settings import START_PAGE, LaunchOptions
from nasclustergui.local.new_instance import start_instance
from nasclustergui.recording.file import describe_write_error
from nasclustergui.recording.recorder import Recorder
from nasclustergui.recording.retention import cluster_recordings


def open_cluster_window(profile_file: Path | None, launch: LaunchOptions) -> None:
    """Open the cluster in a new window, or the start page for None. Runs in a worker thread. Raises NasError."""
    options = {"page": START_PAGE} if profile_file is None else {"cluster": str(profile_file)}
    _start_window(options, launch)


def open_history_window(cluster: str, page: str, launch: LaunchOptions, recorder: Recorder | None) -> None:
    """Open the cluster's recordings in a new window on the same page. Runs in a worker thread.

    `recorder` is the active recorder, or None. Raises NasError if nothing has been recorded.
    """
    recordings = cluster_recordings(cluster)
    if not recordings:
        message = _("There are no recordings of {cluster} yet.").format(cluster=cluster)
        raise NasError(message, hint=_no_recordings_hint(recorder))
    _start_window({"recording": str(recordings[0].parent), "page": page}, launch)


def _start_window(own_options: dict[str, str], launch: LaunchOptions) -> None:
    options = own_options | {"theme": launch.theme, "language": launch.language}
    start_instance([part for name, value in options.items() if value for part in (f"--{name}", value)])


def _no_recordings_hint(recorder: Recorder | None) -> str:
    if recorder is None:
        return _("Recording is disabled in the settings.")
    if recorder.error is not None:
        return _("Recordings cannot be written at the moment: {reason}.").format(
            reason=describe_write_error(recorder.error)
        )
    return _("A cluster is recorded while it is open, and recordings are kept for several days. Try again in a minute.")
