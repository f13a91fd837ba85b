"""Verify that an object is gone."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.k3s.checks import ObjectCheck
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Kind
from nasclustergui.subsystems.k3s.queries import get_if_exists


@dataclass(frozen=True)
class ObjectDeleted(ObjectCheck, postcondition="deleted"):
    uid: str  # A stateful set reuses the names of its pods.

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        body = get_if_exists(manager.find_ready_client(job), self.ref.api_path, job)
        metadata = body.get("metadata")
        if metadata is None or self.uid not in ("", metadata["uid"]):
            return ""
        if finalizers := metadata.get("finalizers"):
            return _("The object is waiting for these finalizers: {names}.").format(names=", ".join(finalizers))
        obstacles = body["status"].get("conditions", ()) if self.ref.kind == Kind.NAMESPACE else ()
        reasons = (item["message"] for item in obstacles if item["status"] == "True")
        return join_sentences(_("The object is still terminating."), *reasons)
