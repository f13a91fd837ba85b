"""Install and remove the packages of Grafana Labs (loki, alloy, grafana), which Debian does not have."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, LocalFile
from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.openpgp import key_expiry
from nasclustergui.core.package_file import PackageFile
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_deleted_postcondition, with_backups, with_replace_file, with_restore_file
from nasclustergui.machines.packages import apt_script_command, packages_are_installed
from nasclustergui.machines.postconditions import START_TIMEOUT, unit_is_stopped
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.upload import upload_step

REPOSITORY_URL = "https://apt.grafana.com"
REPOSITORY_KEY = "B53AE77BADB630A683046005963FA27710458545"
_REPOSITORY_FILES = ("/etc/apt/sources.list.d/nascluster-grafana.list", "/etc/apt/keyrings/nascluster-grafana.asc")


def add_repository_step(node: str) -> Step:
    """Return the step that adds the repository. Plan it only with the administrator's consent."""
    script = with_replace_file(load_compact_script("grafana_packages", "add_repository.sh"))
    command = apt_script_command(script, REPOSITORY_URL, REPOSITORY_KEY)
    return setup_step(_("Add Grafana's package repository"), node, command).with_postconditions(_offers_packages())


def needs_new_key(tags: Mapping[str, Sequence[str]]) -> bool:
    """Return whether read.sh has found the application's repository with an expired or missing key."""
    if "key" not in tags:
        return False
    expires_at = key_expiry("\n".join(tags["key"]), REPOSITORY_KEY)
    return expires_at is None or expires_at <= wall_time()


def renew_key_step(node: str) -> Step:
    """Return the step that fetches the key again. Grafana Labs extends its validity and keeps the fingerprint."""
    script = with_replace_file(with_restore_file(load_compact_script("grafana_packages", "renew_key.sh")))
    command = apt_script_command(script, REPOSITORY_URL, *_REPOSITORY_FILES)
    step = Step(_("Renew the key of Grafana's package repository"), node, command, driver="nodes")
    return step.with_postconditions(_offers_packages())


def key_drift(subsystem_id: str, node: str) -> Drift:
    step = renew_key_step(node)
    resources = (resource_path("node", node, "system"),)
    return Drift(
        key=f"{subsystem_id}/grafana-key/{node}",
        setting=_("Key of Grafana's package repository"),
        node=node,
        desired_value=_("a valid key"),
        file_value=_("expired or missing"),
        explanation=_("apt cannot get updates from {url}.").format(url=REPOSITORY_URL),
        enforce_plan_factory=lambda cluster: Plan(step.title, cluster, (step,), locked_resources=resources),
    )


def _offers_packages() -> Postcondition:
    is_known = shell('apt-cache policy alloy | grep -F -- "$1"', REPOSITORY_URL)
    return command_succeeds(_("apt offers packages from {url}").format(url=REPOSITORY_URL), is_known)


def repository_warning(nodes: Sequence[str]) -> Consequence:
    title = _("Grafana's package repository is added on {nodes}").format(nodes=", ".join(nodes))
    text = _("apt will trust packages from {url} that are signed with the key {key}.")
    return Consequence(Severity.WARN, title, text.format(url=REPOSITORY_URL, key=REPOSITORY_KEY))


def remove_repository_step(node: str) -> Step:
    command = shell('rm -f -- "$@" /var/lib/apt/lists/apt.grafana.com_*', *with_backups(*_REPOSITORY_FILES))
    step = _removal_step(_("Remove Grafana's package repository"), node, command)
    return step.with_postconditions(files_deleted_postcondition(*_REPOSITORY_FILES))


def install_steps(node: str, package: str, file: PackageFile) -> Iterator[Step]:
    path = file.path
    if path and file.upload:
        path = f"/var/cache/nascluster-upload-{package}.deb"  # The installation deletes it
        yield upload_step(node, LocalFile(file.path, file.sha256), path)
    title = _("Install {packages}").format(packages=package)
    command = _package_script("install_program.sh", package, path, file.sha256)
    yield setup_step(title, node, command).with_postconditions(packages_are_installed([package]))


def block_stock_unit_step(node: str, package: str, unit: str) -> Step:
    """Return the step that stops the unit that an installed package has brought, and keeps it from starting."""
    script = with_replace_file(load_compact_script("grafana_packages", "stock_unit.sh"))
    script += 'block_stock_unit "$1" && systemctl daemon-reload && systemctl stop "$2"'
    command = shell(script, package, unit, timeout=START_TIMEOUT)
    title = _("Stop {unit} and keep it from starting").format(unit=unit)
    return setup_step(title, node, command).with_postconditions(unit_is_stopped(unit))


def remove_step(node: str, package: str, *, config: str, data_directory: str) -> Step:
    """Return the step that removes the unit nascluster-PACKAGE, its files, and the package if it was added for it."""
    unit = f"nascluster-{package}"
    unit_file = f"/etc/systemd/system/{unit}.service"
    files = with_backups(config, f"{config}.started", unit_file, f"/etc/nascluster/{package}.json")
    command = _package_script("remove_program.sh", package, data_directory, *files)
    return _removal_step(_("Remove {name}").format(name=package.capitalize()), node, command).with_postconditions(
        unit_is_stopped(unit),
        files_deleted_postcondition(unit_file, config, data_directory),
    )


def setup_step(title: str, node: str, command: Command) -> Step:
    return Step(title, node, command, driver="nodes", risk=Risk.CAUTION, undo_text=_("Undo: remove the service"))


def _removal_step(title: str, node: str, command: Command) -> Step:
    return Step(title, node, command, driver="nodes", risk=Risk.CAUTION, undo_text=_("Undo: run the setup again"))


def _package_script(name: str, *args: str) -> Command:
    return apt_script_command(with_replace_file(load_compact_script("grafana_packages", "stock_unit.sh", name)), *args)
