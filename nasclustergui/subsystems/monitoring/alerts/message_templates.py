"""The templates that arrange the `annotations` of a group of alerts as a subject and a text.

They contain no words, so they suit every language. resources/monitoring/teams_relay.py does the same in Python.
An alert without these annotations, as from an administrator's own rules file, is shown with its name and summary.
"""

import re
from urllib.parse import quote, urlencode

# Discord and ntfy reject messages of more than 4,096 characters. There are no links, because the web interfaces of
# Prometheus and Alertmanager are not reachable from outside the cluster.
MAX_LISTED_ALERTS = 10
_MAX_MAILED_ALERTS = 100
ONE_LINE = r' | reReplaceAll "[\\s\\pC\\pZ]+" " "'
SLACK_ESCAPES = ' | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"'
MARKDOWN_ESCAPES = r' | reReplaceAll "[\\\\*_~`|<\\[\\]]" "\\$0"'

# The alert that leads: a firing one before a resolved one, and then that with the lowest rank.
_FIND_LEAD = (
    '{{ $lead := index .Alerts 0 }}{{ $best := "z" }}{{ range .Alerts }}'
    '{{ $key := print .Status (or .Annotations.rank "9") }}'
    "{{ if lt $key $best }}{{ $lead = . }}{{ $best = $key }}{{ end }}{{ end }}"
)


def _show(value: str, escapes: str, length: int = 300) -> str:
    return f'{{{{ {value} | printf "%.{length}s"{escapes} }}}}'


def _optional(value: str, escapes: str, *, before: str = "", after: str = "") -> str:
    return f"{{{{ with {value} }}}}{before}{_show('.', escapes)}{after}{{{{ end }}}}"


def _by_status(alert: str, firing: str, resolved: str) -> str:
    return f'{{{{ if eq {alert}.Status "firing" }}}}{firing}{{{{ else }}}}{resolved}{{{{ end }}}}'


def _resolved(value: str, fallback: str, escapes: str, length: int = 200) -> str:
    marked = f"✓ {_show(fallback, escapes, length)}"
    return f"{{{{ with {value} }}}}{_show('.', escapes, length)}{{{{ else }}}}{marked}{{{{ end }}}}"


def title_template(escapes: str = ONE_LINE) -> str:
    """Return the template for a subject such as "office: nas1 is down; files remain available"."""
    firing = _show("or $lead.Annotations.event $lead.Labels.alertname", escapes, 200)
    resolved = _resolved(
        "$lead.Annotations.resolved_event", "or $lead.Annotations.event $lead.Labels.alertname", escapes
    )
    return (
        _FIND_LEAD
        + _optional("$lead.Annotations.cluster", escapes, after=": ")
        + _by_status("$lead", firing, resolved)
        + _optional("$lead.Annotations.outcome", escapes, before="; ")
    )


def text_template(escapes: str = "", *, limit: int = MAX_LISTED_ALERTS, length: int = 200, line_end: str = "\n") -> str:
    """Return the template for the three answers, which are followed by a sentence about each alert."""
    copies = _optional("$lead.Annotations.copies", escapes, after=line_end)
    firing = (
        _optional("$lead.Annotations.risk", escapes, after=" ")
        + copies
        + _optional("$lead.Annotations.advice", escapes, after="\n\n")
    )
    resolved = copies + _optional("$lead.Annotations.resolved_advice", escapes, after="\n\n")
    summary = "or .Annotations.summary .Labels.alertname"
    detail = _by_status(
        "",
        _show("or .Annotations.detail .Annotations.summary .Labels.alertname", escapes, length),
        _resolved(".Annotations.resolved_detail", summary, escapes, length),
    )
    return (
        _FIND_LEAD
        + _optional("$lead.Annotations.work", escapes, after=line_end)
        + _by_status("$lead", firing, resolved)
        + f"{{{{ range $index, $alert := .Alerts }}}}{{{{ if lt $index {limit} }}}}{detail}{line_end}{{{{ end }}}}"
        + f"{{{{ end }}}}{{{{ if gt (len .Alerts) {limit} }}}}… ({limit}/{{{{ len .Alerts }}}}){{{{ end }}}}"
    )


def mail_template() -> str:
    return text_template(limit=_MAX_MAILED_ALERTS, length=2000)


def ntfy_query() -> str:
    """Return the parameters with which ntfy fills in the templates from Alertmanager's JSON.

    See https://docs.ntfy.sh/publish/#message-templating.
    """

    def for_json(template: str) -> str:
        return re.sub(r"\.(Alerts|Status|Annotations|Labels)\b", lambda field: field[0].lower(), template)

    message = for_json(text_template()) + "{{ with .truncatedAlerts }}… +{{ . }}{{ end }}"
    return urlencode({"template": "yes", "title": for_json(title_template("")), "message": message}, quote_via=quote)
