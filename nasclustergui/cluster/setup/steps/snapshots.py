"""Steps that schedule snapshots of the first volume."""

from collections.abc import Iterator

from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.steps.disks import all_disks_are_thin, described_disks, thin_lvm_obstacle
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.core.snapshot_schedules import (
    DEFAULT_KEEP_COUNTS,
    SchedulePeriod,
    SnapshotSchedule,
    describe_schedule,
)
from nasclustergui.machines.block_devices.steps import fstab_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.gluster.plans.steps import gluster_step
from nasclustergui.subsystems.gluster.snapshots.postconditions import snapshot_setting_is
from nasclustergui.subsystems.gluster.snapshots.read import snapshot_command
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import first_snapshot_step, install_for_all_peers_step

_ACTIVATE = "activate-on-create"


def schedules_snapshots(facts: SetupFacts) -> bool:
    is_existing = facts.cluster_exists and facts.description.services.volume in facts.pool_member.system.volumes
    is_wanted = facts.needs_first_volume and facts.description.storage.snapshots
    return is_wanted and not is_existing and all_disks_are_thin(facts)


def snapshot_steps(facts: SetupFacts) -> LifecycleSteps:
    """Schedule snapshots if the setup creates the volume. A volume of an existing cluster is left alone."""
    if not facts.description.uses_gluster:
        return LifecycleSteps()
    if not all_disks_are_thin(facts):
        return LifecycleSteps(consequences=tuple(_plain_disk_consequences(facts)))
    volume = facts.description.services.volume
    if not schedules_snapshots(facts):
        return LifecycleSteps()
    schedule = SnapshotSchedule(volume, SchedulePeriod.DAILY, keep=DEFAULT_KEEP_COUNTS[SchedulePeriod.DAILY], hour=2)
    title = _("Schedule snapshots of {volume}: {schedule}").format(volume=volume, schedule=describe_schedule(schedule))
    steps = list(_mount_by_name_steps(facts))
    if not facts.cluster_exists:
        steps.append(_activation_step(facts.pool_member.name))
    steps += in_parallel(
        title, (install_for_all_peers_step(schedule, machine.name) for machine in facts.storage_machines)
    )
    if facts.needs_first_share and not facts.cluster_exists:  # Its previous versions need an activated snapshot.
        steps.append(first_snapshot_step(schedule, facts.pool_member.name))
    text = _("Changed and deleted files use space in the thin pools until their snapshots expire.")
    return LifecycleSteps(tuple(steps), (Consequence(Severity.INFO, title, text),))


def _plain_disk_consequences(facts: SetupFacts) -> Iterator[Consequence]:
    has_new_disks = any(machine.pending_disks for machine in facts.machines)
    if has_new_disks and facts.description.storage.thin_lvm is None and (reason := thin_lvm_obstacle(facts)):
        is_schedule_left_out = facts.description.storage.snapshots and not facts.cluster_exists
        severity = Severity.WARN if is_schedule_left_out else Severity.INFO
        yield Consequence(severity, _("Volumes on the new disks cannot have snapshots"), reason)


def _mount_by_name_steps(facts: SetupFacts) -> Iterator[Step]:
    """Correct the disks that an earlier release has prepared, whose snapshots could be mounted in their place."""
    for survey, device in described_disks(facts):
        preparation = device.preparation
        if (
            preparation
            and preparation.in_fstab
            and survey.fstab.get(preparation.mount_point) != preparation.fstab_source
        ):
            yield fstab_step(survey.node, preparation)


def _activation_step(node: str) -> Step:
    """Only active snapshots can be browsed, or shown as previous versions."""
    step = gluster_step(_("Activate new snapshots immediately"), node, snapshot_command("config", _ACTIVATE, "enable"))
    return step.with_postconditions(snapshot_setting_is(volume="", option=_ACTIVATE, value="enable"))
