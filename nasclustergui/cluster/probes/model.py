"""What enabling or disabling round trips takes."""

from dataclasses import dataclass

from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import LifecycleSteps


@dataclass(frozen=True)
class RoundTripSteps:
    """The subsystems' steps that create the accounts and places for round trips, or that remove them."""

    profile: Profile
    subsystem_steps: LifecycleSteps
