"""Key histories, and comparisons of a prefix at two revisions."""

from dataclasses import dataclass

from nasclustergui.core.stored import stored_as
from nasclustergui.keyvalue.prefixes.model import (
    KeyDifference,
)
from nasclustergui.remote.keyvalue.types import Keyed


@stored_as(generation="life")
@dataclass(frozen=True, slots=True)
class KeyVersion:
    """One version of a key, valid from `revision` onwards."""

    revision: int  # the store revision of this change
    value: bytes | None  # None for a deletion
    number: int  # 1 for the initial value, 0 for a deletion
    generation: int  # 1 for the latest generation of the key; each deletion ends one
    lease: int = 0  # 0 for none

    @property
    def deleted(self) -> bool:
        return self.value is None


@stored_as(compact_revision="compacted", has_older_versions="more")
@dataclass(frozen=True)
class KeyHistory(Keyed):
    """The versions of a key that etcd still has."""

    key: bytes
    versions: tuple[KeyVersion, ...]  # newest first
    revision: int  # the store revision at the time of reading
    # the oldest available revision if earlier ones were compacted; 0 if the history is complete
    compact_revision: int = 0
    has_older_versions: bool = False  # older versions exist but were not read

    @property
    def exists(self) -> bool:
        return bool(self.versions) and not self.versions[0].deleted

    @property
    def current(self) -> KeyVersion | None:
        """The current version, or None if the key does not exist."""
        return self.versions[0] if self.exists else None

    def version_at(self, revision: int) -> KeyVersion | None:
        """Return the version at a store revision, or None if it predates the known history."""
        return next((version for version in self.versions if version.revision <= revision), None)

    def version_before(self, version: KeyVersion) -> KeyVersion | None:
        """Return the version that the given one replaced."""
        index = self.versions.index(version)
        return self.versions[index + 1] if index + 1 < len(self.versions) else None


@dataclass(frozen=True)
class PrefixComparison:
    """The differences of a prefix between revisions `from_revision` and `to_revision`.

    Attributes:
        is_current: Whether `to_revision` is the current revision.
        unchanged_count: The number of keys that are equal.
    """

    prefix: bytes
    from_revision: int
    to_revision: int
    is_current: bool
    differences: tuple[KeyDifference, ...]
    unchanged_count: int
