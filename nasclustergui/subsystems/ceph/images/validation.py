"""Look up images and snapshots, and refuse operations on those that are in use. All functions raise InvalidInput."""

from collections.abc import Iterable

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.model import CephState, ImageMapping, ImageSnapshot, Pool, RbdImage, TrashedImage
from nasclustergui.subsystems.ceph.validation import require_image_list, require_pool
from nasclustergui.subsystems.ceph.verification import does_not_exist_text


def split_image_spec(state: CephState, spec: str) -> tuple[Pool, str]:
    """Return the pool and the image name of "POOL/IMAGE"."""
    pool_name, slash, name = spec.partition("/")
    if not slash or "/" in name or "@" in name:
        raise InvalidInput(
            _("“{name}” does not have the form {form}.").format(name=spec, form="POOL/IMAGE"), field="name"
        )
    pool = require_pool(state, pool_name)
    if not pool.can_hold_images:
        text = _("{pool} is not a replicated pool with the application rbd.")
        raise InvalidInput(text.format(pool=pool_name), field="pool")
    require_image_list(state, pool_name)
    return pool, name


def require_image(state: CephState, spec: str, *, may_be_unreadable: bool = False) -> RbdImage:
    split_image_spec(state, spec)
    image = state.image(spec)
    if image is None:
        raise NotFound(does_not_exist_text(spec))
    if image.error and not may_be_unreadable:
        raise InvalidInput(_("{image} cannot be opened.").format(image=spec), hint=image.error)
    return image


def split_snapshot_spec(state: CephState, spec: str) -> tuple[RbdImage, str]:
    """Return the image and the snapshot name of "POOL/IMAGE@SNAPSHOT"."""
    image_spec, separator, name = spec.partition("@")
    if not separator:
        raise InvalidInput(_("“{name}” does not have the form {form}.").format(name=spec, form="POOL/IMAGE@SNAPSHOT"))
    return require_image(state, image_spec), name


def require_snapshot(state: CephState, spec: str) -> tuple[RbdImage, ImageSnapshot]:
    image, name = split_snapshot_spec(state, spec)
    for snapshot in image.snapshots:
        if snapshot.name == name:
            return image, snapshot
    raise NotFound(does_not_exist_text(spec))


def require_trashed_image(state: CephState, spec: str) -> TrashedImage:
    """Return the image in the trash that "POOL/ID" or "POOL/NAME" refers to."""
    pool, name = split_image_spec(state, spec)
    matches = [image for image in state.trash if image.pool == pool.name and name in (image.id, image.name)]
    if not matches:
        raise NotFound(_("{image} is not in the trash.").format(image=spec))
    if len(matches) > 1:
        hint = _("Use one of these IDs: {ids}.").format(ids=", ".join(f"{image.pool}/{image.id}" for image in matches))
        raise InvalidInput(_("The trash has several images named {image}.").format(image=spec), hint=hint)
    return matches[0]


def check_not_mapped(state: CephState, spec: str, *, except_node: str = "") -> None:
    """Refuse if a node has the image mapped, or will map it when it boots."""
    if mappings := [mapping for mapping in state.mappings_of(spec) if mapping.node != except_node]:
        raise still_mapped_error(spec, mappings)
    if nodes := [host.node for host in state.hosts if spec in host.rbdmap_images and host.node != except_node]:
        text = _("{image} is mapped at boot on {nodes}.").format(image=spec, nodes=summarize_names(nodes))
        raise InvalidInput(text, hint=_("Unmap it there first."))


def still_mapped_error(spec: str, mappings: Iterable[ImageMapping]) -> InvalidInput:
    nodes = summarize_names(f"{mapping.node} ({mapping.device})" for mapping in mappings)
    return InvalidInput(
        _("{image} is mapped on {nodes}.").format(image=spec, nodes=nodes), hint=_("Unmap it there first.")
    )


def check_no_clones(state: CephState, spec: str) -> None:
    """Refuse if the image or snapshot is the parent of another image."""
    if clones := [image.spec for image in state.images if image.parent == spec or image.parent.startswith(f"{spec}@")]:
        raise dependent_clones_error(spec, clones)


def dependent_clones_error(parent: str, clones: Iterable[str]) -> InvalidInput:
    text = _("These clones depend on {parent}: {clones}.").format(parent=parent, clones=summarize_names(clones))
    return InvalidInput(text, hint=_("Flatten them or delete them permanently first."))
