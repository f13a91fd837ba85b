"""Fit the OSDs of a node into its memory. No I/O."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.osd_memory import (
    DEFAULT_TARGET,
    lacks_memory,
    memory_advice,
    memory_shortage_text,
    memory_target,
)
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT

MEMORY_OPTION = "osd_memory_target"


def require_memory(survey: DiskSurvey, added: int) -> None:
    """Raise InvalidInput unless the node has the memory for that many further OSDs."""
    count = survey.running_osds + added
    if added > 0 and not survey.has_own_memory_target and lacks_memory(survey.memory, count):
        raise InvalidInput(memory_shortage_text(survey.node, survey.memory, count), hint=memory_advice())


def memory_steps(survey: DiskSurvey, added: int) -> list[Step]:
    """Return the step that makes room for further OSDs, unless Ceph's default does."""
    target = memory_target(survey.memory, survey.running_osds + added)
    if survey.has_own_memory_target or target == DEFAULT_TARGET:
        return []
    return [_memory_step(survey.node, target)]


def plan_memory_targets(surveys: Sequence[DiskSurvey], targets: Mapping[str, int], cluster: str) -> Plan:
    """Plan what the nodes' memory allows today. `targets` has the present ones by node. Raises AlreadyInEffect."""
    title = _("Fit Ceph into the nodes' memory")
    steps = []
    consequences = []
    for survey in surveys:
        target = memory_target(survey.memory, survey.running_osds)
        if survey.has_own_memory_target or not survey.running_osds or targets[survey.node] == target:
            continue
        steps.append(_memory_step(survey.node, target))
        if lacks_memory(survey.memory, survey.running_osds):
            text = join_sentences(
                memory_shortage_text(survey.node, survey.memory, survey.running_osds), memory_advice()
            )
            consequences.append(
                Consequence(Severity.WARN, _("{node} has too little memory").format(node=survey.node), text)
            )
    if not steps:
        raise AlreadyInEffect(title)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        locked_resources=("ceph/osds",),
    )


def _memory_step(node: str, target: int) -> Step:
    title = _("Let Ceph aim at {size} of memory for each disk").format(size=format_size(target))
    script = load_compact_script("ceph", "osd_memory.sh")
    is_applied = command_succeeds(
        _("{name} is {value}").format(name=MEMORY_OPTION, value=format_size(target)),
        shell(script, "check", str(target), timeout=STEP_TIMEOUT),
    )
    command = shell(script, "set", str(target), timeout=STEP_TIMEOUT)
    return Step(title, node, command, driver="nodes", postconditions=(is_applied,))
