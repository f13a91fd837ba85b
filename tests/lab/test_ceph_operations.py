"""Ceph's operations through the window, against Ceph 16."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.ceph_window import CephWindow, rbd_json, start_of_image
from tests.lab.cluster import Lab
from tests.lab.services import ceph

pytestmark = pytest.mark.lab
LAB = CEPH_LAB


@pytest.fixture
def window(cluster: Lab) -> Iterator[CephWindow]:
    with CephWindow.on(cluster) as opened:
        if opened.controller.state.state_of(CEPH).pool("vms") is None:
            opened.run("pools.create", name="vms", pg_count=8)
        yield opened


def test_image_goes_through_the_trash(cluster: Lab, window: CephWindow) -> None:
    window.run("images.create", name="disk", image_size="8M")
    image_id = rbd_json(cluster, "info", "vms/disk")["id"]
    window.run("images.remove:vms/disk")
    assert "disk" not in rbd_json(cluster, "ls", "vms")
    window.run(f"trash.restore:vms/{image_id}", name="restored")
    assert rbd_json(cluster, "info", "vms/restored")["id"] == image_id
    window.run("images.snapshot:vms/restored", name="kept")
    window.run("images.remove:vms/restored")
    window.run(f"trash.remove:vms/{image_id}")
    assert rbd_json(cluster, "trash", "ls", "vms") == []


@pytest.mark.long
def test_snapshots_and_clones_keep_their_data(cluster: Lab, window: CephWindow) -> None:
    cluster.exec(1, "rbd", "import", "-", "vms/base", text="original")
    window.run("images.edit:vms/base", image_size="2M")
    window.run("images.snapshot:vms/base", name="first")
    cluster.sh(1, "rbd bench vms/base --io-type write --io-total 4K")
    assert start_of_image(cluster, "vms/base") != "original"
    window.run("images.rollback:vms/base@first")
    assert start_of_image(cluster, "vms/base") == "original"
    window.run("images.clone:vms/base@first", name="clone")
    window.run("images.flatten:vms/clone")
    window.run("images.remove:vms/base@first")
    window.run("images.delete:vms/base")
    window.run("images.edit:vms/clone", image_size="1M", allow_shrink=True)
    assert start_of_image(cluster, "vms/clone") == "original"


@pytest.mark.long
def test_pools_are_changed_and_deleted(cluster: Lab, window: CephWindow, output: Path) -> None:
    form = window.open_form("pools.create", name="archive", erasure_coded=True, coding_chunks=1)
    window.shot(output, "lab-ceph-create-pool", form)
    window.submit(form)
    window.run("images.create", name="cold", image_size="8M", data_pool="archive")
    assert "vms/cold stores its data" in window.failure_of("pools.remove:archive")
    cluster.exec(1, "rbd", "remove", "vms/cold")
    window.run("pools.remove:archive")
    assert ceph.query(cluster.spec, "tell", "mon.node1", "config", "get", "mon_allow_pool_delete") == {
        "mon_allow_pool_delete": "false"
    }
    window.run("pools.edit:vms", replicas=2, min_size=1, quota="1G", object_quota="5000")
    [pool] = [pool for pool in ceph.query(cluster.spec, "osd", "dump")["pools"] if pool["pool_name"] == "vms"]
    assert [pool[key] for key in ("size", "min_size", "quota_max_bytes", "quota_max_objects")] == [2, 1, 1 << 30, 5000]


@pytest.mark.long
def test_flags_and_mutes(cluster: Lab, window: CephWindow) -> None:
    form = window.open_form("health.flags")
    form.flags["noout"].setChecked(True)
    window.submit(form)
    window.run("health.mute:OSDMAP_FLAGS", duration=3600)
    assert "ttl" in ceph.query(cluster.spec, "health")["mutes"][0]
    window.run("health.unmute:OSDMAP_FLAGS")
    form = window.open_form("osds.flags")
    form.flags["noout"].setChecked(False)
    window.submit(form)
    assert "noout" not in ceph.query(cluster.spec, "osd", "dump")["flags"]


@pytest.mark.long
def test_disk_is_replaced_without_losing_data(cluster: Lab, window: CephWindow) -> None:
    cluster.exec(1, "rbd", "import", "-", "vms/payload", text="precious")
    ceph.wait_until_clean(cluster.spec)
    old_process = cluster.exec(2, "pidof", "ceph-osd").stdout
    window.run("osds.restart:1", force=False)
    assert cluster.exec(2, "pidof", "ceph-osd").stdout != old_process
    window.add_osds(("node2", cluster.add_disk(2, ceph.OSD_MB)))
    window.run("osds.reweight:1", percent=50)
    window.run("osds.out:1")
    window.run("osds.in:1")
    window.run("osds.remove:1")
    assert ceph.query(cluster.spec, "osd", "ls") == [0, 2, 3]
    window.run("osds.scrub:3")
    window.run("osds.deep-scrub:3")
    assert start_of_image(cluster, "vms/payload") == "precious"
