"""Recognise cephadm's containers. It starts them all with --rm, and the daemons from systemd units.

The names and variables are those of `CephContainer` in cephadm 16.2.15.
Sidecars follow `DaemonSubIdentity` in cephadmlib/daemon_identity.py (commit 0fae380e).
"""

import re
from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.machines.boot_units import read_boot_units
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.model import Container, DockerEngine

_DAEMON_CONTAINER = re.compile(r"ceph-[0-9a-f]{8}-[0-9a-f-]{27}-(.+)")
_TYPES_WITH_SIDECARS = ("iscsi", "smb")


def cephadm_daemon(container: Container) -> str:
    """Return the daemon's part of the container's name, such as "alertmanager-node1", or "" for other containers."""
    match = _DAEMON_CONTAINER.fullmatch(container.name)
    return match[1] if match else ""


def is_cephadm_command(environment: Sequence[str]) -> bool:
    """Return whether a container only runs a command, like the `cephadm shell` through which Ceph is read."""
    variables = dict(entry.partition("=")[::2] for entry in environment)
    return "NODE_NAME" in variables and "CONTAINER_IMAGE" in variables


def check_cephadm_units(engine: DockerEngine, cluster: Cluster, job: Job) -> Iterator[FailureEffect]:
    """Report the daemons whose unit no boot would start."""
    daemons = [
        container for container in engine.standalone_containers if container.is_active and cephadm_daemon(container)
    ]
    if not daemons:
        return
    units = [unit.removesuffix(".service") for unit in read_boot_units(cluster.nodes[engine.node], job)]
    started = set(map(_with_dashes, units))
    if names := [cephadm_daemon(container) for container in daemons if started.isdisjoint(_unit_names(container))]:
        yield FailureEffect(
            Harm.OUTAGE,
            _("{daemons} would not start again on {node}").format(daemons=summarize_names(names), node=engine.node),
            _("No unit of cephadm starts the container at boot."),
            _("Enable the daemon's unit and the cluster's ceph-FSID.target."),
        )


def _unit_names(container: Container) -> list[str]:
    """Return the units that may start it, with dashes. A sidecar is named after its daemon, plus one word."""
    name = _with_dashes(container.name)
    may_be_sidecar = cephadm_daemon(container).startswith(_TYPES_WITH_SIDECARS)
    return [name, name.rpartition("-")[0]] if may_be_sidecar else [name]


def _with_dashes(name: str) -> str:
    return re.sub(r"[@.]", "-", name)
