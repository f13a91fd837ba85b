"""Installation, certificates and snapshots with the lab's stand-in for the k3s program. K3s itself does not run here.

The stand-in checks no token and ignores most settings, so these tests cover the application's side only.
"""

import hashlib
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from nasclustergui.cluster.add_service.dialog import InstallServiceDialog
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.profile import NodeService, with_service_nodes
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.subsystems.k3s.hosts.dialogs import K3sCertificatesDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.paths import HUB_ADDRESS
from tests.lab.services.k3s import AGENT, STAND_IN, STAND_IN_FILES, TLS, api_get

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 0, "peer": False, "agent": False, "balancers": 1, "k3s": 2}
CHECKSUM = hashlib.sha256(STAND_IN.read_bytes()).hexdigest()
TOKEN_FILE = "/var/lib/rancher/k3s/server/token"


def reissue(cluster: Lab, n: int, certificate: str, days: int) -> None:
    authority = ["-CA", f"{STAND_IN_FILES}/server-ca.crt", "-CAkey", f"{STAND_IN_FILES}/server-ca.key"]
    key = certificate.replace(".crt", ".key")
    copy = ["openssl", "x509", "-copy_extensions", "copy"]
    request = cluster.exec(n, *copy, "-x509toreq", "-in", certificate, "-key", key).stdout
    cluster.exec(n, *copy, "-req", "-out", "/tmp/new.crt", *authority, "-days", str(days), text=request)
    cluster.exec(n, "mv", "/tmp/new.crt", certificate)


def test_snapshot_of_the_stand_in_contains_the_token_and_keeps_other_records(cluster: Lab) -> None:
    cluster.exec(1, "k3s", "etcd-snapshot", "save")
    records = cluster.exec(1, "cat", "/run/stand-in.snapshot-records").stdout
    CommandLine(cluster)("k3s snapshot --folder '/srv/my backups' --yes")
    assert cluster.exec(1, "cat", "/run/stand-in.snapshot-records").stdout == records
    assert cluster.sh(1, "stat -c%a /srv/my*/*").stdout == "600\n"
    cluster.sh(1, f"cd /tmp && tar -xf /srv/my*/* && cmp token {TOKEN_FILE} && etcdctl snapshot status db/*")


def test_expired_certificates_of_the_stand_in_are_renewed_without_the_api(cluster: Lab, output: Path) -> None:
    run = CommandLine(cluster)
    reissue(cluster, 2, f"{AGENT}/serving-kubelet.crt", days=30)
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(lambda: window.opener.workspace, "the cluster")
        assert "Restart K3s" in window.wait_alert("The K3s certificates of node2 are valid only until")
    cluster.exec(1, "systemctl", "stop", "k3s")
    reissue(cluster, 1, f"{TLS}/serving-kube-apiserver.crt", days=-1)
    before = run.data("k3s certificate list")["nodes"]
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(
            lambda: window.opener.workspace and "k3s" in window.controller.state.read_errors, "the failed reading"
        )
        window.frame.action_requested.emit("k3s.certificates")
        form = window.dialog(K3sCertificatesDialog)
        window.wait(form.review_button.isEnabled, "the certificates")
        window.shot(output, "k3s-certificates", form)
        window.click(form.review_button)
        window.dialog(PlanDialog).accept()
        jobs = window.opener.workspace.jobs
        window.wait(lambda: jobs.listed_jobs and is_finished(jobs.listed_jobs[0]), "the restarts", 400)
        assert jobs.listed_jobs[0].error is None
    for old, new in zip(before, run.data("k3s certificate list")["nodes"], strict=True):
        assert new["expires_at"] - old["expires_at"] > 300 * 86400
    assert run.data("k3s certificate renew --yes --ensure")["changed"] is False


def test_stand_in_is_installed_beside_etcd_and_haproxy(cluster: Lab, output: Path) -> None:
    for n, unit in ((2, "k3s-agent"), (1, "k3s")):
        cluster.exec(n, "systemctl", "disable", "--now", unit)
        files = ["/usr/local/bin/k3s", "/etc/rancher/k3s", "/var/lib/rancher/k3s/server"]
        cluster.exec(n, "rm", "-rf", f"/etc/systemd/system/{unit}.service", *files)
        cluster.exec(n, "systemctl", "daemon-reload")
        cluster.exec(n, "ip", "route", "replace", "default", "via", HUB_ADDRESS)
    edit_profile_file(cluster.profile_path, lambda profile: with_service_nodes(profile, NodeService.K3S, ()))
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(window.frame.sidebar.add_service_button.isVisible, "the sidebar")
        window.click(window.frame.sidebar.add_service_button)
        window.click(window.dialog(ServicesDialog).setup_buttons["k3s"])
        form = window.dialog(InstallServiceDialog)
        form.nodes["node2"].setChecked(False)
        form.binary.edit.setText(str(STAND_IN))
        form.checksum.setText("0" * 64)
        window.click(form.review_button)
        window.wait(lambda: "does not have the SHA-256 checksum" in form.error.text(), "the refusal")
        window.shot(output, "k3s-install", form)
        form.checksum.setText(f"{CHECKSUM.upper()}  k3s")
        window.click(form.review_button)
        plan = window.dialog(PlanDialog, 120)
        titles = {consequence.title for consequence in plan.plan.consequences}
        assert {"Not tested with a real K3s installation", "K3s stores its data in SQLite"} <= titles
        plan.accept()
        window.wait(lambda: "k3s" in window.frame.pages, "the K3s page", 300)
    settings = yaml.safe_load(cluster.exec(1, "cat", "/etc/rancher/k3s/config.yaml").stdout)
    assert settings["disable"] == ["servicelb", "traefik"]
    assert settings["flannel-iface"] == "eth0"
    assert "cluster-init" not in settings

    run = CommandLine(cluster)
    join = f"add-service k3s --binary {STAND_IN} --sha256 {CHECKSUM}"
    shown = run(f"{join} --script", Exit.INVALID) + run(f"{join} --yes --json") + audit_file().read_text()
    assert len(api_get(cluster.spec, "/api/v1/nodes")["items"]) == 2
    assert run.data(f"{join} --yes --ensure")["changed"] is False
    tokens = [cluster.exec(n, "cat", "/etc/rancher/k3s/agent-token").stdout for n in (1, 2)]
    assert tokens[1] == cluster.exec(1, "cat", TOKEN_FILE).stdout
    assert not any(token.strip() in shown for token in tokens)
    assert cluster.exec(2, "stat", "-c%a", "/etc/rancher/k3s/agent-token").stdout == "600\n"
