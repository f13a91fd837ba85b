"""Fill real thin pools in guests. A second logical volume takes the space that snapshots would."""

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor

from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
from nasclustergui.subsystems.gluster.guard.model import GUARD_UNIT, MARK_DIRECTORY
from tests.lab.cluster import Lab
from tests.lab.patient_program import PATIENT_PROGRAM
from tests.lab.procs import wait_until
from tests.lab.slow_commands import GLUSTER, WAIT_SECONDS

CLIENT = 1
DISK = "/bricks/thin"
PREPARE = f"""set -e
pvcreate -qy --setphysicalvolumesize 512m /dev/vdd
vgcreate -q my-bricks /dev/vdd
lvcreate -q --type thin-pool -L 400m --chunksize 256k --poolmetadatasize 8m -Zn -n pool my-bricks
lvcreate -q -V 600m -T my-bricks/pool -n brick
lvcreate -q -V 3g -T my-bricks/pool -n filler
mkfs.xfs -q -i size=512 /dev/my-bricks/brick
mkdir -p {DISK}
echo '/dev/my-bricks/brick {DISK} xfs noatime 0 0' >>/etc/fstab
mount {DISK}
"""
# One block in each chunk allocates the pool without writing all of it.
LEAVE_FREE = """
import os, subprocess, sys
used, total = map(int, subprocess.check_output(["dmsetup", "status", "my--bricks-pool-tpool"]).split()[5].split(b"/"))
first = int(subprocess.check_output(["dmsetup", "status", "my--bricks-filler"]).split()[3]) // 512
disk = os.open("/dev/my-bricks/filler", os.O_WRONLY)
for chunk in range(first, first + total - used - 4 * int(sys.argv[1])):
    os.pwrite(disk, bytes(4096), chunk << 18)
os.fsync(disk)
"""
# A file counts as acknowledged once it is closed, without fsync.
WRITE = """for n in $(seq {count}); do
  head -c 4M /dev/urandom >/tmp/file && cp /tmp/file {mount}/{name}$n || break
  echo "$(cksum </tmp/file) {name}$n"
done"""


def run(cluster: Lab, node: int, script: str) -> str:
    return cluster.sh(node, script, timeout=WAIT_SECONDS).stdout.strip()


def on_each(nodes: Iterable[int], task: Callable[[int], object]) -> list[object]:
    with ThreadPoolExecutor() as threads:
        return list(threads.map(task, nodes))


def leave_free(cluster: Lab, node: int, mib: int) -> None:
    cluster.exec(node, "python3", "-c", LEAVE_FREE, str(mib), timeout=WAIT_SECONDS)


def await_restriction(cluster: Lab, node: int, restriction: str) -> None:
    status = "cat /run/nascluster-brick-guard/status.json"
    is_reached = wait_until(lambda: f'"{restriction}"' in run(cluster, node, status), 120, pause=3)
    assert is_reached, run(cluster, node, f"journalctl -u {GUARD_UNIT}")


def release(cluster: Lab, node: int) -> None:
    run(cluster, node, "blkdiscard -f /dev/my-bricks/filler")
    await_restriction(cluster, node, "none")


def assert_intact(cluster: Lab, checksums: str, nodes: Iterable[int], mount: str = "/mnt") -> None:
    """Read through the mount of each node, which prefers its own brick."""
    on_each(cluster.guests, lambda node: run(cluster, node, "sync && echo 3 >/proc/sys/vm/drop_caches"))
    names = " ".join(line.split()[-1] for line in checksums.splitlines())
    assert set(on_each(nodes, lambda node: run(cluster, node, f"cd {mount} && cksum {names}"))) == {checksums}


def assert_nothing_was_lost(cluster: Lab) -> None:
    for node in cluster.guests:
        assert not run(cluster, node, f"dmesg | grep -E 'out-of-data|writeback error'; ls {MARK_DIRECTORY}; true")


def write_files(cluster: Lab, name: str, count: int, mount: str = "/mnt") -> str:
    """Write until the first error, and return the checksums of the acknowledged files."""
    return run(cluster, CLIENT, WRITE.format(name=name, count=count, mount=mount))


def create_guarded_volume(cluster: Lab, nodes: Sequence[int]) -> None:
    """Create a volume with replicas on the last three nodes, and mount it on all."""
    for node in cluster.guests:
        run(cluster, CLIENT, f"{GLUSTER} peer probe node{node}")
    on_each(cluster.guests, lambda node: run(cluster, node, PREPARE))
    count_peers = f"{GLUSTER} peer status | grep -c 'in Cluster (Connected)'"
    on_each(nodes, lambda node: run(cluster, node, f"until [ $({count_peers}) = {len(nodes) - 1} ]; do sleep 1; done"))
    bricks = " ".join(f"node{node}:{DISK if node in cluster.guests else '/bricks/d1'}/data" for node in nodes[-3:])
    run(cluster, CLIENT, f"{GLUSTER} volume create data replica 3 {bricks} && {GLUSTER} volume start data")
    install = ("gluster", "guard", "install", "--yes", "--cluster", str(cluster.profile_path))
    cluster.hub("env", f"{OUTAGE_CHECK_VARIABLE}=off", *PATIENT_PROGRAM, *install, timeout=2 * WAIT_SECONDS)
    on_each(nodes, lambda node: run(cluster, node, "mount -t glusterfs localhost:/data /mnt"))


def grow_to_limit(cluster: Lab, node: int) -> None:
    """Make the guard use up the volume group, except for the space that the metadata may need."""
    leave_free(cluster, node, mib=250)
    read_size = "lvs --noheadings --units m -o lv_size my-bricks/pool"
    assert wait_until(lambda: run(cluster, node, read_size) == "476.00m", 120, pause=5), run(cluster, node, read_size)
