"""Settings and status of a node's heartbeat, the service that keeps the node registered in etcd or Consul."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import Secret
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.heartbeat.files import bundled_version

HEARTBEAT_ETCD_ROLE = "heartbeat"  # the etcd role of the heartbeats' users, whose logins other node services share
TTL = 30  # seconds until the store drops a silent node; the heartbeat renews the lease every TTL / 3


@dataclass(frozen=True)
class TlsPaths:
    """The paths of a CA certificate, a certificate and its private key on a node."""

    ca: str = ""
    cert: str = ""
    key: str = ""


@dataclass(frozen=True)
class HeartbeatLogin(TlsPaths):
    """The heartbeat's credentials. For etcd: certificate paths on the node, plus a user if those are not enough.

    Attributes:
        password: None if there is no user, or if `keep_password` is set.
        keep_password: Keep the password that is already stored on the node.
        token: For Consul, an existing ACL token to use instead of creating one.
    """

    user: str = ""
    password: Secret | None = field(default=None, repr=False)
    keep_password: bool = False
    token: Secret | None = field(default=None, repr=False)


@dataclass(frozen=True)
class HeartbeatSettings:
    """The contents of the heartbeat's settings file.

    The node registers with `name`, `ip` and `role`. `endpoints` are the etcd URLs as seen from the node.
    """

    name: str
    ip: str
    role: str
    endpoints: tuple[str, ...]
    login: HeartbeatLogin = field(default_factory=HeartbeatLogin)
    ttl: int = TTL
    store: StoreKind = StoreKind.ETCD


@stored_as(started_at="since", files_up_to_date="current", settings="values")
@dataclass(frozen=True)
class HeartbeatStatus:
    """The status of the heartbeat service on a node.

    Attributes:
        version: Version of the script; 0 if it has no version, None if it is not installed.
        files_up_to_date: Whether the script and unit match those shipped with the application.
        active_state: The systemd state: "active", "activating", "failed" or "inactive".
        enabled: Whether it starts at boot.
        started_at: Unix time of its last start, or None if it is not running.
        restarts: How often systemd has restarted it.
        settings: Its settings by name, without the password.
        has_password: Whether the settings include a password or token.
        log_lines: Its most recent log lines, oldest first.
    """

    version: int | None = None
    files_up_to_date: bool = False
    active_state: str = "inactive"
    enabled: bool = False
    started_at: float | None = None
    restarts: int = 0
    settings: Mapping[str, str] = field(default_factory=dict)
    has_password: bool = False
    log_lines: tuple[str, ...] = ()

    @property
    def installed(self) -> bool:
        return self.version is not None and bool(self.settings)

    @property
    def store(self) -> StoreKind:
        """The store that it was installed for."""
        return StoreKind.CONSUL if self.settings.get("HEARTBEAT_STORE") == StoreKind.CONSUL else StoreKind.ETCD

    @property
    def running(self) -> bool:
        """Whether the service is both active and enabled."""
        return self.active_state == "active" and self.enabled

    @property
    def is_outdated(self) -> bool:
        """Whether the installed files differ from the application's: an earlier version, or edited manually."""
        return self.version is not None and not (self.files_up_to_date or self.is_newer_than_bundled)

    @property
    def is_newer_than_bundled(self) -> bool:
        """Whether it was installed by a newer version of the application."""
        return self.version is not None and self.version > bundled_version(self.store)

    @property
    def endpoints(self) -> tuple[str, ...]:
        variable = "ETCDCTL_ENDPOINTS" if self.store is StoreKind.ETCD else "CONSUL_HTTP_ADDR"
        return tuple(url for url in self.settings.get(variable, "").split(",") if url)

    @property
    def login(self) -> HeartbeatLogin:
        """Its etcd credentials. The password is not included and stays on the node."""
        ca, cert, key, user = (self.settings.get(f"ETCDCTL_{name}", "") for name in ("CACERT", "CERT", "KEY", "USER"))
        return HeartbeatLogin(ca, cert, key, user, keep_password=self.has_password)
