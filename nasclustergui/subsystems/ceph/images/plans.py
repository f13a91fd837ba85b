"""Plans that create, resize, delete and restore RBD images. A `spec` is "POOL/IMAGE"."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.failover_volumes import check_not_failover_image, check_not_failover_pool
from nasclustergui.subsystems.ceph.images.checks import DeletableFromTrash, ImageDeletable, InTrash, NotInTrash
from nasclustergui.subsystems.ceph.images.steps import (
    WHOLE_IMAGE_TIMEOUT,
    image_exists,
    image_has_size,
    image_is_absent,
    single_image_plan,
    unprotect_step,
    with_no_watchers_check,
)
from nasclustergui.subsystems.ceph.images.validation import (
    check_no_clones,
    check_not_mapped,
    require_image,
    require_trashed_image,
    split_image_spec,
)
from nasclustergui.subsystems.ceph.model import CephState, Pool, RbdImage
from nasclustergui.subsystems.ceph.reservation import require_room_for_image
from nasclustergui.subsystems.ceph.steps import rbd_step
from nasclustergui.subsystems.ceph.validation import check_new_name, check_not_full, format_exact_size, require_pool


@rebuildable_from_fresh_state
def plan_create_image(state: CephState, spec: str, size: int, cluster: str, *, data_pool: str = "") -> Plan:
    pool, name = split_image_spec(state, spec)
    check_not_failover_pool(pool.name)
    check_not_failover_pool(data_pool, field="data_pool")
    check_new_name(name)
    if existing := state.image(spec):
        error = AlreadyInEffect if existing.size == size else NameTaken
        raise error(_("{name} already exists.").format(name=spec), field="name")
    check_not_full(pool)
    arguments = ["create", spec, "--size", format_exact_size(size)]
    if data_pool:
        pool = require_pool(state, data_pool)
        if not can_hold_image_data(pool):
            text = _("A data pool needs the application rbd and, if it is erasure-coded, allow_ec_overwrites.")
            raise InvalidInput(text, field="data_pool")
        arguments += ["--data-pool", data_pool]
        check_not_full(pool)
    require_room_for_image(state, RbdImage(spec.partition("/")[0], name, size=size, data_pool=data_pool))
    step = rbd_step(state, _("Create image {image}").format(image=spec), arguments).with_postconditions(
        image_has_size(spec, size)
    )
    return single_image_plan(
        spec,
        [step],
        cluster,
        icon="plus",
        undo=_("Delete the image."),
        consequences=_overcommit_warning(state, pool, size),
    )


def can_hold_image_data(pool: Pool) -> bool:
    return "rbd" in pool.applications and (not pool.is_erasure_coded or "ec_overwrites" in pool.flags)


def _overcommit_warning(state: CephState, pool: Pool, additional: int) -> Iterator[Consequence]:
    total = additional + sum(image.size or 0 for image in state.images if image.effective_data_pool == pool.name)
    if pool.capacity is not None and total > pool.capacity:
        text = _(
            "The pool's images can grow to {total}, but it has room for {capacity}. Writes stop when the pool is full."
        )
        yield Consequence(
            Severity.WARN,
            _("Pool {pool} is overcommitted").format(pool=pool.name),
            text.format(total=units.format_size(total), capacity=units.format_size(pool.capacity)),
        )


@rebuildable_from_fresh_state
def plan_resize_image(state: CephState, spec: str, size: int, cluster: str, *, allow_shrink: bool = False) -> Plan:
    check_not_failover_image(spec)
    image = require_image(state, spec)
    growth = size - (image.size or 0)
    if not growth:
        raise AlreadyInEffect(_("{image} already has this size.").format(image=spec))
    check_not_full(require_pool(state, image.pool))
    title = _("Resize {image} to {size}").format(image=spec, size=units.format_size(size))
    arguments = ("resize", spec, "--size", format_exact_size(size), "--no-progress")
    if growth > 0:
        require_room_for_image(state, replace(image, size=size))
        step = rbd_step(state, title, arguments)
        undo = _("Shrink the image before the new space is used.")
        consequences = [
            *_overcommit_warning(state, require_pool(state, image.effective_data_pool), growth),
            Consequence(Severity.INFO, _("A file system on the image must be grown separately")),
        ]
    elif allow_shrink:
        check_not_mapped(state, spec)
        step = with_no_watchers_check(
            rbd_step(state, title, (*arguments, "--allow-shrink"), risk=Risk.DESTRUCTIVE, timeout=WHOLE_IMAGE_TIMEOUT),
            spec,
        )
        undo = ""
        text = _("This destroys a file system on the image unless it was shrunk first.")
        consequences = [Consequence(Severity.CRITICAL, _("The data beyond the new size is lost"), text)]
    else:
        text = _("The new size is below the current size of {image} ({size}).").format(
            image=spec, size=units.format_size(image.size)
        )
        raise InvalidInput(text, hint=_("Shrinking loses data and must be allowed explicitly."), field="size")
    step = step.with_postconditions(image_has_size(spec, size))
    return single_image_plan(spec, [step], cluster, icon="maximize", undo=undo, consequences=consequences)


@rebuildable_from_fresh_state
def plan_trash_image(state: CephState, spec: str, cluster: str) -> Plan:
    check_not_failover_image(spec)
    image = require_image(state, spec)
    check_not_mapped(state, spec)
    check_not_full(require_pool(state, image.pool))
    title = _("Move {image} to the trash").format(image=spec)
    step = rbd_step(
        state, title, ("trash", "move", spec), risk=Risk.CAUTION, undo=("trash", "restore", f"{image.pool}/{image.id}")
    )
    is_trashed = InTrash(image.pool, image.id).as_postcondition(_("{image} is in the trash").format(image=spec))
    step = with_no_watchers_check(step, spec).with_postconditions(
        is_trashed, after_undo=[image_exists(spec, id=image.id)]
    )
    note = Consequence(Severity.INFO, _("The image keeps its data and uses space until it is deleted from the trash"))
    return single_image_plan(
        spec, [step], cluster, icon="trash-2", undo=_("Restore the image from the trash."), consequences=[note]
    )


@rebuildable_from_fresh_state
def plan_delete_image(state: CephState, spec: str, cluster: str) -> Plan:
    """Plan to delete an image and its snapshots without using the trash."""
    check_not_failover_image(spec)
    image = require_image(state, spec, may_be_unreadable=True)
    check_not_mapped(state, spec)
    check_no_clones(state, spec)
    steps = [unprotect_step(state, f"{spec}@{snapshot.name}") for snapshot in image.snapshots if snapshot.protected]
    if image.snapshots:
        steps.append(_purge_snapshots_step(state, spec))
    steps.append(_deletion_step(state, spec, ("remove", spec)).with_postconditions(image_is_absent(spec)))
    steps[0] = with_preconditions(steps[0], ImageDeletable(spec))
    return single_image_plan(spec, steps, cluster, icon="trash-2", consequences=[_data_loss_warning()])


@rebuildable_from_fresh_state
def plan_restore_image(state: CephState, spec: str, cluster: str, *, new_name: str = "") -> Plan:
    """Plan to restore "POOL/ID" or "POOL/NAME" from the trash."""
    try:
        image = require_trashed_image(state, spec)
    except NotFound as error:
        if not new_name and any(spec in (live.spec, f"{live.pool}/{live.id}") for live in state.images):
            raise AlreadyInEffect(str(error)) from None
        raise
    check_not_full(require_pool(state, image.pool))
    arguments = ["trash", "restore", f"{image.pool}/{image.id}"]
    if new_name not in ("", image.name):
        check_not_failover_image(f"{image.pool}/{image.name}")  # Under its own name, its volume works again.
        check_new_name(new_name)
        arguments += ["--image", new_name]
    target = f"{image.pool}/{new_name or image.name}"
    if state.image(target):
        raise NameTaken(_("{name} already exists.").format(name=target), hint=_("Choose another name."), field="name")
    step = rbd_step(state, _("Restore {image}").format(image=target), arguments).with_postconditions(
        image_exists(target, id=image.id)
    )
    return single_image_plan(target, [step], cluster, icon="undo-2", undo=_("Move the image to the trash again."))


@rebuildable_from_fresh_state
def plan_delete_trashed_image(state: CephState, spec: str, cluster: str) -> Plan:
    """Plan to delete "POOL/ID" or "POOL/NAME" from the trash."""
    image = require_trashed_image(state, spec)
    former_spec = f"{image.pool}/{image.name}"
    check_not_failover_image(former_spec)
    if state.image(former_spec) is None:  # rbd itself moves mapped images to the trash.
        check_not_mapped(state, former_spec)
    is_deletable = DeletableFromTrash(image.pool, image.id, former_spec)
    purge = _purge_snapshots_step(state, "--pool", image.pool, "--image-id", image.id)
    delete = _deletion_step(state, former_spec, ("trash", "remove", f"{image.pool}/{image.id}"))
    is_gone = NotInTrash(image.pool, image.id, former_spec).as_postcondition(
        _("{image} is no longer in the trash").format(image=former_spec)
    )
    steps = [with_preconditions(purge, is_deletable), delete.with_postconditions(is_gone)]
    return single_image_plan(former_spec, steps, cluster, icon="trash-2", consequences=[_data_loss_warning()])


def _purge_snapshots_step(state: CephState, *image_arguments: str) -> Step:
    arguments = ("snap", "purge", *image_arguments, "--no-progress")
    return rbd_step(
        state, _("Delete the image's snapshots"), arguments, risk=Risk.DESTRUCTIVE, timeout=WHOLE_IMAGE_TIMEOUT
    )


def _deletion_step(state: CephState, spec: str, arguments: Sequence[str]) -> Step:
    title = _("Delete {image} permanently").format(image=spec)
    return rbd_step(state, title, (*arguments, "--no-progress"), risk=Risk.DESTRUCTIVE, timeout=WHOLE_IMAGE_TIMEOUT)


def _data_loss_warning() -> Consequence:
    return Consequence(Severity.CRITICAL, _("The image's data and all its snapshots are lost"))
