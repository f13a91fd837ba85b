"""HAProxy's addresses whose clients the packet filter sends elsewhere, as K3s does for its host ports."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.plan import Consequence
from nasclustergui.core.port_redirects import PortRedirect
from nasclustergui.subsystems.balancer.listeners import ANY_IPV4, Listener, canonical_ip, configured_listeners
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode, VirtualIp


def require_no_redirects(state: BalancerState, new_config: bytes) -> None:
    """Raise InvalidInput if the clients of a newly bound address would not reach HAProxy."""
    for host in state.configurable_hosts:
        for listener in _added_listeners(host, new_config):
            if redirect := _find_redirect(state, host.node, listener, state.port_redirects):
                hint = join_sentences(_("Choose another port, or free this one."), redirect.advice)
                raise InvalidInput(_describe_redirect(redirect), hint=hint, field="binds")


def unknown_redirects_warning(state: BalancerState, new_config: bytes) -> Iterator[Consequence]:
    if state.port_redirects_error and any(_added_listeners(host, new_config) for host in state.configurable_hosts):
        title = _("It is unknown whether another service redirects the new ports")
        yield Consequence(Severity.WARN, title, state.port_redirects_error)


def redirect_problems(state: BalancerState, redirects: Sequence[PortRedirect]) -> Iterator[Problem]:
    """Yield a problem for each frontend and node. Probes cannot find these, because something else answers them."""
    for host in state.configurable_hosts:
        by_frontend = {
            listener.owner: redirect
            for listener in configured_listeners(host.raw_config, host.variables)
            if (redirect := _find_redirect(state, host.node, listener, redirects))
        }
        for frontend, redirect in by_frontend.items():
            yield Problem(
                key=f"balancer/redirected/{frontend}/{host.node}",
                severity=Severity.CRITICAL,
                title=_("Clients of {frontend} do not reach HAProxy on {node}").format(
                    frontend=frontend, node=host.node
                ),
                text=_describe_redirect(redirect),
                advice=(_("Choose another port, or free this one."), redirect.advice),
                action=Action("terminal.open", host.node, _("Open terminal")),
                subject=frontend,
                urgency=Urgency.SERVICE_OUTAGE,
                hidden_by_outage_of=host.node,
            )


def takeover_effects(
    state: BalancerState, vip: VirtualIp, successor: HaproxyNode, redirects: Sequence[PortRedirect]
) -> Iterator[FailureEffect]:
    """Yield an outage for each frontend that clients would not reach once this node has the virtual IP."""
    title = _("{node} would take over virtual IP {ip}, but does not serve {frontends}")
    for listener in configured_listeners(successor.raw_config, successor.variables):
        for ip in filter(listener.covers, map(canonical_ip, vip.ips)):
            if redirect := _find_redirect(state, successor.node, replace(listener, host=ip), redirects):
                yield FailureEffect(
                    Harm.OUTAGE,
                    title.format(node=successor.node, ip=ip, frontends=listener.owner),
                    _describe_redirect(redirect),
                    redirect.advice,
                )


def _added_listeners(host: HaproxyNode, new_config: bytes) -> list[Listener]:
    before = set(configured_listeners(host.raw_config, host.variables))
    return [listener for listener in configured_listeners(new_config, host.variables) if listener not in before]


def _find_redirect(
    state: BalancerState, node: str, listener: Listener, redirects: Iterable[PortRedirect]
) -> PortRedirect | None:
    candidates = (redirect for redirect in redirects if redirect.node == node and redirect.port in listener.ports)
    return next((redirect for redirect in candidates if _shares_address(state, redirect, listener)), None)


def _shares_address(state: BalancerState, redirect: PortRedirect, listener: Listener) -> bool:
    if not redirect.address:
        return listener.overlaps(Listener(ANY_IPV4, listener.ports))
    address = canonical_ip(redirect.address)
    if not listener.is_wildcard:
        return listener.covers(address)
    # An address that only the other service has, such as one from MetalLB, takes no clients from a wildcard bind.
    interfaces = state.interface_addresses.get(redirect.node, {})
    groups = (*interfaces.values(), *(vip.addresses for vip in state.virtual_ips))
    own = {canonical_ip(item.partition("/")[0]) for group in groups for item in group}
    return listener.covers(address) and address in own - {"127.0.0.1", "::1"}


def _describe_redirect(redirect: PortRedirect) -> str:
    text = _("The packet filter of {node} redirects port {port} to {target}.")
    return text.format(node=redirect.node, port=redirect.port, target=redirect.target)
