"""Ping bricks and list their TCP connections without taking gluster's lock.

`volume status` reports a brick as online as long as its process exists. If the brick hangs, every gluster command that
queries it blocks while holding the lock.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.clients.read import bare_address
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    translate_parse_errors,
    unexpected_output_error,
)
from nasclustergui.subsystems.gluster.model import Brick
from nasclustergui.subsystems.gluster.pool import checked_script_output

PING_TIMEOUT = 5  # seconds
# The ONC RPC call that clients send as their own ping: program GF-DUMP (123451501), version 1, procedure 2.
PING_CALL = r"\200\0\0\50\0\0\0\1\0\0\0\0\0\0\0\2\7\133\270\155\0\0\0\1\0\0\0\2" + r"\0" * 16
PING_SCRIPT = load_script("gluster", "ping_brick.sh").with_constants(PING_CALL=PING_CALL)
PROBE_SCRIPT = load_script("gluster", "probe_bricks.sh").with_constants(PING_TIMEOUT=PING_TIMEOUT)


@dataclass(frozen=True)
class DiskWait:
    """The threads of a brick that are in uninterruptible sleep, which is normal for short periods.

    Attributes:
        threads: The ID and context switch count of each thread. An entry stays the same until the thread runs.
        health_check_age: Seconds since the brick last wrote its health check file, or since it started.
    """

    threads: frozenset[str]
    health_check_age: int


class PingResult(StrEnum):
    """The outcome of a ping. The values are the script's exit statuses."""

    ANSWERED = "0"
    REFUSED = "3"
    TIMED_OUT = "124"


@dataclass(frozen=True)
class ProbeResult:
    """The probe results of one node.

    Attributes:
        ping_results: The outcome of the ping, by brick name.
        addresses: The node's own IP addresses.
        connections: The brick port and client address of each connection to the node's bricks.
        disk_waits: By brick name, only for bricks with a waiting thread.
    """

    ping_results: Mapping[str, PingResult]
    addresses: frozenset[str] = frozenset()
    connections: tuple[tuple[int, str], ...] = ()
    disk_waits: Mapping[str, DiskWait] = field(default_factory=dict)


def probe_command(bricks: Sequence[Brick], *, local: bool) -> Command:
    """Build the command that pings the bricks.

    With `local`, it runs on their own node and also lists their connections.
    """
    ports = " or ".join(f"sport = :{brick.port}" for brick in bricks)
    arguments = [word for brick in bricks for word in (brick.host, str(brick.port), str(brick.pid), brick.path)]
    command = shell(
        PROBE_SCRIPT,
        PING_SCRIPT,
        load_compact_script("gluster", "ping_bricks.pl"),
        "local" if local else "remote",
        f"( {ports} )",
        *arguments,
        timeout=PING_TIMEOUT + 5.0,
    )
    return replace(command, include_in_recording=False)


def parse_probe(response: GlusterResponse, bricks: Sequence[Brick]) -> ProbeResult:
    """Parse the probe output. Raises CommandFailed or UnexpectedOutput unless every brick has a result."""
    replies: dict[str, PingResult] = {}
    addresses: list[str] = []
    connections: list[tuple[int, str]] = []
    disk_waits: dict[str, DiskWait] = {}
    lines = checked_script_output(response).splitlines()
    with translate_parse_errors(response):
        for line in lines:
            match line.split():
                case ["addresses", *own]:
                    addresses = own
                case ["connection", local_end, remote_end]:
                    port = int(local_end.rpartition(":")[2])
                    connections.append((port, bare_address(remote_end.rpartition(":")[0])))
                case ["ping", number, status] if int(number) < len(bricks):
                    replies[bricks[int(number)].name] = PingResult(status)
                case ["blocked", number, age, *threads] if int(number) < len(bricks):
                    disk_waits[bricks[int(number)].name] = DiskWait(frozenset(threads), int(age))
    if any(brick.name not in replies for brick in bricks):
        raise unexpected_output_error(response, _("the output is incomplete"))
    return ProbeResult(replies, frozenset(addresses), tuple(connections), disk_waits)
