"""The commands of `node disk`."""

from argparse import Namespace
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.disks.inventory import ClusterDisk, cluster_disks, disk_columns, unlisted_nodes
from nasclustergui.cluster.disks.plans import plan_forget_disk
from nasclustergui.cluster.nodes.cli.common import report_node_errors, require_known_nodes
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_stderr
from nasclustergui.core.errors import InvalidInput, NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.units import DASH, format_size
from nasclustergui.machines.block_devices.model import BrickDiskSpec, DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.plans import plan_prepare_disks, plan_wipe_disk
from nasclustergui.machines.block_devices.text import describe_contents, state_label
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.registry import subsystems
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.tables.columns import Column, build_text_rows


def list_disks(session: Session, options: Namespace) -> Exit:
    """Print one line per disk, and the errors of the nodes that could not be surveyed."""
    require_known_nodes(session, options.names)
    readers = {name: partial(session.nodes_manager.survey_disks, name) for name in options.names or session.nodes}
    results = run_without_progress("disks", partial(gather_outcomes, readers))
    errors = {name: str(result) for name, result in results.items() if isinstance(result, NasError)}
    surveys = [result for result in results.values() if isinstance(result, DiskSurvey)]
    disks = [(survey.node, device) for survey in surveys for device in survey.devices]
    if options.json:
        print_json({"disks": [_disk_data(node, device) for node, device in disks], "errors": errors})
    else:
        header = (_("Node"), _("Disk"), _("Size"), _("Serial number"), _("Status"), _("Contents"))
        print_table([header, *(_disk_line(node, device) for node, device in disks)])
    return report_node_errors(errors, options)


def read_state_with_disks(session: Session, job: Job) -> ClusterState:
    inspector = session.nodes_manager.inspector
    state = session.read_all(job)
    inspector.read_all([node.name for node in state.nodes.nodes if node.online], job)
    details = {node.name: inspector.cached_details(node.name) or MachineDetails() for node in state.nodes.nodes}
    return replace(state, machine_details=details)


def show_status(session: Session, options: Namespace) -> Exit:
    """Print the health of all disks. Return FAILED if one is failing."""
    state = run_without_progress("disks", partial(read_state_with_disks, session))
    disks = cluster_disks(state)
    errors = {name: _("The disks of {nodes} have not been read.").format(nodes=name) for name in unlisted_nodes(state)}
    errors |= {name: error for name, item in state.machine_details.items() if (error := item.error or item.smart_error)}
    columns: list[Column[ClusterDisk]] = [*disk_columns(), Column(_("Details"), lambda disk: disk.findings or None)]
    data = {"disks": list(map(health_data, disks)), "errors": errors}
    print_result(options, data, build_text_rows(columns, disks), _("No entries."))
    for subsystem in subsystems():
        if read_error := state.read_errors.get(subsystem.id):
            text = _("What {service} keeps on the disks is unknown: {error}")
            print_stderr(text.format(service=subsystem.name, error=read_error))
    status = report_node_errors(errors, options)
    return Exit.FAILED if any(disk.status[0] == "critical" for disk in disks) else status


def prepare(session: Session, options: Namespace) -> Exit:
    if options.replace and not options.mount_point:
        raise InvalidInput(_("--replace needs the failed disk's --mount-point."), field="mount_point")
    survey = _read_survey(session, options.name)
    mount_point = options.mount_point.rstrip("/") or options.mount_point
    keeps_thin = options.replace and not options.no_thin and survey.was_thin(mount_point)
    specs = [
        BrickDiskSpec(
            device=name,
            mount_point=mount_point or survey.default_mount_point(survey.require_device(name)),
            thin=options.thin or keeps_thin,
            replaces_disk=options.replace,
        )
        for name in options.disks
    ]
    return run_plan_command(session, plan_prepare_disks(survey, specs, session.profile.name), options)


def wipe(session: Session, options: Namespace) -> Exit:
    survey = _read_survey(session, options.name)
    return run_plan_command(session, plan_wipe_disk(survey, options.disk, session.profile.name), options)


def forget(session: Session, options: Namespace) -> Exit:
    require_known_nodes(session, [options.name], field="name")
    inspector = session.nodes_manager.inspector
    run_without_progress("disks", partial(inspector.read_smart, options.name))
    details = inspector.cached_details(options.name) or MachineDetails()
    if not any(disk.is_missing and disk.serial == options.serial for disk in details.smart or ()):
        text = _("{node} has no missing disk with the serial number {serial}.")
        hint = _("“nasclustergui node disk status” lists the missing disks.")
        raise NotFound(text.format(node=options.name, serial=options.serial), hint=hint)
    return run_plan_command(session, plan_forget_disk(options.name, options.serial, session.profile.name), options)


def _read_survey(session: Session, node: str) -> DiskSurvey:
    require_known_nodes(session, [node], field="name")
    return run_without_progress("disks", partial(session.nodes_manager.survey_disks, node))


def _disk_line(node: str, device: SurveyedDevice) -> tuple[str, ...]:
    status = state_label(device.state)
    return (node, device.path, format_size(device.size), device.serial or DASH, status, describe_contents(device))


def _disk_data(node: str, device: SurveyedDevice) -> dict[str, object]:
    return {
        "node": node,
        "device": device.path,
        "size": device.size,
        "model": device.model,
        "serial": device.serial,
        "wwn": device.wwn,
        "links": list(device.udev_symlinks),
        "state": device.state.value,
        "volumes": list(device.volumes),
        "evidence": [{"kind": finding.kind.value, "detail": finding.detail} for finding in device.findings],
    }


def health_data(disk: ClusterDisk) -> dict[str, object]:
    return {
        "node": disk.node,
        "device": disk.device.path,
        "size": disk.device.size,
        "model": disk.device.model,
        "serial": disk.device.serial,
        "status": disk.status[0],
        "findings": disk.findings,
        "celsius": disk.smart.celsius,
        "wear_percent": disk.smart.wear,
        "mounts": list(disk.device.mounts),
        "used_by": list(disk.used_by),
    }
