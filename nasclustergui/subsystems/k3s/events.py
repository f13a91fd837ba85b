"""Timeline events, and the settings to compare between two points in time. Faults are reported by `health`."""

from collections.abc import Callable, Iterator, Mapping
from functools import partial

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.k3s.diagnosis import diagnose_exit, diagnose_node
from nasclustergui.subsystems.k3s.model import K3sState, Kind

MAX_REPORTED_RESTARTS = 3  # Of one container. Beyond that it is in a crash loop, which is a problem.


def events(before: K3sState, state: K3sState) -> tuple[Event, ...]:
    return (*_node_events(before, state), *_workload_events(before, state), *_restart_events(before, state))


def settings(state: K3sState) -> Mapping[str, str]:
    values = {f"{node.ref.kind_and_name}: unschedulable": str(node.cordoned).lower() for node in state.nodes}
    for workload in state.top_level_workloads:
        values[f"{workload.ref.kind_and_name}: image"] = ", ".join(workload.images)
        if workload.kind in (Kind.DEPLOYMENT, Kind.STATEFUL_SET):
            values[f"{workload.ref.kind_and_name}: replicas"] = str(workload.desired_count)
    return values


def _event_about(state: K3sState, subject: str) -> Callable[..., Event]:
    return partial(Event, at=state.read_at, severity=Severity.INFO, subject=subject)


def _node_events(before: K3sState, state: K3sState) -> Iterator[Event]:
    for key, node in {**before.nodes_by_name, **state.nodes_by_name}.items():
        name = node.display_name
        event = _event_about(state, name)
        diagnosis = diagnose_node(node)
        if key not in before.nodes_by_name:
            yield event(title=_("{node} joined the K3s cluster").format(node=name))
        elif key not in state.nodes_by_name:
            yield event(title=_("{node} left the K3s cluster").format(node=name))
        elif diagnosis.code != diagnose_node(before.nodes_by_name[key]).code:
            title = _("Kubernetes node {node}: {status}").format(node=name, status=diagnosis.status_label)
            yield event(title=title, severity=min(diagnosis.severity, Severity.WARN), text=diagnosis.explanation)


def _workload_events(before: K3sState, state: K3sState) -> Iterator[Event]:
    if before.workloads == state.workloads:
        return
    earlier = {workload.ref: workload for workload in before.workloads if workload.owner is None}
    current = {workload.ref: workload for workload in state.workloads if workload.owner is None}
    for ref, workload in (earlier | current).items():
        event = _event_about(state, ref.full_name)
        previous = earlier.get(ref, workload)
        if ref not in earlier:
            yield event(title=_("{workload} was created").format(workload=ref.kind_and_name))
        elif ref not in current:
            yield event(title=_("{workload} was deleted").format(workload=ref.kind_and_name))
        if previous.images != workload.images:
            text = f"{', '.join(previous.images)} → {', '.join(workload.images)}"
            yield event(title=_("The image of {workload} was changed").format(workload=ref.kind_and_name), text=text)
        if previous.desired_count != workload.desired_count and workload.kind != Kind.DAEMON_SET:
            title = _("{workload} was scaled from {before} to {after}")
            yield event(
                title=title.format(
                    workload=ref.kind_and_name, before=previous.desired_count, after=workload.desired_count
                )
            )


def _restart_events(before: K3sState, state: K3sState) -> Iterator[Event]:
    if before.pods == state.pods:
        return
    earlier = {pod.uid: pod for pod in before.pods}
    for pod in state.pods:
        previous = earlier.get(pod.uid, pod)
        if previous is pod:
            continue
        for old, new in zip(previous.containers, pod.containers, strict=False):
            if new.restarts > old.restarts and (old.ready or new.restarts <= MAX_REPORTED_RESTARTS):
                title = _("A container of pod {name} restarted").format(name=pod.ref.full_name)
                text = diagnose_exit(new, will_restart=True).explanation
                yield _event_about(state, pod.ref.full_name)(title=title, severity=Severity.WARN, text=text)
