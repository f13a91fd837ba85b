"""Scaling problems and events, including the hint that the cluster needs another node."""

import shlex
from collections.abc import Collection, Iterator, Mapping

from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.scaling.model import ScalingDecision, ScalingEngineStatus, ScalingState

# Another node is suggested when all nodes exceed this CPU percentage for this many seconds
BUSY_CPU_PERCENT = 80.0
SUSTAINED_SECONDS = 3600.0
SMOOTHING_SECONDS = 300.0  # Averaging period of a node's load, so that a short dip is ignored
FIRST_VERSION_WITH_API_NEGOTIATION = 5  # Earlier engine versions always use Docker API 1.41
DECISION_SEVERITY = {"observed": Severity.INFO, "wanted": Severity.BUSY, "done": Severity.OK, "failed": Severity.WARN}


class ClusterLoadTracker:
    """Tracks the smoothed CPU load of the nodes while the application is running."""

    def __init__(self) -> None:
        self._means: dict[str, float] = {}
        self._updated_at = 0.0
        self._busy_since = 0.0

    def update(self, cpu: Mapping[str, float], at: float) -> float:
        """Add the current CPU percentages by node. Return the Unix time since which all nodes have been busy, or 0."""
        if at - self._updated_at > SMOOTHING_SECONDS:
            self._means = {}
            self._busy_since = 0.0
        weight = min(1.0, (at - self._updated_at) / SMOOTHING_SECONDS)
        previous = {**cpu, **self._means}
        self._means = {name: previous[name] + weight * (current - previous[name]) for name, current in cpu.items()}
        self._updated_at = at
        busy = bool(self._means) and min(self._means.values()) >= BUSY_CPU_PERCENT
        self._busy_since = (self._busy_since or at) if busy else 0.0
        return self._busy_since


def problems(state: ScalingState, unreachable: Collection[str]) -> Iterator[Problem]:
    """Yield the scaling problems. Nodes in `unreachable` are already reported elsewhere."""
    yield from _store_problems(state)
    yield from _leader_problems(state)
    yield from _engine_problems(state, unreachable)
    yield from _policy_problems(state)
    yield from _capacity_problems(state)


def _store_problems(state: ScalingState) -> Iterator[Problem]:
    if state.store_error and (state.policies or any(engine.installed_version for engine in state.engines)):
        refresh = Action("scaling.read", subject="", label=_("Refresh"))
        yield Problem(
            key="scaling/read",
            severity=Severity.WARN,
            title=_("The scaling status is unknown"),
            text=state.store_error,
            action=refresh,
        )
    if stray := state.engines_on_old_store:
        title = _("The scaling engine still uses {store} on {nodes}")
        title = title.format(store=stray[0].store.label, nodes=", ".join(engine.node for engine in stray))
        text = _(
            "The scaling engine applies the old copy of the policies, and cannot be paused. "
            "Update the nodes' heartbeat services first."
        )
        action = Action("scaling.install", subject="", label=_("Reinstall…"))
        yield Problem("scaling/store", Severity.WARN, title, text, action=action)


def _leader_problems(state: ScalingState) -> Iterator[Problem]:
    if (
        state.enabled_policies
        and not state.leader
        and any(engine.running and engine.is_swarm_manager and engine.reported_at for engine in state.engines)
    ):
        title = _("The scaling engines have no leader at the moment")
        text = _("Another scaling engine takes over within 30 seconds.")
        yield Problem(
            key="scaling/leader",
            severity=Severity.BUSY,
            title=title,
            text=text,
            action=Action("scaling.read", subject="", label=_("Refresh")),
        )
    elif state.enabled_policies and not state.leader and not state.pause:
        text = _("Services keep their current number of replicas.")
        action = Action("scaling.install", subject="", label=_("Install scaling engine…"))
        yield Problem(
            "scaling/leader", Severity.WARN, _("No scaling engine is applying the policies"), text, action=action
        )


def _engine_problems(state: ScalingState, unreachable: Collection[str]) -> Iterator[Problem]:
    without_engine = [
        engine.node
        for engine in state.engines
        if engine.in_swarm and not engine.installed_version and not engine.missing_prerequisites
    ]
    if without_engine and any(engine.running for engine in state.engines):
        title = _("No scaling engine on {nodes}")
        text = _("The resource usage of tasks on these nodes is not measured.")
        action = Action("scaling.install", subject="", label=_("Install scaling engine…"))
        yield Problem(
            "scaling/lacking", Severity.INFO, title.format(nodes=", ".join(without_engine)), text, action=action
        )
    for engine in state.engines:
        if engine.installed_version and engine.has_docker_without_swarm:
            title = _("{node} has left the swarm but still has a scaling engine").format(node=engine.node)
            action = Action("scaling.remove", engine.node, _("Remove scaling engine…"))
            text = _("The scaling engine has nothing to measure there.")
            yield Problem(
                key=f"scaling/engine/{engine.node}",
                severity=Severity.INFO,
                title=title,
                text=text,
                action=action,
                subject=engine.node,
            )
        elif engine.installed_version and not engine.running and engine.node not in unreachable:
            title = _("The scaling engine on {node} is not running").format(node=engine.node)
            action = Action("scaling.install", engine.node, _("Reinstall…"))
            text = engine.error or _("The resource usage of tasks on this node is not measured.")
            yield Problem(
                key=f"scaling/engine/{engine.node}",
                severity=Severity.WARN,
                title=title,
                text=text,
                action=action,
                subject=engine.node,
            )
        elif engine.is_failing and engine.node not in unreachable:
            title = _("The scaling engine on {node} is running but not working").format(node=engine.node)
            action = Action("scaling.read", subject="", label=_("Refresh"))
            yield Problem(
                key=f"scaling/engine/{engine.node}",
                severity=Severity.WARN,
                title=title,
                text=engine.error,
                action=action,
                subject=engine.node,
            )
    outdated = [
        engine.node
        for engine in state.engines
        if engine.running and engine.is_swarm_manager and _may_drop_service_settings(engine)
    ]
    if outdated and any(not policy.observe_only for policy in state.enabled_policies):
        title = _("Update the scaling engine on {nodes}").format(nodes=", ".join(outdated))
        text = _(
            "With Docker newer than 20.10, the installed scaling engine may drop service settings, such as security "
            "options, when it scales."
        )
        action = Action("scaling.install", subject="", label=_("Reinstall…"))
        yield Problem("scaling/outdated", Severity.WARN, title, text, action=action)


def _policy_problems(state: ScalingState) -> Iterator[Problem]:
    for status in state.statuses:
        if status.has_error and state.policy(status.service):
            title = _("The scaling policy of {service} cannot be applied").format(service=status.service)
            yield _policy_problem(status.service, title, status.text)
    for policy in state.enabled_policies:
        last = next((decision for decision in state.decisions if decision.service == policy.service), None)
        if last is not None and last.state == "failed" and state.read_at - last.at < SUSTAINED_SECONDS:
            yield _policy_problem(
                policy.service, _("Service {service} could not be scaled").format(service=policy.service), last.error
            )
    if state.invalid_keys:
        title = _("Some scaling data in {store} cannot be parsed").format(store=state.store.label)
        text = ", ".join(state.invalid_keys)
        page = "config" if state.store is StoreKind.ETCD else "consul"
        action = Action("page", page, _("Show {store}").format(store=state.store.label))
        advice = tuple(
            _("Correct the policy, or delete it: {command}").format(
                command=shlex.join(("nasclustergui", "scaling", "delete", service))
            )
            for service in state.services_with_invalid_policy
        )
        yield Problem("scaling/wrong", Severity.WARN, title, text, advice=advice, action=action)


def _capacity_problems(state: ScalingState) -> Iterator[Problem]:
    if state.at_capacity_since and state.read_at - state.at_capacity_since >= SUSTAINED_SECONDS:
        time = format_duration(round(state.read_at - state.at_capacity_since))
        title = _("All nodes are heavily loaded; consider adding one")
        text = _("CPU usage has been above {limit} % on every node for {time}.").format(
            time=time, limit=round(BUSY_CPU_PERCENT)
        )
        yield Problem(
            "scaling/full", Severity.INFO, title, text, action=Action("nodes.add", subject="", label=_("Add node…"))
        )


def _may_drop_service_settings(engine: ScalingEngineStatus) -> bool:
    return not engine.up_to_date and 0 < engine.installed_version < FIRST_VERSION_WITH_API_NEGOTIATION


def _policy_problem(service: str, title: str, text: str) -> Problem:
    action = Action("scaling.policy", service, _("Show policy"))
    return Problem(
        key=f"scaling/policy/{service}",
        severity=Severity.WARN,
        title=title,
        text=text,
        action=action,
        subject=service,
    )


def decision_event(decision: ScalingDecision) -> Event:
    """Convert a decision into a timeline event."""
    title = {
        "observed": _("{service} would have been scaled from {before} to {after}"),
        "wanted": _("{service} is scaled from {before} to {after}"),
        "done": _("{service} was scaled from {before} to {after}"),
        "failed": _("{service} could not be scaled from {before} to {after}"),
    }[decision.state].format(service=decision.service, before=decision.replicas_before, after=decision.replicas_after)
    return Event(
        at=decision.at,
        severity=DECISION_SEVERITY[decision.state],
        title=title,
        text=join_sentences(decision.reason, decision.error),
        subject=decision.service,
    )


def changes(before: ScalingState, after: ScalingState) -> Iterator[Event]:
    """Yield events for completed decisions and for pausing or resuming.

    A change in progress (state "wanted") is reported once it ends.
    """
    known = {(decision.number, decision.state) for decision in before.decisions}
    last = max((decision.number for decision in before.decisions), default=0)
    for decision in after.decisions:
        if decision.state != "wanted" and (decision.number > last or (decision.number, "wanted") in known):
            yield decision_event(decision)
    if after.pause and not before.pause:
        yield Event(
            after.pause.paused_at, Severity.INFO, _("{person} paused all scaling").format(person=after.pause.paused_by)
        )
    elif before.pause and not after.pause:
        yield Event(after.read_at, Severity.INFO, _("Scaling was resumed"))
