"""A fail-over between admin nodes must stay in the same Ceph cluster."""

from unittest.mock import MagicMock, patch

import pytest

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.profile import CephProfile
from nasclustergui.subsystems.ceph.inventory import ImageInventory
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.read import ClusterReader


def read_through(manager: CephManager, node: str, fsid: str) -> CephState:
    state = CephState(admin_node=node, fsid=fsid)
    with patch.object(ClusterReader, "read", return_value=state), patch.object(ImageInventory, "hosts"):
        return manager.read(Job("test", unlisted=True))


def test_node_of_another_cluster_is_refused() -> None:
    cluster = MagicMock(is_polling=False)
    cluster.profile.ceph = CephProfile(("node1", "node2", "node3"))
    manager = CephManager(cluster)
    read_through(manager, "node1", fsid="ours")
    with pytest.raises(ServiceDown, match=r"different Ceph clusters: node1.*node2"):
        read_through(manager, "node2", fsid="theirs")
    assert read_through(manager, "node3", fsid="ours").admin_node == "node3"
    assert read_through(manager, "node3", fsid="reinstalled").fsid == "reinstalled"
