"""Move the virtual IPs of a drained node to other nodes, and back, without losing requests. No I/O.

See "Virtual IPs" in docs/design/maintenance.md.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.balancer import postconditions, vrrp
from nasclustergui.subsystems.balancer.model import DRIVER, BalancerState, VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.raised_priorities import (
    find_raised_priorities,
    with_raised_priority,
    with_restored_priorities,
)
from nasclustergui.subsystems.balancer.vrrp_nodes import WriteMode, write_config_command
from nasclustergui.subsystems.balancer.vrrp_plans import write_config_step

MAX_PRIORITY = 254  # 255 is reserved for the owner of the address
_RESUME_TIMER = "nascluster-resume-keepalived"


class _Handover(NamedTuple):
    vip: VirtualIp
    holder: VrrpRouter
    successor: VrrpRouter


def hand_over_steps(state: BalancerState, node: str, drained_nodes: Collection[str] = ()) -> LifecycleSteps:
    """Return the steps that move all virtual IPs of the node, which then stays a standby. Their undo moves them back.

    Raise InvalidInput if one of them cannot be moved.
    """
    handovers = [
        _Handover(vip, router, _choose_successor(state, vip, drained_nodes))
        for vip in state.virtual_ips
        for router in vip.routers
        if router.node == node and router.holds_address
    ]
    if not handovers:
        return LifecycleSteps()
    steps = (_stop_step(node, handovers), *_raise_steps(state, handovers), _start_step(state, node, handovers))
    return LifecycleSteps(steps, tuple(map(_handover_consequence, handovers)))


def hand_back_steps(state: BalancerState, node: str) -> Iterator[Step]:
    """Yield the steps that restore the priorities that were raised for the node's drain."""
    for other, config in state.keepalived_configs.items():
        instances = {entry.instance for entry in find_raised_priorities(config) if entry.drained_node == node}
        vips = [vip for vip in state.virtual_ips if vip.instance_on(other) in instances]
        if not vips:
            continue
        restored = with_restored_priorities(config, node)
        step = write_config_step(other, new=restored, old=config, mode=WriteMode.UPDATE, address=vips[0].addresses[0])
        if returning := [vip for vip in vips if node in vip.standby_nodes]:
            step = replace(step, command=_hand_back_command(other, returning, new=restored, old=config))
        yield replace(step, title=_restore_title(other))


def _restore_title(node: str) -> str:
    return _("Restore the priority of {node} in keepalived").format(node=node)


def _choose_successor(state: BalancerState, vip: VirtualIp, drained_nodes: Collection[str]) -> VrrpRouter:
    """Return the standby that keepalived would elect. Raise InvalidInput if it should not get the virtual IP."""
    successor = vip.successor()
    if successor is None or not state.haproxy_runs_on(successor.node):
        raise InvalidInput(_("No other node is ready to take over {name}.").format(name=vip.name))
    if successor.node in drained_nodes or _has_handed_over(state, successor.node):
        text = _("{node} is next in line for {name}, but is drained.")
        raise InvalidInput(text.format(node=successor.node, name=vip.name))
    return successor


def _has_handed_over(state: BalancerState, node: str) -> bool:
    """Return whether a priority is raised for the node's drain. Without a cluster store, that is its only trace."""
    configs = state.keepalived_configs.values()
    return any(entry.drained_node == node for config in configs for entry in find_raised_priorities(config))


def _effective_priority(router: VrrpRouter) -> int:
    return router.priority or router.base_priority


def _stop_step(node: str, handovers: Sequence[_Handover]) -> Step:
    vips = [handover.vip for handover in handovers]
    script = load_compact_script("balancer", "holds_address.sh", "hold_connections.sh", "pause_keepalived.sh")
    has_moved = (postconditions.address_is_held(vip.ips, vip.standby_nodes) for vip in vips)
    return Step(
        title=_("Move {addresses} away from {node}").format(addresses=summarize_names(_all_ips(vips)), node=node),
        node=node,
        command=shell(script, _RESUME_TIMER, *_all_ips(vips)),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_command=_resume_command(),
        undo_title=_("Make sure that keepalived runs on {node}").format(node=node),
        postconditions=tuple(has_moved),
    )


def _raise_steps(state: BalancerState, handovers: Sequence[_Handover]) -> Iterator[Step]:
    """Yield the steps that keep the node from taking its virtual IPs back whenever its keepalived starts."""
    preempting = [handover for handover in handovers if not handover.holder.nopreempt]
    for successor in dict.fromkeys(handover.successor.node for handover in preempting):
        own = [handover for handover in preempting if handover.successor.node == successor]
        old = state.keepalived_configs[successor]
        new = _raised_config(old, own)
        if new == old:
            continue
        vips = [handover.vip for handover in own]
        step = write_config_step(successor, new=new, old=old, mode=WriteMode.UPDATE, address=vips[0].addresses[0])
        title = _("Raise the priority of {node} in keepalived").format(node=successor)
        undo_command = _hand_back_command(successor, vips, new=old, old=new)
        yield replace(step, title=title, undo_command=undo_command, undo_title=_restore_title(successor))


def _raised_config(config: bytes, handovers: Sequence[_Handover]) -> bytes:
    for vip, holder, successor in handovers:
        lead = max(_effective_priority(holder), holder.base_priority) - _effective_priority(successor)
        if lead < 0:
            continue
        if _effective_priority(successor) + lead >= MAX_PRIORITY:
            text = _("No node can get a higher priority for {name} than {node} has.")
            raise InvalidInput(text.format(name=vip.name, node=holder.node))
        priority = successor.base_priority + lead + 1
        config = with_raised_priority(config, vip.instance_on(successor.node), priority, holder.node)
    return config


def _start_step(state: BalancerState, node: str, handovers: Sequence[_Handover]) -> Step:
    vips = [handover.vip for handover in handovers]
    config = state.keepalived_configs[node]
    return Step(
        title=_("Make {node} a standby for {address}").format(node=node, address=summarize_names(_all_ips(vips))),
        node=node,
        command=_resume_command(),
        driver=DRIVER,
        postconditions=tuple(postconditions.keepalived_runs_config(node, config, vip.ips[0]) for vip in vips),
    )


def _resume_command() -> Command:
    return shell(load_compact_script("balancer", "resume_keepalived.sh"), _RESUME_TIMER)


def _hand_back_command(node: str, vips: Sequence[VirtualIp], new: bytes, old: bytes) -> Command:
    """Lower the node's priority. The preferred node takes over within four advertisement intervals."""
    blocks = (vrrp.instance_block(new, vip.instance_on(node)) for vip in vips)
    interval = max((block.number("advert_int", 1) for block in blocks if block is not None), default=1)
    addresses = " ".join(_all_ips(vips))
    return write_config_command(new, old, WriteMode.HAND_OVER, addresses, wait_seconds=4 * max(interval, 1))


def _all_ips(vips: Sequence[VirtualIp]) -> list[str]:
    return [ip for vip in vips for ip in vip.ips]


def _handover_consequence(handover: _Handover) -> Consequence:
    ips = summarize_names(handover.vip.ips)
    title = _("{node} takes over virtual IP {ip}").format(node=handover.successor.node, ip=ips)
    text = _("New connections wait a few seconds. Connections that stay open for more than a second are dropped.")
    return Consequence(Severity.INFO, title, text)
