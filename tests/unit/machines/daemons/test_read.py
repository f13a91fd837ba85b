"""Scanning a node for cluster daemons."""

import os
import shutil
import socket
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.catalog import KNOWN_SERVICES, ClusterService
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.machines.daemons.read import parse_scan, read_daemons, scan_command

CONTAINER = "5e" * 32


def process(pid: int, name: str, cgroup: str = "0::/", parent: int = 1, state: str = "S", inner_pid: str = "") -> str:
    status = (f"Name:\t{name}", f"State:\t{state} (…)", f"PPid:\t{parent}", f"NSpid:\t{pid}\t{inner_pid}".strip())
    lines = [f"/proc/{pid}/status:{line}" for line in status]
    lines += [f"/proc/{pid}/cgroup:{line}" for line in cgroup.split()]
    return "\n".join(lines)


def output(*lines: str) -> Result:
    return Result(0, "\n".join((process(1, "systemd", parent=0), *lines, "@end\n")))


def scan(*lines: str) -> NodeDaemons:
    return parse_scan("node1", output(*lines))


@pytest.mark.parametrize(
    ("cgroup", "unit"),
    [
        ("0::/system.slice/etcd-member.service", "etcd-member.service"),
        ("0::/system.slice/system-etcd.slice/etcd@main.service", "etcd@main.service"),
        ("4:memory:/ 1:name=systemd:/system.slice/kv.service 0::/", "kv.service"),
        ("0::/system.slice/kv.service/payload", "kv.service"),
        ("0::/user.slice/user-0.slice/session-4.scope", ""),
        ("0::/user.slice/user-1000.slice/user@1000.service/app.slice/etcd.service", ""),
        ("0::/system.slice/ssh.service", ""),
        ("0::/system.slice/cron.service", ""),
    ],
)
def test_unit_comes_from_control_group(cgroup: str, unit: str) -> None:
    assert scan(process(70, "etcd", cgroup)).daemons == (Daemon("etcd", "etcd", pid=70, unit=unit),)


@pytest.mark.parametrize(
    ("cgroup", "inner_pid", "container_id"),
    [
        (f"0::/system.slice/docker-{CONTAINER}.scope", "", CONTAINER),
        (f"5:pids:/docker/{CONTAINER} 0::/system.slice/containerd.service", "1", CONTAINER),
        (f"0::/system.slice/ceph-1@mon.a.service/libpod-payload-{CONTAINER}", "2", CONTAINER),
        ("0::/lxc.payload.web/system.slice/haproxy.service", "88", ""),
        ("0::/sandbox", "1", ""),
    ],
)
def test_containers_are_recognised(cgroup: str, inner_pid: str, container_id: str) -> None:
    (daemon,) = scan(process(70, "haproxy", cgroup, inner_pid=inner_pid)).daemons
    assert (daemon.in_container, daemon.container_id, daemon.unit) == (True, container_id, "")


def test_node_that_is_itself_a_container() -> None:
    root = f"0::/system.slice/docker-{CONTAINER}.scope"
    found = scan(process(1, "systemd", f"{root}/init.scope"), process(70, "etcd", f"{root}/system.slice/etcd.service"))
    assert found.daemons == (Daemon("etcd", "etcd", pid=70, unit="etcd.service"),)


def test_workers_and_zombies_are_not_daemons() -> None:
    found = scan(process(70, "haproxy"), process(71, "haproxy", parent=70), process(80, "etcd", state="Z"))
    assert [daemon.pid for daemon in found.daemons] == [70]


def test_configuration_test_is_no_second_daemon() -> None:
    service = process(70, "keepalived", "0::/system.slice/keepalived.service")
    manual = process(80, "keepalived", "0::/system.slice/ssh.service")
    is_new = "/proc/80/status:New: yes"
    assert [daemon.pid for daemon in scan(service, manual, is_new).daemons] == [70]
    assert [daemon.pid for daemon in scan(service, manual).daemons] == [70, 80]
    assert [daemon.pid for daemon in scan(manual, is_new).daemons] == [80]


def test_services_without_a_subsystem_are_recognised() -> None:
    found = scan(process(70, "drbd_w_home", parent=2), process(71, "k3s-server"), process(72, "ganesha.nfsd"))
    assert [(daemon.service_id, daemon.kernel_thread) for daemon in found.daemons] == [
        ("drbd", True),
        ("kubernetes", False),
        ("nfs-ganesha", False),
    ]


def test_ports_and_addresses() -> None:
    found = scan(
        "@port 094B",
        "@port 0016",
        "@port 0016",
        "2: eth0    inet 10.1.0.5/24 brd 10.1.0.255 scope global eth0\\       valid_lft forever",
        "2: eth0    inet6 fd00::5/64 scope global \\       valid_lft forever",
        "3: docker0    inet 172.17.0.1/16 brd 172.17.255.255 scope global docker0",
    )
    assert (found.listening_ports, found.addresses) == ((22, 2379), ("10.1.0.5", "fd00::5"))


@pytest.mark.parametrize("result", [Result(0, ""), Result(0, "@end\n"), Result(0, process(1, "init")), Result(127, "")])
def test_incomplete_output_raises_instead_of_empty_result(result: Result) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_scan("node1", result)


def test_root_is_used_only_where_processes_are_hidden() -> None:
    node = Mock()
    node.run.side_effect = [Result(0, "@hidden\n"), output(process(70, "consul"))]
    assert read_daemons(node, Job("scan")).daemons_of("consul")
    assert [call.args[0].needs_root for call in node.run.call_args_list] == [False, True]


def test_process_names_fit_the_kernels_limit() -> None:
    assert max(len(name.rstrip("*")) for service in KNOWN_SERVICES for name in service.processes) <= 15


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_script_finds_real_process_and_port(tmp_path: Path) -> None:
    name = f"scan.{os.getpid()}"
    services = [ClusterService("example", "Example", (name,))]
    program = shutil.copy("/bin/sh", tmp_path / name)
    with socket.create_server(("127.0.0.1", 0)) as server, subprocess.Popen([program], stdin=subprocess.PIPE) as child:
        done = subprocess.run(scan_command(services).argv, capture_output=True, text=True, check=False)
        found = parse_scan("here", Result(done.returncode, done.stdout), services)
        assert [daemon.pid for daemon in found.daemons] == [child.pid]
        assert server.getsockname()[1] in found.listening_ports


def test_unit_is_found_beside_an_unused_v1_hierarchy() -> None:
    lines = (
        "/proc/1/status:Name: systemd",
        "/proc/7/status:Name: etcd",
        "/proc/7/status:PPid: 1",
        "/proc/7/cgroup:9:name=systemd:/",
        "/proc/7/cgroup:0::/system.slice/etcd.service",
        "@end",
    )
    assert [daemon.unit for daemon in parse_scan("node1", Result(0, "\n".join(lines))).daemons] == ["etcd.service"]
