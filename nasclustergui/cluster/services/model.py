"""The services that are registered in either store."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.services import CheckDefinition
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.consul.model import ConsulState

SERVICES_PREFIX = "/cluster/services/"


class InstanceHealth(StrEnum):
    """Consul's check statuses, and one for instances that have no check of their own."""

    PASSING = "passing"
    WARNING = "warning"
    CRITICAL = "critical"
    MAINTENANCE = "maintenance"
    UNKNOWN = "unknown"
    UNCHECKED = "unchecked"


@dataclass(frozen=True)
class EtcdRegistration:
    """The JSON value of /cluster/services/NAME/instances/NODE/ID. Its field names must not change."""

    address: str
    port: int
    tags: tuple[str, ...] = ()
    check: CheckDefinition | None = None


@dataclass(frozen=True)
class EtcdInstance:
    """A key under /cluster/services/NAME/instances/. `registration` is None if its value is malformed."""

    service: str
    node: str
    id: str
    key_value: KeyValue
    registration: EtcdRegistration | None


@dataclass(frozen=True)
class EtcdServices:
    instances: tuple[EtcdInstance, ...] = ()

    def find(self, name: str) -> list[EtcdInstance]:
        """Return the instances of the service with this name or, if there is none, those with this ID."""
        by_service = [instance for instance in self.instances if instance.service == name]
        return by_service or [instance for instance in self.instances if name and instance.id == name]


@dataclass(frozen=True)
class ServiceInstance:
    """An instance in either store. `details` say why it is not passing."""

    store: StoreKind
    service: str
    node: str
    id: str
    address: str = ""
    port: int = 0
    tags: tuple[str, ...] = ()
    health: InstanceHealth = InstanceHealth.UNKNOWN
    details: str = ""


@dataclass(frozen=True)
class ServiceCatalog:
    """All instances, and the readings that plans need.

    Attributes:
        incomplete_reasons: For each store whose instances may be missing or out of date, the reason.
    """

    instances: tuple[ServiceInstance, ...] = ()
    incomplete_reasons: Mapping[StoreKind, str] = field(default_factory=dict)
    etcd: EtcdServices | None = None
    consul: ConsulState | None = None
    read_at: float = 0.0
