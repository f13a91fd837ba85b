"""Publish metrics through the node exporter's text files, so that Prometheus alerts while the application is closed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from nascluster_node.files import replace_file

DIRECTORY = Path("/var/lib/prometheus/node-exporter")


def format_sample(name: str, labels: Mapping[str, str], value: float) -> str:
    """Return one line of Prometheus's text format."""
    pairs = ",".join(f'{label}="{_escape(text)}"' for label, text in labels.items())
    number = int(value) if isinstance(value, bool) else value
    return f"{name}{{{pairs}}} {number}\n" if pairs else f"{name} {number}\n"


def _escape(text: str) -> str:
    """The node exporter rejects a whole file for one label that is not UTF-8."""
    valid = text.encode("utf-8", "surrogateescape").decode("utf-8", "replace")
    return valid.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def metrics_file(name: str) -> Path:
    return DIRECTORY / f"nascluster-{name}.prom"


def write_metrics(name: str, samples: Iterable[str], *, sync: bool = False) -> None:
    """Replace a program's samples. Use `sync` unless a timer writes them again soon after a boot."""
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    replace_file(metrics_file(name), sorted(samples), sync=sync)
