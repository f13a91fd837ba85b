"""The plans that update and remove node programs."""

from collections.abc import Iterator
from contextlib import suppress

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.programs.downgrade import without_repeated_installations
from nasclustergui.machines.programs.model import InstalledProgram, ProgramInventory, ProgramStatus
from nasclustergui.machines.programs.steps import removal_step, update_steps
from nasclustergui.subsystems.monitoring.alerts.delivery import find_central_node
from nasclustergui.subsystems.monitoring.drift import setup_planner
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.scraping.read import SETUP_PROGRAMS


def needs_monitoring_setup(installed: InstalledProgram) -> bool:
    """The setup of Prometheus writes the settings and units of its programs, which may change with their version."""
    is_earlier = installed.version < installed.program.version
    return is_earlier and installed.program in SETUP_PROGRAMS


@rebuildable_from_fresh_state
def plan_update_programs(inventory: ProgramInventory, monitoring: MonitoringState | None, cluster: str) -> Plan:
    """Plan to update every outdated program, and name those left out. Raises AlreadyInEffect or InvalidInput."""
    outdated = [each for each in inventory.installed if each.status is ProgramStatus.OUTDATED]
    central = find_central_node(monitoring) if monitoring else None
    obstacles = {each: _obstacle(each, has_central_node=central is not None) for each in outdated}
    updated = [each for each in outdated if not obstacles[each]]
    warnings = list(_left_out_warnings(inventory, obstacles))
    if not updated:
        if warnings:
            raise InvalidInput(join_sentences(warnings[0].title), hint=warnings[0].text)
        raise AlreadyInEffect(join_sentences(_("No program on the nodes is outdated."), inventory.later_release_notice))
    setup = Plan("", cluster, steps=(), locked_resources=())
    if monitoring and central and any(map(needs_monitoring_setup, updated)):
        with suppress(AlreadyInEffect):
            setup = setup_planner(monitoring, central)(cluster)
    if notice := inventory.later_release_notice:
        warnings.append(Consequence(Severity.INFO, notice))
    updates = (step for each in updated for step in update_steps(each))
    locked = (*setup.locked_resources, *(_resource(each) for each in updated))
    return Plan(
        title=_("Update the programs on the nodes"),
        cluster=cluster,
        steps=without_repeated_installations([*setup.steps, *updates]),
        consequences=(*warnings, *setup.consequences),
        undo_text=_("This cannot be undone."),
        locked_resources=tuple(dict.fromkeys(locked)),
        cancel_effect_text=_("If you cancel, completed steps are kept."),
        icon="download",
    )


def _obstacle(installed: InstalledProgram, *, has_central_node: bool) -> str:
    """Return why the program cannot be updated now, or ""."""
    if installed.running_tasks:
        return _("Wait until {unit} has finished.").format(unit=installed.running_tasks[0])
    if needs_monitoring_setup(installed) and not has_central_node:
        return command_advice("monitoring setup")
    return command_advice(installed.program.setup_command) if installed.program.setup_command else ""


def command_advice(command: str) -> str:
    return _("Use “nasclustergui {command}”.").format(command=command)


def _left_out_warnings(inventory: ProgramInventory, obstacles: dict[InstalledProgram, str]) -> Iterator[Consequence]:
    for node, error in inventory.errors.items():
        yield Consequence(Severity.WARN, _("Not checked: {nodes}").format(nodes=node), error)
    for installed, obstacle in obstacles.items():
        if obstacle:
            title = _("Not updated on {node}: {program}").format(node=installed.node, program=installed.program.label)
            yield Consequence(Severity.WARN, title, obstacle)


def plan_remove_program(inventory: ProgramInventory, name: str, node: str, cluster: str) -> Plan:
    """Plan to remove a program that the node does not use any more. Raises InvalidInput."""
    if error := inventory.errors.get(node):
        raise InvalidInput(error)
    installed = next((each for each in inventory.installed if (each.program.name, each.node) == (name, node)), None)
    if installed is None:
        text = _("{node} has no program “{name}”.").format(node=node, name=name)
        raise NotFound(text, hint=command_advice("node program list"))
    program = installed.program
    if installed.status is ProgramStatus.NEWER:
        text = _("{program} on {node} is from a later release.").format(program=program.label, node=node)
        raise InvalidInput(text, hint=_("Update the application on this workstation."))
    if installed.is_in_use or installed.running_tasks:
        text = _("{program} is in use on {node}.").format(program=program.label, node=node)
        has_volumes = _("It is needed as long as the node's pool has volumes.")
        raise InvalidInput(
            text, hint=command_advice(program.removal_command) if program.removal_command else has_volumes
        )
    step = removal_step(installed)
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        undo_text=_("It is installed again with the feature that needs it."),
        locked_resources=(_resource(installed),),
        icon="trash-2",
    )


def _resource(installed: InstalledProgram) -> str:
    return resource_path("programs", installed.node, installed.program.name)
