"""Data types for options: value, default, whether they are set explicitly, and gluster's help text."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

POOL_SCOPE = "all"  # gluster's name for the scope of pool-wide options

# Set by gluster when it creates a volume. Resetting all options keeps them, so that the result matches a new volume.
CREATION_DEFAULTS: Mapping[str, frozenset[str]] = {
    "cluster.granular-entry-heal": frozenset({"on"}),
    "performance.client-io-threads": frozenset({"off"}),
    "storage.fips-mode-rchecksum": frozenset({"on"}),
    "transport.address-family": frozenset({"inet", "inet6"}),
    "nfs.disable": frozenset({"on"}),
}

# `volume reset` reports success for these but changes nothing (measured with 10.3).
NEVER_RESET_OPTIONS = frozenset({"nfs.disable", "storage.fips-mode-rchecksum", "transport.address-family"})

# Options that `volume set` and `volume reset` reject, each with the dedicated command to use instead.
DEDICATED_COMMANDS: Mapping[str, str] = {
    "features.quota": "volume quota NAME enable|disable",
    "features.inode-quota": "volume quota NAME enable|disable",
    "features.bitrot": "volume bitrot NAME enable|disable",
    "features.scrub": "volume bitrot NAME scrub pause|resume",
    "features.scrub-freq": "volume bitrot NAME scrub-frequency …",
    "features.scrub-throttle": "volume bitrot NAME scrub-throttle …",
    "cluster.granular-entry-heal": "volume heal NAME granular-entry-heal enable|disable",
}

OP_VERSION_OPTION = "cluster.op-version"
MAX_OP_VERSION_OPTION = "cluster.max-op-version"


@dataclass(frozen=True)
class VolumeOption:
    """One option of a volume or of the pool.

    Attributes:
        name: For example "performance.cache-size".
        value: The effective value, "" if gluster shows none.
        default: The value after a reset, None if unknown.
        is_set: Whether the value was set explicitly. If so, it is kept even if a new version changes the default.
        description: Gluster's help text, "" if there is none.
    """

    name: str
    value: str = ""
    default: str | None = None
    is_set: bool = False
    description: str = ""

    @property
    def group(self) -> str:
        """The part of the name before the dot, such as "performance"."""
        return self.name.partition(".")[0]

    @property
    def is_user_defined(self) -> bool:
        """Whether this is a free-form option that gluster only stores. It cannot be reset individually."""
        return self.name.startswith("user.")

    def matches(self, text: str) -> bool:
        """Return whether every word occurs in the name, the value or the help text."""
        haystack = f"{self.name} {self.value} {self.description}".casefold()
        return all(word in haystack for word in text.casefold().split())


@dataclass(frozen=True)
class OptionSet:
    """All options of one scope.

    Attributes:
        scope: A volume name, or POOL.
        read_at: Unix time.
    """

    scope: str
    by_name: Mapping[str, VolumeOption] = field(default_factory=dict)
    read_at: float = 0.0

    def __iter__(self) -> Iterator[VolumeOption]:
        return iter(self.by_name.values())

    def get(self, name: str) -> VolumeOption | None:
        return self.by_name.get(name)

    def full_names(self, name: str) -> tuple[str, ...]:
        """Return the full names that a short name may stand for.

        Gluster accepts "cache-size" for "performance.cache-size".
        """
        if "." in name or name in self.by_name:
            return (name,)
        return tuple(sorted(full for full in self.by_name if full.partition(".")[2] == name))


@dataclass(frozen=True)
class OptionGroup:
    """Option values for a workload, from gluster's group files or from the built-in list.

    Attributes:
        id: The name on the command line, such as "virt".
        source: Where the values come from, for display.
        values: In the order of the group file.
    """

    id: str
    title: str
    source: str
    values: Mapping[str, str] = field(default_factory=dict)
