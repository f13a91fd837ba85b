"""A probe for the controller manager and the scheduler of Kubernetes, on a server."""

from __future__ import annotations

from probe_network import http
from probe_runner import CANNOT_RUN, UNREACHABLE, Deadline, ProbeFailure


def controller_health(deadline: Deadline, port: int) -> None:
    """Request `/healthz`. A closed port is no fault, since the controller or its port can be turned off or moved."""
    try:
        http(deadline, "127.0.0.1", port, "/healthz", tls=True, method="GET")
    except ProbeFailure as failure:
        if failure.kind == UNREACHABLE:
            raise ProbeFailure(CANNOT_RUN, f"127.0.0.1:{port}: {failure.detail}") from None
        raise
