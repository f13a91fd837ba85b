"""Parse and assess the SMART data of a disk. A disk that reports nothing is never considered healthy."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from nasclustergui.core.stored import stored_as
from nasclustergui.machines.details.sections import JsonRow, as_bounded_int, as_rows, as_text, get_nested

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
MAX_SECTOR_COUNT = 1 << 32  # 2 TB of bad sectors; a larger raw value is a packed field
# the raw16(raw16) format shows the other packed values in parentheses
_COUNT_PATTERN = re.compile(r"(\d+)(?: \(\d+ \d+\))?")


class SmartUnavailableReason(StrEnum):
    NONE = ""
    NOT_INSTALLED = "not-installed"  # smartctl is not installed on the node
    TOO_OLD = "too-old"  # smartctl before 7.0 has no JSON output
    NO_PERMISSION = "no-permission"
    VIRTUAL = "virtual"  # a virtual machine's disk
    USB_BRIDGE = "usb-bridge"  # the adapter doesn't pass SMART commands through
    UNSUPPORTED = "unsupported"
    OFF = "off"  # SMART is disabled on the disk
    ASLEEP = "asleep"  # in standby, and deliberately not woken
    NO_ANSWER = "no-answer"  # smartctl timed out; the disk may be failing
    UNREADABLE = "unreadable"  # the output could not be parsed


class DiskHealth(StrEnum):
    GOOD = "good"
    WARNING = "watch"
    FAILING = "failing"
    UNKNOWN = "unknown"


@stored_as(unavailable_reason="silence", uncertain_counters="doubted", logged_errors="logged", smartctl_message="said")
@dataclass(frozen=True)
class SmartData:
    """The SMART data of one disk. A count is None if the disk has no such counter.

    Attributes:
        device: "/dev/sda", or "/dev/bus/0 -d megaraid,4" behind a RAID controller.
        unavailable_reason: Why the disk has no self-assessment.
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

    @property
    def health(self) -> DiskHealth:
        """The worst condition reported. Never GOOD unless the disk gave a self-assessment."""
        only_hot = self.critical == NVME_TEMPERATURE_BIT  # smartctl reports overheating as "failed" too
        if (self.passed is False and not only_hot) or (self.critical or 0) & ~NVME_TEMPERATURE_BIT:
            return DiskHealth.FAILING
        if self.has_io_errors or self.reallocated or self.uncertain_counters or self.at_limit or self._is_worn:
            return DiskHealth.WARNING
        return DiskHealth.GOOD if self.passed and not self.unavailable_reason else DiskHealth.UNKNOWN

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


def parse_smart(device: str, output: str) -> SmartData:
    """Parse `smartctl --json -i -H -A -l error` for one disk (smartmontools 7.0 or later). Never raises.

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
