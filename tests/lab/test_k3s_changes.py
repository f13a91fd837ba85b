"""Changes through the window and the command line, against upstream Kubernetes in the layout of K3s."""

import json
from base64 import b64decode, b64encode
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.local import profiles
from nasclustergui.local.paths import audit_file
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.subsystems.k3s.model import K3sState, ObjectRef
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.workloads import driver as rollout_driver
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.services.k3s import api_get, create_sample_workloads, kubectl
from tests.support.manifest_forms import FORMS, SCALARS, config_map

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 0, "etcd": False, "peer": False, "k3s": 3}
PORTAL = "Deployment/office/portal"
WEB = "Deployment/shop/web"
SHOP = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: web:1
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
"""
SCRATCH_POD = """\
apiVersion: v1
kind: Pod
metadata: {name: import, namespace: office}
spec: {nodeName: node2, containers: [{name: web, image: "web:1"}], volumes: [{name: scratch, emptyDir: {}}]}
"""
SAMPLE_KIND = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: samples.example.org}
spec:
  group: example.org
  scope: Namespaced
  names: {plural: samples, kind: Sample}
  versions:
    - {name: v1, served: yes, storage: yes,
       schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
"""


class OperatorApp(App):
    """The window on its K3s page."""

    @property
    def state(self) -> K3sState:
        return self.controller.state.state_of(K3S) or K3sState()

    def wait_open(self) -> None:
        self.wait(lambda: self.state.nodes, "the K3s state", 180)
        self.page("k3s")

    def start(self, action: str, key: str = "") -> Any:
        """Trigger an action on fresh state, and return its dialog, if it has one."""
        poller = self.controller.pollers["k3s"]
        read_at = self.state.read_at
        poller.poll_now()
        self.wait(lambda: self.state.read_at > read_at and not poller.job, "a new reading")
        self.wait(lambda: not key or ObjectRef.from_key(key) in self.state.objects, key)
        page = self.workspace.services["k3s"]
        assert page.run_action(f"k3s.{action}:{key}")
        return page.table.dialog

    def plan_of(self, form: Any) -> PlanDialog:
        self.wait(form.review_button.isEnabled, "a valid form")
        self.click(form.review_button)
        return self.plan()

    def run(self, form: Any = None) -> Job:
        return self.finish(self.agree(self.plan_of(form) if form else self.plan()), 300)

    def failure_of(self, plan: PlanDialog) -> Exception:
        job = self.agree(plan)
        self.wait(lambda: is_finished(job), "the end of the job", 300)
        assert job.state is JobState.FAILED
        for dialog in self.dialogs():
            dialog.reject()
        return job.error

    def paste(self, text: str) -> Any:
        form = self.start("apply")
        form.text.setPlainText(text)
        return form

    def wait_refusal(self, form: Any, text: str) -> None:
        self.wait(lambda: text in form.review_button.toolTip(), f"the refusal “{text}”")
        assert not form.review_button.isEnabled()


@pytest.fixture
def app(cluster: Lab) -> Iterator[OperatorApp]:
    with OperatorApp.on(cluster) as window:
        yield window


@pytest.fixture(scope="module")
def office(cluster: Lab) -> None:
    create_sample_workloads(cluster.spec)


def live(cluster: Lab, key: str) -> dict[str, Any]:
    return api_get(cluster.spec, ObjectRef.from_key(key).api_path)


def pods_of(cluster: Lab, name: str) -> dict[str, dict[str, Any]]:
    """Return the specs of the application's pods by UID, without those that are terminating."""
    pods = api_get(cluster.spec, f"/api/v1/pods?labelSelector=app%3D{name}")["items"]
    return {pod["metadata"]["uid"]: pod["spec"] for pod in pods if "deletionTimestamp" not in pod["metadata"]}


def images_of(cluster: Lab, name: str) -> list[str]:
    return [spec["containers"][0]["image"] for spec in pods_of(cluster, name).values()]


def set_budget(app: OperatorApp, cluster: Lab, minimum: int) -> None:
    kubectl(cluster.spec, "patch", "-n", "office", "pdb/portal", "-p", json.dumps({"spec": {"minAvailable": minimum}}))
    app.wait(
        lambda: [budget.disruptions_allowed for budget in app.state.disruption_budgets] == [2 - minimum], "the budget"
    )


def test_workload_is_applied_scaled_updated_and_deleted(app: OperatorApp, cluster: Lab, output: Path) -> None:
    app.run(app.paste(SHOP))
    assert live(cluster, WEB)["status"]["readyReplicas"] == 1
    form = app.start("scale", WEB)
    form.replicas.setValue(2)
    app.run(form)
    assert live(cluster, WEB)["status"]["readyReplicas"] == 2

    form = app.paste(SHOP.replace("web:1", "web:2"))
    app.wait_refusal(form, "Text:5: spec.replicas was set to another value by “kubectl”")
    app.shot(output, "k3s-apply", form)
    form.force_conflicts.setChecked(True)
    plan = app.plan_of(form)
    app.shot(output, "k3s-apply-plan", plan)
    app.run()
    assert images_of(cluster, "web") == ["web:2"]

    app.start("remove", WEB)
    app.run()
    assert api_get(cluster.spec, "/apis/apps/v1/namespaces/shop/deployments")["items"] == []


def test_manifests_create_the_same_objects_as_kubectl(cluster: Lab, tmp_path: Path) -> None:
    sample = "apiVersion: example.org/v1\nkind: Sample\nmetadata: {name: scalars}\nvalues:\n"
    files = {**FORMS, "a-sample.yaml": (sample + "".join(f"- {text}\n" for text in SCALARS)).encode()}
    cluster.exec(1, "mkdir", "/tmp/forms")
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
        cluster.exec(1, "sh", "-c", 'base64 -d >"$0"', f"/tmp/forms/{name}", text=b64encode(content).decode())
    (tmp_path / "z.yaml").write_text(SAMPLE_KIND + "---\n{apiVersion: v1, kind: Namespace, metadata: {name: ours}}")
    run = CommandLine(cluster)
    run(f"k3s apply -n ours {tmp_path} --yes")
    kubectl(cluster.spec, "create", "namespace", "theirs")
    kubectl(cluster.spec, "apply", "-n", "theirs", "-f", "/tmp/forms")

    def objects(namespace: str) -> list[dict[str, Any]]:
        listed = kubectl(cluster.spec, "get", "-n", namespace, "configmaps,secrets,samples", "-o", "json").stdout
        return [item for item in json.loads(listed)["items"] if item["metadata"]["name"] != "kube-root-ca.crt"]

    def content_of(item: dict[str, Any]) -> dict[str, Any]:
        return {**item, "metadata": (item["metadata"]["name"], item["metadata"].get("labels"))}

    ours = objects("ours")
    assert list(map(content_of, ours)) == list(map(content_of, objects("theirs")))
    assert ours[-1]["values"] == list(SCALARS.values())
    assert run.data(f"k3s apply -n ours {tmp_path} --yes --ensure")["changed"] is False
    assert objects("ours") == ours
    assert "Also managed with “kubectl apply”" in run(f"k3s diff -n theirs {tmp_path}")


@pytest.mark.long
def test_mistakes_are_refused_with_their_lines_and_nothing_is_applied(cluster: Lab, tmp_path: Path) -> None:
    files = {
        "good": config_map("good"),
        "boolean": config_map("boolean", "  a.conf: text\n  guest.ok: no\n"),
        "typo": SHOP.replace("shop", "typo").replace("image:", "imgae:"),
        "negative": SHOP.replace("shop", "negative").replace("replicas: 1", "replicas: -1"),
        "version": "kind: PodDisruptionBudget\napiVersion: policy/v1beta1\nmetadata: {name: old}\n",
        "nowhere": config_map("nowhere") + "  namespace: nowhere\n",
        "twice": f"{config_map('twice')}---\n{config_map('twice')}",
    }
    for name, text in files.items():
        (tmp_path / f"{name}.yaml").write_text(text)
    message = CommandLine(cluster)(f"k3s apply {tmp_path} --yes", Exit.INVALID)
    assert "boolean.yaml:7: The value of “data.guest.ok” must be text" in message
    assert "typo.yaml:12: There is no field" in message
    assert "negative.yaml:5: spec.replicas: Invalid value" in message
    assert "version.yaml:2: The cluster has no kind" in message
    assert 'nowhere.yaml:1: namespaces "nowhere" not found' in message
    assert "twice.yaml:6: ConfigMap default/twice is defined twice" in message
    assert not live(cluster, "ConfigMap/default/good")


@pytest.mark.long
def test_no_secret_value_or_key_is_shown_logged_or_recorded(cluster: Lab, tmp_path: Path) -> None:
    values = ("first-walrus", "second-walrus", "third-walrus")
    old, new, newest = (
        f"apiVersion: v1\nkind: Secret\nmetadata: {{name: db}}\nstringData: {{dsn: {value}}}" for value in values
    )
    kubectl(cluster.spec, "apply", "-f", "-", text=old)
    path = tmp_path / "manifest.yaml"
    path.write_text(new)
    run = CommandLine(cluster)
    texts = [run(f"k3s diff {path}", Exit.FAILED), run(f"k3s apply {path} --force-conflicts --script", Exit.INVALID)]
    assert "dsn (changed)" in texts[0]
    texts += [run(f"k3s apply {path} --force-conflicts --json {mode}") for mode in ("--dry-run", "--yes")]
    recording = tmp_path / "lab.nasrec"
    file = RecordingFile.create(recording, recording_metadata(profiles.load_profile(cluster.profile_path)))
    recorder = Recorder(lambda _now: file)
    with OperatorApp.on(cluster, recorder=recorder) as app:
        texts.append(str(app.run(app.paste(newest)).output))
    recorder.close(60)
    assert b64decode(live(cluster, "Secret/default/db")["data"]["dsn"]).decode() == values[-1]
    assert "secret/db" in run("k3s delete secret/db -n default --script")
    recorded = RecordingFile(recording)
    texts += [audit_file().read_text(), str(list(recorded.answers_between(0, float("inf"))))]
    recorded.close()
    assert "Apply 1 object" in texts[-2]
    assert '"db"' in texts[-1]
    key = cluster.exec(1, "cat", "/var/lib/rancher/k3s/server/tls/client-admin.key").stdout
    for secret in (*values, key.splitlines()[2], *(b64encode(each.encode()).decode() for each in (*values, key))):
        assert secret not in "".join(texts)


@pytest.mark.long
@pytest.mark.usefixtures("office")
@pytest.mark.parametrize(("image", "reason"), [("web:9", "cannot be pulled"), ("broken:1", "exited with code 3")])
def test_failed_rollout_says_why_and_is_rolled_back(
    app: OperatorApp, cluster: Lab, monkeypatch: pytest.MonkeyPatch, image: str, reason: str
) -> None:
    monkeypatch.setattr(rollout_driver, "OBSTACLE_SECONDS", 3)
    form = app.start("image", PORTAL)
    app.type(form.image, image)
    error = app.failure_of(app.plan_of(form))
    assert isinstance(error, PostconditionFailed)
    assert reason in str(error)
    app.run(app.start("rollback", PORTAL))
    assert images_of(cluster, "portal") == ["web:1", "web:1"]


@pytest.mark.long
@pytest.mark.usefixtures("office")
def test_other_kinds_of_workloads_are_changed(app: OperatorApp, cluster: Lab) -> None:
    before = pods_of(cluster, "indexer")
    app.start("restart", "DaemonSet/office/indexer")
    app.run()
    assert len(pods_of(cluster, "indexer").keys() - before.keys()) == 3
    run = CommandLine(cluster)
    run("k3s set-image sts/database web:2 --yes")
    assert images_of(cluster, "database") == ["web:2"]
    assert [revision["images"] for revision in run.data("k3s history database")] == [["web:2"], ["web:1"]]
    run("k3s rollback database --to-revision 1 --yes")
    assert images_of(cluster, "database") == ["web:1"]
    cluster.hub("sh", text=run("k3s set-image report report=web:2 --script"))
    for command in ("set-image report web:2", "scale portal 2", "uncordon node1", "delete pod/gone -n office"):
        assert run.data(f"k3s {command} --yes --ensure")["changed"] is False
    assert "in use by database-0" in run("k3s delete pvc/data-database-0 -n office --yes", Exit.INVALID)
    assert "--namespace office" in run("k3s delete deploy/portal --yes", Exit.INVALID)


@pytest.mark.long
@pytest.mark.usefixtures("office")
def test_manifest_that_would_delete_claims_is_destructive(cluster: Lab, tmp_path: Path) -> None:
    export = live(cluster, "StatefulSet/office/database")
    export["spec"] |= {"replicas": 0, "persistentVolumeClaimRetentionPolicy": {"whenScaled": "Delete"}}
    (tmp_path / "export.json").write_text(json.dumps(export))
    assert "Risk: destructive" in CommandLine(cluster)(f"k3s apply {tmp_path} --force-conflicts --dry-run")


@pytest.mark.long
@pytest.mark.usefixtures("office")
def test_drain_names_each_fate_and_respects_the_budget(app: OperatorApp, cluster: Lab, output: Path) -> None:
    kubectl(cluster.spec, "apply", "-f", "-", text=SCRATCH_POD)
    kubectl(cluster.spec, "cordon", "node1")
    app.start("cordon", "Node//node3")
    app.run()
    CommandLine(cluster)("k3s restart portal --yes")  # Both of its pods are now on node2.
    kubectl(cluster.spec, "uncordon", "node3")
    set_budget(app, cluster, 2)
    form = app.start("drain", "Node//node2")
    app.wait_refusal(form, "no controller")
    form.force.setChecked(True)
    app.wait_refusal(form, "emptyDir")
    form.delete_emptydir_data.setChecked(True)
    app.wait_refusal(form, "The disruption budget portal requires 2 of 2")
    form.reject()

    set_budget(app, cluster, 1)
    form = app.start("drain", "Node//node2")
    app.shot(output, "k3s-drain", form)
    form.force.setChecked(True)
    form.delete_emptydir_data.setChecked(True)
    plan = app.plan_of(form)
    app.shot(output, "k3s-drain-plan", plan)
    assert "Stops and waits: office/database-0" in [consequence.title for consequence in plan.plan.consequences]
    app.run()
    assert [spec["nodeName"] for spec in pods_of(cluster, "portal").values()] == ["node3", "node3"]
    assert not live(cluster, "Pod/office/import")
    assert not any("nodeName" in spec for spec in pods_of(cluster, "database").values())
    kubectl(cluster.spec, "uncordon", "node1")
    app.start("uncordon", "Node//node2")
    app.run()
    assert "unschedulable" not in live(cluster, "Node//node2")["spec"]


@pytest.mark.long
@pytest.mark.usefixtures("office")
def test_node_that_is_off_is_drained_and_deleted(app: OperatorApp, cluster: Lab) -> None:
    kubectl(cluster.spec, "delete", "-n", "office", "pdb/portal")
    cluster.poweroff(3)
    app.wait(lambda: app.state.nodes_by_name["node3"].status == "Unknown", "the loss of node3", 180)
    app.run(app.start("drain", "Node//node3"))
    assert [spec["nodeName"] != "node3" for spec in pods_of(cluster, "portal").values()] == [True, True]
    app.start("remove", "Node//node3")
    app.run()
    assert len(api_get(cluster.spec, "/api/v1/nodes")["items"]) == 2


@pytest.mark.long
@pytest.mark.usefixtures("office")
def test_nothing_is_changed_while_the_api_server_is_down(app: OperatorApp, cluster: Lab) -> None:
    form = app.start("scale", PORTAL)
    form.replicas.setValue(5)
    plan = app.plan_of(form)
    cluster.exec(1, "systemctl", "stop", "k3s")
    assert "No K3s server is ready" in str(app.failure_of(plan))
    cluster.exec(1, "systemctl", "start", "k3s", timeout=300)
    assert live(cluster, PORTAL)["spec"]["replicas"] == 2
