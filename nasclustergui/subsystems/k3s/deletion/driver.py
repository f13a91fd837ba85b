"""Verify that an object is gone."""

from __future__ import annotations

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import Kind, ObjectRef
from nasclustergui.subsystems.k3s.queries import get_if_exists


def verify_deleted(manager: K3sManager, condition: Postcondition, job: Job) -> str:
    ref = ObjectRef.from_key(condition.args["object"])
    body = get_if_exists(manager.find_ready_client(job), ref.api_path, job)
    metadata = body.get("metadata")
    if metadata is None or condition.args["uid"] not in ("", metadata["uid"]):
        return ""
    if finalizers := metadata.get("finalizers"):
        return _("The object is waiting for these finalizers: {names}.").format(names=", ".join(finalizers))
    obstacles = body["status"].get("conditions", ()) if ref.kind == Kind.NAMESPACE else ()
    reasons = (item["message"] for item in obstacles if item["status"] == "True")
    return join_sentences(_("The object is still terminating."), *reasons)


VERIFIERS = {"deleted": verify_deleted}
