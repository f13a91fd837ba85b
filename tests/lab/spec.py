"""The configuration of a lab. It is saved to disk for later commands."""

import dataclasses
import json
from dataclasses import dataclass, field
from pathlib import Path

from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.paths import MAX_NODES, LabError, LabPaths
from tests.lab.roots import NodeOS, default_os, parse_os, root_path

MIN_DISK_MB = 300  # mkfs.xfs refuses anything smaller
MAX_DISKS = 12
MAX_GUESTS = 4
ETCD_MEMBERS = 3
ADMIN_USER = "admin"
ADMIN_PASSWORD = "lab-admin"
ROOT_PASSWORD = "lab-root"  # on bare nodes only
ETCD_USER = "nasadmin"
ETCD_PASSWORD = "lab-nasadmin"
ETCD_ROOT_PASSWORD = "lab-root"


@dataclass(frozen=True)
class Spec:
    """The size and services of a lab.

    Attributes:
        disks, disk_mb: Number of brick disks per node, and the size of each (sparse files).
        memory_mb: Limit on what a node can write outside its bricks.
        gluster: Run glusterd. Without it, the nodes lack its programs.
        peer: Join the GlusterFS nodes into one pool.
        snap: Install a fake thin LVM so that snapshots work, since the kernel may lack a device mapper.
        georep: Keep gsyncd and allow root logins between nodes.
        joined: Number of nodes in the cluster (0 for all). The others are freshly installed machines: not in the
            profile, the pool or etcd, and with unknown names and host keys.
        agent: Let each joined node register itself in etcd.
        called: Prefix of the nodes' names in GlusterFS. With anything but "node", no node can resolve the profile's
            names.
        balancers: Number of nodes with HAProxy and keepalived. Backend servers run on all nodes.
        docker: Number of nodes that run dockerd.
        swarm: Join those into one swarm, with the first three as managers.
        k3s: Number of nodes that run Kubernetes in the layout of K3s.
        k3s_servers: How many of those are servers.
        consul: Number of nodes that run a Consul agent.
        consul_servers: The most servers among them.
        consul_acl: Deny requests without a token.
        consul_dc2: Run a second datacenter on the workstation.
        prometheus: Number of nodes that run Prometheus. The first is the central server.
        ceph: Number of nodes that run Ceph.
        osd_mb: Size of each node's sparse disk for Ceph.
        ceph_installed: Keep Ceph's programs on the nodes that do not run it.
        shares: Run Samba and CTDB on the joined nodes, with a volume, a share and a user. NFS-Ganesha is installed.
        shares_installed: Provide the same programs and volume, but configure nothing.
        rbd_stand_in: Install a stand-in for the kernel's RBD client, which failover volumes need.
            Bare nodes can then also install Ceph.
        failover_volume: Add the failover volume "fast". This implies Debian 13, Ceph on all nodes and the stand-in.
        shell: root's login shell, which every SSH command starts.
        os: What the nodes boot, a value of `roots.NodeOS`.
        bare: Boot freshly installed Debian 13 machines with a package repository, and without services or brick disks.
        blank_disks: Number of disks per node that hold nothing, each of `disk_mb`.
        authorized_key: Let the lab's key log in. Without it, only passwords work.
        storage_network: Connect the nodes by a second network.
        guests: Number of further nodes that are QEMU guests, with DRBD, LVM and rbd. With guests, `nodes` may be 0.
        guest_gluster: Run glusterd on the guests, outside the pool.
        guest_holders: Boot the guests with Debian 13, Ceph and Samba, so that they can hold failover volumes.
        whole_machine: In a bare lab, make the only guest a Debian 13 machine that boots from its own disk.
    """

    name: str
    nodes: int = 4
    disks: int = 3
    disk_mb: int = 1024
    memory_mb: int = 1024
    etcd: bool = True
    etcd_auth: bool = False
    gluster: bool = True
    peer: bool = True
    snap: bool = False
    georep: bool = False
    joined: int = 0
    agent: bool = True
    called: str = "node"
    balancers: int = 0
    docker: int = 0
    swarm: bool = False
    k3s: int = 0
    k3s_servers: int = 1
    consul: int = 0
    consul_servers: int = 3
    consul_acl: bool = True
    consul_dc2: bool = False
    prometheus: int = 0
    ceph: int = 0
    osd_mb: int = 10240
    ceph_installed: bool = False
    shares: bool = False
    shares_installed: bool = False
    rbd_stand_in: bool = False
    failover_volume: bool = False
    shell: str = "/bin/bash"
    os: str = field(default_factory=default_os)
    bare: bool = False
    blank_disks: int = 0
    authorized_key: bool = True
    storage_network: bool = False
    guests: int = 0
    guest_gluster: bool = False
    guest_holders: bool = False
    whole_machine: bool = False

    def __post_init__(self) -> None:
        parse_os(self.os)
        if self.failover_volume:
            if self.nodes < 3 or not (self.shares or self.shares_installed):
                raise LabError("--failover-volume requires three nodes, and --shares or --shares-installed")
            system = NodeOS.DEBIAN13 if self.os == NodeOS.HOST else self.os
            for name, value in {"os": system, "ceph": self.nodes, "rbd_stand_in": True}.items():
                object.__setattr__(self, name, value)
        if self.bare:
            if self.balancers or self.docker or self.prometheus or self.ceph or self.etcd_auth:
                raise LabError("--bare cannot be combined with options that set up a service")
            for name, value in {"disks": 0, "etcd": False, "agent": False, "peer": False}.items():
                object.__setattr__(self, name, value)
        if self.whole_machine:
            if not self.bare or self.guests > 1 or self.guest_gluster:
                raise LabError("--whole-machine requires --bare, and cannot be combined with other guests")
            object.__setattr__(self, "guests", 1)
        _check_range("blank-disks", self.blank_disks, 0, MAX_DISKS)
        _check_range("guests", self.guests, 0, MAX_GUESTS)
        _check_range("nodes", self.nodes, 0 if self.guests else 1, MAX_NODES)
        if not self.nodes:
            for name, value in {"disks": 0, "etcd": False}.items():
                object.__setattr__(self, name, value)
        _check_range("disks", self.disks, 0, MAX_DISKS)
        _check_range("disk-mb", self.disk_mb, MIN_DISK_MB, 1 << 20)
        _check_range("memory-mb", self.memory_mb, 256, 1 << 16)
        _check_range("joined", self.joined, 0, self.nodes)
        _check_range("balancers", self.balancers, 0, self.joined or self.nodes)
        _check_range("docker", self.docker, 0, self.nodes)
        _check_range("prometheus", self.prometheus, 0, self.nodes)
        _check_range("ceph", self.ceph, 0, self.nodes)
        _check_range("k3s", self.k3s, 0, self.nodes)
        _check_range("k3s-servers", self.k3s_servers, 1, self.k3s or 1)
        _check_range("consul", self.consul, 0, self.nodes)
        _check_range("consul-servers", self.consul_servers, 1, MAX_NODES)
        if (self.k3s or self.consul) and self.system is not NodeOS.HOST:
            raise LabError("--k3s and --consul require nodes that boot the host's system")
        if (self.shares or (self.shares_installed and self.gluster)) and (not self.disks or not self.peer):
            raise LabError("--shares requires a GlusterFS pool with disks")
        if self.swarm and not self.docker:
            raise LabError("--swarm requires --docker")
        if self.etcd_auth and not self.etcd:
            raise LabError("--etcd-auth cannot be used with --no-etcd")

    @property
    def paths(self) -> LabPaths:
        return LabPaths(self.name)

    @property
    def system(self) -> NodeOS:
        return NodeOS.BARE if self.bare else parse_os(self.os)

    @property
    def system_root(self) -> Path:
        """The read-only lower layer of every node's root file system."""
        return root_path(self.system)

    @property
    def numbers(self) -> range:
        """Numbers of the nodes that are namespaces."""
        return range(1, self.nodes + 1)

    @property
    def guest_numbers(self) -> range:
        """Numbers of the nodes that are QEMU guests."""
        return range(self.nodes + 1, self.nodes + self.guests + 1)

    @property
    def all_numbers(self) -> range:
        """Numbers of the nodes of both kinds."""
        return range(1, self.nodes + self.guests + 1)

    @property
    def profile_numbers(self) -> list[int]:
        """Numbers of the nodes in the application's profile."""
        return [*self.joined_numbers, *self.guest_numbers]

    @property
    def joined_numbers(self) -> range:
        """Numbers of the nodes that are in the cluster."""
        return range(1, (self.joined or self.nodes) + 1)

    @property
    def etcd_numbers(self) -> range:
        """Numbers of the nodes that are etcd members."""
        return range(1, min(ETCD_MEMBERS, self.joined or self.nodes) + 1) if self.etcd else range(0)

    @property
    def balancer_numbers(self) -> range:
        """Numbers of the nodes that run HAProxy."""
        return range(1, self.balancers + 1)

    @property
    def docker_numbers(self) -> range:
        """Numbers of the nodes that run Docker."""
        return range(1, self.docker + 1)

    @property
    def ceph_numbers(self) -> range:
        """Numbers of the nodes that run Ceph."""
        return range(1, self.ceph + 1)

    @property
    def k3s_numbers(self) -> range:
        """Numbers of the Kubernetes nodes."""
        return range(1, self.k3s + 1)

    @property
    def consul_numbers(self) -> range:
        """Numbers of the nodes that run a Consul agent."""
        return range(1, self.consul + 1)

    @property
    def consul_server_numbers(self) -> range:
        return self.consul_numbers[: self.consul_servers]

    def pool_name(self, n: int) -> str:
        """Return the name of node `n` in GlusterFS."""
        return f"{self.called}{n}"

    def credentials(self) -> dict[str, dict[str, str]]:
        """Return the lab's user names and passwords. They protect nothing and are the same in every lab."""
        known = {"ssh": {ADMIN_USER: ADMIN_PASSWORD}}
        if self.bare:
            known["ssh"]["root"] = ROOT_PASSWORD
        if self.etcd_auth:
            known["etcd"] = {ETCD_USER: ETCD_PASSWORD, "root": ETCD_ROOT_PASSWORD}
        if self.consul and self.consul_acl:
            known["consul"] = {"management": MANAGEMENT_TOKEN}
        return known

    def check_node(self, n: int) -> int:
        """Return `n`, or raise LabError when the lab has no such node."""
        _check_range("node", n, 1, self.nodes + self.guests)
        return n

    def save(self) -> None:
        self.paths.spec.write_text(json.dumps(dataclasses.asdict(self), indent=1) + "\n")

    @classmethod
    def load(cls, name: str) -> Spec:
        path = LabPaths(name).spec
        try:
            return cls(**json.loads(path.read_text()))
        except FileNotFoundError:
            raise LabError(f"no lab “{name}” is up (start one: python -m tests.lab up --name {name})") from None
        except (ValueError, TypeError) as error:
            raise LabError(f"{path} is damaged ({error}); python -m tests.lab down --name {name} removes it") from error


def _check_range(name: str, value: int, low: int, high: int) -> None:
    if not low <= value <= high:
        raise LabError(f"{name} must be between {low} and {high}, not {value}")
