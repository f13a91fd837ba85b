"""Parse responses of Prometheus 2.42, Alertmanager 0.25 and a node, as recorded in the lab, and malformed ones."""

import json
import math
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.recording.answers import dump_masked
from nasclustergui.subsystems.monitoring import parse
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    Acknowledgement,
    Alert,
    AlertRule,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
    ScrapeTarget,
    Silence,
)
from nasclustergui.subsystems.monitoring.read import components_query

FOLDER = Path(__file__).parents[3] / "recorded/monitoring"
HOSTS = {"node1": "node1", "10.77.0.11": "node1", "node2": "node2", "10.77.0.12": "node2"}
PARSERS = {
    "targets": lambda told: parse.parse_targets(told, HOSTS, "node2"),
    "alerts": lambda told: parse.parse_alerts(told, HOSTS, "node2"),
    "runtimeinfo": parse.parse_retention,
    "silences": parse.parse_silences,
    "query": parse.parse_series,
}


def parse_recorded(name: str) -> Any:
    return parse.parse_response("node2", (FOLDER / f"{name}.json").read_bytes(), PARSERS[name.partition("_")[0]])


def at(text: str) -> float:
    return datetime.fromisoformat(f"2026-12-22T{text}").replace(tzinfo=UTC).timestamp()


def test_targets_with_their_errors() -> None:
    said = 'Get "http://localhost:9100/metrics": dial tcp 127.0.0.1:9100: connect: connection refused'
    about = "node2", "node", "localhost:9100/metrics", "node2"
    assert parse_recorded("targets") == (ScrapeTarget(*about, up=False, error=said, scraped_at=at("19:08:44.631755")),)
    assert [(one.address, one.node, one.up) for one in parse_recorded("targets_federated")] == [
        ("10.77.0.12:9090/federate", "node2", True),
        ("localhost:9100/metrics", "node1", True),
    ]


def test_alerts_and_silences() -> None:
    assert parse_recorded("alerts") == (Alert("TargetDown", "node2", 0.0, at("19:08:42.358636"), from_prometheus=True),)
    [silence] = parse_recorded("silences")  # The silence for "node.*" is skipped
    about = ("monitoring/TargetDown/",), ("node2",), at("19:08:41.169"), at("20:08:41")
    assert silence == Silence(silence.id, *about, "the exporter is renewed", "anna", only_in_alertmanager=True)


def test_query_results() -> None:
    names = [curve.name for curve in parse_recorded("query")]
    assert names[0] == 'up{instance="10.77.0.12:9090", job="federate", node="node2"}'
    assert [curve.values.tolist() for curve in parse_recorded("query_range")][-1] == [1, 1, 1, 1, 0, 0, 0, 0]
    assert parse_recorded("query_scalar")[0].values.tolist() == [math.inf]
    assert parse_recorded("query_string")[0].name == "x"


def test_value_beyond_float32_becomes_infinite() -> None:
    answer = {"resultType": "vector", "result": [{"metric": {}, "value": [1797966525.288, "3.5e38"]}]}
    assert parse.parse_series(answer)[0].values.tolist() == [math.inf]


@pytest.mark.parametrize(
    ("said", "found"), [("15d", (15, 0)), ("1d12h or 512MiB", (1.5, 512 << 20)), ("2GB", (0, 2 << 30)), ("", (0, 0))]
)
def test_retention_is_parsed(said: str, found: tuple[float, int]) -> None:
    assert parse.parse_retention({"storageRetention": said}) == found


def test_series_is_mapped_to_its_node() -> None:
    assert parse.node_of({"node": "node1", "instance": "10.77.0.12:9100"}, HOSTS, "node2") == "node1"
    assert parse.node_of({"instance": "10.77.0.11:9100"}, HOSTS, "node2") == "node1"
    assert parse.node_of({"instance": "[::1]:9100"}, HOSTS, "node2") == "node2"
    assert parse.node_of({"instance": "10.0.0.9:9100"}, HOSTS, "node2") == ""


def test_components_of_node_are_parsed() -> None:
    programs, used = components_query().parse(Result(0, (FOLDER / "look.txt").read_text()))
    assert programs == (
        MonitoringComponent(NODE_EXPORTER, "1.5.0"),
        MonitoringComponent(PROMETHEUS_SERVER, "2.42.0", running=True),
        MonitoringComponent(ALERTMANAGER, "0.25.0"),
    )
    assert used == 1908 << 10
    ours = """@ prometheus config-files 2.42.0
/etc/default/prometheus-node-exporter:# nascluster off 1a2b
/etc/default/prometheus-node-exporter: FAILED
/etc/prometheus/prometheus.yml: FAILED
:238C 00000000:0000 0A
"""
    programs = (
        MonitoringComponent(NODE_EXPORTER, running=True, is_managed_by_app=True, setup_marker="off 1a2b"),
        MonitoringComponent(PROMETHEUS_SERVER, config_modified=True),
        MonitoringComponent(ALERTMANAGER),
    )
    assert components_query().parse(Result(0, ours)) == (programs, 0)


def test_the_state_survives_a_recording() -> None:
    station = MonitoringNode(
        "node1", (MonitoringComponent(PROMETHEUS_SERVER, "2.42.0", running=True),), is_central=True
    )
    rule = AlertRule("cpu", "cpu_percent", severity=Severity.CRITICAL, nodes=("node1",))
    silence = parse_recorded("silences")
    state = MonitoringState(
        nodes=(station,),
        targets=parse_recorded("targets"),
        rules=(rule,),
        alerts=parse_recorded("alerts"),
        silences=silence,
        acknowledgements=(Acknowledgement("a", "anna", 1.0),),
    )
    assert from_json_data(MonitoringState, json.loads(dump_masked(state))) == state


ARBITRARY_JSON = st.recursive(
    st.none() | st.booleans() | st.floats() | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=5), inner, max_size=3),
    max_leaves=8,
)


@given(name=st.sampled_from(sorted(PARSERS)), place=st.integers(0, 30), odd=ARBITRARY_JSON)
def test_malformed_response_raises_only_unexpected_output(name: str, place: int, odd: Any) -> None:
    """Replace one value of a real response with arbitrary JSON."""
    count = 0

    def changed(value: Any) -> Any:
        nonlocal count
        count += 1
        if count == place + 1:
            return odd
        if isinstance(value, dict):
            return {key: changed(one) for key, one in value.items()}
        return [changed(one) for one in value] if isinstance(value, list) else value

    answer = json.dumps(changed(json.loads((FOLDER / f"{name}.json").read_bytes()))).encode()
    with suppress(UnexpectedOutput):
        parse.parse_response("node2", answer, PARSERS[name])
