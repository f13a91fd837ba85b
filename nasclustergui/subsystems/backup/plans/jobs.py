"""Plans that create, edit, repair and delete backup jobs."""

from collections.abc import Iterable, Iterator
from dataclasses import astuple, replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import BACKUP_RUNNER
from nasclustergui.machines.programs.model import later_release_text
from nasclustergui.subsystems.backup import steps
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.exclusions import ExclusionSample
from nasclustergui.subsystems.backup.model import BackupJob, BackupState, Retention
from nasclustergui.subsystems.backup.plans.consequences import drill_cost_consequences, exclusion_consequences
from nasclustergui.subsystems.backup.plans.holders import job_move_warnings
from nasclustergui.subsystems.backup.texts import retention_text, sources_text
from nasclustergui.subsystems.backup.validation import brick_disk_warnings, require_idle, validated_job


@rebuildable_from_fresh_state
def plan_create_job(
    state: BackupState,
    job: BackupJob,
    credentials: JobCredentials,
    cluster: str,
    *,
    sample: ExclusionSample | None = None,
) -> Plan:
    """Plan a job, and its repository unless the target has one."""
    if not job.sources:
        raise InvalidInput(_("Select a volume or share."), field="sources")
    job = _new_job(state, job, credentials)
    consequences = [
        Consequence(
            Severity.WARN,
            _("Without the password, nobody can restore these backups"),
            _("Save the recovery sheet afterwards, and keep it outside the cluster."),
        ),
        Consequence(
            Severity.INFO,
            _("Retention: {rules}").format(rules=retention_text(job.retention)),
            _("It also applies to backups that a job of this name has left on the target."),
        ),
        _secrets_notice(),
        *brick_disk_warnings(state, job),
        *job_move_warnings(state, job),
        *_limitations(job),
        *exclusion_consequences(job, sample),
        *drill_cost_consequences(job, last_good=None),
    ]
    title = _("Create backup job {name}").format(name=job.name)
    deployment = _deployment_steps(state, job, credentials, may_create=True)
    plan = _job_plan(
        title, cluster, job.name, job_steps=deployment, consequences=consequences, undo=_("Delete the job.")
    )
    effect = _("The files in {sources} have a backup once the first run has succeeded. People can keep working.")
    return replace(plan, effect=effect.format(sources=sources_text(job.sources)))


@rebuildable_from_fresh_state
def plan_attach_repository(state: BackupState, job: BackupJob, credentials: JobCredentials, cluster: str) -> Plan:
    """Plan a job that only gives access to an existing repository. Of `job`, it takes the name, target and nodes."""
    job = _new_job(state, BackupJob(job.name, job.target, nodes=job.nodes), credentials)
    consequence = Consequence(
        Severity.INFO,
        _("Nothing is backed up or removed"),
        _("Restore your files first. To continue the backups, give the job sources, a schedule and a retention."),
    )
    title = _("Attach repository {name}").format(name=job.name)
    deployment = _deployment_steps(state, job, credentials)
    return _job_plan(
        title, cluster, job.name, job_steps=deployment, consequences=[consequence], undo=_("Delete the job.")
    )


def _new_job(state: BackupState, job: BackupJob, credentials: JobCredentials) -> BackupJob:
    job = validated_job(state, job, credentials)
    if any(node.report(job.name) or node.noted_job(job.name) for node in state.nodes):
        existing = state.find_job(job.name)
        is_same = existing and replace(existing.job, created=0, revision=0) == job
        text = _("Backup job {name} already exists.").format(name=job.name)
        raise (AlreadyInEffect if is_same else NameTaken)(text, field="name")
    return replace(job, created=int(plan_time()))


@rebuildable_from_fresh_state
def plan_edit_job(
    state: BackupState,
    job: BackupJob,
    stored: JobCredentials,
    entered: JobCredentials,
    cluster: str,
    *,
    sample: ExclusionSample | None = None,
) -> Plan:
    """Plan new settings. `stored` are the credentials that the job has, and `entered` those that replace them."""
    status = state.require_job(job.name)
    before = status.job
    require_idle(status)
    _require_same_revision(job, before)
    credentials = {**stored, **entered}
    job = validated_job(state, job, credentials)
    has_new_access = job.target != before.target or credentials != stored
    if job == before and not has_new_access:
        raise AlreadyInEffect(_("Nothing has changed."))
    job = replace(job, revision=job.revision + 1)
    deployment = list(
        _deployment_steps(
            state,
            job,
            credentials,
            may_create=job.target != before.target and bool(job.sources),
            verified_nodes=() if has_new_access else status.ready_nodes,
        )
    )
    consequences = [
        *_edit_consequences(before, job),
        *_unreachable_node_warning(state, before),
        *brick_disk_warnings(state, job),
        *job_move_warnings(state, job),
        *_limitations(job),
        *exclusion_consequences(job, sample),
        *drill_cost_consequences(job, state.require_job(job.name).repository.last_good),
    ]
    if CredentialFile.PASSWORD in entered and job.target == before.target:
        text = _("The nodes get the password only if it opens the repository.")
        consequences.append(Consequence(Severity.INFO, _("This does not change the repository's password"), text))
    if _keeps_fewer(before.retention, job.retention):
        deployment[0] = replace(deployment[0], risk=Risk.CAUTION)
    title = _("Edit backup job {name}").format(name=job.name)
    plan = _job_plan(
        title, cluster, job.name, job_steps=deployment, consequences=consequences, undo=_("Edit the job again.")
    )
    return replace(plan, effect=_("The new settings apply from the next run. No file or backup is changed now."))


@rebuildable_from_fresh_state
def plan_repair_job(state: BackupState, job: BackupJob, credentials: JobCredentials, cluster: str) -> Plan:
    """Plan to give all of the job's nodes the runner, the settings, the credentials and the timers."""
    status = state.require_job(job.name)
    require_idle(status)
    _require_same_revision(job, status.job)
    if not credentials:
        raise InvalidInput(_("No node has the job's credentials."), hint=_("Edit the job, and enter them again."))
    job = replace(validated_job(state, job, credentials), revision=job.revision + 1)
    title = _("Repair backup job {name}").format(name=job.name)
    deployment = _deployment_steps(state, job, credentials)
    return _job_plan(title, cluster, job.name, job_steps=deployment, consequences=(), undo="")


def _require_same_revision(job: BackupJob, current: BackupJob) -> None:
    if (job.created, job.revision) != (current.created, current.revision):
        raise InvalidInput(_("The job has been changed in the meantime."), hint=_("Edit the job again."))


@rebuildable_from_fresh_state
def plan_install_runner(state: BackupState, cluster: str) -> Plan:
    """Plan to replace the runner wherever it is outdated or broken."""
    for status in state.jobs:
        require_idle(status)
    installation: list[Step] = []
    for node in state.nodes:
        is_broken = node.has_runner_failed and not node.has_newer_runner
        if is_broken or (node.reports and not node.error and not node.is_runner_current):
            if "python3" in node.missing_programs:
                installation.append(install_step(node.name, ["python3"]))
            installation += steps.runner_steps(node.name)
        elif node.reports and not node.error:
            installation += steps.missing_runner_steps(node)
    if not installation:
        if newer := [node.name for node in state.nodes if node.has_newer_runner]:
            raise AlreadyInEffect(later_release_text(BACKUP_RUNNER, newer[0]))
        raise AlreadyInEffect(_("The backup runner is up to date."))
    title = _("Install the backup runner")
    return Plan(
        title,
        cluster,
        tuple(installation),
        consequences=(_secrets_notice(),),
        locked_resources=("backup",),
        icon="download",
    )


@rebuildable_from_fresh_state
def plan_delete_job(state: BackupState, name: str, cluster: str) -> Plan:
    holders = [node.name for node in state.readable_nodes if node.report(name)]
    consequences = [
        Consequence(
            Severity.WARN,
            _("The repository's password is deleted from the nodes"),
            _("The backups stay on the target. To restore them, you need the recovery sheet."),
        )
    ]
    if status := state.find_job(name) if holders else state.require_job(name):  # Its settings may be unreadable.
        require_idle(status)
        consequences += _unreachable_node_warning(state, status.job)
    removal = [replace(steps.removal_step(node, name), risk=Risk.DESTRUCTIVE) for node in holders]
    removal += steps.note_removal_steps(state, name)
    if not removal:
        raise InvalidInput(_("No node that has this job responds."))
    title = _("Delete backup job {name}").format(name=name)
    undo = _("Create the job again with the same name, target and password.")
    return replace(
        _job_plan(title, cluster, name, job_steps=removal, consequences=consequences, undo=undo),
        icon="trash-2",
        effect=_("This job makes no more backups. No file or backup is deleted."),
        rollback_on_failure=False,
    )


def _deployment_steps(
    state: BackupState,
    job: BackupJob,
    credentials: JobCredentials,
    *,
    may_create: bool = False,
    verified_nodes: tuple[str, ...] = (),
) -> Iterator[Step]:
    """Nothing is final until each node has opened the repository, except for `verified_nodes`, which have before."""
    nodes = [node for name in job.node_names if (node := state.node(name))]
    software = (step for node in nodes for step in steps.software_steps(node, job))
    yield from in_parallel(_("Install the backup runner"), software)
    for node in nodes:
        if node.name in verified_nodes:
            yield from steps.settings_steps(node, job, credentials={})
        else:
            yield from steps.settings_steps(node, job, credentials)
            yield steps.repository_step(node.name, job, may_create=may_create and node is nodes[0])
    for node in nodes:
        yield from steps.timer_steps(node, job)
    yield from (steps.commit_step(node.name, job.name) for node in nodes)
    yield from steps.other_node_steps(state, job)


def _job_plan(
    title: str, cluster: str, name: str, *, job_steps: Iterable[Step], consequences: Iterable[Consequence], undo: str
) -> Plan:
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(job_steps),
        consequences=sort_by_severity(consequences),
        undo_text=undo,
        confirmation_name=name,
        locked_resources=(resource_path("backup", name),),
        icon="shield",
        rollback_on_failure=True,
    )


def _secrets_notice() -> Consequence:
    text = _("The configuration includes the hashes of the SMB passwords and the contents of etcd.")
    return Consequence(Severity.INFO, _("Each backup has an encrypted copy of the cluster's configuration"), text)


def _keeps_fewer(before: Retention, after: Retention) -> bool:
    is_lower = any(new < old for old, new in zip(astuple(before), astuple(after), strict=True))
    return not after.keeps_all and (before.keeps_all or is_lower)


def _edit_consequences(before: BackupJob, job: BackupJob) -> Iterator[Consequence]:
    if dropped := [old for old in before.sources if not any(source.contains(old) for source in job.sources)]:
        yield Consequence(Severity.WARN, _("No longer backed up: {sources}").format(sources=sources_text(dropped)))
    if _keeps_fewer(before.retention, job.retention):
        rules = _("Retention: {rules}").format(rules=retention_text(job.retention))
        yield Consequence(Severity.WARN, _("The next run may remove older backups"), rules)
    if job.target != before.target:
        text = _("Keep the old recovery sheet for them, and save a new one.")
        yield Consequence(Severity.WARN, _("Earlier backups are not copied to the new target"), text)


def _unreachable_node_warning(state: BackupState, job: BackupJob) -> Iterator[Consequence]:
    for node in state.nodes:
        if node.error and node.name in job.node_names:
            title = _("{node} cannot be read and keeps the job").format(node=node.name)
            yield Consequence(Severity.WARN, title, _("When it is back, repair or delete the job."))


def _limitations(job: BackupJob) -> Iterator[Consequence]:
    if not job.sources:
        return
    if not job.schedule.calendar:
        yield Consequence(Severity.WARN, _("Backups run only when you start them"))
    if len(job.nodes) == 1:
        yield Consequence(Severity.INFO, _("No backup runs while {node} is down").format(node=job.node_names[0]))
    if job.drill.read_percent < 100:
        yield Consequence(Severity.INFO, _("A drill that checks only part of the data can miss damage"))
    if job.target.url.startswith("http:"):
        yield Consequence(Severity.WARN, _("The backups are encrypted, but the connection to the target is not"))
