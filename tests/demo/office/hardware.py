"""Fictional hardware for the demo's nodes. The lab's nodes are containers, whose disks are files without SMART data."""

import json
import re
from collections.abc import Callable, Iterable
from typing import Any

from tests.demo.office.names import FURTHER_DISKS, KERNEL
from tests.lab.disks import MODEL as LAB_MODEL

DISK_MODEL = "Example NAS Disk"
SYSTEM_DISK = "sda"
MEMORY_KIB = 4 << 20
_HOST_DISK = "/dev/vda"
_GUEST_DISKS = {"vda": SYSTEM_DISK, "vdb": "sdf", "vdc": "sdg", "vdd": "sdh"}
_OSD_DISKS = {"sdb": "sdi"}
_SECTION = re.compile(r"\n@@(\w+)\n(.*?)(?=\n@@)", re.DOTALL)


def with_hardware(output: str, node_number: int, disks: Iterable[str], failed_disk: str = "") -> str:
    """Replace the hardware in the output of lsblk and of the facts and SMART scripts. Other output stays."""
    if output.startswith("\n@@not-installed\n"):
        reports = (
            f"\n@@smart /dev/{disk}\n{_smart_report(node_number, disk, has_failed=disk == failed_disk)}\n"
            for disk in (SYSTEM_DISK, *disks)
        )
        return "".join(reports) + "\n@@end\n"
    if re.match(r'\{\s*"blockdevices"', output) and '"serial"' in output:
        return _block_devices(output, node_number)
    if not output.startswith("\n@@dmi\n"):
        return output
    sections: dict[str, Callable[[str], str]] = {
        "dmi": lambda _text: _dmi(node_number),
        "virt": lambda _text: "none\n",
        "memory": lambda _text: f"MemTotal: {MEMORY_KIB} kB\nSwapTotal: 0 kB\n",
        "hwmon": lambda _text: f"k10temp|Tctl|{41 + 2 * node_number}000|95000\n",
        "lsblk": lambda text: _block_devices(text, node_number),
    }
    return _SECTION.sub(lambda match: f"\n@@{match[1]}\n{sections.get(match[1], str)(match[2])}", output)


def rename_further_disk(text: str, node_number: int) -> str:
    """Give a disk that was added to the node the same model and serial number in the survey as in its SMART data."""
    for disk in FURTHER_DISKS.get(node_number, ()):
        text = re.sub(r"LAB[0-9A-F]{9}", _serial(node_number, disk), text)
    return text.replace(LAB_MODEL, DISK_MODEL)


def rename_system_disk(text: str) -> str:
    return text.replace(_HOST_DISK, f"/dev/{SYSTEM_DISK}")


def supplement_disk_names(node_numbers: Iterable[int]) -> dict[str, str]:
    """Map the names and serial numbers of the DRBD and Ceph labs' disks to those of disks that hold no bricks."""
    serials = {f"LAB-{n}-{old}": _serial(n, new) for n in node_numbers for old, new in _GUEST_DISKS.items()}
    return _GUEST_DISKS | serials | _OSD_DISKS | {"virtio": "ata"}


def with_kubernetes_hardware(fields: dict[str, Any]) -> dict[str, Any]:
    """Replace what a kubelet reports about the host in one JSON object. Other objects are returned as they are."""
    if "kernelVersion" in fields:
        return fields | dict.fromkeys(("machineID", "systemUUID", "bootID"), "") | {"kernelVersion": KERNEL}
    if {"memory", "pods"} <= fields.keys():
        return fields | {"memory": f"{MEMORY_KIB}Ki"}
    if {"memory", "max_pods"} <= fields.keys():
        return fields | {"memory": MEMORY_KIB * 1024}
    return fields


def _dmi(node_number: int) -> str:
    values = {
        "sys_vendor": "Example Systems",
        "product_name": "Storage Server 4",
        "product_serial": f"DEMO-{node_number:04}",
        "board_name": "Example Board",
        "bios_version": "2.4",
        "bios_date": "03/12/2025",
    }
    return "".join(f"{name}={value}\n" for name, value in values.items())


def _serial(node_number: int, disk: str) -> str:
    return f"DEMO{node_number}{disk[-1].upper()}0042"


def _block_devices(lsblk_output: str, node_number: int) -> str:
    devices = [device for device in json.loads(lsblk_output)["blockdevices"] if device["path"].startswith("/dev/sd")]
    for device in devices:
        device.update(model=DISK_MODEL, serial=_serial(node_number, device["path"]), tran="sata", state="running")
    return json.dumps({"blockdevices": sorted(devices, key=lambda device: device["path"])}) + "\n"


def _smart_report(node_number: int, disk: str, *, has_failed: bool) -> str:
    """Return what `smartctl --json` prints for a SATA disk."""
    position = ord(disk[-1]) - ord("a")
    counters = {5: "Reallocated_Sector_Ct", 197: "Current_Pending_Sector", 198: "Offline_Uncorrectable"}
    bad_sectors = 1864 if has_failed else 0
    raw = {"value": bad_sectors, "string": str(bad_sectors)}
    attributes = [{"id": number, "name": name, "raw": raw} for number, name in counters.items()]
    report: dict[str, Any] = {
        "smartctl": {"version": [7, 3], "exit_status": 0},
        "device": {"name": f"/dev/{disk}", "protocol": "ATA"},
        "model_name": DISK_MODEL,
        "serial_number": _serial(node_number, disk),
        "rotation_rate": 7200,
        "smart_status": {"passed": not has_failed},
        "power_on_time": {"hours": 14_200 + 310 * node_number + position},
        "temperature": {"current": 31 + node_number + position},
        "ata_smart_attributes": {"table": attributes},
        "ata_smart_error_log": {"summary": {"count": 0}},
    }
    return json.dumps(report)
