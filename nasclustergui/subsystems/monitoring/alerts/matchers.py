"""Translate the application's silences into Alertmanager matchers.

A silence names problems by prefixes of their keys. The alert of any rule has the key monitoring/RULE/NODE[/LABELS].
Each built-in rule also lists the other problems that it notifies about.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.config_files import quote_promql
from nasclustergui.subsystems.monitoring.labels import labels_of_problem_key
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import ROUTINE_LABEL, Silence

# The problems of a node that its maintenance does not explain
_STORAGE_PROBLEM = re.compile(
    r"(nodes/[^/]+/(disk|file-system|smart|array)|gluster/thin-pool)/|gluster/[^/]+/suspect-bricks"
)


class ProblemAlert(NamedTuple):
    """The alerts of one rule that notify about a problem. The flags are those of `ProblemKeys`."""

    labels: dict[str, str]
    is_silenceable: bool = True
    only_if_critical: bool = False

    @property
    def rule(self) -> str:
        return self.labels["alertname"]


def is_about_storage(key: str) -> bool:
    """Return whether the problem is a full or failing disk, or data that may be lost."""
    return bool(_STORAGE_PROBLEM.match(key)) or key.startswith(
        tuple(f"monitoring/{name}/" for name in _storage_rules())
    )


def _storage_rules() -> list[str]:
    return [name for name, record in builtin_records().items() if record.is_about_storage]


def problem_alerts(key: str) -> Iterator[ProblemAlert]:
    if key.startswith("monitoring/"):
        _monitoring, rule, *rest = key.split("/")
        labels = labels_of_problem_key(key)
        subject = "/".join(rest[:-1] if labels else rest).rstrip("/")
        series = {name: value for name, value in labels if name != "__name__"}
        yield ProblemAlert({"alertname": rule, "instance" if ":" in subject else NODE_LABEL: subject, **series})
    for name, record in builtin_records().items():
        for keys in record.problems:
            if (found := keys.alert_labels(key)) is not None:
                yield ProblemAlert({"alertname": name, **found}, keys.is_silenceable, keys.only_if_critical)


def unsilenced_rules(silence: Silence) -> list[str]:
    """Return the rules that keep notifying about the silence's problems, since their alerts also stand for others."""
    alerts = (alert for key in silence.problem_key_prefixes for alert in problem_alerts(key))
    return list(dict.fromkeys(alert.rule for alert in alerts if not alert.is_silenceable))


def matcher_sets(silence: Silence) -> list[list[str]]:
    """Return the matchers of each Alertmanager silence needed for this silence. They never cover more than it does."""
    sets = []
    for labels in _label_sets(silence) if silence.problem_key_prefixes else [{}]:
        matchers = [f"{name}={quote_promql(value)}" for name, value in labels.items() if value]
        if silence.nodes:
            matchers.append(f"{NODE_LABEL}=~{quote_promql('|'.join(map(re.escape, silence.nodes)))}")
        if silence.is_for_maintenance:
            matchers.append(f"alertname!~{quote_promql('|'.join(_storage_rules()))}")
        sets.append(matchers or ['alertname=~".+"', f'{ROUTINE_LABEL}=""'])
    return sets


def _label_sets(silence: Silence) -> Iterator[dict[str, str]]:
    """Yield the labels of the alerts that the silence's key prefixes stand for."""
    is_mild = silence.severity is not None and silence.severity < Severity.CRITICAL
    for key in silence.problem_key_prefixes:
        for alert in problem_alerts(key):
            record = builtin_records().get(alert.rule)
            lacks_node = bool(silence.nodes) and record is not None and not record.names_node
            if alert.is_silenceable and not lacks_node and not (is_mild and alert.only_if_critical):
                yield alert.labels
