"""What the benchmark plan runs, warns about and refuses."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import required_confirmation
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings, FioStatus
from nasclustergui.subsystems.gluster.benchmark.plans import plan_benchmark
from nasclustergui.subsystems.gluster.model import VolumeStatus, VolumeType
from tests.plans.gluster_benchmark import PROFILE, examples
from tests.recorded.pools import GIB, state, volume, with_bricks


def plan_for(tested, **settings):
    return plan_benchmark(tested, BenchmarkSettings(**settings), FioStatus(()), state(tested), PROFILE)


def test_a_production_cluster_gets_a_warning_and_needs_the_volume_name():
    plan = plan_for(volume())
    assert "production cluster" in plan.consequences[0].title
    assert required_confirmation(plan, PROFILE) == "data"


def test_fio_is_installed_only_where_it_is_missing():
    assert [step.node for step in next(examples()).steps if step.title == "Install fio"] == ["node2"]


def test_an_arbiter_is_not_measured_and_needs_no_space():
    tested = with_bricks(volume(VolumeType.ARBITER), None, None, {"free": 0})
    assert plan_for(tested).nodes == ("node1", "node2")


def test_systemd_expands_nothing_in_a_brick_path():
    plan = plan_for(with_bricks(volume(), {"path": "/bricks/${HOME}"}))
    assert any("/bricks/$${HOME}" in step.command.argv for step in plan.steps)


@pytest.mark.parametrize(
    ("tested", "settings", "cause"),
    [
        (with_bricks(volume(), None, {"free": 11 * GIB}), {}, "must remain free"),
        (with_bricks(volume(), {"free": None}), {}, "is unknown"),
        (with_bricks(volume(), {"inodes": 10**6, "inodes_free": 10}), {}, "free inodes"),
        (with_bricks(volume(), {"online": None}), {}, "not known to be online"),
        (replace(volume(), status=VolumeStatus.STOPPED), {}, "not started"),
        (volume(options={"features.worm": "enable"}), {}, "features.worm"),
        (volume(), {"workload_seconds": 301}, "from 1 to 300"),
        (volume(), {"file_size_mib": 0}, "from 8 to 65536"),
        (volume(), {"nodes": ("node9",)}, "not a connected peer"),
        (volume(), {"brick": "node1:/other"}, "not a brick of data"),
    ],
)
def test_refusals_name_their_cause(tested, settings, cause):
    with pytest.raises(InvalidInput, match=cause):
        plan_for(tested, **settings)
