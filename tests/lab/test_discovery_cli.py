"""Discovering a cluster from one address, and unchecked services, on the command line."""

import json
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.profile import EtcdProfile
from nasclustergui.local import profiles
from nasclustergui.local.profile_toml import parse_profile
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=4, disks=1, disk_mb=300, balancers=2, called="store")
NAMES = ["node1", "node2", "node3", "node4"]


def run_cli(lab: Lab, *arguments: str, profile: Path | None = None) -> tuple[int, Any]:
    chosen = ("--cluster", str(profile)) if profile else ()
    done = lab.hub(sys.executable, "-m", "nasclustergui", *chosen, *arguments, "--json", check=False, timeout=180)
    assert done.stdout, done.stderr
    return done.returncode, json.loads(done.stdout)


def login_options(lab: Lab, known_hosts: Path | None = None) -> tuple[str, ...]:
    hosts = known_hosts or lab.paths.known_hosts
    return ("--identity", str(lab.ssh_key), "--known-hosts", str(hosts), "--ssh-config", "")


def changed_profile(lab: Lab, folder: Path, **changes: Any) -> Path:
    return profiles.save_profile(replace(profiles.load_profile(lab.profile_path), **changes), folder / "changed.toml")


def titles(answer: dict[str, Any], word: str) -> list[str]:
    return [reason["title"] for reason in answer["reasons"] if reason["answer"] == word]


@pytest.fixture(scope="module", autouse=True)
def _volume_and_virtual_ip(cluster: Lab) -> None:
    bricks = [f"store{n}:/bricks/d1/data" for n in (1, 2, 3)]
    cluster.exec(1, "gluster", "--mode=script", "volume", "create", "data", "replica", "3", *bricks)
    cluster.exec(1, "gluster", "--mode=script", "volume", "start", "data")
    arguments = ("balancer", "vip", "set", "front", "10.77.0.100/24", "node1", "node2", "--yes")
    status, answer = run_cli(cluster, *arguments, profile=cluster.profile_path)
    assert status == 0, answer


@pytest.fixture
def consul(cluster: Lab) -> Iterator[None]:
    """Run a process named consul on node4, in a unit with a different name."""
    cluster.exec(4, "cp", "/bin/sleep", "/usr/local/bin/consul")
    cluster.exec(4, "systemd-run", "--unit=registry-agent", "--service-type=exec", "/usr/local/bin/consul", "infinity")
    yield
    cluster.exec(4, "systemctl", "stop", "registry-agent")


def test_profile_discovered_from_one_address_is_healthy_and_gets_go(cluster: Lab, tmp_path: Path) -> None:
    wanted = profiles.load_profile(cluster.profile_path)
    files = ("--etcd-ca", wanted.etcd.ca, "--etcd-cert", wanted.etcd.cert, "--etcd-key", wanted.etcd.key)
    status, found = run_cli(cluster, "profile", "discover", cluster.address(4), *login_options(cluster), *files)
    assert (status, found["notes"], found["file"]) == (0, [], None)
    profile = parse_profile(found["profile"], "discovered")
    assert (set(profile.nodes), profile.balancers, profile.etcd) == (set(wanted.nodes), wanted.balancers, wanted.etcd)
    services = {each["service"]: sorted(each["nodes"]) for each in found["services"]}
    assert services == {"gluster": NAMES, "etcd": NAMES[:3], "haproxy": NAMES[:2], "keepalived": NAMES[:2]}
    file = profiles.save_profile(profile, tmp_path / "found.toml")
    assert wait_until(lambda: run_cli(cluster, "status", profile=file)[1]["verdict"] == "Healthy", 120)
    assert run_cli(cluster, "status", profile=file)[1]["unchecked"] == []
    status, answer = run_cli(cluster, "node", "may-reboot", "node3", profile=file)
    assert (status, answer["answer"]) == (0, "go"), answer


def test_volume_info_without_a_name_shows_all_volumes(cluster: Lab) -> None:
    status, volumes = run_cli(cluster, "gluster", "volume", "show", profile=cluster.profile_path)
    assert (status, [volume["name"] for volume in volumes]) == (0, ["data"])
    assert volumes[0]["options"]


def test_etcd_missing_from_profile_prevents_go(cluster: Lab, tmp_path: Path) -> None:
    profile = changed_profile(cluster, tmp_path, etcd=EtcdProfile())
    cluster.exec(2, "systemctl", "stop", "etcd")
    try:
        status, answer = run_cli(cluster, "node", "may-reboot", "node3", profile=profile)
        check, state = run_cli(cluster, "status", "--check", profile=profile)
    finally:
        cluster.exec(2, "systemctl", "start", "etcd")
    assert (status, titles(answer, "no")) == (1, ["etcd is running on node3 but is not checked"])
    assert (check, state["verdict_text"]) == (3, "etcd is running on node1, node3 but is not checked")
    cluster.wait_healthy()


@pytest.mark.long
@pytest.mark.usefixtures("consul")
def test_a_dismissal_gives_the_go_back_until_it_is_restored(cluster: Lab) -> None:
    def ask(*arguments: str) -> tuple[int, Any]:
        return run_cli(cluster, *arguments, profile=cluster.profile_path)

    title = "Consul is running on node4 but is not checked"
    status, listed = ask("discovery")
    assert (status, [each["key"] for each in listed["unchecked"]]) == (1, ["consul/node4"])
    daemon = {"service": "consul", "process": "consul", "unit": "registry-agent.service", "container": False}
    assert daemon in listed["nodes"][3]["daemons"]
    assert {22, 24007} <= set(listed["nodes"][3]["ports"])
    assert title in titles(ask("node", "may-reboot", "node4")[1], "no")
    assert ask("discovery", "--dismiss", "consul", "--reason", "only a client agent", "--yes")[1]["state"] == "done"
    assert ask("status")[1]["verdict"] == "Healthy"
    answer = ask("node", "may-reboot", "node4")[1]
    assert (answer["answer"], title in titles(answer, "go")) == ("go", True), answer
    assert ask("discovery", "--restore", "consul/node4", "--yes")[1]["state"] == "done"
    assert ask("status")[1]["verdict_text"] == title


@pytest.mark.long
def test_single_node_profile_is_not_healthy_until_extended(cluster: Lab, tmp_path: Path) -> None:
    whole = profiles.load_profile(cluster.profile_path)
    profile = changed_profile(cluster, tmp_path, nodes=whole.nodes[:1], balancers=())
    state = run_cli(cluster, "status", profile=profile)[1]
    blocking = {each["key"] for each in state["unchecked"] if each["blocks"]}
    assert blocking == {"gluster-member/store2", "gluster-member/store3", "haproxy/node1", "keepalived/node1"}
    assert state["verdict"] == "Not known"
    assert run_cli(cluster, "profile", "discover", "node1", "--save", profile=profile)[1]["file"] == str(profile)
    assert profiles.load_profile(profile) == whole


@pytest.mark.long
def test_host_keys_are_accepted_only_by_fingerprint(cluster: Lab, tmp_path: Path) -> None:
    key = "/etc/ssh/ssh_host_ed25519_key.pub"
    fingerprints = [cluster.exec(n, "ssh-keygen", "-lf", key).stdout.split()[1] for n in (1, 2, 3)]
    arguments = ("profile", "discover", cluster.address(1), *login_options(cluster, tmp_path / "known_hosts"))
    status, refused = run_cli(cluster, *arguments)
    assert (status, f"--trust {fingerprints[0]}" in refused["hint"]) == (3, True)
    status, found = run_cli(cluster, *arguments, *(f"--trust={fingerprint}" for fingerprint in fingerprints))
    reachable = {node["host"]: node["reachable"] for node in found["nodes"]}
    assert (status, reachable) == (0, {cluster.address(n): n != 4 for n in (1, 2, 3, 4)})
    assert any("/etc/etcd/pki/ca.crt" in note for note in found["notes"])
