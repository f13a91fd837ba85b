"""Example plans that set up and remove round trips."""

from collections.abc import Iterator

from nasclustergui.cluster.probes.model import RoundTripSteps
from nasclustergui.cluster.probes.plans import plan_disable_round_trips, plan_enable_round_trips
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import LifecycleSteps


def examples() -> Iterator[Plan]:
    yield plan_enable_round_trips(RoundTripSteps(Profile("lab", ()), LifecycleSteps()))
    yield plan_disable_round_trips(RoundTripSteps(Profile("lab", (), round_trips=True), LifecycleSteps()))
