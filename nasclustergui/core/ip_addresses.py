"""Tell IP addresses from host names, and combine either with a port."""

import re
from collections.abc import Iterable, Mapping
from ipaddress import ip_address


def is_ip_address(text: str) -> bool:
    """Return whether the text is an IPv4 or IPv6 address. The latter may have a zone, as in "fe80::1%eth0"."""
    try:
        ip_address(text)
    except ValueError:
        return False
    return True


def is_loopback(text: str) -> bool:
    """Return whether the text is a loopback address. A suffix such as "%lo" is ignored."""
    address = text.partition("%")[0]
    return is_ip_address(address) and ip_address(address).is_loopback


def join_host_port(host: str, port: int | str) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def host_of(address: str) -> str:
    """Return the host of an address such as "10.0.0.1:2377" or "[fd00::1]:2377"."""
    return address.rpartition(":")[0].strip("[]")


def address_pattern(address: str) -> str:
    return rf"(?<![\w.]){re.escape(address)}(?!\.?\w)"


def replace_addresses(text: str, replacements: Mapping[str, str]) -> str:
    """Replace whole IPv4 addresses: 10.0.0.1 is found in neither 10.0.0.11 nor 110.0.0.1."""
    for old, new in replacements.items():
        text = re.sub(address_pattern(old), new, text)
    return text


def closest_address(addresses: Iterable[str], other: str) -> str:
    """Return the IP address that has the longest prefix in common with another one."""
    return min(addresses, key=lambda address: (int(ip_address(address)) ^ int(ip_address(other))).bit_length())
