"""A second administrator keeps up with what the first one does. The tests run in order."""

import json
import subprocess

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.rebuilding import adopt_cluster, change, trust

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 0}
PROFILE = ("--cluster", "~/nas/profile.toml")
NODE_LIST = "/var/lib/nascluster/node-list"
UNUSED_ADDRESS = "10.77.0.19"  # In the lab's network.


@pytest.fixture(scope="module")
def first(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    return adopt_cluster(cluster, tmp_path_factory.mktemp("first"))


@pytest.fixture(scope="module")
def anna(cluster: Lab, first: Workstation, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    home = tmp_path_factory.mktemp("anna")
    (home / ".ssh").mkdir()
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(home / ".ssh/id_ed25519")], check=True)
    change(first, "certificates", "add-admin", "anna", str(home / "nas"))
    change(first, "cluster", "authorize-key", str(home / ".ssh/id_ed25519.pub"))
    return Workstation(cluster, home)


def problems(workstation: Workstation) -> dict[str, str]:
    listed = json.loads(workstation.run(*PROFILE, "alerts", "--json").stdout)
    return {problem["key"]: " ".join((problem["text"], *problem["todo"])) for problem in listed}


def test_rebuilt_node_admits_her_and_its_key_is_offered(cluster: Lab, first: Workstation, anna: Workstation) -> None:
    fingerprints = [cluster.host_key_fingerprint(n) for n in cluster.spec.numbers]
    assert anna.run(*PROFILE, "profile", "trust", *fingerprints).returncode == Exit.OK
    cluster.reinstall(3)
    change(first, "node", "rebuild", "node3", trust(cluster, 3))
    found = problems(anna)
    assert "profile trust" in found["nodes/node3/link"]
    assert "node3 has a host key" in found["profile/outdated"]
    change(anna, *PROFILE, "cluster", "update-profile")
    assert not {"nodes/node3/link", "profile/outdated"} & problems(anna).keys()


def test_new_name_is_offered_as_drift(first: Workstation, anna: Workstation) -> None:
    change(first, "node", "rename", "node3", "tail")
    change(anna, *PROFILE, "drift", "--enforce", "settings/nodes")
    assert 'name = "tail"' in (anna.folder / "nas/profile.toml").read_text()


def test_list_that_others_could_write_is_ignored(cluster: Lab, anna: Workstation) -> None:
    for n in cluster.spec.numbers:
        cluster.sh(
            n,
            f"""cp {NODE_LIST} /root; chmod 666 {NODE_LIST}
            echo '{{"name": "other", "host": "{UNUSED_ADDRESS}"}}' >>{NODE_LIST}""",
        )
    assert change(anna, *PROFILE, "cluster", "update-profile", "--ensure")["changed"] is False
    for n in cluster.spec.numbers:
        cluster.exec(n, "mv", "/root/node-list", NODE_LIST)


def test_revoked_key_stays_out_and_she_is_advised(cluster: Lab, first: Workstation, anna: Workstation) -> None:
    key = anna.folder / ".ssh/id_ed25519.pub"
    fingerprint = subprocess.check_output(["ssh-keygen", "-lf", str(key)], text=True).split()[1]
    change(first, "cluster", "replace-credentials", "--revoke", fingerprint, "--ignore-other-uses")
    assert "certificates add-admin" in problems(anna)["etcd/read"]
    for n in (1, 2):
        cluster.exec(n, "tee", "-a", "/root/.ssh/authorized_keys", text=key.read_text())
    drifts = json.loads(first.run("drift", "--json").stdout)["differences"]
    kinds = [drift["key"].rpartition("/")[0] for drift in drifts if "ssh-key" in drift["key"]]
    assert kinds == ["nodes/revoked-ssh-key/node1", "nodes/revoked-ssh-key/node2"]
