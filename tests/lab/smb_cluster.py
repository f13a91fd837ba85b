"""Set up clustered SMB in a lab, and write to it as a client while nodes fail."""

import itertools
import subprocess
import threading
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from tempfile import mkdtemp
from typing import Self

from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, SMB_PASSWORD, SMB_USER, VOLUME, wait_for_ctdb
from tests.lab.shell import Completed

SETUP = ("share", "setup", "--volume", VOLUME, "--address", ",".join(FLOATING_ADDRESSES))
WRITER_SCRIPT = Path(__file__).parent / "scripts" / "smb_writer.py"
WRITE_SECONDS = 10  # after which the client gives up a connection


def run_app(lab: Lab, *words: str, status: int = 0, protects: bool = False) -> str:
    """Run the command line, check its exit status and return its output.

    Unless `protects` is set, a new share has only the snapshots, previous versions and bin that the words name.
    Otherwise a test that counts snapshots or free space would depend on the hour.
    """
    if words[:2] == ("share", "create") and not protects:
        words = (*words, "--no-protection")
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=1200)
    output = result.stdout + result.stderr
    assert result.returncode == status, output[-4000:]
    return output


def create_user(lab: Lab, name: str) -> None:
    password_file = lab.paths.root / "smb-password"
    password_file.write_text(SMB_PASSWORD)
    run_app(lab, "share", "user", "create", name, f"--password-file={password_file}", "--yes")


def set_up_team_folder(lab: Lab) -> None:
    """Set up clustered SMB, the user and the share with the application's defaults."""
    run_app(lab, *SETUP, "--yes")
    create_user(lab, SMB_USER)
    run_app(lab, "share", "create", SHARE, VOLUME, "--yes")


def smbclient(lab: Lab, address: str, commands: str, *, share: str = SHARE, seconds: int = 120) -> Completed:
    argv = ("smbclient", f"//{address}/{share}", f"--user={SMB_USER}%{SMB_PASSWORD}", f"--command={commands}")
    return lab.hub("timeout", str(seconds), *argv, check=False, timeout=seconds + 60)


def leader(lab: Lab) -> int:
    """Return the lab's number of CTDB's leader. CTDB counts from 0."""
    return int(lab.exec(1, "ctdb", "leader").stdout) + 1


def floating_addresses_on(lab: Lab, n: int) -> list[str]:
    return [address for address in lab.exec(n, "hostname", "-I").stdout.split() if address in FLOATING_ADDRESSES]


def wait_for_floating_address(lab: Lab, n: int) -> str:
    assert wait_until(lambda: bool(floating_addresses_on(lab, n)), 120, pause=1)
    return floating_addresses_on(lab, n)[0]


class WritingClient:
    """Opens a new connection every `interval` seconds and writes one file, for the duration of a `with` block."""

    def __init__(self, lab: Lab, address: str, interval: float = 1, *, share: str = SHARE) -> None:
        self._lab = lab
        self._share = share
        self._address = address
        self._interval = interval
        self._folder = Path(mkdtemp(dir=lab.paths.root))
        self._acknowledged_at: dict[Path, float] = {}
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_exception: object) -> None:
        self._stopped.set()
        self._thread.join()

    def _run(self) -> None:
        numbers = itertools.count()
        with ThreadPoolExecutor(WRITE_SECONDS + 1) as pool:
            while not self._stopped.wait(self._interval):
                pool.submit(self._write, self._folder / f"{self._folder.name}-{next(numbers)}")

    def _write(self, file: Path) -> None:
        file.write_text(file.name * 4096)
        put = f"put {file} {file.name}"
        if smbclient(self._lab, self._address, put, share=self._share, seconds=WRITE_SECONDS).returncode == 0:
            self._acknowledged_at[file] = time.monotonic()

    def wait_for_writes(self, count: int = WRITE_SECONDS + 1) -> None:
        """Wait for further acknowledged files. By default, at least one of them was started after this call."""
        wanted = len(self._acknowledged_at) + count
        assert wait_until(lambda: len(self._acknowledged_at) >= wanted, 300, pause=0.2), "the share does not work"

    def longest_outage(self) -> float:
        """Return the longest time between two acknowledged files, in seconds."""
        return max(later - earlier for earlier, later in itertools.pairwise(sorted(self._acknowledged_at.values())))

    def acknowledged_files(self) -> list[Path]:
        """Return the local originals of the files that the share has acknowledged so far."""
        return list(self._acknowledged_at)

    def lost_files(self) -> list[str]:
        """Return the acknowledged files that are now missing or different."""
        files = self.acknowledged_files()
        copies = Path(mkdtemp(dir=self._folder))
        fetch = f"lcd {copies}; prompt; recurse; mget {self._folder.name}-*"
        # CTDB resets the connection when it moves the address back to a node that has recovered.
        run = partial(smbclient, self._lab, self._address, fetch, share=self._share)
        if not wait_until(lambda: run().returncode == 0, 120, pause=2):
            result = run(seconds=120 + len(files))
            assert result.returncode == 0, result.stdout[-2000:] + result.stderr[-2000:]
        contents = {copy.name: copy.read_text() for copy in copies.rglob("*") if copy.is_file()}
        return [file.name for file in files if contents.get(file.name) != file.read_text()]


class ConnectedClient(WritingClient):
    """Keeps its connection and writes several files per second. A write counts even if the file is never closed."""

    def __init__(self, lab: Lab, address: str, interval: float = 0.2) -> None:
        super().__init__(lab, address, interval)

    def _run(self) -> None:
        arguments = (self._address, SHARE, SMB_USER, SMB_PASSWORD, self._folder.name, str(self._interval))
        argv = hub_command(self._lab.paths, ("/usr/bin/python3", str(WRITER_SCRIPT), *arguments))
        with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as writer:
            reader = threading.Thread(target=self._record_acknowledgements, args=(writer.stdout,))
            reader.start()
            self._stopped.wait()
            writer.terminate()
            reader.join()

    def _record_acknowledgements(self, lines: Iterable[str]) -> None:
        for line in lines:
            file = self._folder / line.strip()
            file.write_text(file.name * 4096)
            self._acknowledged_at[file] = time.monotonic()


def write_through_silent_death(lab: Lab, n: int, client_type: type[WritingClient] = WritingClient) -> WritingClient:
    """Write to an address of node `n` until the share works without it. The node stays off."""
    with client_type(lab, wait_for_floating_address(lab, n)) as client:
        client.wait_for_writes(3)
        lab.unplug(n)  # first, or the kernel would close the node's connections
        lab.poweroff(n)
        client.wait_for_writes()
    return client


def write_through_rolling_reboot(lab: Lab) -> list[ConnectedClient]:
    """Write to every floating address while all nodes are rebooted."""
    with ExitStack() as stack:
        clients = [stack.enter_context(ConnectedClient(lab, address)) for address in FLOATING_ADDRESSES]
        for client in clients:
            client.wait_for_writes()
        run_app(lab, "node", "maintain", "all", "--reboot", "--yes")
        wait_for_ctdb(lab.spec)
        for client in clients:
            client.wait_for_writes()
    return clients


def revive(lab: Lab, n: int) -> None:
    """Boot a node after its silent death, and wait until it is healthy and its brick has caught up."""
    lab.plug(n)
    lab.poweron(n)
    wait_for_ctdb(lab.spec, n)
    heal = f"gluster volume heal {VOLUME}; gluster volume heal {VOLUME} info"
    assert wait_until(lambda: lab.sh(n, heal, check=False).stdout.count("entries: 0") == 3, 180, pause=2)
