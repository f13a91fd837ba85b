"""The unit that serves a volume's NFS exports, and its part of the nodes' NFS configuration."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from nascluster_node.commands import CommandError, run_command

from nascluster_volume.volume import Volume

CONFIG_FILE = Path("/etc/ganesha/nascluster.conf")
RUNTIME = Path("/run/nascluster-exports")
_SECONDS = 3


def read_config(volume: Volume) -> str:
    """Return the configuration of the volume's own Ganesha, or "" if it has no exports."""
    prefix = f"#volume {volume.name}: "
    with suppress(FileNotFoundError):
        lines = CONFIG_FILE.read_text(errors="replace").split("\n")
        return "".join(f"{line.removeprefix(prefix)}\n" for line in lines if line.startswith(prefix))
    return ""


def start_if_needed(volume: Volume) -> None:
    if not _is_started(volume) and read_config(volume):
        _systemctl(volume, "start", "--no-block")


def stop(volume: Volume) -> None:
    """Kill the server. One that waits for the device ends later, and the unmount waits for that."""
    if _is_started(volume) or read_config(volume):
        _systemctl(volume, "stop")


def _is_started(volume: Volume) -> bool:
    return (RUNTIME / volume.name).exists()


def _systemctl(volume: Volume, *words: str) -> None:
    with suppress(CommandError):  # NFS must never keep the volume from its other clients.
        run_command("systemctl", *words, f"nascluster-nfs@{volume.name}.service", timeout=_SECONDS)
