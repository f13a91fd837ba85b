"""The table of all disks, and `node disk status`."""

import json
from argparse import Namespace
from dataclasses import replace
from unittest.mock import MagicMock, Mock

from nasclustergui.cluster.disks.cli import show_status
from nasclustergui.cluster.disks.inventory import cluster_disks
from nasclustergui.cluster.nodes.cli.machine import show
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.console.exit_codes import Exit
from nasclustergui.machines.details.model import BlockDevice, MachineDetails, MachineFacts, MountedFileSystem
from nasclustergui.machines.details.smart import SmartData, SmartUnavailableReason
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_rules
from nasclustergui.subsystems.monitoring.model import Alert, MonitoringState
from tests.recorded import ceph_states, pools
from tests.recorded.states import having
from tests.support import cluster_scenes

DEVICES = (BlockDevice("/dev/sda", mounts=("/bricks/d1",)), BlockDevice("/dev/sdb"), BlockDevice("/dev/sdc"))
SMART = (
    SmartData("/dev/sda", serial="Z1", passed=False, celsius=51),
    SmartData("/dev/sdb", passed=True),
    SmartData("/dev/bus/0 -d megaraid,4", passed=True, reallocated=8),
)
DETAILS = MachineDetails(MachineFacts(devices=DEVICES), 1.0, SMART, 1.0)
CEPH = replace(ceph_states.healthy(), osds=(replace(ceph_states.osd(0, "node1"), devices=("/dev/sdb",)),))
CLUSTER = having(cluster_scenes.healthy(), gluster=pools.state(pools.volume()), ceph=CEPH)


def test_command_lists_health_and_users_and_names_unread_nodes(capsys) -> None:
    session = Mock(read_all=lambda _job: CLUSTER)
    session.nodes_manager.inspector.cached_details = {"node1": DETAILS}.get
    assert show_status(session, Namespace(json=True)) is Exit.FAILED
    data = json.loads(capsys.readouterr().out)
    assert [(disk["status"], disk["used_by"]) for disk in data["disks"]] == [
        ("critical", ["data"]),
        ("ok", ["osd.0"]),
        ("unknown", []),
        ("warn", []),
    ]
    assert (data["disks"][0]["serial"], data["disks"][0]["celsius"]) == ("Z1", 51)
    assert data["errors"].keys() == {node.name for node in CLUSTER.nodes.nodes} - {"node1"}


def test_old_reading_keeps_faults_but_calls_no_disk_healthy() -> None:
    state = replace(CLUSTER, machine_details={"node1": replace(DETAILS, smart_error="Timed out.")})
    assert [disk.status[0] for disk in cluster_disks(state)] == ["critical", "stale", "unknown", "warn"]


def test_failed_self_test_marks_the_disk_but_not_its_replacement() -> None:
    alert = Alert("disk-self-test", "node1", 1, 0, labels=(("device", "/dev/sdb"), ("disk", "WD40, S/N:Z2, FW:1")))
    for serial, expected in (("Z2", "critical"), ("Z3", "ok")):
        smart = SmartData("/dev/sdb", serial=serial, passed=True, self_test_failed=serial == "Z2")
        details = replace(DETAILS, facts=MachineFacts(devices=(BlockDevice("/dev/sdb"),)), smart=(smart,))
        state = replace(
            having(CLUSTER, monitoring=MonitoringState(alerts=(alert,))), machine_details={"node1": details}
        )
        assert cluster_disks(state)[0].status[0] == expected


def test_verdict_of_the_node_is_reported_once_whether_or_not_its_disks_were_read() -> None:
    labels = (("cause", "Health"), ("device", "/dev/sda"), ("disk", "WD40, S/N:Z1"))
    alert = Alert("disk-failing", "node1", 1, 0, firing=True, labels=labels)
    state = having(CLUSTER, monitoring=MonitoringState(rules=tuple(builtin_rules().values()), alerts=(alert,)))
    for details in ({}, {"node1": DETAILS}):
        problems = find_problems(replace(state, machine_details=details))
        assert [each.title for each in problems if "sda" in each.key] == ["Disk sda in node1 is failing"]


def test_missing_disk_is_listed_and_fails_node_show(capsys) -> None:
    missing = SmartData("/dev/sdd (Z9)", SmartUnavailableReason.MISSING, serial="Z9", passed=True)
    details = replace(DETAILS, smart=(missing,))
    assert cluster_disks(replace(CLUSTER, machine_details={"node1": details}))[-1].status == ("critical", "Missing")
    assert show_node(details) is Exit.FAILED
    assert "dropped off the bus" in capsys.readouterr().out


def test_node_show_fails_for_io_errors_on_a_disk_without_a_brick() -> None:
    for has_io_errors, expected in ((True, Exit.FAILED), (False, Exit.OK)):
        mounted = MountedFileSystem("/dev/sdb", "xfs", "/backup", 9, 1, 8, None, None, has_io_errors=has_io_errors)
        assert show_node(MachineDetails(MachineFacts(devices=DEVICES, filesystems=(mounted,)))) is expected


def show_node(details: MachineDetails) -> Exit:
    session = MagicMock(profile=cluster_scenes.PROFILE)
    session.nodes.__contains__.return_value = True
    session.nodes_manager.inspector.cached_details.return_value = details
    return show(session, Namespace(name="node1", json=False))
