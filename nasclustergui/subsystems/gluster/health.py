"""Detect the problems of the pool and its volumes."""

from dataclasses import replace

from nasclustergui.core.disks import MOUNTED_BY_GLUSTERD
from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.attributes.health import differing_attributes_problem
from nasclustergui.subsystems.gluster.bitrot.health import corruption_problem
from nasclustergui.subsystems.gluster.boot_guard.health import snapshot_store_problems
from nasclustergui.subsystems.gluster.brick_health import (
    brick_problems,
    reconnection_advice,
    rejected_peers_with_unknown_bricks,
    status_read_problems,
    unknown_brick_problems,
    volume_problem,
)
from nasclustergui.subsystems.gluster.client_health import client_problems
from nasclustergui.subsystems.gluster.daemon_health import (
    blocked_port_problems,
    cli_problems,
    heal_daemon_problems,
    peer_connection_problems,
)
from nasclustergui.subsystems.gluster.guard.health import guard_problems, suspicion_problem
from nasclustergui.subsystems.gluster.model import (
    MAX_DATA_BRICKS,
    REPLICATED_TYPES,
    GlusterState,
    Peer,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
)
from nasclustergui.subsystems.gluster.options.health import write_restriction_notices
from nasclustergui.subsystems.gluster.quota.health import blocked_heals_problem, quota_problems
from nasclustergui.subsystems.gluster.rebalance.health import hidden_files_notice
from nasclustergui.subsystems.gluster.replicas.health import verification_problems
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_advice
from nasclustergui.subsystems.gluster.snapshot_devices import is_snapshot_device
from nasclustergui.subsystems.gluster.snapshots.health import schedule_problems, unread_schedule_problems
from nasclustergui.subsystems.gluster.space_health import space_problem
from nasclustergui.subsystems.gluster.thin_pools.health import thin_pool_problems
from nasclustergui.subsystems.gluster.tls.health import tls_problems
from nasclustergui.subsystems.gluster.versions import format_versions, group_by_version, major_versions, upgrade_advice


def find_problems(state: GlusterState) -> tuple[Problem, ...]:
    """Return all problems, most severe first. A volume that was stopped on purpose is not a problem."""
    detected: list[Problem] = [problem for peer in state.peers if (problem := _peer_problem(peer, state)) is not None]
    for volume in state.volumes:
        if volume.status is VolumeStatus.STARTED:
            detected += _oversized_set_problems(volume)
            offline_brick_problems = brick_problems(volume, state)
            candidates = (
                _with_heal_causes(_heal_problem(volume, state), offline_brick_problems),
                *(task_problem(volume, task) for task in volume.tasks),
                hidden_files_notice(volume),
                differing_attributes_problem(volume),
                blocked_heals_problem(volume, state),
                space_problem(volume),
                corruption_problem(volume),
                *verification_problems(volume),
                suspicion_problem(volume),
                _thin_arbiter_problem(volume),
                _mounted_snapshot_problem(volume),
            )
            detected += offline_brick_problems
            detected += [problem for problem in candidates if problem is not None]
            detected += unknown_brick_problems(volume, state)
            detected += client_problems(volume)
            detected += quota_problems(volume)
            detected += schedule_problems(volume)
            detected += write_restriction_notices(volume)
    detected += thin_pool_problems(state)
    detected += guard_problems(state)
    detected += tls_problems(state)
    detected += unread_schedule_problems(state)
    detected += snapshot_store_problems(state)
    detected += peer_connection_problems(state)
    detected += cli_problems(state)
    detected += heal_daemon_problems(state)
    detected += blocked_port_problems(state)
    detected += _no_pool_problems(state)
    detected += _version_problems(state)
    detected += status_read_problems(state)
    return sort_by_severity(detected)


def _peer_problem(peer: Peer, state: GlusterState) -> Problem | None:
    name = peer.name
    advice: tuple[str, ...] = ()
    severity = Severity.WARN
    label = _("Show peer")
    hidden_if_unreachable = name  # the problem is not shown separately while this node is unreachable
    match peer.state:
        case PeerState.CONNECTED:
            return None
        case PeerState.REJECTED:
            title = _("Peer {node} is rejected by the pool")
            text = _("This peer's configuration differs from that of the other peers, so changes do not reach it.")
            advice = (
                _("Check which settings differ from those of the other peers."),
                _("Repair the peer. It will adopt the configuration that most peers have."),
            )
            label = _("Repair peer…")
        case PeerState.DISCONNECTED:
            title = _("Peer {node} is disconnected")
            text = _disconnected_text(peer, state)
            advice = reconnection_advice([name], state)
        case PeerState.JOINING:
            severity = Severity.BUSY
            title = _("Peer {node} is joining the pool")
            text = _("This takes a few seconds. If it persists, restart glusterd on the peer.")
        case PeerState.LEAVING:
            severity = Severity.BUSY
            title = _("Peer {node} is leaving the pool")
            text = _("This takes a few seconds.")
            hidden_if_unreachable = ""
        case PeerState.HALF_ACCEPTED:
            title = _("Peer {node} and the pool have not accepted each other")
            hidden_if_unreachable = ""
            text, advice = _explain_half_accepted(peer, state)
    action = Action("gluster.peers", name, label)
    problem = Problem(
        key=f"gluster/peer/{name}",
        severity=severity,
        title=title.format(node=name),
        text=text,
        advice=advice,
        action=action,
        subject=name,
        hidden_by_outage_of=hidden_if_unreachable,
        resolution=Resolution.MANUAL if peer.state is PeerState.REJECTED else Resolution.UNCERTAIN,
    )
    return _with_unknown_bricks(problem, peer, state) if peer.state is PeerState.REJECTED else problem


def _with_unknown_bricks(problem: Problem, peer: Peer, state: GlusterState) -> Problem:
    """Rank a rejected peer above the unknown brick status that it causes, so that the headline names the cause."""
    volumes = [
        volume
        for volume in state.volumes
        if volume.status is VolumeStatus.STARTED and peer in rejected_peers_with_unknown_bricks(volume, state)
    ]
    consequences = [consequence for volume in volumes for consequence in unknown_brick_problems(volume, state)]
    if not consequences:
        return problem
    names = summarize_names(volume.name for volume in volumes)
    text = _("GlusterFS reports no status for this peer's bricks of {volumes}.").format(volumes=names)
    severity = max(problem.severity, *(consequence.severity for consequence in consequences))
    return replace(
        problem, severity=severity, text=join_sentences(problem.text, text), urgency=Urgency.CAUSES_OTHER_PROBLEMS
    )


def _explain_half_accepted(peer: Peer, state: GlusterState) -> tuple[str, tuple[str, ...]]:
    """Explain a half-accepted peer. This is normal just after it was added; otherwise one side rejects the other."""
    peer_version = state.versions.get(peer.node, "")
    others = {version for node, version in state.versions.items() if version and node != peer.node}
    if peer_version and others - {peer_version}:
        text = _(
            "This peer runs GlusterFS {version} while others run {other_version}, so their volume configuration "
            "files may differ."
        )
        other_versions = ", ".join(sorted(others - {peer_version}))
        return text.format(version=peer_version, other_version=other_versions), (
            _("Run the same version on all nodes."),
        )
    text = _("This is normal for a few seconds after a node is added. If it persists, their configurations differ.")
    return text, (
        _("Open the Peers tab, which compares the stored configuration of the nodes and lists the differences."),
    )


def _no_pool_problems(state: GlusterState) -> list[Problem]:
    if len(state.standalone_nodes) < 2 or state.volumes:
        return []
    node = next(name for name in state.standalone_nodes if name != state.queried_node)
    title = _("The nodes do not form a cluster yet")
    text = _("glusterd is running on {nodes}, but each node is in a separate pool.").format(
        nodes=summarize_names(state.standalone_nodes)
    )
    advice = (_("Join them one at a time: nasclustergui node join {node}").format(node=node),)
    join = Action("node.join", node, _("Join {node}…").format(node=node))
    return [
        Problem(
            key="gluster/no-pool",
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=advice,
            action=join,
            subject="gluster",
        )
    ]


def _version_problems(state: GlusterState) -> list[Problem]:
    nodes_by_version = group_by_version(state.versions)
    if len(nodes_by_version) < 2:
        return []
    severity = Severity.WARN if len(major_versions(tuple(nodes_by_version))) > 1 else Severity.INFO
    title = _("The nodes run different versions of GlusterFS: {versions}").format(
        versions=format_versions(nodes_by_version)
    )
    text = _(
        "Mixed versions are only meant for the duration of an upgrade. "
        "Nodes may reject each other, and new features remain unavailable."
    )
    oldest_nodes = next(iter(nodes_by_version.values()))
    action = Action("gluster.peers", oldest_nodes[0], _("Show peers"))
    return [
        Problem(
            key="gluster/versions",
            severity=severity,
            title=title,
            text=text,
            advice=upgrade_advice(),
            action=action,
            subject="gluster",
        )
    ]


def _disconnected_text(peer: Peer, state: GlusterState) -> str:
    bricks = [
        brick
        for volume in state.volumes
        if volume.status is VolumeStatus.STARTED
        for brick in volume.bricks
        if brick.host_uuid == peer.uuid
    ]
    if bricks and all(brick.online for brick in bricks):
        text = _(
            "The peer's bricks are still running, but GlusterFS rejects some configuration changes until "
            "glusterd is running there again."
        )
    elif any(brick.online is not False for brick in bricks):
        text = _(
            "The peer's bricks may be offline, and GlusterFS rejects some configuration changes until it reconnects."
        )
    else:
        text = _("The peer's bricks are offline, and GlusterFS rejects some configuration changes until it reconnects.")
    reason = state.node_errors.get(peer.node, "").removeprefix(f"{peer.node}: ")
    return f"{text} ({reason})" if reason else text


def _with_heal_causes(problem: Problem | None, offline_brick_problems: list[Problem]) -> Problem | None:
    """Attribute a heal backlog to offline bricks. Split-brain and a stopped self-heal daemon are separate faults."""
    if problem is None or problem.severity >= Severity.WARN:
        return problem
    return replace(problem, caused_by_problems=tuple(cause.key for cause in offline_brick_problems))


def _heal_problem(volume: Volume, state: GlusterState) -> Problem | None:
    show_heal = Action("gluster.healing", volume.name, _("Show self-heal"))
    if n := volume.split_brain_count:
        title = ngettext(
            "Volume {volume}: {n} file is in split-brain", "Volume {volume}: {n} files are in split-brain", n
        )
        text = _("The replicas differ and GlusterFS cannot tell which is correct. Clients get errors for these files.")
        advice = (_("Compare the replicas of each file and select the one to keep."),)
        resolve = Action("gluster.split-brain", volume.name, _("Resolve split-brain…"))
        return volume_problem(
            volume,
            key="split-brain",
            severity=Severity.CRITICAL,
            title=title,
            text=text,
            advice=advice,
            action=resolve,
            resolution=Resolution.MANUAL,
            n=format_count(n),
        )
    if n := volume.heal_pending or 0:
        title = ngettext("Volume {volume}: {n} entry pending heal", "Volume {volume}: {n} entries pending heal", n)
        text = _("Until they are healed, these files have fewer good replicas.")
        if volume.type in REPLICATED_TYPES and all(brick.split_brain_count is None for brick in volume.bricks):
            text = join_sentences(text, _("They have not been checked for split-brain."))
        if daemon_advice := heal_daemon_advice(volume, volume.bricks):
            text = join_sentences(_("Automatic self-heal is not running."), text)
            return volume_problem(
                volume,
                key="heal",
                severity=Severity.WARN,
                title=title,
                text=text,
                advice=(daemon_advice,),
                action=show_heal,
                n=format_count(n),
            )
        advice = (_("Do not reboot other nodes until the heal has finished."),)
        return volume_problem(
            volume,
            key="heal",
            severity=Severity.BUSY,
            title=title,
            text=text,
            advice=advice,
            action=show_heal,
            n=format_count(n),
        )
    if volume.name in state.heal_errors:
        title = _("Volume {volume}: heal backlog is unknown")
        reason = state.heal_errors[volume.name]
        return volume_problem(
            volume, key="heal", severity=Severity.UNKNOWN, title=title, text=reason, advice=(), action=show_heal
        )
    return None


def task_problem(volume: Volume, task: Task) -> Problem | None:
    key = f"task/{task.kind}"
    if task.kind is TaskKind.REMOVE_BRICK and task.state is not TaskState.RUNNING:
        return _pending_removal_problem(volume, task, key)
    running, failed, stalled = {
        TaskKind.REBALANCE: (
            _("Volume {volume}: rebalance in progress"),
            _("Volume {volume}: rebalance failed"),
            _("Volume {volume}: rebalance has stalled"),
        ),
        TaskKind.FIX_LAYOUT: (
            _("Volume {volume}: fix-layout in progress"),
            _("Volume {volume}: fix-layout failed"),
            _("Volume {volume}: fix-layout has stalled"),
        ),
        TaskKind.REMOVE_BRICK: (
            _("Volume {volume}: migrating files off the bricks being removed"),
            "",  # a removal that has failed or stalled was handled above
            "",
        ),
    }[task.kind]
    if task.state is TaskState.RUNNING:
        text = _("The bricks are under higher load until it finishes.")
        advice: tuple[str, ...] = (_("Do not reboot nodes of this volume until the operation has finished."),)
        return volume_problem(
            volume,
            key,
            severity=Severity.BUSY,
            title=running,
            text=text,
            advice=advice,
            action=_monitor_action(volume, task),
        )
    if task.state not in (TaskState.FAILED, TaskState.STALE):
        return None
    text = _(
        "A node or brick went offline during the operation. Each file is on either its old or its new brick; "
        "none were lost."
    )
    advice = (
        _("Bring all bricks of {volume} back online, then start the operation again.").format(volume=volume.name),
        _("If GlusterFS reports that it is already running, the volume's “Rebalance” tab offers a repair."),
    )
    action = Action("gluster.rebalancing", volume.name, _("Start again…"))
    title = failed if task.state is TaskState.FAILED else stalled
    return volume_problem(volume, key, severity=Severity.WARN, title=title, text=text, advice=advice, action=action)


def _monitor_action(volume: Volume, task: Task) -> Action:
    if task.kind is TaskKind.REMOVE_BRICK:
        return Action("gluster.remove-brick-finish", volume.name, _("Monitor and commit removal…"))
    return Action("gluster.rebalancing", volume.name, _("Show progress"))


def _pending_removal_problem(volume: Volume, task: Task, key: str) -> Problem:
    """Report a brick removal that is no longer migrating data. It blocks rebalances until committed or stopped."""
    blocks_rebalance = _("No rebalance can run until the removal is committed or stopped.")
    if task.state is TaskState.COMPLETED and not task.files_not_migrated:
        title = _("Volume {volume}: brick removal is ready to commit")
        advice: tuple[str, ...] = (_("Commit the removal, or stop it and keep the bricks."),)
        return volume_problem(
            volume,
            key,
            severity=Severity.INFO,
            title=title,
            text=blocks_rebalance,
            advice=advice,
            action=_monitor_action(volume, task),
        )
    if task.state is TaskState.NOT_STARTED:
        title = _("Volume {volume}: brick removal is paused because the nodes are offline")
        advice = (
            _(
                "Bring the nodes back online and GlusterFS resumes automatically, or stop the removal and "
                "keep the bricks."
            ),
        )
        stop = Action("gluster.remove-brick-stop", volume.name, _("Stop removal…"))
        return volume_problem(
            volume, key, severity=Severity.WARN, title=title, text=blocks_rebalance, advice=advice, action=stop
        )
    title = _("Volume {volume}: brick removal did not migrate all files")
    text = _("The remaining files are still on their bricks. None were lost.") + f" {blocks_rebalance}"
    advice = (
        _("Bring all bricks of {volume} back online, and free up space on the remaining bricks.").format(
            volume=volume.name
        ),
        _("Then retry the removal, or stop it and keep the bricks."),
    )
    retry = Action("gluster.remove-brick-retry", volume.name, _("Retry removal…"))
    return volume_problem(volume, key, severity=Severity.WARN, title=title, text=text, advice=advice, action=retry)


def _oversized_set_problems(volume: Volume) -> list[Problem]:
    """Report a volume that no client can mount, although glusterd creates and starts it without complaint."""
    if volume.data_bricks_per_set <= MAX_DATA_BRICKS:
        return []
    title = _("Volume {volume} cannot be mounted")
    text = _("Its sets have {n} data bricks, but clients support at most {maximum}.").format(
        n=volume.data_bricks_per_set, maximum=MAX_DATA_BRICKS
    )
    advice = (_("Delete it and create it again with smaller sets."),)
    action = Action("gluster.show", volume.name, _("Show volume"))
    return [
        volume_problem(
            volume, key="too-wide", severity=Severity.CRITICAL, title=title, text=text, advice=advice, action=action
        )
    ]


def _mounted_snapshot_problem(volume: Volume) -> Problem | None:
    """Report bricks that run on a snapshot's logical volume. GlusterFS takes them for current."""
    if not volume.snapshot_count:
        return None
    bricks = (brick for brick in volume.bricks if not brick.path.startswith(MOUNTED_BY_GLUSTERD))
    names = [brick.name for brick in bricks if is_snapshot_device(brick.device)]
    if not names:
        return None
    return volume_problem(
        volume,
        key="mounted-snapshot",
        severity=Severity.CRITICAL,
        title=_("Volume {volume}: a snapshot is mounted in place of a brick"),
        text=_("Clients may get old data from {bricks}.").format(bricks=summarize_names(names)),
        advice=(
            _("Delete no snapshots, and remove their schedules: the mounted one has the writes since the last boot."),
            _("If its set has a good replica, replace the brick. Otherwise save the files of both logical volumes."),
            _("If this is intended, give the logical volume another name."),
        ),
        action=Action("gluster.show", volume.name, _("Show volume")),
    )


def _thin_arbiter_problem(volume: Volume) -> Problem | None:
    # Its status is inferred from the connections of the self-heal daemons, so one of them must be running.
    if volume.thin_arbiter_online is not False or not any(volume.shd_online.values()):
        return None
    host = volume.thin_arbiter.partition(":/")[0]
    problem = volume_problem(
        volume,
        key="thin-arbiter",
        severity=Severity.WARN,
        title=_("Volume {volume}: no connection to the thin arbiter"),
        text=_("Without the thin arbiter, both replicas must be online."),
        advice=(_("Check whether glusterfsd is running on {nodes}.").format(nodes=host),),
        action=Action("gluster.quorum", volume.name, _("Show quorum")),
    )
    return replace(problem, caused_by_nodes=(volume.thin_arbiter_node or host,))
