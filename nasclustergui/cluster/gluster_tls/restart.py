"""Stop GlusterFS and what uses it on all nodes, and start them again, with the tasks of a cluster shutdown."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.cluster.power.model import START_TIMEOUT, PowerFacts
from nasclustergui.cluster.power.shutdown_plans import stop_steps
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.power.tasks import power_tasks
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.monitoring.alerts.planned_outages import silence_start_step

DAEMONS_TASK = "gluster"
_MOUNTS_TASK = "gluster-mounts"
_TASKS = ("backup", "monitoring", "shares", _MOUNTS_TASK, DAEMONS_TASK)


def affected_tasks(profile: Profile) -> list[PowerTask]:
    return [task for task in power_tasks(profile) if task.key in _TASKS or task.stage is PowerStage.CONTAINERS]


def restart_steps(power: PowerFacts, *, while_unused: Iterable[Step], while_stopped: Iterable[Step]) -> Iterator[Step]:
    """Yield the steps, with others at the points where only the daemons run, and where nothing does."""
    tasks = _running_tasks(power)
    stopped = {
        name: replace(node, records=node.records | {task.key for task in tasks if task.key in node.running})
        for name, node in power.nodes.items()
    }
    start_steps = plan_cluster_start(replace(power, nodes=stopped)).steps
    # Without a boot, Alertmanager starts last. It gets its silence before it stops, and keeps it.
    silences = [silence_start_step(node, START_TIMEOUT).command for node in power.alertmanager_nodes]
    yield from (step for step in start_steps if step.command in silences)
    yield from stop_steps([task for task in tasks if task.key != DAEMONS_TASK], power.nodes)
    yield from while_unused
    yield from stop_steps([task for task in tasks if task.key == DAEMONS_TASK], power.nodes)
    yield from while_stopped
    yield from (step for step in start_steps if step.command not in silences)


def restart_consequences(power: PowerFacts) -> Iterator[Consequence]:
    if names := ", ".join(dict.fromkeys(task.name for task in _running_tasks(power))):
        text = _("Stopped and started again: {services}. Programs that use the volumes on the nodes are ended.")
        title = _("All volumes and shares are unavailable for a few minutes")
        yield Consequence(Severity.WARN, title, text.format(services=names))
    for name, node in power.nodes.items():
        if paths := [path for path in node.manual_mounts if path in node.running.get(_MOUNTS_TASK, ())]:
            title = _("Not in /etc/fstab on {node}, and not mounted again: {paths}")
            yield Consequence(Severity.WARN, title.format(node=name, paths=summarize_names(paths)))


def _running_tasks(power: PowerFacts) -> list[PowerTask]:
    """Containers are included if a node of theirs has a volume mounted, since they would keep the dead mount."""
    running = {key for node in power.nodes.values() for key in node.running}
    beside_mounts = {key for node in power.nodes.values() if _MOUNTS_TASK in node.running for key in node.running}
    return [
        task
        for task in affected_tasks(power.profile)
        if task.key in (beside_mounts if task.stage is PowerStage.CONTAINERS else running)
    ]
