"""Keeps the benchmark runs of each volume on this workstation, one JSON file per run."""

import json
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import data_dir
from nasclustergui.subsystems.gluster.benchmark.analysis import workload_results
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun

MAX_FILE_BYTES = 2**20


@dataclass(frozen=True)
class BenchmarkHistory:
    """A volume's runs, oldest first, and the paths of the files that could not be read."""

    runs: tuple[BenchmarkRun, ...] = ()
    unreadable_files: tuple[str, ...] = ()


def save_run(volume_id: str, run: BenchmarkRun) -> None:
    save_text(_folder(volume_id) / f"{run.finished_at:.3f}.json", json.dumps(to_json_data(run), indent=2))


def load_history(volume_id: str) -> BenchmarkHistory:
    runs = []
    unreadable_files = []
    for path in _folder(volume_id).glob("*.json"):
        try:
            run = from_json_data(BenchmarkRun, json.loads(read_limited(path, MAX_FILE_BYTES)))
            workload_results(run)  # Fails if a measurement is missing.
        except OSError, ValueError, TypeError, KeyError, AttributeError, ArithmeticError, RecursionError:
            unreadable_files.append(str(path))
        else:
            runs.append(run)
    return BenchmarkHistory(tuple(sorted(runs, key=lambda run: run.finished_at)), tuple(sorted(unreadable_files)))


def _folder(volume_id: str) -> Path:
    return data_dir() / "benchmarks" / f"volume-{quote(volume_id, safe='')}"
