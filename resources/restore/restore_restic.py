"""Read and extract the files of a restic snapshot, with the repository of a backup job."""

import json
import os
import re
import shutil
import signal
import stat
import subprocess
import tempfile
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from itertools import islice
from pathlib import Path
from typing import IO, Any

from nascluster_node.commands import run_command
from nascluster_node.isolation import child_process, last_output
from nascluster_node.restic_syntax import escape_pattern, parse_time
from restore_files import Entry, Failure

RUNNER = "/usr/local/sbin/nascluster-backup"
RESTIC_KINDS = {"dir": "folder", "file": "file", "symlink": "link", "socket": "socket"}
GO_MODE_BITS = {1 << 23: stat.S_ISUID, 1 << 22: stat.S_ISGID, 1 << 20: stat.S_ISVTX}
REPLACEMENT_CHARACTER = "\ufffd"
FIXED_IN_VERSION = {"sparse-files": (0, 15), "link-targets": (0, 17)}
DAMAGE = re.compile(r"ciphertext verification failed|wrong data returned|<data/.*(no such file|not exist|EOF)")
MAX_DAMAGED_FILES = 5000  # Each is an argument of restic.
MAX_ERROR_BYTES = 16 << 20


class ResticFailure(Failure):
    def __init__(self, errors: IO[bytes]) -> None:
        super().__init__("restic-failed", detail=last_output(errors))
        errors.seek(0)
        self._messages = errors.read(MAX_ERROR_BYTES).decode(errors="surrogateescape")

    def damaged_files(self, top: str, files: set[str]) -> set[str]:
        """Return the files below `top` that restic names, if it has found damaged or missing data."""
        named: set[str] = set()
        for message in self._messages.split(f"ignoring error for {top}/")[1:]:
            ends = (separator.start() for separator in re.finditer(": ", message))
            named.update(files.intersection(message[:end] for end in ends))
        return named if DAMAGE.search(self._messages) else set()


def damage_failure(cause: str, paths: set[str]) -> Failure:
    return Failure(cause, str(len(paths)), "\n".join(f"/{as_in_json(path)}" for path in sorted(paths)))


def as_in_json(path: str) -> str:
    """Return a path as restic prints it in JSON, where each byte that is not valid UTF-8 is lost."""
    return re.sub("[\udc80-\udcff]", REPLACEMENT_CHARACTER, path)


def entry_of_node(path: str, node: dict[str, Any]) -> Entry:
    kind = RESTIC_KINDS.get(node["type"], "special")
    go_mode = node.get("mode", 0)
    mode = go_mode & 0o777 | sum(bit for go_bit, bit in GO_MODE_BITS.items() if go_mode & go_bit)
    size = node.get("size", 0) if kind == "file" else 0
    return Entry(path, kind, size, modified=parse_time(node["mtime"]), mode=mode, uid=node["uid"], gid=node["gid"])


class BackupSource:
    def __init__(self, job: str, volume: str, snapshot: str, *, skips_damaged: bool) -> None:
        self._job = job
        self._top = f"/volumes/{volume}"
        self._snapshot = snapshot
        self._skips_damaged = skips_damaged
        self.damaged: set[str] = set()

    def limitations(self) -> list[str]:
        """Return what this version of restic cannot restore."""
        output = run_command("restic", "version").text
        version = tuple(map(int, re.findall(r"\d+", output)[:2]))
        return [name for name, fixed_in in FIXED_IN_VERSION.items() if version < fixed_in]

    def entries(self, paths: Sequence[str], *, recursive: bool) -> Iterator[Entry]:
        """Yield those of the paths that exist, and their contents. A folder precedes its contents.

        Names that JSON has damaged are taken from the plain listing, which has the same order and only runs if needed.
        """
        arguments = ["ls", "--no-lock", "--quiet", f"--recursive={recursive}", self._snapshot]
        arguments += map(self._absolute, paths)
        skipped_lines = 0
        with closing(self._lines(*arguments, "--json")) as lines, closing(self._lines(*arguments)) as plain_lines:
            for node in map(json.loads, lines):
                if "path" not in node:
                    continue
                path = node["path"]
                line_count = path.count("\n") + 1
                if REPLACEMENT_CHARACTER in path:
                    raw = b"".join(islice(plain_lines, skipped_lines, skipped_lines + line_count))
                    path = raw[:-1].decode(errors="surrogateescape")
                    skipped_lines = 0
                    if as_in_json(path) != node["path"]:
                        raise Failure("restic-failed", detail=f"the listings differ at {path!a}")
                else:
                    skipped_lines += line_count
                entry = entry_of_node(path[len(self._top) + 1 :], node)
                if entry.is_restorable:
                    yield entry

    def versions(self, path: str) -> dict[str, tuple[Entry, int]]:
        """Return the entry at this path and its ctime in each snapshot that has one, by snapshot ID."""
        absolute = self._absolute(path)
        output = b"".join(self._lines("find", "--no-lock", "--json", escape_pattern(absolute)))
        return {
            found["snapshot"]: (entry_of_node(path, node), parse_time(node["ctime"]))
            for found in json.loads(output)
            for node in found["matches"]
            if node["path"] == as_in_json(absolute)
        }

    def extract(self, paths: Sequence[str], entries: list[Entry], target: str, report: Callable[[int], None]) -> str:
        """Restore the paths and the folders above them. Return where the top of the volume is within `target`.

        A failed run can leave wrong content under names that it does not report, such as hard links. To skip damaged
        files, restic therefore starts again without them until it succeeds.
        """
        intact = {entry.path for entry in entries if entry.kind == "file"}
        while True:
            try:
                self._restore(paths, target, report)
            except ResticFailure as failure:
                if not (damaged := failure.damaged_files(self._top, intact)):
                    raise
            else:
                return self._top.lstrip("/")
            self.damaged |= damaged
            intact -= damaged
            if not intact or len(self.damaged) > MAX_DAMAGED_FILES:
                raise damage_failure("backup-damaged", self.damaged)
            if not self._skips_damaged:
                raise damage_failure("damage-prevents-overwrite", self.damaged)
            shutil.rmtree(os.path.join(target, "volumes"))

    def _restore(self, paths: Sequence[str], target: str, report: Callable[[int], None]) -> None:
        arguments = ["restore", self._snapshot, "--quiet", f"--target={target}"]
        arguments += [f"--include={escape_pattern(self._absolute(path))}" for path in paths]
        arguments += [f"--include=!{escape_pattern(self._absolute(path))}" for path in self.damaged]
        if "sparse-files" not in self.limitations():
            arguments.append("--sparse")
        try:
            self._run_with_progress(arguments, report)
        except Failure as failure:
            if "unable to create lock" not in failure.detail:
                raise
            # A stale lock or a full target must not prevent a restore. At worst, a concurrent prune makes it fail.
            self._run_with_progress([*arguments, "--no-lock"], report)

    def _run_with_progress(self, arguments: list[str], report: Callable[[int], None]) -> None:
        """Report the bytes that the process has written, because restic 0.14 prints no progress."""
        with self._restic(arguments, subprocess.DEVNULL) as process:
            while process.returncode is None:
                with suppress(OSError):
                    report(int(Path(f"/proc/{process.pid}/io").read_text().split("wchar:")[1].split()[0]))
                with suppress(subprocess.TimeoutExpired):
                    process.wait(timeout=0.5)

    def _absolute(self, path: str) -> str:
        return f"{self._top}/{path}" if path else self._top

    def _lines(self, *arguments: str) -> Generator[bytes, None, None]:
        with self._restic(arguments, subprocess.PIPE) as process:
            yield from process.stdout or ()

    @contextmanager
    def _restic(self, arguments: Sequence[str], stdout: int) -> Iterator["subprocess.Popen[bytes]"]:
        argv = [RUNNER, "restic", self._job, *arguments]
        with (
            tempfile.TemporaryFile() as errors,
            child_process(argv, stdout=stdout, stderr=errors, stop=signal.SIGINT) as process,
        ):
            yield process
            status = process.wait()
            failure = ResticFailure(errors)
        output = failure.detail
        if re.search(r"no matching ID|Ignoring .*snapshot|failed to (find|load) snapshot", output):
            raise Failure("backup-gone", detail=output)  # restic 0.14 can exit with 0 here.
        if status and output.startswith("{") and "cause" in output:
            raise Failure(**json.loads(output))
        if status:
            raise failure
