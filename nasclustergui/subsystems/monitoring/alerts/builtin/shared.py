"""What the rules of several topics build on: the names of recorded series, and common parts of queries.

`alerts/causes.py` and `alerts/answers.py` record the series.
"""

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.model import AlertRule

NODE_DOWN = "nascluster:node_down"
NODE_AWAY = "nascluster:node_away"  # Down, or back so briefly that its services and reports have not caught up
CUT_OFF = "nascluster:cut_off"  # The evaluating node has, or has just had, no network.
IN_DOUBT = "nascluster:in_doubt"  # It is cut off, or reaches too few nodes to judge the cluster.
SETTLING = "nascluster:settling"  # A node has just gone or come, so services are moving.
VOLUME_UNSERVED = "nascluster:volume_unserved"  # No node has the failover volume mounted and working.
CHECK_EXPLAINED = "nascluster:check_explained"  # Its probes fail because their shares are full or unserved.

SERVICES_ARE_MOVING = f"on () {SETTLING}"
A_VOLUME_IS_UNSERVED = f"on () {VOLUME_UNSERVED}"
NODE_REPORTS = f'on ({NODE_LABEL}) up{{job="node"}} == 1'
FAILED_DISK = "nascluster_data_disk_failed"  # See resources/monitoring/failed_disks.py.
DISK_REPLACEMENT = "nascluster_disk_replacement"
_STUCK_SECONDS = 900


def stuck_rule(task: str, subject_label: str, note: str) -> AlertRule:
    """Return the rule for a task that makes no progress. See resources/node/nascluster_node/run_monitor.py."""
    query = f'max by ({NODE_LABEL}, task, {subject_label}) (nascluster_run_idle_seconds{{task="{task}"}})'
    return AlertRule(f"{task}-stuck", query=query, threshold=_STUCK_SECONDS, for_seconds=120, note=note)


def listed(query: str, label: str, *, before: str, after: str = "") -> str:
    """Return a template of Prometheus that lists this label of the series that a query finds, if there are any."""
    return (
        f'{{{{ with {query} }}}}{before}{{{{ range $index, $each := sortByLabel "{label}" . }}}}'
        f"{{{{ if $index }}}}, {{{{ end }}}}{{{{ .Labels.{label} }}}}{{{{ end }}}}{after}{{{{ end }}}}"
    )


def held_space_template(label: str, query: str) -> str:
    """Return a template that says what holds the space. In the query, %q is the alert's label."""
    titles = {
        "files": _("Files"),
        "bins": _("Recycle bins"),
        "snapshots": _("Snapshots"),
        "overwritten": _("Overwritten parts of files"),
    }
    return "".join(
        f"{{{{ with query (printf `sum({query.replace('}', f',by="{kind}"}}', 1)}) > 0` $labels.{label}) }}}}"
        f". {title}: {{{{ . | first | value | humanize1024 }}}}B{{{{ end }}}}"
        for kind, title in titles.items()
    )
