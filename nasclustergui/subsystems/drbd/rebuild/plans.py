"""The steps that bring a node's resources up again, as a secondary that can only receive data."""

import posixpath
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.config_copy import ConfigFile, write_steps
from nasclustergui.machines.service_catalog import ServiceDefinition, ServiceNodes
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator, require_address
from nasclustergui.subsystems.drbd import commands
from nasclustergui.subsystems.drbd.checks.postconditions import HasHost, IsConnected, ReceivesData
from nasclustergui.subsystems.drbd.checks.preconditions import CannotOverwritePeer
from nasclustergui.subsystems.drbd.config.model import HostConfig, ResourceConfig, VolumeConfig
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk
from nasclustergui.subsystems.drbd.generations import DataRelation, compare_generations
from nasclustergui.subsystems.drbd.model import ConnectionState, DrbdNode, Resource
from nasclustergui.subsystems.drbd.rebuild.disks import DiskChooser
from nasclustergui.subsystems.drbd.rebuild.metadata import DiskMetadata, waiting_generations
from nasclustergui.subsystems.drbd.rebuild.model import DrbdRebuildFacts, LostReplica
from nasclustergui.subsystems.drbd.resources.plans import enable_step, load_module_step
from nasclustergui.subsystems.drbd.steps import DRIVER, ReplicaSteps

_DEFAULT_PORT = 7788
DisksByVolume = Mapping[int, DiskMetadata | NewDisk]


def find_own_section(config: ResourceConfig, target: RebuildTarget) -> HostConfig | None:
    """Return the section for the lost node or, once it has been changed, for the machine."""
    for node in (target.former, target.machine):
        for host in config.hosts:
            if node.hostname in host.names or any(map(node.is_known_as, (host.address, *host.names))):
                return host
    return None


def drbd_rebuild_steps(
    facts: DrbdRebuildFacts, target: RebuildTarget, unread_nodes: Sequence[str] = ()
) -> RebuildSteps:
    """Raises InvalidInput if a volume has no disk, or its peer is not ready."""
    chooser = DiskChooser(facts, target.blank_disks)
    missing = [
        lost for lost in facts.replicas if lost.config.name not in facts.machine.replicas and _is_supported(lost)
    ]
    parts = [
        _restore(facts, target, lost, chooser) if lost in missing else _finish(facts, lost) for lost in facts.replicas
    ]
    return RebuildSteps(
        stage=RebuildStage.STORAGE,
        packages=("drbd-utils",),
        services=tuple(_service_nodes(lost, target) for lost in facts.replicas),
        steps=(*_preparation_steps(facts, missing), *(step for part in parts for step in part.steps)),
        consequences=tuple(consequence for part in parts for consequence in part.consequences),
        left_out=(*_unknown_resources(facts, unread_nodes), *(problem for part in parts for problem in part.left_out)),
        used_disks=tuple(chooser.used_blank_disks),
    )


def _is_supported(lost: LostReplica) -> bool:
    return is_plain_pair(lost.resource, lost.peer.node, lost.config, lost.host)


def is_plain_pair(resource: Resource, node: DrbdNode, config: ResourceConfig, host: HostConfig) -> bool:
    if node.is_version_9 or resource.external_managers or host.stacked_on:
        return False
    is_pair = len(config.hosts) == 2 and len(host.names) == 1 and is_ip_address(host.address)
    return is_pair and all(volume.disk and volume.meta_disk == "internal" for volume in host.volumes)


def _unknown_resources(facts: DrbdRebuildFacts, unread_nodes: Sequence[str]) -> Iterator[Problem]:
    for node in unread_nodes:
        yield rebuild_obstacle(DRIVER, _("The state of DRBD on {node} is unknown.").format(node=node))
    if facts.metadata and not facts.replicas and not facts.machine.replicas:
        text = _("{node} has DRBD disks, but no other node defines a resource for it.")
        yield from left_to_administrator(DRIVER, text.format(node=facts.machine.node.name)).left_out


def resource_ports(config: ResourceConfig) -> ServiceDefinition:
    ports = tuple(map(PortRule, sorted({host.port or _DEFAULT_PORT for host in config.hosts})))
    return ServiceDefinition(key=DRIVER, title="DRBD", packages=(), units=(), peer_ports=ports)


def _service_nodes(lost: LostReplica, target: RebuildTarget) -> ServiceNodes:
    return ServiceNodes(resource_ports(lost.config), (lost.peer.node.name, target.machine.name))


def _preparation_steps(facts: DrbdRebuildFacts, missing: Sequence[LostReplica]) -> Iterator[Step]:
    node = facts.machine.node
    if missing and node.lacks_module:
        raise InvalidInput(_("The kernel of {node} has no DRBD module.").format(node=node.name))
    if missing and not node.module_version:
        yield load_module_step(ReplicaSteps(missing[0].resource, node.name))
    yield from write_steps(
        node.name, _missing_files(facts, [lost for lost in missing if not node.config(lost.config.name)])
    )


def _missing_files(facts: DrbdRebuildFacts, undefined: Sequence[LostReplica]) -> list[ConfigFile]:
    """Return the resources' files, after the first peer's other files unless the machine has resources already."""
    machine = facts.machine.node
    own_paths = {config.file for config in machine.configs}
    files: dict[str, ConfigFile] = {}
    for lost in undefined:
        file = facts.files[lost.peer.node.name][lost.config.file]
        if file.path in own_paths or files.setdefault(file.path, file).text != file.text:
            text = _("{file} defines different resources on different nodes.").format(file=file.path)
            raise InvalidInput(text, hint=_("Put that file on the machine yourself."))
    general: list[ConfigFile] = []
    if undefined and not machine.configs:
        peer = undefined[0].peer.node
        others = [file for file in facts.files[peer.name].values() if file.path not in files]
        resource_paths = {config.file for config in peer.configs}
        general = [file for file in others if file.path not in resource_paths]
        # The file of another resource is needed only if it is included by name.
        texts = "".join(file.text for file in (*general, *files.values()))
        general += (file for file in others if file.path in resource_paths and posixpath.basename(file.path) in texts)
    return [file.owned_by("root", "root") for file in (*general, *files.values())]


def _finish(facts: DrbdRebuildFacts, lost: LostReplica) -> RebuildSteps:
    """Return what remains for a resource that is already up on the machine, or that the administrator must set up."""
    names = {"resource": lost.config.name, "node": facts.machine.node.name}
    replica = facts.machine.replicas.get(lost.config.name)
    if replica is None:
        text = _("{resource} is not a plain pair of DRBD 8.4 with internal metadata and without a cluster manager.")
        return left_to_administrator(DRIVER, text.format(**names))
    if not replica.has_connection or any(volume.has_lost_disk for volume in replica.volumes):
        text = _("{resource} is up on {node}, but lacks its disk or its connection.").format(**names)
        return RebuildSteps(left_out=(rebuild_obstacle(DRIVER, text, _("Repair it on the DRBD page.")),))
    return RebuildSteps(steps=tuple(_boot_steps(facts, lost)))


def _boot_steps(facts: DrbdRebuildFacts, lost: LostReplica) -> Iterator[Step]:
    if lost.peer.starts_at_boot(lost.config.name) and not facts.machine.starts_at_boot(lost.config.name):
        yield enable_step(ReplicaSteps(lost.resource, facts.machine.node.name))


def _restore(facts: DrbdRebuildFacts, target: RebuildTarget, lost: LostReplica, chooser: DiskChooser) -> RebuildSteps:
    on_machine = ReplicaSteps(lost.resource, target.machine.name)
    on_peer = ReplicaSteps(lost.resource, lost.peer.node.name)
    names = {"resource": lost.config.name, "node": on_machine.node, "peer": on_peer.node}
    own_config = facts.machine.node.config(lost.config.name)
    section = (find_own_section(own_config, target) if own_config else None) or lost.host
    generations = waiting_generations(lost.peer_replica)
    if generations.keys() != {volume.number for volume in section.volumes}:
        text = _("{peer} is not waiting for {node} with an up-to-date copy of {resource}.").format(**names)
        if target.is_replacement:  # Afterwards, nothing would tell which section is to become the machine's.
            raise InvalidInput(text, hint=_("Repair it on the DRBD page."))
        return RebuildSteps(left_out=(rebuild_obstacle(DRIVER, text, _("Repair it on the DRBD page.")),))
    volumes = sorted(section.volumes, key=lambda volume: volume.number)
    disks = {
        volume.number: chooser.choose(lost, volume, generations[volume.number], is_resumed=own_config is not None)
        for volume in volumes
    }
    wanted = replace(
        section,
        names=(target.machine.hostname,),
        address=require_address(target, section.address, "DRBD"),
        volumes=tuple(replace(volume, disk=_disk_path(volume, disks[volume.number])) for volume in volumes),
    )
    steps = [
        *_section_steps(on_machine, (own_config or lost.config).file, section, wanted),
        *_peer_steps(on_peer, lost, wanted),
    ]
    if conflict := _find_conflict(lost, disks, on_machine.node):
        advice = _("{resource} is configured but left down. Decide which copy to keep before you bring it up.")
        return RebuildSteps(steps=tuple(steps), left_out=(rebuild_obstacle(DRIVER, conflict, advice.format(**names)),))
    for number, disk in disks.items():
        if isinstance(disk, NewDisk):
            steps.append(disk.create_metadata_step(lost.resource, number))
    steps += (_up_step(on_machine, on_peer.node, wanted), *_boot_steps(facts, lost))
    text = _("Its data is kept, and what it has missed is copied from {peer} in the background.")
    severity = Severity.INFO
    if any(isinstance(disk, NewDisk) for disk in disks.values()):
        text = _("All data is copied from {peer} in the background. Until then, there is only one copy.")
        severity = Severity.WARN
    notice = Consequence(severity, _("{node} becomes a secondary of {resource}").format(**names), text.format(**names))
    return RebuildSteps(steps=tuple(steps), consequences=(notice,))


def _disk_path(volume: VolumeConfig, disk: DiskMetadata | NewDisk) -> str:
    if isinstance(disk, NewDisk):
        return volume.disk if disk.has_path(volume.disk) else disk.stable_path
    return volume.disk if volume.disk in disk.paths else disk.paths[0]


def _section_steps(on_node: ReplicaSteps, file: str, section: HostConfig, wanted: HostConfig) -> Iterator[Step]:
    if (section.names, section.address) != (wanted.names, wanted.address):
        yield on_node.build_step(
            _("Name {host} in {file}").format(host=wanted.label, file=file),
            commands.edit_configuration(
                file, on_node.resource, "set-host", section.label, wanted.label, wanted.endpoint
            ),
            on_node.expect(HasHost, wanted.label, wanted.endpoint),
        )
    for volume in wanted.volumes:
        if volume not in section.volumes:
            yield on_node.set_disk(file, wanted.label, volume.number, volume.disk)


def _find_conflict(lost: LostReplica, disks: DisksByVolume, node: str) -> str:
    """Return why only the administrator can choose the copy, or "". Raises InvalidInput if a promotion settles it."""
    names = {"resource": lost.config.name, "node": node, "peer": lost.peer.node.name}
    generations = waiting_generations(lost.peer_replica)
    for number, disk in disks.items():
        if isinstance(disk, NewDisk):
            continue
        is_safe = disk.is_safe_to_connect(generations[number])
        if not is_safe and compare_generations(disk.generations, generations[number]) is DataRelation.SAME:
            text = _("{node} failed as the primary of {resource}, so its disk would overwrite blocks on {peer}.")
            raise InvalidInput(text.format(**names), hint=_("Promote {resource} on {peer} first.").format(**names))
        if not is_safe or lost.resource.has_differences:
            return _("{disk} on {node} may have data that {peer} lacks.").format(disk=disk.paths[0], **names)
    return ""


def _peer_steps(on_peer: ReplicaSteps, lost: LostReplica, wanted: HostConfig) -> Iterator[Step]:
    """Make the peer wait for the machine. `drbdadm adjust` could apply other pending changes to the only copy."""
    is_standalone = all(peer.connection is ConnectionState.STANDALONE for peer in lost.peer_replica.peers)
    has_new_address = wanted.address != lost.host.address
    if has_new_address and not is_standalone:
        yield on_peer.disconnect()  # drbdadm finds the connection only while the file has its addresses.
    yield from _section_steps(on_peer, lost.config.file, lost.host, wanted)
    if has_new_address or is_standalone:
        yield on_peer.connect()


def _up_step(on_machine: ReplicaSteps, peer: str, section: HostConfig) -> Step:
    resource = on_machine.resource
    step = replace(on_machine.up(), command=commands.up_with_rollback(resource))
    is_safe = CannotOverwritePeer(resource.drbd_name, peer, tuple(volume.disk for volume in section.volumes))
    return with_preconditions(step, is_safe).with_postconditions(
        on_machine.expect(IsConnected, peer_count=1),
        *(on_machine.expect(ReceivesData, volume.number) for volume in section.volumes),
    )
