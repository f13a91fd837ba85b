"""The code on the nodes that measures and empties recycle bins."""

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step, in_parallel
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.programs.catalog import RECYCLE_BIN_CLEANER
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.config.parameters import RECYCLE_DAYS
from nasclustergui.subsystems.share.config.recycle_bins import has_own_bins
from nasclustergui.subsystems.share.model.shares import SmbShare

CLEANER_UNIT = "nascluster-recycle"


def cleaner_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """Install the timer that empties the bins by the ages in Samba's registry. The steps are safe to repeat."""
    timer = f"{CLEANER_UNIT}.timer"
    title = _("Install the timer that empties recycle bins")
    steps = []
    for node in nodes:
        steps.append(replace(program_step(RECYCLE_BIN_CLEANER, node, title), driver_args=SHOW_STDIN))
        steps.append(
            unit_step(node, _("Start and enable {unit}").format(unit=timer), UnitVerb.ENABLE_AND_RESTART, timer)
        )
    return in_parallel(title, steps)


def cleaner_steps_for(shares: Iterable[SmbShare], nodes: Iterable[str]) -> tuple[Step, ...]:
    """Install the timer on CTDB nodes if one of these shares has an age for its bins."""
    return cleaner_steps(nodes) if any(RECYCLE_DAYS in share.parameters for share in shares) else ()


def can_reach_bins(share: SmbShare) -> bool:
    """Return whether any bins that the share has are where `bin_contents.py` looks for them."""
    is_foreign = "recycle" in share.vfs_modules and not has_own_bins(share)
    return bool(share.volume) and not (is_foreign or share.uses_libgfapi or "%" in share.path)


def measure_bins_argv(shares: Iterable[SmbShare], seconds: float) -> tuple[str, ...]:
    return _bin_contents_argv("measure", f"{seconds:g}", *(word for share in shares for word in _location(share)))


def empty_bins_command(share: SmbShare, mount_point: str) -> Command:
    return Command(_bin_contents_argv("empty", *_location(share), mount_point), timeout=None)


def _location(share: SmbShare) -> tuple[str, str]:
    return "1" if share.has_user_directories else "0", share.path


def _bin_contents_argv(*arguments: str) -> tuple[str, ...]:
    return "python3", "-ISc", resource_text("share", "bin_contents.py"), *arguments
