"""Data types for the scrub status and for the copies of a corrupted file."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.stored import stored_as

FREQUENCIES = ("hourly", "daily", "weekly", "biweekly", "monthly")
THROTTLES = ("lazy", "normal", "aggressive")
DEFAULT_SIGNING_SECONDS = 120  # seconds between the last write to a file and its signing
OPTION_AND_DEFAULT_BY_SETTING = {  # subcommand of `volume bitrot VOLUME` → (volume option, default value)
    "scrub-frequency": ("features.scrub-freq", "biweekly"),
    "scrub-throttle": ("features.scrub-throttle", "lazy"),
    "signing-time": ("features.expiry-time", str(DEFAULT_SIGNING_SECONDS)),
}


@dataclass(frozen=True)
class CorruptedFile:
    """A file that the scrubber marked as corrupted on one brick. `path` is relative to the volume, "" if unknown."""

    gfid: str
    brick: str
    path: str = ""

    @property
    def key(self) -> str:
        return f"{self.gfid}@{self.brick}"

    @property
    def display_name(self) -> str:
        return self.path or f"gfid:{self.gfid}"


@stored_as(
    corrupted_files="corrupted",
    last_run_seconds="seconds",
    error_count="errors",
    skipped_count="skipped",
    scrubbed_count="scrubbed",
)
@dataclass(frozen=True)
class NodeScrubStatus:
    """The scrub status of one node.

    Attributes:
        node: The name in the profile, or else gluster's name for the node.
        scrubbed_count: Number of files checked in the last run.
        skipped_count: Number of files skipped in the last run because they were open or not signed yet.
        error_count: Number of corrupted files, which gluster calls the error count.
        last_run_at: Unix time at which the last run ended, None before the first run.
        last_run_seconds: Duration of the last run.
    """

    node: str
    scrubbed_count: int
    skipped_count: int
    error_count: int
    last_run_at: float | None = None
    last_run_seconds: float = 0.0
    corrupted_files: tuple[CorruptedFile, ...] = ()


@dataclass(frozen=True)
class ScrubStatus:
    """The output of `volume bitrot VOLUME scrub status`. While `paused`, no new run is started."""

    running: bool
    paused: bool
    throttle: str
    frequency: str
    nodes: tuple[NodeScrubStatus, ...] = ()

    @property
    def corrupted_files(self) -> tuple[CorruptedFile, ...]:
        return tuple(entry for node in self.nodes for entry in node.corrupted_files)


class CopyIntegrity(StrEnum):
    VERIFIED = "proven"  # the content matches the checksum that was signed after the last write
    UNSIGNED = "unsigned"  # there is no signature to check the content against
    CORRUPT = "corrupt"  # marked by the scrubber, or the content does not match the signature
    MISSING = "missing"
    UNKNOWN = "unknown"  # the node could not be queried


@dataclass(frozen=True)
class FileCopy:
    """A file, or its fragment, on one brick.

    Attributes:
        size: In bytes, None if unknown.
        checksum: SHA-256 of the current content.
        signed_checksum: SHA-256 stored in the signature, "" if there is none.
        error: Why the integrity is unknown, if it is.
    """

    brick: str
    integrity: CopyIntegrity
    size: int | None = None
    checksum: str = ""
    signed_checksum: str = ""
    error: str = ""
