"""Each critical problem of the window notifies while the application is closed, or the manual says why it does not."""

import re
from fnmatch import fnmatchcase

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.monitoring.alerts.rules import builtin_rules
from tests.recorded.troubles import troubles
from tests.support.source import PACKAGE

PROBLEMS_BY_RULE = {
    "backup-failed": "backup/*/drill",
    "brick-down": "gluster/*/down gluster/*/server-quorum gluster/*/set/*",
    "brick-suspect": "gluster/*/suspect-bricks",
    "ceph-error": "ceph/blocked ceph/cephfs/*/outage/unavailable ceph/rule/*/shortfall",
    "ceph-warning": "ceph/cephfs/*/outage/read-only",
    "certificate-expiring": "balancer/certificate/* ceph/s3/certificate/* gluster/tls/certificate/* k3s/certificates/*",
    "disk-failing": "nodes/*/smart/*",
    "disk-full": "gluster/*/writes/space",
    "etcd-no-quorum": "etcd/leader etcd/read",
    "failover-volume-damaged": "share/failover/*/scrub/damage",
    "failover-volume-down": "share/failover/*/unavailable",
    "failover-volume-full": "share/failover/*/space",
    "node-silent": "nodes/*/link nodes/*/reinstalled share/failover-pool/rescue",
    "probe-failed": "probes/* balancer/unanswered/* balancer/web-ui ceph/s3/no-gateway share/ctdb/addresses "
    "share/ctdb/outage share/smb/faults/* share/volumes/*/unavailable share/volumes/*/unmounted/*",
    "replicas-differ": "gluster/*/differences",
    "split-brain": "gluster/*/split-brain",
    "thin-pool-down": "gluster/thin-pool/*",
    "ups-on-battery": "power/ups/*/battery power/ups/*/discharging",
    "virtual-ip-down": "balancer/address/*",
}


def patterns_in_manual() -> list[str]:
    text = (PACKAGE.parent / "docs/user/monitoring/alerts.md").read_text("utf-8")
    section = text.partition("### Critical problems without a notification")[2].partition("\n#")[0]
    cells = re.findall(r"(?m)^\| (`.*`) \| \w.+ \|$", section)
    return re.findall(r"`([^`]+)`", " ".join(cells))


def test_each_critical_problem_has_a_rule_or_a_reason() -> None:
    assert all(builtin_rules()[name].enabled for name in PROBLEMS_BY_RULE)
    patterns = [*" ".join(PROBLEMS_BY_RULE.values()).split(), *patterns_in_manual()]
    problems = (problem for _what, state in troubles() for problem in find_problems(state))
    keys = {problem.key for problem in problems if problem.severity is Severity.CRITICAL}
    assert [key for key in sorted(keys) if not any(fnmatchcase(key, pattern) for pattern in patterns)] == []
    assert [pattern for pattern in patterns if not any(fnmatchcase(key, pattern) for key in keys)] == []
