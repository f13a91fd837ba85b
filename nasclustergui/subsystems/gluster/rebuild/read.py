"""Read the pool and the machine for a rebuild or a replacement."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial
from uuid import uuid4

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.block_devices.bricks import BrickDirectory, read_brick_directories, search_bricks
from nasclustergui.machines.joining.read import resolve_names
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.service_catalog import GLUSTERFS, ServiceNodes
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.gluster.client_access import admit_node_steps, revoke_node_steps
from nasclustergui.subsystems.gluster.guard.lifecycle import read_missing_guard_steps
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.rebuild.checks import BrickIsCurrent
from nasclustergui.subsystems.gluster.rebuild.model import GlusterdIdentity, PeerRebuildFacts
from nasclustergui.subsystems.gluster.rebuild.plans import peer_rebuild_steps
from nasclustergui.subsystems.gluster.snapshots.schedule import read_schedules
from nasclustergui.subsystems.gluster.tls.model import SECURE_ACCESS_FILE
from nasclustergui.subsystems.gluster.tls.node_steps import new_node_steps
from nasclustergui.subsystems.gluster.tls.read import read_tls_survey

_SECOND_READING_DELAY = 2.0  # seconds
_LIST_OCCUPIED = 'for path do [ -z "$(ls -A -- "$path" 2>/dev/null)" ] || echo "$path"; done'


def read_peer_steps(manager: GlusterManager, cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    identities = gather_or_raise({name: partial(read_identity, cluster.nodes[name]) for name in target.addresses}, job)
    machine = identities.pop(target.machine.name)
    witness = max(identities, key=lambda name: (len(identities[name].peers), len(identities[name].volume_ids)))
    if not identities[witness].peers and not identities[witness].volume_ids:
        if machine.volume_ids or _is_edge(cluster, target):
            return RebuildSteps()
        title = _("No other node knows the GlusterFS pool.")
        return RebuildSteps(left_out=(rebuild_obstacle("gluster", title, _("Restore the cluster from its backup.")),))
    manager.pool.client.prefer_node(witness)
    state = manager.read_for_planning(job)
    if any(brick.missing_changes for volume in state.volumes if volume.disperse for brick in volume.bricks):
        # Only an earlier reading tells outdated fragments from those that a client is writing.
        job.sleep(_SECOND_READING_DELAY)
        state = manager.read_for_planning(job)
    connected = {peer.uuid for peer in state.peers if peer.state is PeerState.CONNECTED}
    if identities[witness].uuid not in {peer.uuid for peer in state.peers} or connected == {machine.uuid}:
        raise InvalidInput(_("glusterd does not respond on the other nodes."), hint=_("Start it there first."))
    former = _find_former_peer(cluster, target, state, witness, job)
    if machine.uuid and any(identity.uuid == machine.uuid for identity in identities.values()):
        machine = replace(machine, uuid="")  # It is a clone of a survivor.
    is_peer = any(peer.uuid == machine.uuid for peer in state.peers)
    if former is None and not is_peer:
        servers = ServiceNodes(GLUSTERFS, tuple(name for name in identities if identities[name].uuid in connected))
        steps = RebuildSteps(packages=("glusterfs-client",), services=(servers,))
        if target.is_replacement:
            addresses = target.machine.addresses
            revocation = revoke_node_steps(state, target.former.addresses, admitted=addresses)
            steps = replace(steps, steps=(*admit_node_steps(state, addresses), *revocation))
    else:
        members = {name: identity for name, identity in identities.items() if identity.uuid in connected}
        survey = cluster.nodes_manager.survey_disks(target.machine.name, job)
        uuid = machine.uuid if is_peer else str(uuid4())
        if former and not target.is_replacement:
            uuid = former.uuid
        schedules = read_schedules(manager.pool, list(members), job)
        facts = PeerRebuildFacts(
            target,
            state,
            former=former,
            machine=machine,
            uuid=uuid,
            members=members,
            survey=survey,
            schedules=schedules,
        )
        facts = _with_bricks(facts, cluster, job)
        steps = peer_rebuild_steps(replace(facts, outdated_paths=frozenset(_find_outdated_paths(facts, manager, job))))
        steps = replace(steps, member_id=uuid)
        if not steps.is_preliminary and (guard_steps := read_missing_guard_steps(cluster.nodes, facts.node, job)):
            steps = replace(steps, stage=RebuildStage.STORAGE, steps=(*steps.steps, *guard_steps))
    if SECURE_ACCESS_FILE in identities[witness].tls_files and not steps.is_preliminary:
        tls = read_tls_survey({name: cluster.nodes[name] for name in target.addresses}, cluster.profile, job)
        if tls_steps := tuple(new_node_steps(tls, target.machine.name)):
            steps = replace(steps, stage=RebuildStage.STORAGE, steps=(*tls_steps, *steps.steps))
    return replace(steps, left_out=(*steps.left_out, *_thin_arbiter_problems(state, target)))


def read_identity(node: Node, job: Job) -> GlusterdIdentity:
    command = shell(load_compact_script("gluster", "served_paths.sh", "identity.sh")).as_side_effect_free()
    tags = require_tagged_lines(node.name, node.run(command, job))
    peers = (line.partition(" ") for line in tags.get("peer", ()))
    bricks = (line.partition(" ") for line in tags.get("brick", ()))
    return GlusterdIdentity(
        uuid=tags.get("uuid", [""])[0],
        op_version=tags.get("op-version", [""])[0],
        is_running="running" in tags,
        peers={uuid: tuple(names.split()) for uuid, _space, names in peers},
        volume_ids=frozenset(tags.get("volume", ())),
        relative_paths={name: path for name, _space, path in bricks},
        tls_files=frozenset(tags.get("tls", ())),
        served_paths=frozenset(tags.get("served", ())),
        is_geo_replicating="geo-replicating" in tags,
    )


def _is_edge(cluster: Cluster, target: RebuildTarget) -> bool:
    return require_node(cluster.profile, target.former.name).role == NodeRole.COMPUTE_ONLY


def _find_former_peer(
    cluster: Cluster, target: RebuildTarget, state: GlusterState, witness: str, job: Job
) -> Peer | None:
    """Find the peer by its names and their addresses. Raises InvalidInput if it cannot be told whether there is one."""
    names = [name for peer in state.peers for name in peer.hostnames if not is_ip_address(name)]
    resolved = resolve_names(cluster.nodes[witness], names, job)
    for peer in state.peers:
        hosts = (host for name in peer.hostnames for host in (name, *resolved.get(name, ())))
        if any(map(target.former.is_known_as, hosts)):
            return peer
    # In a separate storage network, nothing but the lost machine knew which address was its own.
    unclaimed = [peer for peer in state.peers if not peer.node and peer.state is not PeerState.CONNECTED]
    if not unclaimed or _is_edge(cluster, target):
        return None
    if target.is_replacement and len(unclaimed) == 1:
        return unclaimed[0]
    text = _("It is not clear whether {node} is one of these peers: {peers}.")
    hint = _("Give the machine all of its former addresses, and bring the other peers online.")
    raise InvalidInput(
        text.format(node=target.former.name, peers=", ".join(peer.name for peer in unclaimed)), hint=hint
    )


def _with_bricks(facts: PeerRebuildFacts, cluster: Cluster, job: Job) -> PeerRebuildFacts:
    job.report_progress(_("Looking for the bricks…"))
    node = cluster.nodes[facts.node]
    paths = [slot.brick.path for slot in facts.slots]
    tasks = {name: partial(_read_references, facts, cluster.nodes[name]) for name in facts.members}
    return replace(
        facts,
        search=search_bricks(node, job),
        in_place=read_brick_directories(node, paths, job),
        occupied_paths=frozenset(run_checked(node, shell(_LIST_OCCUPIED, *paths), job).stdout.splitlines()),
        references={name: brick for bricks in gather_or_raise(tasks, job).values() for name, brick in bricks.items()},
    )


def _find_outdated_paths(facts: PeerRebuildFacts, manager: GlusterManager, job: Job) -> Iterator[str]:
    for slot in facts.slots:
        is_mounted_and_idle = slot.brick.path in facts.in_place and slot.brick.path not in facts.machine.served_paths
        check = BrickIsCurrent.for_slot(facts, slot)
        if is_mounted_and_idle and check and not check.holds(manager.pool, job):
            yield slot.brick.path


def _read_references(facts: PeerRebuildFacts, node: Node, job: Job) -> Mapping[str, BrickDirectory]:
    """Describe a survivor's bricks in the volumes that the machine is part of."""
    uuid = facts.members[node.name].uuid
    names = {brick.path: brick.name for slot in facts.slots for brick in slot.volume.bricks if brick.host_uuid == uuid}
    return {names[path]: found for path, found in read_brick_directories(node, list(names), job).items()}


def _thin_arbiter_problems(state: GlusterState, target: RebuildTarget) -> Iterator[Problem]:
    for volume in state.volumes:
        if volume.thin_arbiter_node == target.former.name and not volume.thin_arbiter_online:
            title = _("The node was the thin arbiter of {volume}.").format(volume=volume.name)
            yield rebuild_obstacle("gluster", title, _("Set it up again."))
