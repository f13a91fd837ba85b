"""Verify maintenance mode in the catalog, where it is a critical check, and the checks after a maintenance."""

from __future__ import annotations

import json

from nasclustergui.core.command import Command, Result
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.consul.commands import LIST_FAILING_CHECKS_ARGV
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import CheckStatus
from nasclustergui.subsystems.consul.parse import translate_parse_errors
from nasclustergui.subsystems.consul.read import read_agent_checks


def verify_mode(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    checks = manager.client.get(f"/v1/health/node/{condition.args['node']}", job)
    with translate_parse_errors():
        is_enabled = any(check["CheckID"] == condition.args["check"] for check in checks or ())
    if is_enabled == bool(condition.args["enabled"]):
        return ""
    return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


def list_failing_checks(manager: ConsulManager, _node: str, _command: Command, job: Job) -> Result:
    failing = (check for check in manager.read_datacenter("", job).checks if check.status.is_failing)
    return Result(0, "".join(f"{check.node}: {check.name}\n" for check in failing))


def verify_checks(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    """Ask the agent itself, because the catalog may still have the status from before the reboot."""
    awaited = json.loads(condition.args["checks"])
    checks = read_agent_checks(manager.client.for_node(condition.args["node"]), job, only_failing=True)
    critical = [check.name for check in checks if check.id in awaited and check.status is CheckStatus.CRITICAL]
    return _("Still critical: {checks}.").format(checks=summarize_names(critical)) if critical else ""


COMMAND_RUNNERS = {LIST_FAILING_CHECKS_ARGV: list_failing_checks}
VERIFIERS = {"maintenance.mode": verify_mode, "maintenance.checks": verify_checks}
