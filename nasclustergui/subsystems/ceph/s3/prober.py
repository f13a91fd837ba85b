"""The round trip of an object gateway: an ordinary user uploads, lists, downloads and deletes objects."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, Probe, ProbeFailed, ProbeLevel, ProbeSite
from nasclustergui.core.profile import CephProfile
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.ceph.model import CephState, Listener
from nasclustergui.subsystems.ceph.pool_prober import PATIENCE
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.model import Zone
from nasclustergui.subsystems.ceph.s3.routing import is_local, listener_url

S3_ROUND_TRIP = "ceph.s3_round_trip"
_INTERVAL = 60.0  # Seconds. The gateways remember each deleted object for two hours.
_TIME_MARGIN = 0.8  # The script gives up before its caller does, so that it can say where it was.
_INCONCLUSIVE = 3  # See s3_client.py
_CAUSES = (
    "ceph/blocked",
    "ceph/check/POOL_FULL",
    "ceph/s3/different-zones",
    "ceph/s3/missing-pools",
    "ceph/s3/no-gateway",
    "ceph/s3/omap/",
)
_FAILURES = {
    "No response in time": FailureKind.NO_RESPONSE,
    "QuotaExceeded": FailureKind.QUOTA,
    "RequestTimeTooSkewed": FailureKind.LOGIN,
    "SignatureDoesNotMatch": FailureKind.LOGIN,
    "InvalidAccessKeyId": FailureKind.LOGIN,
    "NoSuchBucket": FailureKind.NOT_SET_UP,
    "HTTP 403": FailureKind.PERMISSION,
}


def round_trip_probes(state: CephState, listener: Listener, server_name: str, node: str = "") -> Iterator[Probe]:
    """Yield the round trip through a listener of `node` or of the load balancer, if an admin node can reach it.

    `server_name` is the name that clients use for it, or "" if none is known.
    """
    store = state.object_store
    client_node = node if is_local(listener) else state.admin_node
    if store.zone is None or client_node not in state.profile.nodes:
        return
    arguments = {
        "node": client_node,
        "url": listener_url(listener),
        "server_name": server_name,
        "zone": [store.zone.name, store.zone.zonegroup, store.zone.realm],
        "is_set_up": store.probe_bucket is not None,
    }
    yield Probe(
        S3_ROUND_TRIP,
        _("The object store"),
        arguments,
        level=ProbeLevel.ROUND_TRIP,
        site=ProbeSite.MANAGER,
        node=node,
        interval=_INTERVAL,
        explained_by=_CAUSES,
        advice=_("Check the gateways' logs, their clocks, and the capabilities of their keys."),
    )


def run_round_trip(
    nodes: Nodes,
    profile: CephProfile,
    timeout: float,
    job: Job,
    *,
    node: str,
    url: str,
    server_name: str,
    zone: Sequence[str],
    is_set_up: bool,
) -> None:
    """Raises ProbeFailed."""
    if not is_set_up:
        raise ProbeFailed(FailureKind.NOT_SET_UP)
    command = commands.round_trip(
        profile, Zone(*zone), url=url, server_name=server_name, time_limit=_TIME_MARGIN * timeout
    )
    result = nodes[node].run(command, job)
    detail = result.stderr.strip().rpartition("\n")[2]
    if result.status == _INCONCLUSIVE:
        # Only a miss gets the longer second attempt, which a busy node needs.
        raise ProbeFailed(FailureKind.CANNOT_RUN if timeout > PATIENCE else FailureKind.NO_RESPONSE, detail)
    if result.status:
        kind = next((kind for text, kind in _FAILURES.items() if text in detail), FailureKind.BAD_RESPONSE)
        raise ProbeFailed(kind, detail)
