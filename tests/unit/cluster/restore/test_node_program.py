"""The restore program, with folders in place of mounts, and with the restic in the path."""

import os
import shutil
import subprocess
import sys
import time
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.support.awkward_files import ACL, NAMES, SPARSE_BYTES, create, describe
from tests.support.restore_program import LocalNode, local_node

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the program runs on Linux")
both_sources = pytest.mark.parametrize("node", ["snapshot", "backup"], indirect=True)


@pytest.fixture(scope="module")
def saved(tmp_path_factory) -> Path:
    top = tmp_path_factory.mktemp("saved") / "volumes/data"
    create(top / "team/odd")
    (top / "team").chmod(0o2770)
    for name in (".ctdb", ".nascluster-import-0a1b", ".nascluster-benchmark-node1"):
        (top / name).mkdir()
    (top / "bad-link").symlink_to("target\udcff")
    return top


@pytest.fixture(scope="module")
def runner(saved: Path) -> Path:
    return back_up(saved)


def back_up(saved: Path) -> Path:
    """Save the folder in a new repository, and return a stand-in for the backup runner."""
    if not shutil.which("restic"):
        pytest.skip("needs restic")
    script = saved.parents[1] / "runner"
    script.write_text(f'#!/bin/sh\nshift 2\nRESTIC_PASSWORD=x exec restic --no-cache -r {script.parent}/repo "$@"\n')
    script.chmod(0o755)
    for arguments in (["init"], ["backup", "--tag=good", "volumes"]):
        subprocess.run([script, "restic", "job", *arguments], cwd=script.parent, check=True)
    return script


@pytest.fixture
def node(request, saved, tmp_path, monkeypatch) -> LocalNode:
    local = local_node(saved, tmp_path, monkeypatch, job="job" if getattr(request, "param", "") == "backup" else "")
    if local.job:
        monkeypatch.setattr("restore_restic.RUNNER", str(request.getfixturevalue("runner")))
    return local


@pytest.mark.extended
@both_sources
def test_everything_survives_or_the_limitation_is_named(node):
    os.setxattr(node.volume, "system.posix_acl_default", ACL)
    result = node.restore("", overwrite=True)
    assert "cause" not in result
    assert describe(node.volume / "team") == describe(node.saved / "team")
    assert sorted(os.listdir(node.volume)) == [".nascluster-restore", "bad-link", "team"]
    assert os.listdir(node.volume / ".nascluster-restore") == ["lock"]
    is_sparse = (node.volume / "team/odd/sparse").stat().st_blocks * 512 < SPARSE_BYTES
    assert is_sparse != ("sparse-files" in result["limitations"])
    is_altered = os.readlink(node.volume / "bad-link") != "target\udcff"
    assert is_altered == ("link-targets" in result["limitations"]) == (result["altered_links"] == ["bad-link"])


@pytest.mark.extended
@both_sources
def test_exactly_the_named_files_are_restored_with_the_folders_above(node):
    names = set(NAMES) - {"a1xy.txt", "bad\udcfe"}
    assert "cause" not in node.restore(*(f"team/odd/{name}" for name in names))
    assert {file.name: file.read_text() for file in (node.volume / "team/odd").iterdir()} == {
        name: ascii(name) for name in names
    }
    assert (node.volume / "team").stat().st_mode == (node.saved / "team").stat().st_mode


@pytest.mark.extended
@both_sources
def test_listing_search_and_versions(node):
    node.write("team/odd/bad\udcff")
    states = {Path(row[0]).name: row[-1] for row in node.ask("list", path="team/odd")["entries"]}
    assert states == dict.fromkeys(os.listdir(node.saved / "team/odd"), "deleted") | {"bad\udcff": "changed"}
    assert [row[0] for row in node.ask("list", path="", search="PROG*")["entries"]] == ["team/odd/inner\udce9/program"]
    (version,) = node.ask("versions", path="team/odd/a[1]*?.txt")["versions"].values()
    assert version.size == len(ascii("a[1]*?.txt"))


@pytest.mark.parametrize("stored", ["Müller.txt", "Mu\u0308ller.txt"])
@pytest.mark.parametrize("typed", ["MÜLLER", "mu\u0308ller", "m?ller.*"])
def test_search_ignores_the_unicode_form(node, stored, typed):
    program = import_module("restore_main")
    assert program.name_matches(SimpleNamespace(path=f"team/{stored}"), program.searchable(typed))


@both_sources
def test_missing_path_is_an_error(node):
    assert node.restore("team/odd/hard", "team/od*")["cause"] == "not-found"


@pytest.mark.parametrize("node", ["backup"], indirect=True)
def test_removed_backup_is_not_an_empty_one(node):
    assert node.ask("list", path="", point="0" * 64)["cause"] == "backup-gone"


@pytest.mark.parametrize("path", ["..", "team/../..", "/etc", "team/odd/link/passwd", ".ctdb"])
def test_nothing_outside_the_users_files_is_read(node, path):
    assert node.restore(path)["cause"] == node.ask("list", path=path)["cause"] == "not-found"


def test_long_listing_keeps_deleted_files(node):
    node.restore("team")
    (node.volume / "team/odd/sparse").unlink()
    listing = node.ask("list", path="team/odd", limit=1)
    assert [row[0] for row in listing["entries"]] == ["team/odd/sparse"]
    assert listing["total"] == len(os.listdir(node.saved / "team/odd"))


def test_copies_go_beside_the_originals(node):
    original = node.write("team/odd/a1xy.txt")
    for path in ("team", "team/odd", "team/odd/a1xy.txt"):
        shutil.copystat(node.saved / path, node.volume / path)
    for _copy in range(2):
        node.restore("team/odd/a1xy.txt")
    node.restore("")
    assert sorted(os.listdir(original.parent)) == ["a1xy (then).txt", "a1xy (then-2).txt", "a1xy.txt"]
    assert original.read_text() == "new"
    assert describe(node.volume / "then/team") == describe(node.saved / "team")


def test_overwriting_replaces_links_instead_of_following_them(node, tmp_path):
    outside = tmp_path / "outside"
    outside.mkdir()
    folder = node.write("team/odd/added").parent
    (folder / "inner\udce9").symlink_to(outside)
    (folder / "hard").symlink_to(outside / "file")
    os.setxattr(folder, "system.posix_acl_access", ACL)
    before = describe(outside)
    assert node.restore("team", overwrite=True, earlier_permissions=True)["replaced"] == 2
    restored = describe(folder)
    assert restored.pop("added")
    assert restored == describe(node.saved / "team/odd")
    assert describe(outside) == before


def test_link_above_the_target_is_refused(node, tmp_path):
    result = node.restore("team/odd", meanwhile=lambda: (node.volume / "team").symlink_to(tmp_path))
    assert result["cause"] == node.restore("team/odd")["cause"] == "not-a-folder"
    assert not (tmp_path / "odd").exists()


@pytest.mark.parametrize("overwrite", [False, True])
def test_file_that_the_plan_did_not_name_is_kept(node, overwrite):
    result = node.restore("team", overwrite=overwrite, meanwhile=lambda: node.write("team/odd/hard"))
    assert result["cause"] == "target-changed"
    assert [file.read_text() for file in (node.volume / "team/odd").iterdir()] == ["new"]


def test_folder_is_not_replaced_by_a_file(node):
    node.write("team/odd/hard/work")
    assert node.restore("team", overwrite=True)["cause"] == "folder-in-the-way"


def test_incomplete_copy_replaces_nothing(node, monkeypatch):
    current = node.write("team/odd/hard")
    monkeypatch.setattr("restore_snapshot.CHUNK_BYTES", 0)
    assert node.restore("team", overwrite=True)["cause"] == "mismatch"
    assert current.read_text() == "new"


def test_lost_brick_stops_the_restore(node):
    lost = "connected = 0\n"
    assert node.restore("team", meanwhile=lambda: node.status_file.write_text(lost))["cause"] == "bricks-offline"


def test_listing_that_a_lost_replica_cut_short_is_repeated(node, monkeypatch):
    def cut_short(*_arguments, **_options):
        node.log_file.write_text("I [client_rpc_notify] 0-data-client-1: disconnected from client")
        monkeypatch.setattr("restore_mounts.read_directory", import_module("restore_files").read_directory)
        return []

    monkeypatch.setattr("restore_mounts.read_directory", cut_short)
    assert node.ask("list", path="team")["total"] == 1


def test_staging_directory_is_exclusive_and_private(node):
    with node.mounted("data") as volume, import_module("restore_placing").staging_area(volume):
        assert node.restore("team")["cause"] == "busy"
    (node.volume / ".nascluster-restore").chmod(0o777)
    assert node.restore("team")["cause"] == "unsafe-staging"


@both_sources
def test_versions_have_their_ctime(node):
    ctimes = node.ask("versions", path="team/odd/hard")["ctimes"]
    assert list(ctimes.values()) == [(node.saved / "team/odd/hard").stat().st_ctime_ns // 10**9]


def test_share_that_is_a_link_is_not_an_empty_one(node):
    link = "team/odd/link"
    assert node.ask("list", path=link)["cause"] == "is-link"
    assert node.ask("preview", paths=[link], directory=link, overwrite=True)["cause"] == "is-link"
    assert "cause" not in node.restore(link)


@pytest.mark.extended
def test_intact_files_of_a_damaged_backup_are_restored_but_overwrite_nothing(node, tmp_path, monkeypatch):
    folder = tmp_path / "volumes/data/docs"
    folder.mkdir(parents=True)
    (folder / "intact").write_text("old")
    (folder / "a: [1]\n").write_bytes(os.urandom(9 << 20))  # Several chunks, so that some are written
    (folder / "hard").hardlink_to(folder / "a: [1]\n")
    monkeypatch.setattr("restore_restic.RUNNER", str(back_up(folder.parent)))
    node.job = "job"
    pack = max(tmp_path.glob("repo/data/*/*"), key=os.path.getsize)
    pack.chmod(0o600)
    with pack.open("r+b") as file:
        file.seek(100_000)
        file.write(bytes(16))

    result = node.restore("docs")
    assert (result["cause"], result["detail"]) == ("partly-restored", "/docs/a: [1]\n\n/docs/hard")
    assert {file.name: file.read_text() for file in (node.volume / "docs").iterdir()} == {"intact": "old"}
    assert node.restore("docs/hard")["cause"] == "backup-damaged"
    current = node.write("docs/intact")
    assert node.restore("docs", overwrite=True)["cause"] == "damage-prevents-overwrite"
    assert current.read_text() == "new"


def restore_beside(node, tmp_path, *, then, now) -> tuple[dict, Path]:
    """Restore a file whose permissions the two functions set, and return the result and the copy."""
    node.saved = tmp_path / "snapshot"
    node.saved.mkdir()
    (node.saved / "plan").write_text("old")
    then(node.saved / "plan")
    now(node.write("plan"))
    return node.restore("plan"), node.volume / "plan (then)"


@pytest.mark.parametrize(("then", "now"), [(0o664, 0o600), (0o600, 0o666)])
def test_a_copy_is_no_more_open_than_either_version(node, tmp_path, then, now):
    _result, copy = restore_beside(node, tmp_path, then=lambda file: file.chmod(then), now=lambda file: file.chmod(now))
    assert copy.stat().st_mode & 0o777 == 0o600


def test_a_copy_loses_an_acl_that_the_original_has_lost(node, tmp_path):
    def grant(file):
        os.setxattr(file, "system.posix_acl_access", ACL)

    _result, copy = restore_beside(node, tmp_path, then=grant, now=lambda file: file.chmod(0o600))
    assert "system.posix_acl_access" not in os.listxattr(copy)


@pytest.mark.parametrize(("then", "now", "owner"), [(0o660, 0o660, 2001), (0o660, 0o600, 0), (0o600, 0o666, 0)])
def test_a_new_owner_neither_gets_the_old_content_nor_has_to_share_it(node, tmp_path, then, now, owner):
    if os.geteuid():
        pytest.skip("needs root")

    def owned_by(uid, mode):
        return lambda file: (os.chown(file, uid, 100), file.chmod(mode))

    result, copy = restore_beside(node, tmp_path, then=owned_by(2001, then), now=owned_by(2002, now))
    assert (copy.stat().st_uid, copy.stat().st_mode & 0o777) == (owner, then if owner else 0o600)
    assert result["closed"] == ([] if owner else ["plan"])


def test_a_size_limit_is_noticed_before_anything_is_copied(node, monkeypatch):
    limited = node.write("team/other").parent.stat().st_ino
    real = os.statvfs
    full = os.statvfs_result((1, 1, 10, 1, 1, 0, 0, 0, 0, 255))
    monkeypatch.setattr(os, "statvfs", lambda folder: full if os.stat(folder).st_ino == limited else real(folder))
    for result in (node.restore("team/odd"), node.restore("", overwrite=True)):
        assert (result["cause"], result["subject"]) == ("size-limit", "team")
    assert os.listdir(node.volume) == ["team"]


@pytest.mark.parametrize("has_snapshot", [False, True])
def test_replaced_content_is_kept_unless_a_snapshot_has_it(node, monkeypatch, has_snapshot):
    node.restore("team")
    folder = node.volume / "team/odd"
    names = set(os.listdir(folder))
    disguised = folder / "a1xy.txt"
    disguised.write_text("x" * disguised.stat().st_size)
    shutil.copystat(node.saved / "team/odd/a1xy.txt", disguised)
    program = import_module("restore_main")
    verify = program.Manifest.verify
    edited = folder / "a b "

    def edit_meanwhile(manifest, top):
        time.sleep(0.05)  # The clock of the file system is coarse.
        edited.write_text("typed during the restore")
        verify(manifest, top)

    monkeypatch.setattr(program.Manifest, "verify", edit_meanwhile)
    result = node.restore("team", overwrite=True, kept_label="old", has_snapshot=has_snapshot)
    kept = {"a b  (old)"} if has_snapshot else {"a b  (old)", "a1xy (old).txt"}
    assert (set(os.listdir(folder)) - names, result["kept"]) == (kept, len(kept))
    assert (folder / "a b  (old)").read_text() == "typed during the restore"
    assert (edited.read_text(), disguised.read_text()) == (ascii("a b "), ascii("a1xy.txt"))
