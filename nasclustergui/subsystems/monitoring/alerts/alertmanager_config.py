"""Generate the Alertmanager configuration: a route and a receiver for each of the cluster's receivers.

Secret URLs and tokens appear as references (see `webhooks`), which receivers.sh replaces on the node.
"""

from __future__ import annotations

import json
from hashlib import sha256
from typing import Any
from urllib.parse import quote, urlencode

from nasclustergui.core.codec import to_json_data
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import dump_yaml
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import (
    DEFAULT_RECEIVER,
    REVISION_PREFIX,
    SMTP_PASSWORD_FILE,
    NamedReceiver,
    ReceiverKind,
    Receivers,
    SeverityFilter,
)

IMPLICIT_TLS_PORT = "465"  # On this port Alertmanager uses TLS from the start and must not also request STARTTLS
TEAMS_RELAY_ADDRESS = "127.0.0.1:9089"
_MATCHERS = {  # The test notification has the severity "test" and matches all
    SeverityFilter.ALL: [],
    SeverityFilter.CRITICAL: ['severity=~"critical|test"'],
    SeverityFilter.WARNING: ['severity!="critical"'],
}

# Discord and ntfy reject messages of more than 4,096 characters. There are no links, because the web interfaces of
# Prometheus and Alertmanager are not reachable from outside the cluster.
_MAX_LISTED_ALERTS = 10
_TITLE = "[{{ .Status | toUpper }}] {{ .CommonLabels.alertname }} {{ .GroupLabels.node }}"
_SUMMARY = 'or .Annotations.summary .Labels.alertname | printf "%.300s"'
_SLACK_ESCAPES = ' | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"'
# ntfy fills in these templates from Alertmanager's JSON: https://docs.ntfy.sh/publish/#message-templating
_NTFY_PARAMETERS = {
    "template": "yes",
    "title": "[{{.status}}]{{with .commonLabels.alertname}} {{.}}{{end}}{{with .groupLabels.node}} {{.}}{{end}}",
    "message": '{{range .alerts}}[{{if eq .status "firing"}}{{or .labels.severity .status}}{{else}}resolved{{end}}] '
    '{{or .annotations.summary .labels.alertname | printf "%.300s"}}\n{{end}}'
    "{{with .truncatedAlerts}}… +{{.}}{{end}}",
}
NTFY_QUERY = urlencode(_NTFY_PARAMETERS, quote_via=quote)


def render_alertmanager_config(receivers: Receivers, *, use_teams_relay: bool = True) -> str:
    """Build the configuration: one notification per node, repeated every four hours.

    Without `use_teams_relay`, Teams receivers require Alertmanager 0.28.
    """
    receivers = webhooks.with_secret_references(receivers)
    entries: list[dict[str, Any]] = [
        {
            "name": DEFAULT_RECEIVER,
            "email_configs": [_email_config(address, receivers) for address in receivers.email_addresses],
            "webhook_configs": [{"url": str(url), "send_resolved": True} for url in receivers.webhooks],
        }
    ]
    routes: list[dict[str, Any]] = []
    for receiver in receivers.named:
        name = f"{receiver.kind}-{receiver.name}"
        integration, config = _integration_config(receiver, receivers, use_teams_relay)
        entries.append({"name": name, f"{integration}_configs": [{**config, "send_resolved": True}]})
        routes.append({"receiver": name, "matchers": [*_MATCHERS[receiver.severity]], "continue": True})
    # Alertmanager's API shows this unused receiver, which tells what a node has loaded without reading its secrets.
    entries.append({"name": REVISION_PREFIX + receivers_revision(receivers)})
    route = {
        "receiver": DEFAULT_RECEIVER,
        "group_by": [NODE_LABEL],
        "group_wait": "10s",
        "group_interval": "1m",
        "repeat_interval": "4h",
        "routes": [*routes, {"receiver": DEFAULT_RECEIVER}] if routes else [],
    }
    return dump_yaml({"route": route, "receivers": entries})


def receivers_revision(receivers: Receivers) -> str:
    """Return a digest of the receivers' settings. It does not depend on any secret."""
    return sha256(json.dumps(to_json_data(webhooks.with_secret_references(receivers))).encode()).hexdigest()[:12]


def _email_config(recipients: str, receivers: Receivers) -> dict[str, Any]:
    config: dict[str, Any] = {
        "to": recipients,
        "smarthost": receivers.smtp_server,
        "from": receivers.sender,
        "require_tls": receivers.tls and receivers.smtp_server.rpartition(":")[2] != IMPLICIT_TLS_PORT,
        "send_resolved": True,
    }
    if receivers.smtp_user:
        config |= {"auth_username": receivers.smtp_user, "auth_password_file": SMTP_PASSWORD_FILE}
    return config


def _integration_config(receiver: NamedReceiver, receivers: Receivers, relay_teams: bool) -> tuple[str, dict[str, Any]]:
    """Return the name of Alertmanager's integration for the receiver, and its settings."""
    url = str(receiver.url)
    token = str(receiver.token)
    login = {"http_config": {"authorization": {"credentials": token}}} if token else {}
    match receiver.kind:
        case ReceiverKind.EMAIL:
            return "email", _email_config(receiver.recipient, receivers)
        case ReceiverKind.WEBHOOK:
            return "webhook", {"url": url, **login}
        case ReceiverKind.NTFY:
            return "webhook", {"url": url, "max_alerts": _MAX_LISTED_ALERTS, **login}
        case ReceiverKind.SLACK:
            text = _message_template(_SLACK_ESCAPES)
            return "slack", {"api_url": url, "title": _TITLE, "title_link": "", "fallback": text, "text": text}
        case ReceiverKind.DISCORD:
            return "discord", {"webhook_url": url, "title": _TITLE, "message": _message_template()}
        case ReceiverKind.TELEGRAM:
            chat = {"api_url": url, "bot_token": token, "chat_id": int(receiver.recipient)}
            return "telegram", {**chat, "parse_mode": "", "message": f"{_TITLE}\n{_message_template()}"}
        case ReceiverKind.TEAMS if relay_teams:
            relay_url = f"http://{TEAMS_RELAY_ADDRESS}/{webhooks.secret_file_name(url)}"
            return "webhook", {"url": relay_url, "max_alerts": _MAX_LISTED_ALERTS}
        case ReceiverKind.TEAMS:
            return "msteamsv2", {"webhook_url": url, "title": _TITLE, "text": _message_template()}


def _message_template(escapes: str = "") -> str:
    """Return a template with one paragraph per alert. `escapes` is a pipeline that its summary passes through."""
    limit = str(_MAX_LISTED_ALERTS)
    return (
        "{{ range $index, $alert := .Alerts }}{{ if lt $index " + limit + " }}"
        '[{{ if eq .Status "firing" }}{{ or .Labels.severity .Status }}{{ else }}resolved{{ end }}] '
        "{{ " + _SUMMARY + escapes + " }}\n\n{{ end }}{{ end }}"
        "{{ if gt (len .Alerts) " + limit + " }}… (" + limit + "/{{ len .Alerts }}){{ end }}"
    )
