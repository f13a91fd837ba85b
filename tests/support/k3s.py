"""States of K3s clusters for tests: built ones, and one recorded from upstream Kubernetes in the lab."""

import json
import time
from base64 import b64encode
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from nasclustergui.core.profile import ServiceProfile
from nasclustergui.subsystems.k3s.model import (
    ApiServer,
    CertificateExpiry,
    ClaimPhase,
    Container,
    ContainerState,
    Controller,
    DisruptionBudget,
    EndpointSlice,
    HostPort,
    Ingress,
    IngressBackend,
    K3sState,
    Kind,
    KubeNode,
    KubeObject,
    KubeService,
    NodeStatus,
    ObjectRef,
    PersistentVolume,
    Pod,
    PodPhase,
    ServiceBackend,
    ServicePort,
    StalledController,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.parse import parse_object
from nasclustergui.subsystems.k3s.parse_selectors import parse_selector
from nasclustergui.subsystems.k3s.read import build_state
from nasclustergui.subsystems.k3s.selectors import Selector
from tests.support import cluster_scenes

PROFILE = replace(cluster_scenes.PROFILE, k3s=ServiceProfile(("node1",)))
NAMESPACE = "shop"
NOW = time.time()
RUNNING = Container("app", "web:1", id="c1", state=ContainerState.RUNNING, ready=True)
CRASHING = Container("app", "web:1", id="c1", reason="CrashLoopBackOff", exit_code=3, restarts=5)


def encoded(text: str) -> str:
    return b64encode(text.encode()).decode()


def system_namespace(created_at: float) -> KubeObject:
    return KubeObject(ObjectRef(Kind.NAMESPACE, "", "kube-system"), created_at=created_at)


def selector(**labels: str) -> Selector:
    return parse_selector({"matchLabels": labels})


def node(number: int, *, server: bool = False, **changes: Any) -> KubeNode:
    name = f"node{number}"
    ref = ObjectRef(Kind.NODE, "", name)
    plain = KubeNode(
        ref,
        profile_node=name,
        labels={"host": name},
        allocatable_cpu=4.0,
        allocatable_memory=2.0**33,
        version="v1.34.3",
    )
    return replace(plain, **{"is_server": server, "is_etcd_member": server, **changes})


def pod(name: str, node_number: int, /, **changes: Any) -> Pod:
    running = Pod(
        ObjectRef(Kind.POD, NAMESPACE, name),
        uid=name,
        created_at=NOW,
        node_name=f"node{node_number}",
        phase=PodPhase.RUNNING,
        ready=True,
        containers=(RUNNING,),
    )
    return replace(running, **changes)


def deployment(name: str, *node_numbers: int, kind: Kind = Kind.DEPLOYMENT, **pod_changes: Any) -> list[KubeObject]:
    """Return a workload, its replica set if it is a deployment, and a pod on each of the nodes."""
    total = len(node_numbers)
    template = (Container("app", "web:1"),)
    owners = [
        Workload(
            ObjectRef(kind, NAMESPACE, name),
            desired_count=total,
            ready_count=total,
            updated_count=total,
            containers=template,
            template_labels={"app": name},
        )
    ]
    if kind is Kind.DEPLOYMENT:
        owners.append(replace(owners[0], ref=ObjectRef(Kind.REPLICA_SET, NAMESPACE, f"{name}-1"), owner=owners[0].ref))
    pods = (
        pod(f"{name}-{index}", number, owner=owners[-1].ref, labels={"app": name}, **pod_changes)
        for index, number in enumerate(node_numbers)
    )
    return [*owners, *pods]


def service(app: str, *pod_names: str, target: int = 8080, **changes: Any) -> list[KubeObject]:
    """Return a service with port 80, and its endpoint slice with these pods. With `target` 0, they lack the port."""
    ports = {"http": target} if target else {}
    backends = tuple(
        ServiceBackend(f"10.42.0.{index}", ObjectRef(Kind.POD, NAMESPACE, name), ports)
        for index, name in enumerate(pod_names)
    )
    plain = KubeService(ObjectRef(Kind.SERVICE, NAMESPACE, app), selector=selector(app=app))
    return [
        replace(plain, **{"tcp_ports": (ServicePort("http", 80),), **changes}),
        EndpointSlice(ObjectRef(Kind.ENDPOINT_SLICE, NAMESPACE, app), service_name=app, backends=backends),
    ]


def ingress(name: str) -> Ingress:
    return Ingress(ObjectRef(Kind.INGRESS, NAMESPACE, name), backends=(IngressBackend(name, "80"),))


def local_claim(name: str, node_number: int) -> list[KubeObject]:
    return [
        VolumeClaim(ObjectRef(Kind.VOLUME_CLAIM, NAMESPACE, name), phase=ClaimPhase.BOUND, volume=name),
        PersistentVolume(ObjectRef(Kind.VOLUME, "", name), node_affinity=(selector(host=f"node{node_number}"),)),
    ]


def budget(app: str, *, healthy: int, required: int, name: str = "") -> DisruptionBudget:
    return DisruptionBudget(
        ObjectRef(Kind.DISRUPTION_BUDGET, NAMESPACE, name or app),
        selector=selector(app=app),
        disruptions_allowed=max(0, healthy - required),
        current_healthy=healthy,
        desired_healthy=required,
        expected_pods=healthy,
    )


def cluster(*objects: KubeObject, nodes: int = 3, servers: int = 1, now: float = NOW) -> K3sState:
    """Return a state with these objects. A later object replaces an earlier one, or a default node, of its name."""
    defaults = [node(number, server=number <= servers) for number in range(1, nodes + 1)]
    unique = {item.ref: item for item in (*defaults, *objects)}.values()
    state = build_state({kind: tuple(item for item in unique if item.kind == kind) for kind in Kind}, now)
    api_servers = tuple(
        ApiServer(item.profile_node, "" if item.is_ready else "unreachable") for item in state.nodes if item.is_server
    )
    return replace(state, queried_server="node1", api_servers=api_servers)


@cache
def recorded_objects() -> list[dict[str, Any]]:
    """Return the API's objects for the sample and the faulty workloads of the lab."""
    lines = (Path(__file__).parents[1] / "recorded/k3s/objects.jsonl").read_text("utf-8").splitlines()
    return [json.loads(line) for line in lines]


def office() -> K3sState:
    parsed = [parse_object(Kind(raw["kind"]), raw) for raw in recorded_objects()]
    matched = [replace(item, profile_node=item.name) for item in parsed if isinstance(item, KubeNode)]
    return cluster(*parsed, *matched, nodes=0, now=max(item.created_at for item in parsed))


HOST_PORT_8080 = cluster(pod("proxy", 2, redirected_ports=(HostPort(8080),)))
TROUBLES = {
    "K3s certificates have expired": replace(cluster(), certificates=(CertificateExpiry("node1", expires_at=1.0),)),
    "a K3s datastore is missing": replace(cluster(), servers_without_datastore=("node1",)),
    "the K3s datastore was reset": replace(cluster(system_namespace(NOW)), first_pod_times=(1.0,)),
    "a K3s server is down": cluster(node(3, server=True, status=NodeStatus.UNKNOWN), servers=3),
    "a Kubernetes node is cordoned": cluster(node(2, cordoned=True)),
    "a service selects no pod": cluster(*service("web")),
    "an ingress has no backend": cluster(ingress("web")),
    "the scheduler has stalled": replace(
        cluster(), stalled_controllers=(StalledController(Controller.SCHEDULER, "No server renews its leader lease."),)
    ),
    "a deployment is in a crash loop": cluster(*deployment("web", 2, ready=False, containers=(CRASHING,))),
}
