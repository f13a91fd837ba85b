"""The plan that applies all corrections, and gives the nodes all that they lack. No I/O."""

from dataclasses import dataclass

from nasclustergui.cluster.rebuild.driver import NothingLeftOut
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, bullet_list
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.programs.downgrade import without_repeated_installations
from nasclustergui.session.desired.needs import plan_needs, uncovered_needs
from nasclustergui.subsystem.desired import CorrectionPlanner, NodeNeed

DRIVER = "update"


@dataclass(frozen=True)
class UpdateFacts:
    """`obstacles` says what could not be compared or cannot be updated now. `notice` is never an obstacle."""

    corrections: tuple[CorrectionPlanner | Consequence, ...] = ()
    needs: tuple[NodeNeed, ...] = ()
    obstacles: tuple[str, ...] = ()
    notice: str = ""


@rebuildable_from_fresh_state
def plan_update_cluster(facts: UpdateFacts, cluster: str) -> Plan:
    """Raises AlreadyInEffect, or InvalidInput if all that is left to do meets an obstacle or is up to the user."""
    parts, obstacles = _plan_parts(facts, cluster)
    advice = [each for each in facts.corrections if isinstance(each, Consequence)]
    if not parts:
        obstacles += (join_sentences(each.title, each.text) for each in advice if each.severity >= Severity.WARN)
        if obstacles:
            raise InvalidInput(join_sentences(*obstacles))
        raise AlreadyInEffect(join_sentences(_("The cluster is up to date."), facts.notice))
    if facts.notice:
        advice.append(Consequence(Severity.INFO, facts.notice))
    consequences = (
        *(Consequence(Severity.WARN, _("Not updated"), obstacle) for obstacle in obstacles),
        Consequence(Severity.INFO, _("The update includes"), bullet_list(part.title for part in parts)),
        *(consequence for part in parts for consequence in part.consequences),
        *advice,
    )
    plan = Plan(
        title=_("Update cluster {name}").format(name=cluster),
        cluster=cluster,
        steps=without_repeated_installations([step for part in parts for step in part.steps]),
        consequences=sort_by_severity(dict.fromkeys(consequences)),
        undo_text=_("This cannot be undone."),
        locked_resources=tuple(dict.fromkeys(resource for part in parts for resource in part.locked_resources)),
        cancel_effect_text=_("If you cancel, completed steps are kept. Start it again to continue."),
        icon="download",
        effect=_("The nodes get the programs and settings of this version of the application. Debian is not upgraded."),
    )
    if not obstacles:
        return plan
    is_complete = NothingLeftOut(join_sentences(*obstacles))
    return plan.with_postconditions(is_complete.as_postcondition(_("Nothing is left out"), driver=DRIVER))


def _plan_parts(facts: UpdateFacts, cluster: str) -> tuple[list[Plan], list[str]]:
    parts = []
    obstacles = list(facts.obstacles)
    for correction in facts.corrections:
        if isinstance(correction, Consequence):
            continue
        try:
            parts.append(correction(cluster))
        except AlreadyInEffect:
            continue
        except InvalidInput as obstacle:
            obstacles.append(obstacle.message_with_hint)
    if needs := uncovered_needs(facts.needs, [step for part in parts for step in part.steps]):
        parts.append(plan_needs(needs, cluster))
    return parts, list(dict.fromkeys(obstacles))
