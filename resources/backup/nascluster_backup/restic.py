"""Run restic with a job's repository and credentials."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import IO, Any, NoReturn, TypeVar

from nascluster_node.commands import CommandError, run_command

from nascluster_backup import system
from nascluster_backup.diagnosis import condense, find_cause, shows_wrong_content
from nascluster_backup.errors import BackupError, Cause
from nascluster_backup.file_errors import unreadable_files
from nascluster_backup.job import Job
from nascluster_backup.target import open_target
from nascluster_backup.watchdog import Watchdog

T = TypeVar("T")
_EXIT_UNREADABLE_FILES = 3
_QUERY_RETRIES = 3
_SSH_SECONDS = 60
_STOP_POLL_SECONDS = 0.1
# restic would retry these for up to 15 minutes.
_PERMANENT_CAUSES = (Cause.TARGET_FULL, Cause.TARGET_DENIED, Cause.TARGET_UNTRUSTED, Cause.TARGET_FILE_SYSTEM)
_FAILED_UPLOAD = re.compile(r"Save\(<data/\w+>\) failed")  # after the last attempt
_DEVICE_FEATURE = "device-id-for-hardlinks"
_PROGRESS_COUNTERS = ("total_files", "files_done", "bytes_done")


def parse_message(line: bytes) -> dict[str, Any]:
    """Return the JSON object in a line, or an empty one for other text."""
    try:
        message: dict[str, Any] = json.loads(line[line.index(b"{") :].decode("utf-8", "replace"))
    except ValueError:
        return {}
    return message


class ErrorReader(threading.Thread):
    """Collect restic's error messages, and stop it when retrying is pointless."""

    def __init__(self, process: subprocess.Popen[bytes], watchdog: Watchdog, *, is_query: bool) -> None:
        super().__init__(daemon=True)
        self._process = process
        self._watchdog = watchdog
        self._is_query = is_query
        self.lines: deque[str] = deque(maxlen=200)
        self.file_errors: list[dict[str, Any]] = []
        self.damage: list[str] = []  # The first proof, which later lines must not displace
        self.has_seen_error = False
        self.started = time.time()

    def run(self) -> None:
        retries = 0
        for raw_line in self._process.stderr or ():
            message = parse_message(raw_line)
            if "during" in message:
                self.file_errors.append(message)
                continue
            line = message.get("message") or raw_line.decode("utf-8", "replace").strip()
            if not self.damage and shows_wrong_content(line):
                self.damage.append(line)
            self.lines.append(line)
            self.has_seen_error |= line.startswith("error: ")
            if line.startswith("Remove(<snapshot/"):  # An append-only server refuses this, but tagging still works.
                continue
            if "retrying after" in line and (self._is_query or find_cause(line) in _PERMANENT_CAUSES):
                retries += 1
            if retries == _QUERY_RETRIES or _FAILED_UPLOAD.search(line):
                self._watchdog.stop_restic()


class Restic:
    def __init__(self, job: Job) -> None:
        program = shutil.which("restic", path=system.ENVIRONMENT["PATH"])
        if not program:
            raise BackupError(Cause.RESTIC_MISSING)
        target = open_target(job)
        self.cache = system.CACHE / job.name
        self.cache.mkdir(mode=0o700, parents=True, exist_ok=True)
        self._secrets = [secret for secret in (*target.secrets, job.secret("password")) if secret]
        self._ssh_command = target.ssh_command
        self._disk = target.mount_point
        self.local_repository = Path(target.repository) if target.mount_point else None
        self.password_file = job.directory / "password"
        self._progress: list[object] = []
        self._watchdogs: set[Watchdog] = set()
        self._argv = [program, "--cache-dir", str(self.cache / "restic"), *target.options]
        if job.upload_limit_kib:
            self._argv.append(f"--limit-upload={job.upload_limit_kib}")
        self._environment = {
            **system.ENVIRONMENT,
            **target.environment,
            "RESTIC_REPOSITORY": target.repository,
            "RESTIC_PASSWORD_FILE": str(self.password_file),
        }

    def replace_process(self, *arguments: str) -> NoReturn:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        inherited = {name: os.environ[name] for name in ("TERM", "RESTIC_PROGRESS_FPS") if name in os.environ}
        os.execve(self._argv[0], [*self._argv, *arguments], self._environment | inherited)

    def ignore_device_numbers(self) -> None:
        """Each btrfs snapshot has another one, for which restic would store all directories again."""
        with suppress(BackupError):
            if _DEVICE_FEATURE in system.run_program(self._argv[0], "features", timeout=30):
                self._environment["RESTIC_FEATURES"] = _DEVICE_FEATURE

    def query(self, *arguments: str) -> str:
        """Return the output of a short command that needs no lock."""
        with self.open("--no-lock", *arguments, is_query=True) as output:
            return output.read().decode("utf-8", "replace")

    def run(self, *arguments: str, default_cause: Cause = Cause.ERROR) -> None:
        with self.open("--quiet", *arguments, default_cause=default_cause) as output:
            output.read()

    def follow(
        self,
        *arguments: str,
        on_message: Callable[[dict[str, Any]], None],
        cwd: Path | None = None,
        is_strict: bool = False,
    ) -> None:
        """Run a command that prints one JSON object per line."""
        with self.open("--json", *arguments, cwd=cwd, is_strict=is_strict) as output:
            for line in output:
                message = parse_message(line)
                self._progress = [message.get(name) for name in _PROGRESS_COUNTERS]
                on_message(message)

    @contextmanager
    def in_background(self, function: Callable[[], T]) -> Iterator[Future[T]]:
        """Call a function that runs restic, and wait for it after the block. If the block fails, stop restic."""
        with ThreadPoolExecutor(max_workers=1) as executor:
            future = executor.submit(function)
            try:
                yield future
                wait([future])
            finally:
                while not future.done():  # Its process may not have started yet.
                    for watchdog in self._watchdogs.copy():
                        watchdog.stop_restic()
                    wait([future], timeout=_STOP_POLL_SECONDS)

    @contextmanager
    def open(
        self,
        *arguments: str,
        is_query: bool = False,
        is_strict: bool = False,
        cwd: Path | None = None,
        default_cause: Cause = Cause.ERROR,
    ) -> Iterator[IO[bytes]]:
        """Yield restic's output, which must be read to its end.

        Raise BackupError if restic fails, and with `is_strict` also if it reports an error and carries on.
        """
        with subprocess.Popen(
            [*self._argv, *arguments],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=self._environment | {"RESTIC_PROGRESS_FPS": "1"},
            cwd=cwd,
            start_new_session=True,
        ) as process:
            assert process.stdout is not None
            watchdog = Watchdog(process, is_query=is_query, disk=self._disk, progress=lambda: self._progress)
            errors = ErrorReader(process, watchdog, is_query=is_query)
            self._watchdogs.add(watchdog)
            watchdog.start()
            errors.start()
            try:
                yield process.stdout
                process.wait()
            finally:
                watchdog.stop_restic()
                watchdog.join()
                errors.join()
                self._watchdogs.discard(watchdog)
        if process.returncode < 0:
            default_cause = Cause.INTERRUPTED
        if watchdog.cause is Cause.TARGET_UNREACHABLE:
            errors.lines.append("The connection timed out.")
        self._check_exit(process.returncode, errors, watchdog.cause or default_cause, is_strict=is_strict)

    def _check_exit(self, code: int, errors: ErrorReader, default_cause: Cause, *, is_strict: bool) -> None:
        has_succeeded = code == 0 or (code == _EXIT_UNREADABLE_FILES and errors.file_errors)
        if has_succeeded and not (is_strict and errors.has_seen_error):
            if unreadable := unreadable_files(errors.file_errors, errors.started):
                raise BackupError(Cause.SOURCE_UNREADABLE, "\n".join(unreadable))
            return
        messages = condense((*errors.damage, *errors.lines)) or f"restic exited with {code}"
        if "unable to start the sftp session" in messages and find_cause(messages) is Cause.TARGET_UNREACHABLE:
            lost_lines = [line for line in _ssh_error(self._ssh_command).splitlines() if line not in messages]
            messages = "\n".join((*lost_lines, messages))
        cause = find_cause(messages, default=default_cause)
        for secret in self._secrets:
            messages = messages.replace(secret, "***")
        raise BackupError(cause, re.sub(r"://[^/\s]*@", "://", messages))


def _ssh_error(command: tuple[str, ...]) -> str:
    """Connect again and return why that fails. restic can exit before it has passed on all of ssh's message."""
    try:
        result = run_command(*command, check=False, timeout=_SSH_SECONDS, environment=system.ENVIRONMENT)
    except CommandError:
        return ""
    return condense(result.error_text.splitlines())
