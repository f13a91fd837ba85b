"""Checks of Consul's catalog, agents, sessions and locks. An agent updates the catalog in the background."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.remote.consul.errors import AgentUnavailable
from nasclustergui.remote.consul.kv_format import translate_parse_errors
from nasclustergui.subsystems.consul.model import CheckStatus
from nasclustergui.subsystems.consul.planning import find_instance, require_leader
from nasclustergui.subsystems.consul.read import read_agent_checks
from nasclustergui.subsystems.consul.services.registration import instance_fingerprint

if TYPE_CHECKING:
    from nasclustergui.subsystems.consul.manager import ConsulManager


@stored_as(check_id="check")
@dataclass(frozen=True)
class MaintenanceModeIs(Check["ConsulManager"], postcondition="maintenance.mode"):
    """The catalog shows maintenance mode as a critical health check."""

    node: str
    check_id: str
    enabled: bool

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        checks = manager.client.get(f"/v1/health/node/{self.node}", job)
        with translate_parse_errors():
            is_enabled = any(check["CheckID"] == self.check_id for check in checks or ())
        if is_enabled == self.enabled:
            return ""
        return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


@stored_as(ids="checks")
@dataclass(frozen=True)
class HealthChecksRecovered(Check["ConsulManager"], postcondition="maintenance.checks"):
    """Ask the agent itself, because the catalog may still have the status from before the reboot."""

    node: str
    ids: Annotated[list[str], JSON]

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        checks = read_agent_checks(manager.client.for_node(self.node), job, only_failing=True)
        critical = [check.name for check in checks if check.id in self.ids and check.status is CheckStatus.CRITICAL]
        return _("Still critical: {checks}.").format(checks=summarize_names(critical)) if critical else ""


@dataclass(frozen=True)
class AgentRemoved(Check["ConsulManager"], postcondition="members.gone"):
    node: str
    raft_address: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        state = manager.read_datacenter("", job)
        require_leader(state)
        if self.node in state.nodes_by_name or any(server.address == self.raft_address for server in state.servers):
            return _("Consul still lists {node}.").format(node=state.display_name(self.node))
        return ""


@dataclass(frozen=True)
class AgentJoined(Check["ConsulManager"], postcondition="members.joined"):
    """The agent is alive, may write to the catalog and, if it is a server, votes."""

    node: str
    is_server: bool

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        state = manager.read_datacenter("", job)
        require_leader(state)
        member = state.nodes_by_name.get(self.node)
        if member is None or not member.is_alive:
            return _("No Consul agent is running on {node}.").format(node=self.node)
        if self.is_server and all(voter.name != self.node for voter in state.healthy_voters()):
            return _("{node} is not a healthy voter.").format(node=self.node)
        entry = manager.client.get(f"/v1/catalog/node/{self.node}", job)
        with translate_parse_errors():
            # The leader registers every member, but only the agent itself adds these addresses.
            if entry and entry["Node"].get("TaggedAddresses"):
                return ""
        return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


@dataclass(frozen=True)
class AgentsAgreeOnLeader(Check["ConsulManager"], postcondition="recovery.leader"):
    nodes: Annotated[list[str], JSON]

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        try:
            leaders = {manager.client.for_node(node).read_leader_address(job) for node in self.nodes}
        except AgentUnavailable as error:
            return error.message_with_hint
        return "" if len(leaders) == 1 and all(leaders) else _("Consul has no leader.")


@dataclass(frozen=True)
class AgentResponds(Check["ConsulManager"], postcondition="recovery.responds"):
    node: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        manager.client.for_node(self.node).read_leader_address(job)
        return ""


@stored_as(fingerprint="summary")
@dataclass(frozen=True)
class CatalogInstanceIs(Check["ConsulManager"], postcondition="services.instance"):
    """An empty fingerprint stands for an instance that does not exist."""

    node: str
    id: str
    fingerprint: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        state = manager.read_datacenter("", job)
        require_leader(state)
        instance = find_instance(state, self.node, self.id)
        fingerprint = instance_fingerprint(instance) if instance else ""
        if fingerprint == self.fingerprint:
            return ""
        return _("The agent has not updated the catalog. Check its log and the permissions of its own ACL token.")


@dataclass(frozen=True)
class SessionEnded(Check["ConsulManager"], postcondition="sessions.gone"):
    id: str
    datacenter: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        sessions = manager.client.get(f"/v1/session/info/{self.id}", job, {"dc": self.datacenter})
        return _("The session still exists.") if sessions else ""


@dataclass(frozen=True)
class ConsulLockHeld(Check["ConsulManager"], postcondition="lock.held"):
    path: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        current = manager.key_value_store().get(self.path, job=job)
        is_held = current is not None and current.lease == manager.stores.lease_keepers_by_key[self.path].id
        return "" if is_held else _("{name} is no longer held.").format(name=self.path)
