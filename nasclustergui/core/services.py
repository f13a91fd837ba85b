"""Services to register for discovery, in Consul or in etcd."""

import re
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.profile_validation import host_errors

FOLLOW_SERVICE_ACTION = "services.follow"  # Followed by ":STORE/SERVICE"
MAX_PORT = 65535
MAX_CHECK_SECONDS = 3600
MAX_TAGS = 64
MAX_TAG_LENGTH = 255
_DNS_LABEL = re.compile(r"[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?")
_INSTANCE_ID = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.:-]{0,127}")
_URL_PATH = re.compile(r"/([A-Za-z0-9._~!$&'()*+,;=:@/?-]|%[0-9A-Fa-f]{2}){0,1000}")


class CheckProtocol(StrEnum):
    HTTP = "http"
    HTTPS = "https"
    TCP = "tcp"


@dataclass(frozen=True)
class CheckDefinition:
    """A health check of a service's own address and port. TCP checks ignore `path`."""

    protocol: CheckProtocol = CheckProtocol.TCP
    path: str = "/"
    interval_seconds: int = 10
    timeout_seconds: int = 5
    tls_skip_verify: bool = False

    def target(self, host: str, port: int) -> str:
        """Return the URL to request, or the "host:port" to connect to."""
        endpoint = join_host_port(host, port)
        return endpoint if self.protocol is CheckProtocol.TCP else f"{self.protocol}://{endpoint}{self.path}"


@dataclass(frozen=True)
class ServiceDefinition:
    """A service that runs in the same way on one or more nodes.

    Attributes:
        address: Where clients connect, or "" for each node's own address.
        custom_id: Distinguishes several instances on one node.
    """

    name: str
    port: int
    address: str = ""
    tags: tuple[str, ...] = ()
    check: CheckDefinition | None = None
    custom_id: str = ""

    @property
    def instance_id(self) -> str:
        return self.custom_id or self.name


_NAS_HEALTH = CheckDefinition(CheckProtocol.HTTP, path="/health")
SERVICE_PRESETS = {
    "web": ServiceDefinition("web-ui", 8080, tags=("nas",), check=_NAS_HEALTH),
    "api": ServiceDefinition("api", 8080, tags=("nas",), check=_NAS_HEALTH),
    "smb": ServiceDefinition("smb", 445, tags=("nas",), check=CheckDefinition()),
    "nfs": ServiceDefinition("nfs", 2049, tags=("nas",), check=CheckDefinition()),
}


def split_tags(text: str) -> tuple[str, ...]:
    """Split at commas, and drop empty and repeated tags."""
    return tuple(dict.fromkeys(tag.strip() for tag in text.split(",") if tag.strip()))


def validate_service(service: ServiceDefinition) -> None:
    """Raise InvalidInput for the first invalid field."""
    if not _DNS_LABEL.fullmatch(service.name):
        raise InvalidInput(_("Enter a service name of up to 63 letters, digits and inner hyphens."), field="name")
    if not _INSTANCE_ID.fullmatch(service.instance_id):
        text = _("An instance ID has up to 128 letters, digits and _ . : - and starts with a letter or digit.")
        raise InvalidInput(text, field="id")
    if not 1 <= service.port <= MAX_PORT:
        raise InvalidInput(_("Enter a port from 1 to 65535."), field="port")
    if service.address and (error := next(host_errors(service.address, "address"), None)):
        error.hint = _("Use an IP address or a host name.")
        raise error
    if len(service.tags) > MAX_TAGS or not all(map(_is_tag, service.tags)):
        text = _("A service can have up to {count} tags of up to {length} printable characters.")
        raise InvalidInput(text.format(count=MAX_TAGS, length=MAX_TAG_LENGTH), field="tags")
    if service.check is not None:
        _validate_check(service.check)


def _is_tag(text: str) -> bool:
    return 0 < len(text) <= MAX_TAG_LENGTH and text.isprintable()


def _validate_check(check: CheckDefinition) -> None:
    if check.protocol is not CheckProtocol.TCP and not _URL_PATH.fullmatch(check.path):
        text = _("Enter a path such as /health, with spaces and special characters percent-encoded.")
        raise InvalidInput(text, field="path")
    if not 1 <= check.interval_seconds <= MAX_CHECK_SECONDS:
        text = _("The interval must be from 1 to {limit} seconds.").format(limit=MAX_CHECK_SECONDS)
        raise InvalidInput(text, field="interval")
    if not 1 <= check.timeout_seconds <= check.interval_seconds:
        raise InvalidInput(_("The timeout must be at least 1 second and at most the interval."), field="timeout")
