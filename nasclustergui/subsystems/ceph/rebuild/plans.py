"""The steps that restore a node's Ceph daemons, and start the OSDs on its disks. No disk is formatted."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import CEPH, ServiceNodes
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator, require_address
from nasclustergui.subsystems.ceph.manager_modules.steps import module_workaround_step
from nasclustergui.subsystems.ceph.model import DRIVER, DaemonKind
from nasclustergui.subsystems.ceph.osds.checks import OsdStarted
from nasclustergui.subsystems.ceph.osds.plans import OSD_START_TIMEOUT
from nasclustergui.subsystems.ceph.rebuild.configuration import configuration_steps, short_hostname
from nasclustergui.subsystems.ceph.rebuild.model import CephRebuildFacts, NodeDaemons, OsdDisk, OsdDiskKind, usable_disk
from nasclustergui.subsystems.ceph.rebuild.services import service_steps
from nasclustergui.subsystems.ceph.safeguards.port_filter import (
    cluster_filter,
    daemon_addresses,
    guarded_hosts,
    with_nodes,
)
from nasclustergui.subsystems.ceph.safeguards.steps import port_filter_steps
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE
from nasclustergui.subsystems.ceph.setup.steps import daemon_step, monitor_addresses, monitor_is_in_quorum
from nasclustergui.subsystems.ceph.steps import ceph_step

_TIMEOUT = 300.0
_OSD_IS_ACTIVE = """ceph daemon "$1" status | grep -q '"state": "active"'"""
_MANAGER_IS_LISTED = """ceph --connect-timeout=20 mgr dump | grep -qF "name\\": \\"$1\\"" """


def ceph_rebuild_steps(facts: CephRebuildFacts, target: RebuildTarget) -> RebuildSteps:
    """Raises InvalidInput for the disks or the configuration of another cluster."""
    is_admin_node = target.former.name in facts.state.profile.nodes
    has_daemons = {facts.former, facts.current} != {NodeDaemons()} or bool(facts.monitor_stores)
    if not (is_admin_node or has_daemons):
        return RebuildSteps()
    if tool := _orchestrator(facts):
        if _runs_all_daemons(facts, target):
            return RebuildSteps()
        return left_to_administrator(DRIVER, _("{tool} manages the daemons of this cluster.").format(tool=tool))
    _refuse_foreign_disks(facts, target)
    control_steps = (*_monitor_steps(facts, target), *_manager_steps(facts, target))
    osd_steps = tuple(_osd_steps(facts, target))
    services = service_steps(facts, target)
    needs_admin_key = is_admin_node or bool(control_steps or services.steps)
    file_steps = configuration_steps(facts, target, needs_admin_key=needs_admin_key)
    steps = (*_filter_steps(facts, target), *file_steps, *control_steps, *osd_steps, *services.steps)
    servers = {osd.node for osd in facts.state.osds} | {monitor.node for monitor in facts.state.monitors}
    servers |= {daemon.node for daemon in facts.state.daemons}
    nodes = [name for name in target.survivor_names if name in servers]
    if has_daemons:
        nodes.append(target.machine.name)
    service = replace(CEPH, has_port_filter=cluster_filter(facts.state) is not None)
    return RebuildSteps(
        stage=RebuildStage.STORAGE,
        packages=(*_daemon_packages(facts), *services.packages) if has_daemons else ("ceph-common",),
        services=(ServiceNodes(service, tuple(nodes)), *services.services),
        steps=steps,
        consequences=(*_consequences(facts, target), *services.consequences) if steps else (),
        left_out=(*_left_out(facts, target), *services.left_out),
    )


def _filter_steps(facts: CephRebuildFacts, target: RebuildTarget) -> tuple[Step, ...]:
    """Admit the machine, and guard it before its daemons start. The closing steps remove a former address."""
    state = facts.state
    port_filter = cluster_filter(state)
    if port_filter is None:
        return ()
    machine = [host for host in state.hosts if host.node == target.machine.name]
    addresses = (address for host in machine for address in host.safeguards.source_addresses)
    port_filter = with_nodes(port_filter, (*target.machine.addresses, *addresses), daemon_addresses(state))
    nodes = {host.node: host.safeguards for host in (*guarded_hosts(state.hosts), *machine)}
    return port_filter_steps(nodes, port_filter)


def _runs_all_daemons(facts: CephRebuildFacts, target: RebuildTarget) -> bool:
    """An orchestrator gives new names to the metadata servers and gateways that it deploys again."""
    former = facts.former
    daemons = (daemon for daemon in facts.state.daemons if daemon.status != "laggy")
    kinds = {daemon.kind for daemon in daemons if daemon.node == target.machine.name}
    return (
        all(osd.is_up for osd in facts.osds)
        and all(monitor.in_quorum for monitor in former.monitors)
        and (not former.metadata_servers or DaemonKind.METADATA_SERVER in kinds)
        and (not former.other_gateways or DaemonKind.GATEWAY in kinds)
    )


def _orchestrator(facts: CephRebuildFacts) -> str:
    state = facts.state
    configuration = facts.files[state.admin_node].get(CONFIGURATION_FILE)
    if state.uses_cephadm or "cephadm" in state.profile.command:
        return "cephadm"
    if "microceph" in state.profile.command:
        return "MicroCeph"
    if "kubectl" in state.profile.command:
        return "Rook"
    return "Proxmox VE" if configuration and "/etc/pve/" in configuration.text else ""


def _daemon_packages(facts: CephRebuildFacts) -> tuple[str, ...]:
    packages = list(CEPH.packages)
    if facts.has_volume_package:
        packages.append("ceph-volume")
    if any(disk.kind is OsdDiskKind.LVM for disk in facts.disks):
        packages.append("lvm2")
    return tuple(packages)


def _refuse_foreign_disks(facts: CephRebuildFacts, target: RebuildTarget) -> None:
    paths = sorted({disk.path for disk in facts.disks if disk.kind is OsdDiskKind.FOREIGN})
    if paths and facts.stopped_osds:
        raise foreign_disks_error(target.machine.name, paths)


def foreign_disks_error(node: str, paths: Iterable[str]) -> InvalidInput:
    text = _("These disks of {node} hold OSDs of another Ceph cluster: {disks}.")
    hint = _("Check that the right disks were put in, and take these out.")
    return InvalidInput(text.format(node=node, disks=", ".join(paths)), hint=hint)


def _monitor_steps(facts: CephRebuildFacts, target: RebuildTarget) -> Iterator[Step]:
    """A new store is created before the lost monitor is removed, because it tells a later run what is left to do."""
    node = target.machine.name
    monitors = facts.current.monitors
    replaced = facts.former.monitors if target.is_replacement else ()
    new_name = short_hostname(target)
    new_addresses = ""
    for monitor in monitors:
        require_address(target, monitor.address, "Ceph")
    names = [
        monitor.name
        for monitor in monitors
        if not (monitor.in_quorum and f"ceph-mon@{monitor.name}" in facts.active_units)
    ]
    if not monitors and replaced:
        new_addresses = monitor_addresses(target.closest_address(replaced[0].address))
        names = [new_name]
    elif not monitors and target.is_replacement and new_name in facts.monitor_stores:
        names = [new_name]
    for name in names:
        if name not in facts.monitor_stores:
            yield monitor_store_step(node, name, new_addresses)
    for monitor in replaced:
        title = _("Remove the monitor {name}").format(name=monitor.name)
        yield ceph_step(facts.state, title, ("mon", "remove", monitor.name), risk=Risk.CAUTION)
    for name in names:
        yield start_daemon_step(node, "mon", name).with_postconditions(monitor_is_in_quorum(node, name))


def monitor_store_step(node: str, name: str, new_addresses: str) -> Step:
    """`new_addresses` is the address vector of a monitor that is not in the monitor map yet, or ""."""
    create = shell(load_compact_script("ceph", "join_mon.sh"), name, new_addresses, timeout=_TIMEOUT)
    return Step(_("Create the data directory of the monitor"), node, create, driver="nodes")


def new_manager_steps(node: str, name: str) -> Iterator[Step]:
    yield module_workaround_step(node)
    step = daemon_step(node, name, "mgr", _("Create and start the manager"))
    expected = _("Ceph lists the manager {name}").format(name=name)
    yield step.with_postconditions(command_succeeds(expected, shell(_MANAGER_IS_LISTED, name), timeout=_TIMEOUT))


def start_daemon_step(node: str, kind: str, name: str) -> Step:
    unit = f"ceph-{kind}@{name}"
    start = shell(load_compact_script("ceph", "start_daemon.sh"), kind, name, timeout=_TIMEOUT)
    step = Step(_("Start and enable {unit}").format(unit=unit), node, start, driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(unit_is_enabled(unit))


def _manager_steps(facts: CephRebuildFacts, target: RebuildTarget) -> Iterator[Step]:
    replaced = [name for name in facts.former.managers if name not in facts.current.managers]
    for name in facts.current.managers or ([short_hostname(target)] if replaced else []):
        if f"ceph-mgr@{name}" not in facts.active_units:
            yield from new_manager_steps(target.machine.name, name)
    for name in replaced:
        title = _("Delete the key of the manager {name}").format(name=name)
        yield ceph_step(facts.state, title, ("auth", "rm", f"mgr.{name}"), risk=Risk.CAUTION)


def _osd_steps(facts: CephRebuildFacts, target: RebuildTarget) -> Iterator[Step]:
    node = target.machine.name
    disks = {osd: disk for osd in facts.stopped_osds if (disk := usable_disk(facts.disks, osd.uuid))}
    if disks:
        yield from _bucket_steps(facts, short_hostname(target))
    for osd, disk in disks.items():
        for listener in (*osd.listeners, *osd.cluster_listeners):
            require_address(target, listener.host, "Ceph")
        yield activate_osd_step(node, osd.id, disk, facts.osd_keys[osd.id])


def activate_osd_step(node: str, osd_id: int, disk: OsdDisk, key: Secret) -> Step:
    name = f"osd.{osd_id}"
    script = load_compact_script("ceph", "raw_osd.sh", "activate_osd.sh")
    command = shell(script, str(osd_id), disk.osd_uuid, disk.raw_path, timeout=_TIMEOUT, secret=key)
    title = _("Activate {osd} on {disk}").format(osd=name, disk=disk.path)
    expected = _("{osd} is up").format(osd=name)
    return Step(title, node, command, driver=DRIVER, risk=Risk.CAUTION).with_postconditions(
        OsdStarted(osd_id, node).as_postcondition(expected, timeout=OSD_START_TIMEOUT),
        command_succeeds(expected, shell(_OSD_IS_ACTIVE, name), timeout=OSD_START_TIMEOUT),
    )


def _bucket_steps(facts: CephRebuildFacts, hostname: str) -> Iterator[Step]:
    """Rename the host in the CRUSH map. A new bucket would be outside its rack, and would make data move."""
    buckets = {osd.host for osd in facts.osds}
    taken = {osd.host for osd in facts.state.osds if osd not in facts.osds}
    if len(buckets) == 1 and buckets.isdisjoint({"", hostname, *taken}) and hostname not in taken:
        (bucket,) = buckets
        title = _("Rename the CRUSH host {old} to {new}").format(old=bucket, new=hostname)
        yield ceph_step(facts.state, title, ("osd", "crush", "rename-bucket", bucket, hostname))


def _consequences(facts: CephRebuildFacts, target: RebuildTarget) -> Iterator[Consequence]:
    if kept := [osd.name for osd in facts.stopped_osds if usable_disk(facts.disks, osd.uuid)]:
        title = _("These OSDs keep their data: {names}").format(names=summarize_names(kept))
        yield Consequence(Severity.INFO, title, _("What they have missed is copied in the background."))
    if target.is_replacement and facts.former.monitors:
        text = _("Update mon_host on the clients outside this cluster.")
        yield Consequence(Severity.WARN, _("A Ceph monitor gets another address"), text)
    yield Consequence(Severity.WARN, _("Mapped RBD images and the keyrings of Ceph clients are not restored"))


def _left_out(facts: CephRebuildFacts, target: RebuildTarget) -> Iterator[Problem]:
    found = {disk.osd_uuid for disk in facts.disks}
    if missing := [osd.name for osd in facts.stopped_osds if osd.uuid not in found]:
        title = _("No disk of {node} holds these OSDs: {names}.")
        advice = _("Attach their disks. If those are lost, add new OSDs and then remove these on the Ceph page.")
        yield rebuild_obstacle(DRIVER, title.format(node=target.machine.name, names=summarize_names(missing)), advice)
    manual = [osd.name for osd in facts.stopped_osds if osd.uuid in found and not usable_disk(facts.disks, osd.uuid)]
    for name in manual:
        yield from left_to_administrator(
            DRIVER, _("{service} cannot be restored automatically.").format(service=name)
        ).left_out
