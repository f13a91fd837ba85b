"""Keep the answers about the shares up to date, while their list or the page of one is shown."""

import time
from math import inf

from PySide6.QtCore import QObject

from nasclustergui.cluster.file_server.protection.model import Protection, ProtectionFacts
from nasclustergui.cluster.file_server.protection.read import read_protection_facts, volume_queries
from nasclustergui.cluster.file_server.shares.columns import share_figures
from nasclustergui.cluster.file_server.shares.model import (
    FolderSizes,
    SharePeople,
    ShareSize,
    ShareSpace,
    SizeSource,
    Trends,
)
from nasclustergui.cluster.file_server.shares.people import share_people
from nasclustergui.cluster.file_server.shares.protection import share_protections
from nasclustergui.cluster.file_server.shares.read import read_folder_sizes, read_trends
from nasclustergui.cluster.file_server.shares.space import share_size, share_space
from nasclustergui.core.job import Job
from nasclustergui.core.state_cache import comparable_fields
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.core.usage import UsageReport
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.config.accounts import account_inputs
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.page.shares_table import SharesTable
from nasclustergui.subsystems.share.smb.columns import ShareFigures
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.jobs.runner import JobRunner

_INTERVAL_MS = 300_000  # The list may be open all day. Opening a share's page reads again.
_TIMEOUT_MS = 60_000
_TREND_SECONDS = 3600.0


class SummarySource(QObject):
    """Reads beside the poll, and derives an answer only when it is asked for and its inputs have changed."""

    def __init__(self, table: SharesTable, session: Session, jobs: JobRunner) -> None:
        super().__init__(table)
        self.table = table
        self.state = ClusterState(session.profile)
        self._queried: object = None
        self._trends: Trends | None = None
        self._trends_asked_at = -inf
        self.reader = BackgroundReader(jobs, lambda: session)
        self._trend_query = LatestQuery(self.reader, self)
        self._protection_cache = LastResultCache[dict[str, Protection]]()
        self._protections: dict[str, Protection] | None = None
        self._figures: dict[str, tuple[object, ShareFigures]] = {}  # By name, with what they were built from
        self._people_cache = LastResultCache[SharePeople]()
        self._sizes = table.add_polled_query(
            lambda _manager, job: read_folder_sizes(session, self.state, self._shares(), job),
            self._show,
            interval_ms=_INTERVAL_MS,
            timeout_ms=_TIMEOUT_MS,
        )
        self._facts = table.add_polled_query(
            lambda _manager, job: read_protection_facts(session, self.state, job),
            self._show,
            interval_ms=_INTERVAL_MS,
            timeout_ms=_TIMEOUT_MS,
        )
        jobs.finished.connect(self._on_job_finished)
        table.reader.invalidated.connect(self._forget_trends)

    def set_state(self, state: ClusterState) -> None:
        self.state = state
        self._protections = None
        if not self.table.is_active:
            return
        queried = (
            volume_queries(state),
            [(share.volume, share.directory) for share in self._shares()],
            set(state.states_by_subsystem),
            set(state.read_errors),
        )
        if queried != self._queried:
            self._queried = queried
            self._sizes.refresh()
            self._facts.refresh()
            self._trends_asked_at = -inf
        if self.table.row_details.pages:
            self.read_trends_if_due()

    @property
    def sizes(self) -> FolderSizes:
        return (None if self._sizes.error else self._sizes.value) or FolderSizes()

    @property
    def facts(self) -> ProtectionFacts:
        return (None if self._facts.error else self._facts.value) or ProtectionFacts()

    @property
    def has_read_trends(self) -> bool:
        return self._trends is not None

    def size(self, share: SmbShare) -> ShareSize:
        return share_size(self.table.state, share, self.sizes)

    def space(self, share: SmbShare) -> ShareSpace:
        return share_space(self.state, self.table.state, share, self.sizes, self._trends or Trends())

    def protection(self, share: SmbShare) -> Protection | None:
        if self._protections is None:
            facts = self.facts
            inputs = (_protection_inputs(self.state), facts)
            self._protections = self._protection_cache.get_or_compute(
                inputs, lambda: share_protections(self.state, facts)
            )
        return self._protections.get(share.name)

    def people(self, share: SmbShare) -> SharePeople:
        state = self.table.state
        return self._people_cache.get_or_compute((share, account_inputs(state)), lambda: share_people(state, share))

    def figures(self, share: SmbShare) -> ShareFigures:
        size = self.size(share)
        protection = self.protection(share)
        inputs = (size.used, size.limit, size.source is SizeSource.SCAN and size, protection)
        known = self._figures.get(share.name)
        if known is None or known[0] != inputs:
            known = self._figures[share.name] = (inputs, share_figures(size, protection))
        return known[1]

    def read_trends_if_due(self) -> None:
        """Read those of all shares at once, since the same recorded states have them all."""
        if time.monotonic() - self._trends_asked_at < _TREND_SECONDS:
            return
        self._trends_asked_at = time.monotonic()
        self._trend_query.start(
            lambda session, job: read_trends(session, self.state, self._shares(), job),
            on_done=self._set_trends,
            on_failed=lambda _error: self._set_trends(Trends()),  # Without a history there is no forecast.
        )

    def _set_trends(self, trends: Trends) -> None:
        self._trends = trends
        self._show()

    def _forget_trends(self) -> None:
        """A plan has ended, F5 was pressed, or the playback has jumped."""
        self._trend_query.cancel()
        self._trends = None
        self._trends_asked_at = -inf

    def _shares(self) -> tuple[SmbShare, ...]:
        shares = self.state.state_of(SHARE)
        return shares.shares if shares else ()

    def _on_job_finished(self, job: Job) -> None:
        if isinstance(job.result, UsageReport):
            self._sizes.refresh()

    def _show(self) -> None:
        self._protections = None
        if self.table.state is not None:
            self.table.show_state(self.table.state, self.table.poll_error)


def _protection_inputs(state: ClusterState) -> tuple[object, ...]:
    """Return what the status and the times of a share's protection depend on. Most polls leave it as it is."""
    shares = state.state_of(SHARE)
    pool = state.state_of(GLUSTER)
    backups = state.state_of(BACKUP)
    failover_volumes = shares.failover_volumes if shares else {}
    subvolumes = {name: volume.subvolumes or {} for name, volume in failover_volumes.items()}
    return (
        shares and shares.shares,
        {name: {key: each.snapshots for key, each in by_name.items()} for name, by_name in subvolumes.items()},
        pool and [(volume.name, volume.snapshot_count) for volume in pool.volumes],
        backups and (comparable_fields(backups), backups.read_at // 60),  # A backup becomes overdue as time passes.
        set(state.read_errors),
    )
