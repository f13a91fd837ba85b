"""The steps of Ceph's manual deployment. Those that an earlier run finished are left out."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from ipaddress import ip_address
from uuid import NAMESPACE_URL, uuid5

from nasclustergui.core.command import Command, LocalFile
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import replace_file_step, with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.manager_modules.steps import module_workaround_step
from nasclustergui.subsystems.ceph.safeguards.plans import admitted_consequence
from nasclustergui.subsystems.ceph.safeguards.port_filter import (
    EMPTY_FILTER,
    saved_filter,
    with_nodes,
    with_other_ports,
)
from nasclustergui.subsystems.ceph.safeguards.steps import crash_report_steps, port_filter_steps
from nasclustergui.subsystems.ceph.setup.model import (
    ADMIN_KEYRING,
    CONFIGURATION_FILE,
    CONFIGURATION_HEADER,
    MANAGER_COUNT,
    MONITOR_COUNT,
    CephSetupFacts,
    CephSetupNode,
)

_TIMEOUT = 300.0
_CONFIGURATION = """\
{header}
[global]
fsid = {fsid}
mon_initial_members = {names}
mon_host = {addresses}
auth_allow_insecure_global_id_reclaim = false
mgr_initial_modules = iostat
"""
_IPV6_CONFIGURATION = "ms_bind_ipv4 = false\nms_bind_ipv6 = true\n"


def ceph_setup_steps(profile: Profile, facts: CephSetupFacts, selected: Sequence[str]) -> LifecycleSteps:
    """Return the steps that create a cluster or, once it is in the profile, prepare further nodes for OSDs and clients.

    Raises InvalidInput.
    """
    nodes = sorted((node for node in facts.nodes if node.name in selected), key=lambda node: selected.index(node.name))
    _check_nodes(facts, nodes)
    configuration = _existing_configuration(profile, facts) or _new_configuration(nodes)
    monitors = [] if profile.ceph.nodes else _initial_monitors(configuration, nodes)
    new_nodes = [node for node in nodes if node.name not in profile.ceph.nodes or not node.configuration]
    managers = (
        step for node in monitors[:MANAGER_COUNT] if "mgr" not in node.running_daemons for step in _manager_steps(node)
    )
    crash_keys = (
        step for node in new_nodes if not node.safeguards.has_crash_key for step in crash_report_steps(node.name)
    )
    steps = (
        *_filter_steps(profile, facts, nodes),
        *_configuration_steps(facts, [node for node in nodes if not node.configuration], configuration),
        *_monitor_steps(monitors),
        *in_parallel(_("Start the services"), managers),
        *in_parallel(_("Connect to Ceph"), (_connection_step(node, monitors) for node in new_nodes)),
        *in_parallel(_("Configure Ceph"), crash_keys),
        # The profile is changed last, so that an interrupted setup can be run again.
        *(_profile_step(node.name) for node in new_nodes),
    )
    return LifecycleSteps(steps, tuple(_consequences(monitors)))


def planned_fsid(profile: Profile, facts: CephSetupFacts, selected: Sequence[str]) -> str:
    """Return the ID that the cluster has after `ceph_setup_steps`. Raises InvalidInput."""
    nodes = [node for name in selected for node in facts.nodes if node.name == name]
    return _setting(_existing_configuration(profile, facts) or _new_configuration(nodes), "fsid")


def _check_nodes(facts: CephSetupFacts, selected: Sequence[CephSetupNode]) -> None:
    for node in selected:
        if (node.configuration or node.has_daemon_data) and not node.has_app_generated_config:
            text = _("{node} already has the configuration or data of a Ceph cluster.").format(node=node.name)
            raise InvalidInput(text, hint=_("To manage that cluster, use Discover services."), field="nodes")
        if node.hostname == "localhost" or sum(other.hostname == node.hostname for other in facts.nodes) > 1:
            text = _("Ceph needs unique host names, but {node} is called “{hostname}”.")
            raise InvalidInput(text.format(node=node.name, hostname=node.hostname), field="nodes")


def _setting(configuration: str, name: str) -> str:
    match = re.search(rf"^{name}\s*=(.*)$", configuration, re.MULTILINE)
    return match[1].strip() if match else ""


def _existing_configuration(profile: Profile, facts: CephSetupFacts) -> str:
    configured = [node for node in facts.nodes if node.has_app_generated_config]
    if profile.ceph.nodes and not any(node.name in profile.ceph.nodes for node in configured):
        hint = _("Add nodes with the tool that set it up.")
        raise InvalidInput(_("This cluster's Ceph was set up with another tool."), hint=hint, field="service")
    if len({_setting(node.configuration, "fsid") for node in configured}) > 1:
        text = _("These nodes belong to different Ceph clusters: {nodes}.")
        raise InvalidInput(text.format(nodes=summarize_names(node.name for node in configured)), field="nodes")
    return configured[0].configuration if configured else ""


def _new_configuration(nodes: Sequence[CephSetupNode]) -> str:
    if len(nodes) < MONITOR_COUNT:
        raise InvalidInput(_("Ceph needs at least three nodes."), field="nodes")
    ip_versions = {ip_address(node.address).version for node in nodes}
    if len(ip_versions) > 1:
        raise InvalidInput(_("The nodes must all use IPv4 or all use IPv6."), field="nodes")
    is_ipv6 = ip_versions == {6}
    monitors = nodes[:MONITOR_COUNT]
    configuration = _CONFIGURATION.format(
        header=CONFIGURATION_HEADER,
        # Derived instead of random, so that a rebuilt plan equals the confirmed one.
        fsid=uuid5(NAMESPACE_URL, " ".join(node.boot_id for node in monitors)),
        names=" ".join(node.hostname for node in monitors),
        addresses=" ".join(monitor_addresses(node.address) for node in monitors),
    )
    return configuration + (_IPV6_CONFIGURATION if is_ipv6 else "")


def monitor_addresses(address: str) -> str:
    """Return the address vector of a monitor at this IP address."""
    host = f"[{address}]" if ":" in address else address
    return f"[v2:{host}:3300,v1:{host}:6789]"


def _initial_monitors(configuration: str, nodes: Sequence[CephSetupNode]) -> list[CephSetupNode]:
    names = _setting(configuration, "mon_initial_members").split()
    by_hostname = {node.hostname: node for node in nodes}
    if not by_hostname.keys() >= set(names):
        text = _("An earlier setup chose {nodes} as monitors. Select them to finish it.")
        raise InvalidInput(text.format(nodes=summarize_names(names)), field="nodes")
    return [by_hostname[name] for name in names]


def _filter_steps(profile: Profile, facts: CephSetupFacts, selected: Sequence[CephSetupNode]) -> tuple[Step, ...]:
    """Admit all nodes before a daemon starts. A running cluster gets its first filter only from `cluster upgrade`."""
    port_filter = saved_filter(node.safeguards for node in facts.nodes)
    if port_filter is None:
        if profile.ceph.nodes:
            return ()
        port_filter = with_other_ports(EMPTY_FILTER, (port for node in facts.nodes for port in node.other_ports))
    guarded = [node for node in facts.nodes if node in selected or node.has_app_generated_config]
    addresses = (address for node in facts.nodes for address in node.safeguards.source_addresses)
    port_filter = with_nodes(port_filter, addresses, ceph_addresses=(node.address for node in guarded))
    return port_filter_steps({node.name: node.safeguards for node in guarded}, port_filter)


def _configuration_steps(facts: CephSetupFacts, nodes: Sequence[CephSetupNode], configuration: str) -> Iterator[Step]:
    """In a new cluster, the first node generates the admin key. The others copy it."""
    if not nodes:
        return
    configured = [node for node in facts.nodes if node.has_app_generated_config]
    source = next((node for node in configured if node.has_admin_keyring), None)
    if source is None:
        if configured:
            text = _("{node} lacks this cluster's ceph.conf or admin keyring in /etc/ceph.")
            raise InvalidInput(text.format(node=configured[0].name), field="nodes")
        source = nodes[0]
        yield from _client_steps(source, configuration, keyring=None)
    keyring = LocalFile(ADMIN_KEYRING, sha256="", node=source.name)
    copies = (step for node in nodes if node != source for step in _client_steps(node, configuration, keyring))
    yield from in_parallel(_("Configure Ceph"), copies)


def _client_steps(node: CephSetupNode, configuration: str, keyring: LocalFile | None) -> Iterator[Step]:
    """Write ceph.conf last, because it marks the node as configured."""
    title = _("Write {path}")
    script = with_replace_file(load_compact_script("ceph", "new_keyring.sh", "write_admin_keyring.sh"))
    write_keyring = replace(shell(script, _key_origin(keyring), ADMIN_KEYRING), stdin_file=keyring)
    yield Step(title.format(path=ADMIN_KEYRING), node.name, write_keyring, driver="nodes")
    yield replace_file_step(
        node.name, title.format(path=CONFIGURATION_FILE), CONFIGURATION_FILE, configuration, mode="644"
    )


def _monitor_steps(monitors: Sequence[CephSetupNode]) -> Iterator[Step]:
    """The first monitor generates their common key, unless one has it from an earlier run."""
    stopped = [node for node in monitors if "mon" not in node.running_daemons]
    if not stopped:
        return
    source = next((node for node in monitors if node.has_monitor_keyring), monitors[0])
    if source in stopped:
        yield _monitor_step(source, keyring=None)
    keyring = LocalFile(f"/var/lib/ceph/mon/ceph-{source.hostname}/keyring", sha256="", node=source.name)
    yield from in_parallel(_("Configure Ceph"), (_monitor_step(node, keyring) for node in stopped if node != source))


def _monitor_step(node: CephSetupNode, keyring: LocalFile | None) -> Step:
    script = load_compact_script("ceph", "new_keyring.sh", "create_mon.sh", "start_daemon.sh")
    command = replace(shell(script, "mon", node.hostname, _key_origin(keyring), timeout=_TIMEOUT), stdin_file=keyring)
    return _start_step(node.name, _("Create and start the monitor"), command, f"ceph-mon@{node.hostname}")


def _manager_steps(node: CephSetupNode) -> Iterator[Step]:
    yield module_workaround_step(node.name)
    yield daemon_step(node.name, node.hostname, "mgr", _("Create and start the manager"))


def _key_origin(keyring: LocalFile | None) -> str:
    return "receive" if keyring else "generate"


def daemon_step(node: str, name: str, daemon: str, title: str) -> Step:
    script = load_compact_script("ceph", f"create_{daemon}.sh", "start_daemon.sh")
    return _start_step(node, title, shell(script, daemon, name, timeout=_TIMEOUT), f"ceph-{daemon}@{name}")


def _start_step(node: str, title: str, command: Command, unit: str) -> Step:
    return Step(
        title=title,
        node=node,
        command=command,
        driver="nodes",
        postconditions=(unit_is_active(unit), unit_is_enabled(unit)),
    )


def _connection_step(node: CephSetupNode, monitors: Sequence[CephSetupNode]) -> Step:
    command = Command(("ceph", "--connect-timeout=120", "fsid"), timeout=_TIMEOUT)
    step = Step(_("Connect to Ceph"), node=node.name, command=command, driver="nodes")
    if node in monitors:
        step = step.with_postconditions(monitor_is_in_quorum(node.name, node.hostname))
    if node in monitors[:1]:
        has_manager = shell("""ceph mgr stat | grep -q '"available": true'""")
        step = step.with_postconditions(command_succeeds(_("A manager is active"), has_manager, timeout=_TIMEOUT))
    return step


def monitor_is_in_quorum(node: str, name: str) -> Postcondition:
    in_quorum = shell("""ceph daemon "$1" mon_status | grep -Eq '"state": "(leader|peon)"'""", f"mon.{name}")
    return command_succeeds(_("The monitor on {node} is in the quorum").format(node=node), in_quorum, timeout=_TIMEOUT)


def _profile_step(node: str) -> Step:
    title = _("List {node} as a Ceph node in the profile").format(node=node)
    return profile_step(title, "ceph", "add", node)


def _consequences(monitors: Sequence[CephSetupNode]) -> Iterator[Consequence]:
    if unsynchronized := [node.name for node in monitors if not node.is_clock_synchronized]:
        text = _("No time synchronization was found on {nodes}.").format(nodes=summarize_names(unsynchronized))
        yield Consequence(Severity.WARN, _("The monitors' clocks must agree within 0.05 s"), text)
    if monitors:
        yield admitted_consequence(EMPTY_FILTER)
        names = [node.name for node in monitors]
        title = _("Monitors run on {monitors}, and managers on {managers}")
        yield Consequence(
            Severity.INFO,
            title.format(monitors=summarize_names(names), managers=summarize_names(names[:MANAGER_COUNT])),
        )
    yield Consequence(
        Severity.INFO,
        _("Each selected node gets Ceph's admin key"),
        _("The admin key is not stored on this workstation."),
    )
