"""Which OSD disks a restore accepts."""

from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.ceph.backup.client_services import can_recover_file_system
from nasclustergui.subsystems.ceph.backup.disks import find_missing_osds, locate_osds
from nasclustergui.subsystems.ceph.backup.model import SavedOsd
from nasclustergui.subsystems.ceph.rebuild.model import OsdDisk, OsdDiskKind

OSDS = [SavedOsd(n, f"uuid{n}", is_in=True, host=f"192.0.2.{n}") for n in range(4)]
OWN = OsdDisk(OsdDiskKind.MAIN, "uuid0", "/dev/sdb")


@pytest.mark.parametrize(
    ("kind", "cause"), [(OsdDiskKind.FOREIGN, "another Ceph"), (OsdDiskKind.MAIN, "does not list")]
)
def test_another_disk_is_refused_unless_it_was_a_leftover(kind, cause):
    present = [OWN, OsdDisk(kind, "other", "/dev/sdc")]
    assert locate_osds("node1", OSDS, former=present, present=present) == {OSDS[0]: OWN}
    with pytest.raises(InvalidInput, match=cause):
        locate_osds("node1", OSDS, former=[OWN], present=present)


def test_only_one_of_at_least_three_hosts_may_be_missing():
    assert find_missing_osds(OSDS[:3], found=OSDS[:2]) == ["osd.2"]
    for osds, found in ((OSDS, OSDS[:2]), (OSDS[:2], OSDS[:1])):
        with pytest.raises(InvalidInput, match="may be outdated"):
            find_missing_osds(osds, found)


@pytest.mark.parametrize(
    ("ranks", "is_recovered"), [([[0]], True), ([[0, 1]], False), ([[0], [0]], False), ([[]], False)]
)
def test_only_one_file_system_with_one_rank_is_recovered(ranks, is_recovered):
    data = Mock(file_system_maps=[{"mdsmap": {"max_mds": 1, "in": active}} for active in ranks])
    assert can_recover_file_system(data) is is_recovered
