"""No earlier version and no bin gives back access that was taken away, on a failover volume."""

import pytest

from tests.lab.test_previous_versions import (  # noqa: F401
    _no_outage_check,
    blank,
    test_denial_from_windows_bounds_the_past,
    test_new_share_of_a_folder_shows_its_past_only_to_the_former_users,
    test_nobody_reads_in_the_past_what_they_may_not_read_today,
    test_upgrade_closes_the_snapshots_of_an_earlier_release,
)

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
