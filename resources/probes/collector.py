# nascluster-probes 6
"""Run the probes in `probes.json`, and write their results to a file that the node exporter reads.

Written by NAS Cluster GUI, which starts it with nascluster-probes.timer.
"""

from __future__ import annotations

import json
import os
import sys
import time
from pathlib import Path
from typing import Any

FOLDER = Path(__file__).resolve().parent
sys.path.insert(0, str(FOLDER))

from nascluster_node.files import write_json  # noqa: E402
from nascluster_node.metrics import format_sample, write_metrics  # noqa: E402
from probe_runner import run_probes  # noqa: E402

MEMORY_FILE = Path("/var/lib/nascluster-probes/memory.json")
TIMEOUT = 14.0  # As long as both attempts of the application.
INCONCLUSIVE = ("not-set-up", "cannot-run")
NEVER_OPENED = ("unreachable", "denied", "missing")  # How a service looks that is closed to this node on purpose.


def read_memory() -> dict[str, Any]:
    """Return the services that this node has reached, and the last report of each probe."""
    try:
        memory = json.loads(MEMORY_FILE.read_text("utf-8"))
        return {"reached": list(memory["reached"]), "reports": dict(memory["reports"])}
    except (OSError, ValueError, KeyError, TypeError):
        return {"reached": [], "reports": {}}


def is_due(probe: dict[str, Any], last_report: dict[str, Any] | None, now: float) -> bool:
    return last_report is None or "failure" in last_report or not 0 <= now - last_report["at"] < probe["interval"]


def is_conclusive(probe: dict[str, Any], report: dict[str, Any], reached: set[str]) -> bool:
    """Return whether the report says something about the endpoint, and not only about this node's network."""
    failure = report.get("failure")
    if failure in NEVER_OPENED and probe["service"]:
        return probe["service"] in reached
    return failure not in INCONCLUSIVE


def main() -> None:
    probes = json.loads((FOLDER / "probes.json").read_text("utf-8"))
    memory = read_memory()
    now = time.time()
    reports = {probe["id"]: memory["reports"].get(probe["id"]) for probe in probes}
    due = [probe for probe in probes if is_due(probe, reports[probe["id"]], now)]
    for index, report in enumerate(run_probes([probe["request"] for probe in due], TIMEOUT)):
        reports[due[index]["id"]] = {**report, "at": now}
    reached = {*memory["reached"], *(probe["service"] for probe in probes if "failure" not in reports[probe["id"]])}
    lines = [format_sample("nascluster_probe_report_seconds", {}, round(now))]
    for probe in probes:
        report = reports[probe["id"]]
        if is_conclusive(probe, report, reached):
            lines.append(format_sample("nascluster_probe_success", probe["labels"], int("failure" not in report)))
            lines.append(
                format_sample("nascluster_probe_duration_seconds", probe["labels"], round(report["seconds"], 4))
            )
    write_metrics("probes", lines)
    write_json(MEMORY_FILE, {"reached": sorted(reached), "reports": reports})


if __name__ == "__main__":
    main()
    os._exit(0)  # Without waiting for a hung probe.
