"""Judge what NUT reports about a UPS, for the application and for notifications."""

from __future__ import annotations

import re
from collections.abc import Iterable
from enum import Enum

# Some models let a full battery discharge down to this level while they have mains power.
HOVER_CHARGE_PERCENT = 90
# Each driver has its own words for ups.test.result. apcsmart reports "BT" for a weak battery and "NG" for an overload.
_FAILED_TEST = re.compile(r"fail|error|warning|bad|^(BT|NG)$", re.IGNORECASE)


class UpsFault(str, Enum):
    """The values end the keys of problems, and are the alerts' label `cause`."""

    NO_DATA = "stale"
    FORCED_SHUTDOWN = "forced"
    ON_BATTERY = "battery"
    DISCHARGING = "discharging"  # without OB, so upsmon never shuts down
    CALIBRATING = "calibrating"
    UNKNOWN_SOURCE = "source"
    LOW_BATTERY = "low"
    WORN_BATTERY = "replace"
    OUTPUT = "output"
    ALARM = "alarm"
    FAILED_TEST = "test"


def find_ups_faults(
    status: Iterable[str], charge_percent: float | None, alarm: str, test_result: str
) -> list[UpsFault]:
    """Return the faults of a UPS. `status` are the words of ups.status."""
    flags = set(status)
    has_data = bool(flags) and "WAIT" not in flags
    is_low = "LB" in flags
    is_hovering = "OL" in flags and not is_low and (charge_percent or 0) >= HOVER_CHARGE_PERCENT
    is_draining = "OB" in flags or ("DISCHRG" in flags and not is_hovering)
    is_calibrating = is_draining and "CAL" in flags and not is_low
    conditions = {
        UpsFault.NO_DATA: not has_data,
        UpsFault.FORCED_SHUTDOWN: "FSD" in flags,
        UpsFault.ON_BATTERY: "OB" in flags and not is_calibrating,
        UpsFault.DISCHARGING: is_draining and "OB" not in flags and not is_calibrating,
        UpsFault.CALIBRATING: is_calibrating,
        UpsFault.UNKNOWN_SOURCE: has_data and flags.isdisjoint(("OL", "OB", "DISCHRG", "FSD", "BYPASS", "OFF")),
        UpsFault.LOW_BATTERY: is_low,
        UpsFault.WORN_BATTERY: "RB" in flags,
        UpsFault.OUTPUT: not flags.isdisjoint(("OVER", "BYPASS", "OFF")),
        UpsFault.ALARM: "ALARM" in flags or bool(alarm),
        UpsFault.FAILED_TEST: bool(_FAILED_TEST.search(test_result)),
    }
    return [fault for fault in UpsFault if conditions[fault]]
