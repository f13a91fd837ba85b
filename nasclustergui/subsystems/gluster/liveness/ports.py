"""Find brick ports that another node cannot connect to. GlusterFS reports such bricks as online."""

import time
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.liveness.probe import PingResult
from nasclustergui.subsystems.gluster.liveness.read import listening_bricks, ping_from
from nasclustergui.subsystems.gluster.model import BlockedPort, Brick, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.peers.commands import GLUSTERD_PORT
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel

OPEN_PORT_INTERVAL = 300.0  # seconds until an open port is tested again
RETRY_INTERVAL = 15.0  # the same for a port that is blocked or could not be tested

BrickAddress = tuple[str, int]  # host and port; multiplexed bricks share one


def port_test_command(addresses: Iterable[BrickAddress], glusterd_port: str = GLUSTERD_PORT) -> Command:
    arguments = [str(word) for address in addresses for word in address]
    command = shell(load_compact_script("gluster", "test_ports.sh"), glusterd_port, *arguments, timeout=15.0)
    return replace(command, include_in_recording=False)


def parse_port_test(response: GlusterResponse, addresses: Iterable[BrickAddress]) -> dict[BrickAddress, bool]:
    """Return whether each port is open, omitting those without a result. Raises CommandFailed."""
    lines = set(checked_script_output(response).splitlines())
    is_open = {}
    for host, port in addresses:
        if "all open" in lines or f"open {host} {port}" in lines:
            is_open[host, port] = True
        elif f"blocked {host} {port}" in lines:
            is_open[host, port] = False
    return is_open


class BrickPortWatch:
    """Tests each brick's port from one other node. Only one thread may call `test_due_ports` at a time."""

    def __init__(self, pool: Pool) -> None:
        self._pool = pool
        self._due_at: dict[BrickAddress, float] = {}
        self._blocked: dict[BrickAddress, BlockedPort] = {}

    def blocked_ports(self, volumes: Iterable[Volume]) -> tuple[BlockedPort, ...]:
        """Return the blocked ports on which a brick is still online."""
        blocked = self._blocked
        if not blocked:
            return ()
        online = {_address(brick) for brick in listening_bricks(volumes) if brick.online}
        return tuple(blocked[address] for address in sorted(online & blocked.keys()))

    def mark_due(self) -> None:
        self._due_at = {}

    def test_due_ports(self, volumes: Iterable[Volume], responding: Collection[str], job: Job) -> None:
        """Test the ports that are due. `responding` names the bricks that have just answered on their own node."""
        bricks = {_address(brick): brick for brick in listening_bricks(volumes) if brick.name in responding}
        now = time.monotonic()
        due_at = self._due_at = {address: self._due_at.get(address, now) for address in bricks}
        due = [brick for address, brick in bricks.items() if due_at[address] <= now]
        due_at.update(dict.fromkeys(map(_address, due), now + RETRY_INTERVAL))
        blocked = {address: port for address, port in self._blocked.items() if address in bricks}

        by_source = _group_by_source(due, nodes={brick.node for brick in bricks.values()})
        results, _errors = query_in_parallel(by_source, lambda source: self._test_from(source, by_source[source], job))
        for source, result in results.items():
            for address, is_open in result.items():
                if is_open:
                    blocked.pop(address, None)
                    due_at[address] = now + OPEN_PORT_INTERVAL
                else:
                    host, port = address
                    blocked[address] = BlockedPort(bricks[address].node, host, port, tested_from=source)
        self._blocked = blocked

    def _test_from(self, source: str, bricks: Sequence[Brick], job: Job) -> dict[BrickAddress, bool]:
        """Return whether each port is open. Bricks that have stopped or hung in the meantime are omitted."""
        addresses = [_address(brick) for brick in bricks]
        parse = partial(parse_port_test, addresses=addresses)
        is_open = self._pool.query_node(source, port_test_command(addresses), parse, job)
        suspects = [brick for brick in bricks if is_open.get(_address(brick)) is False]
        by_node = group_by_key((brick.node, brick) for brick in suspects)
        probes, _errors = query_in_parallel(
            by_node, lambda node: ping_from(self._pool, node, by_node[node], job, local=True)
        )
        for brick in suspects:
            if brick.node not in probes or probes[brick.node].ping_results[brick.name] is not PingResult.ANSWERED:
                del is_open[_address(brick)]
        return is_open


def _group_by_source(bricks: Iterable[Brick], nodes: Collection[str]) -> dict[str, list[Brick]]:
    """Let the first node test the bricks of all others, and the second node those of the first."""
    if len(nodes) < 2:
        return {}
    first, second = sorted(nodes)[:2]
    return group_by_key((second if brick.node == first else first, brick) for brick in bricks)


def _address(brick: Brick) -> BrickAddress:
    return brick.host, brick.port or 0
