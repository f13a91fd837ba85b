"""Delete documents over SMB where Samba cannot move them to the bin, and fetch them back as their user does."""

import os
import random
import shlex
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import count
from pathlib import Path, PurePosixPath
from tempfile import TemporaryDirectory

from tests.lab.cluster import Lab
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import run_app

SEED = int(os.environ.get("NAS_DELETION_SEED", "1"))
NEWCOMER = "newcomer"
_SHORT_NAMES = ("Notes", "Copy #1 of Notes", "plan.txt", "Chapter 1.part", "#1 offer #")
_LONG_NAMES = ("n" * 249 + ".pdf", "語" * 84)  # With macOS support, Samba 4.17 needs room for "._".
_LONG_FOLDER = "f" * 200  # Samba 4.22 creates a folder under a longer, temporary name.
_serial_numbers = count()

type Documents = Mapping[str, str]  # The content by path. No two have the same.


@dataclass(frozen=True)
class Site:
    """A volume, and the node and address at which it is reached. Once it has a share, `path` is the users' top."""

    lab: Lab
    volume: str
    path: str
    node: int
    address: str
    is_failover: bool = False
    share: str = ""

    def with_share(self, purpose: str, *options: str) -> Site:
        name = f"{purpose}-{self.volume}"
        run_app(self.lab, "share", "create", name, self.volume, "--recycle-bin", *options, "--yes")
        home = f"/{SMB_USER}" if "--purpose=homes" in options else ""
        return replace(self, share=name, path=f"{self.path}/{name}{home}")

    def client(self, *commands: str, user: str = SMB_USER) -> str:
        argv = ("smbclient", f"//{self.address}/{self.share}", f"--user={user}%{SMB_PASSWORD}")
        script = "".join(f"{command}\n" for command in commands)
        result = self.lab.hub("env", "LC_ALL=C.UTF-8", *argv, text=script, check=False, timeout=600)
        return result.stdout + result.stderr

    def on_node(self, script: str) -> str:
        return self.lab.sh(self.node, f"set -e; cd {self.path}; {script}", timeout=180).stdout

    def save(self, paths: Iterable[str]) -> Documents:
        """The files get their names on the node, since Samba 4.17 cannot create the longest ones on GlusterFS."""
        documents = {path: f"document {next(_serial_numbers)}" for path in paths}
        self.client(*(f'mkdir "{folder}"' for folder in _folders(documents)))
        with TemporaryDirectory(dir=self.lab.paths.root) as local:
            for content in documents.values():
                Path(local, content).write_text(content)
            output = self.client(*(f'put "{local}/{content}" "{content}"' for content in documents.values()))
        assert "NT_STATUS" not in output, output
        self.on_node("; ".join(shlex.join(("mv", content, path)) for path, content in documents.items()))
        return documents

    def delete(self, documents: Documents, user: str = SMB_USER) -> str:
        return self.client(*(f'del "{path}"' for path in documents), user=user)

    def fetch(self, folder: str, user: str = SMB_USER) -> Documents:
        with TemporaryDirectory(dir=self.lab.paths.root) as local:
            output = self.client(f"lcd {local}", f'cd "{folder}"', "prompt", "recurse", "mget *", user=user)
            assert "NT_STATUS" not in output, output
            files = (path for path in Path(local).rglob("*") if path.is_file())
            return {str(path.relative_to(local)): path.read_text() for path in files}

    def missing_from_bin(self, documents: Documents, user: str = SMB_USER) -> list[str]:
        contents = set(self.fetch(f".recycle-{user}", user).values())
        return [path for path, content in documents.items() if content not in contents]

    def fill(self, folder: str = ".") -> None:
        """Write until the limit refuses even a folder."""
        self.on_node(f"""cd {folder}; dd if=/dev/urandom of=filler bs=256K count=100 conv=fsync || true
            for number in $(seq 2000); do mkdir filler$number || exit 0; [ $number -lt 200 ] || sleep 0.1; done
            exit 1""")

    @contextmanager
    def full_volume(self) -> Iterator[None]:
        if self.is_failover:
            self.on_node(
                "for size in 256M 16M 1M 4K; do while fallocate -l $size $(mktemp -u fillerXXXXXX); do :; done; done"
            )
        else:
            self.on_node(f"gluster volume set {self.volume} storage.reserve 99")
            self.on_node("while mkdir filler; do rmdir filler; sleep 1; done")
        try:
            assert "NT_STATUS_DISK_FULL" in self.client("put /bin/bash large")
            yield
        finally:
            reset = "sync -f ." if self.is_failover else f"gluster volume reset {self.volume} storage.reserve"
            self.on_node(f"rm -rf filler* large; {reset}; until mkdir again; do sleep 1; done; rmdir again")


def _folders(paths: Iterable[str]) -> list[str]:
    """Return the folders of these files, each after its parent."""
    return sorted({str(folder) for path in paths for folder in PurePosixPath(path).parents} - {"."})


def _draw_paths(draws: random.Random, fixed: Iterable[str], number: int) -> list[str]:
    """Draw from so few names that files and folders of one round clash with those of another."""
    paths = list(fixed)
    while len(paths) < number:
        folders = draws.choices((*_SHORT_NAMES, _LONG_FOLDER), k=draws.randint(0, 2))
        path = "/".join(("work", *folders, draws.choice((*_SHORT_NAMES, _LONG_FOLDER, *_LONG_NAMES))))
        if path not in (*paths, *_folders(paths)) and not set(paths) & set(_folders([path])):
            paths.append(path)
    return paths


class DeletionTrial:
    """Documents whose names clash with those in the bin, to be deleted once the share is in some trouble."""

    def __init__(self, site: Site, *, users: tuple[str, ...] = (SMB_USER, NEWCOMER)) -> None:
        self._site = site
        self._users = users
        self._draws = random.Random(f"{SEED} {site.share}")
        twins = [f"work/{folder}{name}" for name in _LONG_NAMES for folder in ("a/", "b/")]
        self._earlier = site.save(_draw_paths(self._draws, ["work/Notes", "work/plan.txt/Notes", *twins], 12))
        site.delete(self._earlier)
        site.client(*(f'rmdir "{folder}"' for folder in reversed(_folders(self._earlier))))
        self._documents = site.save(_draw_paths(self._draws, ["work/Notes/Notes", "work/plan.txt", *twins], 20))

    def delete_and_find_lost(self) -> list[str]:
        """Return the documents that their user cannot fetch from the bin. The newcomer connects for the first time."""
        items = list(self._documents.items())
        clashing = 6
        by_user = {user: dict(items[clashing:][index :: len(self._users)]) for index, user in enumerate(self._users)}
        by_user[SMB_USER] |= dict(items[:clashing])
        started = time.monotonic()
        for user in reversed(self._users):
            self._site.delete(by_user[user], user)
        print(f"{self._site.share}: {len(items)} deletions in {time.monotonic() - started:.1f} s with seed {SEED}")
        lost = self._site.missing_from_bin(self._earlier)
        return lost + [path for user in self._users for path in self._site.missing_from_bin(by_user[user], user)]
