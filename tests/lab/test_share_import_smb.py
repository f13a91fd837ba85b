"""Imports over SMB between standalone servers. The main cases run with Samba 4.17 and 4.22 on either side."""

import json
import os
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.subsystems.share.file_import.model import ImportDestination, ImportPermissions
from nasclustergui.subsystems.share.file_import.validation import parse_source
from tests.lab.import_program import STATE, ImportProgram, program_files_of
from tests.lab.procs import wait_until
from tests.lab.requirements import require_lab
from tests.lab.roots import NodeOS
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.standalone_nas import KEPT_NAMES, StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
Nas = StandaloneNas
OLD_ADDRESS = "10.77.0.50"
RCLONE_COMMIT = "b60f2ad01"
IMPATIENT = """
from nascluster_import import smb_pool, tools
tools.STALL_SECONDS = 4
smb_pool.RECONNECT_SECONDS = 1
"""
EXIT_AT_CHECKPOINT = """
import glob, threading, time
def watch():
    while not any(map(os.path.getsize, glob.glob("/srv/data/.nascluster-import-*/*/*.saved"))):
        time.sleep(0.05)
    os._exit(0)
threading.Thread(target=watch, daemon=True).start()
"""
AS_IF_WINDOWS = """
from nascluster_import.smb_source import AclRules, SmbSource
SmbSource.acl_rules = lambda source: AclRules.WINDOWS
"""
OPEN_ALONE = f"""
from samba import credentials
from samba.samba3 import libsmb_samba_internal, param
settings = param.get_context()
settings.load("/dev/null")
login = credentials.Credentials()
login.guess(settings)
login.parse_string("alice%{SMB_PASSWORD}")
connection = libsmb_samba_internal.Conn("{OLD_ADDRESS}", "office", settings, login)
connection.create("locked", DesiredAccess=3, ShareAccess=0)
"""
# Samba waits for a local program's lease, until the kernel ends it after 45 seconds.
KEEP_LEASE = """
import fcntl, signal
signal.signal(signal.SIGIO, signal.SIG_IGN)
file = open("m-hanging", "w")
fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
"""


@pytest.fixture(scope="module", params=[NodeOS.HOST, NodeOS.DEBIAN13], ids="reader on {}".format)
def servers(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Nas, Nas]]:
    """The old server has the other system, and each of its IDs is somebody else's on the new one."""
    require_lab()
    (other,) = {NodeOS.HOST, NodeOS.DEBIAN13} - {request.param}
    with running_nas(tmp_path_factory.mktemp("old"), OLD_ADDRESS, first_id=2001, network=None, system=other) as old:
        directory = tmp_path_factory.mktemp("new")
        with running_nas(directory, "10.77.0.51", first_id=2002, network=old.network, system=request.param) as new:
            yield old, new


@pytest.fixture
def old(servers: tuple[Nas, Nas]) -> Nas:
    return servers[0]


@pytest.fixture
def new(servers: tuple[Nas, Nas]) -> Nas:
    return servers[1]


@pytest.fixture
def program(old: Nas, new: Nas) -> ImportProgram:
    for nas in (old, new):
        nas.sh("cd /srv/data; rm -rf office .nascluster-*; mkdir office")
    program = ImportProgram(old, new)
    read_as(program, "alice")
    return program


def read_as(program: ImportProgram, user: str, path: str = "/office") -> None:
    program.configure(source=parse_source(f"smb://{user}@{OLD_ADDRESS}{path}"))


def details(program: ImportProgram, kind: str) -> dict[str, str]:
    return {item["path"]: item["detail"] for item in program.report(kind)}


def acl_of(nas: Nas, path: str, *change: str) -> str:
    return nas.run("smbcacls", f"//{nas.address}/office", f"--user=alice%{SMB_PASSWORD}", path, *change)


def can_read(nas: Nas, path: str, user: str) -> bool:
    argv = nas.command("smbclient", f"//{nas.address}/office", f"--user={user}%{SMB_PASSWORD}", "-c", f"get {path} -")
    return not subprocess.run(argv, capture_output=True).returncode


@contextmanager
def holding(nas: Nas, code: str) -> Iterator[None]:
    argv = nas.command("python3", "-uc", f"{code}\nprint('held')\nopen(0).read()")
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline() == b"held\n"
        yield


@pytest.mark.parametrize("protection", ["server signing = mandatory", "server smb encrypt = required"])
def test_clients_see_the_same_files_and_have_the_same_rights(
    old: Nas, new: Nas, program: ImportProgram, protection: str
) -> None:
    old.add_sample_files()
    old.sh("rm -r links/pipe links/inside links/outside; for n in $(seq 10); do head -c 4M /dev/urandom >$n.bin; done")
    old.sh("rm names/a:b*")  # Samba 4.22 lists it, but opens it for no client.
    old.smbclient(f"//{old.address}/office", "utimes tagged 2001:02:03-04:05:06 -1 -1 -1")
    with old.configured(protection, section="global"):
        findings = program.findings("copy")
        assert program.run("copy").files == 0
        assert program.findings("verify") == findings
    assert findings.pop("names/Readme") == "renamed"
    assert set(findings.values()) == {"mangled-name"}
    assert program.status().is_verified
    unmapped = {account.name for account in program.status().survey.accounts if not account.target}
    assert unmapped == {"4242", "@4242", "@None"}
    for name in ("two", "sparse", *(f"{n}.bin" for n in range(1, 11)), *(f"names/{name}" for name in KEPT_NAMES)):
        assert (new.files / name).read_bytes() == (old.files / name).read_bytes()
        assert (new.files / name).stat().st_mtime_ns // 100 == (old.files / name).stat().st_mtime_ns // 100
    assert (new.files / "sparse").stat().st_blocks < 100
    assert new.sh("stat -c '%U %G %a' posix/file orphan").splitlines() == ["carol sales 640", "root root 0"]
    view = old.view_of_samples(old.address)
    assert any("2001" in line for line in view)
    assert old.view_of_samples(new.address) == view
    rights = old.rights_in_samples(old.address)
    assert len(set(rights.values())) >= 4
    assert old.rights_in_samples(new.address) == rights


def test_posix_permissions_allow_what_the_windows_acl_does(old: Nas, new: Nas, program: ImportProgram) -> None:
    """They decide alone for NFS clients. bob is in clerks and sales, and carol only in clerks."""
    acls = {
        "group-denied": "ACL:Unix Group\\sales:DENIED/0/0x7,ACL:Unix Group\\clerks:ALLOWED/0/FULL",
        "user-and-group": "ACL:bob:ALLOWED/0/READ,ACL:Unix Group\\sales:ALLOWED/0/CHANGE",
        "builtin": "ACL:S-1-5-32-545:ALLOWED/0/READ,ACL:S-1-5-18:ALLOWED/0/FULL",
        "everyone": "ACL:carol:DENIED/0/0x1,ACL:S-1-5-11:ALLOWED/0/READ",
    }
    old.sh(f"echo 1 | tee {' '.join(acls)} shut; chgrp sales shut; chmod 604 shut")
    for name, acl in acls.items():
        acl_of(old, name, "--set", acl)

    def allowed(user: str, test: str) -> set[str]:
        return set(
            new.run("setpriv", f"--reuid={user}", "--regid=users", "--init-groups", "find", "-type", "f", test).split()
        )

    assert program.findings("copy") == {}
    assert allowed("bob", "-readable") == {"./user-and-group", "./everyone"}
    assert allowed("bob", "-writable") == set()
    assert allowed("carol", "-readable") == {"./group-denied", "./shut"}
    assert not can_read(new, "shut", "bob")
    assert not can_read(new, "builtin", "bob")
    assert "@BUILTIN\\Users" in {account.name for account in program.status().survey.accounts if not account.target}

    assert program.run("copy", before=AS_IF_WINDOWS).files == 0
    assert allowed("bob", "-writable") == {"./user-and-group"}

    program.configure(account_map={"@BUILTIN\\Users": "@sales"})
    assert program.run("copy").files == 0
    assert can_read(new, "builtin", "bob")
    assert not can_read(new, "builtin", "carol")


def test_entries_that_restrict_on_a_posix_server_still_do(old: Nas, new: Nas, program: ImportProgram) -> None:
    """The server shows them as a Windows ACL, in which the rights of bob and of his groups would add up."""
    modes = {"user": "u:bob:r,g:sales:rw,o::-", "group": "g:sales:r,o::rw", "owner": "u::r,g:sales:rw,o::-"}
    for folder, acl in modes.items():
        old.sh(f"mkdir {folder}; echo 1 >{folder}/file; setfacl -m {acl} {folder}/file")
    old.sh("chown bob owner/file")
    assert program.findings("copy") == {}
    order = dict.fromkeys(modes, "bob carol")
    rights = old.rights_in(order, old.address)
    assert all(json.loads(rights[folder, "bob"])["write"] for folder in modes)
    assert old.rights_in(order, new.address) == rights


def test_permissions_that_cannot_be_kept_are_not_widened(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("touch plain denying shut; chgrp 4300 shut; chmod 604 shut")
    acl_of(old, "denying", "--set", "ACL:S-1-22-1-4300:DENIED/0/FULL,ACL:Everyone:ALLOWED/0/READ")
    with old.configured("nt acl support = no"):
        assert "shows no permissions" in program.run("copy").detail
    assert program.findings("copy") == {"denying": "unmapped-denial", "shut": "unmapped-denial"}
    assert os.listdir(new.files) == ["plain"]
    program.configure(destination=ImportDestination("files", "office", "/srv/data", has_windows_acls=False))
    assert "need a share with Windows ACLs" in program.run("check").detail


def test_next_pass_notices_acls_streams_and_fractions_of_a_second(old: Nas, new: Nas, program: ImportProgram) -> None:
    old_share, new_share = (f"//{nas.address}/office" for nas in (old, new))
    old.sh("mkdir folder; echo 1 | tee closed tagged hidden quick; touch -d '2020-01-01 10:00:00.1' quick tagged")
    old.smbclient(old_share, "put /etc/issue folder:dropped")
    assert program.findings("copy") == {}
    assert can_read(new, "closed", "bob")
    assert ":dropped:" in new.smbclient(new_share, "allinfo folder")

    acl_of(old, "closed", "--set", "ACL:carol:ALLOWED/0/READ")
    old.smbclient(old_share, "put /etc/debian_version tagged:note; setmode hidden +h")
    old.run("setfattr", "--remove=user.DosStream.dropped:$DATA", "folder")
    old.sh("echo 2 >quick; touch -d '2020-01-01 10:00:00.2' quick; touch -d '2020-01-01 10:00:00.1' tagged")
    assert program.findings("verify") == dict.fromkeys(("closed", "tagged", "hidden", "quick"), "outdated")
    assert program.findings("copy") == program.findings("verify") == {}
    assert not can_read(new, "closed", "bob")
    assert new.smbclient(new_share, "get quick -; get tagged:note -") == "2\n" + old.run("cat", "/etc/debian_version")
    assert "attributes: H" in new.smbclient(new_share, "allinfo hidden")
    assert ":dropped:" not in new.smbclient(new_share, "allinfo folder")


def test_file_arrives_without_a_stream_that_is_too_large(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("echo 1 >file; head -c 70k /dev/urandom >/run/fork")
    with old.configured("vfs objects = streams_depot acl_xattr"):
        old.smbclient(f"//{old.address}/office", "put /run/fork file:fork; put /etc/issue file:note")
        program.configure(excludes=(".streams",))
        assert program.findings("copy")["file"] == "stream-left-out"
    assert details(program, "copy")["file"] == "fork"
    assert not program.status().runs[-1].is_complete
    assert new.smbclient(f"//{new.address}/office", "get file -; get file:note -") == "1\n" + old.sh("cat /etc/issue")


def test_each_entry_that_cannot_be_read_stops_nothing_else(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh(
        """mkdir -p closed unentered '#snapshot/1' sub/@GMT-2020.01.02-03.04.05 sub/empty
        echo 1 | tee closed/a unentered/a secret locked 'What?.doc' sub/file sub/file:other $(seq 40)
        chmod 700 closed secret '#snapshot'; chmod 744 unentered
        ln -s 'msdfs:elsewhere\\share' link; ln -s 'msdfs:elsewhere\\share' excluded-link"""
    )
    read_as(program, "bob")
    program.configure(permissions=ImportPermissions.SHARE, excludes=("#snapshot", "excluded-*"))
    with old.configured("mangled names = no", "msdfs root = yes"), holding(old, OPEN_ALONE):
        findings = program.findings("copy")
    reasons = details(program, "copy")
    assert findings.pop("#snapshot") == findings.pop("excluded-link") == "excluded"
    assert set(findings.values()) == {"unreadable"}
    assert "DFS link" in reasons["link"]
    assert {path: reasons[path].removeprefix("NT_STATUS_") for path in findings if path != "link"} == {
        **dict.fromkeys(("closed", "unentered", "secret"), "ACCESS_DENIED"),
        **dict.fromkeys(("What?.doc", "sub/file:other", "sub/@GMT-2020.01.02-03.04.05"), "OBJECT_NAME_INVALID"),
        "locked": "SHARING_VIOLATION",
    }
    assert set(new.sh("find -type f -printf '%P\\n'").split()) == {"sub/file", *map(str, range(1, 41))}


def test_folder_that_vanishes_and_files_that_change_wait(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir vanishing; echo 1 | tee vanishing/file database removed quiet")
    meanwhile = f"""
from nascluster_import.smb_source import SmbSource
def list_folder(source, folder, excludes, original=SmbSource._list_folder):
    if folder:
        os.system("cd {old.files}; rm -r vanishing removed; echo 2 >database")
    return original(source, folder, excludes)
SmbSource._list_folder = list_folder
"""
    expected = {"vanishing": "unreadable", "database": "outdated", "removed": "outdated"}
    assert program.findings("copy", before=meanwhile) == expected
    assert new.sh("find -type f") == "./quiet\n"
    assert program.findings("copy", "--delete") == {"vanishing": "deleted"}
    assert program.findings("verify") == {}


def test_what_the_server_hides_is_not_deleted(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir HR; touch HR/pay secret gone 1 2 3 4")
    read_as(program, "bob")
    with old.configured("hide unreadable = yes"):
        assert program.findings("copy") == {}
        old.sh("chmod 700 HR secret; rm gone")
        assert program.findings("copy", "--delete") == {"HR": "unreadable", "secret": "unreadable", "gone": "deleted"}
    new.run("ls", "HR/pay", "secret")


def test_names_that_only_windows_can_store_are_shortened(old: Nas, new: Nas, program: ImportProgram) -> None:
    """With one byte for each Cyrillic letter, Samba can have such names too."""
    name = "Ж" * 200
    folder = old.files / os.fsdecode(name.encode("cp1251"))
    folder.mkdir()
    (folder / f"{folder.name}.txt").write_text("long")
    with old.configured("unix charset = CP1251", section="global"):
        expected = dict.fromkeys((name, f"{name}/{name}.txt"), "renamed")
        assert program.findings("copy") == program.findings("verify") == expected
    assert new.smbclient(f"//{new.address}/office", f"get {name[:127]}\\{name[:125]}.txt -") == "long"


def test_failures_have_their_causes(old: Nas, new: Nas, program: ImportProgram) -> None:
    def cause(user: str, path: str = "/office") -> str:
        read_as(program, user, path)
        return program.run("copy").cause

    old.sh("mkdir -m 700 closed; head -c 2M /dev/urandom >file")
    assert cause("bob", "/typo") == cause("bob", "/office/typo") == cause("bob", "/office/file") == "source-not-found"
    assert cause("bob", "/office/closed") == "source-forbidden"
    with old.configured("valid users = carol"):
        assert cause("bob") == "source-forbidden"
    with old.configured("server min protocol = NT1", "server max protocol = NT1", section="global"):
        assert cause("bob") == "source-dialect"
    assert cause("bob", ":4455/office") == "source-unreachable"
    assert cause("nobody") == "source-denied"
    new.sh(f"echo wrong >{STATE}/credentials/password")
    assert cause("bob") == "source-denied"
    assert not os.listdir(new.files)


@pytest.mark.parametrize("setting", ["server max protocol = SMB2_02", "smb2 max read = 65536", "smb ports = 4455"])
def test_folder_of_an_unusual_server_arrives(old: Nas, new: Nas, program: ImportProgram, setting: str) -> None:
    old.sh("mkdir -p a/b; head -c 3M /dev/urandom >a/b/file; chown bob a/b/file")
    read_as(program, "alice", ":4455/office/a" if "ports" in setting else "/office/a")
    with old.configured(setting, section="global"):
        assert program.findings("copy") == program.findings("verify") == {}
    assert (new.files / "b/file").read_bytes() == (old.files / "a/b/file").read_bytes()
    assert new.sh("stat -c %U b/file") == "bob\n"


def test_file_that_hangs_is_reported_and_its_batch_arrives(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("echo 1 | tee a-before z-after")
    with old.configured("kernel oplocks = yes"), holding(old, KEEP_LEASE):
        assert program.findings("copy", before=IMPATIENT) == {"m-hanging": "unreadable"}
    assert "does not answer" in details(program, "copy")["m-hanging"]
    assert sorted(os.listdir(new.files)) == ["a-before", "z-after"]
    assert program.findings("copy") == program.findings("verify") == {}


def test_large_file_outlasts_a_restart_and_continues_in_the_next_pass(
    old: Nas, new: Nas, program: ImportProgram
) -> None:
    def wait_for_data() -> None:
        assert wait_until(lambda: bool(new.sh("find .. -path '*/.nascluster*' -size +1M")), 120, pause=0.1)

    old.sh("head -c 70M /dev/urandom >large")
    program.configure(limit_kib=15000)
    with ThreadPoolExecutor() as pool:
        copying = pool.submit(program.run, "copy", before=IMPATIENT)
        wait_for_data()
        with old.unplugged():
            assert copying.result().cause == "source-unreachable"
        new.sh("rm -r ../.nascluster*")
        copying = pool.submit(program.findings, "copy")
        wait_for_data()
        old.restart_samba()
        assert copying.result() == {}
    assert (new.files / "large").read_bytes() == (old.files / "large").read_bytes()

    old.sh("head -c 70M /dev/urandom >large")
    assert program.run("copy", before=EXIT_AT_CHECKPOINT).state == "interrupted"
    (staged,) = (file for file in new.files.parent.glob(".nascluster*/*/*") if not file.suffix)
    with staged.open("r+b") as file:
        file.write(b"a mark that shows that this part is not read again")
    program.configure(limit_kib=0)
    assert program.findings("copy") == {}
    assert (new.files / "large").read_bytes()[100:] == (old.files / "large").read_bytes()[100:]
    assert program.findings("verify") == {"large": "different"}


@pytest.mark.parametrize("address", [f"smb://alice@{OLD_ADDRESS}/office", f"root@{OLD_ADDRESS}:/srv/data/office"])
def test_import_of_an_earlier_release_is_finished(old: Nas, new: Nas, program: ImportProgram, address: str) -> None:
    earlier_files = program_files_of(RCLONE_COMMIT)
    assert "rclone" in "".join(earlier_files.values())
    is_smb = address.startswith("smb")
    program.install(earlier_files)
    program.configure(
        source=parse_source(address), permissions=ImportPermissions.SHARE if is_smb else ImportPermissions.SOURCE
    )
    old.sh("mkdir sub; echo 1 | tee sub/same edited removed changed gone tagged")
    old.smbclient(f"//{old.address}/office", "put /etc/issue tagged:note")
    for name in KEPT_NAMES:
        (old.files / "sub" / name).write_text(name)
    assert program.findings("copy") == {}
    old.sh("echo 1 | tee late-1 late-2")
    exit_after_one_file = "rename = os.rename; os.rename = lambda *a, **k: (rename(*a, **k), os._exit(0))"
    assert program.run("copy", before=exit_after_one_file).state == "interrupted"
    new.sh("echo user >edited; rm removed")
    old.sh("echo 2 >changed; rm gone")
    untouched = "stat -c '%n %i %z' sub/* late-1 edited"
    before = new.sh(untouched)

    program.install(FILE_IMPORT.files())
    assert program.findings("copy") == {"gone": "deleted-at-source"}
    assert new.sh(untouched) == before
    assert new.sh("cat changed gone late-2").split() == ["2", "1", "1"]
    assert new.smbclient(f"//{new.address}/office", "get tagged:note -") == old.run("cat", "/etc/issue")
    assert not (new.files / "removed").exists()
    assert program.findings("copy", "--delete") == {"gone": "deleted"}
    assert program.findings("verify") == {"edited": "conflict", "removed": "missing"}
    new.sh("rm edited")
    old.sh("echo 2 >edited")
    assert program.findings("copy") == program.findings("verify") == {}
    program.call("finish")
    assert os.listdir(new.files.parent) == ["office"]
