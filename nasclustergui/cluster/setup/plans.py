"""The plan that turns freshly installed machines into a cluster. No I/O. See docs/design/setup.md."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.probes.plans import round_trips_profile_step
from nasclustergui.cluster.setup.checks.ownership import ownership_steps
from nasclustergui.cluster.setup.model import (
    COMPLETED_FILE,
    PROFILE_DRIVER,
    SetupFacts,
    SetupMachineFacts,
    SetupPart,
    disk_completion_entry,
)
from nasclustergui.cluster.setup.profile import merge_profiles, profile_from_description
from nasclustergui.cluster.setup.session import ProfileMerged
from nasclustergui.cluster.setup.steps.balancer import balancer_steps
from nasclustergui.cluster.setup.steps.ceph import ceph_steps
from nasclustergui.cluster.setup.steps.client_access import access_consequences, admit_steps, reject_late_restriction
from nasclustergui.cluster.setup.steps.disks import disk_specs
from nasclustergui.cluster.setup.steps.encryption import encryption_consequences, reject_late_tls, tls_steps
from nasclustergui.cluster.setup.steps.failover_volume import failover_steps, reject_other_storage
from nasclustergui.cluster.setup.steps.firewall import firewall_consequences, open_ports_steps
from nasclustergui.cluster.setup.steps.first_share import first_share_steps
from nasclustergui.cluster.setup.steps.gluster import glusterd_steps, pool_steps, volume_steps
from nasclustergui.cluster.setup.steps.monitoring import disk_monitoring_steps, log_steps, prometheus_steps
from nasclustergui.cluster.setup.steps.names import hostname_steps
from nasclustergui.cluster.setup.steps.packages import package_steps
from nasclustergui.cluster.setup.steps.smb import smb_steps
from nasclustergui.cluster.setup.steps.snapshots import snapshot_steps
from nasclustergui.cluster.setup.steps.swarm import docker_steps, swarm_steps
from nasclustergui.cluster.setup.steps.time_sync import time_steps, time_warnings
from nasclustergui.cluster.setup.steps.verify_schedule import verify_schedule_steps
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.machines.block_devices.steps import brick_disk_consequences, brick_disk_steps
from nasclustergui.machines.needrestart import exclusions_step
from nasclustergui.machines.scripts import shell
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.subsystems.etcd.bootstrap.model import BootstrapSteps
from nasclustergui.subsystems.etcd.bootstrap.plans import bootstrap_steps

# What is recorded as complete must survive a power cut, so it is flushed first.
_RECORD = r"""file=$1 && shift
sync -f /etc /usr /var/lib && mkdir -p "${file%/*}" && printf '%s\n' "$@" >> "$file" && sync "$file"
"""
_IS_RECORDED = 'file=$1 && shift; for entry do grep -qxF -- "$entry" "$file" || exit 1; done'


def plan_setup(facts: SetupFacts) -> Plan:
    """Plan what is still missing for the described cluster.

    Raises:
        AlreadyInEffect: Earlier runs have completed everything.
        InvalidInput: The description cannot be carried out, for example because a disk is not blank.
    """
    name = facts.description.name
    _reject_unknown_members(facts)
    reject_other_storage(facts)
    reject_late_restriction(facts)
    reject_late_tls(facts)
    admissions = tuple(admit_steps(facts))
    opens_ports = any(open_ports_steps(facts, machine) for machine in facts.machines)
    completion = completion_steps(facts)
    if not (completion or facts.ssh_key_steps or admissions or opens_ports):
        raise AlreadyInEffect(_("Cluster {name} has already been set up. Nothing was changed.").format(name=name))
    preparation = [step for machine in facts.machines for step in _machine_steps(facts, machine)]
    etcd = bootstrap_steps(facts.etcd) if facts.etcd else BootstrapSteps((), (), ())
    planners = (
        volume_steps,
        verify_schedule_steps,
        snapshot_steps,
        balancer_steps,
        swarm_steps,
        prometheus_steps,
        disk_monitoring_steps,
        log_steps,
        smb_steps,
        ceph_steps,
        failover_steps,
        first_share_steps,
    )
    services = [plan(facts) for plan in planners]
    steps = (
        *_profile_steps(facts),
        *etcd.ca_steps,
        *facts.ssh_key_steps,
        *facts.administrator_keys.steps,
        *in_parallel(_("Prepare the machines"), (*ownership_steps(facts.description, facts.report), *preparation)),
        *etcd.steps,
        *tls_steps(facts),
        *pool_steps(facts),
        *admissions,
        *(_with_shown_input(step) for service in services for step in service.steps),
        *facts.ups.steps,
        *_round_trip_steps(facts),
        *([record_step(NodeEvent.ADDED, *facts.added_nodes)] if facts.added_nodes else ()),
        *completion,
    )
    consequences = (
        *_machine_consequences(facts),
        *access_consequences(facts),
        *encryption_consequences(facts),
        *facts.ups.consequences,
        *facts.administrator_keys.consequences,
        *etcd.consequences,
        *(consequence for service in services for consequence in service.consequences),
    )
    title = _("Extend cluster {name}") if facts.cluster_exists else _("Set up cluster {name}")
    storage_resources = ("gluster",) if facts.description.uses_gluster else ("ceph", "share")
    return Plan(
        title=title.format(name=name),
        cluster=name,
        steps=steps,
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=_("The setup cannot be undone as a whole. Nodes, volumes and services can be removed one by one."),
        locked_resources=("node", *storage_resources, "etcd", "balancer", "docker", "monitoring"),
        cancel_effect_text=_("If you cancel, completed steps are kept. Run the setup again to continue."),
        icon="plus",
        takes_cluster_lock=facts.cluster_exists,
    ).with_postconditions(*facts.ups.postconditions)


def _reject_unknown_members(facts: SetupFacts) -> None:
    """Refuse machines that an earlier run completed, but that the profile does not list."""
    profile = facts.existing_profile
    for machine in facts.machines:
        if SetupPart.BASE in machine.pending_parts:
            continue
        if profile is None:
            text = _("{node} has already been set up, but this workstation has no profile of its cluster.")
            hint = _("Run the setup where the cluster was created, or ask its administrator for a profile.")
            raise InvalidInput(text.format(node=machine.name), field="nodes", hint=hint)
        if profile.node(machine.name) is None:
            text = _("{node} was set up earlier, but is no longer in the cluster's profile.")
            hint = _("Remove the node from the cluster description, or add it again with “nasclustergui node add”.")
            raise InvalidInput(text.format(node=machine.name), field="nodes", hint=hint)


def _profile_steps(facts: SetupFacts) -> Iterator[Step]:
    profile = profile_from_description(facts.description, facts.existing_profile)
    existing = facts.existing_profile
    if existing is None or merge_profiles(existing, profile) != existing:
        command = Command(
            ("nasclustergui", "profile", "merge"), needs_root=False, stdin=format_profile(profile).encode()
        )
        step = Step(_("Save the profile"), node="", command=command, driver=PROFILE_DRIVER, driver_args=SHOW_STDIN)
        yield step.with_postconditions(ProfileMerged().as_postcondition(_("The profile lists all nodes"), timeout=2.0))


def _round_trip_steps(facts: SetupFacts) -> Iterator[Step]:
    if facts.uses_round_trips and not (facts.existing_profile and facts.existing_profile.round_trips):
        yield round_trips_profile_step(enable=True)


def _machine_steps(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[Step]:
    """Yield the steps that depend on no other machine."""
    yield from hostname_steps(facts, machine)
    yield from open_ports_steps(facts, machine)
    yield from package_steps(facts, machine)
    yield from brick_disk_steps(machine.disk_survey, disk_specs(facts, machine))
    if SetupPart.BASE in machine.pending_parts:
        yield from time_steps(machine.name, machine.system, facts.description.time_servers)
        if facts.description.uses_gluster:
            yield from map(_with_shown_input, glusterd_steps(machine))
        if machine.system.lacks_needrestart_exclusions:
            yield exclusions_step(machine.name)
    yield from docker_steps(machine)


def _with_shown_input(step: Step) -> Step:
    """Show a generated configuration file in the plan, which makes the step exportable.

    An edited file (`file_change`) or a VRRP password may be the administrator's secret, and stays hidden.
    """
    stdin = step.command.stdin
    if not stdin or step.file_change or step.command.has_secret or b"auth_pass" in stdin:
        return step
    return replace(step, driver_args={**step.driver_args, **SHOW_STDIN})


def completion_steps(facts: SetupFacts) -> tuple[Step, ...]:
    """Return the last steps of the plan, after which a later run leaves the machines alone."""
    steps = []
    for machine in facts.machines:
        parts = (part.value for part in machine.pending_parts)
        if entries := (*parts, *map(disk_completion_entry, machine.pending_disks)):
            steps.append(completion_step(machine.name, entries))
    return in_parallel(_("Record what has been set up"), steps)


def completion_step(node: str, entries: Sequence[str]) -> Step:
    """Return the step that appends the entries to the node's `COMPLETED_FILE`."""
    record = shell(_RECORD, COMPLETED_FILE, *entries, timeout=300.0)
    step = Step(_("Record what has been set up"), node, record, driver="nodes", is_bookkeeping=True)
    expected = _("{file} lists what has been set up").format(file=COMPLETED_FILE)
    return step.with_postconditions(command_succeeds(expected, shell(_IS_RECORDED, COMPLETED_FILE, *entries)))


def _machine_consequences(facts: SetupFacts) -> Iterator[Consequence]:
    new_machines = facts.machines_needing(SetupPart.BASE)
    for machine in facts.machines:
        yield from brick_disk_consequences(machine.disk_survey, disk_specs(facts, machine))
        yield from firewall_consequences(facts, machine)
    for machine in new_machines:
        yield from time_warnings(machine.name, machine.system, facts.description.time_servers)
    if not new_machines or facts.existing_profile is None:
        return
    described = {machine.name for machine in facts.machines}
    if omitted := [node.name for node in facts.existing_profile.nodes if node.name not in described]:
        title = _("Not in the cluster description: {nodes}").format(nodes=", ".join(omitted))
        text = _("These nodes stay in the cluster, but /etc/hosts and the firewalls are not updated for them.")
        yield Consequence(Severity.WARN, title, text)
    if len(new_machines) < len(facts.machines) and any(machine.pending_disks for machine in new_machines):
        title = _("Its disks become available for bricks")
        if not facts.description.uses_gluster:
            title = _("Its disks add room for failover volumes")
        yield Consequence(Severity.OK, title, _("Existing volumes are unchanged."))
