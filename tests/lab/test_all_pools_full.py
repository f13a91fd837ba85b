"""A client writes as fast as it can until the real thin pools of all replicas are exhausted."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.full_pools import (
    assert_intact,
    assert_nothing_was_lost,
    create_guarded_volume,
    grow_to_limit,
    leave_free,
    on_each,
    write_files,
)

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=1, guests=3, guest_gluster=True, etcd=False)


def test_acknowledged_files_are_right_through_every_node(cluster: Lab) -> None:
    create_guarded_volume(cluster, nodes=(1, 2, 3, 4))
    on_each(cluster.guests, lambda node: grow_to_limit(cluster, node))
    on_each(cluster.guests, lambda node: leave_free(cluster, node, mib=210))

    checksums = write_files(cluster, "all", count=60)

    assert 30 < len(checksums.splitlines()) < 50
    assert_intact(cluster, checksums, cluster.guests)
    assert_nothing_was_lost(cluster)
