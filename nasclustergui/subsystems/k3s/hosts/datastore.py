"""Report a datastore whose files are gone, or that K3s has replaced with an empty one. The API shows neither."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_day_and_time
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.k3s.control_plane import control_plane
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.model import K3sState

RESET_WARNING_SECONDS = 7 * 86400.0


def datastore_problems(state: K3sState) -> Iterator[Problem]:
    for name in state.servers_without_datastore:
        effect = missing_datastore_effect(name)
        yield Problem(
            key=f"k3s/datastore/{name}",
            severity=Severity.CRITICAL,
            title=effect.title,
            text=effect.text,
            advice=(effect.advice,),
            action=Action("terminal.open", name, _("Open terminal")),
            subject=name,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            hidden_by_outage_of=name,
        )
    yield from _reset_problems(state)


def _reset_problems(state: K3sState) -> Iterator[Problem]:
    """A single node with earlier pods proves nothing, since it may have come from another cluster."""
    created_at = state.datastore_created_at
    if not created_at or not state.first_pod_times or max(state.first_pod_times) >= created_at:
        return
    if state.read_at - created_at > RESET_WARNING_SECONDS:
        return
    text = _("It dates from {time}, but the nodes ran pods before that. Earlier workloads and secrets may be gone.")
    yield Problem(
        key=f"k3s/datastore-reset/{created_at:.0f}",
        severity=Severity.WARN,
        title=_("K3s has started over with an empty datastore"),
        text=text.format(time=format_day_and_time(created_at)),
        advice=(_("Restore a snapshot from before that time. If the reset was intended, silence this alert."),),
        action=Action("k3s.tab", "workloads", _("Show workloads")),
        subject="K3s",
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
    )


def check_datastores(state: K3sState, connections: Nodes, nodes: frozenset[str], job: Job) -> Iterator[FailureEffect]:
    """Before a server reboots, read all servers again, since the others must keep the data meanwhile."""
    servers = control_plane(state).members
    if servers.isdisjoint(nodes):
        return
    survey = survey_hosts(connections, job, servers.intersection(connections.online_names()))
    lacks_datastore = dict.fromkeys(state.servers_without_datastore, True)
    lacks_datastore |= {host.profile_node: host.lacks_datastore for host in survey.hosts}
    yield from (missing_datastore_effect(name) for name in sorted(lacks_datastore) if lacks_datastore[name])


def missing_datastore_effect(node: str) -> FailureEffect:
    return FailureEffect(
        Harm.DATA_LOSS,
        _("The K3s datastore on {node} is missing").format(node=node),
        _("K3s still runs, but its database in server/db is gone. After a restart, it may start an empty cluster."),
        _("Do not restart K3s. Put the folder back, or export your objects with kubectl while the API still responds."),
    )
