"""The main loop of a volume's agent. It runs on every node, and keeps no state that a restart would lose."""

from __future__ import annotations

import signal
import time
from contextlib import suppress

from nascluster_volume import device, file_system
from nascluster_volume.context import TICK_SECONDS, Context, Interval
from nascluster_volume.fencing import Superseded
from nascluster_volume.heartbeat import HEARTBEAT_SECONDS
from nascluster_volume.pool import CephUnavailable, Pool
from nascluster_volume.record import Record
from nascluster_volume.referrals import Referrals
from nascluster_volume.release import Release
from nascluster_volume.service import SETTLED_SECONDS, Service
from nascluster_volume.standby import stand_by
from nascluster_volume.status import Phase, log
from nascluster_volume.takeover import take_over
from nascluster_volume.volume import DEFINITIONS, RUNTIME, Volume, VolumeError, read_volume

_QUICK_ATTEMPTS = 2
_RETRY_SECONDS = 120


class Agent:
    def __init__(self, volume: Volume) -> None:
        self._context = Context(volume, Pool())
        self._volume = volume
        self._referrals = Referrals(self._context)
        self._failures = 0

    def run(self) -> None:
        """Run until SIGTERM. While the node has the address, the volume stays mounted for the next agent."""
        context = self._context
        signal.signal(signal.SIGTERM, self._stop)
        RUNTIME.mkdir(exist_ok=True)
        with suppress(VolumeError, OSError):  # A takeover reports it.
            file_system.protect_mount_point(self._volume)
        self._referrals.start()
        while not context.is_stopping:
            if context.is_wanted:
                self._hold()
            else:
                self._failures = 0
                self._release()
                self._referrals.offer()
                stand_by(context)
        if not context.is_wanted:
            self._release()

    def _stop(self, *_signal: object) -> None:
        self._context.is_stopping = True

    def _hold(self) -> None:
        context = self._context
        mounted_at = None
        try:
            self._referrals.withdraw()
            if not file_system.is_mounted(self._volume):
                self._release()
                if not take_over(context):
                    return
            mapping = device.find_mapping(self._volume.name)
            if mapping is None:
                raise VolumeError(f"Something else is mounted at {self._volume.mount_point}.")
            mounted_at = time.monotonic()
            Service(context, mapping).serve()
        except (Superseded, CephUnavailable) as error:
            log(str(error))
            self._release()
            time.sleep(5 * TICK_SECONDS)
        except (VolumeError, OSError) as error:
            log(str(error))
            self._release()
            had_settled = mounted_at is not None and time.monotonic() - mounted_at >= SETTLED_SECONDS
            self._failures = 1 if had_settled else self._failures + 1
            if self._failures > _QUICK_ATTEMPTS:
                self._pause(str(error))
        else:
            if not context.is_stopping:
                self._release()

    def _release(self) -> None:
        if mapping := device.find_mapping(self._volume.name):
            Release(self._context, mapping).run()

    def _pause(self, error: str) -> None:
        """Wait for the next attempt. Meanwhile another node fetches the address, unless other volumes work here."""
        context = self._context
        context.reporter.enter(Phase.FAILED, error)
        deadline = time.monotonic() + _RETRY_SECONDS
        polls = Interval(HEARTBEAT_SECONDS)
        retries = None
        while context.is_wanted and not context.is_stopping and time.monotonic() < deadline:
            if polls.is_due() and (record := context.try_update(self._keeping_address)):
                if retries not in (None, record.retries):
                    return
                retries = record.retries
                context.keep_house(record)
            time.sleep(TICK_SECONDS)

    def _keeping_address(self, record: Record) -> Record:
        return record.with_progress() if self._serves_other_volumes() else record

    def _serves_other_volumes(self) -> bool:
        for path in DEFINITIONS.glob("*.json"):
            other = read_volume(path.stem)
            if other != self._volume and other.address == self._volume.address and file_system.is_writable(other):
                return True
        return False
