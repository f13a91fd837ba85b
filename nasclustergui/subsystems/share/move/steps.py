"""The steps of a move. The import's program does the work on the files."""

from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.resources import load_script
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystems.share.file_import.commands import PROGRAM, import_id
from nasclustergui.subsystems.share.model.move import ShareLocation
from nasclustergui.subsystems.share.model.shares import MOVE_PARAMETER
from nasclustergui.subsystems.share.model.state import DRIVER
from nasclustergui.subsystems.share.samba.steps import registry_step

MOVE_TASK = "move"
_STOP = '! systemctl is-active --quiet "$1" || systemctl stop "$1"'
_RELOAD = "\nsmbcontrol all reload-config\n"  # A client's Samba process keeps the parameters that it has loaded.


class MountedLocation(NamedTuple):
    location: ShareLocation
    mount_path: str

    @property
    def argument(self) -> str:
        return f"{self.location.volume}:{self.mount_path}:{self.location.directory}"


def move_resource(share: str) -> str:
    """Return what a move locks. The probes must follow the share, but a long copy must not hold up other changes."""
    return f"probes/move/{import_id(share)}"


def move_command(action: str, share: str, *places: MountedLocation) -> Command:
    arguments = (action, "--", import_id(share), share, *(place.argument for place in places))
    return Command((*PROGRAM, "move", *arguments), timeout=120.0, include_in_recording=False)


def _unit(share: str) -> str:
    return f"nascluster-import-move-{import_id(share)}.service"


def install_step(node: str) -> Step:
    return program_step(FILE_IMPORT, node, _("Install the import program"))


def stop_step(node: str, share: str) -> Step:
    command = shell(_STOP, _unit(share), timeout=UNIT_TIMEOUT)
    reason = _("A pass that has ended needs no stopping.")
    return Step(_("Stop copying"), node, command, "nodes", unverified_reason=reason)


def run_step(node: str, title: str, action: str, share: str, *places: MountedLocation) -> Step:
    """Return a step that starts the program as a service, in place of an earlier run, and waits for its end."""
    options = (f"--unit={_unit(share)}", "--service-type=notify")
    program = (word.replace("$", "$$") for word in move_command(action, share, *places).argv)  # systemd expands them.
    start = ("systemd-run", "--collect", *options, *program)
    return Step(
        title,
        node,
        shell(f'{_STOP}; shift; exec "$@"', _unit(share), *start, timeout=UNIT_TIMEOUT),
        DRIVER,
        background_task=MOVE_TASK,
        driver_args={"share": share, "action": action},
        postconditions=(verified_by_task_waiter(_("The run ends without errors")),),
    )


def store_step(
    node: str, title: str, share: str, *, old: Mapping[str, str], new: Mapping[str, str], can_undo: bool = False
) -> Step:
    """Return a step that changes the share in one transaction, unless its move has reached another stage."""
    step = registry_step(node, share, old=old, new=new, risk=Risk.SAFE)
    step = replace(step, title=title, command=_store_command(share, before=old, after=new))
    if can_undo:
        return replace(step, undo_command=_store_command(share, before=new, after=old))
    return replace(step, undo_command=None, undo_text="", undo_postconditions=())


def _store_command(share: str, *, before: Mapping[str, str], after: Mapping[str, str]) -> Command:
    script = load_script("share", "store_moving_share.sh") + "\n" + load_script("share", "import_share.sh") + _RELOAD
    lines = (f"{name} = {value}" for name, value in after.items())
    return shell(script, before.get(MOVE_PARAMETER, ""), share, *lines, timeout=90.0)
