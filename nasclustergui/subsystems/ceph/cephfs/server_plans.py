"""Plans that add and remove metadata servers."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.firewall.steps import firewall_steps, firewall_warnings
from nasclustergui.machines.service_catalog import CEPH_DAEMON_PORTS
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.cephfs.checks import FileSystemHas, MetadataServerAbsent
from nasclustergui.subsystems.ceph.cephfs.health import joinable_advice
from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.cephfs.server_steps import metadata_server_name, metadata_server_steps
from nasclustergui.subsystems.ceph.key_steps import delete_key_step
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, DaemonKind, ServiceDaemon

SERVERS_RESOURCE = "ceph/cephfs"
TAKEOVER_TIMEOUT = 300.0


def unmanaged_reason(state: CephState) -> str:
    """Return why metadata servers cannot be added or removed, or ""."""
    return _("cephadm manages the metadata servers. Use “ceph orch apply mds”.") if state.uses_cephadm else ""


def _check_host(state: CephState, host: MetadataHost) -> None:
    if reason := unmanaged_reason(state):
        raise InvalidInput(reason, field="nodes")
    if host.fsid != state.fsid:
        text = _("{node} lacks this cluster's ceph.conf or admin keyring in /etc/ceph.").format(node=host.node)
        raise InvalidInput(text, hint=_("Add Ceph to the node first."), field="nodes")


def server_names(host: MetadataHost) -> tuple[str, ...]:
    """Return the names of the servers that the node has, or else the name for a new one."""
    return host.enabled_servers or host.servers[:1] or (metadata_server_name(host.hostname),)


def start_servers(state: CephState, hosts: Sequence[MetadataHost]) -> LifecycleSteps:
    """Return the steps that give each node a running metadata server. Those already done are left out."""
    running = {server.name: server for server in state.daemons_of(DaemonKind.METADATA_SERVER)}
    names = [name for host in hosts for name in server_names(host)]
    steps: list[Step] = []
    consequences: list[Consequence] = []
    for host in hosts:
        _check_host(state, host)
        ports = [replace(CEPH_DAEMON_PORTS, sources=host.client_sources)]
        steps += firewall_steps(host.node, host.firewall, ports)
        consequences += firewall_warnings(host.node, host.firewall, ports)
        for name in server_names(host):
            server = running.get(name)
            if names.count(name) > 1 or (server and server.node != host.node and name not in host.servers):
                raise NameTaken(_("Another host's metadata server is called {name}.").format(name=name), field="nodes")
            if server is None or server.status == "laggy" or name not in host.enabled_servers:
                steps += metadata_server_steps(host.node, name, is_installed=host.is_installed)
    return LifecycleSteps(in_parallel(_("Start the metadata servers"), steps), tuple(consequences))


@rebuildable_from_fresh_state
def plan_add_servers(state: CephState, hosts: tuple[MetadataHost, ...], cluster: str) -> Plan:
    if not hosts:
        raise InvalidInput(_("Select at least one node."), field="nodes")
    nodes = summarize_names(host.node for host in hosts)
    start = start_servers(state, hosts)
    if not start.steps:
        raise AlreadyInEffect(_("A metadata server already runs on {nodes}.").format(nodes=nodes), field="nodes")
    return Plan(
        title=_("Add a metadata server on {nodes}").format(nodes=nodes),
        cluster=cluster,
        steps=start.steps,
        consequences=start.consequences,
        undo_text=_("Remove the metadata server."),
        locked_resources=(SERVERS_RESOURCE, *(f"node/{host.node}/system" for host in hosts)),
        icon="plus",
    )


@rebuildable_from_fresh_state
def plan_remove_servers(state: CephState, host: MetadataHost, cluster: str) -> Plan:
    """Plan the removal of a node's metadata servers, also of stopped ones. Standbys must be able to take over."""
    _check_host(state, host)
    if not host.servers:
        raise NotFound(_("{node} has no metadata server.").format(node=host.node), field="nodes")
    servers = state.daemons_of(DaemonKind.METADATA_SERVER)
    serving = [server for server in servers if server.name in host.servers and not server.is_standby]
    standbys = [server for server in servers if server.name not in host.servers and server.is_standby]
    for server in serving:
        check_joinable(state, server.file_system_or_zone, field="nodes")
    remaining = _standbys_after_takeover(serving, standbys)
    consequences = []
    if serving:
        names = summarize_names(server.file_system_or_zone for server in serving)
        title = _("The clients of {names} wait until a standby has taken over").format(names=names)
        consequences.append(Consequence(Severity.WARN, title))
    if state.file_systems and not remaining:
        consequences.append(no_standby_warning())
    # Standbys go first, so that none of them takes over.
    names_in_order = sorted(host.servers, key=lambda name: any(server.name == name for server in serving))
    return Plan(
        title=_("Remove the metadata server from {node}").format(node=host.node),
        cluster=cluster,
        steps=tuple(step for name in names_in_order for step in _removal_steps(state, host.node, name, serving)),
        consequences=tuple(consequences),
        undo_text=_("Add the metadata server again. It stores no data on its node."),
        confirmation_name=host.node,
        locked_resources=(SERVERS_RESOURCE, f"node/{host.node}/system"),
        icon="trash-2",
    )


def check_joinable(state: CephState, name: str, *, field: str) -> None:
    """Raise InvalidInput if the file system accepts no standby for a rank."""
    file_system = state.file_system(name)
    if file_system and not file_system.is_joinable:
        text = _("CephFS {name} is marked as not joinable, so no standby can take over a rank.").format(name=name)
        raise InvalidInput(text, hint=joinable_advice(name), field=field)


def no_standby_warning() -> Consequence:
    text = _("If a metadata server fails or its node reboots, clients hang until it is back.")
    return Consequence(Severity.WARN, _("There will be no standby metadata server"), text)


def _standbys_after_takeover(serving: Sequence[ServiceDaemon], standbys: Sequence[ServiceDaemon]) -> int:
    """Return how many standbys are left. One in standby-replay can only take over the rank that it follows."""
    followed = {(standby.file_system_or_zone, standby.rank) for standby in standbys}
    unfollowed = [server for server in serving if (server.file_system_or_zone, server.rank) not in followed]
    if len(unfollowed) > sum(not standby.file_system_or_zone for standby in standbys):
        text = _("No standby could take over from {name}.").format(name=unfollowed[-1].full_name)
        raise InvalidInput(text, hint=_("Add a metadata server on another node first."), field="nodes")
    return len(standbys) - len(serving)


def _removal_steps(state: CephState, node: str, name: str, serving: Sequence[ServiceDaemon]) -> Iterator[Step]:
    """Delete the data directory last, because a second run finds the server by it."""
    entity = f"mds.{name}"
    file_system = next((server.file_system_or_zone for server in serving if server.name == name), "")
    title = _("Stop and disable {unit}").format(unit=entity)
    unit = f"ceph-mds@{name}"
    stop = unit_step(node, title, UnitVerb.DISABLE_NOW, unit)
    if file_system:
        handover = DaemonStop(unit, restarts=False, promises_takeover=True)
        stop = replace(stop, risk=Risk.CAUTION, driver=DRIVER, daemon_stop=handover)
    yield stop
    description = _("{name} no longer exists").format(name=entity)
    conditions = [MetadataServerAbsent(name).as_postcondition(description, timeout=TAKEOVER_TIMEOUT)]
    if file_system:
        conditions.append(is_available(file_system))
    yield delete_key_step(state, entity).with_postconditions(*conditions)
    directory = f"/var/lib/ceph/mds/ceph-{name}"
    is_gone = command_succeeds(
        _("{name} no longer exists").format(name=directory), Command(("test", "!", "-e", directory))
    )
    command = Command(("rm", "-rf", "--one-file-system", "--", directory))
    yield Step(_("Delete {path}").format(path=directory), node, command, driver="nodes", postconditions=(is_gone,))


def is_available(file_system: str) -> Postcondition:
    description = _("Each rank of {name} has an active metadata server").format(name=file_system)
    return FileSystemHas(file_system, {"is_available": "True"}).as_postcondition(description, timeout=TAKEOVER_TIMEOUT)
