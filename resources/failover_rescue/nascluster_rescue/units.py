"""The rescue's own services, and the cluster's services that it replaces on this node."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.files import read_json, write_json

from nascluster_rescue.layout import STOPPED_UNITS, RescueError

_PREFIX = "nascluster-rescue-"
_CTDB = "ctdb.service"
_SAMBA_UNITS = ("smbd.service", "winbind.service")
_START_SECONDS = 600  # An OSD's store can take minutes to open.
_STOP_SECONDS = 180


def start_service(name: str, argv: Sequence[str], is_ready: Callable[[], object], needs: Iterable[str] = ()) -> str:
    """Start a service that ends with the units that it needs, wait until it is ready, and return its unit."""
    unit = f"{_PREFIX}{name}.service"
    bindings = (f"--property={relation}={other}" for other in needs for relation in ("BindsTo", "After"))
    run_command("systemd-run", "--quiet", "--collect", f"--unit={unit}", *bindings, *argv)
    deadline = time.monotonic() + _START_SECONDS
    while not is_ready():
        if not is_active(unit) or time.monotonic() > deadline:
            log = run_command("journalctl", "--quiet", "--output=cat", "--lines=6", f"--unit={unit}", check=False)
            raise RescueError(f"{unit} does not start:\n{log.text.strip()}")
        time.sleep(0.3)
    return unit


def stop_services(*names: str) -> None:
    """The names may be patterns."""
    run_command("systemctl", "stop", *(f"{_PREFIX}{name}*.service" for name in names))


def is_active(unit: str) -> bool:
    return run_command("systemctl", "--quiet", "is-active", unit, check=False).status == 0


def daemon_directories(kind: str) -> dict[str, Path]:
    """Return the data directories of this node's Ceph daemons of a kind, by their IDs."""
    directories = sorted(Path("/var/lib/ceph", kind).glob("ceph-*"))
    marker = "block" if kind == "osd" else "store.db"
    return {path.name[len("ceph-") :]: path for path in directories if (path / marker).exists()}


def stop_cluster_services() -> None:
    """Stop CTDB, which frees Samba's port, and Ceph's daemons, which frees their stores. Note which ones ran."""
    ceph = [f"ceph-{kind}@{name}.service" for kind in ("mon", "osd") for name in daemon_directories(kind)]
    running = (unit for unit in (*ceph, _CTDB) if _is_meant_to_run(unit))
    write_json(STOPPED_UNITS, {"units": sorted({*_stopped_units(), *running})}, sync=False)
    # The processes that wait for a hung volume never end, so systemd would wait for each of its time limits.
    run_command("systemctl", "stop", "--no-block", _CTDB, *_SAMBA_UNITS, check=False)
    run_command("systemctl", "kill", "--signal=KILL", "smbd.service", check=False)
    run_command("systemctl", "stop", *ceph)
    deadline = time.monotonic() + _STOP_SECONDS
    while is_listening_for_smb() or _main_process(_CTDB):
        if time.monotonic() > deadline:
            raise RescueError("CTDB or Samba does not stop. Reset the node, and start the rescue again.")
        time.sleep(0.5)
    _release_floating_addresses()


def start_cluster_services() -> None:
    """CTDB is not waited for, since it needs the other nodes."""
    if units := _stopped_units():
        run_command("systemctl", "reset-failed", *units, check=False)
        run_command("systemctl", "start", "--no-block", *units)


def is_listening_for_smb() -> bool:
    return bool(run_command("ss", "-Hltn", "sport = :445").stdout)


def _stopped_units() -> list[str]:
    return list((read_json(STOPPED_UNITS) or {}).get("units", ()))


def _is_meant_to_run(unit: str) -> bool:
    """Without a quorum, an OSD gives up after a while."""
    return is_active(unit) or run_command("systemctl", "--quiet", "is-enabled", unit, check=False).status == 0


def _main_process(unit: str) -> int:
    return int(run_command("systemctl", "show", "--value", "--property=MainPID", unit).text)


def _release_floating_addresses() -> None:
    """Remove those that a killed CTDB has left, since nodes that return would use them too."""
    path = Path("/etc/ctdb/public_addresses")
    floating = re.findall(r"^\s*([\d.]+/\d+)", path.read_text(), re.MULTILINE) if path.exists() else []
    for line in run_command("ip", "-o", "-4", "address", "show").text.splitlines():
        _number, interface, _family, address, *_details = line.split()
        if address in floating:
            run_command("ip", "address", "delete", address, "dev", interface, check=False)
