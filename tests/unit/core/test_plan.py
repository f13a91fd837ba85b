"""Plans as data: risk levels, JSON round trips and confirmation."""

import hashlib
import json
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, is_confirmed, required_confirmation
from nasclustergui.core.plan_json import from_json, plan_id
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from tests.recorded.plan_text import to_json

texts = st.text(st.characters(exclude_categories=()), max_size=12)
seconds = st.none() | st.floats(0, 1e9)
commands = st.builds(
    Command,
    st.lists(texts, min_size=1, max_size=4).filter(lambda words: bool(words[0])).map(tuple),
    seconds,
    st.booleans(),
    texts,
)
steps = st.builds(
    Step,
    title=texts,
    node=texts,
    command=commands,
    driver=texts,
    risk=st.sampled_from(Risk),
    undo_text=texts,
    undo_command=st.none() | commands,
    precondition=texts,
    background_task=texts,
    auto_confirmed_prompts=st.lists(texts, max_size=2).map(tuple),
    driver_args=st.dictionaries(texts, texts, max_size=2),
    export_success_marker=texts,
)
plans = st.builds(
    Plan,
    title=texts,
    cluster=texts,
    steps=st.lists(steps, min_size=1, max_size=3).map(tuple),
    consequences=st.lists(st.builds(Consequence, st.sampled_from(Severity), texts, texts), max_size=2).map(tuple),
    undo_text=texts,
    confirmation_name=texts,
    locked_resources=st.lists(texts, max_size=2).map(tuple),
    estimated_seconds=seconds,
    cancel_effect_text=texts,
    created_at=st.floats(0, 1e12),
    author=texts,
    rollback_on_failure=st.booleans(),
)
json_values: st.SearchStrategy[Any] = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=5), inner, max_size=3),
    max_leaves=6,
)
STEP = Step("Stop volume scratch", "node1", Command(("gluster", "volume", "stop", "scratch")), "gluster")


def plan_with(risk: Risk, confirmation_name: str = "scratch") -> Plan:
    return Plan(
        "Stop volume scratch", "lab", (replace(STEP, risk=risk),), confirmation_name=confirmation_name, created_at=1.0
    )


def profile(environment: Environment) -> Profile:
    return Profile("lab", (NodeProfile("node1", "10.0.0.1"),), environment=environment)


@pytest.mark.extended
@given(plans)
def test_json_round_trip(plan: Plan) -> None:
    assert from_json(to_json(plan)) == plan
    assert plan_id(from_json(to_json(plan))) == plan_id(plan)


def test_plans_from_earlier_releases_load_and_keep_their_id() -> None:
    """They stored a single resource path as "lane", and no "touches"."""
    plan = replace(plan_with(Risk.SAFE), locked_resources=("gluster/data",))
    data = json.loads(to_json(plan))
    assert data.pop("touches") == [data["lane"]] == ["gluster/data"]
    read = from_json(json.dumps(data))
    assert read == plan
    digest = hashlib.sha256(json.dumps(data, ensure_ascii=True, sort_keys=True).encode()).hexdigest()
    assert plan_id(read) == digest[:12]
    assert from_json(json.dumps({**data, "lane": ""})).locked_resources == ()


@pytest.mark.extended
@given(plans, st.data())
def test_corrupt_json_is_rejected_or_gives_valid_plan(plan: Plan, data: st.DataObject) -> None:
    tree = json.loads(to_json(plan))
    node: Any = tree
    while True:
        keys = list(node) if isinstance(node, dict) else list(range(len(node)))
        key = data.draw(st.sampled_from(keys))
        if not (isinstance(node[key], dict | list) and node[key] and data.draw(st.booleans())):
            break
        node = node[key]
    node[key] = data.draw(json_values)
    try:
        read = from_json(json.dumps(tree))
    except InvalidInput:
        return
    assert from_json(to_json(read)) == read


@pytest.mark.parametrize(
    "text",
    ["", "null", "[]", "{}", '{"format": 2}', "[" * 100_000, '{"format": 1}', "1" * 5000, '{"format": 1, "steps": 3}'],
)
def test_other_text_is_rejected(text: str) -> None:
    with pytest.raises(InvalidInput, match="not a valid NAS Cluster GUI plan"):
        from_json(text)


@pytest.mark.parametrize(
    "command", [Command(("mount", Secret("hunter2"))), Command(("tee", "/x"), stdin=b"hunter2")], ids=["word", "input"]
)
def test_secrets_are_not_stored_and_plan_cannot_be_reloaded(command: Command) -> None:
    text = to_json(Plan("x", "lab", (replace(STEP, command=command),)))
    assert "hunter2" not in text
    with pytest.raises(InvalidInput, match="never stored"):
        from_json(text)


def test_different_plans_have_different_ids() -> None:
    assert plan_id(plan_with(Risk.SAFE)) == plan_id(plan_with(Risk.SAFE))
    assert plan_id(plan_with(Risk.SAFE)) != plan_id(plan_with(Risk.CAUTION))
    assert len(plan_id(plan_with(Risk.SAFE))) == 12


def test_highest_risk_wins_and_prompts_are_unique() -> None:
    asked = replace(STEP, auto_confirmed_prompts=("Sure?",))
    plan = Plan("x", "lab", (asked, replace(asked, node="node2", risk=Risk.DESTRUCTIVE), asked))
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan.nodes == ("node1", "node2")
    assert plan.auto_confirmed_prompts == ("Sure?",)
    assert Plan("empty", "lab", ()).risk is Risk.SAFE


@pytest.mark.parametrize(
    ("risk", "environment", "name"),
    [
        (Risk.SAFE, Environment.PROD, ""),
        (Risk.CAUTION, Environment.PROD, "scratch"),
        (Risk.CAUTION, Environment.TEST, ""),
        (Risk.CAUTION, Environment.LAB, ""),
        (Risk.DESTRUCTIVE, Environment.PROD, "scratch"),
        (Risk.DESTRUCTIVE, Environment.LAB, "scratch"),
    ],
)
def test_required_confirmation(risk: Risk, environment: Environment, name: str) -> None:
    assert required_confirmation(plan_with(risk), profile(environment)) == name


def test_confirmation_defaults_to_cluster_name() -> None:
    assert required_confirmation(plan_with(Risk.DESTRUCTIVE, confirmation_name=""), profile(Environment.LAB)) == "lab"


def test_only_the_exact_name_confirms() -> None:
    plan = plan_with(Risk.DESTRUCTIVE)
    lab = profile(Environment.LAB)
    assert is_confirmed(plan, lab, " scratch\n")
    for typed in ("", "Scratch", "scratc", "scratch2", "yes"):
        assert not is_confirmed(plan, lab, typed)
    assert is_confirmed(plan_with(Risk.SAFE), lab, "")
