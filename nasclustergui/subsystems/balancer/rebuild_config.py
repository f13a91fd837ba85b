"""Derive the HAProxy and keepalived configurations for a rebuilt node from those of the survivors. No I/O."""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.machines.config_copy import replace_words
from nasclustergui.machines.counterparts import network_counterparts
from nasclustergui.subsystem.rebuild import RebuildTarget
from nasclustergui.subsystems.balancer import vrrp
from nasclustergui.subsystems.balancer.document import ConfigLine, HaproxyConfig, last_value
from nasclustergui.subsystems.balancer.listeners import host_part
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.vrrp_plans import static_addresses
from nasclustergui.subsystems.balancer.vrrp_source import as_single_file, without_config_id

_FILE_OPTIONS = ("-f", "file", "lf-file", "lua-load", "lua-load-per-thread", "ssl-dh-param-file", "tls-ticket-keys")
_CERTIFICATE_SUFFIXES = ("", ".key", ".ocsp", ".issuer", ".rsa", ".ecdsa")
_SCRIPT = re.compile(r"""^\s*(?:script|notify\w*)\s+["']?(/(?!(?:usr/)?s?bin/)[^\s"']+)""", re.MULTILINE)


def with_words(raw: bytes, replacements: Mapping[str, str]) -> bytes:
    return replace_words(raw.decode("utf-8", "surrogateescape"), replacements).encode("utf-8", "surrogateescape")


def with_new_addresses(raw: bytes, target: RebuildTarget) -> bytes:
    return with_words(raw, {address: target.new_host(address) for address in target.former.addresses})


def counterparts_of(state: BalancerState, source: str, machine: str) -> dict[str, str]:
    return network_counterparts(list(static_addresses(state, source)), list(static_addresses(state, machine)))


# ---- HAProxy


def with_machine_as_server(raw: bytes, target: RebuildTarget) -> bytes:
    """Put the machine in the former node's place. Options such as weights and cookies are kept."""
    if not target.is_replacement:
        return raw
    config = HaproxyConfig(with_new_addresses(raw, target))
    return "".join(_with_new_name(line, target).text for line in config.lines).encode(config.encoding)


def _with_new_name(line: ConfigLine, target: RebuildTarget) -> ConfigLine:
    if not line.starts_with("server", "peer", "use-server"):
        return line
    for index, (previous, word) in enumerate(pairwise(line.words), start=1):
        if index == 1 or previous == "track":
            backend, slash, server = word.rpartition("/")
            if server == target.former.name:
                line = line.with_word(index, backend + slash + target.machine.name)
        elif index == 2 and target.former.is_known_as(host := host_part(word)):
            line = line.with_word(index, word.replace(host, target.new_host(host), 1))
    return line


def with_own_binds(raw: bytes, counterparts: Mapping[str, str]) -> bytes:
    """Make the machine listen on its own addresses where the source listens on its own."""
    return re.sub(rb"(?m)^\s*(?:bind|source|stats\s+socket)\s.*", lambda line: with_words(line[0], counterparts), raw)


def referenced_files(raw: bytes, certificate_lists: Sequence[bytes] = ()) -> Iterator[str]:
    """Yield the certificates, maps, error pages and the like that the configuration and its `crt-list` files name."""
    lines = HaproxyConfig(raw).active_lines
    certificates = [line.words[0] for text in certificate_lists for line in HaproxyConfig(text).active_lines]
    for line in lines:
        if line.words[0] == "errorfile":
            yield line.words[-1]
        for option, value in pairwise(line.words):
            yield from re.findall(r"\bmap\w*\((/[^,)]+)", value)
            if option == "crt":
                certificates.append(value)
            elif option in ("ca-file", "ca-verify-file", "crl-file"):
                yield posixpath.join(last_value(lines, "ca-base"), value)
            elif option in (*_FILE_OPTIONS, "crt-list"):
                yield value
    base = last_value(lines, "crt-base")
    yield from (posixpath.join(base, name + suffix) for name in certificates for suffix in _CERTIFICATE_SUFFIXES)


# ---- keepalived


def former_virtual_ips(state: BalancerState, target: RebuildTarget) -> Iterator[VirtualIp]:
    """Yield those that list the node as a peer. With multicast, yield those that all surviving HAProxy nodes have."""
    addresses = {*target.former.addresses, *target.machine.addresses}
    survivors = {host.node for host in state.hosts} - {target.machine.name}
    for vip in state.virtual_ips:
        nodes = survivors.intersection(router.node for router in vip.routers)
        blocks = (vrrp.instance_block(state.keepalived_configs[node], vip.instance_on(node)) for node in nodes)
        peers = {word for block in blocks if block for entry in block.entries("unicast_peer") for word in entry.words}
        if peers & addresses or (nodes and not peers and nodes == survivors):
            yield vip


def keepalived_config(state: BalancerState, vips: Sequence[VirtualIp], target: RebuildTarget) -> bytes:
    """Return the machine's file, in which it has the lowest priority for each virtual IP. Raises InvalidInput."""
    config = b""
    for vip in vips:
        source = vip.routers[0].node
        name = vip.instance_on(source)
        template = _as_seen_from_machine(state, source, target)
        block = vrrp.instance_block(template, name)
        priority = min(router.base_priority for router in vip.routers) - 1
        if (
            block is None
            or priority < 1
            or block.value("interface") not in state.interface_addresses[target.machine.name]
        ):
            raise _not_adaptable(source)
        if not config:
            config = template
            wanted = {other.instance_on(source) for other in vips if other.routers[0].node == source}
            for unwanted in sorted({instance.name for instance in vrrp.parse_instances(template)} - wanted):
                config = vrrp.remove_instance(config, unwanted)
        elif source != vips[0].routers[0].node:
            if vrrp.instance_block(config, name):
                raise _not_adaptable(source)
            config = b"\n".join((config, *template.split(b"\n")[block.first_line : block.last_line + 1], b""))
        config = vrrp.with_priority(config, name, priority)
    return config


def _as_seen_from_machine(state: BalancerState, source: str, target: RebuildTarget) -> bytes:
    raw = state.keepalived_configs[source]
    if raw != without_config_id(raw) or vrrp.parse(raw).child("static_ipaddress"):
        raise _not_adaptable(source)
    raw = as_single_file(with_new_addresses(raw, target))
    counterparts = counterparts_of(state, source, target.machine.name)
    swapped = {own: other for other, own in counterparts.items() if own in target.machine.addresses}
    raw = with_words(raw, counterparts | swapped)
    raw = re.sub(rb"\brouter_id\s.*", lambda line: with_words(line[0], {source: target.machine.name}), raw)
    return re.sub(rb"\b(state\s+)MASTER\b", rb"\1BACKUP", raw)


def _not_adaptable(source: str) -> InvalidInput:
    return InvalidInput(_("The keepalived configuration of {node} cannot be adapted.").format(node=source))


def keepalived_scripts(raw: bytes) -> list[str]:
    """Return the track and notify scripts, except the system's programs."""
    return _SCRIPT.findall(raw.decode("utf-8", "surrogateescape"))
