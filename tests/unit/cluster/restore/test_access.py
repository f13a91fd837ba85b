"""A restore gives back no access that was taken away. The kernel judges who can read and write."""

import os
import struct
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from tests.support.restore_program import LocalNode, local_node

pytestmark = pytest.mark.skipif(sys.platform != "linux" or os.geteuid() != 0, reason="needs root on Linux")
SALES, HR = 3001, 3002
NAMED_USER, NAMED_GROUP = 2, 8
PEOPLE = {"alice": (2001, [SALES]), "bob": (2002, [SALES]), "carol": (2003, [HR]), "newcomer": (2004, [])}
OFFICE = f"""mkdir -m 2770 team team/sub team/private; chgrp -R {SALES} team
    for file in plan sub/plan private/plan; do echo old >team/$file; chmod 660 team/$file; done
    echo old >team/diary; chmod 600 team/diary
    chown -R 2001 team/*; chmod 2700 team/private"""


@pytest.fixture
def node(tmp_path, monkeypatch) -> LocalNode:
    saved = tmp_path / "saved"
    saved.mkdir()
    shell(saved, OFFICE)
    node = local_node(saved, tmp_path, monkeypatch)
    shell(node.volume, f"cp -a {saved}/team .")
    return node


def shell(folder: Path, script: str) -> None:
    subprocess.run(["sh", "-ec", script], cwd=folder, check=True)


def add_acl_entry(folder: Path, entry: tuple[int, int, int]) -> None:
    entries = sorted([(1, 7, -1), (4, folder.stat().st_mode >> 3 & 7, -1), (16, 7, -1), (32, 0, -1), entry])
    for kind in ("access", "default"):
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries)
        os.setxattr(folder, f"system.posix_acl_{kind}", acl)


def who_can(test: str, file: Path) -> set[str]:
    """Leave the folders above out of it, since GlusterFS's caches can let somebody through a closed one."""
    top = os.open(file, os.O_PATH)
    try:
        argv = ["test", test, f"/proc/self/fd/{top}"]
        return {
            name
            for name, (uid, groups) in PEOPLE.items()
            if not subprocess.call(argv, user=uid, group=uid, extra_groups=groups, pass_fds=[top])
        }
    finally:
        os.close(top)


@pytest.mark.parametrize("overwrite", [False, True])
@pytest.mark.parametrize(
    ("change", "entry", "readers", "writers"),
    [
        (f"chgrp {HR} team", None, {"carol"}, {"carol"}),
        ("chmod g-w team", None, {"bob"}, set()),
        ("chmod g-rwx team", (NAMED_GROUP, 5, HR), {"carol"}, set()),
        ("", (NAMED_USER, 0, 2002), set(), set()),
        ("", (NAMED_GROUP, 7, HR), {"bob", "carol"}, {"bob", "carol"}),
    ],
)
def test_deleted_files_follow_their_folder(node, change, entry, readers, writers, overwrite):
    shell(node.volume, f"rm -r team/*; {change}")
    if entry:
        add_acl_entry(node.volume / "team", entry)
    assert "cause" not in node.restore("team/plan", "team/diary", "team/sub/plan", "team/private", overwrite=overwrite)
    team = node.volume / "team"
    for path in ("plan", "sub", "sub/plan"):
        assert (who_can("-r", team / path), who_can("-w", team / path)) == ({"alice", *readers}, {"alice", *writers})
    assert who_can("-r", team / "diary") == who_can("-r", team / "private") == {"alice"}


def test_overwriting_keeps_the_present_permissions_unless_the_earlier_are_wanted(node):
    shell(node.volume, f"chgrp -R {HR} team; chmod 640 team/plan; rm team/sub/plan")
    node.restore("team", overwrite=True)
    team = node.volume / "team"
    assert who_can("-r", team) == {"carol"}
    assert who_can("-r", team / "plan") == who_can("-r", team / "sub/plan") == {"alice", "carol"}
    assert who_can("-w", team / "plan") == {"alice"}
    node.restore("team", overwrite=True, earlier_permissions=True)
    assert who_can("-w", team) == who_can("-w", team / "plan") == {"alice", "bob"}


def test_copy_of_a_folder_is_closed_throughout(node):
    shell(node.volume, f"chgrp -R {HR} team; rm team/sub/plan; chown 2003 team/plan")
    assert node.restore("team")["closed"] == []
    for path in ("plan", "sub/plan"):
        assert who_can("-r", node.volume / "team (then)" / path) == {"alice", "carol"}


def test_folder_that_another_has_created_with_the_former_name_opens_nothing(node):
    shell(node.saved, "chmod 666 team/private/plan")
    shell(node.volume, "rm -r team/private; install -d -m 777 -o 2004 team/private")
    node.restore("team/private/plan")
    assert who_can("-r", node.volume / "team/private/plan") == {"alice"}


@pytest.mark.parametrize(("saved_at", "owner"), [(0, "carol"), (2**40, "alice")])
def test_files_of_a_leaver_go_to_the_new_owner(node, saved_at, owner):
    history = import_module("nascluster_node.access_history")
    history.record_handover(str(node.volume / "team"), history.Handover(2001, 2003, -1, 2003))
    shell(node.volume, "rm -r team/private team/diary")
    node.restore("team/private", "team/diary", time=saved_at)
    for path in ("diary", "private"):
        assert who_can("-r", node.volume / "team" / path) == {owner}
    assert (node.volume / "team/private/plan").stat().st_uid == PEOPLE[owner][0]


def test_folder_that_a_plan_closed_before_its_deletion_stays_closed(node):
    shell(node.volume, f"chgrp {HR} team/sub")
    folder = os.open(node.volume / "team/sub", os.O_RDONLY)
    import_module("nascluster_node.access_history").record_permissions(str(node.volume / "team"), "sub", folder)
    os.close(folder)
    shell(node.volume, "rm -r team/sub")
    node.restore("team/sub")
    assert who_can("-r", node.volume / "team/sub") == who_can("-r", node.volume / "team/sub/plan") == {"alice", "carol"}


def test_files_in_another_volume_are_no_more_open_than_in_their_own(node, tmp_path, monkeypatch):
    original = node.volume.rename(tmp_path / "original")
    node.volume.mkdir()
    shell(original, f"chgrp -R {HR} team; rm team/sub/plan")
    other = LocalNode(original, original, job="")
    monkeypatch.setattr("restore_main.original_volume", lambda _request: other.mounted("data", "as it is now"))
    node.restore("team", is_other_volume=True)
    for path in ("plan", "sub/plan"):
        assert who_can("-r", node.volume / "team" / path) == {"alice", "carol"}


def samba_python(code: str, *arguments: str) -> str:
    imports = "import os, sys; from samba import ndr; from samba.dcerpc import security, xattr\n"
    result = subprocess.run(["/usr/bin/python3", "-c", imports + code, *arguments], capture_output=True, check=False)
    if b"No module named 'samba'" in result.stderr:
        pytest.skip("needs python3-samba")
    assert result.returncode == 0, result.stderr
    return result.stdout.decode().strip()


def set_windows_acl(path: Path, entries: str) -> None:
    code = """stored = xattr.NTACL(); stored.version = 4; stored.info = xattr.security_descriptor_hash_v4()
stored.info.sd = security.descriptor.from_sddl(sys.argv[2], security.dom_sid("S-1-5-21-1-2-3"))
stored.info.description = "posix_acl"
os.setxattr(sys.argv[1], "security.NTACL", ndr.ndr_pack(stored))"""
    samba_python(code, str(path), f"O:S-1-22-1-2001G:S-1-22-2-100D:{entries}")


def read_windows_acl(path: Path) -> list[str]:
    code = """stored = ndr.ndr_unpack(xattr.NTACL, os.getxattr(sys.argv[1], "security.NTACL"))
for ace in (stored.info if stored.version == 1 else stored.info.sd).dacl.aces:
    print(f"{'AD'[ace.type]}:{ace.access_mask:x}:{str(ace.trustee).rpartition('-')[2]}")"""
    return samba_python(code, str(path)).split()


def test_files_of_the_only_user_of_a_windows_folder_open_for_the_successor(node):
    shell(node.saved, "chmod 700 team team/sub team/sub/plan")
    shell(node.volume, "chmod 700 team; rm -r team/sub")
    for top, uid in ((node.saved, 2001), (node.volume, 2003)):
        add_acl_entry(top / "team", (NAMED_USER, 7, uid))
        set_windows_acl(top / "team", f"(A;OICI;0x1301bf;;;S-1-22-1-{uid})")
    set_windows_acl(node.saved / "team/sub", "(A;OICI;0x1301bf;;;S-1-22-1-2001)")
    set_windows_acl(node.saved / "team/sub/plan", "(A;;0x1301bf;;;S-1-22-1-2001)")
    node.restore("team/sub")
    for path in (node.volume / "team/sub", node.volume / "team/sub/plan"):
        assert (who_can("-w", path), read_windows_acl(path)) == ({"alice", "carol"}, ["A:1301bf:2003"])


def test_windows_acls_follow_their_folder(node):
    def ace(kind, flags, mask, number):
        return f"({kind};{flags};0x{mask};;;S-1-22-2-{number})"

    creator = "(A;OICIIO;GA;;;CO)"
    own = "(A;;0x1f01ff;;;S-1-22-1-2001)"
    set_windows_acl(node.saved / "team", creator + ace("A", "OICI", "1301bf", SALES))
    set_windows_acl(node.saved / "team/plan", own + ace("A", "", "1301bf", SALES))
    set_windows_acl(node.saved / "team/diary", own)
    shell(node.volume, "rm team/plan team/diary; chmod g-w team")
    present = ace("D", "OICI", "1", 7), creator, ace("A", "", "1200a9", SALES), ace("A", "OICI", "1200a9", HR)
    set_windows_acl(node.volume / "team", "".join(present))
    node.restore("team/plan", "team/diary")
    assert read_windows_acl(node.volume / "team/plan") == ["D:1:7", "A:1f01ff:2001", f"A:1200a9:{HR}"]
    assert read_windows_acl(node.volume / "team/diary") == ["D:1:7", "A:1f01ff:2001"]
