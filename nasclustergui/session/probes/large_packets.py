"""Finds paths between nodes that lose large packets. Connections then open, but hang as soon as they carry data."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import N_, _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.probes import EndpointStatus, FailureKind, Probe, ProbeSite
from nasclustergui.session.probes.vantage_points import VantagePoints

LARGE_PACKETS_PROBE = "packets.largest"
LARGE_PACKETS_PROBLEM_KEY = "probes/large-packets"
LARGE_PACKETS_TIMEOUT = 4.0  # seconds
MTU_ADVICE = N_("Check that the nodes' interfaces, and all switches and tunnels between them, have the same MTU.")


class LossyPath(NamedTuple):
    source: str
    target: str
    packet_size: str


def has_timeouts(statuses: Iterable[EndpointStatus]) -> bool:
    failures = (item for status in statuses for result in status.failed_results for item in result.failures)
    return any(item.failure is FailureKind.NO_RESPONSE for item in failures)


def large_packet_problems(vantage_points: VantagePoints, hosts: Mapping[str, str], job: Job) -> Iterator[Problem]:
    """Let each connected node ping the next one. `hosts` has the nodes' addresses."""
    names = vantage_points.connected_nodes
    if len(names) < 2:
        return
    paths = zip(names, (*names[1:], names[0]), strict=True)
    probes = [
        Probe(LARGE_PACKETS_PROBE, target, {"host": hosts[target]}, site=ProbeSite.NODE, node=source)
        for source, target in paths
    ]
    observations = vantage_points.observe(probes, LARGE_PACKETS_TIMEOUT, job)
    lost = [
        LossyPath(probe.node, probe.target, item.detail)
        for probe in probes
        for item in observations[probe.key]
        if item.failure is FailureKind.NO_RESPONSE and item.detail
    ]
    if lost:
        yield lossy_paths_problem(lost)


def lossy_paths_problem(paths: Sequence[LossyPath]) -> Problem:
    first = paths[0]
    nodes = sorted({name for path in paths for name in (path.source, path.target)})
    text = _("{target} answers small pings from {source}, but not those of {size} bytes, which the MTU allows.")
    return Problem(
        key=LARGE_PACKETS_PROBLEM_KEY,
        severity=Severity.WARN,
        title=_("Large packets are lost between {nodes}").format(nodes=summarize_names(nodes)),
        text=text.format(source=first.source, target=first.target, size=first.packet_size),
        advice=(_(MTU_ADVICE),),
        action=Action("terminal.open", first.source, _("Open terminal")),
        subject=first.source,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
    )
