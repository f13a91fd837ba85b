"""Install and remove the packages of Grafana Labs (loki, alloy, grafana), which Debian does not have."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from nasclustergui.core.command import Command, LocalFile
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.machines.packages import apt_script_command, packages_are_installed
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.upload import upload_step

REPOSITORY_URL = "https://apt.grafana.com"
REPOSITORY_KEY = "B53AE77BADB630A683046005963FA27710458545"
_REPOSITORY_FILES = ("/etc/apt/sources.list.d/nascluster-grafana.list", "/etc/apt/keyrings/nascluster-grafana.asc")


def add_repository_step(node: str) -> Step:
    """Return the step that adds the repository. Plan it only with the administrator's consent."""
    command = _script("add_repository.sh", REPOSITORY_URL, REPOSITORY_KEY)
    is_known = shell('apt-cache policy alloy | grep -F -- "$1"', REPOSITORY_URL)
    return setup_step(_("Add Grafana's package repository"), node, command).with_postconditions(
        command_succeeds(_("apt offers packages from {url}").format(url=REPOSITORY_URL), is_known)
    )


def repository_warning(nodes: Sequence[str]) -> Consequence:
    title = _("Grafana's package repository is added on {nodes}").format(nodes=", ".join(nodes))
    text = _("apt will trust packages from {url} that are signed with the key {key}.")
    return Consequence(Severity.WARN, title, text.format(url=REPOSITORY_URL, key=REPOSITORY_KEY))


def remove_repository_step(node: str) -> Step:
    command = shell('rm -f -- "$@" /var/lib/apt/lists/apt.grafana.com_*', *_REPOSITORY_FILES)
    step = _removal_step(_("Remove Grafana's package repository"), node, command)
    return step.with_postconditions(files_deleted_postcondition(*_REPOSITORY_FILES))


def install_steps(node: str, package: str, file: PackageFile) -> Iterator[Step]:
    path = file.path
    if path and file.upload:
        path = f"/var/cache/nascluster-upload-{package}.deb"  # The installation deletes it
        yield upload_step(node, LocalFile(file.path, file.sha256), path)
    title = _("Install {packages}").format(packages=package)
    command = _script("install_program.sh", package, path, file.sha256)
    yield setup_step(title, node, command).with_postconditions(packages_are_installed([package]))


def remove_step(node: str, package: str, *, config: str, data_directory: str) -> Step:
    """Return the step that removes the unit nascluster-PACKAGE, its files, and the package if it was added for it."""
    unit = f"nascluster-{package}"
    command = _script("remove_program.sh", package, config, data_directory)
    return _removal_step(_("Remove {name}").format(name=package.capitalize()), node, command).with_postconditions(
        unit_is_stopped(unit),
        files_deleted_postcondition(f"/etc/systemd/system/{unit}.service", config, data_directory),
    )


def setup_step(title: str, node: str, command: Command) -> Step:
    return Step(title, node, command, driver="nodes", risk=Risk.CAUTION, undo_text=_("Undo: remove the service"))


def _removal_step(title: str, node: str, command: Command) -> Step:
    return Step(title, node, command, driver="nodes", risk=Risk.CAUTION, undo_text=_("Undo: run the setup again"))


def _script(name: str, *args: str) -> Command:
    return apt_script_command(load_compact_script("grafana_packages", name), *args)
