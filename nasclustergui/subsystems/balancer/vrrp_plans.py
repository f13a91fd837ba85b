"""Pure functions that plan changes to virtual IPs.

Nodes whose files disagree about a virtual IP ignore each other and all claim it. A change therefore removes the
instance from the standby nodes first, then changes the holder, and finally adds the standby nodes again.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from ipaddress import IPv4Interface, IPv6Interface, ip_interface
from operator import attrgetter

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Consequence, FileChange, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.service_catalog import KEEPALIVED
from nasclustergui.subsystems.balancer import postconditions, vrrp, vrrp_nodes
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp import VrrpInstanceSpec
from nasclustergui.subsystems.balancer.vrrp_nodes import WriteMode

# A node takes over after a little more than three missed advertisements.
WAIT_SECONDS = {WriteMode.TAKE_ADDRESS: 10, WriteMode.STAND_BY: 4}
LOCKED_RESOURCES = (resource_path("balancer", "address"),)  # What these plans lock while they run: the virtual IPs.
# priorities of a new virtual IP: 200, 190, 180 …
TOP_PRIORITY = 200
PRIORITY_STEP = 10


@rebuildable_from_fresh_state
def plan_set_vip(state: BalancerState, spec: VirtualIpSpec, cluster: str) -> Plan:
    """Plan the creation or change of a virtual IP. Raise InvalidInput whose `field` names a field of the spec."""
    steps = tuple(_change_steps(state, spec))
    existing = _find_vip(state, spec.name)
    title = _("Change virtual IP {name}") if existing else _("Create virtual IP {name}")
    plan = _vip_plan(
        state,
        title.format(name=spec.name),
        cluster,
        steps,
        *_vip_consequences(spec),
        *_sync_group_warnings(state, existing),
    )
    plan = replace(plan, listening_services=(KEEPALIVED.listening_on(spec.nodes, peers=spec.nodes),))
    preferred_node = spec.nodes[0]
    holder = (
        preferred_node if state.haproxy_runs_on(preferred_node) and not _is_nopreempt(existing, preferred_node) else ""
    )
    nodes = dict.fromkeys([*spec.nodes, *(router.node for router in (existing.routers if existing else ()))])
    return plan.with_postconditions(
        postconditions.address_is_held(map(strip_prefix_length, _split_addresses(spec.address)), nodes, holder)
    )


def _is_nopreempt(vip: VirtualIp | None, node: str) -> bool:
    return vip is not None and any(router.nopreempt for router in vip.routers if router.node == node)


def _instance_name(vip: VirtualIp | None, spec: VirtualIpSpec, node: str) -> str:
    """Return the name of the virtual IP's `vrrp_instance` on the node."""
    return vip.instance_on(node) if vip else spec.name


def _sync_group_peers(state: BalancerState, vip: VirtualIp | None) -> list[VirtualIp]:
    """Return the other virtual IPs of the same sync group, which always move together."""
    if vip is None:
        return []
    grouped = {
        (router.node, name)
        for router in vip.routers
        for name in vrrp.sync_group(state.keepalived_configs[router.node], vip.instance_on(router.node))[1]
    }
    return [
        other
        for other in state.virtual_ips
        if any((router.node, other.instance_on(router.node)) in grouped for router in other.routers)
    ]


def _sync_group_warnings(state: BalancerState, vip: VirtualIp | None) -> Iterator[Consequence]:
    if grouped := _sync_group_peers(state, vip):
        title = _("Other virtual IPs move too: {addresses}").format(
            addresses=", ".join(ip for other_vip in grouped for ip in other_vip.ips)
        )
        yield Consequence(Severity.WARN, title, _("The virtual IPs are in the same VRRP sync group."))


def _reject_sync_group_member(state: BalancerState, vip: VirtualIp) -> None:
    for router in vip.routers:
        group, _others = vrrp.sync_group(state.keepalived_configs[router.node], vip.instance_on(router.node))
        if group:
            text = _("{name} is in sync group {group} on {node}.")
            hint = _("Remove it from that group in the keepalived configuration first.")
            raise InvalidInput(text.format(name=vip.name, group=group, node=router.node), hint=hint)


def _require_known_vips(state: BalancerState) -> None:
    """Require that all virtual IPs are known; otherwise an address or router ID could be assigned twice."""
    for node, reason in state.vrrp_errors.items():
        raise InvalidInput(_("The virtual IPs of {node} are unknown").format(node=node) + ".", hint=reason)


def _vip_consequences(spec: VirtualIpSpec) -> Iterator[Consequence]:
    preferred_node, *others = spec.nodes
    failover_text = _("If that node or its HAProxy fails, another node takes over within seconds: {nodes}.")
    failover_text = (
        failover_text.format(nodes=", ".join(others)) if others else _("If that node fails, no other node takes over.")
    )
    title = _("Clients reach {address} on {node}").format(address=spec.address, node=preferred_node)
    yield Consequence(Severity.INFO if others else Severity.WARN, title, failover_text)
    text = _("The network between them must allow VRRP (IP protocol 112). Otherwise the plan stops and rolls back.")
    yield Consequence(Severity.INFO, _("The nodes exchange VRRP advertisements"), text)
    text = _(
        "Without the kernel setting ip_nonlocal_bind, HAProxy does not start on a node that does not hold "
        "the virtual IP."
    )
    yield Consequence(Severity.INFO, _("Processes on these nodes may bind non-local addresses"), text)


@rebuildable_from_fresh_state
def plan_delete_vip(state: BalancerState, name: str, cluster: str) -> Plan:
    old = require_vip(state, name)
    _reject_sync_group_member(state, old)
    files = {
        router.node: state.keepalived_configs[router.node]
        for router in sorted(old.routers, key=attrgetter("holds_address"))
    }
    steps = (
        write_config_step(
            node,
            new=vrrp.remove_instance(file, old.instance_on(node)),
            old=file,
            mode=WriteMode.DROP_ADDRESS,
            address=old.addresses[0],
        )
        for node, file in files.items()
    )
    summary = _("Clients that use {address} no longer get a response").format(address=", ".join(old.addresses))
    title = _("Delete virtual IP {name}").format(name=name)
    plan = _vip_plan(state, title, cluster, steps, Consequence(Severity.WARN, summary))
    return plan.with_postconditions(postconditions.address_is_released(old.ips, files))


@rebuildable_from_fresh_state
def plan_move_vip(state: BalancerState, name: str, node: str, cluster: str) -> Plan:
    """Plan moving a virtual IP to another node, which becomes its preferred node."""
    old = require_vip(state, name)
    spec = read_vip_spec(state, name)
    router = next((router for router in old.routers if router.node == node), None)
    if router is None:
        raise NotFound(_("{node} is not assigned to {name}.").format(node=node, name=name))
    if router.holds_address:
        raise AlreadyInEffect(_("{node} already holds {name}.").format(node=node, name=name))
    if router.state != "backup" or not state.haproxy_runs_on(node):
        hint = _("Check whether keepalived and HAProxy are running on the other nodes.")
        raise InvalidInput(_("{node} is not ready to hold the virtual IP.").format(node=node), hint=hint)
    moving = [old, *_sync_group_peers(state, old)]
    if any(_is_nopreempt(vip, node) for vip in moving):
        hint = _("Remove “nopreempt” from its keepalived.conf.")
        raise InvalidInput(
            _("{node} takes over the virtual IP only if another node fails.").format(node=node), hint=hint
        )
    spec = replace(spec, nodes=(node, *(other for other in spec.nodes if other != node)))
    title = _("Move {name} to {node}").format(name=name, node=node)
    summary = _("Connections through {address} are dropped; clients reconnect").format(address=spec.address)
    try:
        steps = tuple(_change_steps(state, spec))
    except AlreadyInEffect:
        text = _("{node} is already the preferred node of {name}, but is not taking it over.").format(
            node=node, name=name
        )
        raise InvalidInput(text, hint=_("Check keepalived on {node}.").format(node=node)) from None
    plan = _vip_plan(
        state, title, cluster, steps, Consequence(Severity.WARN, summary), *_sync_group_warnings(state, old)
    )
    ips = [ip for vip in moving for ip in vip.ips]
    return plan.with_postconditions(postconditions.address_is_held(ips, spec.nodes, node))


def read_vip_spec(state: BalancerState, name: str) -> VirtualIpSpec:
    """Return the current spec of a virtual IP, as the starting point for a change."""
    old = require_vip(state, name)
    nodes = tuple(router.node for router in sorted(old.routers, key=lambda router: -router.base_priority))
    return VirtualIpSpec(name, ", ".join(old.addresses), old.router_id, nodes)


def _find_vip(state: BalancerState, name: str) -> VirtualIp | None:
    return next((vip for vip in state.virtual_ips if vip.name == name), None)


def require_vip(state: BalancerState, name: str) -> VirtualIp:
    if vip := _find_vip(state, name):
        return vip
    raise NotFound(_("There is no virtual IP “{name}”.").format(name=name))


def _vip_plan(
    state: BalancerState, title: str, cluster: str, steps: Iterable[Step], *consequences: Consequence
) -> Plan:
    text = _(
        "If the node has an older configuration of this virtual IP, it may claim the address when it is back online. "
        "Check the node then."
    )
    unavailable = (
        _("{node} is unavailable and is left unchanged").format(node=host.node) for host in state.hosts if host.error
    )
    consequences = (*(Consequence(Severity.WARN, summary, text) for summary in unavailable), *consequences)
    undo = _("Make the reverse change. Each node keeps its previous file as keepalived.conf.old.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        locked_resources=LOCKED_RESOURCES,
        icon="route",
        rollback_on_failure=True,
    )


# ---- Steps


def _change_steps(state: BalancerState, spec: VirtualIpSpec) -> Iterator[Step]:
    """Check the new files on all nodes, remove standby nodes if necessary, change the holder, then add the standby
    nodes.
    """
    old = _find_vip(state, spec.name)
    files = _new_configs(state, spec, old)
    current = dict(state.keepalived_configs)
    addresses = _split_addresses(spec.address)
    preferred_node = spec.nodes[0]
    changed_nodes = [node for node in files if files[node] != current[node]]
    if not changed_nodes:
        raise AlreadyInEffect(_("{name} already has these settings.").format(name=spec.name))
    new_address = "" if old and addresses[0] in old.addresses else addresses[0]  # a new address must not be in use yet
    for node in changed_nodes:
        check_command = vrrp_nodes.write_config_command(
            files[node], current[node], WriteMode.CHECK_ADDRESS_FREE if new_address else WriteMode.CHECK, new_address
        )
        yield Step(
            _("Check the new keepalived.conf on {node}").format(node=node), node, check_command, driver="balancer"
        )
    routers = sorted(old.routers, key=attrgetter("holds_address")) if old else []
    holder = next(
        (router.node for router in routers if router.holds_address and router.node in spec.nodes), preferred_node
    )
    identity_changes = old is not None and (addresses, spec.router_id) != (old.addresses, old.router_id)
    for node in (router.node for router in routers):
        if node not in spec.nodes or (identity_changes and node != holder):
            before = current[node]
            current[node] = vrrp.remove_instance(current[node], _instance_name(old, spec, node))
            yield write_config_step(
                node,
                new=current[node],
                old=before,
                mode=WriteMode.DROP_ADDRESS,
                address=old.addresses[0] if old else "",
            )
    for node in sorted(spec.nodes, key=lambda node: (node != holder, node == preferred_node)):
        joins = vrrp.instance_block(current[node], _instance_name(old, spec, node)) is None
        if node == holder:
            takes_address = joins or identity_changes
        else:  # Without HAProxy, a node's priority is too low to take over.
            takes_address = node == preferred_node and state.haproxy_runs_on(node) and not _is_nopreempt(old, node)
        if takes_address:
            mode = WriteMode.TAKE_ADDRESS
        elif joins:
            mode = WriteMode.STAND_BY
        else:
            mode = WriteMode.UPDATE
        if files[node] != current[node]:
            yield write_config_step(
                node,
                new=files[node],
                old=current[node],
                mode=mode,
                address=addresses[0],
            )


def write_config_step(node: str, new: bytes, old: bytes, mode: WriteMode, address: str) -> Step:
    title = {
        WriteMode.TAKE_ADDRESS: _("Activate {address} on {node}"),
        WriteMode.STAND_BY: _("Make {node} a standby for {address}"),
        WriteMode.DROP_ADDRESS: _("Remove {address} from {node}"),
        WriteMode.UPDATE: _("Update the keepalived configuration on {node}"),
    }[mode].format(node=node, address=strip_prefix_length(address))
    command = vrrp_nodes.write_config_command(new, old, mode, address, wait_seconds=WAIT_SECONDS.get(mode, 2))
    undo = vrrp_nodes.write_config_command(old, new, mode=WriteMode.UPDATE)
    shown = {} if b"auth_pass" in new else SHOW_STDIN  # The plan shows the file unless it contains a password.
    step = Step(
        title=title,
        node=node,
        command=command,
        driver="balancer",
        risk=Risk.CAUTION,
        undo_text=_("Undo: restore the previous file"),
        undo_command=undo,
        driver_args=shown,
        file_change=FileChange("keepalived.conf", old=old, new=new),
    )
    return step.with_postconditions(
        postconditions.keepalived_runs_config(node, new, strip_prefix_length(address)),
        after_undo=[postconditions.keepalived_runs_config(node, old, strip_prefix_length(address))],
    )


# ---- Configuration files


def _new_configs(state: BalancerState, spec: VirtualIpSpec, old: VirtualIp | None) -> Mapping[str, bytes]:
    """Return the new keepalived.conf of each node that is or was assigned to the virtual IP."""
    _validate_spec(state, spec)
    existing = (
        vrrp.instance_block(state.keepalived_configs[old.routers[0].node], old.instance_on(old.routers[0].node))
        if old
        else None
    )
    names = {node: _instance_name(old, spec, node) for node in state.keepalived_configs}
    shared = _shared_instance_spec(spec, existing)
    links = {node: _choose_interface(state, node, spec, names[node]) for node in spec.nodes}
    files = {router.node: state.keepalived_configs[router.node] for router in old.routers} if old else {}
    if old and (
        files.keys() != set(spec.nodes) or (shared.addresses, shared.router_id) != (old.addresses, old.router_id)
    ):
        _reject_sync_group_member(state, old)
    for node in files.keys() - set(spec.nodes):
        files[node] = vrrp.remove_instance(files[node], names[node])
    for node, priority in zip(spec.nodes, _priorities(old, len(spec.nodes)), strict=True):
        if node not in files and vrrp.instance_block(state.keepalived_configs[node], names[node]):
            text = _("{node} already has another instance named {name}.").format(node=node, name=names[node])
            raise NameTaken(text, field="name")
        interface, source_ip = links[node]
        peers = (
            ()
            if existing and not existing.child("unicast_peer")
            else tuple(links[peer][1] for peer in spec.nodes if peer != node)
        )
        instance_spec = replace(
            shared,
            name=names[node],
            interface=interface,
            priority=priority,
            unicast_source_ip=source_ip,
            unicast_peers=peers,
        )
        files[node] = vrrp.write_instance(state.keepalived_configs[node], instance_spec)
    for other_vip in _sync_group_peers(state, old):
        if {router.node for router in other_vip.routers} != set(spec.nodes):
            _reject_sync_group_member(state, other_vip)
        for node, priority in zip(spec.nodes, _priorities(other_vip, len(spec.nodes)), strict=True):
            files[node] = vrrp.with_priority(files[node], other_vip.instance_on(node), priority)
    return files


def _shared_instance_spec(spec: VirtualIpSpec, existing: vrrp.KeepalivedBlock | None) -> VrrpInstanceSpec:
    """Return the settings that all nodes share. `existing` is the instance's current block on one of them."""
    instance_spec = VrrpInstanceSpec(spec.name, _split_addresses(spec.address), spec.router_id)
    if existing is None:
        return instance_spec
    authentication = existing.child("authentication")
    version = existing.value("version", "2")
    advert = existing.value("advert_int", "1")
    return replace(
        instance_spec,
        version=version,
        advert_interval=advert,
        password=authentication.value("auth_pass") if authentication else "",
    )


def _priorities(old: VirtualIp | None, count: int) -> list[int]:
    """Return the priorities, highest first.

    Existing ones are reused, as the track scripts are tuned to them, and extended in equal steps.
    """
    priorities = sorted({router.base_priority for router in old.routers}, reverse=True) if old else []
    priorities = priorities or [TOP_PRIORITY]
    gap = priorities[0] - priorities[1] if len(priorities) > 1 else PRIORITY_STEP
    priorities += [priorities[-1] - gap * n for n in range(1, count)]
    return priorities[:count] if priorities[count - 1] > 0 else [TOP_PRIORITY - PRIORITY_STEP * n for n in range(count)]


def _split_addresses(addresses: str) -> tuple[str, ...]:
    return tuple(addresses.replace(",", " ").split())


def _choose_interface(state: BalancerState, node: str, spec: VirtualIpSpec, instance: str) -> tuple[str, str]:
    """Return the interface for the virtual IP and the node's own unicast address.

    If several interfaces are in its network, the one from the spec wins. An address outside all of the node's networks
    stays on its configured interface.
    """
    new_address = ip_interface(_split_addresses(spec.address)[0])
    existing = vrrp.instance_block(state.keepalived_configs[node], instance)
    configured = [entry.words[0] for entry in existing.entries("virtual_ipaddress")] if existing else []
    configured_interface = (
        existing.value("interface") if existing and _split_addresses(spec.address)[0] in configured else ""
    )
    links = sorted(
        static_addresses(state, node),
        key=lambda link: link[0] != (spec.interface_by_node.get(node) or configured_interface),
    )
    for name, ip in links:
        if ip.network.num_addresses > 2 and new_address.ip in (ip.network[0], ip.network[-1]):
            text = _("{address} is a network or broadcast address: choose another one.")
            raise InvalidInput(text.format(address=new_address.ip), field="address")
        if ip.version == new_address.version and (new_address.ip in ip.network or name == configured_interface):
            return name, (existing.value("unicast_src_ip") if existing else "") or str(ip.ip)
    text = _("{node} has no interface in the network of {address}.").format(node=node, address=spec.address)
    raise InvalidInput(text, field="address", hint=_("Choose an unused address in the nodes' network."))


def static_addresses(state: BalancerState, node: str) -> Iterator[tuple[str, IPv4Interface | IPv6Interface]]:
    """Yield a node's interfaces and addresses, without virtual IPs."""
    virtual = {strip_prefix_length(entry) for vip in state.virtual_ips for entry in vip.addresses}
    for name, addresses in state.interface_addresses[node].items():
        yield from ((name, ip_interface(entry)) for entry in addresses if strip_prefix_length(entry) not in virtual)


def strip_prefix_length(address: str) -> str:
    return address.partition("/")[0]


def _validate_spec(state: BalancerState, spec: VirtualIpSpec) -> None:
    """Validate the spec. Raise InvalidInput if it cannot work, and NameTaken if its address or router ID is in use."""
    _require_known_vips(state)
    if not re.fullmatch(r"[\w.-]+", spec.name):
        raise InvalidInput(_("The name may contain letters, digits, “.”, “_” and “-”."), field="name")
    if not spec.nodes:
        raise InvalidInput(_("Select the nodes that may hold the virtual IP."), field="nodes")
    if unavailable := [node for node in spec.nodes if node not in state.interface_addresses]:
        raise InvalidInput(_("{node} is currently unavailable.").format(node=unavailable[0]), field="nodes")
    try:
        addresses = [str(ip_interface(entry).ip) for entry in _split_addresses(spec.address)]
    except ValueError:
        addresses = []
    if not addresses:
        raise InvalidInput(_("Enter an address such as 10.0.0.100/24."), field="address")
    others = [vip for vip in state.virtual_ips if vip.name != spec.name]
    used_addresses = {
        str(ip.ip): node for node in state.interface_addresses for _name, ip in static_addresses(state, node)
    }
    used_addresses |= {strip_prefix_length(entry): vip.name for vip in others for entry in vip.addresses}
    if duplicate := next((ip for ip in addresses if ip in used_addresses), None):
        text = _("{address} is already used by {owner}.").format(owner=used_addresses[duplicate], address=duplicate)
        raise NameTaken(text, field="address")
    if conflicting := next((vip for vip in others if vip.router_id == spec.router_id), None):
        text = _("Router ID {number} is already used by {name}: choose another one.")
        raise NameTaken(text.format(name=conflicting.name, number=spec.router_id), field="router_id")
