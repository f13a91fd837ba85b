"""The heartbeat script against a real Consul, with the token that the application gives a node."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.support.consul_cluster import ConsulCluster, running_consul
from tests.support.node_scripts import consul_store, node_script

SETTINGS = {"NODE_NAME": "nas1", "NODE_IP": "10.0.0.1", "NODE_ROLE": "edge", "HEARTBEAT_TTL": "300"}
PREFIX = "/cluster/nodes/nas1/"


@pytest.fixture(scope="module")
def consul(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ConsulCluster]:
    with running_consul(tmp_path_factory.mktemp("consul")) as servers:
        yield servers


@pytest.fixture
def script() -> Iterator[Any]:
    with node_script("heartbeat", "heartbeat") as module:
        yield module


def test_registration_follows_the_drain_and_survives_a_lost_session(
    script: Any, consul: ConsulCluster, tmp_path: Path
) -> None:
    admin = consul_store(consul, tmp_path, "admin", MANAGEMENT_TOKEN)
    heartbeat = script.Heartbeat(consul_store(consul, tmp_path, "nas1"), SETTINGS)
    heartbeat.send()
    entries = admin.read(PREFIX)
    assert entries.pop("last_heartbeat").is_leased
    assert entries == {"ip": ("10.0.0.1", True), "role": ("edge", True), "status": ("online", True)}
    admin.transact([script.Put(f"{PREFIX}drain", "new disks")])
    admin.revoke_lease(heartbeat.lease)
    heartbeat.send()
    assert admin.read(PREFIX)["status"] == ("draining", True)
    heartbeat.unregister()
    assert admin.read(PREFIX) == {"drain": ("new disks", False)}


def test_node_token_is_narrow(script: Any, consul: ConsulCluster, tmp_path: Path) -> None:
    admin = consul_store(consul, tmp_path, "admin", MANAGEMENT_TOKEN)
    admin.transact([script.Put("/cluster/monitoring/receivers/all", "x"), script.Put("/cluster/services/web/a", "y")])
    store = consul_store(consul, tmp_path, "nas1")
    for key in ("nodes/nas2/ip", "nodes/nas1/drain", "scaling/policies/web", "locks/backup", "services/web/a"):
        with pytest.raises(script.StoreError, match="Permission denied"):
            store.transact([script.Put(f"/cluster/{key}", "")])
    assert store.read("/cluster/monitoring/") == {}
    assert store.read("/cluster/services/") == {"web/a": ("y", False)}
    assert len(store.get("/v1/health/service/consul")) == 1


def test_unknown_token_is_reported_without_being_quoted(script: Any, consul: ConsulCluster, tmp_path: Path) -> None:
    token = "11111111-2222-4333-8444-555555555555"
    with pytest.raises(script.StoreError, match="ACL not found") as raised:
        script.Heartbeat(consul_store(consul, tmp_path, "nas1", token), SETTINGS).send()
    assert token not in str(raised.value)
