"""Reads a node's agent, ACL policy and tokens."""

import re
from collections.abc import Collection
from dataclasses import replace
from hashlib import sha256

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.heartbeat.files import CONSUL_LOGIN_PATH
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts, NodeAcl
from nasclustergui.subsystems.consul.model import ConsulState

PYTHON_PATH = "/usr/bin/python3"


def read_node_facts(manager: ConsulManager, node: str, job: Job) -> ConsulNodeFacts:
    """Read what needs no access to the node. A failure is returned in `error`."""
    profile = manager.cluster.profile
    facts = ConsulNodeFacts(
        node, profile.consul, ConsulState(), is_cluster_store=cluster_store_kind(profile) is StoreKind.CONSUL
    )
    try:
        state = manager.read(job)
        has_acls = state.token_access.acls_enabled and state.has_leader
        acl = read_acl(manager.client, policy_name(state.datacenter, node), job) if has_acls else None
    except NasError as error:
        return replace(facts, error=str(error))
    return replace(facts, state=state, agent=state.node_by_profile_name(node), acl=acl)


def read_machine_facts(facts: ConsulNodeFacts, machine: Node, addresses: Collection[str], job: Job) -> ConsulNodeFacts:
    """Add what the machine itself tells. Its addresses find the agent of one that is not in the profile yet."""
    agent = facts.agent or next((node for node in facts.state.nodes if node.address in addresses), None)
    existing = machine.run(Command(("ls", "-d", "--", PYTHON_PATH, CONSUL_LOGIN_PATH)), job).stdout.split()
    return replace(facts, agent=agent, has_python=PYTHON_PATH in existing, has_login_file=CONSUL_LOGIN_PATH in existing)


def policy_name(datacenter: str, node: str) -> str:
    """Name a node's policy. Policies are shared by all datacenters, and their names allow few characters."""
    name = f"nascluster-{datacenter}-{node}"
    allowed = re.sub(r"[^A-Za-z0-9_-]", "_", name)[:100]
    return name if allowed == name else f"{allowed}-{sha256(name.encode()).hexdigest()[:8]}"


def find_policy_id(client: ConsulClient, name: str, job: Job) -> str:
    """Return the policy's ID, or "" if it does not exist."""
    return next((policy["ID"] for policy in client.get("/v1/acl/policies", job) if policy["Name"] == name), "")


def read_acl(client: ConsulClient, name: str, job: Job) -> NodeAcl | None:
    try:
        policy_id = find_policy_id(client, name, job)
        tokens = client.get("/v1/acl/tokens", job, {"policy": policy_id}) if policy_id else ()
    except StoreError as error:
        if error.permission_denied:
            return None
        raise
    # A token that someone else gave this policy is not ours to delete.
    return NodeAcl(
        name, policy_id, tuple(token["AccessorID"] for token in tokens or () if token["Description"] == name)
    )
