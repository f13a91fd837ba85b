"""Tell the node exporter when a run counts as failed, so that Prometheus alerts while the application is closed."""

from __future__ import annotations

import json
import time
from contextlib import suppress
from pathlib import Path

from nascluster_import.state_files import replace_file

_TEXT_FILES = Path("/var/lib/prometheus/node-exporter")
_SILENCE_SECONDS = 300


class RunDeadline:
    """A run keeps postponing it, since one that is killed cannot report. Errors here do not stop a run."""

    def __init__(self, directory: Path) -> None:
        self._share = json.loads((directory / "settings.json").read_bytes())["share"]
        self._file = _TEXT_FILES / f"nascluster-import-{directory.name}.prom"

    def postpone(self) -> None:
        self._publish(time.time() + _SILENCE_SECONDS, cause="interrupted")

    def expire(self, cause: str) -> None:
        self._publish(time.time(), cause)

    def remove(self) -> None:
        with suppress(OSError):
            self._file.unlink()

    def _publish(self, deadline: float, cause: str) -> None:
        share = json.dumps(self._share, ensure_ascii=False)
        sample = f'nascluster_import_deadline_seconds{{share={share},cause="{cause}"}} {int(deadline)}\n'
        with suppress(OSError):
            _TEXT_FILES.mkdir(parents=True, exist_ok=True)
            replace_file(self._file, [sample])
