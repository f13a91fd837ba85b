"""The parts that the plans for images and snapshots share."""

from collections.abc import Iterable, Sequence

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.ceph.images.checks import ImageAbsent, ImageHas, ImageUnused
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.steps import rbd_step

WHOLE_IMAGE_TIMEOUT = 24 * 3600.0  # for commands that process every object of an image


def single_image_plan(
    spec: str,
    steps: Sequence[Step],
    cluster: str,
    *,
    icon: str,
    undo: str = "",
    consequences: Iterable[Consequence] = (),
) -> Plan:
    """Return a plan for one image or snapshot, titled like its last step. Without `undo`, data is lost for good."""
    image_spec = spec.partition("@")[0]
    _pool, _slash, name = spec.partition("/")
    return Plan(
        title=steps[-1].title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo or _("The data can only be restored from a backup."),
        confirmation_name=name,
        locked_resources=(f"ceph/pools/{image_spec}",),
        icon=icon,
    )


def with_no_watchers_check(step: Step, spec: str) -> Step:
    """Make the step check first that no client, on whichever machine, has the image open."""
    return with_preconditions(step, ImageUnused(spec), before_undo=[ImageUnused(spec)])


def image_exists(spec: str, **properties: str) -> Postcondition:
    """Require that the image or snapshot exists, and that `rbd info` reports these properties."""
    return ImageHas(spec, properties).as_postcondition(_("{name} exists").format(name=spec))


def image_is_absent(spec: str) -> Postcondition:
    return ImageAbsent(spec).as_postcondition(_("{name} no longer exists").format(name=spec))


def image_has_size(spec: str, size: int) -> Postcondition:
    description = _("{image} has a size of {size}").format(image=spec, size=units.format_size(size))
    return ImageHas(spec, {"size": str(size)}).as_postcondition(description)


def unprotect_step(state: CephState, snapshot_spec: str) -> Step:
    return rbd_step(
        state, _("Unprotect {snapshot}").format(snapshot=snapshot_spec), ("snap", "unprotect", snapshot_spec)
    )
