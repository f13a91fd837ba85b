"""Restores give back no access and lose no content, and the change log outlasts its node. The tests run in order."""

import json
from functools import partial

import pytest

from nasclustergui.subsystems.share.samba.change_log_steps import LOG_DIRECTORY, collector_command
from tests.lab import recovery
from tests.lab.backup_commands import distant_schedules, private_file
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.recovery import change
from tests.lab.services.shares import MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "etcd": False, "shares": True, "snap": True}
DENIED = "NT_STATUS_ACCESS_DENIED"
COLLECT = collector_command("collect").argv


def smb(lab: Lab, user: str, share: str, commands: str, n: int = 1) -> str:
    return recovery.smb(lab, user, share, commands, lab.address(n))


def put(lab: Lab, name: str, content: str = "salaries") -> str:
    return f"put {private_file(lab, content, content)} {name}"


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    run = partial(change, cluster)
    for name in ("bob", "carl", "dan"):
        run(recovery.user_line(cluster, name))
    run(f"share create win {VOLUME} --purpose windows --admin dan")
    run("share permissions set win --allow bob=modify")
    run(f"share create docs {VOLUME}")
    smb(cluster, "bob", "win", f"mkdir sub; {put(cluster, 'sub/notes')}")
    smb(cluster, "dan", "win", put(cluster, "plan"))
    smb(cluster, "bob", "docs", f"mkdir own; {put(cluster, 'own/diary')}; {put(cluster, 'offer')}")
    cluster.sh(1, f"chmod -R go= {MOUNT_POINT}/docs/own")
    run(f"gluster snapshot schedule {VOLUME} weekly --keep 3")
    run(f"backup create nightly --volume {VOLUME} {recovery.target_options(cluster)} {distant_schedules()}")
    run("backup run nightly")
    return cluster


def test_deleted_files_follow_the_windows_acl_of_their_folder(lab: Lab) -> None:
    assert "salaries" in smb(lab, "bob", "win", "get plan -")
    lab.sh(1, f"cd {MOUNT_POINT}/win && rm -r plan sub")
    change(lab, "share permissions set win --remove bob --allow carl=modify")
    change(lab, "restore files --share win plan sub --from nightly")
    acl = ("smbcacls", "-s/dev/null", f"//{lab.address(1)}/win", "--user=carl%pw-carl", "plan")
    entries = lab.hub(*acl).stdout
    assert ("carl:ALLOWED" in entries, "bob" in entries) == (True, False), entries
    for path in ("plan", "sub/notes"):
        attributes = lab.sh(1, f"cd {MOUNT_POINT}/win && getfattr -dR -m acl -e hex . && ls -lnR", check=False).stdout
        assert "salaries" in smb(lab, "carl", "win", f"get {path} -"), attributes
    assert "NT_STATUS" not in smb(lab, "carl", "win", f"{put(lab, 'sub/new')}; {put(lab, 'sub/new')}; del sub/new")
    assert DENIED in smb(lab, "bob", "win", "get plan -")


def test_folder_that_was_closed_and_then_deleted_stays_closed(lab: Lab) -> None:
    change(lab, "share permissions set win sub --no-inherit --remove carl")
    lab.sh(1, f"rm -r {MOUNT_POINT}/win/sub")
    change(lab, "restore files --share win sub --from nightly")
    assert DENIED in smb(lab, "carl", "win", "get sub/notes -")
    assert "salaries" in smb(lab, "dan", "win", "get sub/notes -")


def test_overwritten_content_is_in_a_snapshot_or_beside_the_file(lab: Lab) -> None:
    overwrite = "restore files --share docs offer --overwrite --confirm docs"
    smb(lab, "carl", "docs", put(lab, "offer", "today"))
    assert "to the disks" in change(lab, f"{overwrite} --dry-run")
    change(lab, overwrite)
    assert "salaries" in smb(lab, "carl", "docs", "get offer -")
    snapshot = json.loads(run_app(lab, "restore", "points", "--share=docs", "--json"))["points"][0]["name"]
    assert snapshot.startswith("before-restore")

    change(lab, f"gluster snapshot activate {snapshot}")
    lab.sh(1, f"gluster --mode=script snapshot config {VOLUME} snap-max-hard-limit 1")
    assert "1 replaced file is kept" in change(lab, f"{overwrite} --from {snapshot}")
    assert lab.sh(1, f"cd {MOUNT_POINT}/docs && cat offer offer\\ *").stdout == "today" + "salaries"
    lab.sh(1, f"gluster --mode=script snapshot config {VOLUME} snap-max-hard-limit 20")


def test_files_of_a_leaver_come_back_to_their_new_owner(lab: Lab) -> None:
    change(lab, "share user delete bob --give-files-to carl --confirm bob")
    lab.sh(1, f"rm -r {MOUNT_POINT}/docs/own")
    change(lab, "restore files --share docs own --from nightly")
    assert "salaries" in smb(lab, "carl", "docs", "get own/diary -")
    assert lab.sh(1, f"find {MOUNT_POINT}/docs/own ! -user carl").stdout == ""


def logged(lab: Lab, status: int = 0) -> list[tuple[str, str]]:
    output = run_app(lab, "share", "changes", "docs", "--json", status=status)
    return [(each["node"], each["path"]) for each in json.JSONDecoder().raw_decode(output)[0]["changes"]]


def exchange(lab: Lab) -> None:
    for n in (1, 2, 1, 2):
        lab.exec(n, *COLLECT)


def forget(lab: Lab, *nodes: int) -> None:
    for n in nodes:
        lab.sh(n, f"rm {LOG_DIRECTORY}/changes.db")


def test_change_log_is_on_every_node_and_comes_back_with_the_schedules(lab: Lab) -> None:
    lab.sh(2, f"cd {MOUNT_POINT}/docs && umask 0 && mkdir many && cd many && seq 300 | xargs touch")
    smb(lab, "carl", "docs", "deltree many; rename offer .smbdeleteAAA1; del .smbdeleteAAA1", n=2)
    expected = [("node2", "offer"), ("node2", "many")]
    exchange(lab)
    for n in lab.spec.numbers:
        forget(lab, n)
        exchange(lab)
        assert logged(lab) == expected

    change(lab, "backup run nightly")
    change(lab, f"gluster snapshot schedule {VOLUME} weekly remove")
    forget(lab, 1, 2)
    assert logged(lab) == []
    change(lab, "restore all nightly --without-files")
    assert logged(lab) == expected
    lab.exec(2, "systemctl", "is-active", f"nasclustergui-snapshot-{VOLUME}-weekly.timer")

    smb(lab, "carl", "docs", "del own/diary", n=2)
    lab.exec(2, *COLLECT)
    lab.poweroff(2)
    assert wait_until(lambda: logged(lab, status=1) == [("node2", "own/diary"), *expected], 240, pause=10)
