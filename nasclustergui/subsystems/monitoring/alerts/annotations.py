"""The annotations from which `message_templates` composes a notification. They are templates of Prometheus."""

import re

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.answers import COPIES_TEMPLATE, OUTCOME_TEMPLATE, WORK_TEMPLATE
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.builtin.gluster import BRICK_DISKS
from nasclustergui.subsystems.monitoring.alerts.builtin.record import BuiltinRule
from nasclustergui.subsystems.monitoring.alerts.causes import IN_DOUBT, NODE_RULE
from nasclustergui.subsystems.monitoring.alerts.status_text import condition_text
from nasclustergui.subsystems.monitoring.model import AlertRule

_FAILED_BRICK_DISKS = BRICK_DISKS.replace('}"', '} == 1"')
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
        "outcome": OUTCOME_TEMPLATE,
        "work": WORK_TEMPLATE,
        "copies": COPIES_TEMPLATE,
        "resolved_advice": _("This needs no further action."),
        "rank": str(record.rank if record else 0),
    }


def _builtin_texts(rule: AlertRule, record: BuiltinRule) -> dict[str, str]:
    message = record.message
    labels = "".join(f"{{{{ with $labels.{name} }}}} ({{{{ . }}}}){{{{ end }}}}" for name in message.labels)
    has_own_note = rule.note and rule.note != record.rule.note
    texts = {
        "event": _with_labels(message.event),
        "detail": _sentence(message.event, labels + message.particulars),
        "risk": message.risk,
        "advice": _with_labels(message.advice) if message.advice and not has_own_note else escape_template(rule.note),
        "resolved_event": _with_labels(message.ending),
        "resolved_detail": _sentence(message.ending, labels),
    }
    if rule.name == "brick-down":
        failed_disk = builtin_records()["disk-failing"].message.event
        texts["event"] = _either(_FAILED_BRICK_DISKS, _with_labels(failed_disk), texts["event"])
        if not has_own_note:
            replace = _("Replace the disk, then use “Replace failed disk” on the volume's page.")
            texts["advice"] = _either(_FAILED_BRICK_DISKS, replace, texts["advice"])
    if rule.name == NODE_RULE:  # From a minority, a dead node looks the same as a fault of the network.
        unreachable = _("{node} cannot be reached")
        texts["event"] = _either(f'query "{IN_DOUBT}"', _with_labels(unreachable), texts["event"])
        texts["detail"] = _either(f'query "{IN_DOUBT}"', _sentence(unreachable), texts["detail"])
    return texts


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
    }


def _with_labels(text: str) -> str:
    return re.sub(r"\{(\w+)\}", r"{{ $labels.\1 }}", text)


def _sentence(phrase: str, particulars: str = "") -> str:
    return f"{_with_labels(_capitalized(phrase))}{particulars}."


def _capitalized(phrase: str) -> str:
    return phrase if phrase.startswith("etcd") else phrase[:1].upper() + phrase[1:]


def _either(condition: str, if_true: str, otherwise: str) -> str:
    return f"{{{{ if {condition} }}}}{if_true}{{{{ else }}}}{otherwise}{{{{ end }}}}"
