"""What the replacements of both kinds have in common: the node's record, the SMART alert, and the refusals."""

import json
from dataclasses import asdict
from typing import NamedTuple

from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.model import DataDisk
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, as_bookkeeping
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.data_disks import replacement_file
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.machines.details.smart import known_disk_file, retired_disk_file
from nasclustergui.machines.files import files_deleted_postcondition, replace_file_step, with_backups
from nasclustergui.machines.scripts import shell

# $1: the mark of a retired disk. $2: its last reading.
_RETIRE = """mkdir -p "${1%/*}" && touch "$1" && rm -f "$2" || exit
systemctl --quiet is-active nascluster-smartd.service || exit 0
systemctl start --no-block nascluster-disk-health.service"""


class ReplacementWork(NamedTuple):
    """What one kind of volume contributes to the plan.

    Attributes:
        effect: As in `Plan`.
        is_take_out: Whether the steps only take the old disk out of service, so that it can be swapped.
    """

    steps: tuple[Step, ...]
    effect: str
    locked_resources: tuple[str, ...]
    consequences: tuple[Consequence, ...] = ()
    is_take_out: bool = False


def record_step(facts: DiskReplacementFacts, new: SurveyedDevice | None, *, is_taken_out: bool) -> Step:
    """Every window and the notifications then keep naming the old disk, and an interrupted plan can be continued."""
    content = json.dumps(asdict(facts.record(new, is_taken_out=is_taken_out))) + "\n"
    path = replacement_file(facts.disk.usage.use)
    return as_bookkeeping(replace_file_step(facts.disk.node, _("Note which disk is being replaced"), path, content))


def finish_step(disk: DataDisk) -> Step:
    path = replacement_file(disk.usage.use)
    command = Command(("rm", "-f", "--", *with_backups(path)))
    step = Step(_("Note that the replacement is finished"), disk.node, command, driver="nodes")
    return as_bookkeeping(step.with_postconditions(files_deleted_postcondition(path)))


def retire_steps(disk: DataDisk, new_serial: str) -> list[Step]:
    """End the old disk's SMART alert, whether it is missing or still in its slot."""
    serial = disk.identity.serial
    if not serial or serial == new_serial:
        return []
    reading = known_disk_file(serial)
    title = _("Forget the disk {serial} of {node}").format(serial=serial, node=disk.node)
    step = Step(title, disk.node, shell(_RETIRE, retired_disk_file(serial), reading), driver="nodes")
    return [as_bookkeeping(step.with_postconditions(files_deleted_postcondition(reading)))]


def too_small_error(node: str, device: SurveyedDevice, needed: int) -> InvalidInput:
    text = _("{disk} in {node} is too small: it has {size}, and the volumes need {needed}.")
    sizes = {"size": format_size(device.size), "needed": format_size(needed)}
    if sizes["size"] == sizes["needed"]:
        sizes = {"size": f"{device.size} B", "needed": f"{needed} B"}
    return InvalidInput(text.format(disk=device.path, node=node, **sizes), hint=_("Use a larger disk."), field="new")


def no_new_disk_error(disk: DataDisk) -> InvalidInput:
    text = _("{node} has no blank disk yet.").format(node=disk.node)
    return InvalidInput(text, hint=_("Put one in, in the old disk's slot or another one."), field="new")


def take_out_effect() -> str:
    return _(
        "Afterwards, swap the disk and use “Replace disk…” again. "
        "People can keep working, but some files have one copy fewer until the new disk is filled."
    )
