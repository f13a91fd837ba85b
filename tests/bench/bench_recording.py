"""The cost of recording a cluster of four busy nodes: CPU time in the window, and megabytes per day."""

import functools
import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from nasclustergui.local import profiles
from nasclustergui.recording import recorder as recording
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from tests.bench.measure import Figure
from tests.demo.cluster import demo_cluster
from tests.demo.office.containers import register_images
from tests.demo.office.setup import set_up_cluster
from tests.demo.office.workload import run_workload
from tests.lab.app import App, pause
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason

WARM_UP_SECONDS = recording.WRITE_INTERVAL + 5  # Skips the data that is written only once.
SECONDS = 150
LAB = True
TIMEOUT = 1200  # seconds
LAB_OPTIONS: dict[str, Any] = {"disk_mb": 1024, "disks": 4}  # in addition to those of the demo
TINY = {"SECONDS": 1, "WARM_UP_SECONDS": 1, "LAB_OPTIONS": {"disk_mb": 1024, "docker": 0, "swarm": False}}
# Targets: percent of the window's CPU time, and megabytes per day.
MAX_CPU_PERCENT = 3.0
MAX_MEGABYTES = 50.0
RECORDER_METHODS = ("record_result", "record_link", "record_sample", "record_answer", "record_entry", "flush")


class CpuTimer:
    """Measures the CPU time of all threads in the recorder's methods. Nested calls count once."""

    def __init__(self) -> None:
        self.seconds = 0.0
        self._lock = threading.Lock()
        self._inside = threading.local()

    def timed(self, method: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(method)
        def measure(*args: Any, **options: Any) -> Any:
            if getattr(self._inside, "now", False):
                return method(*args, **options)
            self._inside.now = True
            began = time.thread_time()
            try:
                return method(*args, **options)
            finally:
                self._inside.now = False
                with self._lock:
                    self.seconds += time.thread_time() - began

        return measure


def run() -> Iterator[Figure]:
    """Run the benchmark. Raises RuntimeError if the lab is unavailable."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    timer = CpuTimer()
    for name in RECORDER_METHODS:
        setattr(Recorder, name, timer.timed(getattr(Recorder, name)))
    register_images()
    with (
        demo_cluster("bench", **LAB_OPTIONS) as cluster,
        on_hub(cluster.lab.name),
        TemporaryDirectory() as folder,
    ):
        os.environ.update(cluster.home)
        set_up_cluster(cluster.lab, cluster.profile)
        with run_workload(cluster.lab):
            yield from _measure(cluster.profile, timer, Path(folder, "bench.nasrec"))


def _measure(profile: Path, timer: CpuTimer, path: Path) -> Iterator[Figure]:
    file = RecordingFile.create(path, recording_metadata(profiles.load_profile(profile)))
    recorder = Recorder(lambda _now: file)
    with closing(App(profile, recorder=recorder)) as app:
        app.wait_ready()
        pause(int(1000 * WARM_UP_SECONDS))
        recorder.flush()
        size = path.stat().st_size
        ours = timer.seconds
        whole = time.process_time()
        began = time.monotonic()
        pause(1000 * SECONDS)
        recorder.flush()
        seconds = time.monotonic() - began
        ours = timer.seconds - ours
        whole = time.process_time() - whole
        grown = path.stat().st_size - size
    share = 100 * ours / whole
    day = grown / seconds * 86400 / 1e6
    detail = f"{1000 * ours / seconds:.2f} ms of {1000 * whole / seconds:.0f} ms a second"
    title = "processor time of the window that recording takes"
    yield Figure(title, f"{share:.1f} %", f"≤ {MAX_CPU_PERCENT:g} %", share <= MAX_CPU_PERCENT, detail)
    parts = ", ".join(f"{name} {size // 1000}" for name, size in file_sizes(path))
    detail = f"{grown / 1000:.0f} kB in {seconds:.0f} s; kB in the whole file: {parts}"
    yield Figure("a day of 4 nodes at work", f"{day:.0f} MB", f"≤ {MAX_MEGABYTES:g} MB", day <= MAX_MEGABYTES, detail)


def file_sizes(path: Path) -> list[tuple[str, int]]:
    """Return the sizes of the file's parts, largest first."""
    with closing(RecordingFile(path)) as file:
        return sorted(file.sizes("answers"), key=lambda part: -part[1])
