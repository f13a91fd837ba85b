"""Follow a CRUSH rule's steps to find how many OSDs a placement group gets.

CRUSH chooses buckets pseudo-randomly. Choosing the poorest and the richest ones gives the range of its results.
"""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.subsystems.ceph.crush_rule import ChoiceMode, CrushBlock, CrushPath, CrushRule


class Shortage(NamedTuple):
    """A bucket in which a step finds fewer buckets of a type than it asks for."""

    bucket: str
    device_class: str
    bucket_type: str
    wanted: int
    found: int


class MappingRange(NamedTuple):
    """The fewest and the most OSDs that a placement group can get. `shortages` explain the fewest."""

    fewest: int
    most: int
    shortages: tuple[Shortage, ...] = ()


class _Bucket(NamedTuple):
    name: str
    paths: Sequence[CrushPath]


def mapping_range(rule: CrushRule, pool_size: int, out_osds: frozenset[int]) -> MappingRange | None:
    """Return what the rule finds for a pool, or None if its steps are unknown or retry each other (MSR)."""
    modes = {choice.mode for block in rule.blocks for choice in block.choices}
    if not modes or ChoiceMode.MSR in modes:
        return None
    worst = _Mapper(pool_size, out_osds, prefers_richest=False)
    best = _Mapper(pool_size, out_osds, prefers_richest=True)
    counts = (worst.count_osds(rule), best.count_osds(rule))
    return MappingRange(fewest=min(counts), most=max(counts), shortages=tuple(worst.shortages))


class _Mapper:
    """Maps one placement group. Its result has a position for each copy, which is True if an OSD fills it."""

    def __init__(self, pool_size: int, out_osds: frozenset[int], *, prefers_richest: bool) -> None:
        self._pool_size = pool_size
        self._out_osds = out_osds
        self._prefers_richest = prefers_richest
        self.shortages: list[Shortage] = []

    def count_osds(self, rule: CrushRule) -> int:
        positions: list[bool] = []
        for block in rule.blocks:
            if len(positions) < self._pool_size:
                positions += self._descend(block, _Bucket(block.root, block.paths), 0, self.shortages)
        return sum(positions[: self._pool_size])

    def _descend(self, block: CrushBlock, start: _Bucket, first_level: int, shortages: list[Shortage]) -> list[bool]:
        parents = [start]
        positions = [self._has_osd(start)]
        for level, choice in enumerate(block.choices[first_level:], start=first_level):
            chosen: list[_Bucket] = []
            positions = []
            for parent in parents:
                wanted = min(choice.count_for(self._pool_size), self._pool_size - len(positions))
                found = self._candidates(block, parent, level)[:wanted]
                chosen += found
                positions += [self._has_osd(bucket) for bucket in found]
                if len(found) < wanted:
                    shortages.append(Shortage(parent.name, block.device_class, choice.bucket_type, wanted, len(found)))
                if choice.mode is ChoiceMode.INDEP:
                    positions += [False] * (wanted - len(found))
            parents = chosen
        return positions

    def _candidates(self, block: CrushBlock, parent: _Bucket, level: int) -> list[_Bucket]:
        """Return the buckets for a step, in order of preference. Only a step that reaches OSDs notices out ones."""
        paths_by_name: dict[str, list[CrushPath]] = {}
        for path in parent.paths:
            if level < len(path.buckets):
                paths_by_name.setdefault(path.buckets[level], []).append(path)
        buckets = [_Bucket(name, paths) for name, paths in paths_by_name.items()]
        if block.choices[level].reaches_osds:
            return [bucket for bucket in buckets if self._has_osd(bucket)]
        return sorted(
            buckets, key=lambda bucket: sum(self._descend(block, bucket, level + 1, [])), reverse=self._prefers_richest
        )

    def _has_osd(self, bucket: _Bucket) -> bool:
        return any(not path.osd_ids <= self._out_osds for path in bucket.paths)


def failure_domain(rule: CrushRule) -> str:
    """Return the widest type of bucket that never gets two copies, or "" if the rule guarantees none."""
    if rule.failure_domain:
        return rule.failure_domain
    types = set()
    seen: set[str] = set()
    for block in rule.blocks:
        if not block.choices:
            return ""
        level = max((level for level, choice in enumerate(block.choices) if choice.count != 1), default=0)
        buckets = {path.buckets[level] for path in block.paths if level < len(path.buckets)}
        if buckets & seen:  # Blocks choose independently of each other.
            return ""
        seen |= buckets
        types.add(block.choices[level].bucket_type)
    return types.pop() if len(types) == 1 else ""
