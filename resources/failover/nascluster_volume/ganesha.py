"""One NFS-Ganesha process. It has a D-Bus of its own, because the node's other servers use the same name."""

from __future__ import annotations

import json
import os
import random
import signal
import subprocess
from pathlib import Path
from typing import Any

from nascluster_node.commands import CommandError, run_command

from nascluster_volume.flush_library import GANESHA_LIBRARY

_SECONDS = 4
_BUS_CONFIG = """<busconfig><listen>{address}</listen><auth>EXTERNAL</auth>
<policy user="root"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>
"""


class Ganesha:
    def __init__(self, directory: Path, config: str, port: int) -> None:
        self._file = directory / "ganesha.conf"
        self._bus_address = f"unix:path={directory}/bus"
        self._port = port
        self._file.write_text(config)
        bus_file = directory / "bus.conf"
        bus_file.write_text(_BUS_CONFIG.format(address=self._bus_address))
        bus_argv = ("dbus-daemon", "--nofork", "--nopidfile", "--print-address", f"--config-file={bus_file}")
        self._bus = subprocess.Popen(bus_argv, stdout=subprocess.PIPE)
        assert self._bus.stdout
        with self._bus.stdout as output:
            output.readline()
        # The epoch tells clients to resend uncommitted writes, so it must differ from that of the previous holder.
        epoch = str(random.randrange(1, 2**31))
        log_file = f"/var/log/ganesha/volume-{directory.name}.log"
        self._process = subprocess.Popen(
            ("ganesha.nfsd", "-F", "-f", self._file, "-L", log_file, "-p", directory / "pid", "-E", epoch),
            env={**os.environ, "DBUS_SYSTEM_BUS_ADDRESS": self._bus_address, "LD_PRELOAD": str(GANESHA_LIBRARY)},
        )

    def has_ended(self) -> bool:
        return self._process.poll() is not None or self._bus.poll() is not None

    def kill(self) -> None:
        for process in (self._process, self._bus):
            process.kill()
            process.wait()

    def reload(self, config: str) -> None:
        self._file.write_text(config)
        self._process.send_signal(signal.SIGHUP)

    def read_state(self) -> tuple[list[int], bool] | None:
        """Return the IDs of its exports and whether it is in its grace period, or None if it does not answer."""
        address = f"127.0.0.1.{self._port >> 8}.{self._port & 255}"
        try:
            exports = self._call("ExportMgr", "exportmgr", "ShowExports")[1]
            in_grace = self._call("admin", "admin", "get_grace")[0]
            run_command("rpcinfo", "-a", address, "-T", "tcp", "100003", "4", timeout=_SECONDS)
        except CommandError:
            return None
        return sorted(entry[0] for entry in exports if entry[0]), bool(in_grace)

    def _call(self, name: str, interface: str, method: str) -> Any:
        target = ("org.ganesha.nfsd", f"/org/ganesha/nfsd/{name}", f"org.ganesha.nfsd.{interface}", method)
        result = run_command(
            "busctl", f"--address={self._bus_address}", "--json=short", "call", *target, timeout=_SECONDS
        )
        return json.loads(result.text)["data"]
