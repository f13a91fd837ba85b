"""The reboot check for a single daemon: would it come back, and who serves meanwhile? Runs in worker threads."""

from collections.abc import Iterator
from typing import Any, Protocol

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.machines.service_start import check_service_start
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster, Subsystem

_ATTEMPTS = 3
_RETRY_SECONDS = 5.0


class _Session(Cluster, Protocol):
    def manager(self, subsystem: Subsystem[Any, Any]) -> Any: ...


def require_safe_stop(session: _Session, node: str, stop: DaemonStop, job: Job) -> None:
    """Raise NasError if a test fails or cannot be made. A daemon that is down already has nothing to lose."""
    if not _is_running(session.nodes[node], stop.unit, job):
        return
    for attempt in range(1, _ATTEMPTS + 1):
        obstacles = [effect for effect in _find_effects(session, node, stop, job) if effect.harm >= Harm.UNKNOWN]
        if not obstacles:
            return
        worst = max(obstacles, key=lambda effect: effect.harm)
        if not worst.temporary or attempt == _ATTEMPTS:
            outcome = _("{unit} keeps running on {node}.").format(unit=stop.unit, node=node)
            raise NasError(join_sentences(worst.title, worst.text), hint=join_sentences(outcome, worst.advice))
        job.sleep(_RETRY_SECONDS)


def _is_running(node: Node, unit: str, job: Job) -> bool:
    argv = ("systemctl", "show", "--value", "--property=ActiveState", "--", unit)
    command = Command(argv, read_only=True, include_in_recording=False)
    return run_checked(node, command, job).stdout.strip() in ("active", "reloading")


def _find_effects(session: _Session, node: str, stop: DaemonStop, job: Job) -> Iterator[FailureEffect]:
    if stop.restarts:
        title = _("{name} would not start again on {node}").format(name=stop.unit, node=node)
        start = check_service_start(session.nodes[node], f"{stop.unit}.service", (), job, must_run=True)
        yield from (FailureEffect(Harm.OUTAGE, title, fault.text, fault.advice) for fault in start.faults)
    for subsystem in configured_subsystems(session.profile):
        if subsystem.checks_daemon_stops:
            yield from subsystem.check_daemon_stop(session.manager(subsystem), session, node, stop, job)
