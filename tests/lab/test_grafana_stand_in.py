"""Setting up Grafana with a stand-in package. apt, systemd, Prometheus and HAProxy are real."""

import hashlib
import json
import random
from contextlib import closing
from pathlib import Path
from urllib.request import ProxyHandler, build_opener

import pytest

from nasclustergui.cluster.grafana.plans import GrafanaFrontend, plan_setup
from nasclustergui.cluster.grafana.read import find_running_grafana, read_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import LocalFile
from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines import grafana_packages
from nasclustergui.machines.upload import upload_step
from nasclustergui.remote.port_forward import PortForward
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.grafana.model import GrafanaSpec
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.stand_in_packages import build_repository, copy_repository

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 0, "etcd": False, "peer": False, "balancers": 1, "prometheus": 2}
JOB = Job("test", unlisted=True)
PASSWORD = "pä$$ 'wörd' tr0ub4dor"
# etcd's documentation includes a sample dashboard.
LEFTOVERS = """find /etc /var/lib /var/cache /usr/share -maxdepth 4 -name '*grafana*' -o -name nascluster-packages |
  grep -v ^/usr/share/doc/etcd
grep grafana /etc/passwd /etc/group /etc/haproxy/haproxy.cfg; true"""
READ_AS_ANYBODY = (
    "runuser -u nobody -- grep -rls tr0ub4dor /etc /var/lib/nascluster*; journalctl | grep tr0ub4dor; true"
)
UPGRADE = "dpkg --install /opt/grafana.deb >&2 && systemctl show --value -p ActiveState grafana-server"
EARLIER_SETUP = """mv /etc/systemd/system/grafana-server.service.d /etc/systemd/system/grafana.service.d
cp /opt/expired.key /etc/apt/keyrings/nascluster-grafana.asc
systemctl stop nascluster-grafana"""
LOKI_WITHOUT_LABELS = """mkdir -p /run/loki/loki/api/v1
systemd-run --unit=labels python3 -m http.server --directory /run/loki 3100
until ss -Hltn sport = :3100 | grep -q .; do sleep 0.2; done"""


@pytest.fixture
def repository(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Path:
    folder = tmp_path_factory.mktemp("repository")
    monkeypatch.setattr(grafana_packages, "REPOSITORY_KEY", build_repository(folder, tmp_path_factory.mktemp("work")))
    monkeypatch.setattr(grafana_packages, "REPOSITORY_URL", "copy:/opt")
    monkeypatch.setenv("NASCLUSTERGUI_GRAFANA_SECRET", PASSWORD)
    return folder


@pytest.fixture(autouse=True)
def central_prometheus(session: Session) -> None:
    """Wait until Prometheus has loaded the targets by which the central server is recognized."""
    assert wait_until(lambda: read_facts(session, JOB).grafana.prometheus_node, 90, pause=1)


def is_healthy(url: str) -> bool:
    with build_opener(ProxyHandler({})).open(f"{url}/api/health", timeout=60) as response:
        return json.load(response) == {"database": "ok"}


def remove(cluster: Lab) -> None:
    CommandLine(cluster)(f"monitoring grafana remove --yes --confirm {cluster.name}")
    assert cluster.sh(1, LEFTOVERS).stdout == ""


def test_stand_in_is_set_up_opened_updated_and_removed(cluster: Lab, session: Session, repository: Path) -> None:
    copy_repository(repository, cluster)
    spec = GrafanaSpec("node1", add_repository=True)
    session.executor.run(plan_setup(read_facts(session, JOB), spec, GrafanaFrontend()), JOB)
    assert cluster.sh(1, "ss -Hltn sport = :3000").stdout.split()[3] == "127.0.0.1:3000"
    assert cluster.sh(1, READ_AS_ANYBODY).stdout == ""
    audit = session.audit.path.read_text()
    assert "reset-admin-password" in audit
    assert "tr0ub4dor" not in audit
    assert cluster.sh(1, UPGRADE).stdout == "inactive\n"
    with closing(PortForward(find_running_grafana(session, JOB).service)) as forward:
        assert all(is_healthy(forward.url) for _request in range(15))

    cluster.sh(1, "cd /etc/nascluster-grafana/dashboards && mv etcd.json obsolete.json")
    (drift,) = MONITORING.drifts(session.require_manager(MONITORING).read(JOB), None, session, JOB)
    session.executor.run(drift.enforce_plan_factory(cluster.name), JOB)
    assert find_running_grafana(session, JOB).is_up_to_date
    assert "obsolete" not in cluster.sh(1, "ls /etc/nascluster-grafana/dashboards").stdout
    remove(cluster)


@pytest.mark.long
def test_drift_repairs_an_earlier_setup_of_the_stand_in(cluster: Lab, session: Session, repository: Path) -> None:
    def drifts() -> dict[str, Drift]:
        found = MONITORING.drifts(session.require_manager(MONITORING).read(JOB), None, session, JOB)
        return {drift.key.split("/")[1]: drift for drift in found}

    copy_repository(repository, cluster)
    spec = GrafanaSpec("node1", add_repository=True)
    session.executor.run(plan_setup(read_facts(session, JOB), spec, GrafanaFrontend()), JOB)
    cluster.sh(1, EARLIER_SETUP)
    assert cluster.sh(1, UPGRADE).stdout == "active\n"
    assert drifts().keys() == {"grafana", "grafana-key", "grafana-server"}
    session.executor.run(drifts()["grafana-server"].enforce_plan_factory(cluster.name), JOB)
    assert not drifts()
    assert cluster.sh(1, UPGRADE).stdout == "inactive\n"
    remove(cluster)


@pytest.mark.long
def test_stand_in_must_be_able_to_query_loki(cluster: Lab, session: Session, repository: Path) -> None:
    def set_up() -> None:
        spec = GrafanaSpec("node1", add_repository=True)
        session.executor.run(plan_setup(read_facts(session, JOB), spec, GrafanaFrontend()), JOB)

    copy_repository(repository, cluster)
    cluster.sh(1, LOKI_WITHOUT_LABELS)
    with pytest.raises(NasError, match="Grafana can query Loki"):
        set_up()
    cluster.exec(1, "tee", "/run/loki/loki/api/v1/labels", text='{"status":"success"}')
    set_up()
    cluster.sh(1, "systemctl stop labels")
    remove(cluster)


@pytest.mark.long
@pytest.mark.usefixtures("session")
def test_uploaded_stand_in_behind_the_load_balancer(cluster: Lab, repository: Path) -> None:
    run = CommandLine(cluster)
    assert "monitoring grafana setup" in run("add-service grafana --yes", Exit.INVALID)
    file = repository / "grafana.deb"
    checksum = hashlib.sha256(file.read_bytes()).hexdigest()
    run(f"monitoring grafana setup --upload --file {file} --sha256 {checksum} --bind :3080 --yes")
    assert is_healthy(f"http://{cluster.address(1)}:3080")
    assert run.data("monitoring grafana setup --yes --ensure")["changed"] is False
    run("monitoring grafana setup --bind :3081 --reset-password --yes")
    assert is_healthy(f"http://{cluster.address(1)}:3081")
    remove(cluster)


@pytest.mark.long
def test_upload_is_larger_than_the_ssh_window(cluster: Lab, session: Session, tmp_path: Path) -> None:
    content = random.Random(1).randbytes(60 << 20)
    (tmp_path / "large").write_bytes(content)
    step = upload_step("node2", LocalFile(str(tmp_path / "large"), hashlib.sha256(content).hexdigest()), "/srv/large")
    session.executor.run(Plan("Upload", cluster.name, (step,), locked_resources=("node",)), JOB)
    assert cluster.sh(2, "stat -c %s /srv/large").stdout.strip() == str(len(content))
