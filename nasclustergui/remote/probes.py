"""Runs the probes in `resources/probes` on this workstation or on a node."""

import json
import re
import sys
import threading
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache
from types import ModuleType
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandTimeout, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import WORKSTATION, FailureKind, Observation, Probe, ProbeOutcome, ProbeSite
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import Node

FOLDER = "probes"
SLOW_SECONDS = 2.0
COMMAND_MARGIN = 5.0  # Seconds beyond the probes' own timeout for SSH, sudo and the start of Python.
COMMAND_NOT_FOUND = 127
_MODULE_IMPORT = re.compile(r"^(?:from|import) (probe_\w+)", re.MULTILINE)
_load_lock = threading.Lock()


def module_names(probes: Iterable[Probe]) -> tuple[str, ...]:
    """Return the modules that the probes need, each after those that it imports."""
    wanted = sorted({f"probe_{probe.kind.partition('.')[0]}" for probe in probes})
    return tuple(dict.fromkeys(name for module in wanted for name in _with_imports(module)))


@cache
def _with_imports(module: str) -> tuple[str, ...]:
    imported = _MODULE_IMPORT.findall(module_source(module))
    return (*(name for other in imported for name in _with_imports(other)), module)


def module_source(module: str) -> str:
    return resource_text(FOLDER, f"{module}.py")


def probe_request(probe: Probe) -> dict[str, Any]:
    """Return the probe as `probe_runner.py` takes it."""
    return {"kind": probe.kind, "arguments": dict(probe.arguments), "isolated": probe.site is ProbeSite.NODE}


def observation(vantage: str, seconds: float, failure: FailureKind | None = None, detail: str = "") -> Observation:
    """Return the observation of a probe that took so long, and that succeeded unless there is a failure."""
    if failure is None:
        outcome = ProbeOutcome.SLOW if seconds > SLOW_SECONDS else ProbeOutcome.OK
    else:
        outcome = ProbeOutcome.NOT_CHECKED if failure.is_inconclusive else ProbeOutcome.FAILED
    return Observation(vantage, outcome, round(seconds, 4), failure, detail)


def _parse_report(vantage: str, report: dict[str, Any]) -> Observation:
    failure = FailureKind(report["failure"]) if "failure" in report else None
    return observation(vantage, float(report["seconds"]), failure, str(report.get("detail", "")))


def probe_from_workstation(probes: Sequence[Probe], timeout: float) -> list[Observation]:
    """Run network probes here. Blocks until shortly after the timeout at most."""
    with _load_lock:
        for name in module_names(probes):
            if name not in sys.modules:
                module = ModuleType(name)
                exec(compile(module_source(name), name, "exec"), vars(module))
                sys.modules[name] = module
    reports = sys.modules["probe_runner"].run_probes([probe_request(probe) for probe in probes], timeout)
    return [_parse_report(WORKSTATION, report) for report in reports]


def probe_from_node(node: Node, probes: Sequence[Probe], timeout: float, job: Job) -> list[Observation]:
    """Run probes on a node with one command. If that fails, they count as not checked. Raises Cancelled."""
    task = {
        "modules": [(name, module_source(name)) for name in module_names(probes)],
        "requests": [probe_request(probe) for probe in probes],
        "timeout": timeout,
    }
    command = Command(
        ("python3", "-ISc", resource_text(FOLDER, "bootstrap.py")),
        timeout=timeout + COMMAND_MARGIN,
        needs_root=any(probe.site is ProbeSite.NODE for probe in probes),
        stdin=json.dumps(task).encode(),
        include_in_recording=False,
    )
    try:
        result = node.run(command, job)
    except CommandTimeout as error:
        return [replace(observation(node.name, 0.0, FailureKind.CANNOT_RUN, str(error)), is_overdue=True)] * len(probes)
    except NasError as error:
        reason = str(error)
    else:
        try:
            reports = json.loads(result.stdout.splitlines()[-1])
            return [_parse_report(node.name, report) for _probe, report in zip(probes, reports, strict=True)]
        except ValueError, TypeError, LookupError:
            last_error = result.stderr.strip().rpartition("\n")[2]
            if result.status == COMMAND_NOT_FOUND or "command not found" in last_error:
                reason = _("Python 3 is not installed on {node}.").format(node=node.name)
            else:
                reason = last_error or _("{node} returned unexpected output.").format(node=node.name)
    return [observation(node.name, 0.0, FailureKind.CANNOT_RUN, reason)] * len(probes)
