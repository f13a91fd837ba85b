"""Plans that enable, disable and configure bitrot detection and the scrubber.

`export_success_marker=""` means that a plan exported as a shell script checks only the exit status.
"""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.bitrot import read
from nasclustergui.subsystems.gluster.bitrot.checks import BitrotDisabled, BitrotEnabled, ScrubbersRunning
from nasclustergui.subsystems.gluster.bitrot.model import (
    DEFAULT_SIGNING_SECONDS,
    FREQUENCIES,
    OPTION_AND_DEFAULT_BY_SETTING,
    THROTTLES,
)
from nasclustergui.subsystems.gluster.checks import Preconditions, VolumeCheck, same_started_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, is_bitrot_enabled
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_started,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import option_is, option_is_off

MIN_SIGNING_SECONDS = 1
MAX_SIGNING_SECONDS = 86_400


@rebuildable_from_fresh_state
def plan_enable(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan enabling bitrot detection: files are signed and later checked against their signatures."""
    if is_bitrot_enabled(volume):
        raise AlreadyInEffect(_("Bitrot detection is already enabled on {volume}.").format(volume=volume.name))
    require_started(volume)
    step = _bitrot_step(
        volume,
        state,
        title=_("Enable bitrot detection on {volume}"),
        subcommand="enable",
        preconditions=[BitrotDisabled(volume.name)],
        undo="disable",
    )
    signed = _("Every file is read once to sign it, and then read regularly by the scrubber")
    load_text = _(
        "Two additional daemons run on each node. The load on the bricks increases; the “lazy” throttle keeps it low."
    )
    limitation_title = _("Files that are already corrupted are signed as they are")
    limitation = _("Only silent corruption that occurs after signing is detected.")
    consequences = (
        Consequence(Severity.INFO, signed, load_text),
        Consequence(Severity.INFO, limitation_title, limitation),
    )
    return _single_step_plan(
        volume, cluster, step, consequences, undo_text=_("Disable bitrot detection again."), icon="shield-check"
    )


@rebuildable_from_fresh_state
def plan_disable(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    require_enabled(volume, AlreadyInEffect)
    title = _("Disable bitrot detection on {volume}")
    undo_text = _("Enable bitrot detection again. All files are then signed again.")
    step = _bitrot_step(volume, state, title, "disable", risk=Risk.CAUTION, undo="enable")
    loss_text = _("Corrupted files are no longer detected, and those already detected are no longer listed")
    consequence = Consequence(Severity.WARN, loss_text, _("Clients may read a copy that was marked as corrupted."))
    return _single_step_plan(volume, cluster, step, consequences=(consequence,), undo_text=undo_text, icon="shield-x")


@rebuildable_from_fresh_state
def plan_scrub(volume: Volume, action: str, state: GlusterState, cluster: str) -> Plan:
    """Plan a scrubber action: "ondemand", "pause" or "resume"."""
    require_enabled(volume)
    skipped = _("Files that are open or were written recently are not signed yet and are skipped.")
    compared = _("All signed files are read and checked against their signatures")
    actions = {
        "ondemand": (_("Scrub {volume} now"), "", Consequence(Severity.BUSY, compared, skipped)),
        "pause": (
            _("Pause the scrubber on {volume}"),
            "scrub resume",
            Consequence(Severity.WARN, _("Corrupted files are not detected until the scrubber is resumed")),
        ),
        "resume": (
            _("Resume the scrubber on {volume}"),
            "scrub pause",
            Consequence(Severity.OK, _("The scrubber runs on its schedule again")),
        ),
    }
    if action not in actions:
        raise InvalidInput(_("Unknown scrubber action “{action}”.").format(action=action), field="action")
    title, undo, consequence = actions[action]
    preconditions: list[VolumeCheck] = [BitrotEnabled(volume.name)]
    if action == "ondemand":
        preconditions.append(ScrubbersRunning(volume.name))
    step = _bitrot_step(volume, state, title, subcommand=f"scrub {action}", preconditions=preconditions, undo=undo)
    undo_text = _("Pause the scrubber.") if action != "pause" else _("Resume the scrubber.")
    return _single_step_plan(
        volume, cluster, step, consequences=(consequence,), undo_text=undo_text, icon="scan-search"
    )


@rebuildable_from_fresh_state
def plan_settings(
    volume: Volume, desired: dict[str, str], current: dict[str, str], state: GlusterState, cluster: str
) -> Plan:
    """Plan a change of the bitrot settings.

    Both mappings have the keys "scrub-frequency", "scrub-throttle" and "signing-time". Only changed values are set.
    """
    require_enabled(volume)
    _check_settings(desired)
    title = _("Set {option} on {volume} to {value}")
    steps = tuple(
        _bitrot_step(
            volume,
            state,
            title.replace("{option}", option).replace("{value}", value),
            f"{option} {value}",
            undo=f"{option} {current[option]}" if option in current else "",
        )
        for option, value in desired.items()
        if value != current.get(option)
    )
    if not steps:
        raise AlreadyInEffect(_("Nothing would change."))
    consequences = [Consequence(Severity.OK, _("No files are modified"))]
    if int(desired.get("signing-time", DEFAULT_SIGNING_SECONDS)) < DEFAULT_SIGNING_SECONDS:
        text = _("A file that is written intermittently is read and signed again after each pause.")
        consequences.insert(
            0, Consequence(Severity.INFO, _("Files are signed sooner after a write, and more often"), text)
        )
    title = _("Change bitrot settings of {volume}").format(volume=volume.name)
    undo_text = _("Restore the previous values.")
    name = volume.name
    seconds = 1.0 * len(steps)
    cancel = _("If you cancel, changes that were already applied are not rolled back.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=tuple(consequences),
        undo_text=undo_text,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=seconds,
        cancel_effect_text=cancel,
        icon="sliders-horizontal",
    )


def _check_settings(desired: dict[str, str]) -> None:
    choices = {"scrub-frequency": FREQUENCIES, "scrub-throttle": THROTTLES}
    for option, value in desired.items():
        if option == "signing-time":
            if (
                not (value.isascii() and value.isdigit())
                or not MIN_SIGNING_SECONDS <= int(value) <= MAX_SIGNING_SECONDS
            ):
                text = _("The signing delay must be between {low} and {high} seconds.")
                raise InvalidInput(text.format(low=MIN_SIGNING_SECONDS, high=MAX_SIGNING_SECONDS), field=option)
        elif option not in choices:
            raise InvalidInput(_("Unknown bitrot setting “{name}”.").format(name=option), field=option)
        elif value not in choices[option]:
            text = _("“{value}” is not a valid value for {option}.").format(value=value, option=option)
            raise InvalidInput(text, field=option, hint=", ".join(choices[option]))


def require_enabled(volume: Volume, error_type: type[InvalidInput] = InvalidInput) -> None:
    if not is_bitrot_enabled(volume):
        raise error_type(
            _("Bitrot detection is disabled on {volume}.").format(volume=volume.name),
            hint=_("Enable bitrot detection first."),
        )
    require_started(volume)


def _bitrot_step(
    volume: Volume,
    state: GlusterState,
    title: str,
    subcommand: str,
    preconditions: Preconditions = (),
    risk: Risk = Risk.SAFE,
    undo: str = "",
) -> Step:
    """Build a `volume bitrot` step. `subcommand` and `undo` are the arguments after the volume name."""
    command = read.bitrot_command(volume.name, *subcommand.split())
    preconditions = preconditions or [BitrotEnabled(volume.name)]
    undo_command = read.bitrot_command(volume.name, *undo.split()) if undo else None
    undo_text = _("Reversible") if undo else _("Nothing to undo")
    title = title.format(volume=volume.name)
    node = pick_command_node(state)
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[*same_started_volume(volume), *preconditions],
        undo_text=undo_text,
        undo=undo_command,
        risk=risk,
        export_success_marker="",
    )
    if subcommand == "scrub ondemand":
        return replace(
            step, unverified_reason=_("The scrub runs in the background; its result appears in the scrub status.")
        )
    return step.with_postconditions(
        _postcondition(volume.name, subcommand), after_undo=[_postcondition(volume.name, undo)] if undo else []
    )


def _postcondition(volume: str, subcommand: str) -> Postcondition:
    """Return the postcondition for the option that `gluster volume bitrot VOLUME SUBCOMMAND` sets."""
    setting, _space, value = subcommand.partition(" ")
    match setting:
        case "enable":
            return option_is(volume, "features.bitrot", "on")
        case "disable":
            return option_is_off(volume, "features.bitrot")
        case "scrub":
            return option_is(volume, "features.scrub", "pause" if value == "pause" else "Active")
    option, _default = OPTION_AND_DEFAULT_BY_SETTING[setting]
    return option_is(volume, option, value)


def _single_step_plan(
    volume: Volume, cluster: str, step: Step, consequences: Sequence[Consequence], undo_text: str, icon: str
) -> Plan:
    name = volume.name
    cancel = _("Even if you cancel, Gluster completes an operation that has already started.")
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        undo_text=undo_text,
        confirmation_name=name,
        locked_resources=volume_resources(name),
        estimated_seconds=2.0,
        cancel_effect_text=cancel,
        icon=icon,
    )
