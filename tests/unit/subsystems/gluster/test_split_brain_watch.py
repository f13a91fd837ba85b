"""When the application asks for split-brain, and what it makes of the answers."""

import json
import threading
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.assemble import with_split_brain
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.split_brain.watch import SplitBrainWatch
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.recorded.fake_gluster import FakeNodes
from tests.recorded.pools import state, volume, with_bricks


def answer(count: int, age: float = 0.0) -> Result:
    return Result(0, json.dumps({"by_brick": {"node1:/b": count, "node2:/b": None}, "age": age}))


NOT_CHECKED = Result(0, json.dumps({"by_brick": {}, "age": 0.0}))


def stuck(pending: int | None) -> Volume:
    return with_bricks(volume(name="sb"), {"heal_pending": pending}, {"heal_pending": pending})


def test_split_brain_is_checked_only_for_stalled_backlog() -> None:
    watch = SplitBrainWatch(FakeNodes(lambda _node, _words: answer(4)))
    looked: list[Volume] = []
    watch.check_volume = looked.append
    watch.check_stuck_volumes([stuck(9)], now=0.0)
    watch.check_stuck_volumes([stuck(5)], now=20.0)  # the backlog shrank
    assert looked == []
    watch.check_stuck_volumes([stuck(5)], now=31.0)
    watch.check_stuck_volumes([stuck(5)], now=40.0)  # too soon for another check
    assert looked == [stuck(5)]
    SplitBrainWatch.check_volume(watch, stuck(5))
    assert watch.counts == {("sb", "node1:/b"): 4}
    watch.check_stuck_volumes([stuck(0)], now=50.0)
    assert watch.counts == {}


def test_one_off_reading_checks_pending_heals_at_once() -> None:
    watch = SplitBrainWatch(FakeNodes(lambda _node, _words: answer(4)))
    degraded = with_bricks(volume(name="sb"), {"heal_pending": 1}, {"online": False})
    watch.check_pending_volumes([stuck(0), degraded], Job("status"))
    assert watch.counts == {}
    watch.check_pending_volumes([stuck(1)], Job("status"), timeout=60.0)
    assert set(watch.counts.values()) == {4}


def test_one_off_reading_starts_no_check_beside_a_running_one() -> None:
    watch = SplitBrainWatch(FakeNodes(lambda _node, _words: NOT_CHECKED))
    checked: list[str] = []
    release = threading.Event()

    def slow_check(each: Volume) -> None:
        checked.append(each.name)
        release.wait(60)

    watch.check_volume = slow_check
    other = with_bricks(volume(name="other"), {"heal_pending": 1})
    watch.check_stuck_volumes([stuck(5)], now=0.0)
    watch.check_stuck_volumes([stuck(5)], now=31.0)
    watch.check_pending_volumes([other], Job("status"), timeout=0.2)
    assert "other" not in checked
    release.set()
    watch.check_pending_volumes([other], Job("status"), timeout=60.0)
    assert checked == ["sb", "other"]


@pytest.mark.parametrize("later", [NOT_CHECKED, answer(0, age=300), Result(1, ""), Unreachable("node1", "off")])
@pytest.mark.parametrize(("first", "kept"), [(4, [4]), (0, [])])
def test_without_a_recent_result_only_a_finding_is_kept(first: int, later: object, kept: list[int]) -> None:
    replies = iter((answer(first), later))
    watch = SplitBrainWatch(FakeNodes(lambda _node, _words: next(replies)))
    watch.check_volume(stuck(5))
    watch.check_volume(stuck(5000))
    assert list(watch.counts.values()) == kept


@pytest.mark.parametrize("backlogs", [(0, 9000, 9050), (3, 9050, 9000)])
def test_everybody_asks_the_first_node_with_a_long_backlog(backlogs: tuple[int, ...]) -> None:
    nodes = FakeNodes(lambda _node, _words: NOT_CHECKED)
    SplitBrainWatch(nodes).check_volume(with_bricks(volume(), *({"heal_pending": count} for count in backlogs)))
    assert [node for node, _words in nodes.ran] == ["node2"]


@pytest.mark.parametrize("is_checked", [False, True])
def test_backlog_says_if_split_brain_was_not_checked(is_checked: bool) -> None:
    counts = {("sb", brick.name): 0 for brick in stuck(5100).bricks if is_checked}
    problems = GLUSTER.problems(replace(state(), volumes=with_split_brain([stuck(5100)], counts)), ())
    (text,) = (problem.text for problem in problems if problem.key == "gluster/sb/heal")
    assert ("not been checked for split-brain" in text) is not is_checked


def test_split_brain_counts_are_added_to_online_bricks_only() -> None:
    degraded = with_bricks(volume(name="sb"), {"heal_pending": 1}, {"online": False})
    unchecked = volume(name="other")
    merged = with_split_brain([degraded, unchecked], {("sb", brick.name): 4 for brick in degraded.bricks[:2]})
    assert [brick.split_brain_count for brick in merged[0].bricks[:2]] == [4, degraded.bricks[1].split_brain_count]
    assert merged[1] is unchecked
