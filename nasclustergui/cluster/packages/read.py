"""Read which of the requested packages the nodes have. Runs in worker threads."""

import re
from functools import partial

from nasclustergui.cluster.packages.model import (
    DEBIAN_GSYNCD_PACKAGE,
    GEO_REPLICATION_PACKAGE,
    HAS_GSYNCD_COMMAND,
    InstallationFacts,
    NodePackages,
)
from nasclustergui.cluster.power.steps import require_known_names
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.setup.read import VFS_PACKAGE, vfs_package_for

_PACKAGE_NAME = re.compile(r"[a-z0-9][a-z0-9+.-]*[a-z0-9+]")  # A final "-" would tell apt to remove it
_READ_DISTRIBUTION = shell('. /etc/os-release && echo "$ID-$VERSION_ID"').as_side_effect_free()


def read_installation_facts(session: Session, request: MissingPackages, job: Job) -> InstallationFacts:
    """Read the requested nodes, or else all that respond. Raises NasError.

    Registers a reader with the session, which reads them again before the plan runs.
    """
    profile = session.profile
    if profile.is_recording:
        raise InvalidInput(profile.playback_mode_message)
    require_known_names(profile, request.nodes)
    for package in request.packages:
        if not _PACKAGE_NAME.fullmatch(package):
            raise InvalidInput(_("“{package}” is not a package name.").format(package=package), field="packages")
    session.plan_input_readers[InstallationFacts] = lambda old, replanner: read_installation_facts(
        session, old.request, replanner.job
    )
    names = request.nodes or tuple(session.nodes)
    results = gather_outcomes({name: partial(_read_node, session.nodes[name], request.packages) for name in names}, job)
    errors = {name: result for name, result in results.items() if isinstance(result, NasError)}
    if errors and (request.nodes or len(errors) == len(results)):
        raise next(iter(errors.values()))
    nodes = {name: result for name, result in results.items() if isinstance(result, NodePackages)}
    return InstallationFacts(profile.name, request, nodes, unread_nodes=tuple(errors))


def _read_node(node: Node, packages: tuple[str, ...], job: Job) -> NodePackages:
    if VFS_PACKAGE in packages:
        vfs_package = vfs_package_for(node.run(_READ_DISTRIBUTION, job).stdout.strip())
        packages = tuple(vfs_package if package == VFS_PACKAGE else package for package in packages)
    return NodePackages(
        needed=packages,
        facts=read_packages(node, (*packages, DEBIAN_GSYNCD_PACKAGE), job),
        has_gsyncd=GEO_REPLICATION_PACKAGE in packages and node.run(HAS_GSYNCD_COMMAND, job).status == 0,
    )
