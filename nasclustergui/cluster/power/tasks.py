"""The subsystems' power tasks, and the commands that run them."""

from typing import Literal

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.registry import subsystems
from nasclustergui.subsystem.power import PowerStage, PowerTask

RECORDS_DIRECTORY = "/var/lib/nascluster/shutdown"
_LIST_TIMEOUT = 60.0  # seconds
_CHANGE_TIMEOUT = 900.0


def power_tasks(profile: Profile) -> list[PowerTask]:
    """Return all tasks in the order of a shutdown."""
    tasks = (task for subsystem in subsystems() for task in subsystem.power_tasks(profile))
    return sorted(tasks, key=lambda task: task.stage)


def task_script(task: PowerTask) -> str:
    return load_compact_script("power", "task.sh") + task.script + 'main "$@"\n'


def task_arguments(task: PowerTask) -> tuple[str, ...]:
    return task.key, " ".join(task.units), " ".join(task.processes), *task.arguments


def task_command(task: PowerTask, verb: Literal["list", "stop", "start", "try-start"]) -> Command:
    if verb == "list":
        return shell(task_script(task), verb, *task_arguments(task), timeout=_LIST_TIMEOUT).as_side_effect_free()
    return shell(task_script(task), verb, *task_arguments(task), timeout=_CHANGE_TIMEOUT)


def stage_title(stage: PowerStage) -> str:
    return {
        PowerStage.AUTOMATION: _("Monitoring and automation"),
        PowerStage.CLIENT_ACCESS: _("Client access"),
        PowerStage.CONTAINERS: _("Containers"),
        PowerStage.MOUNTS: _("Mounts"),
        PowerStage.METADATA: _("Metadata servers"),
        PowerStage.STORAGE: _("Storage"),
        PowerStage.COORDINATION: _("Coordination"),
    }[stage]
