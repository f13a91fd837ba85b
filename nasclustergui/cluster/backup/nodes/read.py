"""Read the reinstalled machines. Nothing is changed. Call it in a worker thread."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path

from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.nodes.guards import (
    require_lost_cluster,
    require_same_hostname,
    require_same_system,
    require_unused,
)
from nasclustergui.cluster.backup.nodes.model import MachineFacts, RestoreFacts, ServicePart
from nasclustergui.cluster.backup.services import PROGRESS_ROOT, declared_services
from nasclustergui.cluster.rebuild.read import read_node_base, require_correct_clock
from nasclustergui.cluster.setup.steps.time_sync import TIMESYNCD
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.session.session import Session
from nasclustergui.subsystem.backup import BackupService, RestoreProgress, RestoreSteps, RestoreTarget


def read_restore_facts(
    session: Session, backup: ClusterBackup, source: Path, names: Sequence[str], job: Job
) -> RestoreFacts:
    """Raises NasError if the named nodes cannot or must not be restored."""
    job.report_progress(_("Inspecting the machines…"))
    directory = f"{PROGRESS_ROOT}/{backup.id}"
    services = declared_services(backup.profile)
    machines = {}
    tasks = {name: partial(_read_machine, session, name, services, directory) for name in session.nodes}
    for name, result in gather_outcomes(tasks, job).items():
        if isinstance(result, NasError):
            if name in names:
                raise result
        elif name in names:
            machines[name] = result
        else:
            require_unused(name, result)
    require_lost_cluster(machines)
    for name, machine in machines.items():
        require_same_system(machine.base.survey, backup.nodes[name])
        require_same_hostname(name, machine, backup.nodes[name])
        require_correct_clock(session, name, machine.base)
    progress = RestoreProgress(directory, {name: machine.done for name, machine in machines.items()})
    return RestoreFacts(backup, source, machines, progress, tuple(read_parts(session, backup, machines, progress, job)))


def _read_machine(
    session: Session, name: str, services: Sequence[BackupService], directory: str, job: Job
) -> MachineFacts:
    node = session.nodes[name]
    tests = (word for service in services for word in (service.title, service.in_use_test))
    command = shell(load_compact_script("backup", "read_progress.sh"), directory, *tests, timeout=120.0)
    tags = require_tagged_lines(name, node.run(command, job))
    packages = {TIMESYNCD, *(package for service in services for package in service.packages)}
    return MachineFacts(
        base=read_node_base(session, name, job),
        packages=read_packages(node, sorted(packages), job),
        done=frozenset(tags.get("done", ())),
        services_in_use=tuple(tags.get("in-use", ())),
    )


def read_parts(
    session: Session, backup: ClusterBackup, machines: Mapping[str, MachineFacts], progress: RestoreProgress, job: Job
) -> Iterator[ServicePart]:
    services = {service.key: service for service in declared_services(backup.profile)}
    advice = _("This release of the application does not know that service.")
    for key in (key for node in backup.nodes.values() for key in node.services):
        services.setdefault(key, BackupService(key, title=key, manual_advice=advice))
    wanted = {service.key for service in declared_services(session.profile)}
    addresses = {name: tuple(item.ip for item in machine.base.survey.interfaces) for name, machine in machines.items()}
    for key, service in services.items():
        saved = {name: backup.nodes[name].services[key] for name in machines if key in backup.nodes[name].services}
        if not saved:
            continue
        steps = RestoreSteps()
        if service.manual_advice:
            steps = RestoreSteps(left_out=(service.manual_advice,), is_skipped=True)
        elif key not in wanted:
            steps = RestoreSteps.left_to_administrator(_("It has been removed from the cluster settings."))
        elif service.read_steps is not None:
            target = RestoreTarget(saved, backup.data.get(key, {}), backup.created_at, addresses, progress)
            steps = service.read_steps(session, target, job)
        yield ServicePart(service, saved, steps)
