"""Keep a volume's Ganesha running with the current exports, on the holder and in a mount namespace of its own."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.failover import is_held
from nascluster_node.files import write_json

from nascluster_volume.context import TICK_SECONDS
from nascluster_volume.ganesha import Ganesha
from nascluster_volume.nfs_clients import ClientList
from nascluster_volume.nfs_unit import RUNTIME, read_config
from nascluster_volume.status import log
from nascluster_volume.volume import Volume

_SETTLED_SECONDS = 3
_HUNG_SECONDS = 60
_RETRY_SECONDS = 10
_EXPORT = re.compile(r'^ *Export_Id = (\d+);\n *Path = "([^"]*)";', re.MULTILINE)
_PORT = re.compile(r"NFS_Port = (\d+);")

_Identity = tuple[int, int]


class NfsServer:
    def __init__(self, volume: Volume) -> None:
        self._volume = volume
        self._runtime = RUNTIME / volume.name
        self._files = self._runtime / "files"
        self._clients = ClientList(volume.mount_point)
        self._mounted: dict[str, _Identity] = {}
        self._restarts = 0

    def run(self) -> None:
        """Return when the volume has left or has no exports."""
        for leftover in self._files.glob("*"):  # Of a run that has failed. Ganesha would export the empty directory.
            leftover.rmdir()
        while config := self._wanted_config():
            self._publish(None, ())
            directories = self._mount_directories(config)
            self._clients.prepare_start()
            port = _PORT.search(config)
            ganesha = Ganesha(self._runtime, config, int(port[1]) if port else 0)
            try:
                failure = self._watch(ganesha, config, directories)
            finally:
                ganesha.kill()
            if failure:
                log(failure)
                self._restarts += 1
                self._publish(None, ())
                time.sleep(min(self._restarts, _RETRY_SECONDS))

    def _wanted_config(self) -> str:
        return read_config(self._volume) if is_held(self._volume.name) else ""

    def _watch(self, ganesha: Ganesha, config: str, directories: dict[int, _Identity]) -> str:
        """Return when Ganesha must end, with the reason if it has failed."""
        answered_at = reloaded_at = time.monotonic()
        while wanted := self._wanted_config():
            state = ganesha.read_state()
            now = time.monotonic()
            if ganesha.has_ended():
                return "NFS-Ganesha has ended"
            found = self._find_directories(wanted)
            is_replaced = any(found.get(number, known) != known for number, known in directories.items())
            if is_replaced or _server_settings(wanted) != _server_settings(config):
                return ""
            self._publish(state, _exports(wanted).keys() - found.keys())
            if state is None:
                if now - answered_at > _HUNG_SECONDS:
                    return "NFS-Ganesha does not respond"
                time.sleep(TICK_SECONDS)
                continue
            answered_at = now
            loaded, in_grace = state
            if not in_grace:
                self._clients.end_grace()
            if wanted != config or (found.keys() - set(loaded) and now - reloaded_at > _RETRY_SECONDS):
                config = wanted
                directories |= self._mount_directories(config)
                ganesha.reload(config)
                reloaded_at = now
            self._pause(config, 0.5 if in_grace or now - reloaded_at < _SETTLED_SECONDS else _SETTLED_SECONDS)
        return ""

    def _pause(self, config: str, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and read_config(self._volume) == config:
            time.sleep(5 * TICK_SECONDS)

    def _directories(self, config: str) -> dict[int, Path]:
        return {number: Path(path).relative_to(self._files) for number, path in _exports(config).items()}

    def _find_directories(self, config: str) -> dict[int, _Identity]:
        """Like Ganesha, follow no symbolic link."""
        found = {}
        for number, directory in self._directories(config).items():
            path = self._volume.mount_point / directory
            with suppress(OSError, RuntimeError):  # The latter is a loop of links.
                if path.resolve() == path and path.is_dir():
                    found[number] = _identity(path.stat())
        return found

    def _mount_directories(self, config: str) -> dict[int, _Identity]:
        """Ganesha finds a subvolume only as a mount. Return the directories that it will see."""
        found = self._find_directories(config)
        names = {directory.parts[0] for directory in self._directories(config).values()}
        for name in sorted(self._mounted.keys() - names):
            self._unmount(name)
        for name in sorted(names):
            try:
                self._mount(name)
            except OSError as error:
                log(f"{name} cannot be exported: {error}")
        return found

    def _mount(self, name: str) -> None:
        descriptor = os.open(self._volume.mount_point / name, os.O_PATH | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            identity = _identity(os.fstat(descriptor))
            if self._mounted.get(name) == identity:
                return
            if name in self._mounted:
                self._unmount(name)
            target = self._files / name
            target.mkdir(parents=True, exist_ok=True)
            try:
                run_command("mount", "--no-canonicalize", "--bind", f"/proc/{os.getpid()}/fd/{descriptor}", target)
            except OSError:
                target.rmdir()  # Ganesha would export it.
                raise
            self._mounted[name] = identity
        finally:
            os.close(descriptor)

    def _unmount(self, name: str) -> None:
        run_command("umount", "--lazy", self._files / name)
        (self._files / name).rmdir()
        del self._mounted[name]

    def _publish(self, state: tuple[list[int], bool] | None, unavailable: Iterable[int]) -> None:
        loaded, in_grace = state or ([], False)
        status = {
            "volume": self._volume.name,
            "responds": state is not None,
            "in_grace": in_grace,
            "restarts": self._restarts,
            "loaded_export_ids": loaded,
            "unavailable_export_ids": sorted(unavailable),
        }
        with suppress(OSError):
            write_json(self._runtime / "status.json", status, sync=False)


def _exports(config: str) -> dict[int, str]:
    return {int(number): path for number, path in _EXPORT.findall(config)}


def _server_settings(config: str) -> str:
    """Return the part that a reload would miss."""
    return config.partition("EXPORT {")[0]


def _identity(status: os.stat_result) -> _Identity:
    return status.st_dev, status.st_ino
