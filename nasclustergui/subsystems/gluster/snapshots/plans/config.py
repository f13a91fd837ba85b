"""The plan that changes the snapshot limits and settings of a volume or the pool."""

from dataclasses import dataclass

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.checks import VolumeExists
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    volume_resources,
)
from nasclustergui.subsystems.gluster.snapshots.model import MAX_SNAPSHOTS, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.postconditions import (
    snapshot_setting_is,
)
from nasclustergui.subsystems.gluster.snapshots.read import snapshot_command

# The CLI's confirmation prompts, which --mode=script answers with yes.
HARD_LIMIT_PROMPT = (
    "Changing snapshot-max-hard-limit will limit the creation of new snapshots if they exceed the new limit. "
    "Do you want to continue?"
)
SOFT_LIMIT_PROMPT = (
    "If Auto-delete is enabled, snap-max-soft-limit will trigger deletion of oldest snapshot, on the creation of new "
    "snapshot, when the snap-max-soft-limit is reached. Do you want to change the snap-max-soft-limit?"
)


@dataclass(frozen=True)
class SnapshotConfigSpec:
    """New snapshot settings. None leaves a value unchanged. For a single volume, only `hard_limit` may be given."""

    hard_limit: int | None = None
    soft_percent: int | None = None
    auto_delete: bool | None = None
    activate_on_create: bool | None = None


@rebuildable_from_fresh_state
def plan_config(
    volume: str, spec: SnapshotConfigSpec, inventory: SnapshotInventory, state: GlusterState, cluster: str
) -> Plan:
    """Plan a change of the limits of a volume, or of the pool if `volume` is "". Only changed values are set."""
    _check_limits(volume, spec)
    config = inventory.config
    current_hard_limit = (
        config.limits_by_volume[volume].hard if volume in config.limits_by_volume else config.hard_limit
    )
    settings = (
        ("snap-max-hard-limit", spec.hard_limit, current_hard_limit, HARD_LIMIT_PROMPT),
        ("snap-max-soft-limit", spec.soft_percent, config.soft_percent, SOFT_LIMIT_PROMPT),
        ("auto-delete", spec.auto_delete, config.auto_delete, ""),
        ("activate-on-create", spec.activate_on_create, config.activate_on_create, ""),
    )
    node = pick_command_node(state)
    steps = [
        _config_step(volume, node, option=name, new=new, current=old, prompt=prompt)
        for name, new, old, prompt in settings
        if new not in (None, old)
    ]
    if not steps:
        raise AlreadyInEffect(_("Nothing would change."))
    title = (
        _("Change snapshot limits of {volume}").format(volume=volume)
        if volume
        else _("Change snapshot limits of the pool")
    )
    consequences = _limits_consequences(volume, spec, inventory) or (
        Consequence(Severity.OK, _("Existing snapshots are not affected")),
    )
    undo_description = _("Restore the previous values.")
    cancel_effect = _("If you cancel, changes that were already applied are not rolled back.")
    touches = volume_resources(volume or "all")
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo_description,
        confirmation_name=volume or cluster,
        locked_resources=touches,
        estimated_seconds=1.0,
        cancel_effect_text=cancel_effect,
        icon="sliders-horizontal",
    )


def _check_limits(volume: str, spec: SnapshotConfigSpec) -> None:
    if volume and (spec.soft_percent, spec.auto_delete, spec.activate_on_create) != (None, None, None):
        raise InvalidInput(_("Only the hard limit can be set per volume; the other settings apply to the entire pool."))
    if spec.hard_limit is not None and not 1 <= spec.hard_limit <= MAX_SNAPSHOTS:
        raise InvalidInput(
            _("The hard limit must be between 1 and {maximum}.").format(maximum=MAX_SNAPSHOTS), field="hard_limit"
        )
    if spec.soft_percent is not None and not 1 <= spec.soft_percent <= 100:
        raise InvalidInput(_("The soft limit must be between 1 and 100 %."), field="soft_percent")


def _config_value(value: int | None) -> str:
    if isinstance(value, bool):
        return "enable" if value else "disable"
    return str(value)


def _config_step(volume: str, node: str, option: str, new: int | None, current: int, prompt: str) -> Step:
    """Build the step that sets one option."""
    value = _config_value(new)
    old = _config_value(current)
    title = _("Set {option} to {value}")
    undo_text = _("Undo: restore {value}").format(value=old)
    title = title.format(option=option, value=value)
    scope = [volume] if volume else []  # no argument for the pool
    command = snapshot_command("config", *scope, option, value)
    undo = snapshot_command("config", *scope, option, old)
    risk = Risk.CAUTION if (option, value) == ("auto-delete", "enable") else Risk.SAFE
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeExists(volume)] if volume else [],
        driver_args={"volume": volume},
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        auto_confirmed_prompt=prompt,
    )
    return step.with_postconditions(
        snapshot_setting_is(volume, option, value), after_undo=[snapshot_setting_is(volume, option, old)]
    )


def _limits_consequences(
    volume: str, spec: SnapshotConfigSpec, inventory: SnapshotInventory
) -> tuple[Consequence, ...]:
    consequences: list[Consequence] = []
    if spec.auto_delete and not inventory.config.auto_delete:
        text = _(
            "This happens whenever a new snapshot exceeds the soft limit, and includes manually created snapshots."
        )
        consequences.append(
            Consequence(Severity.WARN, _("From now on, gluster automatically deletes the oldest snapshot"), text)
        )
    if spec.hard_limit is not None:
        names = [volume] if volume else sorted({snapshot.volume for snapshot in inventory.snapshots})
        if full := [name for name in names if len(inventory.of_volume(name)) >= spec.hard_limit]:
            text = _("These volumes have already reached the limit: {volumes}. No snapshots are deleted.").format(
                volumes=", ".join(full)
            )
            consequences.append(Consequence(Severity.WARN, _("No further snapshots can be taken"), text))
    if spec.activate_on_create and not inventory.config.activate_on_create:
        title = _("New snapshots are available to clients immediately")
        consequences.append(Consequence(Severity.INFO, title, _("Each snapshot runs one process per brick.")))
    return tuple(consequences)
