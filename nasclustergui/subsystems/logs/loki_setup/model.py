"""The desired and the observed setup of Loki and Alloy."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.errors import NasError
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS

SETTINGS_FILE = "/etc/nascluster/loki.json"
MAX_RETENTION_DAYS = 3650


class LogProgram(StrEnum):
    """A program, named like its package and its executable."""

    LOKI = "loki"
    ALLOY = "alloy"

    @property
    def unit(self) -> str:
        return f"nascluster-{self}"

    @property
    def unit_file(self) -> str:
        return f"/etc/systemd/system/{self.unit}.service"

    @property
    def config_file(self) -> str:
        return "/etc/nascluster/loki.yml" if self is LogProgram.LOKI else "/etc/nascluster/config.alloy"


@stored_as(sender_addresses="senders", storage_directory="storage")
@dataclass(frozen=True)
class LokiSpec:
    """How Loki is to be set up. It is stored in `SETTINGS_FILE` on Loki's node.

    Attributes:
        address: Where Loki listens.
        storage_directory: The directory in which Loki gets a directory of its own.
        add_repository: Whether the administrator has agreed to add Grafana's package repository.
        sender_addresses: The addresses that may reach Loki, by node. Planning fills this in.
    """

    node: str
    address: str
    retention_days: int = DEFAULT_RETENTION_DAYS
    storage_directory: str = "/var/lib"
    add_repository: bool = False
    loki_file: PackageFile = field(default_factory=PackageFile)
    alloy_file: PackageFile = field(default_factory=PackageFile)
    sender_addresses: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    @property
    def data_directory(self) -> str:
        return f"{self.storage_directory.rstrip('/')}/nascluster-loki"

    @property
    def allowed_addresses(self) -> tuple[str, ...]:
        return tuple(sorted({address for addresses in self.sender_addresses.values() for address in addresses}))

    def package_file(self, program: LogProgram) -> PackageFile:
        return self.loki_file if program is LogProgram.LOKI else self.alloy_file


@dataclass(frozen=True)
class LokiNodeFacts:
    """What a node has of the setup.

    Attributes:
        addresses: Its permanent IP addresses.
        programs_set_up_by_app: The programs that the application has at least begun to set up.
        running_config_digests: By running service, the digest of the files that it was started with and still has.
        stored_spec: The stored settings, if this is Loki's node.
        port_in_use: Whether something listens on one of Loki's ports.
        repository_added_by_app: Whether the application added Grafana's repository.
        has_grafana: Whether the application installed Grafana, which needs that repository too.
        runs_promtail: Whether the Promtail that the application configured is running.
        is_storage_full: Whether Loki's file system has reached the 90 % at which it refuses new lines.
    """

    node: str
    addresses: tuple[str, ...] = ()
    installed_programs: tuple[str, ...] = ()
    programs_set_up_by_app: tuple[str, ...] = ()
    running_config_digests: tuple[str, ...] = ()
    stored_spec: LokiSpec | None = None
    port_in_use: bool = False
    has_apt: bool = True
    has_repository: bool = False
    repository_added_by_app: bool = False
    needs_new_repository_key: bool = False
    has_grafana: bool = False
    has_docker: bool = False
    runs_promtail: bool = False
    is_storage_full: bool = False
    firewall: FirewallFacts = field(default_factory=FirewallFacts)


@dataclass(frozen=True)
class LokiSetupState:
    """The setup of all nodes. `node_errors` has those that could not be read."""

    nodes: tuple[LokiNodeFacts, ...] = ()
    node_errors: tuple[tuple[str, NasError], ...] = ()

    @property
    def stored_spec(self) -> LokiSpec | None:
        return next((facts.stored_spec for facts in self.nodes if facts.stored_spec), None)

    def node(self, name: str) -> LokiNodeFacts | None:
        return next((facts for facts in self.nodes if facts.node == name), None)

    def spec_for(self, name: str) -> LokiSpec:
        """Return the stored settings of a Loki on this node, or the defaults."""
        facts = self.node(name) or LokiNodeFacts(name)
        return facts.stored_spec or LokiSpec(name, next(iter(facts.addresses), ""))
