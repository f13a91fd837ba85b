"""The files of the boot guard, and the steps that install them."""

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.machines.files import files_deleted_postcondition, with_backups
from nasclustergui.machines.programs.catalog import BOOT_GUARD
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step

PROGRAM_FOLDER, DROP_IN = BOOT_GUARD.paths
LATE_DISKS_UNIT = "nascluster-late-disks.service"


def boot_guard_steps(node: str, *, can_undo: bool = False) -> tuple[Step, ...]:
    """Return the steps that install or update the guard. They start and restart nothing.

    `can_undo` is for a node without bricks, since the undo also removes a guard that was there before.
    """
    install = replace(program_step(BOOT_GUARD, node, _("Install the boot guard of glusterd")), driver_args=SHOW_STDIN)
    # Enabling a unit also reloads systemd, which then knows the drop-in.
    title = _("Enable {unit}").format(unit=LATE_DISKS_UNIT)
    if not can_undo:
        return install, unit_step(node, title, UnitVerb.ENABLE, LATE_DISKS_UNIT)
    files = BOOT_GUARD.files()
    remove = Command(("rm", "-rf", "--", PROGRAM_FOLDER, *with_backups(*files)))
    install = replace(install, undo_command=remove, undo_text=_("Undo: remove it"))
    return (
        install.with_postconditions(after_undo=[files_deleted_postcondition(*files)]),
        unit_step(
            node, title, UnitVerb.ENABLE, LATE_DISKS_UNIT, undo=UnitVerb.DISABLE, undo_text=_("Undo: disable it")
        ),
    )
