"""Waits until the pool reflects a change of its peers."""

from collections.abc import Callable, Collection, Mapping, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import DASH
from nasclustergui.core.waiting import wait_for
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST
from nasclustergui.subsystems.gluster.model import Brick, Peer, PeerState, VolumeStatus
from nasclustergui.subsystems.gluster.peers.diagnosis import diagnose_peers
from nasclustergui.subsystems.gluster.peers.model import PoolSurvey
from nasclustergui.subsystems.gluster.peers.read import reporting_node_uuid, survey_pool
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter

SETTLE_TIMEOUT = 90.0  # seconds; glusterd retries a connection every 3 s, and syncing many volumes takes longer
POLL_INTERVAL = 0.7


def follow_peer_joined(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the host and all reachable members see each other as connected. `peer probe` returns earlier."""
    host = step.driver_args["host"]

    def pending_nodes(pool_survey: PoolSurvey) -> list[str]:
        peer = _find_peer(pool_survey, host)
        return _nodes_not_connected(pool_survey, peer.uuid) if peer else [host]

    _wait_for_pool(
        pool, job, pending_nodes, text=_("Waiting until {peer} is connected").format(peer=host), joining=host
    )


def follow_peer_named(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the pool knows the peer's additional host name."""
    host = step.driver_args["host"]
    uuid = step.driver_args["id"]

    def pending_nodes(pool_survey: PoolSurvey) -> list[str]:
        others = _lists_of_others(pool_survey, uuid)
        return [
            node
            for node, peer_list in others.items()
            if any(peer.uuid == uuid and host not in peer.hostnames for peer in peer_list)
        ]

    _wait_for_pool(pool, job, pending_nodes, _("Waiting until all peers list the host name {peer}").format(peer=host))


def follow_peer_left(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the peer has left the pool."""
    uuid = step.driver_args["id"]

    def pending_nodes(pool_survey: PoolSurvey) -> list[str]:
        members = _lists_of_others(pool_survey, uuid)
        return [node for node, peer_list in members.items() if any(peer.uuid == uuid for peer in peer_list)]

    _wait_for_pool(
        pool, job, pending_nodes, _("Waiting until {peer} has left the pool").format(peer=step.driver_args["peer"])
    )


def follow_peer_mended(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the repaired peer is connected, has the pool's configuration and has its bricks online."""
    node = step.driver_args["node"]
    uuid = step.driver_args["id"]

    def pending_nodes(pool_survey: PoolSurvey) -> list[str]:
        not_connected = _nodes_not_connected(pool_survey, uuid)
        if not_connected or node in pool_survey.node_errors:
            return not_connected or [node]
        return list(diagnose_peers(pool_survey, pool.read_volumes_and_peers(job)).differing_nodes)

    _wait_for_pool(pool, job, pending_nodes, _("Waiting until {peer} has rejoined the pool").format(peer=node))
    _wait_for_bricks(pool, uuid, node, job)


def follow_glusterd_answers(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the node and its peers see each other, and the bricks that were online are online again."""
    node = step.driver_args["node"]
    uuid = step.driver_args["id"]

    def pending_nodes(pool_survey: PoolSurvey) -> list[str]:
        not_connected = _nodes_not_connected(pool_survey, uuid)
        if not_connected or node in pool_survey.peer_lists:
            return not_connected
        return [node]

    _wait_for_pool(pool, job, pending_nodes, _("Waiting until glusterd on {peer} responds").format(peer=node))
    _wait_for_bricks(pool, uuid, node, job, only_bricks=step.driver_args["bricks"].splitlines())


def _wait_for_bricks(pool: Pool, uuid: str, node: str, job: Job, only_bricks: Collection[str] | None = None) -> None:
    """Wait until the peer's bricks, or those named in `only_bricks`, are online. Raises NasError on timeout."""
    pending: list[Brick] = []
    status_error = ""

    def find_pending() -> str:
        nonlocal pending, status_error
        state = pool.read_full_state(job)
        awaited = [
            brick
            for volume in state.volumes
            if volume.status is VolumeStatus.STARTED
            for brick in volume.bricks
            if brick.host_uuid == uuid and (only_bricks is None or brick.name in only_bricks)
        ]
        status_error = state.status_error
        pending = [brick for brick in awaited if not brick.online or status_error]
        return _("Waiting for {bricks}").format(bricks=", ".join(brick.name for brick in pending)) if pending else ""

    def timeout_error(_pending: str) -> NasError:
        offline = [brick.name for brick in pending if brick.online is False]
        if status_error or not offline:
            text = _("{node} has rejoined the pool, but the status of its bricks is unknown.")
            return NasError(text.format(node=node), hint=status_error)
        text = _("{node} has rejoined the pool, but these bricks are offline: {bricks}")
        hint = _("Start the offline bricks of the affected volumes.")
        return NasError(text.format(node=node, bricks=", ".join(offline)), hint=hint)

    wait_for(find_pending, job, timeout=SETTLE_TIMEOUT, interval=POLL_INTERVAL, timeout_error=timeout_error)


def _wait_for_pool(
    pool: Pool, job: Job, pending_nodes: Callable[[PoolSurvey], list[str]], text: str, joining: str = ""
) -> None:
    """Wait until `pending_nodes`, the nodes that do not show the change yet, is empty twice in a row.

    Raises NasError on timeout, or if the pool rejects the host `joining`.
    """
    settled_polls = 0
    outstanding: list[str] = []

    def find_pending() -> str:
        nonlocal settled_polls, outstanding
        pool_survey = survey_pool(pool, job)
        new_peer = _find_peer(pool_survey, joining) if joining else None
        if new_peer is not None and new_peer.state is PeerState.REJECTED:
            hint = _("The Peers tab of the GlusterFS page shows which volume's configuration differs.")
            raise NasError(_("{peer} was rejected by the pool.").format(peer=new_peer.hostnames[0]), hint=hint)
        outstanding = pending_nodes(pool_survey)
        settled_polls = 0 if outstanding or not pool_survey.peer_lists else settled_polls + 1
        if settled_polls > 1:
            return ""
        return _("{text}: {nodes}").format(text=text, nodes=", ".join(outstanding)) if outstanding else text

    def timeout_error(_pending: str) -> NasError:
        message = _("{text}: timed out after {seconds} s. Still waiting for: {nodes}.")
        hint = _(
            "The change was accepted. Check name resolution and port 24007 between the nodes, "
            "then check the peers again."
        )
        nodes = ", ".join(outstanding) or DASH
        return NasError(message.format(text=text, seconds=int(SETTLE_TIMEOUT), nodes=nodes), hint=hint)

    wait_for(find_pending, job, timeout=SETTLE_TIMEOUT, interval=POLL_INTERVAL, timeout_error=timeout_error)


def _lists_of_others(pool_survey: PoolSurvey, uuid: str) -> Mapping[str, Sequence[Peer]]:
    return {node: peers for node, peers in pool_survey.peer_lists.items() if reporting_node_uuid(peers) != uuid}


def _find_peer(pool_survey: PoolSurvey, host: str) -> Peer | None:
    return next(
        (peer for peer_list in pool_survey.peer_lists.values() for peer in peer_list if host in peer.hostnames), None
    )


def _nodes_not_connected(pool_survey: PoolSurvey, uuid: str) -> list[str]:
    """Return the nodes that don't see this member as connected, including itself if it doesn't see all others.

    Peers that are down are not waited for: those that neither respond nor are connected to any node that does.
    """
    live_uuids = {
        peer.uuid
        for peer_list in pool_survey.peer_lists.values()
        for peer in peer_list
        if peer.state is not PeerState.DISCONNECTED or LOCALHOST in peer.hostnames
    }
    nodes = []
    for node, peer_list in pool_survey.peer_lists.items():
        node_uuid = reporting_node_uuid(peer_list)
        known_to_others = (
            peer.uuid
            for other_node, other_list in pool_survey.peer_lists.items()
            if other_node != node
            for peer in other_list
        )
        if node_uuid != uuid and node_uuid not in known_to_others:
            continue  # ignore a node of the profile that is in no pool or in another one
        if node_uuid == uuid:
            live_peers = [peer for peer in peer_list if peer.uuid in live_uuids]
            is_isolated = len(live_peers) == 1 and len(peer_list) > 1
            connected = not is_isolated and all(map(_is_connected, live_peers))
        else:
            connected = any(peer.uuid == uuid and _is_connected(peer) for peer in peer_list)
        if not connected:
            nodes.append(node)
    return nodes


def _is_connected(peer: Peer) -> bool:
    return peer.state is PeerState.CONNECTED or LOCALHOST in peer.hostnames


TASK_WAITERS: Mapping[str, TaskWaiter] = {
    WaitFor.PEER_JOINED: follow_peer_joined,
    WaitFor.PEER_HOSTNAME_KNOWN: follow_peer_named,
    WaitFor.PEER_LEFT: follow_peer_left,
    WaitFor.PEER_REPAIRED: follow_peer_mended,
    WaitFor.GLUSTERD_RESPONDING: follow_glusterd_answers,
}
