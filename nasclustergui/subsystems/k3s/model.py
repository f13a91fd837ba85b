"""The state of a K3s cluster. It holds no values of secrets, config maps or environment variables.

A `node_name` is the name in Kubernetes, and a `profile_node` the name of the same machine in the profile.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property
from typing import NamedTuple
from urllib.parse import quote

from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.k3s.selectors import Placement, Selector, Taint


class Kind(StrEnum):
    """The kinds of objects that are read."""

    NODE = "Node"
    NAMESPACE = "Namespace"
    POD = "Pod"
    DEPLOYMENT = "Deployment"
    REPLICA_SET = "ReplicaSet"
    STATEFUL_SET = "StatefulSet"
    DAEMON_SET = "DaemonSet"
    JOB = "Job"
    CRON_JOB = "CronJob"
    SERVICE = "Service"
    ENDPOINT_SLICE = "EndpointSlice"
    INGRESS = "Ingress"
    VOLUME_CLAIM = "PersistentVolumeClaim"
    VOLUME = "PersistentVolume"
    CONFIG_MAP = "ConfigMap"
    SECRET = "Secret"
    DISRUPTION_BUDGET = "PodDisruptionBudget"
    EVENT = "Event"

    @property
    def plural(self) -> str:
        return "ingresses" if self is Kind.INGRESS else f"{self.lower()}s"

    def collection_path(self, namespace: str = "") -> str:
        """Return the API path of the objects in a namespace, or of all objects."""
        prefix = f"/apis/{_API_GROUPS[self]}/v1" if self in _API_GROUPS else "/api/v1"
        scope = f"/namespaces/{quote(namespace, safe='')}" if namespace else ""
        return f"{prefix}{scope}/{self.plural}"


_API_GROUPS = {
    Kind.DEPLOYMENT: "apps",
    Kind.REPLICA_SET: "apps",
    Kind.STATEFUL_SET: "apps",
    Kind.DAEMON_SET: "apps",
    Kind.JOB: "batch",
    Kind.CRON_JOB: "batch",
    Kind.ENDPOINT_SLICE: "discovery.k8s.io",
    Kind.INGRESS: "networking.k8s.io",
    Kind.DISRUPTION_BUDGET: "policy",
}
WORKLOAD_KINDS = (Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DAEMON_SET, Kind.REPLICA_SET, Kind.CRON_JOB, Kind.JOB)
# By application; from Traefik's Helm chart and K3s's manifest of metrics-server.
_SCRATCH_VOLUMES = {"traefik": ("data", "tmp", "plugins"), "metrics-server": ("tmp-dir", "tmp")}


class ObjectRef(NamedTuple):
    """Identifies an object. `kind` is a `Kind`, or any other kind for an owner or the subject of an event."""

    kind: str
    namespace: str
    name: str

    @classmethod
    def from_key(cls, key: str) -> ObjectRef:
        kind, _slash, rest = key.partition("/")
        namespace, _slash, name = rest.partition("/")
        return cls(kind, namespace, name)

    @property
    def key(self) -> str:
        """The key of its row and the subject of its actions, such as "Deployment/shop/web" or "Node//node1"."""
        return "/".join(self)

    @property
    def full_name(self) -> str:
        return f"{self.namespace}/{self.name}" if self.namespace else self.name

    @property
    def kind_and_name(self) -> str:
        return f"{self.kind} {self.full_name}"

    @property
    def api_path(self) -> str:
        return f"{Kind(self.kind).collection_path(self.namespace)}/{quote(self.name, safe='')}"


@dataclass(frozen=True)
class KubeObject:
    """What all objects have. `owner` is its controller, and `terminating` says that it is being deleted."""

    ref: ObjectRef
    uid: str = ""
    created_at: float = 0.0
    owner: ObjectRef | None = None
    terminating: bool = False

    @property
    def kind(self) -> str:
        return self.ref.kind

    @property
    def namespace(self) -> str:
        return self.ref.namespace

    @property
    def name(self) -> str:
        return self.ref.name


class NodeStatus(StrEnum):
    READY = "Ready"
    NOT_READY = "NotReady"
    UNKNOWN = "Unknown"  # The kubelet has stopped reporting.


@stored_as(fault_conditions="pressures", allocatable_memory="memory", allocatable_cpu="cpu")
@dataclass(frozen=True)
class KubeNode(KubeObject):
    """A Kubernetes node.

    Attributes:
        profile_node: Empty if the machine is not in the profile.
        unreachable: Whether neither SSH nor the API server reaches it. Kubernetes reports that up to a minute later.
        fault_conditions: The conditions that report a fault, such as "DiskPressure".
        allocatable_cpu: Allocatable cores.
        allocatable_memory: Allocatable bytes.
        extended_resources: Allocatable devices and huge pages, by names such as "nvidia.com/gpu".
    """

    profile_node: str = ""
    status: NodeStatus = NodeStatus.READY
    status_message: str = ""
    unreachable: bool = False
    cordoned: bool = False
    is_server: bool = False
    is_etcd_member: bool = False
    fault_conditions: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    version: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    taints: tuple[Taint, ...] = ()
    allocatable_cpu: float = 0.0
    allocatable_memory: float = 0.0
    max_pods: int = 110
    extended_resources: Mapping[str, float] = field(default_factory=dict)

    @property
    def is_ready(self) -> bool:
        return self.status is NodeStatus.READY and not self.unreachable

    @property
    def display_name(self) -> str:
        return self.profile_node or self.name


class ContainerState(StrEnum):
    WAITING = "waiting"
    RUNNING = "running"
    TERMINATED = "terminated"


@dataclass(frozen=True)
class Container:
    """A container of a pod. In a workload's template, only `name`, `image` and `is_init` are set.

    Attributes:
        reason: Why it is waiting, such as "CrashLoopBackOff".
        exit_code: Of its latest run that has ended, like `exit_reason` (such as "OOMKilled").
        started_at: When its current run began.
        last_started_at, last_exited_at: When its latest run that has ended began and ended.
        probe_failure: The kubelet's warning, if a liveness or startup probe failed recently.
        keeps_restarting: Whether it runs now, but has been restarted repeatedly and has not been stable since.
    """

    name: str
    image: str = ""
    is_init: bool = False
    id: str = ""
    state: ContainerState = ContainerState.WAITING
    ready: bool = False
    restarts: int = 0
    reason: str = ""
    message: str = ""
    exit_code: int | None = None
    exit_reason: str = ""
    memory_limit: str = ""
    started_at: float = 0.0
    last_started_at: float = 0.0
    last_exited_at: float = 0.0
    probe_failure: str = ""
    keeps_restarting: bool = False


class PodPhase(StrEnum):
    PENDING = "Pending"
    RUNNING = "Running"
    SUCCEEDED = "Succeeded"
    FAILED = "Failed"
    UNKNOWN = "Unknown"


@dataclass(frozen=True)
class HostPort:
    """A TCP port of the node that the packet filter redirects to a pod, at one address or ("") at all."""

    number: int
    address: str = ""


@stored_as(is_stuck_unready="stalled")
@dataclass(frozen=True)
class Pod(KubeObject):
    """A pod. Its phase stays Running in a crash loop and on a dead node; see `diagnosis.diagnose_pod`.

    Attributes:
        node_lost: Whether its node is not ready, so that its reported status cannot be trusted.
        is_stuck_unready: Whether it has not been ready for minutes. `message` is then its latest warning,
            if it has none.
        reason: Such as "Evicted" or "Unschedulable", explained by `message`.
        claims: The names of its volume claims.
        empty_dirs: The names of its emptyDir volumes.
        host_paths: The paths of the hostPath volumes in which it can store data.
        is_static: Whether the kubelet runs it from a file.
        awaits_default_scheduler: Whether Kubernetes' own scheduler has yet to look at it.
        may_store_certificates: Whether it is a Traefik that has, or may have, a certificate resolver.
    """

    node_name: str = ""
    node_lost: bool = False
    phase: PodPhase = PodPhase.PENDING
    ready: bool = False
    ready_changed_at: float = 0.0
    is_stuck_unready: bool = False
    reason: str = ""
    message: str = ""
    address: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    containers: tuple[Container, ...] = ()
    claims: tuple[str, ...] = ()
    empty_dirs: tuple[str, ...] = ()
    host_paths: tuple[str, ...] = ()
    is_static: bool = False
    placement: Placement = field(default_factory=Placement)
    cpu_request: float = 0.0
    memory_request: float = 0.0
    extended_requests: Mapping[str, float] = field(default_factory=dict)
    awaits_default_scheduler: bool = False
    redirected_ports: tuple[HostPort, ...] = ()
    may_store_certificates: bool = False

    @property
    def application(self) -> str:
        return application_name(self.labels)

    @property
    def empty_dirs_with_data(self) -> tuple[str, ...]:
        """Its emptyDir volumes, except those that the components of K3s are known to use as scratch space."""
        scratch = () if self.may_store_certificates else _SCRATCH_VOLUMES.get(self.application, ())
        return tuple(name for name in self.empty_dirs if name not in scratch)

    @property
    def is_restarting(self) -> bool:
        """Whether a container runs now, but has been restarted repeatedly and recently."""
        return any(container.keeps_restarting for container in self.containers)

    @property
    def is_finished(self) -> bool:
        return self.phase in (PodPhase.SUCCEEDED, PodPhase.FAILED)

    @property
    def is_serving(self) -> bool:
        return self.ready and not self.node_lost and not self.terminating

    @property
    def restarts(self) -> int:
        return sum(container.restarts for container in self.containers)


@stored_as(failure_message="failure", updated_count="updated", ready_count="ready", desired_count="desired")
@dataclass(frozen=True)
class Workload(KubeObject):
    """An object of one of the `WORKLOAD_KINDS`.

    Attributes:
        desired_count: Replicas; nodes for a daemon set; completions for a job.
        ready_count: As the controller reports it; for a job, the pods that succeeded. See `K3sState.serving_count`.
        updated_count: The pods that have the current template.
        revision: Of a deployment or replica set.
        paused: Whether a deployment is paused, or a job or cron job is suspended.
        failure_message: The controller's message if a rollout is stuck, pods cannot be created or a job has failed.
        node_name: The `nodeName` of its template, which bypasses the scheduler.
        changed_at: When its spec or metadata last changed; 0 if unknown.
        last_scheduled_at: When a cron job last started a job.
        is_overdue: Whether a cron job has missed its schedule.
        lacks_success: Whether a cron job has no active job, and none has succeeded since it last started one.
    """

    desired_count: int = 0
    ready_count: int = 0
    updated_count: int = 0
    generation: int = 0
    observed_generation: int = 0
    revision: int = 0
    containers: tuple[Container, ...] = ()
    update_strategy: str = ""
    paused: bool = False
    completed: bool = False
    failure_message: str = ""
    schedule: str = ""
    node_name: str = ""
    deletes_claims_when_scaled: bool = False
    deletes_claims_when_deleted: bool = False
    template_labels: Mapping[str, str] = field(default_factory=dict)
    changed_at: float = 0.0
    last_scheduled_at: float = 0.0
    is_overdue: bool = False
    lacks_success: bool = False

    @property
    def is_batch(self) -> bool:
        return self.kind in (Kind.JOB, Kind.CRON_JOB)

    @property
    def images(self) -> tuple[str, ...]:
        return tuple(container.image for container in self.containers if not container.is_init)


@dataclass(frozen=True)
class ServicePort:
    name: str
    number: int
    node_port: int = 0


@dataclass(frozen=True)
class KubeService(KubeObject):
    """A service.

    Attributes:
        ports: Written as kubectl does, such as "80:30080/TCP".
        is_node_local: Whether external traffic is accepted only by the nodes that have one of its pods.
        allows_probes: False if an annotation turns its probes off.
    """

    type: str = ""
    cluster_ip: str = ""
    external_addresses: tuple[str, ...] = ()
    ports: tuple[str, ...] = ()
    selector: Selector | None = None
    tcp_ports: tuple[ServicePort, ...] = ()
    is_node_local: bool = False
    allows_probes: bool = True

    def find_tcp_port(self, name_or_number: str) -> ServicePort | None:
        return next((port for port in self.tcp_ports if name_or_number in (port.name, str(port.number))), None)


@dataclass(frozen=True)
class ServiceBackend:
    """An address to which a service sends traffic. `ports` has its port by the name of the service's port."""

    address: str
    pod: ObjectRef | None = None
    ports: Mapping[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class EndpointSlice(KubeObject):
    """Some of the ready backends of a service."""

    service_name: str = ""
    is_ipv6: bool = False
    backends: tuple[ServiceBackend, ...] = ()


@dataclass(frozen=True)
class IngressBackend:
    """A service in the namespace of the ingress, and the name or number of its port."""

    service: str
    port: str


@dataclass(frozen=True)
class Ingress(KubeObject):
    """An ingress. `routes` are such as "shop.example.org/ → web:80"."""

    ingress_class: str = ""
    addresses: tuple[str, ...] = ()
    routes: tuple[str, ...] = ()
    backends: tuple[IngressBackend, ...] = ()


class ClaimPhase(StrEnum):
    PENDING = "Pending"
    BOUND = "Bound"
    LOST = "Lost"


@dataclass(frozen=True)
class VolumeClaim(KubeObject):
    phase: ClaimPhase = ClaimPhase.PENDING
    volume: str = ""
    storage_class: str = ""
    capacity: int = 0


@dataclass(frozen=True)
class PersistentVolume(KubeObject):
    """A volume. If it has a `node_affinity`, only nodes that match one of those selectors can use it."""

    reclaim_policy: str = ""
    node_affinity: tuple[Selector, ...] = ()
    host_path: str = ""


@dataclass(frozen=True)
class ConfigObject(KubeObject):
    """A config map or a secret, without its data."""

    type: str = ""
    entry_count: int = 0


@dataclass(frozen=True)
class DisruptionBudget(KubeObject):
    selector: Selector | None = None
    disruptions_allowed: int = 0
    current_healthy: int = 0
    desired_healthy: int = 0
    expected_pods: int = 0
    always_evicts_unhealthy: bool = False

    def covers(self, pod: Pod) -> bool:
        return pod.namespace == self.namespace and self.selector is not None and self.selector.matches(pod.labels)


@dataclass(frozen=True)
class KubeEvent(KubeObject):
    subject: ObjectRef = field(default=ObjectRef(kind="", namespace="", name=""))
    is_warning: bool = False
    reason: str = ""
    message: str = ""
    count: int = 1
    last_seen_at: float = 0.0


@dataclass(frozen=True)
class ApiServer:
    """The API server on one of the profile's K3s servers. `error` is why it is not ready."""

    profile_node: str
    error: str = ""


class Controller(StrEnum):
    """The parts of the control plane that replace pods, by the names of their leases."""

    MANAGER = "kube-controller-manager"
    SCHEDULER = "kube-scheduler"

    @property
    def label(self) -> str:
        return _("The Kubernetes scheduler") if self is Controller.SCHEDULER else _("The Kubernetes controller manager")


@dataclass(frozen=True)
class StalledController:
    controller: Controller
    evidence: str

    @property
    def title(self) -> str:
        return _("{controller} is not working").format(controller=self.controller.label)


@stored_as(ca_expires_at="authority_expires_at")
@dataclass(frozen=True)
class CertificateExpiry:
    """When the first of a node's own certificates expires, and on a server the first authority."""

    profile_node: str
    expires_at: float | None = None
    ca_expires_at: float | None = None
    error: str = ""


@stored_as(config_maps_and_secrets="configs", api_servers="servers", disruption_budgets="budgets")
@dataclass(frozen=True)
class K3sState:
    """Everything known at one moment. Objects are sorted by namespace and name, and events newest first.

    Attributes:
        queried_server: The profile node whose API server was read.
        workloads: Also the replica sets of deployments and the jobs of cron jobs; see `top_level_workloads`.
        servers_without_datastore: The profile nodes on which K3s runs although its database has been removed.
        first_pod_times: When each node first ran a pod, where that is known.
    """

    read_at: float = 0.0
    queried_server: str = ""
    api_servers: tuple[ApiServer, ...] = ()
    nodes: tuple[KubeNode, ...] = ()
    namespaces: tuple[KubeObject, ...] = ()
    workloads: tuple[Workload, ...] = ()
    pods: tuple[Pod, ...] = ()
    services: tuple[KubeService, ...] = ()
    ingresses: tuple[Ingress, ...] = ()
    claims: tuple[VolumeClaim, ...] = ()
    volumes: tuple[PersistentVolume, ...] = ()
    config_maps_and_secrets: tuple[ConfigObject, ...] = ()
    disruption_budgets: tuple[DisruptionBudget, ...] = ()
    events: tuple[KubeEvent, ...] = ()
    certificates: tuple[CertificateExpiry, ...] = ()
    endpoint_slices: tuple[EndpointSlice, ...] = ()
    stalled_controllers: tuple[StalledController, ...] = ()
    servers_without_datastore: tuple[str, ...] = ()
    first_pod_times: tuple[float, ...] = ()

    @property
    def datastore_created_at(self) -> float | None:
        """The API server creates the namespace kube-system at its first start, and never deletes it."""
        return next((namespace.created_at for namespace in self.namespaces if namespace.name == "kube-system"), None)

    @cached_property
    def objects(self) -> Mapping[ObjectRef, KubeObject]:
        """All objects except events and endpoint slices."""
        groups = (
            self.nodes,
            self.namespaces,
            self.workloads,
            self.pods,
            self.services,
            self.ingresses,
            self.claims,
            self.volumes,
            self.config_maps_and_secrets,
            self.disruption_budgets,
        )
        return {item.ref: item for group in groups for item in group}

    def require_object(self, key: str) -> KubeObject:
        """Return the object with this `ObjectRef.key`. Raises NotFound."""
        ref = ObjectRef.from_key(key)
        if ref not in self.objects:
            raise NotFound(_("{kind} {name} does not exist.").format(kind=ref.kind, name=ref.full_name))
        return self.objects[ref]

    @cached_property
    def nodes_by_name(self) -> Mapping[str, KubeNode]:
        return {node.name: node for node in self.nodes}

    def node_by_profile_name(self, profile_node: str) -> KubeNode | None:
        return next((node for node in self.nodes if node.profile_node == profile_node), None)

    def node_display_name(self, node_name: str) -> str:
        node = self.nodes_by_name.get(node_name)
        return node.display_name if node else node_name

    @cached_property
    def top_level_workloads(self) -> tuple[Workload, ...]:
        """The workloads that no other workload controls."""
        return tuple(workload for workload in self.workloads if self._top_level_workload_of[workload.ref] is workload)

    def workload_of(self, pod: Pod) -> Workload | None:
        """Return the pod's top workload: its deployment rather than its replica set."""
        return self._top_level_workload_of.get(pod.owner)

    def children_of(self, workload: Workload) -> Sequence[Workload]:
        """Return the replica sets of a deployment, or the jobs of a cron job."""
        return self._workloads_by_owner.get(workload.ref, ())

    def pods_of(self, workload: Workload) -> list[Pod]:
        """Return the pods of the workload and of its children."""
        pods: list[Pod] = []
        for owner in (workload, *self.children_of(workload)):
            pods += self._pods_by_owner.get(owner.ref, ())
        return pods

    @cached_property
    def standalone_pods(self) -> tuple[Pod, ...]:
        """The pods without a workload. An operator may still own them."""
        groups = (pods for owner, pods in self._pods_by_owner.items() if owner not in self._top_level_workload_of)
        return tuple(pod for pods in groups for pod in pods)

    def pods_on(self, node_name: str) -> Sequence[Pod]:
        return self._pods_by_node.get(node_name, ())

    def pods_in(self, namespace: str) -> Sequence[Pod]:
        return self._pods_by_namespace.get(namespace, ())

    def pods_matching(self, namespace: str, selector: Selector) -> list[Pod]:
        indexed = (self._pods_by_label.get((namespace, label), ()) for label in selector.exact_labels)
        candidates = min(indexed, key=len, default=self.pods_in(namespace))
        return [pod for pod in candidates if selector.matches(pod.labels)]

    def backends_of(self, service: ObjectRef) -> list[ServiceBackend]:
        """Return a service's ready backends. Of two address families only IPv4 counts, since pods may ignore IPv6."""
        slices = self._slices_by_service.get((service.namespace, service.name), ())
        preferred = [item for item in slices if not item.is_ipv6] or slices
        return [backend for item in preferred for backend in item.backends]

    def serving_pod_of(self, backend: ServiceBackend) -> Pod | None:
        """Return the backend's pod, unless it is on a dead node or is published although it is not ready."""
        pod = self.objects.get(backend.pod) if backend.pod else None
        return pod if isinstance(pod, Pod) and pod.is_serving else None

    def service_of(self, ingress: Ingress, backend: IngressBackend) -> KubeService | None:
        service = self.objects.get(ObjectRef(Kind.SERVICE, ingress.namespace, backend.service))
        return service if isinstance(service, KubeService) else None

    def serving_count(self, workload: Workload) -> int:
        """Count the ready pods, without those on a dead node that Kubernetes still counts."""
        return sum(pod.is_serving for pod in self.pods_of(workload))

    def volume_of(self, namespace: str, claim_name: str) -> PersistentVolume | None:
        claim = self.objects.get(ObjectRef(Kind.VOLUME_CLAIM, namespace, claim_name))
        if not isinstance(claim, VolumeClaim):
            return None
        volume = self.objects.get(ObjectRef(Kind.VOLUME, namespace="", name=claim.volume))
        return volume if isinstance(volume, PersistentVolume) else None

    def nodes_for_claim(self, namespace: str, claim_name: str) -> frozenset[str] | None:
        """Return the names of the nodes that can use the claim's volume, or None if it is not restricted."""
        volume = self.volume_of(namespace, claim_name)
        if volume is None or not volume.node_affinity:
            return None
        return frozenset(
            node.name
            for node in self.nodes
            if any(term.matches_node(node.name, node.labels) for term in volume.node_affinity)
        )

    def host_paths_of(self, pod: Pod) -> tuple[str, ...]:
        """Return the paths on the pod's node that hold its data, but do not tie it to that node."""
        volumes = filter(None, (self.volume_of(pod.namespace, claim) for claim in pod.claims))
        claimed = (volume.host_path for volume in volumes if volume.host_path and not volume.node_affinity)
        return (*pod.host_paths, *claimed)

    @cached_property
    def _top_level_workload_of(self) -> Mapping[ObjectRef | None, Workload]:
        by_ref: dict[ObjectRef | None, Workload] = {workload.ref: workload for workload in self.workloads}
        return {ref: by_ref.get(workload.owner, workload) for ref, workload in by_ref.items()}

    @cached_property
    def _workloads_by_owner(self) -> Mapping[ObjectRef | None, list[Workload]]:
        return group_by(self.workloads, lambda workload: workload.owner)

    @cached_property
    def _slices_by_service(self) -> Mapping[tuple[str, str], Sequence[EndpointSlice]]:
        return group_by(self.endpoint_slices, lambda item: (item.namespace, item.service_name))

    @cached_property
    def _pods_by_owner(self) -> Mapping[ObjectRef | None, list[Pod]]:
        return group_by(self.pods, lambda pod: pod.owner)

    @cached_property
    def _pods_by_node(self) -> Mapping[str, list[Pod]]:
        return group_by(self.pods, lambda pod: pod.node_name)

    @cached_property
    def _pods_by_namespace(self) -> Mapping[str, list[Pod]]:
        return group_by(self.pods, lambda pod: pod.namespace)

    @cached_property
    def _pods_by_label(self) -> Mapping[tuple[str, tuple[str, str]], Sequence[Pod]]:
        index: dict[tuple[str, tuple[str, str]], list[Pod]] = {}
        for pod in self.pods:
            for label in pod.labels.items():
                index.setdefault((pod.namespace, label), []).append(pod)
        return index


def application_name(labels: Mapping[str, str]) -> str:
    return labels.get("app.kubernetes.io/name") or labels.get("k8s-app", "")


def group_by[T, K](items: Iterable[T], key: Callable[[T], K]) -> dict[K, list[T]]:
    groups: dict[K, list[T]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups
