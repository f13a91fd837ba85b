"""DRBD's warnings for draining a node, and its reasons to refuse removing one."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.drbd.differences import differences_title, overwrite_text, repair_advice
from nasclustergui.subsystems.drbd.health.finding import resource_action
from nasclustergui.subsystems.drbd.model import DrbdState, Resource


def lifecycle_steps(state: DrbdState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    resources = state.resources_on(node)
    if event == LifecycleEvent.LEAVE:
        return LifecycleSteps(blockers=tuple(_removal_blocker(resource, node) for resource in resources))
    if event != LifecycleEvent.DRAIN:
        return LifecycleSteps()
    return LifecycleSteps(consequences=tuple(_drain_warnings(resources, node)))


def _drain_warnings(resources: Sequence[Resource], node: str) -> Iterator[Consequence]:
    served = []
    for resource in resources:
        if resource.has_differences:
            text = join_sentences(
                _("Do not shut this node down yet."), overwrite_text(resource), repair_advice(resource)
            )
            yield Consequence(Severity.CRITICAL, differences_title(resource), text)
        elif resource.replica(node).is_primary:
            served.append(resource.name)
    if served:
        title = _("{node} remains the DRBD primary of {resources}").format(node=node, resources=summarize_names(served))
        yield Consequence(Severity.WARN, title, _("Switch over to another node before you shut this node down."))


def _removal_blocker(resource: Resource, node: str) -> Problem:
    return Problem(
        key=f"drbd/{resource.name}/member/{node}",
        severity=Severity.CRITICAL,
        title=_("{node} is a node of DRBD resource {resource}").format(node=node, resource=resource.name),
        advice=(_("Delete the resource, or replace this node in its configuration."),),
        action=resource_action("open", _("Show resource"), resource),
        subject=node,
    )
