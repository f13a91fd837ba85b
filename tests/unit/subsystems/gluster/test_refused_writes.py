"""A volume that refuses writes is one critical problem. Options that restrict writes are only stated."""

from dataclasses import replace

import pytest

from nasclustergui.cluster import verdict
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from tests.recorded.pools import GIB, state, volume, with_bricks
from tests.support.impact_states import cluster, with_backlogs

DATA = with_backlogs(volume())
IN_RESERVE = {"free": GIB // 2}
NO_INODES = {"inodes": 20000, "inodes_free": 2}
FULL = with_bricks(DATA, IN_RESERVE, IN_RESERVE, IN_RESERVE)
CANNOT_WRITE = "Volume data is full: clients cannot write"


@pytest.mark.parametrize(
    ("data", "title"),
    [
        (FULL, CANNOT_WRITE),
        (with_bricks(DATA, IN_RESERVE, IN_RESERVE), CANNOT_WRITE),
        (replace(DATA, options={"storage.reserve": "60GB"}), CANNOT_WRITE),
        (with_bricks(replace(DATA, options={"storage.reserve": "0"}), *[{"free": 81920}] * 3), CANNOT_WRITE),
        (with_bricks(DATA, *[NO_INODES] * 3), "Volume data has no inodes left: clients cannot create files"),
        (with_bricks(volume(VolumeType.DISTRIBUTE), IN_RESERVE), "A set of volume data is full: some writes fail"),
    ],
)
def test_volume_without_room_is_critical(data: Volume, title: str) -> None:
    (problem,) = find_problems(state(data))
    assert (problem.key, problem.severity, problem.title) == ("gluster/data/writes/space", Severity.CRITICAL, title)


def test_one_full_replica_is_a_warning_until_another_is_offline() -> None:
    (problem,) = find_problems(state(with_bricks(DATA, IN_RESERVE)))
    assert (problem.severity, problem.title) == (Severity.WARN, "Volume data: the disk on node1 is full")
    problems = find_problems(state(with_bricks(DATA, IN_RESERVE, {"online": False})))
    assert CANNOT_WRITE in [problem.title for problem in problems]


def test_bricks_that_stopped_on_full_disks_are_not_simply_restarted() -> None:
    (problem,) = find_problems(state(with_bricks(DATA, *[NO_INODES | {"online": False}] * 3)))
    assert problem.title == "Volume data: clients have no access (full disk on node1, node2, node3)"
    assert problem.action.label == "Show disks"


def test_full_volume_replaces_the_warnings_about_its_disks() -> None:
    disks = tuple(FileSystem("/dev/sda", "xfs", mount, 100, 1) for mount in ("/bricks/d1", "/bricks/d2"))
    sample = NodeMetricsSample(1.0, 1.0, 0.0, 0.0, 0, 0, 0.0, 0.0, 0.0, 0.0, filesystems=disks)
    full = cluster(gluster=state(FULL))
    first, *others = full.nodes.nodes
    full = replace(full, nodes=replace(full.nodes, nodes=(replace(first, last_sample=sample), *others), by_name={}))
    keys = [problem.key for problem in verdict.find_problems(full)]
    assert keys == ["gluster/data/writes/space", "nodes/node1/disk//bricks/d2"]


def test_full_volume_is_not_called_writable() -> None:
    (effect,) = failure_effects(state(FULL), FailureScenario(frozenset({"node1"})))
    assert effect.title == "data would keep its quorum"


@pytest.mark.parametrize("option", ["features.read-only", "features.worm", "server.all-squash", "server.root-squash"])
def test_restricting_option_is_stated_without_an_alarm(option: str) -> None:
    (problem,) = find_problems(state(replace(DATA, options={option: "enable"})))
    assert problem.severity is Severity.INFO
    assert problem.key.startswith("gluster/data/writes/")
    assert option in problem.text
    assert find_problems(state(replace(DATA, options={option: "off"}))) == ()
