"""Test TCP connections between nodes. A Raft leader knows only those that it has opened itself."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node

COMMAND_TIMEOUT = 6.0

Socket = tuple[str, int]


def find_unreachable(node: Node, sockets: Sequence[Socket], job: Job) -> list[Socket]:
    """Return the hosts and ports to which the node cannot connect."""
    by_argument = {f"{host}/{port}": (host, port) for host, port in sockets}
    command = shell(resource_text("reboot", "unreachable.sh"), *by_argument, timeout=COMMAND_TIMEOUT)
    result = node.run(replace(command.as_side_effect_free(), needs_root=False), job)
    unreachable = require_tagged_lines(node.name, result).get("unreachable", ())
    return [socket for argument, socket in by_argument.items() if argument in unreachable]


def can_elect_leader(voters: Mapping[Socket, Node | None], majority: int, job: Job) -> bool:
    """Return whether one voter is connected to enough others in both directions. Raises NasError.

    `voters` has the node that listens at each socket. A voter without one is assumed to reach all others.
    """
    tasks = {
        str(socket): partial(find_unreachable, node, [other for other in voters if other != socket])
        for socket, node in voters.items()
        if node is not None
    }
    unreachable = gather_or_raise(tasks, job)

    def reaches(source: Socket, target: Socket) -> bool:
        return target not in unreachable.get(str(source), ())

    return any(
        sum(reaches(candidate, voter) and reaches(voter, candidate) for voter in voters) >= majority
        for candidate in voters
    )


def disconnected_voters_effect(title: str, members: Iterable[str], advice: str) -> FailureEffect:
    """Return the reason against a reboot after which these members could not elect a leader."""
    text = _("Too few of these members are connected to each other to elect a leader: {members}.")
    return FailureEffect(Harm.OUTAGE, title, text.format(members=summarize_names(members)), advice)
