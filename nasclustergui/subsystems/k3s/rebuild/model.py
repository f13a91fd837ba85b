"""The facts from which a lost agent or server is restored."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import LocalFile, Secret
from nasclustergui.machines.config_copy import ConfigFile
from nasclustergui.subsystems.k3s.install.model import InstallTarget
from nasclustergui.subsystems.k3s.model import K3sState

CONFIG_FOLDER = "/etc/rancher/k3s"
LOST_NODE_FILE = "/var/lib/nascluster/k3s-lost-node.json"


@dataclass(frozen=True)
class LostKubeNode:
    """What is needed of the Node object after it has been deleted. It stays in LOST_NODE_FILE until it is applied.

    Attributes:
        labels: Those that neither K3s nor the kubelet sets. The same goes for `taints`, which are KEY=VALUE:EFFECT.
        local_claims: The volume claims that only this node could use.
    """

    name: str
    uid: str
    address: str = ""
    is_server: bool = False
    is_etcd_member: bool = False
    cordoned: bool = False
    labels: Mapping[str, str] = field(default_factory=dict)
    taints: tuple[str, ...] = ()
    local_claims: tuple[str, ...] = ()

    @property
    def runs_server(self) -> bool:
        return self.is_server or self.is_etcd_member


@dataclass(frozen=True)
class K3sTemplate:
    """What a surviving node is configured with, without what applies only to that node. It may contain secrets."""

    node: str
    settings: Mapping[str, list[str]] = field(default_factory=dict, repr=False)
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    files: tuple[ConfigFile, ...] = ()


@dataclass(frozen=True)
class K3sRebuildFacts:
    """A machine that has yet to join. `program` is None if it has K3s's program."""

    state: K3sState
    lost: LostKubeNode
    machine: InstallTarget
    server: InstallTarget
    template: K3sTemplate
    token: Secret
    flannel_interface: str = ""
    program: LocalFile | None = None
