"""The office's files, and a copy of what the cluster has acknowledged. Use it in the workstation's network."""

import os
import threading
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from itertools import cycle, islice
from pathlib import Path
from tempfile import NamedTemporaryFile

from tests.faults.clients import ClientFailure
from tests.lab.nfs_client import NfsClient
from tests.lab.paths import LabError
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.shell import run

TEAM_SHARE = "team"
WINDOWS_SHARE = "projects"
WATCHED_SHARE = "scans"  # is broken on purpose, to cause an alert
SMB_SHARES = (TEAM_SHARE, WINDOWS_SHARE)
EXPORT = "builds"
OUTSIDER = "bob"
SHARE_ADMIN = "carol"
NFS_UID = 4001
FILE_BYTES = 8000
WRITE_INTERVAL = 20  # seconds
CLIENT_SECONDS = 120


def run_samba_client(program: str, address: str, share: str, *arguments: str, user: str = SMB_USER) -> str:
    """Return the output. smbclient's exit status tells only of its last command, so any error code is a failure."""
    argv = (program, f"//{address}/{share}", *arguments, "--option=smb ports=445", "-U", f"{user}%{SMB_PASSWORD}")
    result = run(*argv, check=False, timeout=CLIENT_SECONDS)
    output = result.stdout + result.stderr
    errors = [line for line in output.splitlines() if "NT_STATUS_" in line]
    if errors or result.returncode:
        raise ClientFailure(f"//{address}/{share}: {errors[0] if errors else output[-200:]}")
    return result.stdout


def smbclient(address: str, share: str, commands: str, *, user: str = SMB_USER) -> str:
    return run_samba_client("smbclient", address, share, "-c", commands, user=user)


def read_windows_acl(address: str, path: str) -> str:
    return run_samba_client("smbcacls", address, WINDOWS_SHARE, path, "--numeric")


def read_tree(folder: Path) -> dict[str, bytes]:
    return {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*") if file.is_file()}


class Documents:
    """A file whose last change was not acknowledged is in doubt, and may have any content or be missing."""

    def __init__(self, folder: Path, addresses: Sequence[str]) -> None:
        self._addresses = addresses
        self._acknowledged = folder / "acknowledged"
        self._in_doubt = folder / "in-doubt"
        self._acls = folder / "acls"

    def expected(self, share: str) -> dict[str, bytes]:
        return read_tree(self._acknowledged / share)

    def expected_acls(self) -> dict[str, str]:
        """Return the Windows ACL that each folder had when it was created."""
        return {name: acl.decode() for name, acl in read_tree(self._acls).items()}

    def wrong_files(self, share: str, folder: Path) -> list[str]:
        """Return the files that are missing from a copy of the share, differ, or should not exist."""
        expected = self.expected(share)
        found = read_tree(folder)
        names = (expected.keys() | found.keys()) - read_tree(self._in_doubt / share).keys()
        return sorted(name for name in names if expected.get(name) != found.get(name))

    def edit(self) -> None:
        """Write new files through every address. Over SMB, also overwrite one and delete one."""
        folder = _new_name()
        first, second, third = addresses = list(islice(cycle(self._addresses), 3))
        for share in SMB_SHARES:
            earlier_files = sorted(self.expected(share))
            smbclient(first, share, f"mkdir {folder}")
            for address in addresses:
                self._put(address, share, f"{folder}/{_new_name()}")
            if earlier_files:
                self._put(second, share, earlier_files[0])
                with self.changing(share, earlier_files[-1], content=None):
                    smbclient(third, share, f"del {earlier_files[-1]}")
        _write(self._acls / folder, read_windows_acl(first, folder).encode())

    def write_over_nfs(self) -> None:
        for address in self._addresses:
            name = _new_name()
            content = os.urandom(FILE_BYTES)
            with closing(NfsClient(address, f"/{EXPORT}", uid=NFS_UID)) as client, self.changing(EXPORT, name, content):
                client.write(f"/{name}", content)

    @contextmanager
    def being_written(self) -> Iterator[None]:
        """Keep saving new files over SMB during the block. Writes may fail."""
        finished = threading.Event()

        def write() -> None:
            addresses = cycle(self._addresses)
            while not finished.wait(WRITE_INTERVAL):
                with suppress(ClientFailure, LabError):
                    self._put(next(addresses), TEAM_SHARE, _new_name())

        writer = threading.Thread(target=write)
        writer.start()
        try:
            yield
        finally:
            finished.set()
            writer.join()

    @contextmanager
    def changing(self, share: str, name: str, content: bytes | None) -> Iterator[None]:
        """Expect the new content, or no file for None, unless the block fails."""
        _write(self._in_doubt / share / name, b"")
        (self._acknowledged / share / name).unlink(missing_ok=True)
        yield
        if content is not None:
            _write(self._acknowledged / share / name, content)
        (self._in_doubt / share / name).unlink()

    def _put(self, address: str, share: str, name: str) -> None:
        content = os.urandom(FILE_BYTES)
        with NamedTemporaryFile(buffering=0) as file, self.changing(share, name, content):
            file.write(content)
            smbclient(address, share, f"put {file.name} {name}")


def _new_name() -> str:
    return os.urandom(4).hex()


def _write(file: Path, content: bytes) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(content)
