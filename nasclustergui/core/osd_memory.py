"""How much memory each OSD of a node may aim at (`osd_memory_target`). All sizes are in bytes."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size

DEFAULT_TARGET = 4 << 30  # Ceph's own. More memory serves the clients better as the node's file cache.
MIN_TARGET = 1920 << 20  # Ceph advises against less than 2 GB.
_SYSTEM_MEMORY = 3 << 30  # For Debian, Samba, and Ceph's monitor and manager
_OVERSHOOT = 1.2  # An OSD can exceed its target, above all during a recovery.
_UNIT = 128 << 20


def memory_target(memory: int, osd_count: int) -> int:
    """Return the target, which is never below `MIN_TARGET`. A `memory` of 0 is unknown."""
    if not memory or not osd_count:
        return DEFAULT_TARGET
    share = int((memory - _SYSTEM_MEMORY) / osd_count / _OVERSHOOT) // _UNIT * _UNIT
    return max(MIN_TARGET, min(share, DEFAULT_TARGET))


def required_memory(osd_count: int) -> int:
    return _SYSTEM_MEMORY + int(osd_count * MIN_TARGET * _OVERSHOOT)


def lacks_memory(memory: int, osd_count: int) -> bool:
    return bool(memory and osd_count) and memory < required_memory(osd_count)


def memory_shortage_text(node: str, memory: int, osd_count: int) -> str:
    text = ngettext(
        "{node} has {memory} of memory, but needs {needed} for {n} disk in Ceph.",
        "{node} has {memory} of memory, but needs {needed} for {n} disks in Ceph.",
        osd_count,
    )
    return text.format(
        node=node, memory=format_size(memory), needed=format_size(required_memory(osd_count)), n=osd_count
    )


def memory_advice() -> str:
    text = _("Add memory, or use fewer and larger disks. The system needs {system}, and each disk {disk}.")
    return text.format(system=format_size(_SYSTEM_MEMORY), disk=format_size(MIN_TARGET * _OVERSHOOT))
