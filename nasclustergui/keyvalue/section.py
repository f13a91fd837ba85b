"""The base class of the tabs that work on a store's keys, and their background reader."""

from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_set import ActionSection


class KeyReader[KeySpaceT: KeySpace](BackgroundReader[KeySpaceT]):
    """Runs queries on one store. `page_id` is the page that handles the commands of its tabs."""

    def __init__(
        self,
        profile: Profile,
        jobs: JobRunner | None,
        keyspace: Callable[[], KeySpaceT] | None,
        *,
        location: StoreIdentity,
        page_id: str,
    ) -> None:
        super().__init__(jobs, keyspace)
        self.cluster_name = profile.name
        self.profile = profile
        self.location = location
        self.page_id = page_id


AnyKeyReader = KeyReader[Any]


class KeyValueSection(ActionSection):
    """A tab of the etcd or Consul page. `query_job` is the running job of `run_query`, if any."""

    reader: AnyKeyReader

    def __init__(self, reader: AnyKeyReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.location = reader.location
        self.query_job: Job | None = None
        self._query_number = 0  # identifies the latest query

    def action_state(self) -> Any:
        return self.location

    def run_query[T](
        self, work: Callable[[Any, Job], T], on_done: Callable[[T], object], on_failed: Callable[..., object]
    ) -> None:
        """Run a query requested by the user, cancelling the previous one."""
        self.cancel_query()
        query_number = self._query_number

        def on_finished(callback: Callable[..., object], result: object) -> None:
            if query_number == self._query_number:  # ignore a query that finished just as it was cancelled
                self.query_job = None
                callback(result)

        self.query_job = self.reader.read(self, work, partial(on_finished, on_done), partial(on_finished, on_failed))

    def cancel_query(self) -> None:
        self._query_number += 1
        if self.query_job is not None:
            self.query_job.cancel()
            self.query_job = None
