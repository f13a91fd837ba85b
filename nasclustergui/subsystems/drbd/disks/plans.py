"""The plans that grow a resource, and attach or replace a backing disk. They raise InvalidInput."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.drbd import commands, guards
from nasclustergui.subsystems.drbd.checks.postconditions import IsDetached, IsLarger, IsUp, ReceivesData
from nasclustergui.subsystems.drbd.config.model import VolumeConfig
from nasclustergui.subsystems.drbd.difference_guards import guard_choice_of_copy, guard_disconnection, guard_resync
from nasclustergui.subsystems.drbd.disks.model import BackingDisk, InspectedResource, usable_size
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk
from nasclustergui.subsystems.drbd.model import DiskState, DrbdState, Replica, Resource, Volume
from nasclustergui.subsystems.drbd.quorum.forecast import ResourceChange, resync_change
from nasclustergui.subsystems.drbd.quorum.guards import check_quorum
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, external_metadata_warnings, resource_plan

_MIN_GROWTH = 1.001  # A smaller difference can be metadata for peers that do not exist yet.
_MAX_UNUSABLE_REST = 8 << 20  # A file system leaves out a last block group that is too small for its own tables.
_FILE_SYSTEM_IS_LARGER = '[ "$(findmnt -fnb -o SIZE --source "$1")" -gt "$2" ]'


@rebuildable_from_fresh_state
def plan_resize(inspected: InspectedResource, cluster: str) -> Plan:
    """Plan to grow each volume to the size of its smallest backing disk, with a mounted ext4 or XFS on it."""
    resource = inspected.resource
    guards.refuse_linstor(resource)
    replicas = guards.require_synced_replicas(resource)
    if resource.config and any(key.endswith("disk.size") for key in resource.config.options):
        text = _("The configuration of {resource} sets a fixed size.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Edit the file, then run drbdadm adjust."))
    source = max(replicas, key=lambda replica: replica.is_primary)
    steps: list[Step] = []
    consequences = []
    grows_device = False
    for volume in source.volumes:
        disks = {disk.node: disk for disk in inspected.disks if disk.volume == volume.number}
        new_size = min(usable_size(resource, each, volume.number, disks[each.node].size) for each in replicas)
        if new_size > volume.size * _MIN_GROWTH:
            grows_device = True
            grow_steps = list(_grow_file_system(resource, volume, disks[source.node]))
            steps += [_resize_step(resource, source, volume), *grow_steps]
            title = _("{device} grows from {old} to {new}")
            title = title.format(device=volume.device, old=format_size(volume.size), new=format_size(new_size))
            text = (
                ""
                if grow_steps
                else _("A file system or other content on the device keeps its size until you grow it too.")
            )
            consequences.append(Consequence(Severity.INFO, title, text))
        elif _has_room_for_file_system(volume, disks[source.node]):
            steps += _grow_file_system(resource, volume, disks[source.node])
            title = _("{device} has already grown to {size}, and its file system follows")
            title = title.format(device=volume.device, size=format_size(volume.size))
            consequences.append(Consequence(Severity.INFO, title))
    if not steps:
        sizes = ", ".join(f"{disk.node}: {format_size(disk.size)}" for disk in inspected.disks)
        text = _("{resource} already fills its smallest disk ({sizes}).").format(resource=resource.name, sizes=sizes)
        raise AlreadyInEffect(text, hint=_("Enlarge the backing disks on all nodes first, for example with lvextend."))
    if not resource.primaries:
        text = _("{resource} has no primary.").format(resource=resource.name)
        raise InvalidInput(text, hint=_("Promote a node first."))
    if grows_device:
        consequences += check_quorum(resource, resync_change(other for other in replicas if other is not source))
    warning = Consequence(Severity.WARN, _("No other node can take over until the new space is synchronised"))
    plan = resource_plan(
        resource,
        cluster,
        title=_("Resize {resource}").format(resource=resource.name),
        steps=steps,
        consequences=[warning, *consequences] if grows_device else consequences,
        undo_text=_("The application cannot shrink a resource."),
        icon="maximize",
    )
    # Like a reconnection, growing a device resyncs all marked blocks.
    return guard_disconnection(plan, resource) if grows_device else plan


def _has_room_for_file_system(volume: Volume, disk: BackingDisk) -> bool:
    extent = disk.file_system_extent
    return bool(extent) and volume.size > max(extent * _MIN_GROWTH, extent + _MAX_UNUSABLE_REST)


def _resize_step(resource: Resource, source: Replica, volume: Volume) -> Step:
    # The command succeeds even if nothing grows.
    on_nodes = (ReplicaSteps(resource, replica.node) for replica in resource.up_replicas)
    return ReplicaSteps(resource, source.node).build_step(
        _("Grow {device}").format(device=volume.device),
        commands.drbdadm(resource, "resize", volume=volume.number),
        *(on_node.expect(IsLarger, volume.number, volume.size, format_size(volume.size)) for on_node in on_nodes),
        risk=Risk.CAUTION,
    )


def _grow_file_system(resource: Resource, volume: Volume, disk: BackingDisk) -> Iterator[Step]:
    mount = next((mount for mount in volume.mounts if mount.root == "/" and "rw" in mount.options.split(",")), None)
    if mount is None or mount.file_system not in ("ext3", "ext4", "xfs"):
        return
    argv = ("xfs_growfs", mount.path) if mount.file_system == "xfs" else ("resize2fs", volume.device)
    is_larger = shell(_FILE_SYSTEM_IS_LARGER, volume.device, str(disk.file_system_size))
    yield ReplicaSteps(resource, disk.node).build_step(
        _("Grow the file system at {path}").format(path=mount.path),
        Command(argv, timeout=commands.FILE_SYSTEM_TIMEOUT),
        command_succeeds(_("The file system at {path} has grown").format(path=mount.path), is_larger),
    )


@rebuildable_from_fresh_state
def plan_attach(state: DrbdState, name: str, node: str, cluster: str) -> Plan:
    """Plan to attach the detached disks of `node`, or of all nodes if it is empty, with the data that they have."""
    resource = state.resource(name)
    steps = []
    for replica in guards.select_replicas(resource, node):
        guards.require_up(resource, replica.node)
        on_node = ReplicaSteps(resource, replica.node)
        if attach := [on_node.attach(volume.number) for volume in replica.volumes if volume.has_lost_disk]:
            steps += [*attach[:-1], attach[-1].with_postconditions(on_node.expect(IsUp))]
    if not steps:
        raise AlreadyInEffect(_("The disks of {resource} are already attached.").format(resource=name))
    guards.refuse_linstor(resource)
    plan = resource_plan(
        resource,
        cluster,
        title=_("Attach the disks of {resource}").format(resource=name),
        steps=steps,
        consequences=[
            Consequence(Severity.WARN, _("A disk that was detached after I/O errors may fail again")),
            *external_metadata_warnings(steps),
        ],
        undo_text=_("Detach the disk with drbdadm detach."),
        icon="hard-drive",
    )
    return guard_resync(plan, resource)


@rebuildable_from_fresh_state
def plan_replace_disk(
    state: DrbdState,
    survey: DiskSurvey,
    name: str,
    device: str,
    cluster: str,
    *,
    volume: int | None = None,
    overwrite: bool = False,
) -> Plan:
    """Plan to give a volume a new disk on the survey's node, and to copy all data to it from a peer."""
    resource = state.resource(name)
    guards.refuse_linstor(resource)
    replica = resource.replica(survey.node)
    old = _configured_volume(resource, replica, volume)
    disk = NewDisk(survey, survey.require_device(device))
    names = {"resource": name, "node": disk.node, "disk": disk.device.path}
    is_attached = any(each.number == old.number and not each.has_lost_disk for each in replica.volumes)
    if is_attached and disk.has_path(old.disk):
        raise AlreadyInEffect(_("{resource} already uses {disk} on {node}.").format(**names))
    disk.check_available(state, replaced_disk_path=old.disk)
    source = _sync_source(resource, replica)
    needed = sum(each.size for each in source.volumes if each.number == old.number)
    if usable_size(resource, replica, old.number, disk.device.size) < needed:
        text = _("{disk} on {node} is too small for {size} of data and the metadata.")
        raise InvalidInput(text.format(size=format_size(needed), **names), field="device")
    stages = (DiskState.DISKLESS, DiskState.INCONSISTENT) if is_attached else ()
    changes = (ResourceChange(disk_states={(disk.node, old.number): stage}) for stage in stages)
    quorum_warnings = check_quorum(resource, *changes)
    wipes = disk.wipe_plans(cluster, overwrite=overwrite)
    on_node = ReplicaSteps(resource, disk.node)
    steps = [step for wipe in wipes for step in wipe.steps]
    if is_attached:
        title = _("Detach {disk}").format(disk=old.disk)
        command = commands.drbdadm(resource, "detach", volume=old.number)
        steps.append(on_node.build_step(title, command, on_node.expect(IsDetached, old.number), risk=Risk.DESTRUCTIVE))
    steps += _disk_path_steps(resource, old, disk)
    steps.append(disk.create_metadata_step(resource, old.number))
    start = on_node.attach(old.number) if replica.is_up else on_node.up()
    warning = Consequence(
        Severity.WARN,
        _("{node} has no usable copy until the resync has finished").format(**names),
        _("{size} are copied from {node} in the background.").format(size=format_size(needed), node=source.node),
    )
    plan = resource_plan(
        resource,
        cluster,
        title=_("Replace the disk of {resource} on {node} with {disk}").format(**names),
        steps=[*steps, start.with_postconditions(on_node.expect(ReceivesData, old.number))],
        consequences=[warning, *quorum_warnings, *(consequence for wipe in wipes for consequence in wipe.consequences)],
        undo_text=wipes[0].undo_text if wipes else _("Replace the disk again."),
        icon="replace",
    )
    effect = _("Only the blocks of {source} are kept, even if {node} has the correct ones.")
    return guard_choice_of_copy(plan, resource, effect.format(source=source.node, node=disk.node))


def _configured_volume(resource: Resource, replica: Replica, number: int | None) -> VolumeConfig:
    guards.require_config_file(resource, replica)
    volumes = [volume for volume in replica.host_config.volumes if volume.disk] if replica.host_config else []
    if not volumes:
        raise InvalidInput(_("{node} is a diskless client.").format(node=replica.node), field="node")
    matches = [volume for volume in volumes if number in (None, volume.number)]
    if len(matches) != 1:
        numbers = ", ".join(str(volume.number) for volume in volumes)
        raise InvalidInput(_("Choose one of the volumes {numbers}.").format(numbers=numbers), field="volume")
    return matches[0]


def _sync_source(resource: Resource, replica: Replica) -> Replica:
    """Return a node from which the new disk will get the newest data."""
    if not replica.is_up:
        guards.refuse_externally_promoted(resource)
    if source := resource.sync_source_for(replica):
        return source
    text = _("{node} has no peer with an up-to-date copy to resynchronise from.").format(node=replica.node)
    hint = _("Connect the nodes first.") if replica.is_up else _("Promote and connect the other node first.")
    raise InvalidInput(text, hint=hint, field="node")


def _disk_path_steps(resource: Resource, old: VolumeConfig, disk: NewDisk) -> Iterator[Step]:
    """Yield the steps that name the new disk in the files of all nodes. Its own node comes last."""
    if disk.has_path(old.disk):
        return
    replica = resource.replica(disk.node)
    has_node_specific_file = any(each.config and each.config.is_node_specific for each in resource.replicas)
    if has_node_specific_file or replica.host_config is None or len(replica.host_config.names) != 1:
        text = _("The configuration has no “on” section for {node} alone.").format(node=disk.node)
        raise InvalidInput(text, hint=_("Set the new disk in the configuration files first."))
    (hostname,) = replica.host_config.names
    for each in (*resource.replicas_except(disk.node), replica):
        file = guards.require_config_file(resource, each)
        yield ReplicaSteps(resource, each.node).set_disk(file, hostname, old.number, disk.stable_path)
