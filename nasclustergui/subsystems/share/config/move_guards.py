"""Keep new shares and exports away from the copy of a share that moves."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.move import ShareLocation, move_record
from nasclustergui.subsystems.share.model.state import ShareState


def refuse_copy_of_share(state: ShareState, volume: str, directory: str) -> None:
    """A pass would delete what clients put there, and an old copy must stay closed to them."""
    for share in state.shares:
        record = move_record(share)
        if record and record.copy.overlaps(ShareLocation(volume, directory)):
            text = _("Share {name} still has a copy in {location}").format(name=share.name, location=record.copy)
            hint = _("Delete that copy first, with “share move-delete-copy”.")
            raise InvalidInput(f"{text}.", hint=hint, field="directory")
