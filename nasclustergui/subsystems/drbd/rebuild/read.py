"""Read the resources that the survivors share with the lost node, and the metadata on the machine's disks."""

from collections.abc import Iterator, Mapping
from functools import partial

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.machines.config_copy import read_files
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget
from nasclustergui.subsystems.drbd.merge import build_state
from nasclustergui.subsystems.drbd.parse import NodeSnapshot
from nasclustergui.subsystems.drbd.read import read_snapshot
from nasclustergui.subsystems.drbd.rebuild.metadata import read_metadata
from nasclustergui.subsystems.drbd.rebuild.model import DrbdRebuildFacts, LostReplica
from nasclustergui.subsystems.drbd.rebuild.plans import drbd_rebuild_steps, find_own_section


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    listed = cluster.profile.drbd.nodes
    if target.former.name not in listed:
        return RebuildSteps()
    machine = cluster.nodes[target.machine.name]
    names = [machine.name, *(name for name in target.survivor_names if name in listed)]
    peers = gather_or_raise({name: partial(read_snapshot, cluster.nodes[name]) for name in names}, job)
    own_snapshot = peers.pop(machine.name)
    for name, peer in peers.items():
        if peer.node.config_errors:
            text = _("Correct the configuration on {node} first.").format(node=name)
            raise InvalidInput(text, hint=str(peer.node.config_errors[0]))
    replicas = tuple(find_lost_replicas(peers, target))
    sources = {lost.peer.node.name: lost.peer.config_files for lost in replicas}
    configs = (*(lost.config for lost in replicas), *own_snapshot.node.configs)
    paths = {volume.disk for config in configs for host in config.hosts for volume in host.volumes if volume.disk}
    facts = DrbdRebuildFacts(
        machine=own_snapshot,
        replicas=replicas,
        files={name: read_files(cluster.nodes[name], files, job) for name, files in sources.items()},
        metadata=read_metadata(machine, sorted(paths), job),
        survey=read_disk_survey(machine, job) if target.blank_disks else DiskSurvey(machine.name),
    )
    return drbd_rebuild_steps(facts, target, unread_nodes=[name for name in target.unreachable if name in listed])


def find_lost_replicas(peers: Mapping[str, NodeSnapshot], target: RebuildTarget) -> Iterator[LostReplica]:
    for resource in build_state(list(peers.values())).resources:
        for replica in resource.replicas:
            if replica.config and (host := find_own_section(replica.config, target)):
                yield LostReplica(resource, peers[replica.node], replica.config, host)
                break
