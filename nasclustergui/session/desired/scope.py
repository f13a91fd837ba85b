"""Which needs a plan meets when it ends, and how it announces that. No I/O."""

from dataclasses import dataclass, replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.registry import subsystems
from nasclustergui.session.node_list.model import STEP_COMMAND, NodeEvent
from nasclustergui.subsystem.desired import NeedCause, NodeNeed

_MEMBER_CAUSES = frozenset({NeedCause.MEMBERS, NeedCause.ENDPOINTS, NeedCause.RECEIVERS})


@dataclass(frozen=True)
class ClosingScope:
    """The kinds of change that a plan makes. Its `new_nodes` get everything that they lack."""

    causes: frozenset[NeedCause] = frozenset()
    new_nodes: tuple[str, ...] = ()

    @property
    def has_only_endpoints(self) -> bool:
        """Whether it matters only in a cluster whose nodes run the probes."""
        return self.causes == {NeedCause.ENDPOINTS}

    def covers(self, need: NodeNeed) -> bool:
        return need.cause in self.causes or need.node in self.new_nodes


def closing_scope(plan: Plan) -> ClosingScope:
    """Derive the scope from the plan itself, so that no planning function can forget it."""
    if not plan.has_closing_steps:
        return ClosingScope()
    match _node_event(plan):
        case (NodeEvent.ADDED, *new_nodes) | (NodeEvent.REPLACED, _, *new_nodes):
            return ClosingScope(_MEMBER_CAUSES, tuple(new_nodes))
        case (NodeEvent.RENAMED | NodeEvent.MOVED, *_):
            return ClosingScope(_MEMBER_CAUSES | {NeedCause.IDENTITY})
        case (NodeEvent.REMOVED, _):
            return ClosingScope(_MEMBER_CAUSES)
    return ClosingScope(frozenset(cause for subsystem in subsystems() for cause in subsystem.need_causes(plan)))


def _node_event(plan: Plan) -> list[str]:
    """Return what the plan records in the node list. That step alone, as a script runs it, changes no node."""
    for step in plan.steps if len(plan.steps) > 1 else ():
        if step.command.argv[: len(STEP_COMMAND)] == STEP_COMMAND:
            *words, _yes = step.command.argv[len(STEP_COMMAND) :]
            return [str(word) for word in words]
    return []


def with_closing_notice(plan: Plan, *, runs_probes: bool) -> Plan:
    """Return the plan with a consequence that says what follows its last step."""
    scope = closing_scope(plan)
    if not scope.causes or (scope.has_only_endpoints and not runs_probes):
        return plan
    sentences = []
    if scope.new_nodes:
        text = _("What the other nodes have is added on {nodes}, such as snapshot schedules and log collection.")
        sentences.append(text.format(nodes=", ".join(scope.new_nodes)))
    if NeedCause.MEMBERS in scope.causes:
        sentences.append(_("Schedules, log collection and monitoring are adjusted to the changed nodes."))
    else:
        if NeedCause.ENDPOINTS in scope.causes:
            sentences.append(_("The probes that Prometheus runs are adjusted to what clients use."))
        if NeedCause.RECEIVERS in scope.causes:
            sentences.append(_("A second node keeps a copy of the receivers' secrets."))
    sentences.append(_("These steps depend on the result. After an exported script, run “cluster upgrade”."))
    title = _("Closing steps follow if necessary")
    notice = Consequence(Severity.INFO, title, join_sentences(*sentences), is_housekeeping=True)
    return plan if notice in plan.consequences else replace(plan, consequences=(*plan.consequences, notice))
