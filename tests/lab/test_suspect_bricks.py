"""Power cuts with the brick guard. These nodes share the host's cache, so the tests damage the files themselves."""

import re
import time

import pytest

from nasclustergui.subsystems.gluster.guard.model import GUARD_UNIT, MARK_DIRECTORY
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.slow_commands import GLUSTER, change, output_of
from tests.lab.test_faults import boot_id, responds

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, etcd=False)
NODES = (1, 2, 3)
BRICK = "/bricks/d1/data"
MOUNT = "mount -t glusterfs localhost:/data /mnt"
ROUTING_OPTION = re.compile(r"choose-local|read-subvolume|nascluster-(reads|suspect\S+): (?!none)")
NO_VERIFICATION = "/etc/systemd/system/nascluster-verify.service.d/off.conf"


def marked_nodes(cluster: Lab) -> list[int]:
    return [node for node in NODES if cluster.sh(node, f"ls {MARK_DIRECTORY}; true").stdout]


def volume_info(cluster: Lab) -> str:
    return cluster.sh(2, f"{GLUSTER} volume info data").stdout


def set_verification(cluster: Lab, *, enabled: bool) -> None:
    disable = f"printf '[Unit]\\nConditionPathExists=/none\\n' | install -Dm644 /dev/stdin {NO_VERIFICATION}"
    for node in NODES:
        cluster.sh(node, f"rm -f {NO_VERIFICATION}" if enabled else disable)
        cluster.sh(node, "systemctl daemon-reload")


def reboot(cluster: Lab, node: int) -> None:
    before = boot_id(cluster, node)
    cluster.ssh(node, "systemctl", "reboot", check=False)
    assert wait_until(lambda: responds(cluster, node) and boot_id(cluster, node) != before, 120, pause=1)
    cluster.wait_healthy()
    cluster.sh(node, f"systemctl is-active {GUARD_UNIT}")


def await_recovery(cluster: Lab) -> None:
    assert wait_until(lambda: not marked_nodes(cluster), 180, pause=2)
    assert wait_until(lambda: not ROUTING_OPTION.search(volume_info(cluster)), 60, pause=2), volume_info(cluster)
    assert wait_until(lambda: "Healthy" in output_of(cluster, "status"), 90, pause=3), output_of(cluster, "status")


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    bricks = " ".join(f"node{node}:{BRICK}" for node in NODES)
    cluster.sh(1, f"{GLUSTER} volume create data replica 3 {bricks} && {GLUSTER} volume start data")
    cluster.sh(2, f"{MOUNT} && echo right >/mnt/zeroed && echo right >/mnt/other")
    change(cluster, "gluster", "guard", "install")
    return cluster


def test_clean_reboot_marks_nothing(cluster: Lab) -> None:
    set_verification(cluster, enabled=False)
    cluster.sh(3, f"systemctl restart {GUARD_UNIT}")
    reboot(cluster, 1)

    assert not marked_nodes(cluster)
    assert not change(cluster, "gluster", "guard", "install", "--ensure")["changed"]
    connections = "cat /mnt/.meta/graphs/active/data-client-*/private"
    assert wait_until(lambda: cluster.sh(2, connections).stdout.count("connected = 1") == len(NODES), 60, pause=1)


def test_merged_directories_get_possible_times_and_stay_open(cluster: Lab) -> None:
    """A merge does not always destroy the times, so the test sets an impossible one itself."""
    cluster.sh(2, "mkdir /mnt/merged && touch -d @1 /mnt/merged")
    is_dirty = f"setfattr -n trusted.afr.dirty -v 0x{1:024x} {BRICK}/merged"
    for node in NODES:
        cluster.sh(node, is_dirty)
    cluster.sh(2, f"stat /mnt/merged && {GLUSTER} volume heal data full")

    def is_repaired() -> bool:
        has_acted = any("destroyed" in cluster.exec(node, "journalctl", "-u", GUARD_UNIT).stdout for node in NODES)
        times = cluster.sh(2, "stat -c '%Y %Z' /mnt /mnt/merged").stdout.split()
        return has_acted and all(abs(int(seconds) - time.time()) < 3600 for seconds in times)

    assert wait_until(is_repaired, 120, pause=3)
    cluster.sh(3, f"{MOUNT} -o acl && setpriv --reuid=nobody ls /mnt/merged && umount /mnt")
    cluster.sh(2, "rmdir /mnt/merged")


def test_symbolic_links_that_were_unpacked_while_a_brick_was_down_are_healed(cluster: Lab) -> None:
    cluster.sh(2, "mkdir /mnt/links")
    cluster.sh(3, "kill $(cat /run/gluster/vols/data/*.pid)")
    assert wait_until(lambda: cluster.sh(3, "pgrep -x glusterfsd", check=False).returncode, 60, pause=1)
    cluster.sh(2, "cd /mnt/links && for name in a b c; do ln -s target $name; done && chown -h 4711 a b c")
    cluster.sh(2, f"{GLUSTER} volume start data force")

    def is_healed() -> bool:
        links = cluster.sh(3, f"find {BRICK}/links -type l -uid 4711 -lname target").stdout.split()
        return len(links) == 3 and cluster.sh(2, f"{GLUSTER} volume heal data info").stdout.count("entries: 0") == 3

    assert wait_until(is_healed, 180, pause=3)
    assert any("unblocked" in cluster.exec(node, "journalctl", "-u", GUARD_UNIT).stdout for node in NODES)
    cluster.sh(2, "rm -r /mnt/links")


def test_heal_daemon_that_glusterd_has_lost_is_started_again(cluster: Lab) -> None:
    cluster.sh(3, f"rm /run/gluster/shd/data/data-shd.pid && {GLUSTER} volume start data force")

    def count_daemons() -> int:
        status = cluster.sh(2, f"{GLUSTER} volume status data shd", check=False).stdout
        return len(re.findall(r"^Self-heal Daemon .* Y ", status, re.MULTILINE))

    assert wait_until(lambda: count_daemons() == 2, 60, pause=0.5)
    assert wait_until(lambda: "had lost" in cluster.sh(3, f"journalctl -u {GUARD_UNIT}").stdout, 120, pause=2)
    assert wait_until(lambda: cluster.sh(2, f"{GLUSTER} volume heal data", check=False).returncode == 0, 60, pause=2)
    assert count_daemons() == 3


def test_suspect_brick_is_neither_read_nor_relied_on(cluster: Lab) -> None:
    cluster.sh(1, f"head -c 6 /dev/zero >{BRICK}/zeroed")
    cluster.poweroff(1)
    cluster.poweron(1)

    assert wait_until(lambda: "directed to a trusted replica" in output_of(cluster, "status"), 90, pause=2)
    assert cluster.sh(1, f"{MOUNT} && cat /mnt/zeroed && umount /mnt").stdout == "right\n"
    assert "would depend on suspect bricks" in output_of(cluster, "node", "may-reboot", "node2")
    reboot(cluster, 1)
    assert marked_nodes(cluster) == [1]


def test_refill_clears_the_mark(cluster: Lab) -> None:
    reset = f"{GLUSTER} volume reset-brick data node1:{BRICK}"
    cluster.sh(2, f"{GLUSTER} volume set data cluster.heal-timeout 5")  # The next crawl would be in ten minutes.
    cluster.sh(1, f"sleep 8 && {reset} start && sleep 2 && rm -r {BRICK} && {reset} node1:{BRICK} commit force")

    await_recovery(cluster)
    assert wait_until(lambda: cluster.sh(1, f"cat {BRICK}/zeroed", check=False).stdout == "right\n", 60)
    cluster.sh(2, f"{GLUSTER} volume reset data cluster.heal-timeout")


@pytest.mark.parametrize("nodes", [(1,), NODES], ids=["one node", "all nodes"])
def test_nodes_recover_from_a_power_cut_by_themselves(cluster: Lab, nodes: tuple[int, ...]) -> None:
    set_verification(cluster, enabled=True)
    cluster.sh(1, f"head -c 6 /dev/zero >{BRICK}/zeroed && rm $(find {BRICK} -samefile {BRICK}/other)")
    for node in nodes:
        cluster.poweroff(node)
    for node in nodes:
        cluster.poweron(node)

    await_recovery(cluster)
    assert cluster.sh(1, f"cat {BRICK}/zeroed {BRICK}/other").stdout == "right\nright\n"


def test_node_that_has_lost_renames_and_deletions_recovers_by_itself(cluster: Lab) -> None:
    """Shutting XFS down without a flush drops what its log does not have yet, as a power cut does."""
    create = "mkdir -p old/deep gone && for name in a b old/c old/deep/d gone/e; do echo $name >$name; done"
    cluster.sh(2, f"(mountpoint /mnt || {MOUNT}) && cd /mnt && {create} && sleep 3")
    cluster.sh(1, f"sync -f {BRICK}")
    cluster.sh(2, "cd /mnt && mv a renamed && mv old new && rm -r b gone")
    cluster.sh(1, "xfs_io -x -c shutdown /bricks/d1")
    cluster.poweroff(1)
    cluster.poweron(1)

    assert wait_until(lambda: not marked_nodes(cluster), 180, pause=2)
    assert "a repair has removed" in output_of(cluster, "status")
    change(cluster, "gluster", "volume", "verify", "data", "acknowledge")
    await_recovery(cluster)
    listing = f"cd {BRICK} && find * | sort && cat renamed new/c new/deep/d"
    expected = "new new/c new/deep new/deep/d other renamed zeroed a old/c old/deep/d"
    assert {" ".join(cluster.sh(node, listing).stdout.split()) for node in NODES} == {expected}
