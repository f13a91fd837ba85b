"""Plans that change options, with one reversible step per option."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import PeersConnected, Preconditions, same_volume
from nasclustergui.subsystems.gluster.client_access import mount_access_consequences
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.options.checks import OptionUnchanged
from nasclustergui.subsystems.gluster.options.model import (
    CREATION_DEFAULTS,
    DEDICATED_COMMANDS,
    MAX_OP_VERSION_OPTION,
    NEVER_RESET_OPTIONS,
    OP_VERSION_OPTION,
    POOL_SCOPE,
    OptionSet,
    VolumeOption,
)
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.options.risks import OptionChange, option_warnings
from nasclustergui.subsystems.gluster.options.value_types import infer_value_type, value_warning
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node, volume_resources
from nasclustergui.subsystems.gluster.postconditions import option_is

OptionValues = Mapping[str, str | None]  # option → new value, or None to reset it

MAX_OPTION_BYTES = 4000  # name plus value; 4,080 bytes worked, but 4,500 crashed glusterd on every node
STEP_SECONDS = 1.5  # estimated duration of one step
MAX_LISTED_NAMES = 8


@dataclass(frozen=True)
class OptionTarget:
    """A volume whose options another subsystem changes. See `VolumeOptions`."""

    volume: Volume
    options: OptionSet
    state: GlusterState
    cluster: str

    def change_plan(self, values: OptionValues) -> Plan | None:
        try:
            return plan_options(self.volume, values, self.options, self.state, self.cluster)
        except AlreadyInEffect:
            return None


@rebuildable_from_fresh_state
def plan_options(
    volume: Volume | None, desired: OptionValues, options: OptionSet, state: GlusterState, cluster: str, title: str = ""
) -> Plan:
    """Plan setting or resetting options of a volume, or of the pool if `volume` is None.

    Options that already have the requested value are skipped. Raises InvalidInput if a value would damage the pool, if
    an option has a dedicated command, or if nothing is left to change.
    """
    scope = volume.name if volume is not None else POOL_SCOPE
    explicit = (
        volume.options if volume is not None else {option.name: option.value for option in options if option.is_set}
    )
    pending = {name: value for name, value in desired.items() if explicit.get(name) != value}
    for name, value in pending.items():
        _validate_option(name, value)
    if not pending:
        raise AlreadyInEffect(
            _("All these options already have the requested values."), hint=_("There is nothing to change.")
        )
    node = pick_command_node(state)
    after = None
    if volume is not None:
        retained = {name: value for name, value in volume.options.items() if name not in pending}
        new = {name: value for name, value in pending.items() if value is not None}
        after = replace(volume, options=retained | new)
    changes = []
    for name, value in pending.items():
        option = options.get(name) or VolumeOption(name)
        default = option.default or ""
        changes.append(
            OptionChange(
                name=name,
                old=explicit.get(name) or option.value,
                new=value or default,
                volume=volume,
                state=state,
                resulting_volume=after,
            )
        )
    steps = tuple(_option_step(scope, node, pending, explicit, change=change, options=options) for change in changes)
    undo = _("Each option is restored to its previous value, or to its default if it was not set.")
    cancel = _("If you cancel, options that were already changed are restored to their previous values.")
    consequences = tuple(_consequences(changes, pending, options))
    undo_gains: tuple[Consequence, ...] = ()
    if volume is not None and after is not None:
        consequences += tuple(mount_access_consequences(volume, after))
        undo_gains = tuple(mount_access_consequences(after, volume))
        if undo_gains and volume.snapshot_count:
            text = _("Deactivate those that the excluded clients must not mount.")
            consequences += (Consequence(Severity.WARN, _("Existing snapshots keep their allowed clients"), text),)
    confirm = volume.name if volume is not None else ""
    title = title or _plan_title(scope, pending)
    seconds = STEP_SECONDS * len(steps)
    icon = "sliders-horizontal"
    return Plan(
        title=title,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo,
        confirmation_name=confirm,
        locked_resources=volume_resources(scope),
        estimated_seconds=seconds,
        cancel_effect_text=cancel,
        icon=icon,
        rollback_on_failure=True,
        undo_gains=undo_gains,
    )


@rebuildable_from_fresh_state
def plan_reset_all(volume: Volume, options: OptionSet, state: GlusterState, cluster: str) -> Plan:
    """Plan resetting every option that a user has set.

    `volume reset NAME` would also drop gluster's creation defaults.
    """
    desired: dict[str, str | None] = {
        name: None for name, value in volume.options.items() if not reason_not_resettable(name, value)
    }
    if not desired:
        hint = _("The remaining options were set by GlusterFS itself or belong to features such as quota.")
        raise AlreadyInEffect(_("{volume} has no user-set options.").format(volume=volume.name), hint=hint)
    title = _("Reset all options of {volume}").format(volume=volume.name)
    return plan_options(volume, desired, options=options, state=state, cluster=cluster, title=title)


def reason_not_resettable(name: str, value: str) -> str:
    """Return why resetting all options keeps this one, or "" if it is reset."""
    if value in CREATION_DEFAULTS.get(name, ()):
        return _("Gluster set this option when the volume was created.")
    if name in DEDICATED_COMMANDS or name.startswith(("features.quota", "changelog.")):
        return _("This option belongs to a feature that has its own gluster command.")
    if name in NEVER_RESET_OPTIONS:
        return _("Gluster does not reset this option.")
    if name.startswith("user."):
        return _("Gluster can only reset this option together with all others (gluster volume reset NAME).")
    return _("This option applies to the entire pool.") if name == "cluster.server-quorum-ratio" else ""


@rebuildable_from_fresh_state
def plan_op_version(new_version: str, options: OptionSet, state: GlusterState, cluster: str) -> Plan:
    """Plan raising the op-version, which determines the GlusterFS features that the pool uses. This is
    irreversible.
    """
    current, maximum = (_int_value(options, name) for name in (OP_VERSION_OPTION, MAX_OP_VERSION_OPTION))
    if not new_version.isdecimal():
        raise InvalidInput(_("An op-version is a number such as {n}.").format(n=maximum or 100000), field="value")
    if current is not None and int(new_version) <= current:
        text = _("The pool is already at op-version {current}; only a higher one can be set.").format(current=current)
        raise (AlreadyInEffect if int(new_version) == current else InvalidInput)(text, field="value")
    if maximum is not None and int(new_version) > maximum:
        text = _("The oldest GlusterFS version in the pool only supports op-version {maximum}.").format(maximum=maximum)
        raise InvalidInput(text, field="value", hint=_("Upgrade the packages on all nodes first."))
    title = _("Raise the pool to op-version {version}").format(version=new_version)
    command = set_option_command(POOL_SCOPE, OP_VERSION_OPTION, new_version)
    unchanged = OptionUnchanged(POOL_SCOPE, OP_VERSION_OPTION, old=str(current or ""), was_set=True)
    preconditions = [PeersConnected(), unchanged]
    risk = Risk.DESTRUCTIVE
    step = gluster_step(
        title,
        node=pick_command_node(state),
        command=command,
        preconditions=preconditions,
        undo_text=_("Cannot be undone"),
        risk=risk,
    )
    step = step.with_postconditions(option_is(POOL_SCOPE, OP_VERSION_OPTION, new_version))
    text = _("Check every client first: older clients fail to mount, and packages can no longer be downgraded.")
    consequences = (
        Consequence(
            Severity.CRITICAL, _("Nodes and clients with an older GlusterFS version can no longer connect"), text
        ),
        Consequence(Severity.INFO, _("Data and running clients with a supported version are not affected")),
    )
    undo = _("The op-version cannot be lowered again.")
    cancel = _("Even if you cancel, the op-version may already have been raised.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        locked_resources=volume_resources(POOL_SCOPE),
        estimated_seconds=STEP_SECONDS,
        cancel_effect_text=cancel,
        icon="sliders-horizontal",
    )


def _int_value(options: OptionSet, name: str) -> int | None:
    option = options.get(name)
    return int(option.value) if option is not None and option.value.isdecimal() else None


def _validate_option(name: str, value: str | None) -> None:
    """Raise InvalidInput for an option or value that gluster would reject or misread, or that would damage
    the pool.
    """
    if name in DEDICATED_COMMANDS:
        text = _("{option} must be changed with a dedicated command.").format(option=name)
        raise InvalidInput(text, field="value", hint=f"gluster {DEDICATED_COMMANDS[name]}")
    if name in (OP_VERSION_OPTION, MAX_OP_VERSION_OPTION):
        raise InvalidInput(_("The op-version of the pool must be changed separately."), field="value")
    malformed = not name or not name.isascii() or not name.isprintable() or " " in name
    if malformed or name in ("help", "help-xml", "group", POOL_SCOPE):
        raise InvalidInput(_("“{option}” is not a valid option name.").format(option=name), field="option")
    if value is None and name in NEVER_RESET_OPTIONS:
        text = _("Gluster does not reset {option}, although it reports success.").format(option=name)
        raise InvalidInput(text, field="value", hint=_("Set the value explicitly instead."))
    if value is None and name.startswith("user."):
        hint = _("Only “gluster volume reset NAME” removes it, together with all other options.")
        raise InvalidInput(
            _("Gluster cannot reset {option} individually.").format(option=name), field="value", hint=hint
        )
    if value is not None and not value.strip():
        hint = _("To restore the default, reset the option.")
        raise InvalidInput(_("{option} needs a value.").format(option=name), field="value", hint=hint)
    too_long = value is not None and len(f"{name}{value}".encode(errors="surrogateescape")) > MAX_OPTION_BYTES
    if value is not None and (too_long or not value.isprintable()):
        text = _("This value for {option} would corrupt gluster's configuration files.").format(option=name)
        hint = _(
            "A line break prevents glusterd from restarting, and a value longer than 4,000 bytes crashes it "
            "immediately."
        )
        raise InvalidInput(text, field="value", hint=hint)


def _option_step(
    scope: str, node: str, pending: OptionValues, explicit: Mapping[str, str], change: OptionChange, options: OptionSet
) -> Step:
    name = change.name
    value = pending[change.name]
    previous = explicit.get(change.name)
    warnings = option_warnings(change)
    command = set_option_command(scope, name, value)
    undo = None
    undo_text = _("Undo: default") if previous is None else _("Undo: {value}").format(value=previous)
    if previous is None and (name.startswith("user.") or name in NEVER_RESET_OPTIONS):
        undo_text = _("Cannot be undone individually")
    else:
        undo = set_option_command(scope, name, previous)
    unchanged = OptionUnchanged(scope, name, old=previous or "", was_set=previous is not None)
    preconditions: Preconditions = [unchanged] if change.volume is None else [same_volume(change.volume), unchanged]
    title, undo_title = _step_titles(options.get(name) or VolumeOption(name), previous, value)
    risk = Risk.worst(*(warning.risk for warning in warnings))
    prompt = next((warning.prompt for warning in warnings), "")
    background_task = WaitFor.OPTION_APPLIED  # reads the option back after the command
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        driver_args={"new": value or ""},
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        background_task=background_task,
        auto_confirmed_prompt=prompt,
    )
    step = with_preconditions(step.with_undo_title(undo_title), before_undo=preconditions)
    return step.with_postconditions(
        option_is(scope, name, value), after_undo=[option_is(scope, name, previous)] if undo else []
    )


def _step_titles(option: VolumeOption, previous: str | None, value: str | None) -> tuple[str, str]:
    """Return a title such as "performance.cache-size: 32MB (default) → 64MB", and that of the undo."""

    def default_text(known: str | None) -> str:
        return _("{value} (default)").format(value=known) if known else _("default")

    before = previous if previous is not None else default_text(option.value)
    after = value if value is not None else default_text(option.default)
    title = _("{option}: {before} → {after}")
    return (
        title.format(option=option.name, before=before, after=after),
        title.format(option=option.name, before=after, after=before),
    )


def _plan_title(scope: str, pending: OptionValues) -> str:
    names = list(pending)
    pool = scope == POOL_SCOPE
    if len(names) > 1:
        text = _("Change {n} pool options") if pool else _("Change {n} options of {scope}")
    elif pending[names[0]] is None:
        text = _("Reset pool option {option}") if pool else _("Reset {option} on {scope}")
    else:
        text = _("Set pool option {option}") if pool else _("Set {option} on {scope}")
    return text.format(n=len(names), option=names[0], scope=scope)


def _consequences(changes: list[OptionChange], pending: OptionValues, options: OptionSet) -> Iterator[Consequence]:
    """Yield the consequences: the most severe first, and last what applies to all changes."""
    warnings = [warning for change in changes for warning in option_warnings(change)]
    yield from (warning.consequence for warning in sorted(warnings, key=lambda warning: -warning.consequence.severity))
    for change in changes:
        value = pending[change.name]
        problem = (
            value_warning(infer_value_type(options.by_name.get(change.name, VolumeOption(change.name))), value)
            if value
            else ""
        )
        if problem:
            title = _("Gluster may reject {option} = {value}").format(option=change.name, value=value)
            yield Consequence(Severity.WARN, title, problem)
    listed = options.by_name
    unknown = [
        change.name
        for change in changes
        if listed and change.name not in listed and not change.name.startswith("user.")
    ]
    if unknown:
        title = _("Not in gluster's list of options: {names}").format(names=", ".join(unknown[:MAX_LISTED_NAMES]))
        yield Consequence(Severity.WARN, title, _("Gluster reports an error if it does not recognize them."))
    if not any(warning.consequence.severity > Severity.INFO for warning in warnings):
        text = _("A few options, such as those for encryption, only take effect the next time the volume is started.")
        yield Consequence(Severity.INFO, _("Running clients pick up the new values"), text)
