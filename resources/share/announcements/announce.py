# nascluster-announce 4
"""Run wsdd2 or wsdd, and Avahi under the cluster's name while this node holds the lowest floating IPv4 address.

Usage: announce.py run|check
"""

from __future__ import annotations

import html
import ipaddress
import re
import shlex
import sys
import time
import uuid
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.files import read_json

DIRECTORY = Path("/run/nascluster-announce")
PORTS_BY_UNIT = {"nascluster-announce-wsd.service": 3702, "nascluster-announce-mdns.service": 5353}
INTERVAL = 10
# Without D-Bus, smbd cannot add a second entry.
AVAHI_CONF = """\
[server]
host-name={name}
allow-interfaces={interface}
use-ipv6=no
enable-dbus=no
[wide-area]
enable-wide-area=no
[publish]
publish-addresses=no
publish-hinfo=no
publish-workstation=no
"""


def run(*argv: str) -> str:
    return run_command(*argv, timeout=30).text


def own_address() -> tuple[str, str] | None:
    """Return the address to announce and its interface, or None if another node holds it."""
    holders = dict(re.findall(r"^\|([\d.]+)\|(\d+)\|", run("ctdb", "-X", "ip", "all"), re.MULTILINE))
    if not holders:
        raise LookupError("No node holds a floating IPv4 address")
    address = min(holders, key=ipaddress.IPv4Address)
    own = run("ip", "-o", "address", "show", "to", address).split()
    return (address, own[1]) if own else None


def time_machine_shares(configuration: str) -> dict[str, str]:
    """Return the failover volume of each share, or "" for one that every node serves."""
    shares = {}
    for name, body in re.findall(r"^\[(.*)\]\n((?:\t.*\n)*)", configuration, re.MULTILINE):
        is_offered = name != "global" and not re.search(r"\t(available|browseable) = No", body)
        if is_offered and "\tfruit:time machine = yes\n" in body.lower():
            volume = re.search(rf"^\tpath = {failover.MOUNT_ROOT}/([^/\n]+)", body, re.MULTILINE)
            shares[name] = volume[1] if volume else ""
    return shares


def volume_addresses() -> dict[str, str]:
    definitions = {name: read_json(failover.DEFINITIONS / f"{name}.json") for name in failover.volume_names()}
    return {name: definition["address"] for name, definition in definitions.items() if definition}


def avahi_files(name: str, address: str, shares: dict[str, str], addresses: dict[str, str]) -> dict[str, str]:
    """Announce the cluster, and a server NAME-VOLUME for each other address that has Time Machine shares.

    Avahi gives an address only one name, so volumes that share one go by the first of them.
    """
    servers: dict[str, tuple[str, list[str]]] = {address: (name, [])}
    for share, volume in sorted(shares.items(), key=lambda item: item[1]):
        volume_server = f"{name}-{volume}".replace("_", "-").rstrip("-")
        _server, disks = servers.setdefault(addresses.get(volume, address), (volume_server, []))
        disks.append(share)
    return {
        "avahi/hosts": "".join(f"{key} {server}.local\n" for key, (server, _disks) in servers.items()),
        **{f"avahi/services/{key}.service": service_group(*server) for key, server in servers.items()},
    }


def service_group(name: str, backup_shares: list[str]) -> str:
    host = f"<host-name>{html.escape(name)}.local</host-name>"
    services = f"<service><type>_smb._tcp</type>{host}<port>445</port></service>"
    if backup_shares:
        disks = (f"dk{number}=adVN={share},adVF=0x82" for number, share in enumerate(backup_shares))
        records = "".join(f"<txt-record>{html.escape(text)}</txt-record>" for text in ("sys=adVF=0x100", *disks))
        services += f"<service><type>_adisk._tcp</type>{host}<port>9</port>{records}</service>"
    return f"<service-group><name>{html.escape(name)}</name>{services}</service-group>\n"


def wanted_files() -> dict[str, str]:
    """Return the configuration of the two daemons, or nothing if they should not run here."""
    held = own_address()
    if held is None:
        return {}
    address, interface = held
    configuration = run("testparm", "-sv")
    settings = dict(re.findall(r"^\t(netbios name|workgroup) = (.*)", configuration, re.MULTILINE))
    name = settings["netbios name"]
    variables = {"ADDRESS": address, "INTERFACE": interface, "NAME": name, "WORKGROUP": settings["workgroup"]}
    return {
        "machine-id": uuid.uuid5(uuid.NAMESPACE_DNS, f"{name}.local").hex + "\n",
        "wsd.env": "".join(f"{key}={shlex.quote(value)}\n" for key, value in variables.items()),
        "avahi/avahi-daemon.conf": AVAHI_CONF.format(name=name, interface=interface),
        **avahi_files(name, address, time_machine_shares(configuration), volume_addresses()),
    }


def supervise() -> None:
    current: dict[str, str] = {}
    last_error = ""
    while True:
        try:
            files = wanted_files()
            last_error = ""
        except (OSError, LookupError) as error:
            files = {}
            if str(error) != last_error:
                last_error = str(error)
                sys.stderr.write(f"Not announcing: {error}\n")
        if files != current:
            run("systemctl", "stop", *PORTS_BY_UNIT)
            for service in DIRECTORY.glob("avahi/services/*"):
                service.unlink()
            for name, text in files.items():
                (DIRECTORY / name).parent.mkdir(parents=True, exist_ok=True)
                (DIRECTORY / name).write_text(text, encoding="utf-8")
            current = files
        if files:
            run("systemctl", "start", *PORTS_BY_UNIT)  # Also after a crash.
        time.sleep(INTERVAL)


def check() -> None:
    """Fail if this node should announce the cluster, but a daemon does not listen."""
    for unit, port in PORTS_BY_UNIT.items() if own_address() else ():
        process = run("systemctl", "show", "--value", "--property=MainPID", unit).strip()
        if f"pid={process}," not in run("ss", "-Hlunp", f"sport = :{port}"):
            sys.exit(f"{unit} does not listen on UDP port {port}")


if __name__ == "__main__":
    {"run": supervise, "check": check}[sys.argv[1]]()
