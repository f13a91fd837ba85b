"""Change the files of a standalone NAS as its users would, and disturb its services."""

import hashlib
import itertools
import random
import re
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.lab.standalone_nas import StandaloneNas

SMB_PORT = 445
SSH_PORT = 22
FOLDER = "folder"
_LARGE_BYTES = 2_500_000  # It takes several reads, so a copy that is under way can mix two versions.


def read_tree(top: Path) -> dict[str, str]:
    """Return FOLDER or the checksum for each path."""
    return {
        str(path.relative_to(top)): FOLDER if path.is_dir() else hashlib.sha256(path.read_bytes()).hexdigest()
        for path in top.rglob("*")
    }


class ChangingFiles:
    """No name is used twice, so a path that is gone stays gone. `versions` are the checksums of all whole contents."""

    def __init__(self, top: Path, seed: int) -> None:
        self.versions: set[str] = set()
        self._top = top
        self._random = random.Random(seed)
        self._numbers = itertools.count()
        self._large_files: list[Path] = []

    def fill(self, folders: int, files: int, large_files: int = 0) -> None:
        for _folder in range(folders):
            self._create_folder()
        for _file in range(files):
            self._create_file()
        self._large_files = [self._top / f"{number}.large" for number in range(large_files)]
        for path in self._large_files:
            path.write_bytes(self._content(_LARGE_BYTES))

    def change(self) -> None:
        weights = {
            self._create_file: 6,
            lambda: self._overwrite(self._file()): 5,
            lambda: self._overwrite(self._random.choice(self._large_files)): 3,
            self._replace_file: 3,
            lambda: self._file().unlink(): 3,
            lambda: self._file().rename(self._new_path()): 2,
            self._create_folder: 1,
            self._rename_folder: 0.5,
            self._delete_folder: 0.3,
        }
        self._random.choices(list(weights), list(weights.values()))[0]()

    def _file(self) -> Path:
        return self._random.choice(sorted(self._top.rglob("*.dat")))

    def _folders(self) -> list[Path]:
        return sorted(self._top.rglob("*.dir"))

    def _new_path(self, suffix: str = ".dat") -> Path:
        return self._random.choice([self._top, *self._folders()]) / f"{next(self._numbers)}{suffix}"

    def _content(self, size: int) -> bytes:
        content = self._random.randbytes(size)
        self.versions.add(hashlib.sha256(content).hexdigest())
        return content

    def _save(self, path: Path) -> None:
        temporary = self._top.parent / "saving"
        temporary.write_bytes(self._content(self._random.choice((0, 900, 900, 5000, 20_000))))
        temporary.rename(path)

    def _create_file(self) -> None:
        self._save(self._new_path())

    def _replace_file(self) -> None:
        self._save(self._file())

    def _overwrite(self, path: Path) -> None:
        with path.open("r+b", buffering=0) as file:
            file.write(self._content(path.stat().st_size))

    def _create_folder(self) -> None:
        self._new_path(".dir").mkdir()

    def _rename_folder(self) -> None:
        folder = self._random.choice(self._folders())
        folder.rename(folder.with_name(f"{next(self._numbers)}.dir"))

    def _delete_folder(self) -> None:
        shutil.rmtree(self._random.choice([folder for folder in self._folders() if not any(folder.glob("*.dir"))]))
        self._create_folder()


class FaultyService:
    """The smbd or sshd of a NAS. Each fault lasts for a `with` block."""

    def __init__(self, nas: StandaloneNas, port: int) -> None:
        self._nas = nas
        self._port = port

    def _processes(self, *states: str) -> set[str]:
        sockets = self._nas.run("ss", "-Htnp", *states, f"src {self._nas.address}:{self._port}")
        return set(re.findall(r"pid=(\d+)", sockets))

    def _signal(self, name: str, processes: set[str]) -> None:
        self._nas.run("sh", "-c", f'kill -{name} "$@" || true', "sh", *processes)  # Some may have ended.

    @contextmanager
    def frozen(self, *, also_listener: bool = True) -> Iterator[None]:
        processes = self._processes("--all") if also_listener else self._processes()
        self._signal("STOP", processes)
        try:
            yield
        finally:
            self._signal("CONT", processes)

    @contextmanager
    def killed(self) -> Iterator[None]:
        """Of sshd, only the connections are killed."""
        is_samba = self._port == SMB_PORT
        self._signal("KILL", self._processes("--all") if is_samba else self._processes())
        try:
            yield
        finally:
            if is_samba:
                self._nas.restart_samba()

    @contextmanager
    def dropping_packets(self, fraction: float) -> Iterator[None]:
        rule = ["INPUT", "-p", "tcp", "-m", "multiport", "--ports", str(self._port)]
        rule += ["-m", "statistic", "--mode", "random", "--probability", str(fraction), "-j", "DROP"]
        self._nas.run("iptables", "-A", *rule)
        try:
            yield
        finally:
            self._nas.run("iptables", "-D", *rule)

    def disturb(self, choices: random.Random, longest_seconds: float) -> None:
        faults = {
            "killed": self.killed,
            "frozen": self.frozen,
            "connections frozen": lambda: self.frozen(also_listener=False),
            "some packets dropped": lambda: self.dropping_packets(0.2),
            "all packets dropped": lambda: self.dropping_packets(1),
        }
        name = choices.choice(list(faults))
        seconds = choices.choice((0.2, 1, longest_seconds))
        print(f"{name} for {seconds} s")
        with faults[name]():
            time.sleep(seconds)
