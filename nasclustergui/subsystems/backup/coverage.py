"""Let the jobs follow a directory that moves to another volume."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.model import BackupJob, BackupSource, BackupState
from nasclustergui.subsystems.backup.plans.holders import job_move_warnings
from nasclustergui.subsystems.backup.plans.jobs import plan_edit_job
from nasclustergui.subsystems.backup.read import read_credentials


@dataclass(frozen=True)
class JobCoverage:
    """The `BackupCoverage` of the jobs. `credentials` are by the job's name."""

    state: BackupState
    credentials: Mapping[str, JobCredentials] = field(repr=False)

    def move_plans(self, old: str, new: str, share: str, cluster: str) -> list[Plan]:
        plans = []
        for status in self.state.jobs:
            job = status.job
            sources = tuple(moved_sources(job, _parse(old), replace(_parse(new), share=share)))
            if sources != job.sources:
                moved = replace(job, sources=sources)
                plan = plan_edit_job(self.state, moved, self.credentials[job.name], {}, cluster)
                title = _("Backup job {name} follows to {location}").format(name=job.name, location=new)
                text = _("Its next run reads all of these files again. Earlier backups have them in {location}.")
                follows = Consequence(Severity.INFO, title, text.format(location=old))
                plans.append(replace(plan, consequences=(follows, *job_move_warnings(self.state, moved))))
        return plans


def read_job_coverage(nodes: Nodes, state: BackupState, job: Job) -> JobCoverage:
    return JobCoverage(state, {status.name: read_credentials(nodes, status, job) for status in state.jobs})


def _parse(location: str) -> BackupSource:
    volume, _slash, path = location.partition("/")
    return BackupSource(volume, path)


def moved_sources(job: BackupJob, old: BackupSource, new: BackupSource) -> Iterator[BackupSource]:
    """A source above the old directory stays, since it has other files too. So does a whole volume."""
    for source in job.sources:
        is_inside = bool(source.path) and old.contains(source)
        if not is_inside:
            yield source
        below = source.path.removeprefix(old.path).strip("/") if is_inside else ""
        moved = replace(new, path=f"{new.path}/{below}".strip("/"), share="" if below else new.share)
        if (is_inside or source.contains(old)) and not any(other.contains(moved) for other in job.sources):
            yield moved
