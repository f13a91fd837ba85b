"""Restore files from a restic backup on a USB disk: through the window, and onto a new cluster."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.lab import inside
from tests.lab.app import App
from tests.lab.backup_commands import run_json, save_sheet
from tests.lab.backup_runner import disk_target
from tests.lab.cluster import Lab
from tests.lab.file_restore import (
    WAIT_SECONDS,
    create_awkward_files,
    create_folders,
    damage_and_restore,
    describe_in_volume,
    limit_folders,
    over_smb,
    read_limits,
)
from tests.lab.procs import wait_until
from tests.lab.restic import copy_program, debian13_program
from tests.lab.roots import NodeOS
from tests.lab.services.shares import MOUNT_POINT, SHARE, SMB_USER, VOLUME
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, shares=True, etcd=False)


@pytest.fixture(scope="module")
def password_file(tmp_path_factory: pytest.TempPathFactory) -> Path:
    file = tmp_path_factory.mktemp("restore") / "password"
    file.write_text("the password of the restore test\n")
    return file


@pytest.fixture(scope="module")
def disk(cluster: Lab, password_file: Path) -> dict:
    """A disk on node1 with one backup of the volume."""
    disk = disk_target(cluster)
    create_folders(cluster, SHARE)
    create_awkward_files(cluster, f"{MOUNT_POINT}/{SHARE}/odd")
    add_job(cluster, disk, password_file, "create", "usb", "--volume", VOLUME)
    run_app(cluster, "backup", "run", "usb", "--yes")
    return disk


def add_job(lab: Lab, disk: dict, password_file: Path, *words: str, folder: str = "repository") -> None:
    if lab.spec.system is not NodeOS.HOST:
        copy_program(lab, 1, debian13_program("restic"))
    target = ("--target", f"disk:{disk['uuid']}/{folder}", "--node", "node1")
    run_app(lab, "backup", *words, *target, "--password-file", str(password_file), "--yes")


def tar_on_disk(lab: Lab, disk: dict, mode: str, archive: bytes = b"") -> bytes:
    script = f"mount {disk['device']} /mnt; tar {mode} -C /mnt repository"
    argv = inside.node_command(lab.spec, 1, ["unshare", "--mount", "sh", "-ec", script])
    return subprocess.check_output(argv, input=archive)


def test_folders_come_back_in_six_clicks_each(cluster: Lab, disk: dict, app: App) -> None:
    damage_and_restore(app, cluster, SHARE, VOLUME, job="usb")


def test_command_line_finds_and_restores_one_file(cluster: Lab, disk: dict) -> None:
    def restore(*words: str, status: int = 0) -> str:
        return run_app(cluster, "restore", *words, "--share", SHARE, status=status)

    (point,) = json.loads(restore("points", "--json"))["points"]
    assert point["name"] in restore("versions", "odd/a[1]*?.txt")
    assert "does not contain" in restore("files", "odd/a*", "--yes", status=2)
    assert "Restored 1 file" in restore("files", "odd/bad\udcff", "--from", point["name"], "--yes")
    assert cluster.sh(1, f"cat {MOUNT_POINT}/{SHARE}/odd/bad*\\(*").stdout == ascii("bad\udcff")


def test_job_of_a_share_saves_only_its_folder(cluster: Lab, disk: dict, password_file: Path) -> None:
    cluster.sh(1, f"echo text > {MOUNT_POINT}/outside")
    add_job(cluster, disk, password_file, "create", "part", "--share", SHARE, folder="part")
    for command in ("run", "drill"):
        run_app(cluster, "backup", command, "part", "--yes")
    save_sheet(cluster, "part")
    items = json.loads(run_app(cluster, "backup", "protection", "--json"))
    levels = {item["name"]: (item["job"], item["level"]) for item in items}
    assert (levels[SHARE], levels[VOLUME][0]) == (("part", "proven"), "usb")
    listing = json.loads(run_app(cluster, "restore", "list", "--volume", VOLUME, "--from=part", "--json"))
    assert [entry["path"] for entry in listing["entries"]] == [SHARE]
    before = describe_in_volume(cluster, VOLUME, f"{SHARE}/deleted")
    over_smb(cluster, SHARE, "deltree deleted")
    run_app(cluster, "restore", "files", "deleted", "--share", SHARE, "--from=part", "--yes")
    assert describe_in_volume(cluster, VOLUME, f"{SHARE}/deleted") == before


def test_smb_passwords_come_back_as_the_manual_says(cluster: Lab, disk: dict) -> None:
    script = f"""nascluster-backup restic usb restore latest --tag good --include /configuration --target /root/restored
        yes temporary | smbpasswd -s {SMB_USER}
        sed -i /^nascluster-probe:/d /root/restored/configuration/smbpasswd
        pdbedit --import smbpasswd:/root/restored/configuration/smbpasswd"""
    cluster.exec(1, "sh", "-ec", script, timeout=WAIT_SECONDS)
    assert "report.txt" in over_smb(cluster, SHARE, "ls overwritten/*")


def protection(lab: Lab) -> dict[str, tuple[str, str | None, bool]]:
    items = json.loads(run_app(lab, "backup", "protection", "--json"))
    return {item["name"]: (item["level"], item["reason"], bool(item["last_backup"])) for item in items}


def test_only_shares_in_the_backup_are_protected(cluster: Lab, disk: dict, app: App) -> None:
    def create_share(name: str, directory: str, file: str = "a.txt") -> None:
        cluster.sh(1, f"mkdir -p {MOUNT_POINT}/{directory} && echo text > {MOUNT_POINT}/{directory}/{file}")
        cluster.exec(1, "net", "conf", "addshare", name, f"{MOUNT_POINT}/{directory}")

    for name, directory in {"deep": "a/b/c/d/e", "again": "again", "moved": "up/moved", "tmp": "tmp"}.items():
        create_share(name, directory)
    create_share("images", "images", file="a.iso")
    run_app(cluster, "backup", "set", "usb", "--exclude=/tmp", "--exclude=*.iso", "--drill-files=1", "--yes")
    run_app(cluster, "backup", "run", "usb", "--yes")
    create_share("later", "later")
    create_share("inner", "a/b")
    script = "rm -r again; mkdir again; mv up down; mkdir up; mv down/moved up; touch a a/b; chmod 775 a/b; touch ."
    cluster.exec(1, "sh", "-ec", f"cd {MOUNT_POINT}; {script}")
    run_app(cluster, "backup", "drill", "usb", "--yes")
    save_sheet(cluster, "usb")
    found = protection(cluster)
    assert [found[name] for name in (VOLUME, SHARE, "deep", "inner")] == [("proven", None, True)] * 4
    assert [found[name] for name in ("later", "again", "moved")] == [("none", "not-backed-up-yet", False)] * 3
    assert [found[name] for name in ("tmp", "images")] == [("none", "excluded", False)] * 2
    run_app(cluster, "backup", "run", "usb", "--yes")
    assert protection(cluster)["later"] == ("unproven", None, True)
    app.page("protection")
    create_share("latest", "latest")
    table = app.workspace.protection_page.data
    expected = {("deep", "proven", None), ("latest", "none", "not-backed-up-yet")}
    app.wait(lambda: expected <= {(item.name, item.level, item.reason) for item in table.items}, "the shares", 120)


def quota_daemons_read_own_bricks(lab: Lab) -> bool:
    """Until they do, a brick can refuse to move a folder; see "Quotas and moves" in docs/design/gluster-options.md."""
    script = "grep read-subvolume-index /var/lib/glusterd/quotad/quotad.vol"
    return all(lab.sh(n, script, check=False).returncode == 0 for n in lab.spec.numbers)


def test_restored_folders_get_their_limits_back(cluster: Lab, disk: dict) -> None:
    limit_folders(cluster, VOLUME, MOUNT_POINT, f"{SHARE}/scans")
    assert wait_until(lambda: quota_daemons_read_own_bricks(cluster), WAIT_SECONDS, pause=1)
    before = read_limits(cluster, VOLUME)
    run_app(cluster, "backup", "run", "usb", "--yes")
    for path in ("scans", "scans/old/file"):
        cluster.sh(1, f"rm -r {MOUNT_POINT}/{SHARE}/scans")
        assert "not get" not in run_app(cluster, "restore", "files", path, "--share", SHARE, "--from=usb", "--yes")
        assert read_limits(cluster, VOLUME) == before
    cluster.sh(1, f"rm -r {MOUNT_POINT}/{SHARE}/scans")  # `quota list` fails from now on.
    assert run_json(cluster, "backup run usb --yes")["result"]["warnings"] == []


def test_update_repairs_a_runner_that_lacks_a_file(cluster: Lab, disk: dict) -> None:
    cluster.sh(1, "rm /usr/local/lib/nascluster-backup/nascluster_node/files.py")
    problems = json.loads(run_app(cluster, "status", "--json"))["problems"]
    assert "does not work on node1" in next(each["text"] for each in problems if each["key"] == "backup/usb/nodes")
    assert "Not updated" not in run_app(cluster, "cluster", "upgrade", "--yes")
    cluster.exec(1, "nascluster-backup", "status")


def test_everything_comes_back_on_a_new_cluster(cluster: Lab, disk: dict, password_file: Path) -> None:
    run_app(cluster, "backup", "run", "usb", "--yes")
    before = describe_in_volume(cluster, VOLUME, SHARE)
    repository = tar_on_disk(cluster, disk, "-c")
    cluster.down()

    with Lab.up(nodes=3, name=cluster.name, disks=1, etcd=False) as new:
        new_disk = disk_target(new)
        tar_on_disk(new, new_disk, "-x", repository)
        bricks = " ".join(f"node{n}:/bricks/d1/new" for n in new.spec.numbers)
        new.sh(1, f"gluster --mode=script volume create new disperse 3 {bricks} && gluster volume start new")
        add_job(new, new_disk, password_file, "attach", "old")
        run_app(new, "restore", "files", "/", "--volume", VOLUME, "--to-volume", "new", "--overwrite", "--yes")
        assert describe_in_volume(new, "new", SHARE) == before

        new.remove_disk(1, new_disk["device"])
        assert "disk" in run_app(new, "restore", "points", "--volume", VOLUME, status=1)
