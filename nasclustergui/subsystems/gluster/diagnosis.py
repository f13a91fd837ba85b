"""Name the cause when a volume, or a share on it, fails its probes. Runs in a worker thread."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.probes import WORKSTATION, EndpointStatus, FailureKind, Probe, ProbeResult
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.daemon_health import blocked_ports_problem
from nasclustergui.subsystems.gluster.endpoints import (
    ADMITS_CLIENTS_PROBE,
    ADMITS_WRITES_PROBE,
    BRICK_PROBE,
    ROUND_TRIP_DIRECTORY,
    ROUND_TRIP_PROBE,
    STORAGE_PROBE,
    is_option_on,
)
from nasclustergui.subsystems.gluster.liveness.probe import PingResult
from nasclustergui.subsystems.gluster.liveness.read import ping_from
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.manager import GlusterManager

STORAGE_TIMEOUT = 4.0  # seconds


class _ClosedPort(NamedTuple):
    """A brick to which a probe could not connect."""

    volume: str
    brick: Brick
    vantage_points: tuple[str, ...]
    affects_clients: bool


def diagnose(
    state: GlusterState, manager: GlusterManager, cluster: Cluster, endpoints: Sequence[EndpointStatus], job: Job
) -> Iterator[Problem]:
    suspects = [(volume, status) for status in endpoints if (volume := state.volume(status.endpoint.name))]
    for volume, status in suspects:
        yield from evident_causes(volume, status)
    closed = [port for volume, status in suspects for port in _closed_ports(volume, status)]
    already_reported = {port.node for port in state.blocked_ports}
    yield from _blocked_ports(manager.pool, [port for port in closed if port.brick.node not in already_reported], job)
    for volume, status in suspects:
        if not _unresponsive(status, STORAGE_PROBE) and (frozen := _find_frozen_bricks(manager.pool, status, job)):
            yield _frozen_problem(volume, frozen)


def evident_causes(volume: Volume, status: EndpointStatus) -> Iterator[Problem]:
    """Yield the causes that follow from the probes' results and the volume's options."""
    if frozen := _unresponsive(status, STORAGE_PROBE):
        yield _frozen_problem(volume, frozen)
    elif hung := _unresponsive(status, BRICK_PROBE):
        yield _hung_problem(volume, hung)
    else:
        yield from _option_problems(volume, status)
    for result in _failed(status, ADMITS_CLIENTS_PROBE):
        yield _locked_out_problem(volume, addresses=result.failures[0].detail)


def _failed(status: EndpointStatus, kind: str) -> list[ProbeResult]:
    return [result for result in status.failed_results if result.probe.kind == kind]


def _unresponsive(status: EndpointStatus, kind: str) -> list[Probe]:
    """Return the probes of this kind that got no response anywhere. If only some did not, the network is at fault."""
    return [
        result.probe
        for result in _failed(status, kind)
        if any(item.failure is FailureKind.NO_RESPONSE for item in result.failures)
        and not any(item.succeeded for item in result.observations)
    ]


def _find_frozen_bricks(pool: Pool, status: EndpointStatus, job: Job) -> list[Probe]:
    """Run the storage probes that do not run in every round, since their results may predate the failure."""
    probes = (probe for probe in status.endpoint.probes if probe.kind == STORAGE_PROBE and probe.interval)
    by_node = group_by_key((probe.node, probe) for probe in probes)
    observations, _errors = query_in_parallel(
        by_node, lambda node: probe_from_node(pool.nodes[node], by_node[node], STORAGE_TIMEOUT, job)
    )
    return [
        probe
        for node in observations
        for probe, seen in zip(by_node[node], observations[node], strict=True)
        if seen.failure is FailureKind.NO_RESPONSE
    ]


def _brick_names(probes: Sequence[Probe]) -> str:
    return summarize_names(f"{probe.node or probe.arguments['host']}:{probe.arguments['path']}" for probe in probes)


def _frozen_problem(volume: Volume, probes: Sequence[Probe]) -> Problem:
    title = ngettext(
        "Volume {volume}: the file system of {bricks} is frozen or hung",
        "Volume {volume}: the file systems of {bricks} are frozen or hung",
        len(probes),
    )
    advice = (
        _("If a backup or snapshot has left it frozen, run “fsfreeze --unfreeze” on its mount point."),
        _("Otherwise check the disk and the kernel log. If the disk has failed, replace it."),
    )
    return volume_problem(
        volume,
        key="stalled",
        severity=Severity.CRITICAL,
        title=title,
        text=_("Clients wait for it without a time limit, even if other replicas work."),
        advice=advice,
        action=Action("gluster.show", volume.name, _("Show volume")),
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        bricks=_brick_names(probes),
    )


def _hung_problem(volume: Volume, probes: Sequence[Probe]) -> Problem:
    title = ngettext(
        "Volume {volume}: brick {bricks} is hung", "Volume {volume}: bricks {bricks} are hung", len(probes)
    )
    return volume_problem(
        volume,
        key="stalled",
        severity=Severity.CRITICAL,
        title=title,
        text=_("Clients stall until network.ping-timeout has passed, by default for 42 s."),
        advice=(_("Check the brick's disk. As soon as the brick is shown as hung, start the offline bricks."),),
        action=Action("gluster.show", volume.name, _("Show volume")),
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        bricks=_brick_names(probes),
    )


def _option_problems(volume: Volume, status: EndpointStatus) -> Iterator[Problem]:
    """Yield the options that hinder writes. Such an option is Critical only if it fits how the round trip fails."""
    round_trips = _failed(status, ROUND_TRIP_PROBE)
    only_a_share_fails = not status.failed_results
    if not (only_a_share_fails or round_trips or _failed(status, ADMITS_WRITES_PROBE)):
        return
    seen = {item.failure for result in round_trips for item in result.failures}
    effects = {
        "features.read-only": (FailureKind.READ_ONLY, _("Clients cannot write.")),
        "features.worm": (FailureKind.READ_ONLY, _("Clients cannot change, rename or delete files.")),
        "features.barrier": (FailureKind.NO_RESPONSE, _("Syncing, renaming and deleting files is held back.")),
        "server.all-squash": (FailureKind.PERMISSION, _("All users have the permissions of the anonymous user.")),
        "server.root-squash": (FailureKind.PERMISSION, _("Root has the permissions of the anonymous user.")),
    }
    for option, (failure, effect) in effects.items():
        if not is_option_on(volume, option):
            continue
        if option == "features.barrier":
            advice = [_("Unless a snapshot is being taken, run “gluster volume barrier {volume} disable”.")]
        else:
            advice = [_("If that is not intended, reset the option.")]
            if failure in seen:
                text = _("If it is, turn it off, delete {directory} in the volume, and turn it on again.")
                advice.append(text)
        yield volume_problem(
            volume,
            key=f"writes/refused/{option}",
            severity=Severity.CRITICAL if failure in seen else Severity.WARN,
            title=_("Volume {volume}: {option} is on"),
            text=effect,
            advice=tuple(text.format(volume=volume.name, directory=ROUND_TRIP_DIRECTORY) for text in advice),
            action=Action("gluster.options", f"{volume.name}/{option}", _("Show option")),
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            option=option,
        )


def _locked_out_problem(volume: Volume, addresses: str) -> Problem:
    rules = (f"{name} = {volume.options[name]}" for name in ("auth.allow", "auth.reject") if name in volume.options)
    text = _("These clients used the volume before, and were turned away in the last ten minutes: {rules}.")
    return volume_problem(
        volume,
        key="locked-out",
        severity=Severity.WARN,
        title=_("Volume {volume} locks out {addresses}"),
        text=text.format(rules="; ".join(rules)),
        advice=(_("Allow their addresses, or unmount the volume on these clients."),),
        action=Action("gluster.options", volume.name, _("Show options")),
        addresses=addresses,
    )


def _closed_ports(volume: Volume, status: EndpointStatus) -> Iterator[_ClosedPort]:
    bricks = {(brick.host, brick.path): brick for brick in volume.bricks if brick.node and brick.port}
    for result in _failed(status, BRICK_PROBE):
        brick = bricks.get((result.probe.arguments["host"], result.probe.arguments["path"]))
        vantage_points = tuple(item.vantage for item in result.failures if item.failure is FailureKind.UNREACHABLE)
        if brick and vantage_points:
            yield _ClosedPort(volume.name, brick, vantage_points, status.affects_clients(result))


def _blocked_ports(pool: Pool, closed: Sequence[_ClosedPort], job: Job) -> Iterator[Problem]:
    """Yield a problem for each node on which such bricks respond locally."""
    by_node = group_by_key((port.brick.node, port) for port in closed)
    pings, _errors = query_in_parallel(
        by_node, lambda node: ping_from(pool, node, [port.brick for port in by_node[node]], job, local=True)
    )
    for node, ping in pings.items():
        if blocked := [port for port in by_node[node] if ping.ping_results[port.brick.name] is PingResult.ANSWERED]:
            yield _closed_ports_problem(node, blocked)


def _closed_ports_problem(node: str, blocked: Sequence[_ClosedPort]) -> Problem:
    vantage_points = [name for port in blocked for name in port.vantage_points]
    places = summarize_names(_("this workstation") if name == WORKSTATION else name for name in vantage_points)
    affects_clients = any(port.affects_clients for port in blocked)
    cause = _("Bricks of {volumes} are running, but cannot be reached from {places}.")
    text = join_sentences(
        cause.format(volumes=summarize_names(port.volume for port in blocked), places=places),
        _("Clients there lack quorum.") if affects_clients else _("Clients there write fewer copies."),
    )
    problem = blocked_ports_problem(node, sorted({port.brick.port or 0 for port in blocked}), text)
    advice = list(problem.advice)
    if set(vantage_points) == {WORKSTATION}:
        advice.append(_("If this workstation is locked out on purpose, run “nasclustergui probe --forget-reached”."))
    return replace(problem, severity=Severity.CRITICAL if affects_clients else Severity.WARN, advice=tuple(advice))
