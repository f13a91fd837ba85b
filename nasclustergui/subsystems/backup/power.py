"""How backup jobs stop when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.backup.commands import SERVICE_PATTERNS, TIMER_PATTERNS


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask("backup", PowerStage.AUTOMATION, "nascluster-backup", units=(*TIMER_PATTERNS, *SERVICE_PATTERNS))
