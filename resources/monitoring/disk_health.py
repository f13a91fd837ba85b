# nascluster-smartd 3
"""Report the faults of this node's disks, in a file that the node exporter reads.

Written by NAS Cluster GUI, which starts it with nascluster-disk-health.timer.
"""

from __future__ import annotations

import re
import sys
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node import metrics
from nascluster_node.commands import run_command
from nascluster_node.files import write_json
from nascluster_node.smart import DiskAssessment, SmartData, assess_disks

SCRIPT = Path(__file__).with_name("smart.sh")


def read_sections() -> list[tuple[str, str]]:
    """Exit without a new report if the disks cannot be read, so that the alert disks-unknown follows."""
    _preamble, *parts = re.split(r"(?m)^@@(.*)\n", run_command("sh", SCRIPT).text)
    names = parts[::2]
    if "not-installed" in names:
        sys.exit("smartctl is not installed")
    if names[-1:] != ["end"]:
        sys.exit("The output of smart.sh is incomplete")
    return list(zip(names, parts[1::2]))


def fault_samples(disks: Iterable[SmartData], now: int) -> Iterator[str]:
    for disk in disks:
        identity = f"{disk.model}, S/N:{disk.serial}" if disk.serial else disk.model
        for fault in () if disk.is_retired else disk.faults:
            labels = {"device": disk.device, "disk": identity, "cause": fault.value}
            yield metrics.format_sample("nascluster_smartd_warning_seconds", labels, now)


def remember_disks(assessment: DiskAssessment) -> None:
    for name in assessment.files_to_delete:
        Path(name).unlink(missing_ok=True)
    for name, reading in assessment.readings_to_store.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        write_json(Path(name), reading._asdict())


def main() -> None:
    assessment = assess_disks(read_sections())
    now = int(time.time())
    for earlier in metrics.DIRECTORY.glob("nascluster-smartd.*.prom"):  # Version 1 wrote one for each warning.
        earlier.unlink()
    report_time = metrics.format_sample("nascluster_disk_report_seconds", {}, now)
    metrics.write_metrics("smartd", {report_time, *fault_samples(assessment.disks, now)})
    remember_disks(assessment)


if __name__ == "__main__":
    main()
