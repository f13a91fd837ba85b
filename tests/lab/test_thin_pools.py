"""Convert a brick to real thin LVM while a client writes, then fill, grow and lose its pool.

The third node is a guest. The others have the lab's stand-in for LVM.
"""

import pytest

from nasclustergui.core.node_library import bundle_script
from nasclustergui.core.resources import resource_text
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.rebuilding import brick_checksums
from tests.lab.slow_commands import GLUSTER, WAIT_SECONDS, change, output_of

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=2, snap=True, guests=1, guest_gluster=True, etcd=False)
GUEST = 3
DISK = "/bricks/vdd"
CONVERT = ("gluster", "thin-pool", "convert", "data", "--brick", f"node3:{DISK}/data")
WRITE = "n=0; while [ ! -e /tmp/stop ]; do n=$((n + 1)); echo $n >/mnt/$n || exit; sleep 2; done; touch /tmp/written"


def on_guest(cluster: Lab, script: str) -> str:
    return cluster.sh(GUEST, script, timeout=WAIT_SECONDS).stdout.strip()


def pool_name(cluster: Lab) -> str:
    return on_guest(cluster, "vgs --noheadings -o vg_name") + "/pool"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    change(cluster, "node", "disk", "prepare", "node3", "/dev/vdd", confirm="node3")
    change(cluster, "gluster", "peer", "probe", "node3")
    bricks = f"node1:/bricks/d1/data node2:/bricks/d1/data node3:{DISK}/data"
    cluster.sh(
        1, f"{GLUSTER} volume create data replica 3 {bricks} && {GLUSTER} volume start data", timeout=WAIT_SECONDS
    )
    cluster.sh(1, "mount -t glusterfs node1:/data /mnt && head -c 1M /dev/urandom >/mnt/report", timeout=WAIT_SECONDS)
    return cluster


def test_brick_is_converted_while_a_client_writes(cluster: Lab) -> None:
    on_guest(cluster, f"touch {DISK}/notes")
    assert wait_until(lambda: f"also holds {DISK}/notes" in output_of(cluster, *CONVERT, "--dry-run"), 120)
    on_guest(cluster, f"rm {DISK}/notes")
    cluster.sh(1, f"({WRITE}) >/dev/null 2>&1 &")

    change(cluster, *CONVERT, confirm="data")

    cluster.sh(1, "touch /tmp/stop; until [ -e /tmp/written ]; do sleep 1; done", timeout=60)
    assert on_guest(cluster, f"findmnt -n -o SOURCE {DISK}").endswith("-brick")
    assert brick_checksums(cluster, GUEST, f"{DISK}/data") == brick_checksums(cluster, 1, "/bricks/d1/data")


def test_first_snapshot_corrects_a_mount_by_uuid(cluster: Lab) -> None:
    read_source = f"findmnt --fstab -n -o SOURCE {DISK}"
    source = on_guest(cluster, read_source)
    on_guest(cluster, f'sed -i "s|^{source}|UUID=$(lsblk -n -o UUID {source})|" /etc/fstab && systemctl daemon-reload')

    change(cluster, "gluster", "snapshot", "create", "first", "data")

    assert on_guest(cluster, read_source) == source


def test_filling_pool_is_reported_and_grown(cluster: Lab) -> None:
    pool = pool_name(cluster)
    # One sector in each chunk allocates the pool without writing all of it.
    fill = (
        "import os, sys; disk = os.open(sys.argv[1], os.O_WRONLY); "
        "[os.pwrite(disk, bytes(4096), chunk << 18) for chunk in range(1720 * 4)]; os.fsync(disk)"
    )
    on_guest(
        cluster, f"lvchange -Zn {pool} && lvcreate -V 2g -T {pool} -n filler && python3 -c '{fill}' /dev/brick_*/filler"
    )
    assert wait_until(lambda: f"node3:{pool} is nearly full" in output_of(cluster, "status"), 120)
    on_guest(cluster, "mkdir -p /var/lib/prometheus/node-exporter")
    sandbox = ("systemd-run", "--wait", "-p", "ProtectSystem=strict", "-p", "ReadWritePaths=/var/lib/prometheus")
    collector = bundle_script(resource_text("monitoring", "bricks.py"))
    cluster.exec(GUEST, "tee", "/run/bricks.py", text=collector)
    cluster.exec(GUEST, *sandbox, "python3", "/run/bricks.py", timeout=WAIT_SECONDS)
    assert f'data_percent{{pool="{pool}"}} 9' in on_guest(cluster, "cat /var/lib/prometheus/node-exporter/*.prom")
    cluster.guests[GUEST].resize_disk("/dev/vdd", 3072)
    cluster.guests[GUEST].resize_disk("/dev/vdb", 1024)

    change(cluster, "gluster", "thin-pool", "grow", f"node3:{pool}", "--disk", "/dev/vdb")

    assert wait_until(lambda: " OK " in output_of(cluster, "gluster", "thin-pool", "list"), 120)
    assert on_guest(cluster, f"lvs --noheadings -o lv_size {pool}").lstrip("<").startswith("3.9")


def test_lost_disk_with_an_active_snapshot_is_replaced(cluster: Lab) -> None:
    cluster.sh(1, f"{GLUSTER} snapshot activate first", timeout=WAIT_SECONDS)
    on_guest(cluster, "wipefs -af /dev/vdd /dev/vdb && sed -i /bricks/d /etc/fstab && sync")
    cluster.poweroff(GUEST)
    cluster.poweron(GUEST)
    cluster.guests[GUEST].resize_disk("/dev/vdc", 2048)

    change(cluster, "node", "disk", "prepare", "node3", "/dev/vdc", "--thin", confirm="node3")
    change(cluster, "gluster", "volume", "replace-brick", "data", f"node3:{DISK}/data", "node3:/bricks/vdc/data")

    cluster.sh(1, f"{GLUSTER} snapshot create second data no-timestamp", timeout=WAIT_SECONDS)
    change(cluster, "gluster", "snapshot", "delete", "first", confirm="first")
