"""List, fetch and checksum the files of each kind of source. Nothing here writes to a source."""

from __future__ import annotations

import json
import os
import re
import shlex
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

from nascluster_node.client_graph import read_graph
from nascluster_node.commands import run_command
from nascluster_node.mounts import GLUSTERFS, mount_at

from nascluster_import import source_reader
from nascluster_import.model import FILE, FOLDER, NANOSECONDS, Cause, Entry, FileState, RunFailed, storable_time
from nascluster_import.tools import ToolFailed, tool_lines

_OWN_VOLUMES = ("/srv/gluster/", "/srv/failover/")
_SSH_OPTIONS = (
    "BatchMode=yes",
    "IdentitiesOnly=yes",
    "StrictHostKeyChecking=yes",
    "GlobalKnownHostsFile=/dev/null",
    "UpdateHostKeys=no",
    "ConnectTimeout=30",
    "ServerAliveInterval=15",
    "ServerAliveCountMax=4",
)
_PLAIN_NAME = re.compile(r"[\w #@$~.+-]+")  # It means the same as a pattern of rclone.
_RSYNC_SOME_FILES_FAILED = (23, 24)
_CAUSES = {
    "Host key verification failed": Cause.SOURCE_UNTRUSTED,
    r"Permission denied \([a-z]|logon is invalid": Cause.SOURCE_DENIED,
    r"(?i)(write|close|open|mk|receiver).*: (no space left on device|disk quota exceeded)": Cause.SHARE_FULL,
    r"\[(receiver|generator)\].*: (Transport endpoint is not connected|Read-only file)": Cause.SHARE_UNAVAILABLE,
}


def _explain(error: ToolFailed) -> RunFailed:
    if error.status == source_reader.PROGRAM_MISSING:
        return RunFailed(Cause.SOURCE_LACKS_PROGRAM, error.errors)
    causes = (cause for pattern, cause in _CAUSES.items() if re.search(pattern, error.errors))
    return RunFailed(next(causes, Cause.SOURCE_UNREACHABLE), error.errors or str(error))


class Source(ABC):
    """All methods raise RunFailed if the source as a whole fails."""

    @abstractmethod
    def probe(self) -> str:
        """Require that the top folder can be read. Return its mount point, or "" if that is unknown."""

    @abstractmethod
    def list_tree(self, excludes: list[str]) -> Iterator[dict[str, Any]]:
        """Yield items like those of `source_reader.list_tree`."""

    @abstractmethod
    def account_names(self, accounts: list[str]) -> dict[str, str]:
        """Return the names of those IDs that the source knows."""

    @abstractmethod
    def fetch(self, entries: list[Entry], directory: str, limit_kib: int) -> str:
        """Copy contents and modification times to their paths below `directory`. Return the errors of single files."""

    @abstractmethod
    def checksums(self, paths: list[bytes], limit_kib: int) -> dict[bytes, str]:
        """Return the SHA-256 checksums of the files that can be read."""

    def file_states(self, paths: list[bytes]) -> dict[bytes, FileState]:
        """Return the sizes and times that these files have now, if they still exist."""
        items = self._list_files(paths)
        return {os.fsencode(item["path"]): FileState(item["size"], storable_time(item["mtime"])) for item in items}

    @abstractmethod
    def _list_files(self, paths: list[bytes]) -> Iterator[dict[str, Any]]:
        """Yield items like those of `source_reader.list_states`."""

    def _require_only_files_failed(self, error: ToolFailed) -> None:
        failure = _explain(error)
        if failure.cause is not Cause.SOURCE_UNREACHABLE:
            raise failure from error
        self.probe()


class RsyncSource(Source):
    """A folder of this node, or of another machine over SSH."""

    def __init__(self, address: dict[str, Any], credentials: Path) -> None:
        self._top: str = address["path"]
        self._host: str = address["host"]
        options = (*_SSH_OPTIONS, f"UserKnownHostsFile={credentials}/known_hosts")
        self._ssh = ["ssh", "-F", "/dev/null", "-i", f"{credentials}/ssh_key", *(f"-o{option}" for option in options)]
        self._ssh += ["-p", str(address["port"]), "-l", address["user"]]
        self._reader = ["python3", "-ISB", "-Xutf8", "-c", Path(source_reader.__file__).read_text()]
        if self._host:
            self._reader = [*self._ssh, "--", self._host, shlex.join(self._reader)]

    def _ask(self, action: str, arguments: list[str]) -> Iterator[dict[str, Any]]:
        request = json.dumps({"top": self._top, "action": action, "arguments": arguments})
        try:
            for line in tool_lines(self._reader, request.encode()):
                if not line.startswith(b"{"):  # It would break rsync too.
                    raise RunFailed(Cause.SOURCE_UNREACHABLE, f"The login shell prints text: {os.fsdecode(line)}")
                if line.endswith(b"\n"):  # Otherwise the connection broke, which the exit status reports.
                    yield json.loads(line)
        except ToolFailed as error:
            raise _explain(error) from error

    def probe(self) -> str:
        mount_point = "".join(item["path"] for item in self._ask("mount", []))
        if not self._host:
            require_all_files_visible(mount_point)
        return mount_point

    def _list_files(self, paths: list[bytes]) -> Iterator[dict[str, Any]]:
        return self._ask("states", list(map(os.fsdecode, paths)))

    def list_tree(self, excludes: list[str]) -> Iterator[dict[str, Any]]:
        return self._ask("list", excludes)

    def account_names(self, accounts: list[str]) -> dict[str, str]:
        if not self._host and not os.path.realpath(self._top).startswith(_OWN_VOLUMES):
            # A disk has the numbers of another machine. Only SIDs mean the same everywhere.
            accounts = [account for account in accounts if account.startswith("S-") or account.endswith(":0")]
        return {item["id"]: item["name"] for item in self._ask("names", accounts)}

    def fetch(self, entries: list[Entry], directory: str, limit_kib: int) -> str:
        argv = ["rsync", "--files-from=-", "--from0", "--protect-args", "--links", "--hard-links", "--times"]
        argv += ["--omit-dir-times", "--ignore-times", "--partial", "--timeout=900", f"--bwlimit={limit_kib}"]
        # Before version 3.1.3, rsync cannot combine these two.
        argv.append("--sparse" if any(entry.used < entry.size for entry in entries) else "--inplace")
        top = self._top.rstrip("/") + "/"
        if self._host:
            argv += ["--rsh", " ".join(self._ssh)]
            top = f"[{self._host}]:{top}" if ":" in self._host else f"{self._host}:{top}"
        # Without the prefix, a name that starts with # or ; would be a comment.
        paths = b"".join(b"./" + entry.path + b"\0" for entry in entries)
        try:
            list(tool_lines([*argv, "--", top, f"{directory}/"], paths))
        except ToolFailed as error:
            if error.status not in _RSYNC_SOME_FILES_FAILED:
                raise _explain(error) from error
            self._require_only_files_failed(error)
            return str(error)
        return ""

    def checksums(self, paths: list[bytes], limit_kib: int) -> dict[bytes, str]:
        items = self._ask("checksums", list(map(os.fsdecode, paths)))
        return {os.fsencode(item["path"]): item["checksum"] for item in items}


def require_all_files_visible(mount_point: str) -> None:
    """GlusterFS hides the files of a lost brick set without an error, so they would count as deleted."""
    mount = mount_at(mount_point)
    if mount and mount.file_system == GLUSTERFS:
        graph = read_graph(Path(mount_point))
        if not graph.is_complete:
            raise RunFailed(Cause.SOURCE_INCOMPLETE, ", ".join(sorted(graph.disconnected)))


class SmbSource(Source):
    """A share that rclone reads. It shows no owners, ACLs, streams or links."""

    _UNCHANGED_NAMES = "Slash,Ctl,Del,Dot"  # rclone's internal encoding

    def __init__(self, address: dict[str, Any], credentials: Path) -> None:
        self._top = ":smb:" + address["path"].strip("/")
        domain, _backslash, user = address["user"].rpartition("\\")
        password = (credentials / "password").read_bytes()
        self._environment = {
            "RCLONE_CONFIG": "/dev/null",
            "RCLONE_SMB_HOST": f"[{address['host']}]" if ":" in address["host"] else address["host"],
            "RCLONE_SMB_PORT": str(address["port"]),
            "RCLONE_SMB_USER": user,
            "RCLONE_SMB_DOMAIN": domain or "WORKGROUP",
            "RCLONE_SMB_PASS": run_command("rclone", "--config=/dev/null", "obscure", "-", stdin=password).text.strip(),
            "RCLONE_SMB_ENCODING": self._UNCHANGED_NAMES,
            "RCLONE_LOCAL_ENCODING": self._UNCHANGED_NAMES,
        }

    def _rclone(self, *arguments: str, paths: list[bytes] | None = None) -> Iterator[bytes]:
        argv = ["rclone", "--quiet", "--retries=1", "--low-level-retries=1", "--contimeout=30s", "--timeout=2m"]
        if paths is not None:
            argv += ["--files-from-raw=-", "--no-traverse", "--no-unicode-normalization", "--checkers=1"]
            argv += ["--transfers=1", "--multi-thread-streams=0"]
        return tool_lines([*argv, *arguments], b"\n".join(paths or ()), self._environment)

    def probe(self) -> str:
        try:
            list(self._rclone("lsf", "--dirs-only", self._top))
        except ToolFailed as error:
            raise _explain(error) from error
        return ""

    def list_tree(self, excludes: list[str]) -> Iterator[dict[str, Any]]:
        yield {"path": "", "kind": FOLDER, "mtime": 0}
        for item in self._list_readable(excludes):
            *folders, name = item["path"].split("/")
            if not any(source_reader.is_excluded(folder, excludes) for folder in folders):
                yield {"path": item["path"], "kind": "excluded"} if source_reader.is_excluded(name, excludes) else item

    def _list(self, *options: str, paths: list[bytes] | None = None) -> Iterator[dict[str, Any]]:
        for line in self._rclone("lsjson", "--recursive", "--no-mimetype", *options, self._top, paths=paths):
            if line.startswith(b"{"):
                item = json.loads(line.rstrip(b",\n"))
                details = {"kind": FOLDER} if item["IsDir"] else {"kind": FILE, "size": item["Size"]}
                yield {"path": item["Path"], "mtime": _parse_time(item["ModTime"]), **details}

    def _list_files(self, paths: list[bytes]) -> Iterator[dict[str, Any]]:
        try:
            yield from self._list("--files-only", paths=paths)
        except ToolFailed as error:
            self._require_only_files_failed(error)

    def _list_readable(self, excludes: list[str]) -> Iterator[dict[str, Any]]:
        """An excluded folder must be listed for the report, but not its subfolders, which may be many snapshots."""
        try:
            yield from self._list(*(f"--exclude={name}/*/**" for name in excludes if _PLAIN_NAME.fullmatch(name)))
        except ToolFailed as error:
            denied = re.findall(r"ERROR : (.+): error listing: .*(permission denied)", error.errors)
            has_listed_the_rest = "Failed to lsjson" in error.errors
            if not (denied and has_listed_the_rest and len(denied) == error.errors.count("ERROR : ")):
                raise _explain(error) from error
            yield from ({"path": path, "error": message} for path, message in denied)

    def account_names(self, accounts: list[str]) -> dict[str, str]:
        return {}

    def fetch(self, entries: list[Entry], directory: str, limit_kib: int) -> str:
        options = (f"--bwlimit={limit_kib}k", "--no-check-dest", "--local-no-preallocate")
        try:
            list(self._rclone("copy", *options, self._top, f"{directory}/", paths=[entry.path for entry in entries]))
        except ToolFailed as error:
            self._require_only_files_failed(error)
            return str(error)
        return ""

    def checksums(self, paths: list[bytes], limit_kib: int) -> dict[bytes, str]:
        lines = self._rclone("hashsum", "sha256", "--download", f"--bwlimit={limit_kib}k", self._top, paths=paths)
        found = {}
        with suppress(ToolFailed):
            for line in lines:
                if match := re.fullmatch(rb"([0-9a-f]{64})  (.+)\n", line):
                    found[match[2]] = match[1].decode()
        if len(found) < len(paths):
            self.probe()
        return found


def _parse_time(text: str) -> int:
    """Return the nanoseconds of a time in RFC 3339."""
    fraction = re.search(r"\.(\d+)", text)
    seconds = datetime.fromisoformat(re.sub(r"\.\d+", "", text).replace("Z", "+00:00")).timestamp()
    return int(seconds) * NANOSECONDS + (int(fraction[1].ljust(9, "0")) if fraction else 0)


def open_source(address: dict[str, Any], credentials: Path) -> Source:
    return SmbSource(address, credentials) if address["kind"] == "smb" else RsyncSource(address, credentials)
