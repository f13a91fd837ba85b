"""Find the units that a boot starts. An enabled unit is not among them if its target is disabled."""

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import Node, run_checked


def read_boot_units(node: Node, job: Job) -> list[str]:
    """Return the units that the boot's targets pull in, or none without systemd. Raises NasError."""
    argv = ("sh", "-c", resource_text("reboot", "boot_units.sh"))
    command = Command(argv, needs_root=False, include_in_recording=False, read_only=True)
    return sorted(set(run_checked(node, command, job).stdout.split()))
