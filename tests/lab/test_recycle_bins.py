"""Recycle bins are emptied by the time of the deletion, with real Samba on GlusterFS."""

import json

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.services.shares import MOUNT_POINT
from tests.lab.smb_cluster import leader, run_app
from tests.lab.test_shares import PUT, smb, works

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}


def test_bin_that_its_user_cannot_create_is_reported(cluster: Lab) -> None:
    run = CommandLine(cluster)
    folder = f"{MOUNT_POINT}/media"
    cluster.sh(1, f"mkdir -m 755 {folder} && install -d -o alice {folder}/films")
    assert "write to .recycle-alice" in run("share create media files --recycle-bin --yes", Exit.NOT_IN_EFFECT)
    assert "cannot create or write to .recycle-alice" in run("status")

    cluster.sh(1, f"install -d -o alice {folder}/.recycle-alice")
    assert works(smb(cluster, "media", f"{PUT} films/old; del films/old"))
    cluster.sh(1, f"test -f {folder}/.recycle-alice/films/old")
    assert "The recycle bin of" not in run("status")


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
