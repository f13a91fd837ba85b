"""The rule for a task that makes no progress. See resources/node/nascluster_node/run_monitor.py."""

from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import AlertRule

_STUCK_SECONDS = 900


def stuck_rule(task: str, subject_label: str, note: str) -> AlertRule:
    query = f'max by ({NODE_LABEL}, task, {subject_label}) (nascluster_run_idle_seconds{{task="{task}"}})'
    return AlertRule(f"{task}-stuck", query=query, threshold=_STUCK_SECONDS, for_seconds=120, note=note)
