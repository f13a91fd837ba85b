"""Labels and sentences that describe the quorum status, for the window, plans and the command line."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.quorum.model import BrickSetQuorum, ServerQuorum, SimulatedLoss
from nasclustergui.subsystems.gluster.quorum_rules import Access
from nasclustergui.subsystems.gluster.safety import Availability, VolumeImpact


def availability_label(impact: VolumeImpact) -> str:
    """Return a label of at most 16 characters for the volume's availability."""
    if impact.availability is Availability.FULL and impact.loses_unhealed_files:
        return _("Needs heal first")
    labels = {
        Availability.FULL: _("Available"),
        Availability.READ: _("Read-only"),
        Availability.PARTIAL: _("Partial outage"),
        Availability.NONE: _("Unavailable"),
    }
    return labels[impact.availability]


def availability_severity(impact: VolumeImpact) -> Severity:
    if impact.availability is Availability.FULL:
        return Severity.WARN if impact.loses_unhealed_files else Severity.OK
    return Severity.WARN if impact.availability is Availability.READ else Severity.CRITICAL


def availability_text(impact: VolumeImpact) -> str:
    """Describe in one or two sentences what clients would notice."""
    if impact.server_quorum_lost:
        return _("Too few peers: glusterd stops all bricks of the volume on the remaining nodes.")
    if impact.availability is Availability.NONE:
        return _("Nothing can be read or written.")
    if impact.availability is Availability.PARTIAL:
        unavailable = [brick_set.number for brick_set in impact.sets if brick_set.access is Access.NONE]
        text = ngettext(
            "Set {sets} becomes unavailable: its files are missing from directory listings, without any error.",
            "Sets {sets} become unavailable: their files are missing from directory listings, without any error.",
            len(unavailable),
        )
        return text.format(sets=", ".join(map(str, unavailable)))
    if impact.availability is Availability.READ:
        return _("Files can be read but not written.")
    if any(brick_set.needs_suspect_bricks for brick_set in impact.sets):
        return _("The volume stays available, but depends on suspect bricks.")
    if impact.loses_unhealed_files:
        n = sum(
            brick_set.heal_pending or 0
            for brick_set in impact.sets
            if brick_set.access > brick_set.unhealed_file_access
        )
        text = ngettext(
            "The volume stays available, but {n} entry pending heal is unavailable or stale.",
            "The volume stays available, but {n} entries pending heal are unavailable or stale.",
            n,
        )
        return text.format(n=format_count(n))
    if all(brick_set.up_count == brick_set.brick_count for brick_set in impact.sets):
        return _("All bricks of the volume are online.")
    redundant = any(brick_set.brick_count > 1 for brick_set in impact.sets)
    return (
        _("Stays readable and writable. Files written in the meantime must be healed afterwards.") if redundant else ""
    )


def brick_set_label(status: BrickSetQuorum) -> str:
    """Return a label of at most 16 characters for the status of a set."""
    if status.is_uncertain:
        return _("Unknown")
    if status.access is Access.NONE:
        return _("No quorum")
    if status.access is Access.READ:
        return _("Read-only")
    if status.unhealed_file_access < status.access:
        return _("Pending heal") if status.heal_pending else _("Suspect")
    return _("Writable")


def brick_set_severity(status: BrickSetQuorum) -> Severity:
    if status.is_uncertain:
        return Severity.UNKNOWN
    if status.access is Access.FULL:
        return Severity.WARN if status.unhealed_file_access < status.access else Severity.OK
    return Severity.WARN if status.access is Access.READ else Severity.CRITICAL


def brick_set_count_text(status: BrickSetQuorum) -> str:
    text = _("{up} of {n} online, {needed} required")
    if status.bricks_needed != status.needed_if_first_brick_up:
        text = _("{up} of {n} online, {needed} required, or {with_first} with the first brick")
    text = text.format(
        up=status.up_count,
        n=len(status.bricks),
        needed=status.bricks_needed,
        with_first=status.needed_if_first_brick_up,
    )
    if status.unknown_count:
        text += " " + _("({n} unknown)").format(n=status.unknown_count)
    return text


def server_rule_text(status: ServerQuorum) -> str:
    rule = _(
        "{required} of {n} peers must be connected ({ratio} %). "
        "All peers in the pool count, including those without bricks."
    )
    return rule.format(required=status.needed, n=status.peer_count, ratio=status.ratio or "51")


def server_label(status: ServerQuorum) -> str:
    """Return a label of at most 16 characters for the server quorum status."""
    if not status.enforced:
        return _("Disabled")
    if status.spare_peers < 0:
        return _("Lost")
    return pgettext("quorum", "Met") if status.spare_peers else _("Barely met")


def server_margin_text(status: ServerQuorum) -> str:
    if not status.enforced:
        return _("Bricks keep running regardless of how many peers are connected.")
    if status.spare_peers < 0:
        text = _("Connected peers: {n}. glusterd has stopped the bricks of this volume.")
        return text.format(n=format_count(status.connected_count))
    if not status.spare_peers:
        text = _("Connected peers: {n}. If one more fails, the volume stops.")
        return text.format(n=format_count(status.connected_count))
    text = _("Connected peers: {connected}, of which {n} can fail without losing quorum.")
    return text.format(connected=format_count(status.connected_count), n=format_count(status.spare_peers))


def loss_title(loss: SimulatedLoss) -> str:
    if loss.already_down:
        return _("{name} (already offline)").format(name=loss.name)
    return _("If {name} fails").format(name=loss.name)
