"""How DRBD stops when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.drbd.model import DrbdState, Resource


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    """All nodes become secondary while they are still connected, so that no copy is newer than another."""
    script = load_compact_script("drbd", "power.sh").with_prelude(load_compact_script("power", "mounts.sh"))
    yield PowerTask(
        "drbd-primaries",
        PowerStage.MOUNTS,
        "DRBD",
        script=script,
        arguments=("demote",),
        stop_title=_("Unmount and demote the DRBD resources"),
        start_title=_("Promote and mount the DRBD resources"),
    )
    yield PowerTask("drbd", PowerStage.STORAGE, "DRBD", script=script, arguments=("down",))


def shutdown_consequences(state: DrbdState) -> Iterator[Consequence]:
    for resource in state.resources:
        if obstacle := _obstacle(resource):
            title = _("DRBD resource {resource} cannot be stopped and started automatically")
            yield Consequence(Severity.CRITICAL, title.format(resource=resource.name), obstacle)


def _obstacle(resource: Resource) -> str:
    replicas = resource.up_replicas
    if not replicas:
        return ""
    if users := [*resource.external_managers, *(holder for replica in replicas for holder in replica.holders)]:
        return _("Stop what uses or manages it first: {names}.").format(names=summarize_names(users))
    if resource.has_differences or resource.is_verifying:
        return _("Finish its verification and resolve the differences first.")
    is_stacked = any(replica.host_config and replica.host_config.stacked_on for replica in replicas)
    if is_stacked or len(resource.primaries) > 1 or any(replica.config is None for replica in replicas):
        return _("It is stacked, has two primaries or lacks a valid configuration file. Take it down first.")
    return ""
