"""The settings of the report and the heartbeat reach both alerting nodes, and the URL stays secret."""

import json
from dataclasses import replace

import pytest

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.monitoring.alerts.delivery import receivers_revision
from nasclustergui.subsystems.monitoring.alerts.matchers import matcher_sets
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_set_unnamed_receivers
from nasclustergui.subsystems.monitoring.alerts.readiness import notification_problem
from nasclustergui.subsystems.monitoring.health import delivery_problems
from nasclustergui.subsystems.monitoring.model import ROUTINE_RULES_FILE, Receivers, Silence
from nasclustergui.subsystems.monitoring.notify_plans import plan_notifications
from nasclustergui.subsystems.monitoring.plans import plan_setup
from nasclustergui.subsystems.monitoring.report.plans import plan_set_heartbeat_url, plan_set_weekly_report
from tests.support.monitoring_states import healthy_monitoring, no_monitoring, with_standby
from tests.support.node_scripts import node_script

MAIL = Receivers(("anna@example.org",), "mx:25", "nas@example.org")
REFERENCE = "https://example.org/***#0123abcd"
BOTH = MAIL._replace(weekly_report=True, heartbeat_url=REFERENCE, cluster_name="office")


def stored(plan: Plan) -> Receivers:
    (step,) = (step for step in plan.steps if step.title == "Save the receivers")
    return from_json_data(Receivers, json.loads(step.command.stdin))


def rules_by_node(plan: Plan) -> dict[str, str]:
    return {step.node: step.command.stdin.decode() for step in plan.steps if ROUTINE_RULES_FILE in step.command.argv}


def test_report_comes_with_the_first_email_recipient_and_stays_as_it_was_set() -> None:
    plan = plan_notifications(
        replace(no_monitoring(), uses_shared_store=False), MAIL, None, "office", standby_node="node2"
    )
    assert stored(plan).weekly_report
    assert [node for node, text in rules_by_node(plan).items() if "office: weekly report" in text] == ["node1", "node2"]
    other = MAIL._replace(email_addresses=("ben@example.org",))
    for before in (MAIL, BOTH):
        state = replace(with_standby(), receivers=before, uses_shared_store=False)
        after = stored(plan_set_unnamed_receivers(state, other, None, "office"))
        assert after == before._replace(email_addresses=other.email_addresses)


def test_turning_the_report_off_keeps_the_heartbeat() -> None:
    state = replace(with_standby(), receivers=BOTH)
    for text in (rules := rules_by_node(plan_set_weekly_report(state, False, "office"))).values():
        assert "nascluster-heartbeat" in text
        assert "nascluster-report" not in text
    assert list(rules) == ["node1", "node2"]
    with pytest.raises(AlreadyInEffect):
        plan_set_weekly_report(state, True, "office")
    with pytest.raises(InvalidInput, match="no recipient"):
        plan_set_weekly_report(with_standby(), True, "office")


def test_new_central_node_gets_the_rules_and_the_former_loses_them() -> None:
    state = replace(healthy_monitoring(), receivers=MAIL._replace(weekly_report=True))
    rules = rules_by_node(plan_setup(state, "node2", 15, "office"))
    assert {node: "nascluster-report" in text for node, text in rules.items()} == {"node1": False, "node2": True}


def test_heartbeat_url_is_secret_and_is_called_before_the_old_one_is_deleted() -> None:
    plan = plan_set_heartbeat_url(replace(with_standby(), receivers=BOTH), "https://example.org/s3cr3t", "office")
    commands = [step.command.unmasked_command_line() + step.command.stdin.decode() for step in plan.steps]
    assert "s3cr3t" not in "".join(commands) + repr(plan)
    assert [step.node for step in plan.steps if step.command.stdin_secret] == ["node1", "node2"]
    assert [step.title.split()[0] for step in plan.steps[-4:]] == ["Call", "Save", "Delete", "Delete"]
    assert plan.rollback_on_failure


@pytest.mark.parametrize("url", ["example.org/s3cr3t", "https://example.org/s3cr3t\nx", "https://example.org/***#1"])
def test_invalid_heartbeat_url_is_refused(url: str) -> None:
    with pytest.raises(InvalidInput) as raised:
        plan_set_heartbeat_url(with_standby(), url, "office")
    assert raised.value.field == "url"


def test_heartbeat_is_no_receiver_but_its_lost_url_is_reported() -> None:
    alone = replace(with_standby(), receivers=Receivers(heartbeat_url=REFERENCE))
    assert notification_problem(alone, None).title == "Nobody is notified by email or webhook"
    lost = replace(with_standby(webhook_files=()), receivers=BOTH)
    assert "monitoring/lost-webhooks" in [problem.key for problem in delivery_problems(lost)]


def test_silence_of_everything_leaves_out_the_routine_alerts() -> None:
    assert matcher_sets(Silence("1")) == [['alertname=~".+"', 'routine=""']]


def test_revision_follows_the_settings() -> None:
    variants = (MAIL, MAIL._replace(weekly_report=True), MAIL._replace(heartbeat_url=REFERENCE))
    assert len(set(map(receivers_revision, variants))) == len(variants)


def test_collector_counts_updates_but_not_new_packages() -> None:
    simulation = (
        "Inst libc6 [2.36-9] (2.36-9+deb12u4 Debian:12.5/stable, Debian-Security:12/stable-security [amd64]) []\n"
        "Inst debian-security-support [1:12] (1:13 Debian:12.5/stable [all])\n"
        "Inst linux-image-6.1.0-18-amd64 (6.1.76-1 Debian:12.5/stable [amd64])\n"
        "Conf libc6 (2.36-9+deb12u4 Debian:12.5/stable [amd64])\n"
    )
    with node_script("monitoring", "updates") as script:
        samples = script.update_samples(simulation)
    assert samples[:2] == [
        'nascluster_updates_pending{kind="all"} 2\n',
        'nascluster_updates_pending{kind="security"} 1\n',
    ]
