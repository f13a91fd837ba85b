"""The base class of the etcd page's sections, and their background reader."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import TypeVar

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.store import Store
from nasclustergui.ui.jobs import background_reader
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.pages import section

T = TypeVar("T")
StoreFactory = Callable[[], Store]


@dataclass(frozen=True)
class EtcdView:
    """The last etcd state given to the page. If `error` is set, it could not be refreshed and the state is stale."""

    state: EtcdState | None = None
    error: NasError | None = None


class EtcdSection(section.Section):
    """A section of the etcd page. `query_job` is the running job of `run_query`, if any."""

    reader: EtcdReader

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.reader = reader
        self.view = EtcdView()
        self.query_job: Job | None = None
        self._query_number = 0  # identifies the latest query

    def set_view(self, view: EtcdView) -> None:
        """Update the section with a newer state. Called at every poll, so it must be cheap if nothing changed."""
        self.view = view

    def run_query(
        self, work: Callable[[Store, Job], T], done: Callable[[T], object], failed: Callable[..., object]
    ) -> None:
        """Run a query requested by the user, cancelling the previous one."""
        self.cancel_query()
        query_number = self._query_number

        def on_finished(callback: Callable[..., object], result: object) -> None:
            if query_number == self._query_number:  # ignore a query that finished just as it was cancelled
                self.query_job = None
                callback(result)

        self.query_job = self.reader.read(self, work, partial(on_finished, done), partial(on_finished, failed))

    def cancel_query(self) -> None:
        self._query_number += 1
        if self.query_job is not None:
            self.query_job.cancel()
            self.query_job = None

    def propose_from_state(self, make_plan: Callable[..., Plan], *args: object) -> None:
        """Build the plan `make_plan(latest state, cluster name, *args)` and show it to the user for review."""
        if (state := self.view.state) is not None:
            self.propose(lambda: make_plan(state, self.reader.cluster, *args))


class EtcdReader(background_reader.BackgroundReader[Store]):
    """The background reader of the etcd sections. `lock_status` is the state of the cluster lock."""

    lock_changed = Signal()

    def __init__(self, profile: Profile, jobs: Jobs | None = None, store: StoreFactory | None = None) -> None:
        """`store` returns the handle for etcd access. It may prompt for a password, so only workers call it."""
        super().__init__(jobs, store)
        self.cluster = profile.name
        self.profile = profile
        self.lock_status = LockStatus()

    def set_lock(self, status: LockStatus) -> None:
        self.lock_status = status
        self.lock_changed.emit()
