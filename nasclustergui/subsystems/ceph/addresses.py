"""Parse the network addresses in Ceph's maps."""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.ceph.model import Listener

_WILDCARDS = ("", "0.0.0.0", "::")
_DEFAULT_PORTS = {False: 80, True: 443}  # Of a gateway's endpoint, by whether it uses TLS
_FRONTEND_OPTION = re.compile(r"\b(ssl_)?(port|endpoint)=(\S+)")
_FRONTEND_ADDRESS = re.compile(r"(?:(?P<host>\[.+\]|[\d.]+\.\d+):?)?(?P<port>\d*)(?P<tls>s?)")


def ip_of(address: str) -> str:
    """Return the IP address in one of Ceph's, such as "10.0.0.1:6789/0" or "v2:[fd00::1]:3300/0"."""
    endpoint = re.sub(r"^(v1|v2|any):", "", address).partition("/")[0]
    if endpoint.startswith("["):
        return endpoint[1:].partition("]")[0]
    return endpoint.partition(":")[0] if endpoint.count(":") == 1 else endpoint


def messenger_listeners(addresses: Any) -> tuple[Listener, ...]:
    """Return the addresses in an entry such as "public_addrs". A daemon that never ran has none."""
    found = (Listener(ip_of(entry["addr"]), int(entry["addr"].rpartition(":")[2])) for entry in addresses["addrvec"])
    return tuple(listener for listener in found if listener.port and listener.host not in _WILDCARDS)


def gateway_listeners(own_address: str, metadata: Mapping[str, str]) -> Iterator[Listener]:
    """Yield the addresses of a gateway's frontends, such as "beast port=80 ssl_endpoint=[::]:443".

    Where it listens on all addresses, that is the one from which it talks to the cluster.
    """
    frontends = (value for key, value in metadata.items() if key.startswith("frontend_config#"))
    for listener in frontend_listeners(frontends):
        yield replace(listener, host=ip_of(own_address)) if listener.host in _WILDCARDS else listener


def frontend_listeners(frontends: Iterable[str]) -> Iterator[Listener]:
    """Yield the addresses as they are configured. The host of a mere port is ""."""
    for frontend in filter(lambda value: value.lstrip().startswith(("beast", "civetweb")), frontends):
        for ssl_prefix, _option, values in _FRONTEND_OPTION.findall(frontend):
            for match in filter(None, map(_FRONTEND_ADDRESS.fullmatch, values.split("+"))):
                uses_tls = bool(ssl_prefix or match["tls"])
                yield Listener(
                    (match["host"] or "").strip("[]"), int(match["port"] or _DEFAULT_PORTS[uses_tls]), uses_tls
                )


def blocklisted_addresses(osd_map: Any) -> tuple[str, ...]:
    """Return the blocklist's entries for whole addresses. Those for one client are routine, as after a broken lock."""
    hosts = (entry for entry in osd_map.get("blocklist", ()) if entry.endswith(":0/0"))
    return tuple(sorted(set(map(blocklist_address, (*hosts, *osd_map.get("range_blocklist", ()))))))


def blocklist_address(entry: str) -> str:
    """Return the entry of a host or a range in the usual notation, and that of one client as it is."""
    if entry.startswith("cidr:"):
        return f"{ip_of(entry.removeprefix('cidr:'))}/{entry.rpartition('/')[2]}"
    return ip_of(entry) if entry.endswith(":0/0") else entry
