"""Problems of volumes with offline or unknown bricks: the effect on clients, the cause and the remedy."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.full_bricks import is_full
from nasclustergui.subsystems.gluster.model import (
    Brick,
    DiskFault,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.quorum_rules import (
    Access,
    brick_set_access,
    has_server_quorum_enabled,
    peers_needed_for_quorum,
    volume_access,
)
from nasclustergui.subsystems.gluster.safety import tolerated_failures


def volume_problem(
    volume: Volume,
    key: str,
    severity: Severity,
    title: str,
    text: str,
    advice: tuple[str, ...],
    action: Action,
    *,
    urgency: Urgency = Urgency.NORMAL,
    hidden_if_unreachable: str = "",
    resolution: Resolution = Resolution.UNCERTAIN,
    **values: str,
) -> Problem:
    """Create a problem for a volume. `values` fills the placeholders of the title other than `{volume}`.

    `advice` lists the recommended steps.
    """
    title = title.format(volume=volume.name, **values)
    key = f"gluster/{volume.name}/{key}"
    return Problem(
        key=key,
        severity=severity,
        title=title,
        text=text,
        advice=advice,
        action=action,
        subject=volume.name,
        urgency=urgency,
        hidden_by_outage_of=hidden_if_unreachable,
        resolution=resolution,
    )


def brick_problems(volume: Volume, state: GlusterState) -> list[Problem]:
    """Return one problem for each set with offline bricks, or a single one if the whole volume is inaccessible."""
    offline_bricks = [brick for brick in volume.bricks if brick.online is False]
    if not offline_bricks:
        return []
    connected = len(state.peers) - len(_disconnected_peers(state))
    peers = len(state.peers)
    if has_server_quorum_enabled(volume) and peers and connected < peers_needed_for_quorum(peers, volume.options):
        # glusterd stopped the bricks itself
        absent = [peer.name for peer in _disconnected_peers(state)]
        return [_with_causes(_quorum_problem(volume, state), absent)]
    access = volume_access(volume)
    if len(access) > 1 and all(set_state is Access.NONE for set_state in access):
        problem = _with_disk_faults(_no_access_problem(volume, offline_bricks, state), volume, offline_bricks)
        return [_with_causes(problem, _hosts(offline_bricks))]
    problems = []
    for number, brick_set in enumerate(volume.brick_sets, 1):
        offline = [brick for brick in brick_set if brick.online is False]
        if offline:
            tolerates_another_failure = tolerated_failures(volume, number - 1, state.peers) > 0
            advice = _recovery_advice(volume, offline, state)
            problem = _set_problem(volume, number, offline, tolerates_another_failure, *advice)
            problems.append(_with_causes(_with_disk_faults(problem, volume, offline), _hosts(offline)))
    return problems


def _hosts(bricks: Iterable[Brick]) -> list[str]:
    return [brick.node_or_host for brick in bricks]


def _with_causes(problem: Problem, nodes: Iterable[str]) -> Problem:
    """Attribute the problem to an outage of these nodes or, if there is only one, to its disconnected peer."""
    names = tuple(sorted(set(nodes)))
    peer_problems = (f"gluster/peer/{names[0]}",) if len(names) == 1 else ()
    return replace(problem, caused_by_nodes=names, caused_by_problems=peer_problems)


def _with_disk_faults(problem: Problem, volume: Volume, offline_bricks: Sequence[Brick]) -> Problem:
    """Name the failed and full disks in the title, and describe the failed ones first."""
    nodes_by_cause = group_by_key(
        (cause, brick.node_or_host) for brick in offline_bricks if (cause := _disk_cause(volume, brick))
    )
    if not nodes_by_cause:
        return problem
    causes = (cause.format(nodes=summarize_names(dict.fromkeys(nodes))) for cause, nodes in nodes_by_cause.items())
    descriptions = dict.fromkeys(brick.disk_fault.text for brick in offline_bricks if brick.disk_fault)
    kinds = {brick.disk_fault.kind if brick.disk_fault else None for brick in offline_bricks}
    are_broken = kinds <= {BrickFault.DISK_ERRORS, BrickFault.READ_ONLY}  # A missing disk may still be mounted.
    return replace(
        problem,
        resolution=Resolution.MANUAL if are_broken else Resolution.UNCERTAIN,
        title=f"{problem.title} ({', '.join(causes)})",
        text=join_sentences(*descriptions, problem.text),
        covered_paths=tuple((brick.node, brick.path) for brick in offline_bricks if _disk_cause(volume, brick)),
    )


def _disk_cause(volume: Volume, brick: Brick) -> str:
    """Return what is wrong with an offline brick's disk, with the placeholder {nodes}, or "".

    A full disk is a cause too, because a brick stops when its health check cannot write.
    """
    if brick.disk_fault is None:
        return _("full disk on {nodes}") if is_full(volume, brick) else ""
    causes = {
        BrickFault.DISK_ERRORS: _("failed disk on {nodes}"),
        BrickFault.NOT_MOUNTED: _("disk not mounted on {nodes}"),
        BrickFault.READ_ONLY: _("read-only disk on {nodes}"),
    }
    return causes.get(brick.disk_fault.kind, _("brick data missing on {nodes}"))


def _disk_fault_advice(brick: Brick, fault: DiskFault) -> str:
    advice = {
        BrickFault.DISK_ERRORS: _("Replace the disk of {brick}. Restarting the brick does not help."),
        BrickFault.NOT_MOUNTED: _("Mount the disk of {brick} and start the brick, or replace the disk."),
        BrickFault.READ_ONLY: _("Replace the disk of {brick}, or repair its file system and mount it read-write."),
    }
    return advice.get(fault.kind, _("Mount the right disk for {brick}, or reset the brick.")).format(brick=brick.name)


def _disconnected_peers(state: GlusterState) -> list[Peer]:
    return [peer for peer in state.peers if peer.state is PeerState.DISCONNECTED]


def reconnection_advice(nodes: Collection[str], state: GlusterState) -> tuple[str, ...]:
    """Return how to reconnect these disconnected peers, whose bricks then start by themselves."""
    advice = []
    if running := [node for node in nodes if node in state.nodes_without_glusterd]:
        text = _("Start glusterd on {nodes} (systemctl enable --now glusterd). If that fails, read its log.")
        advice.append(text.format(nodes=", ".join(running)))
    if others := [node for node in nodes if node not in running]:
        text = _("Bring {nodes} back online, or start glusterd there (systemctl enable --now glusterd).")
        advice.append(text.format(nodes=", ".join(others)))
    return tuple(advice)


def _quorum_problem(volume: Volume, state: GlusterState) -> Problem:
    disconnected = _disconnected_peers(state)
    peers = len(state.peers)
    needed = peers_needed_for_quorum(peers, volume.options)
    title = _("Volume {volume}: server quorum lost, clients have no access")
    text = _(
        "{connected} of {peers} peers are connected, but {needed} are required. "
        "GlusterFS has stopped the bricks to keep the replicas from diverging."
    ).format(connected=peers - len(disconnected), peers=peers, needed=needed)
    todo = (
        *reconnection_advice([peer.name for peer in disconnected], state),
        _("The bricks start automatically as soon as {needed} peers are connected.").format(needed=needed),
    )
    action = Action("gluster.quorum", volume.name, _("Show quorum"))
    return volume_problem(
        volume,
        key="server-quorum",
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=todo,
        action=action,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _no_access_problem(volume: Volume, offline_bricks: list[Brick], state: GlusterState) -> Problem:
    text = _("No set has enough bricks online. Offline: {bricks}.").format(bricks=_brick_names(offline_bricks))
    title = _("Volume {volume}: clients have no access")
    todo, action = _recovery_advice(volume, offline_bricks, state)
    return volume_problem(
        volume,
        key="down",
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=todo,
        action=action,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _brick_names(bricks: list[Brick]) -> str:
    return ", ".join(brick.name for brick in bricks)


def _recovery_advice(
    volume: Volume, offline_bricks: list[Brick], state: GlusterState
) -> tuple[tuple[str, ...], Action]:
    """Return the advice and the action for offline bricks. Only their own node's glusterd can start them."""
    peers_by_uuid = {peer.uuid: peer for peer in _disconnected_peers(state)}
    disconnected = dict.fromkeys(brick.node_or_host for brick in offline_bricks if brick.host_uuid in peers_by_uuid)
    todo = list(reconnection_advice(disconnected, state))
    todo += [_disk_fault_advice(brick, brick.disk_fault) for brick in offline_bricks if brick.disk_fault]
    startable = [brick for brick in offline_bricks if brick.host_uuid not in peers_by_uuid and not brick.disk_fault]
    if full := [brick for brick in startable if is_full(volume, brick)]:
        todo.append(_("Free up space or inodes on the disks of {bricks}.").format(bricks=_brick_names(full)))
    if hung := [brick for brick in startable if brick.hung]:
        text = ngettext(
            (
                "{bricks} is hung: its process exists but is not responding. "
                "Check its disk, then start the offline bricks."
            ),
            (
                "{bricks} are hung: their processes exist but are not responding. "
                "Check the disks, then start the offline bricks."
            ),
            len(hung),
        )
        todo.append(text.format(bricks=_brick_names(hung)))
    elif orphaned := [brick for brick in startable if brick.has_orphaned_process]:
        text = ngettext(
            "{bricks} is running, but glusterd has lost track of it. Start the offline bricks to reconnect it.",
            "{bricks} are running, but glusterd has lost track of them. Start the offline bricks to reconnect them.",
            len(orphaned),
        )
        todo.append(text.format(bricks=_brick_names(orphaned)))
    elif startable:
        todo.append(_("Start the offline bricks. If they stop again, read their logs in /var/log/glusterfs/bricks."))
    if any(brick.online is not False for brick in volume.bricks):
        todo.append(_("Until then, do not reboot other nodes that host bricks of {volume}.").format(volume=volume.name))
    if failed := next((brick for brick in offline_bricks if brick.disk_fault), None):
        if volume.active_task is not None:  # bricks cannot be replaced until the task has ended
            return tuple(todo), Action("nodes.disks", failed.node, _("Show disks"))
        return tuple(todo), Action("gluster.failed-disk", volume.name, _("Replace failed disk…"))
    if full and full[0].node:  # the bricks would stop again
        return tuple(todo), Action("nodes.disks", full[0].node, _("Show disks"))
    if startable:
        return tuple(todo), Action("gluster.start-force", volume.name, _("Start offline bricks…"))
    peer = peers_by_uuid[offline_bricks[0].host_uuid]
    return tuple(todo), Action("gluster.peers", peer.name, _("Show peer"))


def _set_problem(
    volume: Volume,
    number: int,
    offline_bricks: list[Brick],
    tolerates_another_failure: bool,
    todo: tuple[str, ...],
    action: Action,
) -> Problem:
    brick_set = volume.brick_sets[number - 1]
    key = f"set/{number}"
    up = [brick.online is not False for brick in brick_set]
    access = brick_set_access(volume, up)
    if access is not Access.FULL:
        title = _lost_access_title(volume, access)
        text = _lost_access_text(number, up, offline_bricks)
        return volume_problem(
            volume,
            key,
            severity=Severity.CRITICAL,
            title=title,
            text=text,
            advice=todo,
            action=action,
            urgency=Urgency.SERVICE_OUTAGE,
        )
    tolerance = (
        _("The set can tolerate one more node failure.")
        if tolerates_another_failure
        else _("One more node failure may interrupt access.")
    )
    if all(brick.missing_changes for brick in brick_set if brick.online is not False and not brick.arbiter):
        tolerance = _("But no online brick is known to have all changes, so clients may get errors.")
    offline_text = _("Offline: {bricks}.").format(bricks=_brick_names(offline_bricks))
    text = " ".join((_("The set still has quorum."), tolerance, offline_text))
    severity = Severity.WARN if tolerates_another_failure else Severity.CRITICAL
    online, total = online_and_total_replicas(volume, brick_set)
    title = _degraded_title(volume, all_replicas_online=online == total)
    problem = volume_problem(
        volume,
        key,
        severity,
        title,
        text=text,
        advice=todo,
        action=action,
        up=str(online),
        total=str(total),
        number=str(number),
    )
    return replace(problem, silenced_with_nodes=tuple(sorted({brick.node for brick in offline_bricks})))


def _lost_access_title(volume: Volume, access: Access) -> str:
    if len(volume.brick_sets) > 1:
        return _("Volume {volume}: clients cannot access some of the files")
    if access is Access.NONE:
        return _("Volume {volume}: clients have no access")
    return _("Volume {volume}: clients can read but not write")


def _lost_access_text(number: int, up: list[bool], offline_bricks: list[Brick]) -> str:
    if len(up) == 1:
        return _("Brick {brick} is offline, and its files have no other replica.").format(
            brick=_brick_names(offline_bricks)
        )
    return _("Only {up} of {total} bricks in set {number} are online, which is not enough. Offline: {bricks}.").format(
        up=sum(up), total=len(up), number=number, bricks=_brick_names(offline_bricks)
    )


def online_and_total_replicas(volume: Volume, brick_set: Sequence[Brick]) -> tuple[int, int]:
    """Return the online and total number of replicas or fragments in a set. An arbiter does not count."""
    data_bricks = brick_set[: len(brick_set) - volume.arbiter]
    return sum(brick.online is not False for brick in data_bricks), len(data_bricks)


def _degraded_title(volume: Volume, all_replicas_online: bool) -> str:
    if all_replicas_online:
        return _("Volume {volume}: an arbiter is offline, all replicas are online")
    if volume.type is VolumeType.DISPERSE:
        return _("Volume {volume}: {up} of {total} fragments online in set {number}")
    if len(volume.brick_sets) == 1:
        return _("Volume {volume}: {up} of {total} replicas online")
    return _("Volume {volume}: {up} of {total} replicas online in one set")


def worst_case_problem(volume: Volume, state: GlusterState) -> Problem | None:
    """Return the worst problem assuming that all unknown bricks are offline.

    Return None if the status of every brick is known or still pending.
    """
    if volume.status is not VolumeStatus.STARTED or not any(
        brick.online is None and not brick.status_pending for brick in volume.bricks
    ):
        return None
    bricks = (
        replace(brick, online=False) if brick.online is None and not brick.status_pending else brick
        for brick in volume.bricks
    )
    problems = brick_problems(replace(volume, bricks=tuple(bricks)), state)
    return max(problems, key=lambda problem: (problem.severity, problem.urgency), default=None)


def unknown_brick_problems(volume: Volume, state: GlusterState) -> list[Problem]:
    """Report bricks with unknown status, which never count as healthy.

    A status query that failed entirely or is still running is reported once by `status_read_problems` instead.
    """
    unknown = [brick.name for brick in volume.bricks if brick.online is None]
    nodes = {brick.node for brick in volume.bricks if brick.online is None}
    if not unknown or state.status_error or not state.status_read_at:
        return []
    worst = worst_case_problem(volume, state)
    text = join_sentences(
        _("No status is available for {bricks}.").format(bricks=_printable(", ".join(unknown))), _worst_case_text(worst)
    )
    title = _("Volume {volume}: status of some bricks is unknown")
    if len(unknown) == len(volume.bricks):
        title = _("Volume {volume}: status of all bricks is unknown")
    severity = worst.severity if worst else Severity.UNKNOWN
    hidden_if_unreachable = next(iter(nodes)) if len(nodes) == 1 else ""
    advice = _unknown_status_advice(unknown)
    action = Action("gluster.read", subject="", label=_("Refresh"))
    if rejected := rejected_peers_with_unknown_bricks(volume, state):
        node = rejected[0].name
        advice = _("Repair the rejected peer {node}.").format(node=node)
        action = Action("gluster.peers", node, _("Repair peer…"))
    problem = volume_problem(
        volume,
        key="unknown",
        severity=severity,
        title=title,
        text=text,
        advice=(advice,),
        action=action,
        hidden_if_unreachable=hidden_if_unreachable,
    )
    if worst and set(worst.silenced_with_nodes) == nodes:  # At worst, only redundancy is lost.
        problem = replace(problem, silenced_with_nodes=worst.silenced_with_nodes)
    return [_with_causes(problem, nodes)]


def rejected_peers_with_unknown_bricks(volume: Volume, state: GlusterState) -> list[Peer]:
    """Return the rejected peers that hide the status of some bricks, because `volume status` omits their bricks."""
    hosts = {brick.host_uuid for brick in volume.bricks if brick.online is None}
    return [peer for peer in state.peers if peer.state is PeerState.REJECTED and peer.uuid in hosts]


def _worst_case_text(worst: Problem | None) -> str:
    return _("If these bricks are offline: {effects}.").format(effects=worst.title) if worst else ""


def _unknown_status_advice(bricks: list[str]) -> str:
    if any(_printable(brick) != brick for brick in bricks):
        return _(
            "GlusterFS reports no status for a path that is not valid UTF-8. "
            "Copy the files to another volume, then delete this one."
        )
    return _("Wait for the next refresh. If the problem persists, check the glusterd log on their nodes.")


def _printable(text: str) -> str:
    """Escape bytes that are not UTF-8, so that no lone surrogate reaches the clipboard or a file."""
    return text.encode("utf-8", "surrogateescape").decode("utf-8", "backslashreplace")


def status_read_problems(state: GlusterState) -> list[Problem]:
    """Report a failed or slow status reading, once for all volumes."""
    if not state.status_error:
        return []
    if state.status_read_at:
        since = _("Brick status as of {time}.").format(time=short_time(state.status_read_at))
    else:
        since = _("The brick status has not been read yet.")
    blocking_nodes = ", ".join(state.blocking_nodes)
    worst_cases = [worst for volume in state.volumes if (worst := worst_case_problem(volume, state)) is not None]
    worst = max(worst_cases, key=lambda problem: (problem.severity, problem.urgency), default=None)
    severity = max(Severity.WARN if blocking_nodes else Severity.UNKNOWN, worst.severity if worst else Severity.UNKNOWN)
    title = (
        _("GlusterFS is waiting for {nodes}").format(nodes=blocking_nodes)
        if blocking_nodes
        else _("Brick status is unavailable")
    )
    text = join_sentences(state.status_error, since, _worst_case_text(worst))
    todo = (state.status_hint,) if state.status_hint else ()
    return [
        Problem(
            key="gluster/status",
            severity=severity,
            title=title,
            text=text,
            advice=todo,
            action=_status_read_action(state),
            subject=blocking_nodes or "gluster",
            caused_by_nodes=tuple(state.blocking_nodes),
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        )
    ]


def _status_read_action(state: GlusterState) -> Action:
    if state.hung_nodes:
        return Action("gluster.restart-glusterd", state.hung_nodes[0], _("Restart glusterd…"))
    return Action("gluster.read", subject="", label=_("Refresh"))
