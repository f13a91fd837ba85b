"""Whatever moves SMB clients to another node names the locks that they lose."""

from dataclasses import replace

import pytest

from nasclustergui.core.impact import FailureScenario
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.impact import impact
from nasclustergui.subsystems.share.lifecycle import lifecycle_steps
from nasclustergui.subsystems.share.model.sessions import OpenFile
from nasclustergui.subsystems.share.remount.plans import plan_remount_volumes
from tests.support.shares import SESSION, with_caching_mounts

FILE = OpenFile("1", "x.lock", "/team", is_writing=True)


@pytest.mark.parametrize(
    ("file", "is_locked"),
    [(FILE, False), (replace(FILE, lock_count=1), True), (replace(FILE, denies_writing=True), True)],
)
def test_locks_are_named_with_their_holders(file: OpenFile, is_locked: bool) -> None:
    state = replace(with_caching_mounts(), sessions=(replace(SESSION, node="node2", files=(file,)),))
    lock = f"/team/x.lock by {SESSION.user} ({SESSION.client})"
    for items in (
        impact(state, FailureScenario(frozenset({"node2"}))),
        lifecycle_steps(state, "node2", LifecycleEvent.DRAIN).consequences,
        plan_move_address(state, "10.20.0.202", "node3", "lab").consequences,
        plan_remount_volumes(state, "lab").consequences,
    ):
        assert any(lock in item.text for item in items) == is_locked
    assert not any(lock in effect.text for effect in impact(state, FailureScenario(frozenset({"node3"}))))
