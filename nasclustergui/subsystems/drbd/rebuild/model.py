"""The facts from which a node's resources are restored."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.config_copy import ConfigFile
from nasclustergui.subsystems.drbd.config.model import HostConfig, ResourceConfig
from nasclustergui.subsystems.drbd.model import Replica, Resource
from nasclustergui.subsystems.drbd.parse import NodeSnapshot
from nasclustergui.subsystems.drbd.rebuild.metadata import DiskMetadata


@dataclass(frozen=True)
class LostReplica:
    """A resource as a surviving peer has it. `host` is the section for the lost node in the peer's `config`."""

    resource: Resource
    peer: NodeSnapshot
    config: ResourceConfig
    host: HostConfig

    @property
    def peer_replica(self) -> Replica:
        return self.resource.replica(self.peer.node.name)


@dataclass(frozen=True)
class DrbdRebuildFacts:
    """The machine, and the resources that it should have.

    Attributes:
        files: The peers' configuration files, by node and path.
        survey: The machine's disks, which are read only if the user has offered blank ones.
    """

    machine: NodeSnapshot
    replicas: tuple[LostReplica, ...]
    files: Mapping[str, Mapping[str, ConfigFile]]
    metadata: tuple[DiskMetadata, ...]
    survey: DiskSurvey
