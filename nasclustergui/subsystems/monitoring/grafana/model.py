"""The desired and the observed setup of Grafana."""

from dataclasses import dataclass, field

from nasclustergui.core.errors import NasError
from nasclustergui.core.package_file import PackageFile
from nasclustergui.machines.firewall.model import FirewallFacts

PACKAGE = "grafana"
UNIT = "nascluster-grafana"
STOCK_UNIT = "grafana-server"  # The package's own
LOOPBACK = "127.0.0.1"
CONFIG_FOLDER = f"/etc/{UNIT}"
SETTINGS_FILE = f"{CONFIG_FOLDER}/settings.json"
FOLDER_UID = "nascluster"  # Grafana's folder for the dashboards
FOLDER_TITLE = "NAS cluster"
SETUP_RESOURCE = "grafana/setup"


@dataclass(frozen=True)
class GrafanaSpec:
    """How Grafana is to be set up. It is stored in `SETTINGS_FILE` on its node.

    Attributes:
        add_repository: Whether the administrator has agreed to add Grafana's package repository.
        balancer_addresses: The addresses of the HAProxy nodes. Without any, Grafana listens on loopback only.
        prometheus_url: The data source, as Grafana reaches it. Planning fills in this and `loki_url`.
    """

    node: str
    add_repository: bool = False
    package_file: PackageFile = field(default_factory=PackageFile)
    balancer_addresses: tuple[str, ...] = ()
    prometheus_url: str = ""
    loki_url: str = ""


@dataclass(frozen=True)
class GrafanaNodeFacts:
    """What a node has of the setup.

    Attributes:
        addresses: Its permanent IP addresses, beginning with the one in the profile.
        listeners: Address and port of what listens on the ports of Grafana, Loki and Prometheus.
        packages_installed_by_app: Those of Grafana's packages that the application installed.
        applied_config_version: The `config_version` of the last setup that ran to its end.
        is_config_unmodified: Whether the files are as the setup wrote them.
        can_stock_unit_start: Whether nothing keeps `STOCK_UNIT` from starting. Like `is_stock_unit_running`, this is
            read only if the application installed the package.
    """

    node: str
    addresses: tuple[str, ...] = ()
    listeners: tuple[tuple[str, int], ...] = ()
    stored_spec: GrafanaSpec | None = None
    packages_installed_by_app: tuple[str, ...] = ()
    applied_config_version: str = ""
    is_installed: bool = False
    is_running: bool = False
    is_config_unmodified: bool = False
    can_stock_unit_start: bool = False
    is_stock_unit_running: bool = False
    has_apt: bool = True
    has_repository: bool = False
    repository_added_by_app: bool = False
    needs_new_repository_key: bool = False
    firewall: FirewallFacts = field(default_factory=FirewallFacts)

    @property
    def must_block_stock_unit(self) -> bool:
        return self.is_installed and (self.can_stock_unit_start or self.is_stock_unit_running)

    def listen_addresses(self, port: int) -> list[str]:
        return [address for address, listening_port in self.listeners if listening_port == port]


@dataclass(frozen=True)
class GrafanaState:
    """The setup of all nodes. `prometheus_node` has the metrics of the whole cluster."""

    nodes: tuple[GrafanaNodeFacts, ...] = ()
    node_errors: tuple[tuple[str, NasError], ...] = ()
    prometheus_node: str = ""

    @property
    def server(self) -> GrafanaNodeFacts | None:
        return next((facts for facts in self.nodes if facts.stored_spec), None)

    @property
    def spec(self) -> GrafanaSpec:
        """The stored settings, or the defaults."""
        default = GrafanaSpec(self.prometheus_node or next((facts.node for facts in self.nodes), ""))
        return next((facts.stored_spec for facts in self.nodes if facts.stored_spec), default)

    def node(self, name: str) -> GrafanaNodeFacts | None:
        return next((facts for facts in self.nodes if facts.node == name), None)
