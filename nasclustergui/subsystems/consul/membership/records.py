"""Read the nodes' heartbeats, drains and pending maintenance from Consul."""

from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.nodes.model import NodeRecords
from nasclustergui.keyvalue.nodes.read import refresh_records
from nasclustergui.machines.heartbeat.files import UNIT as HEARTBEAT_UNIT
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.subsystems.consul.model import ConsulState


def read_node_records(
    previous: NodeRecords, state: ConsulState, profile: Profile, store: KeyValueStore, job: Job
) -> NodeRecords:
    """Read the records. If the cluster uses etcd, list only the nodes still sending heartbeats to Consul."""
    names = tuple(node.name for node in profile.nodes)
    if cluster_store_kind(profile) is not StoreKind.CONSUL:
        senders = {state.display_name(session.node) for session in state.sessions if session.name == HEARTBEAT_UNIT}
        return NodeRecords(StoreKind.CONSUL, nodes_on_old_store=tuple(name for name in names if name in senders))
    previous = replace(previous, expected_nodes=names, nodes_on_old_store=())
    records, _error = refresh_records(previous, store, job, has_leader=state.has_leader)
    return records
