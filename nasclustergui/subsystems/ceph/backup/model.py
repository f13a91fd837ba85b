"""What the monitors knew at the time of a backup. No I/O."""

import json
from collections.abc import Collection, Iterator, Mapping
from typing import Any, NamedTuple

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.subsystems.ceph.gateways.model import S3Settings
from nasclustergui.subsystems.ceph.gateways.record import parse_gateway_service

# The configuration is restored through its own command, and the dump has only a placeholder for a binary value.
_SKIPPED_KEYS = ("config/", "config-history/")
_BINARY_VALUE = "<<< binary blob"


class SavedOsd(NamedTuple):
    """`host` tells which OSDs shared a machine, and `addresses` is empty for one that was down."""

    id: int
    uuid: str
    is_in: bool
    host: str
    addresses: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return f"osd.{self.id}"

    @property
    def was_out_of_service(self) -> bool:
        return not self.is_in and not self.addresses


class MonitorData:
    """The saved output of Ceph's commands, which includes all keys."""

    def __init__(self, data: Mapping[str, str]) -> None:
        self._dumps = {name.removesuffix(".json"): json.loads(text) for name, text in data.items()}
        self.fsid: str = self._dumps["monitors"]["fsid"]
        self.osds = tuple(map(_parse_osd, self._dumps["osds"]["osds"]))
        self.file_system_maps: list[dict[str, Any]] = self._dumps["file-systems"]["filesystems"]
        self.file_systems = [entry["mdsmap"]["fs_name"] for entry in self.file_system_maps]
        self._monitors = {entry["name"]: entry["public_addrs"]["addrvec"] for entry in self._dumps["monitors"]["mons"]}
        self._keys = {entry["entity"]: entry for entry in self._dumps["keys"]["auth_dump"]}

    @property
    def monitor_hosts(self) -> dict[str, str]:
        return {name: host_of(addresses[0]["addr"]) for name, addresses in self._monitors.items()}

    @property
    def is_stretched_or_encrypted(self) -> bool:
        is_encrypted = any(key.startswith("dm-crypt/") for key in self._dumps["config-keys"])
        return is_encrypted or bool(self._dumps["monitors"].get("stretch_mode"))

    @property
    def s3_settings(self) -> S3Settings | None:
        try:
            return parse_gateway_service(self._dumps["config-keys"]).settings
        except UnexpectedOutput:
            return None

    def monmap_options(self, *names: str) -> Iterator[str]:
        yield from ("--fsid", self.fsid)
        monitor_map = self._dumps["monitors"]
        if allowed := monitor_map.get("auth_allowed_ciphers"):  # Since Ceph 19.2.6 and 20.2.4
            yield from ("--auth-allowed-ciphers", ",".join(cipher["name"] for cipher in allowed))
            yield from ("--auth-service-cipher", monitor_map["auth_service_cipher"]["name"])
            yield from ("--auth-preferred-cipher", monitor_map["auth_preferred_cipher"]["name"])
        for name in names:
            vector = ",".join(f"{address['type']}:{address['addr']}" for address in self._monitors[name])
            yield from ("--addv", name, f"[{vector}]")

    def key(self, entity: str) -> Secret:
        return Secret(self._keys.get(entity, {}).get("key", ""))

    def keyring(self) -> str:
        """A key without capabilities would make ceph-monstore-tool drop all of them."""
        lines: list[str] = []
        for entity, entry in self._keys.items():
            if entry["caps"]:
                lines += (f"[{entity}]", f"key = {entry['key']}")
                lines += (
                    f"caps {daemon} = {json.dumps(text, ensure_ascii=False)}" for daemon, text in entry["caps"].items()
                )
        return "".join(f"{line}\n" for line in lines)

    def setting_commands(self, restored_monitors: Collection[str]) -> Iterator[dict[str, object]]:
        """Yield the monitor commands that restore the central configuration, and the managers' data and modules."""
        for option in self._dumps["config"]:
            who = "/".join(filter(None, (option["section"], option.get("mask"))))
            yield {"prefix": "config set", "who": who, "name": option["name"], "value": option["value"], "force": True}
        for key, value in self._dumps["config-keys"].items():
            if not key.startswith(_SKIPPED_KEYS) and not value.startswith(_BINARY_VALUE):
                yield {"prefix": "config-key set", "key": key, "val": value}
        for module in self._dumps["managers"]["modules"]:
            yield {"prefix": "mgr module enable", "module": module, "force": "--force"}
        for name, host in self.monitor_hosts.items():
            if name not in restored_monitors:  # A later rebuild of its node looks for it in the map.
                yield {"prefix": "mon add", "name": name, "addr": host}


def _parse_osd(entry: Mapping[str, Any]) -> SavedOsd:
    hosts = [host_of(item["addr"]) for key in ("public_addrs", "cluster_addrs") for item in entry[key]["addrvec"]]
    return SavedOsd(
        id=entry["osd"],
        uuid=entry["uuid"],
        is_in=bool(entry["in"]),
        host=next(iter(hosts), ""),
        addresses=tuple(hosts) if entry["up"] else (),
    )
