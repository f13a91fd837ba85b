"""Recognize a login through an address that keepalived, CTDB or Pacemaker may move to another node."""

from collections.abc import Sequence

from nasclustergui.machines.addresses import InterfaceAddress, parse_interface_addresses


def find_primary_address(login_address: str, interface_lines: Sequence[str]) -> str:
    """Return the primary address of the interface to which `login_address` was added, or "" if it was not added.

    Args:
        login_address: The address at which the machine accepted the SSH connection.
        interface_lines: The output of `ip -o addr`.
    """
    entries = parse_interface_addresses(interface_lines)
    login = next((entry for entry in entries if entry.address == login_address), None)
    if login is None or not _is_additional(login):
        return ""
    siblings = (entry for entry in entries if (entry.interface, entry.family) == (login.interface, login.family))
    return next((entry.address for entry in siblings if not _is_additional(entry)), "")


def _is_additional(entry: InterfaceAddress) -> bool:
    flags = entry.details.split()
    return "dynamic" not in flags and ("secondary" in flags or entry.is_host_address)
