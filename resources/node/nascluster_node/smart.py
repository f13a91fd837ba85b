"""Judge the health of disks, for the application and for notifications. A disk that reports nothing is never healthy.

The input is what resources/machine/smart.sh prints. Nothing here does I/O.
"""

from __future__ import annotations

import json
import re
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any, NamedTuple

JsonRow = Mapping[str, Any]

KNOWN_DISKS_DIRECTORY = "/var/lib/nascluster-smartd/disks"
RETIRED_DISKS_DIRECTORY = "/var/lib/nascluster-smartd/retired"
DETACHABLE_TRANSPORTS = ("usb", "iscsi")
WORN_PERCENT = 90
NVME_TEMPERATURE_BIT = 2  # the temperature bit of NVMe's critical warning

# Attribute names from smartmontools' drivedb.h. Excluded are lifetime totals ("Total_…"), values that fluctuate on
# healthy disks ("Current_Pending_ECC_Cnt" on Crucial's MX500) and unrelated uses of the same ID ("Host_Reads_GiB" on
# OCZ's Vector).
REALLOCATED = {
    "Reallocated_Sector_Ct", "Reallocated_Block_Count", "Reallocate_NAND_Blk_Cnt", "Retired_Block_Count",
    "New_Bad_Blk_Cnt", "Later_Bad_Block", "Runtime_Bad_Block",
}  # fmt: skip
PENDING = {"Current_Pending_Sector", "Pending_Sector_Count"}
UNCORRECTABLE = {"Offline_Uncorrectable", "Offline_Scan_UNC_SectCt"}
LIFE_LEFT = {  # the normalised value is the remaining life in percent
    "Wear_Leveling_Count", "Media_Wearout_Indicator", "SSD_Life_Left", "SSD_Life_Left_Perc", "Percent_Lifetime_Remain",
    "Perc_Rated_Life_Remain", "Remaining_Lifetime_Perc",
}  # fmt: skip
REALLOCATED_ID = 5
PENDING_ID = 197
UNCORRECTABLE_ID = 198
TEMPERATURE_ATTRIBUTES = (190, 194)  # these can reach their threshold on a hot day
# The results and the kinds of self-tests, as numbered by each protocol. A result of 0 is a pass.
ATA_FAILED_TESTS = range(3, 9)
SCSI_FAILED_TESTS = range(3, 8)
NVME_FAILED_TESTS = range(5, 8)
ATA_EXTENDED_TESTS = (0x02, 0x82)
SCSI_EXTENDED_TESTS = (2, 6)
NVME_EXTENDED_TESTS = (2,)
SCSI_LOG_ENTRIES = 20
SELF_TEST_ERROR_BIT = 0x80  # of smartctl's exit status
MAX_SECTOR_COUNT = 1 << 32  # 2 TB of bad sectors; a larger raw value is a packed field
# the raw16(raw16) format shows the other packed values in parentheses
_COUNT_PATTERN = re.compile(r"(\d+)(?: \(\d+ \d+\))?")


class SmartUnavailableReason(str, Enum):
    NONE = ""
    NOT_INSTALLED = "not-installed"  # smartctl is not installed on the node
    TOO_OLD = "too-old"  # smartctl before 7.0 has no JSON output
    NO_PERMISSION = "no-permission"
    VIRTUAL = "virtual"  # a virtual machine's disk
    USB_BRIDGE = "usb-bridge"  # the adapter doesn't pass SMART commands through
    UNSUPPORTED = "unsupported"
    OFF = "off"  # SMART is disabled on the disk
    ASLEEP = "asleep"  # in standby, and deliberately not woken
    NO_ANSWER = "no-answer"  # smartctl timed out, or no longer recognizes the disk
    MISSING = "missing"  # the disk has dropped off the bus or was removed
    UNREADABLE = "unreadable"  # the output could not be parsed


class DiskHealth(str, Enum):
    GOOD = "good"
    WARNING = "watch"
    FAILING = "failing"
    UNKNOWN = "unknown"


class DiskFault(str, Enum):
    """What raises an alert, gravest first. The values are the alerts' label `cause`, mostly in smartd's words."""

    MISSING = "Missing"
    SELF_ASSESSMENT = "Health"
    SELF_TEST = "SelfTest"
    UNCORRECTED_ERRORS = "UncorrectedErrors"
    UNCORRECTABLE_SECTORS = "OfflineUncorrectableSector"
    PENDING_SECTORS = "CurrentPendingSector"
    NO_ANSWER = "NoAnswer"

    @property
    def is_critical(self) -> bool:
        return self in (DiskFault.MISSING, DiskFault.SELF_ASSESSMENT, DiskFault.SELF_TEST)


@dataclass(frozen=True)
class SmartData:
    """The SMART data of one disk. A count is None if the disk has no such counter.

    Attributes:
        device: "/dev/sda", or "/dev/bus/0 -d megaraid,4" behind a RAID controller. A missing disk has its last name and
            its serial number, "/dev/sda (Z1X9)", since another disk may have taken that name.
        unavailable_reason: Why the disk gave no self-assessment. The values are then its last known ones, if any.
        passed: The disk's overall self-assessment.
        reallocated, pending, uncorrectable: Sector counts. For SAS: grown defects, None, and uncorrected errors.
        uncertain_counters: smartctl's names of non-zero counters whose meaning is uncertain for this model.
        at_limit: smartctl's names of attributes that have reached the vendor's threshold.
        media_errors: NVMe media errors.
        critical: Bits of NVMe's critical warning.
        wear: Percentage of the rated endurance used.
        spare, spare_limit: NVMe's available spare and its threshold, in percent.
        hours: Power-on hours.
        celsius: Temperature.
        logged_errors: Number of entries in the error log.
        smartctl_message: smartctl's message if it could not read the disk.
        self_test_failed: Whether a self-test has failed, and no extended one has passed since; None without a log.
        is_retired: Whether it has been replaced and only waits to be pulled, so that its faults raise no alert.
    """

    device: str
    unavailable_reason: SmartUnavailableReason = SmartUnavailableReason.NONE
    model: str = ""
    serial: str = ""
    protocol: str = ""
    passed: bool | None = None
    reallocated: int | None = None
    pending: int | None = None
    uncorrectable: int | None = None
    uncertain_counters: tuple[str, ...] = ()
    at_limit: tuple[str, ...] = ()
    media_errors: int | None = None
    critical: int | None = None
    wear: int | None = None
    spare: int | None = None
    spare_limit: int | None = None
    hours: int | None = None
    celsius: int | None = None
    logged_errors: int | None = None
    smartctl_message: str = ""
    self_test_failed: bool | None = None
    is_retired: bool = False

    @property
    def fault(self) -> DiskFault | None:
        """The gravest of `faults`."""
        return next(iter(self.faults), None)

    @property
    def faults(self) -> tuple[DiskFault, ...]:
        """The reasons for an alert. Signs of age are none, since a disk can show them for years."""
        only_hot = self.critical == NVME_TEMPERATURE_BIT  # smartctl reports overheating as "failed" too
        has_critical_warning = (self.critical or 0) & ~NVME_TEMPERATURE_BIT
        conditions = {
            DiskFault.MISSING: self.is_missing,
            DiskFault.SELF_ASSESSMENT: (self.passed is False and not only_hot) or has_critical_warning,
            DiskFault.SELF_TEST: self.self_test_failed,
            DiskFault.UNCORRECTED_ERRORS: self.reports_error_totals and (self.uncorrectable or self.media_errors),
            DiskFault.UNCORRECTABLE_SECTORS: self.uncorrectable and not self.reports_error_totals,
            DiskFault.PENDING_SECTORS: self.pending,
            DiskFault.NO_ANSWER: self.unavailable_reason is SmartUnavailableReason.NO_ANSWER,
        }
        return tuple(fault for fault in DiskFault if conditions[fault])

    @property
    def health(self) -> DiskHealth:
        """The worst condition reported. Never GOOD unless the disk gave a self-assessment."""
        if self.fault and self.fault.is_critical:
            return DiskHealth.FAILING
        if self.has_io_errors or self.reallocated or self.uncertain_counters or self.at_limit or self._is_worn:
            return DiskHealth.WARNING
        return DiskHealth.GOOD if self.passed and not self.unavailable_reason else DiskHealth.UNKNOWN

    @property
    def is_missing(self) -> bool:
        return self.unavailable_reason is SmartUnavailableReason.MISSING

    @property
    def is_block_device(self) -> bool:
        """Whether the kernel lists the disk as `device`."""
        return " " not in self.device

    @property
    def has_io_errors(self) -> bool:
        """Whether the disk has failed to read or write data, which is more than a sign of age."""
        return bool(self.pending or self.uncorrectable or self.media_errors)

    @property
    def reports_error_totals(self) -> bool:
        """Whether uncorrected errors are a lifetime total of errors rather than a sector count (SAS and NVMe)."""
        return self.protocol == "SCSI" or self.media_errors is not None

    @property
    def _is_worn(self) -> bool:
        spare_low = self.spare is not None and self.spare_limit is not None and self.spare <= self.spare_limit
        return (self.wear is not None and self.wear >= WORN_PERCENT) or spare_low or bool(self.critical)


class DiskReading(NamedTuple):
    """What smartctl printed for a disk. The collector stores the last complete one of each disk as JSON.

    `kernel_serial` identifies a disk that sleeps or hangs, for which smartctl prints no serial number.
    """

    device: str
    output: str
    kernel_serial: str = ""
    transport: str = ""


class DiskAssessment(NamedTuple):
    """The disks of a node, and how the collector's files in `KNOWN_DISKS_DIRECTORY` must change, by path."""

    disks: tuple[SmartData, ...]
    readings_to_store: Mapping[str, DiskReading]
    files_to_delete: tuple[str, ...]


def _file_name(serial: str) -> str:
    return re.sub(r"[^A-Za-z0-9_-]", "_", serial)


def known_disk_file(serial: str) -> str:
    return f"{KNOWN_DISKS_DIRECTORY}/{_file_name(serial)}.json"


def retired_disk_file(serial: str) -> str:
    return f"{RETIRED_DISKS_DIRECTORY}/{_file_name(serial)}"


def assess_disks(sections: Sequence[tuple[str, str]]) -> DiskAssessment:
    """Judge the disks from the (name, text) sections of smart.sh, with what is known from earlier readings.

    A known disk that is absent counts as missing, until it returns or a new disk appears in the node.
    """
    texts = dict(sections)
    if "not-installed" in texts:
        return DiskAssessment((SmartData("", SmartUnavailableReason.NOT_INSTALLED),), {}, ())
    known = {
        reading: parse_smart(reading.device, reading.output) for reading in _known_readings(texts.get("known", ""))
    }
    retired = texts.get("retired", "").split()
    known = {reading: disk for reading, disk in known.items() if _file_name(disk.serial) not in retired}
    absent = dict(known)
    disks: list[SmartData] = []
    to_store: dict[str, DiskReading] = {}
    new_disks: dict[str, str] = {}  # The device by serial number. A disk can have several devices.
    for reading in _current_readings(sections):
        disk = parse_smart(reading.device, reading.output)
        if _file_name(disk.serial or reading.kernel_serial) in retired:
            disks.append(replace(disk, is_retired=True))
            continue
        earlier = next((each for each, data in known.items() if _is_same_disk(reading, disk, each, data)), None)
        judged = disk
        if earlier is not None:
            absent.pop(earlier, None)
            judged = _with_last_known_values(disk, known[earlier])
        disks.append(judged)
        is_complete = disk.passed is not None and bool(disk.self_test_failed) == bool(judged.self_test_failed)
        if is_complete and disk.serial and reading.transport not in DETACHABLE_TRANSPORTS:
            to_store[known_disk_file(disk.serial)] = reading
            if earlier is None:
                new_disks[disk.serial] = disk.device
    if "@told" not in texts.get("block-devices", "") or "@told" not in texts.get("scan", ""):
        # Without both lists, it is unknown whether a disk is absent. Its fault does not end either.
        faulty = (_as_absent(disk, SmartUnavailableReason.NO_ANSWER) for disk in absent.values() if disk.fault)
        return DiskAssessment((*disks, *faulty), to_store, ())
    gone = sorted(absent.values(), key=lambda disk: disk.device not in new_disks.values())
    replaced = gone[: len(new_disks)]
    missing = (_as_absent(disk, SmartUnavailableReason.MISSING) for disk in gone[len(new_disks) :])
    return DiskAssessment((*disks, *missing), to_store, tuple(known_disk_file(disk.serial) for disk in replaced))


def _current_readings(sections: Sequence[tuple[str, str]]) -> Iterator[DiskReading]:
    lines = (line.split(" ") for line in dict(sections).get("block-devices", "").splitlines())
    listed = {words[0]: words[2:] for words in lines if len(words) == 4}
    for name, output in sections:
        if name.startswith("smart "):
            device = name.removeprefix("smart ")
            transport, kernel_serial = listed.get(device, ("", ""))
            yield DiskReading(device, output, kernel_serial, transport)


def _known_readings(text: str) -> Iterator[DiskReading]:
    """Skip a damaged file, which the next reading of its disk replaces."""
    for line in text.splitlines():
        try:
            fields = json.loads(line)
        except (ValueError, RecursionError):
            continue
        reading = DiskReading(*(as_text(get_nested(fields, name)) for name in DiskReading._fields))
        if reading.device and reading.output:
            yield reading


def _is_same_disk(reading: DiskReading, disk: SmartData, earlier: DiskReading, earlier_disk: SmartData) -> bool:
    if disk.serial:
        return disk.serial == earlier_disk.serial
    if reading.kernel_serial and earlier.kernel_serial:
        return reading.kernel_serial == earlier.kernel_serial
    return reading.device == earlier.device


def _with_last_known_values(disk: SmartData, earlier: SmartData) -> SmartData:
    """A fault does not end because the disk sleeps or stops answering."""
    if disk.passed is not None:
        return replace(disk, self_test_failed=earlier.self_test_failed) if disk.self_test_failed is None else disk
    reason = disk.unavailable_reason
    if reason is SmartUnavailableReason.UNSUPPORTED:  # It did support SMART.
        reason = SmartUnavailableReason.NO_ANSWER
    return replace(
        earlier, device=disk.device, unavailable_reason=reason, celsius=None, smartctl_message=disk.smartctl_message
    )


def _as_absent(disk: SmartData, reason: SmartUnavailableReason) -> SmartData:
    device = f"{disk.device} ({disk.serial})"
    return replace(disk, device=device, unavailable_reason=reason, celsius=None, smartctl_message="")


def parse_smart(device: str, output: str) -> SmartData:
    """Parse `smartctl --json -i -H -A -l error -l selftest` for one disk (smartmontools 7.0 or later). Never raises.

    The format follows https://www.smartmontools.org and the `smartctl --json=c` output of real disks.
    """
    if not output.strip():
        return SmartData(device, SmartUnavailableReason.NO_ANSWER)
    try:
        data = json.loads(output)
    except (ValueError, RecursionError):
        return _from_plain_output(device, output)
    if not isinstance(data, dict) or not isinstance(data.get("smartctl"), dict):
        return SmartData(device, SmartUnavailableReason.UNREADABLE, smartctl_message=output[:300])
    messages = " ".join(as_text(row.get("string")) for row in as_rows(get_nested(data, "smartctl", "messages")))
    passed = get_nested(data, "smart_status", "passed")
    smart = SmartData(
        device,
        model=as_text(data.get("model_name") or data.get("scsi_model_name") or data.get("product")),
        serial=as_text(data.get("serial_number")),
        protocol=as_text(get_nested(data, "device", "protocol")),
        passed=passed if isinstance(passed, bool) else None,
        hours=as_bounded_int(get_nested(data, "power_on_time", "hours")),
        celsius=as_bounded_int(get_nested(data, "temperature", "current")),
        smartctl_message=messages,
        self_test_failed=_has_failed_self_test(data),
    )
    counts = (
        _nvme_fields(data)
        if "nvme_smart_health_information_log" in data
        else {**_ata_fields(data), **_scsi_fields(data)}
    )
    full = replace(smart, **counts)
    return replace(full, unavailable_reason=_unavailable_reason(full, data, messages))


def _from_plain_output(device: str, output: str) -> SmartData:
    lowercase = output.lower()
    reason = SmartUnavailableReason.UNREADABLE
    if re.search("invalid argument|(unrecognized|unknown|invalid) option", lowercase):
        reason = SmartUnavailableReason.TOO_OLD
    elif "permission denied" in lowercase:
        reason = SmartUnavailableReason.NO_PERMISSION
    return SmartData(device, reason, smartctl_message=output[:300])


def _unavailable_reason(smart: SmartData, data: Mapping[str, Any], messages: str) -> SmartUnavailableReason:
    """Return why the disk has no self-assessment, or NONE if it has one."""
    if smart.passed is not None:
        return SmartUnavailableReason.NONE
    lowercase = messages.lower()
    mode = as_text(get_nested(data, "power_mode", "name")).lower()
    if any(word in lowercase or word in mode for word in ("standby", "sleep")):
        return SmartUnavailableReason.ASLEEP
    if "permission denied" in lowercase or "operation not permitted" in lowercase:
        return SmartUnavailableReason.NO_PERMISSION
    if "usb bridge" in lowercase:
        return SmartUnavailableReason.USB_BRIDGE
    support = data.get("smart_support")
    if isinstance(support, dict) and support.get("available") is True and support.get("enabled") is False:
        return SmartUnavailableReason.OFF
    identity = f"{smart.model} {as_text(data.get('vendor'))} {as_text(data.get('scsi_vendor'))}".lower()
    if any(name in identity for name in ("qemu", "virtual", "vmware", "vbox", "msft")) or "/vd" in smart.device:
        return SmartUnavailableReason.VIRTUAL
    return SmartUnavailableReason.UNSUPPORTED


class SelfTest(NamedTuple):
    has_failed: bool
    is_extended_pass: bool


def _has_failed_self_test(data: JsonRow) -> bool | None:
    """As in smartctl, only an extended test supersedes a failure: a short one does not read the whole disk."""
    tests = [*_ata_self_tests(data), *_scsi_self_tests(data), *_nvme_self_tests(data)]
    if tests:
        return next((test.has_failed for test in tests if test.has_failed or test.is_extended_pass), False)
    # Earlier versions of smartctl leave the log of a SAS disk out of their JSON.
    if (as_bounded_int(get_nested(data, "smartctl", "exit_status")) or 0) & SELF_TEST_ERROR_BIT:
        return True
    return False if "ata_smart_self_test_log" in data or "nvme_self_test_log" in data else None


def _self_test(kind: object, result: object, extended_kinds: Container[object], failures: range) -> SelfTest:
    return SelfTest(has_failed=result in failures, is_extended_pass=result == 0 and kind in extended_kinds)


def _ata_self_tests(data: JsonRow) -> Iterator[SelfTest]:
    """Yield the newest first, as for the other protocols. The low bits of a status are the part that remained."""
    log = get_nested(data, "ata_smart_self_test_log")
    for row in as_rows(get_nested(log, "extended", "table") or get_nested(log, "standard", "table")):
        status = as_bounded_int(get_nested(row, "status", "value"))
        result = None if status is None else status >> 4
        yield _self_test(get_nested(row, "type", "value"), result, ATA_EXTENDED_TESTS, ATA_FAILED_TESTS)


def _scsi_self_tests(data: JsonRow) -> Iterator[SelfTest]:
    for row in as_rows([data.get(f"scsi_self_test_{number}") for number in range(SCSI_LOG_ENTRIES)]):
        result = get_nested(row, "result", "value")
        yield _self_test(get_nested(row, "code", "value"), result, SCSI_EXTENDED_TESTS, SCSI_FAILED_TESTS)


def _nvme_self_tests(data: JsonRow) -> Iterator[SelfTest]:
    for row in as_rows(get_nested(data, "nvme_self_test_log", "table")):
        result = get_nested(row, "self_test_result", "value")
        yield _self_test(get_nested(row, "self_test_code", "value"), result, NVME_EXTENDED_TESTS, NVME_FAILED_TESTS)


def _nvme_fields(data: Mapping[str, Any]) -> dict[str, int | None]:
    log = data["nvme_smart_health_information_log"]
    if not isinstance(log, dict):
        return {}
    return {
        "critical": as_bounded_int(log.get("critical_warning")),
        "media_errors": as_bounded_int(log.get("media_errors")),
        "wear": as_bounded_int(log.get("percentage_used")),
        "spare": as_bounded_int(log.get("available_spare")),
        "spare_limit": as_bounded_int(log.get("available_spare_threshold")),
        "logged_errors": as_bounded_int(log.get("num_err_log_entries")),
    }


def _scsi_fields(data: Mapping[str, Any]) -> dict[str, int | None]:
    log = data.get("scsi_error_counter_log")
    fields: dict[str, int | None] = {}
    if isinstance(log, dict):
        counts = [
            as_bounded_int(get_nested(log, operation, "total_uncorrected_errors"))
            for operation in ("read", "write", "verify")
        ]
        known = [count for count in counts if count is not None]
        fields["uncorrectable"] = sum(known) if known else None
    if "scsi_grown_defect_list" in data:
        fields["reallocated"] = as_bounded_int(data["scsi_grown_defect_list"])
    wear = as_bounded_int(data.get("scsi_percentage_used_endurance_indicator"))
    return fields if wear is None else {**fields, "wear": wear}


def _ata_fields(data: Mapping[str, Any]) -> dict[str, Any]:
    """Return the `SmartData` fields of a SATA disk.

    The meaning of attributes 5, 197 and 198 depends on the model, so smartctl's name for them is checked.
    """
    table = as_rows(get_nested(data, "ata_smart_attributes", "table"))
    by_id = {as_bounded_int(row.get("id")): row for row in table}
    failing = (row for row in table if row.get("when_failed") == "now")
    log = get_nested(data, "ata_smart_error_log", "summary", "count")
    pending = _sector_count(by_id.get(PENDING_ID), PENDING)
    uncorrectable = _sector_count(by_id.get(UNCORRECTABLE_ID), UNCORRECTABLE)
    # An SSD that is not in smartctl's database gets the attribute names of a hard disk.
    model_unknown = data.get("in_smartctl_database") is False and data.get("rotation_rate") == 0
    counts = {PENDING_ID: pending, UNCORRECTABLE_ID: uncorrectable}
    uncertain = [
        as_text(by_id[attribute].get("name")) for attribute, count in counts.items() if model_unknown and count
    ]
    return {
        "reallocated": _sector_count(by_id.get(REALLOCATED_ID), REALLOCATED),
        "pending": None if model_unknown and pending else pending,
        "uncorrectable": None if model_unknown and uncorrectable else uncorrectable,
        "uncertain_counters": tuple(uncertain),
        "at_limit": tuple(as_text(row.get("name")) for row in failing if row.get("id") not in TEMPERATURE_ATTRIBUTES),
        "wear": _ata_wear(data, () if model_unknown else table),
        "logged_errors": as_bounded_int(
            log if log is not None else get_nested(data, "ata_smart_error_log", "extended", "count")
        ),
    }


def _sector_count(row: JsonRow | None, names: set[str]) -> int | None:
    """Return the attribute's raw value as smartctl displays it, or None if the attribute counts something else."""
    if row is None or as_text(row.get("name")) not in names:
        return None
    raw_string = get_nested(row, "raw", "string")
    if not isinstance(raw_string, str):
        return as_bounded_int(get_nested(row, "raw", "value"), MAX_SECTOR_COUNT)
    match = _COUNT_PATTERN.fullmatch(raw_string.strip())
    return as_bounded_int(int(match[1]), MAX_SECTOR_COUNT) if match and len(match[1]) < 20 else None


def _ata_wear(data: Mapping[str, Any], table: list[JsonRow] | tuple[()]) -> int | None:
    """Return the wear in percent: reported directly by smartctl 7.4, otherwise from a remaining-life attribute."""
    reported = as_bounded_int(get_nested(data, "endurance_used", "current_percent"))
    if reported is not None:
        return reported
    for row in table:
        if as_text(row.get("name")) in LIFE_LEFT:
            life_left = as_bounded_int(row.get("value"))
            return None if life_left is None or life_left > 100 else 100 - life_left
    return None


def get_nested(data: object, *names: str) -> Any:
    """Return the value at this path of keys in nested mappings, or None if there is none."""
    for name in names:
        if not isinstance(data, Mapping):
            return None
        data = data.get(name)
    return data


def as_rows(value: object) -> list[JsonRow]:
    """Return the objects in a list, or an empty list for any other type."""
    return [row for row in value if isinstance(row, dict)] if isinstance(value, list) else []


def as_text(value: object) -> str:
    """Return a string stripped of whitespace, or "" for any other type."""
    return value.strip() if isinstance(value, str) else ""


def as_bounded_int(value: object, limit: int = 1 << 48) -> int | None:
    """Return an integer from 0 to below `limit`, otherwise None. Larger values are packed fields or mean "unknown"."""
    if isinstance(value, bool) or not isinstance(value, int):
        return None
    return value if 0 <= value < limit else None
