"""What keeps its restrictions in an import, for sources that the lab lacks. See `lab/share_import_permissions`."""

import struct
import sys
from typing import Any

import pytest

from nasclustergui.core.resources import bundled_path

if sys.platform != "linux":
    pytest.skip("It runs on the nodes.", allow_module_level=True)
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("share_import"))
    from nascluster_import.derived_acl import AclRules, with_passage
    from nascluster_import.model import Finding, Settings
    from nascluster_import.permissions import NO_ID, WINDOWS_ACL, Permissions
    from nascluster_import.restrictions import Restrictions
    from nascluster_import.windows_acl import ALLOW, DENY, FULL_CONTROL, WindowsAcl, WindowsEntry, pack_acl

ADMINISTRATORS = "S-1-5-32-544"
USERS = "S-1-5-32-545"
BOB = "S-1-5-21-1-2-3-1001"
MODIFY = 0x1301BF
READ = 0x1200A9
SETTINGS = Settings({}, {"has_windows_acls": False}, "", "share", {}, [], "cp1252", 0)
Item = dict[str, Any]


def windows_folder(*entries: tuple[int, int, str]) -> Item:
    listed = (*entries, (ALLOW, FULL_CONTROL, ADMINISTRATORS))
    acl = WindowsAcl(
        ADMINISTRATORS, USERS, 0, tuple(WindowsEntry(kind, 3, rights, sid) for kind, rights, sid in listed)
    )
    return {"kind": "folder", "uid": NO_ID, "gid": NO_ID, "mode": 0, "attributes": {WINDOWS_ACL: pack_acl(acl).hex()}}


def nfs_file(*names: bytes) -> Item:
    entries = (struct.pack(">4I", 0, 0, READ, len(name)) + name + bytes(-len(name) % 4) for name in names)
    acl = struct.pack(">I", len(names)) + b"".join(entries)
    return {"kind": "file", "uid": 1000, "gid": 100, "mode": 0o644, "attributes": {"system.nfs4_acl": acl.hex()}}


def examine(top: Item, item: Item) -> tuple[Finding | None, int | None]:
    restrictions = Restrictions(SETTINGS, AclRules.WINDOWS)
    restrictions.examine(b"", top)
    kept, finding = restrictions.examine(b"item", item)
    return finding, kept.common if kept else None


@pytest.mark.parametrize(
    ("entries", "expected"),
    [
        ([(ALLOW, MODIFY, USERS), (ALLOW, READ, BOB)], (None, None)),
        ([(ALLOW, 0xE0010000, "S-1-5-11")], (None, None)),
        ([(ALLOW, READ, USERS), (ALLOW, MODIFY, BOB)], (Finding.RESTRICTED, READ)),
        ([(DENY, 0x40000000, BOB), (ALLOW, MODIFY, USERS)], (Finding.RESTRICTED, READ)),
        ([(DENY, 0x80000000, BOB), (ALLOW, MODIFY, USERS)], (Finding.RESTRICTED, 0)),
        ([(ALLOW, MODIFY, BOB)], (Finding.RESTRICTED, 0)),
        ([], (Finding.RESTRICTED, 0)),
    ],
)
def test_windows_folder_is_compared_with_the_top(entries: list[tuple[int, int, str]], expected: object) -> None:
    assert examine(windows_folder((ALLOW, MODIFY, USERS)), windows_folder(*entries)) == expected


def test_home_folder_below_a_top_for_administrators_stays_private() -> None:
    assert examine(windows_folder(), windows_folder((ALLOW, MODIFY, BOB))) == (Finding.RESTRICTED, 0)
    assert examine(windows_folder(), windows_folder()) == (None, None)


def test_nfs4_acl_closes_a_file_only_if_it_names_somebody() -> None:
    top = {"kind": "folder", "uid": 0, "gid": 0, "mode": 0o755}
    assert examine(top, nfs_file(b"OWNER@", b"GROUP@", b"EVERYONE@")) == (None, None)
    assert examine(top, nfs_file(b"OWNER@", b"bob@office", b"EVERYONE@")) == (Finding.CLOSED, 0)


def test_readers_of_a_windows_folder_can_enter_it() -> None:
    assert with_passage(Permissions(0, 0, 0o640)).mode == 0o750
