"""Steps that configure Alertmanager's receivers without revealing their secrets.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from collections.abc import Collection, Sequence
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
    PROMETHEUS_SERVER,
    SMTP_PASSWORD_FILE,
    WEBHOOKS_DIR,
    MonitoringNode,
    MonitoringState,
    ReceiverKind,
    Receivers,
)
from nasclustergui.subsystems.monitoring.report.steps import routine_rules_steps

_RESTORE_AND_RELOAD = with_restore_file('restore_file --backup .old --reload "systemctl reload $2 || true" "$1"')
# The backup is overwritten, because without one an undo would take the configuration for a new file and delete it.
_DELETE_URLS = '[ ! -e "$1.old" ] || cp -p -- "$1" "$1.old" || exit; shift; rm -f -- "$@"'
_UNIT = "prometheus-alertmanager"


def store_password_step(node: str, password: Secret) -> Step:
    """Build the step that stores the SMTP password."""
    title = _("Store the password in a file that only Alertmanager can read")
    command = store_secret_command(SMTP_PASSWORD_FILE, secret=password)
    step = Step(title, node, command, driver="nodes", undo_text=_("No undo: enter the previous password again"))
    return step.with_postconditions(postconditions.file_is_private(SMTP_PASSWORD_FILE))


def sync_receivers_steps(
    state: MonitoringState,
    node_state: MonitoringNode,
    receivers: Receivers,
    password: Secret | None = None,
    *,
    alerting_nodes: Sequence[str] = (),
) -> list[Step]:
    """Give the node these receivers, first copying the secrets that it lacks. Those that no node has are left out.

    `alerting_nodes` are the central and the standby node, if the plan may change them.
    """
    node = node_state.node
    steps = []
    if source := find_secret_source(state, node_state):
        steps.append(copy_secrets_step(source.node, node))
    if password is not None:
        steps.append(store_password_step(node, password))
    available = receivers.without(unavailable_receivers(state, node_state, receivers))
    relay_teams = not has_min_version(node_state.component(ALERTMANAGER), (0, 28))
    pair = alerting_nodes or node_state.component(PROMETHEUS_SERVER).central_and_standby
    peer = next((name for name in pair if name != node), "")
    steps += load_receivers_steps(node, available, peer=peer, relay_teams=relay_teams)
    return steps + routine_rules_steps(node_state, available, before=state.receivers)


def unavailable_receivers(state: MonitoringState, node_state: MonitoringNode, receivers: Receivers) -> list[str]:
    """Return the names of those of the new `receivers` whose secrets the node cannot get."""
    missing = receivers_missing_secrets(replace(state, receivers=receivers), node_state)
    return [name for name in receivers_with_lost_secrets(state, node_state) if name in missing]


def load_receivers_steps(node: str, receivers: Receivers, *, peer: str = "", relay_teams: bool = True) -> list[Step]:
    """Store new URLs and tokens, then check, write and load the configuration."""
    steps = [_store_url_step(node, hook) for hook in webhooks.unstored_secret_refs(receivers)]
    if relay_teams and receivers.has_kind(ReceiverKind.TEAMS):
        steps += [program_step(TEAMS_RELAY, node), _start_teams_relay_step(node)]
    config = render_alertmanager_config(receivers, node, peer=peer, use_teams_relay=relay_teams).encode()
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
    command = store_secret_command(path, secret=hook.url)
    step = Step(title, node, command, driver="nodes", undo_command=Command(("rm", "-f", "--", path)))
    return step.with_postconditions(postconditions.file_is_private(path))


def delete_urls_steps(node: str, names: Collection[str]) -> list[Step]:
    """Delete the stored URLs with these file names, also from the previous configuration."""
    if not names:
        return []
    command = shell(_DELETE_URLS, ALERTMANAGER_CONFIG_FILE, *(f"{WEBHOOKS_DIR}/{name}" for name in sorted(names)))
    title = _("Delete the URLs and tokens that are no longer used")
    return [Step(title, node, command, driver="nodes", undo_text=_("No undo: enter them again"))]
