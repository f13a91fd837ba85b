"""Parse interfaces, routes and bonds (`ip -j`, /sys/class/net, /proc/net/bonding), and compare MTUs."""

from collections.abc import Iterator, Mapping
from ipaddress import ip_interface

from nasclustergui.machines.details.model import Bond, NetworkInterface
from nasclustergui.machines.details.sections import JsonRow, as_count, json_rows, text_of


def parse_interfaces(address: str, links: str) -> tuple[NetworkInterface, ...]:
    """Parse `ip -j -s -d address` and "NAME|SPEED|DUPLEX|DRIVER|CARRIER" lines, skipping loopback.

    Raises ValueError.
    """
    link_details = {line.split("|")[0]: line.split("|")[1:] for line in links.splitlines() if line.count("|") == 4}
    rows = [row for row in json_rows(address) if text_of(row, "link_type") != "loopback" and text_of(row, "ifname")]
    return tuple(_parse_interface(row, link_details.get(text_of(row, "ifname"), ["", "", "", ""])) for row in rows)


def _parse_interface(row: JsonRow, link: list[str]) -> NetworkInterface:
    speed, duplex, driver, carrier = link
    info = row.get("linkinfo")
    duplex = "" if duplex == "unknown" else duplex
    return NetworkInterface(
        name=text_of(row, "ifname"),
        kind=text_of(info, "info_kind") if isinstance(info, dict) else "",
        up={"UP": True, "DOWN": False, "LOWERLAYERDOWN": False, "DORMANT": False}.get(text_of(row, "operstate")),
        carrier={"1": True, "0": False}.get(carrier),
        mtu=as_count(row.get("mtu")),
        mac=text_of(row, "address"),
        addresses=tuple(_addresses(row)),
        speed_mbps=as_count(speed) or None,  # an unknown speed is reported as -1, or as 0 by some drivers
        duplex=duplex,
        driver=driver,
        master=text_of(row, "master"),
        errors=_rx_tx_total(row, "errors"),
        dropped=_rx_tx_total(row, "dropped"),
        rx_bytes=_counter(row, "rx", "bytes"),
        tx_bytes=_counter(row, "tx", "bytes"),
    )


def _addresses(row: JsonRow) -> Iterator[str]:
    entries = row.get("addr_info")
    for entry in entries if isinstance(entries, list) else ():
        if isinstance(entry, dict) and text_of(entry, "local") and entry.get("scope") != "link":
            yield f"{text_of(entry, 'local')}/{as_count(entry.get('prefixlen'))}"


def _counter(row: JsonRow, direction: str, name: str) -> int | None:
    stats = row.get("stats64") or row.get("stats")
    side = stats.get(direction) if isinstance(stats, dict) else None
    return as_count(side.get(name)) if isinstance(side, dict) else None


def _rx_tx_total(row: JsonRow, name: str) -> int | None:
    counts = [_counter(row, direction, name) for direction in ("rx", "tx")]
    return None if None in counts else sum(count for count in counts if count is not None)


def parse_gateways(text: str) -> tuple[str, ...]:
    """Parse `ip -j route show default` into entries such as "10.0.0.1 eth0". Raises ValueError."""
    rows = json_rows(text or "[]")
    gateways = (f"{text_of(row, 'gateway')} {text_of(row, 'dev')}".strip() for row in rows)
    return tuple(gateway for gateway in gateways if gateway)  # an "unreachable default" route has no gateway


def parse_bonds(text: str) -> tuple[Bond, ...]:
    """Parse the concatenated files of /proc/net/bonding, each preceded by a line "@bond NAME"."""
    bonds: list[Bond] = []
    for block in text.split("@bond ")[1:]:
        name, _newline, rest = block.partition("\n")
        mode = active = slave = ""
        slaves: dict[str, str] = {}
        for line in rest.splitlines():
            key, _colon, value = (part.strip() for part in line.partition(":"))
            if key == "Bonding Mode":
                mode = value
            elif key == "Currently Active Slave":
                active = value
            elif key == "Slave Interface":
                slave = value
                slaves[slave] = ""
            elif key == "MII Status" and slave:
                slaves[slave] = value
        bonds.append(Bond(name.strip(), mode, "" if active == "None" else active, slaves))
    return tuple(bonds)


def mtu_differences(nodes: Mapping[str, tuple[NetworkInterface, ...]]) -> dict[str, dict[int, tuple[str, ...]]]:
    """Find networks with mismatched MTUs, as network ("10.77.0.0/24") → MTU → "NODE INTERFACE" entries.

    A mismatch drops large packets: connections are established but hang as soon as much data is sent.
    """
    by_network: dict[str, dict[int, list[str]]] = {}
    for node, interfaces in nodes.items():
        for interface in interfaces:
            if interface.mtu is None or interface.up is False:
                continue
            for network in _shared_networks(interface):
                by_network.setdefault(network, {}).setdefault(interface.mtu, []).append(f"{node} {interface.name}")
    mismatched = {network: by_mtu for network, by_mtu in by_network.items() if len(by_mtu) > 1}
    return {network: {mtu: tuple(names) for mtu, names in by_mtu.items()} for network, by_mtu in mismatched.items()}


def _shared_networks(interface: NetworkInterface) -> set[str]:
    """Return the interface's networks that other nodes can share. Docker's and libvirt's local bridges are ignored."""
    if interface.name.startswith(("docker", "virbr", "br-", "veth", "cni", "lxcbr", "podman")):
        return set()
    networks = set()
    for address in interface.addresses:
        try:
            network = ip_interface(address).network
        except ValueError:
            continue
        if network.num_addresses > 1:
            networks.add(str(network))
    return networks
