"""Steps that configure Alertmanager's receivers without revealing their secrets.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.postcondition import unit_is_active
from nasclustergui.machines.files import (
    with_restore_file,
)
from nasclustergui.machines.programs.catalog import TEAMS_RELAY
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.monitoring import postconditions
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import (
    TEAMS_RELAY_ADDRESS,
    render_alertmanager_config,
)
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    find_secret_source,
    receivers_missing_secrets,
    receivers_with_lost_secrets,
)
from nasclustergui.subsystems.monitoring.alerts.secret_files import copy_secrets_step, store_secret_command
from nasclustergui.subsystems.monitoring.commands import file_writing_script, has_min_version
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    ALERTMANAGER_CONFIG_FILE,
    SMTP_PASSWORD_FILE,
    WEBHOOKS_DIR,
    MonitoringNode,
    MonitoringState,
    ReceiverKind,
    Receivers,
)

_RESTORE_AND_RELOAD = with_restore_file('restore_file --backup .old --reload "systemctl reload $2 || true" "$1"')
_UNIT = "prometheus-alertmanager"


def store_password_step(node: str, password: Secret) -> Step:
    """Build the step that stores the SMTP password."""
    title = _("Store the password in a file that only Alertmanager can read")
    command = store_secret_command(SMTP_PASSWORD_FILE, secret=password)
    step = Step(title, node, command, driver="nodes", undo_text=_("No undo: enter the previous password again"))
    return step.with_postconditions(postconditions.file_is_private(SMTP_PASSWORD_FILE))


def sync_receivers_steps(
    state: MonitoringState, node_state: MonitoringNode, receivers: Receivers, password: Secret | None = None
) -> list[Step]:
    """Give the node these receivers, first copying the secrets that it lacks. Those that no node has are left out."""
    node = node_state.node
    steps = []
    if source := find_secret_source(state, node_state):
        steps.append(copy_secrets_step(source.node, node))
    if password is not None:
        steps.append(store_password_step(node, password))
    available = receivers.without(unavailable_receivers(state, node_state, receivers))
    relay_teams = not has_min_version(node_state.component(ALERTMANAGER), (0, 28))
    return steps + load_receivers_steps(node, available, relay_teams=relay_teams)


def unavailable_receivers(state: MonitoringState, node_state: MonitoringNode, receivers: Receivers) -> list[str]:
    """Return the names of those of the new `receivers` whose secrets the node cannot get."""
    missing = receivers_missing_secrets(replace(state, receivers=receivers), node_state)
    return [name for name in receivers_with_lost_secrets(state, node_state) if name in missing]


def load_receivers_steps(node: str, receivers: Receivers, *, relay_teams: bool = True) -> list[Step]:
    """Store new URLs and tokens, then check, write and load the configuration."""
    steps = [_store_url_step(node, hook) for hook in webhooks.unstored_secret_refs(receivers)]
    if relay_teams and receivers.has_kind(ReceiverKind.TEAMS):
        steps += [program_step(TEAMS_RELAY, node), _start_teams_relay_step(node)]
    config = render_alertmanager_config(receivers, use_teams_relay=relay_teams).encode()
    script = file_writing_script("receivers.sh")
    write = Step(
        _("Write {file}").format(file="config.yml"),
        node,
        shell(script, ALERTMANAGER_CONFIG_FILE, WEBHOOKS_DIR, str(len(config)), stdin=config),
        driver="nodes",
        undo_text=_("Undo: restore the previous state"),
        undo_command=shell(_RESTORE_AND_RELOAD, ALERTMANAGER_CONFIG_FILE, _UNIT),
        driver_args=SHOW_STDIN,
    )
    reload = unit_step(node, _("Reload {service}").format(service=_UNIT), UnitVerb.RELOAD, _UNIT)
    return [
        *steps,
        write.with_postconditions(postconditions.file_is_private(ALERTMANAGER_CONFIG_FILE)),
        reload.with_postconditions(postconditions.receivers_are_loaded(receivers)),
    ]


def _start_teams_relay_step(node: str) -> Step:
    command = shell(file_writing_script("teams_relay.sh"), TEAMS_RELAY_ADDRESS, WEBHOOKS_DIR)
    step = Step(
        _("Install the Teams relay, which Alertmanager needs before version 0.28"), node, command, driver="nodes"
    )
    return step.with_postconditions(unit_is_active("nascluster-teams.socket"))


def _store_url_step(node: str, hook: webhooks.SecretRefWithValue) -> Step:
    title = _("Store the secret for {webhook} in a file that only Alertmanager can read").format(webhook=hook)
    path = f"{WEBHOOKS_DIR}/{webhooks.secret_file_name(hook)}"
    step = Step(title, node, store_secret_command(path, secret=hook.url), driver="nodes")
    return step.with_postconditions(postconditions.file_is_private(path))


def delete_urls_steps(node: str, names: Collection[str]) -> list[Step]:
    """Delete the stored URLs with these file names."""
    if not names:
        return []
    command = Command(("rm", "-f", "--", *(f"{WEBHOOKS_DIR}/{name}" for name in sorted(names))))
    title = _("Delete the URLs and tokens that are no longer used")
    return [Step(title, node, command, driver="nodes", undo_text=_("No undo: enter them again"))]
