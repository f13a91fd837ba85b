"""Read the volumes and peers from glusterd's files, which needs neither its lock nor its process."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path

from nascluster_verify.model import VerifyError

GLUSTERD_DIRECTORY = Path("/var/lib/glusterd")


@dataclass(frozen=True)
class Brick:
    """`client` is its name in the attributes that record pending heals, such as "data-client-0"."""

    host: str
    path: str
    peer: str
    client: str
    is_arbiter: bool = False

    @property
    def name(self) -> str:
        return f"{self.host}:{self.path}"


@dataclass(frozen=True)
class BrickSet:
    """A replica or disperse set. `settings` is the volume's `info` file, which includes its options."""

    volume: str
    index: int
    bricks: tuple[Brick, ...]
    settings: dict[str, str] = field(repr=False)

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


def read_volume_names() -> list[str]:
    return sorted(info.parent.name for info in GLUSTERD_DIRECTORY.glob("vols/*/info"))


def read_sets(volume: str) -> list[BrickSet]:
    """Return the sets of a volume. One without redundancy has none."""
    if volume not in read_volume_names():
        raise VerifyError(f"There is no volume {volume!r}.")
    directory = GLUSTERD_DIRECTORY / "vols" / volume
    settings = _read_settings(directory / "info")
    size = int(settings.get("disperse_count", 0)) or int(settings["replica_count"])
    has_arbiter = settings.get("arbiter_count", "0") != "0"
    bricks = []
    for number in range(int(settings["count"]) if size > 1 else 0):
        brick = _read_settings(directory / "bricks" / settings[f"brick-{number}"])
        is_arbiter = has_arbiter and number % size == size - 1
        bricks.append(Brick(brick["hostname"], brick["path"], brick["uuid"], brick["brick-id"], is_arbiter))
    starts = range(0, len(bricks), size)
    return [BrickSet(volume, start // size, tuple(bricks[start : start + size]), settings) for start in starts]


def find_set(name: str) -> BrickSet | None:
    volume = name.partition(":")[0]
    brick_sets = read_sets(volume) if volume in read_volume_names() else []
    return next((brick_set for brick_set in brick_sets if brick_set.name == name), None)


def read_set_volfile(brick_set: BrickSet) -> str:
    """Return a client's volfile that ends at a replica set. The client's own --volume-name has no effect."""
    file = GLUSTERD_DIRECTORY / "vols" / brick_set.volume / f"trusted-{brick_set.volume}.tcp-fuse.vol"
    blocks = {
        match[1]: match[0] for match in re.finditer(r"(?ms)^volume (\S+).*?^end-volume\n", file.read_text("utf-8"))
    }
    top = blocks[brick_set.translator]
    clients = top.partition(" subvolumes ")[2].partition("\n")[0].split()
    return "".join(blocks[client] for client in clients) + top


def is_local(brick: Brick) -> bool:
    return brick.peer == _read_settings(GLUSTERD_DIRECTORY / "glusterd.info")["UUID"]


def read_peer_hosts() -> list[str]:
    peers = map(_read_settings, GLUSTERD_DIRECTORY.glob("peers/*"))
    return [host for peer in peers for key, host in peer.items() if key.startswith("hostname")]


def _read_settings(path: Path) -> dict[str, str]:
    return dict(re.findall(r"^([^=\n]+)=(.*)$", path.read_text("utf-8", "surrogateescape"), re.MULTILINE))
