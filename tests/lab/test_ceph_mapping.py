"""Map an RBD image in the real kernel of a guest (node2), against Ceph 16 on node1."""

from functools import partial

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.ceph_window import TIMEOUT, CephWindow
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {**CEPH_LAB, "nodes": 1, "ceph": 1, "guests": 1}
GUEST = 2


def test_image_is_mapped_written_unmapped_and_mapped_again(cluster: Lab) -> None:
    in_guest = partial(cluster.sh, GUEST, timeout=TIMEOUT)
    cluster.exec(GUEST, "tee", "/etc/ceph/ceph.conf", text=ceph.configuration(cluster.spec))
    cluster.exec(GUEST, "tee", "/etc/ceph/ceph.client.admin.keyring", text=ceph.ADMIN_KEYRING)
    ceph.run_commands(cluster.spec, "osd pool create vms 8", "osd pool application enable vms rbd")
    cluster.exec(1, "rbd", "create", "vms/disk", "--size=16M")
    run = CommandLine(cluster)
    with CephWindow.on(cluster) as window:
        window.wait_state(lambda state: not any(host.error for host in state.hosts))
        job = window.run("images.map:vms/disk", node="node2", at_boot=True)
        assert job.result_text == "vms/disk is mapped to /dev/rbd0 on node2."
        in_guest("mkfs.ext4 -q /dev/rbd0 && mount /dev/rbd0 /mnt && echo kept > /mnt/file")
        for command in ("delete vms/disk", "delete vms/disk --permanently", "map vms/disk node1", "map vms/disk node2"):
            assert "mapped on node2" in run(f"ceph image {command} --yes", Exit.INVALID)
        assert "mounted at /mnt on node2" in window.failure_of("images.unmap:vms/disk", node="node2")

        # The unit that maps it at boot understands the entry.
        in_guest("umount /mnt && rbd unmap /dev/rbd0 && systemctl restart rbdmap && test -b /dev/rbd0")
        window.run("images.unmap:vms/disk", node="node2")
        in_guest("test ! -e /dev/rbd0 && ! grep vms/disk /etc/ceph/rbdmap")
        window.run("images.map:vms/disk", node="node2")
    assert in_guest("mount /dev/rbd0 /mnt && cat /mnt/file").stdout == "kept\n"
