"""The plans that enable and disable dual-primary mode. They raise InvalidInput."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.drbd import guards
from nasclustergui.subsystems.drbd.difference_guards import guard_resync
from nasclustergui.subsystems.drbd.disks.model import InspectedResource
from nasclustergui.subsystems.drbd.model import CLUSTER_FILE_SYSTEMS, DrbdState, Resource
from nasclustergui.subsystems.drbd.option_steps import DrbdOption, set_option_steps
from nasclustergui.subsystems.drbd.roles.plans import demotion_warning
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, explicit_promotion_warnings, resource_plan

_ALLOW_TWO_PRIMARIES = DrbdOption("net", "allow-two-primaries")
# Signatures that say nothing about what is inside, as on shared LVM or the disk of a virtual machine.
_CONTAINER_SIGNATURES = frozenset({"LVM2_member", "crypto_LUKS", "dos", "gpt", "PMBR"})
_SHAREABLE_SIGNATURES = frozenset({*CLUSTER_FILE_SYSTEMS, "VMFS", "VMFS_volume_member"})


def dual_primary_warning() -> Consequence:
    return Consequence(
        Severity.CRITICAL,
        _("Both nodes can write, and DRBD does not coordinate them"),
        _(
            "Use dual-primary mode only with a cluster file system such as GFS2 or OCFS2, or to migrate a virtual "
            "machine. An ordinary file system is destroyed if both nodes mount it."
        ),
    )


@rebuildable_from_fresh_state
def plan_enable_dual_primary(inspected: InspectedResource, cluster: str) -> Plan:
    resource = inspected.resource
    replicas = guards.require_synced_replicas(resource)
    _refuse_ordinary_file_system(inspected)
    if all(replica.is_primary and _ALLOW_TWO_PRIMARIES.value_on(replica) == "yes" for replica in replicas):
        raise AlreadyInEffect(_("Both nodes of {resource} are already primary.").format(resource=resource.name))
    guards.refuse_externally_managed(resource)
    if len(resource.replicas) != 2 or any(replica.config and replica.config.protocol != "C" for replica in replicas):
        raise InvalidInput(_("Dual-primary mode needs exactly two nodes and protocol C."))
    if resource.out_of_sync_bytes:
        text = _("The copies of {resource} differ.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Repair the resource first."))
    steps = list(set_option_steps(inspected.state, resource, _ALLOW_TWO_PRIMARIES, "yes"))
    promotions = (ReplicaSteps(resource, replica.node).promote() for replica in replicas if not replica.is_primary)
    plan = resource_plan(
        resource,
        cluster,
        title=_("Enable dual-primary mode for {resource}").format(resource=resource.name),
        steps=[*steps, *(replace(step, risk=Risk.CAUTION) for step in promotions)],
        consequences=_warnings(inspected),
        undo_text=_("Disable dual-primary mode."),
        icon="users",
    )
    return guard_resync(plan, resource)


def _signatures(inspected: InspectedResource) -> set[str]:
    mounted = {mount.file_system for replica in inspected.resource.replicas for mount in replica.mounts}
    return mounted | {signature for disk in inspected.disks for signature in disk.signatures}


def _refuse_ordinary_file_system(inspected: InspectedResource) -> None:
    if ordinary := sorted(_signatures(inspected) - _CONTAINER_SIGNATURES - _SHAREABLE_SIGNATURES):
        text = _("{resource} holds {type}, which is destroyed if two nodes use it at once.")
        hint = _("Use a cluster file system such as GFS2 or OCFS2, or switch over instead.")
        raise InvalidInput(text.format(resource=inspected.name, type=", ".join(ordinary)), hint=hint)


def _warnings(inspected: InspectedResource) -> Iterator[Consequence]:
    yield dual_primary_warning()
    yield from explicit_promotion_warnings(
        *(replica for replica in inspected.resource.replicas if not replica.is_primary)
    )
    config = inspected.resource.config
    if config is None or "resource-and-stonith" not in config.options.values():
        yield Consequence(Severity.WARN, _("Without fencing, every loss of the connection causes a split-brain"))
    if containers := sorted(_signatures(inspected) & _CONTAINER_SIGNATURES):
        title = _("File systems inside {type} cannot be checked completely").format(type=", ".join(containers))
        yield Consequence(Severity.WARN, title)


def is_dual_primary_enabled(resource: Resource) -> bool:
    return len(resource.primaries) > 1 or any(
        _ALLOW_TWO_PRIMARIES.value_on(replica) == "yes" for replica in resource.replicas
    )


@rebuildable_from_fresh_state
def plan_disable_dual_primary(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to allow only one primary. If there are two, `node` stays primary."""
    resource = state.resource(name)
    guards.require_known_state(resource.replicas)
    if not is_dual_primary_enabled(resource):
        raise AlreadyInEffect(_("{resource} already allows only one primary.").format(resource=name))
    guards.refuse_externally_managed(resource)
    steps: list[Step] = []
    consequences = []
    if len(resource.primaries) > 1:
        if not node or not resource.replica(node).is_primary:
            raise InvalidInput(_("Choose the node that stays primary."), field="node")
        for other in resource.replicas_except(node):
            if other.is_primary:
                guards.require_connected(resource.replica(node), other)
                guards.refuse_in_use(resource, other, except_mounts=True)
                steps += ReplicaSteps(resource, other.node).unmount_and_demote()
                consequences.append(demotion_warning(other))
    return resource_plan(
        resource,
        cluster,
        title=_("Disable dual-primary mode for {resource}").format(resource=name),
        steps=[*steps, *set_option_steps(state, resource, _ALLOW_TWO_PRIMARIES, "no")],
        consequences=consequences,
        undo_text=_("Enable dual-primary mode."),
        icon="user",
    )
