"""Liveness checks before and after a reboot: the remaining bricks must respond, and clients must be connected
to them.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import LockBusy, NasError
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.liveness.locks import locked_file_effects
from nasclustergui.subsystems.gluster.liveness.probe import PingResult
from nasclustergui.subsystems.gluster.liveness.read import (
    RECONNECT_SECONDS,
    BrickSurvey,
    find_partial_clients,
    ping_from,
    survey_bricks,
    with_liveness,
)
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.thin_arbiter import thin_arbiter_endpoint


def probe_liveness_effects(pool: Pool, state: GlusterState, nodes: frozenset[str], job: Job) -> Iterator[FailureEffect]:
    """Yield the effects that fresh probes reveal in addition to those of `failure_effects`."""
    volumes = _volumes_on(state, nodes)
    if not volumes or state.status_error:  # `failure_effects` has already reported that the status is unknown
        return
    survey = survey_bricks(pool, volumes, job, fallback_node=state.queried_node)
    yield from _unconfirmed_bricks(state, volumes, survey, nodes)
    yield from _waiting_for_disks(pool, volumes, survey, nodes, job=job)

    known_effects = list(failure_effects(state, FailureScenario(nodes)))

    def new_blocking_effects() -> list[FailureEffect]:
        clients = find_partial_clients(pool, volumes, survey, job, test_new_connections=True)
        hung = {brick.name for volume in volumes for brick in survey.hung_bricks(volume)}
        probed = tuple(with_liveness(volume, hung, clients[volume.name]) for volume in volumes)
        effects = failure_effects(replace(state, volumes=probed), FailureScenario(nodes))
        return [effect for effect in effects if effect.harm >= Harm.UNKNOWN and effect not in known_effects]

    try:
        volumes = [_with_pinged_thin_arbiter(pool, volume, state.queried_node, job) for volume in volumes]
        blocking_effects = new_blocking_effects()
        if blocking_effects and PingResult.TIMED_OUT not in survey.ping_results.values():
            job.sleep(RECONNECT_SECONDS)  # a client may be in the middle of mounting or reconnecting
            blocking_effects = new_blocking_effects()
    except NasError as error:
        title = _("It is unknown whether all clients are connected to all bricks")
        blocking_effects = [
            FailureEffect(Harm.UNKNOWN, title, str(error), error.hint, temporary=isinstance(error, LockBusy))
        ]
    yield from blocking_effects
    responding = [volume for volume in volumes if survey.all_responded(volume) and not survey.hung_bricks(volume)]
    yield from locked_file_effects(pool, responding, nodes, job)


def clients_not_reconnected(
    pool: Pool, before: GlusterState | None, state: GlusterState, node: str, job: Job
) -> Iterator[str]:
    """Yield what is still awaited: responses from the node's bricks, and clients' connections to them."""
    volumes = _volumes_on(state, frozenset({node}))
    if not volumes:
        return
    survey = survey_bricks(pool, volumes, job, fallback_node=state.queried_node)
    clients = find_partial_clients(pool, volumes, survey, job)
    for volume in volumes:
        earlier = before.volume(volume.name) if before is not None else None
        for brick in volume.bricks:
            if brick.node != node or not (brick.online or brick.hung):
                continue
            if survey.ping_results.get(brick.name) is not PingResult.ANSWERED:
                yield _("a response from brick {brick}").format(brick=brick.name)
            already_disconnected = (
                {client.host for client in earlier.partly_connected_clients if brick.name in client.disconnected_bricks}
                if earlier
                else set()
            )
            for client in clients[volume.name]:
                if brick.name in client.disconnected_bricks and client.host not in already_disconnected:
                    yield _("the connection of client {client} to {brick}").format(client=client.name, brick=brick.name)


def _volumes_on(state: GlusterState, nodes: frozenset[str]) -> list[Volume]:
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    return [
        volume
        for volume in started
        if volume.thin_arbiter_node in nodes or any(brick.node in nodes for brick in volume.bricks)
    ]


def _with_pinged_thin_arbiter(pool: Pool, volume: Volume, node: str, job: Job) -> Volume:
    """Ping the thin arbiter, since it keeps its connections when it hangs.

    Raises a NasError if the probe cannot run.
    """
    host, port = thin_arbiter_endpoint(volume, volume.thin_arbiter)
    if not volume.thin_arbiter_online or not port.isdigit():
        return volume
    arbiter = Brick(host, path="", port=int(port))
    reply = ping_from(pool, node, [arbiter], job).ping_results[arbiter.name]
    return replace(volume, thin_arbiter_online=reply is PingResult.ANSWERED)


def _remaining_bricks(volumes: Sequence[Volume], nodes: frozenset[str]) -> list[str]:
    """Return the names of the bricks that must keep serving while the given nodes are down."""
    sets = [
        brick_set
        for volume in volumes
        for brick_set in volume.brick_sets
        if volume.thin_arbiter_node in nodes or any(brick.node in nodes for brick in brick_set)
    ]
    return [brick.name for brick_set in sets for brick in brick_set if brick.online and brick.node not in nodes]


def _waiting_for_disks(
    pool: Pool, volumes: Sequence[Volume], survey: BrickSurvey, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield an effect for remaining bricks that have a thread which has been blocked for several seconds."""
    suspects = [name for name in _remaining_bricks(volumes, nodes) if name in survey.disk_waits]
    if not suspects:
        return
    job.sleep(RECONNECT_SECONDS)
    later = survey_bricks(pool, volumes, job).disk_waits
    stuck = [name for name in suspects if name in later and later[name].threads & survey.disk_waits[name].threads]
    if stuck:
        title = ngettext("{bricks} is waiting for its disk", "{bricks} are waiting for their disks", len(stuck))
        text = _("The disk is overloaded or hung, or its file system is frozen.")
        yield FailureEffect(Harm.UNKNOWN, title.format(bricks=summarize_names(stuck)), text, temporary=True)


def _unconfirmed_bricks(
    state: GlusterState, volumes: Sequence[Volume], survey: BrickSurvey, nodes: frozenset[str]
) -> Iterator[FailureEffect]:
    """Yield an effect for remaining bricks that neither responded nor are known to be hung."""
    unconfirmed = [
        name
        for name in _remaining_bricks(volumes, nodes)
        if survey.ping_results.get(name) in (None, PingResult.REFUSED)
    ]
    if not unconfirmed:
        return
    title = ngettext(
        "It is unknown whether {bricks} is responding",
        "It is unknown whether {bricks} are responding",
        len(unconfirmed),
    )
    errors = " ".join(dict.fromkeys(survey.errors.values()))
    text = _("Could not connect to the port that glusterd reports. The brick may still be starting.")
    advice = ""
    bricks = (brick for volume in volumes for brick in volume.bricks if brick.name in unconfirmed)
    disconnected = sorted({brick.node_or_host for brick in bricks if brick.host_uuid in state.disconnected_uuids})
    if disconnected:
        text = _("glusterd on {nodes} is disconnected, and reports no brick ports.")
        text = text.format(nodes=summarize_names(disconnected))
        advice = _("Check that glusterd is running there and can reach its peers.")
    title = title.format(bricks=summarize_names(unconfirmed))
    yield FailureEffect(Harm.UNKNOWN, title, errors or text, advice, temporary=not errors)
