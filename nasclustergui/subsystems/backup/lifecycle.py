"""Take a leaving node out of its backup jobs, and give an added node those that all other nodes run."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.backup import steps
from nasclustergui.subsystems.backup.commands import JobCredentials
from nasclustergui.subsystems.backup.manager import BackupManager
from nasclustergui.subsystems.backup.model import BackupJob, BackupNode, BackupState, JobNode, JobStatus, TargetKind
from nasclustergui.subsystems.backup.texts import new_nodes_text
from nasclustergui.subsystems.backup.validation import job_node


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    if event is LifecycleEvent.JOIN:
        return join_steps(BackupManager(cluster).read(job), node)
    if event is LifecycleEvent.LEAVE:
        return leave_steps(BackupManager(cluster).read(job), node)
    return LifecycleSteps()


def join_steps(state: BackupState, joining: str) -> LifecycleSteps:
    """Note the jobs that too few nodes know. Only the user decides which nodes get a job's credentials."""
    if state.node(joining) is None:  # It is checked before it is in the profile.
        state = replace(state, nodes=(*state.nodes, BackupNode(joining)))
    notes = (step for status in state.jobs for step in steps.note_steps(state, status.job))
    other_jobs = (status.job for status in state.jobs if joining not in status.job.node_names)
    consequences = (_not_in_job(state, job, joining) for job in other_jobs)
    return LifecycleSteps(tuple(step for step in notes if step.node == joining), tuple(consequences))


def _not_in_job(state: BackupState, job: BackupJob, joining: str) -> Consequence:
    title = _("{node} does not run backup job {name}").format(node=joining, name=job.name)
    advice = _("To let it take over from the other nodes, edit the job and select it.")
    if not state.failover_volumes(job):
        return Consequence(Severity.INFO, title, advice)
    price = _("While it holds a failover volume, each backup moves that away first and disconnects the clients.")
    return Consequence(Severity.WARN, title, f"{price} {advice}")


def jobs_for_new_member(state: BackupState, name: str) -> list[JobStatus]:
    """Return the jobs that all other nodes run. An administrator who has left out a node decides about this one too."""
    others = {node.name for node in state.nodes if node.can_run_jobs and node.name != name}
    jobs = (status for status in state.jobs if status.ready_nodes and status.job.target.kind is not TargetKind.DISK)
    return [status for status in jobs if others <= set(status.job.node_names)]


def new_member_steps(state: BackupState, name: str, credentials: Mapping[str, JobCredentials]) -> Iterator[Step]:
    """Yield the steps that add the node to the jobs, whose credentials are given by name. Raises NasError.

    If the state lacks the node, they are a preview. The node gets each job first, so that the newest copy is complete.
    """
    known = state.node(name)
    node = known or BackupNode(name, missing_programs=("restic",))
    jobs = [state.require_job(job_name).job for job_name in credentials]
    if packages := dict.fromkeys(package for job in jobs for package in steps.missing_packages(node, job)):
        yield install_step(name, tuple(packages))
    yield from steps.missing_runner_steps(node)
    for job in jobs:
        others = tuple(member for member in job.nodes if member.name != name)
        member = job_node(state, job, name) if known else JobNode(name)
        extended = replace(job, nodes=(*others, member), revision=job.revision + 1)
        yield from steps.settings_steps(node, extended, credentials[job.name])
        yield from steps.timer_steps(node, extended)
        yield steps.commit_step(name, job.name)
        yield from (steps.job_file_step(other.name, extended) for other in others)


def leave_steps(state: BackupState, leaving: str) -> LifecycleSteps:
    changes: list[Step] = []
    consequences = []
    blockers = []
    rest = replace(state, nodes=tuple(node for node in state.nodes if node.name != leaving))
    departing = replace(state, nodes=tuple(node for node in state.nodes if node.name == leaving))
    for status in state.jobs:
        changes += steps.note_removal_steps(departing, status.name)
        if leaving not in status.job.node_names:
            changes += steps.note_steps(rest, status.job)
            continue
        remaining = [node for node in rest.nodes if node.name in status.ready_nodes]
        if not remaining:  # It keeps the job, because it may have the only copy of the password.
            title = _("Backup job {name} cannot run without {node}").format(name=status.name, node=leaving)
            advice = _("Edit the job, and select another node.")
            if leaving in status.ready_nodes:  # Only now can its credentials still be copied.
                blockers.append(Problem(f"backup/leave/{status.name}", Severity.CRITICAL, title, advice))
            consequences.append(Consequence(Severity.WARN, title, advice))
            changes += steps.note_steps(rest, status.job)
            continue
        members = tuple(member for member in status.job.nodes if member.name != leaving)
        job = replace(status.job, nodes=members, revision=status.job.revision + 1)
        changes += (steps.job_file_step(node.name, job) for node in remaining)
        changes += steps.other_node_steps(rest, job)
        if departing.readable_nodes:
            changes.append(steps.removal_step(leaving, job.name))
        consequences.append(Consequence(Severity.INFO, new_nodes_text(job)))
    return LifecycleSteps(tuple(changes), tuple(consequences), tuple(blockers))
