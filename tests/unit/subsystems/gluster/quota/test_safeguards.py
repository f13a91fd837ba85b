"""When plans unblock heals and restart the quota daemon."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.quota.blocked_heals import ANONYMOUS_INODE, can_quota_block_heals
from nasclustergui.subsystems.gluster.quota.safeguards import repair_quota_daemon_steps, restart_quota_daemon_steps
from tests.recorded.pools import state, volume, with_bricks

LIMITED = replace(volume(), name="limited", options={"features.quota": "on"})


def test_only_replicas_with_quotas_and_anonymous_inodes_are_at_risk() -> None:
    assert can_quota_block_heals(LIMITED, state())
    assert not can_quota_block_heals(LIMITED, replace(state(), version="8.6"))
    repaired = replace(LIMITED, options={**LIMITED.options, ANONYMOUS_INODE: "no"})
    for unaffected in (volume(), replace(LIMITED, replica=1), repaired):
        assert not can_quota_block_heals(unaffected, state())


def test_daemon_is_started_through_a_volume_without_offline_bricks() -> None:
    pool = state(volume(), with_bricks(replace(LIMITED, name="degraded"), {"online": False}), LIMITED)
    (step,) = restart_quota_daemon_steps(volume(), pool)
    assert step.command.argv[-3:] == ("start", "limited", "force")
    assert not list(restart_quota_daemon_steps(LIMITED, pool))
    assert not list(restart_quota_daemon_steps(volume(), state(volume())))


def test_daemon_is_repaired_on_old_and_new_nodes_unless_a_brick_is_offline() -> None:
    added = [BrickSpec(node, "/bricks/new", node) for node in ("node3", "node4", "")]
    assert [step.node for step in repair_quota_daemon_steps(LIMITED, added)] == ["node1", "node2", "node3", "node4"]
    assert not list(repair_quota_daemon_steps(volume(), added))
    assert not list(repair_quota_daemon_steps(with_bricks(LIMITED, {"online": False}), added))
