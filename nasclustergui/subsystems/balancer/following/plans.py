"""Plans that let a load balancer follow a service, or stop following it."""

import re
from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, unit_is_enabled
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat.model import HEARTBEAT_ETCD_ROLE
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import BACKEND_SYNC_AGENT
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.subsystems.balancer import plans, postconditions
from nasclustergui.subsystems.balancer.following import commands
from nasclustergui.subsystems.balancer.following.health import service_follower_problems
from nasclustergui.subsystems.balancer.following.model import (
    FollowerPrerequisites,
    FollowerStatus,
    ServiceFollowerSettings,
)
from nasclustergui.subsystems.balancer.following.server_template import added_server_options, runtime_add_refusal_reason
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode

_LOCKED_RESOURCES = ("balancer",)  # A follower depends on the configuration and changes the servers.
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.:-]{0,127}")


@rebuildable_from_fresh_state
def plan_follow_service(
    state: BalancerState,
    prerequisites: FollowerPrerequisites,
    balancer: str,
    service: str,
    store: StoreKind,
    cluster: str,
) -> Plan:
    plans.require_balancer(state, balancer)
    for field, name in (("balancer", balancer), ("service", service)):
        if not _NAME.fullmatch(name):
            raise InvalidInput(_("The name must have 1 to 128 letters, digits and the characters _ . : -"), field=field)
    settings = ServiceFollowerSettings(
        service=service,
        store=store,
        server_options=added_server_options(plans.require_common_config(state), balancer),
        cluster_store=state.cluster_store,
    )
    for host in state.hosts:
        _require_changeable(host)
    has_problem = any(problem.subject == balancer for problem in service_follower_problems(state))
    if state.service_follower_settings(balancer) == settings and not has_problem:
        raise AlreadyInEffect(_("{balancer} already follows {service}.").format(balancer=balancer, service=service))
    nodes = (host.node for host in state.hosts if host.node not in prerequisites.nodes_with_newer_agent)
    files = (program_step(BACKEND_SYNC_AGENT, node) for node in nodes)
    return Plan(
        title=_("Keep the servers of {balancer} in sync with service {service}").format(
            balancer=balancer, service=service
        ),
        cluster=cluster,
        steps=(
            *_prerequisite_steps(prerequisites, store),
            *in_parallel(_("Install the backend sync agent"), files),
            *(_start_step(host, balancer, settings) for host in state.hosts),
        ),
        consequences=tuple(_follow_consequences(state, balancer, service)),
        undo_text=_("Use “Stop following…”."),
        confirmation_name=balancer,
        locked_resources=_LOCKED_RESOURCES,
        estimated_seconds=10.0,
        icon=plans.ICON,
        rollback_on_failure=True,
    )


def copy_followers_steps(source: HaproxyNode, host: HaproxyNode) -> Iterator[Step]:
    """Yield the steps that give a host those of the source's followers that it lacks."""
    running = {each.balancer for each in host.service_followers if each.status is not FollowerStatus.STOPPED}
    missing = {
        follower.balancer: follower.settings
        for follower in source.service_followers
        if follower.settings and follower.balancer not in running
    }
    if missing:
        yield program_step(BACKEND_SYNC_AGENT, host.node)
    yield from (_start_step(host, balancer, settings) for balancer, settings in missing.items())


def _require_changeable(host: HaproxyNode) -> None:
    if not host.running:
        raise InvalidInput(host.error or _("HAProxy is not running on {node}.").format(node=host.node))
    if host.pending_config:
        text = _("Another configuration is still pending confirmation.")
        raise InvalidInput(text, hint=_("Confirm it or roll it back first."))
    plans.require_admin_socket(host)


def _prerequisite_steps(prerequisites: FollowerPrerequisites, store: StoreKind) -> Iterator[Step]:
    is_etcd = store is StoreKind.ETCD
    if nodes := prerequisites.nodes_without_etcd_login if is_etcd else prerequisites.nodes_without_consul_login:
        text = _("There are no credentials for {store} on {nodes}.").format(store=store.label, nodes=", ".join(nodes))
        raise InvalidInput(
            text, hint=_("Install the heartbeat service there first; the backend sync agent uses its credentials.")
        )
    for node in prerequisites.nodes_without_python:
        yield install_step(node, ["python3"])
    if is_etcd and prerequisites.uses_heartbeat_role:
        grant = (
            "etcdctl",
            "role",
            "grant-permission",
            "--prefix=true",
            HEARTBEAT_ETCD_ROLE,
            "read",
            "/cluster/services/",
        )
        yield Step(
            title=_("Let role {role} read the registered services").format(role=HEARTBEAT_ETCD_ROLE),
            node="",
            command=Command(grant, needs_root=False),
            driver="etcd",
            postconditions=(Postcondition(_("The role has the permission"), "role.has_permission"),),
        )


def _start_step(host: HaproxyNode, balancer: str, settings: ServiceFollowerSettings) -> Step:
    follower = host.service_follower(balancer)
    previous = follower.settings if follower else None
    has_new_options = previous is not None and previous.server_options != settings.server_options
    if previous is not None:
        undo = commands.start(balancer, previous, replace_added_servers=has_new_options)
        undone = unit_is_enabled(commands.unit_name(balancer))
    else:
        undo = commands.remove(balancer, restore_servers=True)
        undone = postconditions.follower_is_removed(host.node, balancer)
    return Step(
        title=_("Start the backend sync agent for {balancer}").format(balancer=balancer),
        node=host.node,
        command=commands.start(balancer, settings, replace_added_servers=has_new_options),
        driver="nodes",
        risk=Risk.CAUTION,
        undo_command=undo,
        postconditions=(
            unit_is_enabled(commands.unit_name(balancer)),
            postconditions.servers_match_service(host.node, balancer),
        ),
        undo_postconditions=(undone,),
    )


def _follow_consequences(state: BalancerState, balancer: str, service: str) -> Iterator[Consequence]:
    yield Consequence(
        Severity.WARN,
        _("Only healthy instances of {service} get clients").format(service=service),
        _("Servers with another address or port are marked as down. This continues while the application is closed."),
    )
    obstacles = (runtime_add_refusal_reason(host.raw_config, balancer, host.version) for host in state.hosts)
    if obstacle := next(filter(None, obstacles), ""):
        yield Consequence(
            Severity.WARN,
            _("Instances that are not in haproxy.cfg cannot be added at runtime"),
            join_sentences(obstacle, _("Add each instance to the load balancer yourself.")),
        )
        return
    yield Consequence(
        Severity.INFO,
        _("Instances that are not in haproxy.cfg are added at runtime"),
        _("Anyone who can register this service can receive its clients. A reload removes added servers briefly."),
    )


@rebuildable_from_fresh_state
def plan_unfollow_service(state: BalancerState, balancer: str, cluster: str) -> Plan:
    if unreadable := next((host for host in state.hosts if host.error), None):
        raise InvalidInput(unreadable.error)
    current = state.balancer(balancer)
    steps = tuple(
        Step(
            title=_("Remove the backend sync agent for {balancer}").format(balancer=balancer),
            node=host.node,
            command=commands.remove(balancer, restore_servers=host.running and current is not None),
            driver="nodes",
            risk=Risk.CAUTION,
            postconditions=(postconditions.follower_is_removed(host.node, balancer),),
        )
        for host in state.hosts
        if host.service_follower(balancer)
    )
    if not steps:
        plans.require_balancer(state, balancer)
        raise AlreadyInEffect(_("{balancer} follows no service.").format(balancer=balancer))
    added = [(current, server) for server in current.servers if server.is_discovered] if current else []
    restored = Consequence(Severity.INFO, _("Only the servers in haproxy.cfg get new clients"))
    return Plan(
        title=_("Stop syncing the servers of {balancer} with a service").format(balancer=balancer),
        cluster=cluster,
        steps=steps,
        consequences=(*plans.last_server_warnings(added), restored),
        undo_text=_("Let the load balancer follow the service again."),
        confirmation_name=balancer,
        locked_resources=_LOCKED_RESOURCES,
        estimated_seconds=3.0,
        icon=plans.ICON,
    )
