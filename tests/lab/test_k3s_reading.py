"""Reading upstream Kubernetes in the layout of K3s, through the window and the command line. K3s itself is not run."""

import base64
import json
import re
from collections.abc import Callable
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import NotRecorded, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.kubeconfig import KUBECONFIG
from nasclustergui.remote.kubernetes.watch import CollectionWatch
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.dashboards import METRICS, metrics_endpoints
from nasclustergui.subsystems.k3s.logs import PodLogQuery, read_logs
from nasclustergui.subsystems.k3s.model import K3sState, Kind, ObjectRef
from nasclustergui.subsystems.k3s.node_matching import NodeMatcher
from nasclustergui.subsystems.k3s.page.page import K3sPage
from nasclustergui.subsystems.k3s.read import API_COLLECTIONS
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.terminal.page.controller import TerminalController
from tests.lab.app import App, wait_for
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.services.k3s import TLS, api_get, create_sample_workloads, kubectl

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "k3s": 2}
ONE_WINDOW = True
TIMEOUT = 180
SECRET_VALUES = ("lab-database-login", base64.b64encode(b"lab-database-login").decode(), "lab-environment-login")
PORTAL = "Deployment/office/portal"
DATABASE_POD = "Pod/office/database-0"


@pytest.fixture(scope="module", autouse=True)
def _workloads(cluster: Lab) -> None:
    faulty = Path(__file__).with_name("k3s_faulty_workloads.yaml").read_text()
    kubectl(cluster.spec, "apply", "--filename=-", text=faulty)
    create_sample_workloads(cluster.spec)


@pytest.fixture
def page(app: App) -> K3sPage:
    app.page("k3s")
    app.wait(lambda: app.workspace.services["k3s"].run_action("k3s.tab:workloads"), "K3s to be read", TIMEOUT)
    return app.workspace.services["k3s"]


def row_text(page: K3sPage, key: str) -> str:
    model = page.table.tree.tree_model
    row = model.row(model.find(key))
    return " ".join(f"{cell.text} {cell.tip}" for cell in row.cells) if row else ""


def wait_for_text(read: Callable[[], str], pattern: str) -> None:
    assert wait_for(lambda: re.search(pattern, read(), re.DOTALL), TIMEOUT), f"{pattern!r} is not in {read()!r}"


@pytest.mark.parametrize(
    ("key", "pattern"),
    [
        (PORTAL, "Running.*2/2"),
        ("Deployment/faulty/mistyped", "Unavailable.*web:11 cannot be pulled"),
        ("Deployment/faulty/crashing", "exited with code 3. It has restarted"),
        ("Deployment/faulty/greedy", "ran out of memory.*32Mi"),
        ("Deployment/faulty/oversized", "cannot be scheduled.*Insufficient memory"),
        ("Deployment/faulty/unconfigured", 'configmap "settings" not found'),
        ("Job/faulty/migration", "Failed.*exited with code 3"),
    ],
)
def test_each_workload_says_how_it_is_doing(page: K3sPage, key: str, pattern: str) -> None:
    wait_for_text(lambda: row_text(page, key), pattern)


def test_secrets_are_watched_and_shown_without_values(page: K3sPage, cluster: Lab) -> None:
    assert page.run_action("k3s.open:Secret/office/database")
    page.detail.tabs.show_tab("yaml")
    wait_for_text(page.detail.yaml.view.toPlainText, r"DSN: '\*\*\*'")
    assert not any(value in page.detail.yaml.view.toPlainText() for value in SECRET_VALUES)

    kubectl(cluster.spec, "create", "secret", "generic", "new", "--from-literal=a=1", "--from-literal=b=2")
    wait_for_text(lambda: row_text(page, "Secret/default/new"), " 2 .*Opaque")
    kubectl(cluster.spec, "delete", "secret", "new")
    wait_for_text(lambda: row_text(page, "Secret/default/new"), "^$")


def test_logs_are_merged_and_follow_restarts_and_rollouts(page: K3sPage, cluster: Lab) -> None:
    assert page.run_action(f"k3s.logs:{PORTAL}")
    log = page.detail.logs.panel.console.toPlainText
    wait_for_text(log, "(web 1 serves.*){2}")
    kubectl(cluster.spec, "exec", "--namespace=office", "deployment/portal", "--", "kill", "1", check=False)
    wait_for_text(log, "(web 1 serves.*){3}")
    kubectl(cluster.spec, "set", "image", "--namespace=office", "deployment/portal", "web=web:2")
    wait_for_text(log, "(web 2 serves.*){2}")
    assert log().count("serves") == 5, log()
    assert len(set(re.findall(r"portal-\w+-\w+", log()))) == 4


def test_shell_opens_in_the_pod(app: App, page: K3sPage) -> None:
    assert page.run_action(f"k3s.shell:{DATABASE_POD}")
    (tab,) = next(flow for flow in app.workspace.flows if isinstance(flow, TerminalController)).window.tabs

    def screen() -> str:
        return "\n".join(line.text for line in tab.view.frame.lines)

    wait_for_text(screen, "BusyBox.* #")
    QTest.keyClicks(tab.view, "echo at-$(hostname); exit")
    QTest.keyClick(tab.view, Qt.Key.Key_Return)
    wait_for_text(screen, "at-database-0")


def test_recording_has_the_state_but_no_secret_and_no_key(session: Session, cluster: Lab, tmp_path: Path) -> None:
    path = tmp_path / "k3s.nasrec"
    file = RecordingFile.create(path, recording_metadata(session.profile))
    session.start_recording(Recorder(lambda _now: file))
    job = Job("test")
    manager = session.require_manager(K3S)
    manager.find_ready_client(job).get(ObjectRef(Kind.SECRET, "office", "database").api_path, job)
    read_logs(manager, PodLogQuery(ObjectRef.from_key(DATABASE_POD)), lambda _lines: None, job)
    live = manager.read(job)
    session.close()
    session.recorder.close()

    with closing(RecordingFile(path)) as recording:
        start, end = recording.time_span()
        content = "".join(str(answer) for answer in recording.answers_between(start, end + 1))
    client_key = cluster.sh(1, "sed -n 's/.*client-key-data: //p' /etc/rancher/k3s/k3s.yaml").stdout.strip()
    assert "database-0" in content
    for text in (*SECRET_VALUES, client_key, "client-key-data", "serves port"):
        assert text not in content
    with closing(Playback([path])) as playback, closing(playback_session(playback)) as played:
        playback.clock.seek(end)
        assert replace(played.require_manager(K3S).read_once(job), read_at=0.0) == replace(live, read_at=0.0)
        with pytest.raises(NotRecorded):
            played.require_manager(K3S).find_ready_client(job)


def test_expired_watch_lists_again(session: Session, cluster: Lab) -> None:
    class LateClient(KubernetesClient):
        """Starts its first watch only after the datastore has discarded the listed version."""

        is_first = True

        def stream_lines(self, *args, **options) -> None:
            if self.is_first:
                self.is_first = False
                for name in ("missed", "also-missed"):
                    kubectl(cluster.spec, "create", "namespace", name)
                version = api_get(cluster.spec, "/api/v1/namespaces")["metadata"]["resourceVersion"]
                cluster.exec(1, "etcdctl", "--endpoints=http://127.0.0.1:2389", "compact", version)
            super().stream_lines(*args, **options)

    watch = CollectionWatch(API_COLLECTIONS[Kind.NAMESPACE], LateClient(session.nodes["node1"]))
    try:
        assert wait_until(lambda: any(item.name == "missed" for item in watch.snapshot(Job("test"))), TIMEOUT, 0.2)
    finally:
        watch.stop()


def test_api_server_has_the_metrics_of_the_dashboard(cluster: Lab) -> None:
    (endpoint,) = metrics_endpoints()
    login = ("--cacert", endpoint.ca_file, "--cert", endpoint.certificate_file, "--key", endpoint.key_file)
    text = cluster.exec(1, "curl", "-sf", *login, f"https://127.0.0.1:{endpoint.port}{endpoint.path}").stdout
    assert set(METRICS) <= set(re.findall(r"(?m)^\w+", text))


@pytest.mark.long
def test_reading_commands(cluster: Lab) -> None:
    nas = CommandLine(cluster)
    nodes = [(node["profile_node"], node["is_server"], node["status"]) for node in nas.data("k3s node list")]
    assert nodes == [("node1", True, "ready"), ("node2", False, "ready")]
    assert "Insufficient memory" in nas("k3s pod list -n faulty")
    assert "does not exist" in nas("k3s workload list -n ofice", Exit.INVALID)
    assert "matches several objects" in nas("k3s show portal", Exit.INVALID)
    shown = nas("k3s show secret/database --json") + nas("k3s show deploy/crashing")
    assert not any(value in shown for value in SECRET_VALUES)
    assert nas("k3s logs sts/database") == "database-0 database | web 1 serves port 80\n"
    assert "no such file" in nas("k3s logs job/migration")
    assert "cannot be pulled" in nas("k3s logs mistyped", Exit.FAILED)
    assert "Its containers: web" in nas("k3s logs portal -c wbe", Exit.INVALID)
    assert "data-database-0 is on no other node" in nas("node may-reboot node2", Exit.FAILED)


@pytest.mark.long
def test_cluster_is_discovered_from_an_agent(cluster: Lab) -> None:
    login = f"--identity {cluster.ssh_key} --known-hosts {cluster.paths.known_hosts} --ssh-config ''"
    found = CommandLine(cluster).data(f"profile discover {cluster.address(2)} {login}")
    profile = parse_profile(found["profile"], "discovered")
    assert {node.name for node in profile.nodes} == {"node1", "node2"}
    assert profile.k3s.nodes == ("node1",)


@pytest.mark.long
def test_nodes_are_matched_under_other_names_and_hosts(session: Session) -> None:
    manager = session.require_manager(K3S)
    # The connections keep their addresses, as with aliases from ~/.ssh/config.
    aliases = tuple(replace(node, host=f"alias-of-{node.name}") for node in session.profile.nodes)
    session.profile = replace(session.profile, nodes=aliases)
    job = Job("test")
    members = API_COLLECTIONS[Kind.NODE].read(manager.find_ready_client(job), job)
    renamed = [
        replace(node, ref=node.ref._replace(name=f"kube-{node.name}"), addresses=node.addresses[:1]) for node in members
    ]
    matched = NodeMatcher(session).annotate(renamed, manager.find_ready_client(job), job)
    assert [node.profile_node for node in matched] == ["node1", "node2"]


@pytest.mark.long
def test_kubeconfig_with_file_names_is_read_again_after_a_rejected_login(session: Session, cluster: Lab) -> None:
    def write_kubeconfig(certificate: str) -> None:
        server = {"server": f"https://{cluster.address(1)}:6443", "certificate-authority": f"{TLS}/server-ca.crt"}
        user = {"client-certificate": f"{TLS}/{certificate}.crt", "client-key": f"{TLS}/{certificate}.key"}
        config = {
            "current-context": "nas",
            "contexts": [{"name": "nas", "context": {"cluster": "nas", "user": "admin"}}],
            "clusters": [{"name": "unused", "cluster": {}}, {"name": "nas", "cluster": server}],
            "users": [{"name": "admin", "user": user}],
        }
        cluster.exec(1, "tee", KUBECONFIG, text="\ufeff" + yaml.safe_dump(config, line_break="\r\n"))

    original = cluster.exec(1, "cat", KUBECONFIG).stdout
    try:
        write_kubeconfig("serving-kube-apiserver")  # not from the authority for clients
        with pytest.raises(ServiceDown, match="Unauthorized") as raised:
            session.require_manager(K3S).read(Job("test"))
        assert "Restarting K3s renews them" in raised.value.hint
        write_kubeconfig("client-admin")
        assert len(session.require_manager(K3S).read(Job("test")).nodes) == 2
    finally:
        cluster.exec(1, "tee", KUBECONFIG, text=original)


@pytest.mark.long
def test_page_is_stale_while_the_api_server_is_down_and_recovers(app: App, page: K3sPage, cluster: Lab) -> None:
    assert page.run_action(f"k3s.logs:{DATABASE_POD}")
    log = page.detail.logs.panel.console.toPlainText
    wait_for_text(log, "serves")
    cluster.exec(1, "systemctl", "stop", "k3s")
    try:
        wait_for_text(lambda: page.subtitle, "API unavailable")
        wait_for_text(log, "No K3s server is ready")
        assert any(cell.stale for cell in page.table.tree.current_row().cells)
        assert not page.apply_button.isEnabled()
        assert "k3s/read" in [problem.key for problem in find_problems(app.controller.state)]
        assert "Nothing is listening" in CommandLine(cluster)("k3s pod list", Exit.UNREACHABLE)
    finally:
        cluster.exec(1, "systemctl", "start", "k3s", timeout=TIMEOUT)
    kubectl(cluster.spec, "exec", "-n", "office", "database-0", "--", "sh", "-c", "echo back again >/proc/1/fd/1")
    wait_for_text(log, "back again")
    assert log().count("serves") == 1
    wait_for_text(lambda: page.subtitle, "2 of 2")


@pytest.mark.long
def test_pods_of_a_dead_node_are_not_shown_as_running(app: App, page: K3sPage, cluster: Lab) -> None:
    """The controller manager is suspended, so Kubernetes notices the failure only when the test lets it."""
    signal_controllers = "kill -{} $(systemctl status k3s | grep -oP '\\d+(?= kube-controller-manager)')"
    cluster.sh(1, signal_controllers.format("STOP"))
    cluster.poweroff(2)

    def state() -> K3sState:
        return app.controller.state.state_of(K3S)

    wait_for_text(lambda: row_text(page, DATABASE_POD), "Node lost.*0/1")
    assert state().node_by_profile_name("node2").status == "Ready"
    cluster.sh(1, signal_controllers.format("CONT"))
    app.wait(lambda: state().node_by_profile_name("node2").status == "Unknown", "Kubernetes to notice", TIMEOUT)
    assert state().require_object(DATABASE_POD).phase == "Running"
    assert "Node lost" in row_text(page, DATABASE_POD)
    assert "Unavailable" in row_text(page, "StatefulSet/office/database")
    lines = [json.loads(line) for line in CommandLine(cluster)("k3s logs indexer --json").splitlines()]
    assert [line["is_notice"] for line in lines] == [True, False]
