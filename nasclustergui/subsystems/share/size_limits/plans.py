"""The part of a share's plan that sets or lifts its size limit."""

from __future__ import annotations

from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.smb.model import ShareSpec


class SizeLimitChange(NamedTuple):
    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    locked_resources: tuple[str, ...] = ()


def size_limit_change(spec: ShareSpec, quotas: VolumeQuotas | None) -> SizeLimitChange:
    if quotas is None:
        raise InvalidInput(_("A size limit needs a fixed directory on a mounted volume."), field="size_limit")
    if not spec.directory:
        text = _("This limit would apply to the whole volume. Set it on the volume's “Quotas” tab.")
        raise InvalidInput(text, field="size_limit")
    plans = quotas.size_limit_plans(f"/{spec.directory}", spec.size_limit)
    return SizeLimitChange(
        steps=tuple(step for plan in plans for step in plan.steps),
        consequences=tuple(consequence for plan in plans for consequence in plan.consequences),
        locked_resources=tuple(dict.fromkeys(resource for plan in plans for resource in plan.locked_resources)),
    )
