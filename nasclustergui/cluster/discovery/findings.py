"""How unchecked services affect the verdict and the reboot check. No I/O.

A gap is a service on a node, or a member of a service, that the application does not check. GO is the reboot check's
answer that a node can be rebooted.
"""

import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.units import format_day_and_time
from nasclustergui.machines.daemons.coverage import CoverageGap, CoverageGapKind
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.session.discovery import Dismissal
from nasclustergui.session.state import ClusterState

REVIEW_ACTION = "discovery.review"
FINISH_ETCD_ACTION = "discovery.finish-etcd"
EDIT_PROFILE_ACTION = "profile.edit"  # Its subject is a section of the cluster settings.
MAX_SCAN_AGE = 90.0  # seconds after which a scan is too old to rely on


def undismissed_gaps(state: ClusterState) -> list[CoverageGap]:
    """Return the gaps that have not been dismissed, starting with those that prevent a GO."""
    gaps = (gap for gap in state.coverage_gaps if gap.key not in state.discovery.dismissals)
    return sorted(gaps, key=lambda gap: not gap.blocks_reboot_of)


def unscanned_nodes(state: ClusterState) -> list[str]:
    """Return the online nodes whose scan is missing or outdated."""
    discovery = state.discovery
    if not discovery.available:
        return []
    outdated = wall_time() - discovery.read_at > MAX_SCAN_AGE
    return [node.name for node in state.nodes.nodes if node.online and (outdated or node.name not in discovery.scans)]


def discovery_problems(state: ClusterState) -> Iterator[Problem]:
    """Yield one problem per service and cause, however many nodes are affected."""
    for node, error in _scan_errors(state).items():
        yield Problem(
            key=f"discovery/scan/{node}",
            severity=Severity.UNKNOWN,
            title=_scan_failed_title(node),
            text=error,
            action=Action("discovery.read", subject="", label=_("Refresh")),
            subject=node,
            hidden_by_outage_of=node,
        )
    for gaps in group_gaps(undismissed_gaps(state)):
        first = gaps[0]
        yield Problem(
            key=f"discovery/{first.key}",
            severity=Severity.UNKNOWN if first.blocks_reboot_of else Severity.INFO,
            title=gap_title(gaps),
            text=_explanation(first, state),
            advice=tuple(
                filter(
                    None,
                    (
                        first.advice,
                        _("Alternatively, dismiss it with a reason, in the window or with “nasclustergui discovery”."),
                    ),
                )
            ),
            action=Action(
                REVIEW_ACTION, subject="", label=_("Add or dismiss…") if first.profile_can_fix else _("Dismiss…")
            ),
            subject=first.node_name if len(gaps) == 1 else first.service.name,
        )


def discovery_effects(state: ClusterState, nodes: Collection[str]) -> Iterator[FailureEffect]:
    """Yield the unknown effects of rebooting these nodes. A dismissed gap is listed as harmless."""
    for node in unscanned_nodes(state):
        if node in nodes:
            title = _("{node} has not been scanned for services yet").format(node=node)
            yield FailureEffect(Harm.UNKNOWN, title, temporary=True)
    for node, error in _scan_errors(state).items():
        if node in nodes:
            yield FailureEffect(Harm.UNKNOWN, _scan_failed_title(node), error)
    for gap in state.coverage_gaps:
        if gap.blocks_reboot_of.isdisjoint(nodes):
            continue
        if dismissal := state.discovery.dismissals.get(gap.key):
            yield FailureEffect(Harm.NONE, gap_title([gap]), dismissal_text(dismissal))
        else:
            advice = join_sentences(gap.advice, _how_to_dismiss(gap.key))
            yield FailureEffect(Harm.UNKNOWN, gap_title([gap]), _explanation(gap, state), advice)


def dismissed_summary(state: ClusterState) -> str:
    """Return a note on the dismissed services that "Healthy" does not cover, or ""."""
    names = [
        gap.service.name
        for gap in state.coverage_gaps
        if gap.blocks_reboot_of and gap.key in state.discovery.dismissals
    ]
    return _("dismissed: {services}").format(services=summarize_names(names)) if names else ""


def group_gaps(gaps: Iterable[CoverageGap]) -> list[list[CoverageGap]]:
    """Group the gaps that differ only in their node."""
    groups: dict[tuple[str, str, str], list[CoverageGap]] = {}
    for gap in gaps:
        groups.setdefault((gap.key_prefix, gap.reason, gap.advice), []).append(gap)
    return list(groups.values())


def gap_title(gaps: Sequence[CoverageGap]) -> str:
    """Return the title for gaps of one group."""
    if gaps[0].kind is CoverageGapKind.UNCHECKED_SERVICE:
        title = _("{service} is running on {nodes} but is not checked")
    else:
        title = ngettext(
            "{service} has a member that is not in the profile: {nodes}",
            "{service} has members that are not in the profile: {nodes}",
            len(gaps),
        )
    return title.format(service=gaps[0].service.name, nodes=summarize_names(gap.node_name for gap in gaps))


def dismissal_text(dismissal: Dismissal) -> str:
    text = _("Dismissed by {who} ({time}): {reason}")
    return text.format(who=dismissal.by, time=format_day_and_time(dismissal.at), reason=dismissal.reason)


def gap_data(gap: CoverageGap, dismissal: Dismissal | None) -> dict[str, Any]:
    """Return the gap as JSON data. The field names are stable."""
    return {
        "key": gap.key,
        "kind": gap.kind.value,
        "service": gap.service.id,
        "node": gap.node_name,
        "title": gap_title([gap]),
        "text": gap.reason,
        "todo": gap.advice,
        "blocks": sorted(gap.blocks_reboot_of),
        "dismissed": dismissal and {"by": dismissal.by, "at": dismissal.at, "reason": dismissal.reason},
    }


def scan_data(scan: NodeDaemons | None) -> dict[str, Any]:
    """Return the scan as JSON data, with nulls if the node was not scanned."""
    if scan is None or scan.error:
        return {"daemons": None, "ports": None}
    daemons = [
        {
            "service": daemon.service_id,
            "process": daemon.process_name,
            "unit": daemon.unit or None,
            "container": daemon.in_container,
        }
        for daemon in scan.daemons
    ]
    return {"daemons": daemons, "ports": list(scan.listening_ports)}


def _scan_errors(state: ClusterState) -> dict[str, str]:
    online = {node.name for node in state.nodes.nodes if node.online}
    return {node: scan.error for node, scan in state.discovery.scans.items() if scan.error and node in online}


def _scan_failed_title(node: str) -> str:
    return _("Cannot list the services on {node}").format(node=node)


def _explanation(gap: CoverageGap, state: ClusterState) -> str:
    if state.discovery.dismissals_error:
        return join_sentences(gap.reason, _("Cannot determine whether this warning has been dismissed."))
    return gap.reason


def _how_to_dismiss(key: str) -> str:
    command = f"nasclustergui discovery --dismiss {shlex.quote(key)} --reason TEXT"
    return _("To accept this, dismiss it: {command}").format(command=command)
