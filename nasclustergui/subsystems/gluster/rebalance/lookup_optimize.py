"""Keeps files findable and intact when GlusterFS migrates them.

With cluster.lookup-optimize, each node marks a directory as balanced, and clients then look for a file only on the set
to which its name hashes. That mark can make a slower node write a different layout, and it is also set if a full brick
could not store a link file. See docs/design/gluster-facts.md.
"""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystems.gluster.checks import VolumeExists
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.plans.steps import gluster_step
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.rebalance.health import LOOKUP_OPTIMIZE, optimizes_lookups

_PARALLEL_READDIR = "performance.parallel-readdir"  # Its cache can keep the size and mode of a link file.


def safeguard_steps(volume: Volume, node: str) -> list[Step]:
    """Return the step that must precede a migration, if any. It has no undo, because moved files depend on it."""
    if not optimizes_lookups(volume):
        return []
    step = gluster_step(
        _("Turn off {option} for {volume}").format(option=LOOKUP_OPTIMIZE, volume=volume.name),
        node,
        set_option_command(volume.name, LOOKUP_OPTIMIZE, "off"),
        [VolumeExists(volume.name)],
        undo_text=_("Stays off"),
    )
    return [step.with_postconditions(option_is(volume.name, LOOKUP_OPTIMIZE, "off"))]


def safeguard_consequences(volume: Volume) -> Iterator[Consequence]:
    if is_on(volume.options.get(_PARALLEL_READDIR, "off")):
        title = _("With {option}, clients may see moved files as empty").format(option=_PARALLEL_READDIR)
        yield Consequence(Severity.WARN, title, _("Turn the option off first, or mount the volume again afterwards."))
    if not optimizes_lookups(volume):
        return
    title = _("{option} is turned off, and should stay off").format(option=LOOKUP_OPTIMIZE)
    text = _("With it, GlusterFS can hide or lose files that it migrates. Without it, creating files is slower.")
    yield Consequence(Severity.INFO, title, text)


def hidden_files_warning(volume: Volume) -> str:
    """Return what to add to the news that files could not be migrated, or "" if clients find them anyway."""
    if not optimizes_lookups(volume):
        return ""
    text = _("Clients may get “No such file or directory” for them until you turn off {option}.")
    return text.format(option=LOOKUP_OPTIMIZE)
