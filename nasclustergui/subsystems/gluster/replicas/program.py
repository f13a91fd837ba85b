"""The program that verifies replicas on the nodes (resources/verify), and its installation."""

from __future__ import annotations

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import bundled_path, resource_text
from nasclustergui.machines.files import write_files_step
from nasclustergui.machines.units import UnitVerb, unit_step

DIRECTORY = "/usr/local/lib/nascluster-verify"
PORT = 60997
KEPT_DIRECTORY = ".glusterfs/nascluster-replaced"
_ENABLED_UNITS = ("nascluster-verify-agent.socket", "nascluster-verify.timer")
_SERVICES = ("nascluster-verify-agent@.service", "nascluster-verify.service", "nascluster-verify@.service")
_BACKUP_MODULES = ("__init__.py", "isolation.py")


def program_files() -> dict[str, str]:
    """Return the content of each file by its path on a node."""
    files = {f"{DIRECTORY}/nascluster-verify": resource_text("verify", "nascluster-verify")}
    own_modules = sorted(path.name for path in bundled_path("verify", "nascluster_verify").glob("*.py"))
    for folder, modules in (("verify", own_modules), ("backup", _BACKUP_MODULES)):
        package = f"nascluster_{folder}"
        files |= {f"{DIRECTORY}/{package}/{name}": resource_text(folder, package, name) for name in modules}
    return files | {f"/etc/systemd/system/{unit}": resource_text("verify", unit) for unit in _SERVICES + _ENABLED_UNITS}


def install_steps(node: str) -> tuple[Step, ...]:
    """Return the steps that install or update the program. They are safe to repeat."""
    return (
        write_files_step(node, _("Install the replica verification"), program_files()),
        unit_step(node, _("Enable the replica verification"), UnitVerb.ENABLE_AND_RESTART, *_ENABLED_UNITS),
    )


def set_command(verb: str, volume: str, set_index: int, *options: str, timeout: float | None = 180.0) -> Command:
    program = ("python3", "-ISBXutf8", f"{DIRECTORY}/nascluster-verify")
    return Command((*program, verb, f"{volume}:{set_index}", *options), timeout=timeout)


def set_unit(volume: str, set_index: int) -> str:
    return f"nascluster-verify@{volume}:{set_index}.service"
