"""Named receivers are validated, keep their secrets out of plans, and leave the other receivers alone."""

from dataclasses import replace

import pytest

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_set_unnamed_receivers
from nasclustergui.subsystems.monitoring.alerts.readiness import notification_problem
from nasclustergui.subsystems.monitoring.alerts.receiver_plans import (
    plan_add_receiver,
    plan_change_receiver,
    plan_remove_receiver,
)
from nasclustergui.subsystems.monitoring.model import NamedReceiver, ReceiverKind, Receivers, SeverityFilter
from tests.support.monitoring_states import healthy_monitoring, no_monitoring

SLACK = NamedReceiver("ops", ReceiverKind.SLACK, url="https://hooks.example.org/***#0123abcd")
STATE = replace(healthy_monitoring(), receivers=Receivers(named=(SLACK,)))
TELEGRAM = NamedReceiver("phone", ReceiverKind.TELEGRAM, recipient="-7", token="42:s3cr3t")


def commands_of(plan: Plan) -> str:
    return "\n".join(step.command.unmasked_command_line() + step.command.stdin.decode() for step in plan.steps)


@pytest.mark.parametrize(
    ("receiver", "field"),
    [
        (TELEGRAM._replace(name="a/b"), "name"),
        (TELEGRAM._replace(recipient="@channel"), "recipient"),
        (TELEGRAM._replace(token="s3cr3t"), "token"),
        (SLACK._replace(name="copy"), "url"),
        (NamedReceiver("a", ReceiverKind.NTFY, url="https://ntfy.example.org/"), "url"),
        (NamedReceiver("a", ReceiverKind.DISCORD, url="https://example.org/s3cr3t\n"), "url"),
        (NamedReceiver("a", ReceiverKind.TEAMS, url="https://example.org/a", token="s3cr3t"), "token"),
        (NamedReceiver("a", ReceiverKind.EMAIL, recipient="anna@example.org"), "server"),
    ],
)
def test_invalid_field_is_named_but_not_quoted(receiver: NamedReceiver, field: str) -> None:
    with pytest.raises(InvalidInput) as raised:
        plan_add_receiver(STATE, receiver, "lab")
    assert raised.value.field == field
    assert "s3cr3t" not in raised.value.message_with_hint


def test_token_is_sent_only_as_secret_input() -> None:
    plan = plan_add_receiver(STATE, TELEGRAM, "lab")
    assert "s3cr3t" not in commands_of(plan) + repr(plan)
    assert [step.command.stdin_secret for step in plan.steps if step.command.stdin_secret] == ["42:s3cr3t"]
    with pytest.raises(NameTaken):
        plan_add_receiver(STATE, TELEGRAM._replace(name=SLACK.name), "lab")


def test_secret_is_kept_until_it_is_replaced_or_its_receiver_is_removed() -> None:
    rerouted = plan_change_receiver(STATE, SLACK._replace(severity=SeverityFilter.WARNING), "lab")
    assert rerouted.consequences[0].text == "No receiver gets critical alerts."
    for plan in (rerouted, plan_set_unnamed_receivers(STATE, Receivers(), None, "lab")):
        assert f"api_url: {SLACK.url}" in commands_of(plan)
        assert "webhooks/0123abcd" not in commands_of(plan)
    replaced = plan_change_receiver(STATE, SLACK._replace(url="https://example.org/new"), "lab")
    for plan in (replaced, plan_remove_receiver(STATE, SLACK.name, "lab")):
        assert commands_of(plan).endswith("webhooks/0123abcd")


def test_slack_url_as_plain_webhook_is_pointed_out() -> None:
    plan = plan_set_unnamed_receivers(STATE, Receivers(webhooks=("https://hooks.slack.com/services/x",)), None, "lab")
    assert plan.consequences[0].title == "Slack does not understand a plain webhook"


def test_receivers_of_earlier_releases_get_all_alerts() -> None:
    stored = from_json_data(Receivers, {"mail": ["anna@example.org"], "hooks": [SLACK.url]})
    assert stored.names == ("anna@example.org", SLACK.url)
    assert {receiver.severity for receiver in stored.entries} == {SeverityFilter.ALL}


def test_notifications_of_an_existing_server_are_unknown() -> None:
    gap = notification_problem(replace(no_monitoring(), external_server="metrics:443"), None)
    assert gap is not None
    assert gap.severity is Severity.UNKNOWN
