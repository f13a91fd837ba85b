"""Plans that set cluster flags and mute health checks."""

from collections.abc import Iterator, Mapping

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.flags.checks import FlagsAre, MutesAre
from nasclustergui.subsystems.ceph.flags.model import FLAG_EFFECTS, is_flag_set
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.steps import ceph_step
from nasclustergui.subsystems.ceph.validation import check_range

_FLAGS_THAT_STOP_IO = ("pause", "nodown", "noup")
_MAX_MUTE_SECONDS = 365 * 86400


@rebuildable_from_fresh_state
def plan_change_flags(state: CephState, flags: Mapping[str, bool], cluster: str) -> Plan:
    """Plan to set the flags that map to True and to unset those that map to False."""
    for flag in flags:
        if flag not in FLAG_EFFECTS:
            hint = _("Use one of these flags: {flags}.").format(flags=", ".join(FLAG_EFFECTS))
            raise InvalidInput(_("“{flag}” is not a cluster flag.").format(flag=flag), hint=hint)
    changes = {flag: enable for flag, enable in flags.items() if enable != is_flag_set(flag, state.flags)}
    remaining = list(_remaining_group_flags(state, flags))
    if not changes:
        notes = (text for note in remaining for text in (note.title, note.text))
        raise AlreadyInEffect(join_sentences(_("The cluster flags already have these values."), *notes))
    steps = tuple(_flag_step(state, flag, enable=enable) for flag, enable in changes.items())
    consequences = [
        Consequence(Severity.CRITICAL if flag in _FLAGS_THAT_STOP_IO else Severity.INFO, _(FLAG_EFFECTS[flag]))
        for flag, enable in changes.items()
        if enable
    ]
    consequences += remaining
    down = [osd.name for osd in state.osds if osd.is_in and not osd.is_up]
    if down and changes.get("noout") is False:
        consequences.append(
            Consequence(Severity.WARN, _("OSDs that stay down will be marked out"), summarize_names(down))
        )
    return Plan(
        title=steps[0].title if len(steps) == 1 else _("Change the cluster flags"),
        cluster=cluster,
        steps=steps,
        consequences=sort_by_severity(consequences),
        undo_text=_("Set the previous values again."),
        locked_resources=("ceph/flags",),
        icon="sliders-horizontal",
    )


def _remaining_group_flags(state: CephState, flags: Mapping[str, bool]) -> Iterator[Consequence]:
    """Name the buckets and OSDs that keep a flag although it is unset for the cluster."""
    for flag, enable in flags.items():
        names = [bucket for bucket, bucket_flags in state.bucket_flags.items() if flag in bucket_flags]
        names += [osd.name for osd in state.osds if flag in osd.flags | osd.inherited_flags]
        if names and not enable:
            title = _("The flag {flag} still applies to {names}").format(flag=flag, names=summarize_names(names))
            yield Consequence(Severity.WARN, title, _("Undrain the node, or use “ceph osd unset-group”."))


def _flag_step(state: CephState, flag: str, *, enable: bool) -> Step:
    is_set = FlagsAre({flag: "set"}).as_postcondition(_("The flag {flag} is set").format(flag=flag))
    is_unset = FlagsAre({flag: "unset"}).as_postcondition(_("The flag {flag} is not set").format(flag=flag))
    risk = Risk.CAUTION if flag in _FLAGS_THAT_STOP_IO else Risk.SAFE
    if enable:
        step = ceph_step(
            state,
            _("Set the flag {flag}").format(flag=flag),
            ("osd", "set", flag),
            risk=risk,
            undo=("osd", "unset", flag),
        )
        return step.with_postconditions(is_set, after_undo=[is_unset])
    step = ceph_step(
        state,
        _("Unset the flag {flag}").format(flag=flag),
        ("osd", "unset", flag),
        risk=risk,
        undo=("osd", "set", flag),
    )
    return step.with_postconditions(is_unset, after_undo=[is_set])


@rebuildable_from_fresh_state
def plan_mute_check(state: CephState, code: str, cluster: str, *, seconds: float | None = None) -> Plan:
    check = next((check for check in state.checks if check.code == code), None)
    if check is None:
        raise NotFound(_("Ceph does not report the health check “{code}”.").format(code=code))
    if check.muted:
        raise AlreadyInEffect(_("{code} is already muted.").format(code=code))
    arguments = ["health", "mute", code]
    if seconds is not None:
        check_range(seconds, low=1, high=_MAX_MUTE_SECONDS, label=_("Duration in seconds"), field="duration")
        arguments.append(f"{round(seconds)}s")
    step = ceph_step(state, _("Mute {code}").format(code=code), arguments, undo=("health", "unmute", code))
    text = _("This applies to all administrators. The mute ends early if the check clears or gets worse.")
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step.with_postconditions(_is_muted(code), after_undo=[_is_unmuted(code)]),),
        consequences=(Consequence(Severity.INFO, _("The check no longer affects Ceph's health status"), text),),
        undo_text=_("Unmute the check."),
        locked_resources=("ceph/health",),
        icon="bell-off",
    )


@rebuildable_from_fresh_state
def plan_unmute_check(state: CephState, code: str, cluster: str) -> Plan:
    if not any(check.code == code and check.muted for check in state.checks):
        raise AlreadyInEffect(_("The health check {code} is not muted or is not failing.").format(code=code))
    step = ceph_step(state, _("Unmute {code}").format(code=code), ("health", "unmute", code))
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step.with_postconditions(_is_unmuted(code)),),
        undo_text=_("Mute the check again."),
        locked_resources=("ceph/health",),
        icon="bell",
    )


def _is_muted(code: str) -> Postcondition:
    return MutesAre({code: "muted"}).as_postcondition(_("{code} is muted").format(code=code))


def _is_unmuted(code: str) -> Postcondition:
    return MutesAre({code: "unmuted"}).as_postcondition(_("{code} is not muted").format(code=code))
