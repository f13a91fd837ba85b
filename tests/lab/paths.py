"""The names and paths of everything that a lab creates on the host, derived from the lab's name alone.

Since nothing has to be stored, ``down`` finds all of it even if ``up`` was killed early.
"""

import os
import re
from dataclasses import dataclass
from pathlib import Path

BASE = Path("/var/tmp/nasclustergui-lab")
SCRIPTS = Path(__file__).parent / "scripts"
NETNS_DIR = Path("/run/netns")
CGROUP_ROOT = Path("/sys/fs/cgroup")
SUBNET = "10.77.0"
STORAGE_SUBNET = "10.78.0"
HUB_ADDRESS = f"{SUBNET}.1"
PREFIX_LENGTH = 24
MAX_NODES = 32
MARK_VARIABLE = "NAS_LAB_MARK"  # in the environment of every process that the lab starts
NAME_VARIABLE = "NAS_LAB"
DEFAULT_NAME = "lab"

# No dots: namespace and cgroup names are joined with dots, so that lab "a" never matches lab "a-1".
_NAME = re.compile(r"[a-z0-9](?:[a-z0-9-]{0,22}[a-z0-9])?")


class LabError(Exception):
    """A problem with the lab, with a message that tells the user what to do."""


def check_name(name: str) -> str:
    """Return `name`, or raise LabError if it can't be used in file, namespace and cgroup names."""
    if not _NAME.fullmatch(name):
        raise LabError(f"“{name}” is not a valid lab name: use 1 to 24 of a–z, 0–9 and inner hyphens")
    return name


def default_name() -> str:
    """Return the default lab name: $NAS_LAB, or else "lab"."""
    return os.environ.get(NAME_VARIABLE) or DEFAULT_NAME


def node_name(n: int) -> str:
    """Return the host name of node `n`, counting from 1."""
    return f"node{n}"


def node_address(n: int) -> str:
    """Return the IPv4 address of node `n`. It is the same in every lab, since each has its own network."""
    return f"{SUBNET}.{10 + n}"


def storage_address(n: int) -> str:
    """Return the address of node `n` in the optional storage network."""
    return f"{STORAGE_SUBNET}.{10 + n}"


def link_name(n: int) -> str:
    """Return the name of the hub's end of node `n`'s veth pair."""
    return f"v{n}"


@dataclass(frozen=True)
class LabPaths:
    """The paths and names used by one lab."""

    name: str

    def __post_init__(self) -> None:
        check_name(self.name)

    @property
    def root(self) -> Path:
        """The state directory. The lab exists as long as it does."""
        return BASE / self.name

    @property
    def lock(self) -> Path:
        """The lock file of ``up`` and ``down``. It is outside `root`, which ``down`` removes."""
        return BASE / f"{self.name}.lock"

    @property
    def spec(self) -> Path:
        return self.root / "lab.json"

    @property
    def profile(self) -> Path:
        """The cluster profile for the application, usable from the hub."""
        return self.root / "profile.toml"

    @property
    def credentials(self) -> Path:
        """User names and passwords, as JSON."""
        return self.root / "credentials.json"

    @property
    def disk_template(self) -> Path:
        return self.root / "disk-template.img"

    @property
    def ssh_key(self) -> Path:
        return self.root / "id_ed25519"

    @property
    def known_hosts(self) -> Path:
        return self.root / "known_hosts"

    @property
    def ssh_config(self) -> Path:
        return self.root / "ssh_config"

    @property
    def pki(self) -> Path:
        """The CA and the certificates of etcd's servers and clients."""
        return self.root / "pki"

    @property
    def hub_netns(self) -> str:
        return f"naslab.{self.name}.hub"

    def node_netns(self, n: int) -> str:
        return f"naslab.{self.name}.n{n}"

    @property
    def netns_prefix(self) -> str:
        return f"naslab.{self.name}."

    @property
    def hub_netns_file(self) -> Path:
        return NETNS_DIR / self.hub_netns

    def node_netns_file(self, n: int) -> Path:
        return NETNS_DIR / self.node_netns(n)

    @property
    def cgroup(self) -> str:
        """Name of the lab's control group, the same in each hierarchy."""
        return f"naslab.{self.name}"

    @property
    def mark(self) -> str:
        """The environment entry that every process of the lab carries."""
        return f"{MARK_VARIABLE}={self.name}"

    def node(self, n: int) -> NodePaths:
        return NodePaths(self.root / f"n{n}")


@dataclass(frozen=True)
class NodePaths:
    """The paths of one node on the host."""

    root: Path

    @property
    def memory(self) -> Path:
        """Mount point of the node's tmpfs, which survives a power-off."""
        return self.root / "mem"

    @property
    def upper(self) -> Path:
        """The upper layer of the node's overlay root file system."""
        return self.memory / "up"

    @property
    def work(self) -> Path:
        return self.memory / "work"

    @property
    def devices(self) -> Path:
        """The node's /dev."""
        return self.memory / "dev"

    @property
    def block_view(self) -> Path:
        """What the node sees in place of the kernel's lists of block devices."""
        return self.memory / "block"

    @property
    def mount_point(self) -> Path:
        """Mount point of the overlay, which is mounted only in the node's mount namespace."""
        return self.root / "root"

    def disk(self, index: int) -> Path:
        return self.root / f"disk{index}.img"

    @property
    def supervisor(self) -> Path:
        """Contains the PID and start time of the node's supervisor while the node is on."""
        return self.root / "supervisor"

    @property
    def changed_address(self) -> Path:
        """Holds the node's address, if that is not the one it started with."""
        return self.root / "address"

    @property
    def unplugged(self) -> Path:
        """Exists while the node's cable is unplugged."""
        return self.root / "unplugged"

    @property
    def ssh_control(self) -> Path:
        """The socket of the SSH connection that the lab's commands to a guest share."""
        return self.root / "ssh"

    @property
    def console(self) -> Path:
        """The node's boot output before systemd starts."""
        return self.root / "console.log"
