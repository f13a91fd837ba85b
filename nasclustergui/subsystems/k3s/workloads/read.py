"""Read the revisions of a workload."""

from nasclustergui.core.job import Job
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef, Workload
from nasclustergui.subsystems.k3s.parse import ApiObject, parse_object, parse_time
from nasclustergui.subsystems.k3s.queries import get_object
from nasclustergui.subsystems.k3s.workloads.model import Revision, RolloutHistory


def read_history(client: KubernetesClient, ref: ObjectRef, job: Job) -> RolloutHistory:
    workload = get_object(client, ref, job)
    labels = workload["spec"]["selector"].get("matchLabels", {})
    query = {"labelSelector": ",".join(f"{name}={value}" for name, value in labels.items())}
    collection = "replicasets" if ref.kind == Kind.DEPLOYMENT else "controllerrevisions"
    revisions = [
        _parse_revision(item)
        for item in client.get(f"/apis/apps/v1/namespaces/{ref.namespace}/{collection}", job, query)["items"]
        if any(owner["uid"] == workload["metadata"]["uid"] for owner in item["metadata"].get("ownerReferences", ()))
    ]
    return RolloutHistory(ref, tuple(sorted(revisions, key=lambda revision: -revision.number)))


def _parse_revision(item: ApiObject) -> Revision:
    metadata = item["metadata"]
    annotations = metadata.get("annotations", {})
    template = item.get("data", item)["spec"]["template"]
    earlier = annotations.get("deployment.kubernetes.io/revision-history", "").split(",")
    return Revision(
        number=item.get("revision") or int(annotations.get("deployment.kubernetes.io/revision", 0)),
        name=metadata["name"],
        images=tuple(container.get("image", "") for container in template["spec"]["containers"]),
        created_at=parse_time(metadata["creationTimestamp"]),
        earlier_numbers=tuple(int(number) for number in earlier if number.isdecimal()),
    )


def parse_workload(ref: ObjectRef, raw: ApiObject) -> Workload:
    workload = parse_object(Kind(ref.kind), raw)
    assert isinstance(workload, Workload)
    return workload
