"""Keep the directories' owners and modes when a volume gets its second set of bricks. No I/O.

With one set, GlusterFS does not record which set has a directory's valid attributes. Once there are two, a mounted
client "heals" the directories that it has in its cache to root and mode 000.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.attributes.plans import new_set_steps
from nasclustergui.subsystems.gluster.checks import VolumeStarted
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import gluster_step

_TIMEOUT = 24 * 3600.0  # seconds; it visits every directory


def needs_marked_directories(volume: Volume) -> bool:
    return len(volume.bricks) == volume.set_size and volume.status is VolumeStatus.STARTED


def mark_directories_steps(volume: Volume, node: str) -> Iterator[Step]:
    title = _("Protect the permissions of the directories in {volume}").format(volume=volume.name)
    if len(volume.brick_sets) > 1:  # A removed set takes its marks with it. Visiting the directories renews them.
        yield from (replace(step, title=title) for step in new_set_steps(volume, node))
    elif needs_marked_directories(volume):
        yield gluster_step(
            title,
            node,
            shell(load_script("gluster", "mark_directories.sh"), volume.name, timeout=_TIMEOUT),
            preconditions=[VolumeStarted(volume.name)],
            undo_text=_("Nothing to undo"),
            export_success_marker="",
        )


def mark_directories_consequences(volume: Volume) -> Iterator[Consequence]:
    if needs_marked_directories(volume):
        text = _(
            "Otherwise GlusterFS can reset their owner and mode when it gets a second set of bricks. "
            "Directories that clients create during this step may not be protected."
        )
        yield Consequence(Severity.INFO, _("All directories are marked first, which can take a long time"), text)
