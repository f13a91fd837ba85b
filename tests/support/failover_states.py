"""The small office with the failover volume "fast" on node2, healthy and with each kind of fault."""

from dataclasses import replace
from ipaddress import IPv4Interface
from typing import Any

from nasclustergui.core.profile import CephProfile, ServiceProfile
from nasclustergui.machines.packages import PackageFacts, PackageManager
from nasclustergui.subsystems.share.config.parameters import new_parameters
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.holders.facts import HolderFacts, OsdDisk, PoolFacts
from nasclustergui.subsystems.share.holders.local_locks import LOCAL_LOCK_PARAMETERS
from nasclustergui.subsystems.share.model.ctdb import PublicAddress
from nasclustergui.subsystems.share.model.failover import (
    AgentPhase,
    PoolSpace,
    VolumeAgent,
    VolumeDefinition,
    VolumeSpace,
)
from nasclustergui.subsystems.share.model.failover_reports import RescueReport, ScrubReport
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import MountOrigin, PoolVolume, VolumeMount
from nasclustergui.subsystems.share.setup.model import CtdbFacts, SmbNodeFacts, SmbSetupFacts, VolumeFacts
from tests.support.shares import CTDB, NODE, NODES, OFFICE, PROFILE, share, with_nodes

GIB = 1 << 30
SIZE = 100 * GIB
ADDRESS = "10.20.0.210"
SECOND_ADDRESS = "10.20.0.211"
PATH = "/srv/failover/fast"
DEFINITION = VolumeDefinition("fast", ADDRESS)
SPACE = VolumeSpace(SIZE, used=20 * GIB, available=78 * GIB, metadata_available=30 * GIB)
STANDBY = VolumeAgent(DEFINITION, AgentPhase.STANDBY, size=SIZE, pool=PoolSpace(stored=20 * GIB, available=900 * GIB))
HOLDER = replace(STANDBY, phase=AgentPhase.MOUNTED, is_mounted=True, space=SPACE)
PROJECTS = replace(
    share("projects"),
    parameters=new_parameters(ShareSpec("projects", "fast", "projects"), PATH, {}),
    volume="fast",
    is_on_failover_volume=True,
)
CAPABLE_NODE = HolderFacts("debian-13", "6.12.48", memory=16 * GIB, is_ceph_admin=True, link_megabits=10_000)
POOL = PoolFacts(tuple(OsdDisk(node, 1000 * GIB) for node in NODES))


def with_agents(address_node: str = "node2", **agents: VolumeAgent | None) -> ShareState:
    """Return the office with these agents by node. None stands for a node that lacks the volume."""
    by_node = {"node1": STANDBY, "node2": HOLDER, "node3": STANDBY} | agents
    address = PublicAddress(ADDRESS, address_node, "eth0", configured_nodes=NODES)
    state = replace(OFFICE, shares=(*OFFICE.shares, PROJECTS), ctdb=replace(CTDB, addresses=(*CTDB.addresses, address)))
    for node, agent in by_node.items():
        if agent:
            mount = VolumeMount("fast", PATH, is_mounted=agent.is_serving, origin=MountOrigin.FAILOVER)
            state = with_nodes(state, node, volume_agents=(agent,), mounts=(*NODE.mounts, mount))
    return state


def with_holder(**changes: Any) -> ShareState:
    return with_agents(node2=replace(HOLDER, **changes))


def with_second_volume(holder: str) -> ShareState:
    """Return the healthy office with the further volume "second", which has an address of its own."""
    address = PublicAddress(SECOND_ADDRESS, holder, "eth0", configured_nodes=NODES)
    state = replace(HEALTHY, ctdb=replace(CTDB, addresses=(*HEALTHY.public_addresses, address)))
    for node in HEALTHY.nodes:
        agent = replace(
            HOLDER if node.name == holder else STANDBY, definition=VolumeDefinition("second", SECOND_ADDRESS)
        )
        mount = VolumeMount("second", "/srv/failover/second", is_mounted=agent.is_serving, origin=MountOrigin.FAILOVER)
        state = with_nodes(state, node.name, volume_agents=(*node.volume_agents, agent), mounts=(*node.mounts, mount))
    return state


def named(state: ShareState, **parameters: str) -> ShareState:
    return with_nodes(state, *NODES, global_parameters={**NODE.global_parameters, "netbios name": "NAS", **parameters})


def facts(state: ShareState | None = None, **node_changes: Any) -> FailoverFacts:
    """Return what a plan reads of the office. With a state without nodes, there is only Ceph."""
    state = HEALTHY if state is None else state
    floating = tuple(entry.address for entry in state.public_addresses)
    private = tuple(member.address for member in CTDB.members)
    ctdb = CtdbFacts(private, floating, CTDB.cluster_lock, is_managed_by_app=True) if state.nodes else CtdbFacts()
    nodes = {
        name: SmbNodeFacts(
            name=name,
            private_address=address,
            interfaces={IPv4Interface(f"{address}/24"): "eth0"},
            packages=PackageFacts(PackageManager.APT, {}),
            active_units=("ctdb", "smbd") if state.nodes else (),
            volumes={"files": VolumeFacts()} if state.nodes else {},
            ctdb=ctdb,
            holder=replace(CAPABLE_NODE, **node_changes),
        )
        for name, address in zip(NODES, private, strict=True)
    }
    lines = ("\n".join(private), "".join(f"{address}/24 eth0\n" for address in floating))
    addresses = (CtdbAddresses(name, *lines, node.interfaces, floating, ("445",)) for name, node in nodes.items())
    profile = replace(PROFILE, ceph=CephProfile(NODES), share=PROFILE.share if state.nodes else ServiceProfile())
    return FailoverFacts(
        SmbSetupFacts(profile, nodes, share_state=state if state.nodes else None),
        replace(POOL, image_sizes=dict.fromkeys(state.failover_volumes, SIZE)),
        tuple(addresses) if state.nodes else (),
    )


HEALTHY = with_agents()
REFERRING = named(with_agents(**dict.fromkeys(("node1", "node3"), replace(STANDBY, referred_shares=("projects",)))))
WITHOUT_SHARE = replace(HEALTHY, shares=OFFICE.shares)
LOCAL_LOCKS = with_nodes(HEALTHY, *NODES, global_parameters={**NODE.global_parameters, **LOCAL_LOCK_PARAMETERS})
MEMBER_PARAMETERS = {"security": "ads", "realm": "AD.EXAMPLE.COM", "workgroup": "AD", "netbios name": "NAS"}
DNS_NAME = "nas-fast.ad.example.com"
IN_DOMAIN = with_nodes(HEALTHY, *NODES, global_parameters={**NODE.global_parameters, **MEMBER_PARAMETERS})
REGISTERED = with_nodes(
    IN_DOMAIN, *NODES, global_parameters={**IN_DOMAIN.nodes[0].global_parameters, "nascluster:dnsname:fast": DNS_NAME}
)
HOLDER_UNREAD = with_nodes(with_agents(node2=VolumeAgent(DEFINITION)), "node2", error="No response within 5 s")
GIVEN_UP = with_agents(node2=replace(STANDBY, phase=AgentPhase.FAILED, error="bad superblock", is_given_up=True))
MOVING = with_agents(
    node1=replace(STANDBY, phase=AgentPhase.RELEASING), node2=replace(STANDBY, phase=AgentPhase.WAITING)
)
SCRUBBED = ScrubReport(interval_days=30, finished_at=1_790_000_000, passed_at=1_790_000_000)
DAMAGED = replace(SCRUBBED, is_damaged=True, damaged_files=("projects/plans/roof.dwg",), damaged_count=1)
ONE_LEFT = with_nodes(
    replace(with_agents(node2=STANDBY), ctdb=None), "node2", "node3", error="No response within 5 s", volume_agents=()
)


def with_rescue(report: RescueReport, state: ShareState = ONE_LEFT) -> ShareState:
    return with_nodes(state, "node1", volume_agents=(replace(STANDBY, rescue=report),))


RESCUING = with_rescue(RescueReport(is_mounted=True, written_at=1_790_000_000))

# Each state by the title of a problem that it has.
TROUBLES = {
    "Failover volume fast is unavailable": with_holder(phase=AgentPhase.HUNG),
    "It is unknown whether failover volume fast works": HOLDER_UNREAD,
    "Failover volume fast is moving": MOVING,
    "Failover volume fast has failed on two nodes": GIVEN_UP,
    "node3 could not take over failover volume fast": with_agents(node3=None),
    "No node could take over failover volume fast": with_holder(is_given_up=True),
    "Failover volume fast is at risk on node2": with_holder(phase=AgentPhase.SILENT, space=None),
    "1 file on failover volume fast is damaged": with_holder(scrub=DAMAGED),
    "Failover volume fast has bad blocks": with_holder(scrub=replace(SCRUBBED, is_damaged=True)),
    "Failover volume fast is not being scrubbed": with_holder(scrub=replace(SCRUBBED, is_overdue=True)),
    "Only node1 is left for the failover volumes": ONE_LEFT,
    "node1 serves a read-only copy of failover volume fast": RESCUING,
    "The rescue of failover volume fast on node1 is not complete": with_rescue(RescueReport(error="bad superblock")),
    "Failover volume fast is full": with_holder(space=replace(SPACE, available=0)),
    "Failover volume fast is nearly full": with_holder(space=replace(SPACE, available=10 * GIB)),
    "Failover volume fast has little room for further files": with_holder(space=replace(SPACE, metadata_available=0)),
    "Ceph has too little room for the failover volumes": with_holder(pool=PoolSpace(20 * GIB, 50 * GIB)),
    "node2 refuses shares that it should serve: projects": with_holder(referred_shares=("projects",)),
    "Shares on failover volumes open only at their volume's address": with_holder(ignores_referrals=True),
    "node2 holds more failover volumes than it needs to": with_second_volume("node2"),
    "A crash can lose closed files on failover volumes": with_holder(flushes_changes=False),
    "A crash of node2 could lose more than the last moments of volume fast": with_holder(limits_unwritten_data=False),
    "A GlusterFS volume and a failover volume are both named fast": with_nodes(
        HEALTHY, *NODES, volumes=(*NODE.volumes, PoolVolume("fast"))
    ),
    "Failover volume fast has no name in the domain": IN_DOMAIN,
    "The nodes do not share their locks for these SMB shares: sales, team": LOCAL_LOCKS,
}
