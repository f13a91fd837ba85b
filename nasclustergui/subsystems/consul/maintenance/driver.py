"""Verify maintenance mode in the catalog, where it is a critical check."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.parse import parsing


def verify_mode(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    checks = manager.client.get(f"/v1/health/node/{condition.args['node']}", job)
    with parsing():
        is_enabled = any(check["CheckID"] == condition.args["check"] for check in checks or ())
    if is_enabled == bool(condition.args["enabled"]):
        return ""
    return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


VERIFIERS = {"maintenance.mode": verify_mode}
