"""Example plans that change addresses and names."""

from collections.abc import Iterator
from ipaddress import IPv4Interface

from nasclustergui.cluster.addresses.model import AddressFacts, RenameFacts
from nasclustergui.cluster.addresses.plans import plan_change_addresses, plan_rename_node
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.machines.references import (
    NodeReferences,
)
from nasclustergui.subsystem.addresses import AddressChange, AddressMove, NameChange
from nasclustergui.subsystems.share.ctdb.address_plans import plan_change_floating_addresses
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses
from tests.support.shares import OFFICE

PROFILE = Profile(
    "lab",
    tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)),
    etcd=EtcdProfile(("https://10.0.0.3:2379", "https://10.0.0.33:2379")),
    balancers=("node1",),
)
MOVE = AddressMove("node3", "10.0.0.3", "10.0.0.23")
REFERENCES = tuple(
    NodeReferences(
        node.name, node.name, ("/etc/hosts", "/etc/exports"), addresses=(address,), held_addresses=(address,)
    )
    for node, address in zip(PROFILE.nodes, ("10.0.0.1", "10.0.0.2", MOVE.new), strict=True)
)
CHANGE = AddressChange((MOVE,), REFERENCES)
FACTS = AddressFacts(
    PROFILE,
    CHANGE,
    parts=(),
    firewalls={},
    known_hosts={MOVE: "10.0.0.23 ssh-ed25519 AAAA\n"},
    known_hosts_file="hosts",
)
CTDB_NODES = tuple(
    CtdbAddresses(
        references.node,
        nodes_text="10.0.0.1\n10.0.0.2\n#10.0.0.3\n10.0.0.23\n",
        public_text="10.0.0.201/24 eth0\n",
        interfaces={IPv4Interface(f"{references.addresses[0]}/24"): "eth0"},
        loaded=("10.0.0.201",),
        ports=("445",),
    )
    for references in REFERENCES
)


def examples() -> Iterator[Plan]:
    yield plan_change_addresses(FACTS)
    yield plan_rename_node(RenameFacts(PROFILE, NameChange("node3", "attic", REFERENCES), parts=(), is_registered=True))
    yield plan_change_floating_addresses(OFFICE, CTDB_NODES, ["10.0.0.211"], ["10.0.0.201"], "lab")
