"""Find services whose tasks keep failing. Docker shows them as complete whenever a new task has just started."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.subsystems.docker.error_messages import explain_error
from nasclustergui.subsystems.docker.model import DockerState, SwarmService, SwarmTask

STABLE_SECONDS = 60.0
# How many failures within how many seconds make a loop. Rebooting one node after another can cause two.
_LOOP_THRESHOLDS = ((2, 90.0), (3, 1800.0))


class CrashLoop(NamedTuple):
    """The recent failures of one replica, newest first."""

    failures: Sequence[SwarmTask]

    @property
    def latest(self) -> SwarmTask:
        return self.failures[0]


def crash_loops(service: SwarmService, now: float) -> list[CrashLoop]:
    """Return the replicas that have failed repeatedly with the current settings, and have not been stable since."""
    if service.spec.is_job:
        return []
    slots = groupby(service.tasks, key=lambda task: task.slot or task.node_id)
    return [loop for _slot, tasks in slots for loop in _loop_of_slot(service, list(tasks), now)]


def _loop_of_slot(service: SwarmService, tasks: Sequence[SwarmTask], now: float) -> Iterator[CrashLoop]:
    # A worker may exit with code 0 in order to be restarted, but a server does not.
    crashed = ("failed", "complete") if service.spec["publish"] else ("failed",)
    ended = [task for task in tasks if task.state in crashed and task.spec_hash == service.spec_hash]
    if not any(task.desired_state in ("running", "ready") for task in tasks):
        return
    for count, seconds in _LOOP_THRESHOLDS:
        failures = [task for task in ended if now - task.state_changed_at < seconds]
        if len(failures) >= count:
            interval = failures[0].state_changed_at - failures[1].state_changed_at
            if now - failures[0].state_changed_at < max(STABLE_SECONDS, 2 * interval):
                yield CrashLoop(failures)
            return


def crash_loop_problem(state: DockerState, service: SwarmService, loops: Sequence[CrashLoop]) -> Problem:
    """Report the loops. They are critical if no replica has been running for a minute."""
    is_served = any(state.swarm_read_at - task.state_changed_at >= STABLE_SECONDS for task in service.running_tasks)
    is_down = not service.running_tasks or (not is_served and len(loops) >= service.desired_task_count)
    failures = [task for loop in loops for task in loop.failures]
    members = filter(None, (state.members_by_id.get(task.node_id) for task in failures))
    text = ngettext(
        "{n} task has failed recently, on {nodes}.", "{n} tasks have failed recently, on {nodes}.", len(failures)
    )
    text = text.format(n=len(failures), nodes=summarize_names(sorted({member.name for member in members})))
    return Problem(
        key=f"docker/service/{service.name}",
        severity=Severity.CRITICAL if is_down else Severity.WARN,
        title=_("Service {service} is in a crash loop").format(service=service.name),
        text=join_sentences(text, explain_error(loops[0].latest.error).text),
        advice=(_("The service's log may have more details."),),
        action=Action("docker.logs", service.name, _("Open log")),
        subject=service.name,
        urgency=Urgency.SERVICE_OUTAGE if is_down else Urgency.NORMAL,
    )
