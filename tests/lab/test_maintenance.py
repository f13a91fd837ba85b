"""Rolling maintenance of real nodes, while a client writes continuously and sees no errors.

The maintenance is then interrupted by a network failure, a killed process and a failed disk; each time it stops and can
be resumed. It waits while the workstation is offline.
"""

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.inside import node_command
from tests.lab.package_updates import PackageSource
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.rolling_maintenance import boot_id, maintain, start_maintenance

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 5, "disks": 1, "disk_mb": 400, "docker": 3, "swarm": True, "balancers": 2}
NODES = ("node1", "node2", "node3", "node4")  # node5 is the client.
BRICKS = (1, 2, 3, 2, 3, 4)  # The nodes of two replica-3 sets.
CLIENT = """
import json, os, sys, threading
written, errors = [], []
stop = threading.Thread(target=sys.stdin.read, daemon=True)
stop.start()
while stop.is_alive():
    name = f"/mnt/data/{len(written) + len(errors)}"
    try:
        with open(name, "w") as file:
            file.write(name)
            file.flush()
            os.fsync(file.fileno())
        written.append(name)
    except OSError as error:
        errors.append(f"{name}: {error}")
    stop.join(0.2)
lost = [name for name in written if open(name).read() != name]
print(json.dumps({"written": len(written), "errors": errors, "lost": lost}))
"""


@pytest.fixture(scope="module", autouse=True)
def volume(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data{place}" for place, n in enumerate(BRICKS))
    cluster.sh(5, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    cluster.sh(5, "mkdir /mnt/data && mount -t glusterfs node5:/data /mnt/data")
    cluster.exec(1, "docker", "service", "create", "--name=web", "--replicas=2", "web:1", timeout=120)


@contextmanager
def writing(lab: Lab) -> Iterator[dict[str, object]]:
    """Keep a client writing during the block, then read back everything that was acknowledged."""
    report: dict[str, object] = {}
    words = node_command(lab.spec, 5, ["/usr/bin/python3", "-c", CLIENT])
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield report
        report.update(json.loads(process.communicate(timeout=60)[0]))


def leftover_markers(lab: Lab) -> list[str]:
    """Return the drain and maintenance keys in etcd, and the swarm nodes that are not active."""
    keys = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "etcd", "list", "/cluster/nodes/").stdout.split()
    found = [key.removeprefix("/cluster/nodes/") for key in keys if key.endswith(("/drain", "/maintenance"))]
    swarm = lab.exec(1, "docker", "node", "ls", "--format={{.Hostname}} {{.Availability}}").stdout.splitlines()
    return sorted((*found, *(line for line in swarm if not line.endswith(" Active"))))


def test_reboots_all_nodes_while_client_writes(cluster: Lab) -> None:
    before = {n: boot_id(cluster, n) for n in range(1, 5)}
    with writing(cluster) as report:
        done = maintain(cluster, *NODES, "--reboot")
    assert (report["errors"], report["lost"]) == ([], []), done.stdout
    assert int(str(report["written"])) > 100
    assert all(boot_id(cluster, n) != id for n, id in before.items()), done.stdout
    assert leftover_markers(cluster) == []


def test_stops_on_failure_and_can_be_resumed(cluster: Lab) -> None:
    before = {n: boot_id(cluster, n) for n in (2, 3)}

    def booted() -> list[int]:
        return [n for n, id in before.items() if boot_id(cluster, n) not in ("", id)]

    with start_maintenance(cluster, "node2", "node3", "--reboot") as program:
        assert wait_until(lambda: booted() or program.poll() is not None, 300, pause=0.5)
        assert program.poll() is None, program.communicate()[0]
        (first,) = booted()  # The leader goes last.
        cluster.unplug(4)  # Another node loses its network in the meantime.
        output = program.communicate(timeout=300)[0]
    second = 5 - first
    assert program.returncode == Exit.FAILED
    assert f"Something else failed during the maintenance of node{first}: node4" in output
    assert leftover_markers(cluster) == ["node2/maintenance", "node3/maintenance"], "its drain ended with it"
    cluster.plug(4)
    cluster.wait_healthy()

    now = boot_id(cluster, first)
    with start_maintenance(cluster) as program:
        drain = f"node{second}/drain"
        assert wait_until(lambda: drain in leftover_markers(cluster) or program.poll() is not None, 300, pause=0.5)
        assert program.poll() is None, program.communicate()[0]
        program.kill()
    assert {f"node{second}/drain", f"node{second}/maintenance"} <= {*leftover_markers(cluster)}
    # Simulate a disk failure; GlusterFS notices within 30 s.
    cluster.exec(1, "xfs_io", "-x", "-c", "shutdown", "/bricks/d1")
    refused = maintain(cluster, check=False)
    assert refused.returncode == Exit.FAILED
    assert f"Do not reboot node{second} now" in refused.stderr
    assert booted() == [first]

    cluster.poweroff(1)  # A shut-down file system can only be remounted once no container holds it.
    cluster.poweron(1)
    with start_maintenance(cluster) as program:
        assert wait_until(lambda: len(booted()) == 2 or program.poll() is not None, 300, pause=0.5)
        with cluster.disconnected():
            time.sleep(20)
        output = program.communicate(timeout=300)[0]
    assert program.returncode == 0, output
    assert (boot_id(cluster, first), booted()) == (now, [2, 3])
    assert leftover_markers(cluster) == []


def test_runs_command_and_upgrades_packages(cluster: Lab) -> None:
    source = PackageSource(cluster, 4)
    source.add_outdated("lab-tool")
    maintain(cluster, "node4", "--upgrade", "--run", "echo 'it is' \"$(hostname)\" > /root/ran")
    assert cluster.exec(4, "cat", "/root/ran").stdout == "it is node4\n"
    assert source.installed_version("lab-tool") == "2"
