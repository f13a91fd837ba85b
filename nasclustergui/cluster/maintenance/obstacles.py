"""Judge whether what a maintenance is waiting for can resolve itself."""

from collections.abc import Sequence
from dataclasses import dataclass

from nasclustergui.cluster.reboot.boot_readiness import daemon_units
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, answer_for_effect
from nasclustergui.core.command import Command
from nasclustergui.core.events import Problem, Resolution
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.remote.node import Node
from nasclustergui.session.state import ClusterState

_LIST_JOBS = Command(("systemctl", "list-jobs", "--no-legend"), needs_root=False, read_only=True)
# A unit with another state of its file may be started by something other than systemd.
_STARTED_BY_SYSTEMD_ALONE = ("enabled", "masked", "masked-runtime")
_STARTED_BY_CTDB = ("smb", "nmb", "winbind", "nfs-", "rpc")  # Even if they are enabled, and have failed at boot.


@dataclass(frozen=True)
class StartupState:
    """Whether a node's systemd is still starting something, and otherwise the units that it has left stopped."""

    has_jobs: bool = False
    stopped_units: tuple[str, ...] = ()


def read_startup_state(node: Node, earlier_scan: NodeDaemons, job: Job) -> StartupState:
    """Check the units of the daemons that ran before. Raises NasError."""
    if node.run(_LIST_JOBS, job).stdout.strip()[:1].isdigit():  # Some versions print "No jobs running."
        return StartupState(has_jobs=True)
    units = [unit for unit in daemon_units(earlier_scan) if not unit.startswith(_STARTED_BY_CTDB)]
    if not units:
        return StartupState()
    argv = ("systemctl", "show", "--property=Id,ActiveState,UnitFileState", "--", *units)
    output = node.run(Command(argv, needs_root=False, read_only=True), job).stdout
    return StartupState(stopped_units=parse_stopped_units(output))


def parse_stopped_units(output: str) -> tuple[str, ...]:
    """Return the units that nothing will start. One that systemd is going to restart is "activating"."""
    stopped = []
    for block in output.strip().split("\n\n"):
        unit = dict(line.split("=", 1) for line in block.splitlines() if "=" in line)
        is_down = unit.get("ActiveState") in ("failed", "inactive")
        if is_down and unit.get("UnitFileState") in _STARTED_BY_SYSTEMD_ALONE:
            stopped.append(unit["Id"])
    return tuple(stopped)


def gate_obstacle(decision: RebootDecision, state: ClusterState) -> Obstacle:
    """Combine the reasons against a reboot. The wait is as long as the most patient of them allows."""
    effects = [reason.effect for reason in decision.reasons if answer_for_effect(reason.effect) is not RebootAnswer.GO]
    is_in_progress = any(map(_is_in_progress, effects)) or _is_any_resolving(subsystem_problems(state))
    is_automatic = decision.answer is RebootAnswer.WAIT and is_in_progress
    return Obstacle(
        # An estimate that moves shows the progress of work whose description stays the same.
        text=repr([(effect.title, effect.text, effect.seconds_left_range) for effect in effects]),
        resolution=Resolution.AUTOMATIC if is_automatic else Resolution.UNCERTAIN,
    )


def _is_in_progress(effect: FailureEffect) -> bool:
    """Tell work that will end from a reading that is merely expected to succeed the next time."""
    return effect.harm is not Harm.UNKNOWN or effect.seconds_left_range is not None


def judge_recovery(
    pending: Obstacle, node: str, before: ClusterState | None, state: ClusterState, startup: StartupState
) -> Obstacle:
    """Refine what a node's recovery is waiting for with the problems that its maintenance has brought."""
    problems = _new_problems(node, before, state)
    if manual := next((problem for problem in problems if problem.resolution is Resolution.MANUAL), None):
        return Obstacle.from_problem(manual)
    if pending.resolution is not Resolution.UNCERTAIN:
        return pending
    if startup.stopped_units:
        text = _("systemd has left {units} stopped on {node}.")
        cause = text.format(units=summarize_names(startup.stopped_units), node=node)
        return Obstacle(pending.text, Resolution.MANUAL, join_sentences(cause, pending.advice))
    if startup.has_jobs or _is_any_resolving(problems):
        return pending._replace(resolution=Resolution.AUTOMATIC)
    return pending


def _is_any_resolving(problems: Sequence[Problem]) -> bool:
    """Leave out what waits for another problem to end, like a heal for an offline brick."""
    keys = {problem.key for problem in problems}
    return any(problem.resolves_itself and keys.isdisjoint(problem.caused_by_problems) for problem in problems)


def _new_problems(node: str, before: ClusterState | None, state: ClusterState) -> Sequence[Problem]:
    """After an interruption, the earlier state is unknown, and the node's own problems count as new."""
    problems = subsystem_problems(state)
    if before is None:
        return [problem for problem in problems if node in (problem.subject, *problem.caused_by_nodes)]
    earlier = {problem.key for problem in subsystem_problems(before)}
    return [problem for problem in problems if problem.key not in earlier]


def subsystem_problems(state: ClusterState) -> list[Problem]:
    """Return the subsystems' problems as they are without silences, such as that of the maintenance."""
    return [
        problem
        for subsystem, reading in state.fresh_subsystem_states
        for problem in subsystem.problems(reading, state.offline_nodes)
    ]
