"""Check the names and sizes that users enter, and look up the objects that they name."""

import re

from nasclustergui.core import units
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.model import CephState, Pool

MEBIBYTE = 1 << 20
_NEW_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,95}")


def check_new_name(name: str, field: str = "name") -> None:
    """Raise InvalidInput unless the name is suitable for a new pool, image or snapshot."""
    if not name:
        raise InvalidInput(_("Enter a name."), field=field)
    if not _NEW_NAME.fullmatch(name):
        hint = _("Use up to 96 letters, digits, “_”, “.” and “-”, and do not start with “.” or “-”.")
        raise InvalidInput(_("“{name}” is not a valid name.").format(name=name), hint=hint, field=field)


def parse_bytes(text: str, field: str = "size") -> int:
    """Parse a size such as "10G" and round it up to whole MiB. Raises InvalidInput."""
    error = InvalidInput(_("Enter a size of at least 1 MiB with its unit, such as 500M or 1.5T."), field=field)
    try:
        size = units.parse_size(text)
    except ValueError:
        raise error from None
    if size < MEBIBYTE:
        raise error
    mebibytes = (size + MEBIBYTE - 1) // MEBIBYTE
    return mebibytes * MEBIBYTE


def parse_quota(text: str) -> int:
    """Like `parse_bytes`, but "" and "0" mean no quota."""
    return 0 if text.strip() in ("", "0") else parse_bytes(text, field="quota")


def format_exact_size(size: int) -> str:
    """Format bytes without rounding, such as "10G". Both rbd and `parse_bytes` accept the result."""
    for unit, factor in (("T", 1 << 40), ("G", 1 << 30), ("M", MEBIBYTE)):
        if size % factor == 0:
            return f"{size // factor}{unit}"
    return f"{size}B"


def check_range(value: float, low: float, high: float, *, label: str, field: str) -> None:
    if not low <= value <= high:
        text = _("{setting}: enter a value from {low} to {high}.")
        raise InvalidInput(text.format(setting=label, low=low, high=high), field=field)


def require_pool(state: CephState, name: str) -> Pool:
    pool = state.pool(name)
    if pool is None:
        raise NotFound(_("There is no pool “{pool}”.").format(pool=name), field="pool")
    if name.startswith("-"):
        raise InvalidInput(
            _("Ceph's tools would interpret the name “{pool}” as a command-line option.").format(pool=name),
            field="pool",
        )
    return pool


def check_not_full(pool: Pool) -> None:
    """Raise InvalidInput if the pool is full. Except for deletions, `rbd` would hang when it writes there."""
    if pool.is_full:
        hint = _("Raise its quota, add an OSD, or delete images permanently.")
        raise InvalidInput(_("Pool {pool} is full.").format(pool=pool.name), hint=hint, field="pool")


def require_image_list(state: CephState, pool: str) -> None:
    """Raise InvalidInput unless the pool's images are known, so that an unlisted image really does not exist."""
    if not state.images_loaded or pool in state.image_errors:
        text = _("The images of pool {pool} have not been read.").format(pool=pool)
        raise InvalidInput(text, hint=state.image_errors.get(pool, ""), field="pool")
