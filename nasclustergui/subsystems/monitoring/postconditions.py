"""Postconditions of the steps in monitoring plans."""

from collections.abc import Collection, Iterable

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.monitoring import checks
from nasclustergui.subsystems.monitoring.alerts.delivery import receivers_revision
from nasclustergui.subsystems.monitoring.model import SILENCES_FILE, AlertRule, Receivers
from nasclustergui.subsystems.monitoring.parse import silence_comment_marker
from nasclustergui.subsystems.monitoring.read import MANAGED_CONFIG_MARKER, PACKAGES

DRIVER = "monitoring"  # The subsystem that verifies these postconditions


def component_is_running(name: str) -> tuple[Postcondition, ...]:
    """Require that the component's unit is active and enabled."""
    return unit_is_active(PACKAGES[name]), unit_is_enabled(PACKAGES[name])


def components_are_removed(names: Iterable[str]) -> Postcondition:
    """Require that none of the application's options or files remain for these components."""
    script = f"""for unit; do
  ! grep -s '^{MANAGED_CONFIG_MARKER}' "/etc/default/$unit" >&2 || exit 1
  ! ls -d "/etc/prometheus/nascluster-$unit" >&2 2> /dev/null || exit 1
done"""
    description = _("The application's configuration is removed")
    return command_succeeds(description, shell(script, *(PACKAGES[name] for name in names)))


def rules_are_loaded(rules: Iterable[AlertRule]) -> Postcondition:
    """Require that Prometheus has loaded the rules file and evaluates exactly the enabled rules."""
    names = sorted(rule.name for rule in rules if rule.enabled)
    description = _("Prometheus has loaded the rules")
    return checks.RulesLoaded(names).as_postcondition(description, driver=DRIVER)


def targets_are_loaded(addresses: Collection[str]) -> Postcondition:
    """Require that Prometheus federates exactly these addresses."""
    description = _("Prometheus has loaded the federation targets")
    return checks.TargetsLoaded(sorted(addresses)).as_postcondition(description, timeout=45.0, driver=DRIVER)


def targets_are_up(server: str, addresses: Collection[str]) -> Postcondition:
    description = _("{node} gets the metrics of the other nodes").format(node=server)
    return checks.TargetsUp(server, sorted(addresses)).as_postcondition(description, timeout=90.0, driver=DRIVER)


def silence_is_present(silence_id: str, count: int) -> Postcondition:
    """Require at least `count` Alertmanager silences that the application created under its own `silence_id`."""
    return checks.SilencesListed(silence_id, count).as_postcondition(_("Alertmanager has the silence"), driver=DRIVER)


def silence_is_ended(silence_id: str) -> Postcondition:
    """Require that Alertmanager has no silence with this ID, whether the application or Alertmanager assigned it."""
    description = _("Alertmanager no longer has the silence")
    return checks.SilencesListed(silence_id, count=0).as_postcondition(description, driver=DRIVER)


def silence_is_on_disk(silence_id: str) -> Postcondition:
    """Require that the silence would survive a power cut."""
    command = shell('grep -qaF -- "$1" "$2"', silence_comment_marker(silence_id), SILENCES_FILE)
    return command_succeeds(_("Alertmanager has saved the silence to disk"), command)


def receivers_are_loaded(receivers: Receivers) -> Postcondition:
    """Require that Alertmanager has loaded the current file and has these receivers."""
    description = _("Alertmanager has loaded the receivers")
    return checks.ReceiversLoaded(receivers_revision(receivers)).as_postcondition(description, driver=DRIVER)


def alertmanagers_are_connected() -> Postcondition:
    """Require that Alertmanager has joined its peer, without which both would send each notification."""
    description = _("The two Alertmanagers are connected")
    return checks.AlertmanagerHasPeer().as_postcondition(description, timeout=60.0, driver=DRIVER)


def file_is_private(path: str) -> Postcondition:
    """Require that the file exists and only its owner can read it."""
    description = _("Only Alertmanager and root can read {file}").format(file=path)
    return command_succeeds(description, shell('stat -c %a -- "$1"', path), expected_output="600")
