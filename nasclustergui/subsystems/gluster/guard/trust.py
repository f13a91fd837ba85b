"""What plans do about bricks that are suspect, or known to differ. No I/O."""

from collections.abc import Iterable, Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume


def require_trusted_bricks(volume: Volume) -> None:
    """Raise InvalidInput if GlusterFS, which copies a file from any brick of its set, could spread a damaged one."""
    if volume.set_size < 2:  # The only copy can get no worse.
        return
    if suspects := [brick.name for brick in volume.suspect_bricks]:
        text = _("Damaged files could replace good ones, because these bricks are suspect: {bricks}.")
        hint = _("Replace the bricks, or dismiss the warning about lost writes.")
        if volume.type in REPLICATED_TYPES:
            hint = _("Verify and repair the volume first.")
        raise InvalidInput(text.format(bricks=summarize_names(suspects)), hint=hint)
    if volume.verification.difference_count:
        text = _("Damaged files could replace good ones, because the bricks of {volume} differ.")
        raise InvalidInput(text.format(volume=volume.name), hint=_("Verify and repair the volume first."))


def suspect_source_consequences(sources: Iterable[Brick]) -> Iterator[Consequence]:
    """Warn in a plan that cannot wait for a verification."""
    if suspects := sorted({brick.name for brick in sources if brick.suspicion}):
        text = _("Writes may have been lost on {bricks}.").format(bricks=summarize_names(suspects))
        yield Consequence(Severity.WARN, _("Files are taken from suspect bricks"), text)
