"""Plans that change quorum rules, showing how each single failure would be affected."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.checks import VolumeExists, same_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.quorum.checks import same_quorum
from nasclustergui.subsystems.gluster.quorum.model import (
    QUORUM_COUNT_OPTION,
    QUORUM_RATIO_OPTION,
    QUORUM_TYPE_OPTION,
    SERVER_QUORUM_OPTION,
    allows_split_brain,
    quorum_status,
    server_quorum_status,
)
from nasclustergui.subsystems.gluster.quorum.text import availability_label, availability_severity, availability_text
from nasclustergui.subsystems.gluster.quorum_rules import has_server_quorum_enabled, peers_needed_for_quorum

QUORUM_TYPES = ("auto", "fixed", "none", "default")
DEFAULT_RATIO = "51"


@rebuildable_from_fresh_state
def plan_client_quorum(volume: Volume, kind: str, count: int, state: GlusterState, cluster: str) -> Plan:
    """Plan setting client quorum to "auto", "fixed" (with `count`), "none" or gluster's "default"."""
    if volume.type is VolumeType.DISPERSE:
        text = _("In a dispersed volume, quorum is determined by the number of data bricks and cannot be changed.")
        raise InvalidInput(text, field="type")
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("A distributed volume stores each file only once, so it has no client quorum.")
        raise InvalidInput(text, field="type")
    if kind not in QUORUM_TYPES:
        raise InvalidInput(_("The quorum type must be auto, fixed, none or default."), field="type")
    if kind == "fixed" and not 1 <= count <= volume.replica:
        text = _("Each set of {volume} has {n} bricks, so the count must be between 1 and {n}.")
        raise InvalidInput(text.format(volume=volume.name, n=volume.replica), field="count")
    values: dict[str, str | None] = {QUORUM_TYPE_OPTION: None if kind == "default" else kind, QUORUM_COUNT_OPTION: None}
    if kind == "fixed":  # set the count first, because without one a single brick is enough
        values = {QUORUM_COUNT_OPTION: str(count), QUORUM_TYPE_OPTION: kind}
    after = _with_options(volume, values)
    if after.options == dict(volume.options):
        raise AlreadyInEffect(
            _("Volume {volume} already has this quorum setting.").format(volume=volume.name), field="type"
        )
    enables_split_brain = allows_split_brain(after) and not allows_split_brain(volume)
    titles = {
        "auto": _("Set client quorum of {volume} to automatic"),
        "fixed": ngettext(
            "Set client quorum of {volume} to {n} brick", "Set client quorum of {volume} to {n} bricks", count
        ),
        "none": _("Disable client quorum for {volume}"),
        "default": _("Reset client quorum of {volume} to the default"),
    }
    title = titles[kind].format(volume=volume.name, n=count)
    risk = Risk.DESTRUCTIVE if enables_split_brain else Risk.CAUTION
    consequences = [*_split_brain_consequences(volume, after), *_failure_consequences(volume, after, state)]
    return _options_plan(title, volume, values, risk, consequences=consequences, state=state, cluster=cluster)


@rebuildable_from_fresh_state
def plan_server_quorum(volume: Volume, enabled: bool, state: GlusterState, cluster: str) -> Plan:
    """Plan enabling or disabling server quorum, with which glusterd stops the bricks on nodes that see too
    few peers.
    """
    if enabled == has_server_quorum_enabled(volume):
        text = (
            _("Server quorum is already enabled for {volume}.")
            if enabled
            else _("Server quorum is not enabled for {volume}.")
        )
        raise AlreadyInEffect(text.format(volume=volume.name), field="type")
    status = server_quorum_status(volume, state)
    if enabled and status.spare_peers < 0:
        text = _(
            "Connected peers: {up} of {n}, but {required} are required. All bricks of {volume} would stop immediately."
        )
        text = text.format(up=status.connected_count, n=status.peer_count, required=status.needed, volume=volume.name)
        raise InvalidInput(text, field="type", hint=_("Bring the missing nodes back online first."))
    values: dict[str, str | None] = {SERVER_QUORUM_OPTION: "server" if enabled else None}
    title = _("Enable server quorum for {volume}") if enabled else _("Disable server quorum for {volume}")
    consequences = _failure_consequences(volume, _with_options(volume, values), state)
    return _options_plan(
        title=title.format(volume=volume.name),
        volume=volume,
        values=values,
        risk=Risk.CAUTION,
        consequences=consequences,
        state=state,
        cluster=cluster,
    )


@rebuildable_from_fresh_state
def plan_ratio(percent: str, state: GlusterState, cluster: str) -> Plan:
    """Plan setting the pool-wide percentage of peers that server quorum requires. "" restores gluster's default."""
    text = percent.rstrip("% ")
    if text and not (text.isascii() and text.isdigit() and 1 <= int(text) <= 100):
        raise InvalidInput(_("The ratio must be between 1 and 100 percent."), field="ratio")
    before = next(
        (volume.options.get(QUORUM_RATIO_OPTION) for volume in state.volumes if QUORUM_RATIO_OPTION in volume.options),
        None,
    )
    value = f"{text}%" if text else None
    if value == before or (before is None and text == DEFAULT_RATIO):
        raise AlreadyInEffect(_("This ratio is already set."), field="ratio")
    required = peers_needed_for_quorum(len(state.peers), {QUORUM_RATIO_OPTION: value or ""})
    up = sum(peer.connected for peer in state.peers)
    affected = [volume for volume in state.volumes if has_server_quorum_enabled(volume)]
    if affected and up < required:
        text = _("Connected peers: {up}, but {required} would be required. The bricks of {volumes} would stop.")
        names = ", ".join(volume.name for volume in affected)
        raise InvalidInput(text.format(up=up, required=required, volumes=names), field="ratio")
    title = _("Set server quorum to {required} of {n} peers").format(required=required, n=len(state.peers))
    command = set_option_command("all", QUORUM_RATIO_OPTION, value)
    undo = set_option_command("all", QUORUM_RATIO_OPTION, before)
    text = _("Undo: previous ratio")
    step = gluster_step(
        title,
        node=pick_command_node(state),
        command=command,
        undo_text=text,
        undo=undo,
        risk=Risk.CAUTION,
    )
    step = step.with_postconditions(
        option_is("all", QUORUM_RATIO_OPTION, value), after_undo=[option_is("all", QUORUM_RATIO_OPTION, before)]
    )
    consequences = [
        consequence
        for volume in affected
        for consequence in _failure_consequences(volume, _with_options(volume, {QUORUM_RATIO_OPTION: value}), state)
    ] or [Consequence(Severity.INFO, _("No volume uses server quorum, so nothing changes for now"))]
    undo_text = _("Restore the previous ratio.")
    cancel = _("Cancelling restores the previous ratio.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        undo_text=undo_text,
        locked_resources=volume_resources("all"),
        estimated_seconds=2.0,
        cancel_effect_text=cancel,
        icon="scale",
    )


def _options_plan(
    title: str,
    volume: Volume,
    values: Mapping[str, str | None],
    risk: Risk,
    consequences: Sequence[Consequence],
    state: GlusterState,
    cluster: str,
) -> Plan:
    """Build a plan with one step per changed option.

    The first step checks that none has been changed in the meantime.
    """
    name = volume.name
    node = pick_command_node(state)
    steps: list[Step] = []
    for option, value in values.items():
        before = volume.options.get(option)
        if value == before:
            continue
        preconditions = [VolumeExists(name), same_volume(volume)]
        if not steps:
            preconditions.append(same_quorum(volume, values))
        command = set_option_command(name, option, value)
        undo = set_option_command(name, option, before)
        text = _("Set {option} on {volume}").format(option=option, volume=name) if steps else title
        step = gluster_step(
            title=text,
            node=node,
            command=command,
            preconditions=preconditions,
            undo_text=_("Undo: previous value"),
            undo=undo,
            risk=risk,
        )
        steps.append(
            step.with_postconditions(option_is(name, option, value), after_undo=[option_is(name, option, before)])
        )
    ordered = sort_by_severity(consequences)
    touches = volume_resources(name)
    undo_text = _("Restore the previous quorum setting.")
    cancel = _("If you cancel, the previous quorum setting is restored.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=ordered,
        undo_text=undo_text,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=2.0,
        cancel_effect_text=cancel,
        icon="scale",
        rollback_on_failure=True,
    )


def _with_options(volume: Volume, values: Mapping[str, str | None]) -> Volume:
    options = {name: value for name, value in (dict(volume.options) | dict(values)).items() if value is not None}
    return replace(volume, options=options)


def _split_brain_consequences(before: Volume, after: Volume) -> Iterator[Consequence]:
    if not allows_split_brain(after):
        if allows_split_brain(before):
            text = _("In a network partition, only one side can accept writes.")
            yield Consequence(Severity.OK, _("Alternating failures no longer cause split-brain"), text)
        return
    text = _(
        "If nodes fail alternately, both sides modify the same files, and gluster cannot determine which "
        "version is correct."
    )
    if after.arbiter:
        text += " " + _("The arbiter can no longer prevent this.")
    yield Consequence(Severity.CRITICAL, _("Split-brain becomes possible"), text)


def _failure_consequences(before: Volume, after: Volume, state: GlusterState) -> list[Consequence]:
    """Describe how the current status and the effect of each node failure change."""
    old = quorum_status(before, state)
    new = quorum_status(after, state)
    consequences: list[Consequence] = []
    if old.current_impact.availability is not new.current_impact.availability:
        title = _("Immediate effect on {volume}: {status}").format(
            volume=new.volume, status=availability_label(new.current_impact).lower()
        )
        consequences.append(
            Consequence(availability_severity(new.current_impact), title, availability_text(new.current_impact))
        )
    old_results = {loss.name: loss.impact for loss in old.simulated_losses}
    for loss in new.simulated_losses:
        old_result = old_results.get(loss.name)
        result = loss.impact
        if loss.is_brick or loss.already_down or result.availability is (old_result or new.current_impact).availability:
            continue
        title = _("If {node} fails: {status} (currently: {before})")
        label = availability_label(result).lower()
        old_label = availability_label(old_result or old.current_impact).lower()
        title = title.format(node=loss.name, status=label, before=old_label)
        consequences.append(Consequence(availability_severity(result), title, availability_text(result)))
    consequences = consequences or [
        Consequence(Severity.INFO, _("The effect of any single node failure stays the same"))
    ]
    if before.status is not VolumeStatus.STARTED:
        consequences.insert(
            0, Consequence(Severity.INFO, _("Takes effect when {volume} is started").format(volume=before.name))
        )
    return consequences
