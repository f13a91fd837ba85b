"""Recycle bins are complete on a full share and emptied by the time of the deletion, with real Samba on GlusterFS."""

import json
import shlex

import pytest

from nasclustergui.machines.programs.catalog import RECYCLE_BIN_CLEANER
from nasclustergui.subsystems.share.config.recycle_bins import FORMER_FILTERS
from nasclustergui.subsystems.share.model.shares import BIN_PREPARER
from tests.lab.cluster import Lab
from tests.lab.deletions import DeletionTrial, Site
from tests.lab.docker_cli import CommandLine
from tests.lab.services.shares import MOUNT_POINT, wait_for_ctdb
from tests.lab.smb_cluster import leader, run_app
from tests.lab.smbtorture import run_test
from tests.lab.test_shares import ALICE, PUT, SMB_CONF, smb, works

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}


def test_first_bin_starts_the_guard_and_needs_no_write_access(cluster: Lab) -> None:
    run = CommandLine(cluster)
    folder = f"{MOUNT_POINT}/media"
    cluster.sh(1, f"mkdir -m 755 {folder} && install -d -o alice {folder}/films")
    assert "Samba restarts" in run("share create media files --no-common-group --recycle-bin --yes")
    assert works(smb(cluster, "media", f"{PUT} films/old; del films/old"))
    cluster.sh(1, f"test -f {folder}/.recycle-alice/films/old")
    assert "bypass the recycle" not in run("status")


def test_no_deletion_is_final_with_debian_12s_samba(cluster: Lab) -> None:
    """test_deletions.py has more cases, with Debian 13's."""
    volume = Site(cluster, "files", MOUNT_POINT, node=1, address=cluster.address(1))
    site = volume.with_share("names", "--macos")
    assert DeletionTrial(site, users=("alice",)).delete_and_find_lost() == []
    site.client(f"{PUT} work/offer", "put /etc/passwd work/offer:tags", "del work/offer")
    assert "root:" in site.client("get .recycle-alice/work/offer:tags -")


def test_only_files_that_were_deleted_long_ago_go(cluster: Lab) -> None:
    run = CommandLine(cluster)
    run("share create aged files --recycle-bin --recycle-days 7 --yes")
    run("share create kept files --recycle-bin --yes")
    for share in ("aged", "kept"):
        assert works(smb(cluster, share, f"mkdir d; {PUT} d/early; {PUT} d/late; {PUT} d/live; del d/early"))
    for node in (1, 2, 3):
        cluster.sh(
            node, "systemctl is-active nascluster-recycle.timer && systemctl start nascluster-recycle", timeout=120
        )
    between = float(cluster.sh(1, "sleep 2; date +%s.%N; sleep 2").stdout)
    assert works(smb(cluster, "aged", "del d/late; ls"))

    week_later = f"import recycle_bins; exit(recycle_bins.main({between} + 7 * 86400))"
    for node in (1, 2, 3):
        cluster.sh(node, f"cd /usr/local/lib/nascluster-recycle && python3 -Bc '{week_later}'", timeout=120)

    assert cluster.sh(1, f"cd {MOUNT_POINT} && find aged kept -type f | LC_ALL=C sort").stdout.split() == [
        "aged/.recycle-alice/d/late",
        "aged/d/live",
        "kept/.recycle-alice/d/early",
        "kept/d/late",
        "kept/d/live",
    ]


def wait_until_full(lab: Lab, folder: str) -> None:
    lab.sh(1, f"while mkdir {folder}/d; do rmdir {folder}/d; sleep 1; done", timeout=120)


def fill(lab: Lab, folder: str, megabytes: int) -> None:
    lab.sh(1, f"umask 002; dd if=/dev/zero of={folder}/filler bs=1M count={megabytes} conv=fsync", check=False)
    wait_until_full(lab, folder)


def files_in(lab: Lab, folder: str) -> list[str]:
    return sorted(lab.sh(1, f"cd {shlex.quote(folder)} && find . -type f -printf '%P\\n'").stdout.splitlines())


def test_deletions_on_a_full_share_reach_the_bin(cluster: Lab) -> None:
    run = CommandLine(cluster)
    folder = f"{MOUNT_POINT}/sales"
    long_name = "n" * 250
    deep = "/".join(["d" * 200] * 4)
    run("share create sales files --recycle-bin --size-limit 20MB --yes")
    paths = ["Contracts/lease.pdf", "nested/plan.txt", f"{deep}/plan.txt", long_name, f"nested/{long_name}", "last"]
    writes = "; ".join(f"echo {index} > {path}" for index, path in enumerate(paths))
    cluster.sh(1, f"cd {folder}; umask 002; mkdir -p Contracts nested {deep}; {writes}")
    cluster.sh(1, "gluster volume quota files limit-usage /sales/nested 1MB")
    cluster.sh(1, "gluster volume quota files soft-timeout 0 && gluster volume quota files hard-timeout 0")
    fill(cluster, f"{folder}/nested", 2)
    fill(cluster, folder, 22)

    assert "NT_STATUS_DISK_FULL" in smb(cluster, "sales", "mkdir new")  # This is the user's first connection.
    assert works(smb(cluster, "sales", "".join(f"del {path}; " for path in paths[:-1]) + "del filler; ls"))
    in_bin = sorted([*paths[:-1], "filler"])
    assert files_in(cluster, f"{folder}/.recycle-alice") == in_bin
    assert cluster.sh(1, f"cat {folder}/.recycle-alice/nested/{long_name}").stdout == "4\n"

    problems = {problem["key"]: problem for problem in json.loads(run_app(cluster, "status", "--json"))["problems"]}
    assert "Its recycle bins hold" in problems["share/smb/sales/size/full"]["text"]

    smb(cluster, "sales", "del .recycle-alice/Contracts/lease.pdf; del last")
    assert files_in(cluster, f"{folder}/.recycle-alice") == sorted({*in_bin, "last"} - {"Contracts/lease.pdf"})
    cluster.sh(1, f"rm -f {folder}/filler")
    run("share empty-recycle-bins sales --confirm sales --yes")
    assert files_in(cluster, folder) == ["nested/filler"]


def test_private_directories_get_their_bin(cluster: Lab) -> None:
    CommandLine(cluster)("share create own files --purpose homes --recycle-bin --flat-recycle-bin --yes")
    assert works(smb(cluster, "own", f"mkdir d; {PUT} d/letter; del d/letter"))
    assert files_in(cluster, f"{MOUNT_POINT}/own") == ["alice/.recycle-alice/letter"]


def test_only_temporary_files_stay_out(cluster: Lab) -> None:
    temporary = ["~$Offer.docx", "~WRL0001.tmp", "A1B2C3D4.TMP", ".~lock.a.odt#", ".DS_Store", "Thumbs.db", ".a.swp"]
    temporary += ["a.txt~", "a.ldb", "a.zip.crdownload", "a.docx.sb-1a2b3c4d-AbCdEf", "a.py___jb_old___", "~WRL0002"]
    documents = ["Offer.docx", "~Offer.docx", "a.tmp.docx", "a.tmpl", "tmp", "#1 offer.pdf", "a.bak", "a~b.txt"]
    documents += ["Cargo.lock", "a.part1.rar", ".smbdeleteAAA1", "a.db", "$a.xlsx", "Chapter 1.part", "#1 #"]
    CommandLine(cluster)("share create office files --recycle-bin --yes")
    commands = "".join(f'{PUT} "{name}"; del "{name}"; ' for name in (*temporary, *documents))
    assert works(smb(cluster, "office", commands))
    assert files_in(cluster, f"{MOUNT_POINT}/office") == sorted(f".recycle-alice/{name}" for name in documents)


def test_locked_file_survives_a_reconnection(cluster: Lab) -> None:
    CommandLine(cluster)("share create locks files --yes")
    for name in ("durable-open.lock-lease", "durable-open.lock-oplock"):
        assert run_test(cluster, name, "locks") == ""


def test_upgrade_corrects_an_earlier_share_and_smb_conf(cluster: Lab) -> None:
    run = CommandLine(cluster)
    run("share create earlier files --recycle-bin --size-limit 20MB --yes")
    current = sorted(cluster.sh(1, "net conf showshare earlier").stdout.splitlines())
    for name in ("posix locking", "recycle:exclude_dir"):
        cluster.exec(1, "net", "conf", "delparm", "earlier", name)
    preparer = f"/usr/bin/python3 -ISB {BIN_PREPARER} '%P' '%U' '%u'"
    for name, value in {**FORMER_FILTERS, "root preexec": preparer}.items():
        cluster.exec(1, "net", "conf", "setparm", "earlier", name, value)
    cluster.exec(2, "rm", "-r", *RECYCLE_BIN_CLEANER.paths)
    cluster.sh(2, "systemctl daemon-reload && systemctl restart smbd")
    wait_for_ctdb(cluster.spec)
    for node in (1, 2, 3):
        cluster.sh(node, f"sed -n '/^.homes.$/,$p' /usr/share/samba/smb.conf >> {SMB_CONF}")
        cluster.sh(node, "smbcontrol smbd reload-config")
    listing = ("smbclient", "-s", "/dev/null", "-gL", cluster.address(2), "-U", ALICE)
    assert "Disk|alice|" in cluster.hub(*listing).stdout
    status = run("status")
    assert "The settings of share earlier need an update" in status
    assert "sees a share of their own name" in status
    assert "Deleted files can bypass the recycle bins" in status

    run("cluster upgrade --yes")
    assert sorted(cluster.sh(1, "net conf showshare earlier").stdout.splitlines()) == current
    assert "Disk|alice|" not in cluster.hub(*listing).stdout
    status = run("status")
    assert "need an update" not in status
    assert "their own name" not in status
    assert "bypass the recycle" not in status


def test_bin_without_folders_works_on_a_full_volume(cluster: Lab) -> None:
    folder = f"{MOUNT_POINT}/flat"
    cluster.sh(1, f"mkdir -m 755 {folder} && install -d -o alice {folder}/Contracts")  # She cannot write to the top.
    cluster.sh(1, f"install -o alice -m 664 /etc/debian_version {folder}/Contracts/lease.pdf")
    CommandLine(cluster)("share create flat files --no-common-group --recycle-bin --flat-recycle-bin --yes")
    cluster.sh(1, "gluster volume set files storage.reserve 95")
    try:
        wait_until_full(cluster, folder)
        assert works(smb(cluster, "flat", "del Contracts/lease.pdf; ls"))
        assert files_in(cluster, f"{folder}/.recycle-alice") == ["lease.pdf"]
    finally:
        cluster.sh(1, "gluster volume reset files storage.reserve")
        cluster.sh(1, f"until mkdir {folder}/again; do sleep 1; done", timeout=60)


def recycle_problems(lab: Lab) -> dict[str, str]:
    problems = json.loads(run_app(lab, "status", "--json"))["problems"]
    return {problem["key"]: problem["text"] for problem in problems if "recycle-bins" in problem["key"]}


def test_failure_and_stopped_timer_reach_the_status(cluster: Lab) -> None:
    CommandLine(cluster)("share create broken files --recycle-bin --recycle-days 7 --yes")
    assert recycle_problems(cluster) == {}
    n = leader(cluster)
    folder = f"{MOUNT_POINT}/broken"
    cluster.sh(n, f"mkdir {folder}/.recycle-alice && mount --bind -o ro {folder} {folder}")
    cluster.sh(n, f"systemctl start nascluster-recycle; umount --lazy {folder}", timeout=120)
    cluster.sh(n, "systemctl disable nascluster-recycle.timer", timeout=120)
    problems = recycle_problems(cluster)
    assert "Read-only file system" in problems[f"share/recycle-bins/failed/node{n}"]
    assert f"node{n}" in problems["share/recycle-bins/timer"]
    cluster.sh(n, "systemctl enable --now nascluster-recycle.timer && systemctl start nascluster-recycle", timeout=120)
    assert recycle_problems(cluster) == {}
