"""Notice that the controller manager or the scheduler has stopped working, although the API server is ready."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import Probe, ProbeSite
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.subsystems.k3s.model import ClaimPhase, Controller, K3sState, Kind, StalledController
from nasclustergui.subsystems.k3s.parse import parse_time

UNHANDLED_SECONDS = 60  # After this time, work that nobody has picked up is no mere backlog.
TAKEOVER_SECONDS = 15  # For another server to take an expired lease.
_LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
_HEALTH_PORTS = {Controller.MANAGER: 10257, Controller.SCHEDULER: 10259}


def read_expired_leases(client: KubernetesClient, job: Job) -> tuple[list[Controller], float | None]:
    """Return the controllers without a leader, and the server's time. One server with SQLite elects no leaders."""
    response = client.request("GET", _LEASES, job)
    with parsing_response():
        expires_at = {
            lease["metadata"]["name"]: parse_time(lease["spec"]["renewTime"]) + lease["spec"]["leaseDurationSeconds"]
            for lease in response.json()["items"] or ()
            if lease["metadata"]["name"] in tuple(Controller) and "renewTime" in lease["spec"]
        }
    now = response.server_time
    return [Controller(name) for name, at in expires_at.items() if now and now > at + TAKEOVER_SECONDS], now


def stalled_controllers(state: K3sState, leaderless: list[Controller], now: float) -> tuple[StalledController, ...]:
    evidence = dict(_unhandled_work(state, now))
    evidence |= dict.fromkeys(leaderless, _("No server renews its leader lease."))
    return tuple(StalledController(controller, text) for controller, text in sorted(evidence.items()))


def _unhandled_work(state: K3sState, now: float) -> Iterator[tuple[Controller, str]]:
    for workload in state.workloads:
        # The controllers of other kinds also stay behind while they cannot create a pod.
        is_behind = workload.kind == Kind.DEPLOYMENT and workload.observed_generation < workload.generation
        is_old = 0 < workload.changed_at < now - UNHANDLED_SECONDS
        if is_behind and is_old and not workload.terminating and not workload.failure_message:
            text = _("It has not acted on the latest change to {workload}.")
            yield Controller.MANAGER, text.format(workload=workload.ref.kind_and_name)
    # While the scheduler waits for a pod's volume to be provisioned, it writes no condition for up to ten minutes.
    pending = {(claim.namespace, claim.name) for claim in state.claims if claim.phase is ClaimPhase.PENDING}
    for pod in state.pods_on(""):
        if any((pod.namespace, claim) in pending for claim in pod.claims):
            continue
        if pod.awaits_default_scheduler and not pod.terminating and pod.created_at < now - UNHANDLED_SECONDS:
            yield Controller.SCHEDULER, _("It has not tried to schedule the pod {pod}.").format(pod=pod.ref.full_name)


def controller_probes(state: K3sState, controller: Controller) -> tuple[Probe, ...]:
    """Return the probes of its health endpoint, which also reveal a hang while there is nothing to do."""
    servers = [server.profile_node for server in state.api_servers if not server.error]
    return tuple(
        Probe(
            "network.http",
            controller.label,
            {"host": "127.0.0.1", "port": _HEALTH_PORTS[controller], "path": "/healthz", "tls": True, "method": "GET"},
            site=ProbeSite.NODE,
            node=server,
            has_fallback=True,
            may_be_unused=True,  # The controller or its port can be turned off.
            explained_by=(f"k3s/controller/{controller}", "k3s/read"),
            advice=restart_advice(),
        )
        for server in servers
    )


def restart_advice() -> str:
    return _("Check “journalctl -u k3s” on the servers, and restart K3s there. Running pods are not stopped by this.")
