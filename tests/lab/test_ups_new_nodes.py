"""Nodes that are set up later, rebuilt, replaced or joined get the UPS configuration of the others."""

import json
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.nut import add_nut_source
from tests.lab.power import wait_until_off
from tests.lab.procs import wait_until
from tests.lab.rebuilding import change, trust
from tests.lab.test_rebuild_bare import enable_firewall

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 5, "bare": True, "blank_disks": 1}


def connect_ups(lab: Lab, n: int, status: str = "OL") -> None:
    lab.exec(n, "tee", "/etc/lab-ups.seq", text=f"ups.status: {status}\nTIMER 1\n")


def protected_nodes(workstation: Workstation) -> set[str]:
    nodes = json.loads(workstation.run("cluster", "ups", "status", "--json").stdout)["nodes"]
    print(nodes, flush=True)
    return {node["name"] for node in nodes if node["protected"]}


def test_new_nodes_shut_down_on_low_battery(cluster: Lab, tmp_path: Path) -> None:
    add_nut_source(cluster)
    enable_firewall(cluster, 2)
    workstation = Workstation(cluster, tmp_path)
    workstation.describe(MANAGERS)
    workstation.setup("--yes")
    connect_ups(cluster, 2)
    change(workstation, "cluster", "ups", "setup", "--node=nas2", "--driver=dummy-ups", "--port=/etc/lab-ups.seq")
    workstation.describe((*MANAGERS, "edge"))
    workstation.setup("--yes")
    assert protected_nodes(workstation) == {"nas1", "nas2", "nas3", "nas4"}

    cluster.reinstall(2)
    add_nut_source(cluster)
    connect_ups(cluster, 2)
    change(workstation, "node", "rebuild", "nas2", trust(cluster, 2))
    assert protected_nodes(workstation) == {"nas1", "nas2", "nas3", "nas4"}
    assert "lacks nothing" in workstation.run("node", "rebuild", "nas2", "--dry-run").stdout

    cluster.poweroff(2)
    enable_firewall(cluster, 5)
    machine = ("--host", cluster.address(5), trust(cluster, 5))
    without_cable = change(workstation, "node", "replace", "nas2", "nas5", *machine, status=Exit.NOT_IN_EFFECT)
    assert "gets no data from the UPS" in str(without_cable)
    connect_ups(cluster, 5)
    assert wait_until(lambda: protected_nodes(workstation) == {"nas1", "nas3", "nas4", "nas5"}, 120, pause=5)

    cluster.change_address(2, "10.77.0.25")
    cluster.reinstall(2)
    add_nut_source(cluster)
    cluster.sh(2, "hostname nas6 && apt-get update && apt-get install -y etcd-client", timeout=300)
    fingerprint = cluster.host_key_fingerprint(2)
    added = workstation.run("node", "add", "nas6", cluster.address(2), "--role=edge", "--fingerprint", fingerprint)
    assert added.returncode == 0, added.stdout + added.stderr
    change(workstation, "node", "join", "nas6")
    scripts = {cluster.exec(n, "cat", "/usr/local/lib/nascluster-ups/shutdown.sh").stdout for n in (1, 2, 4)}
    assert len(scripts) == 1

    connect_ups(cluster, 5, "OB LB")
    wait_until_off(cluster, *cluster.spec.numbers)
