"""Parses the addresses of etcd members."""

import ipaddress
import re
from dataclasses import dataclass
from functools import lru_cache

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.text import printable

_SCHEME_PATTERN = re.compile(r"^([A-Za-z][A-Za-z0-9+.-]*):/+")
_DNS_LABEL = re.compile(r"^(?!-)[A-Za-z0-9_-]{1,63}(?<!-)$")
_DIGITS_AND_DOTS = re.compile(r"^[0-9.]+$")


@dataclass(frozen=True, slots=True)
class Endpoint:
    """A member's client address. `host` has no brackets, even for IPv6."""

    host: str
    port: int
    tls: bool

    @property
    def host_port(self) -> str:
        """The address as "10.0.0.1:2379" or "[fd00::1]:2379"."""
        return join_host_port(self.host, self.port)

    @property
    def url(self) -> str:
        """The URL in etcd's own format, such as "https://10.0.0.1:2379"."""
        return f"{'https' if self.tls else 'http'}://{self.host_port}"


def parse_endpoint(text: str, default_tls: bool = False) -> Endpoint:
    """Parse "https://10.0.0.1:2379", "node1:2379" or "[fd00::1]:2379". `default_tls` applies if there is no scheme."""
    try:
        return _parse(text.strip(), default_tls)
    except ValueError as error:
        message = _("“{endpoint}” is not a valid etcd endpoint: {reason}.").format(
            endpoint=printable(text), reason=error
        )
        raise InvalidInput(message, field="endpoints", hint=_("Use the format https://10.0.0.1:2379.")) from error


@lru_cache(256)  # The members' addresses are compared at every poll.
def _parse(text: str, tls: bool) -> Endpoint:
    """Parse an endpoint. Raises ValueError with the reason."""
    if not text:
        raise ValueError(_("it is empty"))
    if any(ord(char) < 33 or ord(char) == 127 for char in text):
        raise ValueError(_("it contains spaces or control characters"))
    rest = text
    if match := _SCHEME_PATTERN.match(text):
        scheme = match.group(1).lower()
        if scheme not in ("http", "https") or not text[len(scheme) :].startswith("://"):
            raise ValueError(_("it must begin with https://, http:// or the host"))
        rest = text[len(scheme) + 3 :]
        tls = scheme == "https"
    rest = rest.removesuffix("/")
    if any(c in rest for c in "/?#@"):
        raise ValueError(_("only a host and a port may follow the scheme"))
    host, separator, port = rest.rpartition(":")
    if not separator or rest.endswith("]"):
        raise ValueError(_("the port is missing"))
    host = _parse_host(host)
    if not port:
        raise ValueError(_("the port is missing"))
    if not (port.isascii() and port.isdigit() and len(port) <= 5 and 1 <= int(port) <= 65535):
        raise ValueError(_("the port must be a number from 1 to 65535"))
    return Endpoint(host, int(port), tls)


def _parse_host(host: str) -> str:
    if host.startswith("[") and host.endswith("]"):
        try:
            return str(ipaddress.IPv6Address(host[1:-1]))
        except ValueError as error:
            raise ValueError(_("the text in brackets is not an IPv6 address")) from error
    if ":" in host:
        raise ValueError(_("an IPv6 address must be in square brackets"))
    if _DIGITS_AND_DOTS.match(host):
        try:
            return str(ipaddress.IPv4Address(host))
        except ValueError as error:
            raise ValueError(_("the address is not a valid IPv4 address")) from error
    if len(host) > 253 or not all(_DNS_LABEL.match(label) for label in host.removesuffix(".").split(".")):
        raise ValueError(_("the host name is not valid"))
    return host.lower()
