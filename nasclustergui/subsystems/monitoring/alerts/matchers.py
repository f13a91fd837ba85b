"""Translate the application's silences into Alertmanager matchers.

A silence names problems by prefixes of their keys:

    monitoring/RULE/NODE[/LABELS]   An alert of a rule, with the other labels of its series if it has any
    nodes/NODE/KIND                 A problem of a node
    gluster/VOLUME/KIND             A problem of a volume; an empty KIND stands for all of them
    gluster/VOLUME/set/INDEX        A problem of one replica or disperse set
    power/ups/ADDRESS/KIND          A fault of a UPS
    etcd/leader                     etcd has no quorum
    balancer/address/NAME           A problem of a virtual IP
    backup/JOB/KIND                 A problem of a backup job
    share/import/SHARE/NODE         A failed import
    share/failover/VOLUME/KIND      A problem of a failover volume; the KIND “node” is followed by the node
    share/failover-pool/space       Ceph has too little room for the failover volumes
"""

import re

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.monitoring.alerts.config_files import quote_promql
from nasclustergui.subsystems.monitoring.alerts.failover_rules import AGENT_RULES, VOLUME_SPACE_RULES
from nasclustergui.subsystems.monitoring.alerts.rules import DISK_HEALTH_RULES, UPS_POWER_FAILURES
from nasclustergui.subsystems.monitoring.labels import labels_of_problem_key
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import ROUTINE_LABEL, Silence

# The alert rule for each kind of node problem; "link" is a lost connection to the node.
_RULE_OF_NODE_PROBLEM = {"link": "node-silent", "memory": "memory", "disk": "disk-full"}
_LABELS_OF_BACKUP_PROBLEM = {
    "failed": {"alertname": "backup-failed", "kind": "backup"},
    "drill": {"alertname": "backup-failed", "kind": "drill"},
    "overdue": {"alertname": "backup-overdue", "kind": "backup"},
    "drill-overdue": {"alertname": "backup-overdue", "kind": "drill"},
    "missing": {"alertname": "backup-missing"},
    "unusual": {"alertname": "backup-unusual"},
    "stuck": {"alertname": "backup-stuck"},
}
_BACKUP_RULES = ("backup-failed", "backup-overdue", "backup-missing", "backup-unusual")
_RULES_WITHOUT_NODE = (
    "split-brain",
    "etcd-no-quorum",
    "virtual-ip-down",
    "snapshot-failed",
    "ups-on-battery",
    "ups-fault",
    *_BACKUP_RULES,
    "failover-volume-down",
    "failover-pool-space",
    "failover-volume-damaged",
    *VOLUME_SPACE_RULES,
)
_UPS_PROBLEMS_WITHOUT_ALERT = ("read", "unprotected", "runtime", "threshold")
_BRICK_PROBLEMS = {"", "set", "down", "server-quorum", "unknown"}  # Problem kinds of a volume with offline bricks
# The rules and problems of a node that its maintenance does not explain
_STORAGE_RULES = (
    "disk-full|disk-fills|disk-failing|disk-self-test|disk-errors|"
    "raid-degraded|thin-pool-data|thin-pool-metadata|thin-pool-down|brick-suspect"
)
_STORAGE_PROBLEM = re.compile(
    rf"(monitoring/({_STORAGE_RULES})|nodes/[^/]+/(disk|file-system|smart|array)|gluster/thin-pool)/"
    r"|gluster/[^/]+/suspect-bricks"
)


def is_about_storage(key: str) -> bool:
    """Return whether the problem is a full or failing disk, or data that may be lost."""
    return bool(_STORAGE_PROBLEM.match(key))


def alert_labels(key: str) -> dict[str, str]:
    """Return the labels of the Alertmanager alerts that correspond to a problem key, or {} if there are none."""
    match key.split("/"):
        case ["monitoring", rule, *rest]:
            labels = labels_of_problem_key(key)
            subject = "/".join(rest[:-1] if labels else rest).rstrip("/")
            series = {name: value for name, value in labels if name != "__name__"}
            return {"alertname": rule, "instance" if ":" in subject else NODE_LABEL: subject, **series}
        case ["nodes", node, kind, *_rest] if kind in _RULE_OF_NODE_PROBLEM:
            return {"alertname": _RULE_OF_NODE_PROBLEM[kind], NODE_LABEL: node}
        case ["nodes", node, "smart", *device] if any(device):
            return {"alertname": DISK_HEALTH_RULES[0], NODE_LABEL: node, "device": "/".join(device)}
        case ["nodes", node, "array", name] if name:
            return {"alertname": "raid-degraded", NODE_LABEL: node, "device" if name[:2] == "md" else "zpool": name}
        case ["gluster", volume, kind, *set_index] if kind in _BRICK_PROBLEMS:
            return {"alertname": "brick-down", "volume": volume, "set": "".join(set_index)}
        case ["gluster", ""]:
            return {"alertname": "brick-down"}
        case ["gluster", volume, "split-brain"]:
            return {"alertname": "split-brain", "volume": volume}
        case ["gluster", volume, "schedule", period]:
            return {"alertname": "snapshot-failed", "volume": volume, "period": period}
        case ["power", "ups", ups, cause] if cause and cause not in _UPS_PROBLEMS_WITHOUT_ALERT:
            rule = "ups-on-battery" if cause in UPS_POWER_FAILURES else "ups-fault"
            return {"alertname": rule, "ups": ups, "cause": cause}
        case ["etcd", "" | "leader"]:
            return {"alertname": "etcd-no-quorum"}
        case ["balancer", "" | "address", *name]:
            return {"alertname": "virtual-ip-down", "vrrp_instance": "".join(name)}
        case ["backup", job, kind] if kind in _LABELS_OF_BACKUP_PROBLEM:
            return {**_LABELS_OF_BACKUP_PROBLEM[kind], "backup": job}
        case ["share", "import", share, node]:
            return {"alertname": "import-failed", "share": share, NODE_LABEL: node}
        case ["share", "failover", volume, "unavailable"]:
            return {"alertname": "failover-volume-down", "volume": volume}
        case ["share", "failover", volume, "space"]:
            return {"alertname": VOLUME_SPACE_RULES[0], "volume": volume}
        case ["share", "failover", volume, "node", node]:
            return {"alertname": AGENT_RULES[0], "volume": volume, NODE_LABEL: node}
        case ["share", "failover", volume, "scrub", "damage"]:
            return {"alertname": "failover-volume-damaged", "volume": volume}
        case ["share", "failover-pool", "space"]:
            return {"alertname": "failover-pool-space"}
    return {}


def is_about_one_disk(key: str) -> bool:
    """Return whether the problem concerns one disk of a node, whereas Alertmanager's alert covers all of them."""
    return alert_labels(key).get("alertname") == "disk-full" and key.startswith("nodes/")


def matcher_sets(silence: Silence) -> list[list[str]]:
    """Return the matchers of each Alertmanager silence needed for this silence. They never cover more than it does."""
    sets = []
    for labels in _label_sets(silence) if silence.problem_key_prefixes else [{}]:
        matchers = [f"{name}={quote_promql(value)}" for name, value in labels.items() if value]
        if silence.nodes:
            matchers.append(f"{NODE_LABEL}=~{quote_promql('|'.join(map(re.escape, silence.nodes)))}")
        if silence.is_for_maintenance:
            matchers.append(f"alertname!~{quote_promql(_STORAGE_RULES)}")
        sets.append(matchers or ['alertname=~".+"', f'{ROUTINE_LABEL}=""'])
    return sets


def _all_alert_labels(key: str) -> list[dict[str, str]]:
    """Some problems, such as that of a disk, have one key, whichever rule reports the fault."""
    labels = alert_labels(key)
    if key.startswith("nodes/") and labels.get("alertname") in DISK_HEALTH_RULES:
        return [labels | {"alertname": rule} for rule in DISK_HEALTH_RULES]
    for rules in (AGENT_RULES, VOLUME_SPACE_RULES):
        if key.startswith("share/") and labels.get("alertname") in rules:
            return [labels | {"alertname": rule} for rule in rules]
    return [labels]


def _label_sets(silence: Silence) -> list[dict[str, str]]:
    """Return the labels of the alerts that the silence's key prefixes stand for."""
    whole_volumes = (
        key.split("/")[1] for key in silence.problem_key_prefixes if re.fullmatch(r"gluster/([^/]+/)?", key)
    )
    keys = (*(f"gluster/{volume}/split-brain" for volume in whole_volumes), *silence.problem_key_prefixes)
    excluded = set(_RULES_WITHOUT_NODE if silence.nodes else ())
    if silence.severity is not None and silence.severity < Severity.CRITICAL:
        excluded.add("virtual-ip-down")  # A virtual IP without a standby has the same key as one that no node holds
        excluded.add("failover-volume-full")  # Likewise, a volume that is nearly full and one that is full
    label_sets = (labels for key in keys if not is_about_one_disk(key) for labels in _all_alert_labels(key))
    return [labels for labels in label_sets if labels and labels["alertname"] not in excluded]
