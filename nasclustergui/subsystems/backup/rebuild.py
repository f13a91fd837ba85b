"""Give a rebuilt node its backup jobs again, and a replacement those of the former node."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.backup import steps
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.health import matches_job
from nasclustergui.subsystems.backup.model import BackupJob, BackupNode, BackupState
from nasclustergui.subsystems.backup.read import read_credentials, read_node
from nasclustergui.subsystems.backup.texts import new_nodes_text


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    nodes = gather_or_raise({name: partial(read_node, cluster.nodes[name]) for name in target.addresses}, job)
    state = BackupState(tuple(nodes.values()))
    own = (status for status in state.jobs if _is_own_job(status.job, target))
    return rebuild_steps(state, target, {status.name: read_credentials(cluster.nodes, status, job) for status in own})


def read_node_needs(state: BackupState, _manager: object, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    """Yield the rebuild's steps for each node that lacks one of its jobs, or a part such as its timer.

    A runner that fails for lack of its files is no obstacle, because the update of the programs repairs it.
    """
    repairable = [node for node in state.nodes if node.needs_runner_update]
    for node in (*state.readable_nodes, *repairable):
        if node.reports and node.lacks_refresh_timer:
            activation = tuple(steps.activation_steps(node.name))
            yield NodeNeed(f"backup/runner/{node.name}", _("Backup runner"), node.name, NeedCause.NEW_NODE, activation)
        own = [status for status in state.jobs if node.name in status.job.node_names]
        if not any(_lacks_part_of(node, status.job) for status in own):
            continue
        identity = NodeIdentity(node.name, addresses=())
        credentials = {status.name: read_credentials(cluster.nodes, status, job) for status in own}
        missing = rebuild_steps(state, RebuildTarget(identity, identity, survivors=()), credentials)
        installation = [install_step(node.name, sorted(set(missing.packages)))] if missing.packages else []
        yield NodeNeed(
            key=f"backup/jobs/{node.name}",
            title=_("Backup jobs"),
            node=node.name,
            cause=NeedCause.NEW_NODE,
            steps=(*installation, *missing.steps),
        )
    broken = (node for node in state.nodes if node.has_runner_failed and node not in repairable)
    if errors := [f"{node.name}: {node.error}" for node in broken]:
        raise NasError(join_sentences(*errors))


def _lacks_part_of(node: BackupNode, job: BackupJob) -> bool:
    """A copy with other settings is left to `backup repair`."""
    return node.stored_job(job.name) in (None, job) and not matches_job(node, job)


def rebuild_steps(state: BackupState, target: RebuildTarget, credentials: Mapping[str, JobCredentials]) -> RebuildSteps:
    """Return what is missing. The state has the survivors and the machine, and `credentials` are by job name."""
    machine = state.node(target.machine.name)
    assert machine is not None
    setups = []
    updates: list[Step] = []
    for status in state.jobs:
        job = _with_replacement(status.job, target)
        if _is_own_job(job, target):
            setups.append(_machine_steps(machine, job, target, credentials[job.name]))
            updates += _survivor_steps(state, job, target)
        updates += steps.note_steps(state, job)
    if any(setup.steps for setup in setups):
        setups.insert(0, RebuildSteps(steps=tuple(steps.missing_runner_steps(machine))))
    # The machine comes first: after an interruption, the newest copy of a job must be one with credentials.
    return RebuildSteps.combine(RebuildStage.MONITORING, [*setups, RebuildSteps(steps=tuple(updates))])


def _is_own_job(job: BackupJob, target: RebuildTarget) -> bool:
    return target.former.name in job.node_names or target.machine.name in job.node_names


def _with_replacement(job: BackupJob, target: RebuildTarget) -> BackupJob:
    """Give the machine the former node's place in the order of takeover."""
    pool_uuid = target.member_ids.get("gluster", "")
    former = next((node for node in job.nodes if node.name == target.former.name), None)
    if not (target.is_replacement and former and (pool_uuid or not former.uuid)):
        return job
    successor = replace(former, name=target.machine.name, uuid=pool_uuid)
    members = (successor if node.name in (target.former.name, successor.name) else node for node in job.nodes)
    return replace(job, nodes=tuple(dict.fromkeys(members)), revision=job.revision + 1)


def _machine_steps(
    machine: BackupNode, job: BackupJob, target: RebuildTarget, credentials: JobCredentials
) -> RebuildSteps:
    if machine.name not in job.node_names or CredentialFile.PASSWORD not in credentials:
        title = _("Backup job {name} is not set up on {node}.").format(name=job.name, node=machine.name)
        advice = _("Edit the job: select the node, and enter the credentials from the recovery sheet if asked.")
        return RebuildSteps(left_out=(rebuild_obstacle("backup", title, advice),))
    if matches_job(machine, job):
        return RebuildSteps()
    advice = _("If the target admits only certain addresses, add that of {node}.").format(node=machine.name)
    return RebuildSteps(
        packages=steps.missing_packages(machine, job),
        steps=(
            *steps.settings_steps(machine, job, credentials),
            *steps.timer_steps(machine, job),
            steps.commit_step(machine.name, job.name),
        ),
        consequences=(Consequence(Severity.INFO, new_nodes_text(job), advice),) if target.is_replacement else (),
    )


def _survivor_steps(state: BackupState, job: BackupJob, target: RebuildTarget) -> Iterator[Step]:
    """Update the copies that lack only the replacement. Older ones need a repair."""
    for node in state.readable_nodes:
        stored = node.stored_job(job.name)
        if node.name in target.survivor_names and stored and stored != job and _with_replacement(stored, target) == job:
            yield steps.job_file_step(node.name, job)
