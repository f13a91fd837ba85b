"""Checks that a snapshot was saved or restored."""

from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.snapshots.archive import inspect_snapshot


@dataclass(frozen=True)
class SnapshotFileIntact(Check[ConsulManager], postcondition="snapshots.saved"):
    path: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        inspect_snapshot(Path(self.path), job)
        return ""


@dataclass(frozen=True)
class RestoreMarkerGone(Check[ConsulManager], postcondition="snapshots.marker_gone"):
    """The token that has just written the marker is as good a sign, if it has disappeared."""

    marker: str
    datacenter: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        query = {"dc": self.datacenter, "consistent": True}
        try:
            response = manager.client.request(
                "GET", self.marker, job, query=query, allowed_statuses=(HTTPStatus.NOT_FOUND,)
            )
        except ConsulError as error:
            if not error.login_failed:
                raise
            job.add_notice(join_sentences(_("The snapshot does not contain your ACL token."), error.hint))
            return ""
        return (
            ""
            if response.status == HTTPStatus.NOT_FOUND
            else _("The marker key that the restore should have removed still exists.")
        )
