"""A private, size-limited log of the application's own bugs, for use in bug reports."""

import contextlib
import threading
from collections import Counter
from datetime import datetime
from pathlib import Path

from nasclustergui.core.bugs import bug_signature, format_traceback, version_info
from nasclustergui.local.files import file_lock, make_private_dir, read_limited, write_private

MAX_FILE_BYTES = 256 * 1024  # The oldest entries are dropped first.
_ENTRY_PREFIX = "==== "
_WRITE_TIMEOUT = 1.0  # Seconds. A hanging home directory must not freeze the window.


class BugLog:
    """Appends to the bug log. Safe for concurrent threads and processes."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._occurrences: Counter[tuple[object, ...]] = Counter()
        self._lock = threading.Lock()

    def write(self, error: BaseException) -> None:
        """Log the error, waiting briefly for the write. A repeated error is only logged the 10th, 100th, … time.

        Never raises, as this is the last resort for errors.
        """
        signature = bug_signature(error)
        with self._lock:
            self._occurrences[signature] += 1
            occurrences = self._occurrences[signature]
        is_power_of_ten = str(occurrences).rstrip("0") == "1"
        if not is_power_of_ten:
            return
        repeat_note = f" · {occurrences} times by now" if occurrences > 1 else ""
        entry = (datetime.now().astimezone(), f"{version_info()}{repeat_note}\n{format_traceback(error)}")
        writer = threading.Thread(target=self.add, args=entry, name="bugs", daemon=True)
        with contextlib.suppress(RuntimeError):  # No threads can start during interpreter shutdown.
            writer.start()
            writer.join(_WRITE_TIMEOUT)

    def add(self, at: datetime, text: str) -> None:
        """Add an entry. The first line of `text` names the version."""
        self._append(f"{_ENTRY_PREFIX}{at.isoformat(timespec='seconds')} · {text}\n")

    def _append(self, entry: str) -> None:
        with contextlib.suppress(OSError):  # For example a full disk or missing permissions.
            make_private_dir(self.path.parent)
            with file_lock(self.path.with_name(self.path.name + ".lock")):
                old = (
                    read_limited(self.path, 16 * MAX_FILE_BYTES).decode("utf-8", "replace")
                    if self.path.exists()
                    else ""
                )
                write_private(self.path, _trim_oldest(old + entry))


def _trim_oldest(text: str) -> str:
    """Keep as many complete entries from the end as fit, but at least one."""
    while len(text.encode()) > MAX_FILE_BYTES and (next_entry := text.find(f"\n{_ENTRY_PREFIX}")) >= 0:
        text = text[next_entry + 1 :]
    return text
