"""Verify that an agent has been removed."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.planning import require_leader


def verify_gone(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    state = manager.read_datacenter("", job)
    require_leader(state)
    name = condition.args["node"]
    if name in state.nodes_by_name or any(server.address == condition.args["raft_address"] for server in state.servers):
        return _("Consul still lists {node}.").format(node=state.display_name(name))
    return ""


VERIFIERS = {"members.gone": verify_gone}
