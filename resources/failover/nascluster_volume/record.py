"""What the nodes know together about a volume. It is one object in the pool, changed only by compare-and-swap."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import NamedTuple

from nascluster_volume.volume import FORMAT, VolumeError

MAX_FAILED_HOLDERS = 2


class Holder(NamedTuple):
    """One mapping of the image.

    Attributes:
        machine: Tells a node from a replacement of the same name.
        client: The address of its Ceph client, such as "192.0.2.11:0/1283949251".
    """

    node: str
    machine: str
    ctdb_number: int
    client: str


class Record(NamedTuple):
    """The shared state.

    Attributes:
        generation: Counts the claims. A node mounts only after its own claim has directly followed its fence.
        holder: The mapping that may have the file system mounted. Only a clean unmap clears it.
        seen_at: When the holder's agent last wrote, by its own clock.
        progress: Rises whenever the node with the address has shown that the volume is not stuck.
        successor: The node that waits for the holder to let go.
        rescuer: The node that has fetched the address because of a stall.
        fenced: The mappings that are blocklisted, or are to be. Each stays until its machine has seen it gone.
        failed_nodes: CTDB's numbers of the nodes on which the volume has stalled since it last worked for a while.
        size: The bytes to which the image is to grow before it is next mapped, or 0.
        retries: Counts the administrator's requests to try again at once.
    """

    generation: int = 0
    holder: Holder | None = None
    is_releasing: bool = False
    seen_at: float = 0.0
    progress: int = 0
    successor: str = ""
    rescuer: str = ""
    fenced: tuple[Holder, ...] = ()
    failed_nodes: tuple[int, ...] = ()
    size: int = 0
    retries: int = 0

    @property
    def is_given_up(self) -> bool:
        return len(self.failed_nodes) >= MAX_FAILED_HOLDERS

    def is_held_by(self, client: str) -> bool:
        return self.holder is not None and self.holder.client == client

    def with_holder_fenced(self) -> Record:
        if self.holder is None or self.holder in self.fenced:
            return self
        return self._replace(fenced=(*self.fenced, self.holder))

    def with_progress(self) -> Record:
        return self._replace(progress=self.progress + 1)


def encode_record(record: Record) -> bytes:
    return json.dumps({"format": FORMAT, **record._asdict()}).encode()


def decode_record(content: bytes) -> Record:
    try:
        fields = json.loads(content)
        if fields["format"] != FORMAT:
            raise VolumeError("The volume's record is from a later release.")
        record = Record(**{name: fields[name] for name in Record._fields if name in fields})
        return record._replace(
            holder=Holder(*record.holder) if record.holder else None,
            fenced=tuple(Holder(*entry) for entry in record.fenced),
            failed_nodes=tuple(record.failed_nodes),
        )
    except (ValueError, LookupError, TypeError) as error:
        raise VolumeError("The volume's record is damaged.") from error


def own_name() -> str:
    return os.uname().nodename


def own_machine() -> str:
    """Include the name, since cloned machines may share their ID."""
    return f"{Path('/etc/machine-id').read_text().strip()}-{own_name()}"
