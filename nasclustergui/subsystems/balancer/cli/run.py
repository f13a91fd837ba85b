"""Handlers for `balancer …`."""

from argparse import Namespace
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.objects import print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH, exact_time, format_duration
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import plans, service_plans, status_text, vrrp_failover, vrrp_plans
from nasclustergui.subsystems.balancer.certificates import expiry_warnings
from nasclustergui.subsystems.balancer.config_diff import diff_lines
from nasclustergui.subsystems.balancer.edits import read_spec
from nasclustergui.subsystems.balancer.health import nodes_holding_vip
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate
from nasclustergui.subsystems.balancer.objects import balancer_path, virtual_ip_path
from nasclustergui.subsystems.balancer.presets import free_router_id, preset
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec, VirtualIpSpec
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.topology import current_virtual_ip_status


def read_state(session: Session) -> BalancerState:
    return run_query(session, _("Read the load balancers"), session.require_manager(BALANCER).read_once)


# ---- Queries


def list_balancers(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    for text in dict.fromkeys(host.rollback_message for host in state.hosts if host.rollback_message):
        print_stderr(text)
    for host in state.hosts:
        if host.error:
            print_stderr(host.error)
    health = assess_health(options, BALANCER.id, state)
    data = [status_text.to_json(balancer) for balancer in state.balancers]
    data = health.add_to_json(data, [balancer_path(balancer.name) for balancer in state.balancers])
    return print_result(
        options, data, status_text.balancers_table(state.balancers, health), _("There are no load balancers.")
    )


def show(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    balancer = plans.require_balancer(state, options.name)
    health = assess_health(options, BALANCER.id, state)
    path = balancer_path(balancer.name)
    for fault in () if options.json else health.statuses.faults.get(path, ()):
        print_stderr(fault.title)
    (data,) = health.add_to_json([status_text.to_json(balancer)], [path])
    return print_result(options, data, status_text.servers_table(balancer))


def list_vips(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    for node, reason in state.vrrp_errors.items():
        print_stderr(join_sentences(_("The virtual IPs of {node} are unknown").format(node=node), reason))
    vips = select_objects(options, state.virtual_ips, lambda vip: vip.name, is_complete=not state.vrrp_errors)
    rows = [(_("Name"), _("Address"), _("Router ID"), _("Active on"), _("Nodes"))]
    for vip in vips:
        states = ", ".join(f"{router.node} ({router.state or _('off')})" for router in vip.routers)
        active_on = ", ".join(nodes_holding_vip(vip)) or DASH
        rows.append((vip.name, ", ".join(vip.addresses), str(vip.router_id), active_on, states))
    empty_text = (
        _("No virtual IPs were found on the nodes that could be read.") if state.vrrp_errors else _("No entries.")
    )
    paths = [virtual_ip_path(vip.name) for vip in vips]
    own_statuses = {virtual_ip_path(vip.name): current_virtual_ip_status(state, vip) for vip in vips}
    health = assess_health(options, BALANCER.id, state).with_parts(own_statuses)
    data = health.add_to_json([status_text.to_json(vip) for vip in vips], paths)
    return print_objects(options, data, health.add_to_table(rows, paths), empty_text)


def versions(session: Session, options: Namespace) -> Exit:
    history = run_query(
        session, _("Read the configuration history"), session.require_manager(BALANCER).list_config_versions
    )
    rows = [
        (_("Version"), _("Replaced"), _("Replaced by")),
        *((version.id, exact_time(version.replaced_at), version.title) for version in history),
    ]
    data = [pick_by_json_names(version, "id at title") for version in history]
    return print_result(options, data, rows, _("There are no previous configurations yet."))


def drift(session: Session, options: Namespace) -> Exit:
    """Show the drift and return FAILED if there is any. With --from, copy that node's configuration instead."""
    if options.source:
        return run_planner(session, options, plans.plan_copy_config, options.source)
    state = read_state(session)
    data = {
        "differing": [host.node for host in state.hosts_with_config_drift],
        "stale": [host.node for host in state.configurable_hosts if host.needs_reload],
    }
    code = Exit.FAILED if any(data.values()) else Exit.OK
    unchecked = [host for host in state.hosts if not state.haproxy_runs_on(host.node)]
    for host in unchecked:
        print_stderr(host.error or _("HAProxy is not running on {node}.").format(node=host.node))
    if options.json:
        print_json(data)
        return code
    for host in state.hosts_with_config_drift:
        for line in diff_lines(
            state.configurable_hosts[0].raw_config, host.raw_config, state.configurable_hosts[0].node, host.node
        ):
            print_line(line, keep_nbsp=True)
    if data["stale"]:
        print_line(
            _("HAProxy on {nodes} has not loaded its current configuration file.").format(
                nodes=", ".join(data["stale"])
            )
        )
    if code.is_applied and not unchecked:
        print_line(_("All HAProxy nodes have the same configuration and have loaded it."))
    return code


# ---- Changes


def run_planner(session: Session, options: Namespace, planner: Callable[..., Plan], *args: object) -> Exit:
    """Run the plan that `planner` builds from the state, `args` and the cluster name.

    Remind the user to confirm a new configuration.
    """
    state = run_query(session, _("Read the load balancers"), session.require_manager(BALANCER).read_for_plan)
    plan = planner(state, *args, session.profile.name)
    code = run_plan_command(session, plan, options)
    needs_confirmation = BALANCER.next_action(plan) is not None
    if code is Exit.OK and needs_confirmation and not (options.dry_run or options.script):
        print_stderr(
            _(
                "The configuration is rolled back in {time} unless you confirm it: nasclustergui balancer confirm"
            ).format(time=format_duration(plans.CONFIRM_SECONDS))
        )
    return code


def _plan_handler(planner: Callable[..., Plan], *option_names: str) -> Callable[[Session, Namespace], Exit]:
    """Return a handler that passes the values of the named options to `planner`."""

    def handler(session: Session, options: Namespace) -> Exit:
        return run_planner(session, options, planner, *(getattr(options, name) for name in option_names))

    return handler


delete = _plan_handler(plans.plan_delete, "name")
remove_server = _plan_handler(plans.plan_remove_server, "name", "server")
# `kind` is the name of the subcommand: drain, maint or ready.
set_server_state = _plan_handler(plans.plan_server_state, "name", "server", "kind")
set_weight = _plan_handler(plans.plan_weight, "name", "server", "weight")
confirm = _plan_handler(plans.plan_confirm)
rollback = _plan_handler(plans.plan_revert)
delete_vip = _plan_handler(vrrp_plans.plan_delete_vip, "name")
failover_test = _plan_handler(vrrp_failover.plan_failover_test, "name")
move_vip = _plan_handler(vrrp_plans.plan_move_vip, "name", "node")
start = _plan_handler(service_plans.plan_start, "node")
stop = _plan_handler(service_plans.plan_stop, "node")


def read_certificates(session: Session, options: Namespace, paths: Iterable[str | None]) -> tuple[Certificate, ...]:
    """Read the expiry dates for the plan's warnings.

    With --yes the plan is not shown, so the warnings are printed here.
    """
    named = [path for path in paths if path]
    if not named:
        return ()
    certificates = run_query(
        session, _("Read certificates"), partial(session.require_manager(BALANCER).read_certificates, named)
    )
    if options.yes and options.json:  # Otherwise they are printed with the plan.
        for warning in expiry_warnings(certificates):
            print_stderr(join_sentences(warning.title, warning.text))
    return certificates


def restore(session: Session, options: Namespace) -> Exit:
    text = run_query(
        session,
        _("Read the previous configuration"),
        partial(session.require_manager(BALANCER).read_config_version, options.version),
    )
    title = _("Restore configuration {version}").format(version=options.version)
    return run_planner(session, options, plans.plan_deploy_config, text, title)


def add_server(session: Session, options: Namespace) -> Exit:
    spec = ServerSpec(options.server, options.address, options.weight, options.backup)
    return run_planner(session, options, plans.plan_add_server, options.name, spec)


def set_vip(session: Session, options: Namespace) -> Exit:
    def planner(state: BalancerState, name: str, cluster: str) -> Plan:
        known = {vip.name: vip.router_id for vip in state.virtual_ips}
        router_id = options.router_id or known.get(name, free_router_id(state))
        return vrrp_plans.plan_set_vip(
            state, VirtualIpSpec(name, options.address, router_id, tuple(options.nodes)), cluster
        )

    return run_planner(session, options, planner, options.name)


def create(session: Session, options: Namespace) -> Exit:
    def planner(state: BalancerState, cluster: str) -> Plan:
        spec = _apply_options(_initial_spec(options, session.profile, state), options)
        return plans.plan_create(state, spec, cluster, read_certificates(session, options, [options.certificate]))

    return run_planner(session, options, planner)


def change(session: Session, options: Namespace) -> Exit:
    def planner(state: BalancerState, name: str, cluster: str) -> Plan:
        plans.require_balancer(state, name)
        spec = _apply_options(read_spec(plans.require_common_config(state), name), options)
        return plans.plan_change(state, name, spec, cluster, read_certificates(session, options, [options.certificate]))

    return run_planner(session, options, planner, options.name)


def _initial_spec(options: Namespace, profile: Profile, state: BalancerState) -> BalancerSpec:
    """Return the initial spec of a new load balancer, and print the preset's limitations."""
    if not options.preset:
        return BalancerSpec(options.name, redispatch=True)
    address = (options.binds or [""])[0]
    host, colon, _port = address.rpartition(":")
    has_port = bool(colon) and not address.endswith("]")
    if not has_port:  # the preset picks a port that is free according to `state`
        options.binds = None
        host = address.strip("[]")
    spec, notes = preset(options.preset, profile, host, None if has_port else state)
    for line in notes:
        print_stderr(line)
    return replace(spec, name=options.name)


def _apply_options(spec: BalancerSpec, options: Namespace) -> BalancerSpec:
    """Return the spec with the command-line options applied."""
    specified = pick_by_json_names(
        options, "mode path frontend balance check expect certificate redirect sticky comment"
    )
    specified["sticky"] = "" if options.sticky == "no" else options.sticky
    specified["binds"] = options.binds and tuple(options.binds)
    specified["servers"] = options.servers and tuple(
        ServerSpec(*_split_pair(text, "server")) for text in options.servers
    )
    specified["timeouts"] = options.timeouts and tuple(_split_pair(text, "timeout") for text in options.timeouts)
    return replace(spec, **{name: value for name, value in specified.items() if value is not None})


def _split_pair(text: str, option: str) -> tuple[str, str]:
    name, equals, value = text.partition("=")
    if not (name and equals and value):
        hint = {"server": "--server node1=10.0.0.11:8080", "timeout": "--timeout client=30s"}[option]
        raise InvalidInput(_("“{text}” must have the form NAME=VALUE.").format(text=text), field=option, hint=hint)
    return name, value
