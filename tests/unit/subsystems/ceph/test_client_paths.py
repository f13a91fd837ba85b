"""Which paths the probes of S3 and CephFS take, and what their round trips need."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Risk
from nasclustergui.core.probes import (
    EndpointStatus,
    FailureKind,
    Observation,
    Probe,
    ProbeLevel,
    ProbeOutcome,
    ProbeResult,
    ProbeSite,
)
from nasclustergui.subsystems.ceph.cephfs import endpoints as cephfs_endpoints
from nasclustergui.subsystems.ceph.cephfs.model import PROBE_DIRECTORY, CephFsDirectory, CephFsKey, PathAccess
from nasclustergui.subsystems.ceph.cephfs.round_trips import setup_steps
from nasclustergui.subsystems.ceph.gateways import endpoints as gateway_endpoints
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.health import problems
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, HealthStatus
from tests.recorded.ceph_troubles.cephfs import CONTENTS, STANDBY, with_data_pool_tag, with_file_system
from tests.recorded.ceph_troubles.gateways import SETTINGS, with_gateways
from tests.recorded.ceph_troubles.s3 import STORE, with_store

PROBE_KEY = CephFsKey("client.nascluster-probe-files", (PathAccess("files", PROBE_DIRECTORY),))


def with_probe_key() -> CephState:
    state = with_file_system()
    directories = (*CONTENTS.directories, CephFsDirectory("files", PROBE_DIRECTORY))
    contents = (replace(CONTENTS, directories=directories),)
    return replace(state, cephfs=replace(state.cephfs, keys=(*state.cephfs.keys, PROBE_KEY), contents=contents))


def s3_round_trips(state: CephState) -> list[tuple[str, str, str]]:
    probes = (probe for endpoint in gateway_endpoints.endpoints(state) for probe in endpoint.probes)
    round_trips = (probe for probe in probes if probe.level is ProbeLevel.ROUND_TRIP)
    return [(probe.node, probe.arguments["url"], probe.arguments["server_name"]) for probe in round_trips]


def test_each_gateway_and_the_load_balancer_get_a_round_trip_under_the_clients_name() -> None:
    state = replace(with_gateways(settings=replace(SETTINGS, dns_name="s3.example.org")), object_store=STORE)
    assert s3_round_trips(state) == [
        ("node1", "https://10.0.0.11:7443", "s3.example.org"),
        ("node2", "https://10.0.0.12:7443", "s3.example.org"),
        ("", "https://10.0.0.100:443", "s3.example.org"),
    ]
    by_hand = replace(with_store(), gateway_service=GatewayService(dns_names={"node2": "s3.example.org"}))
    assert s3_round_trips(by_hand) == [
        ("node1", "http://10.0.0.1:7480", ""),
        ("node2", "http://10.0.0.2:7480", "s3.example.org"),
    ]


def test_gateway_without_access_to_its_pools_has_no_fallback_even_if_unlisted() -> None:
    [endpoint] = gateway_endpoints.endpoints(with_gateways(running=("node1",)))
    found = [(probe.node, probe.site, probe.has_fallback) for probe in endpoint.probes if probe.kind == "ceph.s3_pools"]
    assert found == [("node1", ProbeSite.NETWORK, False), ("node2", ProbeSite.NODE, False)]


@pytest.mark.parametrize(
    ("state", "level"), [(with_file_system(), ProbeLevel.ACCESS), (with_probe_key(), ProbeLevel.ROUND_TRIP)]
)
def test_only_an_ordinary_key_counts_as_a_round_trip(state: CephState, level: ProbeLevel) -> None:
    def result(probe: Probe) -> ProbeResult:
        not_set_up = Observation("", ProbeOutcome.NOT_CHECKED, failure=FailureKind.NOT_SET_UP)
        seen = Observation("", ProbeOutcome.OK) if probe.arguments.get("is_set_up", True) else not_set_up
        return ProbeResult(probe, at=0, observations=(seen,))

    [endpoint] = cephfs_endpoints.endpoints(state)
    status = EndpointStatus(endpoint, tuple(map(result, endpoint.probes)))
    writes = [each for each in status.results if each.probe.level is ProbeLevel.ROUND_TRIP]
    assert [each.outcome for each in writes].count(ProbeOutcome.OK) == 1
    assert status.level is level


def test_cephfs_setup_creates_only_what_is_missing_and_removes_it_safely() -> None:
    def titles(state: CephState, *, enable: bool) -> list[str]:
        steps = setup_steps(state, enable=enable).steps
        assert all(step.risk is Risk.SAFE and step.postconditions for step in steps)
        return [step.title for step in steps]

    location = f"files:{PROBE_DIRECTORY}"
    delete_key = f"Delete the key {PROBE_KEY.entity}"
    assert titles(with_file_system(), enable=True) == [f"Create directory {location}", f"Create key {PROBE_KEY.entity}"]
    assert titles(with_probe_key(), enable=False) == [delete_key, f"Delete directory {location}"]
    assert titles(replace(with_probe_key(), file_systems=()), enable=False) == [delete_key]
    assert titles(with_probe_key(), enable=True) == titles(with_file_system(), enable=False) == []


def test_key_that_could_not_write_is_not_created() -> None:
    steps = setup_steps(with_data_pool_tag(""), enable=True)
    assert (steps.steps, [each.severity for each in steps.consequences]) == ((), [Severity.WARN])


@pytest.mark.parametrize(
    ("other_details", "other_keys"),
    [((), []), (("mds.b(mds.0): Metadata damage detected",), ["ceph/check/MDS_DAMAGE"])],
)
def test_damaged_rank_is_reported_once(other_details: tuple[str, ...], other_keys: list[str]) -> None:
    check = HealthCheck("MDS_DAMAGE", HealthStatus.ERROR, "", details=("fs files mds.0 is damaged", *other_details))
    state = replace(with_file_system(STANDBY, active_rank_count=0, damaged_ranks=(0,)), checks=(check,))
    assert [problem.key for problem in problems(state)] == ["ceph/cephfs/files/outage/unavailable", *other_keys]
