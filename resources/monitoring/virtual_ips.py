"""Report which of keepalived's virtual IPs this node holds, in a file that the node exporter reads.

Written by NAS Cluster GUI, which starts it with nascluster-virtual-ips.timer.
"""

from __future__ import annotations

import glob
import json
import re
import sys
import time
from collections.abc import Iterator
from contextlib import suppress
from ipaddress import ip_interface
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node.commands import run_command
from nascluster_node.metrics import format_sample, write_metrics

CONFIG_FILE = Path("/etc/keepalived/keepalived.conf")
ADDRESS_BLOCKS = ("virtual_ipaddress", "virtual_ipaddress_excluded")


def read_statements(file: Path, parents: tuple[Path, ...] = ()) -> Iterator[list[str]]:
    """Yield the words of each statement, following includes. A brace is a statement of its own."""
    if file.resolve() in parents or not file.is_file():
        return
    for line in file.read_text("utf-8-sig", "replace").splitlines():
        words: list[str] = []
        for word in re.findall(r'"[^"]*"|[#!].*|[{}]|[^\s{}#!]+', line):
            if word in ("{", "}"):
                yield from filter(None, (words, [word]))
                words = []
            elif word[0] not in "#!":
                words.append(word.strip('"'))
        if len(words) == 2 and words[0].startswith("include"):
            for included in sorted(glob.glob(str(file.parent / words[1]))):
                yield from read_statements(Path(included), (*parents, file.resolve()))
        elif words:
            yield words


def configured_addresses(file: Path) -> dict[str, str]:
    """Return the name of the VRRP instance of each virtual IP."""
    addresses: dict[str, str] = {}
    blocks: list[list[str]] = []
    previous = [""]
    for words in read_statements(file):
        if words == ["{"]:
            blocks.append(previous)
        elif words == ["}"]:
            del blocks[-1:]
        elif len(blocks) == 2 and blocks[0][0] == "vrrp_instance" and blocks[1][0] in ADDRESS_BLOCKS:
            with suppress(ValueError):  # A variable or a conditional line
                addresses[str(ip_interface(words[0]).ip)] = blocks[0][-1]
        previous = words
    return addresses


def held_addresses() -> set[str]:
    interfaces = json.loads(run_command("ip", "-json", "address", "show", "up").stdout)
    return {address.get("local", "") for interface in interfaces for address in interface.get("addr_info", ())}


def main() -> None:
    addresses = configured_addresses(CONFIG_FILE)
    held = held_addresses() if addresses else set()
    now = int(time.time())
    lines = [format_sample("nascluster_virtual_ip_report_seconds", {}, now)]
    for address, instance in addresses.items():
        labels = {"address": address, "vrrp_instance": instance}
        lines.append(format_sample("nascluster_virtual_ip_held", labels, address in held))
        lines.append(format_sample("nascluster_virtual_ip_configured_seconds", labels, now))
    write_metrics("virtual-ips", lines)


if __name__ == "__main__":
    main()
