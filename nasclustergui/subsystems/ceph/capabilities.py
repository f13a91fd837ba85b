"""Parse the monitor and OSD capabilities of a key, and evaluate them as Ceph's MonCap and OSDCap do. No I/O."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import lru_cache
from ipaddress import ip_address, ip_network

from nasclustergui.subsystems.ceph.model import Pool

_GRANT = re.compile(r"""(?:"[^"]*"|'[^']*'|[^,;])+""")
_WORD = re.compile(r"""(?:"[^"]*"|'[^']*'|[^\s=])+""")
_KEYWORDS = ("profile", "service", "command", "pool", "namespace", "object_prefix", "network", "fsname")
_WILDCARDS = ("*", "all")
_OSD_PROFILES = {"read-only": "r", "read-write": "rw", "rbd-read-only": "r", "rbd": "rwx"}
_READS_MAPS = {"mon": "r", "osd": "r"}
# Only the services that the checks ask about.
_MONITOR_PROFILES = {
    "read-only": dict.fromkeys(("mon", "osd", "mds", "mgr"), "r"),
    "read-write": dict.fromkeys(("mon", "osd", "mds", "mgr"), "rw"),
    "osd": {"mon": "r", "osd": "rwx"},
    "mds": {**_READS_MAPS, "mds": "rwx"},
    "mgr": {"mon": "rw", "osd": "rw", "mds": "rw", "mgr": "rwx"},
    "fs-client": {**_READS_MAPS, "mds": "r"},
    "rbd": _READS_MAPS,
    "rbd-mirror": _READS_MAPS,
    "simple-rados-client": _READS_MAPS,
    "simple-rados-client-with-blocklist": _READS_MAPS,
}


@dataclass(frozen=True)
class CapabilityGrant:
    """One of the comma-separated parts of a capability. An empty field selects everything.

    Attributes:
        permissions: Any of the letters "rwx".
        namespace: None for all. "" is the default namespace, and a final "*" makes it a prefix.
        tag: The application, key and value that a pool must have.
    """

    permissions: str = ""
    profile: str = ""
    service: str = ""
    command: str = ""
    pool: str = ""
    namespace: str | None = None
    tag: tuple[str, ...] = ()
    object_prefix: str = ""
    network: str = ""
    fsname: str = ""

    @property
    def osd_permissions(self) -> str:
        return _OSD_PROFILES.get(self.profile, self.permissions)

    def monitor_permissions(self, service: str) -> str:
        if self.profile:
            return _MONITOR_PROFILES.get(self.profile, {}).get(service, "")
        return self.permissions if self.service in ("", service) else ""

    def admits(self, addresses: Iterable[str]) -> bool:
        """Return whether it applies to a client with one of these IP addresses."""
        if not self.network:
            return True
        try:
            network = ip_network(re.sub(r"[][]", "", self.network), strict=False)
            return any(ip_address(address) in network for address in addresses)
        except ValueError:
            return False

    def selects_namespace(self, namespace: str) -> bool:
        if self.namespace is not None and self.namespace.endswith("*"):
            return namespace.startswith(self.namespace[:-1])
        return self.namespace in (None, namespace)

    def selects_pool(self, pool: Pool, data_tag: str | None = None) -> bool:
        """Return whether it covers all objects of the pool.

        Args:
            data_tag: The value of "data" in the application "cephfs". Without it, a tag's application is enough.
        """
        if self.object_prefix or self.pool not in ("", pool.name):
            return False
        if not self.tag:
            return True
        application, key, value = self.tag
        if data_tag and application == "cephfs":
            return key in ("data", *_WILDCARDS) and value in (data_tag, *_WILDCARDS)
        return application in pool.applications and (data_tag is None or (key in _WILDCARDS and value in _WILDCARDS))


@lru_cache(maxsize=1024)
def parse_grants(capability: str) -> tuple[CapabilityGrant, ...]:
    return tuple(_parse_grant(text) for text in _GRANT.findall(capability) if text.strip())


def _parse_grant(text: str) -> CapabilityGrant:
    words = _words(text)
    values: dict[str, str] = {}
    permissions = ""
    tag: tuple[str, ...] = ()
    for word in words:
        if word in _KEYWORDS:
            values[word] = next(words, "")
        elif word == "tag":
            tag = (next(words, ""), next(words, ""), next(words, ""))
        elif word in ("with", "class"):  # The arguments of a command, or a single object class
            break
        elif word in _WILDCARDS:
            permissions = "rwx"
        elif re.fullmatch(r"[rwx]+[fps]*", word):
            permissions += word
    if "class-read" in text and "class-write" in text:
        permissions += "x"
    return CapabilityGrant(permissions=permissions, tag=tag, **values)


def _words(text: str) -> Iterator[str]:
    return (re.sub(r"""^(["'])(.*)\1""", r"\2", word) for word in _WORD.findall(text))
