"""Configuration drift of HAProxy and keepalived: files that differ between nodes, and runtime settings that differ from
the file.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.core.drift import Drift, most_common
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_count
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.balancer import proxies
from nasclustergui.subsystems.balancer.config_diff import diff_lines
from nasclustergui.subsystems.balancer.model import BalancerState, ServerStatus
from nasclustergui.subsystems.balancer.overridden_servers import overridden_servers, state_file_advice
from nasclustergui.subsystems.balancer.plans import plan_change, plan_copy_config, plan_weight
from nasclustergui.subsystems.balancer.vrrp import parse_instances
from nasclustergui.subsystems.balancer.vrrp_agreement import peer_config_mismatches
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip, read_vip_spec

VipIdentity = tuple[str, int]  # the addresses as written in keepalived.conf, and the router ID


def drifts(state: BalancerState, _manager: object, _cluster: Cluster, _job: Job) -> Iterator[Drift]:
    """Yield all drift. Files may legitimately differ while a configuration is pending confirmation.

    Enforcing a drift restores the desired value; adopting it makes the differing value the desired one.
    Raises NasError at the end if a node was not compared.
    """
    if state.configurable_hosts and not any(host.pending_config for host in state.hosts):
        yield from _file_drift(state)
        if not state.hosts_with_config_drift:
            yield from _weight_drift(state)
            yield from _server_address_drift(state)
    yield from _vip_drift(state)
    yield from _vrrp_setting_drift(state)
    if errors := {**state.vrrp_errors, **{host.node: host.error for host in state.hosts if host.error}}:
        raise NasError(join_sentences(*errors.values()))


def _file_drift(state: BalancerState) -> Iterator[Drift]:
    # The most common file is the desired one. On a tie, prefer one that HAProxy has loaded.
    desired = most_common(
        host.raw_config for host in sorted(state.configurable_hosts, key=lambda host: host.needs_reload)
    )
    source = next(host.node for host in state.configurable_hosts if host.raw_config == desired)
    for host in state.configurable_hosts:
        drift = Drift(
            f"balancer/file/{host.node}", "haproxy.cfg", host.node, _("same as on {node}").format(node=source)
        )
        drift = drift._replace(
            running_value=_("an older version of the file") if host.needs_reload else "",
            enforce_plan_factory=partial(plan_copy_config, state, source),
        )
        if host.raw_config != desired:
            signs = [line[0] for line in diff_lines(desired, host.raw_config, old_name="", new_name="")[2:]]
            n = max(signs.count("+"), signs.count("-"))  # a changed line appears with both signs
            summary = ngettext("{n} line differs", "{n} lines differ", n).format(n=format_count(n))
            reason = _("Clients are served differently depending on which HAProxy node they reach.")
            yield drift._replace(
                file_value=summary, explanation=reason, adopt_plan_factory=partial(plan_copy_config, state, host.node)
            )
        elif host.needs_reload:
            reason = _("The file was changed, but HAProxy was not reloaded.")
            yield drift._replace(desired_value=_("as in the file"), explanation=reason)


def _weight_drift(state: BalancerState) -> Iterator[Drift]:
    """Yield the server weights that were changed at runtime."""
    raw = state.configurable_hosts[0].raw_config
    reason = _("This is a runtime change and is lost at the next restart.")
    configured = {
        (proxy.name, member.name): member.weight for proxy in proxies.parse_balancers(raw) for member in proxy.servers
    }
    for balancer in state.balancers:
        for server in balancer.servers:
            weight = configured.get((balancer.name, server.name), server.weight)
            weight = 1 if weight is None else weight
            if server.status is ServerStatus.NOT_LOADED or server.weight in (None, weight):
                continue
            spec = proxies.read_spec(raw, balancer.name)
            servers = tuple(
                replace(other, weight=server.weight) if other.name == server.name else other for other in spec.servers
            )
            key = f"balancer/weight/{balancer.name}/{server.name}"
            subject = _("Weight of {server} in {balancer}")
            subject = subject.format(server=server.name, balancer=balancer.name)
            adopt = partial(plan_change, state, balancer.name, replace(spec, servers=servers))
            enforce = partial(plan_weight, state, balancer.name, server.name, weight)
            yield Drift(
                key=key,
                setting=subject,
                node=server.node,
                file_value=str(weight),
                running_value=str(server.weight),
                explanation=reason,
                severity=Severity.INFO,
                enforce_plan_factory=enforce,
                adopt_plan_factory=adopt,
            )


def _server_address_drift(state: BalancerState) -> Iterator[Drift]:
    if any(host.needs_reload for host in state.configurable_hosts):  # reported by `_file_drift`
        return
    for name, server in overridden_servers(state, state.configurable_hosts[0].raw_config):
        yield Drift(
            f"balancer/server-address/{name}",
            _("Address of {server}").format(server=name),
            server.node,
            file_value=server.address,
            running_value=server.resolved_address,
            explanation=join_sentences(
                _("The address was set at runtime, or was carried over from before a reload."), state_file_advice()
            ),
        )


def _vrrp_setting_drift(state: BalancerState) -> Iterator[Drift]:
    """Compare each router's configuration with that of the first running one.

    `_vip_drift` compares the addresses themselves.
    """
    for vip in state.virtual_ips:
        reference_node = next((router.node for router in vip.routers if router.state), "")
        for node, keywords in peer_config_mismatches(
            state, vip, reference_node, state.keepalived_configs.get(reference_node, b"")
        ):
            if others := [keyword for keyword in keywords if keyword != "virtual_ipaddress"]:
                yield Drift(
                    f"balancer/vrrp/{vip.name}/{node}",
                    _("Virtual IP {name}").format(name=vip.name),
                    node,
                    desired_value=_("same as on {node}").format(node=reference_node),
                    file_value=_("differs in: {keywords}").format(keywords=", ".join(others)),
                    explanation=_("The nodes ignore each other's VRRP advertisements, so both claim the virtual IP."),
                )


def _vip_drift(state: BalancerState) -> Iterator[Drift]:
    reason = _("The nodes ignore each other's VRRP advertisements, so both claim the virtual IP.")
    configured: dict[str, dict[str, VipIdentity]] = {}
    names = {
        (router.node, vip.instance_on(router.node)): vip.name for vip in state.virtual_ips for router in vip.routers
    }
    for node, text in state.keepalived_configs.items():
        for instance in parse_instances(text):
            if name := names.get((node, instance.name)):
                configured.setdefault(name, {})[node] = ", ".join(instance.addresses), instance.router_id
    for name, nodes in configured.items():
        desired = most_common(nodes.values())
        subject = _("Virtual IP {name}").format(name=name)
        for node, actual in nodes.items():
            if actual != desired:
                desired_text, actual_text = ("{} ({})".format(*vip) for vip in (desired, actual))
                drift = Drift(
                    key=f"balancer/address/{name}/{node}",
                    setting=subject,
                    node=node,
                    desired_value=desired_text,
                    file_value=actual_text,
                    explanation=reason,
                )
                yield drift._replace(
                    enforce_plan_factory=_vip_change_planner(state, name, desired),
                    adopt_plan_factory=_vip_change_planner(state, name, actual),
                )


def _vip_change_planner(state: BalancerState, name: str, identity: VipIdentity) -> partial[Plan]:
    address, router_id = identity
    return partial(plan_set_vip, state, replace(read_vip_spec(state, name), address=address, router_id=router_id))
