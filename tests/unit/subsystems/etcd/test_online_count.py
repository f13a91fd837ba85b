"""The number of online members is the same in the summary, the sidebar, the tile and the topology."""

import pytest

from nasclustergui.core.impact import FailureScenario
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.etcd.topology import topology_rows
from tests.unit.subsystems.etcd.members.test_plans import member


@pytest.mark.parametrize(("healthy", "online", "status"), [(True, 4, "ok"), (False, 3, "warn")])
def test_learner_counts_as_a_member(healthy: bool, online: int, status: str) -> None:
    state = EtcdState((member(1), member(2), member(3), member(4, is_learner=True, healthy=healthy)))
    (row,) = topology_rows(state, FailureScenario())
    assert row.state == status
    assert ETCD.health_summary(state) == f"{online} of 4 etcd members online"
    assert ETCD.sidebar_status(state, None) == (f"etcd {online} of 4", healthy)
    (tile,) = ETCD.overview_tiles(state, None)
    assert (tile.tooltip_detail, tile.display_state) == (f"{online} of 4 members online", status)
