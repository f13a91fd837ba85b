"""Keep reads away from suspect bricks, and have the bricks compared as soon as all copies are back."""

from __future__ import annotations

import time

from nascluster_node.commands import run_command
from nascluster_node.glusterd import StoredVolume, own_bricks, own_uuid, read_volume, read_volumes

from nascluster_guard.heal_daemon import HealDaemonWatch
from nascluster_guard.marks import clear_if_refilled, mark_file
from nascluster_guard.processes import process_of
from nascluster_guard.read_routing import is_routed, option_changes, overtaken_changes
from nascluster_guard.system import gluster, log, logging_errors

VERIFY_UNIT = "nascluster-verify.service"  # Its timer also starts it, but only every few minutes.
FIRST_RETRY_DELAY = 10.0
MAX_CHANGES = 4  # As many as `option_changes` can return


def read_peers() -> dict[str, bool]:
    """Return whether each peer is connected, by UUID."""
    return {words[0]: words[-1] == "Connected" for words in map(str.split, gluster("pool", "list").splitlines()[1:])}


class Recovery:
    def __init__(self) -> None:
        self._previous: dict[str, object] = {}  # by volume, like the next
        self._retries: dict[str, tuple[float, float]] = {}  # the time of the next comparison, and its delay
        self._heal_daemon = HealDaemonWatch()

    def advance(self) -> None:
        for volume in read_volumes():
            with logging_errors():
                self._advance_volume(volume)
        self._heal_daemon.advance()

    def _advance_volume(self, volume: StoredVolume) -> None:
        bricks = own_bricks(volume)
        for brick in bricks:
            clear_if_refilled(brick.path)
        suspects = [brick for brick in bricks if mark_file(brick.path).exists()]
        previous = self._previous.pop(volume.name, None)
        retry = self._retries.pop(volume.name, None)
        if not ((suspects or is_routed(volume)) and volume.is_redundant and any(map(process_of, bricks))):
            return
        peers = read_peers()
        connected = {uuid for uuid, is_connected in peers.items() if is_connected}
        can_compare = suspects and all(map(process_of, bricks)) and connected >= {brick.peer for brick in volume.bricks}
        if can_compare:
            self._retries[volume.name] = retry or (0.0, FIRST_RETRY_DELAY)
        self._previous[volume.name] = (volume, peers)
        # A peer is rejected if it changes a volume in a minority, or before it has caught up with the others.
        if previous != (volume, peers) or 2 * len(connected) <= len(peers):
            return
        with logging_errors():
            positions = {brick.position for brick in suspects}
            _route_reads(volume.name, positions, connected)
        if can_compare:
            self._compare_if_due(volume.name)

    def _compare_if_due(self, volume: str) -> None:
        due_at, delay = self._retries[volume]
        if time.monotonic() < due_at:
            return
        self._retries[volume] = (time.monotonic() + delay, 2 * delay)
        run_command("systemctl", "start", "--no-block", VERIFY_UNIT)


def _route_reads(volume: str, positions: set[int], connected: set[str]) -> None:
    """Decide anew after each change. Otherwise, another node's value could be saved as the administrator's."""
    for _change in range(MAX_CHANGES):
        before = read_volume(volume)
        changes = option_changes(before, own_uuid(), positions, connected)
        if not changes:
            return
        _change_option(volume, *next(iter(changes.items())))
        for option, value in overtaken_changes(before, read_volume(volume)).items():
            _change_option(volume, option, value)


def _change_option(volume: str, option: str, value: str | None) -> None:
    gluster("volume", *(("reset", volume, option) if value is None else ("set", volume, option, value)))
    log.info("Volume %s: %s is now %s", volume, option, value or "unset")
