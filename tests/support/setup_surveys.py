"""A cluster description, and surveys of machines that pass all setup checks."""

from dataclasses import replace
from typing import Any

from nasclustergui.cluster.setup.checks.model import CheckReport, InterfaceAddress, MachineSurvey, NetworkPathStatus
from nasclustergui.cluster.setup.checks.report import build_report
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey, SurveyedDevice
from nasclustergui.machines.joining.model import MachineInspection

NUMBERS = (1, 2, 3)
DESCRIPTION = ClusterDescription(
    "web", tuple(MachineDescription(f"node{n}", f"192.0.2.{n}", NodeRole.MANAGER) for n in NUMBERS)
)
DISKS = (
    SurveyedDevice("/dev/sda", 64 << 30, findings=(DiskFinding(DiskFindingKind.MOUNTED, "/"),)),
    SurveyedDevice("/dev/sdb", 4 << 40, serial="4711", findings=(DiskFinding(DiskFindingKind.ZEROS),)),
)


def survey(n: int, **changes: Any) -> MachineSurvey:
    healthy = MachineSurvey(
        f"node{n}",
        address=f"192.0.2.{n}",
        inspection=MachineInspection(hostname=f"node{n}", machine_id=str(n), os_name="Debian 13", os_version="13"),
        distribution="debian",
        tools=frozenset({"systemd", "apt-get", "ip", "ss"}),
        cores=4,
        memory_bytes=7800 << 20,
        free_bytes_by_mount={"/": 50 << 30},
        interfaces=(InterfaceAddress(f"192.0.2.{n}/24", "eth0"),),
        network_paths={f"192.0.2.{other}": NetworkPathStatus.FULL_MTU for other in NUMBERS},
    )
    return replace(healthy, **changes)


def report_with(*changed: MachineSurvey, description: ClusterDescription = DESCRIPTION) -> CheckReport:
    return build_report(description, {machine.name: machine for machine in (*map(survey, NUMBERS), *changed)})


def inspection_of(report: CheckReport) -> SetupInspection:
    return SetupInspection(report, {name: DiskSurvey(name, DISKS) for name in report.machines})
