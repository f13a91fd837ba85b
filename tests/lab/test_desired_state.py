"""Each feature that lives on the nodes still works after each life event, with no further command.

The events happen to one cluster, in order. The features are judged on the nodes and at the webhook.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

import pytest

from tests.lab.cluster import Lab
from tests.lab.lost_nodes import reinstall_and_rebuild
from tests.lab.notification_servers import notified_services, start_mock_chat_services
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import FLOATING_ADDRESSES
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 1, "snap": True, "etcd": False, "shares_installed": True}
WEBHOOK_NODE = 3
SCHEDULE = "nasclustergui-snapshot-files-weekly"
NEW_ADDRESS = "10.77.0.44"


@dataclass
class Office:
    lab: Lab
    names: dict[int, str]  # The members, by the number of their machine
    data_home: Path
    has_failed: bool = False

    def change(self, line: str) -> None:
        print(run_app(self.lab, *line.split(), "--yes"), flush=True)

    def members_where(self, script: str) -> list[int]:
        return [n for n in self.names if self.lab.sh(n, script, check=False).returncode == 0]


def set_up(office: Office) -> None:
    lab = office.lab
    office.change("monitoring setup node1")
    office.change(f"monitoring receiver set --hook {start_mock_chat_services(lab, WEBHOOK_NODE)}/hook/s3cr3t")
    office.change("monitoring rule set probe-failed --for 0s")
    office.change("logs collect node1")
    office.change("gluster guard install")
    office.change("gluster peer boot-guard")
    office.change("gluster snapshot schedule files weekly --keep 2")
    office.change(f"share setup --volume files --address {FLOATING_ADDRESSES[0]}")
    create_user(lab, "anna")
    office.change("share create sales files")


def join(office: Office) -> None:
    lab = office.lab
    run_app(lab, "node", "add", "node4", lab.address(4), "--fingerprint", lab.host_key_fingerprint(4))
    office.change("node join node4")
    office.names[4] = "node4"


def rename(office: Office) -> None:
    office.change("node rename node4 attic")
    office.names[4] = "attic"


def rebuild_central_node(office: Office) -> None:
    reinstall_and_rebuild(office.lab, 1)


def remove_central_node(office: Office) -> None:
    office.change("node remove node1 --to attic:/bricks/d1/files --confirm node1")
    del office.names[1]
    for unit in (f"{SCHEDULE}.timer", "nascluster-logs", "nascluster-probes.timer"):
        assert office.lab.exec(1, "systemctl", "is-active", unit, check=False).returncode


def change_address(office: Office) -> None:
    office.lab.change_address(4, NEW_ADDRESS)
    office.change(f"node change-address attic={NEW_ADDRESS}")


def snapshot_schedule(office: Office) -> None:
    lab = office.lab
    uuids = {lab.sh(n, "sed -n s/^UUID=//p /var/lib/glusterd/glusterd.info").stdout.strip() for n in office.names}
    for n in office.names:
        lab.exec(n, "systemctl", "is-active", f"{SCHEDULE}.timer")
        assert set(lab.sh(n, f"grep ^ExecStart /etc/systemd/system/{SCHEDULE}.service").stdout.split()[4:]) == uuids


def guards(office: Office) -> None:
    for unit in ("nascluster-brick-guard", "nascluster-verify-agent.socket", "nascluster-verify.timer"):
        assert office.members_where(f"systemctl is-active {unit}") == list(office.names)


def log_collection(office: Office) -> None:
    (collector,) = office.members_where("ss -ltn | grep :2514")
    senders = {n: name for n, name in office.names.items() if n != collector}
    line = uuid4().hex
    for n in senders:
        office.lab.exec(n, "logger", line)
    search = " && ".join(f"grep -rq {line} /var/log/nascluster/{name}" for name in senders.values())
    assert wait_until(lambda: not office.lab.sh(collector, search, check=False).returncode, 120, pause=2)


def probes(office: Office) -> None:
    for n, name in office.names.items():
        metrics = office.lab.sh(n, "grep _success /var/lib/prometheus/node-exporter/nascluster-probes.prom").stdout
        assert f'check="SMB share sales on {name}"' in metrics


def receivers(office: Office) -> None:
    (central,) = office.members_where("systemctl is-active prometheus-alertmanager")
    name = f"test{uuid4().hex}"
    office.lab.exec(
        central, "amtool", "--alertmanager.url=http://localhost:9093", "alert", "add", name, "--annotation=summary=test"
    )
    assert wait_until(lambda: notified_services(office.lab, WEBHOOK_NODE, name), 120, pause=2)
    assert len(office.members_where("grep -rq s3cr3t /etc/prometheus")) == 2


def no_drift(office: Office) -> None:
    assert "No drift" in run_app(office.lab, "drift")


@pytest.fixture(scope="module")
def office(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Office]:
    data_home = tmp_path_factory.mktemp("data")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_DATA_HOME", str(data_home))
        yield Office(cluster, {n: f"node{n}" for n in (1, 2, 3)}, data_home)


@pytest.fixture(autouse=True)
def _shared_settings(_own_home: None, office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    """Without a store, the workstation keeps the rules and receivers, so all tests need the same one."""
    monkeypatch.setenv("XDG_DATA_HOME", str(office.data_home))


@pytest.fixture(
    scope="module", params=[set_up, join, rename, rebuild_central_node, remove_central_node, change_address]
)
def after_event(request: pytest.FixtureRequest, office: Office) -> Office:
    assert not office.has_failed, "an earlier event has failed"
    office.has_failed = True
    request.param(office)
    office.has_failed = False
    return office


@pytest.mark.parametrize("feature", [snapshot_schedule, guards, log_collection, probes, receivers, no_drift])
def test_feature_works(after_event: Office, feature: Callable[[Office], None]) -> None:
    feature(after_event)


def test_missing_probes_are_a_warning(office: Office) -> None:
    office.lab.exec(2, "systemctl", "disable", "--now", "nascluster-probes.timer")
    check = (*PROGRAM, "--cluster", str(office.lab.profile_path), "status")
    assert "missing or outdated" in office.lab.hub(*check, check=False).stdout
    office.change("drift --enforce monitoring/probes/node2")
    assert "missing or outdated" not in office.lab.hub(*check, check=False).stdout


def test_share_that_refuses_everyone_alerts(office: Office) -> None:
    office.lab.exec(2, "net", "conf", "setparm", "sales", "force group", "nosuchgroup")
    alert = "firing probe-failed SMB share sales"
    assert wait_until(lambda: notified_services(office.lab, WEBHOOK_NODE, alert), 420, pause=3)
