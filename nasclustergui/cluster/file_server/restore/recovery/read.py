"""Read a backup and the new cluster. Nothing is changed."""

from collections.abc import Sequence

from nasclustergui.cluster.file_server.restore.configuration import read_saved_files, read_saved_server
from nasclustergui.cluster.file_server.restore.model import RestorePoint, newest_first
from nasclustergui.cluster.file_server.restore.read import RestoreReader
from nasclustergui.cluster.file_server.restore.recovery.model import RecoveryFacts, VolumeRecovery, whole_volume_spec
from nasclustergui.cluster.file_server.restore.safeguards import RestoreSafeguards
from nasclustergui.cluster.file_server.restore.saved_limits import QUOTAS_FILE, parse_limits, read_quota_target
from nasclustergui.core.errors import CommandFailed, InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.gluster.plans.flush import brick_flush_steps
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.gluster.snapshots.saved_schedules import (
    SCHEDULES_FILE,
    ScheduleTarget,
    parse_saved_schedules,
)
from nasclustergui.subsystems.gluster.snapshots.schedule import read_schedules
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import peers_in_failover_order
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.announcements.read import read_announcer_facts
from nasclustergui.subsystems.share.domain.read import read_domain_facts
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.facts import NfsSetupFacts, read_setup_facts
from nasclustergui.subsystems.share.recovery.accounts import require_no_conflicts
from nasclustergui.subsystems.share.recovery.domain import realm_to_join
from nasclustergui.subsystems.share.recovery.saved import SavedFile, SavedServer

_REQUIRED_FILES = (SavedFile.USERS, SavedFile.GROUPS, SavedFile.PASSWORDS, SavedFile.REGISTRY)


class RecoveryReader:
    """The queries of the dialog and the command line. They block, and raise NasError."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._files = RestoreReader(session)

    def points(self, job_name: str, job: Job) -> list[RestorePoint]:
        """Return a restore point for each volume of each backup, newest first."""
        status = self._session.require_manager(BACKUP).read(job).require_job(job_name)
        return newest_first(self._files.all_backups(status, job))

    def facts(self, points: Sequence[RestorePoint], job: Job, *, with_files: bool) -> RecoveryFacts:
        """`points` are volumes of one backup. Refusals come before the files are listed, which can take long."""
        session = self._session
        state = self._files.share_state(job)
        samba_node = session.nodes[require_admin_node(state).name]
        _require_volumes(state, points)
        files = read_saved_files(session.nodes, points[0], (*SavedFile, QUOTAS_FILE, SCHEDULES_FILE), job)
        if not all(name in files for name in _REQUIRED_FILES):
            text = _("This backup lacks the users and shares. Samba was not available on the node that saved it.")
            raise InvalidInput(text, hint=_("Choose another backup, or restore only the files."))
        saved = read_saved_server(samba_node, files, job)
        require_no_conflicts(state, saved)
        realm = realm_to_join(state, saved)
        return RecoveryFacts(
            state=state,
            saved=saved,
            limits=parse_limits(files.get(QUOTAS_FILE, "")),
            schedules=parse_saved_schedules(files.get(SCHEDULES_FILE, "")),
            nfs=read_setup_facts(session, state, job) if saved.exports else NfsSetupFacts(nodes=()),
            announcer=read_announcer_facts(session, job),
            domain=read_domain_facts(session.nodes, state, realm, job) if realm else None,
            volumes=tuple(self._read_volume(point, state, saved, job, with_files=with_files) for point in points),
        )

    def _read_volume(
        self, point: RestorePoint, state: ShareState, saved: SavedServer, job: Job, *, with_files: bool
    ) -> VolumeRecovery:
        spec = whole_volume_spec(point)
        if point.volume in state.failover_volumes:
            spec = self._files.on_holder(spec, state, (*saved.shares, *saved.exports), job)
            return VolumeRecovery(spec, quotas=None, preview=self._files.preview(spec, job) if with_files else None)
        quotas = self._read_quotas(point.volume, job)
        pool = self._session.require_manager(GLUSTER).pool
        schedules = read_schedules(pool, [peer.node for peer in peers_in_failover_order(quotas.state)], job)
        periods = tuple(status.period for status in schedules if status.volume == point.volume)
        return VolumeRecovery(
            spec,
            quotas,
            preview=self._files.preview(spec, job) if with_files else None,
            safeguards=RestoreSafeguards(flush_steps=brick_flush_steps(quotas.state, quotas.volume)),
            schedule_target=ScheduleTarget(self._files.snapshot_target(point.volume, job), periods),
        )

    def _read_quotas(self, volume: str, job: Job) -> QuotaTarget:
        try:
            quotas = self._session.read_volume_quotas(volume, job)
        except CommandFailed:
            return read_quota_target(self._session, volume, job)
        assert isinstance(quotas, QuotaTarget)
        return quotas


def _require_volumes(state: ShareState, points: Sequence[RestorePoint]) -> None:
    for point in points:
        if not state.is_started(state.share_volume(point.volume)):
            text = _("There is no started volume named “{volume}”.").format(volume=point.volume)
            hint = _("Create the backup's volumes with their former names: {names}.")
            raise InvalidInput(text, hint=hint.format(names=", ".join(other.volume for other in points)))
