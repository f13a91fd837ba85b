"""Volumes with the results of a verification."""

from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.replicas.model import (
    EntryCopy,
    HealIndex,
    HealWatch,
    ReplicaDifference,
    ReplicaScan,
    ReplicaVerification,
    SetReport,
)
from nasclustergui.subsystems.gluster.replicas.replaced.model import CopyChange, RepairOrigin, ReplacedCopy
from tests.recorded.pools import volume

SCAN = ReplicaScan(started=1_798_000_000, content_since=0, entries=48_211, bytes_read=3 << 36)
_GOOD = EntryCopy(
    kind="file", gfid="95e0345b", owner="0:0", mode=0o644, size=81_920, checksum="3fa1c07e", modified=SCAN.started
)
_ZEROS = replace(_GOOD, checksum="0b2e77d1", is_blank=True)


def verified(**report: Any) -> Volume:
    return replace(volume(), verification=ReplicaVerification((replace(SetReport(last_scan=SCAN), **report),)))


def healed(watch: HealWatch = HealWatch.RUNNING, *, is_covered: bool = False, **report: Any) -> Volume:
    """Return a volume whose first brick has recorded a heal."""
    base = verified(**report)
    base = replace(base, bricks=tuple(replace(brick, heal_pending=0) for brick in base.bricks))
    indexes = [HealIndex(brick.name, watch=watch) for brick in base.bricks]
    indexes[0] = replace(indexes[0], stamp="1798000000.5", is_covered=is_covered)
    return replace(base, verification=replace(base.verification, heal_indexes=tuple(indexes)))


def _difference(path: str, *copies: EntryCopy, **verdict: tuple[int, ...]) -> ReplicaDifference:
    named = (replace(copy, brick=brick.name) for copy, brick in zip(copies, volume().bricks, strict=True))
    return ReplicaDifference(path, tuple(named), verdict, revision="r1")


DIFFERENCES = (
    _difference("/team/budget.ods", _GOOD, _GOOD, _ZEROS, content=(0, 1)),
    _difference("/team/new", EntryCopy(), EntryCopy(), replace(_GOOD, kind="directory", checksum=""), name=()),
    _difference("/team/new/caf\udce9.txt", EntryCopy(), EntryCopy(), _GOOD, name=()),
)

_REMOVED = ReplacedCopy(
    "a1", "/team/2019", volume().bricks[1].name, "batch/files/team/2019", "directory", time=SCAN.started, owner="0:0"
)
REPLACED_COPIES = (
    _REMOVED,
    replace(_REMOVED, id="a2", path="/team/2019/contract.pdf", kind="file", origin=RepairOrigin.AUTOMATIC),
    replace(_REMOVED, id="a3", path="/team", change=CopyChange.METADATA, is_complete=False),
)
