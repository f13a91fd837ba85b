"""Which daemons a rebuilt node gets, and which disks it refuses."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.ceph.rebuild.model import NodeDaemons, OsdDisk, OsdDiskKind
from nasclustergui.subsystems.ceph.rebuild.plans import ceph_rebuild_steps
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE
from tests.support.rebuild_stores import REBUILD, REPLACEMENT, ceph_facts, titles, written_files


def test_a_replacement_removes_each_lost_daemon_after_creating_its_successor():
    part = ceph_rebuild_steps(ceph_facts(REPLACEMENT), REPLACEMENT)
    assert titles(part)[3:] == [
        "Create the data directory of the monitor",
        "Remove the monitor node3",
        "Start and enable ceph-mon@node5",
        "Write /usr/share/ceph/mgr/bcrypt.py, if the manager needs it",
        "Create and start the manager",
        "Delete the key of the manager node3",
        "Rename the CRUSH host node3 to node5",
        "Activate osd.3 on /dev/sdb",
    ]
    assert written_files(part)[CONFIGURATION_FILE] == "mon_host = 10.77.0.15,10.77.0.130\n"
    assert "lvm2" in part.packages


def test_a_later_run_starts_the_monitor_although_the_map_has_neither():
    facts = replace(ceph_facts(REPLACEMENT), former=NodeDaemons(), monitor_stores=("node5",))
    assert titles(ceph_rebuild_steps(facts, REPLACEMENT))[-1] == "Start and enable ceph-mon@node5"


def test_a_node_with_only_osds_gets_no_admin_key():
    facts = ceph_facts(REBUILD)
    daemons = NodeDaemons(osds=facts.osds)
    part = ceph_rebuild_steps(replace(facts, former=daemons, current=daemons), REBUILD)
    assert list(written_files(part)) == [CONFIGURATION_FILE]


@pytest.mark.parametrize("kinds", [(), (OsdDiskKind.AUXILIARY,), (OsdDiskKind.MAIN, OsdDiskKind.MAIN)])
def test_an_osd_without_one_clear_disk_is_left_out(kinds):
    disks = tuple(OsdDisk(kind, "uuid-3", "/dev/sdb") for kind in kinds)
    part = ceph_rebuild_steps(replace(ceph_facts(REBUILD), disks=disks), REBUILD)
    assert "osd.3" in part.left_out[0].title
    assert not any("osd" in title for title in titles(part))


def test_disks_of_another_cluster_are_refused():
    facts = replace(ceph_facts(REBUILD), disks=(OsdDisk(OsdDiskKind.FOREIGN, "other", "/dev/sdc"),))
    with pytest.raises(InvalidInput, match="another Ceph cluster: /dev/sdc"):
        ceph_rebuild_steps(facts, REBUILD)


def test_the_address_of_another_node_is_not_copied():
    assert ceph_rebuild_steps(ceph_facts(REBUILD, "[mon.node1]\npublic addr = 10.77.0.11\n"), REBUILD).steps
    with pytest.raises(InvalidInput, match="applies only to that node"):
        ceph_rebuild_steps(ceph_facts(REBUILD, "[mon.node1]\n[osd]\npublic addr = 10.77.0.11\n"), REBUILD)


def test_daemons_of_an_orchestrator_are_left_to_it():
    facts = ceph_facts(REBUILD)
    part = ceph_rebuild_steps(replace(facts, state=replace(facts.state, uses_cephadm=True)), REBUILD)
    assert not part.steps
    assert "cephadm" in part.left_out[0].title
