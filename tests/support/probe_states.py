"""Endpoints with results, for the tests of everything that shows them."""

from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.probes import (
    WORKSTATION,
    Endpoint,
    EndpointStatus,
    FailureKind,
    Observation,
    Probe,
    ProbeLevel,
    ProbeResult,
    ProbeSite,
    ProbesState,
)
from nasclustergui.remote.probes import observation
from nasclustergui.session.state import ClusterState
from tests.support import cluster_scenes


def smb_probe(number: int, **options: object) -> Probe:
    host = f"10.20.0.20{number}"
    return Probe("smb.negotiate", f"SMB at {host}", {"host": host, "port": 445}, node=f"node{number}", **options)


def directory_probe(number: int) -> Probe:
    return Probe(
        "files.access",
        "The directory of team",
        {"path": "/srv/team"},
        ProbeLevel.ACCESS,
        ProbeSite.NODE,
        f"node{number}",
    )


def works(vantage: str = WORKSTATION, seconds: float = 0.004) -> Observation:
    return observation(vantage, seconds)


def fails(vantage: str = WORKSTATION, kind: FailureKind = FailureKind.UNREACHABLE, detail: str = "") -> Observation:
    return observation(vantage, 4.0, kind, detail)


def result(probe: Probe, *observations: Observation, at: float | None = None) -> ProbeResult:
    at = wall_time() if at is None else at
    found = ProbeResult(probe, at, observations or (works(),))
    return replace(found, failing_since=at) if found.failures else found


def share(name: str, *results: ProbeResult, **options: object) -> EndpointStatus:
    probes = tuple(item.probe for item in results)
    return EndpointStatus(Endpoint(f"share/smb/{name}", "SMB share", name, probes, **options), results)


def probes_state(*statuses: EndpointStatus, **options: object) -> ProbesState:
    read_at = max((item.at for status in statuses for item in status.results), default=0.0)
    return ProbesState(statuses, read_at=read_at, is_complete=True, **options)


def probed_cluster(*statuses: EndpointStatus, **options: object) -> ClusterState:
    return replace(cluster_scenes.healthy(), probes=probes_state(*statuses, **options))


def blocked_port() -> ProbeResult:
    return result(smb_probe(2), fails(detail="Connection timed out"), works("node2"))


def overdue(vantage: str) -> Observation:
    return replace(fails(vantage, FailureKind.CANNOT_RUN), is_overdue=True)


def overdue_cluster() -> ClusterState:
    """Return a cluster in which node2 has not reported on a share that node1 serves too."""
    return probed_cluster(share("team", result(smb_probe(1)), result(directory_probe(2), overdue("node2"))))


def office() -> ClusterState:
    """Return a cluster with every kind of result."""
    volume = Endpoint("gluster/volume/data", "Volume", "data", open_action_id="page:gluster")
    fetch = Probe("gluster.volfile", "glusterd", node="node1")
    return probed_cluster(
        share("team", result(smb_probe(1)), blocked_port(), result(directory_probe(1), works("node1", 0.012))),
        share("scans", result(smb_probe(1)), result(smb_probe(3), works(seconds=2.6))),
        EndpointStatus(replace(volume, probes=(fetch,)), (result(fetch),)),
        EndpointStatus(Endpoint("docker/port/dns", "Published port", "dns", unchecked_reason="UDP is not probed.")),
    )
