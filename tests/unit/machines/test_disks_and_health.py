"""Parsing disks from findmnt and lsblk, and deriving the problems of the nodes."""

import json
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Action, Severity
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.machines.disks import has_unmounted_disk, parse_filesystems
from nasclustergui.machines.health import change_events, problems
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState

GIB = 1 << 30


def mount(target: str, fstype: str = "xfs", size: int | str = 8 * GIB, options: str = "rw,relatime") -> dict[str, Any]:
    return {"target": target, "source": "/dev/sdb1", "fstype": fstype, "size": size, "avail": GIB, "options": options}


def findmnt_output(*rows: dict[str, Any]) -> Result:
    return Result(0, json.dumps({"filesystems": list(rows)}))


def test_data_file_system_can_hold_brick() -> None:
    (disk,) = parse_filesystems(findmnt_output(mount("/bricks/d1")), "node1", "Rack A")
    assert (disk.key, disk.label, disk.size, disk.free, disk.rack) == (
        "node1:/bricks/d1",
        "d1",
        8 * GIB,
        GIB,
        "Rack A",
    )
    assert disk.usable
    assert not disk.warning


@pytest.mark.parametrize(
    ("row", "problem"),
    [
        (mount("/boot/efi", "vfat"), "boot loader"),
        (mount("/mnt/usb", "vfat"), "extended attributes"),
        (mount("/bricks/d1", options="ro,relatime"), "read-only"),
        (mount("/bricks/d1", size=100 << 20), "smaller than"),
    ],
)
def test_unsuitable_file_system_has_reason(row: dict[str, Any], problem: str) -> None:
    (disk,) = parse_filesystems(findmnt_output(row), "node1")
    assert problem in disk.unusable_reason


def test_root_file_system_is_allowed_with_warning() -> None:
    (disk,) = parse_filesystems(findmnt_output(mount("/", "ext4")), "node1")
    assert disk.usable
    assert "operating system" in disk.warning


def test_network_and_container_mounts_are_ignored() -> None:
    assert parse_filesystems(findmnt_output(mount("/mnt/x", "nfs4"), mount("/var/lib/x", "overlay")), "node1") == ()


def test_sizes_as_strings_and_empty_output() -> None:
    (disk,) = parse_filesystems(findmnt_output(mount("/bricks/d1", size=str(8 * GIB))), "node1")
    assert disk.size == 8 * GIB
    assert parse_filesystems(Result(1, ""), "node1") == ()


def test_only_an_unmounted_whole_disk_calls_for_a_survey() -> None:
    rows = [
        {"path": "/dev/sda", "type": "disk"},
        {"path": "/dev/sda1", "type": "part", "pkname": "sda", "mountpoint": "/"},
        {"path": "/dev/sdc", "type": "disk", "mountpoint": "/bricks/sdc"},
        {"path": "/dev/loop0", "type": "loop"},
    ]
    assert not has_unmounted_disk(Result(0, json.dumps({"blockdevices": rows})), "node1")
    rows.append({"path": "/dev/sdb", "type": "disk"})
    assert has_unmounted_disk(Result(0, json.dumps({"blockdevices": rows})), "node1")


@given(st.text() | st.binary().map(lambda b: b.decode("utf-8", "surrogateescape")))
def test_malformed_output_raises_instead_of_empty_list(text: str) -> None:
    for parse in (parse_filesystems, has_unmounted_disk):
        with pytest.raises(UnexpectedOutput):
            parse(Result(0, text), "node1")


SAMPLE = NodeMetricsSample(
    at=1000.0,
    uptime=500.0,
    load=0.1,
    cpu_percent=5.0,
    memory_total=8 * GIB,
    memory_available=6 * GIB,
    read_rate=0.0,
    write_rate=0.0,
    receive_rate=0.0,
    send_rate=0.0,
)
ONLINE = NodeState("node1", "10.0.0.1", connection_state=LinkState.ONLINE, last_seen_at=1000.0, last_sample=SAMPLE)


def state(*nodes: NodeState, at: float = 1000.0) -> NodesState:
    return NodesState(nodes, at)


def test_healthy_node_has_no_problems() -> None:
    assert problems(state(ONLINE)) == ()


def test_lost_node_is_critical_and_keeps_last_seen_time() -> None:
    (problem,) = problems(
        state(replace(ONLINE, connection_state=LinkState.LOST, error="node1: unreachable", hint="Check it."))
    )
    assert problem.severity is Severity.CRITICAL
    assert problem.title == "node1 is not responding"
    assert problem.since == 1000.0
    assert "Check it." in problem.advice


def test_refused_login_reports_reason() -> None:
    (problem,) = problems(
        state(
            replace(ONLINE, connection_state=LinkState.LOGIN_REFUSED, error="node1: wrong password", hint="Enter it.")
        )
    )
    assert problem.text == "Wrong password."
    assert problem.action == Action("nodes.connect", "node1", "Connect…")


def test_full_disk_and_low_memory_are_reported_only_while_online() -> None:
    full = replace(
        ONLINE,
        last_sample=replace(
            SAMPLE,
            memory_available=GIB // 10,
            filesystems=(FileSystem("/dev/sdb1", "xfs", "/bricks/d1", GIB, GIB // 20),),
        ),
    )
    assert [p.severity for p in problems(state(full))] == [Severity.WARN, Severity.WARN]
    assert len(problems(state(replace(full, connection_state=LinkState.LOST)))) == 1


def test_events_report_loss_return_and_reboot() -> None:
    lost = replace(ONLINE, connection_state=LinkState.LOST)
    restarted = replace(ONLINE, last_sample=replace(SAMPLE, uptime=3.0))
    assert [e.title for e in change_events(state(ONLINE), state(lost))] == ["node1 became unreachable"]
    assert [e.title for e in change_events(state(lost), state(ONLINE))] == ["node1 is back online"]
    assert [e.title for e in change_events(state(ONLINE), state(restarted))] == ["node1 was rebooted"]
    assert change_events(state(ONLINE), state(ONLINE)) == ()
