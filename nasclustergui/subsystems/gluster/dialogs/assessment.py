"""Assess a layout draft: the failures it tolerates, and warnings about it."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import IntEnum
from itertools import combinations

from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import format_node_sets
from nasclustergui.core.units import format_decimal, format_size
from nasclustergui.subsystems.gluster.dialogs.draft import BrickSetShape, LayoutDraft, SlotPosition
from nasclustergui.subsystems.gluster.model import Brick, VolumeType
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.safety import minimal_outage_node_sets

MAX_SIZE_RATIO = 1.10  # warn about unused space if disk sizes differ by more than this ratio


class FailureOutcome(IntEnum):
    """The result of a failure: data may be lost, the data is intact but inaccessible, or it stays accessible."""

    LOST = 0
    INACCESSIBLE = 1  # the data is intact, but clients cannot fully use it
    ACCESSIBLE = 2


@dataclass(frozen=True)
class LayoutNote:
    """A message with the theme state to show it in."""

    state: str
    text: str


def brick_set_outcome(shape: BrickSetShape, online_slots: list[int]) -> FailureOutcome:
    """Return what survives in a set if only the bricks in these slots are online."""
    data_slots = [slot for slot in online_slots if not shape.is_arbiter(slot)]
    if len(data_slots) < shape.data_brick_count:
        return FailureOutcome.LOST
    # with the default quorum settings
    access = brick_set_access(shape.as_volume(), [slot in online_slots for slot in range(shape.bricks_per_set)])
    return FailureOutcome.ACCESSIBLE if access is Access.FULL else FailureOutcome.INACCESSIBLE


def worst_outcome(draft: LayoutDraft, failure_count: int, failure_domain: str = "node") -> FailureOutcome | None:
    """Return the worst outcome of any `failure_count` node or rack failures, or None if no set is complete.

    Sets share no files and depend only on their own nodes, so the worst set determines the result.
    """
    outcomes: list[FailureOutcome] = []
    for set_index in draft.complete_set_indices():
        domains = [getattr(disk, failure_domain) for disk in draft.disks_in_set(set_index)]
        names = sorted(set(domains))
        outcomes.extend(
            brick_set_outcome(draft.shape, [slot for slot, name in enumerate(domains) if name not in failed])
            for failed in combinations(names, min(failure_count, len(names)))
        )
    return min(outcomes, default=None)


def critical_node_pairs_text(draft: LayoutDraft) -> str:
    """Name the node pairs whose joint failure would interrupt access, such as "node1 + node3".

    Return "" unless there are only one or two such pairs.
    """
    slots = [
        (slot, disk)
        for set_index in draft.complete_set_indices()
        for slot, disk in enumerate(draft.disks_in_set(set_index))
    ]
    volume = draft.shape.as_volume(
        tuple(Brick(d.node, path="", arbiter=draft.shape.is_arbiter(slot)) for slot, d in slots)
    )
    critical = minimal_outage_node_sets(volume)
    nodes = {disk.node for _slot, disk in slots}
    worth_naming = len(critical) in (1, 2) and len(nodes) > 2 and all(len(names) == 2 for names in critical)
    return format_node_sets(*critical) if worth_naming else ""


def has_racks(disks: list[Disk]) -> bool:
    """Return whether racks are relevant: every disk's rack is known and there are several."""
    racks = {disk.rack for disk in disks}
    return "" not in racks and len(racks) > 1


def brick_set_badge(draft: LayoutDraft, set_index: int) -> LayoutNote:
    """Return a set's badge: its fault tolerance, or how many disks it still needs."""
    shape = draft.shape
    members = draft.disks_in_set(set_index)
    missing = shape.bricks_per_set - len(members)
    if missing:
        text = ngettext("needs {n} disk", "needs {n} disks", missing)
        if members:
            text = ngettext("needs {n} more disk", "needs {n} more disks", missing)
        return LayoutNote("warn" if members else "info", text.format(n=missing))
    if shape.bricks_per_set == 1:
        return LayoutNote("warn", _("no redundancy"))
    nodes = [disk.node for disk in members]
    for node in dict.fromkeys(nodes):
        outcome = brick_set_outcome(shape, [slot for slot, name in enumerate(nodes) if name != node])
        if outcome is FailureOutcome.LOST:
            return LayoutNote("critical", _("data loss if {node} fails").format(node=node))
        if outcome is FailureOutcome.INACCESSIBLE:
            return LayoutNote("warn", _("no access without {node}").format(node=node))
    if shape.risks_split_brain:
        return LayoutNote("warn", _("2 replicas: risk of split-brain"))
    tolerated = shape.tolerated_failures(nodes)
    tolerance = ngettext("tolerates {n} failure", "tolerates {n} failures", tolerated).format(n=tolerated)
    return LayoutNote("ok", _("{where}, {tolerance}").format(where=_describe_spread(members), tolerance=tolerance))


def _describe_spread(members: list[Disk]) -> str:
    racks = {disk.rack for disk in members}
    if has_racks(members) and len(racks) == len(members):
        return ngettext("{n} rack", "{n} racks", len(racks)).format(n=len(racks))
    nodes = {disk.node for disk in members}
    return ngettext("{n} node", "{n} nodes", len(nodes)).format(n=len(nodes))


def drop_hint(draft: LayoutDraft, disk: Disk, position: SlotPosition) -> LayoutNote:
    """Return the text for the slot under a dragged disk: an invitation to drop it, a warning or a rejection."""
    reason = draft.rejection_reason(disk, position)
    if reason:
        return LayoutNote("critical", _("Not here: {reason}").format(reason=reason))
    members = draft.disks_in_set(position.set_index) if position.set_index < len(draft.sets) else []
    occupant = draft.disk_at(position)
    others = [member for member in members if member.key != disk.key and member is not occupant]
    nodes = {other.node for other in others}
    racks = {other.rack for other in others}
    if draft.shape.bricks_per_set > 1 and disk.node in nodes:
        return LayoutNote("warn", _("Second brick on {node}").format(node=disk.node))
    if occupant is not None and occupant.key != disk.key:
        text = _("Replace {node} {disk}") if draft.position_of(disk) is None else _("Swap with {node} {disk}")
        return LayoutNote("info", text.format(node=occupant.node, disk=occupant.label))
    if has_racks([*others, disk]) and disk.rack not in racks:
        n = len(racks)
        ordinal_hints = (_("Drop here: first rack"), _("Drop here: second rack"), _("Drop here: third rack"))
        numbered_hint = _("Drop here: rack {n}")
    else:
        n = len(nodes)
        ordinal_hints = (_("Drop here: first node"), _("Drop here: second node"), _("Drop here: third node"))
        numbered_hint = _("Drop here: node {n}")
    return LayoutNote("info", ordinal_hints[n] if n < len(ordinal_hints) else numbered_hint.format(n=n + 1))


def layout_warnings(draft: LayoutDraft) -> list[LayoutNote]:
    """Return all warnings about the draft, most severe first."""
    notes = [note for set_index in range(len(draft.sets)) for note in _brick_set_warnings(draft, set_index)]
    if draft.shape.risks_split_brain:
        text = _(
            "2 replicas can end up in split-brain if the nodes lose contact; an arbiter on a third node prevents this"
        )
        notes.append(LayoutNote("warn", text))
    is_power_of_two = draft.shape.data_brick_count.bit_count() == 1
    if draft.shape.type is VolumeType.DISPERSE and not is_power_of_two:
        notes.append(LayoutNote("info", _("Writes are fastest when the number of data bricks is 2, 4, 8 or 16")))
    for _position, disk in draft.assignments():
        name = {"disk": disk.label, "node": disk.node}
        if disk.warning:
            notes.append(LayoutNote("warn", _("{disk} in {node}: {warning}").format(warning=disk.warning, **name)))
        if disk.used_by_volumes:
            text = _("{disk} in {node} also hosts {volumes}, so its space and throughput are shared")
            notes.append(LayoutNote("info", text.format(volumes=", ".join(disk.used_by_volumes), **name)))
    if blank := sum(disk.is_blank for disk in draft.added_disks()):
        text = ngettext(
            "{n} blank disk is formatted and mounted first", "{n} blank disks are formatted and mounted first", blank
        )
        notes.append(LayoutNote("info", text.format(n=blank)))
    return sort_notes(notes)


def sort_notes(notes: list[LayoutNote]) -> list[LayoutNote]:
    order = ("critical", "warn", "info")
    return sorted(notes, key=lambda note: order.index(note.state))


def needs_force(draft: LayoutDraft) -> bool:
    """Return whether GlusterFS requires "force": two bricks of a set share a node, or one is on the system disk."""
    if any(disk.mount == "/" for _position, disk in draft.assignments()):
        return True
    nodes = [[disk.node for disk in draft.disks_in_set(n)] for n in range(len(draft.sets))]
    return draft.shape.bricks_per_set > 1 and any(len(set(names)) < len(names) for names in nodes)


def _brick_set_warnings(draft: LayoutDraft, set_index: int) -> Iterator[LayoutNote]:
    if draft.shape.bricks_per_set == 1:
        return
    nodes = [disk.node for disk in draft.disks_in_set(set_index)]
    name = draft.first_set_number + set_index
    for node in dict.fromkeys(nodes):
        if (n := nodes.count(node)) > 1:
            text = _("Set {set} has {n} bricks on {node}, so one failure takes them all offline")
            yield LayoutNote("warn", text.format(set=name, n=n, node=node))
    data_disks = [
        (i, d) for i, d in enumerate(draft.sets[set_index]) if d is not None and not draft.shape.is_arbiter(i)
    ]
    smallest = min((disk.free for _slot, disk in data_disks), default=0)
    text = _("{disk} in {node} has {free} free, but only {used} can be used in set {set}")
    for slot, disk in data_disks:
        if disk.free > smallest * MAX_SIZE_RATIO and not draft.holds_existing_brick(SlotPosition(set_index, slot)):
            sizes = {"free": format_size(disk.free), "used": format_size(smallest)}
            yield LayoutNote("warn", text.format(disk=disk.label, node=disk.node, set=name, **sizes))


def explain_shape(shape: BrickSetShape) -> str:
    """Explain in one line how this volume type stores files, what it tolerates and how much space it uses."""
    cost = format_decimal(
        shape.bricks_per_set / shape.data_brick_count, 0 if shape.bricks_per_set % shape.data_brick_count == 0 else 1
    )
    match shape.type:
        case VolumeType.DISTRIBUTE:
            return _("Each file is stored on one disk. If a disk fails, its files are lost. All disk space is usable.")
        case VolumeType.ARBITER:
            return _(
                "Each file is stored twice, and a third, small brick decides which replica is correct. "
                "Each set tolerates 1 failure. Uses 2 TiB of disk per 1 TiB of files."
            )
        case VolumeType.DISPERSE:
            return ngettext(
                (
                    "Each file is split into {data} data fragments plus {n} for parity. "
                    "Each set tolerates {n} failure. Uses {cost} TiB of disk per 1 TiB of files; "
                    "slower than replication."
                ),
                (
                    "Each file is split into {data} data fragments plus {n} for parity. "
                    "Each set tolerates {n} failures. Uses {cost} TiB of disk per 1 TiB of files; "
                    "slower than replication."
                ),
                shape.redundancy,
            ).format(data=shape.data_brick_count, n=shape.redundancy, cost=cost)
        case _ if shape.bricks_per_set == 2:
            return _("Each file is stored on 2 nodes. Uses 2 TiB of disk per 1 TiB of files.")
        case _:
            tolerated = shape.tolerated_failures()
            return ngettext(
                (
                    "Each file is stored on {copies} nodes. Each set tolerates {n} failure; "
                    "after {failures}, the data is intact but inaccessible. "
                    "Uses {copies} TiB of disk per 1 TiB of files."
                ),
                (
                    "Each file is stored on {copies} nodes. Each set tolerates {n} failures; "
                    "after {failures}, the data is intact but inaccessible. "
                    "Uses {copies} TiB of disk per 1 TiB of files."
                ),
                tolerated,
            ).format(copies=shape.bricks_per_set, n=tolerated, failures=tolerated + 1)
