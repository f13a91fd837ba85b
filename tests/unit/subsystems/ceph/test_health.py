"""Ceph's problems and events."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.ceph.badges import pool_badge
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, HealthStatus, Osd
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.recorded.ceph_states import GIB, degraded, healthy, with_osds_down, without_manager


def with_warning(code: str, *, muted: bool = False) -> CephState:
    return replace(healthy(), checks=(HealthCheck(code, HealthStatus.WARNING, "summary", muted=muted),))


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (healthy(), []),
        (with_warning("FROM_A_LATER_RELEASE"), [Severity.WARN]),
        (with_warning("POOL_FULL"), [Severity.CRITICAL]),
        (with_warning("POOL_FULL", muted=True), [Severity.INFO]),
        (with_osds_down(healthy(), 0, 1), [Severity.CRITICAL]),
        (replace(healthy(), flags=frozenset({"pauserd", "pausewr"})), [Severity.CRITICAL]),
        (without_manager(), [Severity.WARN]),
        (with_osds_down(without_manager(), 0, 1), [Severity.CRITICAL]),
    ],
)
def test_severity_follows_what_clients_notice(state: CephState, expected: list[Severity]) -> None:
    assert [problem.severity for problem in CEPH.problems(state, ())] == expected


def test_degraded_data_is_a_consequence_of_the_osd_and_its_node() -> None:
    cause, consequence = CEPH.problems(degraded(), ())
    assert consequence.caused_by_problems == (cause.key,)
    assert cause.caused_by_nodes == ("node3",)


def test_capacity_respects_the_quota() -> None:
    assert [capacity.total for capacity in CEPH.capacities(healthy())] == [5800 * GIB, 2048 * GIB]


def test_events_name_what_changed() -> None:
    events = CEPH.events(healthy(), replace(degraded(), pools=healthy().pools[:1]))
    assert [event.title for event in events] == ["Ceph marked osd.2 down", "Removed from Ceph: pool backups"]


@pytest.mark.parametrize(
    ("osd", "expected"),
    [
        (Osd(6, is_up=False, is_in=False, flags=frozenset({"autoout"})), Severity.WARN),
        (Osd(6, is_up=False, is_in=False), Severity.INFO),
        (Osd(6, is_up=False, flags=frozenset({"new"})), Severity.INFO),
    ],
)
def test_stopped_osd_is_reported_despite_health_ok(osd: Osd, expected: Severity) -> None:
    (problem,) = CEPH.problems(replace(healthy(), osds=(*healthy().osds, osd)), ())
    assert (problem.title, problem.severity) == ("Ceph is not using osd.6", expected)


def test_pool_whose_backfill_cannot_continue_is_not_shown_as_recovering() -> None:
    state = healthy()
    stuck = frozenset({"active", "remapped", "backfill_toofull"})
    state = replace(state, placement_groups=tuple(replace(entry, states=stuck) for entry in state.placement_groups))
    assert {pool_badge(state, pool).label for pool in state.pools} == {"Recovery stuck"}
