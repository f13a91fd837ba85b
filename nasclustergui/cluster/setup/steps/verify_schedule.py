"""The step that schedules the verification of the first volume."""

from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.gluster.replicas.model import VerifyPeriod, VerifySchedule
from nasclustergui.subsystems.gluster.replicas.plans import schedule_step
from nasclustergui.subsystems.gluster.replicas.text import schedule_text

_SCHEDULE = VerifySchedule(VerifyPeriod.MONTHLY, hour=3)  # an hour after the daily snapshot


def verify_schedule_steps(facts: SetupFacts) -> LifecycleSteps:
    """Schedule it if the setup creates the volume. A volume of an existing cluster is left alone."""
    volume = facts.description.services.volume
    is_existing = facts.cluster_exists and volume in facts.pool_member.system.volumes
    if is_existing or not facts.needs_first_volume:
        return LifecycleSteps()
    title = _("The nodes compare the replicas of {volume} regularly").format(volume=volume)
    step = schedule_step(volume, _SCHEDULE, facts.pool_member.name)
    return LifecycleSteps((step,), (Consequence(Severity.INFO, title, schedule_text(_SCHEDULE)),))
