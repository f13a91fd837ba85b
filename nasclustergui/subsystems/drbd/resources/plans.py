"""The plans that create and delete a resource. They raise InvalidInput."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, PartiallyCreated
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.drbd import commands, guards
from nasclustergui.subsystems.drbd.checks.postconditions import IsConnected, IsDefined, IsUndefined, ReceivesData
from nasclustergui.subsystems.drbd.config.model import HostConfig
from nasclustergui.subsystems.drbd.difference_guards import guard_choice_of_copy
from nasclustergui.subsystems.drbd.disks.model import size_without_metadata
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk
from nasclustergui.subsystems.drbd.model import DrbdNode, DrbdState, Replica, Resource
from nasclustergui.subsystems.drbd.parse import CONFIGURED_TARGET
from nasclustergui.subsystems.drbd.resources.configuration import check_name, choose_hosts, configuration_text
from nasclustergui.subsystems.drbd.resources.model import ReplicationProtocol, ResourceSpec
from nasclustergui.subsystems.drbd.resources.read import CandidateNode
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, explicit_promotion_warning, resource_plan, with_undo

_ENABLE_UNIT = f"""systemctl enable -- "$1" || exit
! systemctl cat {CONFIGURED_TARGET} >/dev/null 2>&1 || systemctl enable {CONFIGURED_TARGET}"""
# A resource may be started by drbd.service instead, and a failed disk may be gone.
_DISABLE_UNIT = '! systemctl is-enabled --quiet -- "$1" || systemctl disable -- "$1"'
_IS_DISABLED = '! systemctl is-enabled --quiet -- "$1"'
_WIPE_METADATA = '[ ! -e "$1" ] || wipefs --all --types drbd "$1"'
_FIND_METADATA = '[ ! -e "$1" ] || wipefs --no-act --noheadings --types drbd "$1"'


@rebuildable_from_fresh_state
def plan_create(
    state: DrbdState, candidates: Mapping[str, CandidateNode], spec: ResourceSpec, profile: Profile
) -> Plan:
    """Plan to mirror two disks, start the first sync, and bring the resource up at every boot."""
    disks = _check_spec(state, candidates, spec)
    wipes = [wipe for disk in disks for wipe in disk.wipe_plans(profile.name, overwrite=spec.overwrite)]
    hosts = choose_hosts(state, spec, disks, profile)
    resource = Resource(spec.name, replicas=())
    consequences = [*_creation_notices(spec, disks, hosts[0]), *(item for wipe in wipes for item in wipe.consequences)]
    preparation: list[Step] = []
    start: list[Step] = []
    for disk, host, peer in zip(disks, hosts, reversed(hosts), strict=True):
        on_node = ReplicaSteps(resource, disk.node)
        firewall = candidates[disk.node].firewall
        rules = [PortRule(host.port or 0, sources=(peer.address,))]
        consequences += firewall_warnings(disk.node, firewall, rules)
        preparation += [
            *_installation_steps(on_node, state.node(disk.node)),
            *firewall_steps(disk.node, firewall, rules),
            _write_configuration_step(on_node, spec, hosts),
            with_undo(enable_step(on_node), _disable_step(on_node)),
        ]
        up = replace(on_node.up(), command=commands.up_with_rollback(resource))
        start += [disk.create_metadata_step(resource, volume=0), with_undo(up, on_node.down())]
    source, target = (ReplicaSteps(resource, disk.node) for disk in disks)
    start[-1] = start[-1].with_postconditions(target.expect(IsConnected, peer_count=1))
    consequences.append(_promotion_notice(state.node(source.node)))
    first_sync = replace(
        source.promote("--force"), title=_("Start the first sync from {node}").format(node=source.node)
    )
    plan = resource_plan(
        resource,
        profile.name,
        title=_("Create resource {resource}").format(resource=spec.name),
        steps=[
            *in_parallel(_("Configure the nodes"), preparation),
            *(step for wipe in wipes for step in wipe.steps),  # As late as possible, since it cannot be rolled back
            *start,
            first_sync.with_postconditions(target.expect(ReceivesData, volume=0)),
        ],
        consequences=dict.fromkeys(consequences),
        undo_text=wipes[0].undo_text if wipes else _("Delete the resource."),
        icon="plus",
        rollback_on_failure=True,
    )
    return replace(plan, locked_resources=("drbd",))  # Two new resources must not choose the same port.


def _check_spec(state: DrbdState, candidates: Mapping[str, CandidateNode], spec: ResourceSpec) -> list[NewDisk]:
    if len(spec.replicas) != 2 or spec.replicas[0].node == spec.replicas[1].node:
        raise InvalidInput(_("Choose one disk on each of two nodes."), field="device")
    check_name(spec.name)
    disks = []
    for replica in spec.replicas:
        node = state.node(replica.node)
        if node.error:
            raise InvalidInput(_("The state of DRBD on {node} is unknown.").format(node=node.name), hint=node.error)
        if node.config_errors:
            text = _("Correct the configuration on {node} first.").format(node=node.name)
            raise InvalidInput(text, hint=str(node.config_errors[0]))
        survey = candidates[node.name].survey
        disks.append(NewDisk(survey, survey.require_device(replica.device)))
    _check_name_is_free(state, spec, disks)
    for disk in disks:
        disk.check_available(state)
    return disks


def _check_name_is_free(state: DrbdState, spec: ResourceSpec, disks: Sequence[NewDisk]) -> None:
    same_named = [resource for resource in state.resources if resource.drbd_name == spec.name]
    for resource in same_named:
        if _matches_spec(resource, spec, disks):
            if len(resource.up_replicas) == len(disks) and resource.replicas_with_newest_data:
                raise AlreadyInEffect(_("Resource {resource} already exists.").format(resource=spec.name), field="name")
            text = _("Resource {resource} exists, but is down or has no valid data.").format(resource=spec.name)
            raise PartiallyCreated(text, hint=_("Bring it up and promote a node, or delete it."), field="name")
    if same_named or any(state.node(disk.node).config(spec.name) for disk in disks):
        raise NameTaken(_("A different resource is already named {name}.").format(name=spec.name), field="name")


def _matches_spec(resource: Resource, spec: ResourceSpec, disks: Sequence[NewDisk]) -> bool:
    if set(resource.nodes) != {disk.node for disk in disks} or resource.config is None:
        return False
    hosts = [resource.replica(disk.node).host_config for disk in disks]
    return resource.config.protocol == spec.protocol and all(
        host is not None
        and len(host.volumes) == 1
        and disk.has_path(host.volumes[0].disk)
        and spec.minor in (None, host.volumes[0].minor)
        and spec.port in (None, host.port)
        and replica.address in ("", host.address)
        for host, disk, replica in zip(hosts, disks, spec.replicas, strict=True)
    )


def _creation_notices(spec: ResourceSpec, disks: Sequence[NewDisk], host: HostConfig) -> Iterator[Consequence]:
    smaller, larger = sorted(disks, key=lambda disk: disk.device.size)
    title = _("{device} has a size of {size} and replicates over port {port}")
    yield Consequence(
        Severity.INFO,
        title.format(
            device=host.volumes[0].device, size=format_size(size_without_metadata(smaller.device.size)), port=host.port
        ),
        _("The device can be formatted on {node} immediately, and is redundant after the first sync.").format(
            node=disks[0].node
        ),
    )
    yield Consequence(Severity.INFO, _("After a reboot, a node is secondary until it is promoted"))
    if unused := larger.device.size - smaller.device.size:
        yield Consequence(
            Severity.WARN, _("{size} of {disk} stay unused").format(size=format_size(unused), disk=larger.label)
        )
    if spec.protocol is not ReplicationProtocol.SYNCHRONOUS:
        title = _("With protocol {protocol}, the latest writes can be lost in a failure")
        yield Consequence(Severity.WARN, title.format(protocol=spec.protocol))


def _promotion_notice(node: DrbdNode) -> Consequence:
    """Say that the source of the first sync stays primary. Its version is unknown until the module is loaded."""
    if node.is_version_9:
        return explicit_promotion_warning(node.name)
    return Consequence(Severity.INFO, _("{node} stays primary until you demote it").format(node=node.name))


def _installation_steps(on_node: ReplicaSteps, node: DrbdNode) -> Iterator[Step]:
    if not node.module_version:
        yield load_module_step(on_node)
    if not node.has_utils:
        yield install_step(node.name, ["drbd-utils"])


def load_module_step(on_node: ReplicaSteps) -> Step:
    is_loaded = command_succeeds(_("DRBD's kernel module is loaded"), Command(("test", "-e", "/proc/drbd")))
    return on_node.build_step(_("Load DRBD's kernel module"), Command(("modprobe", "drbd")), is_loaded)


def _write_configuration_step(on_node: ReplicaSteps, spec: ResourceSpec, hosts: Sequence[HostConfig]) -> Step:
    file = f"/etc/drbd.d/{spec.name}.res"
    command = commands.edit_configuration(file, on_node.resource, "create")
    command = replace(command, stdin=configuration_text(spec, hosts).encode(), stdin_secret=spec.shared_secret)
    step = on_node.build_step(_("Write {file}").format(file=file), command, on_node.expect(IsDefined))
    return with_undo(
        replace(step, driver_args={**step.driver_args, **SHOW_STDIN}), _remove_configuration_step(on_node, file)
    )


def _remove_configuration_step(on_node: ReplicaSteps, file: str) -> Step:
    title = _("Remove {resource} from {file}").format(resource=on_node.resource.name, file=file)
    command = commands.edit_configuration(file, on_node.resource, "remove")
    return on_node.build_step(title, command, on_node.expect(IsUndefined), risk=Risk.DESTRUCTIVE)


def _boot_unit(resource: Resource) -> str:
    instance = resource.drbd_name.replace("-", r"\x2d")  # systemd reads a plain hyphen as a slash.
    return f"drbd@{instance}.target"


def enable_step(on_node: ReplicaSteps) -> Step:
    unit = _boot_unit(on_node.resource)
    command = shell(_ENABLE_UNIT, unit, timeout=commands.STATE_CHANGE_TIMEOUT)
    return on_node.build_step(_("Enable {unit}").format(unit=unit), command, unit_is_enabled(unit))


def _disable_step(on_node: ReplicaSteps) -> Step:
    unit = _boot_unit(on_node.resource)
    return on_node.build_step(
        _("Disable {unit}").format(unit=unit),
        shell(_DISABLE_UNIT, unit, timeout=commands.STATE_CHANGE_TIMEOUT),
        command_succeeds(_("{unit} does not start at boot").format(unit=unit), shell(_IS_DISABLED, unit)),
    )


@rebuildable_from_fresh_state
def plan_delete(state: DrbdState, name: str, cluster: str) -> Plan:
    """Plan to take a resource down, erase its internal metadata and remove it from the files. It can be repeated."""
    unread = [node for node in state.nodes if node.error or node.config_errors]
    if unread and state.find_resource(name) is None:  # It may still exist there.
        raise InvalidInput(_("The state of DRBD on {node} is unknown.").format(node=unread[0].name))
    resource = state.resource(name)
    guards.refuse_externally_managed(resource)
    guards.require_known_state(resource.replicas)
    steps = []
    for replica in sorted(resource.up_replicas, key=lambda replica: not replica.is_primary):
        guards.refuse_in_use(resource, replica)
        guards.require_config_file(resource, replica)
        steps.append(ReplicaSteps(resource, replica.node).down())
    removal = [step for replica in resource.replicas for step in _removal_steps(resource, replica)]
    warning = Consequence(
        Severity.CRITICAL,
        _("The DRBD devices of {resource} disappear on {nodes}").format(resource=name, nodes=", ".join(resource.nodes)),
        _("The data stays on the backing disks until they are wiped, but is no longer mirrored."),
    )
    notice = Consequence(Severity.INFO, _("Firewall rules, fstab entries and external metadata are kept"))
    plan = resource_plan(
        resource,
        cluster,
        title=_("Delete resource {resource}").format(resource=name),
        steps=[*steps, *in_parallel(_("Remove the resource from the nodes"), removal)],
        consequences=[warning, notice],
        undo_text=_("The metadata cannot be restored. Copies of the configuration are kept in /var/backups/drbd."),
        icon="trash-2",
    )
    return guard_choice_of_copy(plan, resource, _("DRBD's record of which blocks differ is removed."))


def _removal_steps(resource: Resource, replica: Replica) -> Iterator[Step]:
    if replica.config is None or replica.host_config is None:
        return
    on_node = ReplicaSteps(resource, replica.node)
    yield _disable_step(on_node)
    failed = {volume.number for volume in replica.volumes if volume.has_lost_disk}
    for volume in replica.host_config.volumes:
        if volume.meta_disk == "internal" and volume.number not in failed:
            description = _("{disk} has no DRBD metadata").format(disk=volume.disk)
            yield on_node.build_step(
                _("Erase DRBD's metadata on {disk}").format(disk=volume.disk),
                shell(_WIPE_METADATA, volume.disk),
                command_succeeds(description, shell(_FIND_METADATA, volume.disk), expected_output=""),
                risk=Risk.DESTRUCTIVE,
            )
    yield _remove_configuration_step(on_node, replica.config.file)
