"""Read a share of an SMB server."""

from __future__ import annotations

import os
import socket
import struct
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any, Union

from nascluster_node.failover import is_failover_volume

from nascluster_import.account_map import sid_of_account
from nascluster_import.derived_acl import AclRules
from nascluster_import.model import (
    FILE,
    FOLDER,
    SMB_DIRECTORY_FLAG,
    Cause,
    Entry,
    Finding,
    RunFailed,
    Settings,
    Skipped,
    digest,
    storable_time,
)
from nascluster_import.permissions import NO_ID, WINDOWS_ACL
from nascluster_import.resource_forks import FORK_STREAM, HEADER_BYTES, PREFIX, fork_file_of
from nascluster_import.smb_pool import ReaderPool
from nascluster_import.source_reader import is_excluded
from nascluster_import.sources import STREAM_PREFIX, Source, expand_in_parallel
from nascluster_import.windows_acl import EVERYONE, pack_acl, unpack_descriptor

Item = dict[str, Any]
_Task = Union[str, list[tuple[str, int]]]  # A folder to list, or paths to describe, with their flags
_CONNECT_SECONDS = 20
_PATHS_PER_TASK = 250
_ADMINISTRATORS = "S-1-5-32-544"
_NO_FILE_IDS = (0, 2**64 - 1)
_HIDDEN = 0x2
_SPARSE = 0x200
_KEPT_FLAGS = 0x27 | SMB_DIRECTORY_FLAG | _SPARSE  # With read-only, hidden, system and archive
# A stream is an extended attribute. Linux limits their names and values, and btrfs limits both together to one node.
_MOST_NAME_BYTES = 255
_MOST_STREAM_BYTES = 65535
_MOST_STREAM_BYTES_ON_BTRFS = 15 * 1024


class SmbSource(Source):
    """A share that Samba's client library reads. It shows no POSIX permissions and no hard links."""

    def __init__(self, address: dict[str, Any], credentials: Path) -> None:
        password = (credentials / "password").read_bytes().decode().partition("\n")[0].removesuffix("\r")
        login = {name: address[name] for name in ("host", "port", "path", "user")}
        self._server = (address["host"], address["port"])
        self._readers = ReaderPool({**login, "password": password})
        self._was_reached = False
        self._reads_acls = False
        self._needs_acls = False
        self._listed_fork_files: set[str] = set()
        self._added_fork_files: set[str] = set()  # The source has their contents in a stream.
        self._most_stream_bytes = _MOST_STREAM_BYTES

    def adapt_to(self, settings: Settings) -> None:
        if settings.maps_permissions and not settings.destination["has_windows_acls"]:
            raise RunFailed(Cause.ERROR, "The permissions of an SMB source need a share with Windows ACLs.")
        self._reads_acls = settings.reads_permissions
        self._needs_acls = settings.maps_permissions
        if is_failover_volume(settings.destination["volume"]):
            self._most_stream_bytes = _MOST_STREAM_BYTES_ON_BTRFS

    def probe(self) -> str:
        if not self._was_reached:  # The library would wait for minutes, and give no reason for an unknown name.
            try:
                socket.create_connection(self._server, _CONNECT_SECONDS).close()
            except (OSError, UnicodeError) as error:
                raise RunFailed(Cause.SOURCE_UNREACHABLE, f"{self._server[0]}: {error.args[-1]}") from error
            self._was_reached = True
        self._readers.check_login()
        return ""

    def list_tree(self, excludes: list[str]) -> Iterator[Item]:
        def expand(task: _Task) -> tuple[list[Item], list[_Task]]:
            return self._list_folder(task, excludes) if isinstance(task, str) else self._describe(task)

        top: _Task = [("", SMB_DIRECTORY_FLAG)]
        for item in expand_in_parallel(expand, top):
            if "error" in item and not item["path"]:
                raise RunFailed(Cause.SOURCE_FORBIDDEN, item["error"])
            yield item

    def _list_folder(self, folder: str, excludes: list[str]) -> tuple[list[Item], list[_Task]]:
        (answer,) = self._readers.ask("list_folder", [[folder]])
        if "error" in answer:
            return [{"path": folder, "error": answer["error"]}], []
        excluded = []
        wanted = []
        for name, flags in answer["entries"].items():
            path = os.path.join(folder, name)
            if name.startswith(PREFIX):
                self._listed_fork_files.add(path)
            if is_excluded(name, excludes):
                excluded.append({"path": path, "kind": "excluded"})
            else:
                wanted.append((path, flags))
        return excluded, [wanted[start : start + _PATHS_PER_TASK] for start in range(0, len(wanted), _PATHS_PER_TASK)]

    def _describe(self, listed: list[tuple[str, int]]) -> tuple[list[Item], list[_Task]]:
        answers = self._readers.ask("describe", [[*each, self._reads_acls, self._most_stream_bytes] for each in listed])
        items = []
        for (path, _flags), answer in zip(listed, answers):
            item = _build_item(path, answer, needs_acl=self._needs_acls)
            items.append(item)
            if item.get("kind") == FILE and answer["fork_bytes"]:
                items += self._fork_items(item, answer)
        return items, [item["path"] for item in items if item.get("kind") == FOLDER]

    def _fork_items(self, item: Item, answer: dict[str, Any]) -> Iterator[Item]:
        """Yield the file for its resource fork. A Samba that lists such a file keeps the fork there."""
        path = fork_file_of(item["path"])
        size = HEADER_BYTES + answer["fork_bytes"]
        if path in self._listed_fork_files:
            (listed,) = self._readers.ask("describe", [[path, 0, False, 0]])
            if listed.get("size", 0) < size:
                item["streams_left_out"].append(FORK_STREAM.removesuffix(":$DATA"))
            return
        self._added_fork_files.add(path)
        fork = {**answer, "size": size, "flags": _HIDDEN, "streams": {}}
        fork_item = _build_item(path, fork, needs_acl=self._needs_acls)
        yield {**fork_item, "version": digest(fork_item["version"], answer["fork_checksum"])}

    def account_names(self, accounts: list[str]) -> dict[str, str]:
        answers = self._readers.ask("name_account", [[sid_of_account(account)] for account in accounts])
        for answer in answers:
            if "error" in answer:
                raise RunFailed(Cause.SOURCE_UNREACHABLE, f"The names of accounts cannot be read: {answer['error']}")
        return {account: answer["name"] for account, answer in zip(accounts, answers)}

    def acl_rules(self) -> AclRules:
        """Samba may have a POSIX ACL behind the one that it shows. Only Samba has a name for the Unix user root."""
        unix_root, administrators = self.account_names(["user:0", _ADMINISTRATORS]).values()
        return AclRules.WINDOWS if administrators and not unix_root else AclRules.POSIX

    def staged_path(self, entry: Entry) -> bytes:
        """Windows allows 255 characters in a name, and Linux only 255 bytes."""
        return digest(os.fsdecode(entry.path)).encode()

    def receive(self, entries: list[Entry], directory: str, limit_kib: int) -> dict[bytes, Skipped | OSError]:
        items = []
        for entry in entries:
            path = os.fsdecode(entry.path)
            target = f"{directory}/{self.staged_path(entry).decode()}"
            items.append([path, entry.size, target, limit_kib, path in self._added_fork_files])
        failures: dict[bytes, Skipped | OSError] = {}
        for entry, answer in zip(entries, self._readers.ask("fetch", items)):
            if "errno" in answer:
                failures[entry.path] = OSError(answer["errno"], os.strerror(answer["errno"]))
            elif "error" in answer and not answer.get("is_gone"):
                failures[entry.path] = Skipped(Finding.UNREADABLE, answer["error"])
            elif "error" in answer or (answer["size"], storable_time(answer["mtime"])) != (entry.size, entry.mtime):
                failures[entry.path] = Skipped(Finding.OUTDATED)
        return failures

    def checksums(self, paths: list[bytes], limit_kib: int) -> dict[bytes, str]:
        items = [[path, limit_kib, path in self._added_fork_files] for path in map(os.fsdecode, paths)]
        answers = self._readers.ask("checksum", items)
        return {path: answer["checksum"] for path, answer in zip(paths, answers) if "checksum" in answer}

    def hidden_entries(self, paths: list[bytes]) -> dict[bytes, str]:
        answers = self._readers.ask("look_up", [[os.fsdecode(path)] for path in paths])
        return {
            path: answer.get("error", "It exists, but the server does not list it.")
            for path, answer in zip(paths, answers)
            if not answer.get("is_gone")
        }


def _build_item(path: str, answer: dict[str, Any], *, needs_acl: bool) -> Item:
    if "error" in answer:
        return {"path": path, "error": answer["error"]}
    flags = answer["flags"] & _KEPT_FLAGS
    size = 0 if flags & SMB_DIRECTORY_FLAG else answer["size"]
    item = {
        "path": path,
        "kind": FOLDER if flags & SMB_DIRECTORY_FLAG else FILE,
        "size": size,
        "mtime": answer["mtime"],
    }
    # The allocated size says nothing about holes: a deduplicated or archived file is sparse and has next to none.
    item.update(uid=NO_ID, gid=NO_ID, mode=0, used=size)
    if answer["id"] not in _NO_FILE_IDS:
        item["link"] = str(answer["id"])
    # The creation time is no part of the version: where Samba has none stored, reading a file can change it.
    item["version"] = digest(size, answer["mtime"], flags, answer["streams"])
    if not answer["streams"]:
        item["rclone_version"] = digest(size, answer["mtime"] // 10**6 * 10**6, None, {})
    item["attributes"] = attributes = {"user.DOSATTRIB": _pack_dos_attributes(flags, answer["created"])}
    item["streams_left_out"] = []
    for name, contents in answer["streams"].items():
        if name == FORK_STREAM and contents is None and item["kind"] == FILE:
            continue  # It becomes a file of its own.
        if contents is None or len(f"{STREAM_PREFIX}{name}".encode()) > _MOST_NAME_BYTES:
            item["streams_left_out"].append(name.removesuffix(":$DATA"))
        else:
            attributes[STREAM_PREFIX + name] = contents + "00"  # streams_xattr expects one more byte.
    if needs_acl and not answer["descriptor"]:
        return {"path": path, "error": "NT_STATUS_ACCESS_DENIED"}
    if answer["descriptor"]:
        try:
            attributes[WINDOWS_ACL] = _pack_windows_acl(answer["descriptor"])
        except ValueError as error:
            if needs_acl:
                return {"path": path, "error": str(error)}
    return item


def _pack_dos_attributes(flags: int, created: int) -> str:
    """Return version 4 of `xattr_DOSATTRIB` in Samba's librpc/idl/xattr.idl."""
    has_flags_and_creation_time = 0x11
    return struct.pack("<2xHH2xII8xQ", 4, 4, has_flags_and_creation_time, flags, created).hex()


@lru_cache(maxsize=256)
def _pack_windows_acl(descriptor: str) -> str:
    """Raises ValueError."""
    acl = unpack_descriptor(bytes.fromhex(descriptor))
    if acl.owner == EVERYONE:  # So says a server without ACLs, whatever it really allows.
        raise ValueError("The server shows no permissions. Use those of the share.")
    return pack_acl(acl).hex()
