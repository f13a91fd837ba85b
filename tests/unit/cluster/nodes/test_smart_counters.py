"""SATA attributes 5, 197 and 198 are interpreted by their smartctl names; SAS and NVMe errors are not sectors."""

import json
from typing import Any

import pytest

from nasclustergui.cluster.nodes.machine import status_text
from nasclustergui.cluster.nodes.machine.health import machine_problems
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.details.smart import DiskHealth, SmartData, parse_smart
from nasclustergui.session.state import ClusterState
from tests.support.cluster_scenes import PROFILE

Attribute = tuple[int, str, int, str]  # id, name, raw value, and the raw value as smartctl formats it


def smartctl_json(protocol: str, **more: Any) -> str:
    return json.dumps(
        {
            "smartctl": {"version": [7, 4], "exit_status": 0},
            "device": {"name": "/dev/sda", "protocol": protocol},
            "model_name": "EXAMPLE 1",
            "smart_status": {"passed": True},
            **more,
        }
    )


def sata(*attributes: Attribute, failed: str = "", **more: Any) -> SmartData:
    table = [
        {
            "id": number,
            "name": name,
            "value": 100,
            "worst": 100,
            "thresh": 10,
            "when_failed": failed,
            "raw": {"value": raw, "string": written},
        }
        for number, name, raw, written in attributes
    ]
    return parse_smart("/dev/sda", smartctl_json("ATA", ata_smart_attributes={"revision": 16, "table": table}, **more))


def titles(smart: SmartData) -> list[str]:
    state = ClusterState(PROFILE, machine_details={"node1": MachineDetails(smart=(smart,), smart_at=1.0)})
    return [problem.title for problem in machine_problems(state)]


@pytest.mark.parametrize(
    ("attribute", "reallocated"),
    [
        ((5, "Reallocated_Sector_Ct", 2000 << 32, "0 (2000 0)"), 0),
        ((5, "Reallocated_Sector_Ct", (7 << 16) + 16, "16 (0 7)"), 16),
        ((5, "Retired_Block_Count", 3, "3"), 3),
        ((5, "Retried_Blk_Ct", 3, "3"), None),
        ((5, "Reallocated_Sector_Ct", 1 << 40, "0x010000000000"), None),
        ((5, "Reallocated_Sector_Ct", 1 << 40, "9" * 5000), None),
    ],
)
def test_packed_and_renamed_reallocations(attribute: Attribute, reallocated: int | None) -> None:
    found = sata(attribute)
    assert found.reallocated == reallocated
    assert found.health is (DiskHealth.WARNING if reallocated else DiskHealth.GOOD)


@pytest.mark.parametrize(
    "attribute",
    [
        (197, "Total_Unc_Read_Failures", 9, "9"),  # OCZ Vector
        (198, "Host_Reads_GiB", 51234, "51234"),
        (197, "Current_Pending_ECC_Cnt", 1, "1"),  # Crucial MX500
        (197, "ECC_Error_Count", 7, "7"),
        (197, "Read_Failure_Blk_Ct", 12, "12"),  # Indilinx
        (198, "Read_Sectors_Tot_Ct", 88123456, "88123456"),
        (198, "Uncorrectable_Sector_Ct", 5 << 32, "5/0"),  # Kingston with a SandForce controller
        (197, "Not_In_Use", 1, "1"),
        (198, "Total_Offl_Uncorrectabl", 2, "2"),  # cumulative; never decreases
    ],
)
def test_no_alert_for_a_counter_with_another_name(attribute: Attribute) -> None:
    found = sata(attribute)
    assert found.health is DiskHealth.GOOD
    assert titles(found) == []


@pytest.mark.parametrize("name", ["Current_Pending_Sector", "Pending_Sector_Count"])
def test_pending_sectors_are_an_alert(name: str) -> None:
    found = sata((197, name, 8, "8"))
    assert found.pending == 8
    assert titles(found) == ["Disk sda in node1 has unreadable sectors"]


def test_ssd_unknown_to_smartctl_gets_a_warning_but_no_alert() -> None:
    counters = (198, "Offline_Uncorrectable", 51234, "51234"), (233, "Media_Wearout_Indicator", 0, "0")
    found = sata(*counters, in_smartctl_database=False, rotation_rate=0)
    assert (found.uncorrectable, found.wear, found.health) == (None, None, DiskHealth.WARNING)
    assert titles(found) == []
    assert status_text.warning_signs(found) == [
        "Offline_Uncorrectable may be misinterpreted because smartctl does not know this model"
    ]
    hard_disk = sata(*counters, in_smartctl_database=False, rotation_rate=7200)
    assert hard_disk.uncorrectable == 51234


def test_attribute_at_its_threshold_is_reported_except_temperature() -> None:
    found = sata((184, "End-to-End_Error", 4, "4"), (190, "Airflow_Temperature_Cel", 51, "51"), failed="now")
    assert (found.at_limit, found.health) == (("End-to-End_Error",), DiskHealth.WARNING)
    assert status_text.warning_signs(found) == ["End-to-End_Error reached the vendor's threshold"]
    assert sata((184, "End-to-End_Error", 4, "4"), failed="past").health is DiskHealth.GOOD


def test_errors_of_sas_and_nvme_are_not_called_sectors() -> None:
    log = {"read": {"total_uncorrected_errors": 2}, "write": {"total_uncorrected_errors": 1}}
    sas = parse_smart("/dev/sda", smartctl_json("SCSI", scsi_error_counter_log=log))
    nvme = parse_smart("/dev/sda", smartctl_json("NVMe", nvme_smart_health_information_log={"media_errors": 5}))
    assert status_text.warning_signs(sas) == ["3 uncorrected errors"]
    assert titles(sas) == titles(nvme) == ["Disk sda in node1 has uncorrectable errors"]
