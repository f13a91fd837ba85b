"""Follow the benchmark on a node, and make its rates the job's result."""

import json
from typing import cast

from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.share.benchmark.text import summary, workload_title
from nasclustergui.subsystems.share.model.benchmark import BenchmarkPhase, ProtocolRates, ShareWorkload


def run_benchmark(node: Node, command: Command, phase: BenchmarkPhase, job: Job) -> Result:
    """Raises CommandFailed, a NodeError, or UnexpectedOutput if the program ends without a result."""
    reports = _BenchmarkReports(job)
    result = check_result(node.name, command, node.stream(command, reports, job))
    if not reports.rates:
        raise unexpected_output_error(node.name, result)
    before = cast(ProtocolRates | None, job.result_data.get(BenchmarkPhase.BEFORE))
    job.set_result_summary(summary(reports.rates, before), {**job.result_data, phase.value: reports.rates})
    return result


class _BenchmarkReports:
    """Receives the program's output; see `StreamHandler`."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._partial_line = b""
        self.rates: ProtocolRates = {}

    def received(self, data: bytes) -> None:
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for line in lines:
            try:
                self._handle(json.loads(line))
            except ValueError, TypeError, LookupError:
                continue  # `run_benchmark` reports a missing result.

    def _handle(self, report: object) -> None:
        match report:
            case {"rates": dict(rates)}:
                self.rates = {protocol: _parse_rates(by_workload) for protocol, by_workload in rates.items()}
                self._job.report_progress(_("Removing the test files"))
            case {"started": str(workload), "protocol": str(protocol)}:
                self._job.report_progress(f"{protocol.upper()}: {workload_title(ShareWorkload(workload))}")
            case {"started": "preparation"}:
                self._job.report_progress(_("Creating the folder to be listed"))

    def to_send(self) -> bytes:
        return b""


def _parse_rates(data: dict[str, float]) -> dict[str, float]:
    rates = {workload.value: float(data[workload]) for workload in ShareWorkload}
    if not all(rate > 0 for rate in rates.values()):
        raise ValueError(rates)
    return rates
