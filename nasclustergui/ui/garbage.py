"""Run Python's garbage collector only in the GUI thread, and only for short pauses."""

import gc
import sys
import time

from PySide6.QtCore import QObject, Slot

from nasclustergui.ui.timers import repeating_timer

_CHECK_INTERVAL_MS = 1000
_YOUNG_THRESHOLD = 2000  # New objects that justify a pass
_YOUNG_PASSES_PER_MIDDLE = 20  # Generation 0 passes per generation 1 pass
_FULL_PASS_INTERVAL = 300.0


class GarbageCollector(QObject):
    """Collects garbage from a timer instead of automatically.

    Automatic collection can run in a worker thread and delete widgets there, which only the GUI thread may do. A full
    pass over all imported objects also stops every thread for 40 ms or more; since startup objects never become
    garbage, `freeze` excludes them from all passes.
    """

    def __init__(self, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self._young_passes = 0
        self._last_full_pass = time.monotonic()
        self._timer = repeating_timer(self, _CHECK_INTERVAL_MS, self._on_timer)

    def start(self) -> None:
        gc.disable()
        self._timer.start()

    def stop(self) -> None:
        self._timer.stop()
        gc.enable()

    def freeze(self) -> None:
        """Exclude all current objects from future passes. Call this once, after everything is loaded."""
        gc.collect()
        gc.freeze()
        self._last_full_pass = time.monotonic()

    @Slot()
    def _on_timer(self) -> None:
        if time.monotonic() - self._last_full_pass >= _FULL_PASS_INTERVAL:
            self._last_full_pass = time.monotonic()
            gc.collect(2)
            _release_free_memory()
        elif gc.get_count()[0] >= _YOUNG_THRESHOLD:
            self._young_passes += 1
            gc.collect(0 if self._young_passes % _YOUNG_PASSES_PER_MIDDLE else 1)


def _release_free_memory() -> None:
    """Have glibc return freed memory to the system. Otherwise the heap of each thread stays as large as it ever was."""
    if sys.platform == "linux":
        import ctypes  # Slow to import, and not needed at startup

        if malloc_trim := getattr(ctypes.CDLL(None), "malloc_trim", None):  # Other C libraries lack it
            malloc_trim(ctypes.c_size_t(0))
