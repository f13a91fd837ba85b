"""Find directories that a service needs at its start, but that will be gone after a reboot."""

from collections.abc import Sequence

from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node


def directories_lost_at_boot(node: Node, unit: str, directories: Sequence[str], job: Job) -> list[str]:
    """Return those on a tmpfs that neither tmpfiles.d, nor a unit, nor rc.local creates. Raises NasError."""
    command = shell(resource_text("reboot", "volatile_directories.sh"), unit, *directories).as_side_effect_free()
    return list(require_tagged_lines(node.name, node.run(command, job)).get("lost", ()))
