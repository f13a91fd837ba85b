"""What must be observed on a node after a step. Only that node is asked, as a peer may be down."""

from abc import abstractmethod
from dataclasses import asdict, dataclass
from typing import ClassVar

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.drbd.config.model import ResourceConfig
from nasclustergui.subsystems.drbd.driver import describe_replica
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import ConnectionState, DiskState, Replica, ResourceRole
from nasclustergui.subsystems.drbd.read import read_snapshot


@dataclass(frozen=True)
class NodeCheck(Check[DrbdManager]):
    """A statement about a resource on one node. Its description is the `template`, formatted with the fields."""

    template: ClassVar[str]

    resource: str
    node: str


class ReplicaCheck(NodeCheck):
    """A statement about the running resource."""

    holds_if_down = False

    @abstractmethod
    def holds(self, replica: Replica) -> bool: ...

    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        replica = read_snapshot(manager.nodes[self.node], job).replicas.get(self.resource)
        if replica is None:
            return "" if self.holds_if_down else _("{resource} is down on {node}.").format(**asdict(self))
        return "" if self.holds(replica) else describe_replica(replica)


@dataclass(frozen=True)
class HasRole(ReplicaCheck, postcondition="role"):
    template = N_("{resource} has the role {role} on {node}")

    role: ResourceRole

    def holds(self, replica: Replica) -> bool:
        return replica.role is self.role


class IsUp(ReplicaCheck, postcondition="up"):
    template = N_("{resource} is up on {node}, with its disks attached")

    def holds(self, replica: Replica) -> bool:
        return not any(volume.has_lost_disk for volume in replica.volumes)


class IsDown(ReplicaCheck, postcondition="down"):
    template = N_("{resource} is down on {node}")
    holds_if_down = True

    def holds(self, replica: Replica) -> bool:
        return False


@dataclass(frozen=True)
class IsUnmounted(ReplicaCheck, postcondition="unmounted"):
    template = N_("{resource} is not mounted at {path} on {node}")

    path: str

    def holds(self, replica: Replica) -> bool:
        return all(mount.path != self.path for mount in replica.mounts)


class IsListening(ReplicaCheck, postcondition="listening"):
    template = N_("{node} accepts connections for {resource}")

    def holds(self, replica: Replica) -> bool:
        return any(peer.connection is not ConnectionState.STANDALONE for peer in replica.peers)


@stored_as(peer_count="count")
@dataclass(frozen=True)
class IsConnected(ReplicaCheck, postcondition="connected"):
    template = N_("{resource} is connected on {node}")

    peer_count: int

    def holds(self, replica: Replica) -> bool:
        return sum(peer.is_connected for peer in replica.peers) >= self.peer_count


class IsStandalone(ReplicaCheck, postcondition="standalone"):
    template = N_("{resource} is disconnected on {node}")

    def holds(self, replica: Replica) -> bool:
        return all(peer.connection is ConnectionState.STANDALONE for peer in replica.peers)


class IsPaused(ReplicaCheck, postcondition="paused"):
    template = N_("{node} has paused the resync of {resource}")

    def holds(self, replica: Replica) -> bool:
        return any(volume.is_paused_by_user for volume in replica.peer_volumes)


class IsResumed(ReplicaCheck, postcondition="resumed"):
    template = N_("{node} no longer pauses the resync of {resource}")

    def holds(self, replica: Replica) -> bool:
        return not any(volume.is_paused_by_user for volume in replica.peer_volumes)


class VerificationStopped(ReplicaCheck, postcondition="not-verifying"):
    template = N_("{resource} is no longer being verified on {node}")

    def holds(self, replica: Replica) -> bool:
        return not any(volume.replication.is_verifying for volume in replica.peer_volumes)


@dataclass(frozen=True)
class IsDetached(ReplicaCheck, postcondition="detached"):
    template = N_("{resource}/{volume} is diskless on {node}")

    volume: int

    def holds(self, replica: Replica) -> bool:
        return _has_disk_state(replica, self.volume, DiskState.DISKLESS)


@dataclass(frozen=True)
class ReceivesData(ReplicaCheck, postcondition="receives-data"):
    template = N_("{resource}/{volume} on {node} is being resynchronised or is up to date")

    volume: int

    def holds(self, replica: Replica) -> bool:
        if any(volume.number == self.volume and volume.replication.is_sync_target for volume in replica.peer_volumes):
            return True
        is_connected = any(peer.is_connected for peer in replica.peers)
        return is_connected and _has_disk_state(replica, self.volume, DiskState.UP_TO_DATE)


def _has_disk_state(replica: Replica, number: int, state: DiskState) -> bool:
    return any(volume.number == number and volume.disk_state is state for volume in replica.volumes)


@stored_as(old_bytes="bytes")
@dataclass(frozen=True)
class IsLarger(ReplicaCheck, postcondition="larger"):
    template = N_("{resource}/{volume} is larger than {size} on {node}")

    volume: int
    old_bytes: int
    size: str  # The old size as text

    def holds(self, replica: Replica) -> bool:
        return any(volume.number == self.volume and volume.size > self.old_bytes for volume in replica.volumes)


class ConfigCheck(NodeCheck):
    """A statement about the resource's configuration files."""

    holds_if_undefined = False

    @abstractmethod
    def holds(self, config: ResourceConfig) -> bool: ...

    def find_difference(self, manager: DrbdManager, step: Step, job: Job) -> str:
        config = read_snapshot(manager.nodes[self.node], job).node.config(self.resource)
        if config is None:
            missing = _("No valid configuration file on {node} defines {resource}.").format(**asdict(self))
            return "" if self.holds_if_undefined else missing
        if self.holds(config):
            return ""
        return _("{file} on {node} does not contain the change.").format(file=config.file, node=self.node)


class IsDefined(ConfigCheck, postcondition="defined"):
    template = N_("The configuration on {node} defines {resource}")

    def holds(self, config: ResourceConfig) -> bool:
        return True


class IsUndefined(ConfigCheck, postcondition="undefined"):
    template = N_("The configuration on {node} no longer defines {resource}")
    holds_if_undefined = True

    def holds(self, config: ResourceConfig) -> bool:
        return False


@dataclass(frozen=True)
class HasOption(ConfigCheck, postcondition="option"):
    template = N_("The configuration on {node} sets {option} to {value}")

    option: str
    value: str

    def holds(self, config: ResourceConfig) -> bool:
        return config.options.get(self.option) == self.value


@dataclass(frozen=True)
class HasDiskPath(ConfigCheck, postcondition="disk-path"):
    template = N_("The configuration on {node} sets {path} as the backing disk of {host}")

    host: str
    volume: int
    path: str

    def holds(self, config: ResourceConfig) -> bool:
        volumes = (host.volume(self.volume) for host in config.hosts if self.host in host.names)
        return any(volume and volume.disk == self.path for volume in volumes)


@dataclass(frozen=True)
class HasHost(ConfigCheck, postcondition="host"):
    template = N_("The configuration of {resource} on {node} has {host} at {endpoint}")

    host: str
    endpoint: str

    def holds(self, config: ResourceConfig) -> bool:
        return any(self.host in host.names and host.endpoint == self.endpoint for host in config.hosts)
