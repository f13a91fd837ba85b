"""How scaling is reported: problems, events, schedules and status texts."""

import json
import time
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.docker.plans.services import plan_scale
from nasclustergui.subsystems.scaling import columns, health
from nasclustergui.subsystems.scaling.history import PolicyPreview
from nasclustergui.subsystems.scaling.manager import build_state
from nasclustergui.subsystems.scaling.model import (
    ScalingEngineStatus,
    ScalingPause,
    ScalingPolicy,
    ScalingState,
    ServiceUsage,
)
from nasclustergui.subsystems.scaling.schedule import SCHEDULE_EXAMPLE, format_schedule, parse_schedule
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.support.docker_states import busy as swarm
from tests.support.scaling_states import active_scaling


def keys(now: ScalingState) -> list[str]:
    return [each.key for each in health.problems(now, ())]


def test_problems() -> None:
    now = active_scaling()
    assert keys(ScalingState()) == []
    assert keys(now) == ["scaling/policy/mail"]
    gone = tuple(each._replace(is_leader=False, running=False) for each in now.engines)
    assert keys(replace(now, engines=gone))[:2] == ["scaling/leader", "scaling/engine/node1"]
    assert "scaling/leader" not in keys(replace(now, engines=gone, pause=ScalingPause("anna", 1.0)))
    failed = now.decisions[0]._replace(state="failed", error="late")
    assert "scaling/policy/web" in keys(replace(now, decisions=(failed,)))
    assert keys(ScalingState(at_capacity_since=1.0, read_at=4000.0)) == ["scaling/full"]


def test_another_node_is_suggested_after_sustained_load() -> None:
    load = health.ClusterLoadTracker()
    at = 1000.0
    for n in range(400):
        since = load.update({"node1": 95.0, "node2": 95.0 if n % 20 else 0.0}, at + 10 * n)
    assert since, "a moment's rest is none"
    assert load.update({"node1": 95.0, "node2": 95.0}, at + 9000) == at + 9000, "nobody looked in between"
    assert load.update({"node1": 95.0, "node2": 5.0}, at + 9290) == 0.0


def test_each_decision_yields_one_event() -> None:
    now = active_scaling()
    begun = replace(now, decisions=(now.decisions[0]._replace(state="wanted"), *now.decisions[1:]))
    before = replace(now, decisions=now.decisions[1:])
    assert list(health.changes(before, begun)) == []
    (event,) = health.changes(begun, now)
    assert (event.title, event.subject) == ("web was scaled from 2 to 3", "web")
    assert list(health.changes(before, now)) == [event]
    assert list(health.changes(now, now)) == []
    (stopped,) = health.changes(now, replace(now, pause=ScalingPause("anna", 1.0)))
    assert "anna" in stopped.title


def test_schedules_round_trip_through_text() -> None:
    for line in (SCHEDULE_EXAMPLE, "Sat,Sun 00:00-24:00 1-2", "Mon 22:00-06:00 1-1"):
        assert [format_schedule(each) for each in parse_schedule([line])] == [line]
    assert parse_schedule(["sat-mon 1:00-2:00 1-2", ""])[0].days == (0, 5, 6)
    assert len(parse_schedule(["01:00-02:00 1-2"])[0].days) == 7
    for line in ("Mon", "Foo 01:00-02:00 1-2", "Mon 25:00-26:00 1-2", "Mon 01:00-02:00 x"):
        with pytest.raises(InvalidInput):
            parse_schedule([line])


def test_service_usage_is_mean_of_its_tasks() -> None:
    texts = {
        "engines/node1": json.dumps({"uses": {"web": [[10, 20], [30, 20]]}}),
        "engines/node2": json.dumps({"uses": {"web": [[50, 50]], "b": []}}),
        "engines/node3": json.dumps({"uses": {"web": "?"}}),
    }
    assert build_state(texts, (ScalingEngineStatus("node1"),)).usage == (ServiceUsage("web", 3, 30.0, 30.0),)


def test_engine_report_counts_when_node_is_unreachable() -> None:
    texts = {"engines/node1": json.dumps({"at": 9.0, "version": 1, "manages": True, "uses": {}})}
    busy_one, off = build_state(
        texts,
        (
            ScalingEngineStatus("node1", error="connection timeout"),
            ScalingEngineStatus("node2", error="connection timeout"),
        ),
    ).engines
    assert (busy_one.installed_version, busy_one.running, busy_one.is_swarm_manager, busy_one.reported_at) == (
        1,
        True,
        True,
        9.0,
    )
    assert (off.installed_version, off.running) == (0, False)


def test_preview_text() -> None:
    now = time.time()
    assert columns.preview_text(PolicyPreview(now - 3600, now, ())).endswith("this policy would have changed nothing.")
    assert "2 times" in columns.preview_text(PolicyPreview(now - 3600, now, active_scaling().decisions[:2]))
    scaled_down = active_scaling().decisions[0]._replace(replicas_before=5, replicas_after=4)
    assert "maximum replicas: 5" in columns.preview_text(PolicyPreview(now - 3600, now, (scaled_down,)))


def test_policy_rows_show_status() -> None:
    states = {each.policy.service: each.badge for each in columns.policy_rows(active_scaling())}
    assert states == {"web": ("ok", "Active"), "media": ("info", "Observing"), "mail": ("warn", "Faulty")}
    stopped = columns.policy_rows(replace(active_scaling(), pause=ScalingPause("anna", 1.0)))
    assert {each.badge[1] for each in stopped} == {"Paused"}
    assert columns.target_range_text(ScalingPolicy("a", "query", "up", 9.5, 1)) == "Query 1.0 to 9.5"


def test_manual_scaling_warns_about_active_policy() -> None:
    plan = plan_scale(swarm(), "media", 5, "lab")
    now = replace(active_scaling(), policies=(ScalingPolicy("media", observe_only=False),))
    said = SCALING.plan_consequence(now, plan)
    assert said is not None
    assert said.title == "A scaling policy will change the number of replicas again"
    # The engine leaves a stopped service alone
    assert SCALING.plan_consequence(now, plan_scale(swarm(), "media", 0, "lab")) is None
    for calmer in (
        replace(now, policies=(ScalingPolicy("media"),)),
        replace(now, pause=ScalingPause("anna", 1.0)),
        ScalingState(),
    ):
        assert SCALING.plan_consequence(calmer, plan) is None


def test_store_outage_is_a_problem_only_where_scaling_is_used() -> None:
    unused = ScalingState(engines=(ScalingEngineStatus("node1"),), store_error="Consul has no leader.")
    assert not list(health.problems(unused, ()))
    installed = replace(unused, engines=(ScalingEngineStatus("node1", installed_version=1),))
    assert next(health.problems(installed, ())).key == "scaling/read"
