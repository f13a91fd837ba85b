"""The description of a cluster to be set up, as entered in the wizard or written in a TOML file."""

from dataclasses import dataclass, field

from nasclustergui.core.profile import Environment, NodeProfile, NodeRole, Profile, SshDefaults

RECOMMENDED_MANAGERS = 3


def default_role(manager_count: int) -> NodeRole:
    """Return the role of a further machine in a cluster that has this many managers so far."""
    return NodeRole.MANAGER if manager_count < RECOMMENDED_MANAGERS else NodeRole.WORKER


@dataclass(frozen=True)
class MachineDescription:
    """One machine of the cluster.

    Attributes:
        name: The node name, which also becomes the machine's host name. Lower case.
        host: How this workstation reaches it: an address, a host name or an alias from ~/.ssh/config.
        disks: The blank disks that become bricks or OSDs, each as a device path or a serial number.
        address: The IP address at which the other nodes reach it. If empty, the one that the SSH connection arrives at.
        fingerprint: The expected SSH host key, as "SHA256:…". If empty, the user confirms an unknown key.
        user: Overrides the cluster's SSH user, as `port` does the port.
        jump: A ProxyJump chain.
    """

    name: str
    host: str
    role: NodeRole = NodeRole.WORKER
    rack: str = ""
    disks: tuple[str, ...] = ()
    address: str = ""
    fingerprint: str = ""
    user: str = ""
    port: int = 0
    jump: str = ""

    @property
    def node_profile(self) -> NodeProfile:
        return NodeProfile(
            self.name, self.host, user=self.user, port=self.port, rack=self.rack, role=self.role.value, jump=self.jump
        )


@dataclass(frozen=True)
class StorageDescription:
    """How GlusterFS is set up.

    Attributes:
        network: A separate network for GlusterFS, such as "10.1.0.0/24", in which all machines have an address.
        thin_lvm: Put the bricks on thin LVM volumes, which snapshots need. None decides by the machines.
        client_networks: The IPv4 networks and addresses that may mount volumes besides the nodes. None admits all.
        snapshots: Schedule daily snapshots when the first volume is created on thin LVM.
        tls: Encrypt GlusterFS's connections. Machines that are added to a pool with TLS get it regardless.
    """

    network: str = ""
    thin_lvm: bool | None = None
    client_networks: tuple[str, ...] | None = None
    snapshots: bool = True
    tls: bool = False


@dataclass(frozen=True)
class ServicesDescription:
    """The optional services.

    Attributes:
        volume: The name of a first replica 3 volume, or "" for none.
        virtual_ip: The address of the web UI and API load balancers, such as "10.0.0.100/24", or "" for none.
        smb_addresses: The floating addresses of clustered SMB, which is not set up without any.
        share: The name of a first share with a recycle bin and previous versions, or "" for none.
        log_changes: Whether the first share logs who deletes or renames files.
        notifications: Whether a standby node runs Alertmanager too, so that the central node's failure is reported.
        disk_monitoring: Whether the nodes run the disks' self-tests and report failing disks to Prometheus.
        server_name: The NetBIOS name that clustered SMB gets when it is set up, or "" for the default.
    """

    volume: str = ""
    virtual_ip: str = ""
    swarm: bool = False
    prometheus: bool = False
    logs: bool = False
    smb_addresses: tuple[str, ...] = ()
    share: str = ""
    notifications: bool = False
    disk_monitoring: bool = False
    log_changes: bool = False
    server_name: str = ""


@dataclass(frozen=True)
class FailoverVolumeDescription:
    """A failover volume with clustered SMB, stored in Ceph on the machines' disks.

    Attributes:
        address: The floating address at which clients reach it.
        size: Such as "500GB". If empty, as much as Ceph can hold.
        keep_ceph_timeouts: Do not shorten Ceph's timeouts, even if its disks are fast.
    """

    name: str = ""
    address: str = ""
    size: str = ""
    keep_ceph_timeouts: bool = False


@dataclass(frozen=True)
class ClusterDescription:
    """Everything that the setup needs to know. It contains no secrets.

    Attributes:
        name: The name of the cluster and of its profile.
        time_servers: NTP servers. If empty, the distribution's defaults.
        failover_volume: If set, the cluster gets Ceph and this volume instead of GlusterFS.
    """

    name: str
    machines: tuple[MachineDescription, ...]
    environment: Environment = Environment.PROD
    location: str = ""
    time_servers: tuple[str, ...] = ()
    ssh: SshDefaults = field(default_factory=SshDefaults)
    storage: StorageDescription = field(default_factory=StorageDescription)
    services: ServicesDescription = field(default_factory=ServicesDescription)
    failover_volume: FailoverVolumeDescription | None = None

    @property
    def uses_gluster(self) -> bool:
        return self.failover_volume is None

    @property
    def smb_addresses(self) -> tuple[str, ...]:
        """The floating addresses of clustered SMB, with either kind of storage."""
        return (self.failover_volume.address,) if self.failover_volume else self.services.smb_addresses

    @property
    def managers(self) -> tuple[MachineDescription, ...]:
        return tuple(machine for machine in self.machines if machine.role is NodeRole.MANAGER)

    @property
    def storage_machines(self) -> tuple[MachineDescription, ...]:
        """The managers and workers, which form the GlusterFS pool or the Ceph cluster."""
        return tuple(machine for machine in self.machines if machine.role is not NodeRole.COMPUTE_ONLY)

    @property
    def ssh_only_profile(self) -> Profile:
        """A profile that reaches the machines over SSH and names no services."""
        nodes = tuple(machine.node_profile for machine in self.machines)
        return Profile(self.name, nodes, environment=self.environment, location=self.location, ssh=self.ssh)

    def machine(self, name: str) -> MachineDescription:
        return next(machine for machine in self.machines if machine.name == name)

    def runs_ceph_on(self, name: str) -> bool:
        return not self.uses_gluster and self.machine(name).role is not NodeRole.COMPUTE_ONLY
