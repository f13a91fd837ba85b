"""Plans that set up and remove central log collection.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.files import (
    files_deleted_postcondition,
    replace_file_step,
    with_backups,
)
from nasclustergui.machines.packages import apt_script_command, packages_are_installed
from nasclustergui.machines.postconditions import unit_is_stopped, unit_listens
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import LOKI_PORT, RELP_PORT, RSYSLOG
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.logs.collect.model import (
    COLLECTOR_ROLE,
    SENDER_ROLE,
    LogCollectionState,
    NodeLogSetup,
    allowlist_matches,
    collector_config,
    digest,
    promtail_config,
    sender_config,
)
from nasclustergui.subsystems.logs.collect.postconditions import tcp_connect_postcondition

_CONFIG_PATH = "/etc/nascluster/logs.conf"
_LOGROTATE_PATH = "/etc/logrotate.d/nascluster-logs"
_UNIT_PATH = "/etc/systemd/system/nascluster-logs.service"
_INSTALL_SCRIPT = load_script("logs", "install_collection.sh")
# Unlike apt-get, dpkg keeps a package that other packages now depend on.
_REMOVE_SCRIPT = """rm -f -- "$@"; rmdir --ignore-fail-on-non-empty /etc/nascluster
packages=$(cat /var/lib/nascluster-logs/installed 2>/dev/null)
[ -z "$packages" ] || dpkg --purge $packages || true
rm -rf /var/lib/nascluster-logs /var/log/nascluster
"""
_PROMTAIL_CONFIG_PATH = "/etc/nascluster/promtail.yml"
_PROMTAIL_UNIT_PATH = "/etc/systemd/system/nascluster-promtail.service"
_REMOVE_SERVICE_SCRIPT = """systemctl disable --now "$1"; shift; rm -rf -- "$@"
rmdir /etc/nascluster 2> /dev/null; systemctl daemon-reload"""
_REMOVE_RSYSLOG_SERVICE = shell(_REMOVE_SERVICE_SCRIPT, "nascluster-logs", *with_backups(_UNIT_PATH))
_PROMTAIL_FILES = (*with_backups(_PROMTAIL_CONFIG_PATH, _PROMTAIL_UNIT_PATH), "/var/lib/nascluster-promtail")
_REMOVE_PROMTAIL = shell(_REMOVE_SERVICE_SCRIPT, "nascluster-promtail", *_PROMTAIL_FILES)


def plan_collect(state: LogCollectionState, node: str, address: str, retention_days: int, cluster: str) -> Plan:
    """Plan to make `node` the log collector, skipping whatever is already set up.

    Args:
        address: The address at which the other nodes reach it.
        retention_days: The retention of the collected logs.
    """
    collector = next((setup for setup in state.setups if setup.node == node), None)
    if collector is None:
        raise InvalidInput(_("{node} is not responding.").format(node=node), field="node")
    _check_address(address)
    senders = [setup for setup in state.setups if setup is not collector]
    if not senders:
        raise InvalidInput(_("There are no other nodes to collect logs from."), field="node")
    if retention_days < 1:
        raise InvalidInput(_("The retention must be at least one day."), field="days")
    admitted = [*senders, *_unreachable_senders(state, collector)]
    config = None if allowlist_matches(collector, admitted) else collector_config(admitted)
    steps = [
        *_role_steps(
            setup=collector,
            role=COLLECTOR_ROLE,
            config=config,
            postcondition=unit_listens("nascluster-logs", RELP_PORT),
            days=retention_days,
        )
    ]
    for sender in senders:
        text = sender_config(sender.node, address)
        config = None if sender.config_digest == digest(text) else text
        steps += _role_steps(sender, SENDER_ROLE, config, tcp_connect_postcondition(address, RELP_PORT))
    if not steps:
        raise AlreadyInEffect(_("{node} is already collecting the logs of the other nodes.").format(node=node))
    text = _("A node's logs remain available while it is offline, on the Logs page and in /var/log/nascluster.")
    title = ngettext(
        "{node} keeps the other nodes' logs for {n} day",
        "{node} keeps the other nodes' logs for {n} days",
        retention_days,
    )
    title = title.format(node=node, n=retention_days)
    consequences = [Consequence(Severity.INFO, title, text)]
    text = _("Only the cluster's nodes are allowed to send. The traffic is not encrypted.")
    consequences.append(
        Consequence(Severity.INFO, _("The other nodes send their logs to {address}").format(address=address), text)
    )
    text = _("Log collection runs as a separate service, so any existing rsyslog configuration is unchanged.")
    consequences.append(Consequence(Severity.INFO, _("Uses Debian's rsyslog"), text))
    if address in collector.floating_addresses:
        title = _("{address} may be a virtual IP").format(address=address)
        consequences.insert(
            0, Consequence(Severity.WARN, title, _("No logs arrive while another node holds this address."))
        )
    consequences[:0] = _unreachable_warnings(state)
    title = _("Collect all logs on {node}").format(node=node)
    undo = _("Stop the log collection, which deletes its configuration and the collected logs.")
    listening = RSYSLOG.listening_on([node], peers=(sender.node for sender in senders))
    return replace(collection_plan(title, cluster, steps, consequences, undo), listening_services=(listening,))


def _unreachable_senders(state: LogCollectionState, collector: NodeLogSetup) -> Iterator[NodeLogSetup]:
    """Yield one stand-in for all unreachable nodes, with the accepted addresses that may be theirs."""
    if state.node_errors:
        known = {address for setup in state.setups for address in (*setup.addresses, *setup.floating_addresses)}
        yield NodeLogSetup(
            node="", addresses=tuple(address for address in collector.allowed_senders if address not in known)
        )


def plan_promtail(state: LogCollectionState, node: str, address: str, cluster: str) -> Plan:
    """Plan to make every node's Promtail send its logs to the Loki on `node`, reachable at `address`."""
    if not any(setup.is_loki_listening for setup in state.setups if setup.node == node):
        raise InvalidInput(_("Loki is not listening on port 3100 of {node}.").format(node=node), field="node")
    _check_address(address)
    senders = [setup for setup in state.setups if setup.has_promtail]
    if not senders:
        hint = _("Promtail has reached its end of life. Set up Loki instead, which installs Grafana Alloy.")
        raise InvalidInput(_("Promtail is not installed on any node."), field="node", hint=hint)
    steps: list[Step] = []
    for setup in senders:
        config = promtail_config(setup, address)
        changed = setup.promtail_digest != digest(config)
        exists = bool(setup.promtail_digest)
        if changed:
            title = _("Write the Promtail configuration")
            steps.append(replace_file_step(setup.node, title, _PROMTAIL_CONFIG_PATH, config, can_undo=not exists))
        if changed or not setup.promtail_active:
            reaches_loki = tcp_connect_postcondition(address, LOKI_PORT)
            steps += _service_steps(setup.node, _PROMTAIL_UNIT_PATH, _REMOVE_PROMTAIL, reaches_loki, exists=exists)
    if not steps:
        raise AlreadyInEffect(_("All nodes are already sending their logs to {node}.").format(node=node))
    text = _("Firewalls must allow TCP port 3100. The traffic is not encrypted. Retention is configured in Loki.")
    consequences = [
        Consequence(Severity.INFO, _("The nodes send their logs to {address}").format(address=address), text)
    ]
    text = _("Promtail has not received bug fixes since March 2026. Grafana Alloy can import this configuration.")
    consequences.append(Consequence(Severity.INFO, _("Uses Promtail"), text))
    for setup in state.setups:
        if not setup.has_promtail:
            title = _("{node} is skipped because Promtail is not installed").format(node=setup.node)
            consequences.insert(
                0, Consequence(Severity.WARN, title, _("Repeat this after installing Promtail on the node."))
            )
    consequences[:0] = _unreachable_warnings(state)
    title = _("Send all logs to Loki on {node}").format(node=node)
    return collection_plan(
        title,
        cluster,
        steps,
        consequences,
        undo=_("Stop the log collection, which deletes its configuration and the collected logs."),
    )


def _unreachable_warnings(state: LogCollectionState) -> list[Consequence]:
    title = _("{node} is skipped because it is not responding")
    text = _("Repeat this when the node is back online.")
    return [Consequence(Severity.WARN, title.format(node=node_name), text) for node_name, _error in state.node_errors]


def _check_address(address: str) -> None:
    try:
        ip_address(address)
    except ValueError:
        text = _("“{address}” is not a valid IP address.").format(address=address)
        raise InvalidInput(text, field="address", hint=_("Enter an address that the other nodes can reach.")) from None


def plan_stop_collecting(state: LogCollectionState, cluster: str) -> Plan:
    """Plan to remove log collection completely, including the collected logs."""
    configured = [setup for setup in state.setups if setup.role]
    senders = [setup.node for setup in state.setups if setup.promtail_digest]
    if not configured and not senders:
        raise NotFound(_("Log collection is not set up."))
    title = _("Stop sending logs to Loki")
    undo_text = _("Undo: set up sending to Loki again")
    promtail_removed = (
        unit_is_stopped("nascluster-promtail"),
        files_deleted_postcondition(_PROMTAIL_CONFIG_PATH, _PROMTAIL_UNIT_PATH),
    )
    steps = [
        _node_step(title, node, _REMOVE_PROMTAIL, undo_text, Risk.CAUTION).with_postconditions(*promtail_removed)
        for node in senders
    ]
    for setup in configured:
        undo = _("Cannot be undone")
        steps.append(_stop_step(setup.node))
        risk = Risk.DESTRUCTIVE if setup.role == COLLECTOR_ROLE or setup.has_collected_logs else Risk.CAUTION
        delete = _node_step(
            title=_("Delete the log collection's files and packages"),
            node=setup.node,
            command=shell(_REMOVE_SCRIPT, *with_backups(_CONFIG_PATH, _LOGROTATE_PATH), timeout=300.0),
            undo_text=undo,
            risk=risk,
        )
        steps.append(
            delete.with_postconditions(
                files_deleted_postcondition(_CONFIG_PATH, _LOGROTATE_PATH, "/var/log/nascluster")
            )
        )
    text = _("Each node still has its own logs, subject to its own retention.")
    consequences = [Consequence(Severity.WARN, _("The collected logs are deleted"), text)] if configured else []
    if senders:
        text = _("Logs that Loki has already received remain until its retention period ends.")
        consequences.append(Consequence(Severity.INFO, _("Loki no longer receives logs from this cluster"), text))
    for node_name, _error in state.node_errors:
        text = _("The node's configuration is left in place. Repeat this when the node is back online.")
        consequences.append(
            Consequence(Severity.WARN, _("{node} is skipped because it is not responding").format(node=node_name), text)
        )
    return collection_plan(
        title=_("Stop collecting logs"), cluster=cluster, steps=steps, consequences=consequences, undo=""
    )


def stop_service_steps(node: str) -> Iterator[Step]:
    """Take the node out of the log collection. It keeps the logs that it has collected."""
    yield replace(_stop_step(node), title=_("Stop collecting logs"))
    delete = Command(("rm", "-f", "--", *with_backups(_CONFIG_PATH)))
    step = Step(_("Delete {file}").format(file=_CONFIG_PATH), node, delete, driver="nodes")
    yield step.with_postconditions(files_deleted_postcondition(_CONFIG_PATH))


def _stop_step(node: str) -> Step:
    return _node_step(
        title=_("Stop the service"),
        node=node,
        command=_REMOVE_RSYSLOG_SERVICE,
        undo_text=_("Undo: set up log collection again"),
        risk=Risk.CAUTION,
    ).with_postconditions(unit_is_stopped("nascluster-logs"), files_deleted_postcondition(_UNIT_PATH))


def _role_steps(
    setup: NodeLogSetup, role: str, config: str | None, postcondition: Postcondition, days: int = 0
) -> Iterator[Step]:
    """Yield the steps that the node still needs for its role.

    Args:
        config: The configuration to write, or None if it is already correct.
        postcondition: What must hold once the service is running.
        days: The retention on the collector; 0 for a sender, which needs no logrotate.
    """
    node = setup.node
    missing = [name for name in setup.missing_packages if name != "logrotate" or days]
    if missing:
        title = _("Install {packages}").format(packages=", ".join(missing))
        undo_text = _("Removed when the log collection is stopped")
        install = apt_script_command(_INSTALL_SCRIPT, *missing)
        yield _node_step(title, node, command=install, undo_text=undo_text, risk=Risk.CAUTION).with_postconditions(
            packages_are_installed(missing)
        )
    if config is not None:
        yield replace_file_step(
            node, _("Write the configuration"), _CONFIG_PATH, config, can_undo=not setup.config_digest
        )
    if days and (setup.role != role or setup.retention_days != days):
        text = resource_text("logs", "rotate.conf").replace("@DAYS@", str(days))
        step = replace_file_step(node, _("Set the log retention"), _LOGROTATE_PATH, text, can_undo=setup.role != role)
        if setup.role == role and days < setup.retention_days:
            step = replace(step, risk=Risk.CAUTION, undo_text=_("No undo: older logs are deleted"))
        yield step
    if config is not None or missing or not setup.service_active:
        yield from _service_steps(node, _UNIT_PATH, _REMOVE_RSYSLOG_SERVICE, postcondition, exists=bool(setup.role))


def _service_steps(
    node: str, path: str, removal: Command, postcondition: Postcondition, *, exists: bool
) -> Iterator[Step]:
    """Yield the steps that install and (re)start a unit. Stopping it is the undo only if it is new."""
    file = path.rpartition("/")[2]
    unit = file.removesuffix(".service")
    yield replace_file_step(node, _("Install the service"), path, resource_text("logs", file), can_undo=not exists)
    step = unit_step(node, _("Start the service"), UnitVerb.ENABLE_AND_RESTART, unit)
    step = replace(step, postconditions=(postcondition, *step.postconditions))
    if not exists:
        step = replace(step, undo_text=_("Undo: stop it"), undo_command=removal)
        step = step.with_postconditions(after_undo=[unit_is_stopped(unit)])
    yield step


def _node_step(title: str, node: str, command: Command, undo_text: str, risk: Risk) -> Step:
    return Step(title=title, node=node, command=command, driver="nodes", risk=risk, undo_text=undo_text)


def collection_plan(title: str, cluster: str, steps: list[Step], consequences: list[Consequence], undo: str) -> Plan:
    locked_resources = tuple(
        resource_path("node", node, "system") for node in dict.fromkeys(step.node for step in steps)
    )
    effect = _("Nodes that are already done keep their changes. Run it again to continue.")
    icon = "scroll-text"
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        locked_resources=locked_resources,
        cancel_effect_text=effect,
        icon=icon,
    )
