"""The preconditions of bitrot steps."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.bitrot.copies import heal_blocking_reason, read_copies
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.commands import volume_status
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.model import is_bitrot_enabled
from nasclustergui.subsystems.gluster.pool import Pool

SCRUBBER = "Scrubber Daemon"


class BitrotEnabled(VolumeCheck, precondition="bitrot_on"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("Bitrot detection on {volume} has been disabled in the meantime.").format(volume=self.volume)
        return "" if is_bitrot_enabled(pool.read_volume(self.volume, job)) else text


class BitrotDisabled(VolumeCheck, precondition="bitrot_off"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("Bitrot detection on {volume} has been enabled in the meantime.").format(volume=self.volume)
        return text if is_bitrot_enabled(pool.read_volume(self.volume, job)) else ""


class ScrubbersRunning(VolumeCheck, precondition="bitrot_scrubbers_run"):
    """All scrubbers run. Gluster silently skips a node whose scrubber is disconnected (seen with 10.3)."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        reports = pool.query(volume_status(self.volume), parse_status, job)
        # nodes without a brick have nothing to scrub
        brick_hosts = {brick.host_uuid for report in reports for brick in report.bricks}
        daemons = [
            daemon
            for report in reports
            for daemon in report.daemons
            if daemon.kind == SCRUBBER and daemon.host_uuid in brick_hosts
        ]
        missing = [daemon.host for daemon in daemons if not daemon.online]
        if daemons and not missing:
            return ""
        if not daemons:
            return _("No scrubber is running for {volume}.").format(volume=self.volume)
        return _(
            "The scrubber is not running on {nodes}, so gluster would silently skip the bricks there. "
            "After a change it takes a few seconds to start; otherwise start it with `gluster volume start "
            "{volume} force`."
        ).format(nodes=", ".join(missing), volume=self.volume)


@dataclass(frozen=True)
class GoodCopiesVerified(VolumeCheck, precondition="bitrot_good_copies"):
    """The other copies of the file are still good, so that the one on this brick can be removed."""

    brick: str
    gfid: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = pool.read_volume(self.volume, job)
        return heal_blocking_reason(volume, self.brick, read_copies(pool, volume, self.brick, gfid=self.gfid, job=job))
