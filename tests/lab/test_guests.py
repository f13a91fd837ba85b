"""The faults and the teardown of a QEMU guest, beside an ordinary node."""

import pytest

from tests.lab.cleanup import leftovers
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {"nodes": 1, "guests": 1, "disks": 0, "etcd": False}


def node_reaches_guest(lab: Lab) -> bool:
    return lab.exec(1, "timeout", "2", "bash", "-c", ": </dev/tcp/node2/22", check=False).returncode == 0


def test_faults_restore_and_teardown(cluster: Lab) -> None:
    cluster.sh(2, "echo saved >/root/note")
    cluster.save_guests()
    cluster.sh(2, "echo later >/root/note && sync")
    for fault, remedy in ((cluster.unplug, cluster.plug), (cluster.freeze, cluster.thaw)):
        fault(2)
        assert not node_reaches_guest(cluster)
        remedy(2)
        assert wait_until(lambda: node_reaches_guest(cluster), 120)
    with cluster.partitioned(1, 2):
        assert not node_reaches_guest(cluster)
        assert cluster.exec(2, "cat", "/root/note").stdout == "later\n"

    cluster.poweroff(2)
    assert [status.on for status in cluster.status()] == [True, False]
    cluster.restore_guests()
    assert cluster.exec(2, "cat", "/root/note").stdout == "saved\n"

    cluster.freeze(2)
    assert cluster.status()[1].frozen
    qemu = cluster.guests[2].process()
    cluster.down()
    assert not qemu.alive()
    assert leftovers(cluster.paths) == []
