"""An import is never more open than its source, and people can work as before. Samba's client judges both.

Samba tidies up the ACLs that a client sets, so those of Windows are written into the files' attributes.
"""

import json
import os
import subprocess
from collections.abc import Iterator
from dataclasses import replace

import pytest

from nasclustergui.core.codec import to_json_data
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.subsystems.share.file_import.model import SYSTEM_FOLDERS, ImportDestination, ImportPermissions
from nasclustergui.subsystems.share.file_import.validation import parse_source
from nasclustergui.subsystems.share.query import node_script
from tests.lab.import_program import STATE, ImportProgram, program_files_of
from tests.lab.requirements import require_lab
from tests.lab.roots import NodeOS
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.standalone_nas import PC_DRIVE, SCRIPTS, StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
Nas = StandaloneNas
RELEASE_1_2 = "5868f373d"
SMB = "smb://alice@{}/office"
SSH = "root@{}:/srv/data/office"
WINDOWS_SHARE = ("create mask = 0700", "directory mask = 0700")
TEAM_SHARE = (
    "vfs objects = streams_xattr",
    "force group = users",
    "force create mode = 0770",
    "force directory mode = 0770",
)
DESTINATION = ImportDestination("files", "office", "/srv/data", has_windows_acls=True)
# The data drive of a server. On the old server, clerks is the group 3001, and sales 3002.
SERVER_DRIVE = (
    "O:BAG:SYD:PAI(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICIIO;GA;;;CO)"
    "(A;OICI;0x1200a9;;;S-1-22-2-3001)(A;CI;0x6;;;S-1-22-2-3001)"
)
OFFICE_WORK = "cd \\{}; mkdir new; cd new; put /etc/issue a; put /etc/debian_version a; rename a file"


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    require_lab()
    directory = tmp_path_factory.mktemp("old")
    with running_nas(directory, "10.77.0.50", first_id=2001, network=None, system=NodeOS.DEBIAN13) as nas:
        yield nas


@pytest.fixture(scope="module")
def new(old: Nas, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    """As on a cluster, each user has a primary group of their own."""
    directory = tmp_path_factory.mktemp("new")
    with running_nas(directory, "10.77.0.51", first_id=2002, network=old.network, system=NodeOS.DEBIAN13) as nas:
        nas.sh("for user in alice bob carol; do groupadd $user; usermod --gid $user $user; done")
        yield nas


@pytest.fixture
def program(old: Nas, new: Nas) -> ImportProgram:
    for nas in (old, new):
        nas.sh("cd /srv/data; rm -rf office .nascluster-*; mkdir office")
    program = ImportProgram(old, new)
    program.configure(source=parse_source(SMB.format(old.address)))
    return program


def may(nas: Nas, user: str, commands: str) -> bool:
    argv = nas.command("smbclient", f"//{nas.address}/office", f"--user={user}%{SMB_PASSWORD}", "-c", commands)
    result = subprocess.run(argv, capture_output=True, errors="replace")
    return not result.returncode and "NT_STATUS" not in result.stdout + result.stderr


def rights(nas: Nas, paths: list[str]) -> set[tuple[str, str, str]]:
    script = ("python3", "-I", str(SCRIPTS / "smb_open_rights.py"), nas.address, "office")
    return {
        (user, right, path)
        for user in ("bob", "carol")
        for right, path in json.loads(nas.run(*script, user, SMB_PASSWORD, *paths))
    }


def add_drives(old: Nas) -> None:
    old.sh("mkdir -m 777 server pc; touch file")
    old.store_windows_acls({"server": SERVER_DRIVE, "pc": PC_DRIVE})


def assert_people_work_as_on_windows(new: Nas, folder: str = "new") -> None:
    assert may(new, "bob", f"put /etc/issue server\\{folder}\\file; get server\\{folder}\\file /dev/null")
    assert may(new, "carol", f"get server\\{folder}\\file /dev/null")
    assert not may(new, "carol", f"put /etc/issue server\\{folder}\\file")
    assert not may(new, "carol", f"del server\\{folder}\\file")
    script = ("python3", "-I", str(SCRIPTS / "smb_operations.py"), new.address, "office", f"pc\\{folder}")
    assert not any(json.loads(new.run(*script, "carol", SMB_PASSWORD)).values())


@pytest.mark.parametrize("source", [SMB, SSH])
def test_people_work_in_the_default_folders_of_windows(old: Nas, new: Nas, program: ImportProgram, source: str) -> None:
    add_drives(old)
    program.configure(source=parse_source(source.format(old.address)))
    assert program.findings("copy") == program.findings("verify") == {}
    with new.configured(*WINDOWS_SHARE):
        assert may(new, "bob", OFFICE_WORK.format("server"))
        assert may(new, "bob", OFFICE_WORK.format("pc"))
        assert_people_work_as_on_windows(new)


def test_guests_inherit_nothing_from_authenticated_users(old: Nas, new: Nas, program: ImportProgram) -> None:
    add_drives(old)
    program.configure(destination=replace(DESTINATION, admits_guests=True))
    assert program.findings("copy") == {}
    assert "Everyone" not in new.run("smbcacls", f"//{new.address}/office", f"--user=alice%{SMB_PASSWORD}", "pc")


def add_private_files(old: Nas) -> list[str]:
    """Return the files. bob is in clerks and sales, and carol only in clerks."""
    old.sh(
        """mkdir open sales templates windows; chmod 777 .
        echo 1 | tee open/file own named shut denied sales/file templates/file windows/file
        chmod -R a+rwX .; chgrp -R sales sales; chmod 770 sales; chmod -R go-w templates
        chown bob own; chmod 600 own; setfacl -m u:carol:- named; chgrp sales shut; chmod 606 shut"""
    )
    old.store_windows_acls(
        {
            "denied": "O:BAG:SYD:(D;;0x7;;;S-1-22-2-3002)(A;;FA;;;WD)",
            "windows": "O:BAG:SYD:P(A;OICI;FA;;;BA)(A;OICI;0x1301bf;;;S-1-22-2-3002)",
            "windows/file": "O:BAG:SYD:(A;ID;FA;;;BA)(A;ID;0x1301bf;;;S-1-22-2-3002)",
        }
    )
    return ["open/file", "own", "named", "shut", "denied", "sales/file", "templates/file", "windows/file"]


@pytest.mark.parametrize("source", [SMB, SSH])
@pytest.mark.parametrize("settings", [TEAM_SHARE, WINDOWS_SHARE], ids=["team", "windows"])
def test_restrictions_outlast_the_permissions_of_the_share(
    old: Nas, new: Nas, program: ImportProgram, source: str, settings: tuple[str, ...]
) -> None:
    paths = add_private_files(old)
    if settings is TEAM_SHARE:
        new.sh("chgrp users .; chmod 2770 .")
    else:
        new.sh("chmod 777 .")
        new.store_windows_acls({".": "O:BAG:SYD:(A;OICI;FA;;;WD)"})
    program.configure(
        source=parse_source(source.format(old.address)),
        permissions=ImportPermissions.SHARE,
        destination=replace(DESTINATION, has_windows_acls=settings is WINDOWS_SHARE),
    )
    restricted = {path.partition("/")[0]: "restricted" for path in paths[1:]}
    assert program.findings("copy") == program.findings("verify") == restricted
    assert program.status().is_verified
    assert program.status().survey.private_folders == ("sales", "windows")
    before = rights(old, paths)
    with new.configured(*settings):
        after = rights(new, paths)
        assert after <= before
        # Only over SMB can a Windows ACL become a POSIX one.
        assert {path for _user, _right, path in before - after} <= (
            {"denied", "windows/file"} if (source, settings) == (SSH, TEAM_SHARE) else set()
        )
        program.configure(allows_wider_access=True)
        assert program.findings("copy") == {}
        assert len(rights(new, paths)) == 4 * len(paths)


def test_acls_that_cannot_be_carried_over_close_their_files(old: Nas, new: Nas, program: ImportProgram) -> None:
    paths = add_private_files(old)
    program.configure(
        source=parse_source(SSH.format(old.address)), destination=replace(DESTINATION, has_windows_acls=False)
    )
    assert program.findings("copy") == dict.fromkeys(("denied", "windows", "windows/file"), "closed")
    with new.configured(*TEAM_SHARE):
        assert rights(new, paths) <= rights(old, paths)


def test_server_that_hides_its_permissions_is_imported_closed(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("echo 1 >file")
    program.configure(permissions=ImportPermissions.SHARE)
    with old.configured("nt acl support = no"):
        assert program.findings("copy") == {"file": "closed"}
    assert not rights(new, ["file"])


def test_private_folder_stays_out_of_an_existing_open_one(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir -m 700 HR; touch HR/pay file")
    new.sh("mkdir HR")
    program.configure(permissions=ImportPermissions.SHARE)
    assert program.findings("copy")["HR/pay"] == "no-folder"
    assert not os.listdir(new.files / "HR")


def copy_with_release_1_2(new: Nas, program: ImportProgram) -> None:
    program.install(program_files_of(RELEASE_1_2))
    new.run("rm", f"{STATE}/repaired.json")
    assert program.findings("copy") == {}
    program.install(FILE_IMPORT.files())


def repair(new: Nas, program: ImportProgram, destination: ImportDestination) -> None:
    (record,) = json.loads(new.run("python3", "-ISc", node_script("config"), "config", "60"))["unrepaired_imports"]
    request = json.dumps({**record, "destination": to_json_data(destination)})
    program.call("repair", before=f"import io; sys.stdin = io.StringIO({request!r})")


def test_generic_rights_of_an_earlier_import_are_repaired(old: Nas, new: Nas, program: ImportProgram) -> None:
    add_drives(old)
    copy_with_release_1_2(new, program)
    with new.configured(*WINDOWS_SHARE):
        for drive in ("server", "pc"):
            assert may(new, "bob", f"put /etc/issue {drive}\\file; mkdir {drive}\\sub")
            assert not may(new, "bob", f"put /etc/issue {drive}\\file")
        repair(new, program, DESTINATION)
        assert may(
            new, "bob", "put /etc/issue server\\file; put /etc/issue server\\sub\\file; put /etc/issue pc\\sub\\file"
        )
        assert may(new, "carol", "put /etc/issue pc\\file; get server\\file /dev/null")
        assert not may(new, "carol", "put /etc/issue server\\file")
        assert_people_work_as_on_windows(new, "sub")
        assert may(new, "bob", f"{OFFICE_WORK.format('server')}; {OFFICE_WORK.format('pc')}")
        assert_people_work_as_on_windows(new)
    assert program.findings("copy") == program.findings("verify") == {}


def test_private_folders_of_an_earlier_import_are_closed(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir pay board; echo 1 | tee pay/file board/file; chown -R bob pay; chmod 700 pay board")
    program.configure(permissions=ImportPermissions.SHARE)
    copy_with_release_1_2(new, program)
    new.sh("chown carol board; chmod 700 board")
    paths = ["pay/file", "board/file"]
    assert ("carol", "read", "pay/file") in rights(new, paths)
    repair(new, program, DESTINATION)
    assert rights(new, paths) == {("carol", "read", "board/file")}
    assert program.findings("copy")["pay"] == "restricted"
    assert {user for user, _right, path in rights(new, paths) if path == "pay/file"} == {"bob"}


def test_resource_fork_arrives_as_the_file_that_macs_expect(old: Nas, new: Nas, program: ImportProgram) -> None:
    def store_fork() -> None:
        old.sh("head -c 200k /dev/urandom >/run/fork")
        old.smbclient(f"//{old.address}/office", "put /run/fork font:AFP_Resource")

    def assert_fork_arrived() -> None:
        old.smbclient(f"//{new.address}/office", "get font:AFP_Resource /run/received")
        old.run("cmp", "/run/fork", "/run/received")

    old.sh("echo 1 >font")
    program.configure(excludes=(".streams",))
    with old.configured("vfs objects = streams_depot acl_xattr"), new.configured("vfs objects = fruit streams_xattr"):
        for _change in range(2):
            store_fork()
            assert program.run("copy").is_complete
            assert program.run("verify").is_complete
            assert_fork_arrived()


def test_system_folders_are_left_out_in_any_case(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir '$Recycle.Bin' .recycle-bob; touch file")
    assert program.run("check").is_complete
    assert program.status().survey.system_folders == ("$Recycle.Bin", ".recycle-bob")
    program.configure(excludes=SYSTEM_FOLDERS)
    assert program.findings("copy") == {"$Recycle.Bin": "excluded", ".recycle-bob": "excluded"}


def test_file_that_the_server_calls_sparse_needs_its_full_size(old: Nas, program: ImportProgram) -> None:
    """Windows says so of deduplicated files."""
    old.sh("truncate -s 40M large; setfattr -n user.DOSATTRIB -v 0x307832323000 large")
    assert program.run("check").is_complete
    assert program.status().survey.needed_bytes == 40 * 2**20


def test_unknown_samba_is_not_called(new: Nas, program: ImportProgram) -> None:
    later_samba = """
from nascluster_import import smb_pool
smb_pool._ARGV[3] = "import samba; samba.version = '4.23.1-Debian'; " + smb_pool._ARGV[3]
"""
    run = program.run("check", before=later_samba)
    assert (run.cause, run.detail) == ("unsupported-samba", "Samba 4.23.1-Debian")


def test_file_whose_flush_fails_is_reported_and_copied_again(old: Nas, program: ImportProgram) -> None:
    failing_flush = """
def fsync(fd, real=os.fsync):
    if os.readlink(f"/proc/self/fd/{fd}").endswith("/unlucky"):
        raise OSError(5, "Input/output error")
    real(fd)
os.fsync = fsync
"""
    old.sh("echo 1 | tee lucky unlucky")
    assert program.findings("copy", before=failing_flush) == {"unlucky": "failed"}
    assert program.run("copy").files == 1
    assert program.findings("verify") == {}
