"""What each kind of storage would be on the inspected machines: whether it is possible, and its space. No I/O."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from nasclustergui.cluster.setup.checks.failover import check_foreign_ceph, check_holder, check_osd_memory
from nasclustergui.cluster.setup.checks.model import CheckResult
from nasclustergui.cluster.setup.description import ClusterDescription, FailoverVolumeDescription, StorageDescription
from nasclustergui.cluster.setup.description_validation import REPLICA_COUNT
from nasclustergui.cluster.setup.osd_disks import expected_osd
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import THIN_USABLE_PERCENT, DiskSurvey, SurveyedDevice
from nasclustergui.subsystems.ceph.osds.disk_plans import MIN_OSD_BYTES
from nasclustergui.subsystems.gluster.placement import arrange_disks
from nasclustergui.subsystems.share.holders.facts import PoolFacts

DEFAULT_VOLUME = "data"


def with_gluster(description: ClusterDescription) -> ClusterDescription:
    """Return the description with GlusterFS. A change of kind drops the settings of the other one."""
    if description.uses_gluster:
        return description
    return replace(description, storage=StorageDescription(client_networks=()), failover_volume=None)


def with_failover_volume(description: ClusterDescription) -> ClusterDescription:
    """Return the description with a failover volume. A change of kind drops the settings of the other one."""
    if not description.uses_gluster:
        return description
    return replace(
        description,
        storage=StorageDescription(),
        services=replace(description.services, volume="", smb_addresses=()),
        failover_volume=FailoverVolumeDescription(DEFAULT_VOLUME),
    )


def selected_disks(
    description: ClusterDescription, inspection: SetupInspection
) -> Iterator[tuple[DiskSurvey, SurveyedDevice]]:
    """Yield the described disks that the machines have, each with the survey of its machine."""
    for machine in description.storage_machines:
        survey = inspection.disks.get(machine.name)
        if isinstance(survey, DiskSurvey):
            for name in machine.disks:
                with suppress(InvalidInput):  # The page of disks reports it.
                    yield survey, survey.require_device(name)


def expected_pool(description: ClusterDescription, inspection: SetupInspection) -> PoolFacts:
    disks = selected_disks(description, inspection)
    return PoolFacts(tuple(expected_osd(survey.node, device) for survey, device in disks))


def gluster_capacity(description: ClusterDescription, inspection: SetupInspection, *, is_thin: bool) -> int:
    """Return the bytes of the first volume, in which the smallest disk of each replica set counts."""
    percent = THIN_USABLE_PERCENT if is_thin else 100
    disks = [
        Disk(
            node=survey.node,
            device=device.path,
            mount=survey.default_mount_point(device),
            filesystem="xfs",
            size=device.size * percent // 100,
            free=device.size * percent // 100,
            rack=description.machine(survey.node).rack,
        )
        for survey, device in selected_disks(description, inspection)
    ]
    return sum(min(disk.size for disk in replica_set) for replica_set in arrange_disks(disks, REPLICA_COUNT))


def failover_findings(description: ClusterDescription, inspection: SetupInspection) -> list[CheckResult]:
    """Return what speaks against a failover volume, the gravest first. A critical finding rules it out."""
    candidate = with_failover_volume(description)
    nodes_by_result: dict[CheckResult, list[str]] = {}
    for node, result in _machine_findings(candidate, inspection):
        nodes_by_result.setdefault(result, []).append(node)
    of_machines = (
        result
        if result.text.startswith(f"{nodes[0]} ")
        else replace(result, text=f"{summarize_names(nodes)}: {result.text}")
        for result, nodes in nodes_by_result.items()
    )
    findings = (*_cluster_findings(candidate, inspection), *of_machines)
    return sorted(findings, key=lambda finding: -finding.severity)


def _cluster_findings(description: ClusterDescription, inspection: SetupInspection) -> Iterator[CheckResult]:
    machines = inspection.report.machines.values()
    if any(each.is_member and each.is_set_up for each in machines) and not any(
        each.has_failover_volume for each in machines
    ):
        yield CheckResult(
            Severity.CRITICAL,
            _("The cluster was set up with GlusterFS"),
            _("To add a failover volume, open the cluster and choose “Add service…”."),
        )
    count = sum(bool(machine.disks) for machine in description.storage_machines)
    if count < REPLICA_COUNT:
        text = ngettext(
            "A failover volume needs a disk in each of 3 machines, but {n} has a selected disk",
            "A failover volume needs a disk in each of 3 machines, but {n} have a selected disk",
            count,
        )
        yield CheckResult(Severity.CRITICAL, text.format(n=count), _("Go back, and select more disks."))
    if any(device.rotational for _survey, device in selected_disks(description, inspection)):
        yield CheckResult(
            Severity.WARN,
            _("On hard disks, a failover volume can save files more slowly than GlusterFS"),
            _("It also pauses for longer when a machine fails. SSDs avoid both."),
        )


def _machine_findings(
    description: ClusterDescription, inspection: SetupInspection
) -> Iterator[tuple[str, CheckResult]]:
    for machine in description.storage_machines:
        survey = inspection.report.machines[machine.name]
        results = [*check_holder(description, survey), *check_osd_memory(description, survey)]
        if not survey.is_member:
            results += check_foreign_ceph(description, survey)
        yield from ((machine.name, result) for result in results)
    for disks, device in selected_disks(description, inspection):
        if result := _check_disk(device):
            yield disks.node, result


def _check_disk(device: SurveyedDevice) -> CheckResult | None:
    remedy = _("Go back, and leave this disk out.")
    if device.preparation is not None:
        return CheckResult(Severity.CRITICAL, _("{disk} is formatted for GlusterFS").format(disk=device.path), remedy)
    if device.size < MIN_OSD_BYTES:
        text = _("{disk} has {size}, but a failover volume needs disks of at least {minimum}")
        text = text.format(disk=device.path, size=format_size(device.size), minimum=format_size(MIN_OSD_BYTES))
        return CheckResult(Severity.CRITICAL, text, remedy)
    return None
