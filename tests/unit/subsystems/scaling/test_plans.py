"""When the scaling rules add or remove replicas, and the plans for policies and engines."""

import calendar
import math
import time
from collections.abc import Iterator
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.core.resources import resource_text
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.subsystems.scaling import plans
from nasclustergui.subsystems.scaling.commands import engine_files, parse_engine_status, shipped_version
from nasclustergui.subsystems.scaling.manager import build_state
from nasclustergui.subsystems.scaling.model import (
    ScalingEngineStatus,
    ScalingPause,
    ScalingPolicy,
    ScalingState,
    ScheduledLimits,
    ServiceUsage,
)
from nasclustergui.subsystems.scaling.rules import simulate_policy
from tests.support.platforms import needs_posix

pytestmark = needs_posix("time.tzset")

MONDAY = calendar.timegm((2026, 1, 5, 0, 0, 0))
CPU = ScalingPolicy("web", high=70, low=25, seconds=60, cooldown=120, maximum=4)
ENGINE = ScalingEngineStatus("node1", in_swarm=True, is_swarm_manager=True)


@pytest.fixture(autouse=True)
def utc(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setenv("TZ", "UTC")
    time.tzset()
    yield
    monkeypatch.undo()
    time.tzset()


def changes(policy: ScalingPolicy, *values: float, tasks: int = 1, step: float = 10.0, at: float = MONDAY) -> list[int]:
    """Return the replica count after each decision for these measured values."""
    past = [(at + n * step, value) for n, value in enumerate(values)]
    return [decision.replicas_after for decision in simulate_policy(policy, past, tasks)]


def test_threshold_must_be_crossed_for_whole_duration() -> None:
    assert changes(CPU, *[90] * 6) == []
    assert changes(CPU, *[90] * 7) == [2]
    assert changes(CPU, *[90] * 5, 60, *[90] * 5) == []
    assert changes(CPU, *[90] * 3, *[math.nan] * 5, *[90] * 4) == [], "nobody knows what was in between"


def test_scales_up_in_steps_with_cooldown_to_maximum() -> None:
    assert changes(CPU, *[400] * 100) == [2, 3, 4]
    first, second, *_more = simulate_policy(CPU, [(MONDAY + n * 10, 400) for n in range(100)], 1)
    assert second.at - first.at >= 120
    assert changes(replace(CPU, step=9), *[400] * 100) == [4]


def test_scales_down_only_if_it_would_not_scale_up_again() -> None:
    assert changes(CPU, *[10] * 7, tasks=3) == [2]
    assert changes(replace(CPU, low=60), *[50] * 50, tasks=2) == [], "one alone would be at 100 %"
    assert changes(replace(CPU, step=3, low=40), *[30] * 7, tasks=4) == [2], "one would be at 120 %, two are at 60 %"


def test_flapping_lengthens_scale_down_cooldown() -> None:
    wave = ([90] * 8 + [5] * 60) * 6
    policy = replace(CPU, cooldown=60, maximum=2, metric="memory")
    found = simulate_policy(policy, [(MONDAY + n * 10, value) for n, value in enumerate(wave)], 1)
    stayed = [down.at - up.at for up, down in zip(found[::2], found[1::2], strict=False)]
    assert stayed == sorted(stayed)
    assert stayed[-1] > 2 * stayed[0]


def test_scheduled_limits_apply_at_their_times() -> None:
    night = ScheduledLimits((0,), 22 * 60, 6 * 60, 3, 4)  # Monday night ends on Tuesday
    policy = replace(CPU, hours=(night,))
    hour = 3600
    assert changes(policy, 50, at=MONDAY + 23 * hour) == [3]
    assert changes(policy, 50, at=MONDAY + 29 * hour) == [3]
    assert changes(policy, 50, at=MONDAY + 5 * hour) == []
    assert changes(policy, 50, at=MONDAY + 31 * hour) == []
    assert changes(CPU, 50, tasks=9) == [4]


@given(
    st.lists(st.floats(0, 1e6), max_size=60),
    st.integers(0, 9),
    st.integers(1, 5),
    st.integers(0, 5),
    st.integers(1, 4),
)
def test_replicas_always_stay_within_limits(values: list[float], tasks: int, least: int, more: int, step: int) -> None:
    policy = replace(CPU, seconds=10, cooldown=20, minimum=least, maximum=least + more, step=step)
    found = changes(policy, *values, tasks=tasks)
    assert all(least <= after <= least + more for after in found)
    assert tasks or not found, "what somebody stopped stays so"


# ---- Plans


def lines(plan: Plan) -> list[str]:
    return [f"{step.node}: {step.title}" for step in plan.steps]


def test_policy_is_validated_and_saved_atomically() -> None:
    now = ScalingState((ENGINE._replace(is_leader=True),), (CPU,))
    (step,) = plans.plan_save_policy(now, replace(CPU, maximum=8), "office").steps
    assert '\\"maximum\\": 8' in step.command_text
    assert step.undo_command is not None
    with pytest.raises(AlreadyInEffect):
        plans.plan_save_policy(now, CPU, "office")
    used = replace(now, usage=(ServiceUsage("web", 1, 50.0, 5.0),))
    soon = plans.plan_save_policy(used, replace(CPU, minimum=2, observe_only=False), "office").consequences[0]
    assert soon.title == "web is scaled from 1 to 2"
    assert (
        plans.plan_save_policy(used, replace(CPU, service="wbe"), "office")
        .consequences[0]
        .title.startswith("No task of wbe")
    )
    wrong = {"low": 70.0, "minimum": 0, "maximum": 0, "step": 0, "seconds": -1.0, "metric": "mood", "service": ""}
    for field, value in wrong.items():
        with pytest.raises(InvalidInput) as caught:
            plans.plan_save_policy(now, replace(CPU, **{field: value}), "office")  # type: ignore[arg-type]
        assert caught.value.field == field


def test_scaling_can_be_paused_only_once() -> None:
    now = ScalingState(pause=ScalingPause("anna", 5.0))
    with pytest.raises(AlreadyInEffect, match="anna"):
        plans.plan_pause_scaling(now, "bert", "office")
    assert "del" in plans.plan_resume_scaling(now, "office").steps[0].command_text
    plan = plans.plan_pause_scaling(ScalingState(), "bert", "office")
    assert "bert" in plan.steps[0].command_text
    assert (plan.takes_cluster_lock, plan.locked_resources, plan.rebuild_recipe) == (False, (), None), (
        "it waits for nobody"
    )


def test_engine_is_installed_only_where_it_can_run() -> None:
    now = ScalingState(
        (ENGINE, ScalingEngineStatus("node2", 1, True, True, in_swarm=True), ScalingEngineStatus("node3"))
    )
    plan = plans.plan_install_engine(now, ("node1", "node2"), "office")
    assert plan.nodes == ("node1",)
    scales = replace(now, policies=(CPU, replace(CPU, service="shop", observe_only=False)))
    said = [
        [
            line.title
            for line in plans.plan_install_engine(each, (), "office").consequences
            if line.severity < Severity.WARN
        ]
        for each in (now, scales, replace(scales, policies=(CPU,)))
    ]
    assert said == [["Nothing is scaled until there are policies"], ["Scaling starts for: shop"], []]
    assert "node1" in engine_files("node1", StoreKind.ETCD)["/etc/systemd/system/nascluster-scaling.service"]
    for engine in (ScalingEngineStatus("node1"), ENGINE._replace(missing_prerequisites=("login",))):
        with pytest.raises(InvalidInput):
            plans.plan_install_engine(ScalingState((engine,)), ("node1",), "office")


def test_heartbeat_role_is_granted_and_revoked_with_last_engine() -> None:
    one = ENGINE._replace(uses_heartbeat_user=True)
    assert (
        "grant-permission"
        in plans.plan_install_engine(ScalingState((one,)), ("node1",), "office").steps[0].command_text
    )
    there = (one._replace(installed_version=1), one._replace(node="node2", installed_version=1))
    assert len(plans.plan_remove_engine(ScalingState(there), ("node1",), "office").steps) == 2
    last = plans.plan_remove_engine(ScalingState(there), ("node1", "node2"), "office").steps[-1]
    assert "revoke-permission" in last.command_text


def test_engine_follows_node_join_and_leave() -> None:
    there = tuple(ENGINE._replace(node=f"node{n}", installed_version=1, running=True) for n in (1, 2))
    new = ScalingEngineStatus(
        "node3", has_docker_without_swarm=True, missing_prerequisites=("login",)
    )  # Joining provides the login
    now = ScalingState((*there, new))
    steps = plans.lifecycle_steps(now, "node3", "join").steps
    assert {step.node for step in steps} == {"node3"}
    assert steps[-1].command_text.endswith("exit 1'")
    gone = plans.lifecycle_steps(now, "node2", "leave")
    assert [step.title for step in gone.steps] == [
        "Stop the scaling engine",
        "Delete the scaling engine's scripts and systemd unit",
    ]
    assert not gone.consequences
    assert (
        plans.lifecycle_steps(ScalingState(there[:1]), "node1", "leave").consequences[0].title
        == "Services are no longer scaled"
    )
    nothing = ("node3", "leave"), ("node2", "join"), ("node2", "drain"), ("node9", "join")
    assert not any(plans.lifecycle_steps(now, *about).steps for about in nothing)
    for other in (new._replace(has_docker_without_swarm=False), new._replace(missing_prerequisites=("python3",))):
        assert not plans.lifecycle_steps(ScalingState((*there, other)), "node3", "join").steps
    assert not plans.lifecycle_steps(ScalingState((new,)), "node3", "join").steps, "nobody wants engines here"


def test_engine_status_is_parsed() -> None:
    said = (f"version {shipped_version()}", "digest 0", "active failed", "error etcd: no answer", "swarm active true")
    found = parse_engine_status(
        "node1", Result(0, "".join(f"@{line}\n" for line in (*said, "lacks login", "end"))), StoreKind.ETCD
    )
    assert found == ScalingEngineStatus(
        "node1",
        shipped_version(),
        is_swarm_manager=True,
        in_swarm=True,
        missing_prerequisites=("login",),
        error="etcd: no answer",
    )


def test_engines_of_the_former_store_all_stop_before_one_starts() -> None:
    engines = tuple(ENGINE._replace(node=f"node{n}", installed_version=5, running=True) for n in (1, 2))
    steps = plans.plan_install_engine(ScalingState(engines, store=StoreKind.CONSUL), ("node1",), "office").steps
    assert [(step.node, step.title) for step in steps[:2]] == [
        (engine.node, "Stop the scaling engine") for engine in engines
    ]
    assert steps[-1].title.endswith("connected to Consul and Docker")


def test_unparsable_policy_can_be_deleted() -> None:
    state = build_state({"policies/web": "{"}, engines=())
    (step,) = plans.plan_delete_policy(state, "web", "lab").steps
    assert step.command == plans.plan_delete_policy(ScalingState(policies=(CPU,)), "web", "lab").steps[0].command
    assert step.undo_command is None
    with pytest.raises(NotFound):
        plans.plan_delete_policy(state, "other", "lab")


def test_engine_reports_the_shipped_version() -> None:
    """The report counts while its node does not respond over SSH."""
    assert f"\nVERSION = {shipped_version()}\n" in resource_text("scaling", "engine.py")
