"""Read the sockets on which the nodes listen. Nothing connects to them."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import live_cluster_text
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.scripts import run_tagged_script, unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session

_SCRIPT = """sockets=$(ss -Hlntup) || exit
printf '%s\\n' "$sockets" | sed 's/^/@socket /'
[ ! -e /var/lib/glusterd/secure-access ] || echo @glusterd_tls
echo @end
"""
_SOCKET = re.compile(r'(tcp|udp)\s+\S+\s+\d+\s+\d+\s+(\S+):(\d+)\s+\S+(?:\s+users:\(\("([^"]*)")?')


@dataclass(frozen=True)
class ListeningSocket:
    """A port on one node. `process` is "" for the kernel, and the address "*" stands for all."""

    node: str
    protocol: str
    port: int
    process: str
    addresses: tuple[str, ...]
    has_glusterd_tls: bool = False


class SocketListing(NamedTuple):
    sockets: list[ListeningSocket]
    gaps: str


def read_sockets(session: Session, job: Job) -> SocketListing:
    """Raises InvalidInput for a recording."""
    if session.profile.is_recording:
        raise InvalidInput(live_cluster_text())
    tasks = {node.name: partial(_read_node, session.nodes[node.name]) for node in session.profile.nodes}
    results = gather_outcomes(tasks, job).values()
    sockets = [socket for result in results if not isinstance(result, NasError) for socket in result]
    return SocketListing(sockets, join_sentences(*(str(result) for result in results if isinstance(result, NasError))))


def _read_node(node: Node, job: Job) -> list[ListeningSocket]:
    return parse_sockets(node.name, run_tagged_script(node, job, _SCRIPT))


def parse_sockets(node: str, tags: Mapping[str, Sequence[str]]) -> list[ListeningSocket]:
    """Raises UnexpectedOutput, so that no port is left out unnoticed."""
    addresses: dict[tuple[str, int, str], set[str]] = {}
    for line in filter(None, tags.get("socket", ())):
        match = _SOCKET.match(line)
        if match is None:
            raise unexpected_output_error(node, Result(0, line))
        protocol, host, port, process = match.groups("")
        address = host.partition("%")[0].strip("[]").removeprefix("::ffff:")
        addresses.setdefault((protocol, int(port), process), set()).add(
            "*" if address in ("0.0.0.0", "::") else address
        )
    return [
        ListeningSocket(node, protocol, port, process, tuple(sorted(bound)), has_glusterd_tls="glusterd_tls" in tags)
        for (protocol, port, process), bound in addresses.items()
    ]
