"""The overall status of the cluster: its most urgent problem and what to do about it.

The "headline" is the most urgent problem, which gives the overall status its title.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from nasclustergui.cluster.administrators.health import node_list_problems
from nasclustergui.cluster.alerts.grouping import AlertGroup, group_problems
from nasclustergui.cluster.credentials.health import credential_problems, locked_out_advice
from nasclustergui.cluster.discovery.findings import (
    EDIT_PROFILE_ACTION,
    FINISH_ETCD_ACTION,
    discovery_problems,
    dismissed_summary,
    unscanned_nodes,
)
from nasclustergui.cluster.disks.alerts import unread_disk_problems
from nasclustergui.cluster.lost_drains import lost_drain_problems
from nasclustergui.cluster.membership.leave.spare import spare_node_suggestion
from nasclustergui.cluster.object_status import derive_object_statuses
from nasclustergui.cluster.power.health import power_problems
from nasclustergui.cluster.probes.health import probe_problems, with_outage_urgency
from nasclustergui.cluster.probes.texts import probes_summary
from nasclustergui.cluster.rebuild.health import with_rebuild_problems
from nasclustergui.cluster.redirected_ports import redirected_port_problems
from nasclustergui.cluster.smb_balancers import smb_balancer_problems
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Action, Event, Problem, Severity, TimelineEventKind, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.units import short_time
from nasclustergui.machines import health as nodes_health
from nasclustergui.registry import configured_subsystems, subsystems
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.subsystem import SHARE

MAINTENANCE_KEY_PREFIX = "maintenance/"


@dataclass(frozen=True)
class HealthVerdict:
    """The overall status, as shown on the first card of the Overview.

    Attributes:
        most_urgent_problem: The most urgent problem.
        other_problems: The most severe problem of each other alert, most severe first.
        related_problems: The other problems that have the same cause as `most_urgent_problem`.
        alerts: All problems, grouped by cause.
        object_statuses: What the problems mean for each object.
    """

    severity: Severity
    label: str
    title: str
    text: str = ""
    most_urgent_problem: Problem | None = None
    other_problems: tuple[Problem, ...] = ()
    related_problems: tuple[Problem, ...] = ()
    alerts: tuple[AlertGroup, ...] = ()
    object_statuses: ObjectStatuses = NO_FAULTS

    @property
    def display_state(self) -> str:
        """The display state, which selects icon and colour. It is never "ok" while anything is unknown or silenced."""
        if self.most_urgent_problem is not None and (
            self.most_urgent_problem.silence_reason or self.most_urgent_problem.due_to_maintenance
        ):
            return problem_display_state(self.most_urgent_problem)
        return (Severity.OK if self.severity is Severity.INFO else self.severity).name.lower()

    @property
    def alert_count(self) -> int:
        """The number of alerts that need attention, as shown everywhere in the window."""
        return sum(alert.needs_attention for alert in self.alerts)


def find_problems(state: ClusterState) -> tuple[Problem, ...]:
    """Return all node and subsystem problems, most severe first. Ties keep the order of the subsystems."""
    problems = list(nodes_health.problems(state.nodes, state.unreachable_but_serving_nodes))
    for subsystem, subsystem_state in state.subsystem_states:
        problems.extend(_mark_stale(subsystem.problems(subsystem_state, state.offline_nodes), subsystem.id, state))
    problems = nodes_health.without_covered_disks(problems, state.nodes)
    if (shares := state.state_of(SHARE)) and any(
        problem.key.endswith(("/size/full", "/size/volume-full")) for problem in problems
    ):
        from nasclustergui.cluster.full_shares import with_full_shares

        problems = with_full_shares(problems, shares.shares)
    if shares and shares.failover_volumes:
        from nasclustergui.cluster.failover_volumes import with_volume_problems

        problems = with_volume_problems(problems, state)
    if state.profile.ceph.nodes:
        from nasclustergui.cluster.failover_volumes import without_backups_of_empty_volumes

        problems = without_backups_of_empty_volumes(problems, state)
    if shares and shares.home_folders:
        from nasclustergui.cluster.full_shares import without_home_quotas

        problems = without_home_quotas(problems, shares.shares)
    if state.machine_details:
        from nasclustergui.cluster.nodes.machine.health import machine_problems

        problems.extend(machine_problems(state))
    problems.extend(unread_disk_problems(state))
    if state.discovery.data_disks:
        from nasclustergui.cluster.storage.replace_disk.health import with_disk_problems

        problems = with_disk_problems(problems, state)
    problems.extend(discovery_problems(state))
    problems.extend(power_problems(state))
    problems.extend(credential_problems(state))
    problems.extend(node_list_problems(state))
    problems.extend(redirected_port_problems(state))
    problems.extend(lost_drain_problems(state))
    problems.extend(smb_balancer_problems(state))
    names = {"nodes": _("Nodes")} | {subsystem.id: subsystem.name for subsystem in subsystems()}
    problems.extend(
        _with_connection_offer(_unreadable_problem(name, names[name], error, state.read_at.get(name)), error, state)
        for name, error in state.read_errors.items()
    )
    problems.extend(probe_problems(state.probes, problems))
    problems = with_rebuild_problems(problems, state)
    # suggest removing a node only if there are no problems
    if all(problem.severity <= Severity.INFO for problem in problems):
        problems.extend(spare_node_suggestion(state))
    adjusted = [
        _apply_silences(_adjust_for_offline_node(problem, state), state)
        for problem in _without_secondary_problems(problems)
    ]
    offline = [node.name for node in state.nodes.nodes if not node.online]
    return _most_urgent_first(with_outage_urgency(_most_urgent_first(adjusted), state.probes, offline))


def _most_urgent_first(problems: Iterable[Problem]) -> tuple[Problem, ...]:
    return tuple(sorted(problems, key=lambda problem: (-problem.severity, -problem.urgency)))


def _mark_stale(problems: tuple[Problem, ...], name: str, state: ClusterState) -> tuple[Problem, ...]:
    """Add the read time to problems from a stale reading, because they may be resolved or worse by now."""
    if name not in state.read_errors:
        return problems
    read_time = _("Last read at {time}.").format(time=short_time(state.read_at.get(name)))
    return tuple(replace(problem, text=join_sentences(problem.text, read_time)) for problem in problems)


def _adjust_for_offline_node(problem: Problem, state: ClusterState) -> Problem:
    """Adjust the problem of an unreachable node to what it hosts.

    It is only a warning if users are known to lose nothing without the node (`has_no_workload`).
    """
    if not problem.unreachable_node:
        return problem
    node = state.nodes.node(problem.unreachable_node)
    if node is not None and node.connection_state is LinkState.LOST:
        problem = replace(problem, text=join_sentences(state.outage_description(node), problem.text))
        if node.is_unresponsive and (
            node.name not in state.offline_nodes or node.name in state.unreachable_but_serving_nodes
        ):
            title = _("The SSH server on {node} is not responding").format(node=node.name)
            problem = replace(problem, title=title, urgency=Urgency.CAUSES_OTHER_PROBLEMS)
    if node is not None and all(other.connection_state is LinkState.LOGIN_REFUSED for other in state.nodes.nodes):
        # This is why nothing can be read. An untrusted host key ranks above a failed login.
        urgency = Urgency.CLUSTER_BLOCKED if node.host_key_untrusted else Urgency.NODE_BLOCKED
        advice = problem.advice if node.host_key_untrusted else (*problem.advice, locked_out_advice())
        return replace(problem, severity=Severity.CRITICAL, urgency=urgency, advice=advice)
    if problem.severity > Severity.WARN and state.has_no_workload(problem.unreachable_node):
        return replace(problem, severity=Severity.WARN)
    return problem


def _apply_silences(problem: Problem, state: ClusterState) -> Problem:
    """Downgrade a silenced problem, so that it is listed but neither counted nor used as the headline."""
    for subsystem, subsystem_state in state.subsystem_states:
        if reason := subsystem.silence_reason(subsystem_state, problem):
            return replace(
                problem, severity=Severity.INFO, text=join_sentences(reason, problem.text), silence_reason=reason
            )
    return problem


def _with_connection_offer(problem: Problem, error: NasError, state: ClusterState) -> Problem:
    """If etcd has never been read because the profile lacks TLS files, say that instead of suggesting a fault."""
    etcd = state.profile.etcd
    lacks_files = not (etcd.ca and etcd.cert) and any(url.startswith("https://") for url in etcd.endpoints)
    if not lacks_files or problem.since or not problem.subject == error.settings_section == "etcd":
        return problem
    return replace(
        problem,
        title=_("The connection to etcd is not finished"),
        text=join_sentences(_("This workstation still needs certificates to read the status of etcd."), str(error)),
        advice=(_("Have a client certificate with its key ready, or the key of the cluster's CA."),),
        action=Action(FINISH_ETCD_ACTION, subject="", label=_("Finish connection…")),
    )


def _unreadable_problem(subsystem_id: str, service: str, error: NasError, read_at: float | None) -> Problem:
    """Return the problem for an unreadable subsystem. It is critical, because it may hide a critical problem."""
    staleness_note = (
        _("The values shown are from {time}.").format(time=short_time(read_at))
        if read_at
        else _("No data has been read yet.")
    )
    title = _("{service} status is unavailable").format(service=service)
    text = join_sentences(str(error), staleness_note)
    advice = (error.hint,) if error.hint else ()
    if error.settings_section:
        action = Action(EDIT_PROFILE_ACTION, subject=error.settings_section, label=_("Cluster settings…"))
    else:
        action = Action(f"{subsystem_id}.read", subject="", label=_("Refresh"))
    # ranks above the problems from its own stale reading, and below a hung node or an unreachable cluster
    urgency = Urgency.STATUS_STALE if read_at else Urgency.NORMAL
    return Problem(
        key=f"{subsystem_id}/read",
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=advice,
        action=action,
        subject=subsystem_id,
        since=read_at,
        urgency=urgency,
    )


def _without_secondary_problems(problems: list[Problem]) -> list[Problem]:
    """Drop problems that an offline node already explains, such as its disconnected peer or missing registration."""
    offline = {
        problem.unreachable_node
        for problem in problems
        if problem.unreachable_node and problem.severity >= Severity.CRITICAL
    }
    return [
        problem for problem in problems if not problem.hidden_by_outage_of or problem.hidden_by_outage_of not in offline
    ]


class FirstSeenTracker:
    """Remembers when each problem was first seen."""

    def __init__(self, known: Mapping[str, float] = {}) -> None:
        self._first_seen = dict(known)

    def record_first_seen(self, problems: tuple[Problem, ...], now: float | None = None) -> tuple[Problem, ...]:
        """Return the problems with `since` filled in, and forget those that are resolved."""
        at = wall_time() if now is None else now
        self._first_seen = {problem.key: self._first_seen.get(problem.key, problem.since or at) for problem in problems}
        return tuple(replace(problem, since=self._first_seen[problem.key]) for problem in problems)


def compute_verdict(state: ClusterState, problems: tuple[Problem, ...]) -> HealthVerdict:
    """Return the verdict for the sorted result of `find_problems`."""
    alerts = group_problems(problems, state)
    has_fault = any(problem.severity > Severity.INFO or problem.silence_reason for problem in problems)
    if not state.read_at and not problems:
        return HealthVerdict(Severity.UNKNOWN, _("Unknown"), _("Reading cluster status…"))
    if not has_fault and (waiting := _waiting_for(state)):
        title = _("Waiting for {nodes}").format(nodes=waiting)
        return HealthVerdict(Severity.UNKNOWN, _("Unknown"), title, online_summary(state), alerts=alerts)
    unscanned = unscanned_nodes(state)
    if unscanned and all(problem.severity <= Severity.INFO for problem in problems):
        title = _("Discovering services on {nodes}").format(nodes=summarize_names(unscanned))
        return HealthVerdict(Severity.UNKNOWN, _("Unknown"), title, online_summary(state), alerts=alerts)
    is_probing = state.probes.available and not state.probes.is_complete
    if is_probing and all(problem.severity <= Severity.INFO for problem in problems):
        title = _("Probing the endpoints")
        return HealthVerdict(Severity.UNKNOWN, _("Unknown"), title, online_summary(state), alerts=alerts)
    if not problems:
        summaries = filter(
            None,
            (
                probes_summary(state.probes),
                *(subsystem.health_summary(subsystem_state) for subsystem, subsystem_state in state.subsystem_states),
                dismissed_summary(state),
            ),
        )
        return HealthVerdict(Severity.OK, _("Healthy"), online_summary(state), " · ".join(summaries))
    # a silenced fault says more about the cluster than a piece of information does
    worst = max(problems, key=lambda problem: (problem.severity, bool(problem.silence_reason)))
    worst_alert = next(alert for alert in alerts if worst in alert.problems)
    evidence = "" if has_fault or worst.due_to_maintenance else probes_summary(state.probes)
    return HealthVerdict(
        severity=worst.severity,
        label=_cluster_label(worst),
        title=worst.title,
        text=join_sentences(worst.text, evidence) if evidence else worst.text,
        most_urgent_problem=worst,
        other_problems=tuple(alert.worst_problem for alert in alerts if alert is not worst_alert),
        related_problems=tuple(problem for problem in worst_alert.problems if problem is not worst),
        alerts=alerts,
        object_statuses=derive_object_statuses(state, problems),
    )


def _waiting_for(state: ClusterState) -> str:
    """Name what has not been read yet. The cluster is not healthy until everything has been read once."""
    offline = ", ".join(node.name for node in state.nodes.nodes if not node.online)
    known = (subsystem for subsystem in configured_subsystems(state.profile) if subsystem.has_state)
    return offline or next(
        filter(None, (subsystem.awaited_data_text(state.state_of(subsystem)) for subsystem in known)), ""
    )


def severity_label(severity: Severity) -> str:
    return {
        Severity.CRITICAL: _("Critical"),
        Severity.WARN: _("Warning"),
        Severity.UNKNOWN: _("Unknown"),
        Severity.BUSY: _("In progress"),
        Severity.INFO: _("Information"),
        Severity.OK: _("Healthy"),
    }[severity]


def _cluster_label(worst: Problem) -> str:
    is_only_information = worst.severity is Severity.INFO and not worst.silence_reason and not worst.due_to_maintenance
    return _("Healthy") if is_only_information else problem_label(worst)


def problem_label(problem: Problem) -> str:
    if problem.due_to_maintenance:
        return _("In maintenance")
    return _("Silenced") if problem.silence_reason else severity_label(problem.severity)


def problem_display_state(problem: Problem) -> str:
    """Return the name of the problem's display state. It is never green."""
    if problem.due_to_maintenance:
        return "maint"  # maintenance
    # a silenced problem looks like something that is stopped
    return "stopped" if problem.silence_reason else max(problem.severity, Severity.INFO).name.lower()


def online_summary(state: ClusterState) -> str:
    nodes = state.nodes.nodes
    text = ngettext("{online}/{total} node online", "{online}/{total} nodes online", len(nodes))
    return text.format(online=sum(node.online for node in nodes), total=len(nodes))


# A standalone number, as in "15 files" or "93 %" but not "node3". A changed count is not a new headline.
STANDALONE_NUMBER = re.compile(r"(?<![\w.:/-])\d[\d.,\u00a0\u202f]*(?![\w:/-])")


class HeadlineTracker:
    """Reports each headline once for as long as its problem lasts."""

    def __init__(self) -> None:
        self._reported: set[tuple[str, Severity, str]] = set()

    def update(self, verdict: HealthVerdict, at: float) -> tuple[Event, ...]:
        """Return an event for a new headline or for the end of the last problem, or () if nothing changed."""
        grouped = (problem for alert in verdict.alerts for problem in alert.problems)
        problems = (verdict.most_urgent_problem, *verdict.other_problems, *grouped)
        active_keys = {problem.key for problem in problems if problem is not None and not problem.silence_reason}
        before = self._reported
        self._reported = {headline for headline in self._reported if headline[0] in active_keys}
        if verdict.most_urgent_problem is not None and verdict.severity > Severity.INFO:
            return self._report(verdict.most_urgent_problem, at)
        resolved = verdict.most_urgent_problem is None or not verdict.most_urgent_problem.silence_reason
        had_fault = any(not key.startswith(MAINTENANCE_KEY_PREFIX) for key, _severity, _title in before)
        if had_fault and not self._reported and resolved and verdict.severity <= Severity.INFO:
            return (
                Event(at, Severity.OK, _("All problems resolved"), verdict.title, kind=TimelineEventKind.ALL_RESOLVED),
            )
        return ()

    def _report(self, problem: Problem, at: float) -> tuple[Event, ...]:
        if problem.due_to_maintenance:  # one event for the whole maintenance, not one for each step
            problem = replace(problem, title=_("{node} is in maintenance").format(node=problem.subject), text="")
        headline = (problem.key, problem.severity, STANDALONE_NUMBER.sub("#", problem.title))
        if headline in self._reported:
            return ()
        self._reported.add(headline)
        return (
            Event(at=at, severity=problem.severity, title=problem.title, text=problem.text, subject=problem.subject),
        )
