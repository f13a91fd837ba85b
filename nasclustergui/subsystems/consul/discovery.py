"""Find the agents of a Consul datacenter, and report those that are not checked."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.errors import StoreError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.catalog import CONSUL
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
)
from nasclustergui.machines.daemons.detection import DetectedPeer, ProfileProposal, ServiceDetection
from nasclustergui.machines.daemons.model import NodeDaemons

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node
    from nasclustergui.subsystems.consul.model import ConsulState

SERVICES = (CONSUL,)


def find_gaps(state: ConsulState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    listed = inventory.profile.consul.nodes
    for node, _daemons in inventory.nodes_running(CONSUL):
        if not listed:
            reason = _("The cluster profile lists no Consul agents.")
            yield unchecked_service_gap(CONSUL, node, reason, _("Add Consul to the profile."), profile_can_fix=True)
        elif (
            state is not None
            and state.can_read_all_nodes
            and node not in listed
            and state.node_by_profile_name(node) is None
        ):
            reason = _("The agent is not a member of the profile's Consul datacenter.")
            yield unchecked_service_gap(CONSUL, node, reason, _("Check it with its own tools before a reboot."))
    if state is None or inventory.could_be_offline_nodes([server.profile_node for server in state.servers]):
        return
    for server in state.servers:
        if server.is_alive and not server.profile_node:
            reason = _("Only the information that Consul reports about such servers is available.")
            yield missing_node_gap(CONSUL, server.name, reason)


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Needs no token. Only servers are neighbours, since a datacenter's clients may be any machines."""
    from nasclustergui.remote.consul.connect import anonymous_client
    from nasclustergui.remote.consul.kv_format import translate_parse_errors
    from nasclustergui.subsystems.consul.agent_config import connection_profile, read_agent_settings

    found = (read_agent_settings(node, daemon.pid, job) for daemon in scan.daemons_of(CONSUL.id))
    if (configured := next((settings for settings in found if settings is not None), None)) is None:
        return ServiceDetection()
    settings = {"datacenter": "dc1"} | configured
    client = anonymous_client(node, connection_profile(settings))
    try:
        with translate_parse_errors():
            peers = client.get("/v1/status/peers", job)
            neighbours = tuple(DetectedPeer((host_of(peer),)) for peer in peers or ())
    except (StoreError, UnexpectedOutput) as error:
        return ServiceDetection(settings=settings | {"error": error.message_with_hint})
    with suppress(StoreError):  # The peers are of use even if this cannot be answered.
        if client.has_acls(job):
            settings["acl"] = "true"
    return ServiceDetection(neighbours, settings)


def extend_profile(inventory: DaemonInventory, detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Offer the servers of one datacenter, or its clients if the servers run elsewhere."""
    from nasclustergui.subsystems.consul.agent_config import connection_profile

    profile = inventory.profile
    known = profile.consul.nodes
    agents = {node: detection for node, detection in detections.items() if detection.settings}
    references = [agents[node] for node in known or agents if node in agents]
    if not references:
        return ProfileProposal(profile)
    reference = max(references, key=lambda agent: (bool(agent.peers), _is_server(agent)))
    members = [node for node, agent in agents.items() if _in_same_datacenter(agent, reference)]
    chosen = [node for node in members if _is_server(agents[node])] or members
    new = [node for node in chosen if node not in known]
    notes = [agents[node].settings["error"] for node in new if "error" in agents[node].settings]
    if not known and any("acl" in agents[node].settings for node in new):
        notes.append(
            _("Consul uses ACLs. Enter a token when the application asks for it, or later on the Consul page.")
        )
    if others := [node for node in agents if node not in (*members, *known)]:
        note = _("These Consul agents belong to another datacenter, and are not added: {nodes}.")
        notes.append(note.format(nodes=", ".join(others)))
    section = replace(profile.consul if known else connection_profile(reference.settings), nodes=(*known, *new))
    additions = (_("Consul agents: {nodes}").format(nodes=", ".join(new)),) if new else ()
    return ProfileProposal(replace(profile, consul=section), additions, tuple(notes))


def _is_server(agent: ServiceDetection) -> bool:
    return agent.settings.get("server") == "true"


def _in_same_datacenter(agent: ServiceDetection, other: ServiceDetection) -> bool:
    """Compare the servers if they are known, because unrelated datacenters are often both called dc1."""
    if agent.peers and other.peers:
        return not set(agent.peers).isdisjoint(other.peers)
    return agent.settings["datacenter"].lower() == other.settings["datacenter"].lower()
