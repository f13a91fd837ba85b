"""How K3s is set up on the machines. It is read over SSH, so it is known even while the API is down."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.machines.service_catalog import K3S_API_PORT

SERVER_UNIT = "k3s"
AGENT_UNIT = "k3s-agent"
DEFAULT_DATA_DIR = "/var/lib/rancher/k3s"
DEFAULT_CONFIG_FILE = "/etc/rancher/k3s/config.yaml"
DEFAULT_SNAPSHOT_FOLDER = "/var/backups/k3s"
DEFAULT_ETCD_SNAPSHOT_DIR = "db/snapshots"
GENERATED_CONFIG_HEADER = "# Written by NAS Cluster GUI\n"
# A start renews the certificates that expire within this time. Releases since May 2025 do so within 120 days.
CERT_RENEWAL_WINDOW_SECONDS = 90 * 86400.0


class Datastore(StrEnum):
    SQLITE = "sqlite"
    EMBEDDED_ETCD = "etcd"
    EXTERNAL = "external"
    OTHER_SERVERS = "other-servers"  # with `--disable-etcd`


@dataclass(frozen=True)
class K3sHost:
    """K3s on one machine of the profile. It holds no secrets.

    Attributes:
        unit: Empty if K3s is not installed.
        kube_node_name: Its name in Kubernetes, or "" if it runs no kubelet or the name cannot be derived.
        has_foreign_config: Whether it has a unit or settings that this application has not written.
        disabled_components: The packaged components that are turned off, such as "traefik".
        cert_expires_at: When the first of its certificates expires, apart from the authorities.
        etcd_snapshot_dir: Where K3s keeps its own snapshots; absolute, or relative to `server` in `data_dir`.
        lacks_datastore: Whether it is a running server whose database has been removed.
        first_pod_at: When it first ran a pod. Unknown with Docker, or on a file system without creation times.
    """

    profile_node: str
    unit: str = ""
    is_server: bool = False
    is_running: bool = False
    kube_node_name: str = ""
    has_foreign_config: bool = False
    data_dir: str = DEFAULT_DATA_DIR
    config_file: str = DEFAULT_CONFIG_FILE
    bind_address: str = ""
    api_port: int = K3S_API_PORT
    datastore: Datastore = Datastore.SQLITE
    disabled_components: frozenset[str] = frozenset()
    cert_expires_at: float | None = None
    ca_expires_at: float | None = None
    etcd_snapshot_dir: str = DEFAULT_ETCD_SNAPSHOT_DIR
    lacks_datastore: bool = False
    first_pod_at: float | None = None

    def cert_expires_before(self, moment: float) -> bool:
        return self.cert_expires_at is not None and self.cert_expires_at < moment


@dataclass(frozen=True)
class HostSurvey:
    """The machines that have K3s, servers first, and the error of each that could not be read."""

    hosts: tuple[K3sHost, ...]
    errors: Mapping[str, str] = field(default_factory=dict)

    @property
    def servers(self) -> tuple[K3sHost, ...]:
        return tuple(host for host in self.hosts if host.is_server)
