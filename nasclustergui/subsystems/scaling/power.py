"""How the scaling engine stops when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.power import PowerStage, PowerTask


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask("scaling", PowerStage.AUTOMATION, "nascluster-scaling", units=("nascluster-scaling.service",))
