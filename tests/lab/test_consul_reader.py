"""The reader against real Consul servers on loopback."""

from argparse import Namespace
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path
from threading import Timer
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.local.secret_store import SecretStore
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.connect import loopback_client
from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.subsystems.consul.agent_comparison import AgentComparison
from nasclustergui.subsystems.consul.cli import login
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import AclResource, ConsulState, TokenAccess
from nasclustergui.subsystems.consul.node_matching import with_profile_nodes
from nasclustergui.subsystems.consul.read import DatacenterReader
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.procs import wait_until
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.consul_states import PROFILE

pytestmark = [pytest.mark.lab, pytest.mark.extended]
JOB = Job("test", unlisted=True)
READ_ALL = "".join(f'{kind}_prefix "" {{ policy = "read" }}\n' for kind in ("node", "service", "session", "key"))


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as servers:
        yield servers


def connect(consul: ConsulCluster, token: str = MANAGEMENT_TOKEN) -> ConsulClient:
    return loopback_client({f"node{n}": consul.port(n) for n in consul.numbers}, token)


def read(consul: ConsulCluster, token: str = MANAGEMENT_TOKEN) -> ConsulState:
    return DatacenterReader(connect(consul, token)).read(JOB)


def test_missing_narrow_and_unknown_tokens_are_told_apart(consul: ConsulCluster) -> None:
    assert read(consul).token_access == TokenAccess(acls_enabled=True, has_token=True)
    anonymous = read(consul, token="")
    assert anonymous.token_access == TokenAccess(acls_enabled=True, restricted_resources=tuple(AclResource))
    assert (anonymous.datacenter, anonymous.nodes, anonymous.failure_tolerance) == ("dc1", (), None)
    assert read(consul, consul.api().create_token(READ_ALL)).token_access.restricted_resources == (
        AclResource.OPERATOR,
    )
    narrow = consul.api().create_token(READ_ALL.replace('service_prefix ""', 'service_prefix "smb"'))
    assert AclResource.SERVICE in read(consul, narrow).token_access.restricted_resources
    with pytest.raises(ConsulError, match="does not know the ACL token"):
        read(consul, "11111111-1111-4111-8111-111111111111")


def test_login_command_replaces_the_stored_token_only_with_a_valid_one(
    consul: ConsulCluster, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    keyring = Mock()
    monkeypatch.setattr(login, "SecretStore", lambda: SecretStore(lambda: keyring))
    file = tmp_path / "token"
    options = Namespace(token_file=str(file), json=False)
    session = Mock(playback=None, profile=PROFILE)
    session.require_manager.return_value = ConsulManager(session, connect(consul, token=""))
    file.write_text("wrong")
    with pytest.raises(ConsulError, match="does not know the ACL token"):
        login.log_in(session, options)
    assert keyring.method_calls == []
    file.write_text(f"{MANAGEMENT_TOKEN}\r\n", encoding="utf-8-sig")
    login.log_in(session, options)
    keyring.set_password.assert_called_once_with("nasclustergui", f"consul:{PROFILE.name}", MANAGEMENT_TOKEN)


def test_cached_catalog_follows_every_change_and_a_restore(consul: ConsulCluster) -> None:
    client = connect(consul)
    reader = DatacenterReader(client)
    assert wait_until(lambda: reader.read(JOB).instances is reader.read(JOB).instances, 30)
    chunks: list[bytes] = []
    client.download("/v1/snapshot", JOB, chunks.append)
    external = {"Node": "printer", "Address": "127.0.0.9", "Service": {"Service": "ipp"}}
    consul.api().put("/catalog/register", external)
    assert reader.read(JOB).services["ipp"].status == "passing"
    consul.api().put("/catalog/deregister", {"Node": "printer", "ServiceID": "ipp"})
    assert "ipp" not in reader.read(JOB).services
    consul.api().put("/catalog/register", external | {"Check": {"Name": "toner", "Status": "critical"}})
    assert reader.read(JOB).services["ipp"].status == "critical"
    client.upload("/v1/snapshot", JOB, BytesIO(b"".join(chunks)), timeout_seconds=60)
    assert "ipp" not in reader.read(JOB).services


def test_blocking_query_is_cancelled(consul: ConsulCluster) -> None:
    job = Job("test")
    Timer(0.2, job.cancel).start()
    with pytest.raises(Cancelled):
        connect(consul).blocking_query("/v1/catalog/nodes", job, index=10**9)


def test_no_token_is_asked_for_without_acls(tmp_path: Path) -> None:
    with running_consul(tmp_path, acl=False) as consul:
        client = connect(consul, token="")
        client.token_source.ask = Mock()
        assert DatacenterReader(client).read(JOB).token_access == TokenAccess()
        client.token_source.ask.assert_not_called()


@pytest.mark.long
def test_failed_server_that_autopilot_keeps_is_read(tmp_path: Path) -> None:
    autopilot = {"cleanup_dead_servers": False, "server_stabilization_time": "1s"}
    with running_consul(tmp_path, size=3, settings={"autopilot": autopilot}) as consul:
        follower = next(n for n in consul.numbers if n != consul.leader())
        consul.kill(follower)
        assert wait_until(lambda: read(consul).servers[follower - 1].autopilot_healthy is False, 120, pause=1)
        state = read(consul)
        assert (len(state.voters), state.failure_tolerance) == (3, 0)


def compare(client: ConsulClient, comparison: AgentComparison) -> ConsulState:
    state = with_profile_nodes(DatacenterReader(client).read(JOB), PROFILE, addresses={})
    return comparison.cross_check_with_agents(state, client.agent_names(), JOB)


def test_failure_is_found_although_a_deleted_token_keeps_it_from_the_catalog(consul: ConsulCluster) -> None:
    owner = connect(consul, consul.api().create_token('service "db" { policy = "write" }'))
    service = {"Name": "db", "Check": {"TTL": "1h", "Status": "passing"}}
    owner.request("PUT", "/v1/agent/service/register", JOB, body=service)
    assert wait_until(lambda: "db" in read(consul).services, 150, pause=0.5)
    consul.api().request("DELETE", f"/acl/token/{owner.get('/v1/acl/token/self', JOB)['AccessorID']}")
    consul.api().put("/agent/check/fail/service:db")
    assert read(consul).services["db"].status == "passing"
    client = connect(consul)
    comparison = AgentComparison(client)
    for _reading in range(2):
        state = compare(client, comparison)
        assert (state.services["db"].status, state.unsynced_agents) == ("critical", ("node1",))
    consul.api().put("/agent/check/pass/service:db")
    assert compare(client, comparison).unsynced_agents == ()


def test_server_that_bootstrapped_itself_is_a_second_cluster(consul: ConsulCluster, tmp_path: Path) -> None:
    with running_consul(tmp_path, acl=False) as second:
        client = loopback_client({"node1": consul.port(), "node2": second.port()}, MANAGEMENT_TOKEN)
        assert compare(client, AgentComparison(client)).split_brain_agents == ("node2",)


@pytest.mark.parametrize("acl", [True, False])
def test_documented_api_replaces_the_internal_endpoints(tmp_path: Path, acl: bool) -> None:
    with running_consul(tmp_path, acl=acl, settings={"http_config": {"block_endpoints": ["/v1/internal"]}}) as consul:
        reader = DatacenterReader(connect(consul))
        assert reader.read(JOB).token_access == TokenAccess(acls_enabled=acl, has_token=acl)
        assert wait_until(lambda: reader.read(JOB).instances is reader.read(JOB).instances, 30)
        external = {"Node": "printer", "Address": "127.0.0.9"}
        for change, status in (
            ({"Service": {"Service": "ipp"}}, "passing"),
            ({"Check": {"Name": "toner", "ServiceID": "ipp"}}, "critical"),
        ):
            consul.api().put("/catalog/register", external | change)
            assert reader.read(JOB).services["ipp"].status == status
        assert read(consul, token="").can_read_all_nodes is not acl
        if acl:
            assert read(consul, consul.api().create_token(READ_ALL)).token_access.rights_unknown
