"""On Docker 26, the engine changes only a service's number of replicas, and reports its own failures."""

import json
from typing import Any

import pytest

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.remote.etcd import users
from nasclustergui.session.session import Session
from nasclustergui.subsystems.scaling import columns, plans
from nasclustergui.subsystems.scaling.model import ScalingPolicy
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.test_scaling_engine import DROP_IN, read, run

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 0, "peer": False, "docker": 1, "swarm": True, "os": "debian13"}
PRIVILEGES = {"NoNewPrivileges": True, "Seccomp": {"Mode": "default"}, "AppArmor": {"Mode": "disabled"}}
SERVICE = {
    "Name": "locked",
    "Mode": {"Replicated": {"Replicas": 1}},
    "TaskTemplate": {"ContainerSpec": {"Image": "web:1", "Privileges": PRIVILEGES}},
}
API = """
import http.client, socket, sys
connection = http.client.HTTPConnection("docker")
connection.sock = socket.socket(socket.AF_UNIX)
connection.sock.connect("/run/docker.sock")
body = sys.argv[2] or None
connection.request("POST" if body else "GET", sys.argv[1], body, {"Content-Type": "application/json"})
print(connection.getresponse().read().decode())
"""
ONLY_NEW_CLIENTS = """mkdir -p /etc/systemd/system/docker.service.d
printf '[Service]\\nEnvironment=DOCKER_MIN_API_VERSION=1.44\\n' > /etc/systemd/system/docker.service.d/api.conf
systemctl daemon-reload && systemctl restart docker"""


def spec(lab: Lab) -> Any:
    return json.loads(lab.exec(1, "python3", "-c", API, "/services/locked", "").stdout).get("Spec")


def scale_to(tasks: int, lab: Lab, session: Session) -> None:
    policy = ScalingPolicy("locked", minimum=tasks, maximum=tasks, cooldown=0, observe_only=False)
    run(session, plans.plan_save_policy, policy)
    scaled = {"Replicated": {"Replicas": tasks}}
    assert wait_until(lambda: (spec(lab) or {}).get("Mode") == scaled, 120, pause=1.0), read(session)


def test_scaling_changes_only_number_of_replicas(cluster: Lab, session: Session) -> None:
    cluster.sh(1, f"mkdir {DROP_IN}; printf '[Service]\nEnvironment=SCALING_SECONDS=2\n' > {DROP_IN}/lab.conf")
    cluster.exec(1, "python3", "-c", API, "/services/create", json.dumps(SERVICE))
    before = spec(cluster)["TaskTemplate"]
    assert before["ContainerSpec"]["Privileges"].items() >= PRIVILEGES.items()
    run(session, plans.plan_install_engine, ())
    scale_to(2, cluster, session)
    assert spec(cluster)["TaskTemplate"] == before


def test_engine_works_with_daemon_that_rejects_old_api(cluster: Lab, session: Session) -> None:
    cluster.sh(1, ONLY_NEW_CLIENTS)
    assert "too old" in cluster.exec(1, "python3", "-c", API, "/v1.41/info", "").stdout
    scale_to(1, cluster, session)


def test_heartbeat_role_permission_is_verified(session: Session) -> None:
    users.call_auth_method(session.etcd_client(), "RoleAdd", name=plans.HEARTBEAT_ETCD_ROLE)
    grant = plans._permission_step(grant=True)
    revoke = plans._permission_step(grant=False)
    manager = session.drivers["scaling"]
    job = Job("run")
    for step, opposite in ((grant, revoke), (revoke, grant)):
        session.executor.run(Plan("Role", session.profile.name, (step,)), job)
        assert "that permission" in manager.verify(opposite.postconditions[0], opposite, job)


def test_failing_engine_reports_its_error(cluster: Lab, session: Session) -> None:
    cluster.sh(1, "systemctl stop docker.socket docker")
    assert wait_until(lambda: read(session).engines[0].is_failing, 90, pause=1.0), read(session)
    state = read(session)
    assert state.engines[0].error.startswith("Docker: ")
    assert columns.policy_rows(state)[0].badge == ("warn", "Scaling engine failing")
    assert [each.installed_version for each in run(session, plans.plan_remove_engine, ()).engines] == [0]
