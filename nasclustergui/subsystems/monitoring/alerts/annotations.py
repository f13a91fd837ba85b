"""The annotations from which `message_templates` composes a notification. They are templates of Prometheus."""

import re

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.answers import (
    COPIES_TEMPLATE,
    OUTCOME_TEMPLATE,
    SHARES_HAVE_FAULT,
    WORK_TEMPLATE,
)
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.builtin.record import BuiltinRule
from nasclustergui.subsystems.monitoring.alerts.causes import recovered_alerts
from nasclustergui.subsystems.monitoring.alerts.status_text import condition_text
from nasclustergui.subsystems.monitoring.model import AlertRule

_CUSTOM_SUBJECT = (
    '{{ range $name, $text := $labels }}{{ if not (match "^(__name__|job|instance|node)$" $name) }} ({{ $text }})'
    "{{ end }}{{ end }}"
)


def escape_template(text: str) -> str:
    """Escape user text so that it is not interpreted as a template, even next to one."""
    return re.sub(r"\{(?=\{|$)", '{{"{"}}', text)


def message_annotations(rule: AlertRule, cluster: str, *, is_builtin: bool) -> dict[str, str]:
    record = builtin_records().get(rule.name)
    texts = _builtin_texts(rule, record) if record and is_builtin else _custom_texts(rule)
    return {
        "cluster": escape_template(cluster),
        **{name: text for name, text in texts.items() if text},
        **({"outcome": OUTCOME_TEMPLATE} if record is None or record.message.states_outcome else {}),
        "work": WORK_TEMPLATE,
        "copies": COPIES_TEMPLATE,
        "rank": str(record.rank if record else 0),
    }


def _builtin_texts(rule: AlertRule, record: BuiltinRule) -> dict[str, str]:
    message = record.message
    labels = "".join(f"{{{{ with $labels.{name} }}}} ({{{{ . }}}}){{{{ end }}}}" for name in message.labels)
    has_own_note = rule.note and rule.note != record.rule.note
    event = _with_labels(message.event)
    detail = _sentence(message.event, labels + message.particulars)
    advice = _with_labels(message.advice) if message.advice and not has_own_note else escape_template(rule.note)
    for variant in reversed(message.variants):
        if variant.event:
            particulars = message.particulars if variant.ending else labels + message.particulars
            event = _either(variant.condition, _with_labels(variant.event), event)
            detail = _either(variant.condition, _sentence(variant.event, particulars), detail)
        if variant.advice and not has_own_note:
            advice = _either(variant.condition, variant.advice, advice)
    texts = {"event": event, "detail": detail, "risk": message.risk, "advice": advice}
    return texts | _ending_texts(record, labels)


def _ending_texts(record: BuiltinRule, labels: str) -> dict[str, str]:
    """An alert also ends if its subject is removed, its rule is turned off or Prometheus stops."""
    message = record.message
    unobserved = _("no longer monitored: {event}").format(event=message.event)
    find_recovery = (
        f"{{{{ $recovered := false }}}}{{{{ range query `{recovered_alerts(record)}` }}}}"
        "{{ if eq (print .Labels) (print $labels) }}{{ $recovered = true }}{{ end }}{{ end }}"
    )
    no_recovery = _("No recovery was observed. What the alert was about has been removed, or is no longer checked.")
    ending = _with_labels(message.ending)
    ending_detail = _sentence(message.ending, labels)
    for variant in reversed(message.variants):
        if variant.ending:
            ending = _either(variant.condition, _with_labels(variant.ending), ending)
            ending_detail = _either(variant.condition, _sentence(variant.ending), ending_detail)
    choices = {
        "resolved_event": (ending, _with_labels(unobserved)),
        "resolved_detail": (ending_detail, _sentence(unobserved, labels)),
        "resolved_advice": (_advice_after_recovery(), no_recovery),
    }
    return {name: find_recovery + _either("$recovered", *texts) for name, texts in choices.items()}


def _advice_after_recovery() -> str:
    return _either(SHARES_HAVE_FAULT, _("The Alerts page shows more."), _("This needs no further action."))


def _custom_texts(rule: AlertRule) -> dict[str, str]:
    name = escape_template(rule.name)
    node = "{{ with or $labels.node $labels.instance }} ({{ . }}){{ end }}"
    event = _("rule {name} has raised an alert").format(name=name) + node
    ending = _("the alert of rule {name} has ended").format(name=name) + node
    value = _("The value is {value}.").format(value='{{ $value | printf "%.4g" }}')
    condition = f" {escape_template(condition_text(rule))}." if rule.metric else ""
    return {
        "event": event,
        "detail": f"{_capitalized(event)}{_CUSTOM_SUBJECT}.{condition} {value}",
        "advice": escape_template(rule.note) or _("The Alerts page shows more."),
        "resolved_event": ending,
        "resolved_detail": f"{_capitalized(ending)}{_CUSTOM_SUBJECT}.",
        "resolved_advice": _advice_after_recovery(),
    }


def _with_labels(text: str) -> str:
    return re.sub(r"\{(\w+)\}", r"{{ $labels.\1 }}", text)


def _sentence(phrase: str, particulars: str = "") -> str:
    return f"{_with_labels(_capitalized(phrase))}{particulars}."


def _capitalized(phrase: str) -> str:
    return phrase if phrase.startswith("etcd") else phrase[:1].upper() + phrase[1:]


def _either(condition: str, if_true: str, otherwise: str) -> str:
    return f"{{{{ with {condition} }}}}{if_true}{{{{ else }}}}{otherwise}{{{{ end }}}}"
