"""Changes made to Alertmanager with other tools are reported instead of passing as ready."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.impact import Harm
from nasclustergui.subsystems.monitoring.alerts.readiness import notification_problem
from nasclustergui.subsystems.monitoring.desired import port_filter_need
from nasclustergui.subsystems.monitoring.model import Receivers
from nasclustergui.subsystems.monitoring.parse import unsupported_silence_comments
from nasclustergui.subsystems.monitoring.reboot import notification_effects, parse_disabled_units
from tests.support.monitoring_states import healthy_monitoring, with_standby

RECEIVERS = Receivers(webhooks=("https://example.org/",))


@pytest.mark.parametrize(
    ("fields", "cause"),
    [
        ({"has_foreign_receivers": True}, "did not write"),
        ({"unsupported_silence_comments": ("forgotten",)}, "forgotten"),
        ({"receivers_revision": "earlier"}, "outdated receivers"),
    ],
)
def test_notifications_are_not_ready(fields: dict[str, Any], cause: str) -> None:
    assert notification_problem(replace(with_standby(), receivers=RECEIVERS), None) is None
    gap = notification_problem(replace(with_standby(**fields), receivers=RECEIVERS), None)
    assert gap is not None
    assert cause in gap.text


@pytest.mark.parametrize(
    ("is_regex", "state", "expected"), [(True, "active", ("forgotten",)), (True, "expired", ()), (False, "active", ())]
)
def test_active_regex_silence_is_unlisted(is_regex: bool, state: str, expected: tuple[str, ...]) -> None:
    silence = {
        "id": "1",
        "comment": "forgotten",
        "createdBy": "anna",
        "status": {"state": state},
        "matchers": [{"name": "alertname", "value": ".+", "isRegex": is_regex}],
        "startsAt": "2026-01-01T00:00:00.000Z",
        "endsAt": "2027-01-01T00:00:00.000Z",
    }
    assert unsupported_silence_comments([silence]) == expected
    assert unsupported_silence_comments([silence | {"comment": "Start the cluster [planned outage]"}]) == ()


def test_lost_port_filter_is_restored_for_the_peer() -> None:
    (step,) = port_filter_need(with_standby(), "node2").steps
    assert (step.node, step.command.argv[-1]) == ("node2", "10.20.0.11")


def test_reboot_of_the_only_sender_gets_a_note() -> None:
    rebooting = frozenset({"node1"})
    (note,) = notification_effects(replace(healthy_monitoring(), receivers=RECEIVERS), rebooting)
    assert note.harm is Harm.DEGRADED
    assert not list(notification_effects(replace(with_standby(), receivers=RECEIVERS), rebooting))


def test_disabled_unit_prevents_the_reboot() -> None:
    (effect,) = parse_disabled_units("node1", "prometheus-alertmanager\n")
    assert (effect.harm, effect.title) == (Harm.OUTAGE, "prometheus-alertmanager would not start again on node1")
