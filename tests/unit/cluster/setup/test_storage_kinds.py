"""What each kind of storage would be on the inspected machines."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.storage_kinds import failover_findings, gluster_capacity
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.events import Severity
from nasclustergui.machines.block_devices.model import DiskPreparation, DiskSurvey
from tests.support.setup_surveys import DESCRIPTION, DISKS, report_with, survey

TIB = 1 << 40


def machines_with(*sizes: list[int], **changes: Any) -> tuple[ClusterDescription, SetupInspection]:
    """Return three machines with selected disks of these sizes. `changes` apply to all disks."""
    surveys = {}
    machines = []
    for machine, own_sizes in zip(DESCRIPTION.machines, sizes, strict=True):
        disks = tuple(
            replace(DISKS[1], path=f"/dev/vd{n}", size=size, serial="", **changes) for n, size in enumerate(own_sizes)
        )
        surveys[machine.name] = DiskSurvey(machine.name, disks)
        machines.append(replace(machine, disks=tuple(disk.path for disk in disks)))
    return replace(DESCRIPTION, machines=tuple(machines)), SetupInspection(report_with(), surveys)


def obstacles(description: ClusterDescription, inspection: SetupInspection) -> list[str]:
    findings = failover_findings(description, inspection)
    return [" ".join(finding.text.split()) for finding in findings if finding.severity is Severity.CRITICAL]


def test_smallest_disk_of_each_replica_set_counts() -> None:
    description, inspection = machines_with([5 * TIB, TIB], [5 * TIB, 2 * TIB], [4 * TIB, 2 * TIB, TIB])
    assert gluster_capacity(description, inspection, is_thin=False) == 5 * TIB
    assert gluster_capacity(description, inspection, is_thin=True) == pytest.approx(4 * TIB)


def test_nothing_speaks_against_three_fast_disks() -> None:
    assert failover_findings(*machines_with([TIB], [TIB], [TIB])) == []


def test_hard_disks_are_a_warning() -> None:
    (finding,) = failover_findings(*machines_with([TIB], [TIB], [TIB], rotational=True))
    assert finding.severity is Severity.WARN


def test_obstacles_of_disks_have_their_figures() -> None:
    assert obstacles(*machines_with([4 << 30], [4 << 30], [])) == [
        "A failover volume needs a disk in each of 3 machines, but 2 have a selected disk",
        "node1, node2: /dev/vd0 has 4.0 GiB, but a failover volume needs disks of at least 5.0 GiB",
    ]


def test_disks_that_were_prepared_for_bricks_are_an_obstacle() -> None:
    prepared = machines_with([TIB], [TIB], [TIB], preparation=DiskPreparation("1", "/bricks/vd0"))
    assert obstacles(*prepared) == ["node1, node2, node3: /dev/vd0 is formatted for GlusterFS"]


@pytest.mark.parametrize(
    ("changes", "text"),
    [
        ({"inspection": replace(survey(2).inspection, os_name="Debian 12", os_version="12")}, "not Debian 12"),
        ({"memory_bytes": 4 << 30}, "node2 has 4.0 GiB of memory, but needs"),
        ({"missing_drivers": ("btrfs",)}, "lacks the module btrfs"),
        ({"has_ceph_configuration": True}, "data of a Ceph cluster"),
        ({"is_member": True, "is_set_up": True}, "was set up with GlusterFS"),
    ],
)
def test_one_machine_rules_out_a_failover_volume(changes: dict[str, Any], text: str) -> None:
    description, inspection = machines_with([TIB], [TIB], [TIB])
    (obstacle,) = obstacles(description, replace(inspection, report=report_with(survey(2, **changes))))
    assert text in obstacle
