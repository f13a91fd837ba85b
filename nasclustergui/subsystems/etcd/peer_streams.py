"""Correct a member's report that a peer is inactive by looking at its Raft streams.

A request from before the peer's restart can time out after the streams have reconnected. etcd then marks the peer as
inactive, and between two followers nothing marks it as active again.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from itertools import permutations
from urllib.parse import urlsplit

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, NodeError
from nasclustergui.core.job import Job
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.etcd.model import Member

ActivePeers = Mapping[int, Collection[int] | NasError]

_STREAMS_PER_PEER = 2
# A stream gets a heartbeat every 1.7 s. etcd's other connections are used too rarely to be this fresh in both samples.
_MAX_SILENCE_MILLISECONDS = 2000
_SAMPLE_INTERVAL = 2.5  # seconds
_CONNECTION = re.compile(r"^\d+ +\d+ +(\S+) .*\n\s+(.*)", re.MULTILINE)


def with_streaming_peers(nodes: Nodes, members: Sequence[Member], peers: ActivePeers, job: Job) -> ActivePeers:
    """Add each peer that reports the member as active, and whose streams the member receives."""
    known = {member_id: set(answer) for member_id, answer in peers.items() if not isinstance(answer, NasError)}
    for member, peer in permutations((member for member in members if member.id in known), 2):
        is_one_sided = peer.id not in known[member.id] and member.id in known[peer.id]
        if is_one_sided and member.node in nodes.online_names() and _receives_streams(nodes[member.node], peer, job):
            known[member.id].add(peer.id)
    return {**peers, **known}


def _receives_streams(node: Node, peer: Member, job: Job) -> bool:
    """Return False also if the node cannot tell, so that etcd's own report stands."""
    try:
        first = _receiving_connections(node, peer, job)
        if len(first) < _STREAMS_PER_PEER:
            return False
        job.sleep(_SAMPLE_INTERVAL)
        return len(first & _receiving_connections(node, peer, job)) >= _STREAMS_PER_PEER
    except NodeError:
        return False


def _receiving_connections(node: Node, peer: Member, job: Job) -> set[str]:
    """Return the local addresses of the connections that have just received data. `ss` omits values that are 0."""
    addresses = set()
    for url in peer.peer_urls:
        argv = ("ss", "-Htni", "state", "established", "dst", urlsplit(url).netloc)
        result = node.run(Command(argv, timeout=3.0, needs_root=False).as_side_effect_free(), job)
        for address, details in _CONNECTION.findall(result.stdout):
            silence = re.search(r"\blastrcv:(\d+)", details)
            if "bytes_received:" in details and (silence is None or int(silence[1]) < _MAX_SILENCE_MILLISECONDS):
                addresses.add(address)
    return addresses
