"""The plans that promote a node, demote it, and move the primary role with its mounts to another node."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.steps import check_mount_point
from nasclustergui.subsystems.drbd import guards
from nasclustergui.subsystems.drbd.checks.preconditions import NoOtherPrimary
from nasclustergui.subsystems.drbd.difference_guards import guard_choice_of_copy
from nasclustergui.subsystems.drbd.differences import promotion_text
from nasclustergui.subsystems.drbd.health.availability import forced_io_failures_finding
from nasclustergui.subsystems.drbd.health.file_systems import errors_finding
from nasclustergui.subsystems.drbd.model import DiskState, DrbdState, Mount, Presence, Replica, Resource
from nasclustergui.subsystems.drbd.steps import (
    ReplicaSteps,
    explicit_promotion_warnings,
    ordered_mounts,
    resource_plan,
    with_undo,
    with_valid_config_precondition,
)


@rebuildable_from_fresh_state
def plan_promote(
    state: DrbdState, name: str, node: str, cluster: str, *, force: bool = False, mount_point: str = ""
) -> Plan:
    """Plan to make a node primary. If that can lose data, it needs `force` and is destructive. Raises InvalidInput."""
    resource = state.resource(name)
    replica = guards.require_up(resource, node)
    mount_steps = _mount_steps(resource, replica, mount_point) if mount_point else []
    if replica.is_primary and not mount_steps:
        raise AlreadyInEffect(_("{node} is already primary.").format(node=node))
    guards.refuse_externally_promoted(resource)
    _check_promotable(resource, replica)
    dangers = [] if replica.is_primary else list(_promotion_dangers(resource, replica))
    if dangers and not force:
        hint = join_sentences(dangers[0].text, _("To accept this, force the promotion."))
        raise InvalidInput(f"{dangers[0].title}.", hint=hint, field="force")
    promote = _forced_promotion(resource, replica) if dangers else _checked_promotion(resource, node)
    warnings = list(_verification_warnings(resource))
    if replica.is_primary:
        steps = mount_steps
    elif replica.auto_promotes and mount_steps and not dangers:
        steps = _promoting_mounts(mount_steps, promote)
    else:
        steps = [promote, *mount_steps]
        warnings += explicit_promotion_warnings(replica)
    plan = resource_plan(
        resource,
        cluster,
        title=promote.title,
        steps=steps,
        consequences=[*dangers, *warnings],
        undo_text=_("Demoting the node does not bring back lost changes.") if dangers else _("Demote the node."),
        icon="circle-arrow-up",
    )
    return plan if replica.is_primary else guard_choice_of_copy(plan, resource, promotion_text(node))


def _check_promotable(resource: Resource, replica: Replica) -> None:
    """Refuse the promotions for which there is a better way than force."""
    for primary in resource.primaries:
        if replica.peer(primary.node).is_connected:
            hint = _("Switch over instead, or enable dual-primary mode.")
            if primary.presence is Presence.UNREADABLE:
                hint = _(
                    "{node} does not respond, but DRBD is still connected to it. If the node has failed, "
                    "DRBD notices that within about a minute. Try again then."
                ).format(node=primary.node)
            raise InvalidInput(_("{node} is still primary.").format(node=primary.node), hint=hint, field="node")
    _refuse_blocked_node(resource, replica)
    has_no_disk = replica.is_diskless_client or any(volume.has_lost_disk for volume in replica.volumes)
    if has_no_disk or any(volume.replication.is_sync_target for volume in replica.peer_volumes):
        guards.require_newest_data(resource, replica)


def _refuse_blocked_node(resource: Resource, replica: Replica) -> None:
    """Refuse the promotions that DRBD 9 would refuse. A disk that needs --force may lack quorum, as a new one does."""
    if replica.forces_io_failures:
        finding = forced_io_failures_finding(resource, replica)
        raise InvalidInput(f"{finding.title}.", hint=finding.advice, field="node")
    if not replica.has_quorum and (replica.disks_report_up_to_date or replica.is_diskless_client):
        title = _("DRBD resource {resource} has no quorum on {node}").format(resource=resource.name, node=replica.node)
        hint = join_sentences(
            _("Restore the connections to the other nodes."),
            _("Run “drbdadm primary --force” there only if they are all powered off."),
        )
        raise InvalidInput(f"{title}.", hint=hint, field="node")


def _promoting_mounts(mount_steps: list[Step], promotion: Step) -> list[Step]:
    """Let the first mount take the place of the promotion, so that DRBD still demotes the node by itself."""
    first, *rest = mount_steps
    postconditions = (*first.postconditions, *promotion.postconditions)
    return [replace(first, precondition=promotion.precondition, postconditions=postconditions), *rest]


def _promotion_dangers(resource: Resource, replica: Replica) -> Iterator[Consequence]:
    for other in resource.replicas_except(replica.node):
        if not replica.peer(other.node).is_connected and (danger := _disconnected_peer_danger(replica, other)):
            yield danger
    if not replica.disks_report_up_to_date and not replica.is_diskless_client:
        text = _(
            "The node's data is declared up to date. "
            "Data that only its peers have is lost when they are resynchronised."
        )
        if any(volume.disk_state is DiskState.INCONSISTENT for volume in replica.volumes):
            text = join_sentences(_("The copy is incomplete, so a file system on it is probably damaged."), text)
        yield Consequence(Severity.CRITICAL, _("The data on {node} is not up to date").format(node=replica.node), text)


def _disconnected_peer_danger(replica: Replica, other: Replica) -> Consequence | None:
    text = _("The result is a split-brain, in which the changes of one node are lost.")
    if not other.is_state_known:
        title = _("It is not known whether {peer} is still primary")
        text = _("Make sure that {peer} is powered off. Changes that it has not replicated to {node} are lost.")
    elif other.is_primary:
        title = _("{peer} is still primary")
    elif other.is_diskless_client:
        return None
    elif replica.is_unrelated_to(other):
        title = _("The data on {node} is not a copy of that on {peer}")
        text = _("The two disks have no common history, so DRBD refuses to connect them.")
    elif replica.is_behind(other) or replica.has_split_brain_with(other):
        title = _("{peer} has changes that {node} lacks")
    elif not replica.relations_to(other):
        title = _("It is not known whether {peer} has newer data")
        text = _("Changes that the peer has not replicated to {node} are lost.")
    else:
        return None
    if missing := other.peer(replica.node).out_of_sync_bytes:
        text = join_sentences(_("{node} lacks {size} written on {peer}."), text)
    names = {"node": replica.node, "peer": other.node, "size": format_size(missing)}
    return Consequence(Severity.CRITICAL, title.format(**names), text.format(**names))


def _verification_warnings(resource: Resource) -> Iterator[Consequence]:
    if resource.is_verifying:
        title = _("A verification is still running, so it is not known yet whether the copies are equal")
        yield Consequence(Severity.WARN, title)


def _file_system_warnings(resource: Resource, source: Replica) -> Iterator[Consequence]:
    if finding := errors_finding(resource, source):
        yield Consequence(Severity.WARN, finding.title, join_sentences(finding.text, finding.advice))


def _checked_promotion(resource: Resource, node: str) -> Step:
    return with_preconditions(ReplicaSteps(resource, node).promote(), NoOtherPrimary(resource.name))


def _forced_promotion(resource: Resource, replica: Replica) -> Step:
    steps = ReplicaSteps(resource, replica.node)
    # --force also overrides DRBD's fencing and quorum, so it is passed only for a disk that needs it.
    promote = (
        steps.promote() if replica.disks_report_up_to_date or replica.is_diskless_client else steps.promote("--force")
    )
    return replace(promote, risk=Risk.DESTRUCTIVE, undo_text=_("Cannot be undone"))


def _mount_steps(resource: Resource, replica: Replica, path: str) -> list[Step]:
    path = posixpath.normpath(path)
    if any(mount.path == path for mount in replica.mounts):
        return []
    try:
        check_mount_point(path)
    except InvalidInput as error:
        raise InvalidInput(str(error), hint=_("Use a path such as /srv/data."), field=error.field) from None
    if len(replica.volumes) != 1:
        raise InvalidInput(
            _("A mount point can be specified only for a resource with one volume."), field="mount_point"
        )
    return [ReplicaSteps(resource, replica.node).mount(replica.volumes[0].number, Mount(path, file_system="auto"))]


@rebuildable_from_fresh_state
def plan_demote(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to unmount and demote a node, or the only primary if `node` is empty. Raises InvalidInput."""
    resource = state.resource(name)
    if not node:
        guards.refuse_dual_primary(resource)
        if not resource.primaries:
            guards.require_known_state(resource.replicas)
            raise AlreadyInEffect(_("{resource} has no primary.").format(resource=name))
    (replica,) = guards.select_replicas(resource, node or resource.primaries[0].node)
    if not replica.is_primary:
        raise AlreadyInEffect(_("{node} is not primary.").format(node=replica.node))
    guards.refuse_externally_promoted(resource)
    guards.refuse_in_use(resource, replica, except_mounts=True)
    steps = ReplicaSteps(resource, replica.node).unmount_and_demote()
    return resource_plan(
        resource,
        cluster,
        title=steps[-1].title,
        steps=with_valid_config_precondition(resource, steps),
        consequences=[demotion_warning(replica)],
        undo_text=_("Promote the node and mount its file systems again."),
        icon="circle-arrow-down",
        rollback_on_failure=True,
    )


def demotion_warning(replica: Replica) -> Consequence:
    title = _("The data is no longer accessible on {node}").format(node=replica.node)
    return Consequence(
        Severity.WARN, title, _("First stop the services that use the resource. The plan does not stop or move them.")
    )


@rebuildable_from_fresh_state
def plan_switch_over(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to move the primary role and the mounts to `node`, and back if a step fails. Raises InvalidInput."""
    resource = state.resource(name)
    target = guards.require_up(resource, node)
    guards.refuse_dual_primary(resource)
    if target.is_primary:
        raise AlreadyInEffect(_("{node} is already primary.").format(node=node))
    guards.refuse_externally_promoted(resource)
    if not resource.primaries:
        raise InvalidInput(_("{resource} has no primary.").format(resource=name), hint=_("Promote a node first."))
    source = guards.require_up(resource, resource.primaries[0].node)
    guards.require_connected(target, source)
    guards.require_newest_data(resource, target)
    guards.refuse_in_use(resource, source, except_mounts=True)
    _refuse_blocked_node(resource, target)
    on_target = ReplicaSteps(resource, node)
    steps = ReplicaSteps(resource, source.node).unmount_and_demote()
    mounts = ordered_mounts(source)
    mount_steps = []
    for number, mount in mounts:
        if mount.is_bind_mount or all(volume.number != number for volume in target.volumes):
            text = _("The mount {path} cannot be recreated on {node}.").format(path=mount.path, node=node)
            raise InvalidInput(text, hint=_("Unmount it first."))
        mount_steps.append(with_undo(on_target.mount(number, mount), on_target.unmount(number, mount)))
    promotion = _checked_promotion(resource, node)
    warnings = [demotion_warning(source), *_verification_warnings(resource), *_file_system_warnings(resource, source)]
    if mounts and target.is_promoted_by(mounts[0].mount):
        steps += _promoting_mounts(mount_steps, promotion)
    else:
        steps += [with_undo(promotion, on_target.demote()), *mount_steps]
        warnings += explicit_promotion_warnings(target)
    rollback = Consequence(Severity.INFO, _("If a step fails, {node} becomes primary again").format(node=source.node))
    plan = resource_plan(
        resource,
        cluster,
        title=_("Switch {resource} over to {node}").format(resource=name, node=node),
        steps=with_valid_config_precondition(resource, steps),
        consequences=[*warnings, rollback],
        undo_text=_("Switch back to {node}.").format(node=source.node),
        icon="arrow-left-right",
        rollback_on_failure=True,
    )
    return guard_choice_of_copy(plan, resource, promotion_text(node))
