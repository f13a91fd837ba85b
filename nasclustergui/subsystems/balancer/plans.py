"""Pure functions that plan changes to load balancers.

A new configuration is checked on all HAProxy nodes before the first one loads it. The others follow if that node
still serves clients. A failed plan leaves nothing behind: every node is told to roll back, and it also does so by
itself unless the configuration is confirmed in time.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound, PartiallyCreated
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.ip_addresses import is_loopback, join_host_port
from nasclustergui.core.plan import Consequence, FileChange, Plan, Risk, Step
from nasclustergui.core.ports import ListeningService, PortRule
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.units import format_count, format_duration, format_size
from nasclustergui.machines.service_catalog import HAPROXY
from nasclustergui.subsystems.balancer import commands, consequences, edits, postconditions
from nasclustergui.subsystems.balancer.certificates import expiry_warnings
from nasclustergui.subsystems.balancer.checks import ADMIN_STATES, STATUSES_HIDING_DRAIN
from nasclustergui.subsystems.balancer.document import MAX_CONFIG_BYTES, additional_files
from nasclustergui.subsystems.balancer.listeners import parse_listener
from nasclustergui.subsystems.balancer.model import (
    DRIVER,
    AdminState,
    BackendServer,
    Balancer,
    BalancerState,
    Certificate,
    HaproxyNode,
    ServerStatus,
)
from nasclustergui.subsystems.balancer.proxies import config_errors, parse_balancers
from nasclustergui.subsystems.balancer.redirects import require_no_redirects, unknown_redirects_warning
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec

CONFIRM_SECONDS = 180  # time allowed for confirming a new configuration
MAX_WEIGHT = 256
ICON = "scale"
CONFIG = resource_path(DRIVER, "config")
INFO = Severity.INFO
WARN = Severity.WARN
BalancerServers = Sequence[tuple[Balancer, BackendServer]]


def require_common_config(state: BalancerState) -> bytes:
    """Return the configuration that all HAProxy nodes share. Raise InvalidInput if there is none."""
    hosts = state.configurable_hosts
    others = state.hosts_with_config_drift
    if not hosts:
        reason = next((host.error for host in state.hosts if host.error), _("HAProxy is not installed there."))
        raise InvalidInput(_("Load balancers cannot be changed at the moment."), hint=reason)
    if others:
        text = _("The configurations of {host} and {other} differ.").format(host=hosts[0].node, other=others[0].node)
        raise InvalidInput(text, hint=_("Choose the correct one and copy it to all nodes first."))
    return hosts[0].raw_config


# ---- Configuration changes


@rebuildable_from_fresh_state
def plan_deploy_config(
    state: BalancerState, new_config: bytes, title: str, cluster: str, *effects: Consequence
) -> Plan:
    """Plan the deployment of a configuration to all HAProxy nodes. A warning among the consequences marks the plan as
    disruptive.

    Raises:
        AlreadyInEffect: If all nodes already run it.
        PartiallyCreated: If another configuration is pending confirmation.
        InvalidInput: If it is invalid.
    """
    if len(new_config) > MAX_CONFIG_BYTES:
        raise InvalidInput(_("The configuration is larger than {limit}.").format(limit=format_size(MAX_CONFIG_BYTES)))
    old = _previous_config(state, new_config)
    consequences.require_free_ports(state, old, new_config)
    require_no_redirects(state, new_config)
    effects = (
        *unknown_redirects_warning(state, new_config),
        *_bind_warnings(state, new_config),
        *consequences.shared_port_warnings(old, new_config),
        *consequences.smb_warnings(old, new_config),
        *effects,
    )
    risk = Risk.CAUTION if any(note.severity >= WARN for note in effects) else Risk.SAFE
    notes = sort_by_severity((*effects, *_config_consequences(state, new_config)))
    undo = _("Use “Roll back now” while it is pending confirmation; after that, restore the previous version.")
    steps = config_steps(state, new_config, title, risk)
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=notes,
        undo_text=undo,
        locked_resources=(CONFIG,),
        estimated_seconds=10.0,
        icon=ICON,
        rollback_on_failure=True,
        listening_services=tuple(_new_frontends(state, new_config)),
    )


def _new_frontends(state: BalancerState, new_config: bytes) -> Iterator[ListeningService]:
    """Yield the ports that a node's load balancers get. Those that it has keep the rules that they have."""
    for host in state.configurable_hosts:
        known = _frontend_ports(host.raw_config)
        if ports := tuple(port for port in _frontend_ports(new_config) if port not in known):
            yield ListeningService(HAPROXY.title, ports, (host.node,), is_public=True)


def _frontend_ports(config: bytes) -> list[PortRule]:
    """Leave out frontends without servers, such as the statistics page, and those on the loopback interface."""
    listeners = (
        parse_listener(bind) for balancer in parse_balancers(config) if balancer.servers for bind in balancer.binds
    )
    reachable = (each.ports for each in listeners if each and each.ports and not is_loopback(each.host))
    return [PortRule(ports[0], last=ports[-1] if len(ports) > 1 else 0) for ports in dict.fromkeys(reachable)]


def config_steps(state: BalancerState, new: bytes, title: str, risk: Risk = Risk.SAFE) -> tuple[Step, ...]:
    """Return the steps that stage and check a configuration on all nodes, then load it on one node at a time."""
    if any(host.pending_config for host in state.hosts):
        raise PartiallyCreated(
            _("Another configuration is still pending confirmation."), hint=_("Confirm it or roll it back first.")
        )
    hosts = [host for host in state.configurable_hosts if host.raw_config != new or host.needs_reload]
    if not hosts:
        raise AlreadyInEffect(_("All HAProxy nodes already run this configuration."))
    if problems := config_errors(new):
        raise InvalidInput(problems[0], details="\n".join(problems))
    for host in hosts:
        _require_applicable(host, new)
    checks = [
        Step(
            _("Check the new configuration"),
            host.node,
            commands.stage_config(new, sha256(host.raw_config).hexdigest()),
            DRIVER,
            file_change=FileChange("haproxy.cfg", old=host.raw_config, new=new),
        )
        for host in hosts
    ]
    load_steps = [
        Step(
            _("Load the new configuration, pending confirmation"),
            host.node,
            commands.apply_staged_config(title, CONFIRM_SECONDS),
            DRIVER,
            risk=risk,
            undo_text=_("Undo: restore the old configuration"),
            undo_command=commands.revert_config_if_pending(),
            background_task=""
            if host is hosts[-1]
            else "serves",  # Watch that it still serves clients before the next node.
            postconditions=(postconditions.runs_configuration(host.node, new),),
            undo_postconditions=(postconditions.config_is_rolled_back(host.node, running=False),),
        )
        for host in hosts
    ]
    return (*checks, *load_steps)


def _require_applicable(host: HaproxyNode, new: bytes) -> None:
    if additional_files(new) != additional_files(host.raw_config):
        text = _("HAProxy on {node} loads different files: {files}.").format(
            node=host.node, files=summarize_names(host.config_files)
        )
        raise InvalidInput(text, hint=_("The “.file” lines must name every file except the first."))
    if not re.search(rb"\blevel\s+admin\b", new):
        require_admin_socket(host)


def require_admin_socket(host: HaproxyNode) -> None:
    if host.lacks_admin_socket:
        text = _("HAProxy on {node} is read-only: its stats socket lacks “level admin”.")
        hint = _("Add “level admin” to its “stats socket” line, for example by editing the configuration here.")
        raise InvalidInput(text.format(node=host.node), hint=hint)


def _previous_config(state: BalancerState, new: bytes) -> bytes:
    return next((host.raw_config for host in state.configurable_hosts if host.raw_config != new), new)


def _bind_warnings(state: BalancerState, new: bytes) -> Iterator[Consequence]:
    """Warn of binds that are removed, and of new ones whose address no node has."""
    old, current = (
        {bind for balancer in parse_balancers(raw) for bind in balancer.binds}
        for raw in (_previous_config(state, new), new)
    )
    wildcard_ports = {bind.rpartition(":")[2] for bind in current if bind.rpartition(":")[0] in ("", "*", "0.0.0.0")}
    if removed := ", ".join(sorted(bind for bind in old - current if bind.rpartition(":")[2] not in wildcard_ports)):
        yield Consequence(WARN, _("New clients are refused at {address}").format(address=removed))
    if unassigned := ", ".join(state.unassigned_ips(sorted(current - old))):
        yield Consequence(WARN, _("No HAProxy node has the address {address}").format(address=unassigned))


def _config_consequences(state: BalancerState, new: bytes) -> Iterator[Consequence]:
    yield from consequences.describe_changed_lines(_previous_config(state, new), new)
    text = _(
        "Unless you confirm in time, each HAProxy node rolls back to the old configuration, even if the application "
        "is closed."
    )
    yield Consequence(
        INFO,
        _("The new configuration must be confirmed within {time}").format(time=format_duration(CONFIRM_SECONDS)),
        text,
    )
    text = _(
        "Active connections continue until they close. Idle connections may be closed; their clients then reconnect."
    )
    yield Consequence(Severity.OK, _("HAProxy is reloaded, not restarted"), text)
    if stopped := ", ".join(host.node for host in state.configurable_hosts if not host.running):
        yield Consequence(
            INFO,
            _("HAProxy is started on {nodes}").format(nodes=stopped),
            _("HAProxy is not running there at the moment."),
        )
    for host in state.hosts:
        if host not in state.configurable_hosts:
            title = _("{node} keeps its old configuration").format(node=host.node)
            yield Consequence(WARN, title, host.error or _("HAProxy is not installed there."))


@rebuildable_from_fresh_state
def plan_create(
    state: BalancerState, spec: BalancerSpec, cluster: str, certificates: Sequence[Certificate] = ()
) -> Plan:
    """Plan a new load balancer.

    `certificates` holds the expiry dates of the spec's certificate on the nodes, as in `plan_change` and
    `plan_replace_config`.
    """
    raw = require_common_config(state)
    name = spec.name
    if any(balancer.name == name for balancer in parse_balancers(raw)):
        error_class = (
            AlreadyInEffect if replace(edits.read_spec(raw, name), redispatch=spec.redispatch) == spec else NameTaken
        )
        raise error_class(_("A load balancer “{name}” already exists.").format(name=name), field="name")
    address = (", ".join(spec.binds) or spec.frontend) + spec.path
    note = Consequence(INFO, _("Clients reach {name} at {address}").format(name=name, address=address))
    if not spec.servers:
        note = Consequence(
            WARN,
            _("Load balancer {balancer} has no available server").format(balancer=name),
            _("Clients of this load balancer get an error."),
        )
    title = _("Create load balancer {name}").format(name=name)
    return plan_deploy_config(state, edits.create(raw, spec), title, cluster, note, *expiry_warnings(certificates))


@rebuildable_from_fresh_state
def plan_change(
    state: BalancerState, name: str, spec: BalancerSpec, cluster: str, certificates: Sequence[Certificate] = ()
) -> Plan:
    current = require_balancer(state, name)
    new = edits.change(require_common_config(state), name, spec)
    notes = _open_connections_note(current.sessions) if {*current.binds} - {*spec.binds} else ()
    return plan_deploy_config(
        state, new, _("Change load balancer {name}").format(name=name), cluster, *notes, *expiry_warnings(certificates)
    )


@rebuildable_from_fresh_state
def plan_replace_config(
    state: BalancerState, old: bytes, new: bytes, cluster: str, certificates: Sequence[Certificate] = ()
) -> Plan:
    """Plan the replacement of the whole configuration. `old` is the text that the edit started from."""
    if require_common_config(state) != old:
        text = _("Someone else has changed haproxy.cfg in the meantime.")
        raise InvalidInput(text, hint=_("Review the file, then plan the change again."))
    remaining_servers = {
        (balancer.name, server.name) for balancer in parse_balancers(new) for server in balancer.servers
    }
    names = {balancer.name for balancer in parse_balancers(new)}
    removed = [
        (balancer, server)
        for balancer in state.balancers
        for server in balancer.servers
        if (balancer.name, server.name) not in remaining_servers and balancer.name in names
    ]
    title = _("The whole configuration is replaced")
    unchecked = Consequence(WARN, title, _("HAProxy checks that it is valid, but not that it does what you intend."))
    notes = (unchecked, *last_server_warnings(removed), *expiry_warnings(certificates))
    return plan_deploy_config(state, new, _("Edit the HAProxy configuration"), cluster, *notes)


@rebuildable_from_fresh_state
def plan_delete(state: BalancerState, name: str, cluster: str) -> Plan:
    current = require_balancer(state, name)
    if state.service_follower_settings(name):
        text = _("{balancer} follows a service. Stop following it first.")
        raise InvalidInput(text.format(balancer=name))
    new = edits.delete(require_common_config(state), name)
    fallback = Consequence(
        WARN, _("Requests for {path} go to {other} instead").format(path=current.paths_text, other=current.frontend)
    )
    notes = *([fallback] if current.path else []), *_open_connections_note(current.sessions)
    return plan_deploy_config(state, new, _("Delete load balancer {name}").format(name=name), cluster, *notes)


@rebuildable_from_fresh_state
def plan_add_server(state: BalancerState, balancer: str, server: ServerSpec, cluster: str) -> Plan:
    new = edits.add_server(require_common_config(state), balancer, server)
    title = _("Add {server} to {balancer}").format(server=server.name, balancer=balancer)
    note = _("{server} gets a share of the clients as soon as it responds").format(server=server.name)
    return plan_deploy_config(state, new, title, cluster, Consequence(INFO, note))


@rebuildable_from_fresh_state
def plan_add_node(state: BalancerState, balancer: str, name: str, profile: Profile) -> Plan:
    """Plan adding a node of the profile as a server, with the port and weight of the existing servers.

    If one server is active and the others are backups, the new one is a backup too.
    """
    if (node := profile.node(name)) is None:
        raise NotFound(_("{node} is not a node of this cluster.").format(node=name), field="node")
    if any(server.node == name and not server.is_discovered for server in require_balancer(state, balancer).servers):
        raise AlreadyInEffect(_("{node} is already a server of {balancer}.").format(balancer=balancer, node=name))
    others = edits.read_spec(require_common_config(state), balancer).servers
    ports = {other.address.rpartition(":")[2] for other in others}
    if len(ports) != 1:
        message = _("The port cannot be derived from the servers of {balancer}: use “Edit…”.")
        raise InvalidInput(message.format(balancer=balancer))
    standby = len(others) > 1 and sum(not other.backup for other in others) == 1
    spec = ServerSpec(name, join_host_port(node.host, *ports), others[0].weight, backup=standby)
    return plan_add_server(state, balancer, spec, profile.name)


@rebuildable_from_fresh_state
def plan_remove_server(state: BalancerState, balancer: str, server: str, cluster: str) -> Plan:
    parent, current = require_server(state, balancer, server)
    if current.is_discovered and state.service_follower_settings(balancer):
        raise InvalidInput(_("This server was added by service discovery. Deregister the service instance instead."))
    new = edits.remove_server(require_common_config(state), balancer, server)
    title = _("Remove {server} from {balancer}").format(server=server, balancer=balancer)
    return plan_deploy_config(
        state,
        new,
        title,
        cluster,
        *last_server_warnings([(parent, current)]),
        *_open_connections_note(current.sessions),
    )


@rebuildable_from_fresh_state
def plan_copy_config(state: BalancerState, source: str, cluster: str) -> Plan:
    """Plan copying the configuration of one node to all nodes. A manually edited file is loaded as well."""
    text = next((host.raw_config for host in state.configurable_hosts if host.node == source), None)
    if text is None:
        raise NotFound(_("{node} is not an available HAProxy node.").format(node=source), field="node")
    others = ", ".join(host.node for host in state.configurable_hosts if host.raw_config != text)
    overwritten = Consequence(
        WARN,
        _("Changes that exist only on {nodes} are overwritten").format(nodes=others),
        _("The overwritten versions remain in the configuration history."),
    )
    title = _("Copy the configuration of {node} to all HAProxy nodes").format(node=source)
    return plan_deploy_config(state, text, title, cluster, *([overwritten] if others else []))


@rebuildable_from_fresh_state
def plan_confirm(state: BalancerState, cluster: str) -> Plan:
    """Plan the confirmation of the pending configuration."""
    title = _("Confirm the new configuration")
    steps = [
        confirm_step(title, host.node, host.raw_config) for host in state.configurable_hosts if host.pending_config
    ]
    return _end_pending_plan(state, cluster, title, tuple(steps))


def confirm_step(title: str, node: str, text: bytes) -> Step:
    return Step(title, node, commands.confirm_config(), DRIVER).with_postconditions(
        postconditions.config_is_confirmed(node, text)
    )


@rebuildable_from_fresh_state
def plan_revert(state: BalancerState, cluster: str) -> Plan:
    """Plan an immediate rollback of the pending configuration."""
    title = _("Roll back to the old configuration")
    steps = [
        Step(title, host.node, commands.revert_config(), DRIVER).with_postconditions(
            postconditions.config_is_rolled_back(host.node, running=True)
        )
        for host in state.configurable_hosts
        if host.pending_config
    ]
    return _end_pending_plan(state, cluster, title, tuple(steps))


def _end_pending_plan(state: BalancerState, cluster: str, title: str, steps: tuple[Step, ...]) -> Plan:
    pending = {host.node: host.pending_config.title for host in state.configurable_hosts if host.pending_config}
    if not pending:
        raise AlreadyInEffect(_("No configuration is pending confirmation."))
    note = Consequence(INFO, _("Pending change: {change}").format(change=", ".join(dict.fromkeys(pending.values()))))
    return Plan(title, cluster, steps, (note,), locked_resources=(CONFIG,), estimated_seconds=2.0, icon=ICON)


# ---- Runtime changes to servers


@rebuildable_from_fresh_state
def plan_server_state(state: BalancerState, balancer: str, server: str, admin_state_name: str, cluster: str) -> Plan:
    """Plan setting a server to ready, drain or maint. The target is given as the value of an `AdminState`."""
    target_state = AdminState(admin_state_name)
    parent, current = require_server(state, balancer, server)
    servers = [(parent, current)]
    if current.status is ServerStatus.NOT_LOADED and any(host.running for host in state.configurable_hosts):
        raise InvalidInput(_("The running HAProxy has not loaded this server."), field="server")
    title = {
        AdminState.DRAIN: _("Drain {server} in {balancer}"),
        AdminState.MAINT: _("Put {server} in {balancer} into maintenance"),
        AdminState.READY: _("Enable {server} in {balancer}"),
    }[target_state].format(server=server, balancer=balancer)
    return _runtime_plan(
        state,
        title,
        cluster,
        server_steps(state, servers, target_state, title),
        *server_consequences(servers, target_state),
    )


@rebuildable_from_fresh_state
def plan_weight(state: BalancerState, balancer: str, server: str, weight: int, cluster: str) -> Plan:
    """Plan a change of a server's weight, which is its relative share of new clients. Weight 0 means none."""
    parent, current = require_server(state, balancer, server)
    if not 0 <= weight <= MAX_WEIGHT:
        raise InvalidInput(
            _("The weight must be a number from 0 to {maximum}.").format(maximum=MAX_WEIGHT), field="weight"
        )
    title = _("Set the weight of {server} in {balancer} to {n}").format(server=server, balancer=balancer, n=weight)
    path = f"{balancer}/{server}"
    warnings = tuple(last_server_warnings([(parent, current)])) if weight == 0 else ()
    steps = []
    for host in state.configurable_hosts:
        before = 0 if host.node in current.zero_weight_hosts else current.weight
        if not host.running or before == weight:
            continue
        require_admin_socket(host)
        command = commands.send_to_socket(f"set server {path} weight {weight}")
        step = Step(title, host.node, command, DRIVER, risk=Risk.CAUTION if warnings else Risk.SAFE)
        if before is not None:
            step = replace(step, undo_command=commands.send_to_socket(f"set server {path} weight {before}"))
            step = step.with_postconditions(after_undo=[postconditions.weight_is(host.node, path, before)])
        steps.append(step.with_postconditions(postconditions.weight_is(host.node, path, weight)))
    return _runtime_plan(state, title, cluster, tuple(steps), *warnings, _runtime_change_note())


def _runtime_plan(
    state: BalancerState, title: str, cluster: str, steps: tuple[Step, ...], *effects: Consequence
) -> Plan:
    if not any(host.running for host in state.configurable_hosts):
        raise InvalidInput(_("HAProxy is not running on any node."), hint=_("Start HAProxy first."))
    if not steps:
        raise AlreadyInEffect(_("Already in effect: {plan}.").format(plan=title))
    undo = _("Change the setting back.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=effects,
        undo_text=undo,
        locked_resources=(resource_path(DRIVER, "servers"),),
        estimated_seconds=1.0,
        icon=ICON,
        rollback_on_failure=True,
    )


def server_steps(
    state: BalancerState, servers: BalancerServers, target_state: AdminState, title: str, *, keeps_maint: bool = False
) -> tuple[Step, ...]:
    """Return one step for each HAProxy node on which a server is not yet in the target state.

    With `keeps_maint`, a server is left alone on the nodes that have it in MAINT.
    """
    risk = Risk.CAUTION if target_state is not AdminState.READY and any(last_server_warnings(servers)) else Risk.SAFE
    steps = []
    for host in state.configurable_hosts:
        before = {}
        for balancer, server in servers:
            status = server.status_on(host.node)
            current = ADMIN_STATES.get(status, AdminState.READY)
            if keeps_maint and current is AdminState.MAINT:
                continue
            # A restarted HAProxy shows a server as DOWN whose MAINT is about to be restored.
            is_kept_out = keeps_maint and ServerStatus.MAINT in server.all_statuses
            may_differ = current != target_state or (status in STATUSES_HIDING_DRAIN and not is_kept_out)
            if may_differ and status is not ServerStatus.NOT_LOADED:
                before[f"{balancer.name}/{server.name}"] = current
        if not host.running or not before:
            continue
        require_admin_socket(host)
        after = dict.fromkeys(before, target_state)
        step = Step(
            title=title,
            node=host.node,
            command=_set_states(after),
            driver=DRIVER,
            risk=risk,
            undo_command=_set_states(before),
        )
        undo_condition = postconditions.server_states_are(host.node, before)
        steps.append(
            step.with_postconditions(postconditions.server_states_are(host.node, after), after_undo=[undo_condition])
        )
    return tuple(steps)


def _set_states(states: Mapping[str, AdminState]) -> Command:
    return commands.send_to_socket(*(f"set server {server} state {state}" for server, state in states.items()))


def server_consequences(servers: BalancerServers, target_state: AdminState) -> Iterator[Consequence]:
    """Yield the consequences for clients, most severe first."""
    affected = [
        name for name, (_before, after) in _serving_counts(servers).items() if target_state is AdminState.READY or after
    ]
    names = ", ".join(dict.fromkeys(affected))
    title, text = {
        AdminState.DRAIN: (
            _("New clients of {names} go to the other servers"),
            _("Clients with a sticky session, for example by cookie, still reach this server."),
        ),
        AdminState.MAINT: (
            _("All clients of {names} go to the other servers"),
            _("Its health checks are suspended. Users who were logged in there may have to log in again."),
        ),
        AdminState.READY: (
            _("The server gets clients of {names} again"),
            _("If the server is down, it gets clients as soon as a health check succeeds."),
        ),
    }[target_state]
    if target_state is not AdminState.READY:
        yield from last_server_warnings(servers)
        yield from _open_connections_note(sum(server.sessions for _balancer, server in servers))
    if names:
        yield Consequence(INFO, title.format(names=names), text)
    yield _runtime_change_note()


def _runtime_change_note() -> Consequence:
    text = _(
        "The runtime change is not written to the configuration file. "
        "Configuration changes made with this application preserve it."
    )
    return Consequence(INFO, _("This runtime change is lost when HAProxy restarts or is reloaded manually"), text)


def _open_connections_note(sessions: int) -> Iterator[Consequence]:
    text = ngettext(
        "{n} open connection continues until it closes", "{n} open connections continue until they close", sessions
    )
    if sessions:
        yield Consequence(INFO, text.format(n=format_count(sessions)))


def last_server_warnings(servers: BalancerServers) -> Iterator[Consequence]:
    """Warn of load balancers that have no available server without the given ones."""
    text = _("New clients get an error until another server is available.")
    for name, (before, after) in _serving_counts(servers).items():
        if before and not after:
            yield Consequence(Severity.CRITICAL, _("{name} has no other available server").format(name=name), text)


def _serving_counts(servers: BalancerServers) -> dict[str, tuple[int, int]]:
    """Return the number of serving servers of each load balancer, with and without the given ones."""
    leaving = {(balancer.name, server.name) for balancer, server in servers}
    counts = {}
    for name, balancer in {balancer.name: balancer for balancer, _server in servers}.items():
        serving = balancer.serving_servers
        counts[name] = len(serving), sum((name, server.name) not in leaving for server in serving)
    return counts


def require_balancer(state: BalancerState, name: str) -> Balancer:
    """Return the load balancer with that name, or raise NotFound."""
    if balancer := state.balancer(name):
        return balancer
    raise NotFound(_("There is no load balancer “{name}”.").format(name=name), field="name")


def require_server(state: BalancerState, balancer: str, name: str) -> tuple[Balancer, BackendServer]:
    """Return a server with its load balancer, or raise NotFound."""
    parent = require_balancer(state, balancer)
    if matches := [server for server in parent.servers if server.name == name]:
        return parent, matches[0]
    text = _("{balancer} has no server “{name}”.").format(balancer=balancer, name=name)
    raise NotFound(text, field="server")
