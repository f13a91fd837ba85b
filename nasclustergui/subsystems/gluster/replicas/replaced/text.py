"""Describe replaced copies, for the window and the command line."""

from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.replicas.model import VerifyStatus
from nasclustergui.subsystems.gluster.replicas.program import KEPT_DIRECTORY
from nasclustergui.subsystems.gluster.replicas.replaced.model import CopyChange, RepairOrigin, ReplacedCopy


def change_text(copy: ReplacedCopy) -> str:
    if copy.origin is RepairOrigin.AUTOMATIC:
        return {
            CopyChange.REMOVED: _("Removed automatically"),
            CopyChange.REPLACED: _("Replaced automatically"),
            CopyChange.METADATA: _("Metadata replaced automatically"),
        }[copy.change]
    return {
        CopyChange.REMOVED: _("Removed by a repair"),
        CopyChange.REPLACED: _("Replaced by a repair"),
        CopyChange.METADATA: _("Metadata replaced by a repair"),
    }[copy.change]


def review_text(copy: ReplacedCopy) -> str:
    if copy.restored_as == copy.path:
        return _("Restored")
    if copy.restored_as:
        return _("Restored as {path}").format(path=printable(copy.restored_as))
    return _("Acknowledged") if copy.is_acknowledged else _("Not acknowledged")


def facts_text(copy: ReplacedCopy) -> str:
    facts = [format_size(copy.size)] if copy.kind == "file" and copy.is_complete else []
    if copy.kind == "directory":
        facts.append(_("Directory"))
    facts.append(_("owner {owner}, mode {mode}").format(owner=copy.owner, mode=f"{copy.mode:04o}"))
    return ", ".join(facts)


def kept_location(copy: ReplacedCopy) -> str:
    return printable(f"{copy.brick}/{KEPT_DIRECTORY}/{copy.file}")


def why_not_restorable(copy: ReplacedCopy) -> str:
    if copy.restored_as:
        return _("It has already been restored.")
    if copy.change is CopyChange.METADATA:
        return _("Only its owner, mode or attributes were replaced. Set them through a mount of the volume.")
    if not copy.is_complete or copy.kind == "special":
        return _("The kept copy is a shard, an arbiter's empty file or a special file.")
    return ""


def empty_list_text(volume: Volume) -> str:
    if volume.verification.status is VerifyStatus.UNKNOWN and volume.set_size > 1:
        return volume.verification.read_error or _("The reports of the verification have not been read.")
    return _("The nodes that are online list no copy that a repair has removed or replaced.")
