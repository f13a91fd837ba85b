"""The collector and the application judge the same disks, through the real script and a fake smartctl."""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.nodes.machine.status_text import health_label
from nasclustergui.core.command import Result
from nasclustergui.machines.details.parse import parse_smart_report
from nasclustergui.machines.details.scripts import SMART_SCRIPT
from nasclustergui.machines.details.smart import known_disk_file, parse_smart
from nasclustergui.machines.programs.catalog import SMARTD

ASLEEP = {"smartctl": {"messages": [{"string": "Device is in STANDBY mode, exit(2)"}], "exit_status": 2}}
UNIDENTIFIED = {"smartctl": {"messages": [{"string": "Read Device Identity failed: Input/output error"}]}}
SHORT = 1
LONG = 2
BEHIND_CONTROLLER = "/dev/bus/0 -d megaraid,4"
FAKE_SMARTCTL = """#!/bin/sh
cd "${0%/*}" || exit
[ "$1" != --scan ] || exec cat scan
case "$*" in *"-n standby"*"-l selftest"*) ;; *) exit 1 ;; esac
for last; do :; done
cat "${last##*/}.json"
"""


def report(serial: str = "Z1", **fields: Any) -> dict[str, Any]:
    return {"smartctl": {}, "model_name": "WD40", "serial_number": serial, "smart_status": {"passed": True}} | fields


def ata_log(*tests: tuple[int, int]) -> dict[str, Any]:
    table = [{"type": {"value": kind}, "status": {"value": result << 4 | bool(result)}} for kind, result in tests]
    return {"ata_smart_self_test_log": {"standard": {"table": table}}}


def scsi_log(*tests: tuple[int, int]) -> dict[str, Any]:
    return {
        f"scsi_self_test_{number}": {"code": {"value": kind}, "result": {"value": result}}
        for number, (kind, result) in enumerate(tests)
    }


def nvme_log(*tests: tuple[int, int]) -> dict[str, Any]:
    table = [{"self_test_code": {"value": kind}, "self_test_result": {"value": result}} for kind, result in tests]
    return {"nvme_self_test_log": {"table": table}}


def pending(name: str, **fields: Any) -> dict[str, Any]:
    return report(ata_smart_attributes={"table": [{"id": 197, "name": name, "raw": {"value": 1}}]}, **fields)


FAILED_TEST = report(**ata_log((LONG, 7)))


class FakeNode:
    """The installed program, with all its paths below one folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for path, text in SMARTD.files().items():
            self._write(path, self._relocated(text))
        self._write("/bin/smartctl", FAKE_SMARTCTL)
        self._write("/bin/lsblk", f"#!/bin/sh\ncat {folder}/bin/listing\n")

    def _write(self, path: str, text: str) -> None:
        file = self.folder / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def _relocated(self, text: str) -> str:
        return text.replace("/var/lib/", f"{self.folder}/var/lib/").replace("/usr/local/sbin:", f"{self.folder}/bin:")

    def attach(self, disks: dict[str, dict[str, Any]], transport: str = "sata") -> None:
        self._write("/bin/listing", "".join(f"{name} disk {transport} \n" for name in disks if " " not in name))
        self._write("/bin/scan", "".join(f"{name} # a comment\n" for name in disks))
        for name, output in disks.items():
            self._write(f"/bin/{Path(name.split()[0]).name}.json", json.dumps(output))

    def faults(self) -> set[tuple[str, str]]:
        """Return the published (device, cause) pairs, after checking that the application finds the same."""
        output = subprocess.check_output(["sh", "-c", self._relocated(SMART_SCRIPT)], text=True)
        shown = {(disk.device, fault) for disk in parse_smart_report("n", Result(0, output)) for fault in disk.faults}
        subprocess.run([sys.executable, "-ISB", f"{self.folder}{SMARTD.main_file}"], check=True)
        files = (self.folder / "var/lib/prometheus/node-exporter").glob("*.prom")
        published = set(re.findall(r'device="(.*?)".*cause="(.*?)"', "".join(file.read_text() for file in files)))
        assert published == shown
        return published


@pytest.fixture
def node(tmp_path: Path) -> FakeNode:
    if sys.platform != "linux":
        pytest.skip("The nodes run Linux.")
    return FakeNode(tmp_path)


@pytest.mark.parametrize("log", [ata_log, scsi_log, nvme_log])
@pytest.mark.parametrize(
    ("newest_first", "label"),
    [
        ([(LONG, 7)], "Self-test failed"),
        ([(SHORT, 5), (LONG, 0)], "Self-test failed"),
        ([(SHORT, 0), (LONG, 7)], "Self-test failed"),
        ([(LONG, 15), (LONG, 1), (LONG, 7)], "Self-test failed"),
        ([(LONG, 0), (LONG, 7)], "Healthy"),
        ([(LONG, 2), (SHORT, 1)], "Healthy"),
        ([], "Healthy"),
    ],
)
def test_only_a_later_long_test_supersedes_a_failure(log: Any, newest_first: list[Any], label: str) -> None:
    assert health_label(parse_smart("/dev/sda", json.dumps(report(**log(*newest_first))))).text == label


def test_exit_status_stands_in_for_a_log_that_is_not_in_the_json() -> None:
    assert parse_smart("/dev/sda", json.dumps(report(smartctl={"exit_status": 128}))).self_test_failed


def test_failed_self_test_lasts_through_sleep_and_an_unreadable_log(node: FakeNode) -> None:
    for output in (FAILED_TEST, ASLEEP, report(), report()):
        node.attach({BEHIND_CONTROLLER: output})
        assert node.faults() == {(BEHIND_CONTROLLER, "SelfTest")}
    node.attach({BEHIND_CONTROLLER: report(**ata_log((LONG, 0), (LONG, 7)))})
    assert not node.faults()


def test_replacement_does_not_inherit_a_fault(node: FakeNode) -> None:
    node.attach({"/dev/sda": FAILED_TEST})
    assert node.faults()
    node.attach({"/dev/sda": report("Z2")})
    assert not node.faults()
    assert not node.faults()


def test_drive_database_decides_what_attribute_197_means(node: FakeNode) -> None:
    unknown_ssd = pending("Current_Pending_Sector", in_smartctl_database=False, rotation_rate=0)
    disks = (pending("Current_Pending_ECC_Cnt"), unknown_ssd, pending("Current_Pending_Sector"))
    node.attach(
        {f"/dev/sd{letter}": disk | {"serial_number": letter} for letter, disk in zip("abc", disks, strict=True)}
    )
    assert node.faults() == {("/dev/sdc", "CurrentPendingSector")}


def test_disk_is_missing_until_it_returns_or_is_forgotten(node: FakeNode) -> None:
    both = {"/dev/sda": report("Z1"), "/dev/sdb": report("Z2")}
    renamed = {"/dev/sda": report("Z2")}
    missing = {("/dev/sda (Z1)", "Missing")}
    for disks, expected in ((both, set()), (renamed, missing), (both, set()), (renamed, missing), (renamed, missing)):
        node.attach(disks)
        assert node.faults() == expected
    Path(f"{node.folder}{known_disk_file('Z1')}").unlink()
    assert not node.faults()


def test_disk_that_no_longer_identifies_itself_is_not_responding(node: FakeNode) -> None:
    for output, expected in ((report(), set()), (ASLEEP, set()), (UNIDENTIFIED, {("/dev/sda", "NoAnswer")})):
        node.attach({"/dev/sda": output})
        assert node.faults() == expected


def test_neither_an_unplugged_usb_disk_nor_a_failed_listing_means_missing(node: FakeNode) -> None:
    node.attach({"/dev/sda": report("USB")}, transport="usb")
    assert not node.faults()
    node.attach({})
    assert not node.faults()
    node.attach({"/dev/sda": report()})
    assert not node.faults()
    (node.folder / "bin/listing").unlink()
    assert not node.faults()


def test_warnings_of_the_earlier_program_are_withdrawn(node: FakeNode) -> None:
    node._write("/var/lib/prometheus/node-exporter/nascluster-smartd.123.prom", 'x{device="a",cause="Health"} 1\n')
    node.attach({})
    assert not node.faults()
