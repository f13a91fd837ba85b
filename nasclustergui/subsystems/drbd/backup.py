"""Save DRBD's resources, and bring them up on their own disks. DRBD's handshake decides which copy is newer."""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import combinations, product
from typing import NamedTuple

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.machines.fstab_steps import restore_fstab_step
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreProgress, RestoreSteps, RestoreTarget, ServiceFacts
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.drbd import commands
from nasclustergui.subsystems.drbd.checks.postconditions import IsConnected
from nasclustergui.subsystems.drbd.config.model import HostConfig, VolumeConfig
from nasclustergui.subsystems.drbd.generations import DataRelation, compare_generations
from nasclustergui.subsystems.drbd.merge import build_state
from nasclustergui.subsystems.drbd.model import DrbdNode, DrbdState, Resource
from nasclustergui.subsystems.drbd.read import read_snapshot
from nasclustergui.subsystems.drbd.rebuild.metadata import DiskMetadata, read_metadata
from nasclustergui.subsystems.drbd.rebuild.plans import is_plain_pair, resource_ports
from nasclustergui.subsystems.drbd.resources.plans import enable_step, load_module_step
from nasclustergui.subsystems.drbd.steps import ReplicaSteps, ordered_mounts

_FACTS = r"""awk '$1 ~ /^\/dev\/drbd/ { print "@fstab", $0 }' /etc/fstab"""


class LocatedVolume(NamedTuple):
    node: str
    host: HostConfig
    config: VolumeConfig
    disk: DiskMetadata


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="drbd",
        title="DRBD",
        stage=RebuildStage.STORAGE,
        paths=("/etc/drbd.conf", "/etc/drbd.d"),
        packages=("drbd-utils",),
        in_use_test=r"grep -qs '^\s*resource' /etc/drbd.conf /etc/drbd.d/*.res",
        facts_script=_FACTS,
        is_required=True,
        read_facts=_read_node,
        read_data=_read_state,
        read_steps=_read_restore_steps,
    )


def backup_items(state: DrbdState) -> Iterator[str]:
    return (f"DRBD {resource.name}" for resource in state.resources)


def _read_node(cluster: Cluster, name: str, job: Job) -> ServiceFacts:
    """Note each disk's device UUID. Unlike its path and its generation UUIDs, that lasts as long as the metadata."""
    if name not in cluster.profile.drbd.nodes:
        return {}
    snapshot = read_snapshot(cluster.nodes[name], job)
    disks = _read_disks(cluster.nodes[name], snapshot.node, job)
    return {
        "path": snapshot.config_files,
        **{f"disk {path}": (disk.device_uuid,) for disk in disks for path in disk.paths},
    }


def _read_disks(node: Node, saved: DrbdNode, job: Job) -> tuple[DiskMetadata, ...]:
    paths = {volume.disk for config in saved.configs for host in config.hosts for volume in host.volumes if volume.disk}
    return read_metadata(node, sorted(paths), job)


def _read_state(cluster: Cluster, job: Job) -> dict[str, str]:
    tasks = {name: partial(read_snapshot, cluster.nodes[name]) for name in cluster.profile.drbd.nodes}
    return {"state.json": json.dumps(to_json_data(build_state(list(gather_or_raise(tasks, job).values()))))}


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    if not target.data:
        return RestoreSteps.left_to_administrator(_("The backup lacks {name}.").format(name="state.json"))
    state: DrbdState = from_json_data(DrbdState, json.loads(target.data["state.json"]))
    tasks = {
        node.name: partial(_read_disks, cluster.nodes[node.name], node)
        for node in state.nodes
        if node.name in target.saved
    }
    return restore_steps(state, target, gather_or_raise(tasks, job))


def restore_steps(state: DrbdState, target: RestoreTarget, disks: Mapping[str, Sequence[DiskMetadata]]) -> RestoreSteps:
    """A resource that cannot be restored safely is configured but left down. Raises InvalidInput for a missing disk."""
    steps: list[Step] = []
    left_out = []
    for resource in state.resources:
        if reason := _find_obstacle(state, resource, target):
            left_out.append(join_sentences(reason, _("Check the disks that it names before you bring it up.")))
            continue
        volumes = list(_locate_volumes(resource, target, disks))
        steps += _disk_path_steps(resource, volumes, target.progress)
        if _have_diverged(volumes):
            text = _("{resource} is configured but left down. Decide which copy to keep before you bring it up.")
            left_out.append(text.format(resource=resource.name))
        elif resource.up_replicas:
            steps += _start_steps(resource)
            mounts = (mount for replica in resource.primaries for mount in replica.mounts if mount.is_bind_mount)
            left_out += (
                _("{service} cannot be restored automatically.").format(service=mount.path) for mount in mounts
            )
    if not left_out:  # The entry of a device that stays down would stop the next boot.
        steps += (
            restore_fstab_step(node, line)
            for node, saved in target.saved.items()
            for line in saved.facts.get("fstab", ())
        )
    elif any("fstab" in saved.facts for saved in target.saved.values()):
        left_out.append(_("The entries for DRBD devices in /etc/fstab are not restored."))
    ports = (resource_ports(resource.config) for resource in state.resources if resource.config)
    return RestoreSteps(recovery=tuple(steps), ports=tuple(ports), left_out=tuple(left_out))


def _find_obstacle(state: DrbdState, resource: Resource, target: RestoreTarget) -> str:
    for replica in resource.replicas:
        config, host = replica.config, replica.host_config
        if not (config and host and is_plain_pair(resource, state.node(replica.node), config, host)):
            text = _("{resource} is not a plain pair of DRBD 8.4 with internal metadata and without a cluster manager.")
            return text.format(resource=resource.name)
    if len(target.saved.keys() & resource.nodes) < 2:
        return _("A node that is not restored may have newer data of {resource}.").format(resource=resource.name)
    return ""


def _locate_volumes(
    resource: Resource, target: RestoreTarget, disks: Mapping[str, Sequence[DiskMetadata]]
) -> Iterator[LocatedVolume]:
    hosts = {replica.node: replica.host_config for replica in resource.replicas if replica.host_config}
    for node, host in hosts.items():
        target.require_address(node, host.address)
        for volume in host.volumes:
            names = {"node": node, "resource": f"{resource.name}/{volume.number}"}
            found = [disk for disk in disks[node] if disk.device_uuid == target.saved[node].fact(f"disk {volume.disk}")]
            found = [disk for disk in found if volume.disk in disk.paths] or found
            if len(found) > 1:
                text = _("Several disks of {node} hold {resource}: {disks}.")
                raise InvalidInput(text.format(disks=", ".join(disk.paths[0] for disk in found), **names))
            if not found:
                hint = _(
                    "Attach its disk and activate any LVM or RAID below it, or remove DRBD from the cluster settings."
                )
                raise InvalidInput(_("No disk of {node} holds {resource}.").format(**names), hint=hint)
            yield LocatedVolume(node, host, volume, found[0])


def _have_diverged(volumes: Sequence[LocatedVolume]) -> bool:
    return any(
        compare_generations(own.disk.generations, peer.disk.generations)
        in (DataRelation.DIVERGED, DataRelation.UNRELATED)
        for own, peer in combinations(volumes, 2)
        if own.config.number == peer.config.number
    )


def _disk_path_steps(resource: Resource, volumes: Sequence[LocatedVolume], progress: RestoreProgress) -> Iterator[Step]:
    """A new system may name the disks differently."""
    for volume, replica in product(volumes, resource.replicas):
        if replica.config and volume.config.disk not in volume.disk.paths:
            number = volume.config.number
            step = ReplicaSteps(resource, replica.node).set_disk(
                replica.config.file, volume.host.label, number, volume.disk.paths[0]
            )
            yield from _once(f"drbd-disk-{resource.drbd_name}-{volume.node}-{number}", step, progress)


def _start_steps(resource: Resource) -> Iterator[Step]:
    """The former primary is promoted only when connected, so that it serves the newest data even if it is behind."""
    sides = [ReplicaSteps(resource, node) for node in resource.nodes]
    bring_up = commands.drbdadm(resource, "adjust")  # Unlike "up", it can be repeated.
    for side in sides:
        yield load_module_step(side)
        yield replace(side.up(), command=bring_up)
    for side in sides:
        title = _("Wait for the peer of {resource}").format(resource=resource.name)
        yield side.build_step(title, Command(("true",)), side.expect(IsConnected, peer_count=1))
        if resource.replica(side.node).starts_at_boot:
            yield enable_step(side)
    for replica in resource.primaries:
        side = ReplicaSteps(resource, replica.node)
        yield side.promote()
        yield from (side.mount(volume, mount) for volume, mount in ordered_mounts(replica) if not mount.is_bind_mount)


def _once(record: str, step: Step, progress: RestoreProgress) -> Iterator[Step]:
    for recorded in progress.once(record, step.title, step.node, step.command):
        yield replace(step, command=recorded.command)
