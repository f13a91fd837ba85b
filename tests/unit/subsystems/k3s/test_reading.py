"""Parsing, listing and finding the objects that upstream Kubernetes returned in the lab."""

import copy
import json
import random
from dataclasses import replace

import pytest

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import InvalidInput, NotFound, UnexpectedOutput
from nasclustergui.recording.answers import dump_masked
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.subsystems.k3s.lookup import find_object
from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, K3sState, Kind, NodeStatus
from nasclustergui.subsystems.k3s.node_matching import match_nodes
from nasclustergui.subsystems.k3s.parse import parse_object, parse_quantity
from nasclustergui.subsystems.k3s.parse_selectors import parse_placement
from nasclustergui.subsystems.k3s.redaction import format_yaml, redact
from nasclustergui.subsystems.k3s.status_text import entry_json, list_entries, text_table
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.tables import TableKind
from tests.support.k3s import node, office, recorded_objects


@pytest.mark.parametrize(
    ("text", "value"), [("250m", 0.25), ("2", 2), ("64Mi", 2**26), ("1e3", 1000), ("1E", 1e18), ("1.5k", 1500)]
)
def test_quantities(text: str, value: float) -> None:
    assert parse_quantity(text) == pytest.approx(value)


def test_node_selector_applies_to_each_affinity_term() -> None:
    terms = [
        {"matchExpressions": [{"key": "cores", "operator": "Gt", "values": ["8"]}]},
        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["spare"]}]},
    ]
    affinity = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}
    placement = parse_placement({"containers": [], "nodeSelector": {"disk": "ssd"}, "affinity": affinity})

    def fits(name: str, **labels: str) -> bool:
        return any(term.matches_node(name, labels) for term in placement.node_affinity)

    assert fits("big", cores="16", disk="ssd")
    assert fits("spare", disk="ssd")
    assert not fits("spare", cores="16")
    assert not fits("small", cores="many", disk="ssd")


def test_damaged_objects_are_parsed_or_reported() -> None:
    chance = random.Random(1)
    reported = 0
    for original in recorded_objects() * 5:
        raw = copy.deepcopy(original)
        parent = raw
        name = chance.choice(sorted(raw))
        while isinstance(parent[name], dict) and parent[name] and chance.random() < 0.7:
            parent = parent[name]
            name = chance.choice(sorted(parent))
        parent[name] = chance.choice([None, [], {}, "x", 7])
        try:
            with parsing_response():
                assert parse_object(Kind(original["kind"]), raw).kind == original["kind"]
        except UnexpectedOutput:
            reported += 1
    assert reported


def test_state_holds_no_secret_and_survives_a_recording() -> None:
    state = office()
    for value in ("lab-database-login", "lab-environment-login"):
        assert value in json.dumps(recorded_objects())
        assert value not in repr(state)
        assert not any(value in format_yaml(redact(raw)) for raw in recorded_objects())
    played = from_json_data(K3sState, json.loads(dump_masked(state)))
    assert replace(played, events=()) == replace(state, events=())


@pytest.mark.parametrize(
    ("listing", "words"),
    [
        (TableKind.NODES, "node2 Ready Agent"),
        (TableKind.WORKLOADS, "portal office Deployment Running 2/2"),
        (TableKind.PODS, "database-0 office Pod Running 1/1 0 node2"),
        (TableKind.SERVICES, "portal.example.org/ → portal:80"),
        (TableKind.CLAIMS, "local-path node2"),
        (TableKind.CONFIGS, "database office Secret 1 Opaque"),
        (TableKind.EVENTS, "Scheduled Pod office/database-0"),
    ],
)
def test_listings(listing: TableKind, words: str) -> None:
    entries = list_entries(office(), listing, namespace="office")
    assert any(words in " ".join(line) for line in text_table(listing, entries))
    assert "faulty" not in json.dumps([entry_json(entry) for entry in entries])


def test_totals_for_the_other_pages() -> None:
    state = office()
    (tile,) = K3S.overview_tiles(state, None)
    assert (tile.value, tile.unit, tile.display_state) == ("4", "of 10 healthy", "critical")
    values = {chart.id: chart.values_of(state) for chart in K3S.charts()["K3s"]}
    assert values["k3s.unready"] == {"faulty": 5, "office": 0}
    assert len(K3S.status_json(state)["k3s"]["workloads"]) == 10


def test_objects_are_found_as_in_kubectl() -> None:
    state = office()
    for text in ("portal", "deploy/portal", "Deployment/portal", "deployments.apps/portal"):
        assert find_object(state, text, kinds=WORKLOAD_KINDS).ref.key == "Deployment/office/portal"
    with pytest.raises(InvalidInput, match="matches several"):
        find_object(state, "portal")
    with pytest.raises(InvalidInput, match="kind “office”"):
        find_object(state, "office/portal")
    with pytest.raises(NotFound, match="namespace faulty"):
        find_object(state, "deploy/portal", "faulty")


def test_ready_node_wins_an_address_and_a_shared_address_matches_nothing() -> None:
    nodes = [
        node(1, addresses=("10.0.0.1",), status=NodeStatus.UNKNOWN),
        node(2, addresses=("10.0.0.1",)),
        node(3, addresses=("172.17.0.1",)),
    ]
    assert match_nodes(nodes, {"nas-a": ["10.0.0.1", "172.17.0.1"], "nas-b": ["172.17.0.1"]}) == {"node2": "nas-a"}
