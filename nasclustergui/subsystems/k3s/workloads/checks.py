"""The postconditions of changes to workloads."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.k3s.checks import ObjectCheck
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.workloads.read import parse_workload, read_history


@dataclass(frozen=True)
class HasReplicas(ObjectCheck, postcondition="replicas"):
    replicas: int

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        replicas = parse_workload(self.ref, self.read_object(manager, job)).desired_count
        if replicas == self.replicas:
            return ""
        return _("The workload is scaled to {n}. An autoscaler may be controlling it.").format(n=replicas)


@dataclass(frozen=True)
class HasImage(ObjectCheck, postcondition="image"):
    container: str
    image: str

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        workload = parse_workload(self.ref, self.read_object(manager, job))
        images = {container.name: container.image for container in workload.containers}
        image = images.get(self.container, "")
        return "" if image == self.image else _("The container's image is “{image}”.").format(image=image)


@dataclass(frozen=True)
class HasRevision(ObjectCheck, postcondition="revision"):
    name: str

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        revisions = read_history(manager.find_ready_client(job), self.ref, job).revisions
        is_current = revisions and revisions[0].name == self.name
        return "" if is_current else _("Another user or a controller has changed the object in the meantime.")
