"""Ceph's “recovery using OSDs”: the maps come from the disks, and the keys and settings from the backup."""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from hashlib import sha256

from nasclustergui.core.command import Command, LocalFile
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script, resource_text
from nasclustergui.machines.config_copy import ConfigFile, write_step
from nasclustergui.machines.files import with_backups
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import RestoreProgress, RestoreSteps, RestoreTarget
from nasclustergui.subsystems.ceph.backup.client_services import (
    can_recover_file_system,
    client_service_steps,
    package_steps,
    restored_daemons,
)
from nasclustergui.subsystems.ceph.backup.disks import find_missing_osds, locate_osds
from nasclustergui.subsystems.ceph.backup.model import MonitorData, SavedOsd
from nasclustergui.subsystems.ceph.gateways.steps import gateway_service_definition
from nasclustergui.subsystems.ceph.manager_modules.steps import module_workaround_step
from nasclustergui.subsystems.ceph.rebuild.model import OsdDisk, usable_disk
from nasclustergui.subsystems.ceph.rebuild.plans import activate_osd_step, start_daemon_step
from nasclustergui.subsystems.ceph.rebuild.read import find_daemons_command, parse_disks
from nasclustergui.subsystems.ceph.safeguards.steps import crash_report_steps, load_filter_steps
from nasclustergui.subsystems.ceph.setup.steps import monitor_is_in_quorum

OsdsByNode = Mapping[str, Mapping[SavedOsd, OsdDisk]]
_ARCHIVE = "/var/lib/ceph/restore-maps.tar.gz"
_KEYRING = "/var/lib/ceph/restore.keyring"
_MONITOR_RECORD = "ceph-monitor"
_TIMEOUT = 900.0
_PEERING_TIMEOUT = 300.0
_GROUPS_ARE_ACTIVE = """ceph --connect-timeout=20 --name=mon. --keyring="/var/lib/ceph/mon/ceph-$1/keyring" \\
status --format=json |
python3 -c 'import json, sys
groups = json.load(sys.stdin)["pgmap"]
print(groups["pgs_by_state"])
sys.exit(not groups["bytes_total"] or any("active" not in item["state_name"] for item in groups["pgs_by_state"]))'"""


def read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    if not target.data:
        return RestoreSteps.left_to_administrator(_("The backup lacks the monitors' keys and settings."))
    data = MonitorData(target.data)
    former = {node: parse_disks(saved.facts) for node, saved in target.saved.items()}
    monitors = {
        node: saved.fact("monitor")
        for node, saved in target.saved.items()
        if saved.fact("monitor") in data.monitor_hosts
    }
    if reason := _find_obstacle(target, data, monitors, former):
        return RestoreSteps.left_to_administrator(reason)
    present = gather_or_raise({node: partial(_read_disks, cluster.nodes[node], data.fsid) for node in former}, job)
    located = {
        node: osds
        for node in former
        if (osds := locate_osds(node, data.osds, former=former[node], present=present[node]))
    }
    missing = find_missing_osds(data.osds, [osd for osds in located.values() for osd in osds])
    if not located:
        return RestoreSteps(left_out=(_("Set it up again."),), is_skipped=True)
    filtered_nodes = [node for node, saved in target.saved.items() if "port-filter" in saved.facts]
    reporting_nodes = [node for node, saved in target.saved.items() if "crash-reports" in saved.facts]
    title = _("The database of Ceph's monitors is rebuilt from the OSDs")
    text = _(
        "Pools and data are as current as the disks. Keys and settings are those of the backup. Restart all clients."
    )
    return RestoreSteps(
        installation=tuple(package_steps(target, data)),
        recovery=(
            *(step for node in filtered_nodes for step in load_filter_steps(node)),
            *_database_steps(target, data, monitors, located),
            *_start_steps(target, data, monitors, located),
            *client_service_steps(target, data, admin_node=next(iter(monitors))),
            *(step for node in reporting_nodes for step in crash_report_steps(node)),
        ),
        ports=(gateway_service_definition(data.s3_settings),) if data.s3_settings else (),
        consequences=(Consequence(Severity.WARN, title, text),),
        left_out=tuple(_left_out(target, data, missing)),
    )


def _read_disks(node: Node, fsid: str, job: Job) -> tuple[OsdDisk, ...]:
    return parse_disks(require_tagged_lines(node.name, node.run(find_daemons_command(fsid), job)))


def _find_obstacle(
    target: RestoreTarget, data: MonitorData, monitors: Mapping[str, str], former: Mapping[str, Sequence[OsdDisk]]
) -> str:
    if any("proxmox" in saved.facts for saved in target.saved.values()):
        return _("{tool} manages the daemons of this cluster.").format(tool="Proxmox VE")
    if 2 * len(monitors) <= len(data.monitor_hosts) or not any(
        saved.fact("manager") for saved in target.saved.values()
    ):
        return _("The restored nodes must have run a manager and most of the monitors, without containers.")
    disks = [disk for node_disks in former.values() for disk in node_disks]
    uuids = {disk.osd_uuid for disk in disks} & {osd.uuid for osd in data.osds}
    if data.is_stretched_or_encrypted or not all(usable_disk(disks, uuid) for uuid in uuids):
        return _("It uses stretch mode, encrypted OSDs, or OSDs on several disks without LVM.")
    return ""


def _database_steps(
    target: RestoreTarget, data: MonitorData, monitors: Mapping[str, str], located: OsdsByNode
) -> Iterator[Step]:
    """Pass one store from node to node, so that it gets the newest maps wherever they are."""
    record = _collection_record(target.progress, located)
    collected = None
    for node, osds in located.items():
        arguments = (word for osd, disk in osds.items() for word in (str(osd.id), disk.osd_uuid, disk.raw_path))
        script = load_compact_script("ceph", "collect_maps.sh")
        command = shell(script, _ARCHIVE, "next" if collected else "first", *arguments, timeout=_TIMEOUT * len(osds))
        yield from target.progress.once(
            record, _("Collect the maps of the OSDs"), node, replace(command, stdin_file=collected)
        )
        collected = LocalFile(_ARCHIVE, sha256="", node=node)  # gzip has its own checksum.
    yield from _monitor_steps(target, data, monitors, collected)
    for node in dict.fromkeys((*located, *monitors)):
        delete = Command(("rm", "-f", _ARCHIVE, *with_backups(_KEYRING)))
        yield Step(_("Delete {object}").format(object=_ARCHIVE), node, delete, driver="nodes")


def _monitor_steps(
    target: RestoreTarget, data: MonitorData, monitors: Mapping[str, str], maps: LocalFile | None
) -> Iterator[Step]:
    """Only the first gets the maps. When all started from rebuilt databases, daemons rejected each other's tickets."""
    script = load_compact_script("ceph", "rebuild_mon.sh")
    title = _("Create the data directory of the monitor")
    first = next(iter(monitors.values()))
    for node, name in monitors.items():
        target.require_address(node, data.monitor_hosts[name])
        if name != first:
            command = shell(script, name, "", *data.monmap_options(first, name))
            yield from target.progress.once(_MONITOR_RECORD, title, node, command)
            continue
        command = replace(shell(script, name, _KEYRING, *data.monmap_options(name)), stdin_file=maps)
        if steps := target.progress.once(_MONITOR_RECORD, title, node, command):
            yield write_step(node, ConfigFile(_KEYRING, data.keyring()))
            yield from steps


def _collection_record(progress: RestoreProgress, located: OsdsByNode) -> str:
    """Name the record after the OSDs, since another may have newer maps. Raises InvalidInput if it comes too late."""
    uuids = sorted(osd.uuid for osds in located.values() for osd in osds)
    record = "ceph-maps-" + sha256("".join(uuids).encode()).hexdigest()[:12]
    done = {name for names in progress.done.values() for name in names}
    if _MONITOR_RECORD in done and record not in done:
        hint = _("To start again, reinstall the machines. No data disk is formatted.")
        raise InvalidInput(_("The OSD disks are not those with which the restore began."), hint=hint)
    return record


def _start_steps(
    target: RestoreTarget, data: MonitorData, monitors: Mapping[str, str], located: OsdsByNode
) -> Iterator[Step]:
    """The settings precede the OSDs, which would otherwise use other networks or move in the CRUSH map."""
    title = _("Start {service}").format(service="Ceph")
    for node, name in monitors.items():
        yield start_daemon_step(node, "mon", name).with_postconditions(monitor_is_in_quorum(node, name))
    admin, monitor = next(iter(monitors.items()))
    argv = ("python3", "-I", "-c", resource_text("ceph", "send_commands.py"), monitor)
    command = Command(argv, stdin=json.dumps(list(data.setting_commands(monitors.values()))).encode())
    yield from target.progress.once("ceph-settings", _("Restore Ceph's central configuration"), admin, command)
    steps = [
        step
        for node, saved in target.saved.items()
        for name in saved.facts.get("manager", ())
        for step in (module_workaround_step(node), start_daemon_step(node, "mgr", name))
    ]
    for node, osds in located.items():
        for osd, disk in osds.items():
            for address in osd.addresses:
                target.require_address(node, address)
            steps.append(activate_osd_step(node, osd.id, disk, data.key(osd.name)))
    yield from in_parallel(title, steps)
    are_active = command_succeeds(
        _("All placement groups are active"), shell(_GROUPS_ARE_ACTIVE, monitor), timeout=_PEERING_TIMEOUT
    )
    yield Step(_("Wait for the placement groups"), admin, Command(("true",)), driver="nodes").with_postconditions(
        are_active
    )


def _left_out(target: RestoreTarget, data: MonitorData, missing: Sequence[str]) -> Iterator[str]:
    if missing:
        text = _("These OSDs were not found: {names}. Replace them, since their maps may conflict with the new ones.")
        yield text.format(names=summarize_names(missing))
    if data.file_systems and not can_recover_file_system(data):
        text = _("CephFS {names} is not restored. Ceph can recover only a single file system with one active server.")
        yield text.format(names=", ".join(data.file_systems))
    others = [osd.name for osd in data.osds if osd.was_out_of_service]
    restored = {daemon.unit for daemon in restored_daemons(target, data)}
    for node, saved in target.saved.items():
        others += (f"{name} ({node})" for name in saved.facts.get("other", ()))
        units = (unit for unit in saved.facts.get("daemon", ()) if unit not in restored)
        others += (unit for unit in units if not unit.startswith(("ceph-mon@", "ceph-mgr@", "ceph-osd@")))
    yield from (_("{service} cannot be restored automatically.").format(service=name) for name in others)
