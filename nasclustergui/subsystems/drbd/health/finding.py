"""A problem of a resource, together with the status that it gives the resource."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.status import ResourceStatus


class ResourceFinding(NamedTuple):
    """See `Problem` for most attributes.

    Attributes:
        nodes: The nodes that it is about.
        is_caused_by_node_outage: Whether an outage or maintenance of these nodes explains it.
    """

    status: ResourceStatus
    severity: Severity
    title: str
    text: str = ""
    advice: str = ""
    action: Action | None = None
    nodes: tuple[str, ...] = ()
    is_caused_by_node_outage: bool = False

    def as_problem(self, resource: Resource) -> Problem:
        is_critical = self.severity is Severity.CRITICAL
        causes = self.nodes if self.is_caused_by_node_outage else ()
        return Problem(
            key="/".join(("drbd", resource.name, self.status, *self.nodes)),
            severity=self.severity,
            title=self.title,
            text=self.text,
            advice=(self.advice,) if self.advice else (),
            action=self.action or resource_action("open", _("Show resource"), resource),
            subject=resource.name,
            urgency=Urgency.SERVICE_OUTAGE if is_critical else Urgency.NORMAL,
            silenced_with_nodes=causes,
            caused_by_nodes=() if is_critical else causes,
        )


def affected_volumes_text(numbers: Sequence[int]) -> str:
    text = ngettext("This affects only volume {volumes}.", "This affects only the volumes {volumes}.", len(numbers))
    return text.format(volumes=", ".join(map(str, numbers)))


def resource_action(action: str, label: str, resource: Resource, node: str = "") -> Action:
    """Return the button for an action of the DRBD page, on the row of the resource or of one of its nodes."""
    return Action(f"drbd.{action}", subject=f"{resource.name}/{node}" if node else resource.name, label=label)
