"""Plans that enable and disable quotas and change limits and quota settings."""

import posixpath
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.sharding import sharded_quota_text, sharded_quota_title
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size, parse_size
from nasclustergui.subsystems.gluster.checks import Preconditions, VolumeStarted, same_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, is_quota_enabled
from nasclustergui.subsystems.gluster.options.checks import OptionUnchanged
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.plans.change import plan_change
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is, option_is_off
from nasclustergui.subsystems.gluster.quota.checks import QuotaDisabled, QuotaEnabled, QuotaLimitIs, same_limit
from nasclustergui.subsystems.gluster.quota.model import QUOTA_SETTINGS, UNCOUNTED_LIMIT, QuotaLimit, VolumeQuota
from nasclustergui.subsystems.gluster.quota.read import omits_shards
from nasclustergui.subsystems.gluster.quota.safeguards import (
    unblock_heals_steps,
)

DISABLE_PROMPT = "Disabling quota will delete all the quota configuration. Do you want to continue?"
MAX_LIMIT = 2**63 - 1
MAX_LISTED_PATHS = 10
ICON = "gauge"
DURATION_PATTERN = re.compile(r"\d+(s|sec|m|min|h|hr|d|days|w|wk)?")


@dataclass(frozen=True)
class QuotaTarget:
    """The volume that a quota plan applies to, and its current state.

    Attributes:
        quota: The latest reading. Its limits are used to build the undo commands.
    """

    volume: Volume
    quota: VolumeQuota
    state: GlusterState
    cluster: str

    def size_limit_plans(self, path: str, size: int) -> list[Plan]:
        """See `VolumeQuotas`. Quotas are enabled if necessary, and a soft limit is kept."""
        _require_started(self.volume)
        previous = _limit_at(self.quota, path, objects=False)
        if not size:
            return [plan_remove(self, path)] if previous else []
        if previous and previous.hard == size:
            return []
        if is_quota_enabled(self.volume.options):
            soft = f"{previous.soft_percent}%" if previous and previous.soft_percent else ""
            return [plan_limit(self, path, str(size), soft_percent="" if soft == _default_soft_limit(self) else soft)]
        enabled = _with_quota_enabled(self.volume)
        return [plan_enable(self), plan_limit(replace(self, volume=enabled), path, str(size))]

    def user_limit_plans(self) -> list[Plan]:
        """See `VolumeQuotas`. By default, a client could write for a minute beyond a limit. Set intervals are kept."""
        _require_started(self.volume)
        plans = [] if is_quota_enabled(self.volume.options) else [plan_enable(self)]
        enabled = replace(self, volume=_with_quota_enabled(self.volume))
        unset = (
            name for name in ("soft-timeout", "hard-timeout") if QUOTA_SETTINGS[name][0] not in self.volume.options
        )
        return [*plans, *(plan_setting(enabled, name, "1") for name in unset)]


@rebuildable_from_fresh_state
def plan_enable(target: QuotaTarget) -> Plan:
    """Plan enabling quotas. Gluster then crawls all existing files."""
    name = target.volume.name
    _require_started(target.volume)
    if is_quota_enabled(target.volume.options):
        raise AlreadyInEffect(_("Quotas are already enabled on {volume}.").format(volume=name))
    busy = _(
        "This takes minutes to hours, depending on the number of files, and adds load on the bricks. "
        "Clients keep working."
    )
    consequences = (
        Consequence(Severity.BUSY, _("All files are counted first; until then, reported usage is too low"), busy),
        Consequence(Severity.INFO, _("Writes become slightly slower, because each one is accounted for")),
    )
    plan = _quota_plan(
        target,
        title=_("Enable quotas on {volume}").format(volume=name),
        subcommand=("enable",),
        consequences=consequences,
        preconditions=[QuotaDisabled(name)],
        undo=gluster_change_command("volume", "quota", name, "disable"),
        undo_text=_("Undo: disable quotas"),
        undo_advice=_("Disable quotas again."),
        cancel_effect_text=_("Cancelling disables quotas again."),
        estimated_seconds=5.0,
        postconditions=[option_is(name, "features.quota", "on")],
        undo_postconditions=[option_is_off(name, "features.quota")],
    )
    return replace(plan, steps=(*unblock_heals_steps(_with_quota_enabled(target.volume), target.state), *plan.steps))


def _with_quota_enabled(volume: Volume) -> Volume:
    return replace(volume, options={**volume.options, "features.quota": "on"})


@rebuildable_from_fresh_state
def plan_disable(target: QuotaTarget) -> Plan:
    """Plan disabling quotas, which deletes all limits."""
    name = target.volume.name
    limits = target.quota.limits
    _require_enabled(target.volume, AlreadyInEffect)
    loss_text = ngettext("{n} directory loses its limits", "{n} directories lose their limits", len(limits))
    paths = ", ".join(printable(limit.path) for limit in limits[:MAX_LISTED_PATHS]) + (
        ", …" if len(limits) > MAX_LISTED_PATHS else ""
    )
    consequences = (
        Consequence(Severity.CRITICAL, loss_text.format(n=format_count(len(limits))), paths),
        Consequence(Severity.WARN, _("Any client can fill the entire volume")),
        Consequence(Severity.INFO, _("Files are not affected")),
    )
    return _quota_plan(
        target,
        _("Disable quotas on {volume}").format(volume=name),
        ("disable",),
        consequences,
        undo_text=_("Cannot be undone"),
        risk=Risk.DESTRUCTIVE,
        auto_confirmed_prompt=DISABLE_PROMPT,
        undo_advice=_("Enable quotas and set every limit again. All files are then recounted."),
        cancel_effect_text=_("Even if you cancel, quotas may already be disabled."),
        estimated_seconds=5.0,
        postconditions=[option_is_off(name, "features.quota")],
    )


@rebuildable_from_fresh_state
def plan_limit(
    target: QuotaTarget, path: str, amount: str, soft_percent: str = "", is_object_limit: bool = False
) -> Plan:
    """Plan a size limit (`amount` such as "10GB") or, with `is_object_limit`, a limit on the number of files and
    directories.
    """
    _require_enabled(target.volume)
    path = normalize_path(path)
    if not amount.strip():
        raise InvalidInput(_("Enter a limit."), field="amount")
    hard = _parse_object_limit(amount) if is_object_limit else _parse_size_limit(amount)
    soft = _parse_percent(soft_percent)
    previous = _limit_at(target.quota, path, is_object_limit)
    subcommand = ("limit-objects" if is_object_limit else "limit-usage", path, str(hard), *((soft,) if soft else ()))
    undo_args = _undo_arguments(target, path, previous, is_object_limit)
    if (
        previous is not None
        and not previous.rounded
        and (previous.hard, f"{previous.soft_percent}%") == (hard, soft or _default_soft_limit(target))
    ):
        # the limit is unchanged, so the undo command is the same
        undo_args["undo"] = gluster_change_command("volume", "quota", target.volume.name, *subcommand)
    title = _("Limit {path} to {amount}").format(path=printable(path), amount=_format_amount(hard, is_object_limit))
    already_exceeded = previous is not None and previous.used is not None and previous.used >= hard
    risk = Risk.CAUTION if already_exceeded else Risk.SAFE
    consequences = _limit_consequences(target, path, hard, previous, objects=is_object_limit)
    postconditions = [_limit_is(target.volume.name, path, hard, is_object_limit)]
    unchanged = same_limit(target.volume.name, path, previous, is_object_limit)
    effect = _("Once {path} holds {amount}, nobody can add to it. No file is deleted.")
    plan = _quota_plan(
        target,
        title,
        subcommand,
        consequences,
        preconditions=[QuotaEnabled(target.volume.name), unchanged],
        risk=risk,
        postconditions=postconditions,
        **undo_args,
    )
    return replace(plan, effect=effect.format(path=printable(path), amount=_format_amount(hard, is_object_limit)))


@rebuildable_from_fresh_state
def plan_remove(target: QuotaTarget, path: str, is_object_limit: bool = False) -> Plan:
    _require_enabled(target.volume)
    path = normalize_path(path)
    previous = _limit_at(target.quota, path, is_object_limit)
    if target.quota.read_at and previous is None:
        raise AlreadyInEffect(_("{path} has no quota limit of this type.").format(path=printable(path)), field="path")
    title = _("Remove the file count limit from {path}") if is_object_limit else _("Remove the size limit from {path}")
    text = _("Limits on parent directories still apply.")
    consequences = (Consequence(Severity.INFO, _("The directory can grow until the volume is full"), text),)
    undo_args = _undo_arguments(target, path, previous or UNCOUNTED_LIMIT, is_object_limit)
    if previous is None:
        undo_args["undo_advice"] = ""
    subcommand = ("remove-objects" if is_object_limit else "remove", path)
    title = title.format(path=printable(path))
    postconditions = [_limit_is(target.volume.name, path, hard=None, objects=is_object_limit)]
    unchanged = same_limit(target.volume.name, path, previous or UNCOUNTED_LIMIT, is_object_limit)
    plan = _quota_plan(
        target,
        title,
        subcommand,
        consequences,
        preconditions=[QuotaEnabled(target.volume.name), unchanged],
        postconditions=postconditions,
        **undo_args,
    )
    return replace(
        plan, effect=_("This limit no longer keeps anyone from saving in {path}.").format(path=printable(path))
    )


@rebuildable_from_fresh_state
def plan_setting(target: QuotaTarget, setting: str, value: str) -> Plan:
    """Plan a change of one of `QUOTA_SETTINGS`: default-soft-limit, soft-timeout, hard-timeout or alert-time."""
    _require_enabled(target.volume)
    value = value.strip()
    option, default = QUOTA_SETTINGS[setting]
    name = target.volume.name
    if setting == "default-soft-limit":
        value = _parse_percent(value) or default
    elif not DURATION_PATTERN.fullmatch(value):
        raise InvalidInput(
            _("This is not a valid duration."), field="value", hint=_("Examples: 30s, 10m, 2h, 1d or 1w.")
        )
    previous = target.volume.options.get(option)
    unchanged = OptionUnchanged(name, option, old=previous or "", was_set=previous is not None)
    return _quota_plan(
        target,
        title=_("Set {setting} on {volume} to {value}").format(setting=setting, volume=name, value=value),
        subcommand=(setting, value),
        consequences=(_setting_consequence(setting, value),),
        preconditions=[QuotaEnabled(target.volume.name), unchanged],
        undo=gluster_change_command("volume", "quota", name, setting, previous)
        if previous
        else set_option_command(name, option, value=None),
        undo_text=_("Undo: restore {value}").format(value=previous or default),
        undo_advice=_("Restore the previous value."),
        estimated_seconds=2.0,
        postconditions=[option_is(name, option, value)],
        undo_postconditions=[option_is(name, option, previous)],
    )


def normalize_path(path: str) -> str:
    """Normalize a path, so that "/home/" and "//home" become "/home". Raises InvalidInput for an invalid path."""
    if not path.startswith("/"):
        hint = _("Enter the path from the root of the volume, such as /home.")
        raise InvalidInput(_("The path must start with “/”."), field="path", hint=hint)
    if ".." in path.split("/") or "\0" in path:
        raise InvalidInput(_("The path must not contain “..”."), field="path")
    return "/" + posixpath.normpath(path).lstrip("/")


def _quota_plan(
    target: QuotaTarget,
    title: str,
    subcommand: Sequence[str],
    consequences: Sequence[Consequence],
    preconditions: Preconditions = (),
    **plan_args: Any,
) -> Plan:
    """Build a plan with one `volume quota` command. Extra keyword arguments are passed to `plan_change`."""
    volume = target.volume
    command = gluster_change_command("volume", "quota", target.volume.name, *subcommand)
    plan_args = {"cancel_effect_text": _("The limits may already have been changed."), "icon": ICON} | plan_args
    preconditions = preconditions or [QuotaEnabled(volume.name)]
    return plan_change(
        volume,
        target.state,
        target.cluster,
        title,
        command=command,
        consequences=consequences,
        preconditions=[same_volume(volume), VolumeStarted(volume.name), *preconditions],
        **plan_args,
    )


def _limit_consequences(
    target: QuotaTarget, path: str, hard: int, previous: QuotaLimit | None, objects: bool
) -> tuple[Consequence, ...]:
    consequences = []
    if previous is not None and previous.used is not None and previous.used >= hard:
        used = _format_amount(previous.used, objects)
        title = _("Clients can no longer write to {path}: it already contains {used}")
        text = _("Programs get “disk quota exceeded” errors. Existing files are kept.")
        consequences.append(Consequence(Severity.CRITICAL, title.format(path=printable(path), used=used), text))
    volume = target.volume
    if not objects and path != "/" and volume.usable_bytes is not None and hard > volume.usable_bytes:
        title = _("The limit is larger than the entire volume ({size})").format(size=format_size(volume.usable_bytes))
        consequences.append(Consequence(Severity.WARN, title))
    if not objects and omits_shards(volume, path):
        consequences.append(Consequence(Severity.WARN, sharded_quota_title(), sharded_quota_text()))
    if any(0xDC80 <= ord(char) <= 0xDCFF for char in path):  # bytes that surrogateescape could not decode
        title = _("The path is not valid UTF-8, so gluster will list all limits with rounded numbers")
        consequences.append(Consequence(Severity.WARN, title))
    text = _("Below the soft limit, gluster only checks usage every {time}, so fast writers can exceed the limit.")
    interval = volume.options.get("features.soft-timeout", _("60 s"))
    consequences.append(
        Consequence(Severity.INFO, _("Gluster enforces limits with a delay"), text.format(time=interval))
    )
    return tuple(consequences)


def _setting_consequence(setting: str, value: str) -> Consequence:
    texts = {
        "default-soft-limit": _("Directories without their own soft limit count as nearly full above this level."),
        "soft-timeout": _(
            "How often usage is checked below the soft limit. A shorter interval is more accurate but slower."
        ),
        "hard-timeout": _(
            "How often usage is checked above the soft limit. A shorter interval is more accurate but slower."
        ),
        "alert-time": _("How often gluster logs that a directory is above its soft limit."),
    }
    return Consequence(
        Severity.INFO, _("{setting} is set to {value}").format(setting=setting, value=value), texts[setting]
    )


def _limit_at(quota: VolumeQuota, path: str, objects: bool) -> QuotaLimit | None:
    directory = quota.for_path(path)
    if directory is None:
        return None
    return directory.object_limit if objects else directory.size_limit


def _undo_arguments(target: QuotaTarget, path: str, previous: QuotaLimit | None, objects: bool) -> dict[str, Any]:
    """Return the `plan_change` arguments for the undo, which depend on the previous limit."""
    undo: tuple[str, ...] = ()
    if previous is None:
        undo = ("remove-objects" if objects else "remove", path)
        undo_text = _("Undo: remove the limit")
        undo_description = _("Remove the limit again.")
    elif previous.hard is None:
        undo_text = _("No undo: the previous limit is unknown")
        undo_description = _(
            "Set the previous limit manually. Gluster does not report it until usage has been counted."
        )
    else:
        soft = () if previous.soft_percent is None else (f"{previous.soft_percent}%",)
        if soft == (_default_soft_limit(target),):  # passing it explicitly would stop it from following the default
            soft = ()
        undo = ("limit-objects" if objects else "limit-usage", path, str(previous.hard), *soft)
        undo_text = _("Undo: restore the previous limit")
        undo_description = _("Restore the previous limit: {amount}.").format(
            amount=_format_amount(previous.hard, objects)
        )
    return {
        "undo": gluster_change_command("volume", "quota", target.volume.name, *undo) if undo else None,
        "undo_postconditions": [_limit_is(target.volume.name, path, previous.hard if previous else None, objects)]
        if undo
        else [],
        "undo_text": undo_text,
        "undo_advice": undo_description,
    }


def _limit_is(volume: str, path: str, hard: int | None, objects: bool) -> Postcondition:
    """Return the postcondition that the directory has this hard limit, or no limit if `hard` is None."""
    if hard is None:
        description = _("{path} has no quota limit of this type").format(path=printable(path))
    else:
        description = _("{path} is limited to {amount}").format(
            path=printable(path), amount=_format_amount(hard, objects)
        )
    return QuotaLimitIs(volume, path, objects, hard or None).as_postcondition(description, timeout=45.0)


def _default_soft_limit(target: QuotaTarget) -> str:
    return target.volume.options.get(*QUOTA_SETTINGS["default-soft-limit"])


def _format_amount(n: int, objects: bool) -> str:
    return ngettext("{n} file", "{n} files", n).format(n=format_count(n)) if objects else format_size(n)


def _parse_size_limit(text: str) -> int:
    try:
        limit = parse_size(text)
    except ValueError:
        limit = 0
    if not 0 < limit <= MAX_LIMIT:
        raise InvalidInput(_("This is not a valid size."), field="amount", hint=_("Examples: 500MB, 10GB or 1.5TB."))
    return limit


def _parse_object_limit(text: str) -> int:
    cleaned = text.strip().replace(",", "")
    if not cleaned.isdecimal() or not 0 < int(cleaned) <= MAX_LIMIT:
        raise InvalidInput(_("This is not a valid number of files."), field="amount", hint=_("Example: 100000."))
    return int(cleaned)


def _parse_percent(text: str) -> str:
    """Normalize "80" or "80%" to "80%". Empty input gives "". Raises InvalidInput."""
    cleaned = text.strip().removesuffix("%").strip()
    if cleaned and (not re.fullmatch(r"\d{1,3}(\.\d+)?", cleaned) or not 0 < float(cleaned) <= 100):
        raise InvalidInput(_("The soft limit must be a percentage between 1 and 100."), field="percent")
    return f"{cleaned}%" if cleaned else ""


def _require_started(volume: Volume) -> None:
    if volume.status is not VolumeStatus.STARTED:
        text = _("Volume {volume} is not started.").format(volume=volume.name)
        raise InvalidInput(text, hint=_("Start the volume first. Gluster cannot change quotas on a stopped volume."))


def _require_enabled(volume: Volume, error_type: type[InvalidInput] = InvalidInput) -> None:
    _require_started(volume)
    if not is_quota_enabled(volume.options):
        text = _("Quotas are disabled on {volume}.").format(volume=volume.name)
        raise error_type(text, hint=_("Enable quotas first."))
