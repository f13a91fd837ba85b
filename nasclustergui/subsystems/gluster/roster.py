"""Who is who in the pool: which peer is which node of the profile, and by which name the pool calls it.

A node that is asked calls itself "localhost". Its name is what the other members call it; the profile's own name for
the node is only a label that no other machine may be able to resolve.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.node import Nodes
from nasclustergui.remote.waiting import Slots
from nasclustergui.subsystems.gluster import assemble, commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST, parse_peers
from nasclustergui.subsystems.gluster.features.peers.commands import NAMES_SCRIPT, parse_names
from nasclustergui.subsystems.gluster.features.pool import shell
from nasclustergui.subsystems.gluster.model import Peer, PeerState
from nasclustergui.subsystems.gluster.parallel import gather

LEARN_EVERY = 60.0  # seconds between attempts to find out which node a peer is, or how the others call it
LOOK_UP = 4.0  # seconds for a node to resolve names
TELLERS = 3  # members that are asked at most for another one's name

# What a node without peers may be called: names and addresses that mean it on itself, loopback left out, best first.
# gluster takes any of them for a brick; those that join later must be able to resolve it too.
OWN_NAMES_SCRIPT = """own=" $(hostname -I 2>/dev/null) "
set -- "$1" $(echo "$SSH_CONNECTION" | awk '{print $3}') $own "$(hostname -f 2>/dev/null)" "$(hostname)" "$2"
for name do
  address=$(getent ahosts "$name" 2>/dev/null | awk 'NR == 1 {print $1}')
  [ -n "$address" ] || continue
  case "$own" in *" $address "*) echo "@name $name" ;; esac
done
"""


@dataclass
class _Called:
    """What a node that was asked is called, and when that was found out."""

    names: tuple[str, ...] = ()
    at: float = -LEARN_EVERY
    pool: frozenset[str] = field(default_factory=frozenset)


class Roster:
    """Gives peers their nodes and their names. One per cluster. Thread-safe."""

    def __init__(self, client: GlusterClient, nodes: Nodes, node_names: Mapping[str, str]) -> None:
        """`node_names`: host name or address → name of the node in the profile."""
        self._client, self._nodes, self._node_names = client, nodes, node_names
        self._known: dict[str, str] = {}  # peer id → node
        self._called: dict[str, _Called] = {}  # peer id → names
        self._learnt_at = -LEARN_EVERY
        self._learning = Slots(1)

    def resolve(self, peers: tuple[Peer, ...], asked: str, job: Job) -> tuple[Peer, ...]:
        """The peers with their nodes and names; asks the nodes themselves where that isn't known yet."""
        self._known.update({peer.uuid: asked for peer in peers if LOCALHOST in peer.hostnames})
        resolved = self._with_nodes(peers, asked)
        if any(not peer.node for peer in resolved):
            with self._learning.held(job):  # a reading beside this one must not go on with half of it
                if time.monotonic() - self._learnt_at >= LEARN_EVERY:
                    self._learn(set(self._nodes) - {peer.node for peer in resolved}, job)
                    self._learn_by_address(self._with_nodes(peers, asked), asked, job)
                    self._learnt_at = time.monotonic()
            resolved = self._with_nodes(peers, asked)
        itself = next((peer for peer in resolved if LOCALHOST in peer.hostnames), None)
        if itself is not None:
            resolved = assemble.name_asked(resolved, self._names_of(itself, resolved, job))
        self._note_outside(resolved)
        return resolved

    def expire(self) -> None:
        """Somebody may have got another name."""
        for called in tuple(self._called.values()):
            called.at = -LEARN_EVERY

    def _with_nodes(self, peers: Sequence[Peer], asked: str) -> tuple[Peer, ...]:
        return assemble.resolve_peers(peers, asked, self._node_names, self._known)

    def _learn(self, nodes: set[str], job: Job) -> None:
        for node, view in self._views(nodes, job).items():
            self._known.update({peer.uuid: node for peer in view if LOCALHOST in peer.hostnames})

    def _learn_by_address(self, peers: Sequence[Peer], asked: str, job: Job) -> None:
        """A node that can't tell who it is, is the peer whose name leads to its address on the node that was asked."""
        taken = {*self._known.values(), *(peer.node for peer in peers)}
        hosts = {node: self._nodes[node].host for node in self._nodes if node not in taken}
        strangers = [peer for peer in peers if not peer.node]
        if not (hosts and strangers):
            return
        names = (*hosts.values(), *(name for peer in strangers for name in peer.hostnames))
        try:
            told = parse_names(self._nodes[asked].run(shell(NAMES_SCRIPT, *names, timeout=LOOK_UP), job))
        except NasError:
            return
        for peer in strangers:
            addresses = {told.get(name) for name in peer.hostnames}
            fitting = [node for node, host in hosts.items() if (told.get(host) or host) in addresses]
            if len(fitting) == 1:  # nodes behind one address differ by their ports alone
                self._known[peer.uuid] = fitting[0]

    def _views(self, nodes: set[str], job: Job) -> dict[str, tuple[Peer, ...]]:
        pool = commands.pool_list()
        answers = gather({n: partial(self._client.ask_node, n, pool, parse_peers, job) for n in nodes})
        return {node: answer for node, answer in answers.items() if not isinstance(answer, NasError)}

    def _names_of(self, itself: Peer, peers: Sequence[Peer], job: Job) -> tuple[str, ...]:
        """By which names the pool knows the node that was asked."""
        called = self._called.setdefault(itself.uuid, _Called())
        members = frozenset(peer.uuid for peer in peers)
        if called.pool == members and time.monotonic() - called.at < LEARN_EVERY:
            return called.names
        told = self._told(itself, peers, job)
        if not told and (not called.names or called.pool != members):
            told = self._own_names(itself.node, job)
        self._called[itself.uuid] = _Called(told or called.names, time.monotonic(), members)
        return told or called.names

    def _told(self, itself: Peer, peers: Sequence[Peer], job: Job) -> tuple[str, ...]:
        """What other members call it, () where none of them can be asked."""
        faults = self._client.faults
        able = [p.node for p in peers if p is not itself and p.node and p.state is not PeerState.DISCONNECTED]
        tellers = {node for node in [n for n in able if n not in faults][:TELLERS] if node != itself.node}
        views = self._views(tellers, job).values()
        names = (name for view in views for p in view if p.uuid == itself.uuid for name in p.hostnames)
        return tuple(dict.fromkeys(name for name in names if name != LOCALHOST))

    def _own_names(self, node: str, job: Job) -> tuple[str, ...]:
        host = self._nodes[node].host
        try:
            shown = self._nodes[node].run(own_names(host, node), job).stdout
        except NasError:
            shown = ""
        names = [line.removeprefix("@name ") for line in shown.splitlines() if line.startswith("@name ")]
        return tuple(dict.fromkeys(names)) or (host,)

    def _note_outside(self, peers: tuple[Peer, ...]) -> None:
        """Who is in no pool with the others. A node whose id nobody told may be a peer that goes by another name."""
        inside, told = {peer.node for peer in peers}, set(self._known.values())
        absent = [name for name in self._nodes if name not in inside and ("" not in inside or name in told)]
        self._client.outside = frozenset(absent if len(peers) > 1 else ())


def own_names(host: str, label: str) -> Command:
    """What a node that is alone may be called: see OWN_NAMES_SCRIPT. `host`: as the profile reaches it."""
    return Command(("sh", "-c", OWN_NAMES_SCRIPT, "sh", host, label), timeout=10.0)
