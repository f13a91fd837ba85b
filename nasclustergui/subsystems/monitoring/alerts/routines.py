"""The routine alerts that carry the report and the heartbeat, and their routes in Alertmanager.

They have the label `routine`, by which they reach no other receiver, no silence and no page of the application.
"""

from collections.abc import Callable
from typing import Any

from nasclustergui.subsystems.monitoring.model import ROUTINE_LABEL, ReceiverKind, Receivers, SeverityFilter

REPORT = "report"
HEARTBEAT = "heartbeat"
# Alertmanager repeats at the first group interval after the repeat interval, so the heartbeat comes every two minutes.
_REPEAT_INTERVALS = {REPORT: "24h", HEARTBEAT: "90s"}


def alert_name(routine: str) -> str:
    return f"nascluster-{routine}"


def alert_labels(routine: str) -> dict[str, str]:
    return {ROUTINE_LABEL: routine, "severity": "none"}


def report_recipients(receivers: Receivers) -> tuple[str, ...]:
    """Return the email addresses, except those that want only critical alerts."""
    addresses = (
        delivery.recipient
        for receiver in receivers.entries
        if receiver.kind is ReceiverKind.EMAIL and receiver.severity is not SeverityFilter.CRITICAL
        for delivery in (receiver.deliveries if receiver in receivers.named else [receiver])
    )
    return tuple(dict.fromkeys(addresses))


def with_report_default(receivers: Receivers, before: Receivers, cluster: str) -> Receivers:
    """Turn the report on with its first recipient, and off with its last."""
    is_on = bool(report_recipients(receivers)) and (receivers.weekly_report or not report_recipients(before))
    return receivers._replace(weekly_report=is_on, cluster_name=cluster if is_on else "")


def routine_routes() -> list[dict[str, Any]]:
    """Return the routes that must come first. They are always there, since a node may still have an old rule."""
    return [
        {
            "receiver": alert_name(routine),
            "matchers": [f'{ROUTINE_LABEL}="{routine}"'],
            "group_by": ["..."],
            "group_wait": "1s",
            "group_interval": "1m",
            "repeat_interval": interval,
        }
        for routine, interval in _REPEAT_INTERVALS.items()
    ]


def routine_receivers(
    receivers: Receivers, email_config: Callable[[str, Receivers], dict[str, Any]]
) -> list[dict[str, Any]]:
    """Return the receivers of `routine_routes`. `email_config` builds the settings for mail to an address."""
    mails = [email_config(address, receivers) | _report_mail() for address in report_recipients(receivers)]
    calls = [{"url": str(receivers.heartbeat_url), "send_resolved": False}] if receivers.heartbeat_url else []
    return [
        {"name": alert_name(REPORT), "email_configs": mails},
        {"name": alert_name(HEARTBEAT), "webhook_configs": calls},
    ]


def _report_mail() -> dict[str, Any]:
    return {
        "headers": {"Subject": "{{ .CommonAnnotations.subject }}"},
        "text": "{{ .CommonAnnotations.text }}",
        "html": "",
        "send_resolved": False,
    }
