"""The real thin pool of one replica runs out of space. The other two have the lab's stand-in for LVM."""

import pytest

from nasclustergui.subsystems.gluster.guard.model import GUARD_UNIT, MARK_DIRECTORY
from tests.lab.cluster import Lab
from tests.lab.full_pools import (
    CLIENT,
    DISK,
    assert_intact,
    assert_nothing_was_lost,
    await_restriction,
    create_guarded_volume,
    grow_to_limit,
    leave_free,
    release,
    run,
    write_files,
)
from tests.lab.procs import wait_until
from tests.lab.slow_commands import GLUSTER, WAIT_SECONDS, change, output_of

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=2, snap=True, guests=1, guest_gluster=True, etcd=False)
NODES = (1, 2, 3)
GUEST = 3
OVERFILL = "! dd if=/dev/zero of=/dev/my-bricks/filler bs=1M seek=2048 oflag=direct"
# The pool frees a block only once the disk has discarded it, which here is after the pool's periodic commit.
SLOW_DISCARD = """dmsetup suspend my--bricks-pool_tdata
blkdiscard -f /dev/my-bricks/filler &
sleep 10
dmsetup resume my--bricks-pool_tdata
wait
"""


def brick_checksums(cluster: Lab, name: str) -> str:
    return run(cluster, GUEST, f"cd {DISK}/data && cksum $(ls -v {name}*)")


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    create_guarded_volume(cluster, NODES)
    grow_to_limit(cluster, GUEST)
    return cluster


def test_client_writes_until_the_pool_is_exhausted(cluster: Lab) -> None:
    leave_free(cluster, GUEST, mib=76)

    checksums = write_files(cluster, "one", count=20)

    assert len(checksums.splitlines()) == 20
    await_restriction(cluster, GUEST, "no_new_data")
    assert_intact(cluster, checksums, NODES)
    assert_nothing_was_lost(cluster)


def test_exhausted_pool_is_reported(cluster: Lab) -> None:
    assert wait_until(lambda: "pool is exhausted" in output_of(cluster, "status"), 40), output_of(cluster, "status")


def test_brick_is_stopped_and_resumes_even_if_the_guard_restarts(cluster: Lab) -> None:
    expected = run(cluster, CLIENT, "cd /mnt && rm one1? one2? && cksum one?")
    leave_free(cluster, GUEST, mib=8)  # as by overwriting files that a snapshot holds
    assert wait_until(lambda: not run(cluster, GUEST, "pgrep glusterfsd; true"), 60, pause=2)
    run(cluster, GUEST, f"systemctl restart {GUARD_UNIT}")

    release(cluster, GUEST)

    assert wait_until(lambda: brick_checksums(cluster, "one") == expected, 120, pause=10)
    assert "sync" not in run(cluster, GUEST, f"findmnt -n -o OPTIONS {DISK}")
    assert_nothing_was_lost(cluster)


def test_writes_that_were_lost_without_the_guard_are_avoided_and_repaired(cluster: Lab) -> None:
    run(cluster, CLIENT, "rm /mnt/one*")
    run(cluster, GUEST, f"systemctl stop {GUARD_UNIT} && lvchange --errorwhenfull y my-bricks/pool")
    run(cluster, GUEST, f"touch /mnt/lost1 /mnt/lost2 && fsfreeze -f {DISK} && fsfreeze -u {DISK} && fstrim {DISK}")
    leave_free(cluster, GUEST, mib=2)
    checksums = write_files(cluster, "lost", count=2)
    run(cluster, GUEST, "sync && blkdiscard -f /dev/my-bricks/filler && echo 3 >/proc/sys/vm/drop_caches")
    assert brick_checksums(cluster, "lost") != checksums
    run(cluster, GUEST, "systemctl stop nascluster-verify-agent.socket")

    run(cluster, GUEST, f"systemctl start {GUARD_UNIT}")

    assert '"reason": ' in run(cluster, GUEST, f"cat {MARK_DIRECTORY}/*.json")
    assert wait_until(lambda: "choose-local: off" in run(cluster, CLIENT, f"{GLUSTER} volume info"), 120, pause=2)
    assert_intact(cluster, checksums, NODES)
    run(cluster, GUEST, "systemctl start nascluster-verify-agent.socket")
    assert wait_until(lambda: not run(cluster, GUEST, f"ls {MARK_DIRECTORY}"), WAIT_SECONDS, pause=5)
    assert brick_checksums(cluster, "lost") == checksums


def test_oldest_scheduled_snapshot_is_deleted_with_consent(cluster: Lab) -> None:
    names = [f"auto-data-daily_2025010{day}-0200" for day in (1, 2)]
    change(cluster, "gluster", "guard", "auto-delete", "data", "on")
    assert wait_until(lambda: run(cluster, CLIENT, f"{GLUSTER} volume info").count(": none") == 2, 120, pause=2)
    for name in names:
        run(cluster, CLIENT, f"{GLUSTER} snapshot create {name} data no-timestamp")

    leave_free(cluster, GUEST, mib=200)

    assert wait_until(lambda: run(cluster, CLIENT, f"{GLUSTER} snapshot list") == names[1], WAIT_SECONDS, pause=5)


def test_brick_resumes_if_space_is_freed_after_the_last_commit_of_the_pool(cluster: Lab) -> None:
    run(cluster, GUEST, "lvchange --errorwhenfull y my-bricks/pool; true")
    run(cluster, GUEST, f"fstrim {DISK}")
    leave_free(cluster, GUEST, mib=8)
    await_restriction(cluster, GUEST, "stopped")
    run(cluster, GUEST, f"fsfreeze -f {DISK}")  # Otherwise a flush of the file system may commit the pool by chance.
    run(cluster, GUEST, OVERFILL)
    assert "out_of_data_space" in run(cluster, GUEST, "dmsetup status --noflush my--bricks-pool-tpool")

    run(cluster, GUEST, SLOW_DISCARD)

    await_restriction(cluster, GUEST, "none")
    run(cluster, GUEST, f"fsfreeze -u {DISK}")
    assert wait_until(lambda: run(cluster, GUEST, f"pgrep -f 'glusterfsd.*{DISK}/dat[a]'; true"), 120, pause=2)
