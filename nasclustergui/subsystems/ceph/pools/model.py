"""The settings with which a pool is created or changed."""

from dataclasses import dataclass
from enum import StrEnum

MIN_REPLICAS = 2
MAX_REPLICAS = 10
MAX_CHUNKS = 32
MAX_PG_COUNT = 32768
APPLICATIONS = ("rbd", "cephfs", "rgw")


class FailureDomain(StrEnum):
    HOST = "host"
    RACK = "rack"
    OSD = "osd"


@dataclass(frozen=True)
class ErasureCoding:
    data_chunks: int
    coding_chunks: int
    failure_domain: FailureDomain = FailureDomain.HOST

    @property
    def profile_name(self) -> str:
        return f"ec-{self.data_chunks}-{self.coding_chunks}-{self.failure_domain}"


@dataclass(frozen=True)
class PoolSpec:
    """A new pool. It is replicated unless it has `erasure_coding`, and autoscaled unless it has a `pg_count`.

    Beside failover volumes it gets a quota, unless it `is_for_metadata` of CephFS, which could not even delete then.
    """

    name: str
    replicas: int = 3
    erasure_coding: ErasureCoding | None = None
    pg_count: int | None = None
    application: str = "rbd"
    is_for_metadata: bool = False

    @property
    def size(self) -> int:
        coding = self.erasure_coding
        return coding.data_chunks + coding.coding_chunks if coding else self.replicas


@dataclass(frozen=True)
class PoolChanges:
    """New settings for a pool. None keeps a setting, and a quota of 0 removes it."""

    size: int | None = None
    min_size: int | None = None
    quota_bytes: int | None = None
    quota_objects: int | None = None


def default_min_size(replicas: int) -> int:
    """Return the min_size that Ceph gives a replicated pool."""
    return replicas - replicas // 2
