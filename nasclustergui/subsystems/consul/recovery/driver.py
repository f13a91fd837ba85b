"""Verify that Consul's agents are back."""

from __future__ import annotations

import json

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.remote.consul.errors import AgentUnavailable
from nasclustergui.subsystems.consul.manager import ConsulManager


def verify_leader(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    try:
        leaders = {
            manager.client.for_node(node).read_leader_address(job) for node in json.loads(condition.args["nodes"])
        }
    except AgentUnavailable as error:
        return error.message_with_hint
    return "" if len(leaders) == 1 and all(leaders) else _("Consul has no leader.")


def verify_responds(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    manager.client.for_node(condition.args["node"]).read_leader_address(job)
    return ""


VERIFIERS = {"recovery.leader": verify_leader, "recovery.responds": verify_responds}
