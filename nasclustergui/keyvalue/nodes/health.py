"""Problems and events about heartbeats, drains and unfinished maintenance."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import short_time
from nasclustergui.keyvalue.nodes.model import DrainMarker, NodeRecords


def node_problems(records: NodeRecords) -> tuple[Problem, ...]:
    return (
        *_registration_problems(records),
        *_stray_heartbeat_problems(records),
        *_drain_problems(records),
        *_maintenance_problems(records),
    )


def _registration_problems(records: NodeRecords) -> Iterator[Problem]:
    store = records.store.label
    if records.error and records.has_leader:  # otherwise the missing leader explains it
        title = _("Node heartbeats cannot be read")
        if records.login_refused:
            title = _("{store} login failed, node heartbeats cannot be read").format(store=store)
        text = records.error
        advice = tuple(filter(None, (records.hint,)))
        refresh = Action(f"{records.store}.read", subject="", label=_("Refresh"))
        # same severity as a missing heartbeat
        yield Problem(
            key=f"{records.store}/registrations",
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=advice,
            action=refresh,
            subject=store,
        )
    text = _(
        "Its registration in {store} has expired: the node is down, cannot reach {store}, or its heartbeat service "
        "has stopped."
    ).format(store=store)
    if records.store is StoreKind.ETCD:
        check_advice = _("Check that {node} is up and can reach the etcd members.")
    else:
        check_advice = _("Check that {node} is up and that its Consul agent is running.")
    for name in records.unregistered_nodes:
        title = _("No heartbeat from node {node}")
        advice = (check_advice.format(node=name), _("Restart its heartbeat service."))
        action = Action("node.heartbeat", name, _("Heartbeat service…"))
        key = f"{records.store}/registration/{name}"
        yield Problem(
            key=key,
            severity=Severity.WARN,
            title=title.format(node=name),
            text=text,
            advice=advice,
            action=action,
            subject=name,
            hidden_by_outage_of=name,  # not shown separately while this node is unreachable
        )


def _stray_heartbeat_problems(records: NodeRecords) -> Iterator[Problem]:
    if nodes := records.nodes_on_old_store:
        title = _("Heartbeats still go to {store}: {nodes}")
        yield Problem(
            key=f"{records.store}/stray-heartbeats",
            severity=Severity.WARN,
            title=title.format(store=records.store.label, nodes=summarize_names(nodes)),
            text=_("The cluster has switched to the other store, in which these nodes are not registered."),
            advice=(
                _("Update the heartbeat service on each of them."),
                _("If your own software registers the nodes, point it at the new store too."),
            ),
            action=Action("node.heartbeat", nodes[0], _("Heartbeat service…")),
        )


def _drain_problems(records: NodeRecords) -> Iterator[Problem]:
    text = _("No new work is placed on the node. Its bricks remain and keep serving files. {note}")
    for name, drain in sorted(records.drains.items()):
        if name in records.pending_maintenance and (drain.created_at or 0.0) >= (
            records.pending_maintenance[name].created_at or 0.0
        ):
            continue  # the drain is part of the maintenance and ends with it
        title = _("Node {node} is being drained").format(node=name)
        undrain_advice = _("Undrain {node} when the work on it is finished.").format(node=name)
        advice = (undrain_advice, _("Or remove it from the cluster."))
        action = Action("node.undrain", name, _("Undrain…"))
        note = text.format(note=drain_note(drain))
        yield Problem(
            key=f"{records.store}/drain/{name}",
            severity=Severity.INFO,
            title=title,
            text=note,
            advice=advice,
            action=action,
            subject=name,
            since=drain.created_at,
        )


def _maintenance_problems(records: NodeRecords) -> Iterator[Problem]:
    """Report all pending maintenance as one problem, since the nodes are processed in sequence."""
    for name, first in sorted(records.pending_maintenance.items())[:1]:
        title = _("Maintenance is unfinished: {nodes}").format(
            nodes=summarize_names(sorted(records.pending_maintenance))
        )
        advice = _(
            "The maintenance continues automatically while its plan is running. "
            "Otherwise resume it, or end it from the node's menu."
        )
        action = Action("node.resume_maintenance", name, _("Resume…"))
        # No subject node: the silence that maintenance sets for a node would hide this problem.
        yield Problem(
            key=f"{records.store}/maintenance",
            severity=Severity.INFO,
            title=title,
            text=drain_note(first),
            advice=(advice,),
            action=action,
            since=first.created_at,
        )


def drain_note(drain: DrainMarker) -> str:
    """Describe who drained the node, when and why, for example "By anna@desk since 12:03: new disks." """
    user = drain.created_by or _("someone")
    text = _("By {who} since {time}") if drain.created_at else _("By {who}")
    note = text.format(who=user, time=short_time(drain.created_at))
    return f"{note}: {drain.reason.rstrip('.')}." if drain.reason else f"{note}."


def node_events(old: NodeRecords, new: NodeRecords, at: float) -> Iterator[Event]:
    """Yield the events between two readings."""
    if bool(old.expected_nodes) != bool(new.expected_nodes):
        return  # the cluster has switched stores
    store = new.store.label
    if not old.error and not new.error:
        for name in sorted(new.registered_nodes - old.registered_nodes):
            title = _("Node {node} registered in {store}").format(node=name, store=store)
            yield Event(at, Severity.OK, title, text="", subject=name)
        for name in sorted(old.registered_nodes - new.registered_nodes):
            title = _("Node {node} stopped sending heartbeats").format(node=name)
            text = _("Its registration in {store} has expired.").format(store=store)
            yield Event(at, Severity.WARN, title, text=text, subject=name)
    for name in sorted(new.drains.keys() - old.drains.keys()):
        title = _("Node {node} is being drained").format(node=name)
        yield Event(at, Severity.INFO, title, text=drain_note(new.drains[name]), subject=name)
    for name in sorted(old.drains.keys() - new.drains.keys()):
        yield Event(at, Severity.OK, _("Node {node} was undrained").format(node=name), text="", subject=name)
