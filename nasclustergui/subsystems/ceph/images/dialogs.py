"""The dialogs for RBD images, their snapshots and their mappings."""

import time

from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.images.mapping_plans import plan_map_image, plan_unmap_image
from nasclustergui.subsystems.ceph.images.plans import (
    can_hold_image_data,
    plan_create_image,
    plan_resize_image,
    plan_restore_image,
)
from nasclustergui.subsystems.ceph.images.snapshot_plans import plan_clone, plan_create_snapshot
from nasclustergui.subsystems.ceph.images.validation import require_image, require_trashed_image
from nasclustergui.subsystems.ceph.model import CephState, Pool
from nasclustergui.subsystems.ceph.validation import check_new_name, format_exact_size, parse_bytes
from nasclustergui.ui.widgets.parts import combo, side_by_side


def _open_pools(state: CephState) -> list[Pool]:
    return [pool for pool in state.pools if pool.name != FAILOVER_POOL]


def _image_pools(state: CephState) -> list[tuple[str, str]]:
    """Return the choices for the pool of a new image. Raises InvalidInput if there are none."""
    choices = [(pool.name, pool.name) for pool in _open_pools(state) if pool.can_hold_images]
    if not choices:
        raise InvalidInput(_("Create a replicated pool with the application rbd first."))
    return choices


def _new_image_spec(pool: QComboBox, name: QLineEdit) -> str:
    check_new_name(name.text().strip())
    return f"{pool.currentData()}/{name.text().strip()}"


class CreateImageDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        pools = _image_pools(context.state)
        super().__init__(
            context, _("Create RBD image"), _("An image is a block device that uses space only as it is written.")
        )
        self.name = QLineEdit()
        self.image_size = QLineEdit()
        self.pool = combo(pools)
        data_pools = ((pool.name, pool.name) for pool in _open_pools(context.state) if can_hold_image_data(pool))
        self.data_pool = combo(((_("The same pool"), ""), *data_pools))
        self.build_form(
            side_by_side(
                self.add_field("name", _("Name"), self.name),
                self.add_field("size", _("Size"), self.image_size, _("For example 500G")),
            ),
            side_by_side(
                self.add_field("pool", _("Pool"), self.pool),
                self.add_field("data_pool", _("Data pool"), self.data_pool),
            ),
        )

    def make_plan(self) -> Plan:
        spec = _new_image_spec(self.pool, self.name)
        size = parse_bytes(self.image_size.text())
        return plan_create_image(self._state, spec, size, self._cluster_name, data_pool=self.data_pool.currentData())


class ResizeImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        image = require_image(context.state, spec)
        super().__init__(context, _("Resize {image}").format(image=spec), _("An image can grow while it is in use."))
        self._spec = spec
        self.image_size = QLineEdit(format_exact_size(image.size or 0))
        self.allow_shrink = QCheckBox(_("Allow shrinking"))
        self.revalidate_on_change(self.allow_shrink)
        self.build_form(self.add_field("size", _("Size"), self.image_size, _("For example 500G")), self.allow_shrink)

    def make_plan(self) -> Plan:
        size = parse_bytes(self.image_size.text())
        return plan_resize_image(
            self._state, self._spec, size, self._cluster_name, allow_shrink=self.allow_shrink.isChecked()
        )


class SnapshotImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        super().__init__(
            context,
            _("Create a snapshot of {image}").format(image=spec),
            _("A snapshot is stored in the same pool, so it is not a backup."),
        )
        self._spec = spec
        self.name = QLineEdit(time.strftime("%Y-%m-%d-%H%M"))
        self.name.selectAll()
        self.build_form(self.add_field("name", _("Name"), self.name))

    def make_plan(self) -> Plan:
        return plan_create_snapshot(self._state, f"{self._spec}@{self.name.text().strip()}", self._cluster_name)


class CloneImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        super().__init__(
            context,
            _("Clone {snapshot}").format(snapshot=spec),
            _("A clone is a writable image that shares unchanged data with the snapshot."),
        )
        self._spec = spec
        self.name = QLineEdit()
        self.pool = combo(_image_pools(context.state))
        parent_pool = spec.partition("/")[0]
        self.pool.setCurrentText(parent_pool)
        self.build_form(
            side_by_side(self.add_field("name", _("Name"), self.name), self.add_field("pool", _("Pool"), self.pool))
        )

    def make_plan(self) -> Plan:
        return plan_clone(self._state, self._spec, _new_image_spec(self.pool, self.name), self._cluster_name)


class RestoreImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        image = require_trashed_image(context.state, spec)
        super().__init__(
            context,
            _("Restore {image}").format(image=image.name),
            _("The image returns to its pool with its snapshots."),
        )
        self._spec = spec
        self.name = QLineEdit(image.name)
        self.build_form(self.add_field("name", _("Name"), self.name))

    def make_plan(self) -> Plan:
        return plan_restore_image(self._state, self._spec, self._cluster_name, new_name=self.name.text().strip())


class MapImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        super().__init__(
            context,
            _("Map {image}").format(image=spec),
            _("The image appears on the node as a block device such as /dev/rbd0."),
        )
        self._spec = spec
        self.node = combo((node.name, node.name) for node in context.profile.nodes)
        self.at_boot = QCheckBox(_("Also map it at boot"))
        self.shared = QCheckBox(_("Allow use by several machines (cluster file systems only)"))
        self.revalidate_on_change(self.at_boot, self.shared)
        self.build_form(self.add_field("node", _("Node"), self.node), self.at_boot, self.shared)

    def make_plan(self) -> Plan:
        return plan_map_image(
            self._state,
            self._spec,
            self.node.currentData(),
            self._cluster_name,
            at_boot=self.at_boot.isChecked(),
            allow_other_clients=self.shared.isChecked(),
        )


class UnmapImageDialog(CephForm):
    def __init__(self, context: CephDialogContext, spec: str) -> None:
        nodes = {mapping.node for mapping in context.state.mappings_of(spec)}
        nodes.update(host.node for host in context.state.hosts if spec in host.rbdmap_images)
        if not nodes:
            raise AlreadyInEffect(_("{image} is not mapped on any node.").format(image=spec))
        super().__init__(
            context, _("Unmap {image}").format(image=spec), _("The node no longer maps the image at boot either.")
        )
        self._spec = spec
        self.node = combo((node, node) for node in sorted(nodes))
        self.build_form(self.add_field("node", _("Node"), self.node))

    def make_plan(self) -> Plan:
        return plan_unmap_image(self._state, self._spec, self.node.currentData(), self._cluster_name)
