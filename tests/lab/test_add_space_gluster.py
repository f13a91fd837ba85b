"""Add space to a full GlusterFS volume in the window, and continue an interrupted attempt on the command line."""

import json
from pathlib import Path

import pytest
from PySide6.QtCore import QPoint

from nasclustergui.cluster.storage.add_space.dialog import AddSpaceDialog
from nasclustergui.subsystems.gluster.dialogs.slot_paint import disk_mime_data
from tests.gui.drags import drop
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.program import PROGRAM
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 600, "etcd": False}
NODES = (1, 2, 3)
FILE_BYTES = 4 << 20
# A file stays on the set that its name selects, so the client goes on after a failure.
FILL = """cd /mnt/files || exit
failures=0 number=0
while [ $failures -lt 20 ]; do
    number=$((number + 1))
    if dd if=/root/sample of=$1-$number bs=1M conv=fsync status=none; then failures=0
    else rm -f $1-$number; failures=$((failures + 1)); fi
done 2>/dev/null
ls | grep -c ^$1-"""


@pytest.fixture(scope="module", autouse=True)
def _volume(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/files" for n in NODES)
    script = f"""gluster --mode=script volume create files replica 3 {bricks} && gluster volume start files &&
        mkdir /mnt/files && mount -t glusterfs node1:/files /mnt/files &&
        head -c {FILE_BYTES} /dev/urandom >/root/sample"""
    cluster.sh(1, script, timeout=300)


def fill(lab: Lab, prefix: str) -> int:
    return FILE_BYTES * int(lab.exec(1, "sh", "-c", FILL, "sh", prefix, timeout=1200).stdout)


def count_files(lab: Lab, brick: str) -> int:
    return int(lab.sh(1, f"find {brick} -name 'old-*' -size +0 | wc -l").stdout)


def test_full_volume_gets_what_the_dialog_promises(app: App, cluster: Lab, output: Path) -> None:
    old_files = fill(cluster, "old") // FILE_BYTES
    for n in NODES:
        cluster.add_disk(n, 1024)
    app.workspace.run_action("storage.add-space:files")
    (dialog,) = (dialog for dialog in app.dialogs() if isinstance(dialog, AddSpaceDialog))
    app.wait(lambda: dialog.cards, "the volumes")
    card = dialog.cards["files"]
    for disk in card.candidates:
        assert drop(card, disk_mime_data(disk), QPoint(20, 20))
    promise = card.volume.estimate(dialog.disks)
    app.shot(output, "lab-add-space", dialog)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()), 600)

    assert 0 < count_files(cluster, "/bricks/d1/files") < old_files
    written = fill(cluster, "new")
    print(f"promised {promise.gain >> 20} MiB, written {written >> 20} MiB")
    assert promise.gain == pytest.approx(written, rel=0.05)
    intact = cluster.sh(1, "for file in /mnt/files/old-*; do cmp -s $file /root/sample && echo; done", timeout=600)
    assert len(intact.stdout) == old_files


def test_same_command_continues_after_one_disk_was_prepared(cluster: Lab) -> None:
    cluster.sh(1, "rm /mnt/files/new-*", timeout=600)
    disks = [f"node{n}:{cluster.add_disk(n, 600)}" for n in NODES]
    run_app(cluster, "node", "disk", "prepare", *disks[0].split(":"), "--yes")
    assert "3 disks at a time" in run_app(cluster, "storage", "add-space", "files", *disks[:2], "--yes", status=2)
    command = ("storage", "add-space", "files", *disks, "--yes")
    run_app(cluster, *command)
    assert "3 x 3 = 9" in cluster.exec(1, "gluster", "volume", "info", "files").stdout
    again = cluster.hub(*PROGRAM, "--cluster", str(cluster.profile_path), *command, "--json", "--ensure", timeout=600)
    assert not any(
        "add-brick" in json.dumps(step) for step in json.loads(again.stdout).get("plan", {}).get("steps", ())
    )
