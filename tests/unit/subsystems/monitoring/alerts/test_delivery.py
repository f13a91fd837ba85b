"""Settings that the central node lacks are reported and synced, and webhook URLs stay secret."""

import json
import os
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
import yaml

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import plan_data
from nasclustergui.recording.answers import dump_masked
from nasclustergui.subsystems.monitoring import columns, desired, drift, health
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.alerts.config_files import render_rules_file, rule_digests_in_file
from nasclustergui.subsystems.monitoring.alerts.message_templates import ntfy_query
from nasclustergui.subsystems.monitoring.alerts.notification_plans import (
    plan_set_unnamed_receivers,
    plan_test_notification,
)
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_save_rule
from nasclustergui.subsystems.monitoring.alerts.silence_plans import plan_silence
from nasclustergui.subsystems.monitoring.cli import duration_or_zero
from nasclustergui.subsystems.monitoring.commands import file_writing_script
from nasclustergui.subsystems.monitoring.model import (
    PROMETHEUS_SERVER,
    AlertRule,
    MonitoringComponent,
    MonitoringNode,
    MonitoringState,
    NamedReceiver,
    ReceiverKind,
    Receivers,
    Silence,
)
from nasclustergui.subsystems.monitoring.plans import default_central_node, plan_setup
from tests.unit.subsystems.monitoring.alerts.test_rules import BUILTIN_RULES
from tests.unit.subsystems.monitoring.test_plans import configured_node, federated, station

EXTRA = AlertRule("queue", query="mail_queue", threshold=50)
SILENCE = Silence("17", ("monitoring/cpu/",), ends_at=4e9, reason="benchmark", created_by="anna")
URL = "https://bot:hunter22@chat.example.org/in/K3Y?sig=S1G"
SECRETS = ("hunter22", "K3Y", "S1G")


def cluster(**gatherer: Any) -> MonitoringState:
    """Return a setup on three nodes. node1 is central and has all rules, unless the arguments override that."""
    loaded = {
        "rule_digests": tuple(rule_digests_in_file(render_rules_file(BUILTIN_RULES, "lab")).items()),
        "silence_ids": (),
        "webhook_files": (),
    }
    top = replace(configured_node(1, is_central=True), is_central=True, **loaded | gatherer)
    return MonitoringState(
        (top, configured_node(2), configured_node(3)), federated(2, 3), BUILTIN_RULES, retention_days=15
    )


def without_central_node() -> MonitoringState:
    """Return the state as the command line reads it while node1 is off, with nothing known about that node."""
    off = MonitoringNode("node1", error="node1 is not responding.", unreachable=True, host="10.0.0.1")
    return MonitoringState((off, configured_node(2), configured_node(3)), rules=BUILTIN_RULES, retention_days=15)


def rule_states(state: MonitoringState) -> dict[str, str]:
    column = next(column for column in columns.rule_columns(state) if column.title == "Status")
    return {rule.name: column.value(rule)[1] for rule in state.rules}


def everything_shown(plan: Plan) -> str:
    return json.dumps(plan_data(plan)) + repr(plan) + "".join(step.command_text for step in plan.steps)


def test_complete_central_node_needs_no_change() -> None:
    state = replace(cluster(silence_ids=("17",)), silences=(SILENCE,))
    assert list(health.delivery_problems(state)) == []
    assert set(rule_states(state).values()) == {"Enabled"}
    with pytest.raises(AlreadyInEffect):
        plan_setup(state, "node1", 15, "lab")


def test_changes_without_central_node_warn_and_touch_no_other_node() -> None:
    for plan in (
        plan_save_rule(without_central_node(), EXTRA, "lab"),
        plan_silence(without_central_node(), SILENCE, "lab"),
    ):
        assert plan.nodes == ()
        assert "does not receive this change yet" in plan.consequences[0].title
        assert "node1" in plan.consequences[0].text


def test_setup_syncs_missed_rule_and_silences() -> None:
    state = replace(cluster(silence_ids=("3",)), rules=(*BUILTIN_RULES, EXTRA), silences=(SILENCE,))
    assert rule_states(state)["queue"] == "Not loaded"
    assert [problem.title.rpartition(": ")[2] for problem in health.delivery_problems(state)] == ["queue", "benchmark"]
    (difference,) = drift.silences_drift(state, state.nodes[0])
    assert difference.running_value == "missing: benchmark; extra: 3"
    assert plan_setup(state, "node1", 15, "lab").expected_results[-4:] == (
        "Prometheus has loaded the rules",
        "Alertmanager has the silence",
        "Alertmanager has saved the silence to disk",
        "Alertmanager no longer has the silence",
    )


def test_nothing_is_overwritten_with_defaults_while_etcd_is_unreadable() -> None:
    state = replace(cluster(rule_digests=(("own", "0"),), silence_ids=("3",)), store_error="No endpoint answers.")
    with pytest.raises(AlreadyInEffect):
        plan_setup(state, "node1", 15, "lab")


def test_central_node_changes_only_on_request() -> None:
    assert default_central_node(cluster()) == "node1"
    with pytest.raises(InvalidInput, match="Unreachable: node1"):
        default_central_node(without_central_node())
    assert (
        "the previous one is unreachable (node1)"
        in plan_setup(without_central_node(), "node2", 15, "lab").consequences[0].title
    )
    both = replace(cluster(), nodes=(configured_node(1, is_central=True), configured_node(2, is_central=True)))
    assert [problem.key for problem in health.delivery_problems(both)] == ["monitoring/gatherers"]
    nobody = MonitoringState(without_central_node().nodes[:1])
    with pytest.raises(InvalidInput, match="No node is reachable, so none can run"):
        plan_setup(nobody, default_central_node(nobody), 15, "lab")


def test_a_shorter_retention_is_not_safe() -> None:
    assert plan_setup(cluster(), "node1", 30, "lab").risk is Risk.SAFE
    assert plan_setup(cluster(), "node1", 3, "lab").risk is Risk.CAUTION


def test_unreachable_node_does_not_make_rules_look_enabled() -> None:
    known = replace(station(2), error="off", unreachable=True)
    assert rule_states(MonitoringState((station(1), known), rules=BUILTIN_RULES))["brick-down"] == "Needs Prometheus"
    unknown = MonitoringNode("node2", error="off", unreachable=True)
    assert rule_states(MonitoringState((station(1), unknown), rules=BUILTIN_RULES))["brick-down"] == "Unknown"
    assert rule_states(without_central_node())["disk-waits"] == "Unknown"
    foreign = rule_states(
        MonitoringState((station(1, MonitoringComponent(PROMETHEUS_SERVER, running=True)),), rules=BUILTIN_RULES)
    )
    assert (foreign["disk-waits"], foreign["brick-down"]) == ("Enabled", "Not loaded")


def test_drift_names_what_is_missing_and_what_was_not_compared() -> None:
    others = (rule for rule in BUILTIN_RULES[1:] if rule.name != "disk-waits")
    text = render_rules_file((replace(BUILTIN_RULES[0], threshold=99), *others, EXTRA), "lab")
    (difference,) = drift.rules_drift(cluster(), "node1", Result(0, f"5\n{text}"), 5.0)
    assert difference.file_value == "missing: disk-waits; different: cpu; extra: queue"
    without_grafana = Mock(profile=Mock(nodes=()))
    for state in (without_central_node(), cluster(error="node1: no answer within 5 s")):
        with pytest.raises(NasError, match="node1"):
            list(drift.drifts(state, None, without_grafana, Job("test")))


def test_missing_setup_is_a_need_whose_drift_offers_the_whole_setup() -> None:
    state = MonitoringState((replace(configured_node(1, is_central=True), is_central=True), station(2)))
    (need,) = (need for need in desired._server_needs(state) if need.steps)
    assert need.key == "monitoring/setup/node2"
    assert set(need.setup_planner("lab").nodes) == {"node1", "node2"}


def test_setup_replaces_the_templates_of_an_earlier_release() -> None:
    state = replace(cluster(has_outdated_messages=True), receivers=Receivers(webhooks=("http://10.0.0.9/",)))
    assert "monitoring/old-messages" in [problem.key for problem in health.problems(state, ())]
    written = b"".join(step.command.stdin for step in plan_setup(state, "node1", 15, "lab").steps)
    assert b"inhibit_rules" in written


def test_port_465_is_encrypted_without_starttls() -> None:
    def starttls(server: str) -> bool:
        settings = yaml.safe_load(
            render_alertmanager_config(Receivers(("a@example.org",), server, "n@example.org"), "node1")
        )
        return bool(settings["receivers"][0]["email_configs"][0]["require_tls"])

    assert [starttls(server) for server in ("mx:465", "[::1]:465", "mx:587", "mx:4650")] == [False, False, True, True]


def test_rule_duration_may_be_zero() -> None:
    assert [duration_or_zero(text) for text in ("0", "0s", "2m")] == [0, 0, 120]


def test_a_new_url_goes_only_to_the_node() -> None:
    plan = plan_set_unnamed_receivers(cluster(), Receivers(webhooks=(URL, "http://10.0.0.9:8080/")), None, "lab")
    assert not [secret for secret in SECRETS if secret in everything_shown(plan)]
    assert [step.node for step in plan.steps if URL.encode() in step.command.stdin_with_secret()] == ["node1"]
    assert "http://10.0.0.9:8080/" in plan.consequences[0].title


def test_plain_text_url_of_earlier_release_is_masked_and_still_used() -> None:
    state = replace(cluster(), receivers=webhooks.with_secret_references(Receivers(webhooks=(URL,))))
    shown = dump_masked(state).decode() + json.dumps(to_json_data(state)) + repr(state)
    as_in_the_form = Receivers(sender="n@example.org", webhooks=tuple(map(str, state.receivers.webhooks)))
    plans = [
        plan_set_unnamed_receivers(state, as_in_the_form, None, "lab"),
        *(plan_setup(state, f"node{n}", 15, "lab") for n in (1, 2)),
    ]
    for plan in plans:
        shown += everything_shown(plan)
        assert sum(URL.encode() in step.command.stdin_with_secret() for step in plan.steps) == 1
        assert "Save the receivers" in [step.title for step in plan.steps]
    assert not [secret for secret in SECRETS if secret in shown]


def test_url_missing_on_central_node_is_reported() -> None:
    reference = "https://chat.example.org/***#00c0ffee"
    state = replace(cluster(webhook_files=("00c0ffee",)), receivers=Receivers(webhooks=(reference,)))
    assert list(health.delivery_problems(state)) == []
    assert any("copy-secrets node1 node2" in step.command_text for step in plan_setup(state, "node2", 15, "lab").steps)
    assert plan_set_unnamed_receivers(state, Receivers(), None, "lab").steps[-1].command.argv[-1].endswith("/00c0ffee")
    lost = replace(cluster(), receivers=state.receivers)
    assert any(reference in line.title for line in plan_setup(lost, "node2", 15, "lab").consequences)
    assert [problem.key for problem in health.delivery_problems(lost)] == ["monitoring/lost-webhooks"]
    with pytest.raises(InvalidInput, match="is missing the URLs"):
        plan_test_notification(lost, "lab")


@pytest.mark.parametrize("url", ["htp://host/K3Y", "https://host/K3Y\nx: 1", "https://host/***#12345678", "u:K3Y@host"])
def test_invalid_url_is_rejected_without_echoing_it(url: str) -> None:
    with pytest.raises(InvalidInput) as refused:
        plan_set_unnamed_receivers(cluster(), Receivers(webhooks=(url,)), None, "lab")
    assert "K3Y" not in str(refused.value)


@pytest.mark.skipif(os.name != "posix", reason="a script for the nodes")
@pytest.mark.parametrize("earlier_query", ["", "&template=yes&title=old&message=old"])
def test_ntfy_gets_the_current_templates(earlier_query: str, tmp_path: Path) -> None:
    receivers = Receivers(named=(NamedReceiver("phone", ReceiverKind.NTFY, url="https://example.org/***#0123abcd"),))
    (tmp_path / "0123abcd").write_text(f"https://example.org/topic?priority=high{earlier_query}")
    script = "chown() { :; }; amtool() { :; }\n" + file_writing_script("receivers.sh")
    config = render_alertmanager_config(receivers, "node1").encode()
    subprocess.run(("sh", "-c", script, "sh", tmp_path / "new", tmp_path, str(len(config))), input=config, check=True)
    assert f"url: 'https://example.org/topic?priority=high&{ntfy_query()}'" in (tmp_path / "new").read_text()


@pytest.mark.skipif(os.name != "posix", reason="a script for the nodes")
def test_node_script_replaces_reference_with_url(tmp_path: Path) -> None:
    url = "https://example.org/it's/a&b\\1#x"
    receivers = webhooks.with_secret_references(Receivers(webhooks=(url, "http://10.0.0.9/")))
    settings = tmp_path / "config.yml"
    script = "chown() { :; }; amtool() { :; }\n" + file_writing_script("receivers.sh")
    config = render_alertmanager_config(receivers, "node1").encode()

    def write() -> int:
        words = ("sh", "-c", script, "sh", settings, tmp_path, str(len(config)))
        return subprocess.run(words, input=config, check=False).returncode

    assert write() == 1
    assert list(tmp_path.iterdir()) == []
    (tmp_path / webhooks.secret_file_name(receivers.webhooks[0])).write_text(url)
    assert write() == 0
    written = yaml.safe_load(settings.read_text())["receivers"][1]["webhook_configs"]
    assert [each["url"] for each in written] == [url, "http://10.0.0.9/"]
    assert settings.stat().st_mode & 0o777 == 0o600
