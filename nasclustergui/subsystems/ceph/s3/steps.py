"""The steps that the plans for users and for buckets share."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.model import Quota, Usage
from nasclustergui.subsystems.ceph.s3.settings import quota_settings
from nasclustergui.subsystems.ceph.s3.texts import quota_text
from nasclustergui.subsystems.ceph.s3.validation import require_zone
from nasclustergui.subsystems.ceph.steps import admin_step
from nasclustergui.subsystems.ceph.validation import check_range

_NO_LIMIT = -1
_MAX_LIMIT = 1 << 62


class PlanPart(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()


@dataclass(frozen=True)
class QuotaChange:
    """New limits. None keeps a limit, and 0 removes it."""

    max_bytes: int | None = None
    max_objects: int | None = None

    def applied_to(self, quota: Quota | None) -> Quota | None:
        old = quota or Quota()
        new = Quota(
            max_bytes=old.max_bytes if self.max_bytes is None else self.max_bytes or None,
            max_objects=old.max_objects if self.max_objects is None else self.max_objects or None,
        )
        return None if new == Quota() else new


def join_parts(*parts: PlanPart) -> PlanPart:
    return PlanPart(
        steps=tuple(step for part in parts for step in part.steps),
        consequences=tuple(consequence for part in parts for consequence in part.consequences),
    )


def settings_text(name: str, settings: Mapping[str, str]) -> str:
    return _("{name} has {settings}").format(name=name, settings=", ".join(map("=".join, settings.items())))


def change_quota(
    state: CephState,
    old: Quota | None,
    change: QuotaChange,
    *,
    default: Quota | None,
    usage: Usage | None,
    selection: Sequence[str],
    has_settings: Callable[[Mapping[str, str]], Postcondition],
) -> PlanPart:
    """Plan the quota of a user or a bucket.

    `default` applies while it has no quota of its own. `selection` has the options that name it for `radosgw-admin`.
    """
    check_range(change.max_bytes or 0, low=0, high=_MAX_LIMIT, label=_("Quota"), field="quota")
    check_range(change.max_objects or 0, low=0, high=_MAX_LIMIT, label=_("Maximum number of objects"), field="objects")
    if change == QuotaChange():
        return PlanPart()
    if default == Quota():  # Enabled, but without limits
        default = None
    new = change.applied_to(old or default)  # A quota of its own replaces both limits of the default.
    if new is None and old is None and default:
        text = _("The limit of {limits} is a default, which cannot be removed here.")
        hint = _("Set a higher quota, which replaces it. Defaults are changed with “radosgw-admin”.")
        raise InvalidInput(text.format(limits=quota_text(default)), hint=hint, field="quota")
    if quota_settings(new) == quota_settings(old):
        return PlanPart()

    def quota_command(*arguments: str) -> Command:
        return commands.admin(state.profile, require_zone(state), "quota", *arguments, *selection)

    def set_limits(quota: Quota) -> Command:
        max_bytes = _NO_LIMIT if quota.max_bytes is None else quota.max_bytes
        max_objects = _NO_LIMIT if quota.max_objects is None else quota.max_objects
        return quota_command("set", f"--max-size={max_bytes}", f"--max-objects={max_objects}")

    effective = new or default
    warnings = _quota_warnings(effective, usage) if effective else ()
    if new is None and default:
        title = _("The default quota of {limits} then applies").format(limits=quota_text(default))
        warnings += (Consequence(Severity.WARN, title),)
    risk = Risk.CAUTION if warnings else Risk.SAFE
    if new is None:
        title = _("Disable the quota")
        steps = [admin_step(state, title, quota_command("disable"), risk=risk, undo=quota_command("enable"))]
    else:
        title = _("Set the quota to {limits}").format(limits=quota_text(new))
        steps = [admin_step(state, title, set_limits(new), risk=risk, undo=set_limits(old or Quota()))]
        if old is None:
            enable = quota_command("enable")
            steps.append(admin_step(state, _("Enable the quota"), enable, risk=risk, undo=quota_command("disable")))
    steps[-1] = steps[-1].with_postconditions(
        has_settings(quota_settings(new)), after_undo=[has_settings(quota_settings(old))]
    )
    return PlanPart(tuple(steps), warnings)


def _quota_warnings(quota: Quota, usage: Usage | None) -> tuple[Consequence, ...]:
    fraction = quota.used_fraction(usage)
    if fraction is None:
        return (Consequence(Severity.WARN, _("The usage is unknown; writes stop if it exceeds the quota")),)
    if fraction >= 1:
        return (Consequence(Severity.CRITICAL, _("Uploads stop, because this quota has already been reached")),)
    return ()
