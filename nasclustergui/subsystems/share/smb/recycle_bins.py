"""Install the timer that empties recycle bins by age. It reads the ages from Samba's registry."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step, in_parallel
from nasclustergui.machines.programs.catalog import RECYCLE_BIN_CLEANER
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step

CLEANER_UNIT = "nascluster-recycle"
(CLEANER_FOLDER,) = RECYCLE_BIN_CLEANER.paths


def cleaner_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """Return the steps for these CTDB nodes. They are safe to repeat."""
    timer = f"{CLEANER_UNIT}.timer"
    title = _("Install the timer that empties recycle bins")
    steps = []
    for node in nodes:
        steps.append(replace(program_step(RECYCLE_BIN_CLEANER, node, title), driver_args=SHOW_STDIN))
        steps.append(
            unit_step(node, _("Start and enable {unit}").format(unit=timer), UnitVerb.ENABLE_AND_RESTART, timer)
        )
    return in_parallel(title, steps)
