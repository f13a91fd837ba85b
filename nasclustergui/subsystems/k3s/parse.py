"""Convert the API's objects to the model. Call the parsers within `remote.kubernetes.watch.parsing_response`."""

import re
import string
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any

from nasclustergui.core.port_probes import NO_PROBE_LABEL
from nasclustergui.subsystems.k3s.model import (
    WORKLOAD_KINDS,
    ClaimPhase,
    ConfigObject,
    Container,
    ContainerState,
    DisruptionBudget,
    EndpointSlice,
    HostPort,
    Ingress,
    IngressBackend,
    Kind,
    KubeEvent,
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
    VolumeClaim,
    Workload,
    application_name,
)
from nasclustergui.subsystems.k3s.parse_selectors import parse_placement, parse_selector
from nasclustergui.subsystems.k3s.selectors import Taint

ApiObject = Mapping[str, Any]

_ROLE_PREFIX = "node-role.kubernetes.io/"
_FAULT_CONDITIONS = ("MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable")
_NODE_STATUSES = {"True": NodeStatus.READY, "False": NodeStatus.NOT_READY}
_SYSTEM_PATH = re.compile(r"/(dev|proc|sys|run|lib/modules|var/(run|log|lib/kubelet)|etc/(localtime|timezone))(/|$)")
_TRAEFIK_RESOLVER_OR_FILE = re.compile(
    r"certificatesresolvers|--configfile|^/etc/traefik/?$|/traefik\.(ya?ml|toml)$", re.I
)
_QUANTITY_FACTORS = {
    **{suffix: 1000.0**power for power, suffix in enumerate(("n", "u", "m", "", *"kMGTPE"), start=-3)},
    **{f"{prefix}i": 1024.0**power for power, prefix in enumerate("KMGTPE", start=1)},
}


def parse_object(kind: Kind, raw: ApiObject) -> KubeObject:
    """Parse an object. Config maps and secrets are expected as table rows; see `ApiCollection.as_table`."""
    return _PARSERS[kind](kind, raw)


def parse_quantity(text: str) -> float:
    """Parse a quantity such as "250m", "64Mi" or "1e3"."""
    number = text.rstrip(string.ascii_letters)
    return float(number) * _QUANTITY_FACTORS[text[len(number) :]]


def parse_time(text: str | None) -> float:
    return datetime.fromisoformat(text).timestamp() if text else 0.0


def _common_fields(kind: Kind, raw: ApiObject) -> dict[str, Any]:
    metadata = raw["metadata"]
    namespace = metadata.get("namespace", "")
    owner = next((owner for owner in metadata.get("ownerReferences", ()) if owner.get("controller")), None)
    return {
        "ref": ObjectRef(kind.value, namespace, metadata["name"]),
        "uid": metadata.get("uid", ""),
        "created_at": parse_time(metadata.get("creationTimestamp")),
        "owner": ObjectRef(owner["kind"], namespace, owner["name"]) if owner else None,
        "terminating": "deletionTimestamp" in metadata,
    }


def _condition(raw: ApiObject, name: str, status: str | None = None) -> ApiObject:
    """Return the condition of this type, or an empty mapping if it is missing or has another status."""
    conditions = raw.get("status", {}).get("conditions") or ()
    return next((item for item in conditions if item["type"] == name and status in (None, item["status"])), {})


def _parse_node(kind: Kind, raw: ApiObject) -> KubeNode:
    labels = raw["metadata"].get("labels", {})
    spec = raw["spec"]
    status = raw["status"]
    ready = _condition(raw, "Ready")
    allocatable = status.get("allocatable", {})
    return KubeNode(
        **_common_fields(kind, raw),
        status=_NODE_STATUSES.get(ready.get("status", ""), NodeStatus.UNKNOWN),
        status_message=ready.get("message", ""),
        cordoned=spec.get("unschedulable", False),
        is_server=f"{_ROLE_PREFIX}control-plane" in labels or f"{_ROLE_PREFIX}master" in labels,
        is_etcd_member=f"{_ROLE_PREFIX}etcd" in labels,
        fault_conditions=tuple(name for name in _FAULT_CONDITIONS if _condition(raw, name, "True")),
        addresses=tuple(item["address"] for item in status.get("addresses", ())),
        version=status.get("nodeInfo", {}).get("kubeletVersion", ""),
        labels=labels,
        taints=tuple(Taint(item["key"], item.get("value", ""), item["effect"]) for item in spec.get("taints", ())),
        allocatable_cpu=parse_quantity(allocatable.get("cpu", "0")),
        allocatable_memory=parse_quantity(allocatable.get("memory", "0")),
        max_pods=int(parse_quantity(allocatable.get("pods", "0"))),
        extended_resources={name: parse_quantity(value) for name, value in allocatable.items() if _is_extended(name)},
    )


def _is_extended(resource: str) -> bool:
    return "/" in resource or resource.startswith("hugepages-")


def _parse_pod(kind: Kind, raw: ApiObject) -> Pod:
    spec = raw["spec"]
    status = raw.get("status", {})
    labels = raw["metadata"].get("labels", {})
    cause = _condition(raw, "PodScheduled", "False") or status
    volumes = spec.get("volumes", ())
    containers = [*spec.get("initContainers", ()), *spec["containers"]]
    requested = (name for container in containers for name in container.get("resources", {}).get("requests", ()))
    return Pod(
        **_common_fields(kind, raw),
        node_name=spec.get("nodeName", ""),
        phase=PodPhase(status.get("phase", PodPhase.PENDING)),
        ready=bool(_condition(raw, "Ready", "True")),
        ready_changed_at=parse_time(_condition(raw, "Ready").get("lastTransitionTime")),
        reason=cause.get("reason", ""),
        message=cause.get("message", ""),
        address=status.get("podIP", ""),
        labels=labels,
        containers=_parse_containers(spec, status),
        claims=tuple(item["persistentVolumeClaim"]["claimName"] for item in volumes if "persistentVolumeClaim" in item),
        empty_dirs=tuple(item["name"] for item in volumes if "emptyDir" in item),
        host_paths=_writable_host_paths(volumes, containers),
        is_static="kubernetes.io/config.mirror" in raw["metadata"].get("annotations", {}),
        placement=parse_placement(spec),
        cpu_request=_total_request(spec, "cpu"),
        memory_request=_total_request(spec, "memory"),
        extended_requests={name: _total_request(spec, name) for name in requested if _is_extended(name)},
        awaits_default_scheduler=(
            spec.get("schedulerName") == "default-scheduler"
            and "nodeName" not in spec
            and not _condition(raw, "PodScheduled")
        ),
        redirected_ports=parse_redirected_ports(spec),
        may_store_certificates=application_name(labels) == "traefik" and any(map(_may_have_resolver, containers)),
    )


def parse_redirected_ports(pod_spec: ApiObject) -> tuple[HostPort, ...]:
    if pod_spec.get("hostNetwork"):  # Such a pod listens on the node itself.
        return ()
    return tuple(
        HostPort(port["hostPort"], "" if port.get("hostIP") == "0.0.0.0" else port.get("hostIP", ""))
        for container in pod_spec.get("containers", ())
        for port in container.get("ports", ())
        if port.get("hostPort") and port.get("protocol", "TCP") == "TCP"
    )


def _may_have_resolver(container: ApiObject) -> bool:
    """Return whether Traefik's settings name a certificate resolver, or a file that could."""
    settings = [
        *container.get("command", ()),
        *container.get("args", ()),
        *(variable["name"] for variable in container.get("env", ())),
        *(mount["mountPath"] for mount in container.get("volumeMounts", ())),
    ]
    return any(map(_TRAEFIK_RESOLVER_OR_FILE.search, settings))


def _writable_host_paths(volumes: Iterable[ApiObject], containers: Iterable[ApiObject]) -> tuple[str, ...]:
    mounts = (mount for container in containers for mount in container.get("volumeMounts", ()))
    writable = {mount["name"] for mount in mounts if not mount.get("readOnly")}
    paths = (volume["hostPath"]["path"] for volume in volumes if "hostPath" in volume and volume["name"] in writable)
    return tuple(path for path in paths if not _SYSTEM_PATH.match(path))


def _total_request(spec: ApiObject, resource: str) -> float:
    """Return what the scheduler reserves: the sum of the containers and sidecars, or the largest init container."""

    def request(container: ApiObject) -> float:
        return parse_quantity(container.get("resources", {}).get("requests", {}).get(resource, "0"))

    init_containers = spec.get("initContainers", ())
    sidecars = [container for container in init_containers if container.get("restartPolicy") == "Always"]
    return max([sum(map(request, [*spec["containers"], *sidecars])), *map(request, init_containers)])


def _parse_containers(spec: ApiObject, status: ApiObject) -> tuple[Container, ...]:
    reported = [*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())]
    statuses = {item["name"]: item for item in reported}
    return tuple(
        _parse_container(container, statuses.get(container["name"], {}), is_init=section == "initContainers")
        for section in ("initContainers", "containers")
        for container in spec.get(section, ())
    )


def _parse_container(spec: ApiObject, status: ApiObject, *, is_init: bool) -> Container:
    """Parse a container without its termination message, which can be the end of the container's log."""
    states = status.get("state", {})
    waiting = states.get("waiting", {})
    last_exit = states.get("terminated") or status.get("lastState", {}).get("terminated", {})
    return Container(
        name=spec["name"],
        image=spec.get("image", ""),
        is_init=is_init,
        id=status.get("containerID", "").rpartition("/")[2],
        state=ContainerState(next(iter(states), ContainerState.WAITING)),
        ready=status.get("ready", False),
        restarts=status.get("restartCount", 0),
        reason=waiting.get("reason", ""),
        message=waiting.get("message", ""),
        exit_code=last_exit.get("exitCode"),
        exit_reason=last_exit.get("reason", ""),
        memory_limit=spec.get("resources", {}).get("limits", {}).get("memory", ""),
        started_at=parse_time(states.get("running", {}).get("startedAt")),
        last_started_at=parse_time(last_exit.get("startedAt")),
        last_exited_at=parse_time(last_exit.get("finishedAt")),
    )


def _parse_workload(kind: Kind, raw: ApiObject) -> Workload:
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status", {})
    template = spec["jobTemplate"]["spec"]["template"] if kind is Kind.CRON_JOB else spec["template"]
    failure = (
        _condition(raw, "ReplicaFailure", "True")
        or _condition(raw, "Progressing", "False")
        or _condition(raw, "Failed", "True")
    )
    revision = metadata.get("annotations", {}).get("deployment.kubernetes.io/revision", "")
    retention = spec.get("persistentVolumeClaimRetentionPolicy", {})
    scheduled_at = parse_time(status.get("lastScheduleTime"))
    return Workload(
        **_common_fields(kind, raw),
        **_replica_counts(kind, spec, status),
        generation=metadata.get("generation", 0),
        observed_generation=status.get("observedGeneration", 0),
        revision=int(revision) if revision.isdecimal() else 0,
        containers=_parse_containers(template["spec"], status={}),
        update_strategy=(spec.get("strategy") or spec.get("updateStrategy", {})).get("type", ""),
        paused=bool(spec.get("paused") or spec.get("suspend")),
        completed=bool(_condition(raw, "Complete", "True")),
        failure_message=failure.get("message") or failure.get("reason", ""),
        schedule=spec.get("schedule", ""),
        node_name=template["spec"].get("nodeName", ""),
        deletes_claims_when_scaled=retention.get("whenScaled") == "Delete",
        deletes_claims_when_deleted=retention.get("whenDeleted") == "Delete",
        template_labels=template.get("metadata", {}).get("labels", {}),
        changed_at=_changed_at(metadata),
        last_scheduled_at=scheduled_at,
        lacks_success=not status.get("active") and parse_time(status.get("lastSuccessfulTime")) < scheduled_at,
    )


def _changed_at(metadata: ApiObject) -> float:
    """Return when anything but the status was last written, or 0 if unknown. Scaling leaves no time."""
    entries = (entry for entry in metadata.get("managedFields", ()) if entry.get("subresource") != "status")
    times = [parse_time(entry.get("time")) for entry in entries]
    return max(times) if times and all(times) else 0.0


def _replica_counts(kind: Kind, spec: ApiObject, status: ApiObject) -> dict[str, Any]:
    if kind is Kind.CRON_JOB:
        return {}
    if kind is Kind.JOB:
        return {"desired_count": spec.get("completions", 1), "ready_count": status.get("succeeded", 0)}
    if kind is Kind.DAEMON_SET:
        return {
            "desired_count": status.get("desiredNumberScheduled", 0),
            "ready_count": status.get("numberReady", 0),
            "updated_count": status.get("updatedNumberScheduled", 0),
        }
    return {
        "desired_count": spec.get("replicas", 1),
        "ready_count": status.get("readyReplicas", 0),
        "updated_count": status.get("replicas" if kind is Kind.REPLICA_SET else "updatedReplicas", 0),
    }


def _load_balancer_addresses(raw: ApiObject) -> tuple[str, ...]:
    entries = raw.get("status", {}).get("loadBalancer", {}).get("ingress", ())
    return tuple(entry.get("ip") or entry.get("hostname", "") for entry in entries)


def _parse_service(kind: Kind, raw: ApiObject) -> KubeService:
    def port_text(port: ApiObject) -> str:
        node_port = f":{port['nodePort']}" if "nodePort" in port else ""
        return f"{port['port']}{node_port}/{port.get('protocol', 'TCP')}"

    spec = raw["spec"]
    external = (*_load_balancer_addresses(raw), *spec.get("externalIPs", ()), spec.get("externalName"))
    return KubeService(
        **_common_fields(kind, raw),
        type=spec.get("type", ""),
        cluster_ip=spec.get("clusterIP", ""),
        external_addresses=tuple(filter(None, external)),
        ports=tuple(map(port_text, spec.get("ports", ()))),
        selector=parse_selector({"matchLabels": spec["selector"]}) if spec.get("selector") else None,
        tcp_ports=tuple(
            ServicePort(port.get("name", ""), port["port"], port.get("nodePort", 0))
            for port in spec.get("ports", ())
            if port.get("protocol", "TCP") == "TCP"
        ),
        is_node_local=spec.get("externalTrafficPolicy") == "Local",
        allows_probes=raw["metadata"].get("annotations", {}).get(NO_PROBE_LABEL) != "false",
    )


def _parse_endpoint_slice(kind: Kind, raw: ApiObject) -> EndpointSlice:
    fields = _common_fields(kind, raw)
    ports = {port.get("name", ""): port["port"] for port in raw.get("ports") or () if port.get("port")}

    def parse_backend(endpoint: ApiObject) -> ServiceBackend:
        target = endpoint.get("targetRef", {})
        pod = (
            ObjectRef(Kind.POD.value, fields["ref"].namespace, target["name"])
            if target.get("kind") == Kind.POD
            else None
        )
        return ServiceBackend(endpoint["addresses"][0], pod, ports)

    ready = (item for item in raw.get("endpoints") or () if item.get("conditions", {}).get("ready") is not False)
    return EndpointSlice(
        **fields,
        service_name=raw["metadata"].get("labels", {}).get("kubernetes.io/service-name", ""),
        is_ipv6=raw["addressType"] == "IPv6",
        backends=tuple(map(parse_backend, ready)),
    )


def _parse_ingress(kind: Kind, raw: ApiObject) -> Ingress:
    def parse_backend(service: ApiObject) -> IngressBackend:
        return IngressBackend(service["name"], str(service["port"].get("number") or service["port"].get("name", "")))

    def backend_text(backend: ApiObject) -> str:
        if "service" in backend:
            target = parse_backend(backend["service"])
            return f"{target.service}:{target.port}"
        return str(backend["resource"]["name"])

    spec = raw["spec"]
    routes = [
        (f"{rule.get('host', '*')}{path.get('path', '')}", path["backend"])
        for rule in spec.get("rules", ())
        for path in rule.get("http", {}).get("paths", ())
    ]
    if "defaultBackend" in spec:
        routes.append(("*", spec["defaultBackend"]))
    return Ingress(
        **_common_fields(kind, raw),
        ingress_class=spec.get("ingressClassName", ""),
        addresses=_load_balancer_addresses(raw),
        routes=tuple(f"{route} → {backend_text(backend)}" for route, backend in routes),
        backends=tuple(parse_backend(backend["service"]) for _route, backend in routes if "service" in backend),
    )


def _parse_claim(kind: Kind, raw: ApiObject) -> VolumeClaim:
    spec = raw["spec"]
    status = raw.get("status", {})
    sizes = status.get("capacity") or spec.get("resources", {}).get("requests", {})
    return VolumeClaim(
        **_common_fields(kind, raw),
        phase=ClaimPhase(status.get("phase", ClaimPhase.PENDING)),
        volume=spec.get("volumeName", ""),
        storage_class=spec.get("storageClassName", ""),
        capacity=int(parse_quantity(sizes.get("storage", "0"))),
    )


def _parse_volume(kind: Kind, raw: ApiObject) -> PersistentVolume:
    terms = raw["spec"].get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms", ())
    return PersistentVolume(
        **_common_fields(kind, raw),
        reclaim_policy=raw["spec"].get("persistentVolumeReclaimPolicy", ""),
        node_affinity=tuple(map(parse_selector, terms)),
        host_path=raw["spec"].get("hostPath", {}).get("path", ""),
    )


def _parse_config_row(kind: Kind, raw: ApiObject) -> ConfigObject:
    secret_type = ""
    if kind is Kind.SECRET:
        _name, secret_type, entry_count, *_others = raw["cells"]
    else:
        _name, entry_count, *_others = raw["cells"]
    return ConfigObject(**_common_fields(kind, raw), type=secret_type, entry_count=int(entry_count))


def _parse_budget(kind: Kind, raw: ApiObject) -> DisruptionBudget:
    spec = raw["spec"]
    status = raw.get("status", {})
    return DisruptionBudget(
        **_common_fields(kind, raw),
        selector=parse_selector(spec["selector"]) if "selector" in spec else None,
        disruptions_allowed=status.get("disruptionsAllowed", 0),
        current_healthy=status.get("currentHealthy", 0),
        desired_healthy=status.get("desiredHealthy", 0),
        expected_pods=status.get("expectedPods", 0),
        always_evicts_unhealthy=spec.get("unhealthyPodEvictionPolicy") == "AlwaysAllow",
    )


def _parse_event(kind: Kind, raw: ApiObject) -> KubeEvent:
    subject = raw["involvedObject"]
    series = raw.get("series") or {}
    last_seen = series.get("lastObservedTime") or raw.get("lastTimestamp") or raw.get("eventTime")
    return KubeEvent(
        **_common_fields(kind, raw),
        subject=ObjectRef(subject.get("kind", ""), subject.get("namespace", ""), subject.get("name", "")),
        is_warning=raw.get("type") == "Warning",
        reason=raw.get("reason", ""),
        message=raw.get("message", "").strip(),
        count=series.get("count") or raw.get("count") or 1,
        last_seen_at=parse_time(last_seen or raw["metadata"].get("creationTimestamp")),
    )


_PARSERS: Mapping[Kind, Callable[[Kind, ApiObject], KubeObject]] = {
    Kind.NODE: _parse_node,
    Kind.NAMESPACE: lambda kind, raw: KubeObject(**_common_fields(kind, raw)),
    Kind.POD: _parse_pod,
    **dict.fromkeys(WORKLOAD_KINDS, _parse_workload),
    Kind.SERVICE: _parse_service,
    Kind.ENDPOINT_SLICE: _parse_endpoint_slice,
    Kind.INGRESS: _parse_ingress,
    Kind.VOLUME_CLAIM: _parse_claim,
    Kind.VOLUME: _parse_volume,
    Kind.CONFIG_MAP: _parse_config_row,
    Kind.SECRET: _parse_config_row,
    Kind.DISRUPTION_BUDGET: _parse_budget,
    Kind.EVENT: _parse_event,
}
