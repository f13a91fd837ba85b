"""Example plans that set up clustered SMB, and the facts that they start from."""

from collections.abc import Iterator
from dataclasses import replace
from ipaddress import IPv4Interface
from typing import Any

from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile, ServiceProfile
from nasclustergui.machines.packages import PackageFacts, PackageManager
from nasclustergui.subsystems.share.setup.model import (
    CtdbFacts,
    SambaFacts,
    SmbClusterSpec,
    SmbNodeFacts,
    SmbSetupFacts,
    VolumeFacts,
)
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb

PROFILE = Profile(name="office", nodes=tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
SPEC = SmbClusterSpec(volume="data", addresses=("10.0.0.201", "10.0.0.202"))
FRESH = SmbSetupFacts(
    PROFILE,
    nodes={
        node.name: SmbNodeFacts(
            name=node.name,
            private_address=node.host,
            interfaces={IPv4Interface(f"{node.host}/24"): "eth0"},
            packages=PackageFacts(PackageManager.APT, {}),
            all_addresses=(node.host,),
            volumes={"data": VolumeFacts()},
        )
        for node in PROFILE.nodes
    },
)
OWN_SAMBA = SambaFacts(is_configured=True, shares=("scans",), users=("alice",))
CTDB = CtdbFacts(
    nodes_file_lines=("10.0.0.1", "#10.0.0.3", "10.0.0.2"),
    addresses=("10.0.0.201/24", "10.0.0.202/24"),
    cluster_lock="/srv/gluster/data/.ctdb/lock",
    is_managed_by_app=True,
)


def changed(facts: SmbSetupFacts, *names: str, **changes: Any) -> SmbSetupFacts:
    return replace(facts, nodes={**facts.nodes, **{name: replace(facts.nodes[name], **changes) for name in names}})


STANDALONE = changed(FRESH, "node2", samba=OWN_SAMBA, active_units=("smbd",))
TWO_MEMBERS = changed(
    replace(FRESH, profile=replace(PROFILE, share=ServiceProfile(("node1", "node2")))),
    "node1",
    "node2",
    ctdb=CTDB,
    active_units=("ctdb", "smbd"),
)


def examples() -> Iterator[Plan]:
    yield plan_set_up_smb(FRESH, SPEC)
    yield plan_set_up_smb(STANDALONE, SPEC)
    yield plan_set_up_smb(TWO_MEMBERS, SmbClusterSpec(nodes=("node3",)))
