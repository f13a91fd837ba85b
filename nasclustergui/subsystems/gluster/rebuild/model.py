"""The facts from which the return of a peer and its bricks is planned."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.machines.block_devices.bricks import BrickDirectory, BrickSearch
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.subsystem.rebuild import RebuildTarget
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, Volume
from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus


@dataclass(frozen=True)
class GlusterdIdentity:
    """The output of resources/gluster/identity.sh.

    Attributes:
        is_running: Whether glusterd runs and starts at boot.
        peers: The host names of each peer, by its UUID.
        relative_paths: The path of each brick within its file system, by the brick's name.
        tls_files: Those of the files for TLS that exist.
        served_paths: The directories of the running brick processes.
    """

    uuid: str = ""
    op_version: str = ""
    is_running: bool = False
    peers: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    volume_ids: frozenset[str] = frozenset()
    relative_paths: Mapping[str, str] = field(default_factory=dict)
    tls_files: frozenset[str] = frozenset()
    is_geo_replicating: bool = False
    served_paths: frozenset[str] = frozenset()


@dataclass(frozen=True)
class BrickSlot:
    """A place in a volume that the machine has to fill."""

    volume: Volume
    brick: Brick

    @property
    def partners(self) -> tuple[Brick, ...]:
        """The bricks of its set on other nodes."""
        brick_set = self.volume.brick_set_of(self.brick.name)
        return tuple(brick for brick in brick_set if brick.host_uuid != self.brick.host_uuid)


@dataclass(frozen=True)
class PeerRebuildFacts:
    """The pool and the machine.

    Attributes:
        former: The lost peer, or None if a replacement has already detached it.
        uuid: The one that the machine will have as a peer.
        members: The survivors that are in the pool, by node.
        references: The survivors' bricks, by name.
        in_place: The bricks that the machine has at the paths of the slots, by path.
        occupied_paths: Those of these paths that are not empty.
        outdated_paths: Those whose idle brick differs from its replicas.
    """

    target: RebuildTarget
    state: GlusterState
    former: Peer | None
    machine: GlusterdIdentity
    uuid: str
    members: Mapping[str, GlusterdIdentity]
    survey: DiskSurvey
    search: BrickSearch = field(default_factory=BrickSearch)
    references: Mapping[str, BrickDirectory] = field(default_factory=dict)
    in_place: Mapping[str, BrickDirectory] = field(default_factory=dict)
    occupied_paths: frozenset[str] = frozenset()
    outdated_paths: frozenset[str] = frozenset()
    schedules: tuple[ScheduleStatus, ...] = ()

    @property
    def node(self) -> str:
        return self.target.machine.name

    @property
    def command_node(self) -> str:
        """The survivor that runs the gluster commands."""
        return self.state.queried_node if self.state.queried_node in self.members else next(iter(self.members))

    @property
    def slots(self) -> tuple[BrickSlot, ...]:
        """The former peer's bricks, including those that an earlier run has given to the machine."""
        uuids = (self.machine.uuid, self.former.uuid) if self.former else (self.machine.uuid,)
        return tuple(
            BrickSlot(volume, brick)
            for volume in self.state.volumes
            for brick in volume.bricks
            if brick.host_uuid in uuids
        )

    def is_filled(self, slot: BrickSlot) -> bool:
        """Return whether the machine's glusterd already has this brick."""
        found = self.in_place.get(slot.brick.path)
        return slot.brick.host_uuid == self.machine.uuid and found is not None and found.volume_id == slot.volume.uuid
