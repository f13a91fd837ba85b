"""The two answers that hold for the whole cluster: whether people can work, and how many copies of the data are left.

Prometheus records each possible answer whose condition holds, with its text as a label and its precedence as the value.
An alert's annotations quote the one with the lowest value.
"""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.builtin.failover import MOUNTED_QUERY
from nasclustergui.subsystems.monitoring.alerts.causes import IN_DOUBT, NODE_AWAY, NODE_DOWN, RecordingRule
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL

_WORK = "nascluster:work_answer"
_COPIES = "nascluster:copies_answer"
_PROBE = "nascluster:probe_success"
_SHARE_PROBE = "nascluster:share_probe_success"
_FAILED_SHARES = "nascluster:share_failed"
_UNPROVEN_SHARES = "nascluster:share_unproven"
_NAMED_SHARES = "nascluster:share_named"
_BRICK_UP = "nascluster:brick_up"
_BRICK_COPIES = "nascluster:brick_copies"
_MAX_NAMED_SHARES = 10
_MAX_REPORT_AGE = 120
_MAJORITY = 0.6  # As in the rule probe-failed


def _quote_label(answer: str, label: str) -> str:
    return f'{{{{ range query "bottomk(1, {answer})" }}}}{{{{ .Labels.{label} }}}}{{{{ end }}}}'


OUTCOME_TEMPLATE = _quote_label(_WORK, "brief")
COPIES_TEMPLATE = _quote_label(_COPIES, "text")
WORK_TEMPLATE = (
    f'{_quote_label(_WORK, "text")}{{{{ with query "{_NAMED_SHARES}" }}}}'
    '{{ range $index, $share := sortByLabel "share" . }}'
    f"{{{{ if lt $index {_MAX_NAMED_SHARES} }}}}{{{{ if $index }}}},{{{{ end }}}} {{{{ .Labels.share }}}}{{{{ end }}}}"
    f"{{{{ end }}}}{{{{ if gt (len .) {_MAX_NAMED_SHARES} }}}} …{{{{ else }}}}.{{{{ end }}}}{{{{ end }}}}"
)


def answer_rules() -> Iterator[RecordingRule]:
    yield from _share_rules()
    yield from _ranked(
        _WORK,
        (_FAILED_SHARES, {"text": _("Some shares do not work:"), "brief": _("some shares do not work")}),
        (_UNPROVEN_SHARES, {"text": _("It is not known whether these shares work:")}),
        (_SHARE_PROBE, {"text": _("All shares work."), "brief": _("files remain available")}),
        ("vector(1)", {"text": _("It is not known whether clients are served.")}),
    )
    yield from _copy_rules()


def _ranked(name: str, *answers: tuple[str, dict[str, str]]) -> Iterator[RecordingRule]:
    for rank, (condition, labels) in enumerate(answers):
        yield RecordingRule(name, f"{rank} + 0 * count({condition})", tuple(labels.items()))


def _share_rules() -> Iterator[RecordingRule]:
    """Judge each share by its probes. See resources/probes/collector.py.

    A share has failed if one of its addresses does, or one kind of probe on all its nodes. It works if all its probes
    succeed, and these include an address and the access to its directory. Any other kind needs a result on only one
    node, since a node that CTDB has banned cannot read the share's settings, and only one holds a failover volume.
    A holder's last result may outlive its mount, so it counts only while all failover volumes are mounted.
    """
    report_time = f"max by ({NODE_LABEL}) (nascluster_probe_report_seconds)"
    is_current = f"max by ({NODE_LABEL}) (node_time_seconds) - {report_time} < {_MAX_REPORT_AGE}"
    is_present = f"unless on ({NODE_LABEL}) {NODE_AWAY}"
    uses = f"max by (probe, share, site, kind) (nascluster_probe_share {is_present})"
    yield RecordingRule(
        _PROBE, f"avg by (probe) (nascluster_probe_success and on ({NODE_LABEL}) ({is_current}) {is_present})"
    )
    yield RecordingRule(_SHARE_PROBE, f"{uses} * on (probe) group_left () {_PROBE}")
    addresses = f'{_SHARE_PROBE}{{site="network"}}'
    on_best_node = f'max by (share, site, kind) ({_SHARE_PROBE}{{site="node"}})'
    yield RecordingRule(
        _FAILED_SHARES, f"min by (share) ({addresses} or {on_best_node}) < {_MAJORITY} unless on () {IN_DOUBT}"
    )
    essential = f'{uses} and on (probe) nascluster_probe_share{{kind="shares.access"}}'
    essential += f' or {uses} and on (probe) nascluster_probe_share{{site="network"}}'
    unanswered = f"(({essential}) unless on (probe) {_PROBE}) or ({uses} unless on (share, kind) {_SHARE_PROBE})"
    accessed = (
        f'{_SHARE_PROBE}{{kind="shares.access"}} or '
        f'({_SHARE_PROBE}{{kind="shares.holder_access"}} unless on () (({MOUNTED_QUERY}) < 1))'
    )
    proven = (
        f"min by (share) ({_SHARE_PROBE}) >= {_MAJORITY} and on (share) {addresses} "
        f"and on (share) ({accessed}) unless on (share) ({unanswered})"
    )
    yield RecordingRule(_UNPROVEN_SHARES, f"max by (share) (nascluster_probe_share) unless ({proven})")
    yield RecordingRule(_NAMED_SHARES, f"{_FAILED_SHARES} or ({_UNPROVEN_SHARES} unless on () {_FAILED_SHARES})")


def _copy_rules() -> Iterator[RecordingRule]:
    """Count the copies on the bricks that run. The bricks of a node that is down are carried over from before."""
    brick = f"max by ({NODE_LABEL}, volume, set, brick)"
    is_down = f"and on ({NODE_LABEL}) {NODE_DOWN}"
    yield RecordingRule(_BRICK_UP, f"{brick} (gluster_brick_up) or (0 * {_BRICK_UP} {is_down})")
    yield RecordingRule(_BRICK_COPIES, f"{brick} (nascluster_brick_copies) or ({_BRICK_COPIES} {is_down})")
    left = f"sum by (volume, set) ({_BRICK_COPIES} * {_BRICK_UP})"
    total = f"sum by (volume, set) ({_BRICK_COPIES})"
    unknown = {"text": _("It is not known whether data is at risk.")}
    is_degraded = f'{_BRICK_UP} == 0 or nascluster_ceph_check{{code=~"PG_DEGRADED|OSD_DOWN"}}'
    yield from _ranked(
        _COPIES,
        (IN_DOUBT, unknown),
        (f"{left} == 0", {"text": _("Some files have no current copy online.")}),
        (f"{left} == 1 and {total} > 1", {"text": _("Only one copy is left.")}),
        (f"{left} == 2 and {total} == 3", {"text": _("Two of three copies are left.")}),
        (is_degraded, {"text": _("Some data has less redundancy than it should.")}),
        (NODE_DOWN, {"text": _("It is not known how many copies are left.")}),
        ("min_over_time(gluster_volume_heal_count[1m]) > 0", {"text": _("Some copies are not up to date.")}),
        ("vector(1)", {"text": _("No copy of the data is known to be missing.")}),
    )
