"""What it means that today's permissions decide about previous versions."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.config.versions import has_unchecked_versions
from nasclustergui.subsystems.share.model.shares import SmbShare


def version_update_consequences(share: SmbShare) -> Iterator[Consequence]:
    if not has_unchecked_versions(share):
        return
    if share.uses_libgfapi:
        title = _("Share {name} loses its previous versions").format(name=share.name)
        yield Consequence(
            Severity.WARN, title, _("Previous versions need a mounted volume, but this share uses libgfapi.")
        )
    else:
        title = _("In the existing snapshots, users see only their own files and those that still exist")
        yield Consequence(Severity.INFO, title, _("You can still restore files from every snapshot."))
