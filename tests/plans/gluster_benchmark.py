"""An example of the benchmark plan."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings, FioStatus
from nasclustergui.subsystems.gluster.benchmark.plans import plan_benchmark
from tests.recorded.pools import state, volume

PROFILE = Profile("lab", tuple(NodeProfile(f"node{number}", f"10.0.0.{number}") for number in (1, 2, 3, 4)))


def examples() -> Iterator[Plan]:
    fio = FioStatus(("node1", "node2", "node3"), nodes_without_fio=("node2",))
    yield plan_benchmark(volume(), BenchmarkSettings(), fio, state(volume()), PROFILE)
