"""Example plans that measure and tune a share."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.benchmark.plans import plan_benchmark_share
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share
from tests.support.share_speed import MEASURABLE, volume_options
from tests.support.shares import PROFILE


def examples() -> Iterator[Plan]:
    yield plan_benchmark_share(MEASURABLE, "team", ShareBenchmarkSettings(), PROFILE)
    for workload in (WorkloadProfile.OFFICE, WorkloadProfile.MEDIA):
        yield plan_tune_share(MEASURABLE, TuningSpec("team", workload, benchmark=None), volume_options(), PROFILE)
    yield plan_tune_share(MEASURABLE, TuningSpec("/builds", WorkloadProfile.MEDIA), volume_options(), PROFILE)
