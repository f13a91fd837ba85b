"""A rule of the CRUSH map."""

from dataclasses import dataclass
from enum import StrEnum


class ChoiceMode(StrEnum):
    """What a step does if it finds too few buckets: close the gap, leave a hole, or retry the earlier steps."""

    FIRSTN = "firstn"
    INDEP = "indep"
    MSR = "msr"


@dataclass(frozen=True)
class CrushChoice:
    """A `choose` or `chooseleaf` step.

    Attributes:
        count: How many buckets it chooses below each one of the previous step. Up to 0, it is added to the pool's size.
        reaches_osds: Whether it ends at an OSD, as `chooseleaf` and the type "osd" do.
    """

    bucket_type: str
    count: int = 0
    mode: ChoiceMode = ChoiceMode.FIRSTN
    reaches_osds: bool = True

    def count_for(self, pool_size: int) -> int:
        return self.count if self.count > 0 else max(0, pool_size + self.count)


@dataclass(frozen=True)
class CrushPath:
    """The buckets that successive steps can choose, and the OSDs with a CRUSH weight in the last of them.

    It is shorter than the steps if its last bucket holds nothing for the next step.
    """

    buckets: tuple[str, ...]
    osd_ids: frozenset[int] = frozenset()


@dataclass(frozen=True)
class CrushBlock:
    """The steps from one `take` to its `emit`."""

    root: str
    device_class: str = ""
    choices: tuple[CrushChoice, ...] = ()
    paths: tuple[CrushPath, ...] = ()


@dataclass(frozen=True)
class CrushRule:
    """Where a CRUSH rule places copies.

    Attributes:
        root: The bucket that it starts from, followed by "~" and the device class if it has one.
        failure_domain: The type of the buckets that get one copy each, such as "host"; "" if that is not so simple.
        domains: The IDs of the OSDs with a CRUSH weight in each such bucket, or else those that each block reaches.
        blocks: Its steps. Recordings of earlier releases have none.
    """

    name: str
    root: str = ""
    failure_domain: str = ""
    domains: tuple[frozenset[int], ...] = ()
    blocks: tuple[CrushBlock, ...] = ()
