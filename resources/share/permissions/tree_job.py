"""Run work on a whole tree in a process that outlives the SSH session, and follow its reports.

The worker locks its log while it lives. The same command again follows it, or starts one that skips what is done.
"""

import array
import bisect
import fcntl
import hashlib
import json
import os
import sys
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import IO

from nascluster_node.files import read_json, write_json
from nascluster_node.locks import try_to_lock

LOGS = Path("/run/nascluster-permissions")
RECORDS = Path("/var/lib/nascluster-permissions")
RECORD_SECONDS = 7 * 24 * 3600
STOP_SECONDS = 20
_STEP_SECONDS = 0.1


def report(data: object) -> None:
    sys.stdout.write(json.dumps(data) + "\n")
    sys.stdout.flush()


def is_running(log: Path) -> bool:
    with suppress(FileNotFoundError), log.open("rb") as file:
        return not try_to_lock(file, fcntl.LOCK_SH)
    return False


def require_no_job_at(folder: str) -> None:
    """A job that nobody follows holds no cluster lock, and would overwrite a later change."""
    for log in filter(is_running, LOGS.glob("*.log")):
        other = os.fsdecode(log.with_suffix(".folder").read_bytes())
        if os.path.commonpath([other, folder]) in (other, folder):
            sys.exit(f"The permissions in {other} are still being replaced. Repeat that change to follow or cancel it.")


class TreeJob:
    def __init__(self, folder: str, *arguments: object) -> None:
        self.folder = folder
        name = hashlib.sha256(json.dumps([folder, *arguments]).encode()).hexdigest()[:16]
        self.log = LOGS / f"{name}.log"
        self.stop_request = LOGS / f"{name}.stop"
        self.result = LOGS / f"{name}.json"
        self.record = RECORDS / name

    def start_and_follow(self, work: Callable[[], None]) -> None:
        """Exit as the worker does."""
        LOGS.mkdir(mode=0o700, exist_ok=True)
        with (LOGS / "start.lock").open("w") as start_lock:
            fcntl.flock(start_lock, fcntl.LOCK_EX)
            if not is_running(self.log):
                require_no_job_at(self.folder)
                self._start(work, start_lock)
            log = self.log.open("rb")
        copy_until_unlocked(log)
        result = read_json(self.result) or {"exit": "The job was ended on the node. Repeat the change to finish."}
        if not result["exit"]:
            self.record.unlink(missing_ok=True)
            self.log.unlink(missing_ok=True)
        sys.exit(result["exit"])

    def stop(self) -> None:
        if is_running(self.log):
            self.stop_request.touch()
        deadline = time.monotonic() + STOP_SECONDS
        while is_running(self.log):
            if time.monotonic() > deadline:
                sys.exit("The job waits for the volume. It stops when that responds.")
            time.sleep(_STEP_SECONDS)

    def exit_if_stopped(self) -> None:
        if self.stop_request.exists():
            sys.exit("The change was cancelled.")

    def _start(self, work: Callable[[], None], start_lock: IO[str]) -> None:
        for path in (self.stop_request, self.result, self.log):
            path.unlink(missing_ok=True)
        self.log.with_suffix(".folder").write_bytes(os.fsencode(self.folder))
        with self.log.open("ab") as log:
            fcntl.flock(log, fcntl.LOCK_EX)
            if os.fork():
                return
            os.setsid()
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            os.dup2(log.fileno(), 1)
            os.dup2(log.fileno(), 2)
        start_lock.close()
        try:
            write_json(self.result, {"exit": run_to_exit(work)}, sync=False)
        finally:
            os._exit(0)


def copy_until_unlocked(log: IO[bytes]) -> None:
    has_ended = False
    while not has_ended:
        time.sleep(_STEP_SECONDS)
        has_ended = try_to_lock(log, fcntl.LOCK_SH)
        sys.stdout.buffer.write(log.read())
        sys.stdout.flush()


def run_to_exit(work: Callable[[], None]) -> object:
    """Return the argument for `sys.exit`."""
    try:
        work()
    except SystemExit as request:
        return request.code
    except (OSError, ValueError) as failure:
        return str(failure)
    except Exception:
        return traceback.format_exc()
    return 0


class FinishedFiles:
    """Fingerprints of the files that are known to be right.

    Each covers the file's ctime, so a later change, a rollback or a write lost in a power cut makes it unknown again.
    Without room for the record, the next run reads every file.
    """

    def __init__(self, record: Path) -> None:
        self._record = record
        self._unsaved = array.array("Q")
        known = array.array("Q")
        with suppress(OSError):
            RECORDS.mkdir(mode=0o700, exist_ok=True)
            for path in RECORDS.iterdir():
                if time.time() - path.stat().st_mtime > RECORD_SECONDS:
                    path.unlink()
            data = record.read_bytes()
            known.frombytes(data[: len(data) - len(data) % known.itemsize])
            os.truncate(record, len(known) * known.itemsize)
        self._known = array.array("Q", sorted(known))
        self.not_yet_met = len(known)

    def recognise(self, *facts: object) -> bool:
        wanted = fingerprint(facts)
        index = bisect.bisect_left(self._known, wanted)
        is_known = wanted in self._known[index : index + 1]
        self.not_yet_met -= is_known
        return is_known

    def add(self, *facts: object) -> None:
        self._unsaved.append(fingerprint(facts))

    def save(self) -> None:
        with suppress(OSError), self._record.open("ab") as file:
            self._unsaved.tofile(file)
        del self._unsaved[:]


def fingerprint(facts: object) -> int:
    return int.from_bytes(hashlib.blake2b(repr(facts).encode(), digest_size=8).digest(), "big")
