"""Plan the creation and deletion of failover volumes. An interrupted plan can be made again. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.share_volume import FailoverShareVolume
from nasclustergui.core.units import format_size
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.ctdb.address_plans import floating_addresses
from nasclustergui.subsystems.share.domain.volume_names import name_removal_steps
from nasclustergui.subsystems.share.failover.addresses import address_addition, address_removal, usable_address
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.failover.tuning import tuning_step
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.holders import consequences, steps, validation
from nasclustergui.subsystems.share.holders.facts import PACKAGES
from nasclustergui.subsystems.share.holders.pool_settings import room_steps
from nasclustergui.subsystems.share.model.failover import (
    FailoverVolumeSpec,
    VolumeDefinition,
    agent_unit,
    failover_mount_point,
)
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.reserved import probe_share_name
from nasclustergui.subsystems.share.samba.restart import samba_restart_consequence
from nasclustergui.subsystems.share.samba.round_trip_steps import remove_hidden_share_step
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbNodeFacts
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps
from nasclustergui.subsystems.share.setup.steps import unused_addresses_step

_LOCKED_RESOURCES = ("share", f"ceph/pools/{FAILOVER_POOL}")
# Without its definition, the agent releases the volume before it ends.
_REMOVE_AGENT = """rm -f -- "$1" && systemctl disable --now "$2" && rm -f -- "$4" || exit
[ ! -d "$3" ] || { chattr -i "$3" 2>/dev/null; rmdir "$3"; }"""
_LACKS_IMAGE = 'images=$(rbd ls "$1") && ! echo "$images" | grep -xF -- "$2"'


@rebuildable_from_fresh_state
def plan_create_failover_volume(facts: FailoverFacts, spec: FailoverVolumeSpec) -> Plan:
    """Plan what is missing, including clustered SMB. Raises AlreadyInEffect, NameTaken or InvalidInput."""
    creation = failover_volume_steps(facts, spec)
    changed_nodes = dict.fromkeys(step.node for step in creation.steps if step.node)
    return Plan(
        title=_("Create failover volume {name}").format(name=spec.name),
        cluster=facts.smb.profile.name,
        steps=creation.steps,
        consequences=creation.consequences,
        undo_text=_("Delete the volume."),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        locked_resources=(*_LOCKED_RESOURCES, *(f"node/{name}/system" for name in changed_nodes)),
        icon="plus",
    )


def failover_volume_steps(
    facts: FailoverFacts, spec: FailoverVolumeSpec, new_cluster: SmbClusterSpec | None = None
) -> LifecycleSteps:
    """Return the steps that lead from Ceph with OSDs to a mounted volume. Raises InvalidInput.

    If there is no clustered SMB, it is set up as `new_cluster` says, by default on all nodes that have Ceph.
    """
    validation.validate_volume_name(spec.name)
    state = facts.state
    nodes = _holder_nodes(facts, new_cluster)
    definition = VolumeDefinition(spec.name, _choose_address(facts, state, spec, nodes))
    _refuse_existing(facts, state, definition, spec.size)
    validation.require_room(facts.pool, spec.name, spec.size)
    names = [node.name for node in nodes]
    first = names[0]
    room = room_steps(facts.pool.with_volume(spec.name, spec.size), first)
    is_first_volume = not state.failover_volumes.keys() - {spec.name}
    may_shorten = is_first_volume and not spec.keeps_ceph_timeouts
    may_shorten = may_shorten and not any(disk.is_rotational for disk in facts.pool.disks)
    is_address_new = definition.address not in _configured_addresses(facts)
    serving = _serving_steps(facts, definition, names, new_cluster)
    packages = (install_step(node.name, missing) for node in nodes if (missing := node.packages.missing(PACKAGES)))
    create = Step(
        _("Create the image {name} of {size} with btrfs").format(name=spec.name, size=format_size(spec.size)),
        first,
        steps.agent_command("create", spec.name, str(spec.size)),
        driver="nodes",
    )
    all_steps = (
        *([unused_addresses_step(first, [definition.address])] if is_address_new else ()),
        *in_parallel(_("Prepare the nodes"), packages),
        steps.pool_step(first, facts.pool),
        *room.steps,
        *([tuning_step(first, may_shorten_timeouts=may_shorten)] if is_first_volume else ()),
        *(step for name in names for step in steps.agent_installation_steps(name)),
        create,
        *in_parallel(
            _("Start the services"), (step for name in names for step in steps.definition_steps(name, definition))
        ),
        *serving.steps,
    )
    *earlier, last = all_steps
    siblings = [volume.name for volume in state.volumes_at(definition.address) if volume.name != spec.name]
    restarts_samba = is_first_volume and any(node.smbd_running for node in state.clustered_nodes)
    notes = (
        consequences.backup_consequence(),
        consequences.durability_consequence(),
        consequences.address_consequence(definition.address, siblings),
        *consequences.expectation_consequences(facts.pool, {node.name: node.holder for node in nodes}),
        *([consequences.timeouts_consequence()] if may_shorten else ()),
        *([samba_restart_consequence()] if restarts_samba else ()),
        *room.consequences,
        *serving.consequences,
    )
    mounted = last.with_postconditions(steps.is_mounted(spec.name, names))
    return LifecycleSteps((*earlier, mounted), sort_by_severity(notes))


def _holder_nodes(facts: FailoverFacts, new_cluster: SmbClusterSpec | None) -> Sequence[SmbNodeFacts]:
    smb = facts.smb
    if smb.share_state is not None and smb.ctdb_members:
        names = [node.name for node in require_all_members(smb.share_state)]
    else:
        names = list(new_cluster.nodes if new_cluster and new_cluster.nodes else smb.profile.ceph.nodes)
    for name in names:
        if name not in smb.nodes:
            raise InvalidInput(smb.errors.get(name, _("The profile has no node “{node}”.").format(node=name)))
        validation.require_capable_holder(name, smb.nodes[name].holder)
    if not names:
        raise InvalidInput(_("The cluster profile lists no Ceph nodes."))
    return [smb.nodes[name] for name in names]


def _configured_addresses(facts: FailoverFacts) -> set[str]:
    """Include those of a setup that was interrupted."""
    return {entry.partition("/")[0] for node in facts.smb.nodes.values() for entry in node.ctdb.addresses}


def _choose_address(
    facts: FailoverFacts, state: ShareState, spec: FailoverVolumeSpec, nodes: Sequence[SmbNodeFacts]
) -> str:
    shared = facts.shared_addresses
    if not spec.address:
        if not shared:
            hint = _("Enter an unused address in the clients' network.")
            raise InvalidInput(_("The volume needs a floating address of its own."), field="address", hint=hint)
        return state.failover_volumes[spec.name].address if spec.name in state.failover_volumes else shared[0]
    return usable_address(facts, spec.address, nodes)


def _refuse_existing(facts: FailoverFacts, state: ShareState, definition: VolumeDefinition, size: int) -> None:
    name = definition.name
    others = [*facts.smb.volumes, *(other for other in state.failover_volumes if other != name)]
    if name.lower() in map(str.lower, others):
        raise NameTaken(_("A volume named {name} already exists.").format(name=name), field="name")
    existing = state.failover_volumes.get(name)
    text = _("Failover volume {name} already exists.").format(name=name)
    if (existing and existing.definition != definition) or facts.pool.image_sizes.get(name, size) != size:
        raise NameTaken(text, field="name")
    is_everywhere = existing is not None and all(node.name in existing.agents for node in state.clustered_nodes)
    if is_everywhere and name in facts.pool.image_sizes and definition.address in floating_addresses(facts.addresses):
        raise AlreadyInEffect(text, field="name")


def _serving_steps(
    facts: FailoverFacts,
    definition: VolumeDefinition,
    names: Sequence[str],
    new_cluster: SmbClusterSpec | None,
) -> LifecycleSteps:
    """Return the steps that give CTDB the volume's address. A node then mounts the volume."""
    if not facts.smb.ctdb_members:
        spec = replace(new_cluster or SmbClusterSpec(), nodes=tuple(names))
        spec = replace(spec, addresses=(*spec.addresses, definition.address), has_lock_in_ceph=not spec.volume)
        return smb_setup_steps(facts.smb, spec)
    return address_addition(facts, definition.address)


@rebuildable_from_fresh_state
def plan_delete_failover_volume(facts: FailoverFacts, name: str) -> Plan:
    """Raises NotFound, or InvalidInput while the volume has shares or a node cannot be read."""
    state = facts.state
    volume = state.failover_volumes.get(name)
    if volume is None and name not in facts.pool.image_sizes:
        raise NotFound(_("There is no failover volume named {name}.").format(name=name), field="name")
    members = [node.name for node in require_all_members(state)]
    mount_point = failover_mount_point(name)
    if shares := [share.name for share in state.shares if f"{share.path}/".startswith(f"{mount_point}/")]:
        text = _("These shares are on the volume: {shares}.").format(shares=summarize_names(shares))
        raise InvalidInput(text, hint=_("Delete the shares first."))
    if paths := [export.path for export in state.nfs.exports if export.share_volume == FailoverShareVolume(name)]:
        text = _("NFS exports: {names}.").format(names=summarize_names(paths))
        raise InvalidInput(text, hint=_("Delete the exports first."))
    is_gone = command_succeeds(
        _("The image {name} does not exist").format(name=name), shell(_LACKS_IMAGE, FAILOVER_POOL, name, timeout=60.0)
    )
    delete = Step(
        _("Delete the image {name} with all files").format(name=name),
        members[0],
        steps.agent_command("delete", name, timeout=None),
        driver="nodes",
        risk=Risk.DESTRUCTIVE,
    )
    address = address_removal(facts, volume) if volume else LifecycleSteps()
    used = _("It holds {size}.").format(size=format_size(volume.space.used)) if volume and volume.space else ""
    return Plan(
        title=_("Delete failover volume {name}").format(name=name),
        cluster=facts.smb.profile.name,
        steps=(
            *_probe_share_removal_steps(state, name),
            *address.steps,
            *in_parallel(_("Stop the services"), _agent_removal_steps(members, name)),
            delete.with_postconditions(is_gone),
            *name_removal_steps(state, name),
        ),
        consequences=(
            Consequence(Severity.CRITICAL, _("All files on volume {name} are deleted").format(name=name), used),
            *address.consequences,
        ),
        undo_text=_("This cannot be undone."),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        confirmation_name=name,
        locked_resources=_LOCKED_RESOURCES,
        icon="trash-2",
    )


def _probe_share_removal_steps(state: ShareState, volume: str) -> Iterator[Step]:
    name = probe_share_name(volume)
    node = next((node for node in state.clustered_nodes if name in node.probe_shares), None)
    if node and volume not in state.volumes:
        yield remove_hidden_share_step(node.name, name)


def _agent_removal_steps(nodes: Sequence[str], name: str) -> Iterator[Step]:
    path = steps.definition_path(name)
    unit = agent_unit(name)
    metrics = f"/var/lib/prometheus/node-exporter/nascluster-volume-{name}.prom"
    command = shell(_REMOVE_AGENT, path, unit, failover_mount_point(name), metrics, timeout=steps.CEPH_TIMEOUT)
    for node in nodes:
        step = Step(_("Unmount the volume and remove its definition"), node, command, driver="nodes", risk=Risk.CAUTION)
        yield step.with_postconditions(unit_is_stopped(unit), files_deleted_postcondition(path))
