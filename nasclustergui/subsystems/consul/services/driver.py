"""Verify a registration in the catalog, which an agent updates in the background."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.planning import find_instance, require_leader
from nasclustergui.subsystems.consul.services.registration import instance_fingerprint


def verify_instance(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    """An empty summary stands for an instance that does not exist."""
    state = manager.read_datacenter("", job)
    require_leader(state)
    instance = find_instance(state, condition.args["node"], condition.args["id"])
    summary = instance_fingerprint(instance) if instance else ""
    if summary == condition.args["summary"]:
        return ""
    return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


VERIFIERS = {"services.instance": verify_instance}
