"""Plans for snapshots ("POOL/IMAGE@SNAPSHOT") and their clones."""

from dataclasses import replace

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.errors import AlreadyInEffect, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.failover_volumes import check_not_failover_image, check_not_failover_pool
from nasclustergui.subsystems.ceph.images.checks import HasNoClones, ImageHas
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
    require_snapshot,
    split_image_spec,
    split_snapshot_spec,
    still_mapped_error,
)
from nasclustergui.subsystems.ceph.model import CephState, RbdImage
from nasclustergui.subsystems.ceph.reservation import require_room_for_image
from nasclustergui.subsystems.ceph.steps import rbd_step
from nasclustergui.subsystems.ceph.validation import check_new_name, check_not_full, require_pool


@rebuildable_from_fresh_state
def plan_create_snapshot(state: CephState, spec: str, cluster: str) -> Plan:
    check_not_failover_image(spec)
    image, name = split_snapshot_spec(state, spec)
    check_new_name(name)
    if any(snapshot.name == name for snapshot in image.snapshots):
        raise AlreadyInEffect(_("{name} already exists.").format(name=spec), field="name")
    check_not_full(require_pool(state, image.pool))
    title = _("Create snapshot {name}").format(name=spec)
    step = rbd_step(state, title, ("snap", "create", spec, "--no-progress")).with_postconditions(image_exists(spec))
    consequences = []
    if image.is_locked or state.mappings_of(image.spec):
        text = _("The snapshot is only crash-consistent unless you freeze or unmount the file system first.")
        consequences.append(Consequence(Severity.INFO, _("The image is in use"), text))
    return single_image_plan(
        spec, [step], cluster, icon="camera", undo=_("Delete the snapshot."), consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_roll_back(state: CephState, spec: str, cluster: str) -> Plan:
    check_not_failover_image(spec)
    image, snapshot = require_snapshot(state, spec)
    check_not_mapped(state, image.spec)
    check_not_full(require_pool(state, image.pool))
    title = _("Roll {image} back to {snapshot}").format(image=image.spec, snapshot=snapshot.name)
    step = rbd_step(
        state, title, ("snap", "rollback", spec, "--no-progress"), risk=Risk.DESTRUCTIVE, timeout=WHOLE_IMAGE_TIMEOUT
    )
    step = replace(
        with_no_watchers_check(step, image.spec),
        postconditions=(image_has_size(image.spec, snapshot.size),),
        unverified_reason=_("The image's contents are not compared with the snapshot."),
    )
    loss = Consequence(
        Severity.CRITICAL,
        _("Everything written since the snapshot is lost"),
        _("To keep it, create another snapshot first."),
    )
    plan = single_image_plan(image.spec, [step], cluster, icon="history", consequences=[loss])
    return replace(
        plan, cancel_effect_text=_("If you cancel, a partly rolled back image is inconsistent. Roll it back again.")
    )


@rebuildable_from_fresh_state
def plan_delete_snapshot(state: CephState, spec: str, cluster: str) -> Plan:
    check_not_failover_image(spec)
    image, snapshot = require_snapshot(state, spec)
    if mappings := [mapping for mapping in state.mappings_of(image.spec) if mapping.snapshot == snapshot.name]:
        raise still_mapped_error(spec, mappings)
    check_no_clones(state, spec)
    steps = [unprotect_step(state, spec)] if snapshot.protected else []
    title = _("Delete snapshot {name}").format(name=spec)
    delete = rbd_step(state, title, ("snap", "remove", spec, "--no-progress"), risk=Risk.DESTRUCTIVE)
    steps.append(delete.with_postconditions(image_is_absent(spec)))
    steps[0] = with_preconditions(steps[0], HasNoClones(spec))
    loss = Consequence(Severity.WARN, _("The image can no longer be rolled back to this snapshot"))
    return single_image_plan(spec, steps, cluster, icon="trash-2", consequences=[loss])


@rebuildable_from_fresh_state
def plan_clone(state: CephState, spec: str, target: str, cluster: str) -> Plan:
    check_not_failover_image(spec)
    _image, snapshot = require_snapshot(state, spec)
    pool, name = split_image_spec(state, target)
    check_not_failover_pool(pool.name)
    check_new_name(name)
    if existing := state.image(target):
        error = AlreadyInEffect if existing.parent == spec else NameTaken
        raise error(_("{name} already exists.").format(name=target), field="name")
    check_not_full(pool)
    require_room_for_image(state, RbdImage(pool.name, name, size=snapshot.size))
    steps = []
    if not snapshot.protected:
        title = _("Protect {snapshot}").format(snapshot=spec)
        steps.append(rbd_step(state, title, ("snap", "protect", spec), undo=("snap", "unprotect", spec)))
    title = _("Clone {snapshot} to {image}").format(snapshot=spec, image=target)
    steps.append(rbd_step(state, title, ("clone", spec, target)).with_postconditions(image_exists(target, parent=spec)))
    note = Consequence(Severity.INFO, _("The snapshot cannot be deleted until the clone is flattened or deleted"))
    plan = single_image_plan(target, steps, cluster, icon="copy", undo=_("Delete the image."), consequences=[note])
    return replace(
        plan,
        rollback_on_failure=True,
        locked_resources=(*plan.locked_resources, f"ceph/pools/{spec.partition('@')[0]}"),
    )


@rebuildable_from_fresh_state
def plan_flatten(state: CephState, spec: str, cluster: str) -> Plan:
    """Plan to make the clone "POOL/IMAGE" independent of its parent."""
    check_not_failover_image(spec)
    image = require_image(state, spec)
    if not image.parent:
        raise AlreadyInEffect(_("{image} is not a clone.").format(image=spec))
    check_not_full(require_pool(state, image.pool))
    step = rbd_step(
        state, _("Flatten {image}").format(image=spec), ("flatten", spec, "--no-progress"), timeout=WHOLE_IMAGE_TIMEOUT
    )
    step = step.with_postconditions(
        ImageHas(spec, {"parent": ""}).as_postcondition(_("{image} has no parent").format(image=spec))
    )
    title = _("Up to {size} are copied from {parent}").format(size=units.format_size(image.size), parent=image.parent)
    return single_image_plan(
        spec,
        [step],
        cluster,
        icon="layers",
        undo=_("The image cannot become a clone again."),
        consequences=[Consequence(Severity.INFO, title)],
    )
