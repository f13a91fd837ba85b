"""Read the facts for draining or removing a node, whether it is running or dead. Runs in worker threads."""

import platform
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.membership.join.preflight import inspect_node, inspection_failure, require_profile_node
from nasclustergui.cluster.membership.leave.bricks import candidate_paths, destinations_for, eligible_disks
from nasclustergui.cluster.membership.leave.model import BrickDestination, DrainFacts, HostedBrick, NodeRemovalFacts
from nasclustergui.cluster.membership.leave.succession import read_succession
from nasclustergui.cluster.membership.lifecycle_steps import read_drain_renewal_steps, read_lifecycle_steps
from nasclustergui.cluster.power.ups.desired import ups_leave_steps
from nasclustergui.core.command import Command
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput, NasError, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind, require_cluster_store_kind
from nasclustergui.keyvalue.nodes.drain import DrainKeyState, read_drain
from nasclustergui.local.audit import local_user_name
from nasclustergui.machines.ups import read_nut_states
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystem.lifecycle import LifecycleSteps, concatenate_steps
from nasclustergui.subsystems.etcd import registration as etcd_registration
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.node_roles.read import read_demotion_candidate
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies, read_pending_heals
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState
from nasclustergui.subsystems.gluster.disk_replacement.read import diagnose_brick, inspect_destination
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_paths
from nasclustergui.subsystems.gluster.geo_replication.brick_changes import has_started_session
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, PeerState, Volume
from nasclustergui.subsystems.gluster.snapshots.read import read_inventory
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

LIST_MOUNTS = Command(("sh", "-c", "grep ' fuse.glusterfs ' /proc/mounts || true"), timeout=8.0)

InspectedPaths = Mapping[tuple[str, str], BrickStorageState]


def current_user() -> str:
    """Return the current administrator as recorded in the store, such as "anna@desk"."""
    return f"{local_user_name()}@{platform.node().partition('.')[0]}"


def read_drain_facts(session: Session, node: str, job: Job, event: LifecycleEvent = LifecycleEvent.DRAIN) -> DrainFacts:
    """Read the facts for a "drain" or "undrain" of the node.

    Raises InvalidInput, or StoreError if the store is unavailable.
    """
    require_profile_node(session, node)
    store = require_cluster_store_kind(session.profile)
    session.nodes.connect_all()
    tasks: dict[str, Callable[[Job], Any]] = {
        store: session.managers()[store].read,
        "drain": lambda inner: read_drain(session.key_value_store(), node, inner),
        "gluster": partial(_read_pool, session),
    }
    if session.has_subsystem(ETCD):  # its leadership moves even if the drain is recorded in Consul
        tasks[StoreKind.ETCD] = session.require_manager(ETCD).read
    for name in session.nodes:
        if name != node:
            tasks[f"mounts {name}"] = partial(session.nodes[name].run, LIST_MOUNTS)
    answers = gather_outcomes(tasks, job)
    results = _required_results(answers, (store, "drain"))
    if not results[store].has_leader:
        raise StoreError(
            _("{store} has no leader, so nothing can be written to it.").format(store=store.label),
            hint=_("Bring the missing members back online first."),
        )
    gluster = answers["gluster"] if isinstance(answers["gluster"], GlusterState) else None
    hosts = _host_names(session, node, gluster)
    mounted = (
        name
        for name in session.nodes
        if not isinstance(answer := answers.get(f"mounts {name}"), NasError | None)
        and _is_mounted_from(answer.stdout, hosts)
    )
    if event is LifecycleEvent.DRAIN and results["drain"].drain is not None:
        lifecycle_steps = read_drain_renewal_steps(session, node, job)
    else:
        lifecycle_steps = read_lifecycle_steps(session, node, event, job, results[store].node_records.drains)
    return DrainFacts(
        node=node,
        etcd=etcd if isinstance(etcd := answers.get(StoreKind.ETCD), EtcdState) else None,
        store=store,
        has_gluster=session.has_subsystem(GLUSTER),
        drain_record=results["drain"],
        gluster=gluster,
        mounting_nodes=tuple(mounted),
        lifecycle_steps=lifecycle_steps,
    )


def _read_pool(session: Session, job: Job) -> GlusterState:
    """Read the pool, which is empty in a cluster without GlusterFS."""
    return (
        session.require_manager(GLUSTER).pool.read_full_state(job) if session.has_subsystem(GLUSTER) else GlusterState()
    )


def _required_results(answers: Mapping[str, Any], needed: Iterable[str]) -> dict[str, Any]:
    """Return the `needed` answers, or raise the NasError of the first one that failed."""
    for name in needed:
        if isinstance(answers[name], NasError):
            raise answers[name]
    return {name: answers[name] for name in needed}


def _host_names(session: Session, node: str, gluster: GlusterState | None) -> frozenset[str]:
    peer = next((peer for peer in gluster.peers if peer.node == node), None) if gluster is not None else None
    return frozenset((node, session.nodes[node].host, *(peer.hostnames if peer else ())))


def _is_mounted_from(mounts: str, hosts: frozenset[str]) -> bool:
    """Return whether a volume is mounted from one of `hosts`, as in "node5:/data /mnt fuse.glusterfs …"."""
    return any(line.partition(":")[0] in hosts for line in mounts.splitlines())


def read_leave_steps(session: Session, node: str, job: Job) -> LifecycleSteps:
    from nasclustergui.cluster.membership.leave import failover_pool  # Slow to import

    ups = ups_leave_steps(read_nut_states([session.nodes[name] for name in session.nodes], job), node)
    subsystems = read_lifecycle_steps(session, node, LifecycleEvent.LEAVE, job)
    pool = failover_pool.read_pool_steps(session, node, job) if subsystems.data_steps else LifecycleSteps()
    return concatenate_steps([pool, subsystems, ups])


def read_removal_facts(session: Session, node: str, job: Job) -> NodeRemovalFacts:
    """Read the facts for removing the node. Raises InvalidInput, or NasError if a service cannot be read."""
    require_profile_node(session, node)
    session.nodes.connect_all()
    tasks: dict[str, Callable[[Job], Any]] = {
        "inspection": partial(inspect_node, session, node),
        "gluster": partial(_read_pool, session),
        "disks": session.connect_and_read_disks,
        "lifecycle": partial(read_leave_steps, session, node),
    }
    if session.has_subsystem(ETCD):
        tasks["demotion"] = lambda inner: read_demotion_candidate(session.require_manager(ETCD).store(), node, inner)
        tasks["users"] = lambda inner: (
            etcd_registration.read_users_and_roles(session.require_manager(ETCD).store(), inner) or ((), ())
        )
    if cluster_store_kind(session.profile):
        tasks["drain"] = lambda inner: read_drain(session.key_value_store(), node, inner)
    job.report_progress(_("Checking the services and the nodes"))
    answers = gather_outcomes(tasks, job)
    results = _required_results(answers, [name for name in tasks if name != "disks"])
    report = results["inspection"]
    demotion = results.get("demotion")
    # The facts about Consul and about etcd both include the state of that store.
    store_facts = report.facts.consul_store_facts or demotion
    drains = store_facts.state.node_records.drains if store_facts is not None else {}
    state = _through_other_node(results["gluster"], node)
    disks = answers["disks"] if isinstance(answers["disks"], tuple) else ()
    known = ClusterState(session.profile, states_by_subsystem={GLUSTER.id: state})
    eligible = eligible_disks(known.annotate_disks_with_volumes(disks), node, state, drains)
    login_error = inspection_failure(report).text if report.facts.machine is None and report.findings else ""
    key = results.get("drain") or DrainKeyState()
    # the result of "users" is the pair (user names, role names)
    own_user = etcd_registration.heartbeat_user(node) in results.get("users", ((), ()))[0]
    facts = NodeRemovalFacts(
        join_facts=report.facts,
        gluster=state,
        login_error=login_error,
        etcd_demotion=demotion,
        bricks=(),
        drain_record=key,
        drains=drains,
        user=current_user(),
        has_dedicated_etcd_user=own_user,
        lifecycle_steps=results["lifecycle"],
    )
    if not facts.lifecycle_steps.blockers:
        facts = _with_last_steps(session, facts, job)
    bricks = _read_hosted_bricks(session, facts, eligible, job)
    if any(hosted.volume.snapshot_count for hosted in bricks):
        facts = replace(facts, snapshots=read_inventory(session.require_manager(GLUSTER).pool, job))
    return replace(facts, bricks=bricks)


def _with_last_steps(session: Session, facts: NodeRemovalFacts, job: Job) -> NodeRemovalFacts:
    """Add the successor in etcd, and the reversal of the setup."""
    from nasclustergui.cluster.membership.leave.setup_traces import read_setup_reversal  # Imports the setup.

    succession = read_succession(session, facts.etcd_demotion, facts.drains, job) if facts.etcd_demotion else None
    reversal = read_setup_reversal(session, facts.node, succession.firewall_rules if succession else {}, job)
    return replace(facts, succession=succession, lifecycle_steps=concatenate_steps([facts.lifecycle_steps, reversal]))


def _through_other_node(state: GlusterState, node: str) -> GlusterState:
    """Return the pool state set up to run commands on a node other than the one being removed."""
    others = [
        peer.node for peer in state.peers if peer.node and peer.node != node and peer.state is PeerState.CONNECTED
    ]
    if state.queried_node != node or not others:
        return state
    return replace(state, queried_node=others[0])


def _read_hosted_bricks(
    session: Session, facts: NodeRemovalFacts, disks: tuple[Disk, ...], job: Job
) -> tuple[HostedBrick, ...]:
    own_bricks = [
        (volume, brick) for volume in facts.gluster.volumes for brick in volume.bricks if _is_on_node(facts, brick)
    ]
    if not own_bricks:
        return ()
    job.report_progress(_("Checking the bricks and their possible destinations"))
    is_reachable = facts.join_facts.machine is not None  # do not wait for an unreachable node a second time
    paths_by_node: dict[str, list[str]] = (
        {facts.node: [brick.path for _volume, brick in own_bricks]} if is_reachable else {}
    )
    by_name = {volume.name: volume for volume, _brick in own_bricks}
    for disk in disks:
        paths_by_node.setdefault(disk.node, []).extend(path for name in by_name for path in candidate_paths(disk, name))
    pool = session.require_manager(GLUSTER).pool
    inspected = inspect_paths(pool, paths_by_node, job)
    pending = {name: read_pending_heals(pool, volume, job) for name, volume in by_name.items()}
    replicating = {name for name, volume in by_name.items() if has_started_session(pool, volume, job)}
    return tuple(
        _hosted_brick(
            facts,
            volume,
            brick,
            disks,
            inspected=inspected,
            pending=pending[volume.name],
            is_geo_replicating=volume.name in replicating,
        )
        for volume, brick in own_bricks
    )


def _hosted_brick(
    facts: NodeRemovalFacts,
    volume: Volume,
    brick: Brick,
    disks: tuple[Disk, ...],
    inspected: InspectedPaths,
    pending: Mapping[str, Any],
    is_geo_replicating: bool,
) -> HostedBrick:
    unknown = BrickStorageState(
        facts.node, brick.path, inspection_error=facts.login_error or _("The node is not responding.")
    )
    storage = inspected.get((facts.node, brick.path), unknown)
    only_copies = only_good_copies(volume, [brick.name], pending)
    destinations = destinations_for(volume, brick, disks, facts.gluster, inspected_storage=inspected)
    return HostedBrick(
        volume=volume,
        brick=brick,
        diagnosis=replace(diagnose_brick(facts.gluster, volume, brick, storage), is_geo_replicating=is_geo_replicating),
        only_good_copy=only_copies[0] if only_copies else None,
        destinations=destinations,
    )


def _is_on_node(facts: NodeRemovalFacts, brick: Brick) -> bool:
    peer = facts.gluster_peer
    if peer is not None and brick.host_uuid:
        return brick.host_uuid == peer.uuid
    return (brick.node or brick.host) == facts.node


def read_destinations(session: Session, facts: NodeRemovalFacts, names: list[str], job: Job) -> list[BrickDestination]:
    """Inspect destinations given as "node1:/bricks/d2/data". Raises InvalidInput or NasError."""
    destinations = []
    for name in names:
        spec, storage = inspect_destination(session.require_manager(GLUSTER).pool, facts.gluster, name, job)
        if spec.node_or_host == facts.node:
            text = _("{brick} is on {node} itself.").format(brick=name, node=facts.node)
            raise InvalidInput(text, field="to", hint=_("Specify a disk on another node."))
        if spec.node_or_host in facts.drains:
            text = _("{node} is drained, so nothing new can be placed on it.").format(node=spec.node_or_host)
            raise InvalidInput(text, field="to", hint=_("Undrain that node first, or specify a disk on another node."))
        destinations.append(BrickDestination(spec, storage))
    return destinations
