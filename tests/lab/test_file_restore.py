"""Restore files from snapshots, with real GlusterFS and a stand-in for thin LVM."""

import json
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.remote.ssh.script_loader import MAX_LOGGED_ARGUMENT
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.file_restore import (
    WAIT_SECONDS,
    create_awkward_files,
    describe_in_volume,
    limit_folders,
    loaded_browser,
    read_limits,
)
from tests.lab.logins import cli, command_line
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import run_app
from tests.support.awkward_files import NAMES

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=2, disks=1, disk_mb=400, snap=True, etcd=False)
GLUSTER = "gluster --mode=script"
KILL_SNAPSHOT_BRICK = "kill $(pgrep -f '[v]olfile-id /snaps/')"
OVERWRITE = ("--overwrite", "--yes", "--confirm", "data")


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    cluster.sh(1, f"{GLUSTER} volume create data node1:/bricks/d1/data node2:/bricks/d1/data")
    cluster.sh(1, f"{GLUSTER} volume start data && mkdir /mnt/data && mount -t glusterfs -o acl node1:/data /mnt/data")
    create_awkward_files(cluster, "/mnt/data/odd")
    cluster.sh(1, "truncate -s 1T /mnt/data/endless")
    cluster.sh(1, f"{GLUSTER} snapshot create before data no-timestamp", timeout=WAIT_SECONDS)
    return cluster


def restore(cluster: Lab, *words: str, status: int = 0) -> str:
    return run_app(cluster, "restore", *words, "--volume", "data", status=status)


def test_browser_returns_after_activating_a_snapshot_or_discarding_a_plan(cluster: Lab, app: App) -> None:
    assert "is not active" in restore(cluster, "list", status=2)
    app.workspace.run_action("restore.files:data@before")
    app.click(loaded_browser(app).files.activate_button)
    app.finish(app.agree(app.plan()))
    app.click(loaded_browser(app).restore_button)
    app.plan().reject()
    assert loaded_browser(app).files.tree.tree_model.visible_row_count() == 2


def test_awkward_files_come_back_with_their_metadata(cluster: Lab) -> None:
    before = describe_in_volume(cluster, "data", "odd")
    assert {"system.posix_acl_default", "security.NTACL"} < set(before["inner\udce9"])
    entries = json.loads(restore(cluster, "list", "odd", "--json"))["entries"]
    assert {entry["current"] for entry in entries} == {"present"}
    cluster.sh(1, "rm -r /mnt/data/odd")
    assert "Deleted" in restore(cluster, "list", "--search", "bad")
    assert "before" in restore(cluster, "versions", "odd/line\nbreak")

    restore(cluster, "files", "odd", "--yes")
    assert describe_in_volume(cluster, "data", "odd") == before
    assert int(cluster.sh(1, "stat -c %b /mnt/data/odd/sparse").stdout) < 4096

    cluster.sh(1, "cd /mnt/data/odd && echo new >hard && rm -r inner* && mkdir /srv/outside && chmod 700 .")
    cluster.sh(1, r"ln -s /srv/outside /mnt/data/odd/$(printf 'inner\351')")
    restore(cluster, "files", "odd", "--overwrite", "--yes", status=4)
    restore(cluster, "files", "odd", "--earlier-permissions", *OVERWRITE)
    assert describe_in_volume(cluster, "data", "odd") == before
    assert cluster.sh(1, "ls /srv/outside").stdout == ""
    assert "before-restore-data" in restore(cluster, "points")


def test_restore_works_through_sudo_and_as_an_exported_script(cluster: Lab, tmp_path: Path) -> None:
    for n in cluster.spec.numbers:
        cluster.exec(n, "tee", "/etc/sudoers.d/zz-restore", text="admin ALL=(ALL) NOPASSWD: ALL\n")
    profile = tmp_path / "admin.toml"
    profile.write_text(cluster.profile_path.read_text().replace('user = "root"', 'user = "admin"'))
    before = describe_in_volume(cluster, "data", "odd")
    words = ("restore", "files", "odd", "--volume", "data")

    cluster.sh(1, "rm -r /mnt/data/odd")
    status, script, errors = cli(cluster, profile, *words, "--script")
    assert (status, "sudo -n" in script) == (0, True), errors
    (tmp_path / "restore.sh").write_text(script)
    cluster.hub("sh", str(tmp_path / "restore.sh"), timeout=WAIT_SECONDS)
    assert describe_in_volume(cluster, "data", "odd") == before

    # A long request passes sudo through the script loader, which reads the same input before Python does.
    paths = [f"odd/{name}" for name in NAMES]
    assert 2 * len(json.dumps(paths)) > MAX_LOGGED_ARGUMENT  # They are also the destinations.
    cluster.sh(1, "echo new >/mnt/data/odd/a1xy.txt")
    status, _output, errors = cli(cluster, profile, "restore", "files", *paths, "--volume", "data", *OVERWRITE)
    assert status == 0, errors
    assert describe_in_volume(cluster, "data", "odd")["a1xy.txt"] == before["a1xy.txt"]


@contextmanager
def endless_restore(cluster: Lab, stop: signal.Signals) -> Iterator[None]:
    argv = command_line(cluster.profile_path, "restore", "files", "endless", "--volume", "data", "--yes")
    with on_hub(cluster.name), subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        try:
            assert any(b"Copying the files" in line for line in process.stderr)
            yield
        finally:
            process.send_signal(stop)
            process.communicate()


def output_of_nodes(cluster: Lab, *argv: str) -> str:
    return "".join(cluster.exec(n, *argv, check=False).stdout for n in cluster.spec.numbers)


def test_cancelled_restore_leaves_nothing(cluster: Lab) -> None:
    with endless_restore(cluster, stop=signal.SIGTERM):
        assert "Another restore" in restore(cluster, "files", "odd", "--yes", status=1)
    assert wait_until(lambda: not output_of_nodes(cluster, "pgrep", "-f", "nascluster-restore/mounts"), 120, pause=1)
    assert cluster.sh(1, "cd /mnt/data && ls && ls .nascluster-restore").stdout.split() == ["endless", "odd", "lock"]


def test_snapshot_with_a_lost_brick_is_refused(cluster: Lab) -> None:
    cluster.sh(2, KILL_SNAPSHOT_BRICK)
    assert "Bricks of before are offline" in restore(cluster, "files", "odd", *OVERWRITE, status=1)


def test_restore_outlives_the_connection_and_logs_its_result(cluster: Lab) -> None:
    cluster.sh(1, f"{GLUSTER} snapshot create later data no-timestamp", timeout=WAIT_SECONDS)
    cluster.sh(1, f"{GLUSTER} snapshot activate later", timeout=WAIT_SECONDS)
    with endless_restore(cluster, stop=signal.SIGKILL):
        pass
    assert "Another restore" in restore(cluster, "files", "odd", "--yes", status=1)
    output_of_nodes(cluster, "sh", "-c", KILL_SNAPSHOT_BRICK)
    journal = ("journalctl", "-t", "nascluster-restore")
    assert wait_until(lambda: "file-error" in output_of_nodes(cluster, *journal), 120, pause=1)


def test_restored_folders_get_their_limits_back(cluster: Lab) -> None:
    limit_folders(cluster, "data", "/mnt/data", "scans")
    before = read_limits(cluster, "data")
    script = f"{GLUSTER} snapshot create limited data no-timestamp && {GLUSTER} snapshot activate limited"
    cluster.sh(1, script, timeout=WAIT_SECONDS)
    cluster.sh(1, "rm -r /mnt/data/scans")
    restore(cluster, "files", "scans", "--from=limited", "--yes")
    assert read_limits(cluster, "data") == before
    cluster.sh(1, f"rm -r /mnt/data/scans && {GLUSTER} volume quota data disable", timeout=WAIT_SECONDS)
    output = restore(cluster, "files", "scans", "--from=limited", "--yes")
    assert "did not get their quota limits back: /scans, /scans/old" in output
