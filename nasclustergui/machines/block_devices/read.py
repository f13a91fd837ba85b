"""Survey the disks of a node. Nothing is written."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.block_devices.model import (
    LVM_SIGNATURE,
    DiskFinding,
    DiskFindingKind,
    DiskPreparation,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, run_checked


def survey_command() -> Command:
    return shell(load_compact_script("disks", "probe.sh", "survey.sh"), timeout=75.0)


def read_disk_survey(node: Node, job: Job) -> DiskSurvey:
    """Examine all disks of the node. Raises NasError."""
    command = survey_command()
    return parse_survey(run_checked(node, command, job), node.name)


def parse_survey(result: Result, node: str) -> DiskSurvey:
    """Parse the output of `survey_command`. Raises UnexpectedOutput."""
    tags = require_tagged_lines(node, result)
    try:
        devices = [_parse_device(line, tags) for line in tags.get("device", ())]
        memory = int(tags.get("memory-kib", ["0"])[0]) * 1024
        running_osds = int(tags.get("osds", ["0"])[0])
    except ValueError as error:
        raise unexpected_output_error(node, result) from error
    fstab = {target.rstrip("/") or "/": source for target, source in _split_pairs(tags.get("fstab", ()))}
    records = dict(_split_pairs(tags.get("record", ())))
    devices = [
        replace(
            device,
            findings=device.findings + _find_duplicates(device, devices),
            preparation=_find_preparation(device, records, fstab),
        )
        for device in devices
    ]
    return DiskSurvey(
        node=node,
        devices=tuple(sorted(devices, key=lambda device: (len(device.path), device.path))),
        mount_points=frozenset(tags.get("mount", ())),
        fstab=fstab,
        installed_tools=frozenset(tags.get("tool", ())),
        supports_thin="thin" in tags,
        memory=memory,
        running_osds=running_osds,
        has_own_memory_target="own-memory-target" in tags,
    )


def _split_pairs(lines: Sequence[str]) -> list[tuple[str, str]]:
    """Split each line into its first word and the rest."""
    return [(first, rest) for first, _space, rest in (line.partition(" ") for line in lines)]


def _parse_device(line: str, tags: Mapping[str, list[str]]) -> SurveyedDevice:
    path, size, rotational = line.split()
    pairs = _split_pairs(tags.get(path, ()))
    facts = dict(pairs)
    findings = _split_pairs([value for name, value in pairs if name == "evidence"])
    evidence = [DiskFinding(DiskFindingKind(kind), detail) for kind, detail in findings]
    if "complete" not in facts or not evidence:
        evidence.append(DiskFinding(DiskFindingKind.UNREADABLE, path))
    return SurveyedDevice(
        path=path,
        size=int(size),
        serial=facts.get("serial", ""),
        wwn=facts.get("wwn", ""),
        model=facts.get("model", ""),
        rotational=rotational == "1",
        attachment_id=facts.get("attachment", ""),
        udev_symlinks=tuple(sorted(value for name, value in pairs if name == "link")),
        findings=tuple(evidence),
    )


def _find_duplicates(device: SurveyedDevice, devices: Sequence[SurveyedDevice]) -> tuple[DiskFinding, ...]:
    """Name the devices that may be other paths to the same disk, unless a multipath device already combines them."""
    if not (device.serial or device.wwn) or device.finding_details(DiskFindingKind.HOLDER):
        return ()
    return tuple(
        DiskFinding(DiskFindingKind.DUPLICATE, other.path)
        for other in devices
        if other is not device and (other.serial, other.wwn, other.size) == (device.serial, device.wwn, device.size)
    )


def _find_preparation(
    device: SurveyedDevice, records: Mapping[str, str], fstab: Mapping[str, str]
) -> DiskPreparation | None:
    """Recognise a disk whose only signature has a UUID that this application recorded on the node."""
    signatures = _split_pairs(device.finding_details(DiskFindingKind.SIGNATURE))
    if len(signatures) != 1:
        return None
    signature_type, found_uuid = signatures[0]
    if signature_type not in ("xfs", LVM_SIGNATURE):
        return None
    mounts = device.finding_details(DiskFindingKind.MOUNTED)
    for uuid, mount_point in records.items():
        was_moved = bool(mounts) and mount_point not in mounts
        # LVM groups the same digits differently.
        if uuid.replace("-", "") == found_uuid.replace("-", "") and not was_moved:
            preparation = DiskPreparation(
                uuid=uuid,
                mount_point=mount_point,
                thin=signature_type == LVM_SIGNATURE,
                mounted=mount_point in mounts,
            )
            return replace(preparation, in_fstab=fstab.get(mount_point) in preparation.own_sources)
    return None
