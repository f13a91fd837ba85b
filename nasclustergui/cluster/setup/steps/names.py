"""Steps that set a machine's host name and make the names of all nodes resolvable on it."""

from collections.abc import Iterator, Mapping

from nasclustergui.cluster.membership.join.postconditions import names_resolve
from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart, SystemFacts
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.joining.prepare import add_hosts_command
from nasclustergui.machines.scripts import shell

# hostnamectl needs D-Bus, which a minimal installation lacks.
_SET_HOSTNAME = with_replace_file('replace_file /etc/hostname echo "$1" && hostname "$1"')
_REMOVE_LOOPBACK_NAME = with_replace_file(load_script("setup", "remove_loopback_name.sh"))
_IS_NOT_LOOPBACK = r'''! getent ahostsv4 "$1" | grep "^127\."'''


def hostname_steps(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[Step]:
    """Yield the steps for one machine. One that is already set up only learns the names of the new ones."""
    is_new = SetupPart.BASE in machine.pending_parts
    others = facts.machines if is_new else facts.machines_needing(SetupPart.BASE)
    addresses = {other.name: other.address for other in others}
    return name_steps(machine.name, machine.system, addresses, set_hostname=is_new)


def is_named(node: str, system: SystemFacts) -> bool:
    """Return whether the host name is the node's name, with or without a domain, now and after a reboot."""
    return all(node in (name, name.partition(".")[0]) for name in system.hostnames)


def name_steps(node: str, system: SystemFacts, addresses: Mapping[str, str], *, set_hostname: bool) -> Iterator[Step]:
    """Yield the steps that make each name resolve to its address on the node."""
    missing = {name: address for name, address in addresses.items() if (address, name) not in system.etc_hosts_entries}
    if missing:
        step = Step(_("Add the nodes to /etc/hosts"), node, add_hosts_command(missing), driver="nodes")
        yield step.with_postconditions(names_resolve(node, missing))
    loopback_names = {name for address, name in system.etc_hosts_entries if address.startswith("127.")}
    for name in sorted(loopback_names.intersection(addresses)):
        title = _("Remove {node} from the loopback addresses in /etc/hosts").format(node=name)
        expected = _("{node} does not resolve to a loopback address").format(node=name)
        step = Step(title, node, shell(_REMOVE_LOOPBACK_NAME, name), driver="nodes")
        yield step.with_postconditions(command_succeeds(expected, shell(_IS_NOT_LOOPBACK, name)))
    if set_hostname and not is_named(node, system):
        yield set_hostname_step(node, node)


def set_hostname_step(node: str, name: str) -> Step:
    step = Step(_("Set the host name to {node}").format(node=name), node, shell(_SET_HOSTNAME, name), driver="nodes")
    expected = _("The host name is {node}").format(node=name)
    return step.with_postconditions(command_succeeds(expected, Command(("uname", "-n")), expected_output=name))
