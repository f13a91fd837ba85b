"""Give up the volume without a loss: end its users, unmount, unmap, and only then tell the next holder."""

from __future__ import annotations

import signal
import subprocess
import time
from contextlib import suppress

from nascluster_node.files import replace_file

from nascluster_volume import ctdb, device, file_system, nfs_unit, users
from nascluster_volume.context import TICK_SECONDS, Context
from nascluster_volume.device import Mapping
from nascluster_volume.heartbeat import Heartbeat
from nascluster_volume.record import Record, own_machine
from nascluster_volume.stall import FENCE_SECONDS
from nascluster_volume.status import Phase
from nascluster_volume.volume import RUNTIME, VolumeError

_ADDRESS_SECONDS = 1
_TERMINATE_SECONDS = 5


class Release:
    def __init__(self, context: Context, mapping: Mapping) -> None:
        self._context = context
        self._mapping = mapping
        self._heartbeat = Heartbeat(context, mapping)
        self._started_at = time.monotonic()
        self._error = ""
        self._cancellation: subprocess.Popen[bytes] | None = None
        self._was_hung = context.reporter.status.phase is Phase.HUNG

    def run(self) -> None:
        """Keep trying until the mapping is gone. The next holder waits for as long as data is being written."""
        context = self._context
        context.reporter.status.space = None
        context.reporter.enter(Phase.RELEASING)
        context.try_update(self._marked)
        self._wait_for_address_to_leave()
        nfs_unit.stop(context.volume)
        while device.find_mapping(context.volume.name):
            try:
                self._unmount()
                context.run(device.unmap_command(self._mapping), self._report)
            except VolumeError as error:
                self._error = str(error)
                self._report()
                time.sleep(2 * TICK_SECONDS if context.reporter.status.phase is Phase.RELEASING else 2)
        replace_file(RUNTIME / f"{context.volume.name}.unmapped", self._mapping.client, sync=False)
        clear_claim(context)

    def _marked(self, record: Record) -> Record:
        if not record.is_held_by(self._mapping.client):
            return record
        record = record._replace(is_releasing=True)
        return record if self._was_hung else record.with_progress()

    def _wait_for_address_to_leave(self) -> None:
        """Clients then reconnect, instead of getting errors from this node."""
        deadline = time.monotonic() + _ADDRESS_SECONDS
        address = self._context.volume.address
        while not self._context.is_wanted and ctdb.is_configured(address) and time.monotonic() < deadline:
            time.sleep(TICK_SECONDS / 5)

    def _unmount(self) -> None:
        volume = self._context.volume
        if file_system.is_mounted(volume):
            is_late = time.monotonic() - self._started_at > _TERMINATE_SECONDS
            users.signal_users(volume, signal.SIGKILL if is_late else signal.SIGTERM)
            if is_late and (self._cancellation is None or self._cancellation.poll() is not None):
                command = file_system.cancel_scrub_command(volume)
                self._cancellation = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                with suppress(subprocess.TimeoutExpired):
                    self._cancellation.wait(1)
            self._context.run(file_system.unmount_command(volume), self._report)

    def _report(self) -> None:
        self._heartbeat.beat()
        if time.monotonic() - self._heartbeat.progress_at > FENCE_SECONDS:
            self._context.reporter.enter(Phase.STUCK, self._error)


def clear_claim(context: Context) -> Record | None:
    """Read the record, and withdraw this machine's claim. Call it only while nothing is mapped.

    Unless the mapping was unmapped cleanly since the boot, the next holder still fences it, but need not wait for it.
    """
    path = RUNTIME / f"{context.volume.name}.unmapped"
    client = path.read_text() if path.exists() else ""

    def cleared(record: Record) -> Record:
        if record.is_held_by(client):
            return record._replace(holder=None, is_releasing=False)
        if record.holder and record.holder.machine == own_machine():
            return record.with_holder_fenced()
        return record

    return context.try_update(cleared)
