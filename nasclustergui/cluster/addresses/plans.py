"""The plans that change the addresses or the name of nodes. No I/O. See docs/design/addresses.md."""

from collections.abc import Iterator, Sequence
from itertools import chain

from nasclustergui.cluster.addresses.checks import ClientsReachAllBricks, HeartbeatArrives, NodeResponds
from nasclustergui.cluster.addresses.model import DRIVER, AddressFacts, RenameFacts
from nasclustergui.cluster.power.model import MAC_ADDRESSES_FILE
from nasclustergui.cluster.power.steps import all_resources
from nasclustergui.cluster.power.ups.checks import node_is_protected
from nasclustergui.cluster.rebuild.driver import NodeServesClients, NothingLeftOut
from nasclustergui.cluster.setup.steps.names import set_hostname_step
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.firewall.addresses import move_rules_steps
from nasclustergui.machines.firewall.nftables import RULES_FILE
from nasclustergui.machines.heartbeat import files as heartbeat
from nasclustergui.machines.references import NodeReferences, ServiceFiles, address_substitution, update_service_steps
from nasclustergui.machines.scripts import shell
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystem.addresses import AddressMove, ChangeSteps, NameChange

_HOSTS = "/etc/hosts"
_SYSTEM = ServiceFiles((_HOSTS, "/etc/fstab"))
_FIREWALL_FILES = (RULES_FILE, "/etc/ufw/user.rules", "/etc/firewalld/zones/*.old")
_HEARTBEAT = ServiceFiles((heartbeat.SETTINGS_PATH,), (heartbeat.UNIT, "nascluster-scaling", "nascluster-follow@*"))
_UPS_SERVER = ServiceFiles(("/etc/nut/upsd.conf",), ("nut-server",))
_UPS_MONITOR = ServiceFiles(("/etc/nut/upsmon.conf",), ("nut-monitor",))
_PROBE_TIMEOUT = 120.0


def plan_change_addresses(facts: AddressFacts) -> Plan:
    change = facts.change
    substitution = address_substitution(change.replacements)
    firewall_steps = (
        step
        for node, firewall in facts.firewalls.items()
        for step in move_rules_steps(node, firewall, change.replacements)
    )
    system = ChangeSteps(
        services=[_SYSTEM], steps=in_parallel(_("Update the firewalls"), firewall_steps), other_files=_FIREWALL_FILES
    )
    clients = ChangeSteps(services=[_HEARTBEAT, _UPS_SERVER, _UPS_MONITOR])
    parts = [system, *sorted(facts.parts, key=lambda part: part.stage), clients]
    steps = [
        *(_connect_step(move, lines, facts.known_hosts_file) for move, lines in facts.known_hosts.items()),
        *_subsystem_steps(parts, change.references, substitution),
        record_step(NodeEvent.MOVED, *chain.from_iterable(change.replacements.items())),
        *(
            profile_step(_("Replace {old} by {new} in the profile").format(old=old, new=new), "node-address", old, new)
            for old, new in change.replacements.items()
        ),
    ]
    heartbeat_nodes = [
        item.node for item in change.references if item.node in change.moved_nodes and heartbeat.UNIT in item.units
    ]
    conditions = list(_final_conditions(parts, change.moved_nodes, heartbeat_nodes))
    if facts.profile.gluster:
        expected = _("All GlusterFS clients and self-heal daemons are connected to all bricks")
        conditions.append(ClientsReachAllBricks().as_postcondition(expected, timeout=60.0, driver=DRIVER))
    conditions += map(node_is_protected, facts.ups_clients)
    return _plan(
        _("Change the address of {nodes}").format(nodes=", ".join(change.moved_nodes)),
        facts.profile,
        steps,
        consequences=[*_address_warnings(facts), *_consequences(parts, change.references)],
        undo_text=_("Give the machines their previous addresses, and make the opposite change."),
    ).with_postconditions(*conditions)


def plan_rename_node(facts: RenameFacts) -> Plan:
    change = facts.change
    names = {"old": change.old, "new": change.new}
    system = ChangeSteps(steps=list(_host_name_steps(change)), other_files=[_HOSTS, "/etc/hostname", "/etc/ssh/*.pub"])
    heartbeats = ChangeSteps(services=[_HEARTBEAT], name_substitution=change.substitution("^NODE_NAME=", "$"))
    wake_on_lan = ChangeSteps(
        services=[ServiceFiles((MAC_ADDRESSES_FILE,))], name_substitution=change.substitution(" ", "$")
    )
    parts = [system, *sorted(facts.parts, key=lambda part: part.stage), wake_on_lan, heartbeats]
    steps = [
        *_subsystem_steps(parts, change.references, substitution=""),
        record_step(NodeEvent.RENAMED, change.old, change.new),
        profile_step(_("Replace {old} by {new} in the profile").format(**names), "node-name", change.old, change.new),
    ]
    text = _("Bricks, etcd members, HAProxy servers, and earlier metrics and logs keep that name.")
    alias = Consequence(Severity.INFO, _("{old} stays in /etc/hosts, and must stay in DNS").format(**names), text)
    return _plan(
        _("Rename {old} to {new}").format(**names),
        facts.profile,
        steps,
        consequences=[alias, *_consequences(parts, change.references)],
        undo_text=_("Rename the node again."),
    ).with_postconditions(*_final_conditions(parts, [change.new], [change.new] if facts.is_registered else []))


def _plan(
    title: str, profile: Profile, steps: Sequence[Step], *, consequences: Sequence[Consequence], undo_text: str
) -> Plan:
    return Plan(
        title=title,
        cluster=profile.name,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=undo_text,
        locked_resources=all_resources(),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        icon="pencil",
    )


def _connect_step(move: AddressMove, lines: str, file: str) -> Step:
    """Return the first step. Its hidden input also prevents an exported script, which would use the old address."""
    names = {"node": move.node, "address": move.new}
    expected = _("{node} responds at {address} with its known host key").format(**names)
    return Step(
        _("Trust the host key of {node} at {address}").format(**names),
        node="",
        command=Command(("tee", "-a", file), needs_root=False, stdin=lines.encode()),
        driver=DRIVER,
        background_task="connect",
        driver_args=names,
        postconditions=(NodeResponds(move.node).as_postcondition(expected, timeout=60.0),),
    )


def _subsystem_steps(
    parts: Sequence[ChangeSteps], nodes: Sequence[NodeReferences], substitution: str
) -> Iterator[Step]:
    for part in parts:
        yield from part.preparation
    for part in parts:
        for service in part.services:
            for references in nodes:
                yield from update_service_steps(references, service, substitution or part.name_substitution)
        yield from part.steps


def _host_name_steps(change: NameChange) -> Iterator[Step]:
    edit = ("perl", "-e", load_script("addresses", "rename_in_hosts.pl"), change.old, change.new, _HOSTS)
    command = shell(with_replace_file('replace_file "$@"'), _HOSTS, *edit)
    is_edited = command_succeeds(_("The files have the new contents"), shell(f'"$@" | cmp - {_HOSTS}', *edit))
    for references in change.references:
        if references.files(_HOSTS):
            title = _("Update {files}").format(files=_HOSTS)
            yield Step(title, references.node, command, driver="nodes").with_postconditions(is_edited)
        label, dot, domain = references.hostname.partition(".")
        if references.node == change.old and label == change.old:
            yield set_hostname_step(change.old, change.new + dot + domain)


def _final_conditions(
    parts: Sequence[ChangeSteps], nodes: Sequence[str], heartbeat_nodes: Sequence[str]
) -> Iterator[Postcondition]:
    if left_out := [text for part in parts for text in part.left_out]:
        yield NothingLeftOut(join_sentences(*left_out)).as_postcondition(_("All services are changed"), driver=DRIVER)
    for node in heartbeat_nodes:
        expected = _("{node} sends heartbeats").format(node=node)
        yield HeartbeatArrives(node).as_postcondition(expected, timeout=60.0, driver=DRIVER)
    for node in nodes:
        expected = _("The probes of {node} succeed").format(node=node)
        yield NodeServesClients(node, node).as_postcondition(expected, timeout=_PROBE_TIMEOUT, driver=DRIVER)


def _consequences(parts: Sequence[ChangeSteps], nodes: Sequence[NodeReferences]) -> Iterator[Consequence]:
    handled: list[str] = []
    for part in parts:
        yield from (Consequence(Severity.CRITICAL, _("A service is left out"), text) for text in part.left_out)
        yield from part.consequences
        handled += [*part.other_files, *(pattern for service in part.services for pattern in service.files)]
    nodes_by_file: dict[str, list[str]] = {}
    for references in nodes:
        for file in sorted(set(references.old_files).difference(references.files(*handled))):
            nodes_by_file.setdefault(file, []).append(references.node)
    if nodes_by_file:
        text = "; ".join(f"{file} ({', '.join(names)})" for file, names in nodes_by_file.items())
        yield Consequence(Severity.WARN, _("Check these other files that have the old address or name"), text)
    text = _("Their status offers to update the profile, as long as they can still reach a node.")
    yield Consequence(Severity.INFO, _("DNS and the profiles of other administrators are not changed"), text)


def _address_warnings(facts: AddressFacts) -> Iterator[Consequence]:
    for node, firewall in facts.firewalls.items():
        if firewall.unsupported_reason:
            text = join_sentences(firewall.unsupported_reason, _("Allow the new addresses in it first."))
            yield Consequence(Severity.WARN, _("The firewall of {node} is left unchanged").format(node=node), text)
    for move in facts.change.moves:
        if any(move.new in references.leased_addresses for references in facts.change.references):
            title = _("{address} comes from DHCP").format(address=move.new)
            yield Consequence(Severity.WARN, title, _("Reserve it for this machine, so that it does not change again."))
