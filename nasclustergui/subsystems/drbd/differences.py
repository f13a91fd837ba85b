"""Protect the copies of a resource while they differ.

A verification only marks the blocks that differ. The next resync, whatever starts it, overwrites them with those of the
node that has newer data, usually the primary. That node may be the one with the damaged disk.
"""

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.drbd.model import Resource


def differences_title(resource: Resource) -> str:
    return _("The copies of DRBD resource {resource} differ").format(resource=resource.name)


def overwrite_text(resource: Resource) -> str:
    """Return a sentence on which copy the next resync would overwrite."""
    sources = _resync_sources(resource)
    if len(sources) != 1:
        return _("A reconnection can overwrite the differing blocks of either node, even if they are the correct ones.")
    targets = [replica.node for replica in resource.replicas_except(sources[0]) if not replica.is_diskless_client]
    text = _(
        "Any reconnection overwrites the differing blocks on {targets} with those of {node}, "
        "even if {node} has the damaged ones."
    )
    return text.format(targets=", ".join(targets), node=sources[0])


def _resync_sources(resource: Resource) -> list[str]:
    if any(volume.has_lost_disk for replica in resource.replicas for volume in replica.volumes):
        return [replica.node for replica in resource.replicas if replica.disks_report_up_to_date]
    if primaries := [replica.node for replica in resource.primaries if not replica.is_diskless_client]:
        return primaries
    return [
        replica.node
        for replica in resource.up_replicas
        if any(other.is_behind(replica) for other in resource.replicas_except(replica.node))
    ]


def repair_advice(resource: Resource) -> str:
    if resource.differing_bytes:
        return _("Repair the resource from the node with the correct data, and check the disks.")
    return _("Check the disks. If the copy that would be overwritten may be the correct one, back it up first.")


def refuse_differences(resource: Resource, *, error: type[NasError] = InvalidInput) -> None:
    if resource.has_differences:
        hint = join_sentences(overwrite_text(resource), repair_advice(resource))
        raise error(f"{differences_title(resource)}.", hint=hint)


def refuse_verifying(resource: Resource, *, error: type[NasError] = InvalidInput) -> None:
    if resource.is_verifying:
        text = _("{resource} is being verified.").format(resource=resource.name)
        raise error(text, hint=_("Wait for the result, or stop the verification."))


def promotion_text(node: str) -> str:
    text = _(
        "Applications will read the blocks as stored on {node}, "
        "and any reconnection overwrites those of its peers with them, even if they are damaged."
    )
    return text.format(node=node)
