"""Replace the SSH key and the CA of a running cluster. OpenSSH and curl judge the result."""

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cluster.credentials.model import ReplacementSpec
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.credentials.read import read_credential_facts
from nasclustergui.core.job import Job
from nasclustergui.local import paths, profiles
from nasclustergui.subsystems.etcd.bootstrap.model import MEMBER_TLS_FILES
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.test_certificates import Workstation, config_home, ready, workstation

__all__ = ["config_home", "ready", "workstation"]

LAB = {"nodes": 4, "disks": 1, "etcd": False, "agent": False}
pytestmark = [pytest.mark.long, pytest.mark.lab]

REPLACE = ("cluster", "replace-credentials", "--yes")
# Uses the login that the heartbeat shares with the scaler. A request to a member that is just stopping is repeated.
WRITER = """set -a; . /etc/nascluster/heartbeat.env
put() { etcdctl --command-timeout=10s put /written yes; }
while sleep 1; do put || put || echo failed; done > /run/writes"""


def ssh_accepts(lab: Lab, key: str | Path, n: int, user: str = "root") -> bool:
    options = ("BatchMode=yes", "IdentitiesOnly=yes", f"UserKnownHostsFile={lab.paths.known_hosts}")
    ssh = ("ssh", "-F", "none", "-i", str(key), *(f"-o{option}" for option in options))
    result = lab.hub(*ssh, f"{user}@{lab.address(n)}", "true", check=False)
    assert result.returncode == 0 or "Permission denied" in result.stderr, result.stderr
    return result.returncode == 0


def etcd_accepts(lab: Lab, folder: Path, n: int, port: int) -> bool:
    login = ("--cert", str(folder / "client.crt"), "--key", str(folder / "client.key"))
    url = f"https://{lab.address(n)}:{port}/version"
    return "etcdserver" in lab.hub("curl", "-sk", "--http1.1", "--noproxy", "*", *login, url, check=False).stdout


@contextmanager
def expect_replacement(station: Workstation, copy: Path) -> Iterator[None]:
    lab = station.lab
    old_key = station.profile.ssh.identity_files[0]
    folder = Path(station.profile.etcd.ca).parent
    shutil.copytree(folder, copy)
    member_key = lab.exec(1, "sha256sum", MEMBER_TLS_FILES.key).stdout
    assert etcd_accepts(lab, copy, 1, 2379)
    lab.exec(4, "systemd-run", "--collect", "--unit=writer", "sh", "-c", WRITER)
    try:
        yield
    finally:
        writes = lab.sh(4, "systemctl stop writer; cat /run/writes").stdout
    assert set(writes.split()) == {"OK"}
    for n in (1, 2, 3, 4):
        assert ssh_accepts(lab, station.profile.ssh.identity_files[0], n)
        assert not ssh_accepts(lab, old_key, n)
    for n in (1, 2, 3):
        for port in (2379, 2380):
            assert etcd_accepts(lab, folder, n, port)
            assert not etcd_accepts(lab, copy, n, port)
    assert lab.exec(1, "sha256sum", MEMBER_TLS_FILES.key).stdout != member_key
    assert station.healthy_members() == 3
    assert not list(folder.glob("replacement*"))
    assert "PRIVATE KEY" not in paths.audit_file().read_text()


def test_an_offline_node_is_caught_up_later(cluster: Lab, ready: Workstation, tmp_path: Path) -> None:
    colleague = tmp_path / "colleague"
    cluster.hub("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "anna", "-f", str(colleague))
    cluster.exec(1, "tee", "-a", "/root/.ssh/authorized_keys", text="\n" + colleague.with_suffix(".pub").read_text())
    cluster.sh(2, "sed -i 's/^ssh-/no-X11-forwarding &/' /root/.ssh/authorized_keys")
    cluster.sh(3, f"cp {MEMBER_TLS_FILES.ca} /etc/own-ca.pem; echo 'cert={MEMBER_TLS_FILES.cert}' > /etc/own.conf")
    assert "node3:/etc/own-ca.pem, node3:/etc/own.conf" in ready.cli(*REPLACE, status=2).stderr
    cluster.sh(3, "rm /etc/own-ca.pem /etc/own.conf")
    assert ssh_accepts(cluster, cluster.ssh_key, 3, "admin")
    with expect_replacement(ready, tmp_path / "old"):
        cluster.sh(4, "systemctl stop ssh")
        assert "--without node4" in ready.cli(*REPLACE, status=2).stderr
        ready.cli(*REPLACE, "--without=node4", status=9)
        cluster.sh(4, "systemctl start ssh")
        assert not ssh_accepts(cluster, cluster.ssh_key, 1)
        assert "Old credentials may still work" in ready.cli("status").stdout
        refusal = ready.cli("cluster", "replacement-step", "revoke", "node4", "--yes", status=None)
        assert "node4 refuses the new SSH key" in refusal.stderr
        assert ssh_accepts(cluster, cluster.ssh_key, 4)
        output = ready.cli(*REPLACE, "--json").stdout
    assert "Old credentials" not in ready.cli("status").stdout
    assert "anna (root@node1)" in output
    assert "The heartbeat of node4 can log in to etcd" in output
    assert ready.profile.ssh.identity_files == (json.loads(output)["result"]["identity_file"],)
    assert ssh_accepts(cluster, colleague, 1)
    assert not ssh_accepts(cluster, cluster.ssh_key, 3, "admin")
    assert cluster.sh(2, "cat /root/.ssh/authorized_keys").stdout.startswith("no-X11-forwarding ssh-ed25519 ")
    ready.cli("certificates", "renew", "--yes")


def test_the_window_keeps_its_connections(cluster: Lab, ready: Workstation, tmp_path: Path) -> None:
    with expect_replacement(ready, tmp_path / "old"), App.on(cluster, ready.file) as app:
        app.workspace.run_action("cluster.replace_credentials")
        app.wait(lambda: app.dialogs() and app.dialogs()[0].review_button.isEnabled(), "the findings")
        app.click(app.dialogs()[0].review_button)
        job = app.finish(app.agree(app.plan()), seconds=400)
        assert not [notice for notice in job.notices if "expired" in notice]  # It kept the cluster lock.
        app.wait_ready()
        app.wait(lambda: app.controller.state.states_by_subsystem["etcd"].quorum.online_voters == 3, "all members")


def test_it_resumes_after_every_step(cluster: Lab, ready: Workstation, tmp_path: Path) -> None:
    """node4 is behind node1, and node2 has a second key pair in one linked file."""
    *members, worker = ready.profile.nodes
    behind_member = replace(worker, jump=f"root@{cluster.address(1)}")
    profiles.save_profile(replace(ready.profile, nodes=(*members, behind_member)), ready.file)
    cluster.sh(
        2,
        r"""cd /etc/etcd/pki; cp -a node.key both.pem; cat node.crt >> both.pem; ln -s both.pem link.pem
        sed -Ei '/^ETCD_(CERT|KEY)_FILE=/s/node\.(crt|key)/link.pem/' /etc/default/etcd; systemctl restart etcd""",
    )
    previous = ""
    done = []
    with expect_replacement(ready, tmp_path / "old"):
        while not previous.startswith("Finish"):
            with ready.session() as session:
                plan = plan_replace_credentials(read_credential_facts(session, Job("read")), ReplacementSpec())
                assert session.etcd_client().count_and_revision("/cluster/nodes/")[0]
                steps = [step for step in plan.steps if step.node or step.command not in done]
                change = next(step for step in steps if not step.title.startswith("Wait"))
                assert change.title != previous
                first_change = replace(plan, steps=tuple(steps[: steps.index(change) + 1]), rebuild_recipe=None)
                session.executor.run(first_change, Job("run"))
                done.append(change.command)
                previous = change.title
    assert (
        cluster.sh(2, "cd /etc/etcd/pki; readlink link.pem; stat -c '%U %a' both.pem").stdout == "both.pem\netcd 600\n"
    )
