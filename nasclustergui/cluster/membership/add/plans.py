"""The plan that adds a machine: the setup's own, followed by the backup jobs. No I/O."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.plans import completion_steps, plan_setup
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Recipe, Step
from nasclustergui.core.recipe import plan_time
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.lifecycle import new_member_steps
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.ceph.osds.disk_plans import MIN_OSD_BYTES


def usable_disks(description: ClusterDescription, machine: MachineSurvey, disks: DiskSurvey) -> list[SurveyedDevice]:
    """Return the machine's blank disks, and those that an interrupted run has already taken."""
    if description.machine(machine.name) not in description.storage_machines:
        return []

    def is_usable(device: SurveyedDevice) -> bool:
        if description.uses_gluster:
            is_taken = device.state in (DeviceState.PREPARED, DeviceState.UNFINISHED)
            return device in disks.blank_devices or (machine.is_member and is_taken)
        if device.state is DeviceState.BLANK:
            return device.size >= MIN_OSD_BYTES
        return machine.is_member and device.path in machine.osds_by_disk

    return list(filter(is_usable, disks.devices))


def plan_add_node(
    facts: SetupFacts,
    node: str,
    backups: BackupState,
    credentials: Mapping[str, JobCredentials],
    log_sender: LifecycleSteps,
) -> Plan:
    """Plan what the node still lacks. Raises AlreadyInEffect or InvalidInput.

    Args:
        credentials: Those of the backup jobs that it is to run, by name.
        log_sender: What it needs to send its logs to Loki, which no description can name.
    """
    cluster = facts.description.name
    if node not in facts.added_nodes:
        text = _("{node} has already joined the cluster.").format(node=node)
        raise AlreadyInEffect(text, hint=_("“Update cluster…” adds whatever the nodes still lack."), field="node")
    setup = plan_setup(facts)
    completion = completion_steps(facts)
    steps = (*setup.steps[: -len(completion)], *log_sender.steps)
    plan = replace(
        setup,
        steps=(*steps, *completion),
        consequences=sort_by_severity((*setup.consequences, *log_sender.consequences)),
        title=_("Add {node} to the cluster").format(node=node),
        effect=_("{node} gets what the other nodes have. People can keep working.").format(node=node),
        undo_text=_("Remove the node from the cluster."),
        cancel_effect_text=_("If you cancel, completed steps are kept. “Add node…” continues from there."),
    )
    if not credentials:
        return plan
    # A job names its nodes by IDs that exist only after the join. Until it has the jobs, the node is not complete.
    title = _("{node} also runs these backup jobs: {names}").format(node=node, names=", ".join(credentials))
    advice = _("If the target admits only certain addresses, add that of {node}.").format(node=node)
    members = replace(backups, nodes=tuple(member for member in backups.nodes if member.name != node))
    return replace(
        plan,
        steps=steps,
        consequences=sort_by_severity((*plan.consequences, Consequence(Severity.INFO, title, advice))),
        follow_up_recipe=Recipe(plan_backup_jobs, (members, node, credentials, completion, cluster), {}, plan_time()),
    )


def plan_backup_jobs(
    state: BackupState, node: str, credentials: Mapping[str, JobCredentials], completion: Sequence[Step], cluster: str
) -> Plan:
    """Plan to make the new node a member of the jobs. Raises NasError."""
    return Plan(
        title=_("Give {node} the backup jobs").format(node=node),
        cluster=cluster,
        steps=(*new_member_steps(state, node, credentials), *completion),
        undo_text=_("Edit the job again."),
        locked_resources=("backup",),
        icon="shield",
    )
