"""The program that verifies replicas on the nodes (resources/verify), and its installation."""

from collections.abc import Iterable

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.machines.programs.catalog import REPLICA_VERIFICATION
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step

(DIRECTORY,) = REPLICA_VERIFICATION.paths
PORT = 60997
KEPT_DIRECTORY = ".glusterfs/nascluster-replaced"
_ENABLED_UNITS = ("nascluster-verify-agent.socket", "nascluster-verify.timer")


def install_steps(node: str) -> tuple[Step, ...]:
    """Return the steps that install or update the program. They are safe to repeat."""
    return (
        program_step(REPLICA_VERIFICATION, node, _("Install the replica verification")),
        unit_step(node, _("Enable the replica verification"), UnitVerb.ENABLE_AND_RESTART, *_ENABLED_UNITS),
    )


def parallel_install_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    steps = (step for node in dict.fromkeys(nodes) for step in install_steps(node))
    return in_parallel(_("Install the replica verification"), steps)


def set_command(verb: str, volume: str, set_index: int, *options: str, timeout: float | None = 180.0) -> Command:
    program = ("python3", "-ISBXutf8", f"{DIRECTORY}/nascluster-verify")
    return Command((*program, verb, f"{volume}:{set_index}", *options), timeout=timeout)


def set_unit(volume: str, set_index: int) -> str:
    return f"nascluster-verify@{volume}:{set_index}.service"
