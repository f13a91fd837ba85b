"""The replica and disperse sets of the volumes in glusterd's store."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from nascluster_node import glusterd
from nascluster_node.glusterd import StoredBrick

from nascluster_verify.model import VerifyError


@dataclass(frozen=True)
class BrickSet:
    """A replica or disperse set. `settings` is the volume's `info` file, which includes its options."""

    volume: str
    index: int
    bricks: tuple[StoredBrick, ...]
    settings: Mapping[str, str] = field(repr=False)

    @property
    def name(self) -> str:
        return f"{self.volume}:{self.index}"

    @property
    def unit(self) -> str:
        return f"nascluster-verify@{self.name}.service"

    @property
    def translator(self) -> str:
        """That of a replica set in the clients' volfile."""
        return f"{self.volume}-replicate-{self.index}"

    @property
    def brick_ids(self) -> list[str]:
        return [f"{brick.peer}:{brick.path}" for brick in self.bricks]

    @property
    def is_started(self) -> bool:
        return self.settings.get("status") == "1"

    @property
    def is_dispersed(self) -> bool:
        return self.settings.get("disperse_count", "0") != "0"

    @property
    def data_positions(self) -> list[int]:
        return [position for position, brick in enumerate(self.bricks) if not brick.is_arbiter]

    def is_enabled(self, option: str) -> bool:
        return self.settings.get(option, "").lower() in ("on", "yes", "true", "enable", "1")


def read_sets(volume: str) -> list[BrickSet]:
    """Return the sets of a volume. One without redundancy has none."""
    if volume not in glusterd.read_volume_names():
        raise VerifyError(f"There is no volume {volume!r}.")
    stored = glusterd.read_volume(volume)
    brick_sets = stored.brick_sets if stored.is_redundant else []
    return [BrickSet(volume, index, bricks, stored.settings) for index, bricks in enumerate(brick_sets)]


def find_set(name: str) -> BrickSet | None:
    volume = name.partition(":")[0]
    brick_sets = read_sets(volume) if volume in glusterd.read_volume_names() else []
    return next((brick_set for brick_set in brick_sets if brick_set.name == name), None)


def read_set_volfile(brick_set: BrickSet) -> str:
    """Return a client's volfile that ends at a replica set. The client's own --volume-name has no effect."""
    file = glusterd.client_volfile(brick_set.volume)
    blocks = {
        match[1]: match[0] for match in re.finditer(r"(?ms)^volume (\S+).*?^end-volume\n", file.read_text("utf-8"))
    }
    top = blocks[brick_set.translator]
    clients = top.partition(" subvolumes ")[2].partition("\n")[0].split()
    return "".join(blocks[client] for client in clients) + top


def is_local(brick: StoredBrick) -> bool:
    return brick.peer == glusterd.own_uuid()
