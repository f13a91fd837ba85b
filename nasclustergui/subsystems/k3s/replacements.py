"""Find out whether Kubernetes could create pods again, before they are evicted or their node is rebooted."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from typing import TYPE_CHECKING, Protocol

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.probes import FailureKind, Probe
from nasclustergui.remote.kubernetes.client import ApiError, KubernetesClient
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.remote.node import Node
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystems.k3s.controllers import controller_probes
from nasclustergui.subsystems.k3s.model import Controller, K3sState, Kind, ObjectRef, Pod, Workload, group_by
from nasclustergui.subsystems.k3s.parse import ApiObject, parse_quantity
from nasclustergui.subsystems.k3s.pod_dependencies import dependency_obstacle
from nasclustergui.subsystems.k3s.queries import get_if_exists
from nasclustergui.subsystems.k3s.scheduling import movable_pods
from nasclustergui.subsystems.k3s.webhooks import lost_webhooks, read_pod_webhooks

if TYPE_CHECKING:
    from nasclustergui.subsystem import Cluster


class K3sAccess(Protocol):
    """The parts of the manager that the check needs."""

    @property
    def cluster(self) -> Cluster: ...

    def find_ready_client(self, job: Job) -> KubernetesClient: ...


CONTROLLER_TIMEOUT = 10.0
ADMISSION_TIMEOUT = 45.0  # An admission webhook may take 30 s.
# A webhook that cannot be called gives 500.
_REFUSALS = (
    HTTPStatus.BAD_REQUEST,
    HTTPStatus.FORBIDDEN,
    HTTPStatus.UNPROCESSABLE_ENTITY,
    HTTPStatus.INTERNAL_SERVER_ERROR,
)
_EXCEEDED_QUOTA = re.compile(r"exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)")
_GENERATED_NAME = re.compile(r'^pods "[^"]*" is forbidden: ')


@dataclass(frozen=True)
class ReplacementCheck:
    """Why pods on these Kubernetes nodes would not be replaced. `obstacles` has a sentence by the pod's controller."""

    node_names: frozenset[str] = frozenset()
    obstacles: Mapping[ObjectRef | None, str] = field(default_factory=dict)

    def obstacle_for(self, pod: Pod) -> str:
        return self.obstacles.get(pod.owner, "")


NOT_CHECKED = ReplacementCheck()


def check_replacements(manager: K3sAccess, state: K3sState, node_names: frozenset[str], job: Job) -> ReplacementCheck:
    """Ask the controllers whether they work, and create one pod of each workload in a dry run. Raises NasError."""
    pods = {
        pod.owner: pod
        for pod in movable_pods(state, node_names)
        if pod.owner is not None and isinstance(state.objects.get(pod.owner), Workload)
    }
    if not pods:
        return ReplacementCheck(node_names)
    if fault := _controller_fault(manager, state, job):
        return ReplacementCheck(node_names, dict.fromkeys(pods, fault))
    client = manager.find_ready_client(job)
    by_owner = group_by(movable_pods(state, node_names), lambda pod: pod.owner)
    tasks = {owner.key: partial(_creation_obstacle, client, state, owner, by_owner[owner]) for owner in pods}
    obstacles = gather_or_raise(tasks, job)
    for webhook in lost_webhooks(state, read_pod_webhooks(client, job), node_names):
        text = _("New pods need the admission webhook {name}, which would go down and could not start on another node.")
        for owner, pod in pods.items():
            if webhook.intercepts(pod) and not obstacles[owner.key]:
                obstacles[owner.key] = text.format(name=webhook.name)
    return ReplacementCheck(node_names, {ObjectRef.from_key(key): text for key, text in obstacles.items() if text})


def _controller_fault(manager: K3sAccess, state: K3sState, job: Job) -> str:
    """Return why no pod would be replaced at all. One server with a working controller suffices."""
    for stalled in state.stalled_controllers:
        return join_sentences(stalled.title, stalled.evidence)
    probes = [probe for controller in Controller for probe in controller_probes(state, controller)]
    by_server = group_by(probes, lambda probe: probe.node)
    tasks = {name: partial(_failing_targets, manager.cluster.nodes[name], group) for name, group in by_server.items()}
    failing = gather_or_raise(tasks, job).values()
    for controller in Controller:
        if failing and all(controller.label in targets for targets in failing):
            return join_sentences(_("{target} is not responding").format(target=controller.label))
    return ""


def _failing_targets(server: Node, probes: Sequence[Probe], job: Job) -> set[str]:
    observations = probe_from_node(server, probes, CONTROLLER_TIMEOUT, job)
    pairs = zip(probes, observations, strict=True)
    return {
        probe.target for probe, seen in pairs if seen.failure in (FailureKind.NO_RESPONSE, FailureKind.BAD_RESPONSE)
    }


def _creation_obstacle(
    client: KubernetesClient, state: K3sState, owner: ObjectRef, pods: Sequence[Pod], job: Job
) -> str:
    pod = pods[-1]
    if not (controller := get_if_exists(client, owner.api_path, job)):
        return ""
    with parsing_response():
        replacement = _replacement_pod(controller, pod)
        # The pods of a stateful set each have their own claims.
        specs = (_replacement_pod(controller, each)["spec"] for each in (pods if pod.claims else [pod]))
        for spec in specs:
            if obstacle := dependency_obstacle(client, state, spec, pod.namespace, job):
                return obstacle
    path = Kind.POD.collection_path(pod.namespace)
    try:
        client.request("POST", path, job, query={"dryRun": "All"}, body=replacement, timeout_seconds=ADMISSION_TIMEOUT)
    except ApiError as error:
        if error.status not in _REFUSALS:
            raise
        if not fits_once_evicted(error.stderr, pod):
            reason = _GENERATED_NAME.sub("", error.stderr)
            return join_sentences(_("Kubernetes refuses to create the pod again: {reason}").format(reason=reason))
    return ""


def _replacement_pod(controller: ApiObject, pod: Pod) -> ApiObject:
    """Build the pod as its controller would."""
    template = controller["spec"]["template"]
    claims = [claim["metadata"]["name"] for claim in controller["spec"].get("volumeClaimTemplates", ())]
    volumes = [volume for volume in template["spec"].get("volumes", ()) if volume["name"] not in claims]
    volumes += ({"name": name, "persistentVolumeClaim": {"claimName": f"{name}-{pod.name}"}} for name in claims)
    owner = {name: controller[name] for name in ("apiVersion", "kind")}
    owner |= {name: controller["metadata"][name] for name in ("name", "uid")}
    metadata = {name: template.get("metadata", {}).get(name, {}) for name in ("labels", "annotations")}
    metadata |= {"generateName": f"{owner['name']}-", "ownerReferences": [owner | {"controller": True}]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"] | {"volumes": volumes}}


def fits_once_evicted(refusal: str, pod: Pod) -> bool:
    """Return whether the refusal is only about a quota in which the old pod makes enough room."""
    exceeded = _EXCEEDED_QUOTA.search(refusal)
    if exceeded is None:
        return False
    with parsing_response():
        requested, used, limits = map(_parse_quantities, exceeded.groups())
        # The old pod may request less, if it is older than the defaults of a limit range.
        own = {"cpu": pod.cpu_request, "memory": pod.memory_request}
        growth = {name: amount - own.get(name.removeprefix("requests."), amount) for name, amount in requested.items()}
        return all(round(used[name] + growth[name] - limits[name], 6) <= 0 for name in requested)


def _parse_quantities(text: str) -> dict[str, float]:
    """Parse a list such as "pods=1,requests.memory=1Gi"."""
    pairs = (item.split("=") for item in text.split(","))
    return {name: parse_quantity(amount) for name, amount in pairs}
