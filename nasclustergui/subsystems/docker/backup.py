"""Save and restore the swarm: each node's identity, and the managers' Raft logs with services and secrets."""

from base64 import b64decode
from collections.abc import Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.local.certificates import parse_certificate
from nasclustergui.machines.service_catalog import DOCKER
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, SavedService
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.docker.commands import docker

_FACTS = """root=$(timeout 60 docker info --format '{{.DockerRootDir}}' 2>/dev/null)
cd "${root:-/var/lib/docker}/swarm" 2>/dev/null && [ -e state.json ] || exit 0
echo "@path $PWD"
echo "@certificate $(base64 -w0 certificates/swarm-node.crt)"
! grep -q ENCRYPTED certificates/swarm-node.key || echo @locked"""
_MIN_VALIDITY_SECONDS = 3600


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="docker",
        title=DOCKER.title,
        stage=RebuildStage.FRONTEND,  # Containers may use the volumes that the shares mount.
        units=("docker.service",),
        paths=("/etc/docker", "/etc/default/docker"),
        excluded_paths=("swarm/worker", "swarm/raft/*.tmp"),
        packages=(*DOCKER.packages, "docker-ce", "docker-ce-cli"),
        ports=(DOCKER,),
        in_use_test="test -e /var/lib/docker/swarm/state.json",
        facts_script=_FACTS,
        read_steps=_restore_steps,
    )


def _restore_steps(_cluster: Cluster, target: RestoreTarget, _job: Job) -> RestoreSteps:
    members = {node: saved for node, saved in target.saved.items() if "certificate" in saved.facts}
    if any("locked" in saved.facts or _has_expired(saved) for saved in members.values()):
        text = _("The swarm is locked, or its certificates in the backup have expired. Create it again.")
        return RestoreSteps(left_out=(text,), is_skipped=True)
    title = _("Docker's volumes, images and standalone containers are not in the backup")
    warning = Consequence(Severity.WARN, title, _("The swarm's services start with empty volumes."))
    return RestoreSteps(after_start=tuple(map(_membership_step, members)), consequences=(warning,))


def _has_expired(saved: SavedService) -> bool:
    return parse_certificate(b64decode(saved.facts["certificate"][0])).not_after < wall_time() + _MIN_VALIDITY_SECONDS


def _membership_step(node: str) -> Step:
    read_state = docker("info", "--format", "{{.Swarm.LocalNodeState}}")
    is_active = command_succeeds(
        _("The nodes are active in the swarm"), read_state, expected_output="active", timeout=300.0
    )
    return Step(_("Wait for the swarm"), node, docker("version"), driver="nodes").with_postconditions(is_active)
