"""What the setup knows about the machines before it plans."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.cluster.administrators.model import KeyAdmission
from nasclustergui.cluster.power.ups.model import UpsExtension
from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.ceph.setup.model import CephSetupFacts
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.etcd.bootstrap.model import BootstrapFacts
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey
from nasclustergui.subsystems.logs.collect.model import LogCollectionState
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts

PROFILE_DRIVER = "profile-merge"
# On each node: one line for each `SetupPart` and each disk that is complete. Later runs leave these alone.
COMPLETED_FILE = "/var/lib/nascluster/setup-completed"


class SetupPart(StrEnum):
    """A part of the setup that can be chosen by itself. The values are stored in `COMPLETED_FILE`."""

    BASE = "base"  # names, time, etcd, heartbeat and the GlusterFS pool, if there is one
    VOLUME = "volume"
    VIRTUAL_IP = "virtual-ip"
    SWARM = "swarm"
    PROMETHEUS = "prometheus"
    NOTIFICATIONS = "notifications"  # the standby node
    DISK_MONITORING = "disk-monitoring"
    LOGS = "logs"
    SMB = "smb"  # with the first share
    FAILOVER_VOLUME = "failover-volume"  # with Ceph and clustered SMB


def chosen_parts(description: ClusterDescription, role: NodeRole) -> tuple[SetupPart, ...]:
    """Return the parts that concern a machine with this role."""
    services = description.services
    choices = {
        SetupPart.BASE: True,
        SetupPart.VOLUME: bool(services.volume) and role is not NodeRole.COMPUTE_ONLY,
        SetupPart.VIRTUAL_IP: bool(services.virtual_ip),
        SetupPart.SWARM: services.swarm,
        SetupPart.PROMETHEUS: services.prometheus,
        SetupPart.NOTIFICATIONS: services.notifications,
        SetupPart.DISK_MONITORING: services.disk_monitoring,
        SetupPart.LOGS: services.logs,
        SetupPart.SMB: bool(services.smb_addresses) and role is not NodeRole.COMPUTE_ONLY,
        SetupPart.FAILOVER_VOLUME: not description.uses_gluster and role is not NodeRole.COMPUTE_ONLY,
    }
    return tuple(part for part, is_chosen in choices.items() if is_chosen)


def disk_completion_entry(disk: str) -> str:
    """Return the line in `COMPLETED_FILE` for a disk, named as in the description."""
    return f"disk {disk}"


@dataclass(frozen=True)
class SystemFacts:
    """The output of resources/setup/facts.sh.

    Attributes:
        completed_entries: The lines of `COMPLETED_FILE`.
        hostnames: The current host name and the one for the next boot.
        etc_hosts_entries: The (address, name) pairs in /etc/hosts, in lower case.
        peer_uuids: The other members of its GlusterFS pool.
    """

    completed_entries: frozenset[str] = frozenset()
    hostnames: frozenset[str] = frozenset()
    etc_hosts_entries: frozenset[tuple[str, str]] = frozenset()
    installed_units: frozenset[str] = frozenset()
    enabled_units: frozenset[str] = frozenset()
    active_units: frozenset[str] = frozenset()
    gluster_uuid: str = ""
    peer_uuids: frozenset[str] = frozenset()
    volumes: frozenset[str] = frozenset()
    never_started_volumes: frozenset[str] = frozenset()
    requires_gluster_tls: bool = False
    lacks_needrestart_exclusions: bool = False

    def is_active_and_enabled(self, unit: str) -> bool:
        """Return whether the unit is running and starts at boot."""
        return unit in self.active_units and unit in self.enabled_units


@dataclass(frozen=True)
class SetupMachineFacts:
    """One machine. Without a storage network, `storage_address` equals `address`.

    Attributes:
        allow_lists: The entries of auth.allow, for each volume whose list the application manages.
    """

    description: MachineDescription
    chosen_parts: tuple[SetupPart, ...]
    address: str
    storage_address: str
    system: SystemFacts
    packages: PackageFacts
    firewall: FirewallFacts
    disk_survey: DiskSurvey
    allow_lists: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    @property
    def name(self) -> str:
        return self.description.name

    @property
    def is_manager(self) -> bool:
        return self.description.role is NodeRole.MANAGER

    @property
    def is_storage(self) -> bool:
        return self.description.role is not NodeRole.COMPUTE_ONLY

    @property
    def pending_parts(self) -> tuple[SetupPart, ...]:
        """The chosen parts that no run has completed on this machine."""
        return tuple(part for part in self.chosen_parts if part not in self.system.completed_entries)

    @property
    def pending_disks(self) -> tuple[str, ...]:
        return tuple(
            disk for disk in self.description.disks if disk_completion_entry(disk) not in self.system.completed_entries
        )


@dataclass(frozen=True)
class SetupFacts:
    """The input of `plan_setup`. The state of a service is None unless its part is pending on some machine.

    Attributes:
        existing_profile: The stored profile, or None for a new cluster.
        ssh_key_steps: The steps that install the user's SSH key on machines that needed the password.
        ceph_pool: The OSDs and images that exist already.
        joins_ceph: Whether new machines get access to Ceph although their disks become bricks.
    """

    description: ClusterDescription
    report: CheckReport
    machines: tuple[SetupMachineFacts, ...]
    existing_profile: Profile | None = None
    ssh_key_steps: tuple[Step, ...] = ()
    etcd: BootstrapFacts | None = None
    balancer: BalancerState | None = None
    docker: DockerState | None = None
    monitoring: MonitoringState | None = None
    logs: LogCollectionState | None = None
    smb: SmbSetupFacts | None = None
    ceph: CephSetupFacts | None = None
    ceph_pool: PoolFacts = field(default_factory=PoolFacts)
    ups: UpsExtension = field(default_factory=UpsExtension)
    administrator_keys: KeyAdmission = field(default_factory=KeyAdmission)
    gluster_tls: TlsSurvey = field(default_factory=TlsSurvey)
    joins_ceph: bool = False

    @property
    def storage_machines(self) -> tuple[SetupMachineFacts, ...]:
        return tuple(machine for machine in self.machines if machine.is_storage)

    @property
    def pool_member(self) -> SetupMachineFacts:
        """The machine that runs the gluster commands: one that is in the pool, or else the first."""
        return max(self.storage_machines, key=lambda machine: len(machine.system.peer_uuids))

    @property
    def cluster_exists(self) -> bool:
        return any(machine.system.completed_entries for machine in self.machines)

    @property
    def added_nodes(self) -> tuple[str, ...]:
        """The machines by which an existing cluster is extended."""
        new = self.machines_needing(SetupPart.BASE) if self.cluster_exists else ()
        return tuple(machine.name for machine in new)

    @property
    def needs_first_volume(self) -> bool:
        return len(self.machines_needing(SetupPart.VOLUME)) == len(self.storage_machines)

    @property
    def needs_first_share(self) -> bool:
        """Only the run that sets up clustered SMB creates it, so that a deleted share does not come back."""
        part = SetupPart.SMB if self.description.uses_gluster else SetupPart.FAILOVER_VOLUME
        is_new = len(self.machines_needing(part)) == len(self.storage_machines)
        return is_new and bool(self.description.services.share)

    @property
    def has_failover_volume(self) -> bool:
        """Whether an earlier run has completed it."""
        return any(SetupPart.FAILOVER_VOLUME in machine.system.completed_entries for machine in self.machines)

    @property
    def machines_needing_ceph(self) -> tuple[SetupMachineFacts, ...]:
        """The machines that join Ceph or get further OSDs."""
        if self.description.uses_gluster:
            return self.machines_needing(SetupPart.SMB) if self.joins_ceph else ()
        return tuple(
            machine
            for machine in self.storage_machines
            if SetupPart.FAILOVER_VOLUME in machine.pending_parts or machine.pending_disks
        )

    @property
    def uses_gluster_tls(self) -> bool:
        is_required = self.description.uses_gluster and self.pool_member.system.requires_gluster_tls
        return self.description.storage.tls or is_required

    @property
    def uses_round_trips(self) -> bool:
        """A new cluster gets round trips, and an existing one keeps its setting."""
        return not self.cluster_exists or (self.existing_profile is not None and self.existing_profile.round_trips)

    def machines_needing(self, part: SetupPart) -> tuple[SetupMachineFacts, ...]:
        """Return the machines on which the part is not complete."""
        return tuple(machine for machine in self.machines if part in machine.pending_parts)
