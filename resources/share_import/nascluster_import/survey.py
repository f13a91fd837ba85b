"""List the source, and decide on names and permissions. Every run begins with this; it changes nothing in the share."""

from __future__ import annotations

import json
import os
import re
import shutil
from collections import Counter
from collections.abc import Iterator
from fnmatch import translate
from itertools import islice
from typing import Any

from nascluster_node.files import write_json
from nascluster_node.names import CLIENT_METADATA, INTERNAL_NAMES

from nascluster_import.account_map import AccountMap, accounts_in
from nascluster_import.derived_acl import AclRules
from nascluster_import.index import IS_FOLDER
from nascluster_import.model import FOLDER, SYMLINK, Cause, Entry, Finding, RunFailed, Skipped, digest, storable_time
from nascluster_import.names import SYSTEM_FOLDERS, assign_names, looks_mangled, name_pattern
from nascluster_import.permissions import WINDOWS_ACL, Permissions
from nascluster_import.restrictions import CLOSED, KeptPermissions, Restrictions, complete_permissions, has_other_acl
from nascluster_import.run import Run
from nascluster_import.sources import STREAM_PREFIX

_OTHER_FILE_SYSTEMS_NAMES = (".zfs", "lost+found", ".nascluster-round-trips")  # The last is that of CephFS's probes.
# They apply at every depth, since a source may contain volumes or bricks. No client lists .meta, so one is a user's.
_EXCLUDED_NAMES = [name for name in (*INTERNAL_NAMES, *_OTHER_FILE_SYSTEMS_NAMES) if name != CLIENT_METADATA]
_LEFT_OUT = {"excluded": Finding.EXCLUDED, "special": Finding.SPECIAL_FILE}
_INTERNAL_ATTRIBUTES = ("user.SAMBA_PAI", "user.glusterfs", "user.nascluster")  # The first holds the source's IDs.
_SYSTEM_FOLDER = re.compile("|".join(translate(name_pattern(name)) for name in SYSTEM_FOLDERS))
MIN_FREE_BYTES = 256 * 1024**2


class Survey:
    def __init__(self, run: Run) -> None:
        self._run = run
        self._index = run.index
        self._features = Counter({Finding.RESTRICTED.value: 0})
        self._accounts: list[dict[str, Any]] = []
        self._system_folders: set[str] = set()
        self._private_folders: list[str] = []
        self._acl_rules: AclRules | None = None
        self._mount_point = ""

    def take(self) -> None:
        self._require_separate_folders()
        self._run.source.adapt_to(self._run.settings)
        self._mount_point = self._run.source.probe()
        expected = self._index.fact("mount_point", self._mount_point)
        if self._mount_point != expected:
            raise RunFailed(Cause.SOURCE_UNMOUNTED, expected)
        if self._run.settings.reads_permissions:
            self._acl_rules = self._run.source.acl_rules()
        self._list_source()
        if self._run.source.probe() != expected:
            raise RunFailed(Cause.SOURCE_UNMOUNTED, expected)
        if not self._index.execute(f"SELECT 1 FROM listed WHERE NOT {IS_FOLDER} LIMIT 1"):
            raise RunFailed(Cause.SOURCE_EMPTY)
        self._translate_permissions()
        self._assign_targets()
        self._report_links_to_renamed()
        self.save()

    def commit(self) -> None:
        """Remember what later runs must find again."""
        self._index.store_fact("mount_point", self._mount_point)
        self._index.store_fact("mapped", [account["id"] for account in self._accounts if account["target"]])
        filled = "SELECT path, link FROM listed WHERE length(link) AND path IN (SELECT parent FROM listed)"
        self._index.execute(f"INSERT OR REPLACE INTO filled_folders {filled}")

    def save(self) -> None:
        files, size = self._index.measure(f"NOT {IS_FOLDER}")
        summary = {
            "files": files,
            "bytes": size,
            "folders": self._index.measure(f"{IS_FOLDER} AND depth")[0],
            "needed_bytes": self._index.measure("imported.version IS NOT listed.version")[1],
            "free_bytes": self._run.destination.free_bytes(),
            "accounts": self._accounts,
            "system_folders": sorted(self._system_folders),
            "private_folders": self._private_folders,
            **self._features,
        }
        write_json(self._run.directory / "survey.json", summary)

    def _require_separate_folders(self) -> None:
        settings = self._run.settings
        target = os.path.join(settings.destination["mount"], self._run.destination.directory)
        if not settings.source["host"]:
            paths = [os.path.realpath(settings.source["path"]), os.path.realpath(target)]
            if os.path.commonpath(paths) in paths:
                raise RunFailed(Cause.SOURCE_OVERLAPS)

    def _list_source(self) -> None:
        items = self._run.source.list_tree([*_EXCLUDED_NAMES, *map(name_pattern, self._run.settings.excludes)])
        restrictions = Restrictions(self._run.settings, self._acl_rules or AclRules.WINDOWS)
        insert = f"INSERT OR IGNORE INTO listed VALUES ({'?, ' * len(Entry._fields)}?, ?)"
        has_records = bool(self._index.execute("SELECT 1 FROM imported LIMIT 1"))
        while chunk := list(islice(items, 1000)):
            if shutil.disk_usage(self._run.directory).free < MIN_FREE_BYTES:
                raise RunFailed(Cause.NODE_FULL, str(self._run.directory))
            rows = []
            for item in chunk:
                path = os.fsencode(item["path"])
                parts = path.split(b"/") if path else []
                if b"\0" in path or not {b"", b".", b".."}.isdisjoint(parts):
                    raise RunFailed(Cause.ERROR, f"The source lists the invalid path {path!r}.")
                with self._run.reporting(path):
                    entry = self._build_entry(path, item, restrictions)
                    rows.append((*entry, os.path.dirname(path) if path else None, len(parts)))
            self._index.execute_many(insert, rows)
            if has_records:
                self._adopt_copies_of_rclone(chunk)
            self._run.progress.add(done_entries=len(chunk))
        self._private_folders = restrictions.private_folders

    def _adopt_copies_of_rclone(self, items: list[dict[str, Any]]) -> None:
        """Earlier releases read SMB with rclone, and knew less about a version. What is unchanged stays imported."""
        rows = (
            (item["version"], os.fsencode(item["path"]), item["rclone_version"])
            for item in items
            if "rclone_version" in item
        )
        self._index.execute_many(
            f"UPDATE imported SET version = ? WHERE path = ? AND NOT {IS_FOLDER} AND version = ?", rows
        )

    def _build_entry(self, path: bytes, item: dict[str, Any], restrictions: Restrictions) -> Entry:
        if "error" in item:
            raise Skipped(Finding.UNREADABLE, item["error"])
        if item["kind"] in _LEFT_OUT:
            raise Skipped(_LEFT_OUT[item["kind"]])
        if item["kind"] == SYMLINK and _leads_outside(item["path"], item["link"]):
            raise Skipped(Finding.OUTSIDE_LINK, item["link"])
        self._note_name(path)
        permissions, finding = restrictions.examine(path, item)
        if finding:
            self._index.add_finding(path, finding)
            self._features[finding.value] += 1
        if item.get("streams_left_out"):
            self._index.add_finding(path, Finding.STREAM_LEFT_OUT, ", ".join(item["streams_left_out"]))
        attributes = item.get("attributes", {})
        self._features["with_windows_acls"] += WINDOWS_ACL in attributes
        self._features["with_streams"] += any(name.startswith(STREAM_PREFIX) for name in attributes)
        self._features["with_other_acls"] += has_other_acl(attributes)
        kept = {
            name: value
            for name, value in attributes.items()
            if name.startswith("user.") and not name.startswith(_INTERNAL_ATTRIBUTES)
        }
        size = item.get("size", 0)
        return Entry(
            path=path,
            kind=item["kind"],
            target="",
            size=size,
            used=item.get("used", size),
            mtime=storable_time(item["mtime"]),
            version=item.get("version") or digest(size, item["mtime"], item.get("ctime"), kept),
            link=os.fsencode(item.get("link", "")),
            attributes=json.dumps(kept),
            permissions=self._number_permissions(permissions),
            is_mount=item.get("is_mount", False),
        )

    def _note_name(self, path: bytes) -> None:
        name = os.path.basename(path)
        if _SYSTEM_FOLDER.match(os.fsdecode(name)):
            self._system_folders.add(os.fsdecode(name))
        if self._run.settings.source["kind"] == "smb" and looks_mangled(name):
            self._index.add_finding(path, Finding.MANGLED_NAME)

    def _number_permissions(self, permissions: KeptPermissions | None) -> int:
        text = json.dumps(permissions) if permissions else ""
        while not (rows := self._index.execute("SELECT number FROM permissions WHERE original = ?", text)):
            self._index.execute("INSERT INTO permissions (original) VALUES (?)", text)
        return int(rows[0][0])

    def _translate_permissions(self) -> None:
        kept = "listed JOIN permissions ON number = permissions WHERE original != ''"
        query = f"SELECT number, original, count(*) FROM {kept} GROUP BY number"
        uses: Counter[str] = Counter()
        for _number, text, count in self._index.stream(query):
            if original := _parse_permissions(text).original:
                uses.update(dict.fromkeys(accounts_in(original), count))
        account_map = self._map_accounts(uses)
        for number, text, _count in self._index.stream(query):
            try:
                translated = self._translate(_parse_permissions(text), account_map)
            except Skipped as reason:
                for (path,) in self._index.stream(f"SELECT path FROM listed WHERE permissions = {number}"):
                    self._index.add_finding(path, reason.finding, reason.detail)
                self._index.execute("DELETE FROM listed WHERE permissions = ?", number)
            else:
                update = "UPDATE permissions SET translated = ?, rights = ? WHERE number = ?"
                self._index.execute(update, json.dumps(translated), digest(translated), number)

    def _translate(self, kept: KeptPermissions, account_map: AccountMap) -> Permissions:
        """With the share's permissions, a denial that cannot be mapped closes a file instead of leaving it out."""
        settings = self._run.settings
        try:
            mapped = account_map.translate(kept.original, is_folder=kept.is_folder) if kept.original else CLOSED
        except Skipped:
            if settings.maps_permissions:
                raise
            return CLOSED
        return complete_permissions(mapped, kept, settings.destination)

    def _map_accounts(self, uses: Counter[str]) -> AccountMap:
        known = self._run.source.account_names(sorted(uses)) if uses else {}
        names = {account: known.get(account, "") for account in sorted(uses)}
        needs_sids = bool(self._features["with_windows_acls"])
        account_map = AccountMap(
            names, self._run.settings.account_map, needs_sids=needs_sids, acl_rules=self._acl_rules
        )
        # Otherwise, an outage of a domain controller would take the imported files from their owners.
        expected = set(self._index.fact("mapped", [])) - account_map.corrected
        if lost := [account for account in names if account in expected and not account_map.targets[account]]:
            raise RunFailed(Cause.UNKNOWN_ACCOUNT, ", ".join(sorted({names[account] or account for account in lost})))
        self._accounts = [
            {"id": account, "name": name, "target": account_map.targets[account], "files": uses[account]}
            for account, name in names.items()
        ]
        return account_map

    def _assign_targets(self) -> None:
        children = "SELECT path, imported.target FROM listed LEFT JOIN imported USING (path, kind) WHERE parent = ?"
        for (folder,) in self._index.stream(f"SELECT path FROM listed WHERE kind = '{FOLDER}' ORDER BY depth"):
            folder_target = self._index.execute("SELECT target FROM listed WHERE path = ?", folder)[0][0]
            if folder and not folder_target:
                continue
            known = {os.path.basename(path): target for path, target in self._index.execute(children, folder)}
            earlier = {name: os.path.basename(target) for name, target in known.items() if target}
            rows = []
            for name, new_name in assign_names(known, earlier, self._run.settings.encoding).items():
                path = os.path.join(folder, name)
                target = os.path.join(folder_target, new_name)
                rows.append((target, path))
                if new_name.encode() != name:
                    self._index.add_finding(path, Finding.RENAMED, target)
            self._index.execute_many("UPDATE listed SET target = ? WHERE path = ?", rows)
        # These are the contents of folders that are left out.
        for (path,) in self._index.stream("SELECT path FROM listed WHERE depth AND target = ''"):
            self._index.add_finding(path, Finding.NO_FOLDER)
        self._index.execute("DELETE FROM listed WHERE depth AND target = ''")

    def _report_links_to_renamed(self) -> None:
        """A link keeps its text, so it no longer finds a target that gets another name."""
        for path, link in self._index.stream(f"SELECT path, link FROM listed WHERE kind = '{SYMLINK}'"):
            if any(self._index.has_finding(Finding.RENAMED, named) for named in _paths_named_by_link(path, link)):
                self._index.add_finding(path, Finding.LINK_TO_RENAMED, os.fsdecode(link))


def _paths_named_by_link(path: bytes, link: bytes) -> Iterator[bytes]:
    current = os.path.dirname(path)
    for part in link.split(b"/"):
        if part == b"..":
            current = os.path.dirname(current)
        elif part not in (b"", b"."):
            current = os.path.join(current, part)
            yield current


def _parse_permissions(text: str) -> KeptPermissions:
    original, *rest = json.loads(text)
    return KeptPermissions(original and Permissions(*original), *rest)


def _leads_outside(path: str, link: str) -> bool:
    """A ".." after a name counts too, because that name may be another link."""
    parts = [part for part in link.split("/") if part not in ("", ".")]
    steps_up = parts.count("..")
    return link.startswith("/") or steps_up > path.count("/") or ".." in parts[steps_up:]
