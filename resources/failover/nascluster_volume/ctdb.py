"""Which node CTDB has chosen for an address."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import NamedTuple

from nascluster_node.commands import CommandError, run_command

from nascluster_volume.volume import RUNTIME

_SECONDS = 5
_TAKEOVER_SECONDS = 30  # The longest time from our event script to the one that adds the address
_FRESH_SECONDS = 3  # For so long, getting the address shows that CTDB has a leader and has recovered.
_MEMBER = re.compile(r"^pnn:(\d+) +\S+ +(\S+)( \(THIS NODE\))?", re.MULTILINE)


class CtdbView(NamedTuple):
    """What this node's CTDB says while it has a leader and is not recovering.

    Attributes:
        flags: Those of each node by its number, such as "OK" or "DISCONNECTED|UNHEALTHY|INACTIVE".
        holder: The number of the node that has the address, or None.
    """

    own_number: int
    flags: dict[int, str]
    holder: int | None
    interface: str

    @property
    def is_holder(self) -> bool:
        return self.holder == self.own_number

    @property
    def is_healthy(self) -> bool:
        return self.flags[self.own_number] == "OK"

    def is_disconnected(self, number: int) -> bool:
        return "DISCONNECTED" in self.flags.get(number, "DISCONNECTED")  # A removed node is not listed.


def read_ctdb(address: str) -> CtdbView | None:
    """Return None if CTDB does not respond, or if its view may be outdated."""
    held_seconds = seconds_since_takeover(address)
    is_just_assigned = held_seconds is not None and 0 <= held_seconds < _FRESH_SECONDS
    try:
        if is_just_assigned:  # Its exit status only says whether all nodes are healthy.
            status = run_command("ctdb", "nodestatus", "all", check=False, timeout=_SECONDS).text
        else:  # This waits for the leader's next broadcast, up to a second.
            status = run_command("ctdb", "status", timeout=_SECONDS).text
            if not has_leader(status):
                return None
        addresses = run_command("ctdb", "-X", "-v", "ip", timeout=_SECONDS).text
    except CommandError:
        return None
    return parse_ctdb(status, addresses, address)


def has_leader(status: str) -> bool:
    return "Recovery mode:NORMAL" in status and bool(re.search(r"^Leader:\d", status, re.MULTILINE))


def parse_ctdb(status: str, addresses: str, address: str) -> CtdbView | None:
    members = _MEMBER.findall(status)
    own = next((int(number) for number, flags, is_own in members if is_own and "INACTIVE" not in flags), None)
    if own is None:
        return None
    rows = (line.split("|") for line in addresses.splitlines())
    holder, interface = next(((row[2], row[3]) for row in rows if row[1:2] == [address]), ("", ""))
    flags = {int(number): flags for number, flags, _is_own in members}
    return CtdbView(own, flags, int(holder) if holder.isdigit() else None, interface)


def seconds_since_takeover(address: str) -> float | None:
    """Return for how long this node has held the address, going by CTDB's events, or None if it does not."""
    try:
        age = time.time() - (RUNTIME / "addresses" / address).stat().st_mtime
    except FileNotFoundError:
        return None
    return age if is_configured(address) or abs(age) < _TAKEOVER_SECONDS else None


def is_configured(address: str) -> bool:
    """Return whether an interface of this node has the address."""
    routes = Path("/proc/net/fib_trie").read_text()
    return bool(re.search(rf"-- {re.escape(address)}\n +/32 host LOCAL", routes))


def fetch_address(address: str, view: CtdbView) -> None:
    run_command("ctdb", "moveip", address, str(view.own_number), timeout=60)


def announce_address(address: str) -> None:
    """Send a gratuitous ARP. CTDB sends none if it leaves the address on a node that was replaced for a while."""
    view = read_ctdb(address)
    if view and view.is_holder and view.interface and is_configured(address):
        run_command("ctdb", "gratarp", address, view.interface, check=False, timeout=_SECONDS)
