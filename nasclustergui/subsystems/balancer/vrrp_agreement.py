"""Settings that all routers of a virtual IP must share.

If they differ, the routers ignore each other and all claim the address.
"""

from collections.abc import Iterator
from contextlib import suppress

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.balancer import vrrp
from nasclustergui.subsystems.balancer.listeners import canonical_ip
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp

_PASSWORD_LENGTH = 8  # keepalived ignores the rest
_OWNER_PRIORITY = 255
_BOOLEANS = {"on": True, "true": True, "yes": True, "off": False, "false": False, "no": False}


def peer_config_mismatches(
    state: BalancerState, vip: VirtualIp, node: str, text: bytes
) -> Iterator[tuple[str, list[str]]]:
    """Yield each other running router whose file disagrees with `text`, with the differing keywords but never their
    values. `text` is the keepalived.conf of `node`.
    """
    own_settings = _shared_settings(text, vip)
    for router in vip.routers:
        if own_settings and router.node != node and router.state:
            peer_settings = _shared_settings(state.keepalived_configs.get(router.node, b""), vip)
            if keywords := [
                keyword
                for keyword in own_settings
                if keyword in peer_settings and own_settings[keyword] != peer_settings[keyword]
            ]:
                yield router.node, keywords


def _shared_settings(text: bytes, vip: VirtualIp) -> dict[str, object]:
    """Return the shared settings by keyword; empty if the file has no instance for the virtual IP."""
    blocks = _instance_and_global_defs(text, vip)
    return _settings_of(*blocks) if blocks else {}


def _instance_and_global_defs(
    text: bytes, vip: VirtualIp
) -> tuple[vrrp.KeepalivedBlock, vrrp.KeepalivedBlock | None] | None:
    with suppress(InvalidInput):
        for instance in vrrp.parse_instances(text):
            block = vrrp.instance_block(text, instance.name)
            if block and instance.router_id == vip.router_id and set(instance.ips) & set(vip.ips):
                return block, vrrp.parse(text).child("global_defs")
    return None


def packet_dropping_keyword(text: bytes, vip: VirtualIp) -> str:
    """Return the keyword because of which keepalived would drop packets for the virtual IP as its master, or "".

    See `vrrp_complete_instance` in keepalived's vrrp.c.
    """
    blocks = _instance_and_global_defs(text, vip)
    if blocks is None:
        return ""
    block, global_defs = blocks
    if block.number("priority", 100) == _OWNER_PRIORITY:
        return ""
    if block.child("no_accept") is not None:
        return "no_accept"
    accepts = block.child("accept") is not None and _settings_of(block, global_defs)["version"] != "2"
    return "vrrp_strict" if _is_strict(block, global_defs) and not accepts else ""


def _settings_of(block: vrrp.KeepalivedBlock, global_defs: vrrp.KeepalivedBlock | None) -> dict[str, object]:
    ips = {canonical_ip(entry.words[0].partition("/")[0]) for entry in block.entries("virtual_ipaddress")}
    version = block.value("version", global_defs.value("vrrp_version", "2") if global_defs else "2")
    if any(":" in ip for ip in ips):
        version = "3"
    settings: dict[str, object] = {
        "version": version,
        "virtual_ipaddress": ips,
        "unicast_peer": bool(block.entries("unicast_peer")),
    }
    if version == "2":  # version 3 has no authentication, and backups adopt the master's interval
        settings["advert_int"] = block.number("advert_int", 1)
        authentication = block.child("authentication")
        is_strict = _is_strict(block, global_defs)  # strict mode ignores authentication
        settings["authentication"] = _credentials(authentication) if authentication and not is_strict else None
    return settings


def _is_strict(block: vrrp.KeepalivedBlock, global_defs: vrrp.KeepalivedBlock | None) -> bool:
    """Return the instance's `strict_mode`, or the global `vrrp_strict` if that is missing or invalid."""
    default = global_defs is not None and global_defs.child("vrrp_strict") is not None
    if block.child("strict_mode") is None:
        return default
    return _BOOLEANS.get(block.value("strict_mode", "on"), default)


def _credentials(authentication: vrrp.KeepalivedBlock) -> tuple[str, str] | None:
    password = authentication.value("auth_pass")[:_PASSWORD_LENGTH]
    return (authentication.value("auth_type").upper(), password) if password else None
