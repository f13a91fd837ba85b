"""Commands for keepalived on the nodes, and the parsing of their output into virtual IPs."""

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import StrEnum
from ipaddress import ip_interface
from shlex import quote
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.balancer.commands import checksum, perl_source
from nasclustergui.subsystems.balancer.listeners import canonical_ip
from nasclustergui.subsystems.balancer.model import VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.vrrp import parse_instances
from nasclustergui.subsystems.balancer.vrrp_source import prepend_config_id_marker, without_config_id

_VRRP_STATES = {1: "backup", 2: "master", 3: "fault"}
_FILE_SCRIPTS = ("service.pl", "keepalived.pl", "keepalived_files.pl")


class WriteMode(StrEnum):
    """What `write_config_command` does and verifies. The values are arguments of resources/balancer/vrrp_write.sh."""

    CHECK = "check"  # validate the file, but change nothing
    CHECK_ADDRESS_FREE = "free"  # likewise, and make sure that no other host uses the address
    UPDATE = ""  # keepalived only has to be running afterwards
    TAKE_ADDRESS = "take"  # the node must get the address
    STAND_BY = "stay"  # the node must not claim the address
    DROP_ADDRESS = "drop"  # the node must release the address
    HAND_OVER = "hand-over"  # clients are held until the addresses, separated by spaces, have left


def write_config_command(new: bytes, old: bytes, mode: WriteMode, address: str = "", wait_seconds: int = 0) -> Command:
    """Write a node's keepalived configuration, unless it no longer equals `old` or keepalived rejects it.

    The old file is restored unless `address` is in the state that `mode` requires within `wait_seconds`.
    """
    args = (text_checksum(old), text_checksum(new), mode.value, address.partition("/")[0], str(wait_seconds))
    script = f"perl_files={quote(perl_source(*_FILE_SCRIPTS))}\n"
    script += resource_text("balancer", "holds_address.sh")
    if mode is WriteMode.HAND_OVER:
        script += resource_text("balancer", "hold_connections.sh")
    script += resource_text("balancer", "vrrp_write.sh")
    return shell(script, *args, timeout=30.0 + wait_seconds, stdin=without_config_id(new))


def text_checksum(raw: bytes) -> str:
    return checksum(without_config_id(raw))


def boot_config_check_command() -> Command:
    """Check the files for the next start; see `parse_boot_virtual_ips`.

    Exits with `EXIT_INVALID_CONFIG` on errors in files changed since keepalived started.
    """
    return Command(("perl", "-e", perl_source(*_FILE_SCRIPTS), "boot"), include_in_recording=False, read_only=True)


def parse_boot_virtual_ips(output: str) -> tuple[VirtualIp, ...]:
    """Return the virtual IPs that keepalived would start with. Raise InvalidInput if the files cannot be parsed."""
    config_id, _newline, text = output.partition("\n")
    return parse_instances(prepend_config_id_marker(text.encode("utf-8", "surrogateescape"), config_id))


@dataclass(frozen=True)
class KeepalivedReading:
    """The keepalived state of one node.

    Attributes:
        text: The configuration; b"" if there is none.
        interface_addresses: Interface → the node's addresses on it, such as "10.0.0.11/24".
        router_states: Instance name → state and effective priority, up to a minute old; empty while keepalived is not
            running.
        running_instances: The instances as the running keepalived reports them.
        unknown_reason: A sentence that says why its virtual IPs are unknown.
    """

    text: bytes = b""
    interface_addresses: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    router_states: Mapping[str, tuple[str, int]] = field(default_factory=dict)
    running_instances: tuple[VirtualIp, ...] = ()
    unknown_reason: str = ""


def parse_keepalived(parts: Mapping[str, bytes]) -> KeepalivedReading:
    """Parse the keepalived parts of read.pl's output. Anything truncated or missing is reported as unknown."""
    routers, running = _parse_dump(parts.get("routers", b""))
    text = prepend_config_id_marker(parts.get("vrrp", b""), parts.get("vrrp_id", b"").decode("utf-8", "replace"))
    reading = KeepalivedReading(text, parse_links(parts.get("links", b"")), routers, running)
    try:
        return replace(reading, unknown_reason=_unknown_reason(reading, parts))
    except InvalidInput as error:
        return replace(reading, text=b"", unknown_reason=str(error))


def parse_links(output: bytes) -> dict[str, tuple[str, ...]]:
    """Parse the output of `ip -j addr`."""
    return {
        str(link["ifname"]): tuple(
            f"{address['local']}/{address['prefixlen']}"
            for address in link["addr_info"]
            if address.get("scope") == "global"
        )
        for link in _json_objects(output, "ifname", "addr_info")
    }


def _parse_dump(dump: bytes) -> tuple[dict[str, tuple[str, int]], tuple[VirtualIp, ...]]:
    routers = {}
    running = []
    for data in (entry["data"] for entry in _json_objects(dump, "data")):
        with suppress(KeyError, TypeError, ValueError, IndexError, AttributeError):
            name = str(data["iname"])
            routers[name] = (_VRRP_STATES.get(data["state"], ""), int(data["effective_priority"]))
            addresses = tuple(line.split()[0] for line in (*data.get("vips", ()), *data.get("evips", ())))
            router = VrrpRouter(
                "", base_priority=int(data["base_priority"]), instance=name, nopreempt=bool(data.get("nopreempt"))
            )
            running.append(
                VirtualIp(
                    name=name,
                    addresses=addresses,
                    router_id=int(data["vrid"]),
                    interface=str(data.get("ifp_ifname", "")),
                    routers=(router,),
                )
            )
    return routers, tuple(running)


def _json_objects(text: bytes, *keys: str) -> list[dict[str, Any]]:
    """Return the JSON objects that have all the keys.

    `ip` prints empty objects for filtered entries, and keepalived's `json_version 2` wraps the list in an object.
    """
    with suppress(ValueError, TypeError, RecursionError):
        data = json.loads(text)
        entries = data.get("vrrp", ()) if isinstance(data, dict) else data
        return [entry for entry in entries if isinstance(entry, dict) and all(key in entry for key in keys)]
    return []


def _unknown_reason(keepalived: KeepalivedReading, parts: Mapping[str, bytes]) -> str:
    if parts.get("vrrp_limit") == b"depth":
        return _("keepalived's files include each other, or are nested more than 10 levels deep.")
    if "vrrp_limit" in parts:
        return _("keepalived's configuration is larger than 4 MiB or has more than 1,000 files.")
    effective = _effective_instances(keepalived)
    if unclear := next((instance for instance in effective if not _is_fully_parsed(instance)), None):
        return _("The addresses or the router ID of instance {name} cannot be parsed.").format(name=unclear.name)
    if effective and "vrrp_runs" in parts and not keepalived.router_states:
        return _("keepalived is running, but does not report its state.")
    return ""


def _is_fully_parsed(instance: VirtualIp) -> bool:
    return instance.router_id > 0 and all(map(canonical_ip, instance.ips))


def _effective_instances(keepalived: KeepalivedReading) -> list[VirtualIp]:
    """Return the configured instances, using runtime values where the files are unclear, then those that exist only at
    runtime.
    """
    running = {instance.name: instance for instance in keepalived.running_instances}
    by_name: dict[str, VirtualIp] = {}
    for instance in parse_instances(keepalived.text):
        known = instance if _is_fully_parsed(instance) else running.get(instance.name, instance)
        by_name.setdefault(instance.name, known)  # keepalived skips a second instance of the same name
    return list((by_name | {name: instance for name, instance in running.items() if name not in by_name}).values())


def virtual_ips(nodes: Mapping[str, KeepalivedReading]) -> tuple[VirtualIp, ...]:
    """Match the instances of all nodes.

    The first node that has an instance determines its name and reference settings.
    """
    by_name: dict[str, VirtualIp] = {}
    for node, keepalived in nodes.items():
        held_ips = {
            address.partition("/")[0]
            for link_addresses in keepalived.interface_addresses.values()
            for address in link_addresses
        }
        running = {instance.name: instance for instance in keepalived.running_instances}
        local_instances = [
            instance
            for instance in _effective_instances(keepalived)
            if instance.addresses and _is_fully_parsed(instance)
        ]
        matches = _match_instances(local_instances, by_name)
        for instance in local_instances:
            name = matches.get(instance.name) or _unused_name(instance.name, node, by_name)
            known = by_name.get(name, replace(instance, name=name, routers=()))
            actual = running.get(instance.name, instance)
            state, priority = keepalived.router_states.get(instance.name, ("", 0))
            holds_address = bool((_ips(instance) | _ips(actual)) & held_ips)
            if state in ("master", "backup"):
                state = "master" if holds_address else "backup"
            mismatched = actual.router_id != known.router_id or not _ips(known) <= _ips(actual)
            router = replace(
                instance.routers[0],
                node=node,
                state=state,
                holds_address=holds_address,
                priority=priority,
                has_config_mismatch=mismatched,
            )
            by_name[name] = replace(known, routers=(*known.routers, router))
    return tuple(by_name.values())


def _ips(instance: VirtualIp) -> set[str]:
    return {canonical_ip(ip) for ip in instance.ips}


def _networks(instance: VirtualIp) -> set[tuple[int, object]]:
    with suppress(ValueError):
        return {(instance.router_id, ip_interface(address).network) for address in instance.addresses}
    return set()


def _name(instance: VirtualIp) -> set[str]:
    return {instance.name}


def _match_instances(local_instances: list[VirtualIp], known_vips: Mapping[str, VirtualIp]) -> dict[str, str]:
    """Map local instance names to virtual IP names: by a common address, else by router ID and network, else
    by name.
    """
    matches: dict[str, str] = {}
    paired: set[str] = set()
    for keys_of in (_ips, _networks, _name):
        index: dict[object, str] = {
            key: name for name in known_vips if name not in paired for key in keys_of(known_vips[name])
        }
        for instance in local_instances:
            name = next((index[key] for key in keys_of(instance) if key in index and index[key] not in paired), None)
            if name is not None and instance.name not in matches:
                matches[instance.name] = name
                paired.add(name)
    return matches


def _unused_name(name: str, node: str, used_names: Mapping[str, VirtualIp]) -> str:
    while name in used_names:
        name = f"{name}-{node}"
    return name
