"""Hand a leaving node's monitor and manager to other nodes. Each successor runs before the old one stops. No I/O."""

import re
from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.ip_addresses import closest_address, is_ip_address
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.model import CephHost, DaemonKind, Monitor
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.rebuild.plans import monitor_store_step, new_manager_steps, start_daemon_step
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE, MANAGER_COUNT, MONITOR_COUNT
from nasclustergui.subsystems.ceph.setup.steps import monitor_addresses, monitor_is_in_quorum
from nasclustergui.subsystems.ceph.steps import ceph_step

_TIMEOUT = 300.0
_MONITOR_IS_GONE = 'map=$(ceph --connect-timeout=20 mon dump) && ! echo "$map" | grep " mon\\.$1$"'
_OTHER_MANAGER_IS_ACTIVE = r"""status=$(ceph --connect-timeout=20 mgr stat --format json-pretty) &&
echo "$status" | grep '"available": true' && ! echo "$status" | grep -F "\"$1\""
"""


def _short_name(host: CephHost) -> str:
    return host.hostname.partition(".")[0]


def monitor_steps(facts: CephRemovalFacts) -> LifecycleSteps:
    """Raises InvalidInput if fewer than three monitors would be in the quorum afterwards."""
    leaving = [monitor for monitor in facts.state.monitors if monitor.node == facts.node]
    staying = [monitor for monitor in facts.state.monitors if monitor.node != facts.node]
    if not leaving:
        return LifecycleSteps()
    if absent := [monitor.node or monitor.name for monitor in staying if not monitor.in_quorum]:
        text = _("Ceph's monitor on {nodes} is not in the quorum.").format(nodes=summarize_names(absent))
        raise InvalidInput(text, hint=_("Bring the missing members back online first."))
    steps: list[Step] = []
    consequences = []
    if len(staying) < MONITOR_COUNT:
        successor = _monitor_successor(facts, leaving[0])
        staying.append(successor)
        steps += _installation_steps(facts, successor.node)
        steps.append(monitor_store_step(successor.node, successor.name, monitor_addresses(successor.address)))
        start = start_daemon_step(successor.node, "mon", successor.name)
        steps.append(start.with_postconditions(monitor_is_in_quorum(successor.node, successor.name)))
        title = _("{node} takes over Ceph's monitor").format(node=successor.node)
        consequences.append(
            Consequence(Severity.INFO, title, _("Update mon_host on the clients outside this cluster."))
        )
    steps += _configuration_steps(facts, staying)
    for monitor in leaving:
        steps += _stop_steps(facts, f"ceph-mon@{monitor.name}")
        title = _("Remove the monitor {name}").format(name=monitor.name)
        is_gone = _("{name} no longer exists").format(name=f"mon.{monitor.name}")
        remove = ceph_step(facts.state, title, ("mon", "remove", monitor.name), risk=Risk.CAUTION)
        steps.append(remove.with_postconditions(command_succeeds(is_gone, shell(_MONITOR_IS_GONE, monitor.name))))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def _monitor_successor(facts: CephRemovalFacts, leaving: Monitor) -> Monitor:
    taken = {monitor.node for monitor in facts.state.monitors}
    for host in facts.candidates:
        addresses = list(filter(is_ip_address, host.safeguards.source_addresses))
        if host.node not in taken and addresses:
            return Monitor(_short_name(host), host.node, closest_address(addresses, leaving.address))
    text = _("No other node can take over Ceph's monitor from {node}.").format(node=facts.node)
    raise InvalidInput(text, hint=_("Add a node first."))


def _configuration_steps(facts: CephRemovalFacts, monitors: Sequence[Monitor]) -> Iterator[Step]:
    """The leaving node gets the list too, since it may hold a volume for a little longer."""
    settings = {
        "mon_initial_members": " ".join(monitor.name for monitor in monitors),
        "mon_host": " ".join(monitor_addresses(monitor.address) for monitor in monitors),
    }
    for node, old in facts.configurations.items():
        text = old
        for name, value in settings.items():
            text = re.sub(rf"^{name}\s*=.*$", f"{name} = {value}", text, flags=re.MULTILINE)
        if text != old:
            title = _("Name the new monitor in {file}").format(file=CONFIGURATION_FILE)
            yield replace_file_step(node, title, CONFIGURATION_FILE, text, old=old, show_content=False)


def manager_steps(facts: CephRemovalFacts, name: str) -> LifecycleSteps:
    """`name` is the leaving node's name in Ceph, which forgets a manager that has stopped."""
    managers = facts.state.daemons_of(DaemonKind.MANAGER)
    staying = {manager.node for manager in managers if manager.node != facts.node}
    steps: list[Step] = []
    consequences = []
    successor = next((host for host in facts.candidates if host.node not in staying), None)
    if len(staying) < MANAGER_COUNT and successor is not None:
        steps += _installation_steps(facts, successor.node)
        steps += new_manager_steps(successor.node, _short_name(successor))
        title = _("{node} takes over Ceph's manager").format(node=successor.node)
        consequences.append(Consequence(Severity.INFO, title))
    for manager in managers:
        if manager.node == facts.node:
            steps += _stop_steps(facts, f"ceph-mgr@{manager.name}")
            step = ceph_step(facts.state, _("Let another manager take over"), ("mgr", "fail", manager.name))
            is_replaced = shell(_OTHER_MANAGER_IS_ACTIVE, manager.name)
            steps.append(
                step.with_postconditions(command_succeeds(_("A manager is active"), is_replaced, timeout=_TIMEOUT))
            )
    title = _("Delete the key of the manager {name}").format(name=name)
    steps.append(ceph_step(facts.state, title, ("auth", "rm", f"mgr.{name}"), risk=Risk.CAUTION))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def _installation_steps(facts: CephRemovalFacts, node: str) -> Iterator[Step]:
    if packages := facts.missing_packages.get(node):
        yield install_step(node, packages)


def _stop_steps(facts: CephRemovalFacts, unit: str) -> Iterator[Step]:
    if facts.is_reachable:
        yield unit_step(facts.node, _("Stop {unit}").format(unit=unit), UnitVerb.DISABLE_NOW, unit)
