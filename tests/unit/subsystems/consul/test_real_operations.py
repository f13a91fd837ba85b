"""The commands that change Consul, against a real server on loopback."""

import gzip
import json
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui import __main__ as program
from nasclustergui.cli import session as cli_session
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.profile import ConsulProfile, Environment, NodeProfile, Profile
from nasclustergui.core.secret import Secret
from nasclustergui.core.services import ServiceDefinition
from nasclustergui.core.undo import undo_plan
from nasclustergui.execution.executor import Executor
from nasclustergui.remote.consul.connect import loopback_client
from nasclustergui.remote.consul.errors import AgentUnavailable
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.services.plans import plan_register
from nasclustergui.subsystems.consul.snapshots.archive import inspect_snapshot
from nasclustergui.subsystems.consul.snapshots.plans import plan_restore_snapshot
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.unit.subsystems.gluster.volumes.test_cli import FakeAudit

pytestmark = pytest.mark.extended


class LoopbackSession:
    """A session whose nodes are the servers on loopback, without SSH."""

    user = "tester"
    playback = None
    is_polling = False
    nodes = SimpleNamespace(connect_all=lambda: None, online_names=tuple)

    def __init__(self, consul: ConsulCluster, capsys: pytest.CaptureFixture[str]) -> None:
        ports = {f"node{n}": consul.port(n) for n in consul.numbers}
        nodes = tuple(NodeProfile(name, "127.0.0.1") for name in ports)
        self.profile = Profile(
            name="office", nodes=nodes, environment=Environment.LAB, consul=ConsulProfile(tuple(ports))
        )
        self.manager = ConsulManager(self, loopback_client(ports, MANAGEMENT_TOKEN))
        self.executor = Executor({"consul": self.manager}, FakeAudit(), self.profile)
        self._capsys = capsys

    def require_manager(self, _subsystem: object) -> ConsulManager:
        return self.manager

    def command(self, *words: object, status: Exit = Exit.OK) -> Any:
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(cli_session, "open_session", lambda _options: nullcontext(self))
            returned = program.main(["consul", *map(str, words), "--json"])
        output = self._capsys.readouterr().out
        assert returned == status, output
        return json.loads(output)

    def ensure(self, *words: object) -> None:
        """Assert that a dry run changes nothing, that the command then does, and that repeating it does not."""
        modes = ("--dry-run", "--yes", "--yes")
        assert [self.command(*words, mode, "--ensure")["changed"] for mode in modes] == [False, True, False]


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as cluster:
        yield cluster


@pytest.fixture
def session(consul: ConsulCluster, capsys: pytest.CaptureFixture[str]) -> LoopbackSession:
    return LoopbackSession(consul, capsys)


@pytest.fixture
def snapshot(session: LoopbackSession, tmp_path: Path) -> Path:
    path = tmp_path / "état 1.snap"
    session.command("snapshot", "save", path, "--yes")
    return path


@pytest.mark.parametrize(
    ("options", "check_type"),
    [
        ("--preset=web", "http"),
        ("--preset=api", "http"),
        ("--preset=smb", "tcp"),
        ("--preset=nfs", "tcp"),
        ("--check=https --tls-skip-verify", "http"),
        ("--path=/v1/status/leader?token=abc&pretty --tag=größe --interval=1", "http"),
    ],
)
def test_registration_is_idempotent(
    session: LoopbackSession, consul: ConsulCluster, options: str, check_type: str
) -> None:
    session.ensure("register", "files", f"--port={consul.port()}", *options.split())
    assert [check["Type"] for check in consul.api().get("/health/checks/files")] == [check_type]
    session.ensure("deregister", "files")
    assert "files" not in consul.api().get("/agent/services")


def test_replacing_keeps_maintenance_mode(session: LoopbackSession, consul: ConsulCluster) -> None:
    register = ("register", "wiki", "--id=wiki:1", f"--port={consul.port()}")
    session.ensure(*register)
    session.ensure("maintenance", "enable", "node1", "--service=wiki:1", "--reason=--yes & größer")
    session.command(*register, "--interval=30", "--yes", "--ensure", status=Exit.TAKEN)
    session.ensure(*register, "--check=none", "--replace")
    assert [check["Notes"] for check in consul.api().get("/health/checks/wiki")] == ["--yes & größer"]
    session.ensure("maintenance", "disable", "node1", "--service=wiki:1")
    session.ensure("deregister", "wiki:1", "--node=node1")


@pytest.mark.parametrize("instance_id", ["a b?c#d", "host:app/80", "größe"])
def test_foreign_instance_ids(session: LoopbackSession, consul: ConsulCluster, instance_id: str) -> None:
    consul.api().put("/agent/service/register", {"Name": "foreign", "ID": instance_id})
    session.ensure("maintenance", "enable", "node1", f"--service={instance_id}")
    session.ensure("deregister", "foreign")


def test_external_service_is_deregistered_in_the_catalog(session: LoopbackSession, consul: ConsulCluster) -> None:
    consul.api().put("/catalog/register", {"Node": "printer", "Address": "192.0.2.1", "Service": {"Service": "ipp"}})
    session.ensure("deregister", "ipp")
    assert "has no agent" in session.command("force-leave", "printer", "--yes", status=Exit.INVALID)["error"]


def test_registration_can_be_undone(session: LoopbackSession, consul: ConsulCluster) -> None:
    plan = plan_register(session.manager.read(Job("read")), ServiceDefinition("brief", 80), ["node1"], "office")
    session.executor.run(plan, Job("register"))
    session.executor.run(undo_plan(plan), Job("undo"))
    assert consul.api().get("/catalog/service/brief") == []


def test_session_that_deletes_keys_needs_confirmation(session: LoopbackSession, consul: ConsulCluster) -> None:
    short_id = consul.api().put("/session/create", {"Behavior": "delete"})["ID"][:8]
    session.command("session", "delete", short_id, "--yes", status=Exit.REFUSED)
    session.ensure("session", "delete", short_id.upper(), f"--confirm={short_id}")


@pytest.mark.parametrize("words", ["deregister hidden", "force-leave node1", "session delete 12345678"])
def test_what_the_token_cannot_see_is_not_absent(session: LoopbackSession, consul: ConsulCluster, words: str) -> None:
    session.manager.client.token_source.fixed_token = Secret(consul.api().create_token(""))
    assert "ACL token" in session.command(*words.split(), "--yes", "--ensure", status=Exit.INVALID)["error"]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("register my_service --port=80", "service name"),
        ("register Consul --port=80", "itself"),
        ("register web", "port"),
        ("register web --port=80 --id=../x", "instance ID"),
        ("register web --port=80 --address=a/b", "not a valid host"),
        ("register web --port=80 --path=health", "such as /health"),
        ("register web --port=80 --path=/ --check=tcp", "Only HTTP"),
        ("register web --port=80 --interval=0", "interval must"),
        ("register web --port=80 --timeout=11", "timeout must"),
        ("register web --port=80 --tag=", "tags"),
        ("register web --port=80 --node=node9", "no node"),
        ("deregister consul", "itself"),
        ("force-leave node1", "is running"),
        ("session delete a", "full ID"),
        ("request DELETE /v1/kv/ recurse=true", "only the API paths that plans use"),
        ("request PUT /v1/agent/maintenance --data={", "JSON"),
    ],
)
def test_invalid_input_names_its_cause(session: LoopbackSession, words: str, message: str) -> None:
    assert message in session.command(*words.split(), "--dry-run", status=Exit.INVALID)["error"]


def test_snapshot_is_private_and_never_overwritten(session: LoopbackSession, snapshot: Path) -> None:
    assert snapshot.stat().st_mode & 0o777 == 0o600
    assert session.command("snapshot", "inspect", snapshot)["size"] == snapshot.stat().st_size
    assert "already exists" in session.command("snapshot", "save", snapshot, "--yes", status=Exit.INVALID)["error"]


def test_damaged_snapshots_are_refused(session: LoopbackSession, snapshot: Path) -> None:
    content = snapshot.read_bytes()
    altered = gzip.compress(gzip.decompress(content).replace(b"node1", b"node2"))
    for damaged in (b"", b"text", gzip.compress(b"text"), content[: len(content) // 2], content[:-4], altered):
        snapshot.write_bytes(damaged)
        assert "damaged" in session.command("snapshot", "restore", snapshot, "--dry-run", status=Exit.INVALID)["error"]


def test_snapshot_exchanged_after_the_review_is_not_restored(
    session: LoopbackSession, consul: ConsulCluster, snapshot: Path
) -> None:
    job = Job("restore")
    plan = plan_restore_snapshot(session.manager.read(job), inspect_snapshot(snapshot, job), None, "office")
    snapshot.unlink()
    session.command("snapshot", "save", snapshot, "--yes")
    consul.api().put("/kv/newer", 1)
    with pytest.raises(PlanOutdated):
        session.executor.run(plan, job, typed_confirmation="dc1")
    assert consul.api().get("/kv/?keys") == ["newer"]


def test_restore_that_removes_the_own_token(session: LoopbackSession, consul: ConsulCluster, snapshot: Path) -> None:
    token = consul.api().put("/acl/token", {"Policies": [{"Name": "global-management"}]})
    session.manager.client.token_source.fixed_token = Secret(token["SecretID"])
    session.command("snapshot", "restore", snapshot, "--yes", "--confirm=dc1")
    assert token["AccessorID"] not in [entry["AccessorID"] for entry in consul.api().get("/acl/tokens")]
    assert len(list(Path.home().glob("consul-office-dc1-*.snap"))) == 1


@pytest.mark.long
def test_agent_lost_halfway_rolls_the_registration_back(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    with running_consul(tmp_path, size=3, acl=False) as consul:
        session = LoopbackSession(consul, capsys)
        leader = consul.leader()
        follower = leader % 3 + 1
        nodes = [f"node{follower}", f"node{leader}"]
        plan = plan_register(session.manager.read(Job("read")), ServiceDefinition("half", 80), nodes, "office")
        consul.kill(leader)  # The first step runs during the election.
        with pytest.raises(AgentUnavailable):
            session.executor.run(plan, Job("register"))
        assert consul.api(follower).get("/agent/services") == {}
        assert consul.api(follower).get("/catalog/service/half") == []


@pytest.mark.parametrize("instance_id", ["/ns/web", "http://web/api", "a/../b"])
def test_id_that_consul_cannot_address_is_refused(
    session: LoopbackSession, consul: ConsulCluster, instance_id: str
) -> None:
    consul.api().put("/agent/service/register", {"Name": "odd", "ID": instance_id})
    assert "cannot address" in session.command("deregister", instance_id, "--yes", status=Exit.INVALID)["error"]


def test_operations_need_only_the_rights_in_the_manual(session: LoopbackSession, consul: ConsulCluster) -> None:
    def grant(**rights: str) -> None:
        rules = "\n".join(f'{resource}_prefix "" {{ policy = "{right}" }}' for resource, right in rights.items())
        session.manager.client.token_source.fixed_token = Secret(consul.api().create_token(rules))

    grant(service="write", node="read")
    session.ensure("register", "minimal", "--port=1", "--check=none")
    session.ensure("maintenance", "enable", "node1", "--service=minimal")
    session.ensure("deregister", "minimal")
    grant(node="write")
    session.ensure("maintenance", "enable", "node1")
    session.ensure("maintenance", "disable", "node1")
    grant(session="write")
    session_id = consul.api().put("/session/create", {})["ID"]
    session.ensure("session", "delete", session_id, f"--confirm={session_id[:8]}")
