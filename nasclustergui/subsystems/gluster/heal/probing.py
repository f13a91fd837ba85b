"""Inspect a node's bricks and self-heal daemon with one read-only command that takes no lock."""

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.heal.model import BrickHealFacts, HealDaemonError, HealDaemonFacts
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import checked_script_output

SAMPLE_SIZE = 40  # entries per brick whose AFR attributes are read
MAX_ERROR_AGE = 900.0  # seconds; older daemon errors are ignored

PROBE_SCRIPT = load_script("gluster", "heal_probe.sh").with_constants(SAMPLE_SIZE=SAMPLE_SIZE)

ProbeLines = Mapping[str, Sequence[Sequence[str]]]  # keyword → the remaining fields of each of its lines
IPV4_MAPPED = re.compile(r"^\[?::ffff:([\d.]+)\]?$")


def probe_command(volume: Volume, node: str) -> Command:
    """Return the command that inspects the volume's bricks and the daemon on this node. See `parse_probe`."""
    hosts = tuple(dict.fromkeys(brick.host for brick in volume.bricks))
    paths = tuple(brick.path for brick in volume.bricks if brick.node == node)
    return shell(PROBE_SCRIPT, volume.name, *hosts, "--", *paths, timeout=15.0)


def parse_probe(volume: Volume, response: GlusterResponse) -> tuple[dict[str, BrickHealFacts], HealDaemonFacts]:
    lines = [line.split(" ") for line in checked_script_output(response).splitlines()]
    if not lines or lines[0][0] != "now" or lines[-1] != ["end"]:
        raise unexpected_output_error(response, _("the output is truncated"))
    by_keyword: ProbeLines = defaultdict(list, group_by_key((word, rest) for word, *rest in lines))
    try:
        known = {brick.name for brick in volume.bricks}
        ids = {brick_id: " ".join(name) for brick_id, *name in by_keyword["id"]}
        names_by_id = {brick_id: name for brick_id, name in ids.items() if name in known}
        local_bricks = [brick.name for brick in volume.bricks if brick.node == response.node]
        bricks = {
            name: _parse_brick(by_keyword, str(number), names_by_id, volume)
            for number, name in enumerate(local_bricks, 1)
        }
        return bricks, _parse_daemon(by_keyword, names_by_id, volume)
    except (ValueError, LookupError) as error:
        raise unexpected_output_error(response, _("a line has an unexpected format")) from error


def _parse_brick(
    by_keyword: ProbeLines, brick_number: str, names_by_id: Mapping[str, str], volume: Volume
) -> BrickHealFacts:
    """Parse one brick.

    `brick_number` counts this node's bricks from 1; `names_by_id` maps "data-client-2" to a brick name.
    """
    rows = {number: facts for number, *facts in by_keyword["brick"]}
    exists, volume_id, has_index, _entries, blocks, block_size, inodes = rows[brick_number]
    return BrickHealFacts(
        directory_exists=exists == "yes",
        has_volume_id=None if volume_id == "-" else volume_id == volume.uuid.replace("-", ""),
        has_heal_index=has_index == "yes",
        free=int(blocks) * int(block_size) if blocks != "-" else None,
        inodes_free=int(inodes) if inodes != "-" else None,
        blames={
            names_by_id[brick_id]: int(n)
            for number, brick_id, n in by_keyword["blame"]
            if number == brick_number and brick_id in names_by_id
        },
    )


def _parse_daemon(by_keyword: ProbeLines, names_by_id: Mapping[str, str], volume: Volume) -> HealDaemonFacts:
    ((now,),) = by_keyword["now"]
    errors = [
        HealDaemonError(
            names_by_id[brick_id], " ".join(error), datetime.fromisoformat(f"{at}+00:00").timestamp(), int(times)
        )
        for at, times, brick_id, *error in by_keyword["said"]
        if brick_id in names_by_id
    ]
    recent = [daemon_error for daemon_error in errors if float(now) - daemon_error.last_seen_at <= MAX_ERROR_AGE]
    peers = {_split_address(peer) for (peer,) in by_keyword["peer"]}
    reached = {(host, port) for host, address in by_keyword["host"] for other, port in peers if other == address}
    disconnected = (
        brick.name for brick in volume.bricks if brick.online and brick.port and (brick.host, brick.port) not in reached
    )
    return HealDaemonFacts(
        running=bool(by_keyword["daemon"]) if by_keyword["processes"] else None,
        suspended=any(state.startswith(("T", "t")) for _pid, state in by_keyword["daemon"]),
        disconnected_bricks=frozenset(disconnected if by_keyword["sockets"] else ()),
        errors=tuple(sorted(recent, key=lambda daemon_error: -daemon_error.last_seen_at)),
    )


def _split_address(peer: str) -> tuple[str, int]:
    """Split a socket address, e.g. "[::ffff:10.0.0.2]:49152" into ("10.0.0.2", 49152)."""
    address, _colon, port = peer.rpartition(":")
    match = IPV4_MAPPED.match(address)
    return (match[1] if match else address.strip("[]").partition("%")[0]), int(port)
