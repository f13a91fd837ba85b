"""The import program between two standalone servers, with real rsync, sshd and Samba but without GlusterFS."""

import json
import os
import re
import subprocess
from collections.abc import Iterator

import pytest

from nasclustergui.subsystems.share.file_import.model import ImportPermissions
from nasclustergui.subsystems.share.file_import.validation import parse_source
from nasclustergui.subsystems.share.query import node_script
from tests.lab.import_program import STATE, ImportProgram
from tests.lab.procs import wait_until
from tests.lab.requirements import require_lab
from tests.lab.services.shares import SMB_PASSWORD
from tests.lab.standalone_nas import KEPT_NAMES, RENAMED, StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
Nas = StandaloneNas
EXIT_AFTER = "real = os.{0}; os.{0} = lambda *a, **k: (real(*a, **k), {1} and os._exit(0))"


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    require_lab()
    with running_nas(tmp_path_factory.mktemp("old"), "10.77.0.50", first_id=2001, network=None) as nas:
        yield nas


@pytest.fixture(scope="module")
def new(old: Nas, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    """Each ID of the old server is somebody else's here."""
    with running_nas(tmp_path_factory.mktemp("new"), "10.77.0.51", first_id=2002, network=old.network) as nas:
        nas.sh("useradd --uid 4242 stranger")
        yield nas


@pytest.fixture
def program(old: Nas, new: Nas) -> ImportProgram:
    for nas in (old, new):
        nas.sh("cd /srv/data; rm -rf office .nascluster-*; mkdir office")
    return ImportProgram(old, new)


def around_fetch(*, before: str = "", after: str = "") -> str:
    """Return code that makes the program run these shell commands around each transfer."""
    return f"""
from nascluster_import.rsync_source import RsyncSource
def fetch(*arguments, original=RsyncSource.fetch):
    os.system({before!r})
    errors = original(*arguments)
    os.system({after!r})
    return errors
RsyncSource.fetch = fetch
"""


def test_clients_see_the_same_files_and_have_the_same_rights(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.add_sample_files()
    listing = "find -printf '%p %C@\\n'"
    untouched = old.sh(listing)
    expected = {f"names/{os.fsdecode(name)}": "renamed" for name in RENAMED}
    expected |= {"links/outside": "outside-link", "links/pipe": "special-file"}
    assert program.findings("check") == expected
    assert not os.listdir(new.files)
    assert {account.id for account in program.status().survey.accounts if not account.target} == {
        "user:4242",
        "group:4242",
    }

    assert program.findings("copy") == expected
    assert program.run("copy").files == 0
    assert program.findings("verify") == expected
    assert program.status().runs[-1].files == program.status().survey.files
    assert old.sh(listing) == untouched
    assert os.listdir(new.files.parent) == ["office"]
    for original, name in (*RENAMED.items(), *((name.encode(), name) for name in KEPT_NAMES)):
        assert new.smbclient(f"//{new.address}/office", f'get "names\\{name}" -') == original.hex()
    assert (new.files / "two").samefile(new.files / "links/one")
    assert (new.files / "sparse").stat().st_blocks < 100
    assert new.sh("stat -c '%U %G %a' orphan") == "root root 700\n"
    assert old.view_of_samples(new.address) == old.view_of_samples(old.address)
    rights = old.rights_in_samples(old.address)
    assert len(set(rights.values())) >= 4
    assert old.rights_in_samples(new.address) == rights


def test_changes_of_users_are_never_overwritten_or_deleted(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir gone; for f in edited quiet closed plain removed gone/mine gone/other; do echo 1 >$f; done")
    assert program.findings("copy") == {}
    new.sh("echo user | tee edited gone/mine created CASE; chmod 600 closed; rm removed")
    new.sh("touch -r quiet /run/time; echo u >quiet; touch -r /run/time quiet")
    old.sh("echo 2 | tee edited quiet closed plain created case; rm -r gone")
    conflicts = dict.fromkeys(("edited", "quiet", "closed", "created", "case"), "conflict")
    assert program.findings("copy") == conflicts | dict.fromkeys(
        ("gone", "gone/mine", "gone/other"), "deleted-at-source"
    )
    conflicts |= {"gone": "conflict", "gone/mine": "conflict"}
    assert program.findings("copy", "--delete") == conflicts | {"gone/other": "deleted"}
    assert new.sh("cat edited gone/mine created quiet closed plain").split() == ["user"] * 3 + ["u", "1", "2"]
    assert not (new.files / "removed").exists()
    assert program.findings("verify")["removed"] == "missing"

    new.sh("rm -r edited quiet closed created CASE gone")
    assert program.findings("copy") == program.findings("verify") == {}


def test_file_that_is_saved_during_its_transfer_or_open_is_kept(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("echo 1 | tee saved 'held open'")
    program.run("copy")
    old.sh("echo 2 | tee saved 'held open' late")
    save_meanwhile = around_fetch(after="echo user | tee saved late")
    argv = new.command("smbclient", f"//{new.address}/office", f"--user=alice%{SMB_PASSWORD}")
    with subprocess.Popen(argv, stdin=subprocess.PIPE, bufsize=0) as client:
        client.stdin.write(b'open "held open"\n')
        assert wait_until(lambda: "held open" in new.run("smbstatus", "--locks"), 120, pause=0.5)
        findings = program.findings("copy", before=save_meanwhile)
    assert findings == {"saved": "conflict", "late": "conflict", "held open": "in-use"}
    assert new.sh("cat saved late held*").split() == ["user", "user", "1"]


@pytest.mark.parametrize("address", ["root@{host}:/srv/data/office", "{folder}"])
def test_file_that_the_source_changes_during_its_transfer_waits(
    old: Nas, new: Nas, program: ImportProgram, address: str
) -> None:
    old.sh("echo 1 | tee database removed quiet")
    source = parse_source(address.format(host=old.address, folder=old.files))
    program.configure(source=source, permissions=ImportPermissions.SHARE)
    change = around_fetch(after=f"cd {old.files}; echo 2 >database; rm removed")
    assert program.findings("copy", before=change) == {"database": "outdated", "removed": "outdated"}
    assert os.listdir(new.files) == ["quiet"]
    assert program.findings("copy") == program.findings("verify") == {}


def test_source_folder_that_becomes_a_link_is_not_followed(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir moved; echo 1 >moved/file")
    move = around_fetch(before=f"cd {old.files}; mv moved ..; ln -s ../moved moved")
    assert list(program.findings("copy", before=move)) == ["moved/file"]
    assert not new.sh("find -type f")


def test_file_of_an_earlier_copy_is_reported(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh(f"echo 1 >file; chown bob file; cp -a file {new.files}")
    assert program.findings("copy")["file"] == program.findings("verify")["file"] == "existing-file"
    assert program.status().is_verified


def test_renames_new_types_and_hard_links_are_followed(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir folder; echo 1 | tee file folder/inner case a b_ x:; ln a a2; ln a a3")
    program.run("copy")
    old.sh("mv file f; mv folder file; mv f folder; mv case CASE; echo 2 >>a; rm a3; echo new >x_")
    assert set(program.findings("copy", "--delete").values()) == {"deleted", "renamed"}
    assert sorted(os.listdir(new.files)) == ["CASE", "a", "a2", "b_", "file", "folder", "x_", "x_ (2)"]
    assert (new.files / "x_").read_text() == "1\n"
    old.sh("echo 3 >>a")
    assert program.run("copy").is_complete
    assert (new.files / "a").samefile(new.files / "a2")
    assert program.run("verify").is_complete


def test_empty_or_unmounted_source_deletes_nothing(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir disk replaced; touch disk/below; mount -t tmpfs none disk; touch disk/a replaced/b 1 2 3 4 5 skip")
    program.run("copy")
    imported = set(new.files.rglob("*"))
    old.sh("umount disk; mkdir empty; rm -r replaced; mv empty replaced")
    program.configure(excludes=("sk*",))
    withheld = dict.fromkeys(("disk/a", "replaced/b"), "deletion-withheld")
    assert program.findings("copy", "--delete") == withheld | {"skip": "excluded"}
    old.sh("rm -r ./*")
    assert program.run("copy", "--delete").cause == "source-empty"
    old.sh("touch .DS_Store")
    assert set(program.findings("copy", "--delete").values()) == {"deletion-withheld"}
    old.sh("cd /; mount -t tmpfs none /srv/data/office; touch /srv/data/office/1")
    cause = program.run("copy", "--delete").cause
    old.sh("cd /; umount /srv/data/office")
    assert cause == "source-unmounted"
    assert imported <= set(new.files.rglob("*"))


@pytest.mark.parametrize("source", ["root@{}:/srv/data/office", "smb://alice@{}/office"])
def test_emptied_folder_is_told_from_an_unmounted_one(old: Nas, new: Nas, program: ImportProgram, source: str) -> None:
    old.sh("mkdir disk scans; mount -t tmpfs none disk; touch disk/a scans/b 1 2 3")
    program.configure(source=parse_source(source.format(old.address)))
    program.run("copy")
    old.sh("umount --lazy disk; rm scans/b")
    assert program.findings("check") == {"disk/a": "deletion-withheld", "scans/b": "deleted-at-source"}
    assert program.findings("copy", "--delete") == {"disk/a": "deletion-withheld", "scans/b": "deleted"}
    assert program.findings("copy", "--delete") == {"disk/a": "deletion-withheld"}
    assert (new.files / "disk/a").exists()
    assert not (new.files / "scans/b").exists()


@pytest.mark.parametrize("source", ["root@{}:/srv/data/office", "smb://alice@{}/office"])
def test_check_names_the_folders_that_stay_private(old: Nas, program: ImportProgram, source: str) -> None:
    old.sh("mkdir -p open/pay/2027 team; touch open/a; chown -R carol:sales open team; chmod -R 700 open/pay")
    old.sh("chmod 770 team")
    program.configure(source=parse_source(source.format(old.address)), permissions=ImportPermissions.SHARE)
    assert program.run("check").is_complete
    assert program.status().survey.private_folders == ("open/pay", "team")
    old.sh("chown bob:sales .; chmod 770 .")
    program.run("check")
    assert program.status().survey.private_folders == ("open/pay",)


def test_recycle_bins_do_not_make_the_top_folder_a_used_one(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("touch a; chmod 750 .")
    new.sh("install -d -m 700 -o bob .recycle-bob")
    assert program.findings("copy") == {}
    assert new.files.stat().st_mode & 0o777 == 0o750


def test_private_files_stay_out_of_an_existing_open_folder(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir -p HR/2027 public; touch HR/pay HR/2027/pay public/menu; chown -R bob HR; chmod 700 . HR")
    new.sh("mkdir -p HR/2027 public")
    assert program.findings("check") == {"": "more-open-folder"}
    old.sh("chmod 755 .")
    assert program.findings("copy")["HR"] == "more-open-folder"
    assert not program.status().runs[-1].is_complete
    assert new.sh("find -type f") == "./public/menu\n"
    new.sh("chown bob HR; chmod 700 HR")
    assert program.run("copy").files == 2


def test_private_files_stay_out_of_a_folder_that_cannot_be_closed(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir -p HR/2027; touch HR/menu")
    program.run("copy")
    new.sh("setfattr -n user.label -v red HR")
    old.sh("chmod 700 HR; touch HR/pay HR/2027/pay")
    assert program.findings("copy")["HR"] == "more-open-folder"
    assert not new.sh("find -name pay")
    new.sh("chmod 700 HR")
    assert program.findings("copy") == program.findings("verify") == {}


def test_no_link_leads_a_write_out_of_the_share(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir swapped replaced; echo 1 | tee swapped/a swapped/b file")
    program.run("copy")
    new.sh("mv swapped /run/outside; ln -s /run/outside swapped; ln -s /run/outside fresh; ln -sf /run/outside/a file")
    new.sh("mv replaced aside; mkdir replaced")
    old.sh("mkdir fresh; echo 2 | tee swapped/a fresh/c replaced/d file; rm swapped/b; chmod 777 swapped")
    listing = "find /run/outside replaced -printf '%p %m %C@\\n'"
    before = new.sh(listing)
    findings = program.findings("copy", "--delete")
    assert {findings[path] for path in ("swapped/a", "fresh/c", "replaced/d")} == {"no-folder"}
    assert {findings[path] for path in ("swapped", "fresh", "file")} == {"conflict"}
    assert new.sh(listing) == before


@pytest.mark.parametrize(("call", "condition"), [("mkdir", "a[0] == 'd'"), ("chown", "True"), ("rename", "True")])
def test_next_pass_completes_after_a_crash(
    old: Nas, new: Nas, program: ImportProgram, call: str, condition: str
) -> None:
    old.sh("mkdir d; echo 1 | tee d/a d/b; ln d/a d/c; ln d/b d/e; chown -R bob d")
    assert program.run("copy", before=EXIT_AFTER.format(call, condition)).state == "interrupted"
    assert program.findings("copy") == {}
    assert new.sh("stat -c %h d/*").split() == ["2"] * 4
    old.sh("echo 2 | tee d/a d/b")
    assert program.findings("copy") == program.findings("verify") == {}
    assert new.sh("stat -c %U d d/a").split() == ["bob", "bob"]


def test_mapping_is_corrected_without_copying_again(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("useradd --uid 4300 --user-group dave; mkdir shut; touch his shut/file; chown dave his")
    old.sh("chgrp dave shut; chmod 705 shut")
    assert program.findings("copy") == {"shut": "unmapped-denial", "shut/file": "no-folder"}
    program.configure(account_map={"dave": "nosuchuser"})
    assert program.run("check").cause == "unknown-account"
    program.configure(account_map={"dave": "bob", "@dave": "@sales"})
    assert program.findings("verify")["his"] == "outdated"
    assert program.run("copy").files == 1
    assert new.sh("stat -c %U:%G his shut").split() == ["bob:root", "root:sales"]
    assert program.findings("verify") == {}
    old.sh("userdel dave")
    assert program.run("copy").cause == "unknown-account"


def test_numbers_on_a_disk_are_not_taken_for_this_machines(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("touch hers his; chown alice hers; chown bob his")
    program.configure(source=parse_source(str(old.files)), account_map={"user:2003": "bob"}, folder="from/disk")
    assert program.findings("copy") == {}
    assert new.sh("cd from/disk; stat -c %U hers his").split() == ["root", "bob"]
    program.configure(source=parse_source("/srv/data"))
    assert program.run("check").cause == "source-overlaps"


def test_smb_source_gets_the_permissions_of_the_share(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("mkdir -p sub/empty '#recycle' closed; echo 1 | tee sub/file '#recycle/x' secret; chmod 700 closed secret")
    for name in KEPT_NAMES:
        (old.files / "sub" / name).write_text(name)
    share = f"//{new.address}/office"
    new.run("smbcacls", share, f"--user=alice%{SMB_PASSWORD}", "", "--set", "ACL:carol:ALLOWED/OI|CI/FULL")
    source = parse_source(f"smb://bob@{old.address}/office")
    program.configure(source=source, permissions=ImportPermissions.SHARE, excludes=("#recycle",))
    expected = {"#recycle": "excluded", "closed": "unreadable", "secret": "unreadable"}
    assert program.findings("copy") == expected
    assert set(os.listdir(new.files / "sub")) == {"empty", "file", *KEPT_NAMES}
    assert "carol:ALLOWED/I/FULL" in new.run("smbcacls", share, f"--user=carol%{SMB_PASSWORD}", "sub\\file")

    old.sh("rm -r closed secret; touch -r sub/file /run/time; echo 2 >sub/file; touch -r /run/time sub/file")
    assert program.findings("verify")["sub/file"] == "different"
    assert program.run("copy").files == 1
    assert program.run("verify").is_complete
    assert new.smbclient(share, "get sub\\file -; put /etc/issue sub\\file", user="carol").startswith("2\n")
    with old.unplugged():
        assert program.run("copy", "--delete").cause == "source-unreachable"
    new.sh(f"echo wrong >{STATE}/credentials/password")
    assert program.run("check").cause == "source-denied"


def test_failure_is_published_until_the_next_pass_or_the_end(old: Nas, new: Nas, program: ImportProgram) -> None:
    def published_causes() -> list[str]:
        reading = json.loads(new.run("python3", "-ISc", node_script("config"), "config", "60"))
        causes = [item["cause"] for item in reading["failed_imports"]]
        metrics = new.sh("cat /var/lib/prometheus/node-exporter/*.prom || true")
        assert re.findall(r'share="office",cause="(.*)"', metrics) == causes
        return causes

    program.run("copy")
    old.sh("touch file; chown bob file")
    assert program.run("check").is_complete
    assert published_causes() == ["source-empty"]
    program.run("copy", before=EXIT_AFTER.format("chown", "True"))
    assert published_causes() == ["interrupted"]
    program.call("mark-cancelled")
    assert published_causes() == []
    assert program.run("copy").is_complete
    assert published_causes() == []
    with old.unplugged():
        program.run("verify")
    program.call("mark-cancelled")
    assert published_causes() == ["source-unreachable"]
    program.call("finish")
    assert published_causes() == []


def test_failures_have_their_causes_and_finishing_deletes_the_keys(old: Nas, new: Nas, program: ImportProgram) -> None:
    old.sh("head -c 2M /dev/zero >large")
    with old.unplugged():
        assert program.run("copy").cause == "source-unreachable"
    new.sh("mount -t tmpfs -o size=1M none /srv/data; mkdir /srv/data/office")
    cause = program.run("copy").cause
    new.sh("cd /; umount /srv/data")
    assert cause == "share-full"
    new.sh(f"cp {new.directory}/key {STATE}/credentials/ssh_key")
    assert program.run("check").cause == "source-denied"
    new.sh(f"echo {old.address} $(cat {new.directory}/host_key.pub) >{STATE}/credentials/known_hosts")
    assert program.run("check").cause == "source-untrusted"
    program.call("finish")
    assert program.status().finished_at
    assert all(".json" in name for name in new.run("ls", "-A", STATE).split())


def test_a_link_to_a_renamed_folder_is_reported(old: Nas, program: ImportProgram) -> None:
    old.sh("mkdir a:b other; echo text >a:b/file; ln -s file a:b/intact; ln -s ../a:b/file other/broken")
    for kind in ("check", "copy", "verify"):
        assert program.findings(kind) == {"a:b": "renamed", "other/broken": "link-to-renamed"}
