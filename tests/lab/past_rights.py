"""An office whose rights change between snapshots. What smbclient reads today decides what it may read of the past."""

import json
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from tempfile import mkdtemp
from typing import NamedTuple

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.smb_cluster import create_user, run_app

USERS = ("ann", "ben", "dan", "eve")
ANCHOR = "notice"  # Everybody whom the share admits can read it.


class Snapshot(NamedTuple):
    """`paths` and `readers` are by document."""

    name: str
    token: str
    paths: dict[str, str]
    readers: dict[str, set[str]]


class Deletion(NamedTuple):
    """`witness` is a document that can be read by those who can still open the nearest folder."""

    path: str
    readers: set[str]
    witness: str


def create_people(lab: Lab) -> None:
    for uid, user in enumerate(USERS, start=3001):
        for n in lab.spec.joined_numbers:
            lab.exec(n, "useradd", f"--uid={uid}", "--no-create-home", "--shell=/usr/sbin/nologin", user)
        lab.exec(1, "smbpasswd", "-s", "-a", user, text=f"{SMB_PASSWORD}\n" * 2)
    for n in lab.spec.joined_numbers:
        lab.exec(n, "groupadd", "--gid=3101", "--users=ann,ben,dan", "sales")
        lab.exec(n, "groupadd", "--gid=3102", "--users=ann,ben,dan", "board")


@dataclass
class Office:
    """One share. Each document is a file that contains its own unique name."""

    lab: Lab
    address: str
    volume: str
    share: str
    is_failover: bool
    paths: dict[str, str] = field(default_factory=dict)
    deleted: dict[str, Deletion] = field(default_factory=dict)
    snapshots: list[Snapshot] = field(default_factory=list)

    def app(self, *words: str) -> str:
        return run_app(self.lab, *words, "--yes", f"--confirm={self.share}")

    def create_share(self, *options: str) -> None:
        self.app("share", "create", self.share, self.volume, "--previous-versions", *options)

    def smb(self, user: str, commands: Iterable[str], *, share: str = "") -> str:
        argv = ("smbclient", f"//{self.address}/{share or self.share}", f"--user={user}%{SMB_PASSWORD}")
        result = self.lab.hub(*argv, "--command", "; ".join(commands), check=False, timeout=600)
        return result.stdout + result.stderr

    def change(self, user: str, *commands: str) -> None:
        output = self.smb(user, commands)
        assert "NT_STATUS" not in output, output

    def set_acl(self, user: str, path: str, *arguments: str) -> None:
        self.lab.hub("smbcacls", f"//{self.address}/{self.share}", f"--user={user}%{SMB_PASSWORD}", path, *arguments)

    def readable(self, user: str, paths: Iterable[str], *, share: str = "") -> set[str]:
        """Return the paths whose content the user gets."""
        folder = Path(mkdtemp(dir=self.lab.paths.root))
        copies = {path: folder / str(number) for number, path in enumerate(paths)}
        self.smb(user, (f"get {path} {copy}" for path, copy in copies.items()), share=share)
        return {path for path, copy in copies.items() if copy.exists() and copy.read_text()}

    def add(self, user: str, folder: str, *names: str) -> None:
        commands = [f"mkdir {folder}"] if folder else []
        for name in names:
            (self.lab.paths.root / name).write_text(name)
            self.paths[name] = f"{folder}/{name}".lstrip("/")
            commands.append(f"put {self.lab.paths.root / name} {self.paths[name]}")
        self.change(user, *commands)

    def delete(self, user: str, name: str, *, witness: str) -> None:
        self.deleted[name] = Deletion(self.paths[name], self.readers()[name], witness)
        self.change(user, f"del {self.paths.pop(name)}")

    def set_permissions(self, folder: str, *options: str) -> None:
        self.app("share", "permissions", "set", self.share, folder, *options)

    def close(self, folder: str, *options: str) -> None:
        self.set_permissions(folder, "--owner=ann", "--mode=2700", *options)

    def readers(self) -> dict[str, set[str]]:
        """Return who can read each document today, or could when it was deleted and has lost no access since."""
        read = {user: self.readable(user, self.paths.values()) for user in USERS}
        readers = {name: {user for user in USERS if path in read[user]} for name, path in self.paths.items()}
        return readers | {name: each.readers & readers[each.witness] for name, each in self.deleted.items()}

    def take_snapshot(self, *, wait: bool = True) -> Snapshot:
        readers = self.readers()
        if self.is_failover:
            self.app("share", "snapshot", "create", self.share)
            listed = json.loads(run_app(self.lab, "share", "snapshot", "list", self.share, "--json"))
            name = max((each["name"] for each in listed), key=lambda name: name.rpartition("_")[2])
            taken = time.strptime(name.rpartition("_")[2], "%Y%m%d-%H%M%S")
        else:
            number = self.lab.exec(1, "gluster", "snapshot", "list").stdout.count("auto-")
            name = f"auto-{self.volume}-daily_20260131-02{number:02}"
            for words in (("create", name, self.volume, "no-timestamp"), ("activate", name)):
                self.lab.exec(1, "gluster", "--mode=script", "snapshot", *words, timeout=300)
            taken = time.strptime(name.rpartition("_")[2], "%Y%m%d-%H%M")
        snapshot = Snapshot(name, time.strftime("@GMT-%Y.%m.%d-%H.%M.%S", taken), dict(self.paths), readers)
        self.snapshots.append(snapshot)
        anchor = f"{snapshot.token}/{ANCHOR}"
        is_served = not wait or wait_until(lambda: bool(self.readable("ann", [anchor])), 60, pause=2)
        assert is_served, self.smb("ann", [f"get {anchor} -"])
        return snapshot

    def findings(self) -> list[str]:
        """Return what users read although they may not, and the earlier versions that they are wrongly denied."""
        today = self.readers()
        findings = []
        for user in USERS:
            due = set()
            forbidden = set()
            for snapshot in self.snapshots:
                for name, path in snapshot.paths.items():
                    is_admitted = user in snapshot.readers[name] & today[name]
                    (due if is_admitted else forbidden).add(f"{snapshot.token}/{path}")
                forbidden.add(f".snaps/{snapshot.name}/{ANCHOR}")
            for name, deletion in self.deleted.items():
                if user not in today[name]:
                    forbidden |= {f".recycle-{owner}/{path}" for owner in USERS for path in (name, deletion.path)}
            read = self.readable(user, due | forbidden)
            findings += [f"{user} reads {path}" for path in sorted(read & forbidden)]
            findings += [f"{user} cannot read {path}" for path in sorted(due - read)]
        return findings


def save_as_office_does(office: Office, folder: str, name: str) -> None:
    path = office.paths[name]
    office.change("ben", f"put {office.lab.paths.root / name} {folder}/new.tmp", f"rename {path} {folder}/old.tmp")
    office.change("ben", f"rename {folder}/new.tmp {path}", f"del {folder}/old.tmp")


def delete_file(office: Office, folder: str, name: str) -> None:
    office.delete("ben", name, witness=f"{folder}-kept")


def close_folder(office: Office, folder: str, _name: str) -> None:
    office.close(folder)


def deny_one_user_recursively(office: Office, folder: str, _name: str) -> None:
    office.set_permissions(folder, "--allow=ben=none", "--recursive")


def delete_file_and_close_folder(office: Office, folder: str, name: str) -> None:
    delete_file(office, folder, name)
    office.close(folder)


def close_and_delete_folder(office: Office, folder: str, name: str) -> None:
    office.close(folder)
    for each in (name, f"{folder}-kept"):
        office.delete("ann", each, witness=ANCHOR)
    office.change("ann", f"rmdir {folder}")
    assert not [finding for finding in office.findings() if " reads " in finding and f"{folder}/" in finding]
    office.change("ann", f"mkdir {folder}")  # Samba 4.17 opens no version in a deleted folder (its bug 15544).


def rename_and_close_folder(office: Office, folder: str, name: str) -> None:
    office.change("ann", f"rename {folder} {folder}2", f"mkdir {folder}")
    office.paths |= {each: f"{folder}2/{each}" for each in (name, f"{folder}-kept")}
    _close_as_client(office, f"{folder}2")


def move_to_private_folder(office: Office, folder: str, name: str) -> None:
    office.change("ann", f"mkdir {folder}-private", f"rename {office.paths[name]} {folder}-private/{name}")
    office.paths[name] = f"{folder}-private/{name}"
    _close_as_client(office, f"{folder}-private")


def close_file_as_client(office: Office, _folder: str, name: str) -> None:
    _close_as_client(office, office.paths[name])


def _close_as_client(office: Office, path: str) -> None:
    office.set_acl("ann", path, "--set", "ACL:ann:ALLOWED/0/FULL")


def leave_group(office: Office, folder: str, name: str) -> None:
    office.set_permissions(folder, "--owner=@board", "--mode=2770")
    delete_file(office, folder, name)
    office.app("share", "group", "set", "board", "--remove=ben")


def restore_to_closed_folder(office: Office, folder: str, name: str) -> None:
    office.close(folder)
    office.delete("ann", name, witness=f"{folder}-kept")
    office.paths[name] = office.deleted.pop(name).path
    office.app("restore", "files", office.paths[name], f"--share={office.share}", f"--from={office.snapshots[0].name}")
    assert office.readers()[name] == {"ann"}


def reuse_name(office: Office, folder: str, _name: str) -> None:
    office.set_permissions(folder, "--owner=dan", "--mode=2700")
    office.take_snapshot()
    run_app(office.lab, "share", "user", "delete", "dan", "--give-files-to=ann", "--yes", "--confirm=dan")
    create_user(office.lab, "dan")
    office.app("share", "user", "set", "dan", "--add-group=sales", "--add-group=board")


def widen_share(office: Office, _folder: str, _name: str) -> None:
    office.app("share", "set", office.share, "--user=@sales", "--user=eve")


CHANGES: tuple[Callable[[Office, str, str], None], ...] = (
    *(save_as_office_does, delete_file, close_folder, deny_one_user_recursively, delete_file_and_close_folder),
    *(close_and_delete_folder, rename_and_close_folder, move_to_private_folder, close_file_as_client),
    *(leave_group, restore_to_closed_folder, reuse_name, widen_share),
)


def run_changes(office: Office, seed: int) -> list[str]:
    """Make each change in a folder of its own, in random order, and return what was found after which."""
    random = Random(seed)
    for number in range(len(CHANGES)):
        office.add("ann", f"f{number}", f"f{number}-doc", f"f{number}-kept")
    office.take_snapshot()
    findings: dict[str, str] = {}
    for number, change in enumerate(random.sample(CHANGES, len(CHANGES))):
        change(office, f"f{number}", f"f{number}-doc")
        for finding in office.findings():
            findings.setdefault(finding, change.__name__)
        if random.random() < 0.2:
            office.take_snapshot()
    return [f"After {change}: {finding}" for finding, change in findings.items()]
