"""The plans that enable and disable round trips."""

from nasclustergui.cluster.probes.model import RoundTripSteps
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.session.profile_driver import with_profile_postconditions

LOCKED_RESOURCES = ("probes",)


@rebuildable_from_fresh_state
def plan_enable_round_trips(facts: RoundTripSteps) -> Plan:
    """Plan what round trips still lack, such as for a share that was created since. Raises InvalidInput."""
    _refuse_if_blocked(facts)
    steps = list(facts.subsystem_steps.steps)
    if not facts.profile.round_trips:
        steps.append(round_trips_profile_step(enable=True))
    if not steps:
        raise AlreadyInEffect(_("Round trips are already set up."))
    writes = Consequence(
        Severity.INFO,
        _("Probes will write test data"),
        _("They write up to 200 kB under reserved names, read it back and delete it. Users' data is not touched."),
    )
    return Plan(
        title=_("Set up write tests"),
        cluster=facts.profile.name,
        steps=tuple(steps),
        consequences=(*facts.subsystem_steps.consequences, writes),
        undo_text=_("Remove the round trips again."),
        locked_resources=LOCKED_RESOURCES,
        cancel_effect_text=_("What has been created so far stays. Repeat the setup to complete it."),
        icon="heart-pulse",
    )


@rebuildable_from_fresh_state
def plan_disable_round_trips(facts: RoundTripSteps) -> Plan:
    """Plan to stop the round trips first, and then to remove what they used. Raises InvalidInput."""
    _refuse_if_blocked(facts)
    steps = [round_trips_profile_step(enable=False)] if facts.profile.round_trips else []
    steps += facts.subsystem_steps.steps
    if not steps:
        raise AlreadyInEffect(_("Round trips are not set up."))
    blind_spot = Consequence(
        Severity.WARN,
        _("Faults that only a login or a write reveals will go unnoticed"),
        _("This applies to all administrators. The probes for contact and access continue."),
    )
    return Plan(
        title=_("Remove write tests"),
        cluster=facts.profile.name,
        steps=tuple(steps),
        consequences=(blind_spot, *facts.subsystem_steps.consequences),
        undo_text=_("Set up round trips again."),
        locked_resources=LOCKED_RESOURCES,
        cancel_effect_text=_("What has not been removed yet stays. Repeat the removal to complete it."),
        icon="heart-pulse",
    )


def round_trips_profile_step(*, enable: bool) -> Step:
    def command(turn_on: bool) -> Command:
        return Command(("nasclustergui", "profile", "round-trips", "on" if turn_on else "off"), needs_root=False)

    title = _("Enable round trips in the profile") if enable else _("Disable round trips in the profile")
    step = Step(title, node="", command=command(enable), driver="profile", undo_command=command(not enable))
    return with_profile_postconditions(step)


def _refuse_if_blocked(facts: RoundTripSteps) -> None:
    if blockers := facts.subsystem_steps.blockers:
        raise InvalidInput(
            join_sentences(blockers[0].title, blockers[0].text), hint=join_sentences(*blockers[0].advice)
        )
