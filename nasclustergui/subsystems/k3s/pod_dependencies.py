"""Check what the scheduler and the kubelet need for a new pod. Admission, and thus a dry run, ignores all of it."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.dependencies import DependencyFault, find_broken_chains
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef, VolumeClaim
from nasclustergui.subsystems.k3s.parse import ApiObject
from nasclustergui.subsystems.k3s.queries import get_if_exists

_REFERENCE_KINDS = {"configMap": Kind.CONFIG_MAP, "secret": Kind.SECRET, "persistentVolumeClaim": Kind.VOLUME_CLAIM}
# The secrets with which a volume is attached and mounted.
_CSI_SECRETS = ("controllerPublishSecretRef", "nodeStageSecretRef", "nodePublishSecretRef")

RequiredKeys = dict[ObjectRef, set[str]]


def dependency_obstacle(client: KubernetesClient, state: K3sState, spec: ApiObject, namespace: str, job: Job) -> str:
    """Return why a pod with this spec could not start, or "". Raises NasError."""
    required = _required_objects(spec, namespace)
    for chain in find_broken_chains(list(required), partial(_inspect, client, state, required, job)):
        return chain.describe(lambda ref: ref.kind_and_name)
    return ""


def _inspect(
    client: KubernetesClient, state: K3sState, required: RequiredKeys, job: Job, ref: ObjectRef
) -> Iterator[ObjectRef | DependencyFault]:
    found = state.objects.get(ref)
    if found is None:
        text = _("A new pod could not start, because {object} does not exist.")
        yield DependencyFault(text.format(object=ref.kind_and_name))
    elif isinstance(found, VolumeClaim):
        if found.terminating:
            text = _("A new pod could not start with its data, because {object} is being deleted.")
            yield DependencyFault(text.format(object=ref.kind_and_name))
        if found.volume:
            yield ObjectRef(Kind.VOLUME, namespace="", name=found.volume)
    elif ref.kind == Kind.VOLUME:
        csi = get_if_exists(client, ref.api_path, job).get("spec", {}).get("csi", {})
        for secret in filter(None, map(csi.get, _CSI_SECRETS)):
            yield ObjectRef(Kind.SECRET, secret["namespace"], secret["name"])
    elif keys := required.get(ref):
        body = get_if_exists(client, ref.api_path, job)
        for key in sorted(keys.difference(body.get("data", ()), body.get("binaryData", ()))):
            text = _("A new pod could not start, because {object} has no key {key}.")
            yield DependencyFault(text.format(object=ref.kind_and_name, key=key))


def _required_objects(spec: ApiObject, namespace: str) -> RequiredKeys:
    """Return the claims, config maps and secrets that are not optional, each with the keys that the pod names."""
    containers = [*spec.get("initContainers", ()), *spec["containers"]]
    sources = [
        *spec["volumes"],
        *(source for volume in spec["volumes"] for source in volume.get("projected", {}).get("sources") or ()),
        *(source for container in containers for source in container.get("envFrom", ())),
        *(variable.get("valueFrom", {}) for container in containers for variable in container.get("env", ())),
    ]
    references = (
        (kind, source.get(prefix + suffix))
        for source in sources
        for prefix, kind in _REFERENCE_KINDS.items()
        for suffix in ("", "Ref", "KeyRef")
    )
    required: RequiredKeys = {}
    for kind, reference in references:
        if reference and not reference.get("optional"):
            name = reference.get("name") or reference.get("secretName") or reference.get("claimName", "")
            keys = required.setdefault(ObjectRef(kind, namespace, name), set())
            keys.update(item["key"] for item in (reference, *reference.get("items", ())) if "key" in item)
    return required
