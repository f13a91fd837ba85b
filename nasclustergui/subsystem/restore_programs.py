"""Restore the programs and accounts of services that the system's package sources lack. A backup has no programs."""

from collections.abc import Iterator, Mapping

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.program_copy import find_program_to_copy
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_accounts import create_account_step, own_directory_command
from nasclustergui.machines.upload import program_step
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem.backup import RestoreTarget, SavedService, ServiceFacts
from nasclustergui.subsystem.manager import Cluster

_PRINT_VERSION = '[ ! -x "$1" ] || "$1" --version | sed -n 1p'


def read_program_facts(node: Node, path: str, job: Job) -> ServiceFacts:
    return {"program": (path,), "version": (_read_version(node, path, job),)}


def _read_version(node: Node, path: str, job: Job) -> str:
    return run_checked(node, shell(_PRINT_VERSION, path, timeout=120.0).as_side_effect_free(), job).stdout.strip()


def read_program_steps(cluster: Cluster, saved: Mapping[str, SavedService], job: Job) -> Iterator[Step]:
    """Copy the program from a machine on which the administrator has put the saved version. Raises InvalidInput."""
    paths = {name: service.fact("program") for name, service in saved.items()}
    versions = {name: _read_version(cluster.nodes[name], path, job) for name, path in paths.items()}
    for name, path in paths.items():
        wanted = saved[name].fact("version")
        if versions[name] == wanted:
            continue
        source = next((other for other in paths if versions[other] == wanted), None)
        if source is None or versions[name]:
            text = _("{node} needs {version} as {file}.").format(node=name, version=wanted, file=path)
            raise InvalidInput(text, hint=_("Put the program there. It is copied to the machines that lack it."))
        if file := find_program_to_copy(cluster.nodes[source], paths[source], cluster.nodes[name], path, job):
            yield program_step(name, file, path)


def service_account_steps(target: RestoreTarget, node: str, user: str, *, group: str, directory: str) -> Iterator[Step]:
    """They must precede the service's files, whose owners are restored by name."""
    yield create_account_step(node, user, group=group, home=directory)
    command = own_directory_command(user, group=group, directory=directory)
    yield from target.progress.once(f"{user}-directory", _("Create {path}").format(path=directory), node, command)
