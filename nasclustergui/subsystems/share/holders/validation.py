"""Refuse a failover volume that would not work, or that Ceph could not hold. All raise InvalidInput."""

import re
from collections.abc import Iterable

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_COPIES
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size, parse_size
from nasclustergui.subsystems.share.holders.facts import HolderFacts, PoolFacts

MIN_SIZE = 1 << 30
_MIB = 1 << 20
_DECIMAL_COMMA = re.compile(r",(?=\d\d?(?!\d))")  # Before three digits, it may separate thousands.
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,39}")


def parse_volume_size(text: str) -> int:
    """Return the bytes, rounded up to whole MiB."""
    if text.strip().startswith("+"):
        raise InvalidInput(_("Enter the whole size, not what is to be added."), field="size")
    hint = _("Enter at least 1GB, such as 500GB or 1.5TB.")
    try:
        size = parse_size(_DECIMAL_COMMA.sub(".", text))
    except ValueError:
        raise InvalidInput(_("This is not a valid size."), field="size", hint=hint) from None
    if size < MIN_SIZE:
        raise InvalidInput(_("This is too small for a volume."), field="size", hint=hint)
    return -(-size // _MIB) * _MIB


def validate_volume_name(name: str) -> None:
    if not name:
        raise InvalidInput(_("Enter a name."), field="name")
    if not _NAME.fullmatch(name):
        text = _("“{name}” cannot be the name of a volume.").format(name=printable(name))
        hint = _("Use up to 40 letters from A to Z, digits, hyphens and underscores.")
        raise InvalidInput(text, field="name", hint=hint)


def require_room(pool: PoolFacts, name: str, size: int) -> None:
    if len({disk.host for disk in pool.disks}) < FAILOVER_COPIES:
        hint = _("Add OSDs on the Ceph page, or with “ceph osd add”.")
        raise InvalidInput(_("A failover volume needs OSDs on three nodes."), hint=hint)
    room = pool.room_for(name)
    if size > room:
        text = _("Ceph has room for a volume of at most {size}.").format(size=format_size(room))
        hint = _("That allows for three copies and the other volumes. For more, add a disk to each node.")
        raise InvalidInput(text, field="size", hint=hint)


def failed_disk_error(nodes: Iterable[str]) -> InvalidInput:
    text = _("A disk of {nodes} is not working.").format(nodes=summarize_names(dict.fromkeys(nodes)))
    return InvalidInput(text, hint=_("Start the node or replace the disk first."))


def require_capable_holder(node: str, facts: HolderFacts) -> None:
    """Any CTDB node may get a volume's address."""
    if not facts.has_recent_system:
        text = _("Failover volumes need Debian 13 or later, but {node} runs {system}.")
        raise InvalidInput(text.format(node=node, system=facts.system))
    if facts.missing_drivers:
        text = _("The kernel of {node} lacks the module {name}.").format(node=node, name=facts.missing_drivers[0])
        raise InvalidInput(text, hint=_("Failover volumes need it on every share node."))
    if not facts.is_ceph_admin:
        text = _("{node} lacks this cluster's ceph.conf or admin keyring in /etc/ceph.").format(node=node)
        raise InvalidInput(text, hint=_("Failover volumes need Ceph on every share node. Add it to this one first."))
