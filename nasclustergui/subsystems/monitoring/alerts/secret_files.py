"""Copy the receivers' secrets from one node to another, through this workstation's memory.

They are read only while the step runs, so no plan, audit log or recording contains them.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import StrEnum

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Secret, check_result
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.files import (
    NO_BACKUP,
    replace_file_command,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.model import SMTP_PASSWORD_FILE
from nasclustergui.subsystems.monitoring.postconditions import DRIVER

COPY_COMMAND = ("nasclustergui", "monitoring", "receiver", "copy-secrets")
SECRETS_DIR, _slash, PASSWORD_NAME = SMTP_PASSWORD_FILE.rpartition("/")
SPARE_DIR = "/etc/prometheus/nascluster-prometheus/spare-secrets"  # Laid out like SECRETS_DIR
_FOR_EACH_FILE = 'for file in "$1" "$2"/????????; do [ ! -f "$file" ] || {command} "$file" || exit; done'


class SpareCopy(StrEnum):
    """The node of a transfer that holds the spare copy instead of running Alertmanager."""

    SOURCE = "source"
    TARGET = "target"


def store_secret_command(path: str, secret: Secret) -> Command:
    """Build the command that writes a file that only Alertmanager and root can read."""
    return replace_file_command(
        path,
        "",
        secret=secret,
        mode="600",
        owner="prometheus",
        filter_argv=("tr", "-d", r"\n"),
        backup_suffix=NO_BACKUP,
    )


def copy_secrets_step(source: str, target: str, spare: SpareCopy | None = None) -> Step:
    nodes = {"source": source, "target": target}
    options = ("--spare", spare.value) if spare else ()
    step = Step(
        title=_("Copy the receivers' secrets from {source} to {target}").format(**nodes),
        node="",
        command=Command((*COPY_COMMAND, source, target, *options, "--yes"), needs_root=False),
        driver=DRIVER,
    )
    description = _("{target} has the secrets of {source}").format(**nodes)
    is_copied = SecretsCopied(source, target, spare.value if spare else "")
    return step.with_postconditions(is_copied.as_postcondition(description, driver=DRIVER))


def copy_secrets(source: Node, target: Node, job: Job, spare: str = "") -> None:
    """Copy the secrets. A spare copy mirrors the secrets in use, and never overwrites one of them."""
    source_folder, target_folder = _folders(spare)
    secrets = _read_secrets(source, source_folder, job)
    present = read_secret_digests(target, target_folder, job) if spare else {}
    for name, secret in secrets.items():
        if spare != SpareCopy.SOURCE or name not in present:
            _run_unrecorded(target, store_secret_command(f"{target_folder}/{name}", secret), job)
    if spare == SpareCopy.TARGET and (unused := [f"{SPARE_DIR}/{name}" for name in present if name not in secrets]):
        _run_unrecorded(target, Command(("rm", "-f", "--", *unused)), job)


@dataclass(frozen=True)
class SecretsCopied(Check[Cluster], postcondition="secrets"):
    source: str
    target: str
    spare: str = ""

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        source_folder, target_folder = _folders(self.spare)
        expected = _read_secrets(cluster.nodes[self.source], source_folder, job)
        found = _read_secrets(cluster.nodes[self.target], target_folder, job)
        if expected.items() <= found.items() or (self.spare == SpareCopy.SOURCE and expected.keys() <= found.keys()):
            return ""
        return _("The receivers' secrets on {node} differ from those on the source node.").format(node=self.target)


def _folders(spare: str) -> tuple[str, str]:
    """Return the folders on the source and on the target."""
    return (
        SPARE_DIR if spare == SpareCopy.SOURCE else SECRETS_DIR,
        SPARE_DIR if spare == SpareCopy.TARGET else SECRETS_DIR,
    )


def read_secret_digests(node: Node, folder: str, job: Job) -> Mapping[str, str]:
    """Return the digest of each secret by its path within the folder."""
    entries = (line.partition("  ") for line in _run_for_each_file(node, "sha256sum", folder, job))
    return {name: digest for digest, _spaces, path in entries if (name := _secret_name(path, folder))}


def _read_secrets(node: Node, folder: str, job: Job) -> Mapping[str, Secret]:
    entries = (line.partition(":") for line in _run_for_each_file(node, 'grep -aH ""', folder, job))
    return {name: Secret(text) for path, _colon, text in entries if (name := _secret_name(path, folder))}


def _secret_name(path: str, folder: str) -> str:
    """Return the path within the folder, or "" if it is not that of a secret."""
    name = path.removeprefix(f"{folder}/")
    return name if name == PASSWORD_NAME or name.rpartition("/")[0] == "webhooks" else ""


def _run_for_each_file(node: Node, command: str, folder: str, job: Job) -> list[str]:
    script = _FOR_EACH_FILE.format(command=command)
    return _run_unrecorded(node, shell(script, f"{folder}/{PASSWORD_NAME}", f"{folder}/webhooks"), job).split("\n")


def _run_unrecorded(node: Node, command: Command, job: Job) -> str:
    """Return the command's output, which is kept out of errors too."""
    result = node.run(replace(command, include_in_recording=False), job)
    check_result(node.name, command, replace(result, stdout=""))
    return result.stdout
