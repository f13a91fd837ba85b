"""The states and weights that servers were given at runtime, which HAProxy loses when it restarts. No I/O."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.subsystems.balancer import commands, postconditions
from nasclustergui.subsystems.balancer.checks import ADMIN_STATES
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.model import DRIVER, AdminState, BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.proxies import configured_servers


def save_states_steps(state: BalancerState, node: str) -> tuple[Step, ...]:
    """Return the step that saves the runtime states on the node, if it runs HAProxy. Its undo restores them."""
    host = state.host(node)
    if host is None or not state.haproxy_runs_on(node) or host.lacks_admin_socket or not state.balancers:
        return ()
    restored = [postconditions.haproxy_state_is(node, running=True)]
    if taken_out := _servers_taken_out(state, host):
        restored.append(postconditions.server_states_are(node, taken_out))
    is_saved = Command(("test", "-s", commands.SAVED_STATES_FILE))
    step = Step(
        title=_("Save the states and weights of HAProxy's servers on {node}").format(node=node),
        node=node,
        command=commands.save_server_states(),
        driver=DRIVER,
        undo_command=commands.restore_server_states(),
        undo_title=_("Restore the states and weights of HAProxy's servers on {node}").format(node=node),
        postconditions=(command_succeeds(_("{path} exists").format(path=commands.SAVED_STATES_FILE), is_saved),),
        undo_postconditions=tuple(restored),
    )
    return (step,)


def lost_state_effects(state: BalancerState, host: HaproxyNode) -> Iterator[FailureEffect]:
    if taken_out := _servers_taken_out(state, host):
        title = _("After the reboot, HAProxy on {node} could send clients to {servers} again")
        yield FailureEffect(
            Harm.DEGRADED,
            title.format(node=host.node, servers=summarize_names(taken_out)),
            _("DRAIN and MAINT are lost when HAProxy restarts."),
            _("Use rolling maintenance, which restores them, or set them again afterwards."),
        )


def _servers_taken_out(state: BalancerState, host: HaproxyNode) -> dict[str, AdminState]:
    """Return the servers in DRAIN or MAINT by "BACKEND/SERVER", unless the file or a service puts them there."""
    enabled_in_file = {
        (section.name, server.name)
        for section in HaproxyConfig(host.raw_config).sections_of("listen", "backend")
        for server in configured_servers(section)
        if not server.is_disabled
    }
    return {
        f"{balancer.name}/{server.name}": ADMIN_STATES[server.status_on(host.node)]
        for balancer in state.balancers
        for server in balancer.servers
        if server.status_on(host.node) in ADMIN_STATES
        and (balancer.name, server.name) in enabled_in_file
        and not server.is_unresolved
    }
