"""The state of a share's move. It is stored in the share's parameters, which Samba ignores."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.shares import MOVE_PARAMETER, SmbShare

_COPY_PARAMETER = "nascluster:copy"
_EXPORT_PARAMETER = "nascluster:moveexport"
FORMER_PARAMETER = "nascluster:former"  # The location before the last move. It outlasts the record.


class MoveStage(StrEnum):
    COPYING = "copying"  # The share works, and its copy is the new one.
    CLOSED = "closed"  # For the last pass
    SWITCHED = "switched"  # The share works on the new volume, but its export or backup has yet to follow.
    DONE = "done"
    CANCELLED = "cancelled"  # The copy is incomplete.
    DELETING = "deleting"


@dataclass(frozen=True)
class ShareLocation:
    """A directory of a volume. With "", it is all of the volume."""

    volume: str
    directory: str

    def __str__(self) -> str:
        return f"{self.volume}/{self.directory}".rstrip("/")

    def contains(self, other: ShareLocation) -> bool:
        return f"{other}/".startswith(f"{self}/")

    def overlaps(self, other: ShareLocation) -> bool:
        return self.contains(other) or other.contains(self)


@dataclass(frozen=True)
class MoveRecord:
    """`copy` is where the files are that clients do not use. `export` is one that the move must still create."""

    stage: MoveStage
    copy: ShareLocation
    export: NfsExport | None = None

    @property
    def is_under_way(self) -> bool:
        return self.stage in (MoveStage.COPYING, MoveStage.CLOSED)


@dataclass(frozen=True)
class ShareMove:
    """What all plans of one move have in common. `export` is the one that moves along, as it is at the source."""

    share: str
    source: ShareLocation
    target: ShareLocation
    export: NfsExport | None = None


def location_of(item: SmbShare | NfsExport) -> ShareLocation:
    return ShareLocation(item.volume, item.directory)


def move_record(share: SmbShare) -> MoveRecord | None:
    stage = share.parameters.get(MOVE_PARAMETER, "")
    volume, _slash, directory = share.parameters.get(_COPY_PARAMETER, "").partition("/")
    if stage not in set(MoveStage) or not volume:
        return None
    try:
        export = from_json_data(NfsExport, json.loads(share.parameters[_EXPORT_PARAMETER]))
    except ValueError, LookupError, TypeError, AttributeError:
        export = None
    return MoveRecord(MoveStage(stage), ShareLocation(volume, directory), export)


def former_location(share: SmbShare) -> ShareLocation | None:
    volume, _slash, directory = share.parameters.get(FORMER_PARAMETER, "").partition("/")
    return ShareLocation(volume, directory) if volume else None


def with_record(parameters: Mapping[str, str], record: MoveRecord | None) -> dict[str, str]:
    """Return the parameters with this record instead of their own. The share is closed or opened accordingly."""
    own = {MOVE_PARAMETER, _COPY_PARAMETER, _EXPORT_PARAMETER}
    if parameters.get(MOVE_PARAMETER) == MoveStage.CLOSED:
        own.add("available")
    changed = {name: value for name, value in parameters.items() if name not in own}
    if record is None:
        return changed
    changed[MOVE_PARAMETER] = record.stage.value
    changed[_COPY_PARAMETER] = f"{record.copy.volume}/{record.copy.directory}"
    if record.export:
        changed[_EXPORT_PARAMETER] = json.dumps(to_json_data(record.export), separators=(",", ":"))
    if record.stage is MoveStage.CLOSED:
        changed["available"] = "no"
    return changed
