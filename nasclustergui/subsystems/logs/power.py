"""How the log servers stop when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.power import PowerStage, PowerTask


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    units = ("nascluster-loki.service", "nascluster-logs.service")
    yield PowerTask("logs", PowerStage.COORDINATION, "Loki/rsyslog", units=units)
