"""Which probes a volume has, when their failures affect clients, and which cause is named."""

import sys
from dataclasses import replace

import pytest

from nasclustergui.cluster.probes.health import probe_problems
from nasclustergui.core.events import Severity
from nasclustergui.core.probes import Endpoint, EndpointStatus, FailureKind, Probe, ProbeOutcome, ProbesState
from nasclustergui.core.profile import Profile
from nasclustergui.remote.probes import probe_from_workstation
from nasclustergui.subsystems.gluster.diagnosis import evident_causes
from nasclustergui.subsystems.gluster.endpoints import (
    ADMITS_CLIENTS_PROBE,
    BRICK_PROBE,
    MOUNT_PROBE,
    ROUND_TRIP_PROBE,
    STORAGE_PROBE,
    endpoints,
)
from nasclustergui.subsystems.gluster.model import MissingChanges, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.round_trips import directory_steps
from tests.recorded.pools import state, task, volume, with_bricks
from tests.support.probe_states import fails, result, works

PROFILE = Profile("lab", ())
DATA = volume()
TWO_SETS = volume(nodes=(1, 2, 3, 4, 5, 6), size=3)


def endpoint_of(found: Volume) -> Endpoint:
    (endpoint,) = endpoints(state(found), PROFILE)
    return endpoint


def failing(found: Volume, kind: str, nodes: tuple[int, ...], failure: FailureKind) -> EndpointStatus:
    """Return the volume's status if the probes of this kind fail on these nodes, or on all if none are given."""
    endpoint = endpoint_of(found)

    def is_failing(probe: Probe) -> bool:
        return probe.kind == kind and (not nodes or probe.node in {f"node{n}" for n in nodes})

    results = (result(probe, fails(kind=failure) if is_failing(probe) else works()) for probe in endpoint.probes)
    return EndpointStatus(endpoint, tuple(results))


def problems(found: Volume, status: EndpointStatus) -> list[tuple[Severity, str]]:
    probes = ProbesState((status,), causes=tuple(evident_causes(found, status)))
    return [(problem.severity, problem.title) for problem in probe_problems(probes, ())]


def test_only_started_volumes_are_endpoints() -> None:
    pool = state(DATA, replace(volume(name="old"), status=VolumeStatus.STOPPED))
    assert [endpoint.key for endpoint in endpoints(pool, PROFILE)] == ["gluster/volume/data"]


@pytest.mark.parametrize(
    ("found", "unreachable", "is_down"),
    [
        (DATA, (1,), False),
        (DATA, (1, 2), True),
        (with_bricks(DATA, {"online": False}), (2,), True),
        (TWO_SETS, (1, 4), False),
        (TWO_SETS, (4, 5), True),
        (volume(nodes=(1, 2, 3, 4), size=4), (3, 4), False),
        (volume(nodes=(1, 2, 3, 4), size=4), (1, 2), True),
        (volume(VolumeType.DISTRIBUTE), (2,), True),
        (volume(VolumeType.DISPERSE), (2,), False),
        (volume(VolumeType.DISPERSE), (2, 3), True),
    ],
)
def test_clients_need_a_quorum_of_each_set(found: Volume, unreachable: tuple[int, ...], is_down: bool) -> None:
    assert failing(found, BRICK_PROBE, unreachable, FailureKind.UNREACHABLE).is_down == is_down


@pytest.mark.parametrize(
    ("kind", "title"),
    [
        (BRICK_PROBE, "Volume data: brick node2:/bricks/d1/data0 is hung"),
        (STORAGE_PROBE, "Volume data: the file system of node2:/bricks/d1/data0 is frozen or hung"),
    ],
)
def test_one_hung_brick_stalls_clients(kind: str, title: str) -> None:
    status = failing(DATA, kind, (2,), FailureKind.NO_RESPONSE)
    assert status.is_down
    assert problems(DATA, status) == [(Severity.CRITICAL, title)]


@pytest.mark.parametrize(
    ("option", "failure"),
    [
        ("features.read-only", FailureKind.READ_ONLY),
        ("server.all-squash", FailureKind.PERMISSION),
        ("features.barrier", FailureKind.NO_RESPONSE),
    ],
)
def test_option_explains_a_failed_round_trip(option: str, failure: FailureKind) -> None:
    found = replace(DATA, options={option: "enable"})
    status = failing(found, ROUND_TRIP_PROBE, (), failure)
    assert problems(found, status) == [(Severity.CRITICAL, f"Volume data: {option} is on")]


def test_option_is_named_for_a_failing_share_but_not_for_a_blocked_port() -> None:
    found = replace(DATA, options={"features.worm": "on"})
    assert [cause.severity for cause in evident_causes(found, EndpointStatus(endpoint_of(found)))] == [Severity.WARN]
    assert not list(evident_causes(found, failing(found, BRICK_PROBE, (1,), FailureKind.UNREACHABLE)))


def test_locked_out_client_is_one_warning() -> None:
    found = replace(DATA, options={"auth.allow": "192.0.2.1"})
    status = failing(found, ADMITS_CLIENTS_PROBE, (), FailureKind.DENIED)
    assert [severity for severity, _title in problems(found, status)] == [Severity.WARN]


@pytest.mark.parametrize(
    "found",
    [
        with_bricks(DATA, {"online": False}),
        replace(DATA, tasks=(task(),)),
        replace(DATA, options={"geo-replication.indexing": "on"}),
        replace(DATA, options={"features.worm": "on"}),
        replace(DATA, options={"features.trash": "on"}),
    ],
)
def test_no_round_trip_where_it_would_leave_traces(found: Volume) -> None:
    assert ROUND_TRIP_PROBE not in {probe.kind for probe in endpoint_of(found).probes}


def test_setup_names_the_volumes_that_it_leaves_out() -> None:
    setup = directory_steps([DATA, replace(volume(name="archive"), options={"features.read-only": "on"})], enable=True)
    assert [step.title for step in setup.steps] == ["Create .nascluster-probe/gluster in volume data"]
    assert [note.title for note in setup.consequences] == ["No round trips for archive"]
    assert setup.steps[0].postconditions


def test_unresolvable_brick_host_is_not_checked(monkeypatch: pytest.MonkeyPatch) -> None:
    probe = next(probe for probe in endpoint_of(DATA).probes if probe.kind == BRICK_PROBE)
    probe_from_workstation([replace(probe, arguments={})], 1)  # Loads the module.
    monkeypatch.setattr(sys.modules["probe_gluster"], "resolve", lambda _name: [])
    assert probe_from_workstation([probe], 1)[0].outcome is ProbeOutcome.NOT_CHECKED


@pytest.mark.parametrize(("count", "interval"), [(4, 0), (5, 60)])
def test_round_trips_of_few_volumes_run_in_every_round(count: int, interval: float) -> None:
    pool = state(*(volume(name=f"data{number}") for number in range(count)))
    probes = [probe for endpoint in endpoints(pool, PROFILE) for probe in endpoint.probes]
    assert [probe.interval for probe in probes if probe.kind == ROUND_TRIP_PROBE] == [interval] * count


@pytest.mark.parametrize(("missing", "is_probed"), [(MissingChanges.NOTHING, False), (MissingChanges.ENTRY, True)])
def test_mount_is_probed_while_the_current_replica_is_offline(missing: MissingChanges, is_probed: bool) -> None:
    found = with_bricks(DATA, {"online": False}, {"missing_changes": missing}, {"arbiter": True})
    assert failing(found, MOUNT_PROBE, (), FailureKind.IO_ERROR).is_down is is_probed
