"""Examples of Consul's plans."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.core.services import SERVICE_PRESETS
from nasclustergui.subsystems.consul.cli.request import plan_request
from nasclustergui.subsystems.consul.commands import ApiWriteRequest
from nasclustergui.subsystems.consul.coordination.plans import plan_elect, plan_release
from nasclustergui.subsystems.consul.maintenance.plans import plan_disable_maintenance, plan_enable_maintenance
from nasclustergui.subsystems.consul.members.plans import plan_force_leave
from nasclustergui.subsystems.consul.model import (
    NODE_MAINTENANCE_CHECK,
    CheckStatus,
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulSession,
    ConsulState,
    MemberStatus,
)
from nasclustergui.subsystems.consul.recovery.model import AgentHost, QuorumSurvey
from nasclustergui.subsystems.consul.recovery.plans import plan_rebuild_quorum, plan_start_servers
from nasclustergui.subsystems.consul.services.plans import plan_deregister, plan_deregister_instance, plan_register
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session
from nasclustergui.subsystems.consul.snapshots.archive import SnapshotFile
from nasclustergui.subsystems.consul.snapshots.plans import plan_restore_snapshot, plan_save_snapshot

PEERS = ("10.0.0.1:8300", "10.0.0.2:8300", "10.0.0.3:8300")
MAINTENANCE = ConsulCheck("node2", NODE_MAINTENANCE_CHECK, "Maintenance", CheckStatus.MAINTENANCE, notes="New disks")
NODES = (
    ConsulNode("node1", "10.0.0.1", MemberStatus.ALIVE, "node1", is_server=True),
    ConsulNode("node2", "10.0.0.2", MemberStatus.ALIVE, "node2", is_server=True, checks=(MAINTENANCE,)),
    ConsulNode("node3", "10.0.0.3", MemberStatus.FAILED, "node3", is_server=True),
)
SESSION = ConsulSession("adf4238a-882b-9ddc-4a9d-5b6758e4159e", "backup", "node1", lock_delay_seconds=15)
STATE = ConsulState(
    datacenter="dc1",
    has_leader=True,
    nodes=NODES,
    servers=tuple(
        ConsulServer(
            node.name, peer, id=node.name, status=node.status, profile_node=node.name, in_raft=True, is_voter=True
        )
        for node, peer in zip(NODES, PEERS, strict=True)
    ),
    instances=(
        ConsulInstance("node1", "smb", "smb", "10.0.0.1", 445),
        ConsulInstance("node2", "smb", "smb", "10.0.0.2", 445, status=CheckStatus.MAINTENANCE),
        ConsulInstance("node3", "smb", "smb", "10.0.0.3", 445, status=CheckStatus.CRITICAL),
    ),
    sessions=(SESSION,),
)
SNAPSHOT = SnapshotFile("/backup/dc1.snap", size=4096, sha256="0" * 64, index=7, taken_at=1.7e9, server_ids=("node1",))


def running_server(n: int, peers: tuple[str, ...] = PEERS) -> AgentHost:
    return AgentHost(
        node=f"node{n}",
        addresses=(f"10.0.0.{n}",),
        is_running=True,
        raft_directory="/var/lib/consul/raft",
        unit="consul.service",
        owner="998:998",
        node_id=f"id-{n}",
        peers=peers,
    )


SURVEY = QuorumSurvey(
    hosts=(running_server(1), AgentHost("node2", ("10.0.0.2",))),
    errors={"node3": "node3: timeout"},
    node_names={"10.0.0.3": "node3"},
)


def examples() -> Iterator[Plan]:
    yield plan_register(STATE, SERVICE_PRESETS["web"], ("node1", "node2"), "office")
    yield plan_deregister(STATE, "smb", (), "office")
    yield plan_deregister_instance(STATE, "node1", "smb", "office")
    yield plan_enable_maintenance(STATE, "node1", "smb", "Upgrade", "office")
    yield plan_disable_maintenance(STATE, "node2", "", "office")
    yield plan_force_leave(STATE, "node3", "office")
    yield plan_destroy_session(STATE, SESSION.id, "office")
    yield plan_save_snapshot(STATE, "/backup/new.snap", "office")
    yield plan_restore_snapshot(STATE, SNAPSHOT, "/backup/new.snap", "office")
    yield plan_start_servers(SURVEY, "office")
    yield plan_rebuild_quorum(SURVEY, "office")
    yield plan_request(ApiWriteRequest("/v1/agent/maintenance", {"enable": "false"}), "office")
    yield plan_elect("lab", "service/db/leader", "desk")
    yield plan_release(replace(STATE, own_lock_keys_by_session={SESSION.id: "/service/db/leader"}), SESSION.id, "lab")
